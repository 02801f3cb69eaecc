//! What operations answered beside their arguments, see [`returned`](History::returned), [`until`](History::until) and
//! [`permits`](History::permits).

mod excerpt;
mod levels;

pub use levels::OperationLevel;

use super::{Function, History, LockId, OpId, Outcome, Value};
use rustc_hash::FxHashSet;

impl History {
    /// What an operation returned beside its argument: the sum behind an increment, the fence of an acquire. [`Value::ABSENT`] if
    /// that was not recorded, or the outcome is unknown.
    #[inline]
    #[must_use]
    pub fn returned(&self, op: OpId) -> Value {
        if self.returned_of.is_empty() || self.outcome(op) != Outcome::Ok {
            return Value::ABSENT;
        }
        self.returned_of.get(&op).copied().unwrap_or(Value::ABSENT)
    }

    /// An attempt that certainly failed: it changed nothing.
    pub(crate) fn was_refused(&self, op: OpId) -> bool {
        self.answer(op) == Some(false) && self.outcome(op) == Outcome::Ok
    }

    /// Whether an acquire or release says no more than that it takes a lock or gives it back: it is no attempt that failed, and has no fence
    /// that others may share. `reentrant`: the fence may come again.
    pub(crate) fn is_plain_hold(&self, op: OpId, reentrant: bool) -> bool {
        let shares_fence = (reentrant || self.shared(op)) && self.returned(op).is_known();
        !self.was_refused(op) && !shares_fence
    }

    /// The locks of which what was taken and given back does not pair: a lease may end by itself, or permits are taken several at a time.
    pub(crate) fn uneven_locks(&self) -> FxHashSet<LockId> {
        let columns = &self.columns;
        if columns.first.is_empty() && !Function::Expire.is_in(&columns.function) {
            return FxHashSet::default();
        }
        let is_uneven = |op: &OpId| {
            let ends = self.function(*op) == Function::Expire;
            self.outcome(*op) != Outcome::Fail
                && (ends || self.permits(*op).is_some_and(|permits| permits != 1))
        };
        self.ops().filter(is_uneven).filter_map(|op| self.micros(op).next()?.lock()).collect()
    }

    /// When the lease ends that an operation was given, as it was recorded; `None` without one.
    #[must_use]
    pub fn until(&self, op: OpId) -> Option<i64> {
        self.until_of.get(&op).copied()
    }

    /// The operation whose lease this one ends; `None` if it ends none. It comes after that operation.
    #[must_use]
    pub(crate) fn lease_of(&self, end: OpId) -> Option<OpId> {
        if self.lease_of.is_empty() { None } else { self.lease_of.get(&end).copied() }
    }

    /// Whether some operation has an [`until`](Self::until).
    pub(crate) fn has_deadlines(&self) -> bool {
        !self.until_of.is_empty()
    }

    /// Whether some lease may end by itself.
    pub(crate) fn has_leases(&self) -> bool {
        !self.lease_of.is_empty()
    }

    /// Whether a value that ends by itself is written more than once: then its end alone does not tell which write it ends.
    pub(crate) fn has_refreshed_values(&self) -> bool {
        let of_value = |end: &OpId| (self.function(*end) == Function::Cas).then(|| self.micro(*end));
        let cells: FxHashSet<_> =
            self.lease_of.keys().filter_map(of_value).map(|micro| (micro.key(), micro.value)).collect();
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

    /// How many permits an acquire or release is about, if it says so.
    #[must_use]
    pub fn permits(&self, op: OpId) -> Option<i64> {
        self.micros(op).nth(1).filter(|micro| micro.function.is_sync())?.value.as_small_int()
    }
}
