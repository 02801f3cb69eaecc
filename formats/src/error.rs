//! An error whose cause and remedies are values, for which the released [`FormatError`] has no place.

pub(crate) use crate::format_error::{ErrorKind, FormatError, WriteError, found, shorten};

use crate::mapping::Hint;
use std::{fmt, io};
use tribunal_history::advice::{Audience, Message, Phrase, Remedy, say};
use tribunal_history::history::HistoryError;

/// Input that could not be read. Its public fields and its constructors are those of a [`FormatError`].
#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReadError {
    pub file: Box<str>,
    pub line: u64,
    pub column: u64,
    pub found: String,
    pub expected: Phrase,
    pub kind: ErrorKind,
    pub(crate) advice: Box<Advice>,
}

/// What may mend an error.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub(crate) struct Advice {
    pub(crate) remedies: Vec<Remedy>,
    pub(crate) hints: Vec<Hint>,
    pub(crate) cause: Option<Cause>,
}

/// The causes that later steps ask about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Cause {
    /// A record lacks this standard field or argument.
    Lacks(&'static str),
    UnknownFunction,
    /// The field for the type of an event has another word.
    UnknownType,
    /// An event has a field of a whole operation.
    WholeEvent,
    /// The records do not fit an entry of the mapping.
    Entry,
    /// An operation has the id of an earlier one.
    RepeatedId,
    /// The input is several runs, one after the other.
    SeveralRuns,
    /// The input ends inside a list or a record.
    Unfinished,
}

impl ReadError {
    pub fn new(file: &str, line: u64, column: u64, found: &str, expected: impl Into<Phrase>) -> Self {
        Self {
            file: file.into(),
            line,
            column,
            found: shorten(found),
            expected: expected.into(),
            kind: ErrorKind::Syntax,
            advice: Box::default(),
        }
    }

    pub(crate) fn history(file: &str, line: u64, error: HistoryError) -> Self {
        let lacks_end = matches!(error, HistoryError::NoEnd { .. });
        let error = Self::from(FormatError::history(file, line, error));
        if lacks_end { error.cause(Cause::Lacks("end")) } else { error }
    }

    /// Whether it is the error that a response gets if it has its own start, and no invocation.
    pub(crate) fn may_be_of_whole_response(&self) -> bool {
        let lacks_invocation = |error: &HistoryError| matches!(error, HistoryError::NoCall { .. });
        self.is(Cause::WholeEvent)
            || matches!(&self.kind, ErrorKind::History(error) if lacks_invocation(error))
    }

    pub fn io(file: &str, line: u64, error: &io::Error) -> Self {
        FormatError::io(file, line, error).into()
    }

    #[must_use]
    pub fn kind(self, kind: ErrorKind) -> Self {
        Self { kind, ..self }
    }

    /// Replaces its remedies by this one.
    pub(crate) fn help(self, action: impl Into<Phrase>) -> Self {
        self.remedied([Remedy::new(action)])
    }

    /// Adds a remedy that replaces the earlier ones.
    pub(crate) fn or(mut self, action: impl Into<Phrase>) -> Self {
        self.advice.remedies.push(Remedy::or(action));
        self
    }

    /// Replaces its remedies.
    #[must_use]
    pub fn remedied(mut self, remedies: impl IntoIterator<Item = Remedy>) -> Self {
        self.advice.remedies = Vec::from_iter(remedies);
        self
    }

    /// What it says after its position.
    pub fn message(&self) -> Message {
        let problem = match &self.kind {
            ErrorKind::History(error) if error.line() == self.line => error.message(),
            ErrorKind::History(error) => error.placed_message(),
            ErrorKind::Io(_) => Message::new(&self.found),
            _ => Message::new(say(format!("found {}, expected ", self.found)) + self.expected.clone()),
        };
        problem.with(self.remedies())
    }

    /// The same after its position.
    pub fn placed_message(&self) -> Message {
        let place = match (self.line, self.column) {
            (0, _) => String::new(),
            (line, 0) => format!(":{line}"),
            (line, column) => format!(":{line}:{column}"),
        };
        self.message().after(format!("{}{place}: ", self.file))
    }

    /// Its advice, and then the entries that it offers.
    pub fn remedies(&self) -> Vec<Remedy> {
        Hint::offer(&self.advice.remedies, &self.advice.hints)
    }

    pub(crate) fn without_advice(self) -> Self {
        Self { advice: Box::default(), ..self }
    }

    pub(crate) fn hints(mut self, hints: impl IntoIterator<Item = Hint>) -> Self {
        self.advice.hints.extend(hints);
        self
    }

    pub(crate) fn cause(mut self, cause: Cause) -> Self {
        self.advice.cause = Some(cause);
        self
    }

    pub(crate) fn has_hints(&self) -> bool {
        !self.advice.hints.is_empty()
    }

    pub(crate) fn is(&self, cause: Cause) -> bool {
        self.advice.cause == Some(cause)
    }

    /// Changes the kind to [call](ErrorKind::Call). The error of a malformed history keeps its kind, because the kind holds its
    /// message.
    pub(crate) fn of_call(self) -> Self {
        if matches!(self.kind, ErrorKind::History(_) | ErrorKind::Unexplained) {
            self
        } else {
            self.kind(ErrorKind::Call)
        }
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.placed_message())
    }
}

impl FormatError {
    /// What it says after its position.
    #[doc(hidden)]
    pub fn message(&self) -> String {
        ReadError::from(self.clone()).message().to_string()
    }
}

impl fmt::Display for FormatError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        ReadError::from(self.clone()).fmt(f)
    }
}

impl From<FormatError> for ReadError {
    fn from(FormatError { file, line, column, found, expected, help, kind }: FormatError) -> Self {
        let error = Self { file, line, column, found, expected: say(expected), kind, advice: Box::default() };
        error.remedied(help.map(Remedy::new))
    }
}

impl From<ReadError> for FormatError {
    fn from(error: ReadError) -> Self {
        let help = Remedy::inline(&error.remedies(), Audience::Program);
        let help = if help.is_empty() { None } else { Some(help) };

        let ReadError { file, line, column, found, expected, kind, .. } = error;
        Self { file, line, column, found, expected: expected.to_string(), help, kind }
    }
}
