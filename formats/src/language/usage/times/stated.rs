//! Where a mapping states the units of the start and the duration, no column has anything to decide, and no record need be held.

use super::Converted;
use super::columns::decimals;
use super::resolution::of_notation;
use super::widening::{self, Ending, Resolution, TimedCall};
use crate::clock::Typed;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::usage::Record;
use tribunal_history::history::{Datum, HistoryBuilder, NEVER};

/// Converts the times of one record by the [units of its mapping](Mapping::units_of_interval). `None` if it needs the others.
pub(crate) fn convert_alone(
    row: &mut Record,
    mapping: &Mapping,
    (start_unit, duration_unit): (Option<i64>, i64),
    resolutions: &mut Resolutions,
) -> Option<Converted> {
    if [Member::End, Member::Until, Member::Type].into_iter().any(|member| row.get(member).is_some()) {
        return None;
    }

    let field = row.field(Member::Start)?;
    let typed = Typed::of(&field.value)?;
    let start = in_ticks(typed, start_unit)?;
    let notation = || of_notation(typed, start_unit.unwrap_or(1), decimals(field, &row.text));
    resolutions.start = Some(resolutions.start.unwrap_or_else(notation).fitting(start));
    row.set(Member::Start, Datum::Int(start));

    let name = mapping.durations().next()?;
    let field = row.fields.iter().position(|said| *said.name == *name).map(|at| row.fields.remove(at));
    if let Some(field) = field.filter(|field| field.value != Datum::Null) {
        let typed = Typed::of(&field.value)?;
        let duration = in_ticks(typed, Some(duration_unit))?;
        let notation = || of_notation(typed, duration_unit, decimals(&field, &row.text));
        resolutions.duration = Some(resolutions.duration.unwrap_or_else(notation).fitting(duration));
        row.set(Member::End, Datum::Int(start.checked_add(duration)?));
    }
    Some(start_unit.map_or(Converted::DATES, |unit| Converted::numbers(unit, Some(unit))))
}

/// A number needs a unit, and a date has none.
#[inline]
fn in_ticks(time: Typed, unit: Option<i64>) -> Option<i64> {
    match (time, unit) {
        (Typed::Date(date), None) => Some(date),
        (number, Some(unit)) if number.is_number() => number.scaled(unit),
        _ => None,
    }
}

/// How exactly the times of the records so far were written.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Resolutions {
    start: Option<Resolution>,
    duration: Option<Resolution>,
}

impl Resolutions {
    /// The start and the end that [`convert_alone`] would give a later record. `None` for the first, whose notation counts too.
    #[inline]
    pub(crate) fn interval(
        &mut self,
        start: Typed,
        duration: Option<Typed>,
        (start_unit, duration_unit): (Option<i64>, i64),
    ) -> Option<(i64, Option<i64>)> {
        let start = in_ticks(start, start_unit)?;
        self.start = Some(self.start?.fitting(start));

        let Some(duration) = duration else { return Some((start, None)) };
        let duration = in_ticks(duration, Some(duration_unit))?;
        self.duration = Some(self.duration?.fitting(duration));
        Some((start, Some(start.checked_add(duration)?)))
    }

    /// Takes in those of another piece of the same history.
    pub(crate) fn absorb(&mut self, piece: Self) {
        self.start = self.start.into_iter().chain(piece.start).min();
        self.duration = self.duration.into_iter().chain(piece.duration).min();
    }

    /// [Widens](widening) the operations that these records have become.
    pub(crate) fn widen(self, builder: &mut HistoryBuilder, may_overlap: bool) -> Option<i64> {
        let resolution = self.start?;
        let duration = Ending::Duration(self.duration?);
        let (clients, starts, ends) = builder.intervals_mut();

        let mut calls = Vec::with_capacity(starts.len());
        for (at, (&start, &end)) in starts.iter().zip(&*ends).enumerate() {
            let (end, ending) = if end == NEVER { (start, Ending::Unknown) } else { (end, duration) };
            calls.push(TimedCall { place: at as u32, client: clients[at].0, start, end, resolution, ending });
        }

        let widened_by = widening::widen(&mut calls, may_overlap);
        for call in calls.iter().filter(|call| call.ending != Ending::Unknown) {
            ends[call.place as usize] = call.end;
        }
        widened_by
    }
}
