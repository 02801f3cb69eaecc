//! The status of each configuration that was offered to the index, by number: refused, alive, or dead.
//!
//! Threads may share the table while nothing is added. Each writes the entries of its own [shard](super::shard).

use crate::problem::number;
use std::sync::atomic::{AtomicU8, Ordering};

/// See the module.
#[derive(Debug, Default)]
pub(crate) struct Filing(Vec<AtomicU8>);

impl Filing {
    const REFUSED: u8 = 0;
    const ALIVE: u8 = 1;
    const DEAD: u8 = 2;

    /// The number that comes next.
    #[inline]
    pub(crate) fn len(&self) -> u32 {
        number(self.0.len())
    }

    /// Adds more entries, all refused at first. Returns the number of the first.
    pub(crate) fn room(&mut self, more: usize) -> u32 {
        let first = self.len();
        self.0.resize_with(self.0.len() + more, || AtomicU8::new(Self::REFUSED));
        first
    }

    /// Adds an entry that is alive, and returns its number.
    #[inline]
    pub(crate) fn push(&mut self) -> u32 {
        self.0.push(AtomicU8::new(Self::ALIVE));
        self.len() - 1
    }

    /// Marks a configuration as filed.
    #[inline]
    pub(crate) fn accept(&self, one: u32) {
        self.0[one as usize].store(Self::ALIVE, Ordering::Relaxed);
    }

    /// Marks a configuration as dominated by a later one.
    #[inline]
    pub(crate) fn bury(&self, one: u32) {
        self.0[one as usize].store(Self::DEAD, Ordering::Relaxed);
    }

    /// Whether an earlier configuration dominated it.
    #[inline]
    pub(crate) fn is_refused(&self, one: u32) -> bool {
        self.0[one as usize].load(Ordering::Relaxed) == Self::REFUSED
    }

    /// Whether nothing has dominated it yet.
    #[inline]
    pub(crate) fn is_alive(&self, one: u32) -> bool {
        self.0[one as usize].load(Ordering::Relaxed) == Self::ALIVE
    }

    /// The bytes it takes.
    pub(crate) fn bytes(&self) -> usize {
        self.0.capacity()
    }
}
