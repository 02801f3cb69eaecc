//! The fourth stage for a pass: its verified witness in words.

use crate::caught;
use crate::clocked::clocked;
use crate::decide::is_by_steps;
use crate::explain::note_fault;
use crate::pipeline::{Case, Pipeline};
use tribunal_checker::certificate::{Certificate, Witness};
use tribunal_explain::make::justify;
use tribunal_report::{Answer, Outcome};

impl Pipeline {
    /// Says why a history passes, if that was asked for.
    pub(crate) fn justify(&self, outcome: &mut Outcome, case: Case<'_>) {
        let (Answer::Consistent(witness), Some(spec)) = (&outcome.answer, outcome.spec) else { return };
        // The log of a protocol has no witness. Its events are drawn instead.
        if !self.justifies() || case.history.is_protocol() || is_by_steps(outcome, case.history) {
            return;
        }

        let model = outcome.model;
        let is_verified =
            |witness: &Witness| self.proves(case, model, spec, &Certificate::Witness(witness.clone()));

        match caught(|| {
            justify(&clocked(case.history, model, self.settle(case.history)), model, witness, &is_verified)
        }) {
            Ok(justification) => outcome.justification = Some(justification),
            Err(fault) => note_fault(outcome, &fault),
        }
    }
}
