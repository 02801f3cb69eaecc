//! Logs of Jepsen's tests. Each line has one event, such as `0 :invoke :cas [1 2]`, after the logger's prefix.
//!
//! The fields of an event are process, type, function, value, and perhaps an error. Other lines are ignored and counted. But if a
//! line of such a logger begins like an event, it must be a valid event.
//!
//! - `history.txt` has no prefix. The prefix in `jepsen.log` is the time, the level and the thread. Both files have the same
//!   content and meaning as the EDN history.
//! - The logs of the etcd test that porcupine is tested with begin with `INFO  jepsen.util - `. There is one register, and a
//!   `:fail` of a cas is its answer "mismatch"; a `:fail` of anything else (a read that timed out) did not happen.

use crate::error::{ErrorKind, FormatError};
use crate::format::Format;
use crate::input::{Input, Position};
use crate::jepsen::{Event, Form, Mapper, Name, Rules, deliver, fault};
use crate::recording::{Sink, Source};
use crate::scan::Stop;
use memchr::memmem;

/// How the names of Jepsen's loggers begin. Events came from `jepsen.util`, and since 2026 from `jepsen.print`.
const LOGGERS: &[u8] = b"jepsen.";

/// What porcupine's logs have between the logger and the event.
const DASH: &[u8] = b" - ";

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let rules = match source.format {
        Format::EtcdLog => Rules { failed_cas_is_mismatch: true, plain: true, ..Rules::default() },
        _ => Rules::default(),
    };
    let mut mapper = Mapper::new(source, rules);
    let events = lines(input, source, &mut mapper);
    deliver(source, sink, events, mapper)
}

/// Whether a line is an event of `history.txt`, or of a log with the time in front.
pub(crate) fn is_event(line: &[u8]) -> bool {
    payload(line, Format::JepsenLog).is_some()
}

fn lines(input: &mut Input<'_>, source: &Source<'_>, mapper: &mut Mapper<'_>) -> Result<(), FormatError> {
    let file = source.name;
    let (mut form, mut others) = (Form::default(), 0_u64);
    while let Some(line) = input.next_line()? {
        let text = line.text(file)?.as_bytes();
        let Some(bytes) = payload(text, source.format) else {
            others += u64::from(!text.trim_ascii().is_empty());
            continue;
        };
        let before = bytes.as_ptr().addr() - text.as_ptr().addr();
        let place = Position { line: line.number, column: before as u64 + 1 };
        // An action of the nemesis is a remark, whatever its syntax.
        if bytes.starts_with(b":nemesis") {
            mapper.remark(bytes, None, None);
            continue;
        }
        scan(bytes, source.format, &mut form).map_err(|stop| match stop {
            Stop::Incomplete => {
                FormatError::new(file, place.line, place.column, "the end of the line", EXPECTED)
            }
            stop => {
                let at = Position { column: place.column + stop.at() as u64, ..place };
                fault(file, at, &bytes[stop.at()..], stop)
            }
        })?;
        if form.field(Name::Value).is_none() {
            return Err(FormatError::new(file, place.line, 0, "a line that is cut off", EXPECTED)
                .kind(ErrorKind::Content));
        }
        mapper.event(&Event { bytes, form: &form, place, offset: line.offset + before as u64 })?;
    }
    if others > 0 {
        mapper.note(format!("{others} lines that are not events were ignored"));
    }
    Ok(())
}

const EXPECTED: &str = "process, type, function and value, such as `0 :invoke :read nil`";

/// The event on a line. In porcupine's logs it follows the logger's name and begins with a number or a keyword. In other logs it
/// has a process and a type.
fn payload(line: &[u8], format: Format) -> Option<&[u8]> {
    let behind = memmem::find(line, LOGGERS).map(|at| {
        let name = &line[at + LOGGERS.len()..];
        &name[name.iter().take_while(|byte| byte.is_ascii_alphanumeric() || **byte == b'.').count()..]
    });
    if format == Format::EtcdLog {
        let event = behind?.strip_prefix(DASH)?.trim_ascii();
        return matches!(event, [b'0'..=b'9' | b':', ..]).then_some(event);
    }
    let event =
        behind.map_or(line, |event| event.strip_prefix(DASH).or(event.strip_prefix(b":")).unwrap_or(event));
    let event = unnumbered(event.trim_ascii());
    let mut fields = event.split(u8::is_ascii_whitespace).filter(|field| !field.is_empty());
    let process = matches!(fields.next()?, [b'0'..=b'9' | b':', ..]);
    (process && matches!(fields.next()?, b":invoke" | b":ok" | b":fail" | b":info")).then_some(event)
}

/// An event without the line number that `cat -n` and viewers put in front.
fn unnumbered(event: &[u8]) -> &[u8] {
    let (number, rest) = event.split_at(event.iter().take_while(|byte| byte.is_ascii_digit()).count());
    let rest = rest.trim_ascii_start();
    let mut fields = rest.split(u8::is_ascii_whitespace).filter(|field| !field.is_empty());
    let is_event = matches!(fields.next(), Some([b'0'..=b'9' | b':', ..]))
        && matches!(fields.next(), Some(b":invoke" | b":ok" | b":fail" | b":info"));
    if !number.is_empty() && is_event { rest } else { event }
}

/// Reads the forms of a line: one for each field, and perhaps one more.
fn scan(bytes: &[u8], format: Format, form: &mut Form) -> Result<(), Stop> {
    form.clear();
    let mut lexer = crate::edn::Lexer::new(bytes, true);
    for name in [Name::Process, Name::Type, Name::F, Name::Value] {
        if lexer.blank().is_none() {
            return Ok(());
        }
        let (node, at) = (form.tape.next(), lexer.at);
        lexer.flat(&mut form.tape, 0)?;
        form.set(name, node, at);
    }
    // Jepsen prints errors as they are, so they may not be valid forms.
    if format == Format::JepsenLog && bytes.get(lexer.at) == Some(&b'\t') {
        return Ok(());
    }
    if lexer.blank().is_some() {
        lexer.pass(0)?;
    }
    match lexer.blank() {
        Some(_) => Err(Stop::Bad(lexer.at, "the end of the line")),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests;
