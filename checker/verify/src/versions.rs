//! What versions say about registers without real time, as the manual defines it.
//!
//! - **Source.** A read with a version returns a write of its key that has the greatest version up to its own.
//! - A write without a version takes the least version of the reads that return it. Unless versions
//!   [may tie](versions::may_tie), no successful write, and no other write without a version, has both that version and its value.
//! - **Order.** In the models with one order of a key's writes, a write comes before those with greater versions.

use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use crate::model::{Model, versions};
use rustc_hash::FxHashMap;
use std::collections::{BTreeMap, BTreeSet};

/// The versions of the writes that happened, where they have one.
pub(crate) type WriteVersions = FxHashMap<OpId, i64>;

/// The version of a plain read whose result is known.
pub(crate) fn of_read(history: &History, op: OpId) -> Option<i64> {
    history
        .version(op)
        .filter(|_| history.function(op) == Function::Read && history.effect(op).found.is_some())
}

fn key(history: &History, op: OpId) -> Option<KeyId> {
    history.micro(op).key()
}

/// Checks the source of each read with a version, given the writes that happened.
///
/// # Errors
/// What is wrong.
pub(crate) fn check_sources(
    history: &History,
    happened: &[OpId],
    reads_from: &[(OpId, Option<OpId>)],
) -> Result<WriteVersions, String> {
    let reads =
        || reads_from.iter().filter_map(|&(read, source)| Some((read, of_read(history, read)?, source)));
    let mut versions: WriteVersions =
        happened.iter().filter_map(|&op| Some((op, history.version(op)?))).collect();
    let mut taken = WriteVersions::default();
    for (_, version, source) in reads() {
        if let Some(write) = source.filter(|&write| history.version(write).is_none()) {
            taken.entry(write).and_modify(|least| *least = version.min(*least)).or_insert(version);
        }
    }

    // The values that successful writes, and then all writes with a taken version, have at each version.
    let mut values: BTreeMap<(Option<KeyId>, i64), Vec<Option<Value>>> = BTreeMap::new();
    let succeeded = versions.iter().filter(|(write, _)| history.outcome(**write) == Outcome::Ok);
    let must_differ = !taken.is_empty() && !versions::may_tie(history);
    for (&write, &version) in succeeded.filter(|_| must_differ) {
        values.entry((key(history, write), version)).or_default().push(history.effect(write).left);
    }
    for (write, version) in BTreeMap::from_iter(taken.clone()) {
        let others = values.entry((key(history, write), version)).or_default();
        if must_differ && others.contains(&history.effect(write).left) {
            return Err(format!(
                "another write has the value of operation {write}, and its version {version}"
            ));
        }
        others.push(history.effect(write).left);
    }

    versions.extend(&taken);
    let made: BTreeSet<(Option<KeyId>, i64)> =
        versions.iter().map(|(&op, &version)| (key(history, op), version)).collect();
    for (read, version, source) in reads() {
        let key = key(history, read);
        let greatest = made.range((key, i64::MIN)..=(key, version)).next_back().map(|made| made.1);
        let fits = source.map_or(greatest.is_none(), |write| {
            greatest.is_some() && versions.get(&write).copied() == greatest
        });
        if !fits {
            return Err(format!(
                "the source of operation {read} does not have the greatest version up to {version}"
            ));
        }
    }
    Ok(versions)
}

/// Whether the versions allow that a read or cas found this write of its value, or else the initial value.
pub(crate) struct SourceRule<'h> {
    history: &'h History,
    /// A cas found the write just before its own.
    is_cas_atomic: bool,
    may_tie: bool,
    /// The key, the version and the value of each successful write that has a version.
    succeeded: BTreeSet<(Option<KeyId>, i64, Option<Value>)>,
}

impl<'h> SourceRule<'h> {
    /// `None` if the model does not use the versions.
    pub(crate) fn new(history: &'h History, model: Model) -> Option<Self> {
        if !versions::name_sources(history, model) {
            return None;
        }
        let writes =
            history.ops().filter(|&op| history.effect(op).certain && history.effect(op).left.is_some());
        let succeeded =
            writes.filter_map(|op| Some((key(history, op), history.version(op)?, history.effect(op).left)));
        Some(Self {
            history,
            is_cas_atomic: versions::is_cas_atomic(model),
            may_tie: versions::may_tie(history),
            succeeded: succeeded.collect(),
        })
    }

    /// Whether the version of an operation says anything about what it found.
    pub(crate) fn restricts(&self, read: OpId) -> bool {
        let effect = self.history.effect(read);
        self.history.version(read).is_some() && (effect.left.is_none() || self.is_cas_atomic)
    }

    pub(crate) fn allows(&self, read: OpId, source: Option<OpId>) -> bool {
        let history = self.history;
        let Some(version) = history.version(read).filter(|_| self.restricts(read)) else { return true };
        let (key, effect) = (key(history, read), history.effect(read));
        let below = self.succeeded.range(..(key, version, None)).next_back().filter(|write| write.0 == key);
        let at = self
            .succeeded
            .range((key, version, None)..)
            .next()
            .filter(|write| (write.0, write.1) == (key, version));
        let greatest = at.filter(|_| effect.left.is_none()).or(below).map(|write| write.1);

        match source.map(|write| history.version(write)) {
            None => greatest.is_none(),
            Some(Some(own)) => greatest <= Some(own) && own <= version,
            Some(None) => {
                effect.left.is_some()
                    || self.may_tie
                    || !self.succeeded.contains(&(key, version, effect.found))
            }
        }
    }
}

/// Whether the model puts one operation before a write to its key, because the write has a greater version.
pub(crate) fn is_older(history: &History, model: Model, first: OpId, write: OpId) -> bool {
    let is_lower = history.version(first).is_some_and(|version| Some(version) < history.version(write));
    is_lower
        && key(history, first) == key(history, write)
        && history.effect(write).left.is_some()
        && versions::order_writes(model)
        && versions::name_sources(history, model)
}
