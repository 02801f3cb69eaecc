//! Why a result is no pass, although its verdict does not say so.

use serde::{Deserialize, Serialize};
use tribunal_history::advice::{Audience, Message};

/// Why a result is no pass, although its verdict does not say so.
#[derive(Clone, Eq, Serialize, Deserialize, Debug)]
#[non_exhaustive]
pub struct Problem {
    /// It determines the exit code.
    pub kind: ProblemKind,
    /// One sentence, without its full stop.
    pub message: String,
    /// What that sentence was made from, unless it was stored.
    #[serde(skip)]
    source: Option<Message>,
}

#[doc(hidden)]
impl Problem {
    pub fn new(kind: ProblemKind, message: impl Into<Message>) -> Self {
        let source = message.into();
        Self { kind, message: source.to_string(), source: Some(source) }
    }

    /// The same in the terms of this audience.
    pub(crate) fn addressed_to(&self, audience: Audience) -> Self {
        match &self.source {
            Some(source) => Self::new(self.kind, source.addressed_to(audience)),
            None => self.clone(),
        }
    }
}

/// A problem equals its stored copy.
impl PartialEq for Problem {
    fn eq(&self, other: &Self) -> bool {
        self.kind == other.kind && self.message == other.message
    }
}

/// The kinds of [`Problem`], with their exit codes.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ProblemKind {
    /// 1: a known violation no longer occurs.
    UnexpectedPass,
    /// 1: the system broke a requirement of the run that recorded the history.
    RunFailed,
    /// 2: that run broke off.
    RunError,
    /// 2: a required model does not apply to the history.
    Inapplicable,
    /// 2: an `expect:` line predicts another verdict.
    UnmetExpectation,
    /// 3: the run was interrupted, or left one of its requirements undecided.
    RunIncomplete,
    /// 4: the run tested too little.
    RunInconclusive,
    /// 4: the history has fewer operations than required.
    TooFewOperations,
    /// 4: no result in the history could have been wrong.
    Vacuous,
    /// 4: a session guarantee and `monotonic-reads` each hold alone, but are violated together.
    ViolatedPair,
    /// 1: the history has more anomalies than a bound allows.
    AboveBound,
    /// 2: a bound on anomalies cannot be measured.
    Unmeasured,
    /// 4: there is a doubt, or advice that an option denies, and its kind is not allowed.
    DeniedWarning,
}

impl ProblemKind {
    pub(crate) fn is_of_run(self) -> bool {
        matches!(self, Self::RunFailed | Self::RunError | Self::RunIncomplete | Self::RunInconclusive)
    }

    /// What the end of a report says about it.
    pub(crate) fn summary(self) -> &'static str {
        match self {
            Self::UnexpectedPass => "a known violation no longer occurs",
            Self::RunFailed => "the system broke a requirement of the run",
            Self::RunError => "the run broke off",
            Self::Inapplicable => "a required model does not apply to a history",
            Self::UnmetExpectation => "an `expect:` line is not met",
            Self::RunIncomplete => "the run is incomplete",
            Self::RunInconclusive => "the run tested too little",
            Self::TooFewOperations => "a history has fewer operations than --require-ops",
            Self::Vacuous => "a history has no result that could have been wrong",
            Self::ViolatedPair => "a guarantee holds alone, but is violated together with monotonic-reads",
            Self::AboveBound => "a history exceeds a bound of --at-most",
            Self::Unmeasured => "a bound of --at-most cannot be measured",
            Self::DeniedWarning => "a pass has a warning that is not allowed",
        }
    }
}

/// Whether an annotation is the one by which a run says that it has come to its conclusion.
#[must_use]
pub fn is_end_of_run(annotation: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(annotation).is_ok_and(|line| line["end_of_run"] == true)
}
