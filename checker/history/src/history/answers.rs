//! The results of operations, apart from their arguments. See [`returned`](History::returned), [`until`](History::until) and
//! [`permits`](History::permits).

mod excerpt;
mod levels;

pub use levels::OperationLevel;

use super::{Datum, Function, History, LockId, OpId, Outcome, Value};
use rustc_hash::FxHashSet;
use std::ops::Range;

/// A drain that did not fail, and the removals that were added for it.
#[derive(Clone, Debug)]
pub struct Drain {
    pub op: OpId,
    pub added: Range<u32>,
    /// How many values it is recorded to have taken.
    pub listed: usize,
}

impl Drain {
    /// All its removals, in their order.
    pub fn removals(&self) -> impl Iterator<Item = OpId> {
        std::iter::once(self.op).chain(self.added.clone().map(OpId))
    }
}

#[doc(hidden)]
impl History {
    /// The result of an operation, apart from its argument: the sum after an increment, or the fence of an acquire.
    /// [`Value::ABSENT`] if it was not recorded, or the outcome is unknown.
    #[inline]
    #[must_use]
    pub fn returned(&self, op: OpId) -> Value {
        if self.details.returned_of.is_empty() || self.outcome(op) != Outcome::Ok {
            return Value::ABSENT;
        }
        self.details.returned_of.get(&op).copied().unwrap_or(Value::ABSENT)
    }

    /// Whether the operation is an attempt that certainly failed, and so changed nothing.
    pub fn was_refused(&self, op: OpId) -> bool {
        self.answer(op) == Some(false) && self.outcome(op) == Outcome::Ok
    }

    /// Whether an acquire or release only takes or releases a lock: it is not a failed attempt, and has no fence that others may
    /// share. `reentrant` means that the fence may repeat.
    pub fn is_plain_hold(&self, op: OpId, reentrant: bool) -> bool {
        let shares_fence = (reentrant || self.shared(op)) && self.returned(op).is_known();
        !self.was_refused(op) && !shares_fence
    }

    /// The locks whose acquires and releases do not pair up, because a lease may end by itself, several permits are taken at
    /// once, or a client uses the lock in several lanes.
    pub fn uneven_locks(&self) -> FxHashSet<LockId> {
        let columns = &self.columns;
        let split = self.split_locks(self.ops()).map(|uses| uses.0);
        if columns.first.is_empty() && !Function::Expire.is_in(&columns.function) {
            return split.collect();
        }
        let is_uneven = |op: &OpId| {
            let ends = self.function(*op) == Function::Expire;
            self.outcome(*op) != Outcome::Fail
                && (ends || self.permits(*op).is_some_and(|permits| permits != 1))
        };
        self.ops().filter(is_uneven).filter_map(|op| self.micros(op).next()?.lock()).chain(split).collect()
    }

    /// The recorded end of the lease that an operation was given, or `None` without a lease.
    #[must_use]
    pub fn until(&self, op: OpId) -> Option<i64> {
        self.details.until_of.get(&op).copied()
    }

    /// The operation whose lease `end` ends, or `None` if it ends no lease. `end` comes after that operation.
    #[must_use]
    pub fn lease_of(&self, end: OpId) -> Option<OpId> {
        if self.details.lease_of.is_empty() { None } else { self.details.lease_of.get(&end).copied() }
    }

    /// The drains, in the order in which their removals were added.
    pub fn drains(&self) -> &[Drain] {
        &self.details.drains
    }

    /// Whether some operation has an [`until`](Self::until).
    pub(crate) fn has_deadlines(&self) -> bool {
        !self.details.until_of.is_empty()
    }

    /// Whether some lease may end by itself.
    pub fn has_leases(&self) -> bool {
        !self.details.lease_of.is_empty()
    }

    /// Whether an expiring value is written more than once. If so, its expiry alone does not show which write it ends.
    pub fn has_refreshed_values(&self) -> bool {
        let of_value = |end: &OpId| (self.function(*end) == Function::Cas).then(|| self.micro(*end));
        let cells: FxHashSet<_> = self
            .details
            .lease_of
            .keys()
            .filter_map(of_value)
            .map(|micro| (micro.key(), micro.value))
            .collect();
        let mut seen = FxHashSet::default();
        let writes = self.ops().filter(|&op| self.outcome(op) != Outcome::Fail && !cells.is_empty());
        let mut written =
            writes.flat_map(|op| self.micros(op)).filter(|micro| micro.function == Function::Write);
        written.any(|micro| {
            let cell = (micro.key(), micro.value);
            let is_initial = micro.key().is_some_and(|key| self.initial(key) == micro.value);
            cells.contains(&cell) && (is_initial || !seen.insert(cell))
        })
    }

    /// The number of permits that an acquire takes or a release returns, if recorded.
    #[must_use]
    pub fn permits(&self, op: OpId) -> Option<i64> {
        let permits = self.micros(op).nth(1).filter(|micro| micro.function.is_sync())?.value;
        match self.values().get(permits)? {
            Datum::Int(permits) => Some(permits),
            _ => None,
        }
    }
}
