//! Makes histories.

use super::{
    Answer, Asked, Condition, End, Entry, Event, History, Key, NEVER, Operation, Outcome, Query, Range,
    Request, Row, Span, Step, Told, Value, Watch, WatchRow,
};
use std::fmt;

/// Values of this many bytes and more are known by their hash.
const LONG: usize = 20;

/// Why an operation is invalid.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Malformed {
    /// It ends before it starts.
    Backwards,
    /// The answer belongs to another kind of request.
    WrongAnswer,
    /// The parts of the answer have more entries, or fewer, than the answer.
    Entries,
    /// There are more than 2³² of something.
    TooMany,
    /// A watch starts at a revision below 0.
    NegativeRevision,
}

impl fmt::Display for Malformed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Backwards => "it ends before it starts",
            Self::WrongAnswer => "its answer is one to another kind of request",
            Self::Entries => "its parts do not have the entries that it has",
            Self::TooMany => "the history has more than 2^32 entries",
            Self::NegativeRevision => "it starts at a negative revision",
        })
    }
}

impl std::error::Error for Malformed {}

/// Makes a [`History`].
///
/// # Examples
/// ```
/// use tribunal_versions::{Answer, Builder, Done, Operation, Outcome, Request, Step, Verdict, judge};
///
/// let mut builder = Builder::new();
/// let put = [Step::Put { key: builder.key("x"), value: builder.value("1"), lease: 0 }];
/// let request = Request::Txn { conditions: &[], then: &put, otherwise: &[] };
/// let outcome = Outcome::Answered(Some(2), Answer::Txn(false, &[Done::default()], &[]));
/// builder.push(&Operation { client: 1, call: 0, end: 5, request, outcome })?;
/// assert!(matches!(judge(&builder.finish(), &Default::default()), Verdict::Consistent(_)));
/// # Ok::<(), tribunal_versions::Malformed>(())
/// ```
#[derive(Default, Debug)]
pub struct Builder {
    history: History,
    /// A scratch buffer for the names of values.
    name: Vec<u8>,
}

fn span<T: Copy>(column: &mut Vec<T>, part: &[T]) -> Result<Span, Malformed> {
    let from = u32::try_from(column.len()).map_err(|_| Malformed::TooMany)?;
    column.extend_from_slice(part);
    Ok(Span { from, to: u32::try_from(column.len()).map_err(|_| Malformed::TooMany)? })
}

impl Builder {
    /// An empty builder.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// A key for use in the operations and watches of this builder.
    pub fn key(&mut self, text: impl AsRef<[u8]>) -> Key {
        Key(self.history.keys.number(text.as_ref()))
    }

    /// All keys that begin with a prefix.
    pub fn prefix(&mut self, prefix: impl AsRef<[u8]>) -> Range {
        let mut end = prefix.as_ref().to_vec();
        // To get the next text without this prefix, increment the last byte that can be incremented.
        while end.last() == Some(&u8::MAX) {
            end.pop();
        }
        let start = self.key(prefix.as_ref());
        match end.last_mut() {
            Some(last) => *last += 1,
            None => return Range { start, end: End::Open },
        }
        Range { start, end: End::Before(self.key(end)) }
    }

    /// A value. Long ones are known by their hash alone (FNV-1a, 32 bits).
    pub fn value(&mut self, text: impl AsRef<[u8]>) -> Value {
        let text = text.as_ref();
        if text.len() >= LONG {
            let hash = text
                .iter()
                .fold(0x811c_9dc5, |hash: u32, &byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
            return self.hash(hash);
        }
        self.name.clear();
        self.name.push(0);
        self.name.extend_from_slice(text);
        Value(self.history.values.number(&self.name))
    }

    /// A long value, by its hash.
    pub fn hash(&mut self, hash: u32) -> Value {
        self.name.clear();
        self.name.push(1);
        self.name.extend_from_slice(&hash.to_le_bytes());
        Value(self.history.values.number(&self.name))
    }

    /// Adds an operation and returns its number.
    ///
    /// # Errors
    /// If it is malformed.
    pub fn push(&mut self, operation: &Operation<'_>) -> Result<usize, Malformed> {
        if operation.end < operation.call {
            return Err(Malformed::Backwards);
        }
        let (revision, told) = self.told(operation)?;
        let history = &mut self.history;
        let asked = match operation.request {
            Request::Range(query, revision) => Asked::Range(query, revision),
            Request::Txn { conditions, then, otherwise } => Asked::Txn(
                span(&mut history.conditions, conditions)?,
                span(&mut history.steps, then)?,
                span(&mut history.steps, otherwise)?,
            ),
            Request::Grant(lease) => Asked::Grant(lease),
            Request::Revoke(lease) => Asked::Revoke(lease),
            Request::Compact(revision) => Asked::Compact(revision),
            Request::Defragment => Asked::Defragment,
        };
        let Operation { client, call, .. } = *operation;
        // An operation that may take effect at any time never ends.
        let end = if operation.outcome == Outcome::Unknown { NEVER } else { operation.end };
        history.rows.push(Row { client, call, end, revision: revision.unwrap_or(0), asked, told });
        Ok(history.rows.len() - 1)
    }

    fn told(&mut self, operation: &Operation<'_>) -> Result<(Option<i64>, Told), Malformed> {
        let history = &mut self.history;
        let (revision, answer) = match operation.outcome {
            Outcome::Unknown => return Ok((None, Told::Unknown)),
            Outcome::Stored(revision) => return Ok((revision, Told::Stored)),
            Outcome::Answered(revision, answer) => (revision, answer),
        };
        let told = match (operation.request, answer) {
            (Request::Range(..), Answer::Range(entries, count)) => {
                Told::Range(span(&mut history.entries, entries)?, count)
            }
            (Request::Txn { .. }, Answer::Txn(failed, results, entries)) => {
                if results.iter().map(|result| result.listed as usize).sum::<usize>() != entries.len() {
                    return Err(Malformed::Entries);
                }
                Told::Txn(failed, span(&mut history.results, results)?, span(&mut history.entries, entries)?)
            }
            (Request::Range(..) | Request::Txn { .. }, Answer::Done) => return Err(Malformed::WrongAnswer),
            (_, Answer::Done) => Told::Done,
            (Request::Range(..) | Request::Compact(_), Answer::Compacted) => Told::Compacted,
            (Request::Range(..) | Request::Compact(_), Answer::Future) => Told::Future,
            _ => return Err(Malformed::WrongAnswer),
        };
        Ok((revision, told))
    }

    /// Adds a watch and returns its number.
    ///
    /// # Errors
    /// If it starts at a negative revision, or its responses have more events, or fewer, than it has.
    pub fn watch(&mut self, watch: &Watch<'_>) -> Result<usize, Malformed> {
        if watch.from < 0 {
            return Err(Malformed::NegativeRevision);
        }
        if watch.responses.iter().map(|response| response.events as usize).sum::<usize>()
            != watch.events.len()
        {
            return Err(Malformed::Entries);
        }
        let history = &mut self.history;
        let responses = span(&mut history.responses, watch.responses)?;
        let events = span(&mut history.events, watch.events)?;
        let Watch { client, range, from, .. } = *watch;
        history.watches.push(WatchRow { client, range, from, responses, events });
        Ok(history.watches.len() - 1)
    }

    /// Returns the history. Keys are renumbered in sorted order, so the keys of the builder are no longer valid.
    #[must_use]
    pub fn finish(self) -> History {
        let mut history = self.history;
        let ranks = history.keys.sort();
        let new = |key: &mut Key| key.0 = ranks[key.0 as usize];
        for row in &mut history.rows {
            if let Asked::Range(query, _) = &mut row.asked {
                in_range(&mut query.range, &new);
            }
        }
        for condition in &mut history.conditions {
            match condition {
                Condition::Modified(key, _) | Condition::Version(key, _) => new(key),
            }
        }
        for step in &mut history.steps {
            match step {
                Step::Range(Query { range, .. }) => in_range(range, &new),
                Step::Put { key, .. } | Step::Delete(key) => new(key),
            }
        }
        for Entry { key, .. } in &mut history.entries {
            new(key);
        }
        for watch in &mut history.watches {
            in_range(&mut watch.range, &new);
        }
        for Event { key, previous, .. } in &mut history.events {
            new(key);
            if let Some(entry) = previous {
                new(&mut entry.key);
            }
        }
        history
    }
}

fn in_range(range: &mut Range, new: &impl Fn(&mut Key)) {
    new(&mut range.start);
    if let End::Before(end) = &mut range.end {
        new(end);
    }
}

/// The text or the hash that a value's name encodes.
pub(super) fn decode(name: &[u8]) -> Result<&[u8], u32> {
    match name {
        [0, text @ ..] => Ok(text),
        [_, hash @ ..] => Err(hash.try_into().map_or(0, u32::from_le_bytes)),
        [] => Ok(&[]),
    }
}
