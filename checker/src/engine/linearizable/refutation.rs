//! Turns a procedure's findings about a violation into evidence: a small core wherever possible.

use super::compiled::Compiled;
use super::{Budgets, oracle};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Clue;
use crate::engine::total_order::interval_search::portfolio::{NO_EARLY_REFUTATION, Searched};
use crate::engine::total_order::part::Part;
use crate::engine::work;
use crate::evidence::{ENUMERABLE, Refutation};
use crate::history::{Function, History, OpId, Outcome, Value};
use crate::minimise::total_order::{self, Violation, with_all_sources};
use crate::problem::interval;
use crate::problem::prefixes::Prefix;
use crate::problem::prefixes::prefixes;
use crate::spec::{Decoder, SpecKind};
use tribunal_base::sort::Sort;

/// The evidence that a part is violated.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn refute(
    part: &Part<'_>,
    budgets: &Budgets,
    decoder: &mut Decoder<'_>,
    clue: Clue,
) -> Result<Refutation, CheckError> {
    match clue {
        Clue::Shown(refutation) => Ok(refutation),
        Clue::Core(refutation) => with_stuck(part, budgets, decoder, refutation),
        Clue::Doubt(operations) => {
            let exhausted = operations.len() > ENUMERABLE;
            with_stuck(part, budgets, decoder, conflict(None, operations, exhausted))
        }
        Clue::Among(ops) => Ok(small(&Part { ops: &ops, ..*part }, budgets, Vec::new(), None, Vec::new())),
        Clue::Conflicting { stuck, conflict, within } => {
            until(&Part { ops: &within, ..*part }, budgets, decoder, stuck, conflict)
        }
        Clue::Stuck { op, prefixes, longest } => Ok(small(part, budgets, prefixes, op, longest)),
        Clue::Window { ops, has_head, clue } => {
            let refutation = refute(&Part { ops: &ops, ..*part }, budgets, decoder, *clue)?;
            Ok(of_whole(part, budgets, &ops, has_head, refutation))
        }
    }
}

/// A small core of the operations called before the one that is stuck.
fn small(
    part: &Part<'_>,
    budgets: &Budgets,
    prefixes: Vec<Prefix>,
    stuck: Option<OpId>,
    longest: Vec<OpId>,
) -> Refutation {
    let violates = &oracle(part.subject(), budgets);
    total_order::refute(Violation {
        prefixes,
        stuck,
        longest,
        ..part.subject().violation(part.ops, violates)
    })
}

/// The evidence for operations in conflict, of which `stuck` returns last.
fn until(
    part: &Part<'_>,
    budgets: &Budgets,
    decoder: &mut Decoder<'_>,
    stuck: OpId,
    operations: Vec<OpId>,
) -> Result<Refutation, CheckError> {
    if matches!(part.kind, SpecKind::Queue | SpecKind::Stack | SpecKind::PriorityQueue) {
        return Ok(small(part, budgets, Vec::new(), Some(stuck), Vec::new()));
    }
    let interval = |op| interval(part.history, part.model, op);
    let until = interval(stuck).1;
    let is_early = |op| until.is_none_or(|until| interval(op).0 <= until);
    let changing = part.ops.iter().filter(|&&op| changes(part.history, op) && is_early(op)).count();
    if changing > ENUMERABLE {
        return Ok(conflict(Some(stuck), operations, true));
    }
    // So few operations lead to the violation that it can be enumerated.
    let Compiled { problem, .. } = Compiled::new(part, decoder)?;
    let item = problem.op.iter().position(|&op| op == stuck).unwrap_or(0);
    let last = problem.events.len().saturating_sub(1) as u32;
    let prefixes = prefixes(&problem, problem.deadline[item].min(last));
    Ok(small(part, budgets, prefixes, Some(stuck), Vec::new()))
}

/// Adds to a core the operation on which a search would get stuck, because that explains most to a reader.
fn with_stuck(
    part: &Part<'_>,
    budgets: &Budgets,
    decoder: &mut Decoder<'_>,
    mut refutation: Refutation,
) -> Result<Refutation, CheckError> {
    if let Refutation::Core { operations, stuck, longest, exhausted: false, .. } = &mut refutation {
        let compiled = Compiled::new(&Part { ops: operations, ..*part }, decoder)?;
        if let Ok(Searched::Stuck { op, longest: placed, .. }) =
            compiled.solve(NO_EARLY_REFUTATION, part.meter, work::steps(budgets.quick))
        {
            (*stuck, *longest) = (Some(op), placed);
        }
    }
    Ok(refutation)
}

/// Operations in conflict.
fn conflict(stuck: Option<OpId>, mut operations: Vec<OpId>, exhausted: bool) -> Refutation {
    operations.sort_by_rank();
    operations.dedup();
    Refutation::Core { operations, pending: Vec::new(), stuck, longest: Vec::new(), exhausted }
}

/// Whether an operation may change its object. Such operations cannot be left out of the prefix that forms a core.
fn changes(history: &History, op: OpId) -> bool {
    let ok = history.outcome(op) == Outcome::Ok;
    match history.function(op) {
        Function::Read | Function::Contains => false,
        Function::Add | Function::Remove => !ok || history.answer(op) != Some(false),
        Function::Dequeue | Function::Pop | Function::Poll => !ok || history.micro(op).value != Value::NULL,
        _ => true,
    }
}

/// Turns the refutation of a window into one of the whole part. The window's refutation may claim that there are no writes
/// outside the window.
fn of_whole(
    part: &Part<'_>,
    budgets: &Budgets,
    window: &[OpId],
    has_head: bool,
    refutation: Refutation,
) -> Refutation {
    let Part { history, kind, ops, meter, .. } = *part;
    let mut core = refutation.named();
    let (pending, stuck, longest, small) = match refutation {
        Refutation::Core { operations, pending, stuck, longest, exhausted } => {
            core = operations;
            (pending, stuck, longest, !exhausted)
        }
        // The stores of other windows overlap none of the changes that it counts.
        Refutation::OneStep { kind: rule, .. } if rule.is_count() => return refutation,
        Refutation::OneStep { read, .. } => (Vec::new(), Some(read), Vec::new(), true),
        // Levels of transactions are not checked with views.
        _ => (Vec::new(), None, Vec::new(), true),
    };
    core.extend(window.iter().take(usize::from(has_head)));
    core.sort_by_rank();
    core.dedup();
    let is_violated =
        || oracle(part.subject(), budgets)(&history.subset(&core, &pending), meter).0 == Some(true);
    if small && core.len() <= ENUMERABLE && is_violated() {
        let operations = with_all_sources(history, kind, ops, &core).unwrap_or(core);
        return Refutation::Core { operations, pending, stuck, longest, exhausted: false };
    }
    let mut operations = window.to_vec();
    operations.sort_by_rank();
    Refutation::Core { operations, pending: Vec::new(), stuck, longest, exhausted: true }
}
