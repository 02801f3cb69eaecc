//! Which operations can soundly be left out of a violated history, and which others must go with them.
//!
//! - Registers: a read can go alone. A write goes with all operations that may have read from it. A cas reads and writes, so its
//!   readers go too (see [`sources`](super::sources)). A mismatched cas goes with any write that it may have found.
//! - Sets that no operation reads whole, bags and identifiers: all operations on an element.
//! - Containers: a [block](super::super::blocks) of operations on a value. Removals of unknown result stay as long as a
//!   value that they may have taken does, and those values stay as long as one of them that certainly happened does.
//! - Other types: operations that change nothing.
//! - All types: whole objects.

use super::sources::{Cell, Sources};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use crate::minimise::blocks::{Blocks, is_container, is_lost};
use crate::model::Model;
use crate::problem::{interval, levels};
use crate::sort;
use crate::spec::SpecKind;
use rustc_hash::FxHashSet;

/// The maximum number of steps for finding all writes that a few operations could have read.
const CLOSURE: u64 = 1 << 10;

/// The rules for some operations of a history.
pub(crate) struct Removal<'a> {
    history: &'a History,
    kind: SpecKind,
    model: Model,
    /// A removal may have taken any value, or a crash may have brought any back.
    lost: bool,
    sources: Sources<'a>,
    /// For containers that start empty and return each value once.
    blocks: Option<Blocks>,
}

impl<'a> Removal<'a> {
    /// The rules for a part of `operations`, of which some are `pending`.
    pub(crate) fn new(
        history: &'a History,
        kind: SpecKind,
        model: Model,
        operations: &[OpId],
        pending: &[OpId],
    ) -> Self {
        let registers = if kind == SpecKind::Register { operations } else { &[] };
        let lost = |op: &OpId| {
            let inserts = matches!(history.function(*op), Function::Enqueue | Function::Insert);
            let unknown = history.outcome(*op) != Outcome::Ok || !history.micro(*op).value.is_known();
            history.micro(*op).key().is_some() && !inserts && (unknown || pending.contains(op))
        };
        let comes_back = model == Model::BufferedDurableLinearizable;
        let lost = is_bag(kind) && (comes_back || operations.iter().any(lost));
        let starts_empty =
            |&op: &OpId| history.micro(op).key().is_some_and(|key| history.initial(key) == Value::NULL);
        let has_blocks = needs_blocks(history, kind, operations)
            && !comes_back
            && pending.is_empty()
            && operations.iter().all(starts_empty);
        let certain = |op| history.outcome(op) == Outcome::Ok;
        let blocks = has_blocks.then(|| Blocks::new(history, model, operations, &certain));
        Self { history, kind, model, lost, sources: Sources::new(history, model, registers, pending), blocks }
    }

    /// The same rules, where the operations that ended before a moment are missing.
    pub(crate) fn since(mut self, horizon: i64) -> Self {
        self.sources.horizon = horizon;
        self
    }

    /// What remains of `operations` after leaving out `gone` and all that must go with them. `None` if they cannot be left out,
    /// if nothing would remain, or if it takes more steps than `effort` has left.
    pub(crate) fn without(&self, operations: &[OpId], gone: &[OpId], effort: &mut u64) -> Option<Vec<OpId>> {
        let mut gone: FxHashSet<OpId> = gone.iter().copied().collect();
        if let Some(blocks) = &self.blocks {
            let of: FxHashSet<u32> = gone.iter().filter_map(|&op| blocks.get(op)).collect();
            let goes = |op: &&OpId| blocks.get(**op).is_some_and(|block| of.contains(&block));
            gone.extend(operations.iter().filter(goes));
            let left: Vec<OpId> = operations.iter().copied().filter(|op| !gone.contains(op)).collect();
            for op in self.entangled(blocks, operations, &left) {
                gone.remove(&op);
            }
        }
        match self.kind {
            _ if self.blocks.is_some() => {}
            SpecKind::Register => {}
            // In a bag, an operation that found nothing may go alone, because it stands for no value.
            _ if is_bag(self.kind) && !self.lost
                || self.kind == SpecKind::Set && self.has_elements_only(operations) =>
            {
                let elements: FxHashSet<Cell> = gone.iter().map(|&op| self.element(op)).collect();
                let of_value = |op: OpId| self.kind == SpecKind::Set || self.element(op).1 != Value::NULL;
                let same = |&&op: &&OpId| of_value(op) && elements.contains(&self.element(op));
                gone.extend(operations.iter().filter(same));
                // An initial value stays inside if nobody takes it.
                gone.retain(|&op| self.kind == SpecKind::Set || !self.is_initial(op));
            }
            _ => gone.retain(|&op| self.observes(op)),
        }
        let mut left: Vec<OpId> = operations.iter().copied().filter(|op| !gone.contains(op)).collect();
        if self.kind == SpecKind::Register {
            left = self.sources.supported(left, effort)?;
        }
        (!left.is_empty() && left.len() < operations.len()).then_some(left)
    }

    /// The smallest part of `operations` that holds `seeds` and all that they could have read. If that is large, only the seeds
    /// that need nothing else. `None` if only prefixes are sound, or it takes more steps than `effort` has left.
    pub(crate) fn closed(
        &self,
        operations: &[OpId],
        seeds: impl Iterator<Item = OpId>,
        effort: &mut u64,
    ) -> Option<Vec<OpId>> {
        if let Some(blocks) = &self.blocks {
            let seeds: FxHashSet<OpId> = seeds.collect();
            let of: FxHashSet<u32> = seeds.iter().filter_map(|&op| blocks.get(op)).collect();
            let belongs = |op| blocks.get(op).map_or(seeds.contains(&op), |block| of.contains(&block));
            *effort = effort.checked_sub(operations.len() as u64 / 4)?;
            let members: Vec<OpId> = operations.iter().copied().filter(|&op| belongs(op)).collect();
            let entangled: FxHashSet<OpId> =
                self.entangled(blocks, operations, &members).into_iter().collect();
            let is_in = |op: &OpId| belongs(*op) || entangled.contains(op);
            return Some(operations.iter().copied().filter(is_in).collect());
        }
        if self.kind != SpecKind::Register {
            return None;
        }
        let seeds: Vec<OpId> = seeds.collect();
        // Where values repeat, a read that no seed shields brings in all earlier writes of its value. It is better left out.
        let allowed = (*effort).min(CLOSURE + 16 * seeds.len() as u64);
        let mut left = allowed;
        let closure = self.sources.closure(seeds.iter().copied(), &mut left);
        *effort -= allowed - left;
        let members =
            closure.or_else(|| Some(self.sources.supported(seeds, effort)?.into_iter().collect()))?;
        Some(operations.iter().copied().filter(|op| members.contains(op)).collect())
    }

    /// The operations that `members` need because it is unknown which removal took which value. Those that start after all
    /// others have ended are not needed.
    fn entangled(&self, blocks: &Blocks, operations: &[OpId], members: &[OpId]) -> Vec<OpId> {
        let Self { history, model, .. } = *self;
        let is_certain = |op: OpId| history.outcome(op) == Outcome::Ok;
        let is_unrecorded = |&op: &OpId| is_certain(op) && is_lost(history, op);
        if !blocks.any_stays(members) && !members.iter().any(is_unrecorded) {
            return Vec::new();
        }

        let has_unrecorded = operations.iter().any(is_unrecorded);
        let is_open = |&op: &OpId| is_lost(history, op) || has_unrecorded && blocks.any_stays(&[op]);
        let mut open = sort::sorted(operations.iter().copied().filter(is_open), |op| history.start(op));
        if !matches!(model, Model::Linearizable | Model::Strict) || levels::count(history, model) {
            return open;
        }

        let end = |op: OpId| interval(history, model, op).1.filter(|_| is_certain(op)).unwrap_or(i64::MIN);
        let mut horizon = members.iter().map(|&op| end(op)).max().unwrap_or(i64::MIN);
        open.retain(|&op| {
            let is_early = history.start(op) <= horizon;
            if is_early {
                horizon = horizon.max(end(op));
            }
            is_early
        });
        open
    }

    /// True for operations that never change anything.
    fn observes(&self, op: OpId) -> bool {
        let history = self.history;
        match history.function(op) {
            // Without a flush more may be lost.
            Function::Read | Function::Contains | Function::Sync => true,
            Function::Add | Function::Remove => {
                history.answer(op) == Some(false) && history.outcome(op) == Outcome::Ok
            }
            Function::Txn => history.micros(op).all(|micro| micro.function == Function::Read),
            Function::Call => history.changed_nothing(op),
            _ => false,
        }
    }

    /// Whether a container initially holds the value of an operation.
    fn is_initial(&self, op: OpId) -> bool {
        let (key, value) = self.element(op);
        let mut elements = Vec::new();
        self.history.values().elements(self.history.initial(key), &mut elements);
        elements.contains(&Some(value))
    }

    fn has_elements_only(&self, operations: &[OpId]) -> bool {
        operations.iter().all(|&op| self.history.function(op) != Function::Read)
    }

    fn element(&self, op: OpId) -> Cell {
        let micro: MicroOp = self.history.micro(op);
        (micro.key().unwrap_or(KeyId(0)), micro.value)
    }
}

/// Whether operations are left out by blocks. A bag needs that only where removals lack their results.
pub(super) fn needs_blocks(history: &History, kind: SpecKind, operations: &[OpId]) -> bool {
    is_container(kind)
        || matches!(kind, SpecKind::Bag | SpecKind::PriorityBag)
            && operations.iter().any(|&op| is_lost(history, op))
}

/// Whether leaving out all operations on some values keeps the others legal, because each value is independent of the others.
fn is_bag(kind: SpecKind) -> bool {
    matches!(
        kind,
        SpecKind::Bag | SpecKind::AtLeastOnce | SpecKind::PriorityBag | SpecKind::Ids | SpecKind::GrowingIds
    )
}
