//! Priority queues whose values repeat: which polls come before an insert of a greater value?
//!
//! # Algorithm
//! Depth first over calls and returns. An operation waits until it returns, or until another one needs it.
//!
//! - A poll that returns lets waiting polls take all that is greater. If its own value is not inside then, a waiting insert puts it in.
//! - An insert that returns has the only choice: waiting polls of smaller values may go first. It goes first itself only if enough polls of its
//!   value are called in time to take it out again.
//! - A poll that found nothing takes effect as soon as the queue is empty.
//!
//! The content of a priority queue depends only on the set of operations that took effect. So a state is an event and the set of those that wait,
//! and no state is tried twice.
//!
//! # Why it is correct
//! An insert blocks only polls of smaller values, so it can move to its return or to directly before a poll of its value. A legal
//! poll blocks nothing that comes before the next insert of a greater value, so it can wait for the return of that insert. Of two
//! waiting operations with the same effect, the one that returns first can go first.
//!
//! # Complexity
//! O(n 2^k) states for n operations with at most k in flight. Most histories need about one state for each insert.

use super::super::timeline::Timeline;
use super::{Does, Found, slots};
use crate::bits::{Slots, Small, members};
use crate::limits::{Charged, Meter};
use rustc_hash::FxHashSet;
use std::collections::BTreeMap;

/// This many moves are made for each operation, in addition to [`SOME`].
const EACH: usize = 1 << 5;
const SOME: usize = 1 << 20;

/// An operation. The value 0 stands for "empty", which is less than all values.
#[derive(Clone, Copy)]
struct Item {
    value: u32,
    inserts: bool,
    /// Its place among the operations in flight, from its call to its return.
    slot: u8,
}

struct Search<'a> {
    line: &'a Timeline,
    items: Vec<Item>,
    /// Each item twice: at its call and at its return.
    events: Vec<u32>,
    /// For each value the calls of its polls, and how many of its inserts took effect.
    polls: Vec<Vec<u32>>,
    inserted: Vec<usize>,
    /// The next event, the item in each slot, and the slots that wait.
    at: usize,
    flying: [u32; Slots::BITS as usize],
    waiting: Slots,
    /// How often each value is inside.
    inside: BTreeMap<u32, u32>,
    order: Vec<u32>,
}

/// A view, or the return that no order gets past. Values must be numbered in ascending order. `None` if an outcome is unknown, or
/// if the search takes too long.
pub(super) fn pair(line: &Timeline, does: &[Does], meter: &Meter) -> Option<Found> {
    let mut search = Search::new(line, does)?;
    let (mut seen, mut choices, mut furthest) = (FxHashSet::default(), Vec::new(), (0, 0));
    let mut charged = Charged::new(meter);
    for step in 0..EACH * does.len() + SOME {
        if step % 1024 == 1023 {
            meter
                .spend(1024)
                .and_then(|()| charged.now(40 * seen.capacity() + 48 * choices.capacity()))
                .ok()?;
        }
        let Some(returns) = search.next_return() else { return Some(Found::Order(search.order)) };
        let (mut moves, stuck) = search.moves(returns);
        furthest = furthest.max((line.ret[stuck as usize], stuck));
        if moves.count_ones() > 1 && !seen.insert((search.at, search.waiting)) {
            moves = 0;
        }
        if moves == 0 {
            let Some((at, waiting, placed, left)) = choices.pop() else {
                return Some(Found::Stuck(furthest.1));
            };
            search.go_back(at, waiting, placed);
            moves = left;
        }
        let own = search.bit(search.events[search.at]);
        let slot = members(if moves & own == 0 { moves } else { own }).next()?;
        let first = Slots::only(slot);
        if moves != first {
            choices.push((search.at, search.waiting, search.order.len(), moves & !first));
        }
        search.make(search.flying[slot]);
    }
    None
}

impl<'a> Search<'a> {
    fn new(line: &'a Timeline, does: &[Does]) -> Option<Self> {
        let (mut items, mut polls) = (Vec::with_capacity(does.len()), Vec::<Vec<u32>>::new());
        let mut events = vec![None; line.end as usize];
        for (item, &does) in (0_u32..).zip(does) {
            let (value, inserts) = match does {
                _ if line.is_pending(item) => return None,
                Does::Insert(value) => (value + 1, true),
                Does::Remove(value) => (value + 1, false),
                Does::FindNothing | Does::Lost | Does::Unrecorded => (0, false),
            };
            let (call, ret) = (line.call[item as usize], line.ret[item as usize]);
            polls.resize(polls.len().max(value as usize + 1), Vec::new());
            polls[value as usize].extend((!inserts).then_some(call));
            items.push(Item { value, inserts, slot: 0 });
            (events[call as usize], events[ret as usize]) = (Some(item), Some(item));
        }
        let events: Vec<u32> = events.into_iter().flatten().collect();
        for (item, slot) in items.iter_mut().zip(slots::assign(line, |_| true)?) {
            item.slot = slot;
        }
        Some(Self {
            line,
            items,
            events,
            inserted: vec![0; polls.len()],
            polls,
            at: 0,
            flying: [u32::MAX; Slots::BITS as usize],
            waiting: 0,
            inside: BTreeMap::new(),
            order: Vec::with_capacity(does.len()),
        })
    }

    fn bit(&self, item: u32) -> Slots {
        Slots::only(self.items[item as usize].slot.into())
    }

    fn top(&self) -> u32 {
        self.inside.last_key_value().map_or(0, |(&value, _)| value)
    }

    fn waiting(&self) -> impl Iterator<Item = (u32, Item)> {
        let items = members(self.waiting).map(|slot| self.flying[slot]);
        items.map(|item| (item, self.items[item as usize]))
    }

    /// The waiting insert or poll of a value that returns first.
    fn first(&self, value: u32, inserts: bool) -> Option<u32> {
        let same = self.waiting().filter(|(_, other)| other.value == value && other.inserts == inserts);
        same.map(|(item, _)| item).min_by_key(|&item| self.line.ret[item as usize])
    }

    /// Goes on to the next return of an operation that still waits.
    fn next_return(&mut self) -> Option<u32> {
        loop {
            while self.inside.is_empty()
                && let Some(poll) = self.first(0, false)
            {
                self.place(poll);
            }
            let item = *self.events.get(self.at)?;
            if !self.flip(item) {
                self.waiting |= self.bit(item);
            } else if self.waiting & self.bit(item) != 0 {
                self.flip(item);
                return Some(item);
            }
            self.at += 1;
        }
    }

    /// Takes an item out of its slot, or puts it in. Returns whether it was there.
    fn flip(&mut self, item: u32) -> bool {
        let slot = &mut self.flying[self.items[item as usize].slot as usize];
        let was_there = *slot == item;
        *slot = if was_there { u32::MAX } else { item };
        was_there
    }

    /// The operations that may take effect next, while one returns. The second result is the one that returns, or a poll that it would block
    /// for too long.
    fn moves(&self, returns: u32) -> (Slots, u32) {
        let (Item { value, inserts, .. }, top) = (self.items[returns as usize], self.top());
        let poll = |value: u32| {
            let is_there = value == top || value > top && self.first(value, true).is_some();
            self.first(value, false).filter(|_| is_there).map_or(0, |poll| self.bit(poll))
        };
        if !inserts {
            return (poll(value.max(top)), returns);
        }
        let (mut moves, mut deadline) = (0, (u32::MAX, returns));
        for (item, other) in self.waiting().filter(|(_, other)| !other.inserts && other.value < value) {
            moves |= poll(other.value.max(top));
            deadline = deadline.min((self.line.ret[item as usize], item));
        }
        let taken_out = self.polls[value as usize].get(self.inserted[value as usize]);
        if deadline.1 == returns || taken_out.is_some_and(|&call| call < deadline.0) {
            (moves | self.bit(returns), returns)
        } else {
            (moves, deadline.1)
        }
    }

    fn make(&mut self, item: u32) {
        let Item { value, inserts, .. } = self.items[item as usize];
        if !inserts
            && value > self.top()
            && let Some(insert) = self.first(value, true)
        {
            self.place(insert);
        }
        self.place(item);
    }

    fn place(&mut self, item: u32) {
        self.waiting &= !self.bit(item);
        self.order.push(item);
        let Item { value, inserts, .. } = self.items[item as usize];
        self.inserted[value as usize] += usize::from(inserts);
        self.change(value, inserts);
    }

    fn change(&mut self, value: u32, puts_in: bool) {
        match self.inside.get_mut(&value) {
            _ if value == 0 => {}
            Some(count) if puts_in => *count += 1,
            Some(count) if *count > 1 => *count -= 1,
            Some(_) => drop(self.inside.remove(&value)),
            None => drop(self.inside.insert(value, 1)),
        }
    }

    fn go_back(&mut self, at: usize, waiting: Slots, placed: usize) {
        while self.at > at {
            self.at -= 1;
            self.flip(self.events[self.at]);
        }
        for place in (placed..self.order.len()).rev() {
            let Item { value, inserts, .. } = self.items[self.order[place] as usize];
            self.inserted[value as usize] -= usize::from(inserts);
            self.change(value, !inserts);
        }
        self.order.truncate(placed);
        self.waiting = waiting;
    }
}
