//! Warnings about a whole job, which belong to none of its histories.

use crate::report::{Carried, CheckResult, CheckStatus, Note, Piece, Renderer, ReportFormat, Tally, Warning};
use std::collections::BTreeMap;
use tribunal_checker::model::Model;
use tribunal_pipeline::{HistoryReport, WarningPolicy, shared_file};
use tribunal_report::{JOB, WarningKind};

/// The warnings that the user has neither allowed nor denied. Reports show the denied ones as a result.
pub(crate) fn undecided(warnings: &[Warning], policy: &WarningPolicy) -> Vec<String> {
    let is_allowed = |warning: &Warning| warning.allowed || policy.allowed.contains(&warning.name);
    let open =
        warnings.iter().filter(|warning| !is_allowed(warning) && policy.problem(warning.name).is_none());
    open.map(Warning::to_string).collect()
}

/// The files with several histories, each with whether all of those are idle.
#[derive(Default)]
pub(crate) struct SharedFiles(BTreeMap<String, bool>);

impl SharedFiles {
    pub(crate) fn add(&mut self, history: &str, tally: &Tally) {
        if let Some(file) = shared_file(history) {
            *self.0.entry(file.to_owned()).or_insert(true) &= tally.is_idle();
        }
    }

    /// A warning for each file that would be inconclusive alone, unless the `job` says that already.
    pub(crate) fn warnings(&self, job: &Tally) -> Vec<Warning> {
        let idle = self.0.iter().filter(|&(_, &is_idle)| is_idle && !job.is_idle());
        let messages = idle.map(|(file, _)| format!("{file}: none of its histories could have failed"));
        messages.map(|message| Warning::new(WarningKind::Untested, message)).collect()
    }
}

/// The denied warnings of a job, as one more result.
pub(crate) struct Denied(HistoryReport);

impl Denied {
    /// Fails the job of this `tally` if the policy denies one of its warnings. A result needs a `model`, so it gets the first of the job.
    pub(crate) fn of(
        warnings: &[Warning],
        policy: &WarningPolicy,
        model: Model,
        tally: &mut Tally,
    ) -> Option<Self> {
        let status = CheckStatus::Inapplicable {
            reason: "job",
            message: "these warnings are about the whole job".into(),
        };
        let mut result = CheckResult::new(JOB, model, None, status);

        for warning in warnings.iter().filter(|warning| !warning.allowed) {
            if let Some(problem) = policy.problem(warning.name) {
                tally.add_problem(problem.kind);
                result.notes.push(Note::warn(warning.name, warning.message.clone()));
                result.problems.push(problem);
            }
        }
        result.problems.dedup();

        if result.problems.is_empty() {
            return None;
        }
        Some(Self(HistoryReport { history: None, results: vec![result], tally: Tally::default() }))
    }

    /// People read the warnings on standard error.
    pub(crate) fn render(&self, renderer: &Renderer) -> Vec<Piece> {
        if renderer.format == ReportFormat::Human {
            return Vec::new();
        }
        self.0.render(renderer, Carried::None)
    }
}
