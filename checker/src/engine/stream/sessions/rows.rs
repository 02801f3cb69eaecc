//! Sets of writes as rows of bits.
//!
//! Every write that a process may have seen and that is not dropped has a *column*. A *row* holds a set of columns for each of
//! its *parts*. Part 0 holds the visible writes. The other parts, one for each view, hold the writes that are ordered before. All
//! rows have the same shape, so two rows are joined word by word.

use crate::bits::{bits, bits_mut};

/// A flag in a part: in the order of that part, every dropped write is overwritten by a write that is visible here. So reading a
/// dropped write is a violation, and it is safe to ignore these writes.
pub(super) const COVERED: u32 = 0;
/// A flag in a part: a dropped write may be visible, and no write that is visible here overwrites it.
pub(super) const LEAKY: u32 = 1;
/// No column, no write.
pub(super) const NONE: u32 = u32::MAX;
/// The first column.
pub(super) const FIRST: u32 = 2;

/// A row.
pub(super) type Row = Vec<u64>;

/// The shape of all rows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shape {
    /// Words per part.
    pub(super) width: usize,
    pub(super) parts: usize,
}

impl Shape {
    /// A row without columns.
    pub(super) fn row(self, covered: bool) -> Row {
        let mut row = vec![0; self.width * self.parts];
        if covered {
            self.set_all(&mut row, COVERED);
        }
        row
    }

    #[inline]
    pub(super) fn has(self, row: &[u64], part: usize, column: u32) -> bool {
        bits(self.part(row, part))[column as usize]
    }

    #[inline]
    pub(super) fn set(self, row: &mut [u64], part: usize, column: u32) {
        bits_mut(self.part_mut(row, part)).set(column as usize, true);
    }

    /// Sets a column in every part.
    pub(super) fn set_all(self, row: &mut [u64], column: u32) {
        (0..self.parts).for_each(|part| self.set(row, part, column));
    }

    /// One part of a row.
    #[inline]
    pub(super) fn part(self, row: &[u64], part: usize) -> &[u64] {
        &row[part * self.width..(part + 1) * self.width]
    }

    /// One part of a row.
    #[inline]
    pub(super) fn part_mut(self, row: &mut [u64], part: usize) -> &mut [u64] {
        &mut row[part * self.width..(part + 1) * self.width]
    }

    /// The same row with wider parts.
    pub(super) fn widened(self, row: &[u64], width: usize) -> Row {
        let mut wide = vec![0; width * self.parts];
        for part in 0..self.parts {
            wide[part * width..part * width + self.width].copy_from_slice(self.part(row, part));
        }
        wide
    }
}

/// Clears the flags of a part, so that only columns are left.
pub(super) fn unmark(part: &mut [u64]) {
    bits_mut(part)[..FIRST as usize].fill(false);
}
