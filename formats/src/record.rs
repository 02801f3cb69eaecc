//! What a scanner makes of a line, a row or a map, in any syntax.

use crate::json::Cell;

/// The fields of a record as they were written. It borrows all of them from the input.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RawRecord<'a> {
    pub(crate) line: u64,
    /// Where its text begins in the decompressed input.
    pub(crate) offset: u64,
    /// Empty for the row of a data frame.
    pub(crate) text: &'a str,
    pub(crate) cells: &'a [Cell<'a>],
}

/// An empty list with the memory of this one, for items that borrow from another record.
#[inline]
pub(crate) fn recycle<Old, New>(mut list: Vec<Old>) -> Vec<New> {
    list.clear();
    // If both types have the same size, `collect` keeps the allocation.
    list.into_iter().filter_map(|_| None).collect()
}
