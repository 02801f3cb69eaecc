//! The calls of a read-write lock whose place in an order is clear, so that a sweep has no choice to make.
//!
//! # Why it is correct
//! A call that gives a hold back depends only on the earlier calls of its own process, and it blocks only refusals. So it can
//! come at once, unless it overlaps a refusal. Two processes that both take a hold can do so in either order. So such a call can
//! wait until it returns, while no refusal and no release is open.
//!
//! # Complexity
//! O(log n) for a call.

use super::Timeline;
use crate::history::History;

/// The rank at which each refusal was called, and the latest return of a refusal up to it.
pub(super) struct Refusals(Vec<(u32, u32)>);

impl Refusals {
    pub(super) fn new(history: &History, line: &Timeline) -> Self {
        let refusals = (0..line.op.len()).filter(|&item| history.changed_nothing(line.op[item]));
        let until = |latest: &mut u32, item: usize| {
            *latest = line.ret[item].max(*latest);
            Some((line.call[item], *latest))
        };
        Self(refusals.scan(0, until).collect())
    }

    /// Whether a refusal overlaps an operation.
    pub(super) fn overlap(&self, line: &Timeline, item: u32) -> bool {
        let called = self.0.partition_point(|refusal| refusal.0 < line.ret[item as usize]);
        self.0[..called].last().is_some_and(|refusal| refusal.1 > line.call[item as usize])
    }
}

/// Whether the call of this name only gives a hold back, or makes it weaker.
pub(super) fn releases(name: &str) -> bool {
    name.ends_with("unlock") || name == "downgrade"
}
