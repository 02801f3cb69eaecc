//! The unit of a duration, and of the instant that it is added to, where one of them is not stated.
//!
//! Operations that are read too long hide a stale read, and those that are read too short convict a correct one. So the plainest reading
//! is compared with the others. It stands unless one of those fits the recording, and orders its operations differently.

use super::columns::Column;
use super::{Records, Unclear};
use crate::clock::{DAY, Typed, factor};
use crate::mapping::{Mapping, Units};
use crate::names::Member;
use rustc_hash::FxHashMap;
use tribunal_history::history::units::{self, SECOND, UNITS};

/// No typical operation takes fewer nanoseconds.
const SHORTEST: i64 = 100;

/// Nor does it take this many times as long as all operations need to begin.
const LONGEST: i64 = 10;

/// Against a plain reading that fits, another counts only if the recording has room for this many operations in a row.
const IN_A_ROW: i64 = 4;

/// One call in this many may overlap the next of its client, as after a timeout.
const OVERLAPPING: usize = 10;

/// The nanoseconds in the units of the instant and of the duration.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Reading {
    instant: i64,
    duration: i64,
}

/// What the operations look like in one reading.
struct Shape {
    /// The length of the median operation, and the time from the first instant to the last.
    median: i64,
    span: i64,
    /// Clients wait for their answers.
    is_serial: bool,
    /// The number of pairs of which one precedes the other. Longer operations only take pairs away, so this tells orders apart.
    ordered: usize,
}

/// Gives a column of durations its unit, and the instants theirs if they have none. All stay without one if nothing shows any.
pub(super) fn give_unit(
    length: &mut Column,
    instants: &mut [Column],
    records: &Records<'_>,
    mapping: &Mapping,
) -> Result<(), Unclear> {
    let (mapped, named) = (mapping.units.duration, length.named_unit());
    // One entry cannot speak for names in several units.
    let stated = if mapping.durations().count() > 1 { named.or(mapped) } else { mapped.or(named) };
    length.unit = length.unit.or(stated);

    let anchor = anchor(length, instants);
    let Some((plain, others)) = readings(anchor, length) else { return Ok(()) };
    let shape = |reading| Shape::of(anchor, length, reading, records, mapping.overlap);
    let mut rivals = rivals(plain, &others, shape);

    // Zeros after the point suggest seconds, but they do not rule out that both columns have one unit.
    if rivals.is_empty() && anchor.is_bare() {
        let alike = Reading { instant: plain.duration, ..plain };
        let shapes = (alike != plain).then(|| shape(alike).zip(shape(plain))).flatten();
        let is_rival = shapes.is_some_and(|(other, own)| other.is_serial && other.ordered != own.ordered);
        rivals.extend(is_rival.then_some(alike));
    }
    if !rivals.is_empty() {
        return Err(unclear(anchor, length, rivals.into_iter().chain([plain])));
    }

    length.unit = Some(plain.duration);
    for column in instants {
        column.unit.get_or_insert(plain.instant);
    }
    Ok(())
}

/// The next larger unit of some instants, if they then span at most a day. It makes the operations shorter beside the pauses, which
/// always fits the recording. So only a verdict can show whether it matters.
pub(super) fn coarser_unit(instants: &Column) -> Option<i64> {
    let span = instants.greatest().saturating_sub(instants.wholes().min()?);
    Some(instants.unit? * 1_000).filter(|&unit| unit <= SECOND && span <= DAY / unit)
}

/// Says how a column of durations was read.
pub(super) fn note(length: &Column, instants: &[Column]) -> String {
    let anchor = anchor(length, instants);
    let with_unit = |column: &Column| match column.unit.filter(|_| column.is_number()) {
        Some(unit) => format!("{column} (in {})", units::name(unit)),
        None => column.to_string(),
    };

    let (did, when) =
        if anchor.member == Some(Member::End) { ("began", "before") } else { ("ended", "after") };
    format!("operations {did} {} {when} {}", with_unit(length), with_unit(anchor))
}

/// The instants that stand beside these durations.
fn anchor<'c>(length: &Column, instants: &'c [Column]) -> &'c Column {
    instants.iter().find(|column| cell(column, length.cells[0].0).is_some()).unwrap_or(&instants[0])
}

fn cell(column: &Column, row: usize) -> Option<Typed> {
    // Most columns have a cell for each record.
    let in_place = column.cells.get(row).filter(|cell| cell.0 == row).map(|_| row);
    let at = in_place.or_else(|| column.cells.binary_search_by_key(&row, |cell| cell.0).ok())?;
    Some(column.cells[at].1)
}

/// The plainest reading, and the possible ones. `None` if both columns are taken to have one unknown unit.
fn readings(anchor: &Column, length: &Column) -> Option<(Reading, Vec<Reading>)> {
    let all = UNITS.map(|unit| unit.1);
    let of_fractions = anchor.has_fractions().then(|| factor(anchor.greatest()));

    if let Some(duration) = length.unit {
        let (plain, others) = match (anchor.unit, anchor.epoch_unit()) {
            (Some(unit), _) => (unit, Vec::new()),
            // A monotonic clock in nanoseconds may pass through the same numbers.
            (None, Some(unit)) => {
                (unit, Vec::from_iter((duration == 1 && of_fractions.is_none()).then_some(1)))
            }
            (None, None) if anchor.has_decimals() => (factor(anchor.greatest()), all.to_vec()),
            (None, None) => (duration, all.to_vec()),
        };
        let reading = |instant| Reading { instant, duration };
        return Some((reading(plain), others.into_iter().map(reading).collect()));
    }

    let instant = anchor.unit.or(anchor.epoch_unit()).or(of_fractions.filter(|_| !length.has_fractions()))?;
    let plain = match (anchor.is_number(), length.has_fractions()) {
        (false, true) => SECOND,
        (true, false) if anchor.unit.is_none() && anchor.has_fractions() => 1,
        _ => instant,
    };
    let reading = |duration| Reading { instant, duration };
    Some((reading(plain), all.map(reading).to_vec()))
}

/// The readings that put the plain one in doubt.
fn rivals(plain: Reading, others: &[Reading], shape: impl Fn(Reading) -> Option<Shape>) -> Vec<Reading> {
    let Some(own) = others.first().and_then(|_| shape(plain)) else { return Vec::new() };

    // Shorter operations always fit, so that says nothing in their favour.
    let is_longer = |other: Reading| other.duration > plain.duration || other.instant < plain.instant;
    let is_rival = |shape: Shape| {
        shape.fits() && shape.ordered != own.ordered && (!own.fits() || shape.median <= shape.span / IN_A_ROW)
    };
    let others = others.iter().copied().filter(|&other| is_longer(other) || !own.fits());
    others.filter(|&other| shape(other).is_some_and(is_rival)).collect()
}

fn unclear(anchor: &Column, length: &Column, readings: impl Iterator<Item = Reading>) -> Unclear {
    let open = if length.unit.is_none() { length } else { anchor };
    let case = |Reading { instant, duration }| {
        let start = anchor.unit.is_none().then_some(instant);
        let duration = length.unit.is_none().then_some(duration);
        let unit = units::name(duration.unwrap_or(instant));
        (format!("it is in {unit}"), Units { start, duration, ..Units::default() })
    };

    Unclear {
        row: length.cells[0].0,
        found: format!("{open} without a unit, on which the order of the operations depends"),
        expected: "times whose units are known",
        readings: readings.map(case).collect(),
    }
}

impl Shape {
    /// `None` if a time is out of range.
    fn of(
        anchor: &Column,
        length: &Column,
        reading: Reading,
        records: &Records<'_>,
        may_overlap: bool,
    ) -> Option<Self> {
        // Operations that are known by their ends look the same if time runs backwards.
        let direction = if anchor.member == Some(Member::End) { -1 } else { 1 };
        let mut calls = Vec::with_capacity(length.cells.len());
        for &(row, took) in &length.cells {
            let Some(instant) = cell(anchor, row) else { continue };
            let start = instant.scaled(reading.instant)?.checked_mul(direction)?;
            calls.push((start, took.scaled(reading.duration)?, row));
        }
        calls.sort_unstable();
        let span = calls.last()?.0.saturating_sub(calls[0].0);

        let mut busy_until = FxHashMap::default();
        let (mut ordered, mut overlapping) = (0_usize, 0);
        for &(start, took, row) in &calls {
            let end = start.saturating_add(took);
            ordered = ordered.wrapping_add(calls.len() - calls.partition_point(|later| later.0 <= end));

            let before = records.client(row).and_then(|client| busy_until.insert(client, end));
            overlapping += usize::from(before.is_some_and(|before| before > start));
        }
        let is_serial = may_overlap || overlapping * OVERLAPPING <= calls.len() - busy_until.len();

        // A coarse unit rounds many operations to nothing.
        let mut lengths: Vec<i64> = calls.iter().map(|call| call.1).filter(|&took| took > 0).collect();
        lengths.sort_unstable();
        let median = lengths.get(lengths.len() / 2).copied().unwrap_or(0);
        Some(Self { median, span, is_serial, ordered })
    }

    fn fits(&self) -> bool {
        self.is_serial && self.median >= SHORTEST && self.median / LONGEST <= self.span
    }
}
