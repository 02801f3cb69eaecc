//! By when a value that no removal took must have left a container.
//!
//! # Algorithm
//! An operation that finds a value, or nothing, shows that no nearer value is inside. So a value has left by the first return of an
//! operation that takes effect after its insertion, and finds something that is certainly behind it. That holds in every legal order.
//! The values are visited from the deepest one up, and a Fenwick tree has the operations that found a deeper one.
//!
//! # Complexity
//! O(n log n).

use super::super::timeline::{NONE, Timeline};
use super::lifetimes::{Discipline, Lifetimes, ValueId};
use std::ops::Range;
use tribunal_base::csr::Csr;
use tribunal_base::fenwick::FenwickTree;
use tribunal_base::sort::Sort;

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

/// An operation that found a value at one end of a container, or found nothing.
pub(in crate::engine::monitors) struct Sighting {
    /// No value of a lower depth was inside then. Depths order the values by their distance from that end.
    pub depth: i64,
    /// The ranks between which it took effect.
    pub window: Range<u32>,
}

/// The deadlines for any container. Each value is its greatest possible depth, and the rank by which it was inserted.
pub(in crate::engine::monitors) fn passed_by(
    sightings: &[Sighting],
    values: &[(i64, u32)],
    line: &Timeline,
) -> Vec<u32> {
    let mut by_depth: Vec<(i64, u32)> = values.iter().map(|&(depth, _)| depth).zip(0..).collect();
    by_depth.sort_by_rank();

    // The sightings by the number of values that they pass.
    let passed: Vec<u32> = sightings
        .iter()
        .map(|sighting| by_depth.partition_point(|&(depth, _)| depth < sighting.depth) as u32)
        .collect();
    let passing = Csr::new(values.len() + 1, passed.iter().copied().zip(sightings));

    let mut deeper = Returns::new(line.end);
    let mut deadlines = vec![NONE; values.len()];
    for (nearer, &(_, value)) in by_depth.iter().enumerate().rev() {
        for Sighting { window, .. } in passing.of(nearer as u32 + 1) {
            deeper.insert(window.start, window.end);
        }

        let (_, inserted) = values[value as usize];
        deadlines[value as usize] = deeper.after(inserted);
    }
    deadlines
}

/// The returns of operations by their calls: a Fenwick tree from the end.
struct Returns(FenwickTree);

impl Returns {
    fn new(end: u32) -> Self {
        Self(FenwickTree::new(end as usize + 1, NONE))
    }

    fn insert(&mut self, call: u32, ret: u32) {
        self.0.update(self.0.places() - 1 - call as usize, |earliest| earliest.min(ret));
    }

    /// The first return of an operation that is called after this moment, or [`NONE`].
    fn after(&self, moment: u32) -> u32 {
        self.0.fold(self.0.places().saturating_sub(moment as usize + 1), NONE, u32::min)
    }
}
