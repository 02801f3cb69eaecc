//! Checks a [`Reason`] against all operations on its object. Each check states the reason's condition, and returns `None` if the
//! claim names something that does not exist.

mod calls;
mod collections;
mod containers;
mod locks;
mod numbers;
mod registers;
mod synchronised;

use super::Verifier;
use super::facts::{Checked, require};
use crate::claim::reason::{Because, Reason};
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_history::model::Model;
use tribunal_history::spec::SpecKind;

impl Verifier<'_> {
    pub(super) fn reason(&self, Reason { operation, because }: &Reason) -> Checked {
        let named = because.operations();
        self.known(named.iter().chain([operation]).copied())?;

        // A crash that takes the store back undoes what these reasons take for certain.
        let has_one_order = self.model.is_one_view() && self.model != Model::BufferedDurableLinearizable;
        require(has_one_order || self.model.is_synchronised(), "the model does not ask for one order")?;
        let history = &*self.history;
        let has_steps = named.iter().chain([operation]).all(|&op| history.micros(op).len() > 0);
        require(self.happened(*operation) && has_steps, "the operation has no result")?;

        let scene = Scene::new(self, *operation);
        let are_others = named.iter().all(|op| scene.others.binary_search(op).is_ok());
        require(are_others, "it names an operation that failed, or is on another object")?;
        let holds = if has_one_order { scene.holds(because) } else { scene.breaks_rule_of_locks(because) };
        require(holds == Some(true), "the history does not bear the reason out")
    }
}

/// An operation, and the others on its object that did not fail.
struct Scene<'a> {
    verifier: &'a Verifier<'a>,
    history: &'a History,
    spec: SpecKind,
    op: OpId,
    /// Ascending.
    others: Vec<OpId>,
}

impl<'a> Scene<'a> {
    fn new(verifier: &'a Verifier<'a>, op: OpId) -> Self {
        let history = &*verifier.history;
        let objects = |op: OpId| history.micros(op).map(|micro| (micro.key(), micro.lock()));
        let own: rustc_hash::FxHashSet<_> = objects(op).collect();

        let counts = |&other: &OpId| {
            other != op
                && history.outcome(other) != Outcome::Fail
                && objects(other).any(|one| own.contains(&one))
        };
        Self {
            verifier,
            history,
            spec: verifier.spec,
            op,
            others: history.ops_beside(&[op]).into_iter().filter(counts).collect(),
        }
    }

    fn holds(&self, because: &Because) -> Option<bool> {
        match *because {
            Because::Unwritten { step } => self.is_unwritten(step),
            Because::Early { step, source } => self.is_early(step, source),
            Because::TakenTooOften { ref others, ref sources, times } => {
                self.is_taken_too_often(others, sources, times)
            }
            Because::Replaced { step, source, write, seen_by } => {
                self.is_replaced(step, source, write, seen_by)
            }
            Because::Reverted { step, source, write, old, new, seen } => {
                self.is_reverted(step, [source, write], [old, new, seen])
            }
            Because::Torn { earlier, step } => self.is_torn(earlier, step),
            Because::Listed { step } => self.is_listed_unwritten(step),
            Because::Unlisted { step, write } => self.is_unlisted(step, write),

            Because::TooLow { least, ref increments } => self.is_too_low(least, increments),
            Because::TooHigh { most, ref increments } => self.is_too_high(most, increments),
            Because::Shrank { other } if self.spec == SpecKind::AppendList => self.is_shorter(other),
            Because::Shrank { other } => self.shrank(other),
            Because::SameSum { other } => self.has_same_sum(other),
            Because::WrongTotal { found, total } => self.has_wrong_total(found, total),
            Because::Overdraft { ref account, balance } => self.has_overdraft(account, balance),
            Because::SameId { other } => self.has_same_id(other),
            Because::SmallerId { other } => self.has_smaller_id(other),
            Because::Echo => self.has_wrong_echo(),

            Because::Membership { ref element, is_found, since, ref changes } => {
                Some(self.is_wrong_member(element, is_found, since)? && self.are_changes(changes, element))
            }
            Because::Lacks { append } => self.lacks(append),
            Because::NotAppended { ref element, ref later } => self.has_unappended(element, later),
            Because::Swapped { first, second } => self.has_swapped(first, second),
            Because::Diverges { other } => self.diverges(other),

            Because::NotEmpty { ref stays } => self.is_not_empty(stays),
            Because::Undelivered { put } => self.is_undelivered(put),
            Because::NotGreatest { ref stays } => self.is_not_greatest(stays),
            Because::NotOnTop { put, above } => self.is_not_on_top(put, above),
            Because::NotInFront { put, front, ref takers } => self.is_not_in_front(put, front, takers),
            Because::NotFull { most, capacity } => self.is_not_full(most, capacity),

            Because::NotHeld => self.is_not_held(),
            Because::Held { holder, ref releases, is_later } => self.is_held(holder, releases, is_later),
            Because::StillHeld { .. } => None,
            Because::NobodyHeld => self.was_free(),
            Because::Fence { other } => self.has_old_fence(other),
            Because::NoPermit { permits, ref operations } => self.has_no_permit(permits, operations),
            Because::NoneTaken { ref operations } => self.has_none_taken(operations),

            Because::TwoWinners { other, source } => self.has_two_winners(other, source),
            Because::Acknowledged { send, ack } => self.was_acknowledged(send, ack),
            Because::NeverPut => self.was_never_put(),
            Because::Gone { put, other } => self.is_gone(put, other),
            Because::StillIn { put, own } => self.is_still_in(put, own),
        }
    }

    fn before(&self, a: OpId, b: OpId) -> bool {
        self.verifier.before(a, b)
    }

    fn happened(&self, op: OpId) -> bool {
        self.verifier.happened(op)
    }

    fn is(&self, op: OpId, function: Function) -> bool {
        self.history.function(op) == function
    }

    fn was_refused(&self, op: OpId) -> bool {
        self.history.answer(op) == Some(false)
    }

    /// Whether an operation certainly took effect before this one.
    fn is_sure(&self, op: OpId) -> bool {
        self.happened(op) && self.before(op, self.op)
    }

    /// Whether it may have.
    fn is_possible(&self, op: OpId) -> bool {
        !self.before(self.op, op)
    }

    /// The other operations with this function.
    fn with(&self, function: Function) -> impl Iterator<Item = OpId> + Clone {
        self.others.iter().copied().filter(move |&op| self.is(op, function))
    }

    fn value(&self, op: OpId) -> Value {
        self.history.micro(op).value
    }

    fn datum(&self, op: OpId) -> Option<Datum> {
        self.history.values().get(self.value(op))
    }

    fn initial(&self) -> Option<Datum> {
        let key = self.history.micro(self.op).key();
        self.history.values().get(key.map_or(self.history.default_initial(), |key| self.history.initial(key)))
    }
}
