//! The result of a procedure.

use super::labelling::Labelling;
use crate::evidence::{OneStep, Refutation, Staleness, Witness};
use crate::history::OpId;

/// The maximum total number of entries in the views of a witness. Longer views are omitted.
pub(crate) const MOST_ENTRIES: usize = 1 << 22;

/// An answer with its evidence, before it becomes the result of a check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Finding {
    /// The evidence: of consistency, or of violation.
    pub(crate) evidence: Result<Witness, Refutation>,
    /// The refutation only lists operations from which the violation follows. They must still be reduced to a core.
    pub(crate) suspected: bool,
    /// The procedure that found it.
    pub(crate) method: &'static str,
    /// Holds because there is nothing to check.
    pub(crate) vacuous: bool,
    /// weak, release, entry: whether the history is properly labelled.
    pub(crate) labelling: Option<Labelling>,
    /// k-atomic, delta-atomic: the least bound.
    pub(crate) staleness: Option<Staleness>,
    /// Further notes for the reader of the report.
    pub(crate) notes: Vec<String>,
}

impl Finding {
    /// The same, as the result of the procedure with this name.
    pub(crate) fn by(self, method: &'static str) -> Self {
        Self { method, ..self }
    }

    /// Consistent.
    pub(crate) fn holds(witness: Witness) -> Self {
        Self {
            evidence: Ok(witness),
            suspected: false,
            method: "search",
            vacuous: false,
            labelling: None,
            staleness: None,
            notes: Vec::new(),
        }
    }

    /// Violated.
    pub(crate) fn broken(refutation: Refutation) -> Self {
        Self { evidence: Err(refutation), ..Self::holds(Witness::Omitted) }
    }

    /// Violated, as follows from these operations and their sources. The procedures report only that.
    /// [`decide`](super::reads_from::decide) reduces it to a small core if evidence is needed.
    pub(crate) fn suspects(operations: Vec<OpId>) -> Self {
        Self { suspected: true, ..Self::broken(Refutation::core(operations, true)) }
    }

    /// A rule that one operation breaks by itself.
    pub(crate) fn one_step(kind: OneStep, read: OpId, with: Vec<OpId>) -> Self {
        Self::broken(Refutation::OneStep { kind, read, with })
    }
}
