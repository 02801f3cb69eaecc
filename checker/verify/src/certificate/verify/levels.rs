//! Orders for operations with levels: what each operation must come after.

use super::Case;
use super::fault::{Fault, refuted};
use super::orders::{ABSENT, processes};
use crate::evidence::Refutation;
use crate::history::{OpId, OperationLevel, Outcome};
use crate::model::Model;

impl Case<'_> {
    /// Whether some operations may have a weaker guarantee than the model.
    pub(super) fn has_levels(&self) -> bool {
        self.model == Model::Linearizable && self.history.has_levels()
    }

    /// Whether an operation comes after everything that had ended when it began.
    pub(super) fn follows_time(&self, op: OpId) -> bool {
        !self.has_levels() || self.history.held_to(op) == OperationLevel::Linearizable
    }

    /// Whether an operation comes after an earlier one of its process.
    pub(super) fn follows_own(&self, earlier: OpId, op: OpId) -> bool {
        !self.has_levels()
            || match self.history.held_to(op) {
                OperationLevel::Linearizable | OperationLevel::Sequential => true,
                OperationLevel::MonotonicReads => self.history.finds_out(earlier),
                OperationLevel::Eventual => false,
            }
    }
}

/// Checks that an order, given by its `places`, puts each operation after the earlier ones of its process, as far as its level
/// requires. O(n).
pub(super) fn extends_program_order(case: &Case<'_>, places: &[u32]) -> Result<(), Fault> {
    let history = case.history;
    for process in processes(history) {
        // The last operation in the order, and the last one that observed something.
        let mut last: [Option<OpId>; 2] = [None; 2];
        for &op in history.program_order(process).iter().filter(|op| places[op.index()] != ABSENT) {
            let place = |op: OpId| places[op.index()];
            let behind = match history.held_to(op) {
                OperationLevel::Linearizable | OperationLevel::Sequential => last[0],
                OperationLevel::MonotonicReads => last[1],
                OperationLevel::Eventual => None,
            };
            if let Some(earlier) = behind.filter(|&earlier| place(earlier) > place(op)) {
                return refuted(format!(
                    "operation {earlier} is before {op} in program order, but not in the order given"
                ));
            }
            if history.outcome(op) == Outcome::Ok {
                for (at, counts) in [true, history.finds_out(op)].into_iter().enumerate() {
                    let is_later = last[at].is_none_or(|last| place(last) < place(op));
                    last[at] = if counts && is_later { Some(op) } else { last[at] };
                }
            }
        }
    }
    Ok(())
}

/// Forced orders rely on real time and program order. So the operations that such a refutation names must respect both.
pub(super) fn allows(case: &Case<'_>, refutation: &Refutation) -> Result<(), Fault> {
    let by_orders = match refutation {
        Refutation::Cycle { .. } | Refutation::Cases(_) => true,
        Refutation::OneStep { kind, .. } => !kind.is_timeless(),
        _ => false,
    };
    let weak = |&op: &OpId| case.history.held_to(op) != OperationLevel::Linearizable;
    match refutation.named().into_iter().find(weak).filter(|_| by_orders && case.has_levels()) {
        Some(op) => {
            refuted(format!("operation {op} was not asked to be linearizable: time does not bind it"))
        }
        None => Ok(()),
    }
}
