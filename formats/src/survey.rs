//! Where a reading leaves what it has found out about fields and functions, for [`inspect`](crate::inspect).

use crate::error::{Cause, ErrorKind, FormatError};
use crate::json::Token;
use crate::mapping::{Mapping, Test};
use crate::names::Member;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use tribunal_history::history::{Datum, History};

/// A name in a recording, and what it means.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Term {
    /// The name as it was recorded; for a field inside another, its path.
    pub name: String,
    /// Its standard name, or a few words about it.
    pub meaning: String,
    /// How many records have it.
    pub records: u64,
    /// The line of the first of them.
    pub line: u64,
    /// Its value there, for a field; that record, for a function.
    pub example: String,
    /// All values of a field, if they are a few words, codes or flags.
    pub words: Vec<Datum>,
    /// Its meaning follows from its values, or has an alternative.
    pub is_assumed: bool,
    pub(crate) status: Status,
}

/// What a reading does with a field or a function.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Status {
    /// It has this standard name in all records.
    Standard(String),
    Ignored,
    /// The field holds an error.
    Error,
    /// Nothing gives it a meaning.
    Unexplained,
    /// Rules, its parts or the data type give it a meaning, or it has several.
    Other,
}

/// Whether a value could be one of the [words](Term::words) of a field.
pub(crate) fn may_be_word(value: &Datum) -> bool {
    match value {
        Datum::Null | Datum::Bool(_) | Datum::Int(-1..=1 | 100..=599) => true,
        Datum::Text(text) => text_may_be_word(text),
        _ => false,
    }
}

/// Like [`may_be_word`], but does not copy a plain string.
pub(crate) fn token_may_be_word(token: Token<'_>) -> bool {
    match token {
        Token::Text(text) => text_may_be_word(text),
        _ => token.datum().is_ok_and(|value| may_be_word(&value)),
    }
}

fn text_may_be_word(text: &str) -> bool {
    // A longer string is a message.
    const LONGEST: usize = 60;

    text.len() <= LONGEST && !text.contains(|c: char| c.is_ascii_digit())
}

/// Records that have the same fields and words, and are read alike.
#[derive(Clone, Debug)]
pub struct Shape {
    /// How many there are.
    pub records: u64,
    /// The line of the first.
    pub line: u64,
    /// Its paths and values, without the clients, times and remarks that all records have.
    pub example: Vec<(String, Datum)>,
    /// What has become of it.
    pub read_as: ReadAs,
    /// The paths of those values that have no meaning.
    pub unused: Vec<String>,
    /// Neither standard words nor the user's mapping say that it means this.
    pub is_assumed: bool,
}

/// What has become of a record.
#[derive(Clone, Debug)]
pub enum ReadAs {
    /// The first operation of this history.
    Operation(History),
    /// The invocation of this function.
    Invocation(String),
    /// A crash, an annotation or the like.
    NoOperation,
    /// A statement, an attempt, or an operation on another data type.
    Elsewhere,
    /// The mapping drops it.
    Dropped,
    /// What is wrong with it.
    Refused(String),
}

impl From<FormatError> for ReadAs {
    fn from(error: FormatError) -> Self {
        Self::Refused(match error.kind {
            ErrorKind::History(_) if error.is(Cause::Lacks(Member::End.name())) => {
                "expected an end, or the outcome info".into()
            }
            ErrorKind::History(error) => error.problem().to_string(),
            ErrorKind::Content if error.is(Cause::Lacks(Member::F.name())) => "expected a function".into(),
            ErrorKind::Content => format!("expected {}", error.expected),
            ErrorKind::Unexplained => error.found,
            _ => error.without_advice().message().to_string(),
        })
    }
}

/// What a reading found out about one history.
#[derive(Clone, Debug)]
pub(crate) struct Found {
    pub(crate) mapping: Mapping,
    pub(crate) fields: Vec<Term>,
    pub(crate) functions: Vec<Term>,
    pub(crate) shapes: Vec<Shape>,
    /// The standard fields that its operations need, and lack.
    pub(crate) missing: Vec<Member>,
    /// The path and a test of each kind of error or status that no rule explains.
    pub(crate) errors: Vec<(String, Test)>,
}

/// Collects what a reading finds out, by the names of the histories.
#[derive(Default, Debug)]
pub(crate) struct Survey {
    /// All histories are read as records, and only the names of fields and functions are inferred. The histories stay empty.
    pub(crate) is_of_names: bool,
    found: Mutex<BTreeMap<String, Found>>,
}

impl Survey {
    pub(crate) fn of_names() -> Self {
        Self { is_of_names: true, ..Self::default() }
    }

    pub(crate) fn add(&self, history: String, found: Found) {
        self.found.lock().unwrap_or_else(PoisonError::into_inner).insert(history, found);
    }

    pub(crate) fn take(&self, history: &str) -> Option<Found> {
        self.found.lock().unwrap_or_else(PoisonError::into_inner).remove(history)
    }
}

impl Term {
    /// Its standard name, if that is the same in all records.
    pub fn standard_name(&self) -> Option<&str> {
        if let Status::Standard(name) = &self.status { Some(name) } else { None }
    }

    pub(crate) fn is(&self, member: Member) -> bool {
        self.standard_name() == Some(member.name())
    }

    pub(crate) fn is_unexplained(&self) -> bool {
        self.status == Status::Unexplained
    }

    pub(crate) fn new(name: &str, line: u64, example: String) -> Self {
        Self {
            name: name.into(),
            meaning: String::new(),
            records: 0,
            line,
            example,
            words: Vec::new(),
            is_assumed: false,
            status: Status::Other,
        }
    }
}
