//! Frontiers: how far each chain has come and what the objects hold. Also the memo of frontiers that lead nowhere new.

use super::super::interval_search::config::mix;
use crate::engine::total_order::saving::{Reader, Writer};
use crate::limits::{Meter, Stop};
use crate::problem::number;
use hashbrown::HashTable;

/// A place between operations. One row of integers, compared exactly.
#[derive(Debug)]
pub(crate) struct Frontier {
    /// `chains` places, then `objects` states, then for each class of optional operations how many were used.
    words: Vec<u32>,
    chains: usize,
    objects: usize,
}

impl Frontier {
    /// The start.
    pub(crate) fn new(chains: usize, states: &[u32], classes: usize) -> Self {
        let mut words = vec![0; chains];
        words.extend_from_slice(states);
        words.resize(chains + states.len() + classes, 0);
        Self { words, chains, objects: states.len() }
    }

    /// The places of the chains.
    #[inline]
    pub(crate) fn places(&self) -> &[u32] {
        &self.words[..self.chains]
    }

    /// The place of a chain.
    #[inline]
    pub(crate) fn place(&mut self, chain: u32) -> &mut u32 {
        &mut self.words[chain as usize]
    }

    /// The state of an object.
    #[inline]
    pub(crate) fn state(&mut self, object: u32) -> &mut u32 {
        &mut self.words[self.chains + object as usize]
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        self.words.iter().for_each(|&word| out.put(word));
    }

    /// Loads a frontier of the same shape.
    pub(crate) fn load(&self, from: &mut Reader<'_>) -> Option<Self> {
        let (chains, objects) = (self.chains, self.objects);
        let word = |place: usize| match place.checked_sub(chains).filter(|&object| object < objects) {
            Some(object) => from.state_of(object),
            None => from.get(),
        };
        Some(Self { words: (0..self.words.len()).map(word).collect::<Option<_>>()?, chains, objects })
    }

    /// Whether any operation of a class was used.
    #[inline]
    pub(crate) fn is_used(&self, class: u32) -> bool {
        self.words[self.chains + self.objects + class as usize] > 0
    }

    /// How many operations of a class were used.
    #[inline]
    pub(crate) fn used(&mut self, class: usize) -> &mut u32 {
        &mut self.words[self.chains + self.objects + class]
    }
}

/// Frontiers seen at choices.
#[derive(Debug)]
pub(crate) struct Memo {
    rows: Vec<u32>,
    width: usize,
    table: HashTable<u32>,
    charged: usize,
}

impl Memo {
    /// An empty memo for frontiers like this one.
    pub(crate) fn new(frontier: &Frontier) -> Self {
        Self { rows: Vec::new(), width: frontier.words.len(), table: HashTable::new(), charged: 0 }
    }

    /// Returns false if the frontier was already there.
    pub(crate) fn insert(&mut self, frontier: &Frontier, meter: &Meter) -> Result<bool, Stop> {
        let Self { rows, width, table, charged } = self;
        let row = |index: u32| &rows[index as usize * *width..][..*width];
        let hash = hash_of(&frontier.words);
        if table.find(hash, |&index| row(index) == frontier.words).is_some() {
            return Ok(false);
        }
        let index = number(rows.len() / *width);
        rows.extend_from_slice(&frontier.words);
        table.insert_unique(hash, index, |&index| hash_of(&rows[index as usize * *width..][..*width]));
        let bytes = rows.capacity() * size_of::<u32>() + table.capacity() * 5;
        if bytes > *charged {
            meter.charge(bytes - std::mem::replace(charged, bytes))?;
        }
        Ok(true)
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        out.size(self.len());
        self.rows.iter().for_each(|&word| out.put(word));
    }

    /// Loads a memo for frontiers like this one.
    pub(crate) fn load(frontier: &Frontier, from: &mut Reader<'_>, meter: &Meter) -> Option<Self> {
        let mut memo = Self::new(frontier);
        for _ in 0..from.get::<usize>()? {
            memo.insert(&frontier.load(from)?, meter).ok()?;
        }
        Some(memo)
    }

    /// Refunds the memory that was charged.
    pub(crate) fn refund(&self, meter: &Meter) {
        meter.refund(self.charged);
    }

    /// How many frontiers it holds.
    pub(crate) fn len(&self) -> usize {
        self.table.len()
    }
}

fn hash_of(words: &[u32]) -> u64 {
    words.chunks(2).fold(0x51_7cc1_b727_220a, |hash, pair| {
        mix(hash, u64::from(pair[0]) << 32 | u64::from(pair.get(1).copied().unwrap_or(u32::MAX)))
    })
}
