//! Runs the stages in their order.

#[cfg(feature = "formats")]
mod expectations;
#[cfg(feature = "formats")]
mod input;

use crate::bounds::meant;
use crate::decide::is_by_steps;
use crate::explain::note_fault;
use crate::pipeline::{Case, Detail, Pipeline, Question};
use crate::qualify::guards;
use crate::{caught, remarks};
use tribunal_checker::history::Files;
use tribunal_checker::limits::Allowance;
use tribunal_checker::model::Model;
use tribunal_checker::spec::as_registers;
use tribunal_report::{CheckResult, CheckStatus, Severity, VerdictKind};

impl Pipeline {
    /// The results of a history, one for each model. [`conclude`](Self::conclude) makes its report of them.
    pub fn results(&self, case: Case<'_>) -> Vec<CheckResult> {
        self.results_after(case, &[])
    }

    /// Like `results`, but the models of some `earlier` results are not checked again. A profile is made anew.
    pub fn results_after(&self, case: Case<'_>, earlier: &[CheckResult]) -> Vec<CheckResult> {
        let (mut results, mut counts) = (Vec::new(), None);
        if let Question::Profile { required, has_instants } = &self.question {
            let in_ticks = Vec::from_iter(required.iter().map(|model| model.in_ticks(case.history)));
            (results, counts) = self.with_all_counts(case, || self.profile(case, &in_ticks, *has_instants));

            for result in &mut results {
                let at = in_ticks.iter().position(|&model| model == result.model);
                self.name_bound(result, at.map_or(result.model, |at| required[at]), case.history);
            }
        } else {
            for model in self.models(case.name).into_iter().map(|model| meant(model, case.history)) {
                let known = earlier.iter().find(|result| result.model == model);
                results.push(known.cloned().unwrap_or_else(|| self.check(case, model)));
            }
        }

        guards::warn_of_unmatched(&mut results, case.history, &self.reader.guards);
        self.measure(&mut results, counts, case);

        #[cfg(feature = "formats")]
        self.compare_expectations(case, &mut results);
        if let Some(files) = case.history.files() {
            results.iter_mut().for_each(|result| name_files(result, files));
        }
        results
    }

    /// The result of one history and one model.
    pub fn check(&self, case: Case<'_>, model: Model) -> CheckResult {
        // Registers have short proofs, which a richer type lacks. Their pass would leave the tags unchecked.
        if model == Model::Sequential
            && self.reader.spec().is_none()
            && let Some(registers) = as_registers(case.history)
        {
            let mut result = self.check(Case { history: &registers, ..case }, model);
            if result.status.kind() == VerdictKind::Violated && self.confirm(&mut result, case).is_ok() {
                return result;
            }
        }

        let counted = Allowance::new(i64::MAX);
        let mut result = counted.during(|| self.decide(case, model.in_ticks(case.history)));
        self.qualify(&mut result, case);

        let is_explained = !case.supervisor.only_names(Severity::Failing);
        if is_explained {
            self.explain_beside_counts(&mut result, case, i64::MAX - counted.left());
        }
        self.justify(&mut result, case);
        self.check_pair(&mut result, case);
        if is_explained
            && self.detail != Detail::Verdicts
            && !is_by_steps(&result, case.history)
            && let Err(fault) = caught(|| self.survey(&mut result, case))
        {
            note_fault(&mut result, &fault);
        }
        remarks::add(std::slice::from_mut(&mut result), case.history, &[], self.are_registers_encoded);
        self.name_bound(&mut result, model, case.history);
        result
    }
}

/// Readers and the engine number the lines of a joined history through all its files. This puts the files into their messages.
fn name_files(result: &mut CheckResult, files: &Files) {
    if let CheckStatus::Error { message, line, .. } = &mut result.status {
        let place = files.locate(std::mem::take(line)).map(|(file, line)| format!("{file}:{line}: "));
        *message = message.clone().in_files(files).after(place.unwrap_or_default());
    }
    for note in &mut result.notes {
        note.name_files(files);
    }
}
