//! Between `decide` and the other stages: no violation is reported on the engine's word alone.
//!
//! The independent verifier checks the evidence of each violation before any other stage sees it. So a false one
//! settles no other model of a profile, and it makes no difference whether a report explains it later.
//!
//! The verifier gets a budget of steps and no clock, so that its answer is the same on every machine. If the
//! budget runs out, the violation stands.

use crate::caught;
use crate::supervisor::Supervisor;
use crate::violation::Violation;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::{Certificate, Refutation};
use tribunal_checker::engine::{CallRecording, Judgement};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Limits, Stop, apart};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::{Decision, Unknown};
use tribunal_explain::make::{afresh, has_legal_order};
use tribunal_explain::self_check;

/// The verifier's steps for any history, and for each of its operations.
const STEPS: u64 = 1 << 16;
const STEPS_EACH: u64 = 1 << 6;

const ORDER_FOUND: &str =
    "the calls have a legal order, unless the spec's `step`, `Eq` or `Hash` contradicts itself";

/// The engine's result for a history, or `unknown` in place of a violation that the verifier refutes.
pub fn verified(
    history: &History,
    model: Model,
    settle: i64,
    found: Judgement,
    supervisor: &dyn Supervisor,
) -> Judgement {
    let Decision::Violated(refutation) = &found.verdict else { return found };

    match objection(&Violation { history, model, spec: found.spec, settle, refutation }, supervisor) {
        Some(bug) => Judgement::new(found.model, found.spec, Decision::Unknown(bug), found.method),
        None => found,
    }
}

/// The same for typed calls that take no other stage.
pub fn verified_calls(
    recording: &CallRecording<'_>,
    model: Model,
    found: Judgement,
    limits: &Limits,
) -> Decision {
    let Decision::Violated(refutation) = &found.verdict else { return found.verdict };

    if found.spec == SpecKind::Custom {
        let why = why_steps_refute(recording, model, refutation);
        return why.map_or(found.verdict, |why| Decision::Unknown(refuted(&why)));
    }

    let Ok(Some((history, _))) = recording.translate() else { return found.verdict };
    let history = if model.delta().is_some() { history.by_clock() } else { history };
    verified(&history, model, 0, found, limits).verdict
}

/// What the verifier finds wrong with a violation that the steps of a spec have decided.
pub(crate) fn why_steps_refute(
    recording: &CallRecording<'_>,
    model: Model,
    refutation: &Refutation,
) -> Option<String> {
    let has_order = has_legal_order(recording, recording.model_of_steps(model), refutation);
    if has_order { Some(ORDER_FOUND.into()) } else { None }
}

/// What replaces a violation whose evidence the verifier refutes.
pub(crate) fn objection(violation: &Violation<'_>, supervisor: &dyn Supervisor) -> Option<Unknown> {
    // A supervisor may abandon the work while this is held. The result is then unknown.
    let (limits, _guard) = supervisor.begin();
    weigh(violation, &limits, || supervisor.why_refuted(violation))
}

/// The same for one of many parts of a history. Together they get no more steps than the whole.
pub(crate) fn objection_to_part(violation: &Violation<'_>, limits: &Limits) -> Option<Unknown> {
    weigh(violation, limits, || violation.why_refuted_within(0))
}

fn weigh(
    violation: &Violation<'_>,
    limits: &Limits,
    why_refuted: impl FnOnce() -> Option<String>,
) -> Option<Unknown> {
    // The limits and the allowance of the caller would make the answer depend on them.
    match caught(|| apart(why_refuted)) {
        Ok(None) => None,
        Ok(Some(why)) => {
            let bug = refuted(&why);
            // A real bug must not be lost because the engine has given the wrong reason for it.
            let is_real = caught(|| violation.is_proved_otherwise(limits)) == Ok(true);
            if is_real { None } else { Some(bug) }
        }
        Err(fault) => {
            assert!(!self_check::is_enabled(), "the verifier has failed: {fault}");
            None
        }
    }
}

fn refuted(why: &str) -> Unknown {
    contradicted(&format!("the verifier refutes its evidence ({why})"))
}

/// The verdict for a violation that another part of tribunal contradicts in this way.
///
/// # Panics
/// In this workspace's tests.
pub fn contradicted(how: &str) -> Unknown {
    let progress = format!("a violation was found, but {how}; please report this bug in tribunal");
    assert!(!self_check::is_enabled(), "{progress}");
    Unknown { reason: Stop::Bug, progress }
}

impl Violation<'_> {
    /// What the verifier finds wrong with the evidence, within its budget.
    pub fn why_refuted(&self) -> Option<String> {
        self.why_refuted_within(STEPS)
    }

    fn why_refuted_within(&self, fixed_steps: u64) -> Option<String> {
        match self.verification(self.refutation.clone(), fixed_steps)? {
            Verification::Refuted(why) => Some(why),
            _ => None,
        }
    }

    /// Whether a verified claim or the verifier's own search shows the violation, whatever its evidence is worth.
    fn is_proved_otherwise(&self, limits: &Limits) -> bool {
        // Only the steps of their spec know what typed calls mean.
        if self.spec == SpecKind::Custom && self.history.custom_type().is_none() {
            return false;
        }

        let whole = Refutation::core(self.history.ops().collect(), true);
        self.is_proved_by_claims(limits) || self.verification(whole, STEPS) == Some(Verification::Verified)
    }

    fn verification(&self, refutation: Refutation, fixed_steps: u64) -> Option<Verification> {
        // A user's spec may fail in a state that the engine never reached. That instance allows nothing afterwards.
        let history = afresh(self.history);
        let steps = Some(fixed_steps + STEPS_EACH * history.len() as u64);
        let options = VerifyOptions { settle: self.settle, steps, ..VerifyOptions::default() };

        let found = verify(&history, self.model, self.spec, &Certificate::Refutation(refutation), &options);
        found.ok().filter(|_| history.custom_fault().is_none())
    }
}
