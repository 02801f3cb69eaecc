//! Who sent and who polled each record of a log.

use crate::log::{Anomaly, Log, LogOutcome, Operation, Partition, Record, Value};
use rustc_hash::{FxHashMap, FxHashSet};

/// What is recorded about one value in one partition.
#[derive(Default)]
struct Content {
    /// The sends that did not fail, each with the offset that it reports.
    sends: Vec<(usize, Option<i64>)>,
    has_failed_send: bool,
    /// The offsets that sends which did not fail, and polls, report.
    offsets: FxHashSet<i64>,
}

impl Content {
    /// How many of its offsets no send is left for. A send that reports an offset is left for no other, and the first copy of a
    /// value that nobody sent is no duplicate.
    fn surplus(&self) -> usize {
        let reported: FxHashSet<i64> = self.sends.iter().filter_map(|send| send.1).collect();
        let unplaced = self.sends.iter().filter(|send| send.1.is_none()).count();
        self.offsets.len().saturating_sub((reported.len() + unplaced).max(1))
    }
}

pub(super) struct Records<'a> {
    pub log: &'a Log,
    contents: FxHashMap<(Partition, Value), Content>,
    /// What operations that did not fail have polled, [placed](Self::placed).
    polled: FxHashSet<Record>,
    /// The greatest offset among them.
    furthest: FxHashMap<Partition, Option<i64>>,
}

impl<'a> Records<'a> {
    pub(super) fn of(log: &'a Log) -> Self {
        let mut contents: FxHashMap<_, Content> = FxHashMap::default();
        for (op, one) in (0..log.len()).map(|op| (op, log.operation(op))) {
            for record in one.sent {
                let content = contents.entry((record.partition, record.value)).or_default();
                if one.outcome == LogOutcome::Fail {
                    content.has_failed_send = true;
                } else {
                    content.sends.push((op, record.offset));
                    content.offsets.extend(record.offset);
                }
            }
            for record in one.polled {
                contents.entry((record.partition, record.value)).or_default().offsets.extend(record.offset);
            }
        }

        let mut records =
            Self { log, contents, polled: FxHashSet::default(), furthest: FxHashMap::default() };
        records.polled =
            records.effective().flat_map(|one| one.polled).map(|&one| records.placed(one)).collect();
        for record in &records.polled {
            let furthest = records.furthest.entry(record.partition).or_default();
            *furthest = record.offset.max(*furthest);
        }
        records
    }

    /// The operations that did not fail.
    fn effective(&self) -> impl Iterator<Item = Operation<'a>> + use<'a> {
        let log = self.log;
        (0..log.len()).map(|op| log.operation(op)).filter(|one| one.outcome != LogOutcome::Fail)
    }

    fn content(&self, record: Record) -> Option<&Content> {
        self.contents.get(&(record.partition, record.value))
    }

    /// The record with its offset, if it lacks one and its value tells which record it is.
    pub(super) fn placed(&self, record: Record) -> Record {
        let is_unique = |content: &&Content| content.offsets.len() == 1 && content.sends.len() <= 1;
        let only = || self.content(record).filter(is_unique)?.offsets.iter().next().copied();
        Record { offset: record.offset.or_else(only), ..record }
    }

    /// Whether an operation that did not fail sent the record.
    pub(super) fn sent(&self, op: usize, record: Record) -> bool {
        let one = self.log.operation(op);
        one.outcome != LogOutcome::Fail && one.sent.iter().any(|&sent| self.placed(sent) == record)
    }

    /// Whether an operation polled the record.
    pub(super) fn polled(&self, op: usize, record: Record) -> bool {
        self.log.operation(op).polled.iter().any(|&polled| self.placed(polled) == record)
    }

    /// Whether any poll that did not fail has returned the record.
    pub(super) fn is_polled(&self, record: Record) -> bool {
        self.polled.contains(&self.placed(record))
    }

    /// The operations that may have written a record, once for each send.
    pub(super) fn senders(&self, record: Record) -> impl Iterator<Item = usize> {
        let fits =
            move |offset: Option<i64>| offset.zip(record.offset).is_none_or(|(own, asked)| own == asked);
        let sends = self.content(record).into_iter().flat_map(|content| &content.sends);
        sends.filter(move |send| fits(send.1)).map(|send| send.0)
    }

    /// Whether only this operation can have written a record. A send that reports the offset goes before those that report none.
    pub(super) fn is_from(&self, record: Record, op: usize) -> bool {
        let reports = |send: &(usize, Option<i64>)| record.offset.is_some() && *send == (op, record.offset);
        self.content(record).is_some_and(|content| content.sends.iter().any(reports))
            || self.senders(record).next().is_some() && self.senders(record).all(|sender| sender == op)
    }

    /// Whether no poll can have returned a record, and some poll returned a later one.
    pub(super) fn is_lost(&self, record: Record) -> bool {
        record.offset.is_some()
            && !self.polled.contains(&record)
            && !self.polled.contains(&Record { offset: None, ..record })
            && self.furthest.get(&record.partition).is_some_and(|&furthest| furthest > record.offset)
    }

    /// Whether nobody even tried to send its value.
    pub(super) fn is_unwritten(&self, record: Record) -> bool {
        self.content(record).is_none_or(|content| content.sends.is_empty() && !content.has_failed_send)
    }

    /// Whether its value is at another offset too, and the sends are too few for all of them.
    pub(super) fn is_surplus(&self, record: Record) -> bool {
        self.content(record).is_some_and(|content| content.surplus() > 0)
    }

    /// The first record after another one that was acknowledged or polled.
    pub(super) fn next(&self, record: Record) -> Option<Record> {
        let all = (0..self.log.len()).map(|op| self.log.operation(op));
        let known = all
            .flat_map(|one| one.sent.iter().filter(move |_| one.outcome == LogOutcome::Ok).chain(one.polled));
        known.filter(|one| one.partition == record.partition && one.offset > record.offset).min().copied()
    }

    /// The number of anomalies of a kind, for the kinds that are counted here.
    pub(super) fn count(&self, anomaly: Anomaly) -> Option<usize> {
        let sent = self.effective().filter(|one| one.outcome == LogOutcome::Ok).flat_map(|one| one.sent);
        let polled = self.effective().flat_map(|one| one.polled);
        let is_aborted = |record: Record| {
            self.content(record).is_some_and(|content| content.has_failed_send)
                && self.senders(record).next().is_none()
        };

        match anomaly {
            Anomaly::LostWrite => Some(sent.filter(|&&one| self.is_lost(self.placed(one))).count()),
            Anomaly::UnwrittenRead => Some(polled.filter(|&&one| self.is_unwritten(one)).count()),
            Anomaly::AbortedRead => Some(polled.filter(|&&one| is_aborted(one)).count()),
            Anomaly::Duplicate => Some(self.contents.values().map(Content::surplus).sum()),
            _ => None,
        }
    }
}
