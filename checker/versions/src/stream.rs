//! Streams with a tail (S2 and similar systems). Clients append, read, and ask for the tail. An append may require a tail or a
//! fencing token.
//!
//! A stream is a sequence of records, and the tail is their number. An append adds all its records or none. It can require a
//! certain tail or a certain token, and has no effect if that condition fails. It can also set a new token for later appends.
//!
//! Each answer has the tail after the operation, which gives its place in the order. It remains to find out which appends of
//! unknown outcome fill the unclaimed places. [`judge`] tries them one after the other, starting with the one that began last,
//! and compares them with later reads.
//!
//! Records are known by their hashes. A read may report the records that it received, or the digest of the whole stream up to the
//! tail. The digest is the hashes of all records, folded by [`fold`].
//!
//! # Examples
//! ```
//! use tribunal_versions::stream::{Action, Append, Builder, Operation, StreamOutcome, StreamDecision, judge};
//!
//! let mut builder = Builder::new();
//! let append = Action::Append(Append { records: &[7], ..Append::default() });
//! builder.push(&Operation { client: 1, call: 0, end: 2, action: append, outcome: StreamOutcome::Done(1) });
//! builder.push(&Operation { client: 2, call: 5, end: 6, action: Action::Tail, outcome: StreamOutcome::Done(0) });
//! let stream = builder.finish();
//! let StreamDecision::Violated(violation) = judge(&stream, &Default::default()) else { panic!("the tail went back") };
//! assert_eq!(
//!     violation.sentence(&stream),
//!     "P2's check of the tail answered tail 0, but P1's append of 1 record answered tail 1 before that began"
//! );
//! ```

mod fault;
mod judge;
mod plain;
mod replay;

pub use fault::{Fault, Violation};
pub use judge::{StreamDecision, judge};
pub use plain::{consistent, refute, verify};
pub use replay::has_no_order;

#[cfg(test)]
mod tests;

use crate::history::Texts;

/// A place in a stream, from 0 on; the tail is the place after the last record.
pub type Place = i64;

/// A fencing token, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Token(u32);

/// Records to add, and the conditions for adding them.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Append<'a> {
    /// The hashes of the records.
    pub records: &'a [u64],
    /// The tail must be here.
    pub expects: Option<Place>,
    /// The stream's token must be this one.
    pub fence: Option<Token>,
    /// From then on this is the token.
    pub sets: Option<Token>,
}

/// The request of a client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action<'a> {
    /// Adds records.
    Append(Append<'a>),
    /// Reads from a place on, and received these records. It saw the whole stream if its outcome has the tail.
    Read(Place, &'a [u64]),
    /// Reads everything; this is its digest.
    Digest(u64),
    /// Asks where the tail is.
    Tail,
}

/// The outcome of an operation, as far as it is known.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StreamOutcome {
    /// It was answered with the tail after it.
    Done(Place),
    /// It was answered, but without the tail.
    Answered,
    /// It had no effect.
    Failed,
    /// It took effect once, at any time after its start, or never.
    Unknown,
}

/// One operation of a client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Operation<'a> {
    /// The client that sent the request.
    pub client: i64,
    /// When the request was sent.
    pub call: i64,
    /// When it was answered.
    pub end: i64,
    /// The request.
    pub action: Action<'a>,
    /// The outcome.
    pub outcome: StreamOutcome,
}

#[derive(Clone, Copy, Debug)]
enum Kind {
    Append { expects: Option<Place>, fence: Option<Token>, sets: Option<Token> },
    Read(Place),
    Digest(u64),
    Tail,
}

#[derive(Clone, Copy, Debug)]
struct Row {
    client: i64,
    call: i64,
    end: i64,
    kind: Kind,
    outcome: StreamOutcome,
    /// Where its records end.
    records: usize,
}

/// What the clients of one stream did and saw. Operations are numbered as they were pushed.
#[derive(Clone, Default, Debug)]
pub struct Stream {
    rows: Vec<Row>,
    records: Vec<u64>,
    tokens: Texts,
}

impl Stream {
    /// The same stream, in which these operations had no effect.
    #[must_use]
    pub fn with_failed(&self, numbers: impl Iterator<Item = usize>) -> Self {
        let mut stream = self.clone();
        numbers.for_each(|number| stream.rows[number].outcome = StreamOutcome::Failed);
        stream
    }

    /// The number of operations.
    #[must_use]
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Whether the stream has no operations.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// An operation.
    ///
    /// # Panics
    /// If the number is out of range.
    #[must_use]
    pub fn operation(&self, number: usize) -> Operation<'_> {
        let Row { client, call, end, kind, outcome, records } = self.rows[number];
        let from = number.checked_sub(1).map_or(0, |before| self.rows[before].records);
        let records = &self.records[from..records];
        let action = match kind {
            Kind::Append { expects, fence, sets } => Action::Append(Append { records, expects, fence, sets }),
            Kind::Read(from) => Action::Read(from, records),
            Kind::Digest(digest) => Action::Digest(digest),
            Kind::Tail => Action::Tail,
        };
        Operation { client, call, end, action, outcome }
    }

    /// A token's text.
    #[must_use]
    pub fn token(&self, token: Token) -> String {
        crate::describe::text(self.tokens.get(token.0))
    }
}

/// Makes a [`Stream`].
#[derive(Default, Debug)]
pub struct Builder {
    stream: Stream,
}

impl Builder {
    /// An empty builder.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// The number of the client with this name.
    pub fn client(&mut self, name: &str) -> i64 {
        self.stream.tokens.client(name)
    }

    /// The fencing token of that text.
    pub fn token(&mut self, text: impl AsRef<[u8]>) -> Token {
        Token(self.stream.tokens.number(text.as_ref()))
    }

    /// Adds an operation and returns its number. An append of no records counts as a query of the tail. An append whose answer
    /// lacks the tail has an unknown outcome.
    pub fn push(&mut self, operation: &Operation<'_>) -> usize {
        let Operation { client, call, end, action, outcome } = *operation;
        let (action, outcome) = match (action, outcome) {
            (Action::Append(Append { records: [], .. }), StreamOutcome::Unknown) => {
                (Action::Tail, StreamOutcome::Failed)
            }
            (Action::Append(Append { records: [], .. }), _) => (Action::Tail, outcome),
            (Action::Append(_), StreamOutcome::Answered) => (action, StreamOutcome::Unknown),
            _ => (action, outcome),
        };
        let (kind, records): (_, &[u64]) = match action {
            Action::Append(Append { records, expects, fence, sets }) => {
                (Kind::Append { expects, fence, sets }, records)
            }
            Action::Read(from, records) => (Kind::Read(from), records),
            Action::Digest(digest) => (Kind::Digest(digest), &[]),
            Action::Tail => (Kind::Tail, &[]),
        };
        let stream = &mut self.stream;
        stream.records.extend_from_slice(records);
        stream.rows.push(Row { client, call, end, kind, outcome, records: stream.records.len() });
        stream.rows.len() - 1
    }

    /// The stream.
    #[must_use]
    pub fn finish(self) -> Stream {
        self.stream
    }
}

/// The digest of a stream with one more record. It is the record's hash, hashed with the digest so far as the seed. The digest of
/// the empty stream is 0.
///
/// The hash is XXH3 (64 bits, Collet 2019) of the eight bytes, least significant first.
#[must_use]
pub fn fold(digest: u64, record: u64) -> u64 {
    /// The xor of two words of the secret that defines the hash.
    const SECRET: u64 = 0x1cad_21f7_2c81_017c ^ 0xdb97_9083_e96d_d4de;
    const PRIME: u64 = 0x9fb2_1c65_1e98_df25;
    let low = digest & 0xffff_ffff;
    let seed = digest ^ low.swap_bytes();
    let mixed = record.rotate_left(32) ^ SECRET.wrapping_sub(seed);
    let mixed = (mixed ^ mixed.rotate_left(49) ^ mixed.rotate_left(24)).wrapping_mul(PRIME);
    let mixed = (mixed ^ ((mixed >> 35) + 8)).wrapping_mul(PRIME);
    mixed ^ (mixed >> 28)
}
