//! What `tribunal run` records beside operations: its header, and responses that were impossible.

use super::HistoryBuilder;
use crate::history::provenance::Provenance;
use crate::history::{Datum, OpId};
use std::sync::Arc;

#[doc(hidden)]
impl HistoryBuilder {
    /// Records the field `run` of the header. Whatever has another shape than the runner's is kept, and means nothing.
    pub fn set_run(&mut self, run: Datum) {
        self.run.provenance = Some(Arc::new(Provenance::new(run)));
    }

    /// Whether the header says that `tribunal run` recorded the history.
    pub fn is_of_run(&self) -> bool {
        self.run.provenance.as_deref().is_some_and(Provenance::is_of_run)
    }

    /// Records that the response to the last operation was impossible.
    pub fn set_impossible(&mut self, op: OpId, reason: &str) {
        debug_assert!(self.details.impossible.last().is_none_or(|last| last.0 < op));
        self.details.impossible.push((op, reason.into()));
    }
}
