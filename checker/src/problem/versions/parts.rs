//! Parts of a history with versions whose violation proves that of the whole.
//!
//! A part has every write with a version that the versions of its reads allow as a source. Other sources may be hundreds: all
//! timeouts of a value, or all its writes if the read has no version. One *stand-in* replaces them for each read that may need
//! one. That is a write of the value with unknown outcome, no version and a process of its own.
//!
//! Take a witness of the whole, and keep the operations of the part. Put a stand-in in the place of each source that is missing.
//! It follows nothing and brings nothing with it, so the part has a witness too.

use super::index::VersionIndex;
use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use std::sync::OnceLock;

pub(crate) struct VersionedParts<'h> {
    history: &'h History,
    index: &'h VersionIndex<'h>,
    /// The writes of each value, ascending.
    writers: OnceLock<FxHashMap<(KeyId, Value), Vec<OpId>>>,
}

impl<'h> VersionedParts<'h> {
    pub(crate) fn new(history: &'h History, index: &'h VersionIndex<'h>) -> Self {
        Self { history, index, writers: OnceLock::new() }
    }

    /// These operations with all that a part needs for them, ascending.
    pub(crate) fn closed(&self, operations: impl IntoIterator<Item = OpId>) -> Vec<OpId> {
        let mut closed: BTreeSet<OpId> = operations.into_iter().collect();
        let mut readers: Vec<OpId> = closed.iter().copied().collect();
        while let Some(read) = readers.pop() {
            if self.history.function(read) == Function::Read {
                let candidates = self.index.candidates(read).unwrap_or_default();
                readers.extend(candidates.versioned().filter(|&write| closed.insert(write)));
            }
        }
        closed.into_iter().collect()
    }

    /// The history of closed operations, with their stand-ins at its end.
    pub(crate) fn history(&self, closed: &[OpId]) -> History {
        let stand_ins = self
            .missing(closed)
            .into_iter()
            .filter_map(|write| Some((self.history.micro(write).key()?, self.history.effect(write).left?)));
        self.history.subset_with_stand_ins(closed, &[], &stand_ins.collect::<Vec<_>>())
    }

    /// Closed operations with a source for each read that has none among them, so that they make sense without stand-ins.
    pub(crate) fn with_sources(&self, closed: &[OpId]) -> Vec<OpId> {
        let history = self.history;
        let mut all: BTreeSet<OpId> = closed.iter().copied().collect();
        let (mut slots, mut taken) = (FxHashSet::default(), FxHashSet::default());
        for &read in closed {
            let (Some(key), Some(value)) = (history.micro(read).key(), history.effect(read).found) else {
                continue;
            };
            let candidates = self.index.candidates(read);
            let (writes, is_served) = match candidates {
                Some(candidates) => {
                    let has_own = candidates.versioned().any(|write| write != read && all.contains(&write));
                    let is_repeated = !slots.insert((key, value, history.version(read)));
                    (candidates.unversioned, candidates.is_initial || has_own || is_repeated)
                }
                None => (self.writers(key, value), value == history.initial(key)),
            };
            if is_served {
                continue;
            }
            // A write needs no source of its own, and one that began shortly before the read is the most plausible.
            let free = writes.iter().copied().filter(|write| *write != read && !taken.contains(write));
            let source = free.min_by_key(|&write| {
                let is_future = history.start(write) > history.end(read);
                let distance = history.start(write).abs_diff(history.start(read));
                (!all.contains(&write), history.function(write) != Function::Write, is_future, distance)
            });
            all.extend(source);
            taken.extend(source.filter(|_| candidates.is_some()));
        }
        all.into_iter().collect()
    }

    /// For each stand-in of some closed operations, a write that it stands for.
    pub(crate) fn missing(&self, closed: &[OpId]) -> Vec<OpId> {
        let history = self.history;
        let is_outside = |write: &OpId| closed.binary_search(write).is_err();
        let (mut missing, mut slots, mut taken) = (Vec::new(), FxHashSet::default(), FxHashSet::default());
        for &read in closed.iter().filter(|&&op| history.outcome(op) != Outcome::Fail) {
            let (effect, micro) = (history.effect(read), history.micro(read));
            let Some(key) = micro.key() else { continue };
            missing.extend(match self.index.candidates(read) {
                Some(candidates) if effect.left.is_some() => candidates.all().flatten().find(is_outside),
                // One write makes one version, so there are no more stand-ins than such writes.
                Some(candidates) if slots.insert((key, micro.value, history.version(read))) => candidates
                    .unversioned
                    .iter()
                    .copied()
                    .filter(is_outside)
                    .find(|&write| taken.insert(write)),
                Some(_) => None,
                None if effect.mismatched => {
                    let others =
                        self.all_writers().iter().filter(|(cell, _)| cell.0 == key && cell.1 != micro.value);
                    others.filter_map(|(_, writes)| writes.iter().copied().find(is_outside)).min()
                }
                None => {
                    effect.found.and_then(|value| self.writers(key, value).iter().copied().find(is_outside))
                }
            });
        }
        missing
    }

    fn writers(&self, key: KeyId, value: Value) -> &[OpId] {
        self.all_writers().get(&(key, value)).map_or(&[], Vec::as_slice)
    }

    fn all_writers(&self) -> &FxHashMap<(KeyId, Value), Vec<OpId>> {
        self.writers.get_or_init(|| {
            let mut writers: FxHashMap<_, Vec<OpId>> = FxHashMap::default();
            for op in self.history.ops() {
                if let Some(value) = self.history.effect(op).left
                    && let Some(key) = self.history.micro(op).key()
                {
                    writers.entry((key, value)).or_default().push(op);
                }
            }
            writers
        })
    }
}
