//! A table with several histories, separated by the values of some columns. An engine's shuffle gives such a table to a worker.
//!
//! One thread finds the history of each row in a part. Then several threads read the rows, each for its own histories.

use crate::cells::{Column, spelled};
use crate::{Part, Rows, broken, needed, parts, strings};
use arrow_array::{ArrayRef, RecordBatch, RecordBatchOptions, RecordBatchReader, make_array};
use arrow_data::transform::MutableArrayData;
use arrow_schema::{ArrowError, Schema, SchemaRef};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_formats::columns::{self, Cell, Heading, Pass, Table};
use tribunal_formats::{ErrorKind, FormatError, ReadOptions, Recording};

/// The histories of a table.
#[derive(Debug)]
pub struct Groups {
    /// The grouping columns.
    pub schema: SchemaRef,
    /// A row for each history, with its values in those columns, batch after batch.
    pub keys: Vec<RecordBatch>,
    /// The histories, in the same order, which is the order of their first rows. Each is named by its values.
    pub recordings: Vec<Recording>,
}

/// Reads a table in which the values in the columns `by` say which history a row belongs to. Without such columns the table is
/// one history.
///
/// # Errors
/// If a column is missing, or the source of the table fails.
pub fn read_groups(
    batches: impl RecordBatchReader,
    by: &[String],
    options: &ReadOptions,
) -> Result<Groups, FormatError> {
    let schema = batches.schema();
    let names: Vec<&str> = schema.fields().iter().map(|field| field.name().as_str()).collect();
    let apart = by.iter().map(|name| place(&names, name)).collect::<Result<Vec<usize>, _>>()?;
    let parts = parts(batches, NAME).collect::<Result<Vec<Part>, _>>()?;
    let verbatim = strings::verbatim(&names, parts.iter().map(|part| &part.rows), options);
    let rows = Rows { names: &names, name: NAME, verbatim: &verbatim };
    let (recordings, keys) =
        columns::read(options, |pass| read_once(rows, &schema, &parts, &apart, pass, options))?;
    let own = Schema::new(apart.iter().map(|&at| schema.field(at).clone()).collect::<Vec<_>>());
    Ok(Groups { schema: Arc::new(own), keys, recordings })
}

/// One reading of all parts: the histories, and their values in the columns `apart`.
fn read_once(
    rows: Rows<'_>,
    schema: &Schema,
    parts: &[Part],
    apart: &[usize],
    pass: Pass<'_>,
    options: &ReadOptions,
) -> Result<(Vec<Recording>, Vec<RecordBatch>), FormatError> {
    let names = rows.names;
    // A grouping column does not have to be a member of an operation.
    let heading = || {
        let name = |(at, &name)| if apart.contains(&at) { as_member(name) } else { name };
        Heading::new(names.iter().enumerate().map(name))
    };
    let mut shares: Vec<Share<'_>> =
        (0..options.parsers().max(1)).map(|_| Share { heading: heading(), tables: Vec::new() }).collect();
    let mut counts = needed(schema, &shares[0].heading, pass);
    apart.iter().for_each(|&at| counts[at] = true);
    let mut owners = Owners { apart, names, ..Owners::default() };
    for part in parts {
        let columns = rows.columns(part, &counts)?;
        owners.find(part, &columns).map_err(|error| broken(NAME, &error))?;
        let threads = shares.len();
        for at in owners.before..owners.titles.len() {
            shares[at % threads].tables.push(pass.table(NAME));
        }
        let take = |(own, share): (usize, &mut Share<'_>)| {
            let is_own = |owner: usize| (owner % threads == own).then_some(owner / threads);
            share.take(&rows, part, &columns, owners.found.iter().map(|&owner| is_own(owner)));
        };
        if part.rows.num_rows() < WORTHWHILE {
            shares.iter_mut().enumerate().for_each(take);
        } else {
            in_parallel(shares.iter_mut().enumerate(), take);
        }
    }
    let mut shares: Vec<_> =
        in_parallel(shares.into_iter(), Share::finish).into_iter().map(Vec::into_iter).collect();
    let threads = shares.len();
    let recordings = owners.titles.into_iter().enumerate().map(|(at, title)| {
        let mut recording = shares[at % threads].next().expect("each history has a table");
        let name = if title.is_empty() { NAME.into() } else { title };
        if let Err(error) = &mut recording.history {
            error.file.clone_from(&name);
        }
        Recording { name: name.into(), ..recording }
    });
    Ok((recordings.collect(), owners.firsts))
}

/// A copy of some rows of a batch.
fn copied(batch: &RecordBatch, rows: &[usize]) -> Result<RecordBatch, ArrowError> {
    let copy = |column: &ArrayRef| {
        let all = column.to_data();
        let mut some = MutableArrayData::try_new(vec![&all], false, rows.len())?;
        rows.iter().try_for_each(|&row| some.try_extend(0, row, row + 1))?;
        Ok(make_array(some.freeze()))
    };
    let columns = batch.columns().iter().map(copy).collect::<Result<_, ArrowError>>()?;
    let options = RecordBatchOptions::new().with_row_count(Some(rows.len()));
    RecordBatch::try_new_with_options(batch.schema(), columns, &options)
}

/// The name of a table in errors.
pub(crate) const NAME: &str = "table";

/// With fewer rows, the work is done before another thread has started.
const WORTHWHILE: usize = 1 << 10;

/// Calls `act` on each item, the first one on this thread. The results are in the order of the items.
fn in_parallel<T: Send, R: Send>(items: impl Iterator<Item = T>, act: impl Fn(T) -> R + Sync) -> Vec<R> {
    let (mut items, act) = (items, &act);
    std::thread::scope(|scope| {
        let Some(first) = items.next() else { return Vec::new() };
        let others: Vec<_> = items.map(|item| scope.spawn(move || act(item))).collect();
        let mut results = vec![act(first)];
        let join = |thread: std::thread::ScopedJoinHandle<'_, R>| {
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        };
        results.extend(others.into_iter().map(join));
        results
    })
}

/// The name of a grouping column if it is the name of a member. Otherwise that of a remark, which needs no meaning.
pub(crate) fn as_member(name: &str) -> &str {
    if Heading::new([name]).member(0).is_some() { name } else { "note" }
}

pub(crate) fn place(names: &[&str], wanted: &str) -> Result<usize, FormatError> {
    names.iter().position(|name| *name == wanted).ok_or_else(|| {
        let expected = format!("a column {wanted}, by which histories are to be told apart");
        let found = format!("the columns {}", names.join(", "));
        let mut error = FormatError::new(NAME, 0, 0, "", expected).kind(ErrorKind::Content);
        // The constructor would shorten it.
        error.found = found;
        error
    })
}

/// The histories that one thread builds.
struct Share<'a> {
    heading: Heading,
    tables: Vec<Table<'a>>,
}

impl Share<'_> {
    /// Adds the rows of a part that belong to this thread's tables. `places` names the table of each row.
    fn take(
        &mut self,
        rows: &Rows<'_>,
        part: &Part,
        columns: &[(usize, Column<'_>)],
        places: impl Iterator<Item = Option<usize>>,
    ) {
        let mut cells = vec![Cell::Missing; rows.names.len()];
        for (row, at) in places.enumerate().filter_map(|(row, at)| Some((row, at?))) {
            for (at, column) in columns {
                cells[*at] = column.cell(row);
            }
            self.tables[at].push(&mut self.heading, part.before + row as u64 + 1, &cells);
        }
    }

    fn finish(self) -> Vec<Recording> {
        self.tables.into_iter().map(|table| table.finish(&self.heading)).collect()
    }
}

/// Finds the history of each row.
#[derive(Default)]
struct Owners<'a> {
    /// The grouping columns.
    apart: &'a [usize],
    names: &'a [&'a str],
    /// The number of each history, by the bytes of its cells in these columns. All cells of a column have one type, so equal
    /// values have equal bytes.
    known: FxHashMap<Box<[u8]>, usize>,
    /// What each history is called: `run=3, key="x"`.
    titles: Vec<Box<str>>,
    /// The first row of each history, with only the grouping columns.
    firsts: Vec<RecordBatch>,
    /// For each row of the current part the number of its history.
    found: Vec<usize>,
    /// The number of histories that began before the current part.
    before: usize,
}

impl Owners<'_> {
    /// Finds the histories of a part's rows.
    fn find(&mut self, part: &Part, columns: &[(usize, Column<'_>)]) -> Result<(), ArrowError> {
        self.before = self.titles.len();
        self.found.clear();
        let column = |at| columns.iter().find(|column| column.0 == at).map(|column| &column.1);
        let apart: Vec<_> = self.apart.iter().map(|&at| (self.names[at], column(at))).collect();
        let (mut own, mut begun) = (Vec::new(), Vec::new());
        for row in 0..part.rows.num_rows() {
            own.clear();
            apart.iter().for_each(|(_, column)| spell(cell(*column, row), &mut own));
            let owner = self.known.get(own.as_slice()).copied().unwrap_or_else(|| {
                self.titles.push(title(apart.iter().map(|&(name, column)| (name, cell(column, row)))).into());
                self.known.insert(own.as_slice().into(), self.titles.len() - 1);
                begun.push(row);
                self.titles.len() - 1
            });
            self.found.push(owner);
        }
        if !begun.is_empty() {
            // Copied, so that the part need not be kept for them.
            self.firsts.push(copied(&part.rows.project(self.apart)?, &begun)?);
        }
        Ok(())
    }
}

/// The name of the history that has these cells in the grouping columns.
pub(crate) fn title<'c>(cells: impl Iterator<Item = (&'c str, Cell<'c>)>) -> String {
    cells.map(|(name, cell)| format!("{name}={}", spelled(cell))).collect::<Vec<_>>().join(", ")
}

/// The cell of a row in a column. It is empty if the column was not requested.
fn cell<'c>(column: Option<&'c Column<'_>>, row: usize) -> Cell<'c> {
    column.map_or(Cell::Missing, |column| column.cell(row))
}

/// Encodes a cell as bytes that are unique in its column and are not a prefix of another cell's bytes.
pub(crate) fn spell(cell: Cell<'_>, out: &mut Vec<u8>) {
    let text = |kind: u8, text: &str, out: &mut Vec<u8>| {
        out.push(kind);
        out.extend_from_slice(&text.len().to_le_bytes());
        out.extend_from_slice(text.as_bytes());
    };
    match cell {
        Cell::Missing => out.push(0),
        Cell::Bool(bool) => out.extend([1, u8::from(bool)]),
        Cell::Int(int) => {
            out.push(2);
            out.extend_from_slice(&int.to_le_bytes());
        }
        Cell::Text(value) => text(3, value, out),
        Cell::Json(value) => text(4, value, out),
    }
}
