//! Operations at replicas in words: `the client read x1 at L1`.

use super::{LONGEST, found, object, predicate, value, who};
use crate::replicas::{home, is_implicit};
use tribunal_checker::history::{Clock, Function, History, OpId, Outcome, ReplicaId, Value};

/// The name of a replica. A number alone could be taken for a value.
pub fn replica(history: &History, replica: ReplicaId) -> String {
    let name = history.replica_name(replica);
    match name.as_small_int() {
        Some(number) => format!("replica {number}"),
        None => value(history, name, LONGEST),
    }
}

/// A value of the key of an operation: `x1` as in a figure, or else `x = 1`.
pub(crate) fn version(history: &History, op: OpId, of: Value) -> String {
    let text = found(history, of);
    let Some(key) = object(history, op) else { return text };

    let is_numbered = key.chars().all(char::is_alphabetic) && text.chars().all(|c| c.is_ascii_digit());
    if is_numbered && history.clock() == Clock::Columns { key + &text } else { format!("{key} = {text}") }
}

/// The version that a write or a cas left.
pub(crate) fn written(history: &History, write: OpId) -> String {
    match history.effect(write).left {
        Some(Value::NULL) | None => {
            object(history, write).map_or_else(|| "the delete".into(), |key| format!("the delete of {key}"))
        }
        Some(left) => version(history, write, left),
    }
}

/// What an operation did and where, without the subject: `read x1 at L1`.
pub(crate) fn access(history: &History, op: OpId) -> String {
    let value = history.micro(op).value;
    let is_plain = history.outcome(op) == Outcome::Ok && value != Value::NULL;
    let what = match history.function(op) {
        Function::Read if is_plain => format!("read {}", version(history, op, value)),
        Function::Write if is_plain => format!("wrote {}", version(history, op, value)),
        _ => predicate(history, op),
    };

    match home(history, op) {
        Some(home) => format!("{what} at {}", replica(history, home)),
        None => what,
    }
}

/// An operation as a sentence. Of an implicit write, it is only known that a replica applied it.
pub(crate) fn sentence(history: &History, op: OpId) -> String {
    match home(history, op).filter(|_| is_implicit(history, history.process(op))) {
        Some(home) => format!("{} applied {}", replica(history, home), written(history, op)),
        None => format!("{} {}", who(history, op), access(history, op)),
    }
}
