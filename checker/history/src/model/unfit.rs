//! Messages about why a model does not apply to a history. The engine, the enumerator and the verifier share them.

use super::Model;
use crate::history::{History, OpId, mention};

/// The model needs times, and the history has none.
pub fn no_times(model: &Model) -> String {
    // Replicas that never converge are sequentially consistent, so that model cannot stand in for eventual.
    let instead = if *model == Model::Eventual { "" } else { ", or ask for sequential" };
    format!("{model} needs times, but this history has none; record \"start\" and \"end\"{instead}")
}

/// A read of a history with replica logs does not say where it ran.
pub fn no_replica(history: Option<&History>, op: OpId) -> String {
    let read = mention::operation(history, op);
    format!("{read} names no replica, but the history records the logs of replicas; name one for every read")
}
