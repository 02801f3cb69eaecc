//! What a scanner makes of a line, a row or a map, in any syntax.

use crate::json::{Cell, Token};

/// The fields of a record as they were written. It borrows all of them from the input.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RawRecord<'a> {
    pub(crate) line: u64,
    /// Where its text begins in the decompressed input.
    pub(crate) offset: u64,
    /// Empty for the row of a data frame.
    pub(crate) text: &'a str,
    pub(crate) cells: &'a [Cell<'a>],
    pub(crate) syntax: Syntax,
}

/// How the records of an input are written, as far as that helps to recognise [one that looks like another](crate::templates).
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) enum Syntax {
    /// A line with an object of JSON, a map of EDN, or the cells of a table.
    JsonLine,
    EdnLine,
    Row {
        separator: u8,
    },
    /// Each record has a cell for each column of a data frame, or for each group of a text's patterns, in their order.
    Columns,
    #[default]
    Other,
}

impl<'a> RawRecord<'a> {
    /// A record whose cells must be found by their names.
    pub(crate) fn new(line: u64, offset: u64, text: &'a str, cells: &'a [Cell<'a>]) -> Self {
        Self { line, offset, text, cells, syntax: Syntax::Other }
    }

    /// The cells that have a value.
    pub(crate) fn present(&self) -> impl Iterator<Item = &'a Cell<'a>> + Clone + use<'a> {
        self.cells.iter().filter(|cell| !matches!(cell.value, Token::Absent))
    }

    pub(crate) fn written_as(self, syntax: Syntax) -> Self {
        Self { syntax, ..self }
    }
}

/// An empty list with the memory of this one, for items that borrow from another record.
#[inline]
pub(crate) fn recycle<Old, New>(mut list: Vec<Old>) -> Vec<New> {
    list.clear();
    // If both types have the same size, `collect` keeps the allocation.
    list.into_iter().filter_map(|_| None).collect()
}
