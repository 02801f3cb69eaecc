//! The reads and writes that one process has met, by its own steps. For models in which each process has its own order (`alone`).

use crate::bits::each_apart;

/// A read of the process.
#[derive(Clone, Copy, Debug)]
pub(super) struct OwnRead {
    pub(super) time: u32,
    pub(super) key: u32,
    /// `rows::NONE`: the initial value.
    pub(super) source: u32,
}

/// The reads and writes that a process has met, by its own steps.
#[derive(Clone, Debug)]
pub(super) struct ProcessOrder {
    /// The part of the rows that holds its order.
    pub(super) view: usize,
    pub(super) now: u32,
    /// By column.
    pub(super) levels: Vec<u32>,
    /// The last read of each value, sorted by time.
    pub(super) reads: Vec<OwnRead>,
    /// Stretches of time, ascending, from which nothing was dropped: no read, and no write to the key of a read that was known
    /// later.
    pub(super) intact: Vec<(u32, u32)>,
    /// The time since which every dropped write is overwritten by a write that the process sees. Before that, it may have met
    /// some of them unnoticed.
    pub(super) covered: u32,
}

impl ProcessOrder {
    /// An empty order. `covered` is true if nothing was dropped yet.
    pub(super) fn new(view: usize, covered: bool) -> Self {
        let covered = if covered { 0 } else { u32::MAX };
        Self { view, now: 0, levels: Vec::new(), reads: Vec::new(), intact: vec![(0, u32::MAX)], covered }
    }

    /// Gives a level to the writes that are visible now and were not before.
    pub(super) fn learn(&mut self, before: &[u64], now: &[u64]) {
        self.levels.resize(now.len() * 64, 0);
        let Self { levels, now: time, .. } = self;
        _ = each_apart(now, before, |column| {
            levels[column as usize] = *time;
            Ok::<_, ()>(())
        });
    }

    /// Whether stretches of time need a write: a read in them reads from it, or reads its key before the write was known.
    pub(super) fn needs(&self, key: u32, column: u32, stretches: &[(u32, u32)]) -> bool {
        let level = self.levels[column as usize];
        stretches.iter().any(|&(begin, end)| {
            let from = self.reads.partition_point(|read| read.time < begin);
            let mut reads = self.reads[from..].iter().take_while(|read| read.time <= end);
            reads.any(|read| read.source == column || read.key == key && read.time < level && level <= end)
        })
    }

    /// Drops everything except some stretches of time and the future.
    pub(super) fn keep(&mut self, stretches: &[(u32, u32)]) {
        let mut intact = Vec::new();
        for &(begin, end) in &self.intact {
            let common = stretches.iter().map(|&(from, to)| (begin.max(from), end.min(to)));
            intact.extend(common.filter(|(from, to)| from <= to));
        }
        if intact.last().is_none_or(|last| last.1 < u32::MAX) {
            intact.push((self.now + 1, u32::MAX));
        }
        self.reads.retain(|read| intact.iter().any(|&(begin, end)| begin <= read.time && read.time <= end));
        self.intact = intact;
    }

    pub(super) fn is_intact(&self, from: u32, to: u32) -> bool {
        self.intact.iter().any(|&(begin, end)| begin <= from && to <= end)
    }
}
