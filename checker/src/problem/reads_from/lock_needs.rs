//! What a part of some [`Registers`] must keep with its calls on locks: their [needs](crate::problem::holds::needs), as nodes.

use super::{Kind, Registers};
use crate::history::{History, OpId};
use rustc_hash::{FxHashMap, FxHashSet};

pub(crate) struct LockNeeds<'a> {
    history: &'a History,
    registers: &'a Registers,
    nodes: FxHashMap<OpId, u32>,
}

impl<'a> LockNeeds<'a> {
    pub(crate) fn new(history: &'a History, registers: &'a Registers) -> Self {
        let syncs = registers.nodes().filter(|&node| registers.kind(node) == Kind::Sync);
        Self { history, registers, nodes: syncs.map(|node| (registers.op(node), node)).collect() }
    }

    /// The calls on locks among some nodes, and all that they need, in no order.
    pub(crate) fn of(&self, nodes: impl IntoIterator<Item = u32>) -> Vec<u32> {
        let registers = self.registers;
        let syncs = nodes.into_iter().filter(|&node| registers.kind(node) == Kind::Sync);
        let mut ops: FxHashSet<OpId> = syncs.map(|node| registers.op(node)).collect();
        registers.holds.close(self.history, &mut ops);
        ops.iter().filter_map(|op| self.nodes.get(op).copied()).collect()
    }
}
