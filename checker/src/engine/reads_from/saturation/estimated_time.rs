//! When an operation probably took effect.
//!
//! The first order that a search tries follows these moments. The fewer operations are in the wrong order, the less there is to
//! repair. The moments affect only how long that takes.

use crate::engine::scope::Scope;
use crate::history::Function;
use crate::problem::reads_from::Registers;

/// A release takes effect at its start. An acquire may have waited long, so it takes effect at its end. Other operations lie in
/// between. Without times, an operation lasts until the next one of its process, in the order of the input. Moments grow along a
/// process.
pub(super) fn estimated_time(scope: Scope<'_>, registers: &Registers, node: u32) -> i64 {
    let (history, op) = (scope.history, registers.op(node));
    let (start, end) = if history.is_timed() {
        (history.start(op), history.end(op))
    } else {
        let last = registers.chains.range(registers.chains.of(node)).end == node + 1;
        (i64::from(op.0), i64::from(if last { op.0 } else { registers.op(node + 1).0 }))
    };
    match history.function(op) {
        Function::Release => start,
        Function::Acquire => end,
        _ => start.midpoint(end),
    }
}
