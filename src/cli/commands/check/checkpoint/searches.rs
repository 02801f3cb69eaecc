//! What the long searches of a run know, by the names of their histories.

use super::Known;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tribunal_checker::limits::SavedSearches;

/// For each history that is not checked yet: what its searches know.
pub(super) type States = Vec<(Known, Vec<(u128, Arc<Vec<u8>>)>)>;

/// See the module.
#[derive(Default, Debug)]
pub(in crate::cli::commands::check) struct Searches(Mutex<Inner>);

#[derive(Default, Debug)]
struct Inner {
    /// Fingerprint and searches of a history.
    running: BTreeMap<String, (u128, Arc<SavedSearches>)>,
    /// The histories that a run before this one knew by name.
    before: BTreeMap<String, BTreeSet<u128>>,
    /// Names that are those of other histories now.
    strangers: BTreeSet<String>,
}

impl Searches {
    /// What a run before this one left of searches, and which histories it checked.
    pub(super) fn new(states: States, judged: impl Iterator<Item = Known>) -> Self {
        let mut inner = Inner::default();
        for (name, fingerprint) in judged {
            inner.before.entry(name).or_default().insert(fingerprint);
        }
        for ((name, fingerprint), states) in states {
            inner.before.entry(name.clone()).or_default().insert(fingerprint);
            inner.running.insert(name, (fingerprint, Arc::new(states.into_iter().collect())));
        }
        Self(Mutex::new(inner))
    }

    /// A history is checked; what is known of another one by its name is not for it.
    pub(super) fn begin(&self, (name, fingerprint): &Known) {
        let Inner { running, before, strangers } = &mut *self.lock();
        if before.get(name).is_some_and(|known| !known.contains(fingerprint)) {
            strangers.insert(name.clone());
        }
        if running.get(name).is_none_or(|known| known.0 != *fingerprint) {
            running.insert(name.clone(), (*fingerprint, Arc::default()));
        }
    }

    /// The searches of a history, if it is one of those that are kept.
    pub(in crate::cli::commands::check) fn of(&self, name: &str) -> Option<Arc<SavedSearches>> {
        self.lock().running.get(name).map(|known| Arc::clone(&known.1))
    }

    /// The history has its results.
    pub(super) fn end(&self, name: &str) {
        self.lock().running.remove(name);
    }

    /// Asks all searches for what they know.
    pub(super) fn ask(&self) {
        self.each().iter().for_each(|one| one.ask());
    }

    /// Whether some have not said it yet.
    pub(super) fn is_waiting(&self) -> bool {
        self.each().iter().any(|one| one.is_waiting())
    }

    /// Whether some know more than was written.
    pub(super) fn is_new(&self) -> bool {
        self.each().iter().any(|one| one.is_new())
    }

    /// How long the one that took longest stood still to say it.
    pub(super) fn took(&self) -> Duration {
        self.each().iter().map(|one| one.took()).max().unwrap_or_default()
    }

    /// What they know.
    pub(super) fn states(&self) -> States {
        let inner = self.lock();
        let states = inner
            .running
            .iter()
            .map(|(name, (fingerprint, searches))| ((name.clone(), *fingerprint), searches.states()));
        states.filter(|(_, states)| !states.is_empty()).collect()
    }

    /// See [`Checkpoint::remark`](super::Checkpoint::remark).
    pub(super) fn strangers(&self) -> Vec<String> {
        self.lock().strangers.iter().cloned().collect()
    }

    fn each(&self) -> Vec<Arc<SavedSearches>> {
        self.lock().running.values().map(|known| Arc::clone(&known.1)).collect()
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
