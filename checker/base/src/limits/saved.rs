//! The state of long searches as bytes, so that a stopped search can continue in another run.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

/// The saved state of the long searches of some checks. Pass it to the engine's `resume`.
///
/// A running search [saves](Self::ask) its state on request, and when a limit stops it. A state is looked up by the content that
/// is searched, so checks of several histories may share this. It is valid only for this version of the crate. A search that has
/// found its answer saves the answer.
///
/// # Example
/// ```
/// use tribunal_checker::limits::SavedSearches;
/// let before = SavedSearches::default();
/// // … checks run, are ended, and their bytes are kept anywhere …
/// let after: SavedSearches = before.states().into_iter().collect();
/// assert!(after.states().is_empty(), "no search took long");
/// ```
#[derive(Default, Debug)]
pub struct SavedSearches {
    states: Mutex<BTreeMap<u128, Arc<Vec<u8>>>>,
    /// How many times the searches were asked to save.
    asked: AtomicU64,
    /// For each running search, the last request that it has answered.
    running: Mutex<Vec<Weak<AtomicU64>>>,
    is_new: AtomicBool,
    /// The time spent on saving since it was last queried, in nanoseconds.
    took: AtomicU64,
}

impl FromIterator<(u128, Arc<Vec<u8>>)> for SavedSearches {
    fn from_iter<I: IntoIterator<Item = (u128, Arc<Vec<u8>>)>>(states: I) -> Self {
        Self { states: Mutex::new(states.into_iter().collect()), ..Self::default() }
    }
}

impl SavedSearches {
    /// Asks all running searches to save their state. They do so shortly after.
    pub fn ask(&self) {
        self.asked.fetch_add(1, Ordering::Relaxed);
    }

    /// Whether some search was asked to save and has not done so yet.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        let asked = self.asked.load(Ordering::Relaxed);
        let mut running = lock(&self.running);
        running.retain(|one| one.strong_count() > 0);
        running.iter().filter_map(Weak::upgrade).any(|one| one.load(Ordering::Relaxed) < asked)
    }

    /// Whether something was saved since the last call of [`states`](Self::states).
    #[must_use]
    pub fn is_new(&self) -> bool {
        self.is_new.load(Ordering::Relaxed)
    }

    /// The name and the saved state of each search.
    #[must_use]
    pub fn states(&self) -> Vec<(u128, Arc<Vec<u8>>)> {
        self.is_new.store(false, Ordering::Relaxed);
        lock(&self.states).iter().map(|(&name, state)| (name, Arc::clone(state))).collect()
    }

    /// How long searches paused to save, since the last call of this method.
    #[must_use]
    pub fn took(&self) -> Duration {
        Duration::from_nanos(self.took.swap(0, Ordering::Relaxed))
    }

    /// The saved state of the search of that name.
    fn find(&self, name: u128) -> Option<Arc<Vec<u8>>> {
        lock(&self.states).get(&name).cloned()
    }

    /// Stores the state of a search.
    fn keep(&self, name: u128, state: Vec<u8>, took: Duration) {
        lock(&self.states).insert(name, Arc::new(state));
        self.took.fetch_add(u64::try_from(took.as_nanos()).unwrap_or(u64::MAX), Ordering::Relaxed);
        self.is_new.store(true, Ordering::Relaxed);
    }
}

/// A running search, which is asked now and then to save its state.
#[derive(Debug)]
pub struct Running {
    name: u128,
    /// The last request that it has answered.
    answered: Arc<AtomicU64>,
}

impl Running {
    /// Starts a search. Only an identical search has the same name.
    pub fn begin(searches: &SavedSearches, name: u128) -> Self {
        let answered = Arc::new(AtomicU64::new(0));
        lock(&searches.running).push(Arc::downgrade(&answered));
        Self { name, answered }
    }

    /// Its state when it was last stopped.
    pub fn before(&self, searches: &SavedSearches) -> Option<Arc<Vec<u8>>> {
        searches.find(self.name)
    }

    /// Whether somebody is waiting for its state.
    #[inline]
    pub fn is_asked(&self, searches: &SavedSearches) -> bool {
        self.answered.load(Ordering::Relaxed) < searches.asked.load(Ordering::Relaxed)
    }

    /// Saves its state.
    pub fn save(&self, searches: &SavedSearches, known: impl FnOnce() -> Vec<u8>) {
        let (begin, asked) = (Instant::now(), searches.asked.load(Ordering::Relaxed));
        searches.keep(self.name, known(), begin.elapsed());
        self.answered.store(asked, Ordering::Relaxed);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
