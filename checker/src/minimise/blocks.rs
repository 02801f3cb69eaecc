//! Containers: groups of operations on a value that are independent of the other operations on that value.
//!
//! # Why they may be left out by themselves
//! Suppose that a value was taken as often as it was inserted, and no operation on it is in flight. Then no copy of it is inside,
//! in any order. So all earlier insertions were taken earlier, and later operations are independent of them. The operations on
//! the value thus fall into *blocks*. If some blocks are left out of a legal order, the container holds what it held, without the
//! values of those blocks.
//!
//! ```text
//! enqueue(1) ├──┤                  ┊      enqueue(1) ├──┤
//!             dequeue = 1 ├──┤     ┊                        dequeue = 1 ├──┤
//!                                  ┊ nothing of 1 is inside: two blocks
//! ```

use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use crate::model::Model;
use crate::problem::interval;
use crate::spec::SpecKind;
use rustc_hash::FxHashMap;

/// The blocks of some operations.
pub(crate) struct Blocks {
    /// Insertions, and removals of known values, by block.
    of: FxHashMap<OpId, u32>,
    /// For each block, whether one of its values stays inside.
    stays: Vec<bool>,
}

/// Whether the data type is a container of values.
pub(crate) fn is_container(kind: SpecKind) -> bool {
    matches!(kind, SpecKind::Queue | SpecKind::Stack | SpecKind::PriorityQueue)
}

/// Whether an operation puts a value in.
pub(crate) fn inserts(history: &History, op: OpId) -> bool {
    matches!(history.function(op), Function::Enqueue | Function::Push | Function::Insert)
}

impl Blocks {
    /// The blocks of some operations. An operation that is not `certain` may have happened at any later time, or never.
    ///
    /// # Complexity
    /// O(n log n).
    pub(crate) fn new(
        history: &History,
        model: Model,
        operations: &[OpId],
        certain: &dyn Fn(OpId) -> bool,
    ) -> Self {
        // If a crash may bring back taken values, each value is one block, and may always be inside.
        let comes_back = model == Model::BufferedDurableLinearizable;
        // Key, value, start, end, and whether it inserts.
        let mut rows: Vec<(KeyId, Value, i64, i64, OpId, bool)> = Vec::new();
        for &op in operations {
            let (micro, inserts) = (history.micro(op), inserts(history, op));
            let Some(key) = micro.key() else { continue };
            // An `ack` takes nothing out.
            let takes = micro.function.returns_value();
            if inserts || takes && certain(op) && micro.value.is_known() && micro.value != Value::NULL {
                let (start, end) = interval(history, model, op);
                let end = end.filter(|_| certain(op) && model != Model::Sequential && !comes_back);
                rows.push((key, micro.value, start, end.unwrap_or(i64::MAX), op, inserts));
            }
        }
        rows.sort_unstable();
        let mut blocks = Self { of: FxHashMap::default(), stays: Vec::new() };
        for same in rows.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)) {
            let (mut inside, mut until) = (0_i64, i64::MIN);
            for (at, &(_, _, start, end, op, inserts)) in same.iter().enumerate() {
                if at == 0 || inside == 0 && start > until {
                    blocks.stays.push(false);
                }
                inside += if inserts { 1 } else { -1 };
                until = end.max(until);
                let block = blocks.stays.len() - 1;
                blocks.stays[block] = comes_back || inside != 0;
                blocks.of.insert(op, block as u32);
            }
        }
        blocks
    }

    /// The block of an operation, if it is on a known value.
    pub(crate) fn get(&self, op: OpId) -> Option<u32> {
        self.of.get(&op).copied()
    }

    /// Whether a value that these operations inserted stays inside, as far as is known. A removal of an unknown value may have
    /// taken it.
    pub(crate) fn any_stays(&self, operations: &[OpId]) -> bool {
        operations.iter().filter_map(|&op| self.get(op)).any(|block| self.stays[block as usize])
    }
}

/// Whether it is not known what an operation took.
pub(crate) fn is_lost(history: &History, op: OpId) -> bool {
    !inserts(history, op) && (history.outcome(op) != Outcome::Ok || !history.micro(op).value.is_known())
}
