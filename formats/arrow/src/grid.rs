//! The rows that a worker of a cluster holds. They come from several files, so each batch may have types of
//! its own.

use crate::cells::Column;
use crate::groups::{NAME, as_member, place, spell, title};
use crate::{Rows, strings};
use arrow_array::RecordBatch;
use rustc_hash::FxHashMap;
use std::cell::OnceCell;
use tribunal_formats::columns::outline::digest_of_bytes;
use tribunal_formats::columns::strings::{NullUsage, StringColumns, VerbatimStrings};
use tribunal_formats::columns::{self, Cell, Heading, Pass};
use tribunal_formats::{FormatError, ReadOptions, Recording};

/// Where a row is in a [`Grid`].
#[derive(Clone, Copy, Debug)]
pub struct GridRow {
    batch: u32,
    row: u32,
}

/// The rows of one history.
#[derive(Debug)]
pub struct GridHistory {
    /// Identifies the history on every worker.
    pub id: u64,
    /// Such as `run=3`.
    pub title: String,
    /// The rows, from the top.
    pub rows: Vec<GridRow>,
}

/// Batches with the same names of columns, whose rows can be read in any order.
pub struct Grid<'a> {
    names: Vec<&'a str>,
    /// The names without those of columns that only tell histories apart.
    members: Vec<&'a str>,
    apart: Vec<usize>,
    verbatim: Vec<VerbatimStrings>,
    batches: Vec<GridBatch<'a>>,
}

struct GridBatch<'a> {
    rows: &'a RecordBatch,
    numbers: &'a [i64],
    /// Most passes need few columns, so each is converted when it is first used.
    columns: Vec<OnceCell<Result<Column<'a>, String>>>,
}

impl<'a> Grid<'a> {
    /// Each batch comes with the numbers that its rows have in the whole table. `by` tells histories apart.
    /// `usage` is that of the whole table.
    pub fn new(
        names: &'a [String],
        by: &[String],
        usage: &NullUsage,
        options: &ReadOptions,
        batches: impl Iterator<Item = (&'a RecordBatch, &'a [i64])>,
    ) -> Result<Self, FormatError> {
        let names = Vec::from_iter(names.iter().map(String::as_str));
        let apart = by.iter().map(|name| place(&names, name)).collect::<Result<Vec<_>, _>>()?;
        let mut members = names.clone();
        apart.iter().for_each(|&at| members[at] = as_member(names[at]));

        // The id of a history must be the same before the usage is known.
        let mut verbatim = StringColumns::new(&names, options).verbatim(usage);
        apart.iter().for_each(|&at| verbatim[at] = VerbatimStrings::default());

        let batches = batches.map(|(rows, numbers)| GridBatch {
            rows,
            numbers,
            columns: names.iter().map(|_| OnceCell::new()).collect(),
        });
        Ok(Self { batches: batches.collect(), names, members, apart, verbatim })
    }

    /// What these rows add to the usage of the whole table.
    pub fn null_usage(&self, options: &ReadOptions) -> NullUsage {
        let columns = StringColumns::new(&self.names, options);
        let mut usage = NullUsage::default();
        for batch in &self.batches {
            strings::observe(&columns, self.names.len(), batch.rows, &mut usage);
        }
        usage
    }

    /// The names of the columns, as the reader sees them.
    pub fn members(&self) -> &[&'a str] {
        &self.members
    }

    /// The number of a row in the whole table, from 1.
    pub fn number(&self, at: GridRow) -> u64 {
        self.batches[at.batch as usize].numbers[at.row as usize].cast_unsigned()
    }

    /// The histories, in the order of their first rows. Without `by` there is one, even if it has no rows.
    pub fn histories(&self) -> Result<Vec<GridHistory>, FormatError> {
        let mut all = Vec::new();
        for (batch, own) in (0..).zip(&self.batches) {
            all.extend((0..).take(own.numbers.len()).map(|row| GridRow { batch, row }));
        }
        if self.apart.is_empty() {
            return Ok(vec![GridHistory { id: 0, title: "history".into(), rows: all }]);
        }

        let mut histories: Vec<GridHistory> = Vec::new();
        let mut places = FxHashMap::default();
        let mut spelling = Vec::new();
        self.visit(&all, &self.apart, |row, cells| {
            spelling.clear();
            self.apart.iter().for_each(|&at| spell(untyped(cells[at]), &mut spelling));
            let id = digest_of_bytes(&spelling);
            let place = *places.entry(id).or_insert_with(|| {
                let title = title(self.apart.iter().map(|&at| (self.names[at], cells[at])));
                histories.push(GridHistory { id, title, rows: Vec::new() });
                histories.len() - 1
            });
            histories[place].rows.push(row);
        })?;
        Ok(histories)
    }

    /// Passes on each of some rows with a cell for each name. Only the cells of the `wanted` columns are
    /// filled.
    pub fn visit(
        &self,
        rows: &[GridRow],
        wanted: &[usize],
        mut take: impl FnMut(GridRow, &[Cell<'_>]),
    ) -> Result<(), FormatError> {
        let mut cells = vec![Cell::Missing; self.names.len()];
        let mut columns = Vec::new();
        for run in rows.chunk_by(|one, next| one.batch == next.batch) {
            columns.clear();
            for &at in wanted {
                columns.push((at, self.column(run[0].batch, at)?));
            }
            for &row in run {
                columns.iter().for_each(|&(at, column)| cells[at] = column.cell(row.row as usize));
                take(row, &cells);
            }
        }
        Ok(())
    }

    fn column(&self, batch: u32, at: usize) -> Result<&Column<'a>, FormatError> {
        let batch = &self.batches[batch as usize];
        let column =
            batch.columns[at].get_or_init(|| Column::of_table(batch.rows.column(at), &self.verbatim[at]));
        let rows = Rows { names: &self.names, name: NAME, verbatim: &self.verbatim };
        column.as_ref().map_err(|what| rows.strange(at, what))
    }

    /// Reads some rows as one history.
    pub fn read(
        &self,
        title: &str,
        rows: &[GridRow],
        options: &ReadOptions,
    ) -> Result<Recording, FormatError> {
        let once = |pass: Pass<'_>| {
            let mut heading = Heading::new(self.members.iter().copied());
            let wanted = Vec::from_iter((0..self.names.len()).filter(|&at| pass.needs(&heading, at)));
            let mut table = pass.table(title);
            table.reserve(rows.len());
            self.visit(rows, &wanted, |row, cells| table.push(&mut heading, self.number(row), cells))?;
            Ok((vec![table.finish(&heading)], ()))
        };
        columns::read(options, once).map(|(mut recordings, ())| recordings.remove(0))
    }
}

/// One file may have the run 7, and another the run "7". They are one history.
fn untyped(cell: Cell<'_>) -> Cell<'_> {
    let Cell::Text(text) = cell else { return cell };
    let is_plain = text == "0" || !text.trim_start_matches('-').starts_with(['0', '+']);
    text.parse().ok().filter(|_| is_plain).map_or(cell, Cell::Int)
}
