//! Whole operations as maps of EDN, which is how Clojure prints them: `{:process 0, :f :write, :value 1, :start 10, :end 25}`.
//!
//! Maps with a `:type` are calls and answers, and belong to [`crate::jepsen`]. A map is a row of named members, whose values are
//! converted to JSON texts.

use super::Object;
use crate::edn::{Lexer, Members};
use crate::error::{ErrorKind, FormatError};
use crate::input::{Input, LIMIT};
use crate::jepsen::fault;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::native::Rows;
use crate::record::{RawRecord, Syntax};
use crate::recording::{Sink, Source};
use crate::scan::{Stop, utf8};
use tribunal_history::history::Datum;

/// The minimum number of bytes to request. A map is rarely longer.
const AHEAD: usize = 64 << 10;

/// Whether a text begins with a map that is a whole operation: it has a function, and is neither call nor answer.
pub(crate) fn are_operations(head: &[u8]) -> bool {
    let mut lexer = Lexer::new(head, false);
    let Ok(mut byte) = lexer.form() else { return false };
    if matches!(byte, b'[' | b'(') {
        lexer.at += 1;
        byte = lexer.form().unwrap_or_default();
    }
    let (mut function, mut event, mut known) = (false, false, 0);
    if byte == b'{' {
        lexer.at += 1;
        while let (Ok(b':'), Ok((start, end))) = (lexer.form(), lexer.keyword()) {
            let member = std::str::from_utf8(&head[start..end]).ok().and_then(Member::called);
            function |= member == Some(Member::F);
            event |= member == Some(Member::Type);
            known += u32::from(matches!(member, Some(Member::Process | Member::Start | Member::Key)));
            if lexer.form().is_err() || lexer.pass(1).is_err() {
                break;
            }
        }
    }
    function && !event && known > 0
}

/// Reads the one history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut rows = Rows::new(source, "");
    let error = match operations(input, source, &mut rows) {
        Err(error) if matches!(error.kind, ErrorKind::Io(_)) => return Err(error),
        read => read.err(),
    };
    if let Some(error) = error {
        rows.reject(error);
    }
    // One input holds one history: there is nothing to stop.
    _ = sink(rows.finish());
    Ok(())
}

/// Passes each map to `take`, with its line and the text from its start, until that returns false.
pub(crate) fn each(
    input: &mut Input<'_>,
    file: &str,
    mapping: &Mapping,
    take: &mut dyn FnMut(u64, &[u8], Datum) -> bool,
) -> Result<(), FormatError> {
    let mut goes_on = true;
    while goes_on {
        let whole = input.peek(AHEAD)?.len() < AHEAD;
        let mut lexer = Lexer::new(input.bytes(), whole);
        let (first, at) = (lexer.blank(), lexer.at);
        let length = match first {
            None if whole => break,
            None => Ok(at),
            // The list around the maps.
            Some(b'[' | b']' | b'(' | b')') => Ok(at + 1),
            Some(_) => lexer.record(mapping).map(|map| {
                goes_on = take(input.locate(at).line, &input.bytes()[at..], map);
                lexer.at
            }),
        };

        match length {
            Ok(length) => input.consume(length),
            Err(Stop::Incomplete) if input.more()? => {}
            Err(stop) => {
                let at = stop.at().min(input.bytes().len());
                return Err(fault(file, input.locate(at), &input.bytes()[at..], stop));
            }
        }
    }
    Ok(())
}

fn operations(input: &mut Input<'_>, source: &Source<'_>, rows: &mut Rows<'_>) -> Result<(), FormatError> {
    let (file, mapping) = (source.name, &source.options.mapping);
    let mut whole = false;
    let mut members = Members::default();
    loop {
        let (start, end) = match next(input.bytes(), whole, mapping, &mut members) {
            Ok(Some(place)) => place,
            Ok(None) => return Ok(()),
            Err(Stop::Incomplete) if !whole => {
                // Request at least twice as much each time. Otherwise long maps would be read again and again.
                let have = input.bytes().len();
                whole = input.peek((2 * have).clamp(AHEAD, LIMIT.max(have + 1)))?.len() == have;
                continue;
            }
            Err(stop) => {
                let blanks = input
                    .bytes()
                    .iter()
                    .take_while(|byte| byte.is_ascii_whitespace() || **byte == b',')
                    .count();
                let at = if stop == Stop::Incomplete { blanks } else { stop.at().min(input.bytes().len()) };
                return Err(fault(file, input.locate(at), &input.bytes()[at..], stop));
            }
        };
        input.consume(start);
        let (place, offset) = (input.place(), input.offset());
        let bytes = &input.bytes()[..end - start];
        let text = utf8(bytes, 0).map_err(|stop| {
            let at = stop.at();
            fault(file, input.locate(at), &bytes[at..], stop)
        })?;
        let cells = Vec::from_iter(members.cells().filter(|_| text.starts_with('{')));
        if !cells.is_empty() {
            rows.take(&RawRecord::new(place.line, offset, text, &cells).written_as(Syntax::EdnLine));
            if rows.is_wrong() {
                let object = Object { text, line: place.line, column: place.column, offset };
                rows.relocate(|error| object.relocate(error));
                return Ok(());
            }
        }
        input.consume(end - start);
        if input.pass_line_end() {
            rows.take_known_lines(input);
        }
        if rows.is_wrong() {
            return Ok(());
        }
    }
}

/// Reads the next map into `members` and returns its position, or that of a bracket of a list around all maps.
fn next(
    bytes: &[u8],
    whole: bool,
    mapping: &Mapping,
    members: &mut Members,
) -> Result<Option<(usize, usize)>, Stop> {
    let mut lexer = Lexer::new(bytes, whole);
    let start = loop {
        match lexer.blank() {
            None if whole => return Ok(None),
            None => return Err(Stop::Incomplete),
            Some(b'[' | b'(' | b']' | b')') => return Ok(Some((lexer.at, lexer.at + 1))),
            Some(b'{') => break lexer.at,
            Some(b'#') if lexer.ahead(1)? == b'_' => lexer.discard(0)?,
            Some(b'#') => _ = lexer.tag()?,
            Some(_) => {
                return Err(Stop::Bad(
                    lexer.at,
                    "an operation: a map such as {:process 0, :f :read, :value nil}",
                ));
            }
        }
    };
    members.read(&mut lexer, mapping)?;
    Ok(Some((start, lexer.at)))
}
