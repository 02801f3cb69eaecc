//! Session guarantees that need `monotonic-reads` to show their violations.
//!
//! The usual test of monotonic writes, or of writes that follow reads, reads an effect and then misses its cause. Alone, these
//! guarantees allow that, because the second read may have gone to another replica. So their pass names the pair to ask for. If
//! the history violates that pair although its reads are monotonic, the test has most likely found its bug, and must not pass.

use crate::caught;
use crate::clocked::clocked;
use crate::pipeline::{Case, Pipeline};
use crate::supervisor::{Task, allowance_for};
use crate::verify::objection;
use crate::violation::Violation;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::history::History;
use tribunal_checker::limits::{Limits, Meter, Purpose};
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_explain::notation::words;
use tribunal_report::{CheckResult, CheckStatus, Explanation, Note, Problem, ProblemKind, VerdictKind};

/// The bytes for the tables of the pair's check, and more for each operation.
const MEMORY: (u64, u64) = (1 << 28, 1 << 11);

/// Guarantees about writes that were asked for without monotonic reads.
#[derive(Clone, Copy, Debug)]
pub struct Unpaired(Guarantees);

impl Unpaired {
    /// `None` for all other models.
    pub fn of(model: Model) -> Option<Self> {
        let Model::Session(set) = model else { return None };
        let is_about_writes =
            set.contains(Guarantees::MONOTONIC_WRITES) || set.contains(Guarantees::WRITES_FOLLOW_READS);
        (is_about_writes && !set.contains(Guarantees::MONOTONIC_READS)).then_some(Self(set))
    }

    /// The model to ask for.
    pub fn pair(self) -> Model {
        Model::Session(self.0 | Guarantees::MONOTONIC_READS)
    }

    /// The note of a pass.
    pub fn advice(self) -> String {
        format!(
            "{} alone lets each read go to another replica; to test readers that stay on one, ask for {}",
            self.0,
            self.pair()
        )
    }

    /// The refutation of the pair, if a short check finds one and monotonic reads hold.
    fn refutation(self, history: &History, spec: SpecKind, limits: &Limits) -> Option<Refutation> {
        let meter = Meter::start(limits);
        let memory = limits.memory.unwrap_or(u64::MAX).min(MEMORY.0 + MEMORY.1 * history.len() as u64);
        let verdict = |model: Model, purpose: Purpose| {
            let task = Task { history, model, spec: Some(spec), settle: 0, purpose: purpose.briefly() };
            let limits = Limits { memory: Some(memory), ..meter.rest_of(limits) };
            allowance_for(history.len())
                .during(|| task.run(limits, None))
                .ok()
                .map(|judgement| judgement.verdict)
        };

        let alone = verdict(Model::Session(Guarantees::MONOTONIC_READS), Purpose::VERDICT)?;
        match matches!(alone, Decision::Consistent(_)).then(|| verdict(self.pair(), Purpose::ANSWER))?? {
            Decision::Violated(refutation) => Some(refutation),
            _ => None,
        }
    }
}

impl Pipeline {
    /// Gives a pass of [`Unpaired`] guarantees its advice, and the counterexample of the pair as a problem.
    pub(crate) fn check_pair(&self, result: &mut CheckResult, case: Case<'_>) {
        let (Some(unpaired), Some(spec), VerdictKind::Consistent) =
            (Unpaired::of(result.model), result.spec, result.status.kind())
        else {
            return;
        };
        let pair = unpaired.pair();

        if has_logs(case.history, spec) || self.asks_for(case.name, pair) {
            return;
        }

        // For a vacuous result, the advice is the remedy, which belongs right below the reason.
        let at = if result.vacuous { 0 } else { result.notes.len() };
        result.notes.insert(at, Note::info(unpaired.advice()));

        let Some(refutation) = self.refute_pair(unpaired, spec, result, case) else { return };
        let mut violation = CheckResult {
            status: CheckStatus::Violated(refutation),
            spec: Some(spec),
            ..self.result(case, pair)
        };
        self.explain(&mut violation, case, 0);

        let mut message = format!("the history violates {pair}, although monotonic-reads alone holds");
        message.extend(violation.explanation.map(|explanation| counterexample(case.history, &explanation)));
        result.problems.push(Problem::new(ProblemKind::ViolatedPair, message));
    }

    /// Marks the guarantees of a profile that hold alone, although their pairs are violated.
    pub(crate) fn mark_pairs(&self, results: &mut [CheckResult], case: Case<'_>) {
        let is = |set, kind| {
            results.iter().any(|result| result.model == Model::Session(set) && result.status.kind() == kind)
        };
        // Otherwise each pair holds, or is violated for a reason that the profile shows already.
        if is(Guarantees::ALL, VerdictKind::Consistent)
            || !is(Guarantees::MONOTONIC_READS, VerdictKind::Consistent)
        {
            return;
        }
        for result in results.iter_mut().filter(|result| result.status.kind() == VerdictKind::Consistent) {
            if let Some((unpaired, spec)) = Unpaired::of(result.model).zip(result.spec)
                && !has_logs(case.history, spec)
            {
                result.violated_pair =
                    result.problems.iter().any(|problem| problem.kind == ProblemKind::ViolatedPair)
                        || self.refute_pair(unpaired, spec, result, case).is_some();
            }
        }
    }

    /// The refutation of the pair of a pass, unless the verifier objects to it. Then the pass gets a note.
    fn refute_pair(
        &self,
        unpaired: Unpaired,
        spec: SpecKind,
        result: &mut CheckResult,
        case: Case<'_>,
    ) -> Option<Refutation> {
        let (mut limits, _guard) = case.supervisor.begin();
        limits.timeout = limits.timeout.map(|timeout| timeout.saturating_sub(result.elapsed));
        let pair = unpaired.pair();
        let history = &*clocked(case.history, pair, 0);
        let refutation = caught(|| unpaired.refutation(history, spec, &limits)).ok()??;

        let found = Violation { history, model: pair, spec, settle: 0, refutation: &refutation };
        if !self.trusts_engine
            && let Some(bug) = objection(&found, case.supervisor)
        {
            result.notes.push(Note::info(format!("{pair} is unknown: {}", bug.progress)));
            return None;
        }
        Some(refutation)
    }
}

/// The logs of replicas show each guarantee by itself.
fn has_logs(history: &History, spec: SpecKind) -> bool {
    spec == SpecKind::Register && !history.logs().is_empty()
}

/// The lines that a problem quotes: what is wrong, and the operations that show it.
fn counterexample(history: &History, explanation: &Explanation) -> String {
    let operations = explanation.operations.iter().map(|&op| match history.place(op) {
        Some(place) => format!("\n{place}: {}", words(history, op)),
        None => format!("\noperation {op}: {}", words(history, op)),
    });
    format!("\n{}.{}", explanation.headline(), String::from_iter(operations))
}
