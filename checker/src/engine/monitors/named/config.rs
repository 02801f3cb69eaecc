//! The configurations of a sweep.

use crate::bits::Slots;
use hashbrown::HashTable;
use rustc_hash::FxBuildHasher;
use std::hash::{BuildHasher, Hash};

/// One possible execution so far.
pub(super) struct Config<S> {
    pub state: S,
    /// The slots of the placed operations.
    pub placed: Slots,
    /// The operations of unknown outcome that it has used.
    pub used: Vec<u32>,
    pub cost: u32,
    /// The end of its order in the trail.
    pub last: u32,
}

impl<S> Config<S> {
    pub(super) fn new(state: S) -> Self {
        Self { state, placed: 0, used: Vec::new(), cost: 0, last: 0 }
    }
}

/// A set of configurations. A new one is dropped if an earlier one is as good.
pub(super) struct Configs<S> {
    pub all: Vec<Config<S>>,
    pub table: HashTable<(u64, u32)>,
}

impl<S: Eq + Hash> Configs<S> {
    pub(super) fn add(&mut self, new: Config<S>) -> bool {
        let hash = FxBuildHasher.hash_one((&new.state, new.placed));
        let is_as_good = |&(_, at): &(u64, u32)| {
            let old = &self.all[at as usize];
            old.placed == new.placed
                && old.cost <= new.cost
                && old.state == new.state
                && old.used.iter().all(|item| new.used.contains(item))
        };
        let is_new = self.table.find(hash, is_as_good).is_none();
        if is_new {
            self.table.insert_unique(hash, (hash, self.all.len() as u32), |entry| entry.0);
            self.all.push(new);
        }
        is_new
    }

    pub(super) fn clear(&mut self) {
        self.all.clear();
        self.table.clear();
    }
}
