//! One view of everything, where a model asks for less.
//!
//! # Problem
//! Some questions are hard: which write was read if a value was written twice, or which of two writes came first for all
//! processes. But most recorded histories come from systems that are better than the model asks for.
//!
//! # Algorithm
//! Before searching for the answer, we try a stronger model with one view, within a small budget: linearizable if times were
//! recorded, and then sequential. Its view, cut down, is the witness.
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
use crate::engine::heuristic::runs;
use crate::engine::total_order::Subject;
use crate::engine::weaken::{of_order, weaken};
use crate::engine::{linearizable, sequential};
use crate::evidence::Witness;
use crate::model::Model;
use crate::problem::contains::Lattice;
use crate::problem::reads_from::LockCalls;
use crate::spec::SpecKind;

/// Finds that a history satisfies the model, if a few passes show that it satisfies a stronger one.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn holds(asked: Question<'_>) -> Found {
    match implied_by(Model::Linearizable, asked)? {
        None if asked.registers.sources.open.is_empty() => sequential(asked),
        found => Ok(found),
    }
}

/// The same by sequential consistency alone. Where values repeat, that takes a search.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn sequential(asked: Question<'_>) -> Found {
    implied_by(Model::Sequential, asked)
}

/// The same by the [runs] of threads. Their order respects plain locks, so it also serves the models that sequential does not imply because
/// it ignores them: happens-before follows that order, in which each read returns the last write.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn by_runs(Question { scope, registers, meter, .. }: Question<'_>) -> Found {
    if scope.history.are_versions_supposed() || !LockCalls::new(scope.history, registers).is_plain {
        return Ok(None);
    }
    let order = runs::order(scope.history, registers, meter)?;
    Ok(order.and_then(|order| of_order(scope.history, &order, scope.model)).map(Finding::holds))
}

fn implied_by(model: Model, Question { scope, meter, .. }: Question<'_>) -> Found {
    let history = scope.history;
    // These procedures know only values.
    if history.are_versions_supposed() {
        return Ok(None);
    }
    if !Lattice::of(history).implies(model, scope.model) || model.needs_times() && !history.is_timed() {
        return Ok(None);
    }

    let subject = Subject { history, kind: SpecKind::Register, model, meter };
    let found = match model {
        Model::Sequential => sequential::find(subject, &sequential::BUDGETS),
        _ => linearizable::find(subject, &linearizable::BUDGETS),
    };
    let Some(witness) = found else { return meter.check().map(|()| None) };

    // The labelling of a pass needs its order of the synchronisation operations.
    let is_needed = scope.wants_witness() || scope.evidence && scope.model.is_synchronised();
    let witness =
        if is_needed { weaken(history, &witness, model, scope.model) } else { Some(Witness::Omitted) };
    Ok(witness.map(Finding::holds))
}
