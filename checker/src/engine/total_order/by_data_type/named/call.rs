//! An operation, as these procedures take it.

use crate::history::Datum;
use crate::spec::named::Invocation;

/// A call with its answer.
pub(super) struct Call {
    pub name: &'static str,
    pub op: Invocation,
    pub result: Option<Datum>,
    /// A hash of the one part of the object that it works on. Parts that share a hash count as one, which costs time only.
    pub part: Option<u64>,
    /// It has changed nothing.
    pub is_quiet: bool,
    /// Its outcome is not known.
    pub is_lost: bool,
}
