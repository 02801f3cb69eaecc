//! Sets of configurations without the dominated ones.

mod filing;
mod leaf;
pub(crate) mod routing;
mod shard;
mod tree;

use super::config::{Config, Entry};
use super::mask::Mask;
use super::usage::UsageTable;
use crate::engine::total_order::Pace;
use crate::engine::total_order::saving::{Reader, Writer};
use crate::problem::number;
use crate::sync;
use filing::Filing;
use routing::Routing;
use shard::{SHARDS, Shard, shard_of};

/// Up to this many configurations a scan is faster than an index.
const SCAN: usize = 12;

/// The maximum number of slices.
const SLICES: usize = 8;

/// Whether threads share the work on this many configurations.
#[inline]
pub(crate) fn is_shared(configs: usize, pace: &Pace) -> bool {
    configs >= pace.shared_batch && sync::threads() > 1
}

/// Splits configurations into slices for the threads.
pub(crate) fn slices<T>(configs: &[T]) -> Vec<&[T]> {
    configs.chunks(configs.len().div_ceil(SLICES).max(1)).collect()
}

/// Configurations by row, grouped by [kind](tree). Each also has a number under which its status is filed.
#[derive(Debug)]
pub(crate) struct Antichain<M> {
    configs: Vec<Config<M>>,
    /// Their numbers, ascending. Some numbers are missing once threads have shared the work.
    numbers: Vec<u32>,
    filing: Filing,
    /// No shard as long as a scan is faster. Then one, or [`SHARDS`] once threads share the work.
    shards: Vec<Shard<M>>,
    /// The slots of loose operations: see [`InFlight::loose`](super::in_flight::InFlight::loose).
    loose: M,
}

impl<M: Mask> Antichain<M> {
    /// A set of configurations of which none dominates another, for a moment at which these slots hold loose operations.
    pub(crate) fn new(configs: Vec<Config<M>>, loose: M) -> Self {
        let mut filing = Filing::default();
        let numbers = configs.iter().map(|_| filing.push()).collect();
        Self { configs, numbers, filing, shards: Vec::new(), loose }
    }

    /// A frontier without duplicates and dominated configurations.
    pub(crate) fn distinct(
        frontier: Vec<Entry<M>>,
        loose: &M,
        usage: &UsageTable,
        pace: &Pace,
    ) -> Vec<Entry<M>> {
        let mut pool = Self::new(Vec::new(), loose.clone());
        let numbers: Vec<Option<u32>> = if is_shared(frontier.len(), pace) {
            let sorted = sync::map(&slices(&frontier), |&slice| (slice, Routing::of(slice, loose)));
            let sorted: Vec<_> = sorted.iter().map(|(slice, sorted)| (*slice, sorted)).collect();
            let first = pool.insert_all(&sorted, usage);
            (first..pool.filing.len()).map(Some).collect()
        } else {
            // Nothing else assigns numbers, so they equal the rows.
            frontier.iter().map(|entry| pool.insert(entry.config.clone(), usage)).collect()
        };
        let is_alive = |number: Option<u32>| number.is_some_and(|number| pool.filing.is_alive(number));
        frontier.into_iter().zip(numbers).filter(|one| is_alive(one.1)).map(|(entry, _)| entry).collect()
    }

    /// Adds a configuration unless an existing one dominates it, and returns its row. The configurations that it dominates become
    /// dead.
    #[inline]
    pub(crate) fn insert(&mut self, config: Config<M>, usage: &UsageTable) -> Option<u32> {
        if self.shards.is_empty() {
            if self.configs.len() < SCAN {
                return self.insert_by_scan(config, usage);
            }
            self.index(1);
        }
        let Self { shards, filing, loose, .. } = self;
        let (hash, number) = (config.hash(loose), filing.len());
        let shard = shard_of(hash, shards.len());
        shards[shard].insert(&config, hash, number, loose, filing, usage).then(|| {
            self.filing.push();
            self.push(config, number)
        })
    }

    fn insert_by_scan(&mut self, config: Config<M>, usage: &UsageTable) -> Option<u32> {
        if self.configs.iter().any(|other| other.covers(&config, usage)) {
            return None;
        }
        for (&number, other) in self.numbers.iter().zip(&self.configs) {
            if config.covers(other, usage) {
                self.filing.bury(number);
            }
        }
        let number = self.filing.push();
        Some(self.push(config, number))
    }

    #[inline]
    fn push(&mut self, config: Config<M>, number: u32) -> u32 {
        self.configs.push(config);
        self.numbers.push(number);
        self.len() - 1
    }

    /// Checks many configurations as [`insert`](Self::insert) would, one after the other, and returns the number of the first.
    /// The caller must [keep](Self::keep) them in their order. The threads share the work by shards.
    pub(crate) fn insert_all<T>(&mut self, found: &[(&[T], &Routing)], usage: &UsageTable) -> u32
    where
        T: AsRef<Config<M>> + Sync,
    {
        if self.shards.len() < SHARDS {
            self.index(SHARDS);
        }
        let first = self.filing.room(found.iter().map(|slice| slice.0.len()).sum());
        let Self { shards, filing, loose, .. } = self;
        sync::each(shards, |index, shard| {
            let mut before = first;
            for (configs, sorted) in found {
                for &at in sorted.shard(index) {
                    let (config, number) = (configs[at as usize].as_ref(), before + at);
                    if shard.insert(config, config.hash(loose), number, loose, filing, usage) {
                        filing.accept(number);
                    }
                }
                before += number(configs.len());
            }
        });
        first
    }

    /// Keeps a configuration that was checked, unless it was refused. Returns its row.
    #[inline]
    pub(crate) fn keep(&mut self, config: &Config<M>, number: u32) -> Option<u32> {
        (!self.filing.is_refused(number)).then(|| self.push(config.clone(), number))
    }

    /// Rebuilds the index with this many shards.
    fn index(&mut self, shards: usize) {
        self.shards.clear();
        self.shards.resize_with(shards, Shard::default);
        let Self { configs, numbers, filing, shards, loose } = self;
        let push = |shard: &mut Shard<M>, row: u32, config: &Config<M>| {
            let number = numbers[row as usize];
            if filing.is_alive(number) {
                shard.push(config, config.hash(loose), number, loose, filing);
            }
        };
        if let [shard] = &mut shards[..] {
            (0..).zip(&*configs).for_each(|(row, config)| push(shard, row, config));
        } else {
            let sorted = Routing::of(configs, loose);
            sync::each(shards, |index, shard| {
                sorted.shard(index).iter().for_each(|&row| push(shard, row, &configs[row as usize]));
            });
        }
    }

    /// Writes the rows, and which of them are dead.
    pub(crate) fn save(&self, out: &mut Writer) {
        out.size(self.configs.len());
        for (row, config) in (0..).zip(&self.configs) {
            config.save(out);
            out.put(self.is_dead(row));
        }
    }

    /// Loads the saved rows. Refused configurations no longer have a number.
    pub(crate) fn load(width: usize, loose: M, from: &mut Reader<'_>) -> Option<Self> {
        let rows = from.all(|from| Some((Config::load(width, from)?, from.flag()?)))?;
        let (configs, dead): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
        let antichain = Self::new(configs, loose);
        (0..).zip(dead).filter(|row| row.1).for_each(|(row, _)| antichain.filing.bury(row));
        Some(antichain)
    }

    fn len(&self) -> u32 {
        number(self.configs.len())
    }

    /// The configuration in a row.
    #[inline]
    pub(crate) fn get(&self, row: u32) -> &Config<M> {
        &self.configs[row as usize]
    }

    /// Whether the row was dominated by a later one.
    #[inline]
    pub(crate) fn is_dead(&self, row: u32) -> bool {
        !self.filing.is_alive(self.numbers[row as usize])
    }

    /// About how many bytes it takes.
    pub(crate) fn bytes(&self) -> usize {
        let heap = self.configs.first().map_or(0, |config| config.placement.heap());
        self.configs.capacity() * (size_of::<Config<M>>() + heap + size_of::<u32>())
            + self.filing.bytes()
            + self.shards.iter().map(Shard::bytes).sum::<usize>()
    }
}
