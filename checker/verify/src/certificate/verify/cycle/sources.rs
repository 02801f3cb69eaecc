//! The possible writers of the values that are read.

use crate::certificate::verify::Case;
use crate::certificate::verify::registers::{read_of, write_of};
use crate::evidence::Assumption;
use crate::history::{History, KeyId, OpId, Outcome, Value};
use crate::versions::SourceRule;
use rustc_hash::{FxHashMap, FxHashSet};

/// The named operations, and a reader for each `info` one that may have been read from. The reader is an `ok` operation if there
/// is one. Otherwise it is a cas, which may in turn have been read from.
fn with_readers(case: &Case<'_>, named: &[OpId]) -> Vec<OpId> {
    let history = case.history;
    let (mut all, mut begin) = (named.to_vec(), 0);
    while begin < all.len() {
        let info = all[begin..].iter().filter(|&&op| history.outcome(op) == Outcome::Info);
        let wanted: FxHashMap<(KeyId, Value), OpId> =
            info.filter_map(|&op| Some((write_of(history, op)?, op))).collect();
        begin = all.len();
        let mut found: FxHashMap<OpId, OpId> = FxHashMap::default();
        for op in history.ops().filter(|&op| !wanted.is_empty() && history.outcome(op) != Outcome::Fail) {
            let Some(&write) = read_of(history, op).and_then(|read| wanted.get(&read)) else { continue };
            let better =
                |known: &OpId| history.outcome(*known) != Outcome::Ok && history.outcome(op) == Outcome::Ok;
            if op != write && found.get(&write).is_none_or(better) {
                found.insert(write, op);
            }
        }
        let known: FxHashSet<OpId> = all.iter().copied().collect();
        all.extend(found.into_values().filter(|op| !known.contains(op)));
    }
    all
}

/// The only possible source of some operations, where there is just one, and which of them happened.
pub(super) struct Sources {
    /// A write, or the initial state.
    only: FxHashMap<OpId, Option<OpId>>,
    /// `info` operations that something read from.
    seen: FxHashSet<OpId>,
}

impl Sources {
    /// Finds the possible writers of the values that the operations read, in one pass over the history.
    pub(super) fn new(case: &Case<'_>, named: &[OpId]) -> Self {
        let history = case.history;
        let named = with_readers(case, named);
        let reads = || named.iter().filter_map(|&op| Some((op, read_of(history, op)?)));
        let rule = SourceRule::new(history, case.model);
        // Without versions, the first three writers are enough to see whether only one is left besides the reader itself.
        let mut writers: FxHashMap<(KeyId, Value), Vec<OpId>> =
            reads().map(|(_, read)| (read, Vec::new())).collect();
        for op in history.ops().filter(|&op| history.outcome(op) != Outcome::Fail) {
            let found = write_of(history, op).and_then(|write| writers.get_mut(&write));
            if let Some(found) = found.filter(|found| found.len() < 3 || rule.is_some()) {
                found.push(op);
            }
        }
        let mut only = FxHashMap::default();
        for (op, (key, value)) in reads() {
            let may_see = |source| rule.as_ref().is_none_or(|rule| rule.allows(op, source));
            let mut others = writers[&(key, value)]
                .iter()
                .copied()
                .filter(|&writer| writer != op && may_see(Some(writer)));
            let initial = value == history.initial(key) && may_see(None);
            match (others.next(), others.next()) {
                (None, _) if initial => drop(only.insert(op, None)),
                (Some(writer), None) if !initial => drop(only.insert(op, Some(writer))),
                _ => {}
            }
        }
        Self::from_sources(history, only)
    }

    /// The same where some reads are assumed to have these sources.
    pub(super) fn assuming(&self, history: &History, given: &[Assumption]) -> Self {
        let mut only = self.only.clone();
        for assumption in given {
            if let Assumption::Source { read, write } = *assumption {
                only.insert(read, write);
            }
        }
        Self::from_sources(history, only)
    }

    fn from_sources(history: &History, only: FxHashMap<OpId, Option<OpId>>) -> Self {
        let mut sources = Self { only, seen: FxHashSet::default() };
        // If a cas happened because it was read from, then its source happened too.
        loop {
            let reads = sources.only.iter().filter(|&(&read, _)| sources.happened(history, read));
            let seen: FxHashSet<OpId> = reads.filter_map(|(_, &source)| source).collect();
            if seen == sources.seen {
                return sources;
            }
            sources.seen = seen;
        }
    }

    /// The operation's source, if only one is possible. An inner `None` is the initial state.
    pub(super) fn of(&self, op: OpId) -> Option<Option<OpId>> {
        self.only.get(&op).copied()
    }

    /// It took effect: it is `ok`, or something that happened reads from it.
    pub(super) fn happened(&self, history: &History, op: OpId) -> bool {
        history.outcome(op) == Outcome::Ok || self.seen.contains(&op)
    }
}
