//! A recorded history: what the clients of a system did and saw.
//!
//! A [`History`] is a set of columns of integers. An operation has a process, a function, an outcome, an optional
//! interval and a slice of micro-operations (function, key, value), usually one: a `cas` is a read of the old and a
//! write of the new value; a `txn` has one for each of its reads and writes. Histories are immutable; a
//! [`HistoryBuilder`] makes them and refuses what is malformed.
//!
//! # Shape
//! For `n` operations of one micro-operation each, timed: 38 bytes an operation (process 4, function 1, flags 1,
//! start 8, end 8, micro-operation 13, process order 4 less than one), and the interned values, see [`Values`].

mod altered;
mod answers;
mod beside;
mod builder;
mod columns;
mod crashes;
mod custom;
mod datum;
mod derive;
mod effect;
mod error;
mod event;
mod fingerprint;
mod function;
mod guards;
mod ids;
mod impossible;
mod lanes;
mod lines;
mod machines;
pub mod mention;
mod names;
mod operation;
pub mod orders;
mod parts;
mod provenance;
mod ranks;
mod recorded;
mod subset;
mod ties;
mod value;
pub mod versions;
mod wire;

pub use answers::{Drain, OperationLevel};
pub use builder::{HistoryBuilder, Response};
pub use columns::{MicroOp, RegisterCounts, Singles};
pub use crashes::Crash;
pub(crate) use custom::Defined;
pub use custom::{CallTimes, CustomCall, CustomFault, CustomType, custom_call};
pub use datum::Datum;
pub use derive::Derivation;
pub use effect::Effect;
pub use error::HistoryError;
pub use event::{Clock, Event, EventKind, LogLine, Stamp, Timestamp, units};
pub use fingerprint::Mixer;
pub use function::{Function, Outcome};
pub use ids::{KeyId, LockId, OpId, ProcessId, ReplicaId};
pub use lanes::lane_name;
pub use machines::{Files, MadeUpTimes};
pub use operation::{Micro, Operation};
pub use orders::EventOrder;
pub use parts::HistoryField;
pub use provenance::MARKS_END;
pub use ranks::Ranks;
pub use value::{Value, Values};
pub use versions::Clash;

use columns::{Columns, ProgramOrder};
use recorded::Recorded;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;

/// The end of an operation that never returned.
pub const NEVER: i64 = i64::MAX;

/// A recorded history. Immutable; see the [module](self) for its shape.
///
/// A clone is the same history and costs nothing. The recorded data is copied only when one of the clones is changed.
#[derive(Clone, Debug)]
pub struct History(Arc<Recorded>);

// What was recorded never changes, and derived facts are kept only when they are complete. So a panic leaves nothing half done.
impl UnwindSafe for History {}
impl RefUnwindSafe for History {}

impl History {
    /// The name inside a file of several histories; empty if it has none.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.run.name
    }

    /// A process's name.
    #[must_use]
    pub fn process_name(&self, process: ProcessId) -> Value {
        self.names.processes.get(process.index())
    }

    /// A key's name; `null` for the anonymous key.
    #[must_use]
    pub fn key_name(&self, key: KeyId) -> Value {
        self.names.keys.get(key.index())
    }

    /// A lock's name.
    #[must_use]
    pub fn lock_name(&self, lock: LockId) -> Value {
        self.names.locks.get(lock.index())
    }

    /// The values that do not fit their handles.
    #[must_use]
    pub fn values(&self) -> &Values {
        &self.names.values
    }

    /// Crashes and annotations, in the order of the input.
    #[must_use]
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// The 1-based input line of the operation (of its invocation), or 0 if it was not read from lines.
    #[must_use]
    pub fn line(&self, op: OpId) -> u64 {
        self.details.lines.get(op)
    }
}

#[doc(hidden)]
impl History {
    /// The number of processes.
    #[must_use]
    pub fn process_count(&self) -> usize {
        self.names.processes.len()
    }

    /// The number of keys.
    #[must_use]
    pub fn key_count(&self) -> usize {
        self.names.keys.len()
    }

    /// The number of locks.
    #[must_use]
    pub fn lock_count(&self) -> usize {
        self.names.locks.len()
    }

    /// The number of replicas.
    #[must_use]
    pub fn replica_count(&self) -> usize {
        self.names.replicas.len()
    }

    /// A replica's name.
    #[must_use]
    pub fn replica_name(&self, replica: ReplicaId) -> Value {
        self.names.replicas.get(replica.index())
    }

    /// The key of that name.
    #[must_use]
    pub fn find_key(&self, name: Value) -> Option<KeyId> {
        self.names.keys.find(name).map(KeyId)
    }

    /// The lock of that name.
    #[must_use]
    pub fn find_lock(&self, name: Value) -> Option<LockId> {
        self.names.locks.find(name).map(LockId)
    }

    /// The process of that name.
    #[must_use]
    pub fn find_process(&self, name: Value) -> Option<ProcessId> {
        self.names.processes.find(name).map(ProcessId)
    }

    /// A key that sorts the operations of one process into program order.
    #[inline]
    pub fn program_rank(&self, op: OpId) -> (i64, i64, OpId, bool) {
        let (start, end) = (self.start(op), self.end(op));
        if end != NEVER || self.apart || !self.is_timed() {
            return (start, end, op, false);
        }

        // A timeout has no end to go by, so it ranks just behind the last call before it in its tick.
        let order = self.program_order(self.process(op));
        let tied = &order[order.partition_point(|&other| self.start(other) < start)..];
        let place = tied.binary_search(&op).ok().or_else(|| tied.iter().position(|&other| other == op));
        match tied[..place.unwrap_or(0)].iter().rfind(|&&other| self.end(other) != NEVER) {
            Some(&before) => (start, self.end(before), before, true),
            None => (start, i64::MIN, op, true),
        }
    }

    /// The operations of a process in program order (failed ones included): by start, then end (for a timeout, its start), then line; by line
    /// where there are no times.
    #[must_use]
    pub fn program_order(&self, process: ProcessId) -> &[OpId] {
        let as_they_stand = || ProgramOrder::as_they_stand(&self.columns.process, self.names.processes.len());
        self.order.get_or_init(as_they_stand).of(process)
    }

    /// The replica at which an operation ran, if recorded.
    #[must_use]
    pub fn replica(&self, op: OpId) -> Option<ReplicaId> {
        self.details.replica_of.get(&op).copied()
    }

    /// The recorded hint of an operation: a revision, an offset, a log index.
    #[must_use]
    pub fn hint(&self, op: OpId) -> Option<i64> {
        self.details.hint_of.get(&op).copied()
    }

    /// The initial value of a key: the header's, or `null`.
    #[must_use]
    pub fn initial(&self, key: KeyId) -> Value {
        self.header.initial_of.get(&key).copied().unwrap_or(self.header.initial)
    }

    /// The keys that have initial values of their own, in no particular order.
    pub fn initial_values(&self) -> impl ExactSizeIterator<Item = (KeyId, Value)> + '_ {
        self.header.initial_of.iter().map(|(&key, &value)| (key, value))
    }

    /// The header's initial value for the keys it does not name, `null` if it gives none.
    #[must_use]
    pub fn default_initial(&self) -> Value {
        self.header.initial
    }

    /// The same history under another name.
    #[must_use]
    pub fn with_name(mut self, name: &str) -> Self {
        self.run.name = name.into();
        self
    }

    /// The same history with a header that names this specification.
    #[must_use]
    pub fn with_spec(mut self, spec: &str) -> Self {
        self.run.spec = Some(spec.into());
        self
    }

    /// The same history with a header that names no specification.
    #[must_use]
    pub fn without_spec(mut self) -> Self {
        self.run.spec = None;
        self
    }

    /// The same history with another initial value for every key, as `--initial` sets it on the command line.
    #[must_use]
    pub fn with_initial(mut self, initial: &Datum) -> Self {
        self.header.initial = self.names.values.datum(initial);
        self.header.initial_of.clear();
        self.settle_deletes();
        self
    }

    /// Whether operations of different processes start at one time. In a figure, they share a column.
    #[must_use]
    pub fn has_shared_start(&self) -> bool {
        let mut owners = rustc_hash::FxHashMap::default();
        self.ops().any(|op| *owners.entry(self.start(op)).or_insert(self.process(op)) != self.process(op))
    }

    /// The same operations, ordered only by their processes.
    #[must_use]
    pub fn without_times(mut self) -> Self {
        self.columns.start.clear();
        self.columns.end.clear();
        self
    }

    /// The same history with other initial values for these keys, as `--initial-of` sets them on the command line. Keys that no
    /// operation names are left out.
    #[must_use]
    pub fn with_initial_of(mut self, initial_of: impl IntoIterator<Item = (Datum, Datum)>) -> Self {
        // The keys that calls name need not be objects of the history.
        let has_calls = self.has(Function::Call);
        // A read of a whole table also finds the rows that no step names.
        let has_tables = self.has(Function::Txn)
            && self.columns.micro_value.iter().any(|&value| self.values().is_map(value));
        let plain = |history: &Self, name| history.values().plain(name).into_owned();
        let mut rows = rustc_hash::FxHashSet::default();
        if has_tables {
            rows.extend((0..self.key_count()).map(|key| plain(&self, self.names.keys.get(key))));
        }

        for (key, value) in initial_of {
            if has_calls || has_tables {
                let name = self.names.values.datum(&key);
                if has_calls || rows.insert(plain(&self, name)) {
                    self.names.keys.intern(name);
                }
            }
            let key = self.names.values.find(&key).and_then(|key| self.names.keys.find(key));
            let value = self.names.values.datum(&value);
            if let Some(key) = key {
                self.header.initial_of.insert(KeyId(key), value);
            }
        }
        self.settle_deletes();
        self
    }

    /// Attaches the history of a versioned store, which is then checked instead. Operation i here stands for the store's i-th
    /// operation.
    ///
    /// # Panics
    /// If the two have different numbers of operations.
    #[must_use]
    pub fn with_store(mut self, store: Arc<tribunal_versions::History>) -> Self {
        assert_eq!(self.len(), store.len(), "each operation has a picture");
        self.run.store = Some(store);
        self
    }

    /// The answers of the versioned store, if this history stands for one.
    #[must_use]
    pub fn store(&self) -> Option<&tribunal_versions::History> {
        self.run.store.as_deref()
    }

    /// Attaches the history of a log with offsets, in the same way as for a store.
    ///
    /// # Panics
    /// If the two have different numbers of operations.
    #[must_use]
    pub fn with_log(mut self, log: Arc<tribunal_versions::log::Log>) -> Self {
        assert_eq!(self.len(), log.len(), "each operation has a picture");
        self.run.log = Some(log);
        self
    }

    /// The answers of the log with offsets, if this history stands for one.
    #[must_use]
    pub fn log(&self) -> Option<&tribunal_versions::log::Log> {
        self.run.log.as_deref()
    }

    /// Attaches the history of a stream with a tail, in the same way as for a store.
    ///
    /// # Panics
    /// If the two have different numbers of operations.
    #[must_use]
    pub fn with_stream(mut self, stream: Arc<tribunal_versions::stream::Stream>) -> Self {
        assert_eq!(self.len(), stream.len(), "each operation has a picture");
        self.run.stream = Some(stream);
        self
    }

    /// The answers of the stream with a tail, if this history stands for one.
    #[must_use]
    pub fn stream(&self) -> Option<&tribunal_versions::stream::Stream> {
        self.run.stream.as_deref()
    }

    /// Whether the operations only stand for another history, which is checked instead.
    #[must_use]
    pub fn is_picture(&self) -> bool {
        self.run.store.is_some() || self.run.log.is_some() || self.run.stream.is_some() || self.is_protocol()
    }

    /// The specification that the header names.
    #[must_use]
    pub fn declared_spec(&self) -> Option<&str> {
        self.run.spec.as_deref()
    }

    /// The lines of the replicas' logs, in the order of the input.
    #[must_use]
    pub fn logs(&self) -> &[LogLine] {
        &self.logs
    }
}

#[cfg(test)]
mod tests;
