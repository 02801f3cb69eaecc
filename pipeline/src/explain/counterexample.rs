//! Gives the certificate and `shrink` the counterexample of the report. A history may have many, and the engine stops at any one.

use crate::violation::Violation;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::engine::Options;
use tribunal_checker::history::{History, OpId};
use tribunal_checker::limits::Limits;
use tribunal_checker::naive::NaiveOptions;
use tribunal_checker::shrink::{ShrinkOptions, Shrunk, shrink_around};
use tribunal_explain::make::cited;
use tribunal_explain::{Claim, Explanation};

/// Whether a refutation is about plain operations. Isolation levels, versions, protocols and clocks have evidence of their own.
pub(super) fn is_of_objects(refutation: &Refutation) -> bool {
    use Refutation::{Cases, Core, Cycle, OneStep};
    matches!(refutation, Core { .. } | Cycle { .. } | Cases(_) | OneStep { .. })
}

/// What should replace the engine's refutation, the best first. The caller must verify it.
pub(super) fn certificates(refutation: &Refutation, explanation: &Explanation) -> Vec<Refutation> {
    let shown = &explanation.operations;
    let is_core = matches!(refutation, Refutation::Core { .. });
    if !is_of_objects(refutation) || !is_core && is_within(&refutation.named(), &cited(&explanation.claims)) {
        return Vec::new();
    }

    // A core is verified by enumeration, if at all. Paths are verified edge by edge.
    let paths =
        explanation.claims.iter().filter(|_| explanation.circle || !is_core).find_map(Claim::refutation);

    let (operations, pending) = match explanation.counterexample() {
        Some(part) => (&part.operations, &part.pending[..]),
        None if !explanation.complete && shown.len() <= NaiveOptions::default().operations => {
            (shown, &[][..])
        }
        None => return Vec::from_iter(paths),
    };
    let is_new = !matches!(refutation, Refutation::Core { operations: own, exhausted: false, .. } if own == operations);
    let core = is_new.then(|| core(operations, pending, explanation.guilty.first().copied()));
    paths.into_iter().chain(core).collect()
}

/// The counterexample that an explanation shows, or shows a part of. `part` is the one that its search began with. Returns `None`
/// if a longer search may find a better explanation.
pub(super) fn of_report(
    violation: &Violation<'_>,
    explanation: &Explanation,
    part: Option<&Shrunk>,
    limits: Limits,
) -> Option<Shrunk> {
    let Violation { history, model, spec, settle, .. } = violation.as_refuted();
    let has_proof = has_proof(explanation);
    // A search that ended at once leaves the whole history, which is no place to go on from.
    let part = part.filter(|part| is_reduced(history, part));
    let is_minimal = part.is_some_and(|part| part.minimal);

    let (shown, cited) = (&explanation.operations, cited(&explanation.claims));
    let (start, kept) =
        match (explanation.counterexample(), part.filter(|part| is_within(shown, &part.operations))) {
            (Some(own), known) if has_proof || is_minimal || known.is_none() => {
                (core(&own.operations, &own.pending, None), &own.operations)
            }
            (None, Some(part)) if has_proof || is_minimal => (
                core(&part.operations, &part.pending, None),
                if is_minimal { &part.operations } else { shown },
            ),
            // The shrinking of replicated types takes its start for violated.
            (None, None) if has_proof || is_minimal && model.is_one_view() => {
                (Refutation::core(cited.clone(), true), &cited)
            }
            _ => return None,
        };

    let options =
        ShrinkOptions { check: Options { spec: Some(spec), settle, limits }, ..ShrinkOptions::default() };
    Some(shrink_around(history, model, spec, &start, kept, &options))
        .filter(|shrunk| is_reduced(history, shrunk))
}

/// Whether an explanation gives a reason that needs no small counterexample.
pub(super) fn has_proof(explanation: &Explanation) -> bool {
    let mut claims = explanation.claims.iter();
    claims
        .any(|claim| matches!(claim, Claim::Reason(_) | Claim::Forced(_) | Claim::Cases(_) | Claim::Rule(_)))
}

fn is_reduced(history: &History, part: &Shrunk) -> bool {
    part.minimal || part.operations.len() < history.len()
}

fn core(operations: &[OpId], pending: &[OpId], stuck: Option<OpId>) -> Refutation {
    let (operations, pending) = (operations.to_vec(), pending.to_vec());
    Refutation::Core { operations, pending, stuck, longest: Vec::new(), exhausted: false }
}

fn is_within(some: &[OpId], ascending: &[OpId]) -> bool {
    some.iter().all(|op| ascending.binary_search(op).is_ok())
}
