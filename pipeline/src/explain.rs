//! The fourth stage: from a refutation to a small counterexample and its sentences.

mod counterexample;
mod extent;
pub mod signs;
pub(crate) mod unsupported;

use crate::caught;
use crate::clocked::clocked;
use crate::decide::{is_by_steps, unreported};
use crate::pipeline::{Case, Detail, Pipeline};
use crate::violation::Violation;
use std::borrow::Cow;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::{Certificate, Refutation};
use tribunal_checker::engine::Options;
#[cfg(feature = "formats")]
use tribunal_checker::history::History;
use tribunal_checker::limits::{Allowance, Limits, Meter, Stop, within};
use tribunal_checker::model::Model;
use tribunal_checker::shrink::{ShrinkOptions, Shrunk, shrink};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::steps::steps;
use tribunal_explain::Explanation;
use tribunal_explain::make::{Numbered, Smallest, explain, settled, smallest};
use tribunal_report::{CheckResult, CheckStatus, Note};

const OUT_OF_STEPS: &str = "shrinking ran out of steps, so there may be a smaller counterexample; \
                            `tribunal shrink` searches for longer";

/// An explanation, with what else its search came to.
struct Explained {
    explanation: Explanation,
    /// The small part that it is about, if one was found.
    part: Option<Shrunk>,
    /// The limit that has cut it short.
    stop: Option<Stop>,
    /// The search for the part has not reached its end.
    is_unfinished: bool,
}

impl Violation<'_> {
    pub fn explain(&self, limits: &Limits) -> Explanation {
        self.explain_within(limits, &Allowance::new(i64::MAX)).explanation
    }

    /// Whether a verified claim shows that the history is violated, whatever the refutation is worth.
    pub(crate) fn is_proved_by_claims(&self, limits: &Limits) -> bool {
        let explained = self.explain_within(limits, &allowance(self.refutation, self.history.len(), 0));
        explained.explanation.counterexample().is_some() || counterexample::has_proof(&explained.explanation)
    }

    fn explain_within(&self, limits: &Limits, allowance: &Allowance) -> Explained {
        let Self { history, model, spec, settle, refutation } = self.as_refuted();
        let history = settled(Cow::Borrowed(history), model);

        let (whole, for_search) = (Meter::start(limits), most_of(limits));
        let searching = Meter::start(&for_search);
        let search = || allowance.during(|| smallest(&history, model, spec, refutation, settle, &for_search));
        let found =
            within(&for_search, search).unwrap_or_else(|_| Smallest { settle, ..Smallest::default() });
        let stop = searching.check().err();

        let smallest = Smallest { limits: Limits { timeout: whole.left(), ..found.limits }, ..found };
        let explanation =
            within(&whole.rest_of(limits), || explain(&history, model, spec, refutation, &smallest));
        Explained {
            explanation: explanation.unwrap_or_else(|_| unexplained()),
            is_unfinished: smallest.is_unfinished,
            part: smallest.part,
            stop: stop.or_else(|| whole.check().err()),
        }
    }

    /// The counterexample of the report, also if it is too large to be shown, and its explanation. This may take much longer than
    /// `explain`.
    pub fn shrink(&self, limits: &Limits) -> (Explanation, Shrunk) {
        if !counterexample::is_of_objects(self.refutation) || self.history.is_picture() {
            return self.shrink_first(limits);
        }
        let whole = Meter::start(limits);
        let rest = || whole.rest_of(limits);

        let Explained { explanation, part, .. } =
            self.explain_within(&most_of(limits), &allowance(self.refutation, self.history.len(), 0));
        if let Some(shrunk) = counterexample::of_report(self, &explanation, part.as_ref(), rest()) {
            return (explanation, shrunk);
        }

        let (explanation, part) = self.shrink_first(&rest());
        let shrunk = counterexample::of_report(self, &explanation, Some(&part), rest());
        (explanation, shrunk.filter(|shrunk| shrunk.minimal).unwrap_or(part))
    }

    /// Searches for a minimal part with far more effort than a report does, and explains that.
    fn shrink_first(&self, limits: &Limits) -> (Explanation, Shrunk) {
        let Self { history, model, spec, settle, refutation } = self.as_refuted();
        let whole = Meter::start(limits);
        let check = |limits| Options { spec: Some(spec), settle, limits };

        let options = ShrinkOptions { check: check(most_of(limits)), ..ShrinkOptions::default() };
        let shrunk = shrink(history, model, spec, refutation, &options);

        let rest = || whole.rest_of(limits);
        let explanation = within(&rest(), || {
            let is_plain = !matches!(refutation, Refutation::Clocked { .. });
            let smallest = Smallest {
                steps: is_plain
                    .then(|| steps(history, model, spec, &shrunk.operations, &check(rest())))
                    .flatten(),
                part: Some(shrunk.clone()),
                is_unfinished: !shrunk.minimal,
                numbered: Numbered::of(history, &rest()),
                settle,
                limits: rest(),
            };
            explain(history, model, spec, refutation, &smallest)
        });
        (explanation.unwrap_or_else(|_| unexplained()), shrunk)
    }
}

/// The limits of the search for a small part. They leave the time to verify the claims about what it has found.
fn most_of(limits: &Limits) -> Limits {
    Limits { timeout: limits.timeout.map(|timeout| timeout / 4 * 3), ..limits.clone() }
}

/// What stands for an explanation that a limit has ended.
fn unexplained() -> Explanation {
    Explanation::of_operations("A limit ended the search for the operations that show it", Vec::new())
}

impl Pipeline {
    /// Explains a violation in the time that is left. Its verdict took so many `looks` of an [`Allowance`].
    pub(crate) fn explain(&self, result: &mut CheckResult, case: Case<'_>, looks: i64) {
        let (CheckStatus::Violated(refutation), Some(spec)) = (&result.status, result.spec) else { return };
        if self.detail == Detail::Verdicts || is_by_steps(result, case.history) {
            return;
        }
        let (mut limits, _guard) = case.supervisor.begin();
        limits.timeout = limits.timeout.map(|timeout| timeout.saturating_sub(result.elapsed));
        let _step = case.supervisor.explaining(limits.timeout);

        let (model, settle) = (result.model, self.settle(case.history));
        let explained = caught(|| {
            let violation =
                Violation { history: &clocked(case.history, model, settle), model, spec, settle, refutation };
            let Explained { explanation, stop, is_unfinished, .. } =
                violation.explain_within(&limits, &allowance(refutation, case.history.len(), looks));
            let simpler = counterexample::certificates(refutation, &explanation);
            let note = match stop {
                Some(stop) => Some(Note::cut_short(case.supervisor.cause(stop))),
                None if is_unfinished && !counterexample::has_proof(&explanation) => {
                    Some(Note::info(OUT_OF_STEPS))
                }
                None => None,
            };
            (explanation, simpler, note)
        });
        let (explanation, simpler, note) = match explained {
            Ok(explained) => explained,
            Err(fault) => return note_fault(result, &fault),
        };

        // The claim of a counterexample was verified as a core. That need not be repeated if it was about the same check.
        let is_core_verified = explanation.counterexample().is_some()
            && matches!(model, Model::Linearizable | Model::Sequential)
            && matches!(settled(Cow::Borrowed(case.history), model), Cow::Borrowed(_));
        let is_valid = |simpler: &Refutation| {
            is_core_verified && matches!(simpler, Refutation::Core { .. })
                || self.proves(case, model, spec, &Certificate::Refutation(simpler.clone()))
        };

        result.explanation = Some(explanation);
        result.notes.extend(note);
        if let Some(simpler) = simpler.into_iter().find(is_valid) {
            result.status = CheckStatus::Violated(simpler);
        }
        #[cfg(feature = "formats")]
        self.question_counterexample(result, case);
    }

    /// Whether evidence that did not come from the check of a model is valid for it.
    pub(crate) fn proves(
        &self,
        case: Case<'_>,
        model: Model,
        spec: SpecKind,
        certificate: &Certificate,
    ) -> bool {
        let (limits, _guard) = case.supervisor.begin();
        let options = VerifyOptions { settle: self.settle(case.history), limits, steps: None };
        verify(&clocked(case.history, model, options.settle), model, spec, certificate, &options)
            == Ok(Verification::Verified)
    }
}

/// Gives the results of one history the text of its input, and its explanations the ids that stand there.
#[cfg(feature = "formats")]
pub fn attach_lines(
    results: &mut [CheckResult],
    history: &History,
    lines: &std::sync::Arc<tribunal_formats::Lines>,
) {
    let explanations = results.iter().filter_map(|result| result.explanation.as_ref());
    let shown = Vec::from_iter(explanations.flat_map(|explanation| explanation.operations.iter().copied()));
    let ids = if shown.is_empty() { Default::default() } else { lines.ids(history, &shown) };

    for result in results {
        #[cfg(feature = "verdict")]
        result.lines.replace(lines.clone());
        result.explanation.iter_mut().for_each(|explanation| explanation.ids.clone_from(&ids));
    }
}

/// A fault beside a verdict must not lose it. But a test must see the fault, and a false claim is one.
pub(crate) fn note_fault(result: &mut CheckResult, fault: &str) {
    if tribunal_explain::self_check::is_enabled() {
        *result = unreported(result, fault);
    }
}

/// What the search for a smaller counterexample may take: half as much as the verdict, and enough for any ordinary history.
fn allowance(refutation: &Refutation, operations: usize, looks: i64) -> Allowance {
    const ORDINARY_LOOKS: i64 = 1 << 20;
    const ORDINARY_STEPS: i64 = 1 << 24;
    const STEPS_PER_LOOK: i64 = 1 << 10;
    const STEPS_PER_OPERATION: i64 = 1 << 8;

    // Other refutations are small already. Their reports need the same check once more.
    if !matches!(refutation, Refutation::Core { .. }) {
        return Allowance::new(i64::MAX);
    }

    // A part of a history may be far harder than the whole, and a search does much work between two looks.
    let ordinary = ORDINARY_STEPS + STEPS_PER_OPERATION * operations as i64;
    Allowance::with_steps(
        ORDINARY_LOOKS.max(looks / 2),
        ordinary.max(STEPS_PER_LOOK.saturating_mul(looks / 2)),
    )
}
