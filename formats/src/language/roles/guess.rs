//! What a reader has chosen although the records allow another reading. A violation stands only if it holds in that one too.

use crate::mapping::{Hint, Mapping};
use std::fmt::Debug;
use tribunal_history::history::{History, OpId, Outcome};

/// One choice of a reader.
#[derive(Clone, Debug)]
pub struct Guess {
    /// What has several meanings: "the version of a write".
    pub subject: &'static str,
    /// The first line that has it.
    pub line: u64,
    /// The other readings, the plainest first.
    pub others: Vec<Alternative>,
    /// The entries that confirm the choice.
    pub(crate) taken: Hint,
}

/// A reading that was not chosen.
#[derive(Clone, Debug)]
pub struct Alternative {
    pub(crate) hint: Hint,
    /// All that the hint changes, in the order of the operations. If this is empty, only the records can show that.
    pub(crate) changes: Vec<Change>,
}

/// Another outcome of an operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Change {
    pub(crate) op: OpId,
    pub(crate) outcome: Outcome,
    /// It is a delete, which the history has as a read of nothing.
    pub(crate) is_delete: bool,
}

/// The records of a history.
pub(crate) trait Replay: Debug + Send + Sync {
    /// The history that a user gets who adds these entries to the mapping.
    fn with(&self, hint: &Mapping) -> Option<History>;

    /// Whether the records, which begin at that line, can be read with the hint of a warning, and do not get it again.
    fn settles(&self, hint: &Hint, first: u64) -> bool;
}

impl Guess {
    /// One whose other readings are tried on the records.
    pub(crate) fn new(subject: &'static str, line: u64, taken: Hint, others: Vec<Hint>) -> Self {
        let others = others.into_iter().map(|hint| Alternative { hint, changes: Vec::new() }).collect();
        Self { subject, line, others, taken }
    }

    pub(crate) fn needs_records(&self) -> bool {
        self.others.iter().any(|other| other.changes.is_empty())
    }

    /// The reading that was chosen, as the end of a sentence that begins with "if".
    #[must_use]
    pub fn meaning(&self) -> &str {
        &self.taken.case
    }

    /// The entries for another reading, and for the chosen one.
    #[must_use]
    pub fn entries(&self, other: &Alternative) -> String {
        Hint::offer("", [other.hint.clone(), self.taken.clone()])
    }
}
