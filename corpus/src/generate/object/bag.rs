//! Queues with weaker guarantees: no order, repeated deliveries, priorities with ties, limited capacity.

use super::super::draft::{PLACES, PRIORITIES};
use super::container::Container;
use std::collections::{BTreeSet, VecDeque};
use tribunal_checker::history::Function;

/// Refuses values while all places are taken.
#[derive(Clone, Default, Debug)]
pub(super) struct Bounded(VecDeque<i64>);

impl Container for Bounded {
    const INSERT: Function = Function::Enqueue;
    const REMOVE: Function = Function::Dequeue;

    fn insert(&mut self, value: i64) {
        self.0.push_back(value);
    }

    fn remove(&mut self) -> Option<i64> {
        self.0.pop_front()
    }

    fn is_full(&self) -> bool {
        self.0.len() >= PLACES
    }
}

/// Gives its values back in no order.
#[derive(Clone, Default, Debug)]
pub(super) struct Bag {
    values: Vec<i64>,
    turn: usize,
}

impl Container for Bag {
    const INSERT: Function = Function::Enqueue;
    const REMOVE: Function = Function::Dequeue;

    fn insert(&mut self, value: i64) {
        self.values.push(value);
    }

    fn remove(&mut self) -> Option<i64> {
        self.turn += 1;
        let place = (7 * self.turn).checked_rem(self.values.len())?;
        Some(self.values.swap_remove(place))
    }
}

/// Delivers each value at least once, the least first.
#[derive(Clone, Default, Debug)]
pub(super) struct AtLeastOnce {
    waiting: BTreeSet<i64>,
    delivered: BTreeSet<i64>,
    turn: usize,
}

impl Container for AtLeastOnce {
    const INSERT: Function = Function::Enqueue;
    const REMOVE: Function = Function::Dequeue;

    fn insert(&mut self, value: i64) {
        self.delivered.remove(&value);
        self.waiting.insert(value);
    }

    fn remove(&mut self) -> Option<i64> {
        self.turn += 1;
        // Sometimes a value is delivered again.
        if let Some(&again) = self.delivered.first().filter(|_| self.turn.is_multiple_of(5)) {
            return Some(again);
        }
        let value = self.waiting.pop_first()?;
        self.delivered.insert(value);
        Some(value)
    }
}

/// Returns its values by priority. Among equal priorities, the last inserted comes first.
#[derive(Clone, Default, Debug)]
pub(super) struct PriorityBag(Vec<i64>);

impl Container for PriorityBag {
    const INSERT: Function = Function::Insert;
    const REMOVE: Function = Function::Poll;

    fn insert(&mut self, value: i64) {
        self.0.push(value);
    }

    fn remove(&mut self) -> Option<i64> {
        let greatest = (0..self.0.len()).max_by_key(|&place| self.0[place] % PRIORITIES)?;
        Some(self.0.swap_remove(greatest))
    }
}
