//! What a history holds, shared by all its clones.

use super::columns::{Columns, ProgramOrder};
use super::parts::{Details, Dictionary, Header, Run};
use super::{Event, History, LogLine, ProcessId};
use crate::kept::Kept;
use std::any::Any;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, OnceLock};

/// See [`History`]. Whatever else is recorded belongs in one of the [parts](super::parts).
#[derive(Clone, Default, Debug)]
pub struct Recorded {
    pub(super) run: Run,
    pub(super) header: Header,
    pub(super) names: Dictionary,
    pub(super) columns: Columns,
    pub(super) details: Details,
    pub(super) events: Vec<Event>,
    pub(super) logs: Vec<LogLine>,
    /// Built on first use, if the operations are already in this order.
    pub(super) order: OnceLock<ProgramOrder>,
    /// It is known that the operations of each process are in order, and that no two of them share an instant.
    pub(super) apart: bool,
    /// For each process, the first lane of its client. Empty unless it has lanes.
    pub(super) clients: Vec<ProcessId>,
    pub(crate) kept: Kept,
}

impl From<Recorded> for History {
    fn from(recorded: Recorded) -> Self {
        Self(Arc::new(recorded))
    }
}

#[doc(hidden)]
impl History {
    /// Attaches what a reader could not decide, for a caller that checks the other readings too.
    #[must_use]
    pub fn with_doubts(mut self, doubts: Arc<dyn Any + Send + Sync>) -> Self {
        self.run.doubts = Some(doubts);
        self
    }

    /// Attaches the same as to another history, which has the same operations.
    #[must_use]
    pub fn with_doubts_of(mut self, other: &Self) -> Self {
        self.run.doubts.clone_from(&other.run.doubts);
        self
    }

    /// What [`with_doubts`](Self::with_doubts) attached.
    #[must_use]
    pub fn doubts<T: Any>(&self) -> Option<&T> {
        self.run.doubts.as_deref()?.downcast_ref()
    }

    /// The fact of this type, which is found once. `find` must depend on nothing but the history.
    pub fn fact<T: Any + Send + Sync>(&self, find: impl FnOnce() -> T) -> Arc<T> {
        self.kept.get_or_find(find)
    }

    /// The same, if somebody has found it.
    pub fn known_fact<T: Any + Send + Sync>(&self) -> Option<Arc<T>> {
        self.kept.get()
    }
}

impl Deref for History {
    type Target = Recorded;

    #[inline]
    fn deref(&self) -> &Recorded {
        &self.0
    }
}

impl DerefMut for History {
    /// Shared data is copied first. Facts derived from the history may not hold after the change.
    fn deref_mut(&mut self) -> &mut Recorded {
        let recorded = Arc::make_mut(&mut self.0);
        recorded.kept = Kept::default();
        if let Some(defined) = &mut recorded.run.custom {
            defined.known_as = Default::default();
        }
        recorded
    }
}
