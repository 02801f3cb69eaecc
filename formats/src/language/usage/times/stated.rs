//! Where a mapping states the units of the start and the duration, no column has anything to decide, and no record need be held.

use super::Converted;
use crate::clock::Typed;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::usage::Record;
use tribunal_history::history::Datum;

/// Converts the times of one record by the [units of its mapping](Mapping::units_of_interval). `None` if it needs the others.
pub(crate) fn convert_alone(
    row: &mut Record,
    mapping: &Mapping,
    (start_unit, duration_unit): (Option<i64>, i64),
) -> Option<Converted> {
    if [Member::End, Member::Until, Member::Type].into_iter().any(|member| row.get(member).is_some()) {
        return None;
    }

    let start = match (Typed::of(row.get(Member::Start)?)?, start_unit) {
        (Typed::Date(date), None) => date,
        (number, Some(unit)) if number.is_number() => number.scaled(unit)?,
        _ => return None,
    };
    row.set(Member::Start, Datum::Int(start));

    let name = mapping.durations().next()?;
    let duration =
        row.fields.iter().position(|said| *said.name == *name).map(|at| row.fields.remove(at).value);
    if let Some(duration) = duration.filter(|duration| *duration != Datum::Null) {
        let duration = Typed::of(&duration).filter(|typed| typed.is_number())?.scaled(duration_unit)?;
        row.set(Member::End, Datum::Int(start.checked_add(duration)?));
    }
    Some(start_unit.map_or(Converted::DATES, |unit| Converted::numbers(unit, Some(unit))))
}
