//! Runs the stages in their order.

#[cfg(feature = "formats")]
mod expectations;
#[cfg(feature = "formats")]
mod input;

use crate::explain::note_fault;
use crate::pipeline::{Case, Detail, Pipeline, Question};
use crate::{caught, remarks};
use tribunal_checker::limits::Allowance;
use tribunal_checker::model::Model;
use tribunal_report::Outcome;

impl Pipeline {
    /// The results of a history, one for each model. [`conclude`](Self::conclude) makes its report of them.
    pub fn outcomes(&self, case: Case<'_>) -> Vec<Outcome> {
        self.outcomes_after(case, &[])
    }

    /// Like `outcomes`, but the models of some `earlier` results are not checked again. A profile is made anew.
    pub fn outcomes_after(&self, case: Case<'_>, earlier: &[Outcome]) -> Vec<Outcome> {
        let mut outcomes = Vec::new();
        if let Question::Profile { required, has_instants } = &self.question {
            outcomes = self.profile(case, required, *has_instants);
        } else {
            for model in self.models(case.name).iter().map(|model| model.on(case.history)) {
                let known = earlier.iter().find(|outcome| outcome.model == model);
                outcomes.push(known.cloned().unwrap_or_else(|| self.check(case, model)));
            }
        }

        #[cfg(feature = "formats")]
        self.compare_expectations(case, &mut outcomes);
        outcomes
    }

    /// The result of one history and one model.
    pub fn check(&self, case: Case<'_>, model: Model) -> Outcome {
        let counted = Allowance::new(i64::MAX);
        let mut outcome = counted.during(|| self.decide(case, model));
        self.qualify(&mut outcome, case);

        self.explain(&mut outcome, case, i64::MAX - counted.left());
        self.justify(&mut outcome, case);
        if self.detail != Detail::Verdicts
            && let Err(fault) = caught(|| self.survey(&mut outcome, case))
        {
            note_fault(&mut outcome, &fault);
        }
        remarks::add(std::slice::from_mut(&mut outcome), case.history, &[]);
        outcome
    }
}
