//! The violations of a stream, as data and in words.

use super::{Action, Operation, Place, Stream, StreamOutcome, Token};

/// The kind of violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fault {
    /// An answer has a tail that the records of its own request contradict.
    Tail,
    /// Two appends claim the same place.
    Overlap,
    /// Somebody saw the tail inside an append, which adds all its records or none.
    Inside,
    /// An operation ended before another one began, but is ordered after it.
    RealTime,
    /// An append succeeded, although the tail was not where it expected.
    Expected {
        /// The actual tail.
        tail: Place,
    },
    /// An append succeeded, although the token was not the one that it expected.
    Fence {
        /// The stream's token then.
        held: Option<Token>,
    },
    /// A read received a different record from the one that was appended.
    Record,
    /// A read's digest is not that of the records.
    Digest,
    /// No operation can have appended the records between these places.
    Nobody {
        /// The end.
        until: Place,
    },
}

/// A violation, with its kind and its location.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The kind of violation.
    pub fault: Fault,
    /// The place at which it shows.
    pub place: Place,
    /// The operations that contradict each other, starting with the one that fits nowhere.
    pub operations: Vec<usize>,
}

impl Violation {
    pub(super) fn new(fault: Fault, place: Place, operations: impl IntoIterator<Item = u32>) -> Self {
        Self { fault, place, operations: operations.into_iter().map(|op| op as usize).collect() }
    }

    /// One sentence, without its full stop, that names the operations, the place and the token.
    #[must_use]
    pub fn sentence(&self, stream: &Stream) -> String {
        let one = |place: usize| {
            let operation = self.operations.get(place).map(|&op| stream.operation(op));
            operation.map_or_else(|| "a client".into(), |operation| name(stream, &operation))
        };
        let answered = |place: usize| match self.operations.get(place).map(|&op| stream.operation(op).outcome)
        {
            Some(StreamOutcome::Done(tail)) => format!(" answered tail {tail}"),
            _ => " was answered".into(),
        };
        let token = |token: Option<Token>| token.map_or_else(|| "none".into(), |token| stream.token(token));
        let place = self.place;
        match self.fault {
            Fault::Tail => match self.operations.first().map(|&op| stream.operation(op).action) {
                Some(Action::Read(_, records)) => {
                    format!("{} got {}, but{}", one(0), count(records.len()), answered(0))
                }
                _ => format!("{}{}, which its own records contradict", one(0), answered(0)),
            },
            Fault::Overlap => format!("{} and {} both got place {place}", one(0), one(1)),
            Fault::Inside => {
                format!(
                    "{}{}, in the middle of {}, which adds all its records or none",
                    one(1),
                    answered(1),
                    one(0)
                )
            }
            Fault::RealTime => {
                format!("{}{}, but {}{} before that began", one(0), answered(0), one(1), answered(1))
            }
            Fault::Expected { tail } => {
                format!("{} expected tail {place} and succeeded, but the tail was {tail}", one(0))
            }
            Fault::Fence { held } => {
                let asked = match self.operations.first().map(|&op| stream.operation(op).action) {
                    Some(Action::Append(append)) => append.fence,
                    _ => None,
                };
                let but = match self.operations.get(1).map(|&op| stream.operation(op).client) {
                    Some(client) => {
                        format!("{} had set the token to {}", stream.tokens.client_name(client), token(held))
                    }
                    None => format!("the token of the stream was {}", token(held)),
                };
                format!("{} succeeded with the fencing token {}, but {but}", one(0), token(asked))
            }
            Fault::Record => {
                let other = self.operations.get(1).map(|&op| stream.operation(op).action);
                let did = if matches!(other, Some(Action::Read(..))) { "got" } else { "put" };
                format!("{} got another record at place {place} than {} {did} there", one(0), one(1))
            }
            Fault::Digest => {
                format!("{} up to {place} has other records than were appended, by its digest", one(0))
            }
            Fault::Nobody { until } => {
                let records = if until - place > 1 {
                    format!("records {place} to {}", until - 1)
                } else {
                    format!("record {place}")
                };
                format!("nobody can have appended {records}, which {} knows of", one(0))
            }
        }
    }
}

fn name(stream: &Stream, operation: &Operation<'_>) -> String {
    let what = match operation.action {
        Action::Append(append) => format!("append of {}", count(append.records.len())),
        Action::Read(0, _) | Action::Digest(_) => "read".into(),
        Action::Read(from, _) => format!("read from place {from}"),
        Action::Tail => "check of the tail".into(),
    };
    format!("{}'s {what}", stream.tokens.client_name(operation.client))
}

fn count(records: usize) -> String {
    if records == 1 { "1 record".into() } else { format!("{records} records") }
}
