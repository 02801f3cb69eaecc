//! Finds anomalies. All of them follow from the order of the offsets. O(n log n) for n records that were sent and polled.
//!
//! A record is committed if it was polled or its send was acknowledged. A record's place is its rank among the offsets of its
//! partition that hold a committed record. The places of neighbouring records differ by one, whatever was between their offsets.

use super::{
    Anomaly, Finding, Group, Log, Operation, Outcome, Partition, Position, Record, Value, commits, cycles,
};
use rustc_hash::{FxHashMap, FxHashSet};
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// A record without its offset.
type Item = (Partition, Value);

/// What is known of one record.
#[derive(Clone, Copy, Default)]
struct Facts {
    /// Its place, if it is committed.
    place: Option<u32>,
    /// The most significant outcome of its sends, and that operation.
    send: Option<(Outcome, u32)>,
    /// How often it may have been sent, and how many places it has.
    sent: u32,
    stands: u32,
    is_polled: bool,
}

/// The known facts about all records.
#[derive(Default)]
struct Known {
    /// The facts are in the order of the log, so that neighbouring operations find theirs in the processor's cache.
    numbers: FxHashMap<Item, u32>,
    facts: Vec<Facts>,
    /// The greatest place that was polled of each partition.
    last: FxHashMap<Partition, u32>,
}

impl Known {
    fn number(&mut self, record: &Record) -> usize {
        let number = *self.numbers.entry(item(record)).or_insert(short(self.facts.len())) as usize;
        self.facts.resize(self.facts.len().max(number + 1), Facts::default());
        number
    }

    fn of(&self, item: Item) -> Facts {
        self.numbers.get(&item).map(|&number| self.facts[number as usize]).unwrap_or_default()
    }

    /// How a record stands to the last one that was polled of its partition; `None` if it has no place.
    fn beside_last(&self, partition: Partition, facts: Facts) -> Option<Ordering> {
        Some(Some(facts.place?).cmp(&self.last.get(&partition).copied()))
    }
}

fn short(number: usize) -> u32 {
    u32::try_from(number).expect("a log has fewer than 2^32 records")
}

/// Collects findings: the first of each kind, and how many there are.
#[derive(Default)]
struct Findings(BTreeMap<Anomaly, Finding>);

impl Findings {
    fn add(&mut self, anomaly: Anomaly, operations: &[usize], record: Record, before: Option<Value>) {
        let new = || Finding {
            anomaly,
            operations: operations.to_vec(),
            partition: record.partition,
            offset: record.offset,
            value: record.value,
            before,
            count: 0,
        };
        self.0.entry(anomaly).or_insert_with(new).count += 1;
    }
}

/// The anomalies of a log, each kind once, the most serious first. Empty if the log is correct.
#[must_use]
pub fn judge(log: &Log) -> Vec<Finding> {
    survey(log).0
}

/// The results of [`judge`] and [`unseen`], from one pass over the offsets.
#[must_use]
pub fn survey(log: &Log) -> (Vec<Finding>, usize) {
    let mut findings = Findings::default();
    let (known, mut unseen) = (offsets(log, &mut findings), 0);
    for number in 0..log.len() {
        let operation = log.operation(number);
        reads(&known, number, &operation, &mut findings);
        if operation.outcome != Outcome::Ok {
            continue;
        }
        let is_seen =
            operation.sent.len() > 1 && operation.sent.iter().any(|sent| known.of(item(sent)).is_polled);
        for &record in operation.sent {
            let facts = known.of(item(&record));
            let stands = known.beside_last(record.partition, facts);
            unseen += usize::from(stands == Some(Ordering::Greater));
            if stands == Some(Ordering::Less) && !facts.is_polled {
                findings.add(Anomaly::LostWrite, &[number], record, None);
                if is_seen {
                    findings.add(Anomaly::TornTransaction, &[number], record, None);
                }
            }
        }
    }
    consumers(log, &known, &mut findings);
    groups(log, &known, &mut findings);
    commits::find(log, &mut |anomaly, operations, record| findings.add(anomaly, operations, record, None));
    let sender = |record: &Record| known.of(item(record)).send.map(|(_, sender)| sender as usize);
    if let Some(cycle) = cycles::find(log, sender) {
        let anomaly = if cycle.times { Anomaly::RealtimeCycle } else { Anomaly::Cycle };
        findings.add(anomaly, &cycle.operations, cycle.record, None);
    }
    (findings.0.into_values().collect(), unseen)
}

/// The number of acknowledged records that come after the last polled record of their partition. It is unknown whether consumers
/// would have received them.
#[must_use]
pub fn unseen(log: &Log) -> usize {
    survey(log).1
}

fn item(record: &Record) -> Item {
    (record.partition, record.value)
}

/// Puts the committed records into their order.
fn offsets(log: &Log, findings: &mut Findings) -> Known {
    let mut known = Known::default();
    // (partition, offset, value, operation, number of the record).
    let mut all: Vec<(Partition, i64, Value, u32, u32)> =
        Vec::with_capacity(log.sent.len() + log.polled.len());
    let mut perhaps = Vec::new();
    known.numbers.reserve(log.sent.len());
    for number in 0..log.len() {
        let operation = log.operation(number);
        for record in operation.sent {
            let rank = |outcome| match outcome {
                Outcome::Ok => 2,
                Outcome::Info => 1,
                Outcome::Fail => 0,
            };
            let own = known.number(record);
            let facts = &mut known.facts[own];
            facts.sent += u32::from(operation.outcome != Outcome::Fail);
            if facts.send.is_none_or(|send| rank(operation.outcome) > rank(send.0)) {
                facts.send = Some((operation.outcome, short(number)));
            }
            if let Some(offset) = record.offset {
                let place = (record.partition, offset, record.value, short(number), short(own));
                match operation.outcome {
                    Outcome::Ok => all.push(place),
                    Outcome::Info => perhaps.push(place),
                    Outcome::Fail => {}
                }
            }
        }
        // The records that a consumer receives are real, whatever the outcome of its transaction.
        for record in operation.polled {
            let own = known.number(record);
            known.facts[own].is_polled |= operation.outcome != Outcome::Fail;
            if let Some(offset) = record.offset {
                all.push((record.partition, offset, record.value, short(number), short(own)));
            }
        }
    }
    // A record of unknown outcome is committed if somebody polled it.
    all.extend(perhaps.into_iter().filter(|place| known.facts[place.4 as usize].is_polled));
    all.sort_unstable();
    let mut place = 0;
    for (i, &(partition, offset, value, number, own)) in all.iter().enumerate() {
        let (number, facts) = (number as usize, &mut known.facts[own as usize]);
        let before = i.checked_sub(1).map(|before| all[before]).filter(|before| before.0 == partition);
        let record = Record { partition, offset: Some(offset), value };
        match before {
            None => place = 0,
            Some(before) if before.1 != offset => place += 1,
            Some(before) if before.2 != value => {
                // If a poll contradicts a send, people look for the fault in the poll.
                let mut two = [(number, value), (before.3 as usize, before.2)];
                two.sort_by_key(|&(number, value)| {
                    log.operation(number).sent.contains(&Record { value, ..record })
                });
                let [(wrong, value), (other, theirs)] = two;
                findings.add(
                    Anomaly::InconsistentOffsets,
                    &[wrong, other],
                    Record { value, ..record },
                    Some(theirs),
                );
            }
            Some(_) => {}
        }
        // If a record was sent several times, it is unknown which copy was meant.
        facts.place = facts.place.or(Some(place)).filter(|_| facts.sent < 2);
        if before.is_none_or(|before| (before.1, before.2) != (offset, value)) {
            facts.stands += 1;
            if facts.stands > facts.sent.max(1) {
                findings.add(Anomaly::Duplicate, &[number], record, None);
            }
        }
        // A poll of the first copy of a record says nothing about a later copy.
        let is_polled_here = || {
            let operation = log.operation(number);
            operation.outcome != Outcome::Fail && operation.polled.contains(&record)
        };
        if facts.is_polled && (facts.stands == 1 || is_polled_here()) {
            known.last.insert(partition, place);
        }
    }
    known
}

/// Checks the polls and sends within one operation.
fn reads(known: &Known, number: usize, operation: &Operation<'_>, findings: &mut Findings) {
    let rebalanced = match operation.position {
        Position::Rebalanced(partitions) => partitions,
        _ => &[],
    };
    if operation.outcome != Outcome::Fail {
        for &record in operation.polled {
            match known.of(item(&record)).send {
                None => findings.add(Anomaly::UnwrittenRead, &[number], record, None),
                Some((Outcome::Fail, writer)) => {
                    findings.add(Anomaly::AbortedRead, &[number, writer as usize], record, None);
                }
                Some(_) if operation.sent.iter().any(|sent| item(sent) == item(&record)) => {
                    findings.add(Anomaly::PrecommittedRead, &[number], record, None);
                }
                Some(_) => {}
            }
        }
        let mut last: FxHashMap<Partition, Value> = FxHashMap::default();
        for &record in operation
            .polled
            .iter()
            .filter(|record| operation.polled.len() > 1 && !rebalanced.contains(&record.partition))
        {
            if let Some(before) = last.insert(record.partition, record.value) {
                match known.step(record.partition, before, record.value) {
                    Step::Next => {}
                    Step::Back => {
                        findings.add(Anomaly::InternalNonmonotonicPoll, &[number], record, Some(before));
                    }
                    Step::Over => findings.add(Anomaly::InternalPollSkip, &[number], record, Some(before)),
                }
            }
        }
    }
    let mut last: FxHashMap<Partition, Value> = FxHashMap::default();
    for &record in operation.sent.iter().filter(|_| operation.sent.len() > 1) {
        if let Some(before) = last.insert(record.partition, record.value)
            && known.step(record.partition, before, record.value) == Step::Back
        {
            findings.add(Anomaly::InternalNonmonotonicSend, &[number], record, Some(before));
        }
    }
}

/// The step from one record to another record of its partition.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    /// To the next record, or unknown.
    Next,
    /// To the same record, or an earlier one.
    Back,
    /// Skips other records.
    Over,
}

impl Known {
    fn step(&self, partition: Partition, from: Value, to: Value) -> Step {
        let place = |value| self.of((partition, value)).place;
        match (place(from), place(to)) {
            (Some(from), Some(to)) if to <= from => Step::Back,
            (Some(from), Some(to)) if to > from + 1 => Step::Over,
            _ => Step::Next,
        }
    }
}

/// The position of a client. For each partition, the last records that it polled and sent, with their operations.
#[derive(Default)]
struct Client {
    polled: FxHashMap<Partition, (Value, usize)>,
    sent: FxHashMap<Partition, (Value, usize)>,
    /// The system assigns its partitions.
    subscribed: bool,
}

/// Checks the consecutive operations of each client.
fn consumers(log: &Log, known: &Known, findings: &mut Findings) {
    let mut seen: FxHashSet<Partition> = FxHashSet::default();
    let mut clients: FxHashMap<i64, Client> = FxHashMap::default();
    for number in 0..log.len() {
        let operation = log.operation(number);
        let client = clients.entry(operation.process).or_default();
        let failed = operation.outcome == Outcome::Fail;
        match operation.position {
            _ if failed => {}
            Position::Assigned(partitions) => {
                client.subscribed = false;
                client.polled.retain(|partition, _| partitions.contains(partition));
            }
            Position::Sought(_) => {
                client.subscribed = false;
                client.polled.clear();
            }
            Position::Subscribed | Position::Joined(_) => {
                client.subscribed = true;
                client.polled.clear();
            }
            Position::Rebalanced(partitions) => {
                client.polled.retain(|partition, _| !partitions.contains(partition));
            }
            Position::Kept => {}
        }
        seen.clear();
        for &record in
            operation.polled.iter().filter(|record| !client.subscribed && seen.insert(record.partition))
        {
            let Some(&(before, earlier)) = client.polled.get(&record.partition) else { continue };
            match known.step(record.partition, before, record.value) {
                Step::Next => {}
                Step::Back => {
                    findings.add(Anomaly::NonmonotonicPoll, &[number, earlier], record, Some(before));
                }
                Step::Over => findings.add(Anomaly::PollSkip, &[number, earlier], record, Some(before)),
            }
        }
        // The client continues from its previous position.
        if failed {
            continue;
        }
        seen.clear();
        for &record in operation.sent.iter().filter(|record| seen.insert(record.partition)) {
            if let Some(&(before, earlier)) = client.sent.get(&record.partition)
                && known.step(record.partition, before, record.value) == Step::Back
            {
                findings.add(Anomaly::NonmonotonicSend, &[number, earlier], record, Some(before));
            }
        }
        if operation.outcome == Outcome::Ok {
            client
                .polled
                .extend(operation.polled.iter().map(|record| (record.partition, (record.value, number))));
        }
        client.sent.extend(operation.sent.iter().map(|record| (record.partition, (record.value, number))));
    }
}

/// A record that a group member polled: partition, place, operation and record.
type Polled = (Partition, u32, usize, Record);

/// Checks each consumer group as a whole. A poll whose answer was lost may have received all records of one gap.
fn groups(log: &Log, known: &Known, findings: &mut Findings) {
    let mut members: FxHashMap<i64, Group> = FxHashMap::default();
    let mut groups: BTreeMap<Group, (Vec<Polled>, usize)> = BTreeMap::new();
    for number in 0..log.len() {
        let operation = log.operation(number);
        match operation.position {
            Position::Joined(group) => drop(members.insert(operation.process, group)),
            Position::Kept | Position::Rebalanced(_) => {}
            _ => drop(members.remove(&operation.process)),
        }
        let Some(group) = members.get(&operation.process).filter(|_| operation.outcome != Outcome::Fail)
        else {
            continue;
        };
        let (polled, lost) = groups.entry(*group).or_default();
        *lost += usize::from(operation.outcome == Outcome::Info);
        for &record in operation.polled {
            polled
                .extend(known.of(item(&record)).place.map(|place| (record.partition, place, number, record)));
        }
    }
    for (mut polled, lost) in groups.into_values() {
        polled.sort_unstable();
        let skips = polled.windows(2).filter(|two| two[0].0 == two[1].0 && two[0].1 + 1 < two[1].1);
        for two in skips.skip(lost) {
            findings.add(Anomaly::GroupSkip, &[two[1].2, two[0].2], two[1].3, Some(two[0].3.value));
        }
    }
}
