//! Histories with counters. A read returns a sum, which does not say which transactions it includes.
//!
//! Algorithm: first check everything except the counters, because a violation there is a violation of the whole history. Then
//! check totals: if every transaction only transfers amounts, all snapshots have the same total. Then run the transactions one
//! after the other ([`simulate`]). This explains the histories of real stores, and a total order is a witness for every level.
//! Otherwise try all possibilities ([`guess`]): a counter is a list whose elements were not recorded.
//!
//! Complexity: O(n) for histories of real stores. The worst case is exponential in the number of overlapping transactions, and
//! then the budget ends the check.

mod guess;
mod simulate;

use super::witness::keeps_recorded;
use super::{Budget, Limits, Stop, Trial};
use crate::anomaly::Anomaly;
use crate::certificate::{Proof, ReadFrom, Violation, Witness};
use crate::history::{Action, History, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};
use crate::naive;
use rustc_hash::FxHashMap;
use simulate::{Simulated, simulate};
use tribunal_base::sort::Sort;

/// The number of states that are tried per transaction before other methods are used.
const STATES: usize = 64;
/// The number of steps that guesses may take at first.
const GUESSES: u64 = 1 << 22;

/// The result of a check, or the limit that ended it.
pub(super) type Decided = Result<Result<Witness, Box<Violation>>, Stop>;

/// Checks a history with counters. Everything except the counters must already satisfy the level.
pub(super) fn judge(trial: &Trial<'_>, level: Level, budget: &Budget<'_>) -> Decided {
    let history = trial.history;
    if level.isolation() == Isolation::ReadUncommitted {
        // Any sum may have been there at some moment.
        return trial.solve_rest(level, budget);
    }
    if let Some(violation) = wrong_total(history, level) {
        return Ok(Err(Box::new(violation)));
    }
    let (mut never, mut unclear) = (false, Vec::new());
    for strength in [Strength::RealTime, Strength::Session] {
        let strongest = Level::new(Isolation::Serializable, strength);
        if strength == Strength::RealTime && !history.is_timed() || !strongest.implies(level) {
            continue;
        }
        match simulate(history, strength, STATES, budget)? {
            Simulated::Order(order) if keeps_recorded(history, &order) => {
                return Ok(Ok(witness(history, order)));
            }
            Simulated::Never => never |= strongest == level,
            Simulated::Order(_) => {}
            Simulated::Unclear => unclear.push((strength, strongest == level)),
        }
    }
    if history.is_guessed() {
        return Err(Stop::Beginning);
    }
    if never {
        let all =
            history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted).collect();
        return Ok(Err(Box::new(core(level, all))));
    }
    // If there are few guesses, all are tried. If there are many, a total order is found faster.
    let left = budget.limits.work.map_or(u64::MAX, |work| work.saturating_sub(budget.spent.get()));
    let work = Some(left.min(GUESSES));
    let few = budget.part(Limits { work, ..budget.limits }, false);
    match guess::judge(history, level, &few) {
        Err(Stop::Work) => budget.spent.set(budget.spent.get() + few.spent.get()),
        decided => return decided,
    }
    budget.check()?;
    for (strength, is_asked) in unclear {
        match simulate(history, strength, usize::MAX, budget)? {
            Simulated::Order(order) if keeps_recorded(history, &order) => {
                return Ok(Ok(witness(history, order)));
            }
            Simulated::Never if is_asked => {
                let all = history
                    .transactions()
                    .filter(|&t| history.outcome(t) != TransactionOutcome::Aborted)
                    .collect();
                return Ok(Err(Box::new(core(level, all))));
            }
            _ => {}
        }
    }
    guess::judge(history, level, budget)
}

impl Trial<'_> {
    /// Builds the witness of a level from an order. A transaction that appears twice reads at the first place and commits at the
    /// second. The caller must have replayed the order: it must explain all reads and respect the level. Returns `None` if the
    /// order contradicts the orders of versions that the store recorded, or if a read is wrong by itself. O(n log n).
    #[must_use]
    pub fn witness_of(&self, level: Level, order: Vec<u32>) -> Option<Witness> {
        let mut witness = witness(self.history, order);
        if level.isolation() == Isolation::ReadUncommitted {
            witness.reads_from.clear();
        }
        (self.sources.faults.is_empty() && keeps_recorded(self.history, &witness.commit_order))
            .then_some(witness)
    }
}

/// These transactions cannot be explained together.
pub(super) fn core(level: Level, transactions: Vec<u32>) -> Violation {
    let anomaly = match level.isolation() {
        Isolation::Serializable | Isolation::RepeatableRead => Anomaly::WriteSkew,
        Isolation::ReadCommitted => Anomaly::ThinAir,
        _ => Anomaly::ReadSkew,
    };
    let exhausted = transactions.len() > naive::MOST;
    Violation { anomaly, level, key: None, proof: Proof::Core { transactions, exhausted } }
}

/// Finds the sources of reads under a total order: each source is the last writer of the key. A transaction reads at its first
/// place in the order, and writes at its last place.
fn witness(history: &History, mut order: Vec<u32>) -> Witness {
    let mut last: FxHashMap<u32, u32> = FxHashMap::default();
    let mut reads_from = Vec::new();
    // For each transaction whether it has read, and how many of its places are left.
    let mut places = vec![(false, 0_u32); history.len()];
    order.iter().for_each(|&transaction| places[transaction as usize].1 += 1);
    order.retain(|&reader| {
        let (ops, (has_read, left)) = (history.ops(reader), &mut places[reader as usize]);
        for (position, op) in (0..).zip(ops).filter(|_| !*has_read) {
            let external =
                !ops[..position as usize].iter().any(|other| other.key == op.key && other.writes());
            if !op.writes() && external && history.outcome(reader) == TransactionOutcome::Committed {
                reads_from.push(ReadFrom { reader, position, source: last.get(&op.key).copied() });
            }
        }
        (*has_read, *left) = (true, *left - 1);
        last.extend(ops.iter().filter(|op| *left == 0 && op.writes()).map(|op| (op.key, reader)));
        *left == 0
    });
    reads_from.sort_by_rank_of(|read| (read.reader, read.position));
    Witness { commit_order: order, reads_from }
}

/// Finds a transaction that read counters with an impossible total. If their initial values were not recorded, two transactions
/// must disagree.
fn wrong_total(history: &History, level: Level) -> Option<Violation> {
    let refuted = [Isolation::ParallelSnapshot, Isolation::PrefixConsistency]
        .map(|isolation| Level::new(isolation, Strength::Free))
        .into_iter()
        .find(|&weaker| level.implies(weaker))?;
    // Readers of the same counters share an entry: whether the total is constant, and what the first reader found.
    let mut known: FxHashMap<Vec<u32>, (bool, u32, u64)> = FxHashMap::default();
    for reader in history.transactions().filter(|&t| history.outcome(t) == TransactionOutcome::Committed) {
        let ops = history.ops(reader);
        let mut read: Vec<(u32, u64)> = Vec::new();
        for op in ops.iter().filter(|op| history.is_counter(op.key)) {
            if op.writes() {
                read.clear();
                break;
            }
            read.push((op.key, op.value.wrapping_sub(history.initial(op.key))));
        }
        // The first read of each key counts.
        read.sort_by_rank_of(|&(key, _)| key);
        read.dedup_by_key(|&mut (key, _)| key);
        let total = read.iter().fold(0_u64, |sum, &(_, value)| sum.wrapping_add(value));
        let guessed = history.is_guessed() || read.iter().any(|&(key, _)| history.is_free(key));
        if read.is_empty() || total == 0 && !guessed {
            continue;
        }
        let keys: Vec<u32> = read.iter().map(|&(key, _)| key).collect();
        let (constant, other, found) =
            *known.entry(keys).or_insert_with_key(|keys| (closed(history, keys), reader, total));
        if constant && (!guessed || found != total) {
            let position = ops.iter().position(|op| history.is_counter(op.key))?;
            let with = if guessed { vec![other] } else { Vec::new() };
            let proof = Proof::Read { reader, position: position as u32, with };
            let key = Some(ops[position].key);
            return Some(Violation { anomaly: Anomaly::WrongTotal, level: refuted, key, proof });
        }
    }
    None
}

/// Whether no transaction changes the total of these counters.
fn closed(history: &History, keys: &[u32]) -> bool {
    let keeps = |t: u32| {
        let added = history.ops(t).iter().filter(|op| op.action == Action::Add);
        let here = added.filter(|op| keys.binary_search(&op.key).is_ok());
        here.fold(0_u64, |sum, op| sum.wrapping_add(op.value)) == 0
    };
    history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted).all(keeps)
}
