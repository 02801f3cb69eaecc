//! Part of the index of configurations: some of the [kinds](super::tree), found by their hash.
//!
//! Configurations of different kinds never dominate each other. So each shard may be filled by its own thread, and the result
//! does not depend on the number of threads.

use super::filing::Filing;
use super::leaf::Member;
use super::tree::Kinds;
use crate::engine::total_order::interval_search::config::{Config, hash_of};
use crate::engine::total_order::interval_search::mask::Mask;
use crate::engine::total_order::interval_search::usage::UsageTable;
use hashbrown::HashTable;

/// The number of shards in an index once threads share the work. Shards beyond the number of kinds that matter would be empty.
pub(crate) const SHARDS: usize = 32;

/// The shard for a hash. `shards` is a power of two.
#[inline]
pub(crate) fn shard_of(hash: u64, shards: usize) -> usize {
    // Hash tables use the lowest and the highest bits.
    (hash >> 40) as usize & (shards - 1)
}

/// See the module.
#[derive(Debug)]
pub(crate) struct Shard<M> {
    table: HashTable<u32>,
    kinds: Kinds<M>,
}

impl<M> Default for Shard<M> {
    fn default() -> Self {
        Self { table: HashTable::new(), kinds: Kinds::default() }
    }
}

impl<M: Mask> Shard<M> {
    /// Files a configuration unless an existing one dominates it, and returns whether it did. The configurations that it
    /// dominates become dead. `hash` = [`Config::hash`]. Its number in [`Filing`] is higher than all earlier ones.
    pub(crate) fn insert(
        &mut self,
        config: &Config<M>,
        hash: u64,
        number: u32,
        loose: &M,
        filing: &Filing,
        usage: &UsageTable,
    ) -> bool {
        let member = Member::new(config, number);
        let Some(kind) = self.kind(config, hash, loose) else {
            self.begin(member, config.state, hash, loose);
            return true;
        };
        if self.kinds.dominate(kind, &member, usage) {
            return false;
        }
        self.kinds.dominated(kind, &member, usage, |other| filing.bury(other));
        self.kinds.add(kind, member, |other| filing.is_alive(other));
        true
    }

    /// Files a configuration that neither dominates another nor is dominated.
    pub(crate) fn push(&mut self, config: &Config<M>, hash: u64, number: u32, loose: &M, filing: &Filing) {
        let member = Member::new(config, number);
        match self.kind(config, hash, loose) {
            Some(kind) => self.kinds.add(kind, member, |other| filing.is_alive(other)),
            None => self.begin(member, config.state, hash, loose),
        }
    }

    /// The configuration's kind, if there is one.
    #[inline]
    fn kind(&self, config: &Config<M>, hash: u64, loose: &M) -> Option<u32> {
        let loose = loose.words();
        let is_kin = |&kind: &u32| {
            let (state, placement) = self.kinds.sample(kind);
            let (a, b) = (config.placement.may_return.words(), placement.may_return.words());
            state == config.state && (0..loose.len()).all(|word| (a[word] ^ b[word]) & !loose[word] == 0)
        };
        self.table.find(hash, is_kin).copied()
    }

    fn begin(&mut self, member: Member<M>, state: u32, hash: u64, loose: &M) {
        let Self { table, kinds } = self;
        let kind = kinds.begin(state, member);
        table.insert_unique(hash, kind, |&kind| {
            let (state, placement) = kinds.sample(kind);
            hash_of(state, placement, loose)
        });
    }

    /// About how many bytes it takes. A growing table exists twice for a moment.
    pub(crate) fn bytes(&self) -> usize {
        self.table.capacity() * 9 + self.kinds.bytes()
    }
}
