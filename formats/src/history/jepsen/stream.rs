//! Feeds the input to a scanner, form by form, and adds positions to its errors.

use super::ahead::Ahead;
use super::dialect::{Dialect, Step};
use super::mapper::{Keys, Kind, Mapper};
use super::plain::{Plain, Simple};
use super::steps::Access;
use crate::ledger::Site;
use tribunal_history::history::OpId;

use crate::error::{Cause, ErrorKind, FormatError, found};
use crate::event::{Event, Form};
use crate::input::{Input, LIMIT, Position};
use crate::recording::{Sink, Source};
use crate::scan::{DEPTH, Stop, utf8};

/// The minimum number of bytes to request. A form is rarely longer.
const AHEAD: usize = 64 << 10;

/// This many bytes are checked for UTF-8 at a time.
const TEXT: usize = 4 << 10;

/// The number of bytes that another thread reads ahead at a time. An input of at most this size is read without that thread.
const PIECE: usize = 128 << 10;

/// A call and its response rarely take fewer bytes.
const OPERATION: usize = 64;

/// Reads the one history that the input holds.
pub(super) fn read(
    input: &mut Input<'_>,
    source: &Source<'_>,
    sink: Sink<'_>,
    mut dialect: impl Dialect,
    mut mapper: Mapper<'_>,
) -> Result<(), FormatError> {
    let piece = if source.options.parsers() > 1 && mapper.told.is_none() { PIECE } else { usize::MAX };
    let events = events(input, source.name, &mut dialect, &mut mapper, piece);
    super::deliver(source, sink, events, mapper)
}

/// The position of the reader relative to the list of events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Place {
    /// Nothing has been read yet.
    Before,
    /// Events follow each other without a list around them.
    Bare,
    /// In the list that opens there.
    Inside(Position),
    /// After the list.
    After,
}

/// Reads all events. After the first `piece` bytes, another thread helps.
pub(super) fn events(
    input: &mut Input<'_>,
    file: &str,
    dialect: &mut impl Dialect,
    mapper: &mut Mapper<'_>,
    piece: usize,
) -> Result<(), FormatError> {
    mapper.builder().reserve(input.bytes().len() / OPERATION);
    let (mut form, mut whole, mut place) = (Form::default(), false, Place::Before);
    // Up to here the input is known to be UTF-8.
    let mut text_until = 0;
    let (mut ahead, mut alone_until) = (None, piece as u64);
    loop {
        if input.offset() >= alone_until {
            alone_until = u64::MAX;
            ahead = if input.peek(piece)?.len() == piece {
                dialect.twin().and_then(|twin| Ahead::start(twin, piece))
            } else {
                None
            };
        }
        let read_ahead = match &mut ahead {
            Some(ahead) => ahead.next(input)?,
            None => None,
        };
        if place != Place::After
            && let Some((start, end, event)) = read_ahead.or_else(|| dialect.plain(input.bytes()))
        {
            if start > 0 {
                input.enter_line(start);
            }
            let line = input.place().line;
            let steps = match &ahead {
                Some(ahead) if read_ahead.is_some() => ahead.steps(),
                _ => dialect.steps(),
            };
            let is_taken = match event.extras.is_empty() {
                true => mapper.push_plain(&event, (steps, input.bytes()), line)?,
                false => mapper.push_with_extras(&event, (steps, input.bytes()), line)?,
            };
            if is_taken {
                input.advance(end - start);
                continue;
            }
        }
        let inside = matches!(place, Place::Inside(..));
        match dialect.step(input.bytes(), whole, inside, &mut form) {
            Ok(Step::Blank(length)) => input.consume(length),
            Ok(Step::Event(start, end)) if place != Place::After => {
                input.consume(start);
                let (bytes, offset) = (input.bytes(), input.offset());
                let length = end - start;
                if offset + length as u64 > text_until {
                    // Many events are checked at once, because checking each one would take longer.
                    let many = bytes.len().min(length.max(TEXT));
                    let valid = utf8(&bytes[..many], 0).map_or_else(Stop::at, str::len);
                    if valid < length {
                        return Err(stopped(input, file, Stop::Encoding(valid)));
                    }
                    text_until = offset + valid as u64;
                }
                let event = Event { bytes: &bytes[..length], form: &form, place: input.place(), offset };
                mapper.event(&event)?;
                match form.on_one_line {
                    true => input.advance(length),
                    false => input.consume(length),
                }
                if place == Place::Before {
                    place = Place::Bare;
                }
                // In an array of JSON, commas stand between the events.
                if place == Place::Bare || dialect.is_comma_optional() {
                    mapper.tell_known_lines(input);
                }
            }
            Ok(Step::Open(length)) if place == Place::Before => {
                place = Place::Inside(input.locate(length - 1));
                input.consume(length);
            }
            Ok(Step::Close(length)) if inside => {
                place = Place::After;
                input.consume(length);
            }
            Ok(step @ (Step::Open(_) | Step::Close(_) | Step::Event(..))) => {
                let at = match step {
                    Step::Event(start, _) => start,
                    Step::Open(end) | Step::Close(end) | Step::Blank(end) => end - 1,
                    Step::End => 0,
                };
                let expected = if place == Place::After { "the end of the input" } else { "an event: a map" };
                return Err(stopped(input, file, Stop::Bad(at, expected)));
            }
            Ok(Step::End) => match place {
                Place::Inside(from) => return Err(truncated(file, from, "list")),
                _ => return Ok(()),
            },
            Err(Stop::Incomplete) if whole => {
                return Err(truncated(file, input.locate(leading_blanks(input.bytes())), "event"));
            }
            Err(Stop::Incomplete) => {
                // Request at least twice as much each time. Otherwise long forms would be read again and again.
                let have = input.bytes().len();
                let want = (2 * have).clamp(AHEAD, LIMIT.max(have + 1));
                whole = input.peek(want)?.len() == have;
            }
            Err(Stop::Bad(at, _)) if place == Place::After => {
                return Err(stopped(input, file, Stop::Bad(at, "the end of the input")));
            }
            Err(stop) => return Err(stopped(input, file, stop)),
        }
    }
}

impl Mapper<'_> {
    /// Appends a plain event with its steps and its bytes. Returns false if it must take the general path.
    #[inline]
    fn push_plain(
        &mut self,
        event: &Plain,
        text: (&[Access], &[u8]),
        line: u64,
    ) -> Result<bool, FormatError> {
        match event.value {
            Simple::Steps => self.plain_txn(event, text, line),
            _ => self.plain(event, line),
        }
    }

    /// Like `push_plain`, and accounts for the unknown fields.
    fn push_with_extras(
        &mut self,
        event: &Plain,
        (steps, bytes): (&[Access], &[u8]),
        line: u64,
    ) -> Result<bool, FormatError> {
        // Beside a failure, such a field may say what was found.
        if event.kind == Kind::Fail
            || !self.reader.has_operations()
            || matches!(self.keys, Keys::Undecided(_))
        {
            return Ok(false);
        }

        let builder = self.builder();
        let process = builder.process(event.process);
        let op = builder.in_flight(process).unwrap_or(OpId::from_index(builder.len()));
        if !self.push_plain(event, (steps, bytes), line)? {
            return Ok(false);
        }

        let is_call = event.kind == Kind::Invoke;
        let record = Site {
            op,
            function: event.function.name(),
            line,
            is_call,
            succeeded: event.kind == Kind::Ok,
            has_until: false,
            has_value: is_call && !event.function.returns_value(),
            is_followed: false,
        };
        for (name, value) in event.extras.fields(bytes) {
            self.reader.left_field(record, name, &value)?;
        }
        Ok(true)
    }
}

fn leading_blanks(bytes: &[u8]) -> usize {
    bytes.iter().take_while(|&&byte| byte.is_ascii_whitespace() || byte == b',').count()
}

/// The error for an input that ends inside a list or event.
fn truncated(file: &str, from: Position, what: &str) -> FormatError {
    let expected = format!("the rest of the {what} that begins here");
    FormatError::new(file, from.line, from.column, "the end of the input", expected)
        .cause(Cause::Unfinished)
        .help("the file is cut off: was it still being written?")
}

/// Converts a scanner's stop at a byte of the input into an error with its position.
#[cold]
fn stopped(input: &Input<'_>, file: &str, stop: Stop) -> FormatError {
    let at = stop.at().min(input.bytes().len());
    fault(file, input.locate(at), &input.bytes()[at..], stop)
}

/// Converts a scanner's stop at the start of `rest` into an error.
#[cold]
pub(crate) fn fault(file: &str, at: Position, rest: &[u8], stop: Stop) -> FormatError {
    let error = |found: &str, expected: String| FormatError::new(file, at.line, at.column, found, expected);
    match stop {
        Stop::Bad(_, expected) => error(&found(rest), expected.into()),
        Stop::Deep(_) => error(&found(rest), format!("collections nested at most {DEPTH} deep"))
            .kind(ErrorKind::Limit)
            .help("is this a history?"),
        Stop::Encoding(_) => {
            let byte = rest.first().copied().unwrap_or_default();
            error(&format!("byte 0x{byte:02x}"), "UTF-8".into()).kind(ErrorKind::Encoding)
        }
        Stop::Incomplete => truncated(file, at, "event"),
    }
}
