//! A segment tree that adds to ranges of numbers, and finds a small one.

use std::ops::Range;

/// A number that no search finds, whatever is subtracted from it.
pub(super) const HUGE: i64 = i64::MAX / 4;

/// Each operation takes O(log n).
pub(super) struct MinTree {
    /// A power of two.
    leaves: usize,
    /// The minimum of each node, less that of its parent. Node 1 is the root.
    excess: Vec<i64>,
}

impl MinTree {
    pub(super) fn new(numbers: impl ExactSizeIterator<Item = i64>) -> Self {
        let leaves = numbers.len().next_power_of_two();
        let mut excess = vec![0; leaves];
        excess.extend(numbers);
        excess.resize(2 * leaves, HUGE);

        let mut tree = Self { leaves, excess };
        (1..leaves).rev().for_each(|node| tree.pull_up(node));
        tree
    }

    /// Adds to the numbers at some places.
    pub(super) fn add(&mut self, places: Range<usize>, amount: i64) {
        if places.is_empty() {
            return;
        }
        let (mut low, mut high) = (self.leaves + places.start, self.leaves + places.end - 1);
        self.excess[low] += amount;
        if low != high {
            self.excess[high] += amount;
        }

        // Until the paths from both ends meet, their inner siblings lie wholly in the range.
        while low / 2 != high / 2 {
            self.excess[low ^ 1] += if low & 1 == 0 { amount } else { 0 };
            self.excess[high ^ 1] += if high & 1 == 1 { amount } else { 0 };
            (low, high) = (low / 2, high / 2);
            self.pull_up(low);
            self.pull_up(high);
        }

        // A node whose minimum stays the same changes none above it.
        while low > 1 && self.excess[low].min(self.excess[low ^ 1]) != 0 {
            low /= 2;
            self.pull_up(low);
        }
    }

    /// The first place whose number is at most `bound`.
    pub(super) fn first_at_most(&self, bound: i64) -> Option<usize> {
        let (mut node, mut least) = (1, self.excess[1]);
        if least > bound {
            return None;
        }

        while node < self.leaves {
            node = 2 * node + usize::from(least + self.excess[2 * node] > bound);
            least += self.excess[node];
        }
        Some(node - self.leaves)
    }

    fn pull_up(&mut self, node: usize) {
        let least = self.excess[2 * node].min(self.excess[2 * node + 1]);
        self.excess[2 * node] -= least;
        self.excess[2 * node + 1] -= least;
        self.excess[node] += least;
    }
}
