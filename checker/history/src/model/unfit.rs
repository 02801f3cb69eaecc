//! Messages about why a model does not apply to a history. The engine, the enumerator and the verifier share them.

use super::Model;
use crate::history::OpId;
use std::fmt::Display;

/// The model needs times, and the history has none.
#[doc(hidden)]
pub fn no_times(model: &Model) -> String {
    format!(
        "{model} needs times, but this history has none; record \"start\" and \"end\", or ask for sequential"
    )
}

/// The model is about registers, the history about something else.
#[doc(hidden)]
pub fn not_registers(model: &Model, spec: &impl Display) -> String {
    let types = if model.is_replicated() { "registers, sets, lists and counters" } else { "registers" };
    format!(
        "{model} applies only to {types}, but the history is of {spec}; ask for strict, linearizable or sequential"
    )
}

/// A read of a history with replica logs does not say where it ran.
#[doc(hidden)]
pub fn no_replica(op: &OpId) -> String {
    format!(
        "operation {op} names no replica, but the history records the logs of replicas; name one for every read"
    )
}
