//! The fourth stage for a pass: its verified witness in words.

use crate::caught;
use crate::clocked::clocked;
use crate::decide::is_by_steps;
use crate::explain::note_fault;
use crate::pipeline::{Case, Pipeline};
use tribunal_checker::certificate::{Certificate, Witness};
use tribunal_explain::make::justify;
use tribunal_report::{CheckResult, CheckStatus};

impl Pipeline {
    /// Says why a history passes, if that was asked for.
    pub(crate) fn justify(&self, result: &mut CheckResult, case: Case<'_>) {
        let (CheckStatus::Consistent(witness), Some(spec)) = (&result.status, result.spec) else { return };
        // The log of a protocol has no witness. Its events are drawn instead.
        if !self.justifies() || case.history.is_protocol() || is_by_steps(result, case.history) {
            return;
        }

        let model = result.model;
        let is_verified =
            |witness: &Witness| self.proves(case, model, spec, &Certificate::Witness(witness.clone()));

        match caught(|| {
            justify(&clocked(case.history, model, self.settle(case.history)), model, witness, &is_verified)
        }) {
            Ok(justification) => result.justification = Some(justification),
            Err(fault) => note_fault(result, &fault),
        }
    }
}
