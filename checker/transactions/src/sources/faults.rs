//! Faults that a single read shows.

use super::NONE;
use crate::anomaly::Anomaly;
use crate::history::{Action, History, Op, TransactionOutcome};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// A read that no choice of sources and orders can explain.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Fault {
    pub anomaly: Anomaly,
    pub reader: u32,
    /// The place of the read in its transaction.
    pub at: u32,
    /// The transaction that wrote the value, or that read something incompatible with it.
    pub with: Option<u32>,
}

/// A read that has no possible source.
#[derive(Clone, Copy, Debug)]
pub(super) struct Suspect {
    pub reader: u32,
    /// Its place among all operations.
    pub at: u32,
}

/// The writers of one value of one key.
#[derive(Clone, Copy)]
struct Writers {
    /// Two transactions that did not abort.
    live: [u32; 2],
    aborted: u32,
}

/// Finds the fault of each suspect. Linear in the history, once, and in the lists that are stored separately.
pub(super) fn explain(history: &History, mut suspects: Vec<Suspect>) -> Vec<Fault> {
    if suspects.is_empty() {
        return Vec::new();
    }
    let index = Index::of(history);
    // Among lists that are prefixes of one another, the longest shows the faults of all.
    let length = |suspect: &Suspect| {
        let op = history.all_ops()[suspect.at as usize];
        if op.action == Action::ReadList { History::prefix(op).unwrap_or(usize::MAX) } else { 0 }
    };
    suspects.sort_by_rank_of(|suspect| std::cmp::Reverse(length(suspect)));
    let mut explained = FxHashSet::default();
    let mut faults = Vec::with_capacity(suspects.len());
    for Suspect { reader, at } in suspects {
        let op = history.all_ops()[at as usize];
        let found = match op.action {
            Action::ReadList => {
                let prefix = History::prefix(op).is_some();
                let brief = prefix && !explained.insert(op.key);
                index.list(history, reader, at as usize, brief)
            }
            _ => Some(index.register(history, reader, at as usize)),
        };
        let at = at - history.range(reader).start as u32;
        faults.extend(found.map(|(anomaly, with)| Fault { anomaly, reader, at, with }));
    }
    faults.sort_by_key(|fault| (fault.anomaly, fault.reader));
    faults
}

/// The writers of each value, and the readers of the longest lists.
struct Index {
    writers: FxHashMap<(u32, u64), Writers>,
    longest: FxHashMap<u32, (usize, u32)>,
}

impl Index {
    fn of(history: &History) -> Self {
        let mut index = Self { writers: FxHashMap::default(), longest: FxHashMap::default() };
        for transaction in history.transactions() {
            for op in history.ops(transaction) {
                if let (Action::ReadList, Some(length)) = (op.action, History::prefix(*op)) {
                    let longest = index.longest.entry(op.key).or_insert((0, NONE));
                    *longest = (*longest).max((length, transaction));
                }
                if !op.writes() {
                    continue;
                }
                let writers = index
                    .writers
                    .entry((op.key, op.value))
                    .or_insert(Writers { live: [NONE; 2], aborted: NONE });
                if history.outcome(transaction) == TransactionOutcome::Aborted {
                    writers.aborted = transaction;
                } else if writers.live[0] == NONE || writers.live[0] == transaction {
                    writers.live[0] = transaction;
                } else {
                    writers.live[1] = transaction;
                }
            }
        }
        index
    }

    /// Another transaction that wrote the value, and whether it aborted. Committed ones are preferred.
    fn other(&self, op: Op, value: u64, reader: u32) -> Option<(u32, bool)> {
        let writers = self.writers.get(&(op.key, value))?;
        let live = writers.live.into_iter().find(|&t| t != NONE && t != reader);
        live.map(|t| (t, false)).or((writers.aborted != NONE).then_some((writers.aborted, true)))
    }

    fn register(&self, history: &History, reader: u32, at: usize) -> (Anomaly, Option<u32>) {
        let op = history.all_ops()[at];
        let earlier = &history.all_ops()[history.range(reader).start..at];
        if earlier.iter().any(|other| other.key == op.key && other.writes()) {
            return (Anomaly::Internal, None);
        }
        match self.other(op, op.value, reader) {
            Some((writer, true)) => (Anomaly::AbortedRead, Some(writer)),
            Some((writer, false)) => (Anomaly::IntermediateRead, Some(writer)),
            None if self.writers.contains_key(&(op.key, op.value)) => (Anomaly::FutureRead, None),
            None => (Anomaly::ThinAir, None),
        }
    }

    /// `brief` means that this list is a prefix of a longer one that has been explained.
    fn list(&self, history: &History, reader: u32, at: usize, brief: bool) -> Option<(Anomaly, Option<u32>)> {
        let op = history.all_ops()[at];
        let list = history.list(op);
        let (before, after) = (history.range(reader).start..at, at..history.range(reader).end);
        let appended = |range: std::ops::Range<usize>| {
            let ops = history.all_ops()[range].iter();
            ops.filter(|other| other.key == op.key && other.action == Action::Append).map(|other| other.value)
        };
        let own: Vec<u64> = appended(before).collect();
        let Some(others) = list.strip_suffix(&own[..]) else { return Some((Anomaly::Internal, None)) };
        let later: FxHashSet<u64> = appended(after).collect();
        if !later.is_empty()
            && others.iter().any(|e| later.contains(e) && self.other(op, *e, reader).is_none())
        {
            return Some((Anomaly::FutureRead, None));
        }
        if brief {
            return None;
        }
        let mut seen = FxHashSet::default();
        if !list.iter().all(|element| seen.insert(*element)) {
            return Some((Anomaly::Duplicate, None));
        }
        let mut aborted = None;
        for &element in others {
            match self.other(op, element, reader) {
                None => return Some((Anomaly::ThinAir, None)),
                Some((writer, true)) => aborted = aborted.or(Some(writer)),
                Some(_) => {}
            }
        }
        if aborted.is_some() {
            return Some((Anomaly::AbortedRead, aborted));
        }
        if History::prefix(op).is_none() {
            // It disagrees with the longest list, because otherwise it would be a prefix of it.
            let other = self.longest.get(&op.key).map(|&(_, reader)| reader);
            return Some((Anomaly::IncompatibleOrder, other));
        }
        let last = others.last().and_then(|&element| self.other(op, element, reader));
        Some((Anomaly::IntermediateRead, last.map(|(writer, _)| writer)))
    }
}
