//! Counts of rows at any level, also where rows are overwritten unread.
//!
//! Problem: which rows did each count see?
//!
//! Algorithm: first run the transactions as a store would ([`run`]), and search for a serial order. If that fails, choose the rows one by one, and ask the engine
//! of the levels after each step. Only the *active* counts are searched together. Each other count gets one try beside them, and
//! becomes active if it fails.
//!
//! Correctness: a read that is left out only takes constraints away. So a violated choice has no consistent extension, and active
//! counts that have no choice refute the history. The set of active counts grows in each round, so the search ends.
//!
//! Complexity: O(counts · rows) for most histories of real stores. The worst case is exponential in the rows that are open.

use super::run;
use super::strategy::BUDGETS;
use crate::history::{History, OpId};
use crate::isolation::{
    Anomaly, Bridge, Choice, Isolation, Level, NotTransactions, Proof, Rows, Strength, Violation, counted,
};
use crate::limits::{Meter, Purpose};
use rustc_hash::FxHashMap;
use std::cmp::Reverse;
use tribunal_base::sort::Sort;
use tribunal_transactions::engine::{IsolationDecision, Limits, Stop, Trial};

/// The number of writers that a violation names beside the counts.
const NAMED: usize = 4;
/// A check of one choice costs about this many steps of the levels' engine for each operation.
const COST: u64 = 16;
/// The steps for naming the wrong count once the verdict is known, and those for each operation in addition.
const EVIDENCE: u64 = 1 << 22;
const EVIDENCE_EACH: u64 = 1 << 13;

/// Returns the history without its counts, which numbers the transactions, and the verdict. `work` limits the whole search.
pub(super) fn judge(
    history: &History,
    level: Level,
    meter: &Meter,
    work: Option<u64>,
) -> Result<(Bridge, IsolationDecision), NotTransactions> {
    let rows = Rows::at(history, level)?;
    let plain = Bridge::choosing(history, &rows, &rows.choice(None))?;
    let trial = Trial::new(&plain.transactions).map_err(|error| plain.tell(history, &error))?;
    let whole = Bridge::choosing(history, &rows, &rows.choice(Some(false)))?;
    let stuck = match run::find(&whole, &rows, level) {
        Ok(witness) if counted::explains(history, &rows, level, &witness).is_ok() => {
            return Ok((plain, IsolationDecision::Consistent(witness)));
        }
        found => found.err().flatten().map(|transaction| whole.ops[transaction as usize]),
    };

    let stop = || meter.check().is_err();
    let mut limits = Limits { work, stop: Some(&stop), memory: None };
    let refuted = match serial_order(&whole, &rows, level, limits) {
        IsolationDecision::Consistent(witness) => return Ok((plain, IsolationDecision::Consistent(witness))),
        IsolationDecision::Violated(violation) => Some(violation),
        IsolationDecision::Unknown(_) => None,
    };
    drop(whole);
    // The verdict is known then, and the rest only looks for better evidence.
    if refuted.is_some() {
        limits.work = Some(EVIDENCE + EVIDENCE_EACH * history.len() as u64);
    }

    let mut search = Search {
        history,
        rows: &rows,
        level,
        limits,
        purpose: meter.purpose(),
        choice: rows.choice(None),
        forced: FxHashMap::default(),
    };
    let active: Vec<usize> = (0..rows.counts.len()).filter(|&at| Some(rows.counts[at].op) == stuck).collect();
    active.iter().for_each(|&count| search.force(count));
    let found = match (0..rows.counts.len()).find(|&count| !search.may_add_up(count)) {
        Some(impossible) => Ok(Err(vec![impossible])),
        None => match trial.for_purpose(meter.purpose()).judge(level, limits) {
            IsolationDecision::Consistent(_) => search.all(active),
            verdict => Ok(Ok(verdict)),
        },
    };
    let verdict = match found {
        Ok(Ok(verdict)) => verdict,
        Ok(Err(active)) => IsolationDecision::Violated(Box::new(search.wrong(&plain.ops, &active))),
        Err(stop) => IsolationDecision::Unknown(stop),
    };
    match (verdict, refuted) {
        (IsolationDecision::Unknown(_), Some(refuted)) => Ok((plain, IsolationDecision::Violated(refuted))),
        (verdict, _) => Ok((plain, verdict)),
    }
}

/// A turn of the complete search for a serial order, on a bridge that reads every cell.
fn serial_order(whole: &Bridge, rows: &Rows, level: Level, limits: Limits<'_>) -> IsolationDecision {
    let limits = Limits { work: Some(BUDGETS.serial_order), ..limits };
    match Trial::search_counts(&whole.transactions, &counted::counts_of(whole, rows), level, limits) {
        // At this level a count may miss any row, so no serial order is needed.
        IsolationDecision::Violated(_) if level.isolation() == Isolation::RepeatableRead => {
            IsolationDecision::Unknown(Stop::Work)
        }
        IsolationDecision::Violated(found) => {
            let proof = Proof::Core { transactions: found.transactions(), exhausted: true };
            IsolationDecision::Violated(Box::new(Violation { anomaly: Anomaly::WrongCount, proof, ..*found }))
        }
        verdict => verdict,
    }
}

struct Search<'a> {
    history: &'a History,
    rows: &'a Rows,
    level: Level,
    /// What is left of them.
    limits: Limits<'a>,
    purpose: Purpose,
    choice: Choice,
    /// For some counts: the rows that real time settles. Their reads add no constraint, so the search leaves them out.
    forced: FxHashMap<usize, Vec<Option<bool>>>,
}

impl Search<'_> {
    /// The verdict of a choice for all counts, or the counts that have none together. The count that came last is the first one.
    fn all(&mut self, mut active: Vec<usize>) -> Result<Result<IsolationDecision, Vec<usize>>, Stop> {
        // Counts that contradict each other are mostly near each other.
        let (mut others, center) =
            (Vec::from_iter(0..self.rows.counts.len()), active.first().copied().unwrap_or(0));
        others.sort_by_rank_of(|count| count.abs_diff(center));
        'round: loop {
            self.choice = self.rows.choice(None);
            // A count that fails alone is the best evidence.
            if active.len() > 1 && !self.extend(&active[..1])? {
                return Ok(Err(active[..1].to_vec()));
            }
            self.choice = self.rows.choice(None);
            if !self.extend(&active)? {
                return Ok(Err(active));
            }
            for &count in &others {
                if !active.contains(&count) && !self.extend(&[count])? {
                    active.insert(0, count);
                    continue 'round;
                }
            }
            for (&count, forced) in &self.forced {
                self.choice[count]
                    .iter_mut()
                    .zip(forced)
                    .for_each(|(chosen, forced)| *chosen = chosen.or(*forced));
            }
            return self.verdict(self.purpose).map(Ok);
        }
    }

    /// Chooses the rows of these counts, and keeps the other choices. Returns false if that cannot be done.
    fn extend(&mut self, counts: &[usize]) -> Result<bool, Stop> {
        let Some(&first) = counts.first() else { return Ok(true) };
        counts.iter().for_each(|&count| self.force(count));
        // Most rows have only one value that the level allows. Without this step, they would be tried again and again.
        for row in self.open(first).collect::<Vec<_>>() {
            let mut forced = None;
            for value in [true, false] {
                self.choice[first][row] = Some(value);
                if forced.is_none() && !self.holds()? {
                    forced = Some(!value);
                }
            }
            self.choice[first][row] = forced;
        }
        if !self.may_add_up(first) || !self.holds()? {
            return Ok(false);
        }
        let reads: Vec<_> =
            counts.iter().flat_map(|&count| self.open(count).map(move |row| (count, row))).collect();
        let mut at = 0;
        while let Some(&(count, row)) = reads.get(at) {
            let chosen = &mut self.choice[count][row];
            *chosen = chosen.map_or(Some(true), |value| value.then_some(false));
            if chosen.is_none() {
                let Some(before) = at.checked_sub(1) else { return Ok(false) };
                at = before;
            } else if self.may_add_up(count) && self.holds()? {
                at += 1;
            }
        }
        Ok(true)
    }

    fn force(&mut self, count: usize) {
        let Self { history, rows, level, .. } = *self;
        // Repeatable read lets a count miss any row.
        if history.is_timed()
            && level.implies(Level::new(Isolation::ReadAtomic, Strength::RealTime))
            && level.isolation() != Isolation::RepeatableRead
        {
            self.forced.entry(count).or_insert_with(|| rows.by_time(history, &rows.counts[count]));
        }
    }

    /// For each row of a count: whether it matched, if that is settled.
    fn values(&self, count: usize) -> impl Iterator<Item = Option<bool>> {
        let forced = self.forced.get(&count);
        self.choice[count].iter().enumerate().map(move |(row, chosen)| chosen.or_else(|| forced?[row]))
    }

    fn open(&self, count: usize) -> impl Iterator<Item = usize> {
        self.values(count).enumerate().filter(|row| row.1.is_none()).map(|row| row.0)
    }

    fn may_add_up(&self, count: usize) -> bool {
        let least = self.values(count).filter(|&value| value == Some(true)).count() as i64;
        (least..=least + self.open(count).count() as i64).contains(&self.rows.counts[count].wanted)
    }

    fn holds(&mut self) -> Result<bool, Stop> {
        Ok(matches!(self.verdict(Purpose::VERDICT)?, IsolationDecision::Consistent(_)))
    }

    /// The verdict of the history with the reads that are chosen so far.
    fn verdict(&mut self, purpose: Purpose) -> Result<IsolationDecision, Stop> {
        if self.limits.stop.is_some_and(|stop| stop()) {
            return Err(Stop::Interrupted);
        }
        let bridge = Bridge::choosing(self.history, self.rows, &self.choice).map_err(|_| Stop::Work)?;
        let all = &bridge.transactions;
        let size = all
            .transactions()
            .map(|one| all.ops(one).len())
            .chain(self.choice.iter().map(|row| row.len() / 64));
        if let Some(work) = &mut self.limits.work {
            *work = work.checked_sub(COST * (size.sum::<usize>() as u64 + 64)).ok_or(Stop::Work)?;
        }
        match Trial::new(all).map_err(|_| Stop::Work)?.for_purpose(purpose).judge(self.level, self.limits) {
            IsolationDecision::Unknown(stop) => Err(stop),
            verdict => Ok(verdict),
        }
    }

    /// The violation of counts that have no choice together. It also names the last transactions that changed the first count.
    fn wrong(&self, ops: &[OpId], active: &[usize]) -> Violation {
        let (history, count) = (self.history, &self.rows.counts[active[0]]);
        let mut by_end = ops.to_vec();
        by_end.retain(|&op| history.outcome(op) != crate::history::Outcome::Fail);
        by_end.sort_by_rank_of(|&op| history.end(op));
        let mut writers: Vec<OpId> =
            self.rows.sums(history, count.key, &by_end).iter().filter_map(|sum| sum.0).collect();
        writers.retain(|&op| op != count.op);
        writers.sort_by_rank_of(|&op| {
            let is_later = history.is_timed() && history.start(op) > history.end(count.op);
            (is_later, is_later.then(|| history.start(op)), Reverse((history.start(op), op)))
        });
        // Those that began later matter only if there are no others.
        let is_earlier = |op: &OpId| !history.is_timed() || history.start(*op) <= history.end(count.op);
        if writers.iter().any(is_earlier) {
            writers.retain(is_earlier);
        }
        let others = active.iter().map(|&other| self.rows.counts[other].op).filter(|&op| op != count.op);
        let number = |op: OpId| ops.iter().position(|&other| other == op).unwrap_or(0) as u32;
        let mut with: Vec<u32> = others.chain(writers.into_iter().take(NAMED)).map(number).collect();
        with.sort_by_rank();
        with.dedup();
        // Counts that are wrong only together are about no single key.
        let key = active.iter().all(|&other| self.rows.counts[other].op == count.op).then_some(count.key.0);
        let proof = Proof::Read { reader: number(count.op), position: count.step as u32, with };
        Violation { anomaly: Anomaly::WrongCount, level: self.level, key, proof }
    }
}
