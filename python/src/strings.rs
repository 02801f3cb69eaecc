//! The rule for the strings of a table, for the frames that Python converts to JSON Lines.

use pyo3::prelude::*;
use std::collections::BTreeSet;
use tribunal_formats::columns::Cell;
use tribunal_formats::columns::strings::{NullUsage, StringColumns};
use tribunal_formats::{Mapping, ReadOptions};

/// A cell, as far as the rule tells cells apart.
#[derive(FromPyObject)]
pub(crate) enum PythonCell<'py> {
    String(String),
    Other(#[expect(dead_code, reason = "it matches any object")] Bound<'py, PyAny>),
}

/// For each column, the strings that stand for themselves. A wrong mapping has its error where it is used.
#[pyfunction]
pub(crate) fn verbatim_strings(
    names: Vec<String>,
    columns: Vec<Vec<Option<PythonCell<'_>>>>,
    mapping: &str,
) -> Vec<BTreeSet<String>> {
    let options = ReadOptions::new().mapping(Mapping::from_toml(mapping, "mapping").unwrap_or_default());
    let names = Vec::from_iter(names.iter().map(String::as_str));
    let rule = StringColumns::new(&names, &options);

    let mut usage = NullUsage::default();
    for (at, column) in columns.iter().enumerate() {
        usage.add_column(at, strings(column).next().is_some(), column.iter().any(Option::is_none));
    }
    for row in 0..columns.iter().map(Vec::len).min().unwrap_or(0) {
        let cells = Vec::from_iter(columns.iter().map(|column| cell(column[row].as_ref())));
        rule.observe(&cells, &mut usage);
    }

    let each = columns.iter().zip(rule.verbatim(&usage));
    each.map(|(column, verbatim)| strings(column).filter(|text| verbatim.contains(text)).cloned().collect())
        .collect()
}

fn cell<'c>(cell: Option<&'c PythonCell<'_>>) -> Cell<'c> {
    match cell {
        None => Cell::Missing,
        Some(PythonCell::String(text)) => Cell::Text(text),
        // Which value it is does not matter.
        Some(PythonCell::Other(_)) => Cell::Int(0),
    }
}

fn strings<'c>(column: &'c [Option<PythonCell<'_>>]) -> impl Iterator<Item = &'c String> {
    column.iter().filter_map(|cell| if let Some(PythonCell::String(text)) = cell { Some(text) } else { None })
}
