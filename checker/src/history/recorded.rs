//! What a history holds, shared by all its clones.

use super::columns::{Columns, ProgramOrder};
use super::custom::Defined;
use super::event::Stamps;
use super::lines::Lines;
use super::names::Names;
use super::{
    Clock, Event, History, KeyId, LockId, LogLine, OpId, OperationLevel, ReplicaId, Span, Value, Values,
};
use crate::kept::Kept;
use rustc_hash::FxHashMap;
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
    /// Made for the first who asks, where the operations stand in it.
    pub(super) order: OnceLock<ProgramOrder>,
    /// It is known that no two operations of a process have an instant in common, and that they stand in their order.
    pub(super) apart: bool,
    pub(super) replica_of: FxHashMap<OpId, ReplicaId>,
    pub(super) stamps: Stamps,
    pub(super) hint_of: FxHashMap<OpId, i64>,
    pub(super) returned_of: FxHashMap<OpId, Value>,
    pub(super) until_of: FxHashMap<OpId, i64>,
    /// What was asked to be less than linearizable.
    pub(super) level_of: FxHashMap<OpId, OperationLevel>,
    pub(super) version_of: FxHashMap<OpId, i64>,
    pub(super) versions_skip: bool,
    pub(super) initial: Value,
    pub(super) initial_of: FxHashMap<KeyId, Value>,
    pub(super) guards: FxHashMap<KeyId, LockId>,
    pub(super) spec: Option<Box<str>>,
    pub(super) events: Vec<Event>,
    pub(super) logs: Vec<LogLine>,
    pub(super) extras: Vec<Span>,
    pub(super) lines: Lines,
    /// What a versioned store answered; the operations here are its picture.
    pub(super) store: Option<Arc<tribunal_versions::History>>,
    /// What a log with offsets answered, likewise.
    pub(super) log: Option<Arc<tribunal_versions::log::Log>>,
    /// And what a stream with a tail did.
    pub(super) stream: Option<Arc<tribunal_versions::stream::Stream>>,
    /// The log of a protocol, or the schedule, that the operations stand for.
    pub(super) protocol: Option<Arc<tribunal_protocols::Log>>,
    /// What the calls mean, where the data type is the user's.
    pub(super) custom: Option<Defined>,
    /// Writes that leave their keys without a value.
    pub(super) deletes: Vec<OpId>,
    /// The store's own order of a key's versions, by the operations that made them.
    pub(super) orders: FxHashMap<KeyId, Vec<OpId>>,
    /// Of each operation that ends a lease, the one that was given it.
    pub(super) lease_of: FxHashMap<OpId, OpId>,
    /// The recorded time of each instant, where instants are places in a list of events that has a clock too.
    pub(super) clock: Vec<i64>,
    /// How times were written.
    pub(super) written: Clock,
    /// Of operations that a crash ended: the last instant at which they can have taken effect.
    pub(super) latest: FxHashMap<OpId, i64>,
    pub(crate) kept: Kept,
}

impl From<Recorded> for History {
    fn from(recorded: Recorded) -> Self {
        Self(Arc::new(recorded))
    }
}

impl History {
    /// What it holds; copied if others hold it, too.
    pub(super) fn into_recorded(self) -> Recorded {
        Arc::unwrap_or_clone(self.0)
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
    /// What others hold is copied first. What was found out about the history may not be true of the changed one.
    fn deref_mut(&mut self) -> &mut Recorded {
        let recorded = Arc::make_mut(&mut self.0);
        recorded.kept = Kept::default();
        if let Some(defined) = &mut recorded.custom {
            defined.known_as = Default::default();
        }
        recorded
    }
}
