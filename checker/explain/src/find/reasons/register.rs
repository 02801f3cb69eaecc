//! Why a read of a register, or a cas, does not fit.
//!
//! The simple reasons: nobody wrote the value; it was written only later; another write had replaced it. If none of them holds,
//! several operations together cause the violation, and the picture must show it.

use super::object::{Object, happened};
use std::cmp::Reverse;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Function, History, KeyId, MicroOp, OpId, Value};
use tribunal_claims::Because;

/// Values that are written more often get no simple reason.
const CANDIDATES: usize = 64;

/// This many of the last operations up to a read are asked for the order of two writes.
const WITNESSES: usize = 64;

/// Why a read, a transaction, or a cas that found its old value, does not fit.
pub(super) fn reason(ops: &Object<'_>) -> Option<Because> {
    let steps = || ops.history.micros(ops.stuck);
    steps().enumerate().find_map(|(at, found)| {
        let own = steps().take(at).any(|micro| micro.key() == found.key());
        if own || found.function != Function::Read { None } else { of_read(ops, at, found) }
    })
}

/// Why a step cannot have found this value.
fn of_read(ops: &Object<'_>, step: usize, found: MicroOp) -> Option<Because> {
    let (history, reader, key) = (ops.history, ops.stuck, found.key()?);
    let mismatch = history.function(reader) == Function::Cas && history.answer(reader) == Some(false);
    if mismatch || !found.value.is_known() {
        return None;
    }

    let of_key = |op: &OpId| history.micros(*op).any(|micro| micro.key() == Some(key));
    let others = || ops.others.iter().copied().filter(of_key);
    let writes: Vec<(OpId, Value)> =
        others().filter_map(|op| Some((op, written(history, op, key)?))).collect();
    let sources: Vec<OpId> =
        writes.iter().filter(|(_, value)| *value == found.value).map(|&(op, _)| op).collect();
    let initial = history.initial(key) == found.value;

    // A transaction may have written the value, and replaced it again.
    let has_it = |op: OpId| {
        let is_it = |micro: MicroOp| {
            (micro.function, micro.key(), micro.value) == (Function::Write, Some(key), found.value)
        };
        history.answer(op) != Some(false) && history.micros(op).any(is_it)
    };
    let is_hidden = others().any(|op| has_it(op) && written(history, op, key) != Some(found.value));
    if is_hidden || sources.len() > CANDIDATES {
        return None;
    }
    if sources.is_empty() && !initial {
        return (!has_it(reader)).then_some(Because::Unwritten { step });
    }

    let case = Case { ops, history, reader, step, key, value: found.value, sources, initial };
    let cas = others().filter(|&op| history.function(op) == Function::Cas).collect::<Vec<_>>();
    case.future().or_else(|| case.taken(&cas)).or_else(|| {
        let reads = |&op: &OpId| matches!(history.function(op), Function::Read | Function::Txn);
        let readers = others().filter(reads).collect::<Vec<_>>();
        case.replaced(&writes, &readers).or_else(|| case.reverted(&writes, others()))
    })
}

/// A read, or a cas, and where its value may come from.
struct Case<'a> {
    ops: &'a Object<'a>,
    history: &'a History,
    reader: OpId,
    step: usize,
    key: KeyId,
    /// What it found there.
    value: Value,
    /// The writes of the value.
    sources: Vec<OpId>,
    /// The value is the initial one.
    initial: bool,
}

/// A write that certainly took effect before the reader: it came earlier, or an earlier read saw it.
#[derive(Clone, Copy)]
struct Replacing {
    write: OpId,
    read: Option<OpId>,
}

impl Case<'_> {
    fn before(&self, a: OpId, b: OpId) -> bool {
        self.ops.before(a, b)
    }

    /// All writes of the value came later.
    fn future(&self) -> Option<Because> {
        let later = !self.initial && self.sources.iter().all(|&source| self.before(self.reader, source));
        later.then(|| Because::Early { step: self.step, source: self.sources[0] })
    }

    /// Cas operations replaced the value more often than it was written.
    fn taken(&self, cas: &[OpId]) -> Option<Because> {
        let (history, reader) = (self.history, self.reader);
        if history.function(reader) != Function::Cas || !happened(history, reader) {
            return None;
        }
        let value = self.value;
        let takes = |op: OpId| {
            let replaces = written(history, op, self.key).is_some_and(|new| new != value);
            happened(history, op) && replaces && history.micro(op).value == value
        };
        let others: Vec<OpId> = cas.iter().copied().filter(|&op| takes(op)).collect();
        let written = self.sources.len() + usize::from(self.initial);
        if !takes(reader) || others.len() < written {
            return None;
        }
        Some(Because::TakenTooOften { others, sources: self.sources.clone(), times: written })
    }

    /// Every source of the value had been replaced by another write.
    fn replaced(&self, writes: &[(OpId, Value)], readers: &[OpId]) -> Option<Because> {
        let (history, reader) = (self.history, self.reader);
        let value = self.value;
        let is_only_initial = self.initial && self.sources.iter().all(|&source| self.before(reader, source));
        let others = writes.iter().filter(|(_, other)| *other != value);
        let mut replacing: Vec<Replacing> = others
            .filter(|&&(op, _)| happened(history, op) && self.before(op, reader))
            .map(|&(write, _)| Replacing { write, read: None })
            .collect();
        for &read in readers.iter().filter(|&&read| happened(history, read) && self.before(read, reader)) {
            let Some(seen) = read_from(history, read, self.key) else { continue };
            // Any write is newer than the initial value, so it does not matter which one the read saw.
            let mut of_it = writes.iter().filter(|(_, other)| *other == seen);
            let source = match is_only_initial {
                true => of_it.find(|&&(write, _)| write != read && !self.before(read, write)),
                false => of_it.next().filter(|_| of_it.next().is_none()),
            };
            let initial = history.initial(self.key) == seen;
            if let Some(&(write, _)) = source.filter(|_| seen != value && !initial) {
                replacing.push(Replacing { write, read: Some(read) });
            }
        }
        let gone = |source: OpId| {
            self.before(reader, source) || replacing.iter().any(|by| self.before(source, by.write))
        };
        if !self.sources.iter().all(|&source| gone(source)) {
            return None;
        }
        let past = |by: &&Replacing| {
            is_only_initial || self.sources.iter().any(|&source| self.before(source, by.write))
        };
        // Prefer the simplest, and among those the last.
        let last = |by: &&Replacing| (by.read.is_none(), history.start(by.write), by.write.0);
        let by = *replacing.iter().filter(past).max_by_key(last)?;
        let source = self.sources.iter().copied().rfind(|&source| self.before(source, by.write));
        Some(Because::Replaced { step: self.step, source, write: by.write, seen_by: by.read })
    }

    /// The source overlaps the write that replaced it, so only reads show which of the two is newer.
    fn reverted(&self, writes: &[(OpId, Value)], others: impl Iterator<Item = OpId>) -> Option<Because> {
        let (history, reader, step) = (self.history, self.reader, self.step);
        let own = written(history, reader, self.key).map(|value| (reader, value));
        let writes = Vec::from_iter(writes.iter().copied().chain(own));
        let sources = Vec::from_iter(self.possible_sources(reader, &writes).into_iter().flatten());
        let source = *sources.iter().max_by_key(|&&op| history.end(op))?;

        let mut near =
            Vec::from_iter(others.filter(|&op| !self.before(reader, op) && !self.before(op, source)));
        near.sort_by_rank_of(|&op| Reverse((history.start(op), op)));
        near.truncate(WITNESSES);

        // A sign is an operation, a write that had taken effect by its end, and whether it cannot have been another write.
        let of_read = |&op: &OpId| {
            let all = self.possible_sources(op, &writes);
            Some((op, (*all.first()?)?, all.len() == 1))
        };
        let signs =
            Vec::from_iter(near.iter().filter_map(of_read).chain(near.iter().map(|&op| (op, op, true))));
        let sure_signs =
            |write: OpId| signs.iter().filter(move |sign| sign.1 == write && sign.2).map(|sign| sign.0);

        let reason = |&(new, write, is_sure): &(OpId, OpId, bool)| {
            written(history, write, self.key).filter(|&value| value != self.value && write != reader)?;
            let is_older = |&old: &OpId| self.before(old, new) || [old, new] == [write; 2];
            let is_past = |&seen: &OpId| {
                happened(history, seen) && self.before(seen, reader) && (is_sure || seen == new)
            };

            let old = [source].into_iter().chain(sure_signs(source)).find(is_older)?;
            let seen = [new, write].into_iter().chain(sure_signs(write)).find(is_past)?;
            let are_all_older = sources.iter().all(|&other| other == source || self.before(other, new));
            are_all_older.then_some(Because::Reverted { step, source, write, old, new, seen })
        };
        signs.iter().filter_map(reason).min_by_key(|because| because.operations().len())
    }

    /// The writes of the value that an operation read, unless they came later or had been overwritten. `None` is the initial value.
    fn possible_sources(&self, read: OpId, writes: &[(OpId, Value)]) -> Vec<Option<OpId>> {
        let history = self.history;
        let has_result = happened(history, read) && history.answer(read) != Some(false);
        let Some(value) = read_from(history, read, self.key).filter(|_| has_result) else {
            return Vec::new();
        };

        let earlier = Vec::from_iter(
            writes.iter().rev().filter(|&&(op, _)| happened(history, op) && self.before(op, read)),
        );
        let sources = writes.iter().filter(|&&(op, own)| {
            own == value
                && op != read
                && !self.before(read, op)
                && !earlier.iter().any(|other| self.before(op, other.0))
        });
        let initial = (history.initial(self.key) == value && earlier.is_empty()).then_some(None);
        sources.map(|source| Some(source.0)).chain(initial).collect()
    }
}

/// What an operation leaves in a key, if it may have written to it.
fn written(history: &History, op: OpId, key: KeyId) -> Option<Value> {
    let mismatch = history.function(op) == Function::Cas && history.answer(op) == Some(false);
    let writes =
        history.micros(op).filter(|micro| micro.function == Function::Write && micro.key() == Some(key));
    writes.last().map(|micro| micro.value).filter(|_| !mismatch)
}

/// What an operation found in a key, unless it had written to it itself.
fn read_from(history: &History, op: OpId, key: KeyId) -> Option<Value> {
    let first = history.micros(op).find(|micro| micro.key() == Some(key))?;
    (first.function == Function::Read && first.value.is_known()).then_some(first.value)
}

/// Why a transaction is not legal by itself.
pub(super) fn torn(ops: &Object<'_>) -> Option<Because> {
    let steps: Vec<MicroOp> = ops.history.micros(ops.stuck).collect();
    steps.iter().enumerate().find_map(|(step, read)| {
        let earlier =
            steps[..step].iter().rposition(|other| other.key() == read.key() && other.value.is_known())?;
        let is_plain = matches!(steps[earlier].function, Function::Read | Function::Write);
        let differs =
            read.function == Function::Read && read.value.is_known() && read.value != steps[earlier].value;
        (is_plain && differs).then_some(Because::Torn { earlier, step })
    })
}
