//! eventual: once the writes to a key have ended, every process reads the same value of it.
//!
//! Problem: every read must return a written value or the initial one. For each key the *final reads* must return the same value,
//! and a written one if there was a write. A final read is a process's last read of the key at a replica, if it started after every
//! write to the key had ended, plus the settle time. A last read without a recorded result is not final, because it may have
//! returned anything.
//!
//! ```text
//! W(x)1  ├──┤
//! W(x)2     ├──┤
//! R(x)1            ├──┤        both reads are final, and differ: the processes never agree
//! R(x)2               ├──┤
//! ```
//!
//! Algorithm: an `info` write that happened never ended, so its key has no final reads. So if it can have happened, it is always
//! best to assume that it did. An `info` cas can have happened if its old value was written, or is the initial one. After that,
//! one scan finds the ends and another checks the reads.
//!
//! Complexity: linear, except with cycles of `info` cas.

use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::evidence::{OneStep, Witness};
use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use crate::problem::reads_from::{ReadSources, UNKNOWN};
use crate::sync::{filter, filter_map};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// Checks a history with times.
pub(crate) fn decide(scope: Scope<'_>) -> Finding {
    let history = scope.history;
    let ops = filter_map(history.len(), |at| {
        Some(OpId::from_index(at)).filter(|&op| scope.keeps(op) && takes_part(history, op))
    });

    // Most reads name their writes, so only the values of the others are looked up.
    let sources = if scope.keep.is_none() && !history.has_any_version() {
        Some(ReadSources::of(history))
    } else {
        None
    };
    let has_sure_source = |read: OpId| {
        let source =
            sources.as_ref().map(|sources| sources.0[read.index()]).filter(|&source| source < UNKNOWN);
        source.map(OpId).is_some_and(|source| {
            history.function(source) == Function::Write || history.effect(source).certain
        })
    };
    let unclear = filter(&ops, |op| reads(history, op) && !has_sure_source(op));
    let (impossible, values) = impossible(history, &ops, &unclear);

    let unread = |op: &&OpId| history.outcome(**op) == Outcome::Ok && !explained(history, &values, **op);
    if let Some(&read) = unclear.iter().find(unread) {
        // Only an `info` cas that cannot have happened writes the value. The key's operations are needed to show that.
        let by_cas = ops.iter().any(|&op| op != read && writes(history, op) && same_value(history, op, read));
        return if by_cas {
            Finding::suspects(vec![read])
        } else {
            Finding::one_step(OneStep::ThinAir, read, Vec::new())
        };
    }
    let possible = if impossible.is_empty() { ops } else { filter(&ops, |op| !impossible.contains(&op)) };
    let settled = settled(scope, &possible);
    let finals = final_reads(history, &possible, &settled);
    let mut first: Vec<Option<OpId>> = vec![None; history.key_count()];
    for &read in &finals {
        let micro = history.micro(read);
        let Some(key) = micro.key() else { continue };
        match first[key.index()] {
            Some(other) if history.micro(other).value != micro.value => {
                return Finding::one_step(OneStep::Diverged, read, vec![other]);
            }
            _ => first[key.index()] = Some(read),
        }
        let wrote = matches!(settled[key.index()], Settled::After(_));
        if wrote && !has_sure_source(read) && !values.contains_key(&(key, micro.value)) {
            return Finding::one_step(OneStep::Diverged, read, Vec::new());
        }
    }
    let vacuous = finals.is_empty();
    Finding { vacuous, ..Finding::holds(Witness::FinalReads(finals)) }
}

/// Whether a write writes what a read reads.
fn same_value(history: &History, write: OpId, read: OpId) -> bool {
    let (from, to) = (history.micro(write), history.micro(read));
    from.key() == to.key() && history.effect(write).left == Some(to.value)
}

fn takes_part(history: &History, op: OpId) -> bool {
    reads(history, op) || writes(history, op)
}

fn reads(history: &History, op: OpId) -> bool {
    history.effect(op).found.is_some()
}

fn writes(history: &History, op: OpId) -> bool {
    history.effect(op).left.is_some()
}

/// How many operations write each value of each key.
type Writers = FxHashMap<(KeyId, Value), u32>;

/// The `info` cas calls that cannot have happened, and the other writers of what the `unclear` operations read.
fn impossible(history: &History, ops: &[OpId], unclear: &[OpId]) -> (FxHashSet<OpId>, Writers) {
    let written = |op: OpId| Some((history.micro(op).key()?, history.effect(op).left?));
    let found = |&op: &OpId| Some((history.micro(op).key()?, history.effect(op).found?));
    let wanted: FxHashSet<_> = unclear.iter().filter_map(found).collect();
    let candidates = filter(ops, |op| written(op).is_some_and(|cell| wanted.contains(&cell)));

    let mut impossible = FxHashSet::default();
    loop {
        let mut writers = Writers::default();
        for cell in candidates.iter().filter(|op| !impossible.contains(*op)).filter_map(|&op| written(op)) {
            *writers.entry(cell).or_default() += 1;
        }
        let before = impossible.len();
        impossible.extend(
            unclear
                .iter()
                .filter(|&&op| history.outcome(op) != Outcome::Ok && !explained(history, &writers, op)),
        );
        if impossible.len() == before {
            return (impossible, writers);
        }
    }
}

/// Whether the value that an operation read (if any) was written by another operation, or is the initial value.
fn explained(history: &History, writers: &Writers, op: OpId) -> bool {
    let micro = history.micro(op);
    let Some(key) = micro.key().filter(|_| reads(history, op)) else { return true };
    let itself = history.effect(op).left == Some(micro.value);
    let others = writers.get(&(key, micro.value)).copied().unwrap_or(0).saturating_sub(u32::from(itself));
    micro.value == history.initial(key) || others > 0
}

/// When the writes to a key had ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Settled {
    /// There are none.
    NoWrite,
    /// Reads that start after it are final.
    After(i128),
    Never,
}

fn settled(scope: Scope<'_>, possible: &[OpId]) -> Vec<Settled> {
    let history = scope.history;
    let mut settled = vec![Settled::NoWrite; history.key_count()];
    for &op in possible.iter().filter(|&&op| writes(history, op)) {
        let Some(key) = history.micro(op).key() else { continue };
        let end = i128::from(history.end(op)) + i128::from(scope.settle);
        let slot = &mut settled[key.index()];
        *slot = match *slot {
            _ if history.outcome(op) == Outcome::Info => Settled::Never,
            Settled::Never => Settled::Never,
            Settled::NoWrite => Settled::After(end),
            Settled::After(other) => Settled::After(other.max(end)),
        };
    }
    settled
}

/// A read that took place and may have returned anything.
fn is_unanswered(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Read
        && history.outcome(op) == Outcome::Ok
        && !history.micro(op).value.is_known()
}

/// The last read of each key by each process at each replica, if it is final and was answered.
fn final_reads(history: &History, possible: &[OpId], settled: &[Settled]) -> Vec<OpId> {
    let is_late = |op: OpId| match history.micro(op).key().map(|key| settled[key.index()]) {
        Some(Settled::NoWrite) => true,
        Some(Settled::After(end)) => end < i128::from(history.start(op)),
        Some(Settled::Never) | None => false,
    };
    let is_read =
        |op: OpId| is_unanswered(history, op) || reads(history, op) && possible.binary_search(&op).is_ok();
    let has_key = |op: OpId| matches!(history.function(op), Function::Read | Function::Cas);
    let late = filter_map(history.len(), |at| {
        Some(OpId::from_index(at)).filter(|&op| has_key(op) && is_late(op) && is_read(op))
    });

    // Whatever follows a late read in its process is late, too.
    let mut last = FxHashMap::default();
    for op in late {
        let other =
            last.entry((history.process(op), history.replica(op), history.micro(op).key())).or_insert(op);
        *other = std::cmp::max_by_key(*other, op, |&op| history.program_rank(op));
    }
    let mut found = Vec::from_iter(last.into_values().filter(|&op| !is_unanswered(history, op)));
    found.sort_by_rank();
    found
}
