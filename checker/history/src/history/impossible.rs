//! Operations whose response no state of a correct store gives, such as two rows with one primary key.
//!
//! Such a response has no result that a data type could take, so the operation counts as `info`. The history keeps the recorder's
//! words beside it, and violates every model.

use super::{History, OpId};

/// The operations with their reasons, ascending.
pub(super) type Impossible = Vec<(OpId, Box<str>)>;

#[doc(hidden)]
impl History {
    /// Why the response to an operation was impossible, if it was.
    pub fn impossible(&self, op: OpId) -> Option<&str> {
        let at = self.details.impossible.binary_search_by_key(&op, |entry| entry.0).ok()?;
        Some(&self.details.impossible[at].1)
    }

    /// The first operation whose response was impossible.
    pub fn first_impossible(&self) -> Option<OpId> {
        self.details.impossible.first().map(|entry| entry.0)
    }
}
