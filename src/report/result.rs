//! The result of one history and one model.

use super::{Problem, WarningKind};
use crate::{History, Model, OpId};
use std::fmt;
use tribunal_checker::certificate::{Certificate, Witness};
use tribunal_checker::spec::SpecKind;
use tribunal_report::{CheckResult, CheckStatus, NOTHING};

/// Whether a history satisfies a model.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Verdict {
    /// The history satisfies the model.
    Consistent,
    /// The history is empty, or none of its results could have been wrong. This is no pass.
    Vacuous,
    /// The history violates the model.
    Violated,
    /// A limit was reached, or the check was cancelled.
    Unknown,
    /// The input cannot be read, the model does not apply, or the verdict would rest on a guess about a field.
    Error,
    /// In a profile: the model does not apply to this history.
    Inapplicable,
}

/// The result of one history and one model.
#[derive(Clone, Copy)]
pub struct ModelResult<'a> {
    pub(super) result: &'a CheckResult,
    pub(super) history: Option<&'a History>,
}

impl<'a> ModelResult<'a> {
    /// The name of the history: `PATH`, or `PATH#NAME` in a file of several.
    #[must_use]
    pub fn name(&self) -> &'a str {
        &self.result.history
    }

    /// The history, if it could be read. It has the line, the process and the values of each operation of an explanation.
    #[must_use]
    pub fn history(&self) -> Option<&'a History> {
        self.history
    }

    /// The model.
    #[must_use]
    pub fn model(&self) -> Model {
        self.result.model
    }

    /// The data type that the history was checked as.
    #[must_use]
    pub fn spec(&self) -> Option<SpecKind> {
        self.result.spec
    }

    /// The verdict. A consistent history may still have [`problems`](Self::problems).
    #[must_use]
    pub fn verdict(&self) -> Verdict {
        match self.result.status {
            CheckStatus::Consistent(_) if !self.result.vacuous => Verdict::Consistent,
            CheckStatus::Consistent(_) | CheckStatus::Inapplicable { reason: NOTHING, .. } => {
                Verdict::Vacuous
            }
            CheckStatus::Inapplicable { .. } => Verdict::Inapplicable,
            CheckStatus::Violated(_) => Verdict::Violated,
            CheckStatus::Unknown { .. } => Verdict::Unknown,
            CheckStatus::Error { .. } => Verdict::Error,
        }
    }

    /// In a profile: whether the model holds, and no other one that holds implies it.
    #[must_use]
    pub fn is_strongest(&self) -> bool {
        self.result.standing.is_some_and(|standing| standing.strongest)
    }

    /// The message of an error, why a model does not apply, or the limit of an unknown verdict, such as `timeout`, `memory` or `interrupted`.
    #[must_use]
    pub fn reason(&self) -> Option<&'a str> {
        match &self.result.status {
            CheckStatus::Error { message, .. } => Some(message),
            CheckStatus::Inapplicable { reason, message } if *reason != NOTHING => Some(message),
            CheckStatus::Unknown { reason, .. } => Some(reason),
            _ => None,
        }
    }

    /// The line of an error, from 1.
    #[must_use]
    pub fn error_line(&self) -> Option<u64> {
        match self.result.status {
            CheckStatus::Error { line, .. } if line > 0 => Some(line),
            _ => None,
        }
    }

    /// Warnings and remarks. A warning that is a [doubt](WarningKind::is_doubt) makes a pass inconclusive.
    #[must_use]
    pub fn notes(&self) -> Vec<Note<'a>> {
        self.result.notes.iter().map(Note).collect()
    }

    /// Why this is no pass, whatever the verdict.
    #[must_use]
    pub fn problems(&self) -> &'a [Problem] {
        &self.result.problems
    }

    /// How many reads and other results were checked, of how many. `None` without a verdict, and for the log of a protocol.
    #[must_use]
    pub fn reads(&self) -> Option<tribunal_report::Reads> {
        self.result.checked_reads()
    }

    /// What is wrong, for a violation.
    #[must_use]
    pub fn explanation(&self) -> Option<Explanation<'a>> {
        self.result.explanation.as_ref().map(Explanation)
    }

    /// The evidence for the verdict. A consistent history of more than 1,000 operations may have none.
    #[must_use]
    pub fn certificate(&self) -> Option<Certificate> {
        match &self.result.status {
            CheckStatus::Consistent(Witness::Omitted) => None,
            CheckStatus::Consistent(witness) => Some(Certificate::Witness(witness.clone())),
            CheckStatus::Violated(refutation) => Some(Certificate::Refutation(refutation.clone())),
            _ => None,
        }
    }
}

impl fmt::Debug for ModelResult<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ModelResult")
            .field("name", &self.name())
            .field("model", &self.model())
            .field("verdict", &self.verdict())
            .field("reason", &self.reason())
            .field("notes", &self.notes())
            .field("problems", &self.problems())
            .finish_non_exhaustive()
    }
}

/// Why a history violates a model. It displays as all of its sentences.
#[derive(Clone, Copy, Debug)]
pub struct Explanation<'a>(&'a tribunal_explain::Explanation);

impl<'a> Explanation<'a> {
    /// One sentence, without its full stop.
    #[must_use]
    pub fn summary(&self) -> &'a str {
        &self.0.summary
    }

    /// The name of the anomaly, such as `G2-item (write skew)`.
    #[must_use]
    pub fn anomaly(&self) -> Option<&'a str> {
        self.0.anomaly.as_deref()
    }

    /// The few operations that matter, in the order of the input. For typed calls, `calls[id.index()]` is the call.
    /// Only the end of a [lease](crate::spec::MemoryOp::until) has an id beyond the calls.
    #[must_use]
    pub fn operations(&self) -> &'a [OpId] {
        &self.0.operations
    }

    /// Those of them that fit into no order.
    #[must_use]
    pub fn wrong(&self) -> &'a [OpId] {
        &self.0.guilty
    }
}

impl fmt::Display for Explanation<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.text())
    }
}

/// A warning or a remark. It displays as a sentence, whose wording may change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Note<'a>(&'a tribunal_report::Note);

impl Note<'_> {
    /// Whether it is a reason to trust the verdict less.
    #[must_use]
    pub fn is_warning(self) -> bool {
        self.0.is_warning()
    }

    /// Its kind, if it is a warning.
    #[must_use]
    pub fn warning_kind(self) -> Option<WarningKind> {
        self.0.warning_kind()
    }
}

impl fmt::Display for Note<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self.0, f)
    }
}

impl fmt::Debug for Note<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.0, f)
    }
}
