//! Facts that other modules derived from a history, cached with it for the next check.

use crate::history::History;
use std::any::Any;
use std::fmt;
use std::sync::Arc;
use tribunal_base::threads::Mutex;

/// At most one value of each type. A copy of the history starts with an empty cache, because the copy may be changed before it is used.
pub(crate) struct Kept(Mutex<Vec<Arc<dyn Any + Send + Sync>>>);

#[doc(hidden)]
impl History {
    /// The fact of this type, if somebody has found it.
    pub fn known_fact<T: Any + Send + Sync>(&self) -> Option<Arc<T>> {
        let facts = self.kept.0.lock();
        Arc::clone(facts.iter().find(|fact| fact.is::<T>())?).downcast().ok()
    }

    /// The fact of this type. `find` must depend on nothing but the history.
    ///
    /// No lock is held while it runs, because a thread that waits for its helpers may take up another check of the same history.
    pub fn fact<T: Any + Send + Sync>(&self, find: impl FnOnce() -> T) -> Arc<T> {
        self.known_fact().unwrap_or_else(|| {
            let fact = Arc::new(find());
            self.kept.0.lock().push(fact.clone());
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
