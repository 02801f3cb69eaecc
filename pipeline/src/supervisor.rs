//! Who sets the limits of the stages, and watches over them.

use crate::violation::Violation;
use std::any::Any;
use std::sync::Arc;
use std::time::Duration;
use tribunal_checker::engine::{self, CheckError, Judgement, Options};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Allowance, Limits, Purpose, SavedSearches, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_report::Severity;

/// A step lasts as long as this is held.
pub type Guard = Option<Arc<dyn Any>>;

/// Watches over the work on one history. Plain [`Limits`] do; the program also shows progress, saves searches and abandons threads.
pub trait Supervisor {
    /// The limits of a step that begins now.
    fn begin(&self) -> (Limits, Guard);

    /// Runs the engine.
    ///
    /// # Errors
    /// If the model or the data type does not apply.
    fn decide(&self, task: &Task<'_>) -> Result<Judgement, CheckError> {
        let (limits, _guard) = self.begin();
        task.run(limits, None)
    }

    /// Runs the verifier, and returns what it finds wrong with a violation.
    fn why_refuted(&self, violation: &Violation<'_>) -> Option<String> {
        violation.why_refuted()
    }

    /// The verdict of a task is final. What [`decide`](Self::decide) returns is not.
    fn decided(&self, _judgement: &Judgement) {}

    /// The limit behind a stop. The work sees only a flag, which a supervisor may raise for any limit.
    fn cause(&self, stop: Stop) -> Stop {
        stop
    }

    /// In a profile: these hard models wait for their verdicts beside the one that is decided next.
    fn leaving_open(&self, _models: &[Model]) {}

    /// Whether a report will only name this history if it has violations of this severity. It may say so only
    /// of a history that passes `Pipeline::can_skip_explanations`.
    fn only_names(&self, _severity: Severity) -> bool {
        false
    }

    /// An explanation begins, which may take this long.
    fn explaining(&self, _timeout: Option<Duration>) -> Guard {
        None
    }
}

impl Supervisor for Limits {
    fn begin(&self) -> (Limits, Guard) {
        (self.clone(), None)
    }
}

/// One question for the engine.
pub struct Task<'a> {
    /// The history in the form in which the model sees it.
    pub history: &'a History,
    pub model: Model,
    pub spec: Option<SpecKind>,
    pub settle: i64,
    pub purpose: Purpose,
}

impl Task<'_> {
    pub fn options(&self, limits: Limits) -> Options {
        Options { spec: self.spec, settle: self.settle, limits }
    }

    /// Runs the engine. Long searches continue from their state in `saved`.
    ///
    /// # Errors
    /// If the model or the data type does not apply.
    pub fn run(&self, limits: Limits, saved: Option<&Arc<SavedSearches>>) -> Result<Judgement, CheckError> {
        let request = engine::Request { options: &self.options(limits), purpose: self.purpose, saved };
        engine::check(self.history, self.model, request)
    }
}

/// The steps for a check that nobody has asked for, on this many operations.
pub(crate) fn allowance_for(operations: usize) -> Allowance {
    const LOOKS: usize = 1 << 13;
    Allowance::new((LOOKS + operations) as i64)
}
