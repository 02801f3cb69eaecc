//! Sequential consistency of plain registers, by the procedures that work on reads-from.

use super::schedule;
use crate::engine::heuristic::runs;
use crate::engine::scope::{Scope, fits};
use crate::engine::solver;
use crate::engine::total_order::answer::{Answer, Clue};
use crate::engine::total_order::part::Part;
use crate::engine::work::{HEURISTIC_STEP, SCHEDULE_STEP, SHRINKING_STEP, SOLVER_STEP};
use crate::evidence::Witness;
use crate::history::{Function, History, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::leases::end_by_themselves;
use crate::problem::reads_from::{Kind, Registers};
use crate::spec::kept;
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;

/// Decides a whole history by the [schedule], which gets so many steps.
///
/// The schedule sees only the reads that name their writes. Leaving out the others only removes constraints, so its violation is final.
/// Its order is [completed](with_all_reads). Returns `None` at once if more than `most_open` reads have several possible sources.
pub(super) fn by_schedule(part: &Part<'_>, most_open: usize, steps: u64) -> Option<Answer> {
    let Part { history, meter, .. } = *part;

    // A weak model ignores a mismatched cas, without listing all that it may have read.
    let all = registers_of(history, Model::Causal, None, meter)
        .filter(|all| all.sources.open.len() <= most_open)?;
    let is_exact = all.sources.open.is_empty();
    let known = if is_exact { &all } else { &all.known_part(Kind::reads) };

    let work = steps.saturating_mul(SCHEDULE_STEP);
    let order = match schedule::decide(history, known, &meter.with_work(work)) {
        Ok(Answer::Conflict(ops)) => {
            return Some(Answer::Conflict(among(all.ops(&all.with_their_sources(all.nodes_of(ops))))));
        }
        Ok(Answer::Order(order)) if is_exact && has_all_reads(history, &all) => Some(order),
        Ok(Answer::Order(order)) => with_all_reads(part, &order, work).or_else(|| by_waiting(part, work)),
        Err(Stop::Budget) => None,
        _ => return None,
    };
    Some(order.map_or(Answer::Open(Stop::Budget, String::new()), Answer::Order))
}

/// A view from a schedule of all reads. Where nearly all of them name their writes, a local search has too little room to move.
fn by_waiting(part: &Part<'_>, work: u64) -> Option<Vec<OpId>> {
    let registers = Registers::with_loose_mismatches(part.history, part.meter).ok()?;
    let order = schedule::decide(part.history, &registers, &part.meter.with_work(work)).ok()?.order()?;
    with_all_reads(part, &order, work)
}

/// Looks for a view of a whole history among the [runs] of its threads.
pub(super) fn by_runs(part: &Part<'_>, steps: u64) -> Option<Answer> {
    let Part { history, meter, .. } = *part;
    let registers = registers_of(history, Model::Causal, None, meter)?;

    // Known sources leave so little choice that a few passes find the order, if any do.
    let work =
        steps.saturating_mul(if registers.sources.open.is_empty() { SCHEDULE_STEP } else { HEURISTIC_STEP });
    match runs::order(history, &registers, &meter.with_work(work)) {
        Ok(order) if has_all_reads(history, &registers) => order.map(Answer::Order),
        Ok(order) => with_all_reads(part, &order?, steps.saturating_mul(SCHEDULE_STEP)).map(Answer::Order),
        Err(Stop::Budget) => Some(Answer::Open(Stop::Budget, String::new())),
        Err(_) => None,
    }
}

/// A view of the whole history, by a local search from an order that lacks some reads.
fn with_all_reads(part: &Part<'_>, order: &[OpId], work: u64) -> Option<Vec<OpId>> {
    let ops: Vec<OpId> = part.history.ops().filter(|&op| kept(part.history, part.kind, op)).collect();
    Part { ops: &ops, ..*part }.operations().order_near(order, work / 2)
}

fn has_all_reads(history: &History, registers: &Registers) -> bool {
    registers.set_aside == 0
        && (registers.len() == history.len() || !history.ops().any(|op| is_blind(history, op)))
}

/// Whether it is a read whose result was not recorded. A view must have it, but it is no node.
fn is_blind(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Read
        && history.outcome(op) == Outcome::Ok
        && !history.micro(op).value.is_known()
}

/// Decides a part by the [solver], if that takes at most `budget` steps. Adds what that costs a shrinker to `steps`.
pub(super) fn by_solver(
    part: &Part<'_>,
    wants_evidence: bool,
    budget: u64,
    steps: &mut u64,
) -> Option<Answer> {
    if part.ops.iter().any(|&op| is_blind(part.history, op)) {
        return None;
    }

    let registers = registers_of(part.history, Model::Sequential, Some(part.ops), part.meter)?;
    let scope = Scope { evidence: wants_evidence, ..Scope::new(part.history, Model::Sequential) };

    let meter = part.meter.with_work(budget.saturating_mul(SOLVER_STEP));
    let found = solver::decide(scope, &registers, &meter);
    *steps += meter.worked() / SHRINKING_STEP;

    match found.map(|found| found.evidence) {
        Ok(Ok(Witness::View(order))) => Some(Answer::Order(order)),
        Ok(Err(refutation)) => {
            Some(Answer::Conflict(among(with_writes_beside_mismatches(part, refutation.named()))))
        }
        _ => None,
    }
}

/// The solver ignores the writes of the value that a mismatched cas expected. The verifier asks for every write to its key.
fn with_writes_beside_mismatches(&Part { history, ops, .. }: &Part<'_>, mut named: Vec<OpId>) -> Vec<OpId> {
    let mismatches = named.iter().filter(|&&op| history.effect(op).mismatched);
    let keys: FxHashSet<_> = mismatches.map(|&op| history.micro(op).key()).collect();

    named.extend(
        ops.iter()
            .filter(|&&op| history.effect(op).left.is_some() && keys.contains(&history.micro(op).key())),
    );
    named
}

pub(super) fn among(mut ops: Vec<OpId>) -> Clue {
    ops.sort_by_rank();
    ops.dedup();
    Clue::Among(ops)
}

/// Some ascending operations, or all, if program order is their only order and every value that they read was written.
fn registers_of(history: &History, model: Model, ops: Option<&[OpId]>, meter: &Meter) -> Option<Registers> {
    if end_by_themselves(history) || history.has_latest() || fits(history).is_err() {
        return None;
    }

    let keep = |op: OpId| ops.is_none_or(|ops| ops.binary_search(&op).is_ok());
    Registers::of(history, model, keep, meter).ok().filter(|registers| registers.sources.thin_air.is_empty())
}
