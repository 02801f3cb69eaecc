//! Which isolation level a model means on a history.

use super::bridge::has_looks;
use crate::history::{Datum, Function, History, MicroOp, Value};
use crate::model::Model;
use bitvec::bitvec;
use tribunal_transactions::level::{Isolation, Level, Strength};

/// The level that a model means on a history, if any. If the history has transactions, the older names of the one-view and causal
/// models also mean levels.
pub fn meant_by(history: &History, model: Model) -> Option<Level> {
    let (isolation, strength) = match model {
        Model::Isolation(level) => return Some(level),
        Model::Linearizable => (Isolation::Serializable, Strength::RealTime),
        Model::Sequential => (Isolation::Serializable, Strength::Session),
        Model::CausalConvergent => (Isolation::TransactionalCausal, Strength::Session),
        _ => return None,
    };
    has_transactions(history).then_some(Level::new(isolation, strength))
}

/// Like `meant_by`, but only if the model is checked as a level. Transactions that use only registers can also be checked by one
/// view of everything. They keep that evidence, unless the store reported the order in which it installed their values.
pub fn level_of(history: &History, model: Model) -> Option<Level> {
    // The search for one view uses the versions of transactions only in real time, but only it can check a failed cas or a listing.
    let needs_one_view = history.has(Function::Cas) || history.has(Function::Keys);
    let needs_order_of_versions =
        || model == Model::Sequential && history.has_any_version() && !needs_one_view;
    meant_by(history, model).filter(|_| {
        !model.is_one_view()
            || has_lists(history)
            || history.has_version_orders()
            || needs_order_of_versions()
    })
}

/// Whether a history has transactions.
pub fn has_transactions(history: &History) -> bool {
    history.has(Function::Txn)
}

/// Whether transactions do more than read and write registers: append to lists, add to counters, look at whole tables.
pub fn has_lists(history: &History) -> bool {
    let transactions = history.ops().filter(|&op| history.function(op) == Function::Txn);
    let plain = |micro: MicroOp| matches!(micro.function, Function::Read | Function::Write);
    let beside = [Function::Append, Function::Inc].into_iter().any(|function| history.has(function));
    transactions.flat_map(|op| history.micros(op)).any(|micro| !plain(micro))
        || has_transactions(history) && (beside || has_idle_list(history))
        || has_looks(history)
}

/// Whether a key that begins as `null` and is never written was read as `[]`. It is a list to which nothing was appended.
fn has_idle_list(history: &History) -> bool {
    let Some(empty) = history.values().find(&Datum::List(Vec::new())) else { return false };
    let steps = || history.ops().flat_map(|op| history.micros(op));
    let mut is_written = bitvec![0; history.key_count()];
    for key in steps().filter(|step| step.function == Function::Write).filter_map(MicroOp::key) {
        is_written.set(key.index(), true);
    }

    let mut keys = steps().filter(|step| step.value == empty).filter_map(MicroOp::key);
    keys.any(|key| !is_written[key.index()] && history.initial(key) == Value::NULL)
}
