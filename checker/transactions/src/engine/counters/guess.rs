//! Counters as lists whose elements were not recorded: every list that fits the sums is tried.
//!
//! ```text
//! T1 adds 2, T2 adds 1, T3 adds 1, and a read returned 3:      [T1 T2], [T2 T1], [T1 T3] or [T3 T1]
//! ```

use super::super::{Budget, IsolationDecision, Limits, Stop, Trial};
use super::{Decided, core};
use crate::certificate::Violation;
use crate::history::{Action, Builder, History, Op, TransactionOutcome};
use crate::level::Level;
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// A guess about a counter: the transactions that added to it, in order, and how many of them each read saw.
#[derive(Clone, Default)]
struct Guess {
    order: Vec<u32>,
    seen: Vec<usize>,
}

/// A read of a counter.
#[derive(Clone, Copy)]
struct Read {
    reader: u32,
    /// The sum without the reader's own additions.
    others: u64,
    /// Whether the reader had added something.
    own: bool,
}

/// The counters of a history with their reads.
type Reads = Vec<(u32, Vec<Read>)>;

/// Tries all guesses about all counters.
///
/// # Errors
/// The limit that was reached.
pub(super) fn judge(history: &History, level: Level, budget: &Budget<'_>) -> Decided {
    let reads = reads(history);
    let mut all: Vec<Guesses<'_>> =
        reads.iter().map(|(key, reads)| Guesses::new(history, *key, reads)).collect();
    // Count as with digits: advance the first counter. When it has no more guesses, restart it and advance the next one.
    let mut chosen: Vec<Guess> = Vec::with_capacity(all.len());
    for guesses in &mut all {
        let Some(first) = guesses.next(budget)? else { return Ok(Err(Box::new(whole(history, level)))) };
        chosen.push(first);
    }
    loop {
        let lists: FxHashMap<u32, &Guess> = reads.iter().map(|(key, _)| *key).zip(&chosen).collect();
        if let Some(history) = listed(history, &lists)
            && let Ok(trial) = Trial::new(&history)
        {
            let rest = budget.limits.work.map(|work| work.saturating_sub(budget.spent.get()));
            let (verdict, work) = trial.first(level, Limits { work: rest, memory: None, ..budget.limits });
            budget.share(work);
            match verdict {
                IsolationDecision::Consistent(witness) => return Ok(Ok(witness)),
                IsolationDecision::Violated(_) => {}
                IsolationDecision::Unknown(stop) => return Err(stop),
            }
        }
        budget.spend(history.all_ops().len() as u64);
        let mut digit = 0;
        loop {
            let Some(guesses) = all.get_mut(digit) else { return Ok(Err(Box::new(whole(history, level)))) };
            if let Some(next) = guesses.next(budget)? {
                chosen[digit] = next;
                break;
            }
            guesses.begin();
            let Some(first) = guesses.next(budget)? else { return Ok(Err(Box::new(whole(history, level)))) };
            chosen[digit] = first;
            digit += 1;
        }
    }
}

/// A violation whose core is the whole history.
fn whole(history: &History, level: Level) -> Violation {
    core(
        level,
        history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted).collect(),
    )
}

fn reads(history: &History) -> Reads {
    let mut reads: std::collections::BTreeMap<u32, Vec<Read>> = std::collections::BTreeMap::new();
    for reader in history.transactions() {
        let ops = history.ops(reader);
        for (at, op) in ops.iter().enumerate().filter(|(_, op)| history.is_counter(op.key)) {
            let of = reads.entry(op.key).or_default();
            if op.writes() || history.outcome(reader) != TransactionOutcome::Committed {
                continue;
            }
            let own: Vec<&Op> = ops[..at].iter().filter(|o| o.key == op.key && o.writes()).collect();
            let others = own.iter().fold(op.value, |sum, op| sum.wrapping_sub(op.value));
            of.push(Read { reader, others, own: !own.is_empty() });
        }
    }
    reads.into_iter().collect()
}

/// Enumerates all orders of a counter's writers that explain its reads. An order is only as long as the reads need.
struct Guesses<'a> {
    reads: &'a [Read],
    /// Each writer, and the amount that it added.
    writers: Vec<(u32, u64)>,
    /// The writers in the order, by number, and the sums before and after each.
    order: Vec<usize>,
    sums: Vec<u64>,
    /// Whether the counter may have any initial value, and the other initial values that fit this order.
    is_free: bool,
    beginnings: Vec<u64>,
    /// For each read, the lengths of the prefixes of the order that it may have seen, and which of them is next.
    fits: Vec<Vec<usize>>,
    next: Vec<usize>,
    /// Whether the order has guesses left. `None` means that the order is new.
    has_more: Option<bool>,
    is_over: bool,
}

impl<'a> Guesses<'a> {
    fn new(history: &History, key: u32, reads: &'a [Read]) -> Self {
        let adds = |t: u32| {
            let ops = history.ops(t).iter().filter(|op| op.key == key && op.action == Action::Add);
            ops.map(|op| op.value).reduce(u64::wrapping_add)
        };
        let writers = history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted);
        let writers = writers.filter_map(|t| Some((t, adds(t)?))).collect();
        let is_free = history.is_free(key);
        let sums = vec![if is_free { 0 } else { history.initial(key) }];
        let (order, beginnings, fits, next) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        Self { reads, writers, order, sums, is_free, beginnings, fits, next, has_more: None, is_over: false }
    }

    /// Begins with the first guess again.
    fn begin(&mut self) {
        self.order.clear();
        self.sums.truncate(1);
        (self.has_more, self.is_over) = (None, false);
    }

    /// The next guess.
    ///
    /// # Errors
    /// The limit that was reached.
    fn next(&mut self, budget: &Budget<'_>) -> Result<Option<Guess>, Stop> {
        while !self.is_over {
            budget.spend(1 + self.reads.len() as u64);
            budget.check()?;
            if self.has_more.is_none() {
                self.look();
            }
            if self.has_more == Some(true) {
                let seen: Vec<usize> = self.fits.iter().zip(&self.next).map(|(fits, &at)| fits[at]).collect();
                self.turn();
                // The order is as long as the longest that was seen.
                let ends = seen.iter().zip(self.reads).map(|(&length, read)| length + usize::from(read.own));
                if ends.max().unwrap_or(0) == self.order.len() {
                    let order = self.order.iter().map(|&writer| self.writers[writer].0).collect();
                    return Ok(Some(Guess { order, seen }));
                }
                continue;
            }
            self.is_over = !self.go_on();
        }
        Ok(None)
    }

    /// Finds the possible initial values of the counter, and the prefixes of the order that each read may have seen.
    fn look(&mut self) {
        self.beginnings = match self.reads.first().filter(|_| self.is_free) {
            Some(first) => self.sums.iter().map(|&sum| first.others.wrapping_sub(sum)).collect(),
            None => vec![0],
        };
        self.beginnings.sort_by_rank();
        self.beginnings.dedup();
        self.fit();
    }

    /// Moves to the next initial value for which each read has a prefix that fits.
    fn fit(&mut self) {
        let Self { reads, writers, order, sums, .. } = self;
        let fits = |read: &Read, beginning: u64| -> Vec<usize> {
            let place = order.iter().position(|&writer| writers[writer].0 == read.reader);
            // The reader's own addition comes after the prefix that it saw, and directly after it if it added before the read.
            let right = |&length: &usize| {
                if read.own { place == Some(length) } else { place.is_none_or(|own| length <= own) }
            };
            let seen = |&length: &usize| sums[length].wrapping_add(beginning) == read.others;
            (0..sums.len()).filter(seen).filter(right).collect()
        };
        self.has_more = Some(false);
        while let Some(beginning) = self.beginnings.pop() {
            self.fits = reads.iter().map(|read| fits(read, beginning)).collect();
            if self.fits.iter().all(|fits| !fits.is_empty()) {
                self.next = vec![0; reads.len()];
                self.has_more = Some(true);
                return;
            }
        }
    }

    /// Moves to other lengths of the same order, or to another initial value.
    fn turn(&mut self) {
        for (at, fits) in self.next.iter_mut().zip(&self.fits) {
            *at += 1;
            if *at < fits.len() {
                return;
            }
            *at = 0;
        }
        self.fit();
    }

    /// Moves to the next order, a longer one if possible. Returns false if this was the last.
    fn go_on(&mut self) -> bool {
        let mut from = 0;
        loop {
            let next = (from..self.writers.len()).find(|writer| !self.order.contains(writer));
            if let Some(writer) = next {
                self.order.push(writer);
                self.sums.push(self.sums[self.sums.len() - 1].wrapping_add(self.writers[writer].1));
                self.has_more = None;
                return true;
            }
            let Some(last) = self.order.pop() else { return false };
            self.sums.pop();
            from = last + 1;
        }
    }
}

/// The history with lists instead of counters. Each element is the position of an addition.
fn listed(history: &History, lists: &FxHashMap<u32, &Guess>) -> Option<History> {
    let mut builder = Builder::new();
    builder.widened(history.is_widened);
    let mut read = FxHashMap::default();
    let elements = |key: u32, writer: u32| {
        let range = history.range(writer);
        range.filter(move |&at| {
            let op = history.all_ops()[at];
            op.key == key && op.action == Action::Add
        })
    };
    for transaction in history.transactions() {
        let interval = history.is_timed().then(|| (history.start(transaction), history.end(transaction)));
        builder.begin(history.session(transaction), history.outcome(transaction), interval);
        for at in history.range(transaction) {
            let op = history.all_ops()[at];
            match (op.action, lists.get(&op.key)) {
                (Action::Add, _) => builder.append(op.key, at as u64),
                (Action::Read | Action::ReadByCursor | Action::Miss, Some(guess)) => {
                    if history.outcome(transaction) != TransactionOutcome::Committed {
                        continue;
                    }
                    let number: &mut usize = read.entry(op.key).or_default();
                    let seen = guess.order.iter().take(guess.seen[*number]);
                    *number += 1;
                    let mut list: Vec<u64> =
                        seen.flat_map(|&writer| elements(op.key, writer)).map(|at| at as u64).collect();
                    list.extend(elements(op.key, transaction).filter(|&own| own < at).map(|at| at as u64));
                    _ = builder.read_list(op.key, &list);
                }
                (Action::Read, None) => builder.read(op.key, op.value),
                (Action::Miss, None) => builder.miss(op.key, op.value),
                (Action::ReadByCursor, None) => builder.read_by_cursor(op.key, op.value),
                (Action::Write, _) => builder.write(op.key, op.value),
                (Action::Append, _) => builder.append(op.key, op.value),
                (Action::ReadList, _) => _ = builder.read_list(op.key, history.list(op)),
            }
            builder.initial_of(op.key, history.initial(op.key));
        }
    }
    for (key, order) in history.recorded() {
        builder.versions(*key, order);
    }
    builder.finish().ok()
}
