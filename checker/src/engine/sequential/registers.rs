//! Sequential consistency of plain registers, by the procedures that work on reads-from.

use super::schedule;
use crate::engine::scope::{Scope, fits};
use crate::engine::solver;
use crate::engine::total_order::answer::{Answer, Clue};
use crate::engine::total_order::part::Part;
use crate::engine::work::{SCHEDULE_STEP, SHRINKING_STEP, SOLVER_STEP};
use crate::evidence::Witness;
use crate::history::{Function, History, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::leases::end_by_themselves;
use crate::problem::reads_from::Registers;
use std::sync::atomic::{AtomicBool, Ordering};
use tribunal_base::sort::Sort;

/// Decides a whole history, if each read names its write. The [schedule] gets so many steps.
pub(super) fn by_schedule(history: &History, steps: u64, meter: &Meter) -> Option<Answer> {
    // A cas that mismatched does not name its write. A weak model sets it aside, without listing all that it may have read.
    let registers = registers_of(history, Model::Causal, None, meter)?;
    if registers.set_aside > 0 || !registers.sources.open.is_empty() {
        return None;
    }

    match schedule::decide(history, &registers, &meter.with_work(steps.saturating_mul(SCHEDULE_STEP))) {
        Ok(answer) => Some(answer.map_conflict(among)),
        Err(Stop::Budget) => Some(Answer::Open(Stop::Budget, String::new())),
        Err(_) => None,
    }
}

/// Decides a part by the [solver], if that takes at most `budget` steps. Adds what that costs a shrinker to `steps`.
pub(super) fn by_solver(
    part: &Part<'_>,
    wants_evidence: bool,
    budget: u64,
    steps: &mut u64,
) -> Option<Answer> {
    let registers = registers_of(part.history, Model::Sequential, Some(part.ops), part.meter)?;
    let scope = Scope { evidence: wants_evidence, ..Scope::new(part.history, Model::Sequential) };

    let meter = part.meter.with_work(budget.saturating_mul(SOLVER_STEP));
    let found = solver::decide(scope, &registers, &meter);
    *steps += meter.worked() / SHRINKING_STEP;

    match found.map(|found| found.evidence) {
        Ok(Ok(Witness::View(order))) => Some(Answer::Order(order)),
        Ok(Err(refutation)) => Some(Answer::Conflict(among(refutation.named()))),
        _ => None,
    }
}

pub(super) fn among(mut ops: Vec<OpId>) -> Clue {
    ops.sort_by_rank();
    Clue::Among(ops)
}

/// Some ascending operations, or all, if program order is their only order and every value that they read was written.
fn registers_of(history: &History, model: Model, ops: Option<&[OpId]>, meter: &Meter) -> Option<Registers> {
    if end_by_themselves(history) || history.has_latest() || fits(history).is_err() {
        return None;
    }

    // A view must also have the reads whose results were not recorded, and those are no nodes.
    let is_blind = |op: OpId| {
        history.function(op) == Function::Read
            && history.outcome(op) == Outcome::Ok
            && !history.micro(op).value.is_known()
    };
    let has_blind_reads = AtomicBool::new(false);
    let keep = |op: OpId| {
        let is_kept = ops.is_none_or(|ops| ops.binary_search(&op).is_ok());
        if is_kept && is_blind(op) {
            has_blind_reads.store(true, Ordering::Relaxed);
        }
        is_kept
    };

    let registers = Registers::of(history, model, keep, meter).ok()?;
    (registers.sources.thin_air.is_empty() && !has_blind_reads.into_inner()).then_some(registers)
}
