//! The results of operations apart from their arguments, and leases, which may end by themselves from some moment on.
//!
//! An increment may return the sum, and an acquire may return a fence. In a list of events, some recorders put the sum where
//! others repeat the amount, so `1` after `inc 1` may be either. Such answers are therefore kept until the end. If any answer in
//! the history differs from its amount, all are sums.
//!
//! An add to a number adds an amount, and an add to a set adds an element. The reads show which of the two is meant.
//!
//! A drain takes all values out of a queue, one after the other. Each value becomes a dequeue of its own, and a last dequeue
//! finds nothing. A drain without a recorded answer may have taken any values, and any number of them.
//!
//! A lease ends at a moment that its operation names. The hold, the value or the delivery ends with it, unless it ended before.
//! From that moment on, the end may happen at any time or never be noticed, exactly like an operation of unknown outcome. So such
//! an operation is added after all others, with a process of its own.
//!
//! | operation | from its end on |
//! | --- | --- |
//! | acquire | `expire`: the hold is over |
//! | write of `v` | `cas` from `v` to nothing, if that write's value is still there |
//! | dequeue of `v`, unless an ack of it ended before | `enqueue` of `v` |

use super::settle::missing;
use super::{HistoryBuilder, Micro, Operation};
use crate::history::error::HistoryError;
use crate::history::{Datum, Drain, Function, KeyId, OpId, OperationLevel, Outcome, Value};
use rustc_hash::FxHashMap;

/// The name prefix of the processes that end leases. The operation follows it.
const TIMEOUT: &str = "timeout-";

/// Data that can be interpreted only when the history is complete.
#[derive(Clone, Default, Debug)]
pub(super) struct Open {
    /// Answers to increments that are the amount again, or the sum.
    amounts: Vec<(OpId, Value)>,
    /// Some answer was the sum.
    has_sums: bool,
    /// Operations whose leases end.
    leases: Vec<OpId>,
    /// Drains and the values that they took. An operation may appear twice, the first time without values.
    drains: Vec<(OpId, Vec<Value>)>,
}

impl Open {
    pub(super) fn is_empty(&self) -> bool {
        self.amounts.is_empty() && self.leases.is_empty() && self.drains.is_empty()
    }

    /// Takes over the open data of operations that were moved.
    pub(super) fn absorb(
        &mut self,
        other: &Self,
        moved: impl Fn(OpId) -> OpId,
        value: impl Fn(Value) -> Value,
    ) {
        self.amounts.extend(other.amounts.iter().map(|&(op, of)| (moved(op), value(of))));
        self.has_sums |= other.has_sums;
        self.leases.extend(other.leases.iter().map(|&op| moved(op)));
        let drains =
            other.drains.iter().map(|(op, taken)| (moved(*op), taken.iter().map(|&of| value(of)).collect()));
        self.drains.extend(drains);
    }
}

#[doc(hidden)]
impl HistoryBuilder {
    /// Replaces the value of an operation's first micro-operation.
    pub fn set_value(&mut self, op: OpId, value: Value) {
        let at = self.columns.first_micro(op);
        self.columns.micro_value[at] = value;
    }

    /// Records the result of an operation, apart from its argument: the sum after an increment, or the fence of an acquire.
    pub fn set_returned(&mut self, op: OpId, value: Value) {
        self.details.returned_of.insert(op, value);
    }

    /// The value that `set_returned` recorded.
    #[must_use]
    pub fn returned(&self, op: OpId) -> Value {
        self.details.returned_of.get(&op).copied().unwrap_or(Value::ABSENT)
    }

    /// Records the consistency level requested for an operation.
    pub fn set_level(&mut self, op: OpId, level: OperationLevel) {
        if level != OperationLevel::Linearizable || self.details.level_of.contains_key(&op) {
            self.details.level_of.insert(op, level);
        }
    }

    /// Says that the answer to an increment was the amount, which may be the sum.
    #[inline]
    pub fn set_amount_repeated(&mut self, op: OpId) {
        self.open.amounts.push((op, self.micro(op, 0).value));
    }

    /// Like `set_amount_repeated`, where the amount is reported without its sign, as for a decrement.
    pub fn set_amount_answered(&mut self, op: OpId, answer: Value) {
        self.open.amounts.push((op, answer));
    }

    /// Records that an increment returned the sum where others repeat the amount. Then all answers are sums.
    pub fn set_sum(&mut self, op: OpId, sum: Value) {
        self.set_returned(op, sum);
        self.open.has_sums = true;
    }

    /// Gives answers to increments their meaning, as far as it is known.
    pub(super) fn settle_sums(&mut self) {
        if self.open.has_sums {
            self.details.returned_of.extend(self.open.amounts.drain(..));
        }
    }

    /// Records that an operation's effect may expire from this moment on, on the clock of the history.
    pub fn set_until(&mut self, op: OpId, until: i64) {
        if self.details.until_of.insert(op, until).is_none() {
            self.open.leases.push(op);
        }
    }

    /// Says that a dequeue drained its queue: it took these values, one after the other, and then found nothing.
    pub fn set_drained(&mut self, op: OpId, taken: Vec<Value>) {
        self.open.drains.push((op, taken));
    }

    /// Whether there are drains.
    #[must_use]
    pub fn has_drains(&self) -> bool {
        !self.open.drains.is_empty()
    }

    /// If reads returned numbers, each `add` is an increment. That has no yes or no: one that was refused has failed.
    pub(super) fn settle_additions(&mut self) {
        let columns = &mut self.columns;
        let is_plain =
            |function: &Function| matches!(function, Function::Add | Function::Inc | Function::Read);
        if !Function::Add.is_in(&columns.function) || !columns.function.iter().all(is_plain) {
            return;
        }
        let mut micros = columns.micro_function.iter().zip(&columns.micro_value);
        if micros.any(|(&function, value)| function == Function::Read && value.as_small_int().is_some()) {
            for op in 0..columns.function.len() {
                if columns.function[op] == Function::Add {
                    columns.turn_answer_into_outcome(op);
                }
            }
            let additions = columns.function.iter_mut().chain(&mut columns.micro_function);
            additions.filter(|function| **function == Function::Add).for_each(|add| *add = Function::Inc);
        }
    }

    /// Interprets answers, turns drains into removals, and adds the ends of leases.
    pub(super) fn settle_open(&mut self) -> Result<(), HistoryError> {
        if self.open.is_empty() {
            return Ok(());
        }
        self.settle_sums();
        let Open { leases, drains, .. } = std::mem::take(&mut self.open);
        // Once a drain has an answer, the entry for its call is no longer needed.
        let last: FxHashMap<OpId, usize> = drains.iter().enumerate().map(|(at, (op, _))| (*op, at)).collect();
        let drains = drains.into_iter().enumerate().filter(|(at, (op, _))| last[op] == *at);
        let drains = drains.filter_map(|(_, (op, taken))| self.spell_drain(op, taken).transpose());
        self.details.drains = drains.collect::<Result<_, _>>()?;
        if leases.is_empty() || self.has_ends() {
            return Ok(());
        }
        let acked = self.acked();
        let mut latest = self.marks.times.clone();
        for place in 1..latest.len() {
            latest[place] = latest[place].max(latest[place - 1]);
        }

        for op in leases {
            let until = self.details.until_of.get(&op).copied().unwrap_or_default();
            let until = self.instant(op, until, &latest)?;
            if self.function(op) == Function::Call {
                // Its data type compares it with the times of operations.
                self.details.until_of.insert(op, until.unwrap_or(i64::MAX));
            }
            let Some(until) = until else { continue };
            if let Some((function, micros)) = self.end_of(op, until, &acked) {
                let name = format!("{TIMEOUT}{op}");
                let process = self.process_text(&name);
                let timed = self.columns.start.len() == self.len();
                // A lease does not end before its operation began.
                let until = until.max(self.columns.start.get(op.index()).copied().unwrap_or(until));
                let end = Operation {
                    outcome: Outcome::Info,
                    start: timed.then_some(until),
                    line: self.details.lines.get(op),
                    ..Operation::new(process, function, &micros)
                };
                let end = self.push(&end)?;
                self.details.lease_of.insert(end, op);
            }
        }
        Ok(())
    }

    /// Splits each call with the first name into two calls with the same interval. If the outcome is unknown, the second is left
    /// out.
    pub(crate) fn split_calls(&mut self, [whole, first, second]: [Value; 3]) -> Result<(), HistoryError> {
        for op in (0..self.len()).map(OpId::from_index) {
            if self.function(op) != Function::Call || self.micro(op, 0).value != whole {
                continue;
            }
            self.set_value(op, first);
            if self.outcome(op) == Outcome::Ok {
                let mut micros: Vec<Micro> = self.micros(op).collect();
                micros[0].value = second;
                self.push(&Operation {
                    answer: self.answer(op),
                    start: self.columns.start.get(op.index()).copied(),
                    end: self.columns.end.get(op.index()).copied(),
                    line: self.details.lines.get(op),
                    ..Operation::new(self.columns.process[op.index()], Function::Call, &micros)
                })?;
            }
        }
        Ok(())
    }

    /// Turns a drain into the dequeue of the first value that it took. The remaining values become dequeues of the same process,
    /// added after the other operations, and the last dequeue finds nothing. A drain of unknown outcome may have taken any value
    /// that nobody else took.
    fn spell_drain(&mut self, op: OpId, mut taken: Vec<Value>) -> Result<Option<Drain>, HistoryError> {
        let (micro, outcome) = (self.micro(op, 0), self.outcome(op));
        if outcome == Outcome::Fail {
            return Ok(None);
        }
        let (first, listed) = (OpId::from_index(self.len()), taken.len());
        let is_open = taken.is_empty() && (outcome == Outcome::Info || !micro.value.is_known());
        if is_open {
            let micros = self.columns.micro_function.iter().zip(&self.columns.micro_object);
            let put = micros.filter(|&(&of, &object)| of == Function::Enqueue && object == micro.object);
            taken = vec![Value::ABSENT; put.count() + self.initial_length(micro.key())];
        }
        if outcome == Outcome::Ok {
            taken.push(Value::NULL);
        }
        let times = (self.columns.start.len() == self.len()).then(|| {
            let at = op.index();
            (self.columns.start[at], self.columns.end[at])
        });
        let mut taken = taken.into_iter();
        self.set_value(op, taken.next().unwrap_or(Value::ABSENT));
        for value in taken {
            let micros = [Micro { value, ..micro }];
            let removal = Operation {
                outcome,
                start: times.map(|(start, _)| start),
                end: times.map(|(_, end)| end).filter(|_| outcome == Outcome::Ok),
                line: self.details.lines.get(op),
                ..Operation::new(self.columns.process[op.index()], Function::Dequeue, &micros)
            };
            self.push(&removal)?;
        }
        Ok(Some(Drain { op, added: first.0..OpId::from_index(self.len()).0, listed }))
    }

    /// How many values a queue holds initially.
    fn initial_length(&self, key: Option<KeyId>) -> usize {
        let initial =
            key.and_then(|key| self.header.initial_of.get(&key)).copied().unwrap_or(self.header.initial);
        match self.names.values.get(initial) {
            Some(Datum::List(values)) => values.len(),
            _ => 0,
        }
    }

    /// Whether the ends of leases were recorded in the history. If so, finds the operation that each one belongs to.
    fn has_ends(&mut self) -> bool {
        let named = |process| {
            let name = self.names.values.plain(self.names.processes.get(process));
            Some((process, name.strip_prefix(TIMEOUT)?.parse::<u32>().ok()?))
        };
        let named: FxHashMap<usize, u32> = (0..self.names.processes.len()).filter_map(named).collect();
        for end in (0..self.len()).map(OpId::from_index).filter(|_| !named.is_empty()) {
            let Some(&op) = named.get(&self.columns.process[end.index()].index()) else { continue };
            if self.details.until_of.contains_key(&OpId(op))
                && self.micro(OpId(op), 0).object == self.micro(end, 0).object
            {
                self.details.lease_of.insert(end, OpId(op));
            }
        }
        !named.is_empty()
    }

    /// The earliest time at which each value was certainly acked.
    fn acked(&self) -> FxHashMap<(u32, Value), i64> {
        let mut acked = FxHashMap::default();
        for op in (0..self.len()).map(OpId::from_index) {
            if self.function(op) == Function::Ack && self.outcome(op) == Outcome::Ok {
                let micro = self.micro(op, 0);
                let end = self.columns.end.get(op.index()).copied().unwrap_or(i64::MIN);
                let first = acked.entry((micro.object, micro.value)).or_insert(end);
                *first = end.min(*first);
            }
        }
        acked
    }

    /// The instant of a moment, or `None` if it is after everything recorded. `latest` has the greatest time up to each event.
    fn instant(&self, op: OpId, until: i64, latest: &[i64]) -> Result<Option<i64>, HistoryError> {
        let has_clock = !self.marks.times.is_empty();
        match self.marks.is_list() && !self.marks.by_time {
            false => Ok(Some(until)),
            true if !has_clock => Err(HistoryError::NoClock { op, line: self.details.lines.get(op) }),
            true => {
                let place = latest.partition_point(|&time| time < until);
                Ok(i64::try_from(place).ok().filter(|_| place < latest.len()))
            }
        }
    }

    /// The operation that ends a lease.
    fn end_of(
        &self,
        op: OpId,
        until: i64,
        acked: &FxHashMap<(u32, Value), i64>,
    ) -> Option<(Function, Vec<Micro>)> {
        let micro = self.micro(op, 0);
        let refused = self.answer(op) == Some(false);
        match self.function(op) {
            _ if self.outcome(op) == Outcome::Fail || refused => None,
            Function::Acquire => {
                let value = Value::small_int(*self.details.until_of.get(&op)?)?;
                Some((Function::Expire, vec![Micro { function: Function::Expire, value, ..micro }]))
            }
            Function::Write => {
                let old = Micro { function: Function::Read, ..micro };
                Some((Function::Cas, vec![old, Micro { value: missing(self.header.initial), ..micro }]))
            }
            Function::Dequeue if micro.value.is_known() && micro.value != Value::NULL => {
                let gone = acked.get(&(micro.object, micro.value)).is_some_and(|&end| end < until);
                let back = Micro { function: Function::Enqueue, ..micro };
                (!gone).then(|| (Function::Enqueue, vec![back]))
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Datum;

    #[test]
    fn what_is_added_to_a_number_is_an_amount() {
        for (found, expected) in
            [(Datum::Int(-3), Function::Inc), (Datum::List(vec![Datum::Int(-3)]), Function::Add)]
        {
            let mut builder = HistoryBuilder::new();
            let (process, key) = (builder.process_int(0), builder.anonymous_key());
            let (amount, found) = (builder.int(-3), builder.datum(&found));
            for (function, value) in [(Function::Add, amount), (Function::Read, found)] {
                let micros = [Micro::new(function, key, value)];
                builder.push(&Operation::new(process, function, &micros)).expect("well formed");
            }
            let history = builder.finish().expect("well formed");
            assert_eq!(history.function(OpId(0)), expected);
            assert_eq!(history.micro(OpId(0)).function, expected);
        }
    }
}
