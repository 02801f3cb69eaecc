//! Reasons about values that were inside a queue, a stack or a priority queue. A value is inside if it was put in more often than
//! it can have been taken.

use super::Scene;
use crate::claim::reason::Stay;
use crate::verifier::facts::are_distinct;
use tribunal_history::history::{Datum, Function, OpId, Value};
use tribunal_history::spec::{SpecKind, places};

impl Scene<'_> {
    /// The puts of a value that may have happened, if this operation is a take.
    fn puts(&self, value: Value) -> Vec<OpId> {
        let function = match self.history.function(self.op) {
            Function::Dequeue => Function::Enqueue,
            Function::Pop => Function::Push,
            Function::Poll => Function::Insert,
            _ => return Vec::new(),
        };
        self.with(function).filter(|&op| self.value(op) == value && !self.was_refused(op)).collect()
    }

    /// The other operations that may have taken a value.
    fn takers(&self, value: Value) -> Vec<OpId> {
        let takes = self.with(self.history.function(self.op));
        let (known, unknown): (Vec<OpId>, Vec<OpId>) =
            takes.partition(|&op| self.happened(op) && self.value(op).is_known());
        let mut takers: Vec<OpId> = known.into_iter().filter(|&op| self.value(op) == value).collect();

        // The only copy went to the operation that reported it.
        if takers.is_empty() || self.puts(value).len() > 1 {
            takers.extend(unknown);
        }
        takers
    }

    /// Whether a stay ends at an operation that may have taken its value, or else a copy of it is never taken.
    fn ends_rightly(&self, Stay { put, take }: Stay) -> bool {
        let value = self.value(put);
        let takers = self.takers(value);
        take.map_or_else(|| takers.len() < self.puts(value).len(), |take| takers.contains(&take))
    }

    /// Whether at least one of the values of these stays was inside, whenever this operation took effect.
    fn is_one_inside(&self, stays: &[Stay]) -> Option<bool> {
        let mut values = Vec::new();
        for &stay in stays {
            let value = self.value(stay.put);
            let all = Some(self.puts(value)).filter(|all| {
                all.contains(&stay.put) && self.happened(stay.put) && self.ends_rightly(stay)
            })?;
            values.push((all, self.takers(value)));
        }

        let count =
            |ops: &[OpId], counts: &dyn Fn(OpId) -> bool| ops.iter().filter(|&&op| counts(op)).count();
        let is_inside = |(puts, takers): &(Vec<OpId>, Vec<OpId>)| {
            count(puts, &|op| self.is_sure(op)) > count(takers, &|op| self.is_possible(op))
        };
        if values.iter().any(is_inside) {
            return Some(true);
        }

        // The container only loses a value when a take begins.
        let history = self.history;
        let during = history.start(self.op)..=history.end(self.op);
        let starts = values.iter().flat_map(|value| &value.1).map(|&op| history.start(op));
        let mut instants = starts.filter(|start| during.contains(start)).chain([*during.start()]);
        let has_value_at = |instant: i64| {
            values.iter().any(|(puts, takers)| {
                count(puts, &|op| self.happened(op) && history.end(op) < instant)
                    > count(takers, &|op| history.start(op) <= instant)
            })
        };
        Some(history.is_timed() && self.verifier.model.is_in_real_time() && instants.all(has_value_at))
    }

    pub(super) fn is_not_empty(&self, stays: &[Stay]) -> Option<bool> {
        let found_nothing = self.value(self.op) == Value::NULL && self.spec != SpecKind::AtLeastOnce;
        Some(found_nothing && self.is_one_inside(stays)?)
    }

    pub(super) fn is_undelivered(&self, put: OpId) -> Option<bool> {
        let may_have = |take: OpId| {
            !self.happened(take) || !self.value(take).is_known() || self.value(take) == self.value(put)
        };
        let is_waiting = self.puts(self.value(put)).contains(&put)
            && self.is_sure(put)
            && !self.with(Function::Dequeue).any(|take| self.is_possible(take) && may_have(take));
        (self.spec == SpecKind::AtLeastOnce).then(|| self.value(self.op) == Value::NULL && is_waiting)
    }

    pub(super) fn is_not_greatest(&self, stays: &[Stay]) -> Option<bool> {
        let priority = |op: OpId| match self.datum(op)? {
            Datum::List(pair) if self.spec == SpecKind::PriorityBag => pair.into_iter().next(),
            datum => Some(datum),
        };
        let own = priority(self.op).filter(|_| self.is(self.op, Function::Poll))?;

        let are_greater = stays.iter().all(|stay| priority(stay.put).is_some_and(|other| other > own));
        Some(are_greater && self.is_one_inside(stays)?)
    }

    /// Whether this operation took the value that only `put` supplies, while nobody can have taken that of `other`.
    fn took_past(&self, put: OpId, other: OpId) -> bool {
        let at_first = matches!((self.initial(), self.datum(put)), (Some(Datum::List(items)), Some(own)) if items.contains(&own));
        let value = self.value(other);

        self.puts(self.value(self.op)) == [put]
            && !at_first
            && self.puts(value).contains(&other)
            && self.happened(other)
            && !self.takers(value).iter().any(|&op| self.is_possible(op))
    }

    pub(super) fn is_not_on_top(&self, put: OpId, stay: Stay) -> Option<bool> {
        let above = self.ends_rightly(stay).then_some(stay.put)?;
        (self.spec == SpecKind::Stack)
            .then(|| self.took_past(put, above) && self.before(put, above) && self.is_sure(above))
    }

    pub(super) fn is_not_in_front(&self, put: OpId, front: OpId, takers: &[OpId]) -> Option<bool> {
        let all = self.takers(self.value(front));
        let are_takers = takers.is_empty() == all.is_empty() && takers.iter().all(|op| all.contains(op));

        let is_fifo = matches!(self.spec, SpecKind::Queue | SpecKind::BoundedQueue);
        is_fifo.then(|| {
            self.took_past(put, front) && self.before(front, put) && are_takers && are_distinct(takers)
        })
    }

    pub(super) fn is_not_full(&self, most: i64, capacity: i64) -> Option<bool> {
        let initial = self.initial().filter(|_| self.spec == SpecKind::BoundedQueue)?;
        let (own_capacity, first) = places(&initial)?;

        let puts = self.with(Function::Enqueue).filter(|&op| self.is_possible(op) && !self.was_refused(op));
        let has_taken =
            |&op: &OpId| self.is_sure(op) && self.value(op) != Value::NULL && self.value(op).is_known();
        let takes = self.with(Function::Dequeue).filter(has_taken);
        let bound = i64::try_from(first.len() + puts.count()).ok()? - i64::try_from(takes.count()).ok()?;

        let was_refused = self.is(self.op, Function::Enqueue) && self.was_refused(self.op);
        Some(was_refused && (bound.max(0), own_capacity) == (most, capacity) && most < capacity)
    }
}
