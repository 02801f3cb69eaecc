//! The claim of a proof by paths, and the operations that its report shows.

use super::{Claims, proof};
use crate::missed;
use crate::paths::{self, Conflict};
use crate::subject::{SHOWN, Subject};
use tribunal_checker::certificate::{Branch, Refutation};
use tribunal_checker::history::{History, OpId};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_claims::Claim;

/// A proof that the verifier has accepted for the whole history.
pub(super) struct Proven {
    /// At most `SHOWN` operations, ascending.
    pub(super) shown: Vec<OpId>,
    /// The operations that its cases blame. That of the headline is first.
    pub(super) suspects: Vec<OpId>,
}

/// Claims a proof among the operations `about`, or else the engine's cycle.
pub(super) fn add(
    subject: Subject<'_>,
    about: &[OpId],
    refutation: &Refutation,
    claims: &mut Claims<'_>,
) -> Option<Proven> {
    let Subject { history, model, spec } = subject;
    if spec != SpecKind::Register || !has_paths(history, model) {
        return None;
    }

    let of_engine = match refutation {
        Refutation::Cycle { edges, lemmas } => {
            Some(vec![Branch { given: Vec::new(), edges: edges.clone(), lemmas: lemmas.clone() }])
        }
        _ => None,
    };
    let mut proofs = proof::by_cases(history, model, about).into_iter().chain(of_engine);
    let branches = proofs.find(|branches| claims.attempt(Claim::of_branches(branches)))?;

    let cases = paths::ranked(history, &branches);
    let mut shown = ends(history, cases.first()?.0.branch, &cases.first()?.1);
    for (cycle, _) in &cases {
        let new: Vec<OpId> = cycle.branch.named().into_iter().filter(|op| !shown.contains(op)).collect();
        if shown.len() + new.len() <= SHOWN {
            shown.extend(new);
        }
    }

    shown.sort_unstable();
    let suspects = cases.iter().filter_map(|case| case.1.blamed()).filter(|op| shown.contains(op)).collect();
    Some(Proven { shown, suspects })
}

/// Whether a violation is best told as a path. With real time or with the logs of replicas there is a simpler reason.
fn has_paths(history: &History, model: Model) -> bool {
    use Model::{Cache, Causal, CausalConvergent, CausalWeak, Fifo, Processor, Sequential, Session, Slow};
    match model {
        Sequential | Causal | CausalWeak | CausalConvergent | Fifo | Processor | Cache | Slow => true,
        Session(_) => history.logs().is_empty(),
        _ => model.is_synchronised(),
    }
}

/// The operations of a cycle. Of a long one, they are the wrong read with the write that it missed, and the first and last others.
fn ends(history: &History, branch: &Branch, conflict: &Conflict) -> Vec<OpId> {
    let mut shown = Vec::from_iter(conflict.blamed());
    if let Conflict::Stale { missed, .. } | Conflict::Orders { missed, .. } = conflict {
        shown.push(missed.write);
    }

    let mut others = missed::named(history, branch.edges.iter().chain(&branch.lemmas));
    others.retain(|op| !shown.contains(op));
    let room = SHOWN - shown.len();
    if others.len() > room {
        others.drain(room / 2..others.len() - room / 2);
    }

    shown.extend(others);
    shown
}
