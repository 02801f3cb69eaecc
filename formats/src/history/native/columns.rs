//! Operations that a program holds as columns: a data frame, the batches of a query, a file of Parquet.
//!
//! Columns have the same names and meanings as the members of a native line or the columns of a CSV file. Texts also mean the
//! same (`[1,2]` is a list, `7` a number). Numbers and texts are read directly from memory.
//!
//! A cell without a value is ignored, like an empty cell of a CSV file. The exception is `value`, because tables have no other
//! way to say `null`. If `value` is missing, the operation wrote or returned `null`. But if its outcome is unknown, no result was
//! recorded.
//!
//! # Examples
//! ```
//! use tribunal_formats::ReadOptions;
//! use tribunal_formats::columns::{Cell, Heading, Table};
//!
//! let mut heading = Heading::new(["client", "op", "value", "start", "end"]);
//! let options = ReadOptions::new();
//! let mut table = Table::new("trace", &options);
//! table.push(&mut heading, 1, &[Cell::Int(0), Cell::Text("write"), Cell::Int(7), Cell::Int(1), Cell::Int(4)]);
//! table.push(&mut heading, 2, &[Cell::Int(1), Cell::Text("read"), Cell::Missing, Cell::Int(2), Cell::Int(3)]);
//! assert_eq!(table.finish(&heading).history?.len(), 2);
//! # Ok::<(), tribunal_formats::FormatError>(())
//! ```

pub mod outline;
mod passes;
pub mod strings;

pub use passes::{Pass, read};

use super::custom::is_custom;
use super::line::{Draft, Scratch};
use super::row::Field;
use super::scan;
use crate::error::{ErrorKind, FormatError, found};
use crate::format::{Format, NilRead, ReadOptions};
use crate::input::{Line, LineEnd};
use crate::json::{self, Token, typed};
use crate::ledger;
use crate::mapping::TXN;
use crate::names::{self, Verb};
use crate::record::{RawRecord, Syntax, recycle};
use crate::recording::{Mode, Recording, Source};
use std::borrow::Cow;
use std::fmt::Write as _;
use tribunal_history::history::{Datum, Function, Outcome};

/// What a column holds in one row.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Cell<'a> {
    /// Nothing.
    Missing,
    /// Yes or no.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A text. As in a cell of a CSV file, it is JSON if it can be read as JSON.
    Text(&'a str),
    /// Any other value, as JSON.
    Json(&'a str),
}

impl<'a> Cell<'a> {
    #[inline]
    fn token(self) -> Token<'a> {
        match self {
            Self::Missing => Token::Absent,
            Self::Bool(bool) => Token::Bool(bool),
            Self::Int(int) => Token::Int(int),
            Self::Text(text) if is_word(text) => Token::Text(text),
            Self::Text(text) | Self::Json(text) => typed(text),
        }
    }

    /// The value as JSON, for people and for rows that are read as lines.
    fn json(self) -> Cow<'a, str> {
        match self.token() {
            Token::Absent | Token::Null => "null".into(),
            Token::Bool(bool) => bool.to_string().into(),
            Token::Int(int) => int.to_string().into(),
            Token::Text(text) => Datum::text(text).to_string().into(),
            Token::Raw(raw) => raw.into(),
        }
    }
}

/// Whether a text is obviously not JSON. This holds for most functions, keys and names of processes.
#[inline]
fn is_word(text: &str) -> bool {
    let (bytes, not) = (text.as_bytes(), b"nNtTfF");
    matches!((bytes.first(), bytes.last()), (Some(first), Some(last))
        if first.is_ascii_alphabetic() && last.is_ascii_alphanumeric() && !not.contains(first))
}

/// The distance between columns in the position of an error. The positions in between are inside a cell.
const APART: usize = 1 << 20;

/// The columns of a table, by what their names mean.
#[derive(Debug)]
pub struct Heading {
    names: Vec<String>,
    /// The member of each column by its name, and by the mapping once a row has come.
    members: Vec<Option<Field>>,
    mapped: Vec<Option<Field>>,
    /// The column that marks a header.
    header: Option<usize>,
    scratch: Scratch,
    spare_cells: Vec<json::Cell<'static>>,
}

impl Heading {
    /// Looks the names up.
    pub fn new<'n>(names: impl IntoIterator<Item = &'n str>) -> Self {
        let names: Vec<String> = names.into_iter().map(str::to_owned).collect();
        let member = |name: &String| {
            Field::from_name(name).or(Field::called(name)).filter(|&field| !is_of_header(field))
        };
        Self {
            members: names.iter().map(member).collect(),
            mapped: Vec::new(),
            header: names.iter().position(|name| name == Field::Tribunal.name()),
            names,
            scratch: Scratch::default(),
            spare_cells: Vec::new(),
        }
    }

    /// The member that a column holds, by tribunal's own name. `None` if the column is not used. Its cells may then be
    /// [`Cell::Missing`], but only its values can show that it would change a verdict.
    #[must_use]
    pub fn member(&self, column: usize) -> Option<&'static str> {
        self.members.get(column)?.map(Field::name)
    }

    /// Whether a column is known to hold a remark, which counts only as the error of a failed row.
    fn is_remark(&self, column: usize) -> bool {
        let name = &self.names[column];
        self.members[column].is_none() && ledger::is_ignored(name) && !names::is_request_id(name)
    }

    /// The columns whose names suggest no meaning.
    fn unknown(&self) -> impl Iterator<Item = &str> {
        let others =
            (0..self.names.len()).filter(|&column| self.members[column].is_none() && !self.is_remark(column));
        others.map(|column| &*self.names[column]).filter(|name| !ledger::may_matter(name))
    }
}

/// The cells of a row, by the members that their columns hold.
#[derive(Clone, Copy)]
struct Members<'a> {
    fields: &'a [Option<Field>],
    cells: &'a [json::Cell<'a>],
}

impl<'a> Members<'a> {
    fn has_column(self, field: Field) -> bool {
        self.fields.contains(&Some(field))
    }

    #[inline]
    fn get(self, field: Field) -> Token<'a> {
        let own = self.fields.iter().zip(self.cells).filter(|(own, _)| **own == Some(field));
        own.map(|(_, cell)| cell.value).find(|value| !matches!(value, Token::Absent)).unwrap_or_default()
    }

    #[inline]
    fn has(self, field: Field) -> bool {
        !matches!(self.get(field), Token::Absent)
    }

    /// The member whose missing cell means null. A table has no other way to say that.
    #[inline]
    fn missing_null(self, options: &ReadOptions) -> Option<Field> {
        let holds_results = self.has_column(Field::Result) && is_custom(options, options.spec.as_deref());
        if (self.has(Field::Value) && !holds_results) || self.has(Field::Result) {
            return None;
        }
        if self.has_column(Field::F) && !self.has(Field::F) {
            return None;
        }

        let word = |field| if let Token::Text(word) = self.get(field) { Some(word) } else { None };
        let event = word(Field::Type).and_then(names::event_type);
        let outcome = event.flatten().or_else(|| word(Field::Outcome).and_then(names::outcome));
        let has_failed = outcome.is_some_and(|outcome| outcome != Outcome::Ok);
        if holds_results {
            return (!has_failed && !self.has(Field::Ok) && event != Some(None)).then_some(Field::Result);
        }

        let is_null = match word(Field::F).and_then(Verb::called).map(Verb::function) {
            Some(Function::Txn) => false,
            Some(Function::Read) if options.nil_read == Some(NilRead::Any) => false,
            Some(function) if !function.returns_value() && event.is_none() => true,
            _ => !has_failed,
        };
        let has_arguments = [Field::Old, Field::New, Field::Lock].into_iter().any(|field| self.has(field));
        let has_column = self.has_column(Field::Value) || self.has_column(Field::Result);
        (is_null && has_column && !has_arguments).then_some(Field::Value)
    }
}

/// Members that describe a whole history. A row cannot have them.
fn is_of_header(field: Field) -> bool {
    use Field::{Capacity, Excerpt, Guards, History, Initial, InitialOf, Spec, Tribunal, Versions};
    matches!(field, Capacity | Excerpt | Guards | History | Initial | InitialOf | Spec | Tribunal | Versions)
}

/// A history that is built row by row.
#[derive(Debug)]
pub struct Table<'s> {
    source: Source<'s>,
    draft: Draft<'s>,
}

impl<'s> Table<'s> {
    /// A history without operations. `name` appears in results and errors.
    #[must_use]
    pub fn new(name: &'s str, options: &'s ReadOptions) -> Self {
        let mode = if options.mapping.converts_times() { Mode::Together } else { Mode::Alone };
        let source = Source { mode, ..Source::new(name, Format::Table, options) };
        Self { source, draft: Draft::new(source, "") }
    }

    /// Rejects the history. Only the first error is kept.
    pub fn reject(&mut self, error: FormatError) {
        self.draft.reject(error);
    }

    /// Reserves memory for this many more rows.
    pub fn reserve(&mut self, rows: usize) {
        self.draft.builder().reserve(rows);
    }

    /// Adds the next row, which has as many cells as the heading has names. `number` is its position in the table, from 1. After
    /// a wrong row, all rows are ignored.
    #[inline]
    pub fn push(&mut self, heading: &mut Heading, number: u64, cells: &[Cell<'_>]) {
        if self.draft.is_wrong() {
            return;
        }
        if heading.header.is_some_and(|column| cells[column] != Cell::Missing) {
            return self.line(heading, number, cells, None);
        }

        let options = self.source.options;
        let makes_record = self.draft.makes_record(false);
        let Heading { names, members, mapped, scratch, spare_cells, .. } = heading;
        if makes_record && mapped.is_empty() {
            mapped.extend(names.iter().map(|name| options.mapping.member_of(name)));
        }

        // An error that only the whole table shows cannot be relocated, so it needs the column itself.
        let is_held = matches!(self.source.mode, Mode::Together);
        let mut all = recycle(std::mem::take(spare_cells));
        all.extend(names.iter().zip(cells).enumerate().map(|(column, (name, cell))| json::Cell {
            name,
            value: cell.token(),
            at: if is_held { column } else { (column + 1) * APART },
        }));

        let row = Members { fields: if makes_record { mapped } else { members }, cells: &all };
        let null = row.missing_null(options);
        let may_be_kept = || !self.draft.takes_events() || row.get(Field::Process) == Token::Text("nemesis");
        if !makes_record && (!row.has(Field::F) || (row.has(Field::Type) && may_be_kept())) {
            return self.line(heading, number, cells, null);
        }
        if all.iter().any(|cell| !matches!(cell.value, Token::Absent)) {
            all.extend(null.map(|field| json::Cell { name: field.name(), value: Token::Null, at: 0 }));
            self.draft.take(&RawRecord::new(number, 0, "", &all).written_as(Syntax::Columns), scratch);
        }
        *spare_cells = recycle(all);

        if let Some(error) = self.draft.error_mut().filter(|_| !is_held) {
            relocate(error, cells);
        }
    }

    /// Adds a row as the equivalent line of JSON, where the reader may keep its text: a header, a crash, an annotation, or an event that
    /// may have to be sorted.
    #[cold]
    fn line(&mut self, heading: &mut Heading, number: u64, cells: &[Cell<'_>], null: Option<Field>) {
        let mut text = String::from("{");
        let mut starts = Vec::new();
        let mut columns =
            Vec::from_iter((0..cells.len()).filter(|&column| cells[column].token() != Token::Absent));
        columns.retain(|&column| !heading.is_remark(column));
        for column in columns {
            text.push_str(if text.len() > 1 { "," } else { "" });
            _ = write!(text, "{}:", Datum::text(&heading.names[column]));
            starts.push((text.len(), column));
            text.push_str(&cells[column].json());
        }
        if starts.is_empty() {
            return;
        }
        text.extend(null.map(|field| format!(",\"{}\":null", field.name())));
        text.push('}');

        let line = Line { bytes: text.as_bytes(), number, offset: 0, end: LineEnd::Newline };
        let source = self.source;
        match scan(&line, &source, &mut heading.scratch) {
            Ok(Some(row)) => self.draft.take_line(&row, &mut heading.scratch),
            Ok(None) => {}
            Err(fault) => self.draft.reject(*fault.error),
        }
        if let Some(error) = self.draft.error_mut().filter(|error| error.column > 0) {
            let at = usize::try_from(error.column - 1).unwrap_or(usize::MAX);
            let column = starts.iter().rev().find(|start| start.0 <= at).map_or(0, |start| start.1 + 1);
            error.column = column as u64;
        }
    }

    /// Appends rows that were read elsewhere, as if they had been pushed here. Returns false and appends nothing if one of them
    /// is wrong, or is a call, an answer or an event, because those depend on earlier rows.
    ///
    /// # Complexity
    /// Linear in the rows, a few nanoseconds each.
    #[must_use]
    pub fn absorb(&mut self, piece: Self) -> bool {
        !piece.draft.is_wrong() && self.draft.absorb(piece.draft, 0).is_some()
    }

    /// The history or its first error, with notes for the user.
    #[must_use]
    pub fn finish(mut self, heading: &Heading) -> Recording {
        let options = self.source.options;
        if options.mapping.has_parts() {
            let error = FormatError::new(
                self.source.name,
                0,
                0,
                "a rule with spec",
                "one data type for a table in memory",
            );
            self.draft.reject(
                error.kind(ErrorKind::Unexplained).help("check the rows of each data type by themselves"),
            );
        }
        if options.has_pattern() {
            let expected = "no such entry for a table, which has no lines of text";
            let error = FormatError::new(self.source.name, 0, 0, "`pattern` in the mapping", expected);
            self.draft.reject(error.kind(ErrorKind::Mapping));
        }
        if let Err(error) = options.confirm(&options.mapping) {
            self.draft.reject(error);
        }
        // Records show their function by its values, too.
        let known =
            heading.names.iter().filter(|&name| name == TXN || options.mapping.member_of(name).is_some());
        let are_operations = known.count() >= 2 || options.mapping.each.is_some();
        let has_records = are_operations && self.draft.makes_record(false) && self.draft.is_begun();
        if !has_records && !heading.names.iter().any(|name| options.mapping.member_of(name) == Some(Field::F))
        {
            let names = heading.names.join(", ");
            let names = if names.is_empty() { "no column".into() } else { format!("the columns {names}") };
            let error = FormatError::new(self.source.name, 0, 0, &names, "one that tells the function, `f`");
            let error = error.kind(ErrorKind::Content).help(HELP);

            // If no column has a meaning, that is what is wrong with each row.
            match self
                .draft
                .error_mut()
                .filter(|first| first.line > 0 && heading.members.iter().all(Option::is_none))
            {
                Some(first) => *first = error,
                None => self.draft.reject(error),
            }
        }
        if !self.draft.makes_record(false) {
            self.draft.unused_columns(heading.unknown().filter(|_| heading.header.is_none()));
        }
        let mut parsed = self.draft.finish();
        // The second pass has the records on which hints are tried.
        if let (Err(error), Mode::First(_), false) =
            (&mut parsed.history, self.source.mode, options.takes_any_call())
        {
            error.advice.hints.clear();
        }
        parsed.into()
    }
}

const HELP: &str = "name the columns such as process, f, key, value, start, end, outcome";

/// Converts the column of an error to a column of the table, and adds what was found there.
#[cold]
fn relocate(error: &mut FormatError, cells: &[Cell<'_>]) {
    let at = usize::try_from(error.column).unwrap_or(usize::MAX).saturating_sub(1);
    // Members that are missing have no column.
    let column = at / APART;
    error.column = column as u64;
    if let Some(cell) = column.checked_sub(1).and_then(|column| cells.get(column)) {
        error.found = match cell {
            Cell::Text(text) => found(text.as_bytes()),
            cell => found(cell.json().as_bytes()),
        };
    }
}

#[cfg(test)]
mod tests;
