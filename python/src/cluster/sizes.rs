//! The sizes of histories or keys, and their packing into parts of about equal size.

use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// A chunk names this many of its largest groups. Sizes only balance the work, so they need not be exact.
const NAMED: usize = 1 << 10;

/// A group that fills less than one in this many rows of a part goes where its digest says.
const SMALL_ONE_IN: u64 = 16;

/// The number of rows of each group, by its digest.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Sizes {
    pub named: FxHashMap<u64, u64>,
    others: u64,
}

impl Sizes {
    pub(super) fn add(&mut self, group: u64, rows: u64) {
        *self.named.entry(group).or_default() += rows;
    }

    pub(super) fn total(&self) -> u64 {
        self.others + self.named.values().sum::<u64>()
    }

    /// Forgets the names of all but the largest groups.
    pub(super) fn trim(&mut self) {
        let mut groups = Vec::from_iter(self.named.drain());
        if groups.len() > NAMED {
            groups.select_nth_unstable_by_key(NAMED, |&(group, rows)| (Reverse(rows), group));
            self.others += groups.drain(NAMED..).map(|(_, rows)| rows).sum::<u64>();
        }
        self.named = groups.into_iter().collect();
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.others += other.others;
        other.named.into_iter().for_each(|(group, rows)| self.add(group, rows));
    }

    /// Packs the groups into parts of about `room` rows, which are numbered from `first`.
    pub(super) fn pack(&self, room: u64, first: usize) -> Packing {
        let mut large = Vec::from_iter(self.named.iter().filter(|(_, rows)| **rows * SMALL_ONE_IN >= room));
        large.sort_unstable_by_key(|&(group, rows)| (Reverse(rows), group));
        let small = self.total() - large.iter().map(|(_, rows)| **rows).sum::<u64>();

        let shared = small.div_ceil(room) as usize;
        let mut packing = Packing { first, shared, end: first + shared, places: FxHashMap::default() };
        let mut free = 0;
        for (&group, &rows) in large {
            if rows > free {
                packing.end += 1;
                free = room;
            }
            free = free.saturating_sub(rows);
            packing.places.insert(group, packing.end - 1);
        }
        packing.end = packing.end.max(first + 1);
        packing
    }
}

/// The part of each group.
#[derive(Serialize, Deserialize)]
pub(super) struct Packing {
    pub first: usize,
    pub end: usize,
    /// The number of parts, from the first on, that hold the groups without a place.
    shared: usize,
    places: FxHashMap<u64, usize>,
}

impl Packing {
    pub(super) fn part(&self, group: u64) -> usize {
        let shared = || self.first + (group % self.shared.max(1) as u64) as usize;
        self.places.get(&group).copied().unwrap_or_else(shared)
    }
}
