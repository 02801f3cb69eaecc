//! Operations as JSON objects in any layout: in an array, or one after the other, each on one line or on many.
//!
//! Jepsen's events are not read here ([`crate::jepsen`] reads them), and the native reader reads one native object per line.
//! Other modules decide what an object means: it is a row of named members, or a [`porcupine`] operation.

pub(crate) mod edn;

use crate::error::{Cause, ErrorKind, FormatError, found};
use crate::format::Format;
use crate::input::{Input, LIMIT, Position, not_utf8};
use crate::json::Fault;
use crate::json::object::{extent, members};
use crate::native::Rows;
use crate::porcupine;
use crate::record::RawRecord;
use crate::recording::{Sink, Source};
use memchr::{memchr, memchr_iter, memrchr};

/// The minimum number of bytes to request. An object is rarely longer.
const AHEAD: usize = 64 << 10;

/// Whether an input that begins with these bytes has a layout other than one object per line. Objects may be in an array, span
/// several lines (printers break an object after a bracket or a comma), or share one line if the program writes no line ends.
pub(crate) fn are_spread(head: &[u8]) -> bool {
    let head = head.trim_ascii_start();
    let line = head[..memchr(b'\n', head).unwrap_or(head.len())].trim_ascii_end();
    let broken = line.len() < head.len() && matches!(line, [.., b'{' | b'[' | b',']);
    let goes_on =
        || extent(line).is_some_and(|length| matches!(line[length..].trim_ascii_start(), [b'{' | b',', ..]));
    let one_line = line.len() == head.len();
    head.starts_with(b"[") || head.starts_with(b"{") && (broken || one_line && goes_on())
}

/// Reads the one history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut rows = Rows::new(source, "");
    let mut objects = Objects { input, file: source.name, last: 0, place: Place::Before };
    let mut operations = porcupine::Operations::new(source.options);
    loop {
        let object = match objects.next() {
            Ok(Some(object)) => object,
            Ok(None) => break,
            Err(error) if matches!(error.kind, ErrorKind::Io(_)) => return Err(error),
            Err(error) => {
                rows.reject(error);
                break;
            }
        };
        let taken = match source.format {
            Format::Porcupine => operations.take(object.line, object.offset, object.text, &mut rows),
            _ => members(object.text).map(|cells| {
                rows.take(&RawRecord::new(object.line, object.offset, object.text, &cells));
            }),
        };
        if let Err(fault) = taken {
            rows.reject(fault.error(source.name, object.line, 0, object.text));
        }
        if rows.is_wrong() {
            rows.relocate(|error| object.relocate(error));
            _ = sink(rows.finish());
            return Ok(());
        }
    }
    if let Place::Inside(from) = objects.place {
        rows.note(format!(
            "the array that begins in line {} is not closed: was its writer cut off?",
            from.line
        ));
    }
    // One input holds one history: there is nothing to stop.
    _ = sink(operations.settle(rows.finish()));
    Ok(())
}

/// Passes each object to `take` with its line, as long as that returns true. Objects may stand in any number of arrays.
///
/// # Errors
/// If the input is not such objects, or `take` finds one malformed.
pub(crate) fn each(
    input: &mut Input<'_>,
    file: &str,
    take: &mut dyn FnMut(u64, &str) -> Result<bool, Fault>,
) -> Result<(), FormatError> {
    walk(Objects { input, file, last: 0, place: Place::Anywhere }, take)
}

/// Like [`each`], with at most one array around the objects.
///
/// # Errors
/// Also if that array is not closed.
pub(crate) fn each_of_list(
    input: &mut Input<'_>,
    file: &str,
    take: &mut dyn FnMut(u64, &str) -> Result<bool, Fault>,
) -> Result<(), FormatError> {
    walk(Objects { input, file, last: 0, place: Place::Before }, take)
}

fn walk(
    mut objects: Objects<'_, '_>,
    take: &mut dyn FnMut(u64, &str) -> Result<bool, Fault>,
) -> Result<(), FormatError> {
    let file = objects.file;
    while let Some(object) = objects.next()? {
        let taken = take(object.line, object.text).map_err(|fault| {
            let mut error = fault.error(file, object.line, 0, object.text);
            object.relocate(&mut error);
            error
        });
        if !taken? {
            return Ok(());
        }
    }

    let Place::Inside(from) = objects.place else { return Ok(()) };
    Err(FormatError::new(file, from.line, from.column, "an array that is not closed", "`]`")
        .help("was its writer cut off?"))
}

/// An object of the input.
struct Object<'a> {
    text: &'a str,
    /// Where it begins.
    line: u64,
    column: u64,
    offset: u64,
}

impl Object<'_> {
    /// Converts the column of an error from a position in the object to a position in the file.
    fn relocate(&self, error: &mut FormatError) {
        let Some(at) = usize::try_from(error.column).ok().and_then(|column| column.checked_sub(1)) else {
            return;
        };
        let before = &self.text.as_bytes()[..at.min(self.text.len())];
        match memrchr(b'\n', before) {
            Some(last) => {
                error.line = self.line + memchr_iter(b'\n', before).count() as u64;
                error.column = (at - last) as u64;
            }
            None => error.column += self.column - 1,
        }
    }
}

/// The position of the reader relative to the array of objects.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Place {
    /// Nothing has been read yet.
    Before,
    /// Objects follow each other without an array around them.
    Bare,
    /// In the array that opens there.
    Inside(Position),
    /// After the array.
    After,
    /// Brackets do not matter.
    Anywhere,
}

/// Cuts the input into objects.
struct Objects<'i, 'r> {
    input: &'i mut Input<'r>,
    file: &'i str,
    /// The length of the last object, which is not consumed yet.
    last: usize,
    place: Place,
}

impl Objects<'_, '_> {
    /// The next object; `None` at the end of the input.
    fn next(&mut self) -> Result<Option<Object<'_>>, FormatError> {
        self.input.consume(std::mem::take(&mut self.last));
        let length = loop {
            let bytes = self.input.bytes();
            let blanks = bytes.iter().take_while(|byte| b" \t\r\n,".contains(byte)).count();
            self.input.consume(blanks);
            let inside = matches!(self.place, Place::Inside(..));
            match self.input.bytes().first().copied() {
                Some(b'[' | b']') if self.place == Place::Anywhere => self.input.consume(1),
                Some(b'[') if self.place == Place::Before => {
                    self.place = Place::Inside(self.input.place());
                    self.input.consume(1);
                }
                Some(b']') if inside => {
                    self.place = Place::After;
                    self.input.consume(1);
                }
                Some(b'{') if self.place != Place::After => match extent(self.input.bytes()) {
                    Some(length) => break length,
                    None if self.more()? => {}
                    None => return Err(self.cut_off(self.input.place())),
                },
                None if self.more()? => {}
                None => return Ok(None),
                Some(_) => {
                    let expected = match self.place {
                        Place::After => "the end of the input",
                        _ => "an operation: an object such as {\"process\":0,\"f\":\"read\",…}",
                    };
                    let Position { line, column } = self.input.place();
                    return Err(FormatError::new(
                        self.file,
                        line,
                        column,
                        &found(self.input.bytes()),
                        expected,
                    ));
                }
            }
        };
        if self.place == Place::Before {
            self.place = Place::Bare;
        }
        self.last = length;
        let (Position { line, column }, offset) = (self.input.place(), self.input.offset());
        let bytes = &self.input.bytes()[..length];
        let text = std::str::from_utf8(bytes).map_err(|error| {
            let at = error.valid_up_to();
            not_utf8(self.file, self.input.locate(at), &bytes[at..])
        })?;
        Ok(Some(Object { text, line, column, offset }))
    }

    /// Reads on; false at the end of the input.
    fn more(&mut self) -> Result<bool, FormatError> {
        // Request at least twice as much each time. Otherwise long objects would be scanned again and again.
        let have = self.input.bytes().len();
        Ok(self.input.peek((2 * have).clamp(AHEAD, LIMIT.max(have + 1)))?.len() > have)
    }

    /// The error for an input that ends inside an object.
    fn cut_off(&self, from: Position) -> FormatError {
        let expected = "the rest of the object that begins here";
        FormatError::new(self.file, from.line, from.column, "the end of the input", expected)
            .cause(Cause::Unfinished)
            .help("the file is cut off: was it still being written?")
    }
}

#[cfg(test)]
mod tests;
