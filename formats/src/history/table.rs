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
mod text;

use crate::error::{Cause, ErrorKind, FormatError, found};
use crate::input::{Input, LIMIT, Position, not_utf8};
use crate::json::{Token, typed};
use crate::mapping::{Mapping, TXN, Test};
use crate::names::{Member, Verb, nearly};
use crate::native::{Cell, Rows};
use crate::recording::{Mode, Sink, Source};
use crate::usage;
use csv::{ByteRecord, ReaderBuilder};
use memchr::{memchr, memchr_iter};
use std::io::{self, Read};
use std::ops::Range;
use tribunal_history::advice::{Notice, Setting, say};

/// The possible separators, the most likely first.
pub(crate) const SEPARATORS: &[u8] = b",;\t|";

/// At most this many lines may come before the header.
const ABOVE: usize = 30;

/// Raw text that was looked at is thrown away in pieces of this size.
const CHUNK: usize = 64 << 10;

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
    fn row(&mut self, line: u64, offset: u64, text: &str, cells: &[Cell<'_>]) -> bool;

    /// Takes a remark about lines that are no rows.
    fn remark(&mut self, note: String);

    /// Takes a reason to think that some of those lines are operations.
    fn warn(&mut self, text: String);
}

impl Body for Rows<'_> {
    #[inline]
    fn row(&mut self, line: u64, offset: u64, text: &str, cells: &[Cell<'_>]) -> bool {
        self.take(line, offset, text, cells);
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

    let head = input.peek(CHUNK)?;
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

    let (file, mapping) = (source.name, &source.options.mapping);
    let (first_line, first_offset) = (input.place().line, input.offset());
    let raw = Raw { input, kept: Vec::new(), from: 0, error: None };
    let mut reader =
        ReaderBuilder::new().delimiter(separator).has_headers(false).flexible(true).from_reader(raw);
    let mut names = Vec::from_iter(mapping.columns.iter().map(ToString::to_string));
    let (mut record, mut bytes) = (ByteRecord::new(), Vec::new());
    let (mut others, mut kinds, mut numbers) = (0_u64, telling_columns(&names, mapping), Numbers::default());
    loop {
        let begin = reader.position().clone();
        let there = reader.read_byte_record(&mut record);
        let end = reader.position().byte();
        let raw = reader.get_mut();
        match there {
            Ok(true) => {}
            Ok(false) => {
                if others > 0 {
                    let plural = if others == 1 { "row" } else { "rows" };
                    rows.remark(format!("{others} {plural} without a function ignored"));
                }
                return Ok(());
            }
            Err(error) => {
                return Err(raw.error.take().unwrap_or_else(|| FormatError::io(file, 0, &error.into())));
            }
        }
        raw.copy(begin.byte()..end, &mut bytes);
        // Blank lines in front were ignored.
        let blank = bytes.iter().take_while(|byte| matches!(byte, b'\r' | b'\n')).count();
        let line = first_line + begin.line() - 1
            + bytes[..blank].iter().filter(|&&byte| byte == b'\n').count() as u64;
        let text = std::str::from_utf8(&bytes[blank..]).map_err(|error| {
            let at = blank + error.valid_up_to();
            not_utf8(file, Position { line, column: (at - blank) as u64 + 1 }, &bytes[at..])
        })?;
        let text = text.trim_end_matches(['\r', '\n']);
        let has_quotes = memchr(b'"', text.as_bytes()).is_some();
        if has_quotes
            && memchr_iter(b'"', text.as_bytes()).count() % 2 == 1
            && text.contains('\n')
            && raw.is_over(end)?
        {
            let found = "the end of the input in a quoted cell";
            return Err(FormatError::new(file, line, 0, found, "a closing `\"`")
                .cause(Cause::Unfinished)
                .help("a quote inside a quoted cell is written twice"));
        }
        let is_first = names.is_empty();
        // Without quotes, the cells stand in the text as they are.
        let fields = record.iter().scan(0, |at, field| {
            let start = std::mem::replace(at, *at + field.len() + 1);
            let cell = text.get(start..start + field.len()).filter(|_| !has_quotes && !is_first);
            Some(cell.unwrap_or_else(|| std::str::from_utf8(field).unwrap_or_default()))
        });
        if is_first {
            names.extend(fields.map(|name| name.trim().to_owned()));
            kinds = telling_columns(&names, mapping);
            // Records may show their clients in other ways.
            if !matches!(source.mode, Mode::Together)
                && !names.iter().any(|name| mapping.member_of(name) == Some(Member::Process))
            {
                let near = nearly(Member::Process, names.iter().map(String::as_str));
                let found = "no column for the process";
                let error = FormatError::new(file, line, 0, found, "such a column: process, client, worker");
                let error = error.kind(ErrorKind::Content);
                return Err(match near {
                    Some(near) => error.help(near),
                    None => {
                        error
                            .help("name the column that identifies the client in a mapping")
                            .or(say("pass ") + Setting::JOIN + " if each file is one client")
                    }
                });
            }
        } else if !(fields.clone().eq(names.iter().map(String::as_str))
            || separator == b'|' && is_drawn(text.as_bytes()))
        {
            let cells = cells(&names, fields, text, separator).map_err(|at| {
                surplus(file, Position { line, column: at as u64 + 1 }, &text[at..], names.len())
            })?;
            refuse_rounded(&cells, file, line, text)?;
            // Units below the header, and sums below the last row.
            let is_row = cells.iter().any(|cell| kinds.iter().any(|kind| kind == cell.name))
                || usage::describes_operation(&cells, &names, mapping);
            numbers.add(&cells, source);
            if !is_row && !cells.is_empty() {
                others += 1;
            } else if !cells.is_empty()
                && !rows.row(line, first_offset + begin.byte() + blank as u64, text, &cells)
            {
                return Ok(());
            }
        }
    }
}

/// Finds integers that are written both as `7` and as `7.0`, as pandas does in a column with gaps.
#[derive(Default)]
struct Numbers {
    /// The columns that were seen with such a float.
    floats: Vec<String>,
}

impl Numbers {
    fn add(&mut self, cells: &[Cell<'_>], source: &Source<'_>) {
        for cell in
            cells.iter().filter(|cell| matches!(cell.value, Token::Raw(number) if number.ends_with(".0")))
        {
            if self.floats.iter().all(|name| name != cell.name) {
                self.floats.push(cell.name.into());
                let is_exact = |member| {
                    matches!(
                        member,
                        Member::Start | Member::End | Member::Time | Member::Key | Member::Process
                    )
                };
                if source.options.mapping.member_of(cell.name).is_some_and(|member| !is_exact(member)) {
                    source.ask_for_all_records();
                }
            }
        }
    }
}

/// The non-empty cells of a row, or the position of a cell that has no column.
fn cells<'a>(
    names: &'a [String],
    fields: impl Iterator<Item = &'a str>,
    text: &str,
    separator: u8,
) -> Result<Vec<Cell<'a>>, usize> {
    let (mut cells, mut at) = (Vec::with_capacity(names.len()), 0);
    for (column, field) in fields.enumerate() {
        let value = typed(field);
        match names.get(column) {
            _ if value == Token::Absent => {}
            Some(name) if name.is_empty() => {}
            Some(name) => cells.push(Cell { name, value, at }),
            None => return Err(at),
        }
        let rest = &text.as_bytes()[at..];
        at += if rest.starts_with(b"\"") { width(rest, separator) } else { rest.len().min(field.len() + 1) };
    }
    Ok(cells)
}

fn refuse_rounded(cells: &[Cell<'_>], file: &str, line: u64, text: &str) -> Result<(), FormatError> {
    let Some(cell) = cells.iter().find(|cell| is_rounded(cell)) else { return Ok(()) };
    let rest = &text.as_bytes()[cell.at..];
    let expected = "a time with all its digits: this one was rounded";
    Err(FormatError::new(file, line, cell.at as u64 + 1, &found(rest), expected)
        .kind(ErrorKind::Content)
        .help("spreadsheets keep 15 digits of a number; export the table again without one"))
}

/// Whether a time lost digits, as 1.76621E+18 has. Consecutive operations then seem to be concurrent.
fn is_rounded(cell: &Cell<'_>) -> bool {
    let (Token::Raw(number) | Token::Text(number)) = cell.value else { return false };
    let Some((digits, exponent)) = number.split_once(['e', 'E']) else { return false };
    let shown = digits.split_once('.').map_or(0, |(_, fraction)| fraction.len());
    exponent.parse().is_ok_and(|exponent: usize| exponent > shown)
        && digits.parse::<f64>().is_ok()
        && (matches!(Member::called(cell.name), Some(Member::Start | Member::End | Member::Time))
            || crate::words::clock(cell.name).is_some())
}

/// How many bytes the first cell of a text takes, including the separator after it.
fn width(text: &[u8], separator: u8) -> usize {
    let mut quoted = 0;
    if text.first() == Some(&b'"') {
        quoted = 1;
        while let Some(length) = text.get(quoted..).and_then(|rest| memchr(b'"', rest)) {
            quoted += length + 1;
            if text.get(quoted) != Some(&b'"') {
                break;
            }
            quoted += 1;
        }
    }
    let rest = text.get(quoted..).unwrap_or_default();
    quoted + memchr(separator, rest).map_or(rest.len(), |length| length + 1)
}

/// The error for a cell after the last column.
fn surplus(file: &str, at: Position, rest: &str, columns: usize) -> FormatError {
    let expected = format!("{columns} cells, as many as the header names");
    FormatError::new(file, at.line, at.column, &found(rest.trim_end().as_bytes()), expected)
        .kind(ErrorKind::Content)
        .help("a value that holds the separator stands in double quotes, which follow the last separator at once")
}

/// The input from the header on, and the part of it that may still be requested.
struct Raw<'i, 'r> {
    input: &'i mut Input<'r>,
    kept: Vec<u8>,
    /// The offset of the first byte that is kept.
    from: u64,
    /// Why reading failed.
    error: Option<FormatError>,
}

impl Raw<'_, '_> {
    /// Copies bytes that were read, and drops the bytes before them.
    fn copy(&mut self, range: Range<u64>, out: &mut Vec<u8>) {
        let at = |offset: u64| usize::try_from(offset - self.from).unwrap_or(usize::MAX);
        let (start, end) = (at(range.start), at(range.end));
        out.clear();
        out.extend_from_slice(&self.kept[start..end]);
        if start > CHUNK {
            self.kept.drain(..start);
            self.from = range.start;
        }
    }

    /// Whether the input ends there.
    fn is_over(&mut self, offset: u64) -> Result<bool, FormatError> {
        Ok(self.from + self.kept.len() as u64 == offset && self.input.peek(1)?.is_empty())
    }

    fn more(&mut self) -> Result<&[u8], FormatError> {
        if self.kept.len() >= LIMIT {
            return Err(self.input.too_long(self.input.place().line));
        }
        self.input.peek(1)?;
        Ok(self.input.bytes())
    }
}

impl Read for Raw<'_, '_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let length = match self.more() {
            Ok(bytes) => bytes.len().min(out.len()),
            Err(error) => {
                self.error = Some(error);
                return Err(io::Error::other("the input failed"));
            }
        };
        out[..length].copy_from_slice(&self.input.bytes()[..length]);
        self.kept.extend_from_slice(&out[..length]);
        self.input.consume(length);
        Ok(length)
    }
}

#[cfg(test)]
mod tests;
