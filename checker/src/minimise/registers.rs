//! Small sub-histories that violate a model by themselves.
//!
//! Problem: a violation that is not a short cycle still needs evidence that others can check.
//!
//! Algorithm: start from operations that are known (or believed) to be enough, and close them. Then remove operations one by one,
//! as long as the rest is closed and violates the model. A *closed* set has, for each read and cas, every write of that value to
//! that key. For each call on a lock, it has what its [holds](Holds) need. For eventual, it has all operations on its keys. So
//! adding the other operations back cannot repair it: they add no write that a read could read from, and no order depends on the
//! absence of an operation.
//!
//! Complexity: one verdict on a small history for each operation that is tried.

use super::delta::{self, Attempt};
use crate::evidence::{ENUMERABLE, Refutation};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Value};
use crate::limits::{Purpose, Stop};
use crate::model::Model;
use crate::problem::holds::Holds;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// A core with more operations than this is not made smaller.
const SHRINKABLE: usize = 400;

/// Whether some operations of a history violate its model.
pub(crate) type Oracle<'a> = &'a dyn Fn(&FxHashSet<OpId>) -> Result<bool, Stop>;

/// The core of a violation that follows from the `suspects` among these ascending operations, together with their closure.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn core(
    history: &History,
    model: Model,
    operations: &[OpId],
    suspects: &[OpId],
    violates: Oracle<'_>,
    purpose: Purpose,
) -> Result<Refutation, Stop> {
    let closure = Closure::new(history, model, operations);
    let mut set: FxHashSet<OpId> = suspects.iter().copied().collect();
    closure.close(&mut set);
    let mut operations: Vec<OpId> = set.iter().copied().collect();
    operations.sort_by_rank();
    if operations.len() > SHRINKABLE || !purpose.wants_small_evidence || !violates(&set)? {
        return Ok(Refutation::core(operations, true));
    }
    // The operations are sorted by id, so readers mostly come after the writes that they read from.
    let operations = delta::smallest(operations, &mut |operations, range| {
        let left = [&operations[..range.start], &operations[range.end..]].concat();
        let set: FxHashSet<OpId> = left.iter().copied().collect();
        match (!left.is_empty() && closure.is_closed(&set)).then(|| violates(&set)) {
            Some(Ok(true)) => Attempt::Violated(left),
            // A limit was reached. The current operations are already a core.
            Some(Err(_)) => Attempt::Over,
            _ => Attempt::Needed,
        }
    });
    let exhausted = operations.len() > ENUMERABLE;
    Ok(Refutation::core(operations, exhausted))
}

/// What each operation needs in a core.
struct Closure<'a> {
    history: &'a History,
    /// eventual is about all operations on a key together.
    all_of_key: bool,
    by_key: FxHashMap<KeyId, Vec<OpId>>,
    writers: FxHashMap<(KeyId, Value), Vec<OpId>>,
    holds: Holds,
}

impl<'a> Closure<'a> {
    fn new(history: &'a History, model: Model, operations: &[OpId]) -> Self {
        let mut writers: FxHashMap<_, Vec<_>> = FxHashMap::default();
        let mut by_key: FxHashMap<_, Vec<_>> = FxHashMap::default();
        let all_of_key = model == Model::Eventual;
        for &op in operations {
            let Some(key) = history.micros(op).next().and_then(MicroOp::key) else { continue };
            if let Some(value) = history.effect(op).left {
                writers.entry((key, value)).or_default().push(op);
            }
            if all_of_key {
                by_key.entry(key).or_default().push(op);
            }
        }

        let holds = if model.is_synchronised() {
            Holds::new(history, &|op| operations.binary_search(&op).is_ok())
        } else {
            Holds::default()
        };
        Self { history, all_of_key, by_key, writers, holds }
    }

    /// What an operation on a key needs.
    fn needs(&self, op: OpId) -> &[OpId] {
        let history = self.history;
        let needed = match history.function(op) {
            _ if self.all_of_key => history.micro(op).key().and_then(|key| self.by_key.get(&key)),
            Function::Read | Function::Cas => {
                let micro = history.micro(op);
                micro.key().and_then(|key| self.writers.get(&(key, micro.value)))
            }
            _ => None,
        };
        needed.map_or(&[], Vec::as_slice)
    }

    fn close(&self, set: &mut FxHashSet<OpId>) {
        self.holds.close(self.history, set);
        let mut todo: Vec<OpId> = set.iter().copied().collect();
        while let Some(op) = todo.pop() {
            for &other in self.needs(op) {
                if set.insert(other) {
                    todo.push(other);
                }
            }
        }
    }

    fn is_closed(&self, set: &FxHashSet<OpId>) -> bool {
        let mut closed = set.clone();
        self.close(&mut closed);
        closed.len() == set.len()
    }
}
