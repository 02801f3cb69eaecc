//! An error while it is inside the reader. Its cause and its hints are values, for which the released [`FormatError`] has no place.

pub(crate) use crate::format_error::{ErrorKind, FormatError, WriteError, found, shorten};

use crate::mapping::Hint;
use std::io;
use tribunal_history::history::HistoryError;

/// Its other fields and its constructors are those of a [`FormatError`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ReadError {
    pub(crate) file: Box<str>,
    pub(crate) line: u64,
    pub(crate) column: u64,
    pub(crate) found: String,
    pub(crate) expected: String,
    pub(crate) kind: ErrorKind,
    pub(crate) advice: Box<Advice>,
}

/// What may mend an error.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub(crate) struct Advice {
    pub(crate) text: String,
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
    pub(crate) fn new(file: &str, line: u64, column: u64, found: &str, expected: impl Into<String>) -> Self {
        FormatError::new(file, line, column, found, expected).into()
    }

    pub(crate) fn history(file: &str, line: u64, error: HistoryError) -> Self {
        let lacks_end = matches!(error, HistoryError::NoEnd { .. });
        let error = Self::from(FormatError::history(file, line, error));
        if lacks_end { error.cause(Cause::Lacks("end")) } else { error }
    }

    pub(crate) fn io(file: &str, line: u64, error: &io::Error) -> Self {
        FormatError::io(file, line, error).into()
    }

    pub(crate) fn kind(self, kind: ErrorKind) -> Self {
        Self { kind, ..self }
    }

    pub(crate) fn help(mut self, help: impl Into<String>) -> Self {
        self.advice.text = help.into();
        self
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

impl From<FormatError> for ReadError {
    fn from(FormatError { file, line, column, found, expected, help, kind }: FormatError) -> Self {
        let advice = Box::new(Advice { text: help.unwrap_or_default(), ..Advice::default() });
        Self { file, line, column, found, expected, kind, advice }
    }
}

impl From<ReadError> for FormatError {
    fn from(ReadError { file, line, column, found, expected, kind, advice }: ReadError) -> Self {
        let help = Some(Hint::offer(&advice.text, &advice.hints)).filter(|help| !help.is_empty());
        Self { file, line, column, found, expected, help, kind }
    }
}
