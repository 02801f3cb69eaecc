//! What went wrong, and where. Every read error names the file, line and column, what was found, what was expected, and how to
//! fix it.

pub(crate) use crate::quote::{found, shorten};

use crate::mapping::Hint;
use crate::quote::one_line;
use std::{fmt, io};
use thiserror::Error;
use tribunal_history::advice::{Message, Phrase, Remedy, say};
use tribunal_history::history::HistoryError;

/// Input that could not be read. It displays as its position, its cause and its remedies.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FormatError {
    /// The file, as it was named.
    pub file: Box<str>,
    /// The 1-based line; 0 where the error concerns the whole input.
    pub line: u64,
    /// The 1-based column in bytes; 0 where the error concerns the whole line.
    pub column: u64,
    /// The text that was found, shortened.
    pub found: String,
    /// What was expected.
    pub expected: Phrase,
    /// What kind of error it is.
    pub kind: ErrorKind,
    pub(crate) advice: Box<Advice>,
}

/// The kinds of [`FormatError`].
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The operating system, or a decompressor, could not deliver the bytes.
    Io(io::ErrorKind),
    /// Not the format's syntax.
    Syntax,
    /// Well-formed, but not a history: an unknown function, a missing field, a value of the wrong type.
    Content,
    /// Not UTF-8.
    Encoding,
    /// Larger or deeper than any real history.
    Limit,
    /// Two histories of one input have the same name.
    DuplicateName,
    /// The operations do not make a history.
    History(Box<HistoryError>),
    /// No format fits the input.
    UnknownFormat,
    /// A call does not fit the data type that the whole history was found to be of.
    Call,
    /// A field that could change a verdict has no known meaning. A [mapping](crate::Mapping) can give it one.
    Unexplained,
    /// The mapping is wrong. The position is in its file.
    Mapping,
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

#[doc(hidden)]
impl FormatError {
    /// An error of syntax: `found` is shortened.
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

    /// An error from the history builder. `line` is the line of the operation.
    pub(crate) fn history(file: &str, line: u64, error: HistoryError) -> Self {
        let lacks_end = matches!(error, HistoryError::NoEnd { .. });
        let error = Self::new(file, line, 0, "", "").kind(ErrorKind::History(Box::new(error)));
        if lacks_end { error.cause(Cause::Lacks("end")) } else { error }
    }

    /// Whether it is the error that a response gets if it has its own start, and no invocation.
    pub(crate) fn may_be_of_whole_response(&self) -> bool {
        let lacks_invocation = |error: &HistoryError| matches!(error, HistoryError::NoCall { .. });
        self.is(Cause::WholeEvent)
            || matches!(&self.kind, ErrorKind::History(error) if lacks_invocation(error))
    }

    /// An error from the operating system or a decompressor.
    pub fn io(file: &str, line: u64, error: &io::Error) -> Self {
        let kind = ErrorKind::Io(error.kind());
        let found = one_line(&error.to_string(), usize::MAX);
        Self { found, ..Self::new(file, line, 0, "", "readable bytes").kind(kind) }
    }

    /// The same error on a line of a file.
    pub(crate) fn at(self, file: &str, line: u64) -> Self {
        Self { file: file.into(), line, ..self }
    }

    /// The same error with another kind.
    #[must_use]
    pub fn kind(self, kind: ErrorKind) -> Self {
        Self { kind, ..self }
    }

    /// Replaces its remedies by this one.
    #[must_use]
    pub fn help(self, action: impl Into<Phrase>) -> Self {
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

impl fmt::Display for FormatError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.placed_message())
    }
}

impl std::error::Error for FormatError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match &self.kind {
            ErrorKind::History(error) => Some(&**error),
            _ => None,
        }
    }
}

/// A history that could not be written.
#[derive(Debug, Error)]
pub enum WriteError {
    /// The operating system refused the bytes.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The format cannot express something in the history.
    #[error("{format} cannot hold this history: {why}{}", if *.format == "jsonl" { "" } else { "; write jsonl instead" })]
    Inexpressible {
        /// The format's name.
        format: &'static str,
        /// What it cannot express.
        why: String,
    },
    /// The history is of a versioned store, or of a log.
    #[error("a history of a versioned store or a log is only read, never written")]
    Versions,
    /// This format can only be read.
    #[error("{0} is only read, never written; write jsonl instead")]
    ReadOnly(&'static str),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_name_the_place_and_the_mending() {
        let error = FormatError::new("a.jsonl", 3, 7, "`x`", "a value").help("quote it");
        assert_eq!(error.to_string(), "a.jsonl:3:7: found `x`, expected a value; quote it");
    }
}
