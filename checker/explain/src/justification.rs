//! Why a history passes, as data: every form of report shows the same.

use serde::{Deserialize, Serialize};
use tribunal_checker::history::OpId;

/// A verified witness in words, or the reason why none is shown.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Justification {
    /// A paragraph.
    pub text: String,
    /// Empty if no witness is shown.
    pub lists: Vec<Listing>,
}

/// An order of operations, or a list of reads.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Listing {
    /// `The view of P2`.
    pub title: String,
    /// Whether the order of the items is part of the witness.
    pub ordered: bool,
    pub items: Vec<Item>,
}

/// An operation in a list. A hold of a lock is listed under its acquire.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Item {
    pub operation: OpId,
    /// Its file, in a joined history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// Its line in the input, or 0.
    pub line: u64,
    /// One sentence, without its full stop.
    pub text: String,
}
