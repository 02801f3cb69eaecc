//! Logs with offsets: Kafka and what speaks like it.
//!
//! A log has partitions, and each record of a partition an offset. Offsets are versions: they say in which order records stand,
//! so nothing is searched. Between two offsets there may be others that nobody may read: markers, and what aborted transactions left.
//!
//! [`judge`] looks for the anomalies that Jepsen's workload for Kafka knows (jepsen.tests.kafka), by their names. A consumer goes
//! forward in each partition, skips nothing that was committed and gets nothing twice, unless its partitions were assigned anew; a
//! consumer group skips nothing together. Transactions that polled what the other sent, in a circle, were never committed in any order.
//!
//! A transaction may also [commit](Builder::commit) the offset from which its group goes on. Then each record is consumed exactly once.
//!
//! # Examples
//! ```
//! use tribunal_versions::log::{Anomaly, Builder, Operation, Outcome, Record, judge};
//!
//! let mut builder = Builder::new();
//! let record = |partition, offset, value| Record { partition, offset: Some(offset), value };
//! let (x, one, two) = (builder.partition("x"), builder.value("1"), builder.value("2"));
//! builder.push(&Operation { process: 0, sent: &[record(x, 0, one)], ..Operation::default() });
//! builder.push(&Operation { process: 0, sent: &[record(x, 1, two)], ..Operation::default() });
//! builder.push(&Operation { process: 1, polled: &[record(x, 1, two)], ..Operation::default() });
//! assert_eq!(judge(&builder.finish())[0].anomaly, Anomaly::LostWrite);
//! ```

mod anomaly;
mod commits;
mod cycles;
mod judge;
mod refute;

pub use anomaly::{Anomaly, Finding};
pub use judge::{judge, survey, unseen};
pub use refute::refute;

#[cfg(test)]
mod tests;

use crate::history::Texts;
use rustc_hash::FxHashSet;

/// A partition, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Partition(u32);

/// A consumer group, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Group(u32);

/// What a record holds, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Value(u32);

/// A record that was sent or polled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Record {
    /// Where.
    pub partition: Partition,
    /// At which offset, if that was told.
    pub offset: Option<i64>,
    /// What.
    pub value: Value,
}

/// What is known of whether an operation took effect.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Outcome {
    /// It did.
    #[default]
    Ok,
    /// It did not.
    Fail,
    /// Nobody knows.
    Info,
}

/// What a consumer was told of its partitions.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Position<'a> {
    /// Nothing: it goes on where it was.
    #[default]
    Kept,
    /// It has these partitions now, and begins anew in those that it did not have.
    Assigned(&'a [Partition]),
    /// It has these, and begins anew in all of them.
    Sought(&'a [Partition]),
    /// The system assigns partitions from now on, and may take them away at any time.
    Subscribed,
    /// The same, as a member of a consumer group, which together skips nothing.
    Joined(Group),
    /// While it ran, these were assigned anew.
    Rebalanced(&'a [Partition]),
}

/// An operation of a client: a transaction of sends and polls, or a change of its partitions.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Operation<'a> {
    /// Who.
    pub process: i64,
    /// What became of it.
    pub outcome: Outcome,
    /// When it was asked, and when it was answered; the same where there are no times.
    pub start: i64,
    /// See `start`.
    pub end: i64,
    /// What it sent, in its order.
    pub sent: &'a [Record],
    /// What it polled, in its order.
    pub polled: &'a [Record],
    /// What was said of its partitions.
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
    outcome: Outcome,
    span: (i64, i64),
    told: Told,
    /// Where what it sent, what it polled and its partitions end.
    ends: [usize; 3],
}

/// An offset of a consumer group that an operation committed, or was told.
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
    /// The number of operations.
    #[must_use]
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// An operation.
    ///
    /// # Panics
    /// If there are not so many.
    #[inline]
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

    /// Whether a client asked for the committed offsets of its group.
    #[must_use]
    pub fn has_fetched_offsets(&self) -> bool {
        self.offsets.iter().any(|one| !one.is_commit)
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

    /// What a value was written as.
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
    /// An empty one.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// The partition of that name.
    pub fn partition(&mut self, name: &str) -> Partition {
        Partition(self.log.partitions.number(name.as_bytes()))
    }

    /// The consumer group of that name.
    pub fn group(&mut self, name: &str) -> Group {
        Group(self.log.groups.number(name.as_bytes()))
    }

    /// The value that is written so.
    pub fn value(&mut self, text: &str) -> Value {
        Value(self.log.values.number(text.as_bytes()))
    }

    /// Says that the next operation commits the offset from which a group goes on in a partition.
    pub fn commit(&mut self, group: Group, partition: Partition, next: i64) {
        self.offset(true, group, partition, Some(next));
    }

    /// Says that the next operation was told the committed offset of a group, or that there is none.
    pub fn committed(&mut self, group: Group, partition: Partition, next: Option<i64>) {
        self.offset(false, group, partition, next);
    }

    fn offset(&mut self, is_commit: bool, group: Group, partition: Partition, offset: Option<i64>) {
        let at =
            Record { partition, offset, value: Value(self.log.values.number(self.log.groups.get(group.0))) };
        self.log.offsets.push(GroupOffset { operation: self.log.len(), is_commit, group, at });
    }

    /// Adds an operation; gives its number.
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
        log.rows.push(Row { process, outcome, span: (start, end), told, ends });
        log.rows.len() - 1
    }

    /// The log. Of a transaction that nobody knows to be committed somebody may have seen a record or an offset: then it was.
    #[must_use]
    pub fn finish(self) -> Log {
        let mut log = self.log;
        log.offsets.retain(|one| one.operation < log.rows.len());
        let seen = commits::seen(&log);
        let took_part =
            (0..log.len()).map(|number| log.operation(number)).filter(|one| one.outcome != Outcome::Fail);
        let polled: FxHashSet<(Partition, Value)> =
            took_part.flat_map(|one| one.polled).map(|record| (record.partition, record.value)).collect();
        for number in 0..log.len() {
            let operation = log.operation(number);
            let is_seen = |record: &Record| polled.contains(&(record.partition, record.value));
            if operation.outcome == Outcome::Info
                && (seen.contains(&number) || operation.sent.iter().any(is_seen))
            {
                let row = &mut log.rows[number];
                // When it ended is not known all the same.
                (row.outcome, row.span.1) = (Outcome::Ok, row.span.0);
            }
        }
        log
    }
}
