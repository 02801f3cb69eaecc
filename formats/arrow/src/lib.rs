//! Arrow tables, and files of Parquet and Arrow, as histories of tribunal.
//!
//! Columns have the same names and meanings as in a CSV file ([`tribunal_formats::columns`]). Integers and texts are read in
//! place. Any source with Arrow's C stream interface can be read, because `arrow_array::ffi_stream` makes a reader from it.
//!
//! Unlike in CSV, a string keeps the blanks around it, and an empty one is a value, unless the table has no
//! other way to leave a cell out.
//!
//! # Examples
//! ```
//! use arrow_array::{Int64Array, RecordBatch, RecordBatchIterator, StringArray};
//! use std::sync::Arc;
//! use tribunal_formats::ReadOptions;
//!
//! let batch = RecordBatch::try_from_iter([
//!     ("process", Arc::new(Int64Array::from(vec![0, 1])) as _),
//!     ("f", Arc::new(StringArray::from(vec!["write", "read"])) as _),
//!     ("value", Arc::new(Int64Array::from(vec![7, 7])) as _),
//! ])?;
//! let schema = batch.schema();
//! let recording = tribunal_arrow::read(RecordBatchIterator::new([Ok(batch)], schema), "trace", &ReadOptions::new());
//! assert_eq!(recording.history?.len(), 2);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod cells;
mod files;
pub mod grid;
mod groups;
mod strings;

pub use files::install;
pub use groups::{Groups, read_groups};

use arrow_array::{RecordBatch, RecordBatchReader, new_empty_array};
use arrow_schema::{ArrowError, FieldRef, Schema};
use cells::Column;
use std::convert::Infallible;
use tribunal_formats::columns::strings::VerbatimStrings;
use tribunal_formats::columns::{self, Cell, Heading, Pass, Table};
use tribunal_formats::{ErrorKind, FormatError, ReadOptions, Recording};

/// The number of rows in a part. It limits the memory for columns that must be converted.
const ROWS: usize = 1 << 16;

/// Reads a table as one history. `name` appears in results and errors. The line of an error is the row number, from 1.
#[must_use]
pub fn read(batches: impl RecordBatchReader, name: &str, options: &ReadOptions) -> Recording {
    let schema = batches.schema();
    let names: Vec<&str> = schema.fields().iter().map(|field| field.name().as_str()).collect();
    let parts: Vec<_> = parts(batches, name).collect();
    let verbatim = strings::verbatim(&names, parts.iter().flatten().map(|part| &part.rows), options);
    let rows = Rows { names: &names, name, verbatim: &verbatim };
    let once =
        |pass: Pass<'_>| Ok::<_, Infallible>((vec![read_once(rows, &schema, &parts, pass, options)], ()));
    let Ok((mut recordings, ())) = columns::read(options, once);
    recordings.remove(0)
}

/// One reading of all parts. Several threads read one part each. This thread appends their rows after those of its own part.
fn read_once(
    rows: Rows<'_>,
    schema: &Schema,
    parts: &[Result<Part, FormatError>],
    pass: Pass<'_>,
    options: &ReadOptions,
) -> Recording {
    let Rows { names, name, .. } = rows;
    let mut heading = Heading::new(names.iter().copied());
    let mut table = pass.table(name);
    let counts = needed(schema, &heading, pass);
    let mut parts = parts.iter();
    let mut threads = if pass.takes_pieces() { options.parsers().max(1) } else { 1 };
    let mut take = || -> Result<(), FormatError> {
        loop {
            let (mut some, mut end) = (Vec::new(), Ok(()));
            for part in parts.by_ref().take(threads) {
                match part {
                    Ok(part) => some.push(part),
                    // An error in earlier rows comes first.
                    Err(error) => {
                        end = Err(error.clone());
                        break;
                    }
                }
            }
            let Some((first, others)) = some.split_first() else { return end };
            table.reserve(first.ahead);
            std::thread::scope(|scope| {
                let piece = |part: &Part| {
                    let (mut heading, mut piece) = (Heading::new(names.iter().copied()), pass.table(name));
                    piece.reserve(part.rows.num_rows());
                    rows.push_all(part, &counts, &mut heading, &mut piece).map(|()| piece)
                };
                let others: Vec<_> =
                    others.iter().map(|&part| (part, scope.spawn(move || piece(part)))).collect();
                rows.push_all(first, &counts, &mut heading, &mut table)?;
                for (part, piece) in others {
                    let piece = piece.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
                    if !table.absorb(piece) {
                        // The following rows are usually of the same kind.
                        threads = 1;
                        rows.push_all(part, &counts, &mut heading, &mut table)?;
                    }
                }
                end
            })?;
        }
    };
    if let Err(error) = take() {
        table.reject(error);
    }
    table.finish(&heading)
}

/// Which columns a pass reads. One that no member needs is left out if its type has no value in a history.
fn needed(schema: &Schema, heading: &Heading, pass: Pass<'_>) -> Vec<bool> {
    let is_needed = |(column, field): (usize, &FieldRef)| {
        let kind = field.data_type();
        heading.member(column).is_some()
            || pass.needs(heading, column) && Column::new(&new_empty_array(kind)).is_ok()
    };
    schema.fields().iter().enumerate().map(is_needed).collect()
}

/// Walks through the rows of a table.
#[derive(Clone, Copy)]
struct Rows<'a> {
    names: &'a [&'a str],
    name: &'a str,
    /// For each column.
    verbatim: &'a [VerbatimStrings],
}

/// Rows that are processed together.
struct Part {
    rows: RecordBatch,
    /// How many rows of the table are before it.
    before: u64,
    /// The number of rows in its batch, from its first row on.
    ahead: usize,
}

/// The table of that name, part by part.
fn parts(batches: impl RecordBatchReader, name: &str) -> impl Iterator<Item = Result<Part, FormatError>> {
    let mut before = 0;
    batches.flat_map(move |batch| {
        let batch = batch.map_err(|error| broken(name, &error));
        let length = batch.as_ref().map_or(1, RecordBatch::num_rows);
        let base = before;
        before += length as u64;
        (0..length).step_by(ROWS).map(move |from| {
            let batch = batch.clone()?;
            let ahead = length - from;
            Ok(Part { rows: batch.slice(from, ROWS.min(ahead)), before: base + from as u64, ahead })
        })
    })
}

/// The error for a batch that the source of a table could not deliver.
fn broken(name: &str, error: &ArrowError) -> FormatError {
    FormatError::io(name, 0, &std::io::Error::other(error.to_string()))
}

impl Rows<'_> {
    /// The used columns of a part, each with its index in the names.
    fn columns<'p>(self, part: &'p Part, counts: &[bool]) -> Result<Vec<(usize, Column<'p>)>, FormatError> {
        let columns = part.rows.columns().iter().enumerate().filter(|&(at, _)| counts[at]);
        let convert = |(at, array)| match Column::of_table(array, &self.verbatim[at]) {
            Ok(column) => Ok((at, column)),
            Err(what) => Err(self.strange(at, &what)),
        };
        columns.map(convert).collect()
    }

    /// Passes on each row of a part: its number in the table, from 1, and a cell for each name. Cells of unused columns are
    /// missing.
    fn each(
        &self,
        part: &Part,
        counts: &[bool],
        take: &mut dyn FnMut(u64, &[Cell<'_>]),
    ) -> Result<(), FormatError> {
        let columns = self.columns(part, counts)?;
        let mut cells = vec![Cell::Missing; self.names.len()];
        for row in 0..part.rows.num_rows() {
            for (at, column) in &columns {
                cells[*at] = column.cell(row);
            }
            take(part.before + row as u64 + 1, &cells);
        }
        Ok(())
    }

    /// Adds all rows of a part.
    fn push_all(
        &self,
        part: &Part,
        counts: &[bool],
        heading: &mut Heading,
        table: &mut Table<'_>,
    ) -> Result<(), FormatError> {
        self.each(part, counts, &mut |number, cells| table.push(heading, number, cells))
    }

    /// The error for a column of an unsupported type.
    fn strange(&self, at: usize, what: &str) -> FormatError {
        let found = format!("the column {} of type {what}", self.names[at]);
        let expected = "numbers, texts, times, yes and no, or lists and structs of them";
        let mut error = FormatError::new(self.name, 0, at as u64 + 1, "", expected).kind(ErrorKind::Content);
        // The constructor would shorten it.
        error.found = found;
        error
    }
}
