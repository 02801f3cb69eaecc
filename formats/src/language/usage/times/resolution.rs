//! Finds out how exactly each column of times is written, and [widens](super::widening) the records by that.

use super::Records;
use super::columns::{Column, is_placeholder};
use super::uneven::CoarseColumn;
use super::widening::{self, Ending, Resolution, TimedCall};
use crate::clock::Typed;
use crate::mapping::Mapping;
use crate::names::Member;
use rustc_hash::FxHashMap;
use tribunal_history::history::units::SECOND;

/// The resolution that the notation of a time allows. `unit` has the ticks in the unit of a number.
pub(super) fn of_notation(time: Typed, unit: i64, decimals: usize) -> Resolution {
    Resolution::of_unit(if time.is_number() { unit } else { SECOND }, decimals)
}

fn of_column(column: &Column, common: i64) -> Resolution {
    let unit = column.unit.unwrap_or(common);
    let times = column.cells.iter().filter_map(|cell| cell.1.scaled(unit));
    times.fold(of_notation(column.cells[0].1, unit, column.decimals), Resolution::fitting)
}

/// Widens records whose times have been converted. `common` is the unit of the columns that have none.
pub(super) fn widen(
    records: &mut Records<'_>,
    columns: Vec<Column>,
    common: i64,
    coarse: Option<CoarseColumn>,
    mapping: &Mapping,
) -> Option<i64> {
    // Operations that are known by their ends look the same if time runs backwards.
    let is_backwards = columns.iter().all(|column| column.member != Some(Member::Start));
    let [first, last] =
        if is_backwards { [Member::End, Member::Start] } else { [Member::Start, Member::End] };
    let direction = if is_backwards { -1 } else { 1 };

    let mut written = vec![(None, Ending::Unknown); records.len()];
    for column in columns {
        let padded = coarse.filter(|coarse| column.member == Some(coarse.member));
        let resolution = of_column(&column, common).max(padded.map(|own| own.resolution).unwrap_or_default());
        for (at, time) in column.cells {
            match column.member {
                None if time.rank().0 >= 0 => written[at].1 = Ending::Duration(resolution),
                Some(member) if member == first => written[at].0 = Some(resolution),
                Some(Member::End) if !is_placeholder(time.rank().0) => {
                    written[at].1 = Ending::Instant(resolution);
                }
                _ => {}
            }
        }
    }

    let mut calls = Vec::with_capacity(written.len());
    let mut batched = Vec::new();
    let has_batches = mapping.rules.iter().any(|rule| rule.then.each.is_some());
    let mut clients = FxHashMap::default();
    for (at, (resolution, ending)) in written.into_iter().enumerate() {
        let (Some(resolution), Some(start)) = (resolution, records.time(at, first)) else { continue };
        if has_batches && continues_batch(records, at) {
            batched.push(at);
            continue;
        }
        let start = start.saturating_mul(direction);
        let end = records.time(at, last).map(|end| end.saturating_mul(direction));
        let (end, ending) = ending_after(start, end, ending);

        let count = clients.len() as u32;
        let client = *clients.entry(records.client(at)).or_insert(count);
        calls.push(TimedCall { place: at as u32, client, start, end, resolution, ending });
    }
    if is_backwards {
        calls.reverse();
    }

    let widened_by = widening::widen(&mut calls, mapping.overlap);
    for call in calls {
        records.set(call.place as usize, Some(first), call.start.saturating_mul(direction));
        if call.ending != Ending::Unknown {
            records.set(call.place as usize, Some(last), call.end.saturating_mul(direction));
        }
    }
    for (at, member) in batched.into_iter().flat_map(|at| [(at, first), (at, last)]) {
        records.time(at - 1, member).into_iter().for_each(|time| records.set(at, Some(member), time));
    }
    widened_by
}

/// Whether a record was made of the same call as the one before.
fn continues_batch(records: &Records<'_>, at: usize) -> bool {
    let origin = |at| {
        let row = records.row(at);
        (row.line, row.offset, &row.text, row.get(Member::Start), row.get(Member::End))
    };
    at > 0 && origin(at - 1) == origin(at)
}

/// An end may be rounded to before its start. One that is earlier still is left for the reader to refuse.
fn ending_after(start: i64, end: Option<i64>, ending: Ending) -> (i64, Ending) {
    match (end, ending) {
        (Some(end), Ending::Duration(_)) => (end, ending),
        (Some(end), Ending::Instant(resolution)) if end.saturating_add(resolution.ticks()) > start => {
            (end, ending)
        }
        _ => (start, Ending::Unknown),
    }
}
