//! Builds histories, operation by operation or event by event.

mod absorb;
mod answers;
mod busy;
mod finish;
mod in_flight;
mod listings;
mod order;
mod pairing;
mod protocol;
mod run;
mod settle;
mod stream;

pub use pairing::Response;

use super::error::HistoryError;
use super::event::{Event, LogLine, LogOrigin};
use super::operation::{Micro, Operation};
use super::parts::{Details, Dictionary, Header, Run};
use super::{
    Clock, Columns, Datum, KeyId, LockId, NEVER, OpId, Outcome, ProcessId, ReplicaId, Value, Values,
};
use answers::Open;
use busy::Busy;
use in_flight::InFlight;
use order::Marks;

/// Builds a [`History`](super::History): intern names and values, push operations (or invocations and responses),
/// then [`finish`](HistoryBuilder::finish).
///
/// # Examples
/// ```
/// use tribunal_checker::history::{Function, HistoryBuilder, Micro, Operation};
///
/// let mut builder = HistoryBuilder::new();
/// let (process, x, one) = (builder.process_int(0), builder.key_text("x"), builder.int(1));
/// let write = [Micro::new(Function::Write, x, one)];
/// builder.push(&Operation { start: Some(1), end: Some(2), ..Operation::new(process, Function::Write, &write) })?;
/// let history = builder.finish()?;
/// assert_eq!(history.len(), 1);
/// # Ok::<(), tribunal_checker::history::HistoryError>(())
/// ```
#[derive(Clone, Default, Debug)]
pub struct HistoryBuilder {
    pub(super) run: Run,
    pub(super) header: Header,
    pub(super) names: Dictionary,
    pub(super) columns: Columns,
    pub(super) details: Details,
    pub(super) events: Vec<Event>,
    pub(super) logs: Vec<LogLine>,
    pub(super) log_origins: Vec<LogOrigin>,
    open: Open,
    /// Overlapping calls are still to be moved to lanes.
    pub(super) splits_clients: bool,
    marks: Marks,
    busy: Busy,
    in_flight: InFlight,
    /// An empty history, into which the contents are moved while they are lent.
    spare: Option<super::History>,
}

impl HistoryBuilder {
    /// An empty builder.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Names the history.
    pub fn set_name(&mut self, name: &str) {
        self.run.name = name.into();
    }

    /// The handle of an integer.
    #[inline]
    pub fn int(&mut self, int: i64) -> Value {
        self.names.values.int(int)
    }

    /// The handle of a text.
    #[inline]
    pub fn text(&mut self, text: &str) -> Value {
        self.names.values.text(text)
    }

    /// The handle of any value.
    pub fn datum(&mut self, datum: &Datum) -> Value {
        self.names.values.datum(datum)
    }

    /// The process of that name.
    #[inline]
    pub fn process(&mut self, name: Value) -> ProcessId {
        ProcessId(self.names.processes.intern(name))
    }

    /// The process of that number.
    pub fn process_int(&mut self, number: i64) -> ProcessId {
        let name = self.int(number);
        self.process(name)
    }

    /// The process of that name.
    pub fn process_text(&mut self, name: &str) -> ProcessId {
        let name = self.text(name);
        self.process(name)
    }

    /// The key of that name.
    #[inline]
    pub fn key(&mut self, name: Value) -> KeyId {
        KeyId(self.names.keys.intern(name))
    }

    /// The key of that name.
    pub fn key_text(&mut self, name: &str) -> KeyId {
        let name = self.text(name);
        self.key(name)
    }

    /// The one key of histories that name none.
    pub fn anonymous_key(&mut self) -> KeyId {
        self.key(Value::NULL)
    }

    /// The lock of that name.
    pub fn lock(&mut self, name: Value) -> LockId {
        LockId(self.names.locks.intern(name))
    }

    /// Sets the initial value of every key that has none of its own.
    pub fn set_initial(&mut self, value: Value) {
        self.header.initial = value;
    }

    /// Sets the initial value of one key.
    pub fn set_initial_of(&mut self, key: KeyId, value: Value) {
        self.header.initial_of.insert(key, value);
    }

    /// Names the lock that guards a key.
    pub fn set_guard(&mut self, key: KeyId, lock: LockId) {
        self.header.guards.insert(key, lock);
    }

    /// Names the specification that the history's header asks for.
    pub fn set_spec(&mut self, spec: &str) {
        self.run.spec = Some(spec.into());
    }

    /// The number of operations so far.
    #[must_use]
    pub fn len(&self) -> usize {
        self.columns.process.len()
    }

    /// True while there is no operation.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Appends an operation.
    ///
    /// # Errors
    /// If its end is before its start, an `ok` operation with a start has no end, there is an end without a start, or
    /// the history is too long. Rules that involve several operations are checked by [`finish`](Self::finish).
    #[inline]
    pub fn push(&mut self, operation: &Operation<'_>) -> Result<OpId, HistoryError> {
        let op = self.next_op(operation)?;
        let line = operation.line;
        let times = match (operation.start, operation.end) {
            (Some(start), _) if operation.outcome == Outcome::Info => Some((start, NEVER)),
            (Some(start), Some(end)) if end < start => {
                return Err(HistoryError::EndBeforeStart { op, line, start, end });
            }
            (Some(start), Some(end)) => Some((start, end)),
            (Some(start), None) if operation.outcome == Outcome::Fail => Some((start, start)),
            (Some(_), None) => return Err(HistoryError::NoEnd { op, line }),
            (None, Some(_)) => return Err(HistoryError::NoStart { op, line }),
            (None, None) => None,
        };
        self.set_times(op, line, times)?;
        self.append(op, operation);
        Ok(op)
    }

    /// Records an event; its position is where it is pushed. A crash ends the calls in flight: their processes may call
    /// again.
    pub fn push_event(&mut self, kind: super::EventKind, time: Option<i64>) {
        if let Some(crash) = kind.crash() {
            self.crash(crash);
        }
        self.events.push(Event { kind, position: self.position(), time });
    }
}

#[doc(hidden)]
impl HistoryBuilder {
    /// The handle of a list of integers. Linear in its length; lists that begin alike share their memory.
    pub fn ints(&mut self, ints: impl ExactSizeIterator<Item = i64>) -> Value {
        self.names.values.ints(ints)
    }

    /// The handle of a list of integers that was read from a key. The text has decimal numbers separated by one space. Returns
    /// `None` for any other text. If the list extends the previous read of the key, as with appends, the cost is that of the new
    /// part plus a comparison of bytes.
    pub fn ints_of(&mut self, key: KeyId, text: &[u8]) -> Option<Value> {
        self.names.values.ints_of(key, text)
    }

    /// The values interned so far.
    #[must_use]
    pub fn values(&self) -> &Values {
        &self.names.values
    }

    /// The key of that name, if there is one yet.
    #[must_use]
    #[inline]
    pub fn find_key(&self, name: Value) -> Option<KeyId> {
        self.names.keys.find(name).map(KeyId)
    }

    /// The name of a key.
    #[must_use]
    #[inline]
    pub fn key_name(&self, key: KeyId) -> Value {
        self.names.keys.get(key.index())
    }

    /// The replica of that name.
    pub fn replica(&mut self, name: Value) -> ReplicaId {
        ReplicaId(self.names.replicas.intern(name))
    }

    /// The specification that the header asked for, so far.
    #[must_use]
    pub fn spec(&self) -> Option<&str> {
        self.run.spec.as_deref()
    }

    /// Records in which order the store installed the versions of a key: by the operations that made them.
    pub fn set_version_order(&mut self, key: KeyId, order: Vec<OpId>) {
        self.header.orders.insert(key, order);
    }

    /// Whether some operation so far has this function.
    #[must_use]
    pub fn has(&self, function: super::Function) -> bool {
        function.is_in(&self.columns.function)
    }

    /// Appends a read that shows what the update `op` left in its key. It has the same interval, and so a process of its own.
    ///
    /// # Errors
    /// If the history is too long.
    pub fn push_read_beside(&mut self, op: OpId, value: Value) -> Result<OpId, HistoryError> {
        let client = self.names.processes.get(self.columns.process[op.index()].index());
        let process = self.process_text(&format!("{}+result", self.names.values.plain(client)));
        let micros = [Micro { function: super::Function::Read, value, ..self.micro(op, 0) }];

        self.push(&Operation {
            start: self.columns.start.get(op.index()).copied(),
            end: self.columns.end.get(op.index()).copied(),
            line: self.details.lines.get(op),
            ..Operation::new(process, super::Function::Read, &micros)
        })
    }

    /// Records at which replica an operation ran.
    pub fn set_replica(&mut self, op: OpId, replica: ReplicaId) {
        self.details.replica_of.insert(op, replica);
    }

    /// Records how the times were written, so that reports show them the same way.
    pub fn set_clock(&mut self, clock: Clock) {
        self.run.written = clock;
    }

    /// Records a hint of an operation's place in the order: a revision, an offset.
    pub fn set_hint(&mut self, op: OpId, hint: i64) {
        self.details.hint_of.insert(op, hint);
    }

    /// Records the system's position for an operation among the operations on its object. A write made this version, and a read
    /// saw everything up to it. Unlike a hint, a version is evidence.
    pub fn set_version(&mut self, op: OpId, version: i64) {
        self.details.version_of.set(op, version);
    }

    /// The version that `set_version` recorded.
    #[must_use]
    #[inline]
    pub fn version(&self, op: OpId) -> Option<i64> {
        self.details.version_of.get(op)
    }

    /// The operations that have a version, each with it.
    pub fn versions(&self) -> impl Iterator<Item = (OpId, i64)> {
        self.details.version_of.iter()
    }

    /// Forgets the version of an operation.
    pub fn remove_version(&mut self, op: OpId) {
        self.details.version_of.remove(op);
    }

    /// The line of a pushed operation.
    #[must_use]
    pub fn line(&self, op: OpId) -> u64 {
        self.details.lines.get(op)
    }

    /// Whether [gaps between versions](Self::let_versions_skip) are allowed.
    #[must_use]
    pub fn versions_skip(&self) -> bool {
        self.run.versions_skip
    }

    /// Allows gaps between versions, because the system counts more than these operations.
    pub fn let_versions_skip(&mut self) {
        self.run.versions_skip = true;
    }

    /// Says that the versions are these ranks.
    #[doc(hidden)]
    pub fn set_version_ranks(&mut self, ranks: super::Ranks) {
        self.run.version_ranks = Some(ranks.into());
    }

    /// Says that the fencing tokens of the acquires are these ranks.
    #[doc(hidden)]
    pub fn set_fence_ranks(&mut self, ranks: super::Ranks) {
        self.run.fence_ranks = Some(ranks.into());
    }

    /// Moves all events so far to instant 0, because a list follows whose positions are its times.
    pub fn put_events_first(&mut self) {
        self.events.iter_mut().for_each(|event| event.time = Some(0));
    }

    /// Records a line of a replica's log; its position is where it is pushed, and the writes must have been pushed.
    pub fn push_log(&mut self, replica: ReplicaId, writes: Vec<OpId>, line: u64) {
        self.logs.push(LogLine { replica, position: self.position(), writes });
        self.log_origins.push(LogOrigin { line, ahead: false });
    }

    /// Records a line of a replica's log that may name writes that are not pushed yet. In a figure with a line for each replica,
    /// a write on a lower line may have reached the replica of an upper line.
    pub fn push_log_ahead(&mut self, replica: ReplicaId, writes: Vec<OpId>, line: u64) {
        self.logs.push(LogLine { replica, position: self.position(), writes });
        self.log_origins.push(LogOrigin { line, ahead: true });
    }

    fn position(&self) -> u32 {
        u32::try_from(self.len()).expect("push keeps the length below 2^32")
    }

    /// The id of the next operation.
    #[inline]
    pub(super) fn next_op(&self, operation: &Operation<'_>) -> Result<OpId, HistoryError> {
        let micros = self.columns.micro_value.len() + operation.micros.len();
        match u32::try_from(self.len().max(micros) + 1) {
            Ok(_) => Ok(OpId::from_index(self.len())),
            Err(_) => Err(HistoryError::TooLong { line: operation.line }),
        }
    }

    /// Appends times, if the earlier operations have them too.
    #[inline(always)]
    fn set_times(&mut self, op: OpId, line: u64, times: Option<(i64, i64)>) -> Result<(), HistoryError> {
        let timed = self.columns.start.len() == op.index();
        match times {
            Some((start, end)) if timed => {
                self.columns.start.push(start);
                self.columns.end.push(end);
                Ok(())
            }
            None if !timed || op.0 == 0 => Ok(()),
            _ => {
                let (found, contrary) = if timed { ("no", "has some") } else { ("recorded", "has none") };
                Err(HistoryError::MixedTimes {
                    op,
                    line,
                    other: OpId(0),
                    other_line: self.details.lines.get(OpId(0)),
                    found,
                    contrary,
                })
            }
        }
    }

    /// Appends all columns but the times.
    #[inline(always)]
    pub(super) fn append(&mut self, op: OpId, operation: &Operation<'_>) {
        if op.index() == absorb::MANY {
            self.reserve_most();
        }
        let columns = &mut self.columns;
        columns.process.push(operation.process);
        columns.function.push(operation.function);
        let answer = operation.answer.map_or(0, |yes| 1 + u8::from(yes));
        columns.flags.push(operation.outcome as u8 | answer << 2 | u8::from(operation.shared) << 4);
        if !columns.first.is_empty() || operation.micros.len() != 1 {
            if columns.first.is_empty() {
                columns.first.extend(0..op.0);
            }
            #[expect(clippy::cast_possible_truncation, reason = "next_op keeps it below 2^32")]
            columns.first.push(columns.micro_value.len() as u32);
        }
        for micro in operation.micros {
            columns.micro_function.push(micro.function);
            columns.micro_object.push(micro.object);
            columns.micro_value.push(micro.value);
        }
        self.details.lines.push(op, operation.line);
    }
}
