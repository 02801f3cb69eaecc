//! The native format: JSON Lines, one operation (or event) a line.
//!
//! [`row`] scans a line and knows the members by name. [`line`] decides what a line is and adds it to the history being built.
//! This file cuts the input into histories, and [`pieces`] lets several threads parse one of them. In the common case a line
//! costs no allocation.

pub mod columns;
mod custom;
mod follow;
mod ids;
mod line;
mod operation;
mod parts;
mod pieces;
mod row;
mod rows;
mod turns;
mod writer;

pub use follow::{Followed, Follower, Transcript};
pub(crate) use pieces::read;
pub(crate) use row::{Cell, Scanned};
pub(crate) use rows::Rows;
pub use writer::native_order;
pub(crate) use writer::{support, write};

use crate::error::{ErrorKind, FormatError};
use crate::input::{Input, Line, LineEnd, is_gap};
use crate::json::object;
use crate::recording::{Sink, Source};
use line::{Draft, Scratch};
use memchr::memmem;
use row::{Field, Row};
use rustc_hash::FxHashMap;
use std::ops::ControlFlow;

/// Cuts lines into histories.
struct Reader<'s, 'k> {
    source: &'s Source<'s>,
    sink: Sink<'k>,
    /// The history being read.
    draft: Draft<'s>,
    /// Names of histories, and their lines.
    names: FxHashMap<String, u64>,
    scratch: Scratch,
    marker: memmem::Finder<'static>,
}

impl<'s, 'k> Reader<'s, 'k> {
    fn new(source: &'s Source<'s>, sink: Sink<'k>) -> Self {
        Self {
            source,
            sink,
            draft: Draft::new(*source, ""),
            names: FxHashMap::default(),
            scratch: Scratch::new(source),
            marker: memmem::Finder::new("\"history\""),
        }
    }

    /// Processes all remaining lines of an input.
    fn lines(&mut self, input: &mut Input<'_>) -> Result<ControlFlow<()>, FormatError> {
        loop {
            self.draft.take_known_lines(input, &mut self.scratch);
            let Some(line) = input.next_line()? else { return Ok(ControlFlow::Continue(())) };
            if self.line(&line).is_break() {
                return Ok(ControlFlow::Break(()));
            }
        }
    }

    /// Processes one more line.
    #[inline]
    fn line(&mut self, line: &Line<'_>) -> ControlFlow<()> {
        // After an error, only a line that may begin the next history matters.
        if self.draft.is_wrong() && self.marker.find(line.bytes).is_none() {
            return ControlFlow::Continue(());
        }
        match scan(line, self.source, &mut self.scratch) {
            Ok(Some(row)) if begins_history(&row) => return self.begin(&row),
            Ok(Some(row)) => self.draft.take_line(&row, &mut self.scratch),
            Ok(None) => {}
            Err(Fault { several: true, .. }) => return self.several(line),
            // The history before it is complete.
            Err(Fault { error, torn: false, .. }) if self.draft.is_begun() && names_history(line.bytes) => {
                return self.begin_with(Err(*error));
            }
            Err(Fault { error, torn, .. }) => {
                if !torn || !self.draft.set_aside(line) {
                    self.draft.reject(*error);
                }
            }
        }
        ControlFlow::Continue(())
    }

    /// Processes a line with several objects, because the writer forgot a line end, or with a comma after its object.
    #[cold]
    fn several(&mut self, line: &Line<'_>) -> ControlFlow<()> {
        let mut from = 0;
        while let Some(length) = object::extent(&line.bytes[from..]) {
            let (bytes, offset) = (&line.bytes[from..from + length], line.offset + from as u64);
            self.part(&Line { bytes, offset, end: LineEnd::Newline, ..*line }, from)?;
            from += length;
            from += line.bytes[from..].iter().take_while(|byte| b" \t,".contains(byte)).count();
        }
        let (bytes, offset) = (&line.bytes[from..], line.offset + from as u64);
        if bytes.is_empty() {
            return ControlFlow::Continue(());
        }
        self.part(&Line { bytes, offset, ..*line }, from)
    }

    /// Processes a part of a line that begins after `before` bytes of the line.
    fn part(&mut self, part: &Line<'_>, before: usize) -> ControlFlow<()> {
        let was_wrong = self.draft.is_wrong();
        self.line(part)?;
        if !was_wrong {
            self.draft.relocate(|error| {
                if (error.line, error.column > 0) == (part.number, true) {
                    error.column += before as u64;
                }
            });
        }
        ControlFlow::Continue(())
    }

    /// Begins the next history.
    fn begin(&mut self, row: &Row<'_>) -> ControlFlow<()> {
        let next = name(row).map(|name| {
            let mut next = Draft::new(*self.source, &name);
            if let Some(earlier) = self.names.insert(name, row.line) {
                next.reject(duplicate(row, earlier));
            }
            next
        });
        self.begin_with(next)
    }

    /// Delivers a history, and begins the next one or the error that replaces it.
    fn begin_with(&mut self, next: Result<Draft<'s>, FormatError>) -> ControlFlow<()> {
        let next = next.unwrap_or_else(|error| {
            let mut next = Draft::new(*self.source, "");
            next.reject(error);
            next
        });
        let done = std::mem::replace(&mut self.draft, next);
        if done.is_begun() { (self.sink)(done.finish()) } else { ControlFlow::Continue(()) }
    }

    /// Delivers the last history.
    fn finish(self) {
        _ = (self.sink)(self.draft.finish());
    }
}

/// True if the row is `{"history":NAME}`, and not an operation with an unknown member of that name.
#[inline]
fn begins_history(row: &Row<'_>) -> bool {
    row.has(Field::History) && !row.has(Field::F)
}

/// Whether a line that is not JSON was meant to begin a history.
#[cold]
fn names_history(line: &[u8]) -> bool {
    let inner = line.trim_ascii_start().strip_prefix(b"{");
    inner.is_some_and(|inner| inner.trim_ascii_start().starts_with(b"\"history\""))
}

/// A line that cannot be scanned.
struct Fault {
    error: Box<FormatError>,
    /// The input ends within the line, because its writer was interrupted.
    torn: bool,
    /// Another object, or a comma, follows a complete object.
    several: bool,
}

/// Scans a line; `None` if it is blank.
#[inline]
fn scan<'a>(line: &Line<'a>, source: &Source<'a>, scratch: &mut Scratch) -> Result<Option<Row<'a>>, Fault> {
    let cut = line.end == LineEnd::Input;
    let text = line.text(source.name).map_err(|error| {
        // The input may end within a character.
        let torn = cut && std::str::from_utf8(line.bytes).is_err_and(|error| error.error_len().is_none());
        Fault { error: Box::new(error), torn, several: false }
    })?;
    let row = Row::scan(source.name, line.number, line.offset, text, &mut scratch.found);
    row.map(Some).or_else(|fault| {
        if text.trim_ascii().is_empty() || is_gap(text.as_bytes()) {
            return Ok(None);
        }
        let error: FormatError = fault.error(source.name, line.number, 0, text);
        let open = text.starts_with('{') && !text.trim_ascii_end().ends_with('}');
        let torn = cut && (text.len() <= fault.at || open || text.bytes().all(|byte| byte == 0));
        let error = if text.starts_with("//") || text.starts_with('#') {
            error.help("JSON has no comments: leave the line out")
        } else if text.bytes().all(|byte| byte == 0) {
            error.help("zeros are what a machine leaves that stopped while it wrote: cut them off")
        } else if text.contains('\0') {
            error
                .help("a text holds no zeros: was UTF-16 put behind a file in UTF-8? Save all of it as UTF-8")
        } else if torn {
            error.help(
                "the input ends within a line: the recorder was cut off; complete the line, or delete it",
            )
        } else if text.starts_with('[') {
            error.help("write one JSON object a line")
        } else {
            error
        };
        let several = fault.is_behind() && matches!(text.as_bytes()[fault.at..], [b'{' | b',', ..]);
        let error = if several { error.help("write each object on a line of its own") } else { error };
        Err(Fault { error: Box::new(error), torn: torn && !several, several })
    })
}

/// The name on a line that begins a history.
fn name(row: &Row<'_>) -> Result<String, FormatError> {
    if row.get(Field::History).text().is_ok_and(|name| name.is_some()) && row.has(Field::Tribunal) {
        return Err(row
            .wrong(Field::History, "a history, or `{\"history\":NAME}` with the header on a line of its own")
            .help("a line of a report by tribunal is no history"));
    }
    match row.string(Field::History)? {
        Some(name) if !name.is_empty() => Ok(name.into_owned()),
        _ => Err(row.wrong(Field::History, "a name that is not empty")),
    }
}

fn duplicate(row: &Row<'_>, earlier: u64) -> FormatError {
    let expected = format!("a name that no other history has (line {earlier} has it)");
    row.wrong(Field::History, expected).kind(ErrorKind::DuplicateName)
}

#[cfg(test)]
mod tests;
