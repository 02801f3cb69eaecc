//! Reasons why the result of one operation is impossible, whatever the order of the others. Each is true of the whole history.
//!
//! "Before" is the order that the model forces on two operations by themselves: program order, and real time if it counts.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, OpId};

/// An operation, and why its result is impossible.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Reason {
    pub operation: OpId,
    #[serde(flatten)]
    pub because: Because,
}

/// The reasons. "It" is the operation, and `step` one of its steps.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "because", rename_all = "kebab-case")]
pub enum Because {
    /// It found a value that nobody wrote or put in.
    Unwritten { step: usize },
    /// Every operation that supplies the value comes after it. `source` is one of them.
    Early { step: usize, source: OpId },
    /// It and the `others` took or replaced a value that was there only `times` times, through the `sources` or from the start.
    TakenTooOften { others: Vec<OpId>, sources: Vec<OpId>, times: usize },
    /// Every write of the value was replaced before it. `write` came after `source`, and before it or before the read `seen_by`.
    Replaced { step: usize, source: Option<OpId>, write: OpId, seen_by: Option<OpId> },
    /// `write` took effect after `source`, which supplies its value, and before it. `old` is `source` or a read of it, and `new` and
    /// `seen` are `write` or reads of it. `old` came before `new`, or both are `write`, and `seen` came before it.
    ///
    /// Each other possible source came before `new` too. A read that is both `new` and `seen` may have several sources.
    Reverted { step: usize, source: OpId, write: OpId, old: OpId, new: OpId, seen: OpId },
    /// A read of a transaction contradicts its `earlier` step on that key.
    Torn { earlier: usize, step: usize },
    /// It and the `other` conditional write both won with a version that was current only once. `source` shows that version.
    TwoWinners { other: OpId, source: Option<OpId> },

    /// The `increments` before the read give the counter at least this value.
    TooLow { least: i64, increments: Vec<OpId> },
    /// The `increments` that can come before the read give the counter at most this value.
    TooHigh { most: i64, increments: Vec<OpId> },
    /// The counter or list only grows, but it found less than the `other` operation before it had seen.
    Shrank { other: OpId },
    /// The counter only grows, but the `other` increment left the same sum.
    SameSum { other: OpId },

    /// It found an element in a set, or did not, although the opposite held `since` that operation, or from the start.
    Membership { element: Datum, is_found: bool, since: Option<OpId>, changes: Vec<OpId> },

    /// A list or string lacks what was appended before the read.
    Lacks { append: OpId },
    /// A list has an element that only the `later` operations append.
    NotAppended { element: Datum, later: Vec<OpId> },
    /// A list has the element of `first` in front of that of `second`, which came before it.
    Swapped { first: OpId, second: OpId },
    /// Neither its list nor that of the `other` read is a prefix of the other.
    Diverges { other: OpId },

    /// Its balances add up to `found`, and the initial ones to `total`.
    WrongTotal { found: i64, total: i64 },
    /// It read a balance below zero.
    Overdraft { account: String, balance: i64 },

    /// It found a container empty, though one of these values was inside at any time.
    NotEmpty { stays: Vec<Stay> },
    /// It found a queue empty, though the value of `put` had never been delivered.
    Undelivered { put: OpId },
    /// It took a value from a priority queue, though one of these greater ones was inside at any time.
    NotGreatest { stays: Vec<Stay> },
    /// It took the value of `put` from a stack, though that of a later push was inside.
    NotOnTop { put: OpId, above: Stay },
    /// It took the value of `put` from a queue, though that of an earlier put was inside until the `takers` began.
    NotInFront { put: OpId, front: OpId, takers: Vec<OpId> },
    /// A bounded queue refused it, though at `most` so many of its places can have been in use.
    NotFull { most: i64, capacity: i64 },

    /// It released a lock that its process did not hold.
    NotHeld,
    /// It acquired a lock that the acquire `holder` had too. `releases` end these holds. With `is_later`, `holder` came first.
    Held { holder: OpId, releases: Vec<OpId>, is_later: bool },
    /// It was refused the release of a lock, although nothing can have ended the hold of its `acquire`.
    StillHeld { acquire: OpId },
    /// It was refused a lock that nobody can have held.
    NobodyHeld,
    /// Its fence is not greater than that of the `other` acquire before it.
    Fence { other: OpId },
    /// It acquired a semaphore, though these operations had taken all `permits`.
    NoPermit { permits: usize, operations: Vec<OpId> },
    /// It released a semaphore, though these operations had returned all permits.
    NoneTaken { operations: Vec<OpId> },

    /// The `other` operation got the same id.
    SameId { other: OpId },
    /// The `other` operation came before it, and got a greater id.
    SmallerId { other: OpId },
    /// A listing shows a key that nobody had written.
    Listed { step: usize },
    /// A listing lacks a key that `write` had written before, and that nobody deleted.
    Unlisted { step: usize, write: OpId },
    /// Something else came back.
    Echo,

    /// It received a message that was sent once, by `send`, and acknowledged before.
    Acknowledged { send: OpId, ack: OpId },
    /// A call found a value that no call before its end put in.
    NeverPut,
    /// A call found a value that only `put` put in, and that the `other` call took.
    Gone { put: OpId, other: OpId },
    /// A call found nothing, or the value of `own`, though the value of `put` was still inside and nearer.
    StillIn { put: OpId, own: Option<OpId> },
}

/// A value that was put in, and the first operation that may have taken it.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Stay {
    pub put: OpId,
    pub take: Option<OpId>,
}

impl Because {
    /// The other operations that it names.
    pub fn operations(&self) -> Vec<OpId> {
        let of_stay = |stay: &Stay| [stay.put].into_iter().chain(stay.take);
        match self {
            Self::Unwritten { .. }
            | Self::Torn { .. }
            | Self::WrongTotal { .. }
            | Self::Overdraft { .. }
            | Self::NotFull { .. }
            | Self::NotHeld
            | Self::NobodyHeld
            | Self::Listed { .. }
            | Self::Echo
            | Self::NeverPut => Vec::new(),

            Self::Early { source: other, .. }
            | Self::Shrank { other }
            | Self::SameSum { other }
            | Self::Lacks { append: other }
            | Self::Diverges { other }
            | Self::Undelivered { put: other }
            | Self::Fence { other }
            | Self::StillHeld { acquire: other }
            | Self::SameId { other }
            | Self::SmallerId { other }
            | Self::Unlisted { write: other, .. } => vec![*other],

            Self::Swapped { first, second }
            | Self::Acknowledged { send: first, ack: second }
            | Self::Gone { put: first, other: second } => vec![*first, *second],

            Self::TwoWinners { other, source: more } | Self::StillIn { put: other, own: more } => {
                [*other].into_iter().chain(*more).collect()
            }

            Self::TooLow { increments: all, .. }
            | Self::TooHigh { increments: all, .. }
            | Self::NotAppended { later: all, .. }
            | Self::NoPermit { operations: all, .. }
            | Self::NoneTaken { operations: all } => all.clone(),

            Self::TakenTooOften { others, sources, .. } => [&others[..], sources].concat(),
            Self::Replaced { source, write, seen_by, .. } => {
                source.iter().chain([write]).chain(seen_by).copied().collect()
            }
            Self::Reverted { source, write, old, new, seen, .. } => {
                Vec::from_iter(BTreeSet::from([*source, *write, *old, *new, *seen]))
            }
            Self::Membership { since, changes, .. } => since.iter().chain(changes).copied().collect(),
            Self::NotEmpty { stays } | Self::NotGreatest { stays } => {
                stays.iter().flat_map(of_stay).collect()
            }
            Self::NotOnTop { put, above } => of_stay(above).chain([*put]).collect(),
            Self::NotInFront { put, front, takers } => [&[*put, *front], &takers[..]].concat(),
            Self::Held { holder, releases, .. } => [&[*holder], &releases[..]].concat(),
        }
    }
}
