//! The configurations that one thread found, sorted by the [shards](super::shard) that they belong to.

use super::shard::{SHARDS, shard_of};
use crate::engine::total_order::interval_search::config::Config;
use crate::engine::total_order::interval_search::mask::Mask;

/// Indices of configurations, shard by shard, in ascending order each.
#[derive(Debug)]
pub(crate) struct Routing {
    order: Vec<u32>,
    /// Where in the order each shard begins.
    starts: [u32; SHARDS + 1],
    /// The shard of each configuration.
    shards: Vec<u8>,
}

impl Default for Routing {
    fn default() -> Self {
        Self { order: Vec::new(), starts: [0; SHARDS + 1], shards: Vec::new() }
    }
}

impl Routing {
    /// Sorts configurations; `loose` as in [`Antichain::new`](super::Antichain::new).
    pub(crate) fn of<M: Mask, T: AsRef<Config<M>>>(configs: &[T], loose: &M) -> Self {
        let mut sorted = Self::default();
        sorted.sort(configs, loose);
        sorted
    }

    /// Sorts other configurations and reuses the memory.
    pub(crate) fn sort<M: Mask, T: AsRef<Config<M>>>(&mut self, configs: &[T], loose: &M) {
        let Self { order, starts, shards } = self;
        let shard = |one: &T| shard_of(one.as_ref().hash(loose), SHARDS) as u8;
        shards.clear();
        shards.extend(configs.iter().map(shard));
        *starts = [0; SHARDS + 1];
        shards.iter().for_each(|&shard| starts[usize::from(shard) + 1] += 1);
        for shard in 0..SHARDS {
            starts[shard + 1] += starts[shard];
        }
        order.resize(configs.len(), 0);
        let mut next = *starts;
        for (index, &shard) in (0..).zip(&*shards) {
            let at = &mut next[usize::from(shard)];
            order[*at as usize] = index;
            *at += 1;
        }
    }

    /// The configurations of a shard.
    #[inline]
    pub(crate) fn shard(&self, shard: usize) -> &[u32] {
        &self.order[self.starts[shard] as usize..self.starts[shard + 1] as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::total_order::interval_search::config::Config;
    use crate::engine::total_order::interval_search::placement::Placement;
    use crate::engine::total_order::interval_search::postponing::Hold;

    #[test]
    fn every_configuration_is_in_its_shard_in_order() {
        let loose = [0_u64];
        let config = |state| Config { state, used: 0, placement: Placement::empty(1), hold: Hold::default() };
        let configs: Vec<Config<[u64; 1]>> = (0..500).map(|state| config(state % 40)).collect();
        let mut sorted = Routing::of(&configs, &loose);
        for configs in [&configs[..], &configs[..100]] {
            sorted.sort(configs, &loose);
            let mut seen = 0;
            for shard in 0..SHARDS {
                let indices = sorted.shard(shard);
                assert!(indices.is_sorted());
                let is_here = |&index: &u32| shard_of(configs[index as usize].hash(&loose), SHARDS) == shard;
                assert!(indices.iter().all(is_here));
                seen += indices.len();
            }
            assert_eq!(seen, configs.len());
        }
    }
}
