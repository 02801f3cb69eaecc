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
mod plain;
pub mod strings;

pub use passes::{Pass, read};

use super::custom::is_custom;
use super::line::{Draft, Scratch};
use super::operation::{outcome, verb};
use super::row::{Field, Row};
use super::scan;
use crate::error::{ErrorKind, FormatError, found};
use crate::format::{Format, NilRead, ReadOptions};
use crate::input::{Line, LineEnd};
use crate::json::{Token, typed};
use crate::ledger;
use crate::mapping::TXN;
use crate::names::{Means, Verb};
use crate::recording::Recording;
use crate::recording::{Mode, Source};
use plain::FIELDS;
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
    /// The columns that hold members, first those with tribunal's own names. Each has its member and the index of its name among
    /// the names that were looked up.
    members: Vec<(usize, Field, u32)>,
    /// The other columns that are not remarks: the index of each name, and whether any value there may change a verdict.
    others: Vec<(usize, u32, bool)>,
    /// The same for remarks, which count only as the error of a failed row.
    remarks: Vec<(usize, u32, bool)>,
    /// The positions of the members, for errors.
    places: Vec<(Field, usize)>,
    /// The columns of the [members of plain rows](FIELDS), where there are no others.
    plain: Option<[Option<usize>; FIELDS.len()]>,
    /// The member of each column by the mapping, once a row has become a record.
    mapped: Option<Vec<Option<Field>>>,
    /// The column that marks a header.
    header: Option<usize>,
    scratch: Scratch,
}

impl Heading {
    /// Looks the names up.
    pub fn new<'n>(names: impl IntoIterator<Item = &'n str>) -> Self {
        let names: Vec<String> = names.into_iter().map(str::to_owned).collect();
        let (mut scratch, mut members) = (Scratch::default(), Vec::new());
        for own in [true, false] {
            for (column, name) in names.iter().enumerate() {
                let field = Field::from_name(name);
                let (means, row) = scratch.found.called.look_up(name);
                match field.map_or(means, Means::Member) {
                    Means::Member(field)
                        if !is_of_header(field) && own == Field::from_name(name).is_some() =>
                    {
                        members.push((column, field, row));
                    }
                    _ => {}
                }
            }
        }
        let places = members.iter().map(|&(column, field, _)| (field, (column + 1) * APART)).collect();
        let plain =
            FIELDS.map(|field| members.iter().find(|member| member.1 == field).map(|member| member.0));
        let plain = Some(plain).filter(|plain| plain.iter().flatten().count() == members.len());
        let is_other = |&(column, _): &(usize, &String)| members.iter().all(|member| member.0 != column);
        let other = |(column, name): (usize, &String)| {
            (column, scratch.found.called.look_up(name).1, ledger::may_matter(name))
        };
        let unused = names.iter().enumerate().filter(is_other).map(other);
        let (remarks, others) = unused.partition(|other| {
            ledger::is_ignored(&names[other.0]) && !crate::names::is_request_id(&names[other.0])
        });
        let header = names.iter().position(|name| name == Field::Tribunal.name());
        Self { names, members, others, remarks, places, plain, mapped: None, header, scratch }
    }

    /// The member that a column holds, by tribunal's own name. `None` if the column is not used. Its cells may then be
    /// [`Cell::Missing`], but only its values can show that it would change a verdict.
    #[must_use]
    pub fn member(&self, column: usize) -> Option<&'static str> {
        self.members.iter().find(|member| member.0 == column).map(|member| member.1.name())
    }

    fn has(&self, field: Field) -> bool {
        self.members.iter().any(|member| member.1 == field)
    }

    /// Whether a row is the header of a history.
    fn is_header(&self, cells: &[Cell<'_>]) -> bool {
        self.header.is_some_and(|column| cells[column] != Cell::Missing)
    }

    /// Whether the unused cells of a row may be an error.
    #[inline]
    fn may_have_error(&self, cells: &[Cell<'_>]) -> bool {
        let says_no = |&(column, field, _): &(usize, Field, u32)| match field {
            Field::Ok => cells[column].token() == Token::Bool(false),
            Field::Outcome => {
                let word = cells[column].token().text().ok().flatten();
                word.is_some_and(|word| word != "ok")
            }
            _ => false,
        };
        self.members.len() < self.names.len() && self.members.iter().any(says_no)
    }

    /// The columns whose names suggest no meaning.
    fn unknown(&self) -> impl Iterator<Item = &str> {
        self.others.iter().filter(|other| !other.2).map(|other| &*self.names[other.0])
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
        if heading.is_header(cells) {
            return self.line(heading, number, cells);
        }
        if self.draft.makes_record(false) {
            return self.record(heading, number, cells);
        }
        let may_have_error = heading.may_have_error(cells);
        let Heading { names, members, others, remarks, places, plain, scratch, .. } = heading;
        let is_said = |other: &(usize, u32, bool)| match cells[other.0] {
            Cell::Missing => false,
            Cell::Bool(false) => true,
            Cell::Json(json) => other.2 || json.contains('{'),
            _ => other.2,
        };
        let remarks = if may_have_error { &remarks[..] } else { &[] };
        let left = others.iter().chain(remarks).filter(|other| cells[other.0] != Cell::Missing);
        let cell = |column: Option<usize>| column.map_or(Cell::Missing, |column| cells[column]);
        if !may_have_error
            && !others.iter().any(is_said)
            && plain.is_some_and(|plain| self.draft.push_cells(plain.map(cell), number))
        {
            for &(column, ..) in left {
                if !self.draft.is_wrong() {
                    self.draft.left_cell(number, &names[column], cells[column].token());
                }
            }
            return;
        }
        let tokens = |column: usize| cells[column].token();
        let mut row = Row::of_columns(self.source.name, number, members, places, tokens, &mut scratch.found);
        row.left.extend(left.map(|&(column, name, _)| (name, tokens(column))));
        if row.has(Field::Type) || !row.has(Field::F) {
            return self.line(heading, number, cells);
        }
        if is_custom(self.source.options, self.source.options.spec.as_deref()) {
            let has = |field: Field| members.iter().any(|member| member.1 == field);
            let result = if has(Field::Result) { Field::Result } else { Field::Value };
            let is_told = row.has(result) || row.has(Field::Ok);
            if has(result) && !is_told && outcome(&row) == Ok(Outcome::Ok) {
                row.supply(result, Token::Null);
            }
        } else if !row.has(Field::Value) && self.returned_null(&row, members) {
            row.supply(Field::Value, Token::Null);
        }
        self.draft.take(&row, scratch);
        if let Some(error) = self.draft.error_mut() {
            relocate(error, cells);
        }
    }

    /// Whether a missing value means `null`.
    #[cold]
    fn returned_null(&self, row: &Row<'_>, members: &[(usize, Field, u32)]) -> bool {
        let is_told =
            [Field::Result, Field::Old, Field::New, Field::Lock].iter().any(|&field| row.has(field));
        let has_value = members.iter().any(|member| matches!(member.1, Field::Value | Field::Result));
        if is_told || !has_value {
            return false;
        }
        let function = verb(row).map(Verb::function);
        match function {
            Ok(Function::Read) if self.source.options.nil_read == Some(NilRead::Any) => false,
            Ok(function) if function.returns_value() => outcome(row) == Ok(Outcome::Ok),
            Ok(Function::Txn) | Err(_) => false,
            Ok(_) => true,
        }
    }

    /// Adds a row as the equivalent line of JSON. This is used for calls, answers and crashes.
    #[cold]
    fn line(&mut self, heading: &mut Heading, number: u64, cells: &[Cell<'_>]) {
        let (mut text, mut starts) = (String::from("{"), Vec::new());
        let value_means = [Field::Value, Field::Result];
        let has_answer = heading.members.iter().any(|&(column, field, _)| {
            value_means.contains(&field) && cells[column].token() != Token::Absent
        });
        let is_known = heading.members.iter().any(|&(column, field, _)| {
            field == Field::Type && matches!(cells[column], Cell::Text("ok" | "invoke" | ":ok" | ":invoke"))
        });
        let members = heading.members.iter().map(|member| (member.0, Some(member.1)));
        let remarks = if heading.may_have_error(cells) { &heading.remarks[..] } else { &[] };
        for (column, field) in
            members.chain(heading.others.iter().chain(remarks).map(|other| (other.0, None)))
        {
            let is_null = field == Some(Field::Value) && !has_answer && is_known && heading.has(Field::Value);
            if cells[column].token() == Token::Absent && !is_null {
                continue;
            }
            text.push_str(if text.len() > 1 { "," } else { "" });
            _ = write!(text, "{}:", Datum::text(&heading.names[column]));
            starts.push((text.len(), column));
            text.push_str(&cells[column].json());
        }
        text.push('}');
        if starts.is_empty() {
            return;
        }
        let line = Line { bytes: text.as_bytes(), number, offset: 0, end: LineEnd::Newline };
        let source = self.source;
        match scan(&line, &source, &mut heading.scratch) {
            Ok(Some(row)) => self.draft.take(&row, &mut heading.scratch),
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
            match self.draft.error_mut().filter(|first| first.line > 0 && heading.members.is_empty()) {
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
