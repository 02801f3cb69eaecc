//! The writes of registers by their versions: which of them a read with a version may have returned.

use crate::history::{History, KeyId, OpId, Outcome, Value};
use crate::model::{
    Model,
    versions::{is_cas_atomic, may_tie},
};
use crate::sort;
use rustc_hash::FxHashMap;
use tribunal_base::csr::Csr;
use tribunal_base::threads;

/// A write with its version.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct VersionedWrite {
    pub(crate) version: i64,
    pub(crate) value: Option<Value>,
    pub(crate) op: u32,
}

/// The possible sources of a read.
#[derive(Clone, Copy, Default)]
pub(crate) struct Candidates<'a> {
    /// Those that happened, and have the greatest version that fits.
    pub(crate) latest: &'a [VersionedWrite],
    /// For a cas: those that have its own version. It is among them if it left the value that it found.
    pub(crate) tied: &'a [VersionedWrite],
    /// Those of unknown outcome whose versions fit.
    pub(crate) doubtful: &'a [VersionedWrite],
    /// Those that have no version.
    pub(crate) unversioned: &'a [OpId],
    pub(crate) is_initial: bool,
}

impl Candidates<'_> {
    /// The writes that have a version.
    pub(crate) fn versioned(&self) -> impl Iterator<Item = OpId> {
        self.latest.iter().chain(self.tied).chain(self.doubtful).map(|write| OpId(write.op))
    }

    /// What is equal exactly for equal candidates: the first operation and the length of each list.
    pub(crate) fn identity(&self) -> ([(Option<u32>, usize); 4], bool) {
        let of = |writes: &[VersionedWrite]| (writes.first().map(|write| write.op), writes.len());
        let unversioned = (self.unversioned.first().map(|op| op.0), self.unversioned.len());
        ([of(self.latest), of(self.tied), of(self.doubtful), unversioned], self.is_initial)
    }

    /// All of them. `None` is the initial value.
    pub(crate) fn all(&self) -> impl Iterator<Item = Option<OpId>> {
        let initial = if self.is_initial { Some(None) } else { None };
        initial.into_iter().chain(self.versioned().chain(self.unversioned.iter().copied()).map(Some))
    }
}

/// The writes of a history that did not fail.
pub struct VersionIndex<'h> {
    history: &'h History,
    is_cas_atomic: bool,
    /// Some write has no version, and [may tie](may_tie) with another one.
    pub(crate) may_tie: bool,
    /// By key, then by version and value.
    certain: Csr<VersionedWrite>,
    /// By key and value, then by version.
    doubtful: FxHashMap<(KeyId, Value), Vec<VersionedWrite>>,
    /// By key and value, then by start.
    unversioned: FxHashMap<(KeyId, Value), Vec<OpId>>,
}

impl<'h> VersionIndex<'h> {
    /// The index for a model whose reads [name their sources](crate::model::versions::name_sources).
    #[must_use]
    pub fn new(history: &'h History, model: Model) -> Self {
        Self::of_part(history, model, &|_| true)
    }

    /// The index of the operations that `keep` selects.
    pub(crate) fn of_part(history: &'h History, model: Model, keep: &(dyn Fn(OpId) -> bool + Sync)) -> Self {
        let writes = threads::filter_map(history.len(), |at| {
            let op = OpId::from_index(at);
            let value = history.effect(op).left.filter(|_| keep(op))?;
            Some((op, history.micro(op).key()?, value))
        });

        let mut certain = Vec::with_capacity(writes.len());
        let mut doubtful: FxHashMap<_, Vec<VersionedWrite>> = FxHashMap::default();
        let mut unversioned: FxHashMap<_, Vec<OpId>> = FxHashMap::default();
        for (op, key, value) in writes {
            let Some(version) = history.version(op) else {
                unversioned.entry((key, value)).or_default().push(op);
                continue;
            };
            let write = VersionedWrite { version, value: Some(value), op: op.0 };
            let has_succeeded = history.outcome(op) == Outcome::Ok;
            if has_succeeded || history.are_versions_supposed() {
                certain.push((key.0, write));
            }
            if !has_succeeded {
                doubtful.entry((key, value)).or_default().push(write);
            }
        }

        let mut certain = Csr::new(history.key_count(), certain.iter().copied());
        for key in 0..history.key_count() as u32 {
            let writes = certain.of_mut(key);
            sort::by_key(writes, |write| write.version);
            for tied in writes.chunk_by_mut(|a, b| a.version == b.version) {
                tied.sort_by_key(|write| write.value);
            }
        }
        doubtful.values_mut().for_each(|writes| sort::by_key(writes, |write| write.version));
        unversioned.values_mut().for_each(|writes| sort::by_key(writes, |write| history.start(write)));
        let may_tie = !unversioned.is_empty() && !history.are_versions_supposed() && may_tie(history);
        Self { history, is_cas_atomic: is_cas_atomic(model), may_tie, certain, doubtful, unversioned }
    }

    /// The writes that an operation may have found, with `None` for the initial value. Nothing if its version does not say.
    #[must_use]
    pub fn sources(&self, read: OpId) -> Option<Vec<Option<OpId>>> {
        Some(self.candidates(read)?.all().filter(|&source| source != Some(read)).collect())
    }

    /// The one of these that began first.
    #[must_use]
    pub fn earliest_source(&self, read: OpId) -> Option<Option<OpId>> {
        let candidates = self.candidates(read)?;
        let writes = candidates.versioned().chain(candidates.unversioned.first().copied());
        Some(writes.min_by_key(|&write| self.history.start(write)).filter(|_| !candidates.is_initial))
    }

    /// What an operation may have found, if its version restricts that.
    #[inline]
    pub(crate) fn candidates(&self, read: OpId) -> Option<Candidates<'_>> {
        let history = self.history;
        let (version, effect) = (history.version(read)?, history.effect(read));
        let (key, value) = (history.micro(read).key()?, effect.found?);
        let is_cas = effect.left.is_some();
        if is_cas && !self.is_cas_atomic {
            return None;
        }

        // The version of a cas is that of its write.
        let writes = self.certain.of(key.0);
        let end =
            writes.partition_point(|write| write.version < version || !is_cas && write.version == version);
        // Only reads have settled which writes of unknown outcome happened, so a cas may have come before any of them.
        let counts = |write: &&VersionedWrite| !is_cas || history.outcome(OpId(write.op)) == Outcome::Ok;
        let greatest = writes[..end].iter().rfind(counts).map(|write| write.version);
        let mut found = Candidates {
            latest: greatest.map_or(&[], |greatest| of_cell(&writes[..end], greatest, value)),
            is_initial: greatest.is_none() && value == history.initial(key),
            ..Candidates::default()
        };
        if is_cas {
            found.tied = of_cell(writes, version, value);
        }

        let is_supposed = history.are_versions_supposed();
        if let Some(doubtful) = self.doubtful.get(&(key, value)).filter(|_| is_cas || !is_supposed) {
            // With supposed versions, the lists above have the writes at both ends.
            let is_listed = |write: &VersionedWrite| {
                is_supposed && [greatest, Some(version)].contains(&Some(write.version))
            };
            let doubtful = &doubtful[doubtful.partition_point(|write| Some(write.version) < greatest)..];
            let doubtful = &doubtful
                [doubtful.partition_point(|write| Some(write.version) == greatest && is_listed(write))..];
            found.doubtful =
                &doubtful[..doubtful.partition_point(|write| write.version <= version && !is_listed(write))];
        }
        let is_named = greatest == Some(version) && !found.latest.is_empty();
        if (!is_named || self.may_tie) && (is_cas || !is_supposed) {
            found.unversioned = self.unversioned(key, value);
        }
        Some(found)
    }

    /// The writes to a key that happened and have a version, by version.
    pub(crate) fn certain(&self, key: KeyId) -> &[VersionedWrite] {
        self.certain.of(key.0)
    }

    /// The last of these whose version is not greater than this one.
    pub(crate) fn latest(&self, key: KeyId, version: i64) -> Option<VersionedWrite> {
        let writes = self.certain(key);
        writes[..writes.partition_point(|write| write.version <= version)].last().copied()
    }

    /// The writes of a value that have no version, the earliest first.
    pub(crate) fn unversioned(&self, key: KeyId, value: Value) -> &[OpId] {
        self.unversioned.get(&(key, value)).map_or(&[], Vec::as_slice)
    }

    /// The writes of unknown outcome that have a version, with their keys.
    pub(crate) fn doubtful(&self) -> impl Iterator<Item = (KeyId, VersionedWrite)> {
        self.doubtful.iter().flat_map(|(&(key, _), writes)| writes.iter().map(move |&write| (key, write)))
    }

    /// Whether some write has succeeded without a version.
    pub(crate) fn has_unversioned_successes(&self) -> bool {
        self.unversioned.values().flatten().any(|&write| self.history.outcome(write) == Outcome::Ok)
    }

    /// Whether each write has a version and is known to have happened.
    pub(crate) fn is_complete(&self) -> bool {
        self.doubtful.is_empty() && self.unversioned.is_empty()
    }
}

/// The writes that have this version and this value.
#[inline]
fn of_cell(writes: &[VersionedWrite], version: i64, value: Value) -> &[VersionedWrite] {
    let cell = |write: &VersionedWrite| (write.version, write.value);
    let wanted = (version, Some(value));
    match writes {
        [.., before, last] if before.version < version && cell(last) == wanted => std::slice::from_ref(last),
        _ => {
            let rest = &writes[writes.partition_point(|write| cell(write) < wanted)..];
            &rest[..rest.partition_point(|write| cell(write) == wanted)]
        }
    }
}
