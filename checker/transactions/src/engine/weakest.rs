//! Finds the weakest level that the transactions of a violation break by themselves, and as few of them as show it.
//!
//! The name of a cycle depends on the level at which it was found: a fractured read breaks serializability, too. So the few
//! transactions involved are checked again, weakest level first, with only the reads whose writers are among them. Adding
//! transactions back cannot repair the violation: they add no source, and no order depends on the absence of a transaction.

mod core;
mod effort;

use super::{IsolationDecision, Limits, Trial};
use crate::certificate::{Because, Names, Proof, Step, Violation};
use crate::history::{Action, Builder, History, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};
use crate::naive;
use crate::search::is_serial;
use crate::sources::{NONE, OPEN, Read};
use effort::Effort;
use rustc_hash::FxHashMap;
use tribunal_base::interner::Interner;
use tribunal_base::sort::Sort;

/// The maximum number of transactions that are checked again.
const MOST: usize = 48;

const UPWARDS: [Isolation; 9] = [
    Isolation::ReadUncommitted,
    Isolation::ReadCommitted,
    Isolation::MonotonicAtomicView,
    Isolation::ReadAtomic,
    Isolation::TransactionalCausal,
    Isolation::ParallelSnapshot,
    Isolation::PrefixConsistency,
    Isolation::Snapshot,
    Isolation::Serializable,
];

/// The best evidence that is found with a few times the `work` of the verdict, or until the caller asks to stop.
pub(super) fn explained(
    trial: &Trial<'_>,
    violation: Box<Violation>,
    work: u64,
    limits: Limits<'_>,
) -> Box<Violation> {
    let mut violation = weakest(trial, violation, &Effort::new(work, limits));
    if let Proof::Core { transactions, exhausted: true } = &mut violation.proof
        && trial.sources.faults.is_empty()
        && let Some(fewer) = core::smallest(trial, violation.level, transactions, &Effort::new(work, limits))
    {
        *transactions = fewer;
    }
    violation
}

fn weakest(trial: &Trial<'_>, violation: Box<Violation>, effort: &Effort<'_>) -> Box<Violation> {
    // If there are faults, only read uncommitted gets here. Then aborted transactions matter, too.
    if matches!(violation.proof, Proof::Read { .. }) || !trial.sources.faults.is_empty() {
        return violation;
    }
    let is_core = |violation: &Violation| matches!(violation.proof, Proof::Core { .. });
    let judge = |set: &[u32], level: Level| -> Option<Box<Violation>> {
        let of = |shown| {
            let part = (!effort.is_over()).then(|| Part::new(trial, set, shown))??;
            let IsolationDecision::Violated(found) = effort.judge(&Trial::new(&part.history).ok()?, level)
            else {
                return None;
            };
            part.back(&found).map(Box::new)
        };
        // A core must hold by itself, without the reads of other transactions.
        of(true).and_then(|found| if is_core(&found) { of(false) } else { Some(found) })
    };
    // Sums have no sources, so every transaction that adds to a counter must stay with its readers.
    if let (Proof::Core { transactions, .. }, true) = (&violation.proof, trial.history.has_counters()) {
        let here = |&t: &u32| trial.history.outcome(t) != TransactionOutcome::Aborted;
        let all: Vec<u32> = trial.history.transactions().filter(here).collect();
        let exhausted = all.len() > naive::MOST;
        let transactions = if exhausted { transactions.clone() } else { all };
        return Box::new(Violation { proof: Proof::Core { transactions, exhausted }, ..*violation });
    }
    let few = |set: &Vec<u32>| set.len() <= MOST;
    // A core may depend on transactions that it does not name. In a small history, all of them are tried.
    let all =
        trial.history.transactions().filter(|&t| trial.history.outcome(t) != TransactionOutcome::Aborted);
    let all: Vec<u32> = all.take(MOST + 1).collect();
    let named = violation.witnesses();
    let level = violation.level;
    let alone = Some(named.clone()).filter(few);
    let by_themselves =
        alone.and_then(|set| Some((judge(&set, level).filter(|found| !is_core(found))?, set)));
    let found = by_themselves.or_else(|| {
        let closed = [&named, &all].into_iter().filter_map(|set| closed(trial, set));
        closed.into_iter().find_map(|set| judge(&set, level).map(|found| (found, set)))
    });
    let Some((mut best, mut set)) = found else {
        return match violation.proof {
            Proof::Core { transactions, .. } => {
                // It may depend on any transaction.
                let exhausted = all.len() > naive::MOST;
                let transactions = if exhausted { transactions } else { all };
                Box::new(Violation { proof: Proof::Core { transactions, exhausted }, ..*violation })
            }
            _ => violation,
        };
    };
    let whole = |set: &[u32]| closed(trial, set).is_some_and(|closed| closed == set);
    let is_whole = whole(&set);
    let strengths = [Strength::Free, Strength::Session, Strength::RealTime];
    let weaker =
        UPWARDS.iter().flat_map(|&isolation| strengths.map(|strength| Level::new(isolation, strength)));
    for weaker in weaker.filter(|&weaker| weaker != level && level.implies(weaker)) {
        // The verifier searches further at the levels that have a serial order.
        let may_be_core = is_whole && (is_serial(weaker) || set.len() <= naive::MOST);
        if let Some(found) = judge(&set, weaker).filter(|found| may_be_core || !is_core(found)) {
            best = found;
            break;
        }
    }
    if !is_core(&best) {
        return best;
    }
    // No single cycle shows it, so remove the transactions that are not needed.
    let level = best.level;
    let mut at = set.len();
    while at > 0 && !effort.is_over() {
        at -= 1;
        let rest: Vec<u32> = set.iter().copied().filter(|&t| t != set[at]).collect();
        if !rest.is_empty()
            && whole(&rest)
            && let Some(found) = judge(&rest, level)
        {
            (best, set) = (found, rest);
            at = at.min(set.len());
        }
    }
    if is_core(&best) {
        best.proof = Proof::Core { exhausted: set.len() > naive::MOST, transactions: set };
    }
    best
}

/// Adds all transactions that may have written the values that these read. Returns `None` if there are too many.
fn closed(trial: &Trial<'_>, transactions: &[u32]) -> Option<Vec<u32>> {
    let (history, sources) = (trial.history, &trial.sources);
    let add = |version: u32, set: &mut Vec<u32>| {
        let writer = sources.writer(version);
        if writer != NONE && !set.contains(&writer) {
            set.push(writer);
        }
    };
    let mut set = transactions.to_vec();
    let mut at = 0;
    while let Some(&transaction) = set.get(at) {
        at += 1;
        if set.len() > MOST {
            return None;
        }
        for &read in trial.accesses().reads.of(transaction) {
            let source = sources.reads[read as usize].source;
            if source & OPEN == 0 {
                add(source, &mut set);
            } else {
                sources.open[(source & !OPEN) as usize].iter().for_each(|&version| add(version, &mut set));
            }
        }
        // For a list, add the writers of all its elements.
        let lists = history.ops(transaction).iter().filter(|op| op.action == Action::ReadList);
        for op in lists.filter(|_| history.outcome(transaction) == TransactionOutcome::Committed) {
            let length = history.list(*op).len();
            let mut version = sources.versions_of(op.key).start;
            let mut covered = 0;
            while covered < length && sources.next[version as usize] != NONE {
                version = sources.next[version as usize];
                let writer = sources.writer(version);
                let appends =
                    |other: &&crate::history::Op| other.key == op.key && other.action == Action::Append;
                covered += history.ops(writer).iter().filter(appends).count();
                add(version, &mut set);
                if set.len() > MOST {
                    return None;
                }
            }
        }
    }
    set.sort_by_rank();
    Some(set)
}

/// Some transactions of a history, with names of their own for sessions, keys and operations.
pub(super) struct Part<'a> {
    pub history: History,
    transactions: &'a [u32],
    keys: Vec<u32>,
    /// For each transaction the places of the operations that were kept.
    kept: Vec<Vec<u32>>,
    /// Whether the whole history has recorded orders of versions.
    recorded: bool,
}

impl<'a> Part<'a> {
    /// With `shown`, it includes the orders of appends that other readers saw in the lists.
    pub(super) fn new(trial: &Trial<'_>, transactions: &'a [u32], shown: bool) -> Option<Self> {
        let (whole, sources) = (trial.history, &trial.sources);
        let mut builder = Builder::new();
        builder.widened(whole.is_widened);
        let (mut keys, mut key_of, mut sessions) = (Vec::new(), FxHashMap::default(), Interner::default());
        let mut kept = Vec::with_capacity(transactions.len());
        for &transaction in transactions {
            let session = sessions.intern(whole.session(transaction));
            let interval = whole.is_timed().then(|| (whole.start(transaction), whole.end(transaction)));
            builder.begin(session, whole.outcome(transaction), interval);
            let mut places = Vec::new();
            let first = whole.range(transaction).start as u32;
            let reads = trial.accesses().reads.of(transaction);
            let read_at =
                |at: u32| reads.iter().map(|&read| sources.reads[read as usize]).find(|r| r.at == at);
            for (place, op) in (0..).zip(whole.ops(transaction)) {
                // Reads of a register after an own write are correct, because otherwise there would be a fault.
                if whole.is_counter(op.key) {
                    continue;
                }
                let read = read_at(first + place);
                if !op.writes() && read.is_none_or(|read| !within(trial, read, transactions)) {
                    continue;
                }
                let key = *key_of.entry(op.key).or_insert_with(|| {
                    keys.push(op.key);
                    builder.initial_of(keys.len() as u32 - 1, whole.initial(op.key));
                    keys.len() as u32 - 1
                });
                places.push(place);
                match (op.action, read) {
                    (Action::ReadList, Some(read)) => {
                        let before = &whole.ops(transaction)[..place as usize];
                        let own = before.iter().filter(|other| other.key == op.key && other.writes());
                        let mut list = listed(trial, read, transactions);
                        list.extend(own.map(|other| other.value));
                        builder.read_list(key, &list);
                    }
                    (Action::ReadList, None) => {}
                    (Action::Read, _) => builder.read(key, op.value),
                    (Action::Miss, _) => builder.miss(key, op.value),
                    (Action::ReadByCursor, _) => builder.read_by_cursor(key, op.value),
                    (Action::Write, _) => builder.write(key, op.value),
                    (Action::Append, _) => builder.append(key, op.value),
                    (Action::Add, _) => {}
                }
            }
            kept.push(places);
        }
        let place = |&t: &u32| transactions.binary_search(&t).ok().map(|at| at as u32);
        for (key, order) in whole.recorded() {
            let order: Vec<u32> = order.iter().filter_map(place).collect();
            if let (Some(&key), true) = (key_of.get(key), order.len() > 1) {
                builder.versions(key, &order);
            }
        }
        let recorded = !whole.recorded().is_empty();
        let lists = |of: &&u32| shown && !recorded && sources.is_list[**of as usize];
        for (&of, &key) in key_of.iter().filter(|(of, _)| lists(of)) {
            // The order that a list showed to readers outside this part.
            let order: Vec<u32> =
                chain(trial, of).filter_map(|version| place(&sources.writer(version))).collect();
            if order.len() > 1 {
                builder.versions(key, &order);
            }
        }
        Some(Self { history: builder.finish().ok()?, transactions, keys, kept, recorded })
    }

    /// Translates a violation to the names of the whole history.
    pub(super) fn back(&self, violation: &Violation) -> Option<Violation> {
        let mut found = violation.renamed(&Names {
            transaction: &|t| self.transactions.get(t as usize).copied(),
            position: &|t, position| self.kept[t as usize][position as usize],
            key: &|key| self.keys[key as usize],
        })?;
        if let (Proof::Cycle(steps), false) = (&mut found.proof, self.recorded) {
            steps.iter_mut().for_each(shown);
        }
        Some(found)
    }
}

/// If an order was taken from a list, gives that list as its reason.
fn shown(step: &mut Step) {
    match &mut step.because {
        Some(because @ Because::Recorded) => *because = Because::List,
        Some(Because::Way(way) | Because::Overwritten { way, .. }) => way.iter_mut().for_each(shown),
        _ => {}
    }
}

/// Whether all possible sources of a read are among these transactions.
fn within(trial: &Trial<'_>, read: Read, transactions: &[u32]) -> bool {
    let sources = &trial.sources;
    let known = |&version: &u32| {
        let writer = sources.writer(version);
        writer == NONE || transactions.binary_search(&writer).is_ok()
    };
    if read.source & OPEN == 0 {
        known(&read.source)
    } else {
        sources.open[(read.source & !OPEN) as usize].iter().all(known)
    }
}

/// The versions of a list that was read, in their order, without the initial one.
fn chain<'a>(trial: &'a Trial<'_>, key: u32) -> impl Iterator<Item = u32> + 'a {
    let next = &trial.sources.next;
    let after = move |&version: &u32| Some(next[version as usize]).filter(|&next| next != NONE);
    std::iter::successors(Some(trial.sources.versions_of(key).start), after).skip(1)
}

/// The elements that these transactions appended to a list that was read.
fn listed(trial: &Trial<'_>, read: Read, transactions: &[u32]) -> Vec<u64> {
    let (history, sources) = (trial.history, &trial.sources);
    let key = sources.versions[read.source as usize].key;
    let mut list = Vec::new();
    if sources.writer(read.source) == NONE {
        return list;
    }
    for version in chain(trial, key) {
        let writer = sources.writer(version);
        if transactions.binary_search(&writer).is_ok() {
            let appends = history.ops(writer).iter();
            list.extend(appends.filter(|op| op.key == key && op.action == Action::Append).map(|op| op.value));
        }
        if version == read.source {
            break;
        }
    }
    list
}
