//! The operations on one object, seen from one of them that does not fit.
//!
//! Reasons use only certain facts: the order that the model forces between two operations taken alone, and effects that nobody
//! can have undone in between. An operation that may have happened counts as if it had, if that weakens the reason.

use crate::subject::Subject;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Datum, Function, History, OpId, OperationLevel, Outcome, Value};
use tribunal_checker::model::Model;

/// The operations on the object that `stuck` works on.
pub(super) struct Object<'a> {
    pub(super) history: &'a History,
    model: Model,
    pub(super) stuck: OpId,
    /// All others that took effect or may have, in the order of the input.
    pub(super) others: Vec<OpId>,
}

impl<'a> Object<'a> {
    pub(super) fn new(subject: Subject<'a>, stuck: OpId, mut others: Vec<OpId>) -> Self {
        let Subject { history, model, .. } = subject;
        others.retain(|&op| history.micros(op).len() > 0);
        Self { history, model, stuck, others }
    }

    /// Whether the model demands that `a` comes before `b`.
    pub(super) fn before(&self, a: OpId, b: OpId) -> bool {
        precedes(self.history, self.model, a, b)
    }

    /// The other operations with this function. A value that a full queue refused was not put in.
    pub(super) fn with(&self, function: Function) -> impl Iterator<Item = OpId> + '_ {
        let others = self.others.iter().copied();
        others.filter(move |&op| self.history.function(op) == function && !was_refused(self.history, op))
    }

    /// The operations that certainly took effect before the stuck one.
    pub(super) fn certain(&self, function: Function) -> Vec<OpId> {
        let certain = |&op: &OpId| happened(self.history, op) && self.before(op, self.stuck);
        self.with(function).filter(certain).collect()
    }

    /// The operations that may have taken effect before the stuck one.
    pub(super) fn possible(&self, function: Function) -> Vec<OpId> {
        self.with(function).filter(|&op| !self.before(self.stuck, op)).collect()
    }

    /// Whether recorded times order operations of different processes.
    pub(super) fn has_real_time(&self) -> bool {
        self.model.is_in_real_time() && self.history.is_timed()
    }

    pub(super) fn value(&self, op: OpId) -> Value {
        self.history.micro(op).value
    }

    /// The operations that may have taken out the value of `put`.
    pub(super) fn takers(&self, put: OpId, take: Function) -> Vec<OpId> {
        let value = self.value(put);
        let takes = || {
            self.with(take).chain([self.stuck].into_iter().filter(|&op| self.history.function(op) == take))
        };
        let known = |op: OpId| happened(self.history, op) && self.value(op).is_known();
        let puts = self.with(self.history.function(put)).filter(|&op| self.value(op) == value);
        // If a value was put in once and certainly taken, no other operation took it.
        if puts.count() == 1
            && let Some(taker) = takes().find(|&op| known(op) && self.value(op) == value)
        {
            return vec![taker];
        }
        takes().filter(|&op| !known(op) || self.value(op) == value).collect()
    }

    /// The initial value of the object.
    pub(super) fn initial(&self) -> Option<Datum> {
        let key = self.history.micro(self.stuck).key();
        let value = key.map_or(self.history.default_initial(), |key| self.history.initial(key));
        self.history.values().get(value)
    }
}

/// Whether a full queue refused what it was given.
pub(super) fn was_refused(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Enqueue && history.answer(op) == Some(false)
}

/// Whether an operation took effect for certain.
pub(super) fn happened(history: &History, op: OpId) -> bool {
    history.outcome(op) == Outcome::Ok
}

/// Whether the model demands that `a` comes before `b`, looking only at these two.
pub(in crate::find) fn precedes(history: &History, model: Model, a: OpId, b: OpId) -> bool {
    // If operations have levels, the level of each one decides what it must follow.
    let level = if model.is_in_real_time() { history.level(b) } else { OperationLevel::Linearizable };
    let key = |op: OpId| history.program_rank(op);
    let program_order =
        history.process(a) == history.process(b) && history.outcome(a) != Outcome::Info && key(a) < key(b);
    let time = history.is_timed()
        && match model {
            model if model.is_in_real_time() => history.end(a) < history.start(b),
            Model::Strict => happened(history, a) && history.start(a) < history.start(b),
            _ => false,
        };
    match level {
        OperationLevel::Linearizable => program_order || time,
        OperationLevel::MonotonicReads => program_order && history.finds_out(a),
        OperationLevel::Eventual => false,
        _ => program_order,
    }
}

/// Whether no two operations overlap, up to the misfit.
pub(in crate::find) fn is_only_order(history: &History, ops: &[OpId], misfit: OpId) -> bool {
    let mut spans: Vec<(i64, i64)> = ops.iter().map(|&op| (history.start(op), history.end(op))).collect();
    spans.retain(|span| span.0 <= history.end(misfit));
    spans.sort_by_rank();
    spans.windows(2).all(|two| two[0].1 < two[1].0)
}
