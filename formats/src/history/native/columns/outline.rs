//! What a cluster needs to know about a table before it is read, and about how each part of it was read.
//!
//! An outline only decides where a row goes. What the row means is left to the reader of its part.

pub use crate::assumption::Inferences;

use super::super::line::typed;
use super::super::row::Field;
use super::Cell;
use crate::clock::{Typed, Unit};
use crate::format::ReadOptions;
use crate::json::Token;
use crate::names;
use tribunal_history::history::{Datum, Mixer};

/// What a row is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RowKind {
    /// A whole operation, or anything else that only the reader can tell.
    Operation,
    Invocation,
    Response,
    /// An annotation, or an event of the nemesis.
    Remark,
    /// A header, a recorder's fact about the whole history, or an event of a type that needs a mapping or
    /// inference.
    Special,
}

/// The time of an event.
#[derive(Clone, Copy, Debug)]
pub struct EventTime {
    /// Billionths of the written unit. All times of a column can be compared by this.
    pub rank: i128,
    /// What a history will probably make of it.
    pub ticks: i64,
}

/// The columns that outline a row.
#[derive(Debug)]
pub struct Outline {
    process: Option<usize>,
    function: Option<usize>,
    key: Option<usize>,
    lock: Option<usize>,
    kind: Option<usize>,
    index: Option<usize>,
    time: Option<usize>,
    id: Option<usize>,
    event: Option<usize>,
    header: Option<usize>,
    recorder_facts: [Option<usize>; 2],
    lacks_ends: bool,
    has_combined_clients: bool,
}

impl Outline {
    pub fn new(names: &[&str], options: &ReadOptions) -> Self {
        let mapping = &options.mapping;
        let find = |field: Field| {
            let has_field =
                |&at: &usize| mapping.member_of(names[at]) == Some(field) && !mapping.ignores(names[at]);
            // A mapped name comes before the standard one, and that before an alias.
            let precedence = |&at: &usize| {
                let is_mapped = mapping.paths(field).iter().any(|path| **path == *names[at]);
                (!is_mapped, names[at] != field.name())
            };
            (0..names.len()).filter(has_field).min_by_key(precedence)
        };
        Self {
            process: find(Field::Process),
            function: find(Field::F),
            key: find(Field::Key),
            lock: find(Field::Lock),
            kind: find(Field::Type),
            index: find(Field::Index),
            time: find(Field::Time),
            id: find(Field::Id),
            event: find(Field::Event),
            header: find(Field::Tribunal),
            recorder_facts: ["open_calls", "shared_client"]
                .map(|fact| names.iter().position(|&name| name == fact)),
            lacks_ends: find(Field::Type).or(find(Field::End)).is_none()
                && find(Field::Start).or(find(Field::Time)).is_some(),
            has_combined_clients: find(Field::Type).is_some()
                && mapping.places().any(|place| place.is_combined && place.member == Some(Field::Process)),
        }
    }

    /// Whether a mapping makes one row's meaning depend on other rows.
    pub fn joins_rows(options: &ReadOptions) -> bool {
        options.mapping.needs_all_records() || options.mapping.overlap
    }

    /// Whether a response can be routed only by a client that no single column names.
    pub fn has_combined_clients(&self) -> bool {
        self.has_combined_clients
    }

    /// The columns whose cells the other methods look at.
    pub fn columns(&self) -> Vec<usize> {
        let mut columns = vec![self.key, self.lock, self.kind, self.id, self.event, self.header];
        columns.extend(self.recorder_facts);
        if self.kind.is_some() || self.event.is_some() {
            columns.extend([self.process, self.function, self.index, self.time]);
        }
        columns.into_iter().flatten().collect()
    }

    pub fn key_column(&self) -> Option<usize> {
        self.key
    }

    /// Whether operations have a time, and no column for their end.
    pub fn lacks_ends(&self) -> bool {
        self.lacks_ends
    }

    pub fn kind(&self, cells: &[Cell<'_>]) -> RowKind {
        if token(self.header, cells) != Token::Absent {
            return RowKind::Special;
        }
        let kind = token(self.kind, cells);
        if kind == Token::Absent {
            let is_annotation = token(self.event, cells) == Token::Text("annotation")
                && token(self.function, cells) == Token::Absent;
            if is_annotation && self.recorder_facts.iter().any(|&fact| token(fact, cells) != Token::Absent) {
                return RowKind::Special;
            }
            return if is_annotation { RowKind::Remark } else { RowKind::Operation };
        }

        let Token::Text(word) = kind else { return RowKind::Special };
        match names::event_type(word) {
            // The column holds something else, such as the function.
            None if self.function.is_none() => RowKind::Operation,
            None => RowKind::Special,
            Some(_) if token(self.process, cells) == Token::Text("nemesis") => RowKind::Remark,
            Some(None) => RowKind::Invocation,
            Some(Some(_)) => RowKind::Response,
        }
    }

    /// The [`digest`] of the lock that a row names, or else of its key.
    pub fn object(&self, cells: &[Cell<'_>]) -> u64 {
        match token(self.lock, cells) {
            Token::Absent => digest_of_token(token(self.key, cells)),
            lock => digest_of_token(lock),
        }
    }

    /// The digest of an event's process.
    pub fn process(&self, cells: &[Cell<'_>]) -> u64 {
        digest_of_token(token(self.process, cells))
    }

    /// The digest of an operation's id.
    pub fn id(&self, cells: &[Cell<'_>]) -> Option<u64> {
        Some(token(self.id, cells)).filter(|id| *id != Token::Absent).map(digest_of_token)
    }

    pub fn index(&self, cells: &[Cell<'_>]) -> Option<i64> {
        if let Token::Int(index) = token(self.index, cells) { Some(index) } else { None }
    }

    /// `None` also for a time whose day depends on the other times.
    pub fn time(&self, cells: &[Cell<'_>]) -> Option<EventTime> {
        let time = typed(token(self.time, cells)).filter(|time| !matches!(time, Typed::Local(_)))?;
        let (whole, billionths) = time.rank();
        let rank = i128::from(whole) * 1_000_000_000 + i128::from(billionths);
        Some(EventTime { rank, ticks: Unit::of(time)?.0 })
    }
}

#[inline]
fn token<'c>(column: Option<usize>, cells: &[Cell<'c>]) -> Token<'c> {
    column.map_or(Token::Absent, |column| cells[column].token())
}

/// A number that identifies a value on every machine. Different integers have different digests.
pub fn digest(value: &Datum) -> u64 {
    match value {
        Datum::Int(int) => scrambled(int.cast_unsigned()),
        Datum::Text(text) => digest_of_bytes(text.as_bytes()),
        other => !digest_of_bytes(other.to_string().as_bytes()),
    }
}

pub fn digest_of_bytes(bytes: &[u8]) -> u64 {
    let mut mixer = Mixer::new();
    mixer.add_bytes(bytes);
    let sum = mixer.sum();
    scrambled(scrambled((sum >> 64) as u64) ^ sum as u64)
}

#[inline]
fn digest_of_token(token: Token<'_>) -> u64 {
    match token {
        Token::Text(text) => digest_of_bytes(text.as_bytes()),
        other => digest(&other.datum().unwrap_or(Datum::Null)),
    }
}

/// A permutation of the words, after which any remainder spreads them evenly.
fn scrambled(word: u64) -> u64 {
    const ODD: u64 = 0x9e37_79b9_7f4a_7c15;
    let word = (word ^ word >> 32).wrapping_mul(ODD);
    let word = (word ^ word >> 29).wrapping_mul(ODD);
    word ^ word >> 32
}
