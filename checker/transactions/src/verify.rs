//! Checks evidence with code that shares nothing with the engine.
//!
//! A witness names the commit order and the source of each read: its reads are replayed, and the least visible sets are
//! computed as the level defines them. A violation names one read, a cycle whose every step must be certain, or
//! transactions whose reads no order explains. The verifier searches for that order itself.

mod cycle;
mod facts;
mod read;
mod replay;
mod search;
mod visible;

use crate::certificate::{Names, Proof, Violation, Witness};
use crate::history::{Count, History, TransactionOutcome};
use crate::level::{Isolation, Level};
use crate::naive;
use rustc_hash::FxHashSet;
pub use search::Allowance;
use std::fmt;
use tribunal_base::limits::ask;

/// The steps of each turn of a search. The last one takes some seconds.
const TURNS: [u64; 4] = [1 << 20, 1 << 23, 1 << 26, 1 << 29];

/// Why evidence was not accepted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Fault {
    /// It makes a false claim.
    Refuted(String),
    /// It may be right, but is too large to be checked.
    Unverified(String),
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refuted(why) | Self::Unverified(why) => f.write_str(why),
        }
    }
}

impl std::error::Error for Fault {}

/// The error for evidence that makes a false claim.
fn refuted<T>(why: impl Into<String>) -> Result<T, Fault> {
    Err(Fault::Refuted(why.into()))
}

/// Checks that a witness shows that the history satisfies the level. O(n log n), and O(n² / 64) for causality where no
/// stronger level explains it.
///
/// # Errors
/// The reason why the witness is wrong.
pub fn witness(history: &History, level: Level, witness: &Witness) -> Result<(), Fault> {
    if level.isolation() == Isolation::RepeatableRead
        && let Some(found) = history.without_misses()
    {
        let mut own = witness.clone();
        // Claims about the other reads are ignored.
        own.reads_from.retain_mut(|read| {
            let known = (read.reader as usize) < history.len();
            let here = known.then(|| found.here(history, read.reader, read.position)).flatten();
            here.is_some_and(|here| {
                read.position = here;
                true
            })
        });
        return self::witness(&found.history, level, &own);
    }
    let level = level.of_items();
    let replay = replay::Replay::new(history, level, witness)?;
    visible::check(&replay, level)
}

/// Checks that a violation refutes the level.
///
/// # Errors
/// The reason why the evidence is wrong, or that it is too large.
pub fn violation(history: &History, level: Level, violation: &Violation) -> Result<(), Fault> {
    polled(history, level, violation, Allowance::FULL)
}

/// Like [`violation`], with a bound on each search.
///
/// # Errors
/// The reason why the evidence is wrong, or that it is too large.
pub fn polled(
    history: &History,
    level: Level,
    violation: &Violation,
    allowance: Allowance<'_>,
) -> Result<(), Fault> {
    if level.isolation() == Isolation::RepeatableRead
        && let Some(found) = history.without_misses()
    {
        let here = |t: u32, position| {
            let known = (t as usize) < history.len();
            known.then(|| found.here(history, t, position)).flatten().unwrap_or(u32::MAX)
        };
        let names = Names { transaction: &Some, position: &here, key: &|key| key };
        let Some(own) = violation.renamed(&names) else { return refuted("it names no transactions") };
        return polled(&found.history, level, &own, allowance);
    }
    let level = level.of_items();
    if !level.implies(violation.level) {
        return refuted(format!("it refutes {}, which {level} does not imply", violation.level));
    }
    let known = |t: &u32| (*t as usize) < history.len() && history.outcome(*t) != TransactionOutcome::Aborted;
    match &violation.proof {
        Proof::Read { reader, position, with } => {
            if !known(reader) || with.iter().any(|&t| t as usize >= history.len()) {
                return refuted("it names a transaction that did not commit");
            }
            read::check(history, violation, *reader, *position, with)
        }
        Proof::Cycle(steps) => {
            if !steps.iter().all(|step| known(&step.from) && known(&step.to)) {
                return refuted("it names a transaction that did not commit");
            }
            cycle::check(history, violation.level, steps)
        }
        Proof::Core { transactions, exhausted: true } => {
            no_order(history, violation.level, transactions, &[], allowance)
        }
        Proof::Core { transactions, exhausted: false } => {
            if transactions.len() > naive::MOST || !transactions.iter().all(known) {
                return refuted("it names too many transactions, or some that did not commit");
            }
            let facts = facts::Facts::new(history);
            if let Some(missing) = transactions.iter().find_map(|&t| facts.missing(t, transactions)) {
                return refuted(format!(
                    "transaction {missing} may have written what one of the others read"
                ));
            }
            let (part, _) = history.part(|t| transactions.contains(&t));
            let holds = search::has_order(
                &part,
                violation.level,
                &|_| true,
                &[],
                Allowance { steps: u64::MAX, ..allowance },
            )
            .unwrap_or_else(|| !naive::satisfied(&part, &[violation.level]).is_empty());
            if holds { refuted("the transactions that it names satisfy the level") } else { Ok(()) }
        }
    }
}

/// Whether some order explains the reads of the `named` transactions. `None` if that takes more than `steps`.
#[must_use]
pub fn has_order(history: &History, level: Level, named: &[u32], steps: u64) -> Option<bool> {
    let named: FxHashSet<u32> = named.iter().copied().collect();
    let found = (level.isolation() == Isolation::RepeatableRead).then(|| history.without_misses()).flatten();
    let history = found.as_ref().map_or(history, |found| &found.history);

    search::has_order(history, level, &|t| named.contains(&t), &[], Allowance { steps, poll: &ask })
}

/// Checks that no order explains the reads of the `named` transactions, or else those of all transactions.
///
/// # Errors
/// If the history satisfies the level, or the search is too large.
pub fn no_order(
    history: &History,
    level: Level,
    named: &[u32],
    counts: &[Count],
    allowance: Allowance<'_>,
) -> Result<(), Fault> {
    let named: FxHashSet<u32> = named.iter().copied().collect();
    let is_left_out = |t: u32| history.outcome(t) != TransactionOutcome::Aborted && !named.contains(&t);
    let mut is_part_open = history.transactions().any(is_left_out);

    // Either search may be far longer than the other, so they take turns.
    let turns = TURNS.into_iter().enumerate().filter(|&(turn, steps)| turn == 0 || steps <= allowance.steps);
    for (_, steps) in turns {
        let allowance = Allowance { steps: steps.min(allowance.steps), ..allowance };
        if is_part_open {
            match search::has_order(history, level, &|t| named.contains(&t), counts, allowance) {
                Some(false) => return Ok(()),
                found => is_part_open = found.is_none(),
            }
        }
        match search::has_order(history, level, &|_| true, counts, allowance) {
            Some(false) => return Ok(()),
            Some(true) => return refuted(format!("the history satisfies {level}")),
            None => {}
        }
    }
    Err(Fault::Unverified("the transactions that it names have too many orders to be searched".into()))
}
