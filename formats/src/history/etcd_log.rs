//! Logs of Jepsen's tests. Each line has one event, such as `0 :invoke :cas [1 2]`, after the logger's prefix.
//!
//! The fields of an event are process, type, function, value, and perhaps an error. Any prefix may stand before them. Other lines
//! are ignored and counted. But a line that looks like an event must be a valid event.
//!
//! - `history.txt` has no prefix. The prefix in `jepsen.log` is the time, the level and the thread. Both files have the same
//!   content and meaning as the EDN history.
//! - The logs of the etcd test that porcupine is tested with begin with `INFO  jepsen.util - `. There is one register, and a
//!   `:fail` of a cas is its answer "mismatch"; a `:fail` of anything else (a read that timed out) did not happen.

use crate::error::{ErrorKind, FormatError, found};
use crate::event::{Event, Form, Name};
use crate::format::Format;
use crate::input::{Input, Position};
use crate::jepsen::{Mapper, Rules, deliver, fault};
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
    payload(line, Format::JepsenLog).or_else(|| after_any_prefix(line)).is_some()
}

/// Takes the text of an event, its position and its offset.
type Take<'t> = &'t mut dyn FnMut(&[u8], Position, u64) -> Result<(), FormatError>;

/// Passes on the events of a log, and returns a note about its other lines.
///
/// # Errors
/// If a line looks like an event but is none, or `take` fails.
pub(crate) fn events(
    input: &mut Input<'_>,
    source: &Source<'_>,
    take: Take<'_>,
) -> Result<Option<String>, FormatError> {
    let mut others = 0_u64;
    while let Some(line) = input.next_line()? {
        let text = line.text(source.name)?.as_bytes();
        let Some(bytes) = payload(text, source.format).or_else(|| after_any_prefix(text)) else {
            if looks_like_event(text) {
                let error = FormatError::new(
                    source.name,
                    line.number,
                    0,
                    &found(after_logger(text).unwrap_or(text)),
                    EXPECTED,
                );
                return Err(error.kind(ErrorKind::Content).help("history.edn has the same events"));
            }
            others += u64::from(!text.trim_ascii().is_empty());
            continue;
        };
        let before = (bytes.as_ptr().addr() - text.as_ptr().addr()) as u64;
        take(bytes, Position { line: line.number, column: before + 1 }, line.offset + before)?;
    }
    Ok((others > 0).then(|| format!("{others} lines that are not events were ignored")))
}

fn lines(input: &mut Input<'_>, source: &Source<'_>, mapper: &mut Mapper<'_>) -> Result<(), FormatError> {
    let (file, mut form) = (source.name, Form::default());
    let others = events(input, source, &mut |bytes, place, offset| {
        // An action of the nemesis is a remark, whatever its syntax.
        if bytes.starts_with(b":nemesis") {
            mapper.remark(bytes, None, None);
            return Ok(());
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
        mapper.event(&Event { bytes, form: &form, place, offset })
    })?;
    others.into_iter().for_each(|note| mapper.note(note));
    Ok(())
}

pub(crate) const EXPECTED: &str = "process, type, function and value, such as `0 :invoke :read nil`";

/// The words before the type of what may be an event: they are followed by a type and by a keyword.
fn processes(line: &[u8]) -> impl Iterator<Item = &[u8]> {
    let words = || line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty());
    let triples = words().zip(words().skip(1)).zip(words().skip(2));
    triples.filter_map(|((process, kind), f)| {
        (matches!(kind, b":invoke" | b":ok" | b":fail" | b":info") && f.starts_with(b":")).then_some(process)
    })
}

/// The event of a client after a prefix of any form.
fn after_any_prefix(line: &[u8]) -> Option<&[u8]> {
    let process = processes(line).find(|process| process.iter().all(u8::is_ascii_digit))?;
    Some(line[process.as_ptr().addr() - line.as_ptr().addr()..].trim_ascii_end())
}

/// What one of the loggers of events says on a line.
fn after_logger(line: &[u8]) -> Option<&[u8]> {
    let after = |name: &str| Some(&line[memmem::find(line, name.as_bytes())? + name.len()..]);
    after("jepsen.util").or_else(|| after("jepsen.print"))
}

/// Whether a line that was not read has a process and a type. The operations that checkers quote in their results are maps, and
/// come from other loggers.
fn looks_like_event(line: &[u8]) -> bool {
    let is_process = |word: &[u8]| word.iter().any(u8::is_ascii_digit) && !word.contains(&b':');
    let has_type = |said: &[u8]| {
        let mut words = said.split(|byte| byte.is_ascii_whitespace() || b",}".contains(byte));
        words.any(|word| matches!(word, b":invoke" | b":ok"))
    };
    processes(line).any(is_process) || after_logger(line).is_some_and(has_type)
}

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
