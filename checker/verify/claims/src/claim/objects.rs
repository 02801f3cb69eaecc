//! Claims about a few operations and the object that they work on.

use super::At;
use serde::{Deserialize, Serialize};
use tribunal_history::history::{Datum, OpId};
use tribunal_history::spec::{Contents, Snapshot};

/// Operations that violate the model by themselves.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Counterexample {
    /// Ascending.
    pub operations: Vec<OpId>,
    /// Those whose results do not count, so that they may or may not have happened.
    pub pending: Vec<OpId>,
    /// The model holds as soon as any one of these is pending too.
    pub needed: Vec<OpId>,
    /// No other operation of the history can repair the violation.
    pub is_closed: bool,
}

/// A legal order of the operations on one object, up to one whose result fits nowhere. States count from 0, the initial one.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Order {
    pub misfit: OpId,
    /// The other operations that took effect, in their order.
    pub steps: Vec<OpId>,
    /// Operations that may have happened, and do not in this order.
    pub unused: Vec<OpId>,
    /// The operations among both whose results do not count.
    pub pending: Vec<OpId>,
    /// It has every operation on the object that completed before the misfit.
    pub is_whole: bool,
    /// No two operations on the object overlap until then, so there is no other order.
    pub is_only: bool,
    /// The misfit comes after this many steps.
    pub behind: usize,
    /// Its result fits no state from this one on. If that is later than `behind`, it fits the state before.
    pub unfit: usize,
    /// The first state that is described, and that state.
    pub from: usize,
    pub first: Held,
    /// All steps that changed the state since then.
    pub changes: Vec<Change>,
    /// What a call of an extended type returns in the states from `unfit` on.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answers: Vec<String>,
    /// Why a user's spec refuses the call in the last state, in its own words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<String>,
}

/// A step that changed the state.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Change {
    /// Its position in the order.
    pub step: usize,
    /// An instant at which it can have taken effect, if time counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    /// The state after it, if that is reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub left: Option<Held>,
}

impl Order {
    /// The state after so many steps, if it is reported.
    pub fn state(&self, after: usize) -> Option<&Held> {
        match self.changes[..self.changes.partition_point(|change| change.step < after)].last() {
            Some(change) => change.left.as_ref(),
            None => (after >= self.from).then_some(&self.first),
        }
    }
}

/// What an object held.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Held {
    Value(Datum),
    /// In decimal digits, because a sum may exceed 64 bits.
    Sum(String),
    Holders(Vec<Datum>),
    Items {
        items: Vec<String>,
        more: usize,
        is_whole: bool,
    },
}

impl From<Snapshot> for Held {
    fn from(snapshot: Snapshot) -> Self {
        match snapshot {
            Snapshot::Value(value) => Self::Value(value),
            Snapshot::Sum(sum) => Self::Sum(sum.to_string()),
            Snapshot::Holders(names) => Self::Holders(names),
            Snapshot::Items { contents: Contents { items, more }, is_whole } => {
                Self::Items { items, more, is_whole }
            }
        }
    }
}

impl From<&Held> for Snapshot {
    fn from(held: &Held) -> Self {
        match held.clone() {
            Held::Value(value) => Self::Value(value),
            Held::Sum(sum) => Self::Sum(sum.parse().unwrap_or_default()),
            Held::Holders(names) => Self::Holders(names),
            Held::Items { items, more, is_whole } => {
                Self::Items { contents: Contents { items, more }, is_whole }
            }
        }
    }
}

/// Two operations of the counterexample on one register. Whichever comes first, every order gets stuck at one operation.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Split {
    /// Each of the two, the operation that gets stuck if it comes first, and the value that this one meets.
    pub cases: [(OpId, OpId, Datum); 2],
}

/// An operation would be legal with another result.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Legal {
    pub operation: OpId,
    pub instead: Alteration,
    pub scope: Scope,
    /// The engine knows no legal result beside those that are claimed. This only chooses the verb, and is not checked.
    pub is_all: bool,
}

/// Another result of an operation.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Alteration {
    /// A step finds this value.
    Finds { step: usize, value: Datum },
    /// A call, an increment or an echo returns this value.
    Returns(Datum),
    /// It gets this yes-or-no answer.
    Answers(bool),
    /// It has not taken effect yet.
    Waits,
}

/// The operations among which a result is legal.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Scope {
    /// Those of the counterexample.
    Counterexample,
    /// All on its object that began before it returned, in this order.
    Prefix(Vec<OpId>),
}

/// Recorded changes of the key or lock of the step `of`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Row {
    pub of: At,
    /// In the order of their responses.
    pub changes: Vec<At>,
    /// No other operation that began before the end of `of` changes it.
    pub is_all: bool,
}

/// A fact beside the violation.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "hint", rename_all = "kebab-case")]
pub enum Hint {
    /// Nobody supplied the value of `read`, but `write` nearly did.
    NearMiss { read: At, write: At, likeness: Likeness },
    /// The values of two steps differ.
    Differ { own: At, other: At },
    /// The lease of `hold` was to last this long beyond the response of `operation`.
    Lease { hold: OpId, operation: OpId, left: i64 },
    /// The crash at this time cut off an operation.
    CutOff { operation: OpId, crash: i64 },
    /// The increments that had completed before `read` leave a counter at `sum`, in decimal digits. `open` more may have come before it.
    Sum { read: OpId, sum: String, open: usize },
}

/// How a write nearly explains a read.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Likeness {
    /// It is recorded as failed.
    Failed,
    /// It has the value as another type, such as `"1"` for `1`.
    OtherType,
    OtherKey,
    /// It has the string with other case or white space.
    OtherLetters,
}

/// The balances of a read are those of an earlier one, or the initial ones, after some whole transfers and some halves.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Transfers {
    pub read: OpId,
    /// A read with the right total.
    pub since: Option<OpId>,
    pub whole: Vec<OpId>,
    /// A transfer, and the account that lacks its half.
    pub halves: Vec<(OpId, String)>,
}
