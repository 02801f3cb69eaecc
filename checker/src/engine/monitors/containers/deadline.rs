//! By when a value that no removal took must have left a container.

use super::super::sightings::{Sighting, passed_by};
use super::super::timeline::NONE;
use super::lifetimes::{Discipline, Lifetimes, ValueId};

/// For each value, the rank of a return before which it must have left. [`NONE`] if it may stay, or has a removal.
pub(super) fn of_values(all: &Lifetimes<'_>) -> Vec<u32> {
    let mut sightings = Vec::with_capacity(all.values.len() + all.empty.len());
    for value in all.ids() {
        let (depth, _) = depths(all, value);
        sightings.extend(all.finders(value).map(|item| Sighting { depth, window: all.window(value, item) }));
    }
    sightings
        .extend(all.empty.iter().map(|&item| Sighting { depth: i64::MAX, window: all.line.cells(item) }));

    let staying: Vec<_> =
        all.staying().map(|value| (depths(all, value).1, all[value].first_return)).collect();
    let mut deadlines = vec![NONE; all.values.len()];
    for (value, deadline) in all.staying().zip(passed_by(&sightings, &staying, all.line)) {
        deadlines[value.index()] = deadline;
    }
    deadlines
}

/// The least and the greatest distance of a value from the end that is read.
fn depths(all: &Lifetimes<'_>, value: ValueId) -> (i64, i64) {
    let of = &all[value];
    match all.discipline {
        Discipline::Stack => (-i64::from(of.first_return), -i64::from(of.insert_call)),
        Discipline::Queue => (of.insert_call.into(), of.first_return.into()),
        Discipline::Priority => (of.priority.into(), of.priority.into()),
    }
}
