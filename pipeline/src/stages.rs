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
use tribunal_report::{Answer, Kind, Outcome, Severity};

impl Pipeline {
    /// The results of a history, one for each model. [`conclude`](Self::conclude) makes its report of them.
    pub fn outcomes(&self, case: Case<'_>) -> Vec<Outcome> {
        self.outcomes_after(case, &[])
    }

    /// Like `outcomes`, but the models of some `earlier` results are not checked again. A profile is made anew.
    pub fn outcomes_after(&self, case: Case<'_>, earlier: &[Outcome]) -> Vec<Outcome> {
        let mut outcomes = Vec::new();
        if let Question::Profile { required, has_instants } = &self.question {
            let in_ticks = Vec::from_iter(required.iter().map(|model| model.in_ticks(case.history)));
            outcomes = self.profile(case, &in_ticks, *has_instants);

            for outcome in &mut outcomes {
                let at = in_ticks.iter().position(|&model| model == outcome.model);
                self.name_bound(outcome, at.map_or(outcome.model, |at| required[at]), case.history);
            }
        } else {
            for model in self.models(case.name).into_iter().map(|model| meant(model, case.history)) {
                let known = earlier.iter().find(|outcome| outcome.model == model);
                outcomes.push(known.cloned().unwrap_or_else(|| self.check(case, model)));
            }
        }

        guards::warn_of_unmatched(&mut outcomes, case.history, &self.reader.guards);
        self.measure(&mut outcomes, case);

        #[cfg(feature = "formats")]
        self.compare_expectations(case, &mut outcomes);
        if let Some(files) = case.history.files() {
            outcomes.iter_mut().for_each(|outcome| name_files(outcome, files));
        }
        outcomes
    }

    /// The result of one history and one model.
    pub fn check(&self, case: Case<'_>, model: Model) -> Outcome {
        // Registers have short proofs, which a richer type lacks. Their pass would leave the tags unchecked.
        if model == Model::Sequential
            && self.reader.spec().is_none()
            && let Some(registers) = as_registers(case.history)
        {
            let mut outcome = self.check(Case { history: &registers, ..case }, model);
            if outcome.answer.kind() == Kind::Violated && self.confirm(&mut outcome, case).is_ok() {
                return outcome;
            }
        }

        let counted = Allowance::new(i64::MAX);
        let mut outcome = counted.during(|| self.decide(case, model.in_ticks(case.history)));
        self.qualify(&mut outcome, case);

        let is_explained = !case.supervisor.only_names(Severity::Failing);
        if is_explained {
            self.explain(&mut outcome, case, i64::MAX - counted.left());
        }
        self.justify(&mut outcome, case);
        self.check_pair(&mut outcome, case);
        if is_explained
            && self.detail != Detail::Verdicts
            && !is_by_steps(&outcome, case.history)
            && let Err(fault) = caught(|| self.survey(&mut outcome, case))
        {
            note_fault(&mut outcome, &fault);
        }
        remarks::add(std::slice::from_mut(&mut outcome), case.history, &[]);
        self.name_bound(&mut outcome, model, case.history);
        outcome
    }
}

/// Readers and the engine number the lines of a joined history through all its files. This puts the files into their messages.
fn name_files(outcome: &mut Outcome, files: &Files) {
    if let Answer::Error { message, line, .. } = &mut outcome.answer {
        let place = files.locate(std::mem::take(line)).map(|(file, line)| format!("{file}:{line}: "));
        *message = message.clone().in_files(files).after(place.unwrap_or_default());
    }
    for note in &mut outcome.notes {
        note.name_files(files);
    }
}
