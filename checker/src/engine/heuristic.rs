//! Incomplete procedures for hard histories: few values, many clients, unknown outcomes. If they have no answer, a complete
//! search follows.
//!
//! | procedure | finds | of |
//! | --- | --- | --- |
//! | [`Sweep`] | an order in real time, or where to look for a violation | one register |
//! | [`local`] search | an order | [`registers`], [`transactions`] on them, sets; queues, stacks and priority queues ([`containers`]); [`lists`] |
//! | the same, [`near`] the order of a faster procedure | an order | registers |
//! | search of [`runs`] | an order without times | the logs of a few threads on registers and locks |
//! | [`beam`] search | an order | accounts ([`sums`], [`cells`]), [`lists`] |
//! | search of [`subsets`] | an order in real time | many small banks |
//! | [`forced`] orders | that there is no sequential order | containers, sets, lists |
//!
//! An order is replayed before it is accepted, so no verdict rests on a score, a hash or a random number. Work is counted, and
//! random numbers are the same in every run, so the results are too.

mod advice;
mod attempts;
mod beam;
mod cells;
mod containers;
mod forced;
mod lists;
mod local;
mod meaning;
mod near;
mod registers;
pub(super) mod runs;
mod steps;
mod subsets;
mod sums;
mod sweep;
#[cfg(test)]
mod tests;
mod transactions;
mod widening;

pub(super) use advice::advice;
pub(super) use subsets::Found as BySubsets;
pub(super) use sweep::{Stretches, Sweep};
pub(super) use transactions::{order_of_groups, order_of_transactions};
pub(super) use widening::Widening;

use crate::history::{History, OpId, Outcome};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::leases::end_by_themselves;
use crate::problem::transitions::actions;
use crate::problem::{interval, number};
use crate::sort;
use crate::spec::{Decoder, SpecKind};
use attempts::{Task, find_for_any};
use meaning::Meaning;
use rustc_hash::FxHashMap;
use steps::{Effort, Role, Step};
use tribunal_transactions::level::Strength;

/// Operations that can be checked on their own.
#[derive(Clone, Copy)]
pub(super) struct Operations<'a> {
    pub history: &'a History,
    pub kind: SpecKind,
    pub ops: &'a [OpId],
    pub meter: &'a Meter,
}

impl Operations<'_> {
    /// A legal order in real time. `after` orders operations whose times touch. The search gives up after `patience` work without progress.
    pub(super) fn order_in_time(
        self,
        model: Model,
        after: &FxHashMap<OpId, OpId>,
        patience: u64,
    ) -> Option<Vec<OpId>> {
        let (ops, steps, meaning) = self.in_time(model, after)?;
        self.find(&ops, steps, meaning, Strength::RealTime, patience)
    }

    /// The same for a bank with few transfers.
    pub(super) fn order_by_subsets(self, model: Model, after: &FxHashMap<OpId, OpId>) -> Option<Vec<OpId>> {
        let is_short = self.ops.len() <= subsets::STEPS;
        let (ops, steps, Meaning::Cells(cells)) = is_short.then(|| self.in_time(model, after))?? else {
            return None;
        };
        let BySubsets::Order(order) = subsets::search(&steps, &cells, self.meter)? else { return None };
        self.replayed(&ops, &order)
    }

    /// The operations by their starts, their steps, and what these do.
    fn in_time(self, model: Model, after: &FxHashMap<OpId, OpId>) -> Option<(Vec<OpId>, Vec<Step>, Meaning)> {
        let mut ops = self.ops.to_vec();
        let key = |&op: &OpId| (self.history.start(op), self.history.end(op), op);
        sort::by(&mut ops, |a, b| key(a).cmp(&key(b)));
        let meaning = self.meaning(&ops)?;
        let mut steps = Vec::with_capacity(ops.len());
        for (at, op) in ops.iter().enumerate() {
            let before =
                after.get(op).map(|before| ops[..at].binary_search_by_key(&key(before), key).map(number));
            steps.push(self.step(*op, model, before.transpose().ok()?));
        }
        Some((ops, steps, meaning))
    }

    /// A legal order that keeps the order of each process. Both searches can take lists, so the caller says whether to use the
    /// local one.
    pub(super) fn order_by_process(self, is_local: bool, patience: u64) -> Option<Vec<OpId>> {
        let (ops, steps) = self.by_process();
        let mut meaning = self.meaning(&ops)?;
        if let Meaning::Lists(lists) = &mut meaning {
            lists.as_queues = is_local;
        }
        self.find(&ops, steps, meaning, Strength::Session, patience)
    }

    fn find(
        self,
        ops: &[OpId],
        steps: Vec<Step>,
        meaning: Meaning,
        strength: Strength,
        patience: u64,
    ) -> Option<Vec<OpId>> {
        let task = Task { steps, lines: ops.iter().map(|op| op.0).collect(), meaning };
        self.replayed(ops, &find_for_any(&[task], strength, patience, self.meter)?.1)
    }

    /// Whether forced orders show that there is no such order, and the work that it took. See [`forced::refute`].
    pub(super) fn is_refuted(self, derives: bool, patience: u64) -> (bool, u64) {
        let ((ops, steps), mut effort) = (self.by_process(), Effort::new(patience, self.meter));
        let refuted =
            self.meaning(&ops).and_then(|meaning| forced::refute(&steps, &meaning, derives, &mut effort));
        (refuted.is_some(), effort.work)
    }

    fn meaning(self, ops: &[OpId]) -> Option<Meaning> {
        let is_plain =
            !end_by_themselves(self.history) && !ops.iter().any(|&op| self.history.is_doubtful(op));
        is_plain.then(|| Meaning::of(self.history, self.kind, ops))?
    }

    fn step(self, op: OpId, model: Model, after: Option<u32>) -> Step {
        let role = match self.history.outcome(op) {
            Outcome::Info => Role::Optional,
            _ if self.history.changed_nothing(op) => Role::Observes,
            _ => Role::Changes,
        };
        let (start, end) = interval(self.history, model, op);
        Step::new(role, after, start, end.unwrap_or(i64::MAX))
    }

    /// The operations, one process after the other, and their steps.
    fn by_process(self) -> (Vec<OpId>, Vec<Step>) {
        let own = sort::sorted(self.ops.iter().copied(), |op| op.0);
        let mut processes = sort::sorted(own.iter().map(|&op| self.history.process(op)), |process| process.0);
        processes.dedup();
        let (mut ops, mut steps) = (Vec::new(), Vec::new());
        for process in processes {
            let mut after = None;
            for &op in self.history.program_order(process).iter().filter(|op| own.binary_search(op).is_ok()) {
                let step = self.step(op, Model::Linearizable, after);
                if step.role != Role::Optional {
                    after = Some(number(ops.len()));
                }
                ops.push(op);
                steps.push(step);
            }
        }
        (ops, steps)
    }

    /// The operations in an order, if the data type itself finds it legal.
    fn replayed(self, ops: &[OpId], order: &[u32]) -> Option<Vec<OpId>> {
        let order: Vec<OpId> = order.iter().map(|&step| ops[step as usize]).collect();
        let (mut actions, mut decoder) = (actions(self.kind), Decoder::new(self.history));
        let numbers: Vec<u32> =
            order.iter().map(|&op| actions.number(&mut decoder, op).ok()).collect::<Option<_>>()?;
        let machines = actions.machines(self.meter).ok()?;
        let mut states: Vec<u32> = machines.iter().map(|machine| machine.initial()).collect();
        for action in numbers {
            let (object, within) = actions.by_object()[action as usize];
            let state = &mut states[object as usize];
            *state = *machines[object as usize].step(*state, within).ok()?.as_slice().first()?;
        }
        Some(order)
    }
}
