//! The states of the long searches of a run, by the names of their histories.

use super::Known;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tribunal_checker::limits::SavedSearches;

/// The states of the searches of each history that is not checked yet.
pub(super) type States = Vec<(Known, Vec<(u128, Arc<Vec<u8>>)>)>;

/// See the module.
#[derive(Default, Debug)]
pub(in crate::commands::check) struct Searches(Mutex<Inner>);

#[derive(Default, Debug)]
struct Inner {
    /// Fingerprint and searches of a history.
    running: BTreeMap<String, (u128, Arc<SavedSearches>)>,
    /// The histories of an earlier run, by name.
    before: BTreeMap<String, BTreeSet<u128>>,
    /// The searches of another release, by the names of the histories that have not begun.
    inherited: BTreeMap<String, SavedSearches>,
    /// Names that now belong to different histories.
    strangers: BTreeSet<String>,
}

impl Searches {
    /// Starts from the search states and the checked histories of an earlier run.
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

    /// The same for a release that may have computed fingerprints in another way. A state is looked up by
    /// the content that is searched, so that of a different history does no harm.
    pub(super) fn of_other_release(states: States) -> Self {
        let by_name = states.into_iter().map(|((name, _), states)| (name, states.into_iter().collect()));
        Self(Mutex::new(Inner { inherited: by_name.collect(), ..Inner::default() }))
    }

    /// Begins the check of a history. It does not use the state of a different history with the same name.
    pub(super) fn begin(&self, (name, fingerprint): &Known) {
        let Inner { running, before, inherited, strangers } = &mut *self.lock();
        if before.get(name).is_some_and(|known| !known.contains(fingerprint)) {
            strangers.insert(name.clone());
        }
        if running.get(name).is_none_or(|known| known.0 != *fingerprint) {
            running
                .insert(name.clone(), (*fingerprint, Arc::new(inherited.remove(name).unwrap_or_default())));
        }
    }

    /// The searches of a history, if they are saved.
    pub(in crate::commands::check) fn of(&self, name: &str) -> Option<Arc<SavedSearches>> {
        self.lock().running.get(name).map(|known| Arc::clone(&known.1))
    }

    /// The history has its results.
    pub(super) fn end(&self, name: &str) {
        self.lock().running.remove(name);
    }

    /// Asks all searches for their state.
    pub(super) fn ask(&self) {
        self.each().iter().for_each(|one| one.ask());
    }

    /// Whether some searches have not reported their state yet.
    pub(super) fn is_waiting(&self) -> bool {
        self.each().iter().any(|one| one.is_waiting())
    }

    /// Whether some searches have a newer state than was written.
    pub(super) fn is_new(&self) -> bool {
        self.each().iter().any(|one| one.is_new())
    }

    /// The longest time that a search paused to report its state.
    pub(super) fn took(&self) -> Duration {
        self.each().iter().map(|one| one.took()).max().unwrap_or_default()
    }

    /// The states of all searches.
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
