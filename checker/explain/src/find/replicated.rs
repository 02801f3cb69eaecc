//! The claims about a violation of a weak model on sets, lists or counters. The engine's refutation is small already.

use super::{Claims, blame, counterexample};
use crate::minimise::Smallest;
use crate::subject::{ENUMERATED, FEW, SHOWN, Subject};
use std::cmp::Reverse;
use tribunal_checker::certificate::{Branch, Edge, Refutation, Why, rules};
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::history::OpId;
use tribunal_checker::limits::Purpose;
use tribunal_checker::minimise::closed;
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::shrink::Shrunk;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::replicated::Events;
use tribunal_checker::verdict::Decision;
use tribunal_claims::{At, Claim, Counterexample, Rule};

/// The rule of a derived edge.
pub(crate) fn rule(edge: &Edge) -> Option<&'static str> {
    if let Why::Derived { rule, .. } = edge.why { Some(rule) } else { None }
}

/// Whether an edge is an order of two updates that a read shows.
pub(crate) fn is_order(edge: &Edge) -> bool {
    matches!(rule(edge), Some(rules::LIST_ORDER | rules::OVERWRITTEN))
}

pub(crate) fn find(events: &Events, refutation: &Refutation, smallest: &Smallest, claims: &mut Claims<'_>) {
    // The proof of a part may rest on the absence of other updates.
    let of_part = smallest.part.as_ref().and_then(Shrunk::refutation);
    let of_part =
        of_part.filter(|own| proof(own).is_some_and(|claim| claims.verifier().check(&claim).is_ok()));
    let refutation = of_part.as_ref().unwrap_or(refutation);
    if let Some(claim) = proof(refutation) {
        claims.assert(claim);
    }

    let mut named = refutation.named();
    named.sort_by_key(|&op| Reverse((events.read_of(op), op)));
    let mut suspects = match refutation {
        Refutation::OneStep { read, with, .. } => {
            [vec![*read], own_increments(events, *read, with.first())].concat()
        }
        Refutation::Cycle { edges, .. } => {
            match edges.iter().find(|edge| rule(edge) == Some(rules::MISSED)) {
                Some(missed) => vec![missed.from, missed.to],
                None => {
                    let readers = edges
                        .iter()
                        .filter(|edge| is_order(edge))
                        .filter_map(|edge| edge.way().last().copied());
                    Vec::from_iter(readers.max_by_key(|&op| events.read_of(op)))
                }
            }
        }
        _ => Vec::new(),
    };
    named.retain(|op| !suspects.contains(op));
    suspects.extend(named);
    suspects.truncate(SHOWN);

    claims.show(suspects.iter().copied().map(At::first));
    let has_proof = claims.verifier().has_proof();

    let shown = claims.shown();
    if matches!(refutation, Refutation::Cycle { .. }) && shown.len() <= ENUMERATED {
        claims.attempt(counterexample(shown));
    }
    // The counterexample comes first, because it rules out the suspects that no other result would repair.
    if has_proof {
        blame::first_guilty(suspects, claims);
    }

    let whole = closed(events, &tribunal_claims::cited(claims.kept()));
    if whole.len() <= SHOWN {
        claims.show(whole.into_iter().map(At::first));
    } else {
        counterexample::complete(claims.subject, smallest.part.as_ref(), claims);
    }
}

/// The last few increments of a process before its read of a counter, and after an `earlier` read.
fn own_increments(events: &Events, read: OpId, earlier: Option<&OpId>) -> Vec<OpId> {
    let Some(read) = events.read_of(read).filter(|_| events.spec == SpecKind::Counter) else {
        return Vec::new();
    };
    let since = earlier.and_then(|&earlier| events.read_of(earlier));
    let is_between =
        |&&update: &&u32| Some(update) > since && events.is_guaranteed(Guarantees::ALL, update, read);
    events.relevant(read).iter().rev().filter(is_between).take(FEW).map(|&update| events[update].op).collect()
}

fn proof(refutation: &Refutation) -> Option<Claim> {
    match refutation.clone() {
        Refutation::Cycle { edges, lemmas } => {
            Some(Claim::of_branches(&[Branch { given: Vec::new(), edges, lemmas }]))
        }
        Refutation::OneStep { kind, read, with } => {
            Some(Claim::Rule(Rule { rule: kind.name().into(), operation: read, with }))
        }
        Refutation::Core { operations, exhausted: false, .. } => Some(counterexample(operations)),
        _ => None,
    }
}

fn counterexample(operations: Vec<OpId>) -> Claim {
    Claim::Counterexample(Counterexample {
        operations,
        pending: Vec::new(),
        needed: Vec::new(),
        is_closed: true,
    })
}

/// The neighbouring models that hold, if the violation may be one of the order of updates alone. These are verdicts of the
/// engine, like the violation itself.
pub(crate) fn neighbours(
    Subject { history, model, spec }: Subject<'_>,
    refutation: &Refutation,
    smallest: &Smallest,
) -> Vec<Model> {
    let is_about_order = match refutation {
        Refutation::Cycle { edges, lemmas } => edges.iter().chain(lemmas).any(is_order),
        other => matches!(other, Refutation::Core { .. }) && spec != SpecKind::Counter,
    };
    let options = Options { spec: Some(spec), limits: smallest.limits.clone(), ..Options::default() };
    let holds = |&other: &Model| {
        let judged = || check(history, other, Request::new(&options, Purpose::VERDICT.briefly()));
        other != model && judged().is_ok_and(|judgement| matches!(judgement.verdict, Decision::Consistent(_)))
    };
    if !is_about_order || !holds(&Model::CausalWeak) {
        return Vec::new();
    }

    let opposite =
        if matches!(model, Model::Causal | Model::Fifo) { Model::CausalConvergent } else { Model::Causal };
    if holds(&opposite) {
        return vec![opposite, Model::CausalWeak];
    }
    let guarantees = [Guarantees::MONOTONIC_READS, Guarantees::READ_YOUR_WRITES].map(Model::Session);
    [Model::CausalWeak].into_iter().chain(guarantees.into_iter().filter(holds)).collect()
}
