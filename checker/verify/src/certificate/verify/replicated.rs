//! Certificates of the weak models on sets, lists and counters.
//!
//! A witness of linearizable or sequential is accepted too, because one order of everything satisfies all these models.

mod cycle;
mod results;
mod state;
mod visibility;

pub use results::sum_bounds;

use super::Case;
use super::fault::{Fault, refuted};
use crate::evidence::{Certificate, OneStep, Refutation, Witness};
use crate::history::OpId;
use crate::model::Model;
use crate::spec::replicated::{Action, Events, Unfit, guarantees};
use results::Results;
use rustc_hash::FxHashSet;

pub(super) fn check(case: &Case<'_>, certificate: &Certificate) -> Result<(), Fault> {
    let events = &Events::of(case.history, case.spec).map_err(|unfit| match unfit {
        Unfit::Spec(error) => error.into(),
        other => Fault::Unverified(other.to_string()),
    })?;
    let results = Results { events, set: guarantees(case.model) };

    let refutation = match certificate {
        Certificate::Refutation(refutation) => refutation,
        Certificate::Witness(Witness::Visibility(visibility)) => {
            return visibility::check(events, case.model, visibility);
        }

        Certificate::Witness(witness) => return case.with_model(Model::Sequential).witness(witness),
    };

    case.orders.known(&refutation.named())?;
    match refutation {
        Refutation::Cycle { edges, lemmas } => cycle::check(results, case.model, edges, lemmas),
        Refutation::OneStep { kind, read, with } if breaks(results, *kind, *read, with) == Some(true) => {
            Ok(())
        }
        Refutation::Core { operations, pending, .. } if pending.is_empty() => {
            match left_out(events, operations) {
                Some(op) => {
                    refuted(format!("the core leaves out operation {op}, which could explain the rest"))
                }
                None => super::core::is_violated(case, operations, &[]),
            }
        }
        _ => refuted(format!("it does not show that {} violates {}", case.spec.with_article(), case.model)),
    }
}

/// Whether a read breaks a rule by itself.
fn breaks(results: Results<'_>, kind: OneStep, read: OpId, with: &[OpId]) -> Option<bool> {
    let events = results.events;
    let number = events.read_of(read)?;

    Some(match (kind, with, &events[number].action) {
        (OneStep::ThinAir, [], _) => results.is_unexplained(number),
        (OneStep::Repeated, [], _) => results.repeats(number),
        (OneStep::WrongSum, [] | [_], Action::Sum(sum)) => {
            !sum_bounds(events, results.set, read, with.first().copied())?.contains(sum)
        }
        _ => false,
    })
}

/// An update that a core lacks, of an element that it names or of a counter that it reads.
///
/// Without one, the restriction of any witness to the core gives each of its reads. All other elements are absent, at first and there.
fn left_out(events: &Events, operations: &[OpId]) -> Option<OpId> {
    let members: FxHashSet<OpId> = operations.iter().copied().collect();
    let (mut elements, mut read_keys) = (FxHashSet::default(), FxHashSet::default());

    for event in events.all.iter().filter(|event| members.contains(&event.op)) {
        elements.extend(event.found().iter().copied());
        match event.action {
            Action::Insert(element) | Action::Remove(element) | Action::Contains(element, _) => {
                elements.insert(element);
            }
            Action::Elements(_) | Action::Sum(_) => _ = read_keys.insert(event.key),
            _ => {}
        }
    }

    let mut others = events.all.iter().filter(|event| !members.contains(&event.op));
    let needed = others.find(|event| match event.action {
        Action::Insert(element) | Action::Remove(element) => {
            elements.contains(&element) || events.is_initial(element) && read_keys.contains(&event.key)
        }
        Action::Increment(_) => read_keys.contains(&event.key),
        _ => false,
    });
    needed.map(|event| event.op)
}
