//! The facts that answers give before any assumption: the place of each operation, the records that were read, by when records
//! existed, and which appends may fill a gap.

use super::super::{Action, Fault, Operation, Place, Stream, StreamOutcome, Violation};
use crate::history::NEVER;
use rustc_hash::{FxHashMap, FxHashSet};
use std::ops::Range;
use tribunal_base::sort::Sort;

/// An answered operation: its place, whether it saw the tail instead of making it, and when it began.
type Placed = (Place, bool, i64, u32);

pub(super) struct Plan<'s> {
    pub(super) stream: &'s Stream,
    /// The answered operations, in order.
    pub(super) placed: Vec<Placed>,
    /// By place, the time at which the stream is known to have had at least that many records.
    reached: Vec<(Place, i64)>,
    /// The records that were read, each with its reader.
    read: FxHashMap<Place, (u64, u32)>,
    /// Reads that do not report the tail, by the last record that they received. Each comes with the read that ended first among
    /// those that received as many records or more.
    pub(super) cut: Vec<(Place, u32, (i64, u32))>,
    /// Appends of unknown outcome, by their start. This field has the ones that expect no tail. The next fields have the others
    /// by their expected tail, and all of them by their first record.
    free: Vec<(i64, u32)>,
    asking: FxHashMap<Place, Vec<(i64, u32)>>,
    first: FxHashMap<u64, Vec<(i64, u32)>>,
    /// For each append of unknown outcome, the first one with the same records and conditions.
    pub(super) kinds: FxHashMap<u32, u32>,
    pub(super) has_digests: bool,
}

fn number(op: usize) -> u32 {
    u32::try_from(op).expect("a stream has fewer than 2^32 operations")
}

pub(super) fn length(records: &[u64]) -> Place {
    Place::try_from(records.len()).unwrap_or(Place::MAX)
}

impl<'s> Plan<'s> {
    pub(super) fn new(stream: &'s Stream) -> Result<Self, Violation> {
        let mut plan = Plan {
            stream,
            placed: Vec::new(),
            reached: Vec::new(),
            read: FxHashMap::default(),
            cut: Vec::new(),
            free: Vec::new(),
            asking: FxHashMap::default(),
            first: FxHashMap::default(),
            kinds: FxHashMap::default(),
            has_digests: false,
        };
        let mut kinds = FxHashMap::default();
        for op in (0..stream.len()).map(number) {
            let operation = stream.operation(op as usize);
            plan.add(op, &operation)?;
            match (operation.action, operation.outcome) {
                (Action::Append(append), StreamOutcome::Unknown | StreamOutcome::Answered) => {
                    let kind = kinds.entry((append.records, append.expects, append.fence, append.sets));
                    plan.kinds.insert(op, *kind.or_insert(op));
                }
                (Action::Digest(_), StreamOutcome::Done(_)) => plan.has_digests = true,
                _ => {}
            }
        }
        plan.placed.sort_by_rank();
        plan.free.sort_by_rank();
        plan.asking.values_mut().chain(plan.first.values_mut()).for_each(|own| own.sort_by_rank());
        plan.reached.sort_by_rank();
        for place in (1..plan.reached.len()).rev() {
            plan.reached[place - 1].1 = plan.reached[place - 1].1.min(plan.reached[place].1);
        }
        plan.cut.sort_by_rank();
        for place in (1..plan.cut.len()).rev() {
            plan.cut[place - 1].2 = plan.cut[place - 1].2.min(plan.cut[place].2);
        }
        plan.conflicts()?;
        Ok(plan)
    }

    fn add(&mut self, op: u32, operation: &Operation<'_>) -> Result<(), Violation> {
        let wrong = |fault, place| Err(Violation::new(fault, place, [op]));
        match (operation.action, operation.outcome) {
            (_, StreamOutcome::Failed) => return Ok(()),
            (Action::Append(append), StreamOutcome::Unknown | StreamOutcome::Answered) => {
                let own = match append.expects {
                    Some(expects) => self.asking.entry(expects).or_default(),
                    None => &mut self.free,
                };
                own.push((operation.call, op));
                if let Some(&record) = append.records.first() {
                    self.first.entry(record).or_default().push((operation.call, op));
                }
                return Ok(());
            }
            (_, StreamOutcome::Unknown) => return Ok(()),
            (Action::Append(append), StreamOutcome::Done(tail)) => {
                let from = tail.saturating_sub(length(append.records));
                if from < 0 {
                    return wrong(Fault::Tail, tail);
                }
                if let Some(expects) = append.expects.filter(|&expects| expects != from) {
                    return wrong(Fault::Expected { tail: from }, expects);
                }
            }
            (Action::Read(from, records), outcome) => {
                let Some(to) = from.checked_add(length(records)) else { return wrong(Fault::Tail, from) };
                if from < 0 || matches!(outcome, StreamOutcome::Done(tail) if to != tail.max(from)) {
                    return wrong(Fault::Tail, to);
                }
                for (&record, place) in records.iter().zip(from..) {
                    let &mut (known, other) = self.read.entry(place).or_insert((record, op));
                    if known != record {
                        return Err(Violation::new(Fault::Record, place, [op, other]));
                    }
                }
                if outcome == StreamOutcome::Answered {
                    // A read that received nothing proves no record.
                    let known = if records.is_empty() { 0 } else { to };
                    self.cut.push((known, op, (operation.end, op)));
                    self.reached.push((known, operation.end));
                }
            }
            (Action::Digest(_) | Action::Tail, _) => {}
        }
        if let StreamOutcome::Done(tail) = operation.outcome {
            if tail < 0 {
                return wrong(Fault::Tail, tail);
            }
            self.placed.push((tail, !matches!(operation.action, Action::Append(_)), operation.call, op));
            self.reached.push((tail, operation.end));
        }
        Ok(())
    }

    /// Finds answers that contradict each other, whatever the other operations did.
    fn conflicts(&self) -> Result<(), Violation> {
        // The operation that began last among all so far, and among those that certainly come earlier. Operations that only see
        // the same tail may be in any order.
        let (mut latest, mut before) = ((i64::MIN, 0), (i64::MIN, 0));
        let mut last: Option<(Place, u32)> = None;
        for &(tail, sees, call, op) in &self.placed {
            let operation = self.stream.operation(op as usize);
            if !sees || last.is_none_or(|(seen, _)| seen != tail) {
                before = latest;
            }
            if let Action::Append(append) = operation.action {
                let from = tail - length(append.records);
                if let Some((end, other)) = last.filter(|&(end, _)| end > from) {
                    let (fault, place) = match self.stream.operation(other as usize).action {
                        // The other append may lie inside this one.
                        Action::Append(theirs) => (Fault::Overlap, from.max(end - length(theirs.records))),
                        _ => (Fault::Inside, from),
                    };
                    return Err(Violation::new(fault, place, [op, other]));
                }
                for (&record, place) in append.records.iter().zip(from..) {
                    if let Some(&(_, reader)) = self.read.get(&place).filter(|(read, _)| *read != record) {
                        return Err(Violation::new(Fault::Record, place, [reader, op]));
                    }
                }
            }
            if before.0 > operation.end {
                return Err(Violation::new(Fault::RealTime, tail, [before.1, op]));
            }
            last = Some((tail, op));
            latest = latest.max((call, op));
            if let Action::Append(append) = operation.action {
                before = latest;
                // A read may stop after the first of its records.
                self.in_time(tail - length(append.records) + 1, latest)?;
            }
        }
        Ok(())
    }

    /// Checks that no read had received the last record before a tail when an operation began that appended this record, or that
    /// comes before it.
    pub(super) fn in_time(&self, tail: Place, latest: (i64, u32)) -> Result<(), Violation> {
        let place = self.cut.partition_point(|&(to, ..)| to < tail);
        match self.cut.get(place) {
            Some(&(.., (end, reader))) if end < latest.0 => {
                Err(Violation::new(Fault::RealTime, tail, [latest.1, reader]))
            }
            _ => Ok(()),
        }
    }

    /// The latest time by which this many records existed.
    fn deadline(&self, tail: Place) -> i64 {
        let place = self.reached.partition_point(|&(reached, _)| reached < tail);
        self.reached.get(place).map_or(NEVER, |&(_, time)| time)
    }

    /// The appends of unknown outcome that may start at a tail and do not go beyond another, the latest first, and one of
    /// each kind. Also returns whether there are more.
    pub(super) fn candidates(
        &self,
        Range { start: tail, end: limit }: Range<Place>,
        width: usize,
        is_used: impl Fn(u32) -> bool,
        left: &mut u64,
    ) -> (Vec<u32>, bool) {
        let (known, none) = (self.read.get(&tail), Vec::new());
        let lists = match known {
            Some((record, _)) => [self.first.get(record).unwrap_or(&none), &none],
            None => [self.asking.get(&tail).unwrap_or(&none), &self.free],
        };
        let deadline = self.deadline(tail + 1);
        let mut found: Vec<u32> = Vec::new();
        let mut kinds = FxHashSet::default();
        for list in lists {
            for &(_, op) in list[..list.partition_point(|&(call, _)| call <= deadline)].iter().rev() {
                *left = left.saturating_sub(1);
                let Action::Append(append) = self.stream.operation(op as usize).action else { continue };
                let differs = |(place, record): (Place, &u64)| {
                    self.read.get(&place).is_some_and(|(read, _)| read != record)
                };
                if is_used(op)
                    || append.expects.is_some_and(|expects| expects != tail)
                    || length(append.records) > limit - tail
                    || (tail..).zip(append.records).any(differs)
                    || !kinds.insert(self.kinds[&op])
                {
                    continue;
                }
                if found.len() == width {
                    return (found, true);
                }
                found.push(op);
            }
        }
        (found, false)
    }
}
