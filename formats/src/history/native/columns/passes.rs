//! Reads a table as a file is read: row by row, and again as records if its words must be interpreted together.

use super::super::line::Draft;
use super::{Heading, Table};
use crate::format::{Format, ReadOptions};
use crate::recording::{Mode, Parsed, Recording, Source};
use crate::usage::could_tell_more;
use std::sync::atomic::{AtomicBool, Ordering};

/// One reading of all rows of a table.
#[derive(Clone, Copy, Debug)]
pub struct Pass<'s> {
    options: &'s ReadOptions,
    mode: Mode<'s>,
}

impl<'s> Pass<'s> {
    /// A history without operations, like [`Table::new`].
    #[must_use]
    pub fn table(self, name: &'s str) -> Table<'s> {
        let source = Source { mode: self.mode, ..Source::new(name, Format::Table, self.options) };
        Table { source, draft: Draft::new(source, "") }
    }

    /// Whether tables can be read in pieces and [absorbed](Table::absorb).
    #[must_use]
    pub fn takes_pieces(self) -> bool {
        !matches!(self.mode, Mode::Together)
    }

    /// Whether the cells of a column are needed. The others may be [`Cell::Missing`](super::Cell::Missing). The values of any column but a known remark
    /// may show that it has a role.
    #[must_use]
    pub fn needs(self, heading: &Heading, column: usize) -> bool {
        !self.takes_pieces() || self.options.rewrites() || !heading.is_remark(column)
    }
}

/// Reads the histories of a table with all the rules of a CSV file: the mapping of the options, and inference. `rows` pushes all rows
/// into tables of the pass, and returns their recordings with anything else. It is called once or twice.
///
/// # Errors
/// Those of `rows`.
pub fn read<T, E>(
    options: &ReadOptions,
    mut rows: impl FnMut(Pass<'_>) -> Result<(Vec<Recording>, T), E>,
) -> Result<(Vec<Recording>, T), E> {
    let whole = Pass { options, mode: Mode::Together };
    if options.needs_records(Format::Table) {
        return rows(whole);
    }
    let met = AtomicBool::new(false);
    let (by_row, rest) = rows(Pass { options, mode: Mode::First(&met) })?;
    let is_odd = met.load(Ordering::Relaxed)
        || by_row
            .iter()
            .any(|recording| could_tell_more(recording.history.as_ref().map_err(|error| &error.kind)));
    if !is_odd || (options.takes_any_call() && !options.is_mapped) {
        return Ok((by_row, rest));
    }
    let (again, rest) = rows(whole)?;
    let both = again.into_iter().zip(by_row);
    Ok((
        both.map(|(again, by_row)| Parsed::from(again).or_by_line(Some(by_row.into())).into()).collect(),
        rest,
    ))
}
