//! Words whose changes can be undone: the state of a search, with a trail instead of copies.

use crate::bits::{bits, with, without};
use crate::history::Mixer;
use crate::limits::{Meter, Stop, Watch};

/// Bits of a search: relations, candidate sets, flags.
#[derive(Clone, Default, Debug)]
pub(super) struct Trailed {
    cells: Vec<u64>,
    /// What was overwritten since the start: (word, old value).
    trail: Vec<(u32, u64)>,
    /// Grows with every change.
    pub(super) changes: u64,
    /// Tells the threads that fill it, or draw conclusions, when to give up.
    watch: Watch,
}

impl Trailed {
    /// An empty store for work within limits.
    pub(super) fn new(meter: &Meter) -> Self {
        Self { watch: meter.watch(), ..Self::default() }
    }

    /// Whether a time limit is reached. Then the contents of the store are not complete.
    pub(super) fn is_over(&self) -> bool {
        self.watch.over().is_some()
    }

    /// Allocates this many words of zeros, and returns where they begin.
    pub(super) fn alloc(&mut self, words: usize) -> usize {
        let start = self.cells.len();
        self.cells.resize(start + words, 0);
        start
    }

    /// Like `alloc`, for a relation, which may be larger than the memory that is left.
    ///
    /// # Errors
    /// The limit that is reached.
    pub(super) fn relation(&mut self, words: usize, meter: &Meter) -> Result<usize, Stop> {
        meter.check()?;
        let all = self.cells.len() + words;
        // The trail numbers the words.
        if u32::try_from(all).is_err() {
            return Err(Stop::Memory);
        }
        let room = meter.charge(8 * all);
        meter.refund(8 * all);
        room?;
        self.cells.reserve_exact(words);
        Ok(self.alloc(words))
    }

    #[inline]
    pub(super) fn word(&self, at: usize) -> u64 {
        self.cells[at]
    }

    #[inline]
    pub(super) fn words(&self, at: usize, words: usize) -> &[u64] {
        &self.cells[at..at + words]
    }

    #[inline]
    pub(super) fn put(&mut self, at: usize, value: u64) {
        let old = std::mem::replace(&mut self.cells[at], value);
        if old != value {
            #[expect(clippy::cast_possible_truncation, reason = "a store has fewer than 2^32 words")]
            self.trail.push((at as u32, old));
            self.changes += 1;
        }
    }

    #[inline]
    pub(super) fn bit(&self, at: usize, bit: usize) -> bool {
        bits(&self.cells[at..])[bit]
    }

    #[inline]
    pub(super) fn set(&mut self, at: usize, bit: usize) {
        let word = at + bit / 64;
        self.put(word, with(self.cells[word], bit % 64));
    }

    #[inline]
    pub(super) fn clear(&mut self, at: usize, bit: usize) {
        let word = at + bit / 64;
        self.put(word, without(self.cells[word], bit % 64));
    }

    /// Says what is in the store.
    pub(super) fn describe(&self, name: &mut Mixer) {
        name.add(self.cells.len() as u64);
        self.cells.iter().for_each(|&cell| name.add(cell));
    }

    /// A point to come back to.
    pub(super) fn mark(&self) -> usize {
        self.trail.len()
    }

    /// Undoes everything since a mark.
    pub(super) fn undo(&mut self, mark: usize) {
        while self.trail.len() > mark {
            if let Some((at, old)) = self.trail.pop() {
                self.cells[at as usize] = old;
            }
        }
    }

    /// Bytes in use.
    pub(super) fn bytes(&self) -> usize {
        self.cells.len() * 8 + self.trail.capacity() * size_of::<(u32, u64)>()
    }
}

/// The members of a set, ascending.
pub(super) fn ones(words: &[u64]) -> impl Iterator<Item = usize> + '_ {
    bits(words).iter_ones()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_undone_was_never_done() {
        let mut store = Trailed::default();
        let at = store.alloc(2);
        store.set(at, 3);
        let mark = store.mark();
        store.set(at, 70);
        store.clear(at, 3);
        assert_eq!(ones(store.words(at, 2)).collect::<Vec<_>>(), [70]);
        store.undo(mark);
        assert_eq!(ones(store.words(at, 2)).collect::<Vec<_>>(), [3]);
    }
}
