//! Searches a view over frontiers, depth first with a memo.
//!
//! # Algorithm
//! From a frontier, the search first takes every operation that needs no choice: observers that are legal, and writes that no
//! operation still has to read, over a value that no operation still has to read. Then it chooses one of the operations at the
//! heads of the chains (or an optional one). Operations whose value some head waits for come first. It never overwrites the last
//! copy of a value that is still to be read, and never chooses against the derived [`order`](super::order). Steps are undone, not
//! copied. Frontiers at choices are remembered.
//!
//! # Why it is correct
//! *Sound*: the steps are a legal order that extends program order. *Complete*: an observer changes nothing, so it may be moved
//! to the first moment at which it is legal. A write may be moved to the front if neither its value nor the overwritten value is
//! read any more, because the operations in between read neither. The derived order holds in every view. All other choices are
//! tried. *Terminates*: each step takes an operation, and each frontier is left once.
//!
//! # Complexity
//! O(n^k · states) at worst for k chains; O(n · k) without backtracking.

mod deadlines;
mod needed;
mod saved;

use super::frontier::{Frontier, Memo};
use super::order::Order;
use super::problem::Component;
use crate::engine::total_order::answer::{Answer, DeadEnd};
use crate::engine::total_order::saving::Saving;
use crate::history::OpId;
use crate::limits::{Meter, Stop};
use crate::problem::NONE;
use crate::spec::Machine;
use rustc_hash::FxHashMap;

/// A step that was taken, with the data needed to undo it.
#[derive(Clone, Copy)]
struct Taken {
    item: u32,
    /// The class of an optional item, or [`NONE`].
    class: u32,
    /// The state of its object before.
    state: u32,
    /// The cell that its key held before.
    cell: u32,
}

/// A step that may be taken.
#[derive(Clone, Copy)]
struct Move {
    item: u32,
    class: u32,
    state: u32,
}

/// For each choice: how many steps were taken before it, where its untried moves begin.
type Choices = Vec<(usize, usize)>;

struct Search<'a> {
    component: &'a Component,
    /// For each action its object and its number there.
    actions: &'a [(u32, u32)],
    observer: &'a [bool],
    machines: &'a [&'a dyn Machine],
    order: &'a Order,
    meter: &'a Meter,
    frontier: Frontier,
    taken: Vec<Taken>,
    /// For each cell: how many operations of chains are still to come that read it, whether an optional operation may,
    /// and how many operations write it.
    readers: Vec<u32>,
    wished: Vec<bool>,
    writers: Vec<u32>,
    /// For each key: the cell it holds.
    holds: Vec<u32>,
    longest: Vec<u32>,
    /// How many heads of chains were looked at.
    steps: u64,
}

/// Searches a view of the component, in at most `budget` choices. For each action: its object with its number there, and
/// whether it never changes the state.
///
/// # Errors
/// The limit that was reached before the search began; later ones are an [`Answer`].
pub(crate) fn search(
    component: &Component,
    actions: &[(u32, u32)],
    observer: &[bool],
    machines: &[&dyn Machine],
    order: &Order,
    meter: &Meter,
    (budget, saving): (u64, Option<&Saving<'_>>),
) -> Result<Answer<DeadEnd>, Stop> {
    let states: Vec<u32> = machines.iter().map(|machine| machine.initial()).collect();
    let cells = component.values.as_ref().map_or(0, |values| values.key_of.len());
    let keys = component.values.as_ref().map_or(0, |values| values.odd.len());
    let mut search = Search {
        component,
        actions,
        observer,
        machines,
        order,
        meter,
        frontier: Frontier::new(component.chains.len(), &states, component.optional.len()),
        taken: Vec::with_capacity(component.items.len()),
        readers: vec![0; cells],
        wished: vec![false; cells],
        writers: vec![0; cells],
        holds: vec![NONE; keys],
        longest: Vec::new(),
        steps: 0,
    };
    search.count();
    let mut memo = Memo::new(&search.frontier);
    match search.run(&mut memo, budget, saving) {
        Ok(outcome) => Ok(outcome),
        Err(reason) => {
            let (placed, all) = (search.longest.len().max(search.taken.len()), component.items.len());
            let progress = format!("{placed} of {all} operations placed, {} frontiers", memo.len());
            Ok(Answer::Open(reason, progress))
        }
    }
}

impl Search<'_> {
    fn run(
        &mut self,
        memo: &mut Memo,
        budget: u64,
        saving: Option<&Saving<'_>>,
    ) -> Result<Answer<DeadEnd>, Stop> {
        let (mut choices, mut moves) = (Vec::new(), Vec::new());
        let mut rested = saving.map_or(u64::MAX, Saving::effort);
        let mut is_new = true;
        let meter = self.meter;
        let stop = || saving.map_or_else(|| meter.check().err(), Saving::stop);
        loop {
            if let Some(saving) = saving.filter(|_| self.steps >= rested) {
                match saving.begin() {
                    Some(state) if is_new => self.recall(memo, &mut choices, &mut moves, (saving, &state))?,
                    _ => saving.rest(|out| self.save(memo, &choices, &moves, out))?,
                }
                is_new = false;
                rested = self.steps + saving.least_steps;
            }
            let taken = self.taken.len();
            if let Err(ended) = self.settle(&stop) {
                // The search can resume from here.
                self.undo(taken);
                saving
                    .iter()
                    .for_each(|saving| saving.save(false, |out| self.save(memo, &choices, &moves, out)));
                return Err(ended);
            }
            if self.is_complete() {
                return Ok(Answer::Order(self.view(self.taken.iter().map(|taken| taken.item))));
            }
            if memo.len() as u64 >= budget {
                saving.iter().for_each(|saving| saving.save(true, |_| ()));
                return Err(Stop::Budget);
            }
            let from = moves.len();
            if memo.insert(&self.frontier, self.meter)? {
                self.moves(&mut moves)?;
            }
            if moves.len() == from && self.taken.len() > self.longest.len() {
                self.longest = self.taken.iter().map(|taken| taken.item).collect();
            }
            choices.push((self.taken.len(), from));
            loop {
                let Some(&(steps, from)) = choices.last() else {
                    let longest = self.view(self.longest.iter().copied());
                    return Ok(Answer::Conflict(DeadEnd { op: self.blocked(), longest }));
                };
                self.undo(steps);
                if moves.len() > from {
                    break;
                }
                choices.pop();
            }
            if let Some(next) = moves.pop() {
                self.take(next);
            }
        }
    }

    /// Takes operations that need no choice, until none is left.
    fn settle(&mut self, stop: &dyn Fn() -> Option<Stop>) -> Result<(), Stop> {
        let mut chain = 0;
        let mut still = 0;
        while still < self.component.chains.len() {
            self.steps += 1;
            if let Some(stop) = self.steps.is_multiple_of(1 << 10).then(stop).flatten() {
                return Err(stop);
            }
            let head = self.head(chain);
            let moved = match self.forced(head)? {
                Some(state) => {
                    self.take(Move { item: head, class: NONE, state });
                    true
                }
                None => false,
            };
            if moved {
                still = 0;
            } else {
                still += 1;
                chain = if chain + 1 == self.component.chains.len() { 0 } else { chain + 1 };
            }
        }
        Ok(())
    }

    /// The state after the item if taking it now is as good as taking it later.
    fn forced(&mut self, item: u32) -> Result<Option<u32>, Stop> {
        if item == NONE || !self.is_enabled(item) {
            return Ok(None);
        }
        let action = self.component.items[item as usize].action;
        if self.observer[action as usize] {
            let now = *self.frontier.state(self.actions[action as usize].0);
            // Its result may narrow down what is known about the state.
            let same = |&state: &u32| state == now;
            return Ok(self.step(action)?.first().copied().filter(same).filter(|_| !self.ends_a_doubt(item)));
        }
        let Some(values) = &self.component.values else { return Ok(None) };
        let (read, write) = (values.reads[item as usize], values.writes[item as usize]);
        if read != NONE || write == NONE || self.is_needed(write) {
            return Ok(None);
        }
        let key = values.key_of[write as usize] as usize;
        if values.odd[key] || self.is_needed(self.holds[key]) {
            return Ok(None);
        }
        Ok(self.step(action)?.first().copied())
    }

    /// Appends the moves to choose from, the most promising last.
    fn moves(&mut self, moves: &mut Vec<Move>) -> Result<(), Stop> {
        let from = moves.len();
        let component = self.component;
        for (class, optional) in component.optional.iter().enumerate().rev() {
            let used = *self.frontier.used(class) as usize;
            let available = optional.items.iter().copied().filter(|&item| self.is_available(item)).collect();
            let Some(item) = self.unused(class, available, used) else { continue };
            let before = *self.frontier.state(self.actions[optional.action as usize].0);
            for state in self.step(optional.action)? {
                if state != before && !self.covers_last(item) {
                    moves.push(Move { item, class: class as u32, state });
                }
            }
        }
        let optional = moves.len();
        for chain in (0..component.chains.len()).rev() {
            let item = self.head(chain);
            if item == NONE || !self.is_enabled(item) || self.covers_last(item) || self.misses(item) {
                continue;
            }
            let action = component.items[item as usize].action;
            moves.extend(self.step(action)?.into_iter().map(|state| Move { item, class: NONE, state }));
        }
        if let Some(values) = &component.values {
            let mut wanted: FxHashMap<u32, u32> = FxHashMap::default();
            for head in (0..component.chains.len()).map(|chain| self.head(chain)) {
                if head != NONE && values.reads[head as usize] != NONE {
                    *wanted.entry(values.reads[head as usize]).or_default() += 1;
                }
            }
            let want = |step: &Move| wanted.get(&values.writes[step.item as usize]).copied();
            moves[from..optional].sort_by_key(want);
            moves[optional..].sort_by_key(want);
        }
        Ok(())
    }

    /// An item of the class that was not used yet, given that `used` of the available items were.
    fn unused(&self, class: usize, available: Vec<u32>, used: usize) -> Option<u32> {
        if available.len() <= used {
            return None;
        }
        let class = class as u32;
        let mut taken: Vec<u32> =
            self.taken.iter().filter(|taken| taken.class == class).map(|taken| taken.item).collect();
        taken.sort_unstable();
        available.into_iter().find(|item| taken.binary_search(item).is_err())
    }

    fn take(&mut self, step: Move) {
        let Move { item, class, state } = step;
        let action = self.component.items[item as usize].action;
        let object = self.actions[action as usize].0;
        let before = std::mem::replace(self.frontier.state(object), state);
        let mut cell = NONE;
        if let Some(values) = &self.component.values {
            let (read, write) = (values.reads[item as usize], values.writes[item as usize]);
            if read != NONE && class == NONE {
                self.readers[read as usize] -= 1;
            }
            if write != NONE {
                self.writers[write as usize] -= 1;
                cell = std::mem::replace(&mut self.holds[values.key_of[write as usize] as usize], write);
            }
        }
        if class == NONE {
            *self.frontier.place(self.component.items[item as usize].chain) += 1;
        } else {
            *self.frontier.used(class as usize) += 1;
        }
        self.taken.push(Taken { item, class, state: before, cell });
    }

    /// Takes steps back until `length` are left.
    fn undo(&mut self, length: usize) {
        while self.taken.len() > length {
            let Some(Taken { item, class, state, cell }) = self.taken.pop() else { return };
            let action = self.component.items[item as usize].action;
            *self.frontier.state(self.actions[action as usize].0) = state;
            if let Some(values) = &self.component.values {
                let (read, write) = (values.reads[item as usize], values.writes[item as usize]);
                if read != NONE && class == NONE {
                    self.readers[read as usize] += 1;
                }
                if write != NONE {
                    self.writers[write as usize] += 1;
                    self.holds[values.key_of[write as usize] as usize] = cell;
                }
            }
            if class == NONE {
                *self.frontier.place(self.component.items[item as usize].chain) -= 1;
            } else {
                *self.frontier.used(class as usize) -= 1;
            }
        }
    }

    fn step(&mut self, action: u32) -> Result<Vec<u32>, Stop> {
        self.steps += 1;
        let (object, within) = self.actions[action as usize];
        let state = *self.frontier.state(object);
        Ok(self.machines[object as usize].step(state, within)?.as_slice().to_vec())
    }

    fn head(&self, chain: usize) -> u32 {
        let place = self.frontier.places()[chain] as usize;
        self.component.chains[chain].get(place).copied().unwrap_or(NONE)
    }

    /// Whether all predecessors of the head of a chain have been taken.
    fn is_enabled(&self, item: u32) -> bool {
        let chain = self.component.items[item as usize].chain;
        let after = self.component.after[chain as usize];
        after.is_none_or(|(other, count)| self.frontier.places()[other as usize] >= count)
            && self.follows(item)
    }

    fn follows(&self, item: u32) -> bool {
        self.order.before(item).iter().zip(self.frontier.places()).all(|(before, place)| before <= place)
    }

    /// Whether all predecessors of an optional item have been taken.
    fn is_available(&self, item: u32) -> bool {
        let of = self.component.items[item as usize];
        let deadline = self.component.deadlines.iter().find(|deadline| deadline.item == item);
        self.frontier.places()[of.chain as usize] >= of.index
            && self.follows(item)
            && deadline.is_none_or(|deadline| self.is_in_time(deadline))
    }

    fn is_complete(&self) -> bool {
        self.component
            .chains
            .iter()
            .zip(self.frontier.places())
            .all(|(chain, &place)| chain.len() == place as usize)
    }

    /// The first head that could not be taken after the longest order.
    fn blocked(&self) -> Option<OpId> {
        let mut places = vec![0_usize; self.component.chains.len()];
        for &item in self.longest.iter().filter(|&&item| !self.component.is_optional(item)) {
            places[self.component.items[item as usize].chain as usize] += 1;
        }
        let heads = self.component.chains.iter().zip(places);
        let item = heads.filter_map(|(chain, place)| chain.get(place)).next()?;
        Some(self.component.items[*item as usize].op)
    }

    fn view(&self, items: impl Iterator<Item = u32>) -> Vec<OpId> {
        items.map(|item| self.component.items[item as usize].op).collect()
    }
}
