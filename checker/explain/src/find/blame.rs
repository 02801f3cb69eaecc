//! Chooses the operation to blame. The verifier refuses an innocent one, so this only ranks the candidates.

use super::Claims;
use crate::culprit;
use crate::explanation::in_time;
use crate::subject::{ENUMERATED, SHOWN};
use tribunal_checker::certificate::{OneStep, Refutation};
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::shrink::Shrunk;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::steps::Steps;
use tribunal_claims::{Anomaly, At, Claim, Counterexample};

/// Blames one of the `suspects`, which are the choices of the proofs, the best first. If all are innocent, it is the last of the
/// shown operations that is not, as people expect.
pub(super) fn of_object(
    suspects: impl IntoIterator<Item = Option<OpId>>,
    steps: Option<&Steps>,
    part: Option<&Shrunk>,
    shown: &[OpId],
    claims: &mut Claims<'_>,
) -> Option<OpId> {
    let latest = in_time(claims.subject.history, shown).into_iter().rev().take(SHOWN);
    let candidates = suspects.into_iter().flatten().chain(latest);
    if claims.verifier().has_proof() {
        return first_guilty(candidates, claims);
    }

    // The order of the steps is claimed later, and is then the only proof.
    let candidate = steps.map(|steps| steps.misfit).or_else(|| within(part?, candidates, claims));
    first_guilty(candidate, claims)
}

/// The first candidate that repairs a small part. The verifier could not confirm that the other operations do not matter, so the
/// report does not claim that part.
fn within(part: &Shrunk, candidates: impl Iterator<Item = OpId>, claims: &Claims<'_>) -> Option<OpId> {
    if part.operations.len() > ENUMERATED {
        return None;
    }
    let open = Counterexample {
        operations: part.operations.clone(),
        pending: part.pending.clone(),
        needed: Vec::new(),
        is_closed: false,
    };

    let mut scratch = Claims::new(claims.subject, claims.verifier.options().clone());
    scratch.attempt(Claim::Counterexample(open)).then(|| first_guilty(candidates, &mut scratch))?
}

/// Blames a transaction for an anomaly that was accepted, and returns its wrong step.
pub(super) fn of_anomaly(history: &History, anomaly: &Anomaly, claims: &mut Claims<'_>) -> Option<At> {
    let candidates = culprit::candidates(history, claims.verifier().transactions()?, anomaly);
    let blamed = first_guilty(candidates.iter().map(|at| at.operation), claims)?;
    candidates.into_iter().find(|at| at.operation == blamed)
}

/// Blames the first of the candidates that the verifier accepts.
pub(super) fn first_guilty(
    candidates: impl IntoIterator<Item = OpId>,
    claims: &mut Claims<'_>,
) -> Option<OpId> {
    let mut tried = std::collections::HashSet::new();
    candidates
        .into_iter()
        .find(|&operation| tried.insert(operation) && claims.attempt(Claim::Misfit { operation }))
}

/// Two final reads of a register that disagree break the rule alike. This turns it against the one whose value was overwritten.
pub(super) fn against_older_read(
    history: &History,
    spec: SpecKind,
    mut refutation: Refutation,
) -> Refutation {
    let written_at = |read: OpId, time: fn(&History, OpId) -> i64| {
        let found = history.micro(read);
        let writes_it = |&op: &OpId| {
            history.micros(op).any(|step| {
                step.function == Function::Write && (step.key(), step.value) == (found.key(), found.value)
            })
        };
        history
            .ops()
            .filter(|&op| history.outcome(op) == Outcome::Ok)
            .filter(writes_it)
            .map(|op| time(history, op))
            .max()
    };

    if let Refutation::OneStep { kind: OneStep::Diverged, read, with } = &mut refutation
        && let [other] = &mut with[..]
        && spec == SpecKind::Register
        && written_at(*other, History::end) < written_at(*read, History::start)
    {
        std::mem::swap(read, other);
    }
    refutation
}
