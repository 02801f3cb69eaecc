//! Registers that converge: the last writer wins, or concurrent writes are all kept.
//!
//! # Definition
//! A write takes effect at one moment between its start and its end, and in the end everywhere. Of two writes the later one wins.
//! If the register keeps concurrent writes, the later one replaces the earlier one if its replica had heard of it. Otherwise both
//! may stay.
//!
//! # Rules
//! 1. No read sees a value before a write of it has begun.
//! 2. A final read shows a last write: no write that it omits began after all the writes that it shows had ended.
//! 3. All final reads show the same. A read that shows a value of unknown outcome may be ahead of the others. If several values
//!    are kept, such a write may have replaced some of them for one reader only.
//!
//! ```text
//! W(x)1 ├──┤                       the moments of both writes can stand in either order: all read 1, or all read 2
//! W(x)2    ├──┤
//! W(x)3         ├──┤    R(x)2      3 came last for certain, and is lost
//! ```
//!
//! # Why they are enough
//! Let a final read show `S`, and let `m` be the write in `S` that ended last. By rule 2 the moments can be chosen so that `m`
//! comes after every write that is not in `S`. So `m` wins, or may have heard of all the missing writes.
//!
//! # How long a write was missing
//! A write is known to be there when it has ended. A later read is stale if all writes that it shows had ended before that write
//! began.
//!
//! # Complexity
//! O(n log n), and linear in the lists that were read.

use super::{Broken, Found, Halt, Looks, by_key, by_observer, looks_by_key};
use crate::engine::judgement::Missing;
use crate::evidence::OneStep;
use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use crate::limits::Meter;
use crate::sort;
use crate::spec::{Decoder, SpecKind, values_shown};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// The writes of one value.
#[derive(Clone, Copy, Debug)]
struct Writers {
    /// The earliest start.
    begun: i64,
    /// When the last one that certainly happened had ended.
    ended: i64,
    /// The earliest start of one of unknown outcome.
    doubtful: i64,
}

/// Earlier and later than all times.
const BEFORE: i64 = i64::MIN;
const NEVER: i64 = i64::MAX;

/// A read with the values that it shows.
type Shown = (OpId, Vec<Value>);

/// One register.
struct One<'a> {
    history: &'a History,
    looks: &'a Looks,
    /// Only one value is kept.
    last_wins: bool,
    writers: FxHashMap<Value, Writers>,
    /// Writes that certainly happened, with their starts: the last first.
    writes: Vec<(i64, OpId)>,
    has_doubtful: bool,
    /// Reads that were answered.
    reads: Vec<Shown>,
}

pub(super) fn judge(
    history: &History,
    spec: SpecKind,
    settle: i64,
    meter: &Meter,
    found: &mut Found,
) -> Result<(), Halt> {
    let mut decoder = Decoder::new(history);
    let looks = looks_by_key(history);
    for ops in by_key(history, spec) {
        let Some(key) = ops.first().and_then(|&op| history.micro(op).key()) else { continue };
        meter.check()?;
        // An operation that does not fit the data type is an error, for every model.
        ops.iter().try_for_each(|&op| spec.operation(&mut decoder, op).map(drop))?;
        let one = One::new(history, (key, &looks[key.index()]), spec == SpecKind::LwwRegister, &ops);
        one.nothing_from_nowhere()?;
        one.missing(found);
        one.finals(settle, found)?;
    }
    Ok(())
}

impl<'a> One<'a> {
    fn new(history: &'a History, (key, looks): (KeyId, &'a Looks), last_wins: bool, ops: &[OpId]) -> Self {
        let (mut writers, mut writes, mut reads) = (FxHashMap::default(), Vec::new(), Vec::new());
        let mut has_doubtful = false;
        let nobody = Writers { begun: NEVER, ended: BEFORE, doubtful: NEVER };
        if last_wins {
            writers.insert(history.initial(key), Writers { begun: BEFORE, ..nobody });
        }
        for &op in ops {
            let value = history.micro(op).value;
            match history.function(op) {
                Function::Write => {
                    let of = writers.entry(value).or_insert(nobody);
                    of.begun = of.begun.min(history.start(op));
                    if history.outcome(op) == Outcome::Ok {
                        of.ended = of.ended.max(history.end(op));
                        writes.push((history.start(op), op));
                    } else {
                        of.doubtful = of.doubtful.min(history.start(op));
                        has_doubtful = true;
                    }
                }
                _ if !value.is_known() => {}
                _ if last_wins => reads.push((op, vec![value])),
                _ => reads.extend(values_shown(history, value).map(|values| (op, values))),
            }
        }
        writes.sort_by_rank();
        writes.reverse();
        Self { history, looks, last_wins, writers, writes, has_doubtful, reads }
    }

    /// Rule 1.
    fn nothing_from_nowhere(&self) -> Result<(), Broken> {
        let begun = |value: &Value| self.writers.get(value).map_or(NEVER, |of| of.begun);
        let wrong = |(op, values): &&Shown| values.iter().any(|value| begun(value) > self.history.end(*op));
        match self.reads.iter().find(wrong) {
            Some((op, _)) => Err(Broken(OneStep::ThinAir, *op, Vec::new())),
            None => Ok(()),
        }
    }

    /// The end of the last write that a read shows. It is "never" if that may be a write of unknown outcome.
    fn ended(&self, (op, values): &Shown) -> i64 {
        let of_value = |value: &Value| match self.writers.get(value) {
            Some(of) if of.doubtful <= self.history.end(*op) => NEVER,
            Some(of) => of.ended,
            None => BEFORE,
        };
        values.iter().map(of_value).max().unwrap_or(BEFORE)
    }

    /// Rules 2 and 3.
    fn finals(&self, settle: i64, found: &mut Found) -> Result<(), Broken> {
        let history = self.history;
        let settled = self.writes.iter().map(|&(_, op)| history.end(op)).max();
        let settled = settled.map(|ended| i128::from(ended) + i128::from(settle));
        let mut agreed: Option<&Shown> = None;
        for last in by_observer(self.looks).map(|looks| looks[0].1) {
            let Ok(at) = self.reads.binary_search_by_key(&last, |read| read.0) else { continue };
            if settled.is_some_and(|settled| settled >= i128::from(history.start(last))) {
                continue;
            }
            let read = &self.reads[at];
            let ended = self.ended(read);
            let is_missing = |&&(_, op): &&(i64, OpId)| !read.1.contains(&history.micro(op).value);
            if let Some(&(_, lost)) = self.writes.iter().find(is_missing).filter(|&&(start, _)| start > ended)
            {
                return Err(Broken(OneStep::Lost, last, vec![lost]));
            }
            found.finals.push(last);
            let may_differ = if self.last_wins { ended == NEVER } else { self.has_doubtful };
            if may_differ {
                continue;
            }
            match agreed {
                Some(other) if other.1 != read.1 => {
                    return Err(Broken(OneStep::Diverged, last, vec![other.0]));
                }
                _ => agreed = Some(read),
            }
        }
        Ok(())
    }

    /// Finds the writes that were not seen after they had ended, and for how long.
    fn missing(&self, found: &mut Found) {
        let history = self.history;
        let mut ended: Vec<(i64, i64, OpId)> =
            self.writes.iter().map(|&(start, op)| (history.end(op), start, op)).collect();
        ended.sort_by_rank();
        // For each prefix, the write that began last.
        let mut newest: Vec<(i64, OpId)> = Vec::with_capacity(ended.len());
        for &(_, start, op) in &ended {
            newest.push(newest.last().map_or((start, op), |&last| last.max((start, op))));
        }
        let mut reads: Vec<&Shown> = self.reads.iter().collect();
        sort::by_key(&mut reads, |read| std::cmp::Reverse(history.start(read.0)));
        let (mut seen_later, mut told) = (BEFORE, FxHashSet::default());
        for read in reads {
            let (start, shown) = (history.start(read.0), self.ended(read));
            let before = ended.partition_point(|&(end, ..)| end < start);
            if let Some(&(began, change)) = before.checked_sub(1).map(|last| &newest[last])
                && began > shown
                && told.insert(change)
            {
                let time = start - history.end(change);
                found.missing.push(Missing { change, read: read.0, time, lost: seen_later < began });
            }
            seen_later = seen_later.max(shown);
        }
    }
}
