//! Levels: operations that requested less than linearizable, and so have fewer predecessors.

use crate::history::{History, OpId, OperationLevel};
use crate::isolation::level_of;
use crate::model::Model;
use tribunal_transactions::level::Level;

/// What an operation comes after.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum After {
    /// All that had ended when it began, and all that its process did before.
    Ended,
    /// All that its process did before.
    Own,
    /// What its process had found out before.
    Seen,
    /// Nothing.
    Nothing,
}

/// What an operation comes after, in one order of everything.
pub(crate) fn after(history: &History, op: OpId) -> After {
    match history.held_to(op) {
        OperationLevel::Linearizable => After::Ended,
        OperationLevel::Sequential => After::Own,
        OperationLevel::MonotonicReads => After::Seen,
        OperationLevel::Eventual => After::Nothing,
    }
}

/// Whether time orders an operation.
pub(crate) fn is_in_time(history: &History, op: OpId) -> bool {
    after(history, op) == After::Ended
}

/// The first instant at which an operation can take effect.
pub(crate) fn earliest(history: &History, op: OpId) -> i64 {
    if is_in_time(history, op) { history.start(op) } else { i64::MIN }
}

/// Whether a model holds operations of a history to their levels, and some have a weaker one.
pub(crate) fn count(history: &History, model: Model) -> bool {
    model == Model::Linearizable && history.has_levels()
}

/// The isolation level by which a model checks a history, if there is one.
pub(crate) fn isolation(history: &History, model: Model) -> Option<Level> {
    level_of(history, model).filter(|_| !count(history, model))
}
