//! One view of everything, where a model asks for less.
//!
//! # Problem
//! Some questions are hard: which write was read if a value was written twice, or which of two writes came first for all
//! processes. But most recorded histories come from systems that are better than the model asks for.
//!
//! # Algorithm
//! Before searching for the answer, we try a stronger model with one view, within a small budget: linearizable if times were
//! recorded, then an order of [nearly everything](super::nearly), then sequential. Its view, cut down, is the witness.
//!
//! # Why it is correct
//! By the lattice, the stronger model implies the requested one for this history. A test checks that the witness is verified. If
//! the stronger model is violated, or not decided within the budget, there is no verdict. Budgets are counted in steps, not by
//! the clock.
//!
//! # Complexity
//! O(n log n), and the budget.

use super::table::{Found, Question};
use crate::engine::finding::Finding;
use crate::engine::total_order::Subject;
use crate::engine::weaken::weaken;
use crate::engine::{linearizable, sequential};
use crate::evidence::Witness;
use crate::limits::try_ask;
use crate::model::Model;
use crate::problem::contains::Lattice;
use crate::spec::SpecKind;

/// Finds that a history satisfies the model, if a quick check shows that it satisfies a stronger one.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn holds(Question { scope, meter, .. }: Question<'_>) -> Found {
    let (history, kind) = (scope.history, SpecKind::Register);
    let lattice = Lattice::of(history);
    for model in [Model::Linearizable, Model::Sequential] {
        if !lattice.implies(model, scope.model) || model.needs_times() && !history.is_timed() {
            continue;
        }
        let subject = Subject { history, kind, model, meter };
        let found = match model {
            Model::Sequential => sequential::find(subject, &sequential::BUDGETS),
            _ => linearizable::find(subject, &linearizable::BUDGETS),
        };
        if let Some(witness) = found
            && let Some(witness) = if scope.evidence {
                weaken(history, &witness, model, scope.model)
            } else {
                Some(Witness::Omitted)
            }
        {
            return Ok(Some(Finding::holds(witness)));
        }
        meter.check()?;
        if model == Model::Linearizable
            && let Some(finding) = try_ask("nearly-linearizable", || super::nearly::holds(scope, meter))?
        {
            return Ok(Some(finding));
        }
    }
    Ok(None)
}
