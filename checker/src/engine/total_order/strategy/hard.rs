//! When the [incomplete procedures](crate::engine::heuristic) are asked, and how evidence is made of what they find.

use crate::engine::heuristic::{self, Operations};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Clue, Part, keeps_order};
use crate::engine::total_order::thin_air;
use crate::evidence::Refutation;
use crate::history::{History, OpId};
use crate::limits::{Meter, Stop, ask_for_answer};
use crate::minimise::total_order::{Violation, refute, refute_suffix};
use crate::model::Model;
use crate::problem::Problem;
use crate::problem::prefixes::prefix;
use crate::spec::{Decoder, SpecKind, kept, object_of};

/// A step of a complete search takes about as long as so much work of the others.
const WORK: u64 = 256;
/// The complete search is quick to refute a shorter register, and tells more about it.
const LONG: usize = 1_000;

/// Whether a history is violated, if few steps tell, and how many it took.
type Violates = fn(&History, SpecKind, Model, &Meter) -> (Option<bool>, u64);

/// What one pass tells of a register.
pub(super) fn sweep(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    ask: Ask,
    violates: Violates,
) -> Option<Answer<Clue>> {
    let Part { history, kind, ops, after, meter, .. } = *part;
    // Times that touch may join several registers.
    let object = |op: &OpId| object_of(history, kind, *op);
    if kind != SpecKind::Register || !after.is_empty() && ops.iter().any(|op| object(op) != object(&ops[0])) {
        return None;
    }
    ask_for_answer("sweep", || {
        let problem = part.problem(&mut |_| Ok(0)).ok()?;
        let widest = if ask == Ask::Existence { 0 } else { (ops.len() / 16).min(1 << 10) };
        let refutes = |event| {
            (ask.wants_evidence() && ops.len() > LONG).then_some(())?;
            thin_air::find(history, kind, ops)
                .or_else(|| refute_before(part, &problem, event, u64::MAX, violates))
        };
        match heuristic::sweep(&problem, decoder, (widest, meter), refutes)? {
            Ok(view) => (after.is_empty() || keeps_order(&view, after)).then_some(Answer::Order(view)),
            Err(refutation) => Some(Answer::Conflict(Clue::Shown(refutation))),
        }
    })
}

/// A violation among the last operations before a return, if so many steps find one.
pub(super) fn refute_before(
    part: &Part<'_>,
    problem: &Problem,
    event: u32,
    effort: u64,
    violates: Violates,
) -> Option<Refutation> {
    let Part { history, kind, model, ops, meter, .. } = *part;
    let (prefixes, stuck) =
        (vec![prefix(problem, event).0], Some(problem.op[problem.event(event as usize).0 as usize]));
    let violates = &|part: &History, meter: &Meter| violates(part, kind, model, meter);
    refute_suffix(
        Violation { history, kind, model, ops, prefixes, stuck, longest: Vec::new(), violates, meter },
        effort,
    )
}

/// Asks a complete search for a short turn, then the incomplete procedures, and then the complete search with its whole budget.
///
/// # Errors
/// Those of the complete search.
pub(super) fn around(
    part: &Part<'_>,
    budget: u64,
    complete: &dyn Fn(u64) -> Result<Answer<Clue>, CheckError>,
) -> Result<Answer<Clue>, CheckError> {
    let (length, is_sequential) = (part.ops.len() as u64, part.model == Model::Sequential);
    let short = if is_sequential { length + (1 << 10) } else { 8 * length + (1 << 14) };
    let is_known = match part.kind {
        SpecKind::Register | SpecKind::MultiRegister | SpecKind::Bank => true,
        // In real time their own procedures get further.
        SpecKind::Set | SpecKind::Queue | SpecKind::Stack | SpecKind::AppendList => is_sequential,
        _ => false,
    };
    if !is_known || part.is_in_doubt() || budget <= short {
        return complete(budget);
    }
    match complete(short)? {
        Answer::Open(Stop::Budget, _) => {}
        told => return Ok(told),
    }
    let (operations, patience) = (part.operations(), budget.saturating_mul(WORK));
    if is_sequential && operations.is_refuted(true, patience.saturating_mul(4).min(1 << 30)).0 {
        return Ok(Answer::Conflict(Clue::Shown(forced_core(part))));
    }
    let order = match is_sequential {
        true => operations.order_by_process(patience),
        false => operations.order_in_time(part.model, part.after, patience),
    };
    order.map_or_else(|| complete(budget), |order| Ok(Answer::Order(order)))
}

/// A small core of a part that forced orders refute. They judge the smaller parts too, because a search would be lost in most of them.
fn forced_core(part: &Part<'_>) -> Refutation {
    let Part { history, kind, model, ops, meter, .. } = *part;
    // Derived orders give long proofs, even where there is a short one.
    let derives = !part.operations().is_refuted(false, 1 << 26).0;
    let violates = &|history: &History, meter: &Meter| {
        let ops: Vec<OpId> = history.ops().filter(|&op| kept(history, kind, op)).collect();
        let (is_refuted, work) = Operations { history, kind, ops: &ops, meter }.is_refuted(derives, 1 << 26);
        (is_refuted.then_some(true), work / (4 * WORK))
    };
    refute(Violation {
        history,
        kind,
        model,
        ops,
        prefixes: Vec::new(),
        stuck: None,
        longest: Vec::new(),
        violates,
        meter,
    })
}
