//! The part that is being made smaller: some operations of a history, as a history of its own.

use crate::history::{Function, History, OpId, Outcome, Value};
use crate::model::Model;
use crate::spec::{Object, SpecKind, kept, object_of};
use rustc_hash::FxHashSet;

/// What is checked, and how.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Case<'a> {
    pub(crate) history: &'a History,
    pub(crate) model: Model,
    pub(crate) spec: SpecKind,
}

/// Operations of a history.
#[derive(Clone, Debug)]
pub(crate) struct Part {
    /// In the order of their ids.
    pub(crate) ops: Vec<OpId>,
    /// The operations whose results are cut off, as in a prefix of the history.
    pub(crate) pending: FxHashSet<OpId>,
}

impl AsRef<[OpId]> for Part {
    fn as_ref(&self) -> &[OpId] {
        &self.ops
    }
}

impl Part {
    /// These operations, except the ones that give no information once their results are cut off.
    pub(crate) fn new(case: Case<'_>, mut ops: Vec<OpId>, pending: &FxHashSet<OpId>) -> Self {
        ops.retain(|op| !pending.contains(op) || !observes(case.history, *op));
        let pending = ops.iter().copied().filter(|op| pending.contains(op)).collect();
        Self { ops, pending }
    }

    /// The history of these operations.
    pub(crate) fn history(&self, case: Case<'_>) -> History {
        case.history.subset(&self.ops, &self.cut())
    }

    /// The pending ones, in the order of their ids.
    pub(crate) fn cut(&self) -> Vec<OpId> {
        self.ops.iter().copied().filter(|op| self.pending.contains(op)).collect()
    }

    /// Whether an operation took effect, and its result counts.
    pub(crate) fn is_certain(&self, history: &History, op: OpId) -> bool {
        history.outcome(op) == Outcome::Ok && !self.pending.contains(&op)
    }
}

impl Case<'_> {
    /// Whether an operation has any part in the verdict.
    pub(crate) fn judges(&self, op: OpId) -> bool {
        let Self { history, model, spec } = *self;
        let flushes = model == Model::BufferedDurableLinearizable && history.function(op) == Function::Sync;
        if flushes || history.function(op).is_sync() && model.is_synchronised() {
            return history.outcome(op) != Outcome::Fail;
        }
        let tells = match history.function(op) {
            // Even without its result, a last read prevents the read before it from being final.
            Function::Read => history.micro(op).value.is_known() || model == Model::Eventual,
            Function::Cas => model != Model::Eventual && !model.is_one_writer() || !self.mismatched(op),
            _ => true,
        };
        kept(history, spec, op) && tells
    }

    /// The object of a one-view model's data type.
    pub(crate) fn object(&self, op: OpId) -> Option<Object> {
        object_of(self.history, self.spec, op)
    }

    /// A cas that found something else.
    pub(super) fn mismatched(&self, op: OpId) -> bool {
        self.history.effect(op).mismatched
    }

    /// When an operation's interval ends for the model. Operations that start later come after it in every view.
    pub(crate) fn deadline(&self, op: OpId) -> i64 {
        match self.model {
            _ if !self.history.is_timed() => i64::MAX,
            Model::Linearizable | Model::KAtomic(_) | Model::DeltaAtomic(_) | Model::Regular => {
                self.history.end(op)
            }
            Model::Strict => self.history.start(op),
            model if model.is_recovery() => self.history.end(op),
            _ => i64::MAX,
        }
    }
}

/// Whether an operation changes nothing, whatever it answers.
pub(crate) fn observes(history: &History, op: OpId) -> bool {
    match history.function(op) {
        Function::Read | Function::Contains | Function::Echo | Function::Keys => true,
        Function::Txn => history.micros(op).all(|micro| micro.function == Function::Read),
        Function::Call => history.is_custom_read(op),
        _ => false,
    }
}

/// Whether an operation that took effect may have changed what it works on, going by its answer.
pub(crate) fn changes(history: &History, op: OpId) -> bool {
    match history.function(op) {
        Function::Add | Function::Remove => history.answer(op) != Some(false),
        Function::Dequeue | Function::Pop | Function::Poll => history.micro(op).value != Value::NULL,
        Function::Call => !history.changed_nothing(op),
        _ => !observes(history, op),
    }
}
