//! Leases: an expiry comes after the operation whose lease it ends, although no process does both.

use crate::history::{History, OpId, Outcome};

/// The operation whose lease an operation ends, if it certainly happened.
pub(crate) fn ended_by(history: &History, end: OpId) -> Option<OpId> {
    history.lease_of(end).filter(|&of| history.outcome(of) == Outcome::Ok)
}

/// Each operation that ends a lease, with the one whose lease it was.
pub(crate) fn ends(history: &History) -> impl Iterator<Item = (OpId, OpId)> + '_ {
    history
        .ops()
        .filter(|_| end_by_themselves(history))
        .filter_map(|end| Some((end, ended_by(history, end)?)))
}

/// Whether anything in the history expires.
pub(crate) fn end_by_themselves(history: &History) -> bool {
    history.has_leases()
}

/// Whether the effect of an operation may expire.
pub(crate) fn is_given(history: &History, op: OpId) -> bool {
    history.until(op).is_some()
}
