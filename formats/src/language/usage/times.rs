//! Decides the clock of a history, and converts its times to one unit.
//!
//! No cell decides for itself. Each column gets its meaning from the mapping, or else its name, or else all its values: [`numbers`] get a
//! unit, dates and times of day their [`days`], and [`durations`] become ends. If two readings remain that order the operations
//! differently, the error names both. Times that can be compared as they stand are left to the reader.
//! All others are widened by their [`resolution`].

mod columns;
mod days;
mod durations;
pub(super) mod fields;
mod numbers;
mod records;
mod resolution;
mod stated;
mod uneven;
mod widening;

pub(crate) use numbers::{has_distant_ends, has_several_units};
pub(super) use records::{Interval, Records};
pub(crate) use stated::{Resolutions, convert_alone};
pub(crate) use uneven::has_coarse_ends;

use super::inference::meanings::Meanings;
use crate::assumption::{Assumption, AssumptionKind};
use crate::clock::factor;
use crate::error::{ErrorKind, FormatError};
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping, Units};
use columns::Column;
use tribunal_history::history::{Clock, units};

/// How times were written before they became integers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Converted {
    pub(crate) clock: Clock,
    /// The nanoseconds in the recorded unit, if that is known.
    pub(crate) unit: Option<i64>,
    /// The resolution in ticks, if calls were widened by it.
    pub(crate) widened_by: Option<i64>,
}

impl Converted {
    const DATES: Self = Self { clock: Clock::Dates, unit: Some(1), widened_by: None };

    /// Numbers that were multiplied by `ticks`.
    fn numbers(ticks: i64, unit: Option<i64>) -> Self {
        Self {
            clock: if ticks == 1 { Clock::Integers } else { Clock::Fractions(ticks) },
            unit,
            widened_by: None,
        }
    }
}

/// Times that have no single meaning.
struct Unclear {
    /// The record that shows it.
    row: usize,
    found: String,
    expected: &'static str,
    /// The end of a sentence that begins with "if", and the entries for that case.
    readings: Vec<(String, Units)>,
}

/// Converts the times of all records if they need that, and lists what was assumed.
pub(super) fn convert(
    mut records: Records<'_>,
    meanings: &mut Meanings,
    file: &str,
    notes: &mut Vec<String>,
) -> Result<Option<Converted>, FormatError> {
    let given = meanings.mapping().units;
    let mut assumed =
        Assumption::new(AssumptionKind::TimeUnit, Mapping { units: given, ..Mapping::default() });

    let decided = decide(&mut records, meanings.mapping(), &mut assumed, notes);
    meanings.list(assumed);
    decided.map_err(|Unclear { row, found, expected, readings }| {
        let error =
            FormatError::new(file, records.row(row).line, 0, "", expected).kind(ErrorKind::Unexplained);
        let hint = |(case, units): (String, Units)| {
            Hint::new(case, Mapping { units: units.or(given), ..Mapping::default() })
        };
        FormatError { found, ..error }.hints(readings.into_iter().map(hint))
    })
}

fn decide(
    records: &mut Records<'_>,
    mapping: &Mapping,
    assumed: &mut Assumption,
    notes: &mut Vec<String>,
) -> Result<Option<Converted>, Unclear> {
    let (mut instants, mut lengths) = columns::of(records.rows, mapping)?;
    for column in instants.iter_mut().chain(&mut lengths) {
        records.add_repeats(&column.name, &mut column.cells);
    }

    let has_moved = days::place(&mut instants, records, &mut assumed.taken.mapping.units, notes)?;
    let are_mixed = numbers::give_units(&mut instants, mapping.units, notes)?;
    if instants.is_empty() {
        return Ok(None);
    }

    // Where no unit is known, all columns have the same.
    let has_fractions = instants.iter().chain(&lengths).any(Column::has_fractions);
    let common = if has_fractions { factor(instants[0].greatest()) } else { 1 };
    let coarse = uneven::coarse_column(&instants, common);
    let needs_widening = are_mixed || coarse.is_some() || !lengths.is_empty();
    if !has_moved && !needs_widening {
        return Ok(None);
    }

    let is_bare = instants[0].is_bare() && !instants[0].has_decimals();
    for length in &mut lengths {
        durations::give_unit(length, &mut instants, records, mapping)?;
        notes.extend(length.is_number().then(|| durations::note(length, &instants)));
    }
    if let ([start], [length]) = (&instants[..], &lengths[..]) {
        if is_bare
            && let Some(unit) = start.unit
            && let Some(coarser) = durations::coarser_unit(start)
        {
            let taken = Assumption::about(
                AssumptionKind::TimeUnit,
                start.to_string(),
                records.row(start.cells[0].0).line,
                Hint::unit(unit),
            );
            *assumed = taken.or(Hint::unit(coarser), Risk::MayHide);
        }

        let units = &mut assumed.taken.mapping.units;
        *units = units.or(Units {
            start: start.unit.filter(|_| start.is_number()),
            duration: length.unit,
            ..Units::default()
        });
    }

    write(records, &instants, &lengths, common)?;

    let unit = instants.iter().filter_map(|column| column.unit).min();
    let has_dates = !instants.iter().all(Column::is_number);
    let mut converted =
        if has_dates { Converted::DATES } else { Converted::numbers(unit.unwrap_or(common), unit) };

    if needs_widening {
        instants.append(&mut lengths);
        converted.widened_by = resolution::widen(records, instants, common, coarse, mapping);
    }
    Ok(Some(converted))
}

/// Replaces each time by an integer, and each duration by the end or the start that follows from it.
fn write(
    records: &mut Records<'_>,
    instants: &[Column],
    lengths: &[Column],
    common: i64,
) -> Result<(), Unclear> {
    for column in instants.iter().chain(lengths) {
        let unit = column.unit.unwrap_or(common);

        for &(at, typed) in &column.cells {
            let time = typed.scaled(unit).ok_or_else(|| Unclear {
                row: at,
                found: format!("more than 292 years as {column}, which is in {}", units::name(unit)),
                expected: "a time in that unit, or another in the `units` of a mapping",
                readings: Vec::new(),
            })?;
            records.set(at, column.member, time);
        }
    }
    Ok(())
}
