//! A set of writes in a fixed number of bytes, however many processes there are.
//!
//! Writes are numbered in their likely order. The set has a bit for each write near the present, and takes all older ones as known.

use tribunal_base::bits;

/// They bound how far a reader may lag behind: by some hundred writes.
const WORDS: usize = 12;

/// The words for the present and the near future.
const AHEAD: u32 = 3;

#[derive(Clone, Copy)]
pub(super) struct Knowledge {
    /// The number of the first word.
    first: u32,
    words: [u64; WORDS],
}

impl Knowledge {
    /// A write this much older than the present is known to everyone.
    pub(super) const HORIZON: u32 = (WORDS as u32 - AHEAD) * u64::BITS;

    /// What everyone knows after so many writes.
    pub(super) fn after(writes: u32) -> Self {
        Self { first: writes.saturating_sub(Self::HORIZON) / u64::BITS, words: [0; WORDS] }
    }

    fn word(&self, number: u32) -> u64 {
        number
            .checked_sub(self.first)
            .map_or(u64::MAX, |at| self.words.get(at as usize).copied().unwrap_or(0))
    }

    pub(super) fn has(&self, write: u32) -> bool {
        bits::has(self.word(write / u64::BITS), (write % u64::BITS) as usize)
    }

    pub(super) fn insert(&mut self, write: u32) {
        if let Some(word) = self.words.get_mut((write / u64::BITS).wrapping_sub(self.first) as usize) {
            *word = bits::with(*word, (write % u64::BITS) as usize);
        }
    }

    /// The words of an earlier set, from the first of this one on.
    fn overlap<'a>(&self, earlier: &'a Self) -> &'a [u64] {
        earlier.words.get(self.first.wrapping_sub(earlier.first) as usize..).unwrap_or(&[])
    }

    pub(super) fn join(&mut self, earlier: &Self) {
        let more = self.overlap(earlier);
        self.words.iter_mut().zip(more).for_each(|(word, more)| *word |= more);
    }

    /// How many writes an earlier set would add.
    pub(super) fn news(&self, earlier: &Self) -> u32 {
        self.words.iter().zip(self.overlap(earlier)).map(|(word, more)| (more & !word).count_ones()).sum()
    }
}
