//! Makes the operations that a report shows a counterexample: they violate the model, and no other operation could explain them.
//!
//! A proof may name fewer, such as a read of a list without the appends that it found. These are added as long as there is room.
//! `shrink` and the certificate then take their operations from the report.

use super::{Claims, legal};
use crate::minimise::{LONG, part_around};
use crate::subject::{ENUMERATED, SHOWN, SHOWN_IF_NEEDED, Subject};
use tribunal_checker::history::{OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::shrink::Shrunk;
use tribunal_claims::{At, Claim, Counterexample, cited};

/// The most operations of a counterexample that is enumerated once for each of them.
const ENUMERATED_OFTEN: usize = 7;

/// Claims that the ascending operations violate the model, if the verifier can confirm that.
pub(super) fn claim(
    subject: Subject<'_>,
    (operations, pending): (&[OpId], &[OpId]),
    is_closed: bool,
    claims: &mut Claims<'_>,
) -> Option<Counterexample> {
    let Subject { history, model, .. } = subject;
    let is_searched =
        matches!(model, Model::Linearizable | Model::Strict | Model::Sequential) && !history.has_levels();
    if operations.len() > if is_searched { SHOWN } else { ENUMERATED } {
        return None;
    }

    let is_needed = |op: &&OpId| {
        let part = history.subset(operations, &[pending, &[**op]].concat());
        legal::witness(subject, &part, claims).is_some()
    };
    // Without a reason, the blame rests on which results are needed.
    let is_tested = is_searched && !claims.has_reason() || operations.len() <= ENUMERATED_OFTEN;
    let certain =
        operations.iter().filter(|op| history.outcome(**op) == Outcome::Ok && !pending.contains(op));
    let needed = certain.filter(|_| is_tested).filter(is_needed).copied().collect();

    let claim =
        Counterexample { operations: operations.to_vec(), pending: pending.to_vec(), needed, is_closed };
    claims.attempt(Claim::Counterexample(claim.clone())).then_some(claim)
}

/// Whether the ascending operations are a counterexample that can be shown.
pub(super) fn is_closed(operations: Vec<OpId>, claims: &Claims<'_>) -> bool {
    let claim = Counterexample { operations, pending: Vec::new(), needed: Vec::new(), is_closed: true };
    claim.operations.len() <= SHOWN && claims.verifier().check(&Claim::Counterexample(claim)).is_ok()
}

/// A counterexample that has the ascending operations `named` and can be shown, and its pending operations. `known` is a small
/// counterexample of the history.
pub(super) fn around(
    subject: Subject<'_>,
    named: &[OpId],
    known: Option<&Shrunk>,
    claims: &Claims<'_>,
) -> Option<(Vec<OpId>, Vec<OpId>)> {
    if let Some(known) = known.filter(|known| has_all(known, named)) {
        return Some((known.operations.clone(), known.pending.clone()));
    }
    // The search passes over the whole history, and is unlikely to succeed where the first one failed.
    if named.len() > SHOWN || known.is_none() && subject.history.len() > LONG {
        return None;
    }

    let part = part_around(subject, named, &claims.verifier().options().limits);
    (part.operations.len() <= SHOWN && has_all(&part, named)).then_some((part.operations, part.pending))
}

/// Shows more of a large counterexample if the operations shown so far satisfy the model, or else notes that they are too few.
pub(super) fn complete(subject: Subject<'_>, known: Option<&Shrunk>, claims: &mut Claims<'_>) {
    let is_consistent = |operations: &[OpId]| {
        legal::witness(subject, &subject.history.subset(operations, &[]), claims).is_some()
    };
    let shown = claims.shown();
    let is_shown = |claim: &Claim| matches!(claim, Claim::Counterexample(part) if part.operations == shown);
    if claims.kept().iter().any(is_shown) || !is_consistent(&shown) {
        return;
    }

    let cited = cited(claims.kept());
    let search = || part_around(subject, &cited, &claims.verifier().options().limits).operations;
    let known = known.filter(|known| has_all(known, &shown)).map(|known| known.operations.clone());
    let whole = known.or_else(|| (cited.len() <= SHOWN_IF_NEEDED).then(search));

    let suffices = |operations: &Vec<OpId>| operations.len() <= SHOWN_IF_NEEDED && !is_consistent(operations);
    match whole.into_iter().chain([cited]).find(suffices) {
        Some(operations) => claims.show(operations.into_iter().map(At::first)),
        None => claims.is_excerpt = true,
    }
}

fn has_all(part: &Shrunk, operations: &[OpId]) -> bool {
    operations.iter().all(|op| part.operations.binary_search(op).is_ok())
}
