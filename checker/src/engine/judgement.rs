//! The options and the result of a check.

use super::labelling::Labelling;
use crate::evidence::{Staleness, Witness};
use crate::history::OpId;
use crate::limits::Limits;
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::{Decision, LeastBound};
use tribunal_history::advice::Notice;
use tribunal_history::remark::Remark;

pub use crate::problem::error::CheckError;

/// How to check.
#[derive(Clone, Default, Debug)]
pub struct Options {
    /// The data type; `None` = the header's, else inferred from the functions.
    pub spec: Option<SpecKind>,
    /// eventual: how long after the last write's end a read must start to be final, in the history's clock.
    pub settle: i64,
    /// The resource limits.
    pub limits: Limits,
}

/// The result of checking one history against one model.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Judgement {
    /// The model.
    pub model: Model,
    /// The data type.
    pub spec: SpecKind,
    /// The answer.
    pub verdict: Decision,
    /// The procedure that found it.
    pub method: &'static str,
    /// Holds because there is nothing to check.
    pub vacuous: bool,
    /// weak, release, entry: whether the history is properly labelled, by the witness.
    pub labelling: Option<Labelling>,
    /// k-atomic, delta-atomic: the least bound that the history keeps, if it is consistent.
    pub staleness: Option<Staleness>,
    /// k-atomic, delta-atomic: what is known of that bound, if the verdict is unknown.
    pub least_bound: Option<LeastBound>,
    /// eventual, for sets: elements that were added but missing. Lost ones come first, then those that were missing longest.
    pub missing: Vec<Missing>,
    /// Further notes for the reader of the report: operations set aside, odd lock use.
    pub notes: Vec<Notice>,
    /// The order of typed calls came from no search, and the step of their spec has accepted it part by part.
    pub(super) is_replayed: bool,
}

/// How long something was missing that had been there, or should have been.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Missing {
    /// The operation that had put it there.
    pub change: OpId,
    /// The last observation that lacks it.
    pub read: OpId,
    /// The time from when it was known to be there to the start of that observation, in the history's clock.
    pub time: i64,
    /// Nobody has seen it since.
    pub lost: bool,
}

impl Judgement {
    /// A copy without the witness, which may be long.
    #[must_use]
    pub fn without_witness(&self) -> Self {
        let verdict = match &self.verdict {
            Decision::Consistent(_) => Decision::Consistent(Witness::Omitted),
            verdict => verdict.clone(),
        };
        Self { verdict, missing: self.missing.clone(), notes: self.notes.clone(), ..*self }
    }

    /// Adds the notes that it does not have yet.
    pub(super) fn add_notes(&mut self, notes: impl IntoIterator<Item: Into<Notice>>) {
        for note in notes.into_iter().map(Into::into) {
            if !self.notes.contains(&note) {
                self.notes.push(note);
            }
        }
    }

    /// The same with these remarks.
    pub(super) fn with_remarks(mut self, remarks: impl IntoIterator<Item = Remark>) -> Self {
        self.notes.extend(remarks.into_iter().map(Notice::Observed));
        self
    }

    /// A result with a verdict and no further details.
    #[must_use]
    pub fn new(model: Model, spec: SpecKind, verdict: Decision, method: &'static str) -> Self {
        Self {
            model,
            spec,
            verdict,
            method,
            is_replayed: false,
            vacuous: false,
            labelling: None,
            staleness: None,
            least_bound: None,
            missing: Vec::new(),
            notes: Vec::new(),
        }
    }
}
