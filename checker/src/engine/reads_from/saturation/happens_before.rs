//! Happens-before of weak, release and entry, as clocks.

use crate::history::OpId;
use crate::limits::Meter;
use crate::problem::reads_from::{Chains, Kind, Registers};
use rustc_hash::FxHashMap;

/// What happens before each operation on a key: clocks of one counter a chain.
pub(in crate::engine) struct HappensBefore {
    pub(crate) width: usize,
    pub(crate) rows: Vec<u32>,
    /// The clock of each node; row 0 is the empty one.
    pub(crate) row_of: Vec<u32>,
    /// The operations on keys, each after all that happens before it.
    pub(crate) order: Vec<u32>,
}

impl HappensBefore {
    /// For each chain, the node below which everything happens before this node. The past of its own process is not included.
    #[inline]
    pub(in crate::engine) fn before(&self, node: u32) -> &[u32] {
        let row = self.row_of[node as usize] as usize;
        &self.rows[row * self.width..(row + 1) * self.width]
    }

    /// Whether one operation happens before another or is before it in its process.
    #[inline]
    pub(crate) fn holds(&self, chains: &Chains, a: u32, b: u32) -> bool {
        self.before(b)[chains.of(a)] > a || chains.ordered(a, b)
    }

    /// Gives the memory back.
    pub(crate) fn refund(self, meter: &Meter) {
        meter.refund(self.rows.len() * size_of::<u32>());
    }
}

/// The nodes of some synchronisation operations.
pub(crate) fn nodes_of(registers: &Registers, sync_order: &[OpId]) -> Vec<u32> {
    let syncs = registers.nodes().filter(|&node| registers.kind(node) == Kind::Sync);
    let node_of: FxHashMap<OpId, u32> = syncs.map(|node| (registers.op(node), node)).collect();
    sync_order.iter().filter_map(|op| node_of.get(op).copied()).collect()
}
