//! The rules of a log, one after the other on ordered maps. O(n log n).

use crate::log::{Group, Log, LogOutcome, Operation, Partition, Position, Record, Value};
use std::collections::{BTreeMap, BTreeSet};

/// A send, as its operation and its position there.
pub(super) type Send = (usize, usize);

/// A broken rule, and the operations that take part in it.
pub(super) type Breach = (&'static str, Vec<usize>);

pub(super) fn content(record: &Record) -> (Partition, Value) {
    (record.partition, record.value)
}

/// An operation whose offsets and outcome may be filled in.
#[derive(Clone)]
pub(super) struct Step<'l> {
    pub(super) recorded: Operation<'l>,
    pub(super) outcome: LogOutcome,
    pub(super) sent: Vec<Record>,
    pub(super) polled: Vec<Record>,
}

/// A log with everything filled in that follows from unique values.
#[derive(Clone)]
pub(super) struct Plain<'l> {
    pub(super) steps: Vec<Step<'l>>,
    /// The sends of each value that did not fail.
    pub(super) sends: BTreeMap<(Partition, Value), Vec<Send>>,
    /// The values that do not identify a record.
    repeated: BTreeSet<(Partition, Value)>,
    /// The operations that polled each record and did not fail.
    pub(super) pollers: BTreeMap<Record, Vec<usize>>,
}

impl<'l> Plain<'l> {
    pub(super) fn of(log: &'l Log) -> Self {
        let step = |number: usize| {
            let recorded = Operation { outcome: log.rows[number].reported, ..log.operation(number) };
            Step {
                recorded,
                outcome: recorded.outcome,
                sent: recorded.sent.into(),
                polled: recorded.polled.into(),
            }
        };
        let mut steps: Vec<Step<'l>> = (0..log.len()).map(step).collect();

        let mut sends: BTreeMap<_, Vec<Send>> = BTreeMap::new();
        let mut offsets: BTreeMap<_, BTreeSet<i64>> = BTreeMap::new();
        for (number, step) in steps.iter().enumerate() {
            let sent = if step.outcome == LogOutcome::Fail { &[][..] } else { &step.sent };
            for (position, record) in sent.iter().enumerate() {
                sends.entry(content(record)).or_default().push((number, position));
            }
            for record in sent.iter().chain(&step.polled) {
                offsets.entry(content(record)).or_default().extend(record.offset);
            }
        }
        let is_repeated =
            |value| offsets[value].len() > 1 || sends.get(value).is_some_and(|all| all.len() > 1);
        let repeated: BTreeSet<_> = offsets.keys().filter(|value| is_repeated(value)).copied().collect();

        let mut pollers: BTreeMap<Record, Vec<usize>> = BTreeMap::new();
        for (number, step) in steps.iter_mut().enumerate() {
            let has_failed = step.outcome == LogOutcome::Fail;
            for record in step.sent.iter_mut().filter(|_| !has_failed).chain(&mut step.polled) {
                if record.offset.is_none() && !repeated.contains(&content(record)) {
                    record.offset = offsets[&content(record)].first().copied();
                }
            }
            for record in step.polled.iter().filter(|_| !has_failed) {
                pollers.entry(*record).or_default().push(number);
            }
        }
        Self { steps, sends, repeated, pollers }
    }

    /// Whether it is known which record this is.
    pub(super) fn is_identified(&self, record: &Record) -> bool {
        record.offset.is_some() || !self.repeated.contains(&content(record))
    }

    /// Assumes that a send wrote a record, and so that its transaction has committed.
    pub(super) fn assume(&mut self, (operation, position): Send, record: Record) {
        self.steps[operation].sent[position] = record;
        self.steps[operation].outcome = LogOutcome::Ok;
    }

    /// The operations with this outcome that sent each record.
    pub(super) fn senders(&self, outcome: LogOutcome) -> BTreeMap<Record, Vec<Send>> {
        let mut senders: BTreeMap<Record, Vec<Send>> = BTreeMap::new();
        for (number, step) in self.steps.iter().enumerate().filter(|(_, step)| step.outcome == outcome) {
            for (position, record) in
                step.sent.iter().enumerate().filter(|(_, record)| self.is_identified(record))
            {
                senders.entry(*record).or_default().push((number, position));
            }
        }
        senders
    }

    /// All broken rules, apart from those about committed offsets, and about polled records without a sender.
    pub(super) fn breaches(&self) -> Vec<Breach> {
        let senders = self.senders(LogOutcome::Ok);
        let mut committed: BTreeMap<Record, Vec<usize>> = BTreeMap::new();
        for (record, sends) in &senders {
            committed.entry(*record).or_default().extend(sends.iter().map(|send| send.0));
        }
        for (number, step) in self.steps.iter().enumerate() {
            step.polled.iter().for_each(|record| committed.entry(*record).or_default().push(number));
        }
        committed.retain(|record, _| record.offset.is_some());
        let offsets = Offsets(committed.keys().map(|record| (record.partition, record.offset)).collect());

        let mut breaches = Vec::new();
        self.clashes(&committed, &senders, &mut breaches);
        self.losses(&senders, &mut breaches);
        self.producers(&mut breaches);
        self.consumers(&offsets, &mut breaches);
        self.groups(&offsets, &mut breaches);
        let cyclic = self.on_cycles(&senders);
        if !cyclic.is_empty() {
            breaches.push(("each polled what the one before sent, or began after it, in a cycle", cyclic));
        }
        breaches
    }

    fn on_cycles(&self, senders: &BTreeMap<Record, Vec<Send>>) -> Vec<usize> {
        let mut edges = Vec::new();
        for (record, pollers) in &self.pollers {
            for send in senders.get(record).into_iter().flatten() {
                edges.extend(pollers.iter().map(|&poller| (send.0, poller)));
            }
        }
        let span = |step: &Step<'_>| {
            let Operation { outcome, start, end, .. } = step.recorded;
            (outcome != LogOutcome::Fail)
                .then_some((start, (outcome == LogOutcome::Ok && start < end).then_some(end)))
        };
        super::cycles::on_cycles(&self.steps.iter().map(span).collect::<Vec<_>>(), edges)
    }

    fn clashes(
        &self,
        committed: &BTreeMap<Record, Vec<usize>>,
        senders: &BTreeMap<Record, Vec<Send>>,
        breaches: &mut Vec<Breach>,
    ) {
        for (first, second) in committed.iter().zip(committed.iter().skip(1)) {
            if (first.0.partition, first.0.offset) == (second.0.partition, second.0.offset) {
                breaches.push(("an offset has two records", [&first.1[..], second.1].concat()));
            }
        }
        for sends in senders.values().filter(|sends| sends.len() > 1) {
            breaches.push(("two sends have one offset", sends.iter().map(|send| send.0).collect()));
        }

        let aborted = self.senders(LogOutcome::Fail);
        let mut copies: BTreeMap<_, Vec<&[usize]>> = BTreeMap::new();
        for (record, operations) in committed {
            if senders.contains_key(record) || !aborted.contains_key(record) {
                copies.entry(content(record)).or_default().push(operations);
            }
        }
        for (value, copies) in copies {
            if copies.len() > self.sends.get(&value).map_or(1, Vec::len) {
                breaches.push(("a value has more offsets than sends", copies.concat()));
            }
        }
    }

    fn losses(&self, senders: &BTreeMap<Record, Vec<Send>>, breaches: &mut Vec<Breach>) {
        for (record, sends) in senders.iter().filter(|(record, _)| self.is_passed_over(record)) {
            debug_assert!(!self.pollers.contains_key(record));
            let why = "an acknowledged record was never polled, though later ones were";
            breaches.push((why, sends.iter().map(|send| send.0).collect()));
        }
    }

    /// Whether no poll can have returned a record, and some poll returned a later one.
    pub(super) fn is_passed_over(&self, record: &Record) -> bool {
        let later = self.pollers.range(*record..).map(|(later, _)| later);
        record.offset.is_some()
            && !self.pollers.contains_key(record)
            && !self.pollers.contains_key(&Record { offset: None, ..*record })
            && later
                .take_while(|later| later.partition == record.partition)
                .any(|later| later.offset > record.offset)
    }

    fn producers(&self, breaches: &mut Vec<Breach>) {
        let mut last = BTreeMap::new();
        for (number, step) in self.steps.iter().enumerate().filter(|(_, step)| step.outcome == LogOutcome::Ok)
        {
            for record in step.sent.iter().filter(|record| record.offset.is_some()) {
                let before = last.insert((step.recorded.process, record.partition), (record.offset, number));
                if let Some((_, earlier)) = before.filter(|before| before.0 >= record.offset) {
                    breaches
                        .push(("records stand in another order than they were sent", vec![number, earlier]));
                }
            }
        }
    }

    fn consumers(&self, offsets: &Offsets, breaches: &mut Vec<Breach>) {
        const WHY: &str = "a consumer skipped records, or went back";
        // For each client: whether it subscribed, and the records after which it may go on in each partition.
        let mut clients: BTreeMap<i64, (bool, BTreeMap<Partition, Vec<Record>>)> = BTreeMap::new();
        for (number, step) in self.steps.iter().enumerate() {
            let (is_subscribed, positions) = clients.entry(step.recorded.process).or_default();
            let mut moved: &[Partition] = &[];
            match step.recorded.position {
                _ if step.outcome == LogOutcome::Fail => {}
                Position::Kept => {}
                Position::Rebalanced(partitions) => moved = partitions,
                Position::Assigned(partitions) => {
                    *is_subscribed = false;
                    positions.retain(|partition, _| partitions.contains(partition));
                }
                Position::Sought(_) => (*is_subscribed, *positions) = (false, BTreeMap::new()),
                Position::Subscribed | Position::Joined(_) => {
                    (*is_subscribed, *positions) = (true, BTreeMap::new());
                }
            }
            positions.retain(|partition, _| !moved.contains(partition));

            let mut by_partition: BTreeMap<Partition, Vec<Record>> = BTreeMap::new();
            step.polled
                .iter()
                .for_each(|record| by_partition.entry(record.partition).or_default().push(*record));
            for (partition, records) in by_partition {
                let follows =
                    |before: &Vec<Record>| before.iter().rev().any(|one| offsets.follows(one, &records[0]));
                let resumes = *is_subscribed || positions.get(&partition).is_none_or(follows);
                let is_contiguous = step.outcome == LogOutcome::Fail
                    || moved.contains(&partition)
                    || records.windows(2).all(|two| offsets.follows(&two[0], &two[1]));
                if !resumes || !is_contiguous {
                    breaches.push((WHY, vec![number]));
                }

                let last = records[records.len() - 1];
                match step.outcome {
                    LogOutcome::Ok => drop(positions.insert(partition, vec![last])),
                    LogOutcome::Info => {
                        positions.get_mut(&partition).into_iter().for_each(|all| all.push(last));
                    }
                    LogOutcome::Fail => {}
                }
            }
        }
    }

    fn groups(&self, offsets: &Offsets, breaches: &mut Vec<Breach>) {
        let mut joined: BTreeMap<i64, Option<Group>> = BTreeMap::new();
        let mut members: BTreeMap<Group, Vec<usize>> = BTreeMap::new();
        for (number, step) in
            self.steps.iter().enumerate().filter(|(_, step)| step.outcome != LogOutcome::Fail)
        {
            let group = joined.entry(step.recorded.process).or_default();
            match step.recorded.position {
                Position::Joined(new) => *group = Some(new),
                Position::Kept | Position::Rebalanced(_) => {}
                _ => *group = None,
            }
            group.iter().for_each(|group| members.entry(*group).or_default().push(number));
        }

        for operations in members.into_values() {
            let steps = || operations.iter().map(|&number| &self.steps[number]);
            let polled = || steps().flat_map(|step| &step.polled);
            let unknown = steps().filter(|step| step.outcome == LogOutcome::Info).count()
                + polled().filter(|record| !self.is_identified(record)).count();
            let placed: BTreeSet<&Record> = polled().filter(|record| record.offset.is_some()).collect();
            let is_gap = |(a, b): &(&&Record, &&Record)| {
                a.partition == b.partition && a.offset < b.offset && !offsets.follows(a, b)
            };
            if placed.iter().zip(placed.iter().skip(1)).filter(is_gap).count() > unknown {
                breaches.push(("a consumer group skipped a record", operations));
            }
        }
    }
}

/// The offsets that hold a committed record.
struct Offsets(BTreeSet<(Partition, Option<i64>)>);

impl Offsets {
    /// Whether the second record may be the next committed one after the first.
    fn follows(&self, first: &Record, second: &Record) -> bool {
        let next = self.0.range((first.partition, first.offset)..).nth(1);
        first.offset.is_none() || second.offset.is_none() || next == Some(&(second.partition, second.offset))
    }
}
