//! When an operation takes effect, in the models that use time.

use crate::history::{Function, History, OpId, Outcome};
use crate::model::Model;

/// The interval that a one-view model with real time gives to an operation; `None` = no end.
///
/// An operation that a crash ended also has an end: if it took effect, it did so by then. [`History::is_doubtful`] says whether
/// an operation is of this kind.
#[inline(always)]
pub(crate) fn interval(history: &History, model: Model, op: OpId) -> (i64, Option<i64>) {
    let start = match model {
        Model::DeltaAtomic(Some(delta)) => moved(history, model, op, delta),
        _ => history.start(op),
    };
    match history.outcome(op) {
        Outcome::Info => (start, latest(history, op)),
        _ if model == Model::Strict => (start, Some(start)),
        _ => (start, Some(history.end(op))),
    }
}

/// This lookup stays out of line, so that the rest is short enough for loops over all operations.
#[inline(never)]
fn latest(history: &History, op: OpId) -> Option<i64> {
    history.latest(op)
}

#[cold]
fn moved(history: &History, model: Model, op: OpId, delta: u64) -> i64 {
    let start = history.start(op);
    if is_moved(history, model, op) { start.saturating_sub_unsigned(delta) } else { start }
}

/// Whether an operation is a read that starts earlier than was recorded: time alone orders it.
pub(crate) fn is_moved(history: &History, model: Model, op: OpId) -> bool {
    matches!(model, Model::DeltaAtomic(Some(1..))) && history.function(op) == Function::Read
}
