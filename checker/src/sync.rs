//! The synchronisation primitives of the search, and how its threads share work. This is the only place where an exploration of
//! interleavings replaces them.
//!
//! Locks come from the standard library, threads from rayon's current pool. In this crate's own tests, a scheduler that
//! explores interleavings takes the place of both while [`explored`] says so: every step of a search from lock to
//! lock is then a choice of the scheduler. A poisoned lock is taken over: a panicking thread ends the check anyway.

#[cfg(test)]
pub(crate) mod explored;
mod grown;
#[cfg(not(test))]
mod plain;
mod share;
mod team;

#[cfg(test)]
pub(crate) use explored::{Mutex, RwLock};
#[cfg(not(test))]
pub(crate) use plain::{Mutex, RwLock};

use crate::limits::Here;
pub(crate) use grown::Grown;
pub(crate) use share::{filter, filter_map, find_first, map_numbers, try_map, try_map_with};
pub(crate) use team::Team;

/// True while interleavings are explored.
fn is_explored() -> bool {
    #[cfg(test)]
    return explored::is_on();
    #[cfg(not(test))]
    false
}

/// How many threads may share work.
pub(crate) fn threads() -> usize {
    #[cfg(test)]
    if explored::is_on() {
        return explored::THREADS;
    }
    rayon::current_num_threads()
}

/// Does both at the same time.
pub(crate) fn join<A: Send, B: Send>(a: impl FnOnce() -> A + Send, b: impl FnOnce() -> B + Send) -> (A, B) {
    #[cfg(test)]
    if explored::is_on() {
        return explored::join(a, b);
    }
    let here = Here::new();
    let b = |context: rayon::FnContext| {
        let _entered = context.migrated().then(|| here.enter());
        b()
    };
    rayon::join_context(|_| a(), b)
}

/// The result of `work` for each item, in the order of the items.
pub(crate) fn map<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Send + Sync) -> Vec<R> {
    #[cfg(test)]
    if explored::is_on() {
        return explored::map(items, work);
    }
    map_numbers(items.len(), |index| work(&items[index]))
}

/// Does the work on each item, which comes with its index.
pub(crate) fn each<T: Send>(items: &mut [T], work: impl Fn(usize, &mut T) + Send + Sync) {
    #[cfg(test)]
    if explored::is_on() {
        return explored::each(items, work);
    }
    share::each(items, work);
}
