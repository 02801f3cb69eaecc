//! Happens-before of weak, release and entry, as clocks.

use crate::limits::Meter;
use crate::problem::reads_from::Chains;

/// What happens before each operation on a key: clocks of one counter a chain.
pub(super) struct HappensBefore {
    pub(super) width: usize,
    pub(super) rows: Vec<u32>,
    /// The clock of each node; row 0 is the empty one.
    pub(super) row_of: Vec<u32>,
    /// The operations on keys, each after all that happens before it.
    pub(super) order: Vec<u32>,
}

impl HappensBefore {
    /// For each chain, the node below which everything happens before this node. The past of its own process is not included.
    #[inline]
    pub(super) fn before(&self, node: u32) -> &[u32] {
        let row = self.row_of[node as usize] as usize;
        &self.rows[row * self.width..(row + 1) * self.width]
    }

    /// Whether one operation happens before another or is before it in its process.
    #[inline]
    pub(super) fn holds(&self, chains: &Chains, a: u32, b: u32) -> bool {
        self.before(b)[chains.of(a)] > a || chains.ordered(a, b)
    }

    /// Gives the memory back.
    pub(super) fn refund(self, meter: &Meter) {
        meter.refund(self.rows.len() * size_of::<u32>());
    }
}
