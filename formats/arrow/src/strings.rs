//! Finds how a table uses null. That decides what its strings mean ([`tribunal_formats::columns::strings`]).

use crate::cells::{Column, is_string};
use arrow_array::RecordBatch;
use tribunal_formats::ReadOptions;
use tribunal_formats::columns::Cell;
use tribunal_formats::columns::strings::{NullUsage, StringColumns, VerbatimStrings};

/// The strings that stand for themselves in each column of a whole table.
pub(crate) fn verbatim<'b>(
    names: &[&str],
    batches: impl Iterator<Item = &'b RecordBatch>,
    options: &ReadOptions,
) -> Vec<VerbatimStrings> {
    let columns = StringColumns::new(names, options);
    let mut usage = NullUsage::default();
    for batch in batches {
        observe(&columns, names.len(), batch, &mut usage);
    }
    columns.verbatim(&usage)
}

/// Adds what the first `width` columns of a batch show.
pub(crate) fn observe(columns: &StringColumns<'_>, width: usize, batch: &RecordBatch, usage: &mut NullUsage) {
    let arrays = &batch.columns()[..width];
    let mut may_spell_values = false;
    for (at, array) in arrays.iter().enumerate() {
        // A dictionary may have its nulls among its values.
        let nulls = array.logical_null_count();
        let has_strings = is_string(array.data_type());
        usage.add_column(at, has_strings && nulls < array.len(), nulls > 0);

        // A part of a frame that has only nulls in a column may have lost its type.
        may_spell_values |= columns.holds_values(at) && (has_strings || nulls == array.len());
    }
    if !may_spell_values {
        return;
    }

    // A column of an unsupported type has its error where it is read.
    let observed = (0..width).filter(|&at| columns.observes(at));
    let observed = Vec::from_iter(observed.filter_map(|at| Some((at, Column::new(&arrays[at]).ok()?))));
    let mut cells = vec![Cell::Missing; width];
    for row in 0..batch.num_rows() {
        for (at, column) in &observed {
            cells[*at] = column.cell(row);
        }
        columns.observe(&cells, usage);
    }
}
