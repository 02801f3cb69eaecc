//! eventual: once the writes to a key have ended, every process reads the same value of it.
//!
//! Problem: every read must return a written value or the initial one. For each key the *final reads* must return the same value,
//! and a written one if there was a write. A final read is a process's last read of the key, if it started after every write to
//! the key had ended, plus the settle time. A process whose last read has no recorded result has no final read, because that read
//! may have returned anything.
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
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// Checks a history with times.
pub(crate) fn decide(scope: Scope<'_>) -> Finding {
    let history = scope.history;
    let ops: Vec<OpId> = history.ops().filter(|&op| scope.keeps(op) && takes_part(history, op)).collect();
    let (possible, values) = possible(history, &ops);
    let unread = |op: &&OpId| history.outcome(**op) == Outcome::Ok && !explained(history, &values, **op);
    if let Some(&read) = ops.iter().find(unread) {
        // Only an `info` cas that cannot have happened writes the value. The key's operations are needed to show that.
        let by_cas = ops.iter().any(|&op| op != read && writes(history, op) && same_value(history, op, read));
        return if by_cas {
            Finding::suspects(vec![read])
        } else {
            Finding::one_step(OneStep::ThinAir, read, Vec::new())
        };
    }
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
        if wrote && !values.contains_key(&(key, micro.value)) {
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

/// The operations that can have happened, and the values that they write.
fn possible(history: &History, ops: &[OpId]) -> (Vec<OpId>, Writers) {
    let mut possible = ops.to_vec();
    loop {
        let mut writers = Writers::default();
        for &op in possible.iter().filter(|&&op| writes(history, op)) {
            if let (Some(key), Some(value)) = (history.micro(op).key(), history.effect(op).left) {
                *writers.entry((key, value)).or_default() += 1;
            }
        }
        let before = possible.len();
        possible.retain(|&op| history.outcome(op) == Outcome::Ok || explained(history, &writers, op));
        if possible.len() == before {
            return (possible, writers);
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

/// The last read of each key by each process, if it is final and was answered.
fn final_reads(history: &History, possible: &[OpId], settled: &[Settled]) -> Vec<OpId> {
    let there: FxHashSet<OpId> = possible.iter().copied().filter(|&op| reads(history, op)).collect();
    let mut found = Vec::new();
    let mut seen = FxHashSet::default();
    for process in 0..history.process_count() {
        seen.clear();
        for &op in history.program_order(crate::history::ProcessId::from_index(process)).iter().rev() {
            let unanswered = is_unanswered(history, op);
            let reads = unanswered || there.contains(&op);
            let Some(key) = history.micro(op).key().filter(|_| reads) else { continue };
            if !seen.insert(key) || unanswered {
                continue;
            }
            let is_final = match settled[key.index()] {
                Settled::NoWrite => true,
                Settled::After(end) => end < i128::from(history.start(op)),
                Settled::Never => false,
            };
            found.extend(is_final.then_some(op));
        }
    }
    found.sort_by_rank();
    found
}
