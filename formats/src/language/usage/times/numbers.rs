//! The units of instants that are numbers.

use super::Unclear;
use super::columns::{Column, is_placeholder};
use crate::mapping::Units;
use crate::names::Member;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::units::{self, UNITS};
use tribunal_history::history::{History, NEVER};

/// Columns of one recording end at about the same time. If one ends this many times later, its unit is in doubt.
const APART: f64 = 100.0;

/// Whether these times count from 1970 to about the same day, but not all in one unit.
pub(crate) fn has_several_units(times: impl Iterator<Item = i64>) -> bool {
    let (mut first, mut last) = (i64::MAX, 0);
    let (mut previous, mut differs) = (None, false);
    let mut near = 0..0;

    for time in times {
        // Every history comes here, and nearly all its times are close to the one that was looked at last.
        if near.contains(&time) || is_placeholder(time) {
            continue;
        }
        let Some(unit) = units::of_epoch(time, time) else { return false };
        differs |= previous.replace(unit).is_some_and(|previous| previous != unit);
        (first, last) = (first.min(time * unit), last.max(time * unit));
        near = time - time / 1_000..time + time / 1_000;
    }
    differs && units::of_epoch(first, last).is_some()
}

/// Whether a history ends so long after its last start that its ends may have another unit.
pub(crate) fn has_distant_ends(history: &History) -> bool {
    let last_start = history.ops().map(|op| history.start(op)).max().unwrap_or(0);
    let last_end = history.ops().map(|op| history.end(op)).filter(|&end| end != NEVER).max();
    last_end.is_some_and(|last| last as f64 >= last_start.max(1) as f64 * APART)
}

/// Gives every column its unit, or none if nothing shows any. Returns whether they differ.
pub(super) fn give_units(
    columns: &mut Vec<Column>,
    given: Units,
    notes: &mut Vec<String>,
) -> Result<bool, Unclear> {
    let numbers = columns.iter().filter(|column| column.is_number());
    if has_several_units(numbers.flat_map(Column::wholes)) {
        *columns = std::mem::take(columns).into_iter().flat_map(by_size).collect();
    }
    give_stated_units(columns, given);

    let Some(known) = columns.iter().position(|column| column.unit.is_some()) else { return Ok(false) };
    for at in 0..columns.len() {
        columns[at].unit = Some(unit_beside(&columns[at], &columns[known])?);
    }

    let kind = |column: &Column| (column.unit, column.is_number());
    let are_mixed = columns.iter().any(|column| kind(column) != kind(&columns[0]));
    if are_mixed {
        let numbers = columns.iter().filter(|column| column.is_number() && column.greatest() != 0);
        let told = numbers.filter_map(|column| Some(format!("{column} in {}", units::name(column.unit?))));
        notes.push(format!("times were converted to one unit: {}", Vec::from_iter(told).join(", ")));
    }
    Ok(are_mixed)
}

/// Splits a column that recorders have filled in different units.
fn by_size(column: Column) -> Vec<Column> {
    if !column.is_number() {
        return vec![column];
    }

    let mut parts: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (&cell, whole) in column.cells.iter().zip(column.wholes()) {
        parts.entry(units::of_epoch(whole, whole).or(Some(1))).or_default().push(cell);
    }
    parts
        .into_iter()
        .map(|(unit, cells)| Column { name: column.name.clone(), cells, unit, ..column })
        .collect()
}

/// Takes the units from the mapping, or else from the names.
fn give_stated_units(columns: &mut [Column], given: Units) {
    let starts = columns.iter().filter(|column| matches!(column.member, Some(Member::Start | Member::Time)));
    let of_starts: BTreeSet<Option<i64>> = starts.map(Column::named_unit).collect();

    for column in columns.iter_mut().filter(|column| column.unit.is_none()) {
        let named = column.named_unit();
        let is_like_start = named.is_none() || of_starts.contains(&named);
        let of_end = given.end.filter(|_| column.member == Some(Member::End));
        let mapped = of_end.or(given.start.filter(|_| is_like_start));

        // One entry cannot speak for names in several units.
        column.unit = if of_starts.len() > 1 { named.or(mapped) } else { mapped.or(named) };
    }
}

/// The unit of a column, beside one whose unit is known.
fn unit_beside(column: &Column, known: &Column) -> Result<i64, Unclear> {
    let row = column.cells[0].0;
    if column.is_number() != known.is_number() {
        let numbers = if column.is_number() { column } else { known };
        let unit = numbers.epoch_unit().ok_or_else(|| Unclear {
            row: numbers.cells[0].0,
            found: format!("a number as {numbers}"),
            expected: "every time in one unit: a date like the others, or a time since 1970",
            readings: Vec::new(),
        })?;
        return Ok(column.unit.unwrap_or(unit));
    }

    let same = known.unit.unwrap_or(1);
    if column.unit.is_some() || column.member == Some(Member::Until) {
        return Ok(column.unit.unwrap_or(same));
    }

    let end = |column: &Column, unit: i64| column.greatest().saturating_abs().max(1) as f64 * unit as f64;
    let distance = |unit: i64| (end(column, unit) / end(known, same)).ln().abs();
    let all = UNITS.into_iter().map(|unit| unit.1);
    let nearest = all.min_by(|&a, &b| distance(a).total_cmp(&distance(b))).unwrap_or(same);
    if nearest == same || distance(same) < APART.ln() {
        return Ok(same);
    }

    let reading = |unit: i64| {
        let entry = match column.member {
            Some(Member::End) => Units { end: Some(unit), ..Units::default() },
            _ => Units { start: Some(unit), ..Units::default() },
        };
        (format!("it is in {}", units::name(unit)), entry)
    };
    Err(Unclear {
        row,
        found: format!("{column} without a unit, and far from {known}"),
        expected: "times whose units are known",
        readings: vec![reading(nearest), reading(same)],
    })
}
