//! Tables, as spreadsheets, databases and scripts write them: a header with the names of members, then an operation a row.
//!
//! Commas, semicolons, tabs or bars separate the cells. The header shows which, and lines above it are ignored. A cell is a JSON
//! value if it can be read as one (`3`, `true`, `[1,2]`, `"3"`), and otherwise a text. An empty cell is ignored. Tables that
//! database consoles or Markdown draw for people have bars, too, and rules and sums between and below their rows:
//!
//! ```text
//!  process |   f   | value         +---------+-------+-------+         | process | f     | value |
//! ---------+-------+-------        | process | f     | value |         |--------:|:------|-------|
//!        0 | write |     1         +---------+-------+-------+         | 0       | write | 1     |
//! (1 row)                          |       0 | write |     1 |
//! ```

mod skipped;
mod split;
mod text;

use crate::error::{ErrorKind, FormatError, found};
use crate::input::{Input, Position};
use crate::json::{Cell, Token, typed};
use crate::language::count;
use crate::mapping::{Mapping, TXN, Test};
use crate::names::{Member, Verb, nearly};
use crate::native::Rows;
use crate::record::{RawRecord, Syntax, recycle};
use crate::recording::{Mode, Sink, Source};
use crate::usage;
use csv::ReaderBuilder;
use memchr::memchr;
use split::{Splitter, Text};
use tribunal_history::advice::{Notice, Setting, say};

/// The possible separators, the most likely first.
pub(crate) const SEPARATORS: &[u8] = b",;\t|";

/// At most this many lines may come before the header.
const ABOVE: usize = 30;

/// The header is looked for in so many bytes.
const HEAD: usize = 64 << 10;

/// What a table without a header needs.
pub(crate) const HELP: &str = "name the columns in the first row, such as process,f,key,value,start,end, or with `columns` in a mapping";

/// The header of a table.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Header {
    separator: u8,
    /// Where it begins.
    offset: usize,
    /// How many lines above it are not blank.
    above: usize,
}

/// Finds the header: the first line whose cells name a function and another member.
pub(crate) fn header(head: &[u8]) -> Option<Header> {
    header_by(head, &Mapping::default())
}

/// Like [`header`], with the names that a mapping gives.
pub(crate) fn header_by(head: &[u8], mapping: &Mapping) -> Option<Header> {
    if !mapping.columns.is_empty() {
        return first_row(head).map(|(separator, _)| Header { separator, offset: 0, above: 0 });
    }

    // Transactions need no function, because their values show what they are.
    let has_steps = head.windows(2).any(|two| two == b"[[");
    let (mut offset, mut above) = (0, 0);
    for line in head.split_inclusive(|&byte| byte == b'\n' || byte == b'\r').take(ABOVE) {
        let below = &head[offset + line.len()..];
        let fits = |separator| {
            names_members(line, separator, mapping, has_steps)
                || shows_function(line, below, separator, mapping)
        };
        if let Some(&separator) = SEPARATORS.iter().find(|&&separator| fits(separator)) {
            return Some(Header { separator, offset, above });
        }
        offset += line.len();
        above += usize::from(!line.trim_ascii().is_empty() && !is_drawn(line));
    }
    None
}

/// The separator and the cells of the first line, if it has several. Spaces count only if nothing else separates them.
pub(crate) fn first_row(head: &[u8]) -> Option<(u8, Vec<String>)> {
    let line = head.split(|&byte| byte == b'\n').find(|line| !line.trim_ascii().is_empty())?;
    let split = |separator: u8| {
        let row = ReaderBuilder::new()
            .delimiter(separator)
            .has_headers(false)
            .from_reader(line)
            .into_records()
            .next()?
            .ok()?;
        (row.len() > 1).then(|| (separator, Vec::from_iter(row.iter().map(|cell| cell.trim().to_owned()))))
    };
    SEPARATORS
        .iter()
        .rev()
        .filter_map(|&separator| split(separator))
        .max_by_key(|(_, cells)| cells.len())
        .or_else(|| split(b' '))
}

/// Whether a line is not a row, but was drawn for people: a rule, or the number of rows.
fn is_drawn(line: &[u8]) -> bool {
    let line = line.trim_ascii();
    let rule = line.len() > 2 && line.iter().all(|byte| b"-+|:= ".contains(byte)) && line.contains(&b'-');
    let sum =
        line.strip_prefix(b"(").and_then(|sum| sum.strip_suffix(b" rows)").or(sum.strip_suffix(b" row)")));
    rule || sum.is_some_and(|sum| sum.iter().all(u8::is_ascii_digit))
}

/// Whether a text looks like rows of a table that has no header: a cell of the first is a number or a function.
pub(crate) fn is_headless(head: &[u8]) -> bool {
    let is_data = |cell: &String| {
        cell.parse::<f64>().is_ok() || Verb::called(cell).is_some() && Member::called(cell).is_none()
    };
    first_row(head)
        .is_some_and(|(separator, cells)| separator != b' ' && cells.len() > 2 && cells.iter().any(is_data))
}

/// Whether the separators in the first line are only punctuation, as in `10:00:00,123 INFO c1 put(k, 1)`. The
/// first cells of such a line have several words, or a bracket that does not close.
pub(crate) fn is_punctuated(head: &[u8]) -> bool {
    let Some((separator, cells)) = first_row(head) else { return false };
    let has_phrase = cells.iter().take(2).any(|cell| {
        let is_open = cell.matches(['(', '[', '{']).count() > cell.matches([')', ']', '}']).count();
        is_open || cell.split_whitespace().count() > 2
    });

    // A header has no digits, and a row has its function in a cell of its own.
    separator != b' '
        && has_phrase
        && cells.iter().any(|cell| cell.contains(|c: char| c.is_ascii_digit()))
        && cells.iter().all(|cell| Verb::called(cell).is_none())
}

/// Whether the first lines are rows with single spaces between their cells, and a function among these.
pub(crate) fn is_spaced(head: &[u8]) -> bool {
    let is_row = |line: &[u8]| {
        first_row(line).is_some_and(|(separator, cells)| {
            separator == b' ' && cells.len() > 2 && cells.iter().any(|cell| Verb::called(cell).is_some())
        })
    };
    head.trim_ascii().split(|&byte| byte == b'\n').take(2).all(is_row)
}

/// Whether the first two lines have the same number of cells.
pub(crate) fn has_rows(head: &[u8]) -> bool {
    let width =
        |line| first_row(line).filter(|&(separator, _)| separator != b' ').map(|(_, cells)| cells.len());
    let mut widths = head.split(|&byte| byte == b'\n').map(width);
    widths.next().flatten().is_some_and(|first| widths.next().flatten() == Some(first))
}

/// The standard field that a column is. The function may be one that rules give by its values.
fn member_of(name: &str, mapping: &Mapping) -> Option<Member> {
    mapping.member_of(name).or(mapping.paths_of_functions().any(|path| path == name).then_some(Member::F))
}

/// The columns of which every row of an operation has one.
fn telling_columns(names: &[String], mapping: &Mapping) -> Vec<String> {
    use Member::{Event, F, History, Tribunal, Type, Value};

    // An empty cell may be what makes a row a response.
    let mut tests = mapping.rules.iter().filter(|rule| rule.then.event.is_some()).flat_map(|rule| &rule.when);
    if tests.any(|(_, test)| *test == Test::Present(false)) {
        return names.iter().filter(|name| !name.is_empty()).cloned().collect();
    }

    let gives_kind = |name: &str| {
        mapping.rules.iter().any(|rule| {
            (rule.then.f.is_some() || rule.then.event.is_some())
                && rule.when.iter().any(|(path, _)| **path == *name)
        })
    };
    let is_kind =
        |name: &&String| matches!(mapping.member_of(name), Some(F | Type | Event | History | Tribunal));
    if names.iter().any(|name| is_kind(&name)) {
        return names.iter().filter(|name| is_kind(name) || gives_kind(name)).cloned().collect();
    }

    // The function is in a column of an unknown name, or the value is a list of steps.
    names
        .iter()
        .filter(|name| !name.is_empty() && matches!(mapping.member_of(name), None | Some(Value)))
        .cloned()
        .collect()
}

fn names_members(line: &[u8], separator: u8, mapping: &Mapping, has_steps: bool) -> bool {
    if memchr(separator, line).is_none() {
        return false;
    }
    let names = line.split(|&byte| byte == separator).filter_map(|name| std::str::from_utf8(name).ok());
    let members: Vec<Member> =
        names.filter_map(|name| member_of(name.trim().trim_matches('"'), mapping)).collect();
    members.contains(&Member::F) && members.iter().any(|&member| member != Member::F)
        || has_steps && members.contains(&Member::Process) && members.contains(&Member::Value)
}

/// Whether two of these names are those of fields that only operations have together.
pub(crate) fn are_of_operations<'n>(names: impl Iterator<Item = &'n str>) -> bool {
    use Member::{End, Key, Process, Start, Value};
    names
        .filter(|&name| {
            name == TXN || matches!(Member::called(name), Some(Process | Key | Value | Start | End))
        })
        .count()
        >= 2
}

/// Whether a line names the columns of operations, and the first rows below it have functions in a column of an unknown name.
fn shows_function(line: &[u8], below: &[u8], separator: u8, mapping: &Mapping) -> bool {
    fn cells(line: &[u8], separator: u8) -> impl Iterator<Item = &str> {
        line.split(move |&byte| byte == separator)
            .map(|cell| std::str::from_utf8(cell).unwrap_or_default().trim().trim_matches('"'))
    }
    let is_function =
        |(name, cell): (&str, &str)| mapping.member_of(name).is_none() && usage::is_function(cell);
    let mut rows = below.split(|&byte| byte == b'\n').take(3);

    memchr(separator, line).is_some()
        && are_of_operations(cells(line, separator))
        && rows.any(|row| cells(line, separator).zip(cells(row, separator)).any(is_function))
}

/// What takes the rows of a table.
pub(crate) trait Body {
    /// Takes a row. Returns false if no more are wanted.
    fn row(&mut self, record: &RawRecord<'_>) -> bool;

    /// Takes the next rows, as long as it can read them without help. Returns false if no more are wanted.
    fn known_rows(&mut self, _: &mut Input<'_>) -> bool {
        true
    }

    /// Takes a remark about lines that are no rows.
    fn remark(&mut self, note: String);

    /// Takes a reason to think that some of those lines are operations.
    fn warn(&mut self, text: String);
}

impl Body for Rows<'_> {
    #[inline]
    fn row(&mut self, record: &RawRecord<'_>) -> bool {
        self.take(record);
        !self.is_wrong()
    }

    #[inline]
    fn known_rows(&mut self, input: &mut Input<'_>) -> bool {
        self.take_known_lines(input);
        !self.is_wrong()
    }

    fn remark(&mut self, note: String) {
        self.note(note);
    }

    fn warn(&mut self, text: String) {
        self.note(Notice::Warning(text.into()));
    }
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read, or the pattern of the mapping matches none of its lines.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut rows = Rows::new(source, "");
    match scan(input, source, &mut rows) {
        Err(error) if matches!(error.kind, ErrorKind::Io(_) | ErrorKind::UnknownFormat) => return Err(error),
        Err(error) => rows.reject(error),
        Ok(()) => {}
    }
    // One input holds one history: there is nothing to stop.
    _ = sink(rows.finish());
    Ok(())
}

/// Passes on the rows of a table, or the lines of a [`text`] log if the mapping has a pattern.
///
/// # Errors
/// If it has no header, or is malformed.
pub(crate) fn scan(
    input: &mut Input<'_>,
    source: &Source<'_>,
    rows: &mut impl Body,
) -> Result<(), FormatError> {
    if source.options.has_pattern() {
        return text::scan(input, source, rows);
    }

    let head = input.peek(HEAD)?;
    let Some(Header { separator, offset, above }) = header_by(head, &source.options.mapping) else {
        return Err(
            FormatError::new(source.name, 1, 0, &found(head), "a header that names columns").help(HELP)
        );
    };
    input.consume(offset);
    if above > 0 {
        let plural = if above == 1 { "line" } else { "lines" };
        rows.remark(format!("{above} {plural} above the header of the table ignored"));
    }

    let mut splitter = Splitter::new(source.name, separator);
    let mut columns = Columns::new(source.options.mapping.columns.iter().map(|name| &**name), source);
    let mut numbers = Numbers::default();
    let mut others = 0;
    let mut spare_texts: Vec<Text<'static>> = Vec::new();
    let mut spare_cells: Vec<Cell<'static>> = Vec::new();

    while let Some(extent) = splitter.next(input)? {
        let line = input.place().line;
        let mut texts = recycle(spare_texts);
        let text = splitter.split(input, extent, &mut texts)?;

        if columns.all.is_empty() {
            columns = Columns::new(texts.iter().map(|cell| cell.text.trim()), source);
            columns.confirm_process(line, source)?;
        } else if !(columns.is_header(&texts) || (separator == b'|' && is_drawn(text.as_bytes()))) {
            let mut cells = recycle(spare_cells);
            let is_telling = columns.cells(&texts, &mut cells).map_err(|at| {
                surplus(source.name, Position { line, column: at as u64 + 1 }, &text[at..], columns.all.len())
            })?;
            let record =
                RawRecord::new(line, input.offset(), text, &cells).written_as(Syntax::Row { separator });
            numbers.add(&record, source)?;

            let names = columns.all.iter().map(|column| &*column.name);
            let is_row = is_telling || usage::describes_operation(&cells, names, &source.options.mapping);
            // The others are units below the header, and sums below the last row.
            others += u64::from(!is_row && !cells.is_empty());
            if is_row && !rows.row(&record) {
                return Ok(());
            }
            spare_cells = recycle(cells);
        }
        spare_texts = recycle(texts);
        input.consume(extent.length);
        if input.pass_line_end() && !rows.known_rows(input) {
            return Ok(());
        }
    }

    if others > 0 {
        rows.remark(format!("{} without a function ignored", count(others, "row")));
    }
    Ok(())
}

/// The columns of a table. There are none until its header is read.
struct Columns {
    all: Vec<Column>,
}

struct Column {
    name: String,
    /// It is one of the [`telling_columns`].
    is_telling: bool,
}

impl Columns {
    fn new<'n>(names: impl Iterator<Item = &'n str>, source: &Source<'_>) -> Self {
        let names = Vec::from_iter(names.map(str::to_owned));
        let telling = telling_columns(&names, &source.options.mapping);
        Self {
            all: names.into_iter().map(|name| Column { is_telling: telling.contains(&name), name }).collect(),
        }
    }

    /// Makes sure that a column names the client, unless the records may show their clients in other ways.
    fn confirm_process(&self, line: u64, source: &Source<'_>) -> Result<(), FormatError> {
        let names = self.all.iter().map(|column| &*column.name);
        let is_process = |name| source.options.mapping.member_of(name) == Some(Member::Process);
        if matches!(source.mode, Mode::Together) || names.clone().any(is_process) {
            return Ok(());
        }

        let expected = "such a column: process, client, worker";
        let error = FormatError::new(source.name, line, 0, "no column for the process", expected);
        let error = error.kind(ErrorKind::Content);
        Err(match nearly(Member::Process, names) {
            Some(near) => error.help(near),
            None => error
                .help("name the column that identifies the client in a mapping")
                .or(say("pass ") + Setting::JOIN + " if each file is one client"),
        })
    }

    /// Whether a row repeats the header, as it does where files were concatenated.
    #[inline]
    fn is_header(&self, texts: &[Text<'_>]) -> bool {
        texts.iter().map(|cell| cell.text).eq(self.all.iter().map(|column| &*column.name))
    }

    /// Adds the cells of a row that are not empty, and returns whether one of them is telling. The error is the position of a cell
    /// that has no column.
    #[inline]
    fn cells<'a>(&'a self, texts: &[Text<'a>], cells: &mut Vec<Cell<'a>>) -> Result<bool, usize> {
        let mut is_telling = false;
        for (place, &Text { text, at }) in texts.iter().enumerate() {
            let value = typed(text);
            match self.all.get(place) {
                _ if matches!(value, Token::Absent) => {}
                Some(column) if column.name.is_empty() => {}
                Some(column) => {
                    is_telling |= column.is_telling;
                    cells.push(Cell { name: &column.name, value, at });
                }
                None => return Err(at),
            }
        }
        Ok(is_telling)
    }
}

/// Finds the numbers that a spreadsheet has rounded, and integers that are written both as `7` and as `7.0`, as pandas does in a column
/// with gaps.
#[derive(Default)]
struct Numbers {
    /// The columns that were seen with such a float.
    floats: Vec<String>,
}

impl Numbers {
    #[inline]
    fn add(&mut self, record: &RawRecord<'_>, source: &Source<'_>) -> Result<(), FormatError> {
        for cell in record.cells {
            let (Token::Raw(number) | Token::Text(number)) = cell.value else { continue };
            if !matches!(number.as_bytes(), [b'0'..=b'9' | b'-' | b'+' | b'.', .., b'0'..=b'9']) {
                continue;
            }
            if is_rounded(cell.name, number) {
                return Err(rounded(source.name, record, cell));
            }
            if matches!(cell.value, Token::Raw(_)) && number.ends_with(".0") {
                self.add_float(cell.name, source);
            }
        }
        Ok(())
    }

    fn add_float(&mut self, column: &str, source: &Source<'_>) {
        use Member::{End, Key, Process, Start, Time};

        if self.floats.iter().all(|name| name != column) {
            self.floats.push(column.into());
            let member = source.options.mapping.member_of(column);
            if member.is_some_and(|member| !matches!(member, Start | End | Time | Key | Process)) {
                source.ask_for_all_records();
            }
        }
    }
}

fn rounded(file: &str, record: &RawRecord<'_>, cell: &Cell<'_>) -> FormatError {
    let rest = &record.text.as_bytes()[cell.at..];
    let expected = "a time with all its digits: this one was rounded";
    FormatError::new(file, record.line, cell.at as u64 + 1, &found(rest), expected)
        .kind(ErrorKind::Content)
        .help("spreadsheets keep 15 digits of a number; export the table again without one")
}

/// Whether a time lost digits, as 1.76621E+18 has. Consecutive operations then seem to be concurrent.
fn is_rounded(column: &str, number: &str) -> bool {
    let Some((digits, exponent)) = number.split_once(['e', 'E']) else { return false };
    let shown = digits.split_once('.').map_or(0, |(_, fraction)| fraction.len());
    exponent.parse().is_ok_and(|exponent: usize| exponent > shown)
        && digits.parse::<f64>().is_ok()
        && (matches!(Member::called(column), Some(Member::Start | Member::End | Member::Time))
            || crate::words::clock(column).is_some())
}

/// The error for a cell after the last column.
fn surplus(file: &str, at: Position, rest: &str, columns: usize) -> FormatError {
    let expected = format!("{columns} cells, as many as the header names");
    FormatError::new(file, at.line, at.column, &found(rest.trim_end().as_bytes()), expected)
        .kind(ErrorKind::Content)
        .help("a value that holds the separator stands in double quotes, which follow the last separator at once")
}

#[cfg(test)]
mod tests;
