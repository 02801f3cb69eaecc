//! Facts that other modules derived from a history, cached with it for the next check.

use std::any::Any;
use std::fmt;
use std::sync::Arc;
use tribunal_base::threads::Mutex;

/// At most one value of each type. A copy of the history starts with an empty cache, because the copy may be changed before it is used.
pub(crate) struct Kept(Mutex<Vec<Arc<dyn Any + Send + Sync>>>);

impl Kept {
    pub(crate) fn get<T: Any + Send + Sync>(&self) -> Option<Arc<T>> {
        Arc::clone(self.0.lock().iter().find(|fact| fact.is::<T>())?).downcast().ok()
    }

    /// No lock is held while `find` runs, because a thread that waits for its helpers may take up another check of the same history.
    pub(crate) fn get_or_find<T: Any + Send + Sync>(&self, find: impl FnOnce() -> T) -> Arc<T> {
        self.get().unwrap_or_else(|| {
            let fact = Arc::new(find());
            self.0.lock().push(fact.clone());
            fact
        })
    }
}

impl Default for Kept {
    fn default() -> Self {
        Self(Mutex::new(Vec::new()))
    }
}

impl Clone for Kept {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl fmt::Debug for Kept {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Kept").finish_non_exhaustive()
    }
}
