//! Compares verdicts with the `expect:` lines of a history in textbook notation.

use crate::pipeline::{Case, Pipeline};
use tribunal_checker::model::Model;
use tribunal_formats::notation::{Expectation, expectations};
use tribunal_report::{CheckResult, CheckStatus, Note, Problem, ProblemKind};

impl Pipeline {
    /// A line that a verdict contradicts gives a warning. Under `--strict` every line must be met, so its model is checked even if
    /// nobody has asked for it.
    pub(super) fn compare_expectations(&self, case: Case<'_>, results: &mut [CheckResult]) {
        for expectation in expectations(case.history) {
            let model = expectation.model.parse().map(|model: Model| model.on(case.history));
            let own = results.iter().position(|result| Ok(result.model) == model);
            let is_decided = own.is_some_and(|at| {
                matches!(results[at].status, CheckStatus::Consistent(_) | CheckStatus::Violated(_))
            });
            if !is_decided && !self.reader.is_strict {
                continue;
            }

            let objection = match (own, model) {
                // The exit code of an unknown verdict is the user's choice.
                (Some(at), _) if matches!(results[at].status, CheckStatus::Unknown { .. }) => None,
                (Some(at), _) => objection(expectation, &results[at].status),
                (None, Ok(model)) => objection(expectation, &self.decide(case, model).status),
                (None, Err(error)) => Some(error.to_string()),
            };
            if let Some(objection) = objection {
                let word = if expectation.holds { "yes" } else { "no" };
                let message = format!("`expect: {} {word}` is not met: {objection}", expectation.model);
                self.report_unmet(message, &mut results[own.unwrap_or(0)]);
            }
        }
    }

    fn report_unmet(&self, message: String, result: &mut CheckResult) {
        if self.reader.is_strict {
            push_once(&mut result.problems, Problem::new(ProblemKind::UnmetExpectation, message));
        } else {
            push_once(&mut result.notes, Note::UnmetExpectation(message.into()));
        }
    }
}

/// Why an answer does not meet an expectation.
fn objection(expectation: &Expectation, status: &CheckStatus) -> Option<String> {
    match status {
        CheckStatus::Consistent(_) if expectation.holds => None,
        CheckStatus::Violated(_) if !expectation.holds => None,
        CheckStatus::Inapplicable { message, .. } | CheckStatus::Error { message, .. } => {
            Some(message.to_string())
        }
        _ => Some(format!("the verdict is {}", status.kind().word())),
    }
}

/// A retry keeps some results with all that they say.
fn push_once<T: PartialEq>(items: &mut Vec<T>, item: T) {
    if !items.contains(&item) {
        items.push(item);
    }
}
