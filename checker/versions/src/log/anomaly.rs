//! The anomalies of a log, with the names that Jepsen gave them.

use super::{Log, LogOutcome, Partition, Record, Value};

/// A kind of anomaly. The most serious comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Anomaly {
    /// A record was acknowledged, later ones were polled, and nobody ever polled it.
    LostWrite,
    /// Two clients received different records at one offset, or two sends were given the same offset.
    InconsistentOffsets,
    /// A value is at more offsets than it has sends.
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
    /// Several sends without an offset have the value of a polled record, but each way to match sends and records has an anomaly.
    UnexplainedRead,
}

impl Anomaly {
    /// All kinds.
    pub const ALL: [Self; 21] = [
        Self::LostWrite,
        Self::InconsistentOffsets,
        Self::Duplicate,
        Self::AbortedRead,
        Self::UnwrittenRead,
        Self::Cycle,
        Self::RealtimeCycle,
        Self::PrecommittedRead,
        Self::InternalNonmonotonicPoll,
        Self::InternalPollSkip,
        Self::NonmonotonicPoll,
        Self::PollSkip,
        Self::GroupSkip,
        Self::InternalNonmonotonicSend,
        Self::NonmonotonicSend,
        Self::TornTransaction,
        Self::DuplicateConsumption,
        Self::CommitSkip,
        Self::AbortedCommit,
        Self::LostCommit,
        Self::UnexplainedRead,
    ];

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
            Self::UnexplainedRead => "unexplained-read",
        }
    }
}

/// The first occurrence of an anomaly.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct FirstAnomaly {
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

impl FirstAnomaly {
    /// Where records were skipped: the first of them, if an operation that succeeded shows it. O(n).
    #[must_use]
    pub fn skipped(&self, log: &Log) -> Option<Value> {
        self.skipped_record(log).map(|record| record.value)
    }

    /// Like [`skipped`](Self::skipped), with the offset.
    #[must_use]
    pub fn skipped_record(&self, log: &Log) -> Option<Record> {
        let skips =
            matches!(self.anomaly, Anomaly::PollSkip | Anomaly::InternalPollSkip | Anomaly::GroupSkip);
        let from = self.record_before(log).filter(|_| skips)?.offset?;
        let between = self
            .records(log, &[LogOutcome::Ok])
            .filter(|one| Some(from) < one.offset && one.offset < self.offset);
        between.min_by_key(|record| record.offset)
    }

    /// The record that has the value [`before`](Self::before). O(n).
    #[must_use]
    pub fn record_before(&self, log: &Log) -> Option<Record> {
        let before = Record { partition: self.partition, offset: self.offset, value: self.before? };
        if self.anomaly == Anomaly::InconsistentOffsets {
            return Some(before);
        }

        let is_send = matches!(self.anomaly, Anomaly::NonmonotonicSend | Anomaly::InternalNonmonotonicSend);
        let is_back =
            is_send || matches!(self.anomaly, Anomaly::NonmonotonicPoll | Anomaly::InternalNonmonotonicPoll);
        let operation = log.operation(*self.operations.last()?);
        let records = if is_send { operation.sent } else { operation.polled };
        let own: Vec<&Record> = records.iter().filter(|one| one.partition == self.partition).collect();
        let fits = |one: &&Record| one.value == before.value && (one.offset >= self.offset) == is_back;
        let named = if self.operations.len() == 1 {
            own.windows(2).find(|two| two[1].offset == self.offset && fits(&two[0])).map(|two| two[0])
        } else {
            own.into_iter().rfind(fits)
        };

        // An operation without offsets has unique values.
        let elsewhere =
            || self.records(log, &[LogOutcome::Ok, LogOutcome::Info]).find(|one| one.value == before.value);
        let offset = named.and_then(|one| one.offset).or_else(|| elsewhere()?.offset);
        Some(Record { offset, ..before })
    }

    /// The records of the partition that operations with these outcomes sent or polled, if they have an offset.
    fn records(&self, log: &Log, outcomes: &[LogOutcome]) -> impl Iterator<Item = Record> {
        let operations = (0..log.len()).map(|number| log.operation(number));
        let operations = operations.filter(|one| outcomes.contains(&one.outcome));
        let records = operations.flat_map(|one| one.sent.iter().chain(one.polled)).copied();
        records.filter(|record| record.partition == self.partition && record.offset.is_some())
    }

    /// Another record of the partition: its value, and its offset if the value stands at several.
    fn other(&self, log: &Log, record: Record) -> String {
        let mut all = self.records(log, &[LogOutcome::Ok, LogOutcome::Info]);
        let is_repeated = all.any(|one| one.value == record.value && one.offset != record.offset);
        match record.offset.filter(|_| is_repeated && self.anomaly != Anomaly::InconsistentOffsets) {
            Some(offset) => format!("{} at offset {offset}", log.value(record.value)),
            None => log.value(record.value),
        }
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
                    let failed = if operation.outcome == LogOutcome::Fail { " failed" } else { "" };
                    format!("{}'s{failed} {what}", log.values.client_name(operation.process))
                },
            )
        };
        let offset = self.offset.map_or_else(String::new, |offset| format!(" at offset {offset}"));
        let record = format!(
            "record {}{offset} of partition {}",
            log.value(self.value),
            log.partition(self.partition)
        );
        let before =
            self.record_before(log).map_or_else(|| "another record".into(), |one| self.other(log, one));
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
            Anomaly::InconsistentOffsets if self.before == Some(self.value) => {
                format!("{} and {} were two sends, but both have {record}", who(1), who(0))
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
            Anomaly::Duplicate => {
                let operations = (0..log.len()).map(|number| log.operation(number));
                let sends = operations.filter(|one| one.outcome != LogOutcome::Fail).flat_map(|one| one.sent);
                match sends.filter(|one| (one.partition, one.value) == (self.partition, self.value)).count() {
                    0 | 1 => format!("{record} is also at another offset"),
                    sends => format!(
                        "{record} is a copy too many: the {sends} sends of that value have other offsets"
                    ),
                }
            }
            Anomaly::AbortedRead => format!("{} got {record}, which {} sent", who(0), who(1)),
            Anomaly::UnwrittenRead => format!("{} got {record}, which nobody sent", who(0)),
            Anomaly::UnexplainedRead => format!(
                "{} got {record}, but each send of that value without an offset is needed for another record, began too late, or would cause another anomaly",
                who(0)
            ),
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
                    self.skipped_record(log)
                        .map_or_else(|| "the records between them".into(), |one| self.other(log, one))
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
