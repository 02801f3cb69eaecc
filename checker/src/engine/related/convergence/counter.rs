//! Counters that converge, in both directions.
//!
//! # Rules
//! 1. Every read is in the range of the changes begun by then: from the initial number with all decrements to the initial number
//!    with all increments.
//! 2. A final read returns the initial number, plus every increment that certainly happened, plus any of the increments of
//!    unknown outcome that had begun when the read ended.
//! 3. If no outcome is unknown, that is a single number, so final reads agree.
//!
//! # Complexity
//! O(n log n), plus the number of sums that increments of unknown outcome can make. That is small if they add the same amounts.

use super::{Broken, Found, Halt, Looks, by_key, by_observer, looks_by_key};
use crate::evidence::OneStep;
use crate::history::{History, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::spec::{Counter, CounterOp, CounterRet, Decoder, Object, RecordedSpec, SpecKind};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

pub(super) fn judge(history: &History, settle: i64, meter: &Meter, found: &mut Found) -> Result<(), Halt> {
    let mut decoder = Decoder::new(history);
    let looks = looks_by_key(history);
    for ops in by_key(history, SpecKind::Counter) {
        let Some(key) = ops.first().and_then(|&op| history.micro(op).key()) else { continue };
        let initial = Counter::of_object(history, Object::Key(key))?.initial;
        let mut one =
            One { history, looks: &looks[key.index()], initial, changes: Vec::new(), reads: Vec::new() };
        for op in ops {
            match Counter::decode(&mut decoder, op)? {
                (CounterOp::Inc(amount), _) => one.changes.push((op, amount)),
                (CounterOp::Read, Some(CounterRet::Value(seen))) => one.reads.push((op, seen)),
                (CounterOp::Read, _) => {}
            }
        }
        one.ranges()?;
        one.finals(settle, meter, found)?;
    }
    Ok(())
}

/// The maximum number of sums to try.
const MOST: usize = 1 << 24;

/// One counter.
struct One<'a> {
    history: &'a History,
    looks: &'a Looks,
    initial: i128,
    changes: Vec<(OpId, i128)>,
    reads: Vec<(OpId, i128)>,
}

impl One<'_> {
    /// Rule 1.
    fn ranges(&self) -> Result<(), Broken> {
        let history = self.history;
        let mut begun: Vec<(i64, i128)> =
            self.changes.iter().map(|&(op, amount)| (history.start(op), amount)).collect();
        begun.sort_unstable();
        let mut reads: Vec<(i64, OpId, i128)> =
            self.reads.iter().map(|&(op, seen)| (history.end(op), op, seen)).collect();
        reads.sort_unstable();
        let (mut least, mut most, mut begun) = (self.initial, self.initial, begun.into_iter().peekable());
        for (end, op, seen) in reads {
            while let Some((_, amount)) = begun.next_if(|&(start, _)| start <= end) {
                least = least.saturating_add(amount.min(0));
                most = most.saturating_add(amount.max(0));
            }
            if !(least..=most).contains(&seen) {
                return Err(Broken(OneStep::ThinAir, op, Vec::new()));
            }
        }
        Ok(())
    }

    /// Rule 2.
    fn finals(&self, settle: i64, meter: &Meter, found: &mut Found) -> Result<(), Halt> {
        let history = self.history;
        let certain = |op: OpId| history.outcome(op) == Outcome::Ok;
        let ended =
            self.changes.iter().filter(|change| certain(change.0)).map(|change| history.end(change.0)).max();
        let ended = ended.map(|ended| i128::from(ended) + i128::from(settle));
        let sum = |sum: i128, change: &(OpId, i128)| sum.saturating_add(change.1);
        let total = self.changes.iter().filter(|change| certain(change.0)).fold(self.initial, sum);
        // Indexed by the number of increments of unknown outcome that had begun.
        let mut sums: BTreeMap<usize, Vec<i128>> = BTreeMap::new();
        for read in by_observer(self.looks).map(|looks| looks[0].1) {
            let Ok(at) = self.reads.binary_search_by_key(&read, |read| read.0) else { continue };
            if ended.is_some_and(|ended| ended >= i128::from(history.start(read))) {
                continue;
            }
            let rest = self.reads[at].1.saturating_sub(total);
            if rest != 0 {
                let begun: Vec<_> =
                    self.changes.iter().filter(|(op, _)| history.start(*op) <= history.end(read)).collect();
                let sums = match sums.entry(begun.len()) {
                    Entry::Occupied(sums) => sums.into_mut(),
                    Entry::Vacant(sums) => sums.insert(self.doubtful(&begun, meter)?),
                };
                if sums.binary_search(&rest).is_err() {
                    return Err(Broken(OneStep::WrongSum, read, Vec::new()).into());
                }
            }
            found.finals.push(read);
        }
        Ok(())
    }

    /// The possible sums of those given increments whose outcome is unknown, ascending.
    fn doubtful(&self, changes: &[&(OpId, i128)], meter: &Meter) -> Result<Vec<i128>, Stop> {
        let mut amounts: BTreeMap<i128, i128> = BTreeMap::new();
        for &&(op, amount) in changes {
            if self.history.outcome(op) == Outcome::Info && amount != 0 {
                *amounts.entry(amount).or_default() += 1;
            }
        }
        let mut sums = vec![0];
        for (amount, times) in amounts {
            let more = usize::try_from(times).unwrap_or(usize::MAX).saturating_add(1);
            if sums.len().saturating_mul(more) > MOST {
                return Err(Stop::Memory);
            }
            meter.charge(sums.len() * more * size_of::<i128>())?;
            sums = (0..=times)
                .flat_map(|times| {
                    sums.iter().map(move |sum: &i128| sum.saturating_add(times.saturating_mul(amount)))
                })
                .collect();
            sums.sort_unstable();
            sums.dedup();
            meter.check()?;
        }
        Ok(sums)
    }
}
