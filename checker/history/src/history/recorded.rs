//! What a history holds, shared by all its clones.

use super::columns::{Columns, ProgramOrder};
use super::custom::Defined;
use super::event::Stamps;
use super::impossible::Impossible;
use super::lines::Lines;
use super::machines::Machines;
use super::names::Names;
use super::provenance::Provenance;
use super::versions::VersionColumn;
use super::{
    Clock, Drain, Event, History, KeyId, LockId, LogLine, OpId, OperationLevel, ReplicaId, Value, Values,
};
use crate::kept::Kept;
use rustc_hash::FxHashMap;
use std::any::Any;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, OnceLock};

/// See [`History`].
#[derive(Clone, Default, Debug)]
pub struct Recorded {
    pub(super) name: String,
    pub(super) columns: Columns,
    pub(super) values: Values,
    pub(super) processes: Names,
    pub(super) keys: Names,
    pub(super) locks: Names,
    pub(super) replicas: Names,
    /// Built on first use, if the operations are already in this order.
    pub(super) order: OnceLock<ProgramOrder>,
    /// It is known that the operations of each process are in order, and that no two of them share an instant.
    pub(super) apart: bool,
    pub(super) replica_of: FxHashMap<OpId, ReplicaId>,
    pub(super) stamps: Stamps,
    pub(super) hint_of: FxHashMap<OpId, i64>,
    pub(super) returned_of: FxHashMap<OpId, Value>,
    pub(super) until_of: FxHashMap<OpId, i64>,
    /// The operations with a level below linearizable.
    pub(super) level_of: FxHashMap<OpId, OperationLevel>,
    pub(super) version_of: VersionColumn,
    /// The versions that have settled its times, and are no evidence any more.
    pub(super) settled_versions: VersionColumn,
    /// Each write with a version has happened, and no read with a version returned any other write.
    pub(super) are_versions_supposed: bool,
    pub(super) versions_skip: bool,
    pub(super) initial: Value,
    pub(super) initial_of: FxHashMap<KeyId, Value>,
    pub(super) guards: FxHashMap<KeyId, LockId>,
    pub(super) spec: Option<Box<str>>,
    pub(super) provenance: Option<Arc<Provenance>>,
    pub(super) impossible: Impossible,
    pub(super) events: Vec<Event>,
    pub(super) logs: Vec<LogLine>,
    pub(super) lines: Lines,
    /// The answers of a versioned store. The operations here stand for them.
    pub(super) store: Option<Arc<tribunal_versions::History>>,
    /// The answers of a log with offsets. The operations here stand for them.
    pub(super) log: Option<Arc<tribunal_versions::log::Log>>,
    /// The answers of a stream with a tail. The operations here stand for them.
    pub(super) stream: Option<Arc<tribunal_versions::stream::Stream>>,
    /// The log of a protocol, or the schedule, that the operations stand for.
    pub(super) protocol: Option<Arc<tribunal_protocols::Log>>,
    /// The meaning of the calls, if the data type is user-defined.
    pub(super) custom: Option<Defined>,
    /// Writes that leave their keys without a value.
    pub(super) deletes: Vec<OpId>,
    /// The store's own order of a key's versions, by the operations that made them.
    pub(super) orders: FxHashMap<KeyId, Vec<OpId>>,
    /// For each operation that ends a lease, the operation that was given the lease.
    pub(super) lease_of: FxHashMap<OpId, OpId>,
    pub(super) drains: Vec<Drain>,
    /// The recorded time of each instant, where instants are places in a list of events that has a clock too.
    pub(super) clock: Vec<i64>,
    /// How times were written.
    pub(super) written: Clock,
    /// For operations that a crash ended: the last instant at which they can have taken effect.
    pub(super) latest: FxHashMap<OpId, i64>,
    /// How many results were left out because the history is an excerpt.
    pub(super) excused: usize,
    pub(super) is_excerpt: bool,
    pub(super) machines: Machines,
    /// Its instants are places in a list of events that has no times.
    pub(super) counts_events: bool,
    /// What its reader could not decide. No verdict of the engine depends on it.
    pub(super) doubts: Option<Arc<dyn Any + Send + Sync>>,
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
        self.doubts = Some(doubts);
        self
    }

    /// Attaches the same as to another history, which has the same operations.
    #[must_use]
    pub fn with_doubts_of(mut self, other: &Self) -> Self {
        self.doubts.clone_from(&other.doubts);
        self
    }

    /// What [`with_doubts`](Self::with_doubts) attached.
    #[must_use]
    pub fn doubts<T: Any>(&self) -> Option<&T> {
        self.doubts.as_deref()?.downcast_ref()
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
        if let Some(defined) = &mut recorded.custom {
            defined.known_as = Default::default();
        }
        recorded
    }
}
