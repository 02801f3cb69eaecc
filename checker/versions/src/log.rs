//! Logs with offsets: Kafka and compatible systems.
//!
//! A log has partitions, and each record of a partition has an offset. Offsets are versions: they give the order of the records,
//! and identify them. Values may repeat. Between two offsets there may be others that nobody may read, such as markers and the
//! records of aborted transactions. A search is needed only where several sends of one value have no offset.
//!
//! [`judge`] looks for the anomalies of Jepsen's Kafka workload (jepsen.tests.kafka), and uses the same names. A consumer goes
//! forward in each partition, skips no committed record and gets no record twice, unless its partitions were reassigned. A
//! consumer group as a whole skips nothing. Transactions that polled each other's records in a cycle cannot have committed in any
//! order.
//!
//! A transaction may also [commit](Builder::commit) the offset from which its group goes on. Then each record is consumed exactly once.
//!
//! # Examples
//! ```
//! use tribunal_versions::log::{Anomaly, Builder, Operation, LogOutcome, Record, judge};
//!
//! let mut builder = Builder::new();
//! let record = |partition, offset, value| Record { partition, offset: Some(offset), value };
//! let (x, one, two) = (builder.partition("x"), builder.value("1"), builder.value("2"));
//! builder.push(&Operation { process: 0, sent: &[record(x, 0, one)], ..Operation::default() });
//! builder.push(&Operation { process: 0, sent: &[record(x, 1, two)], ..Operation::default() });
//! builder.push(&Operation { process: 1, polled: &[record(x, 1, two)], ..Operation::default() });
//! assert_eq!(judge(&builder.finish())[0].anomaly, Anomaly::LostWrite);
//! ```

mod anomalies;
mod anomaly;
mod clients;
mod commits;
mod cycles;
mod findings;
mod judge;
mod placed;
mod records;
mod refute;
mod senders;

pub use anomaly::{Anomaly, FirstAnomaly};
pub use judge::{Survey, decide, judge, survey};
pub use refute::{Rejection, confirm, refute, verify};

#[cfg(test)]
mod tests;

use crate::history::Texts;
use std::ops::Range;

/// A partition, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Partition(u32);

tribunal_base::key_of_field!(Partition(u32));

/// A consumer group, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Group(u32);

/// The content of a record, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Value(u32);

tribunal_base::key_of_field!(Value(u32));

/// A record that was sent or polled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Record {
    /// The partition.
    pub partition: Partition,
    /// The offset, if it was reported.
    pub offset: Option<i64>,
    /// The content.
    pub value: Value,
}

/// Whether an operation took effect, as far as that is known.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum LogOutcome {
    /// It did.
    #[default]
    Ok,
    /// It did not.
    Fail,
    /// The outcome is unknown.
    Info,
}

/// A change of a consumer's partitions.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Position<'a> {
    /// No change. The consumer continues from its position.
    #[default]
    Kept,
    /// The consumer has these partitions now, and starts afresh in the new ones.
    Assigned(&'a [Partition]),
    /// The consumer has these partitions, and starts afresh in all of them.
    Sought(&'a [Partition]),
    /// The system assigns partitions from now on, and may take them away at any time.
    Subscribed,
    /// Like `Subscribed`, but as a member of a consumer group. The group as a whole skips nothing.
    Joined(Group),
    /// These partitions were reassigned while the operation ran.
    Rebalanced(&'a [Partition]),
}

/// An operation of a client: a transaction of sends and polls, or a change of its partitions.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Operation<'a> {
    /// The client.
    pub process: i64,
    /// The outcome.
    pub outcome: LogOutcome,
    /// The times of the request and of the answer. They are equal if no times were recorded.
    pub start: i64,
    /// See `start`.
    pub end: i64,
    /// The records that it sent, in order.
    pub sent: &'a [Record],
    /// The records that it polled, in order.
    pub polled: &'a [Record],
    /// The change of its partitions.
    pub position: Position<'a>,
}

#[derive(Clone, Copy, Debug)]
enum Told {
    Kept,
    Assigned,
    Sought,
    Subscribed,
    Joined(Group),
    Rebalanced,
}

#[derive(Clone, Copy, Debug)]
struct Row {
    process: i64,
    /// The outcome as it was recorded, and as far as it is known from other operations.
    reported: LogOutcome,
    outcome: LogOutcome,
    span: (i64, i64),
    told: Told,
    /// The ends of its sent records, its polled records and its partitions.
    ends: [usize; 3],
}

impl Row {
    /// Records that somebody saw an effect of the operation. Its end time is still unknown.
    fn mark_committed(&mut self) {
        if self.outcome == LogOutcome::Info {
            (self.outcome, self.span.1) = (LogOutcome::Ok, self.span.0);
        }
    }
}

/// An offset of a consumer group that an operation committed or fetched.
#[derive(Clone, Copy, Debug)]
struct GroupOffset {
    operation: usize,
    is_commit: bool,
    group: Group,
    /// The partition and the offset of the next record to consume; the value is the name of the group.
    at: Record,
}

/// What the clients of a log did and saw. Operations are numbered in the order in which they ended.
#[derive(Clone, Default, Debug)]
pub struct Log {
    partitions: Texts,
    groups: Texts,
    values: Texts,
    rows: Vec<Row>,
    sent: Vec<Record>,
    polled: Vec<Record>,
    assigned: Vec<Partition>,
    offsets: Vec<GroupOffset>,
}

impl Log {
    /// The same log, in which these operations had no effect.
    #[must_use]
    pub fn with_failed(&self, numbers: impl Iterator<Item = usize>) -> Self {
        let mut log = self.clone();
        for number in numbers {
            (log.rows[number].reported, log.rows[number].outcome) = (LogOutcome::Fail, LogOutcome::Fail);
        }
        log
    }

    /// The number of operations.
    #[must_use]
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Whether the log has no operations.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// An operation.
    ///
    /// # Panics
    /// If the number is out of range.
    // Most callers need one field, and the others cost nothing only if this is inlined.
    #[inline(always)]
    #[must_use]
    pub fn operation(&self, number: usize) -> Operation<'_> {
        let row = &self.rows[number];
        let from = number.checked_sub(1).map_or([0; 3], |before| self.rows[before].ends);
        let partitions = &self.assigned[from[2]..row.ends[2]];
        Operation {
            process: row.process,
            outcome: row.outcome,
            start: row.span.0,
            end: row.span.1,
            sent: &self.sent[from[0]..row.ends[0]],
            polled: &self.polled[from[1]..row.ends[1]],
            position: match row.told {
                Told::Kept => Position::Kept,
                Told::Assigned => Position::Assigned(partitions),
                Told::Sought => Position::Sought(partitions),
                Told::Subscribed => Position::Subscribed,
                Told::Joined(group) => Position::Joined(group),
                Told::Rebalanced => Position::Rebalanced(partitions),
            },
        }
    }

    /// The numbers of an operation's sends among all sends.
    fn sends(&self, number: usize) -> Range<usize> {
        number.checked_sub(1).map_or(0, |before| self.rows[before].ends[0])..self.rows[number].ends[0]
    }

    /// The numbers of an operation's polled records among all polled records.
    fn polls(&self, number: usize) -> Range<usize> {
        number.checked_sub(1).map_or(0, |before| self.rows[before].ends[1])..self.rows[number].ends[1]
    }

    /// Whether a client asked for the committed offsets of its group.
    #[must_use]
    pub fn has_fetched_offsets(&self) -> bool {
        self.offsets.iter().any(|one| !one.is_commit)
    }

    /// The offsets that operations committed, or else fetched. The value of each record is the name of the group.
    pub fn group_offsets(&self, is_commit: bool) -> impl Iterator<Item = (usize, Record)> {
        self.offsets.iter().filter(move |one| one.is_commit == is_commit).map(|one| (one.operation, one.at))
    }

    /// The partition of that name.
    #[must_use]
    pub fn find_partition(&self, name: &str) -> Option<Partition> {
        self.partitions.find(name.as_bytes()).map(Partition)
    }

    /// The value with this text.
    #[must_use]
    pub fn find_value(&self, text: &str) -> Option<Value> {
        self.values.find(text.as_bytes()).map(Value)
    }

    /// A partition's name.
    #[must_use]
    pub fn partition(&self, partition: Partition) -> String {
        String::from_utf8_lossy(self.partitions.get(partition.0)).into_owned()
    }

    /// A consumer group's name.
    #[must_use]
    pub fn group(&self, group: Group) -> String {
        String::from_utf8_lossy(self.groups.get(group.0)).into_owned()
    }

    /// The text of a value.
    #[must_use]
    pub fn value(&self, value: Value) -> String {
        String::from_utf8_lossy(self.values.get(value.0)).into_owned()
    }
}

/// Makes a [`Log`].
#[derive(Default, Debug)]
pub struct Builder {
    log: Log,
}

impl Builder {
    /// An empty builder.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// The partition of that name.
    pub fn partition(&mut self, name: &str) -> Partition {
        Partition(self.log.partitions.number(name.as_bytes()))
    }

    /// The number of the client with this name.
    pub fn client(&mut self, name: &str) -> i64 {
        self.log.values.client(name)
    }

    /// The consumer group of that name.
    pub fn group(&mut self, name: &str) -> Group {
        Group(self.log.groups.number(name.as_bytes()))
    }

    /// The value with this text.
    pub fn value(&mut self, text: &str) -> Value {
        Value(self.log.values.number(text.as_bytes()))
    }

    /// Says that the next operation commits the offset from which a group goes on in a partition.
    pub fn commit(&mut self, group: Group, partition: Partition, next: i64) {
        self.offset(true, group, partition, Some(next));
    }

    /// Says that the next operation fetched the committed offset of a group, or learned that there is none.
    pub fn committed(&mut self, group: Group, partition: Partition, next: Option<i64>) {
        self.offset(false, group, partition, next);
    }

    fn offset(&mut self, is_commit: bool, group: Group, partition: Partition, offset: Option<i64>) {
        let at =
            Record { partition, offset, value: Value(self.log.values.number(self.log.groups.get(group.0))) };
        self.log.offsets.push(GroupOffset { operation: self.log.len(), is_commit, group, at });
    }

    /// Adds an operation and returns its number.
    pub fn push(&mut self, operation: &Operation<'_>) -> usize {
        let log = &mut self.log;
        log.sent.extend_from_slice(operation.sent);
        log.polled.extend_from_slice(operation.polled);
        let (told, partitions): (_, &[Partition]) = match operation.position {
            Position::Kept => (Told::Kept, &[]),
            Position::Assigned(partitions) => (Told::Assigned, partitions),
            Position::Sought(partitions) => (Told::Sought, partitions),
            Position::Subscribed => (Told::Subscribed, &[]),
            Position::Joined(group) => (Told::Joined(group), &[]),
            Position::Rebalanced(partitions) => (Told::Rebalanced, partitions),
        };
        log.assigned.extend_from_slice(partitions);
        let ends = [log.sent.len(), log.polled.len(), log.assigned.len()];
        let Operation { process, outcome, start, end, .. } = *operation;
        log.rows.push(Row { process, reported: outcome, outcome, span: (start, end), told, ends });
        log.rows.len() - 1
    }

    /// Returns the log. A transaction of unknown outcome counts as committed if a client saw a record or an offset that only
    /// it can have written.
    #[must_use]
    pub fn finish(self) -> Log {
        let mut log = self.log;
        log.offsets.retain(|one| one.operation < log.rows.len());
        if log.rows.iter().any(|row| row.outcome == LogOutcome::Info) {
            let records = records::Records::of(&log);
            for number in commits::seen(&log).into_iter().chain(records.seen()) {
                log.rows[number].mark_committed();
            }
        }
        log
    }
}
