//! What versions leave open: which write made a version that reads report, but no successful write does.
//!
//! The reads of one key, version and value that no successful write matches are a *slot*. They returned the same write as the
//! reads before them, or a write of unknown outcome, or one whose version was not recorded.
//!
//! ```text
//! version   4      5      6      7
//! writes    W(a)                 W(c)     and W(b), W(b) without an answer
//! reads     R(a)   R(a)   R(b)            two slots: the first may continue W(a), the second needs one W(b)
//! ```
//!
//! A [`Choice`] for each slot gives a history in which every read with a version names its write.

use super::index::{Candidates, VersionIndex};
use crate::history::{Function, History, KeyId, OpId, Value};
use rustc_hash::FxHashMap;
use tribunal_base::threads;

/// Reads that have the same key, version and value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Slot {
    pub(crate) key: KeyId,
    pub(crate) version: i64,
    pub(crate) value: Value,
    /// The first of them.
    pub(crate) read: OpId,
}

/// What the reads of a slot returned.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Choice {
    /// A write with a lower version that has happened anyway, or the initial value.
    Earlier,
    /// This write. If it has no version, it gets that of the slot.
    Write(OpId),
}

/// The slots of a history, by key and version.
pub(crate) struct Slots<'h> {
    pub(crate) history: &'h History,
    pub(crate) index: &'h VersionIndex<'h>,
    pub(crate) all: Vec<Slot>,
    /// The first read whose version rules out every write.
    pub(crate) without_source: Option<OpId>,
}

/// The writes of a key that have the greatest version so far.
#[derive(Clone, Default)]
pub(crate) struct Latest {
    /// `None` stands for the initial value.
    version: Option<i64>,
    /// The values of those that a slot has chosen.
    chosen: Vec<Value>,
    /// The version of the slots before the present ones.
    previous_slot: Option<i64>,
}

impl<'h> Slots<'h> {
    pub(crate) fn new(history: &'h History, index: &'h VersionIndex<'h>) -> Self {
        let is_complete = index.is_complete();
        let open = threads::filter_map(history.len(), |at| {
            let read = OpId::from_index(at);
            let candidates = index.candidates(read).filter(|_| history.effect(read).certain)?;
            let (version, micro) = (history.version(read)?, history.micro(read));
            let has_source = candidates.all().any(|source| source != Some(read));
            let is_named = candidates.latest.first().is_some_and(|write| write.version == version);
            let is_open = !is_named && !is_complete && history.function(read) == Function::Read;
            let slot = Slot { key: micro.key()?, version, value: micro.value, read };
            Some((slot, has_source)).filter(|_| !has_source || is_open)
        });

        let without_source = open.iter().find(|(_, has_source)| !has_source).map(|(slot, _)| slot.read);
        let mut all: Vec<Slot> = open.into_iter().map(|(slot, _)| slot).collect();
        all.sort_unstable();
        all.dedup_by_key(|slot| (slot.key, slot.version, slot.value));
        Self { history, index, all, without_source }
    }

    /// The number of the slot that a read belongs to.
    pub(crate) fn of_read(&self, read: OpId) -> Option<usize> {
        let history = self.history;
        let version = history.version(read).filter(|_| history.function(read) == Function::Read)?;
        let wanted = (history.micro(read).key()?, version, history.micro(read).value);
        self.all.binary_search_by_key(&wanted, |slot| (slot.key, slot.version, slot.value)).ok()
    }

    /// The writes of unknown outcome whose recorded versions fit a slot, the greatest version first.
    pub(crate) fn doubtful(&self, slot: usize) -> impl Iterator<Item = OpId> {
        let candidates = self.index.candidates(self.all[slot].read).unwrap_or_default();
        candidates.doubtful.iter().rev().map(|write| OpId(write.op))
    }

    /// The writes without a version that have the value of a slot, the earliest first.
    pub(crate) fn unversioned(&self, slot: usize) -> &'h [OpId] {
        self.index.unversioned(self.all[slot].key, self.all[slot].value)
    }

    /// The numbers of the slots that have the key and the version of this one.
    pub(crate) fn group(&self, slot: usize) -> std::ops::Range<usize> {
        let is_alike =
            |other: &&Slot| (other.key, other.version) == (self.all[slot].key, self.all[slot].version);
        let before = self.all[..slot].iter().rev().take_while(is_alike).count();
        slot - before..slot + self.all[slot..].iter().take_while(is_alike).count()
    }

    /// The latest writes after a [group](Self::group) of slots has made these choices, unless they contradict the versions.
    /// `before` is the result for the previous group.
    pub(crate) fn after(&self, before: &Latest, first: usize, choices: &[Choice]) -> Option<Latest> {
        let Slot { key, version, .. } = self.all[first];
        let is_same_key = first > 0 && self.all[first - 1].key == key;
        let mut latest = if is_same_key { before.clone() } else { Latest::default() };
        let recorded = self.index.latest(key, version).map(|write| write.version);
        if recorded > latest.version {
            (latest.version, latest.chosen) = (recorded, Vec::new());
        }

        let version_of = |choice: &Choice| match *choice {
            Choice::Earlier => latest.version,
            Choice::Write(write) => self.history.version(write).or(Some(version)),
        };
        let greatest = choices.iter().map(version_of).max()?;
        let is_new = greatest > latest.version;
        let overtakes_read = is_new && greatest <= latest.previous_slot;
        if greatest < latest.version
            || overtakes_read
            || choices.iter().any(|one| version_of(one) != greatest)
        {
            return None;
        }

        let mut chosen = if is_new { Vec::new() } else { latest.chosen.clone() };
        for (slot, choice) in self.all[first..].iter().zip(choices) {
            match *choice {
                Choice::Earlier if self.continues(slot, &latest, recorded) => {}
                Choice::Earlier => return None,
                Choice::Write(_) => chosen.push(slot.value),
            }
        }
        Some(Latest { version: greatest, chosen, previous_slot: Some(version) })
    }

    /// Whether one of the latest writes has the value of a slot.
    fn continues(&self, slot: &Slot, latest: &Latest, recorded: Option<i64>) -> bool {
        let is_recorded = |candidates: Candidates<'_>| candidates.is_initial || !candidates.latest.is_empty();
        latest.chosen.contains(&slot.value)
            || recorded == latest.version && self.index.candidates(slot.read).is_some_and(is_recorded)
    }

    /// The version of the write that each slot returns with these choices, unless they contradict the versions.
    pub(crate) fn source_versions(&self, choices: &[Choice]) -> Option<Vec<Option<i64>>> {
        let mut latest = Latest::default();
        let mut source_versions = Vec::with_capacity(choices.len());
        while source_versions.len() < choices.len() {
            let group = self.group(source_versions.len());
            latest = self.after(&latest, group.start, &choices[group.clone()])?;
            source_versions.resize(group.end, latest.version);
        }
        Some(source_versions)
    }

    /// The history in which the slots have made these choices, unless they contradict the versions.
    pub(crate) fn supposing(&self, choices: &[Choice]) -> Option<History> {
        let source_versions = self.source_versions(choices)?;
        let mut versions = FxHashMap::default();
        for (slot, choice) in self.all.iter().zip(choices) {
            if let Choice::Write(write) = *choice
                && self.history.version(write).is_none()
                && versions.insert(write, slot.version).is_some()
            {
                return None;
            }
        }

        // A write did not happen if a read with a later version returned an earlier write.
        let is_missed = |key: KeyId, version: i64| {
            let next = self.all.partition_point(|slot| (slot.key, slot.version) < (key, version));
            self.all.get(next).is_some_and(|slot| slot.key == key && source_versions[next] < Some(version))
        };
        let missed = self.index.doubtful().filter(|&(key, write)| is_missed(key, write.version));
        let missed: Vec<OpId> = missed.map(|(_, write)| OpId(write.op)).collect();
        Some(self.history.supposing_versions(versions, &missed))
    }
}
