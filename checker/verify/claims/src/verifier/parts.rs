//! Claims that a part of the history is violated, or would be consistent with another result.

use super::Verifier;
use super::facts::{Checked, Fault, are_distinct, certified, refuted, require};
use crate::claim::At;
use crate::claim::objects::{Alteration, Counterexample, Legal, Scope};
use std::borrow::Cow;
use tribunal_history::evidence::{Certificate, Refutation, Witness};
use tribunal_history::history::{Function, History, OpId, Outcome};
use tribunal_history::model::{Guarantees, Model};
use tribunal_history::spec::{SpecKind, on_object_of};
use tribunal_verify::certificate::verify::verify;
use tribunal_verify::naive::{NaiveOptions, NaiveVerdict, judge};

/// The steps of a call that hold its argument and its result.
const ARGUMENT: usize = 2;
pub(super) const RESULT: usize = 3;

/// The operations on the object of `op` that began before it returned, and those among them that had not returned by then.
pub fn prefix(history: &History, model: Model, spec: SpecKind, op: OpId) -> (Vec<OpId>, Vec<OpId>) {
    let end = |op: OpId| if model == Model::Strict { history.start(op) } else { history.end(op) };
    let mut begun = on_object_of(history, spec, op);
    begun.retain(|&other| history.start(other) <= end(op));
    let is_open = |&other: &OpId| history.outcome(other) == Outcome::Ok && end(other) > end(op);
    let open = begun.iter().copied().filter(is_open).collect();
    (begun, open)
}

/// The history of the ascending `operations`, in which `op` has another result. `None` if it can have no such result.
pub fn altered(
    history: &History,
    (operations, pending): (&[OpId], &[OpId]),
    op: OpId,
    instead: &Alteration,
) -> Option<History> {
    let place = |op: &OpId| operations.binary_search(op).ok().map(OpId::from_index);
    let own = place(&op).filter(|_| history.outcome(op) == Outcome::Ok && !pending.contains(&op))?;
    let mut pending: Vec<OpId> = pending.iter().filter_map(place).collect();
    let part = history.subset(operations, &[]);
    let all: Vec<OpId> = part.ops().collect();

    let part = match instead {
        Alteration::Finds { step, value } => {
            At { operation: op, step: *step }.get(history).filter(|micro| micro.function.returns_value())?;
            part.with_step(own, *step, value)
        }
        Alteration::Returns(value) if history.function(op) == Function::Call => {
            // A line with one value has it as both the argument and the result.
            let [.., argument, result] = history.call_values(op)?;
            let is_one = history.is_custom_read(op) && argument == result;
            let part = part.with_step(own, RESULT, value);
            if is_one { part.with_step(own, ARGUMENT, value) } else { part }
        }
        Alteration::Returns(value) => {
            history.returned(op).is_known().then(|| part.with_returned(own, value))?
        }
        Alteration::Answers(answer) => {
            use Function::{Acquire, Add, Cas, Contains, Enqueue, Release, Remove};
            let can_refuse = [Acquire, Add, Cas, Contains, Enqueue, Release, Remove];
            can_refuse.contains(&history.function(op)).then(|| part.with_answer(own, *answer))?
        }
        Alteration::Waits => {
            pending.push(own);
            part
        }
    };
    Some(part.subset(&all, &pending))
}

/// The history with an instance of its own of a user's spec. A script may fail on a result that was never recorded, and an instance
/// that has failed allows nothing.
pub fn afresh(history: &History) -> Cow<'_, History> {
    match history.custom_type() {
        Some(spec) => Cow::Owned(history.clone().with_type(spec.afresh())),
        None => Cow::Borrowed(history),
    }
}

/// Runs a check with a fresh instance of a user's spec. It proves nothing if that fails.
pub(super) fn unless_it_fails<T>(
    history: &History,
    check: impl FnOnce(&History) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let history = afresh(history);
    let checked = check(&history);
    match history.custom_type().and_then(|spec| spec.fault()) {
        Some(_) => Err(Fault::Unverified("the spec fails on these operations".into())),
        None => checked,
    }
}

/// The witness in which the completed operations take effect as they start.
fn in_order_of_starts(part: &History) -> Certificate {
    let mut view: Vec<OpId> = part.ops().filter(|&op| part.outcome(op) == Outcome::Ok).collect();
    view.sort_by_key(|&op| part.start(op));
    Certificate::Witness(Witness::View(view))
}

impl Verifier<'_> {
    pub(super) fn counterexample(&self, claim: &Counterexample) -> Checked {
        let Counterexample { operations, pending, needed, is_closed } = claim;
        self.known(operations.iter().copied())?;
        require(operations.is_sorted() && are_distinct(operations), "the operations do not ascend")?;
        let are_members = pending.iter().chain(needed).all(|op| operations.contains(op));
        require(are_members, "it names an operation that is not in the counterexample")?;

        if *is_closed {
            let (operations, pending) = (operations.clone(), pending.clone());
            let core =
                Refutation::Core { operations, pending, stuck: None, longest: Vec::new(), exhausted: false };
            self.certify(&self.history, &Certificate::Refutation(core))?;
        }
        let part = self.history.subset(operations, pending);
        require(!self.is_consistent(&part)?, "the operations by themselves are consistent")?;

        for &op in needed {
            let part = self.history.subset(operations, &[&pending[..], &[op]].concat());
            let is_needed = self.is_consistent(&part)? || self.had_more_orders(operations);
            require(is_needed, "the others are violated without a needed operation")?;
        }
        Ok(())
    }

    pub(super) fn legal(&self, Legal { operation, instead, scope, is_all }: &Legal) -> Checked {
        self.known([*operation])?;
        let can_wait = self.history.function(*operation) == Function::Acquire;
        require(*instead != Alteration::Waits || can_wait, "only an acquire can wait")?;
        require(!is_all || *scope != Scope::Counterexample, "a part does not show all legal results")?;

        let alter = |operations: &[OpId], pending: &[OpId]| {
            altered(&self.history, (operations, pending), *operation, instead)
                .ok_or_else(|| refuted("the operation can have no such result"))
        };

        match scope {
            Scope::Counterexample => {
                let part =
                    self.counterexample.as_ref().ok_or_else(|| refuted("there is no counterexample"))?;
                let is_legal = self.is_consistent(&alter(&part.operations, &part.pending)?)?;
                require(is_legal || self.had_more_orders(&part.operations), "that result is not legal either")
            }
            Scope::Prefix(order) => {
                let (operations, pending) = prefix(&self.history, self.model, self.spec, *operation);
                self.is_view(&alter(&operations, &pending)?, &operations, order)
            }
        }
    }

    /// Checks that `order` is a legal view of a part. The part has the ascending `operations` of the history.
    pub(super) fn is_view(&self, part: &History, operations: &[OpId], order: &[OpId]) -> Checked {
        let place = |op: &OpId| operations.binary_search(op).ok().map(OpId::from_index);
        let view: Option<Vec<OpId>> = order.iter().map(place).collect();
        let view = view.ok_or_else(|| refuted("the order has an operation that does not belong there"))?;
        self.certify(part, &Certificate::Witness(Witness::View(view)))
    }

    pub(super) fn certify(&self, history: &History, certificate: &Certificate) -> Checked {
        unless_it_fails(history, |history| {
            certified(verify(history, self.model, self.spec, certificate, &self.options))
        })
    }

    /// Whether a stored claim about what repairs these operations may rest on a swap of two updates of one process to one key, which
    /// releases up to 68887dfc allowed. Their counterexamples are still violated, but may no longer be minimal.
    pub(super) fn had_more_orders(&self, operations: &[OpId]) -> bool {
        use Function::{Add, Cas, Remove, Write};

        let history = &*self.history;
        let updates = operations
            .iter()
            .copied()
            .filter(|&op| [Write, Cas, Add, Remove].contains(&history.function(op)));
        let replaces = |first: OpId, second: OpId| {
            self.in_program_order(first, second) && history.micro(first).key() == history.micro(second).key()
        };

        self.is_stored
            && matches!(self.model, Model::Session(set) if !set.contains(Guarantees::MONOTONIC_WRITES))
            && updates.clone().any(|first| updates.clone().any(|second| replaces(first, second)))
    }

    /// Decides a small part.
    pub(super) fn is_consistent(&self, part: &History) -> Result<bool, Fault> {
        // If the only read has lost its result, any order will do. The search would try them all.
        if self.model == Model::Linearizable && self.certify(part, &in_order_of_starts(part)).is_ok() {
            return Ok(true);
        }

        // Where the verifier has a search, that is faster than enumeration.
        if matches!(self.model, Model::Linearizable | Model::Strict | Model::Sequential) {
            let everything = Certificate::Refutation(Refutation::core(part.ops().collect(), true));
            match self.certify(part, &everything) {
                Ok(()) => return Ok(false),
                Err(Fault::Refuted(_)) => return Ok(true),
                Err(Fault::Unverified(_)) => {}
            }
        }

        let (settle, limits) = (self.options.settle, self.options.limits.clone());
        let options = NaiveOptions { spec: Some(self.spec), settle, limits, ..NaiveOptions::default() };
        unless_it_fails(part, |part| match judge(part, self.model, &options) {
            Ok(verdict) => Ok(!matches!(verdict, NaiveVerdict::Violated)),
            Err(error) => Err(Fault::Unverified(error.to_string())),
        })
    }
}
