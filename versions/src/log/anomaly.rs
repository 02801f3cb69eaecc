//! The anomalies of a log, with the names that Jepsen gave them.

use super::{Log, Outcome, Partition, Value};

/// A kind of anomaly. The most serious comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[non_exhaustive]
pub enum Anomaly {
    /// A record was acknowledged, later ones were polled, and nobody ever polled it.
    LostWrite,
    /// Two clients received different records at one offset.
    InconsistentOffsets,
    /// A record is at two offsets.
    Duplicate,
    /// Somebody polled a record of a transaction that failed.
    AbortedRead,
    /// Somebody polled a record that nobody sent.
    UnwrittenRead,
    /// A cycle of transactions, each of which polled a record that the previous one sent.
    Cycle,
    /// A cycle in which some transactions follow the previous one because they began after it ended. So a record was polled
    /// before it was sent.
    RealtimeCycle,
    /// A transaction polled its own record before it committed.
    PrecommittedRead,
    /// A transaction polled records in an order that differs from the log.
    InternalNonmonotonicPoll,
    /// A transaction skipped records.
    InternalPollSkip,
    /// A consumer went back.
    NonmonotonicPoll,
    /// A consumer skipped records.
    PollSkip,
    /// A consumer group skipped records: no member polled them, though members polled later ones.
    GroupSkip,
    /// A transaction's records are not in the order in which it sent them.
    InternalNonmonotonicSend,
    /// A client's records are not in the order in which it sent them.
    NonmonotonicSend,
    /// Some records of a transaction were polled, and another one was lost.
    TornTransaction,
    /// Two transactions of a group consumed one record, and both committed an offset after it.
    DuplicateConsumption,
    /// A group committed an offset after a record that none of its members consumed.
    CommitSkip,
    /// A group's offset is one that only failed transactions committed.
    AbortedCommit,
    /// A group's offset is older than a commit that was acknowledged before.
    LostCommit,
}

impl Anomaly {
    /// Its name.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::LostWrite => "lost-write",
            Self::InconsistentOffsets => "inconsistent-offsets",
            Self::Duplicate => "duplicate",
            Self::AbortedRead => "G1a",
            Self::UnwrittenRead => "unwritten-read",
            Self::Cycle => "G1c",
            Self::RealtimeCycle => "G1c-realtime",
            Self::PrecommittedRead => "precommitted-read",
            Self::InternalNonmonotonicPoll => "int-nonmonotonic-poll",
            Self::InternalPollSkip => "int-poll-skip",
            Self::NonmonotonicPoll => "nonmonotonic-poll",
            Self::PollSkip => "poll-skip",
            Self::GroupSkip => "group-skip",
            Self::InternalNonmonotonicSend => "int-nonmonotonic-send",
            Self::NonmonotonicSend => "nonmonotonic-send",
            Self::TornTransaction => "torn-transaction",
            Self::DuplicateConsumption => "duplicate-consumption",
            Self::CommitSkip => "commit-skip",
            Self::AbortedCommit => "G1a-offset",
            Self::LostCommit => "lost-commit",
        }
    }
}

/// The first occurrence of an anomaly.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Finding {
    /// The kind of anomaly.
    pub anomaly: Anomaly,
    /// The operations that show it, starting with the wrong one.
    pub operations: Vec<usize>,
    /// The partition.
    pub partition: Partition,
    /// The offset, if it is known.
    pub offset: Option<i64>,
    /// The record.
    pub value: Value,
    /// The record before it, where an order is wrong.
    pub before: Option<Value>,
    /// The number of anomalies of this kind.
    pub count: usize,
}

impl Finding {
    /// Where records were skipped: the first of them, if an operation that succeeded shows it. O(n).
    #[must_use]
    pub fn skipped(&self, log: &Log) -> Option<Value> {
        let skips =
            matches!(self.anomaly, Anomaly::PollSkip | Anomaly::InternalPollSkip | Anomaly::GroupSkip);
        let records = |outcomes: &'static [Outcome]| {
            let operations = (0..log.len()).map(|number| log.operation(number));
            let records = operations
                .filter(|one| outcomes.contains(&one.outcome))
                .flat_map(|one| one.sent.iter().chain(one.polled));
            records.filter(|record| record.partition == self.partition && record.offset.is_some())
        };
        let place = |value| {
            records(&[Outcome::Ok, Outcome::Info])
                .filter(|record| record.value == value)
                .map(|record| record.offset)
                .min()
        };
        let (from, to) = (place(self.before.filter(|_| skips)?)?, place(self.value)?);
        let between = records(&[Outcome::Ok]).filter(|record| from < record.offset && record.offset < to);
        between.min_by_key(|record| record.offset).map(|record| record.value)
    }

    /// Whether the first operation ended before the last one began.
    fn is_early(&self, log: &Log) -> bool {
        let (Some(&first), Some(&last)) = (self.operations.first(), self.operations.last()) else {
            return false;
        };
        let first = log.operation(first);
        first.start < first.end && first.end < log.operation(last).start
    }

    /// One sentence, without its full stop.
    #[must_use]
    pub fn sentence(&self, log: &Log) -> String {
        let who = |place: usize| {
            self.operations.get(place).map_or_else(
                || "a client".into(),
                |&number| {
                    let operation = log.operation(number);
                    let what = match (operation.sent.is_empty(), operation.polled.is_empty()) {
                        _ if log.offsets.iter().any(|one| one.operation == number && one.is_commit) => {
                            "transaction"
                        }
                        (true, true) => "request",
                        (false, true) => "send",
                        (true, _) => "poll",
                        (false, false) => "transaction",
                    };
                    let failed = if operation.outcome == Outcome::Fail { " failed" } else { "" };
                    format!("P{}'s{failed} {what}", operation.process)
                },
            )
        };
        let offset = self.offset.map_or_else(String::new, |offset| format!(" at offset {offset}"));
        let record = format!(
            "record {}{offset} of partition {}",
            log.value(self.value),
            log.partition(self.partition)
        );
        let before = self.before.map_or_else(|| "another record".into(), |value| log.value(value));
        let what = match self.anomaly {
            Anomaly::LostWrite => {
                // A send without an answer counts if somebody saw another part of its transaction.
                let is_answered = |&number: &usize| log.operation(number).end > log.operation(number).start;
                let done =
                    if self.operations.iter().all(is_answered) { "was acknowledged" } else { "took effect" };
                format!(
                    "{} of {record} {done}, but nobody polled it, though later records were polled",
                    who(0)
                )
            }
            Anomaly::InconsistentOffsets => {
                format!("{} has {record}, but others got {before} at that offset", who(0))
            }
            Anomaly::TornTransaction => {
                format!("other records of {} were polled, but {record} was lost", who(0))
            }
            Anomaly::DuplicateConsumption => {
                format!("{} and {} both consumed {record}, and both committed", who(1), who(0))
            }
            Anomaly::CommitSkip => {
                format!("{} committed an offset past {record}, which its group never consumed", who(0))
            }
            Anomaly::AbortedCommit | Anomaly::LostCommit => {
                let (group, partition) = (log.value(self.value), log.partition(self.partition));
                let offset = if self.offset.is_some() { &offset } else { " without an offset" };
                let why = if self.anomaly == Anomaly::LostCommit {
                    "had committed another one before"
                } else {
                    "was the only one to commit it"
                };
                format!(
                    "{} found group {group}{offset} in partition {partition}, but {} {why}",
                    who(0),
                    who(1)
                )
            }
            Anomaly::Duplicate => format!("{record} is also at another offset"),
            Anomaly::AbortedRead => format!("{} got {record}, which {} sent", who(0), who(1)),
            Anomaly::UnwrittenRead => format!("{} got {record}, which nobody sent", who(0)),
            Anomaly::Cycle | Anomaly::RealtimeCycle => {
                let (count, last) = (self.operations.len(), who(self.operations.len().saturating_sub(1)));
                if self.is_early(log) {
                    format!("{} got {record} before {last} of it began", who(0))
                } else {
                    format!(
                        "{} got {record} from {last}, which can only come after it: {count} operations depend on one another in a circle",
                        who(0)
                    )
                }
            }
            Anomaly::PrecommittedRead => format!("{} got {record}, which it sent itself", who(0)),
            Anomaly::InternalNonmonotonicPoll | Anomaly::NonmonotonicPoll => {
                format!("{} got {record} after {before}, so it went back in the log", who(0))
            }
            Anomaly::InternalPollSkip | Anomaly::PollSkip => {
                format!(
                    "{} got {record} right after {before}, so it skipped {}",
                    who(0),
                    self.skipped(log)
                        .map_or_else(|| "the records between them".into(), |value| log.value(value))
                )
            }
            Anomaly::GroupSkip => {
                format!(
                    "{} got {record}, but nobody in its consumer group polled the record after {before}",
                    who(0)
                )
            }
            Anomaly::InternalNonmonotonicSend | Anomaly::NonmonotonicSend => {
                format!(
                    "{} of {record} came after its send of {before}, but the log has them in the other order",
                    who(0)
                )
            }
        };
        let more = match self.count {
            0 | 1 => String::new(),
            count => format!(" ({count} times)"),
        };
        format!("{}: {what}{more}", self.anomaly.name())
    }
}
