//! The calls of a read-write lock whose place in an order is clear, so that a sweep has no choice to make.
//!
//! # Why it is correct
//! A call that gives a hold back depends only on the earlier calls of its own process, and it blocks only refusals. So it can
//! come at once, unless it overlaps a refusal or a call of its process. Two processes that both take a hold can do so in either
//! order. So such a call can wait until it returns, while no refusal and no release is open.
//!
//! # Complexity
//! O(n log n).

use super::Timeline;
use crate::history::History;
use bitvec::vec::BitVec;
use rustc_hash::FxHashMap;

/// The operations that overlap a refusal, or another operation of their own process.
pub(super) struct Crowded(BitVec);

impl Crowded {
    pub(super) fn new(history: &History, line: &Timeline) -> Self {
        let refusals = (0..line.op.len()).filter(|&item| history.changed_nothing(line.op[item]));
        // The rank at which each refusal was called, and the latest return of a refusal up to it.
        let until = |latest: &mut u32, item: usize| {
            *latest = line.ret[item].max(*latest);
            Some((line.call[item], *latest))
        };
        let refusals: Vec<(u32, u32)> = refusals.scan(0, until).collect();
        let (mut crowded, mut last) = (BitVec::repeat(false, line.op.len()), FxHashMap::default());
        for (item, &op) in line.op.iter().enumerate() {
            let called = refusals.partition_point(|refusal| refusal.0 < line.ret[item]);
            crowded.set(item, refusals[..called].last().is_some_and(|refusal| refusal.1 > line.call[item]));
            // Times that touch do not always come with their order.
            let own: &mut usize = last.entry(history.client(op)).or_insert(item);
            if *own != item && line.ret[*own] > line.call[item] {
                crowded.set(*own, true);
                crowded.set(item, true);
            }
            *own = std::cmp::max_by_key(*own, item, |&item| line.ret[item]);
        }
        Self(crowded)
    }

    pub(super) fn has(&self, item: u32) -> bool {
        self.0[item as usize]
    }
}

/// Whether the call of this name only gives a hold back, or makes it weaker.
pub(super) fn releases(name: &str) -> bool {
    name.ends_with("unlock") || name == "downgrade"
}
