//! Event lines as they come: a history that is read while it is recorded.

mod transcript;
mod whole;

pub use transcript::Transcript;

use super::line::{Draft, Scratch, TakenEvent, no_event};
use super::row::Field;
use super::turns::{Held, Turn, Turns};
use super::{duplicate, name, scan};
use crate::error::{ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::input::{Line, LineEnd};
use crate::recording::Source;
use rustc_hash::FxHashMap;
use tribunal_history::advice::{Notice, Phrase, Setting};
use tribunal_history::history::orders::Doubt;
use tribunal_history::history::{Datum, HistoryBuilder, OpId};
use whole::Whole;

/// What a line was.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Followed {
    /// Nothing to check: a blank line, a header or an annotation.
    Nothing,
    /// A call of this operation.
    Call(OpId),
    /// The answer to the call of this operation.
    Answer(OpId),
    /// The beginning of another history. The previous history is complete, but it stays the current one until
    /// [`Follower::begin`].
    History,
}

/// Reads event lines one by one into a builder of histories.
///
/// # Examples
/// ```
/// use tribunal_formats::{Followed, Follower, ReadOptions};
///
/// let options = ReadOptions::new();
/// let mut follower = Follower::new("-", &options, None);
/// let call = follower.line(br#"{"type":"invoke","process":0,"f":"write","value":1}"#, true)?;
/// assert!(matches!(call, Followed::Call(_)));
/// assert_eq!(follower.stream().len(), 1);
/// assert!(follower.line(br#"{"type":"ok","process":1,"f":"read","value":1}"#, true).is_err());
/// # Ok::<(), tribunal_formats::FormatError>(())
/// ```
#[derive(Debug)]
pub struct Follower<'s> {
    source: Source<'s>,
    initial: Option<Datum>,
    draft: Draft<'s>,
    scratch: Scratch,
    name: String,
    /// The history that a line has begun: its name, or why the line is invalid.
    next: Option<Result<String, FormatError>>,
    names: FxHashMap<String, u64>,
    /// The number of the next line, and its offset.
    number: u64,
    offset: u64,
    /// The line that was looked at last.
    taken: u64,
    /// How many keys the header was applied to.
    keys: usize,
    turns: Turns,
    /// Early lines are held back.
    waits: bool,
    whole: Whole,
    /// The transcript of the history that a line has begun.
    next_transcript: Option<Transcript>,
}

impl<'s> Follower<'s> {
    /// A follower without any lines yet. `name` appears in errors. `initial` is the initial value of every key. It and the
    /// options override headers.
    #[must_use]
    pub fn new(name: &'s str, options: &'s ReadOptions, initial: Option<Datum>) -> Self {
        let source = Source::new(name, Format::Native, options);
        let mut follower = Self {
            source,
            initial,
            draft: Draft::followed(source, ""),
            scratch: Scratch::default(),
            name: String::new(),
            next: None,
            names: FxHashMap::default(),
            number: 1,
            offset: 0,
            taken: 0,
            keys: 0,
            turns: Turns::off(),
            waits: false,
            whole: Whole::default(),
            next_transcript: None,
        };
        follower.settle();
        follower
    }

    /// Reads events in the order of their index if they have one, unless the options say otherwise. An early line has no effect
    /// yet. [`due`](Self::due) returns it when it is its turn.
    #[must_use]
    pub fn in_order(mut self) -> Self {
        self.waits = self.source.options.order.is_none();
        self.turns = self.turns();
        self
    }

    /// Whether lines wait for their turn.
    fn turns(&self) -> Turns {
        if self.waits { Turns::default() } else { Turns::off() }
    }

    /// Processes the next line, without its line feed. `whole` says that it had one.
    ///
    /// # Errors
    /// If the line is malformed or is not an event. Then the history must not be checked, and lines are [`passed`](Self::pass)
    /// until one begins a new history.
    pub fn line(&mut self, bytes: &[u8], whole: bool) -> Result<Followed, FormatError> {
        self.begin()?;
        if self.number == 1 {
            self.source.options.confirm(&self.source.options.mapping)?;
        }
        let (number, offset) = (self.number, self.offset);
        self.number += 1;
        self.offset += bytes.len() as u64 + 1;
        let held = || Held { bytes: bytes.into(), whole, number, offset };
        match self.turns.take(bytes, held) {
            Turn::Now => self.take(bytes, whole, (number, offset)),
            Turn::Later => Ok(Followed::Nothing),
            Turn::Over(index) => {
                self.transcribe(bytes, whole, number);
                Err(self.late(index, number))
            }
        }
    }

    /// Processes the line at the start of `bytes` if it is a plain event, which is much faster. Returns its
    /// length with the line feed. Any other line must be given to [`line`](Self::line).
    pub fn plain_line(&mut self, bytes: &[u8]) -> Option<(usize, Followed)> {
        if self.next.is_some() || self.whole.skims {
            return None;
        }
        let is_due = |index| self.turns.admits(index);
        let TakenEvent { bytes: length, op, is_call, index } =
            self.draft.follow_known_line(bytes, self.number, is_due, &mut self.scratch)?;
        self.turns.pass(index);
        self.transcribe(&bytes[..length - 1], true, self.number);
        self.taken = self.number;
        self.number += 1;
        self.offset += length as u64;

        if self.draft.builder().key_count() > self.keys {
            self.settle();
        }
        Some((length, if is_call { Followed::Call(op) } else { Followed::Answer(op) }))
    }

    /// The next held line whose turn has come. `all` means that no more input will come, so held lines are returned even before
    /// their turn. After an error, lines that do not begin a history are ignored.
    pub fn due(&mut self, all: bool, passing: bool) -> Option<Result<Followed, FormatError>> {
        if all {
            self.turns.release();
        }
        loop {
            let Held { bytes, whole, number, offset } = self.turns.next()?;
            if !passing || memchr::memmem::find(&bytes, b"\"history\"").is_some() {
                return Some(self.take(&bytes, whole, (number, offset)));
            }
        }
    }

    /// The error for a line that came after its turn.
    #[cold]
    fn late(&mut self, index: i64, number: u64) -> FormatError {
        self.taken = number;
        let what = format!("an event with the index {index}, which is late or comes twice");
        FormatError::new(self.source.name, number, 0, &what, "events about in the order of their index")
            .kind(ErrorKind::Content)
            .help("what was checked cannot be taken back: check puts a whole history in order")
            .or(as_they_come())
    }

    fn take(
        &mut self,
        bytes: &[u8],
        whole: bool,
        (number, offset): (u64, u64),
    ) -> Result<Followed, FormatError> {
        self.taken = number;
        self.transcribe(bytes, whole, number);

        let end = if whole { LineEnd::Newline } else { LineEnd::Input };
        let bytes = bytes.strip_suffix(b"\r").unwrap_or(bytes);
        let line = Line { bytes, number, offset, end };
        let row = match scan(&line, &self.source, &mut self.scratch) {
            Ok(Some(row)) => row,
            Ok(None) => return Ok(Followed::Nothing),
            Err(fault) if fault.torn && self.draft.set_aside(&line) => return Ok(Followed::Nothing),
            Err(fault) => return Err(*fault.error),
        };
        if row.has(Field::History) && !row.has(Field::F) {
            let next = name(&row).and_then(|name| match self.names.insert(name.clone(), row.line) {
                Some(earlier) => Err(duplicate(&row, earlier)),
                None => Ok(name),
            });
            self.next = Some(next);
            self.transcribe_for_next(bytes, whole, number);
            return Ok(Followed::History);
        }
        if self.whole.skims {
            return Ok(Followed::Nothing);
        }

        let is_operation = row.has(Field::F) && !row.has(Field::Type) && !self.source.options.is_mapped;
        if is_operation || row.has(Field::Log) {
            self.whole.met_operation = true;
            return Err(no_event(&row));
        }
        let header = row.has(Field::Tribunal);
        if !header && self.transcript().is_some() && self.needs_all_lines() {
            return Ok(Followed::Nothing);
        }
        self.draft.take_line(&row, &mut self.scratch);
        let taken = self.draft.last()?;
        if header || self.draft.builder().key_count() > self.keys {
            self.settle();
        }
        Ok(match taken {
            None => Followed::Nothing,
            Some((op, false)) => Followed::Call(op),
            Some((op, true)) => Followed::Answer(op),
        })
    }

    /// Continues with the history that the last line has begun.
    ///
    /// # Errors
    /// If it has no name, or the name of another history.
    pub fn begin(&mut self) -> Result<(), FormatError> {
        let Some(next) = self.next.take() else { return Ok(()) };
        let (name, error) = match next {
            Ok(name) => (name, None),
            Err(error) => (String::new(), Some(error)),
        };
        self.name = name;
        self.draft = Draft::followed(self.source, &self.name);
        self.turns = self.turns();
        // Each history must see the names of its fields on the general path.
        self.scratch = Scratch::default();
        self.keys = 0;
        self.begin_transcript();
        self.settle();
        error.map_or(Ok(()), Err)
    }

    /// Skips a line after an error, unless it begins the next history.
    ///
    /// # Errors
    /// As [`line`](Self::line).
    pub fn pass(&mut self, bytes: &[u8], whole: bool) -> Result<Followed, FormatError> {
        if memchr::memmem::find(bytes, b"\"history\"").is_some() {
            return self.line(bytes, whole);
        }
        self.taken = self.number;
        self.number += 1;
        self.offset += bytes.len() as u64 + 1;
        Ok(Followed::Nothing)
    }

    /// The history that is being read.
    pub fn stream(&mut self) -> &mut HistoryBuilder {
        self.draft.builder()
    }

    /// The name of the history that is being read: of the input, or `INPUT#NAME`.
    #[must_use]
    pub fn name(&self) -> String {
        if self.name.is_empty() {
            self.source.name.to_owned()
        } else {
            format!("{}#{}", self.source.name, self.name)
        }
    }

    /// The number of the line that was looked at last, 1-based.
    #[must_use]
    pub fn line_number(&self) -> u64 {
        self.taken
    }

    /// An error if the times of the events contradict the order in which they came. The verdict on them is then worthless.
    #[must_use]
    pub fn disorder(&self) -> Option<FormatError> {
        let line = self.draft.disorder()?;
        let expected = "events in the order of their time";
        let what = "an answer that is older than events in front of its call";
        let error = FormatError::new(self.source.name, line, 0, what, expected)
            .kind(ErrorKind::Content)
            .help("for logs of several clients use check, which puts them in order");
        Some(error.or(as_they_come()))
    }

    /// How much the times of the events put the order of their lines in question. `format` is the one that `check` finds for them.
    #[must_use]
    pub fn doubt_about_order(&self, format: Format) -> Option<Doubt> {
        self.draft.doubt_about_order(Source { format, ..self.source }.is_jepsen())
    }

    /// Whether events have times that are not yet checked against the whole history. A later line may still contradict the order.
    #[must_use]
    pub fn is_timed(&self) -> bool {
        self.draft.is_timed()
    }

    /// Notes for the reader of a verdict, such as a torn last line that was ignored.
    pub fn notes(&mut self) -> Vec<Notice> {
        self.draft.take_notes().0
    }

    /// Applies the header and the options to the builder.
    fn settle(&mut self) {
        let (header, builder) = self.draft.header_mut();
        if let Some(header) = header {
            header.apply(builder);
        }
        if let Some(spec) = &self.source.options.spec {
            builder.set_spec(spec);
        }
        if let Some(initial) = &self.initial {
            let value = builder.datum(initial);
            builder.set_initial_of_all(value);
        }
        self.keys = builder.key_count();
    }
}

fn as_they_come() -> Phrase {
    Setting::order("position") + " takes events as they come"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_told_apart() {
        let options = ReadOptions::new();
        let mut follower = Follower::new("a", &options, None);
        let mut read = |line: &str| follower.line(line.as_bytes(), true);
        assert_eq!(read(r#"{"tribunal":1,"initial":3}"#), Ok(Followed::Nothing));
        assert_eq!(read(""), Ok(Followed::Nothing));
        assert_eq!(read(r#"{"type":"invoke","process":"p","f":"read"}"#), Ok(Followed::Call(OpId(0))));
        assert_eq!(
            read(r#"{"type":"ok","process":"p","f":"read","value":3}"#),
            Ok(Followed::Answer(OpId(0)))
        );
        assert_eq!(read(r#"{"history":"b"}"#), Ok(Followed::History));
        assert_eq!((follower.name().as_str(), follower.stream().len()), ("a", 1));
        follower.begin().unwrap();
        let mut read = |line: &str| follower.line(line.as_bytes(), true);
        let error = read(r#"{"process":0,"f":"write","value":1,"start":1,"end":2}"#).unwrap_err();
        assert_eq!((error.line, error.remedies().len()), (6, 1));
        assert_eq!(follower.name(), "a#b");
        assert_eq!(follower.line(br#"{"history":"b"}"#, true), Ok(Followed::History));
        assert_eq!(follower.begin().unwrap_err().line, 7);
    }

    #[test]
    fn a_torn_last_line_is_set_aside() {
        let options = ReadOptions::new();
        let mut follower = Follower::new("a", &options, None);
        let call = br#"{"type":"invoke","process":"p","f":"read"}"#;
        follower.line(call, true).unwrap();
        assert_eq!(follower.line(&call[..20], false), Ok(Followed::Nothing));
        assert_eq!(follower.notes().len(), 1);
        assert!(follower.line(&call[..20], true).is_err());
    }
}
