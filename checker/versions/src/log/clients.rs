//! The order in which each client sent and polled records, and what each consumer group polled as a whole. O(n log n).

use super::findings::Findings;
use super::placed::{Placed, Step};
use super::{Anomaly, Group, LogOutcome, Operation, Partition, Position};
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;
use tribunal_base::sort::Sort;

/// An entry, and the operation that sent or polled it.
type Mark = (u32, usize);

/// Where a consumer is in a partition.
struct Cursor {
    /// The last record that an acknowledged operation polled.
    certain: Mark,
    /// The last records of later operations of unknown outcome. The consumer may also go on from each of these.
    possible: Vec<u32>,
}

#[derive(Default)]
struct Client {
    polled: FxHashMap<Partition, Cursor>,
    /// The last committed send whose offset is known.
    sent: FxHashMap<Partition, Mark>,
    /// The system assigns its partitions.
    is_subscribed: bool,
}

pub(super) fn find(placed: &Placed<'_>, findings: &mut Findings) {
    let mut clients: FxHashMap<i64, Client> = FxHashMap::default();
    let mut last = FxHashMap::default();
    for number in 0..placed.log.len() {
        let operation = placed.log.operation(number);
        let client = clients.entry(operation.process).or_default();
        if operation.outcome != LogOutcome::Fail {
            client.reposition(operation.position);
        }
        client.poll(placed, (number, &operation), &mut last, findings);
        client.send(placed, number, findings);
    }
    groups(placed, findings);
}

impl Client {
    fn reposition(&mut self, position: Position<'_>) {
        match position {
            Position::Assigned(partitions) => {
                self.is_subscribed = false;
                self.polled.retain(|partition, _| partitions.contains(partition));
            }
            Position::Sought(_) | Position::Subscribed | Position::Joined(_) => {
                self.is_subscribed = !matches!(position, Position::Sought(_));
                self.polled.clear();
            }
            Position::Rebalanced(partitions) => {
                self.polled.retain(|partition, _| !partitions.contains(partition));
            }
            Position::Kept => {}
        }
    }

    /// `last` is an empty table for the last entry of each partition within the operation.
    fn poll(
        &mut self,
        placed: &Placed<'_>,
        (number, operation): (usize, &Operation<'_>),
        last: &mut FxHashMap<Partition, u32>,
        findings: &mut Findings,
    ) {
        let rebalanced =
            if let Position::Rebalanced(partitions) = operation.position { partitions } else { &[] };
        for &entry in placed.records.polled(placed.log.polls(number)) {
            let record = placed.record(entry);
            let Some(before) = last.insert(record.partition, entry) else {
                self.resume(placed, (entry, number), findings);
                continue;
            };
            let anomaly = match placed.step(before, entry) {
                _ if operation.outcome == LogOutcome::Fail || rebalanced.contains(&record.partition) => {
                    continue;
                }
                Step::Next => continue,
                Step::Back => Anomaly::InternalNonmonotonicPoll,
                Step::Over => Anomaly::InternalPollSkip,
            };
            findings.add(anomaly, &[number], record, Some(placed.record(before).value));
        }

        for (partition, entry) in last.drain() {
            match (operation.outcome, self.polled.get_mut(&partition)) {
                (LogOutcome::Ok, _) => {
                    self.polled.insert(partition, Cursor { certain: (entry, number), possible: Vec::new() });
                }
                (LogOutcome::Info, Some(cursor)) => cursor.possible.push(entry),
                // After a failure the client continues from its previous position.
                _ => {}
            }
        }
    }

    /// Checks the first record that an operation polled of a partition.
    fn resume(&self, placed: &Placed<'_>, (entry, number): Mark, findings: &mut Findings) {
        let record = placed.record(entry);
        let Some(cursor) = self.polled.get(&record.partition).filter(|_| !self.is_subscribed) else { return };
        let (before, earlier) = cursor.certain;
        let anomaly = match placed.step(before, entry) {
            Step::Next => return,
            Step::Back => Anomaly::NonmonotonicPoll,
            Step::Over => Anomaly::PollSkip,
        };
        if cursor.possible.iter().rev().all(|&before| placed.step(before, entry) != Step::Next) {
            findings.add(anomaly, &[number, earlier], record, Some(placed.record(before).value));
        }
    }

    fn send(&mut self, placed: &Placed<'_>, number: usize, findings: &mut Findings) {
        let entries = placed.log.sends(number).filter_map(|send| placed.of_send(send));
        for entry in entries.filter(|&entry| placed.place(entry).is_some()) {
            let record = placed.record(entry);
            let Some((before, earlier)) = self.sent.insert(record.partition, (entry, number)) else {
                continue;
            };
            if placed.step(before, entry) != Step::Back {
                continue;
            }
            let before = Some(placed.record(before).value);
            if earlier == number {
                findings.add(Anomaly::InternalNonmonotonicSend, &[number], record, before);
            } else {
                findings.add(Anomaly::NonmonotonicSend, &[number, earlier], record, before);
            }
        }
    }
}

/// A record that a group member polled: partition, place, operation and entry.
type Polled = (Partition, u32, usize, u32);

/// Checks each consumer group as a whole. A poll whose response was lost may have received all records of one gap. So may a poll
/// that does not say which record it received.
fn groups(placed: &Placed<'_>, findings: &mut Findings) {
    let mut members: FxHashMap<i64, Group> = FxHashMap::default();
    let mut groups: BTreeMap<Group, (Vec<Polled>, usize)> = BTreeMap::new();
    for number in 0..placed.log.len() {
        let operation = placed.log.operation(number);
        match operation.position {
            _ if operation.outcome == LogOutcome::Fail => continue,
            Position::Joined(group) => drop(members.insert(operation.process, group)),
            Position::Kept | Position::Rebalanced(_) => {}
            _ => drop(members.remove(&operation.process)),
        }
        let Some(group) = members.get(&operation.process) else { continue };

        let (polled, excused) = groups.entry(*group).or_default();
        *excused += usize::from(operation.outcome == LogOutcome::Info);
        for &entry in placed.records.polled(placed.log.polls(number)) {
            match placed.place(entry) {
                Some(place) => polled.push((placed.record(entry).partition, place, number, entry)),
                None => *excused += usize::from(!placed.records.content(entry).is_unique()),
            }
        }
    }

    for (mut polled, excused) in groups.into_values() {
        polled.sort_by_rank();
        let skips = polled.windows(2).filter(|two| two[0].0 == two[1].0 && two[0].1 + 1 < two[1].1);
        for two in skips.skip(excused) {
            let before = Some(placed.record(two[0].3).value);
            findings.add(Anomaly::GroupSkip, &[two[1].2, two[0].2], placed.record(two[1].3), before);
        }
    }
}
