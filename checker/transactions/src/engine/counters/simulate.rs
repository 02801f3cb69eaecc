//! Runs the transactions one after the other, as a store may have run them.
//!
//! A read-only transaction that finds its recorded values goes first, because it affects no other. Otherwise the writers that may
//! come next are tried, earliest end first (Wing & Gong 1993). A state that has failed is not entered again (Lowe 2017). A
//! transaction of unknown outcome is tried when a reader misses something that it wrote.

use super::super::{Budget, Stop};
use crate::history::{Action, History, NEVER, Op, TransactionOutcome};
use crate::level::Strength;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

pub(super) enum Simulated {
    /// All committed transactions, and some of unknown outcome.
    Order(Vec<u32>),
    /// There is no order.
    Never,
    /// The search gave up after too many states.
    Unclear,
}

/// A choice that was made.
struct Frame {
    transaction: u32,
    /// Its changes, each a key and its old value.
    undo: usize,
    /// The other transactions that may come instead.
    others: Vec<u32>,
}

struct Simulation<'a> {
    history: &'a History,
    strength: Strength,
    /// The committed transactions of each session, and how many are done.
    sessions: Vec<Vec<u32>>,
    done: Vec<usize>,
    unknown: Vec<u32>,
    used: Vec<bool>,
    registers: Vec<u64>,
    /// Counters whose value no read has fixed yet. Their register holds the sum of the additions so far.
    free: Vec<bool>,
    /// The counters that were free at the start.
    began_free: Vec<u32>,
    lists: FxHashMap<u32, Vec<u64>>,
    /// A key, its old value, and whether it was free.
    changes: Vec<(u32, u64, bool)>,
    /// Whether the state depends only on the set of finished transactions, and not on their order.
    commutes: bool,
}

/// Tries at most the given number of states per transaction.
///
/// # Errors
/// The limit that was reached.
pub(super) fn simulate(
    history: &History,
    strength: Strength,
    states: usize,
    budget: &Budget<'_>,
) -> Result<Simulated, Stop> {
    let mut sessions = vec![Vec::new(); history.sessions() as usize];
    let mut unknown = Vec::new();
    for transaction in history.transactions() {
        match history.outcome(transaction) {
            TransactionOutcome::Committed => {
                sessions[history.session(transaction) as usize].push(transaction);
            }
            TransactionOutcome::Unknown => unknown.push(transaction),
            TransactionOutcome::Aborted => {}
        }
    }
    let all: usize = sessions.iter().map(Vec::len).sum();
    let mut simulation = Simulation {
        history,
        strength,
        done: vec![0; sessions.len()],
        sessions,
        unknown,
        used: vec![false; history.len()],
        registers: (0..history.keys())
            .map(|key| if history.is_free(key) { 0 } else { history.initial(key) })
            .collect(),
        free: (0..history.keys()).map(|key| history.is_free(key)).collect(),
        began_free: history.free(),
        lists: FxHashMap::default(),
        changes: Vec::new(),
        commutes: history.all_ops().iter().all(|op| !matches!(op.action, Action::Write | Action::Append)),
    };
    let mut frames: Vec<Frame> = Vec::new();
    let mut seen: FxHashSet<Box<[u64]>> = FxHashSet::default();
    let mut committed = 0;
    loop {
        if committed == all {
            return Ok(Simulated::Order(frames.into_iter().map(|frame| frame.transaction).collect()));
        }
        budget.check()?;
        budget.spend(simulation.sessions.len() as u64);
        let (mut next, reads) = simulation.next();
        if !reads {
            let state = simulation.state();
            budget.hold(size_of_val(&*state) + 3 * size_of::<usize>())?;
            if !seen.insert(state) {
                next.clear();
            }
            if seen.len() > states.saturating_mul(all + 16) {
                return Ok(Simulated::Unclear);
            }
        }
        // Backtrack to the last choice that has an alternative.
        while next.is_empty() {
            let Some(frame) = frames.pop() else { return Ok(Simulated::Never) };
            simulation.undo(&frame);
            committed -= usize::from(history.outcome(frame.transaction) == TransactionOutcome::Committed);
            next = frame.others;
        }
        let transaction = next.remove(0);
        let undo = simulation.changes.len();
        simulation.apply(transaction);
        committed += usize::from(history.outcome(transaction) == TransactionOutcome::Committed);
        frames.push(Frame { transaction, undo, others: next });
    }
}

impl Simulation<'_> {
    /// The transactions that may come next, and whether the result is one read-only transaction.
    fn next(&self) -> (Vec<u32>, bool) {
        let history = self.history;
        let fronts = self.sessions.iter().zip(&self.done).filter_map(|(of, &done)| of.get(done).copied());
        // A transaction that begins after the end of another one comes after it.
        let timed = self.strength == Strength::RealTime;
        let end = fronts.clone().map(|t| history.end(t)).min().unwrap_or(NEVER);
        let ready = |t: &u32| !timed || history.start(*t) <= end;
        let mut writers = Vec::new();
        let mut missed = Vec::new();
        for transaction in fronts.filter(ready) {
            match self.runs(transaction) {
                Err(key) => missed.push(key),
                Ok(()) if !history.ops(transaction).iter().any(|op| op.writes() || self.is_free(op.key)) => {
                    return (vec![transaction], true);
                }
                // The first reader of a free counter fixes its value.
                Ok(()) => writers.push(transaction),
            }
        }
        writers.sort_by_rank_of(|&t| (history.end(t), t));
        let before = |t: u32| {
            let of = history.session(t) as usize;
            self.sessions[of].get(self.done[of]).is_none_or(|&next| next > t)
        };
        let helps = |t: u32| {
            !self.commutes || history.ops(t).iter().any(|op| op.writes() && missed.contains(&op.key))
        };
        let free = self.unknown.iter().copied().filter(|&t| !self.used[t as usize] && ready(&t));
        writers.extend(free.filter(|&t| before(t) && helps(t)));
        (writers, false)
    }

    fn is_free(&self, key: u32) -> bool {
        self.free[key as usize]
    }

    /// Checks that a transaction would find the values that it read. The error is the key where something is missing.
    fn runs(&self, transaction: u32) -> Result<(), u32> {
        let history = self.history;
        let ops = history.ops(transaction);
        for (at, op) in ops.iter().enumerate().filter(|(_, op)| !op.writes()) {
            let own = || ops[..at].iter().filter(|other| other.key == op.key && other.writes());
            let right = if op.action == Action::ReadList {
                let list = history.list(*op);
                let held = self.lists.get(&op.key).map_or(&[][..], Vec::as_slice);
                list.len() == held.len() + own().count()
                    && list.starts_with(held)
                    && list[held.len()..].iter().zip(own()).all(|(element, op)| *element == op.value)
            } else {
                let add = |held: u64, other: &Op| {
                    if other.action == Action::Add { held.wrapping_add(other.value) } else { other.value }
                };
                if self.is_free(op.key) {
                    // All its reads of the counter must agree.
                    let reads = |other: &&Op| other.key == op.key && !other.writes();
                    let first = ops[..at].iter().position(|other| reads(&other));
                    first.is_none_or(|first| {
                        let since =
                            ops[first..at].iter().filter(|other| other.key == op.key && other.writes());
                        since.fold(ops[first].value, add) == op.value
                    })
                } else {
                    own().fold(self.registers[op.key as usize], add) == op.value
                }
            };
            if !right {
                return Err(op.key);
            }
        }
        Ok(())
    }

    fn apply(&mut self, transaction: u32) {
        let history = self.history;
        let is_known = history.outcome(transaction) == TransactionOutcome::Committed;
        if is_known {
            self.done[history.session(transaction) as usize] += 1;
        } else {
            self.used[transaction as usize] = true;
        }
        for op in history.ops(transaction) {
            let (held, free) = (&mut self.registers[op.key as usize], &mut self.free[op.key as usize]);
            match op.action {
                Action::Read | Action::ReadByCursor | Action::Miss if *free && is_known => {
                    self.changes.push((op.key, *held, true));
                    (*held, *free) = (op.value, false);
                }
                Action::Write | Action::Add => {
                    self.changes.push((op.key, *held, *free));
                    *held = if op.action == Action::Add { held.wrapping_add(op.value) } else { op.value };
                }
                Action::Append => {
                    self.changes.push((op.key, 0, false));
                    self.lists.entry(op.key).or_default().push(op.value);
                }
                _ => {}
            }
        }
    }

    fn undo(&mut self, frame: &Frame) {
        while self.changes.len() > frame.undo
            && let Some((key, held, free)) = self.changes.pop()
        {
            match self.lists.get_mut(&key) {
                Some(list) => drop(list.pop()),
                None => (self.registers[key as usize], self.free[key as usize]) = (held, free),
            }
        }
        let of = self.history.session(frame.transaction) as usize;
        if self.history.outcome(frame.transaction) == TransactionOutcome::Committed {
            self.done[of] -= 1;
        } else {
            self.used[frame.transaction as usize] = false;
        }
    }

    /// The state that the rest of the search depends on.
    fn state(&self) -> Box<[u64]> {
        let mut state: Vec<u64> = self.done.iter().map(|&done| done as u64).collect();
        state.extend(self.unknown.iter().filter(|&&t| self.used[t as usize]).map(|&t| u64::from(t)));
        for &key in &self.began_free {
            state.extend([self.free[key as usize].into(), self.registers[key as usize]]);
        }
        if !self.commutes {
            state.push(u64::MAX);
            state.extend(&self.registers);
            let mut lists: Vec<_> = self.lists.iter().collect();
            lists.sort_by_rank_of(|(key, _)| **key);
            for (&key, list) in lists {
                state.extend([u64::from(key), list.len() as u64]);
                state.extend(list);
            }
        }
        state.into()
    }
}
