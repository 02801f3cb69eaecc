//! The days of times that do not show theirs: `12/01/2026 05:00`, and `05:00`.

use super::columns::Column;
use super::{Records, Unclear};
use crate::clock::{Custom, DAY, HOUR, Local, Typed, Unit};
use crate::mapping::{DayOrder, Units};
use rustc_hash::FxHashMap;

/// No recording pauses for this long, so a gap like that lies outside it.
const NO_PAUSE: i64 = 20 * HOUR;

/// A time, and the place of its record.
type Cell = (usize, Typed);

/// Makes dates of such times, unless the reader can take them one by one. Returns whether it has.
pub(super) fn place(
    columns: &mut [Column],
    records: &Records<'_>,
    units: &mut Units,
    notes: &mut Vec<String>,
) -> Result<bool, Unclear> {
    let dates = columns.iter_mut().filter(|column| !column.is_number());
    let mut places: Vec<&mut Cell> = dates.flat_map(|column| &mut column.cells).collect();
    if !places.iter().any(|cell| matches!(cell.1, Typed::Local(_))) {
        return Ok(false);
    }
    places.sort_by_key(|cell| cell.0);
    let cells: Vec<Cell> = places.iter().map(|cell| **cell).collect();

    let mut unit = Unit::Unknown;
    if units.dates.is_none()
        && units.midnight.is_none()
        && cells.iter().all(|cell| unit.take(cell.1).is_some())
    {
        return Ok(false);
    }

    let lacks_date = |cell: &Cell| matches!(cell.1, Typed::Local(Local { custom: Custom::Quarters(_), .. }));
    let times = match cells.iter().find(|cell| lacks_date(cell) != lacks_date(&cells[0])) {
        Some(cell) => {
            return Err(refusal(cell.0, "times with and without a date", "a date in all or in none"));
        }
        None if lacks_date(&cells[0]) => times_of_day(&cells, records, &mut units.midnight, notes)?,
        None => dates_in_order(&cells, &mut units.dates, notes)?,
    };
    places.into_iter().zip(times).for_each(|(cell, time)| cell.1 = Typed::Date(time));
    Ok(true)
}

fn refusal(row: usize, found: &str, expected: &'static str) -> Unclear {
    Unclear { row, found: found.into(), expected, readings: Vec::new() }
}

/// Reads all dates with day and month in one order.
fn dates_in_order(
    cells: &[Cell],
    order: &mut Option<DayOrder>,
    notes: &mut Vec<String>,
) -> Result<Vec<i64>, Unclear> {
    let read = |order: DayOrder| -> Result<Vec<i64>, usize> {
        let time = |&(row, typed): &Cell| match typed {
            Typed::Local(local) => local.in_order(order).ok_or(row),
            date => Ok(date.rank().0),
        };
        cells.iter().map(time).collect()
    };
    let swapped =
        |row| refusal(row, "a date with day and month in the other order", "one order in all dates");
    if let Some(order) = *order {
        return read(order).map_err(swapped);
    }

    let (chosen, times) = match DayOrder::ALL.map(read) {
        [Err(one), Err(other)] => return Err(swapped(one.max(other))),
        [Ok(times), Err(_)] => (DayOrder::DayFirst, times),
        [Err(_), Ok(times)] => (DayOrder::MonthFirst, times),
        [Ok(day_first), Ok(month_first)] => {
            let chosen = shorter(cells, &day_first, &month_first)?;
            notes.push(format!("dates were read as {}, which makes the recording shorter", chosen.name()));
            (chosen, if chosen == DayOrder::DayFirst { day_first } else { month_first })
        }
    };
    *order = Some(chosen);
    Ok(times)
}

/// The reading in which the recording is shorter, if both put its times in the same order.
fn shorter(cells: &[Cell], day_first: &[i64], month_first: &[i64]) -> Result<DayOrder, Unclear> {
    let mut sorted = Vec::from_iter(0..cells.len());
    sorted.sort_by_key(|&at| day_first[at]);

    let order = |times: &[i64], pair: &[usize]| times[pair[0]].cmp(&times[pair[1]]);
    if let Some(pair) = sorted.windows(2).find(|pair| order(day_first, pair) != order(month_first, pair)) {
        let reading = |first: &str, order| {
            (format!("the {first} is first"), Units { dates: Some(order), ..Units::default() })
        };
        return Err(Unclear {
            row: cells[pair[0].max(pair[1])].0,
            found: "dates that may begin with the day or with the month".into(),
            expected: "dates that show their order",
            readings: vec![reading("day", DayOrder::DayFirst), reading("month", DayOrder::MonthFirst)],
        });
    }

    let span = |times: &[i64]| times[sorted[sorted.len() - 1]] - times[sorted[0]];
    Ok(if span(day_first) <= span(month_first) { DayOrder::DayFirst } else { DayOrder::MonthFirst })
}

/// Reads times of day. If they pass midnight, the recording begins after their longest gap.
fn times_of_day(
    cells: &[Cell],
    records: &Records<'_>,
    midnight: &mut Option<bool>,
    notes: &mut Vec<String>,
) -> Result<Vec<i64>, Unclear> {
    let mut times: Vec<i64> = cells.iter().map(|cell| cell.1.rank().0.rem_euclid(DAY)).collect();
    let mut sorted = times.clone();
    sorted.sort_unstable();
    let (gap, begin) = sorted.windows(2).map(|pair| (pair[1] - pair[0], pair[1])).max().unwrap_or_default();
    let night = DAY - (sorted[sorted.len() - 1] - sorted[0]);

    let step_back = times.windows(2).position(|pair| pair[0] - pair[1] > HOUR);
    let passes = match (*midnight, step_back) {
        // A mapping also serves the runs that end before midnight.
        (Some(passes), _) => passes && night < NO_PAUSE,
        _ if gap >= NO_PAUSE => true,
        (None, Some(at)) if gap > night => {
            let reading = |meaning: &str, passes| {
                (meaning.into(), Units { midnight: Some(passes), ..Units::default() })
            };
            return Err(Unclear {
                row: cells[at + 1].0,
                found: "times of day that may pass midnight".into(),
                expected: "times that show their day",
                readings: vec![reading("they do", true), reading("all are on one day", false)],
            });
        }
        _ => false,
    };

    if passes {
        times.iter_mut().filter(|time| **time < begin).for_each(|time| *time += DAY);
        notes.push("the times of day pass midnight".into());
        *midnight = Some(true);
    }
    if *midnight != Some(false) {
        within_a_day(cells, &times, records)?;
    }
    Ok(times)
}

/// A recording of more than a day has no gap that shows its beginning, but the times of its clients jump back.
fn within_a_day(cells: &[Cell], times: &[i64], records: &Records<'_>) -> Result<(), Unclear> {
    let mut previous = FxHashMap::default();

    for (&(row, _), &time) in cells.iter().zip(times) {
        if previous.insert(records.client(row), time).is_some_and(|before| before - time > DAY / 2) {
            return Err(refusal(
                row,
                "times of day in a recording of about a day or more",
                "times with their date",
            ));
        }
    }
    Ok(())
}
