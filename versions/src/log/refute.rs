//! Verifies an anomaly from the operations that the caller names. Each definition is applied literally to the whole log. Shares
//! no code with the checker.
//!
//! O(n) for n records that were sent and polled, for each record of the named operations.

use super::{Group, Log, Operation, Outcome, Position, Record};
use rustc_hash::FxHashSet;

/// All operations that took part, and the facts that are known about them.
struct Whole<'l> {
    operations: Vec<Operation<'l>>,
}

impl<'l> Whole<'l> {
    fn sends(&self) -> impl Iterator<Item = (&Operation<'l>, &'l Record)> {
        self.operations
            .iter()
            .flat_map(|operation| operation.sent.iter().map(move |record| (operation, record)))
    }

    /// The polled records, except those of failed transactions.
    fn polls(&self) -> impl Iterator<Item = (&Operation<'l>, &'l Record)> {
        let took_part = self.operations.iter().filter(|operation| operation.outcome != Outcome::Fail);
        took_part.flat_map(|operation| operation.polled.iter().map(move |record| (operation, record)))
    }

    fn is_polled(&self, record: &Record) -> bool {
        self.polls().any(|(_, polled)| is_same(polled, record))
    }

    /// The records that are certainly in the log, with their offsets.
    fn committed(&self) -> impl Iterator<Item = &'l Record> {
        let sent = self.sends().filter(|(by, record)| by.outcome == Outcome::Ok || self.is_polled(record));
        // The records that a consumer receives are real, whatever the outcome of its transaction.
        let polled = self.operations.iter().flat_map(|operation| operation.polled);
        sent.map(|(_, record)| record).chain(polled)
    }

    fn between(&self, first: &Record, last: &Record) -> impl Iterator<Item = &'l Record> {
        self.committed().filter(|record| {
            record.partition == first.partition && record.offset > first.offset && record.offset < last.offset
        })
    }

    /// Whether a record has more offsets than sends, or its offset has two records.
    fn clashes(&self, record: &Record) -> bool {
        let known = |other: &&Record| other.offset.is_some() && other.partition == record.partition;
        let known = || self.committed().filter(known);
        let is_taken = known().any(|other| other.offset == record.offset && other.value != record.value);
        let mut offsets: Vec<_> =
            known().filter(|other| other.value == record.value).map(|other| other.offset).collect();
        offsets.sort_unstable();
        offsets.dedup();
        let sent =
            self.sends().filter(|(by, sent)| by.outcome != Outcome::Fail && is_same(sent, record)).count();
        record.offset.is_some() && (is_taken || offsets.len() > sent.max(1))
    }

    /// The anomaly, if any, when one record follows another.
    fn step(&self, first: &Record, last: &Record) -> Option<&'static str> {
        let known = first.offset.is_some() && last.offset.is_some() && first.partition == last.partition;
        match known {
            true if last.offset <= first.offset => {
                Some("records were polled in another order than that of the log")
            }
            true if self.between(first, last).next().is_some() => Some("records were skipped"),
            _ => None,
        }
    }

    fn polled(&self, by: &Operation<'_>, record: &Record) -> Option<&'static str> {
        let senders = || self.sends().filter(|(_, sent)| is_same(sent, record));
        if senders().all(|(sender, _)| sender.outcome == Outcome::Fail) {
            return Some("a record was polled that nobody sent, or whose transaction failed");
        }
        if by.sent.iter().any(|sent| is_same(sent, record)) {
            return Some("a transaction polled what it sent");
        }
        self.clashes(record).then_some("a record has two offsets, or an offset two records")
    }

    fn sent(&self, by: &Operation<'_>, record: &Record) -> Option<&'static str> {
        let later = |(_, polled): (&Operation<'_>, &Record)| {
            polled.partition == record.partition && record.offset.is_some() && polled.offset > record.offset
        };
        let is_lost = by.outcome == Outcome::Ok && !self.is_polled(record) && self.polls().any(later);
        match is_lost {
            true => Some("an acknowledged record was never polled, though later ones were"),
            false => self.clashes(record).then_some("a record has two offsets, or an offset two records"),
        }
    }

    fn in_circle(&self, named: &[&Operation<'l>]) -> bool {
        let reads = |reader: &Operation<'_>, sender: &Operation<'_>| {
            reader.polled.iter().any(|record| sender.sent.iter().any(|sent| is_same(sent, record)))
        };
        let is_after = |later: &Operation<'_>, earlier: &Operation<'_>| {
            earlier.outcome == Outcome::Ok && earlier.end > earlier.start && earlier.end < later.start
        };
        let last = named.len().wrapping_sub(1);
        named.len() > 1
            && reads(named[0], named[last])
            && named.windows(2).all(|two| reads(two[1], two[0]) || is_after(two[1], two[0]))
    }

    /// Whether a member of a consumer group polled it.
    fn is_polled_by(&self, group: Group, record: &Record) -> bool {
        let joined = |process: i64| {
            let own = |operation: &&Operation<'_>| operation.process == process;
            self.operations.iter().filter(own).any(|operation| operation.position == Position::Joined(group))
        };
        self.polls().any(|(by, polled)| is_same(polled, record) && joined(by.process))
    }
}

fn is_same(a: &Record, b: &Record) -> bool {
    (a.partition, a.value) == (b.partition, b.value)
}

/// The pairs of records in a list that follow one another in their partition.
fn neighbours(records: &[Record]) -> impl Iterator<Item = (&Record, &Record)> {
    (0..records.len()).filter_map(|place| {
        let before =
            records[..place].iter().rev().find(|record| record.partition == records[place].partition);
        Some((before?, &records[place]))
    })
}

/// The anomaly in the offsets that the first operation committed or fetched. The second operation may be needed to show it.
pub(super) fn of_offsets(log: &Log, first: usize, second: usize) -> Option<&'static str> {
    let all = || (0..log.len()).map(|number| log.operation(number));
    let (one, other) = (log.operation(first), log.operation(second));
    let is_over =
        |a: &Operation<'_>, b: &Operation<'_>| a.outcome == Outcome::Ok && a.start < a.end && a.end < b.start;
    log.offsets.iter().filter(|own| own.operation == first && one.outcome == Outcome::Ok).find_map(|own| {
        let of_group = || log.offsets.iter().filter(|commit| commit.is_commit && commit.group == own.group);
        let commits = || of_group().filter(|commit| commit.at.partition == own.at.partition);
        let others = || commits().filter(|commit| commit.operation == second);
        let joined = all().filter(|by| by.position == Position::Joined(own.group));
        let members: FxHashSet<i64> = joined
            .chain(of_group().map(|commit| log.operation(commit.operation)))
            .map(|by| by.process)
            .collect();
        let group = || all().filter(|by| members.contains(&by.process));
        let is_below = |record: &Record, at: &Record| {
            record.partition == at.partition && record.offset.is_some() && record.offset < at.offset
        };
        let is_twice = |record: &Record| {
            is_below(record, &own.at)
                && other.polled.contains(record)
                && others().any(|commit| is_below(record, &commit.at))
        };
        if own.is_commit && first != second && other.outcome == Outcome::Ok && one.polled.iter().any(is_twice)
        {
            return Some("two transactions consumed one record");
        }
        if group().any(|by| by.outcome == Outcome::Info && by.polled.is_empty()) {
            return None;
        }
        if own.is_commit {
            let from =
                group().flat_map(|by| by.polled).filter(|record| is_below(record, &own.at)).min()?.offset;
            let consumed: FxHashSet<_> = group()
                .filter(|by| by.outcome != Outcome::Fail)
                .flat_map(|by| by.polled)
                .map(|record| (record.partition, record.value))
                .collect();
            let mut sent = all().filter(|by| by.outcome == Outcome::Ok).flat_map(|by| by.sent);
            let is_skipped = |record: &Record| {
                record.offset >= from
                    && is_below(record, &own.at)
                    && !consumed.contains(&(record.partition, record.value))
            };
            return sent
                .any(is_skipped)
                .then_some("an offset was committed behind a record that nobody consumed");
        }
        let mut sources = commits()
            .filter(|commit| commit.at == own.at)
            .map(|commit| log.operation(commit.operation))
            .filter(|by| by.outcome != Outcome::Fail);
        let is_wrong = match others().any(|commit| commit.at == own.at) {
            true => {
                sources.next().is_none()
                    && other
                        .polled
                        .iter()
                        .any(|record| record.partition == own.at.partition && record.offset < own.at.offset)
            }
            false => {
                others().next().is_some()
                    && is_over(&other, &one)
                    && sources.all(|source| is_over(&source, &other))
            }
        };
        is_wrong.then_some("an offset was told whose commit had failed, or had been replaced")
    })
}

/// Why the named operations show an anomaly.
///
/// # Errors
/// If they do not.
pub fn refute(log: &Log, named: &[usize]) -> Result<String, String> {
    if let Some((&first, &second)) = named.first().zip(named.last()).filter(|(a, b)| **a.max(b) < log.len())
        && let Some(why) = of_offsets(log, first, second)
    {
        return Ok(why.into());
    }
    let whole = Whole { operations: (0..log.len()).map(|op| log.operation(op)).collect() };
    let named: Vec<&Operation<'_>> = named.iter().filter_map(|&op| whole.operations.get(op)).collect();
    let found = |why: &str| Ok(why.to_owned());
    if whole.in_circle(&named) {
        return found("each polled what the one before sent, or began after it, in a circle");
    }
    for (place, operation) in named.iter().enumerate() {
        if operation.outcome == Outcome::Fail {
            if operation.polled.iter().any(|record| whole.clashes(record)) {
                return found("a record has two offsets, or an offset two records");
            }
        } else {
            let alone = operation.polled.iter().find_map(|record| whole.polled(operation, record));
            let steps = || neighbours(operation.polled).find_map(|(first, last)| whole.step(first, last));
            if let Some(why) = alone.or_else(steps) {
                return found(why);
            }
        }
        if let Some(why) = operation.sent.iter().find_map(|record| whole.sent(operation, record)) {
            return found(why);
        }
        if neighbours(operation.sent)
            .any(|(first, last)| last.offset.is_some() && last.offset <= first.offset)
        {
            return found("records stand in another order than they were sent");
        }
        // The later operation is named first.
        let Some(earlier) = named.get(place + 1) else { continue };
        for record in operation.polled {
            let before = earlier.polled.iter().rev().find(|other| other.partition == record.partition);
            let Some(before) = before else { continue };
            let why = whole.step(before, record).filter(|_| earlier.process == operation.process);
            if let Some(why) = why {
                return found(why);
            }
            let joined = |other: &&Operation<'_>| other.process == operation.process;
            let mut groups =
                whole.operations.iter().filter(joined).filter_map(|other| match other.position {
                    Position::Joined(group) => Some(group),
                    _ => None,
                });
            if groups
                .any(|group| whole.between(before, record).any(|other| !whole.is_polled_by(group, other)))
            {
                return found("a consumer group skipped a record");
            }
        }
        let sends = operation.sent.first().zip(earlier.sent.last());
        if sends.is_some_and(|(last, first)| {
            last.partition == first.partition && last.offset.is_some() && last.offset <= first.offset
        }) {
            return found("records stand in another order than their client sent them");
        }
    }
    Err("the named operations show none of the anomalies".into())
}
