//! Whether an order of the synchronisation operations is possible.

use crate::certificate::verify::Case;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::certificate::verify::orders::ABSENT;
use crate::history::{OpId, Outcome};
use crate::locks::{LockRules, is_call};

/// Checks that the order has every `ok` synchronisation operation once, and any `info` ones. It must extend program order and
/// real time, and follow the rules of locks. Returns the operations that take part in happens-before. O(n log n).
pub(super) fn check(case: &Case<'_>, order: &[OpId]) -> Result<Vec<OpId>, Fault> {
    let history = case.history;
    let places = case.orders.places(order)?;
    let takes_part = |op: OpId| is_call(history, op);
    if let Some(op) = order.iter().find(|&&op| !takes_part(op)) {
        return refuted(format!("operation {op} has no place in the order of synchronisation"));
    }
    let must = |op: &OpId| takes_part(*op) && history.outcome(*op) == Outcome::Ok;
    if let Some(op) = history.ops().filter(must).find(|op| places[op.index()] == ABSENT) {
        return refuted(format!("the order of synchronisation lacks operation {op}"));
    }
    case.orders.extends_program_order(&places)?;
    extends_real_time(case, order)?;
    match LockRules::new(history).replay(order) {
        Ok(effective) => Ok(effective),
        Err((op, rule)) => refuted(format!("operation {op} {rule}")),
    }
}

/// One pass is enough: if any earlier operation in the order started after this one ended, so did the one that started last.
fn extends_real_time(case: &Case<'_>, order: &[OpId]) -> Result<(), Fault> {
    let mut latest: Option<OpId> = None;
    for &op in order {
        if let Some(latest) = latest.filter(|&latest| case.orders.real_time(op, latest)) {
            return refuted(format!(
                "operation {op} ended before {latest} started, but comes after it in the order"
            ));
        }
        if latest.is_none_or(|latest| case.history.start(latest) < case.history.start(op)) {
            latest = Some(op);
        }
    }
    Ok(())
}
