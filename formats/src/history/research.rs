//! The formats of research checkers in which traces are published. Each reader turns its records into rows with tribunal's own
//! field names.

pub(crate) mod chronos;
pub(crate) mod fptlin;
mod one_object;
pub(crate) mod polylin;
pub(crate) mod violin;

use crate::error::{ErrorKind, FormatError, found};
use crate::format::ReadOptions;
use crate::json::Token;
use crate::mapping::Mapping;
use crate::native::{Cell, Rows};
use crate::record::RawRecord;
use crate::recording::{Sink, Source};

/// The fields of a row. Absent ones are left out.
type Fields<'a> = &'a [(&'static str, Token<'a>)];

fn add(rows: &mut Rows<'_>, line: u64, fields: Fields<'_>) {
    let present = fields.iter().filter(|field| field.1 != Token::Absent);
    let cells: Vec<Cell<'_>> = present.map(|&(name, value)| Cell { name, value, at: 0 }).collect();
    rows.take(&RawRecord::new(line, 0, "", &cells));
}

/// Delivers the history whose rows `fill` adds, or its error.
fn deliver(
    source: &Source<'_>,
    sink: Sink<'_>,
    fill: impl FnOnce(&mut Rows<'_>) -> Result<(), FormatError>,
) -> Result<(), FormatError> {
    // The rows are tribunal's own, so nothing that the user says about records applies to them.
    let options =
        ReadOptions { keyed: None, is_mapped: false, mapping: Mapping::default(), ..source.options.clone() };
    let mut rows = Rows::new(&Source::new(source.name, source.format, &options), "");
    match fill(&mut rows) {
        Err(error) if matches!(error.kind, ErrorKind::Io(_)) => return Err(error),
        Err(error) => rows.reject(error),
        Ok(()) => {}
    }
    _ = sink(rows.finish());
    Ok(())
}

/// The error for a line that has this text.
fn wrong(file: &str, line: u64, text: &str, expected: &str) -> FormatError {
    FormatError::new(file, line, 0, &found(text.as_bytes()), expected).kind(ErrorKind::Content)
}

/// The lines of a head that are neither blank nor comments.
fn data_lines(head: &[u8]) -> impl Iterator<Item = &str> {
    let lines = head.split(|&byte| byte == b'\n').map(|line| std::str::from_utf8(line).unwrap_or("?").trim());
    lines.filter(|line| !line.is_empty() && !line.starts_with('#'))
}
