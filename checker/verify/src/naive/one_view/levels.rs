//! **linearizable**, where operations have levels: one view of all operations. A linearizable operation comes after everything
//! that had ended when it began. Linearizable and sequential operations come after all earlier operations of their process. A
//! monotonic read comes after all earlier reads of its process.

use crate::history::{History, OpId, OperationLevel};
use crate::naive::orders;

/// Whether `a` is before `b` in every view.
pub(crate) fn before(history: &History, a: OpId, b: OpId) -> bool {
    let program = orders::program(history, a, b);
    match history.held_to(b) {
        OperationLevel::Linearizable => program || orders::real_time(history, a, b),
        OperationLevel::Sequential => program,
        OperationLevel::MonotonicReads => program && history.finds_out(a),
        OperationLevel::Eventual => false,
    }
}
