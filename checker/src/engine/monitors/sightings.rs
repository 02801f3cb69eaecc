//! What the operations that look into a container show about the values that they did not find.
//!
//! # Algorithm
//! An operation that finds a value, or nothing, shows that no nearer value is inside. So a value has left by the first return of an
//! operation that takes effect after its insertion, and finds something that is certainly behind it. That holds in every legal order.
//! The values are visited from the deepest one up, and a Fenwick tree has the operations that found a deeper one.
//!
//! # Complexity
//! O(n log n).

use super::timeline::{NONE, Timeline};
use std::ops::Range;
use tribunal_base::csr::Csr;
use tribunal_base::fenwick::FenwickTree;
use tribunal_base::sort::Sort;

/// An operation that found a value at one end of a container, or found nothing.
pub(super) struct Sighting {
    /// No value of a lower depth was inside then. Depths order the values by their distance from that end.
    pub depth: i64,
    /// The ranks between which it took effect.
    pub window: Range<u32>,
}

/// The deadlines for any container. Each value is its greatest possible depth, and the rank by which it was inserted.
pub(super) fn passed_by(sightings: &[Sighting], values: &[(i64, u32)], line: &Timeline) -> Vec<u32> {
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
