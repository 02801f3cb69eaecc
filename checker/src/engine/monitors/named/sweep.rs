//! One pass over calls and returns that keeps every configuration which is still possible.
//!
//! # Algorithm
//! Just-in-time linearization (Lowe, "Testing for linearizability"), breadth first. A configuration is a state and the set of
//! operations in flight that are placed. When an operation returns, each configuration places operations until that one is among
//! them. Unlike the complete search, the sweep does not number states or keep old ones. That suits large states and unique calls.
//!
//! An operation may have wishes: other operations that should come before it. A broken wish has a cost. Of equal configurations,
//! the cheapest stays.
//!
//! # Why it is correct
//! Two rules skip choices. An operation that changes nothing is placed as soon as it is legal and costs nothing, because that
//! blocks no other operation. And an operation waits if it commutes with everything that the returning one depends on, because it
//! can be placed directly after that one instead. If there are more than [`WIDTH`] configurations, some are dropped. Then the
//! result counts only if it is an order.
//!
//! # Complexity
//! Linear in the operations; the caller says how many configurations each may take.

mod depth;

use super::config::{Config, Configs};
use super::{NONE, Timeline};
use crate::bits::{Slots, Small, has, members, with, with_if, without};
use crate::limits::Meter;
use hashbrown::HashTable;
use std::hash::Hash;

/// The cost of a wish that must be kept.
pub(super) const MUST: u32 = u32::MAX;
/// At most this many configurations are kept after a step.
const WIDTH: usize = 512;
/// A moment with many operations in flight may borrow the effort of this many later operations.
const SLACK: u64 = 500;
/// The work that a configuration counts for.
const WORK: usize = 4;
/// This many operations before a stuck operation are reported with it.
const NAMED: usize = 4;
/// Instead of a slot: the operation has not been called yet.
const AHEAD: u8 = 254;
/// Instead of a slot: the operation has returned, or is not part of this sweep.
const OVER: u8 = 255;

/// What operations do. They are the items of a timeline.
pub(super) trait World {
    type State: Clone + Eq + Hash;

    /// Calls `next` with each state that an operation may leave.
    fn step(&self, state: &Self::State, item: u32, next: &mut dyn FnMut(Self::State));

    /// Whether the operation leaves a state unchanged, or only narrows down what the state allows.
    fn is_quiet(&self, item: u32) -> bool;

    /// Whether the operation blocks no other operation, although it changes the state.
    fn is_harmless(&self, _: u32) -> bool {
        false
    }

    /// Operations on different parts commute. `None`: it works on all parts.
    fn part(&self, item: u32) -> Option<u64>;

    /// Two ascending lists of the operations of unknown outcome that may change a state, each with whether its use must be remembered.
    fn lost(&self, _: &Self::State) -> [&[(u32, bool)]; 2] {
        [&[]; 2]
    }
}

/// The result of a sweep.
pub(super) enum Swept {
    Order(Vec<u32>),
    /// There is no order. Holds an operation that cannot be placed, and the operations around it.
    Stuck(u32, Vec<u32>),
    Open,
}

/// Sweeps over the operations of a timeline, or over some of them.
pub(super) struct Sweep<'a> {
    pub line: &'a Timeline,
    pub meter: &'a Meter,
    /// For each operation, the operations that should come before it, each with the cost if it does not. It may be empty.
    pub wishes: Vec<Vec<(u32, u32)>>,
    /// For each operation, one that it should follow if it can, or [`NONE`]. Only a [dive](Self::dive) heeds that. It may be empty.
    pub hints: Vec<u32>,
    slot_of: Vec<u8>,
    in_slot: [u32; 128],
    parts: [Option<u64>; 128],
    /// The occupied slots, those of quiet or harmless operations, and those of harmless ones.
    flying: Slots,
    quiet: Slots,
    harmless: Slots,
    /// Placed operations, each with the place of the one before it.
    trail: Vec<(u32, u32)>,
    is_exact: bool,
    /// How many more configurations may be made.
    credit: u64,
    /// The configurations that the meter has not been told about.
    unreported: usize,
}

impl<'a> Sweep<'a> {
    pub(super) fn new(line: &'a Timeline, meter: &'a Meter, wishes: Vec<Vec<(u32, u32)>>) -> Self {
        let slot_of = vec![OVER; line.op.len()];
        Self {
            line,
            meter,
            wishes,
            hints: Vec::new(),
            slot_of,
            in_slot: [0; 128],
            parts: [None; 128],
            flying: 0,
            quiet: 0,
            harmless: 0,
            trail: vec![(0, 0)],
            is_exact: true,
            credit: 0,
            unreported: 0,
        }
    }

    /// Finds the cheapest order of `items`, which have all happened, with at most `effort` configurations for each.
    pub(super) fn run<W: World>(&mut self, world: &W, state: W::State, items: &[u32], effort: u64) -> Swept {
        let events = self.begin(items, effort);
        let swept = self.pass(world, state, &events, effort);
        self.end(items);
        swept.unwrap_or(Swept::Open)
    }

    /// Returns the calls and returns of these operations in order, each as its rank and its operation.
    fn begin(&mut self, items: &[u32], effort: u64) -> Vec<(u32, u32)> {
        items.iter().for_each(|&item| self.slot_of[item as usize] = AHEAD);
        (self.flying, self.quiet, self.is_exact, self.credit) = (0, 0, true, SLACK * effort);
        self.trail.truncate(1);
        self.line.events_of(items)
    }

    /// Counts the work so far; `None` if a limit is reached.
    fn report_work(&mut self) -> Option<()> {
        self.meter.spend(WORK * std::mem::take(&mut self.unreported)).ok()
    }

    fn end(&mut self, items: &[u32]) {
        items.iter().for_each(|&item| self.slot_of[item as usize] = OVER);
    }

    /// Puts an operation in flight.
    fn occupy(&mut self, world: &impl World, item: u32, slot: usize) {
        (self.slot_of[item as usize], self.in_slot[slot]) = (slot as u8, item);
        (self.flying, self.parts[slot]) = (with(self.flying, slot), world.part(item));
        self.harmless = with_if(self.harmless, slot, world.is_harmless(item));
        self.quiet = with_if(self.quiet, slot, has(self.harmless, slot) || world.is_quiet(item));
    }

    /// Takes an operation out of flight, and marks it as [`AHEAD`] or [`OVER`].
    fn vacate(&mut self, item: u32, mark: u8) {
        self.flying = without(self.flying, self.slot_of[item as usize].into());
        self.slot_of[item as usize] = mark;
    }

    fn pass<W: World>(
        &mut self,
        world: &W,
        state: W::State,
        events: &[(u32, u32)],
        effort: u64,
    ) -> Option<Swept> {
        let mut frontier = vec![Config::new(state)];
        let (mut seen, mut served) = (Configs { all: Vec::new(), table: HashTable::new() }, Vec::new());
        for (count, &(rank, item)) in events.iter().enumerate() {
            if count % 64 == 0 {
                self.report_work()?;
            }
            if self.slot_of[item as usize] == AHEAD {
                let slot = members(!self.flying).next()?;
                self.occupy(world, item, slot);
                self.credit += effort;
                frontier.iter_mut().for_each(|config| self.place_quiet(world, config, Slots::only(slot)));
                continue;
            }
            let (due, last) = (Slots::only(self.slot_of[item as usize].into()), frontier[0].last);
            if frontier.iter().any(|config| config.placed & due == 0) {
                self.serve(world, (rank, due), &mut frontier, &mut seen, &mut served)?;
            }
            if frontier.is_empty() {
                let around = self.order(last).filter(|&other| !world.is_quiet(other)).take(NAMED);
                return self.is_exact.then(|| Swept::Stuck(item, around.chain([item]).collect()));
            }
            frontier.iter_mut().for_each(|config| config.placed &= !due);
            self.vacate(item, OVER);
        }
        let mut order: Vec<u32> = self.order(frontier[0].last).collect();
        order.reverse();
        Some(Swept::Order(order))
    }

    /// The operations that a configuration has placed, the last first.
    fn order(&self, last: u32) -> impl Iterator<Item = u32> {
        let places = std::iter::successors(Some(last), |&at| Some(self.trail[at as usize].1));
        places.take_while(|&at| at != 0).map(|at| self.trail[at as usize].0)
    }

    /// Replaces the configurations by their successors that have the slot `due` placed, the cheapest first.
    fn serve<W: World>(
        &mut self,
        world: &W,
        (rank, due): (u32, Slots),
        layer: &mut Vec<Config<W::State>>,
        seen: &mut Configs<W::State>,
        served: &mut Vec<Config<W::State>>,
    ) -> Option<()> {
        while !layer.is_empty() {
            served.extend(layer.extract_if(.., |config| config.placed & due != 0));
            for at in self.admit(layer, seen) {
                let config = &seen.all[at];
                let flying = members(self.relevant(config.placed, due));
                for slot in flying {
                    self.place(world, config, self.in_slot[slot], false, layer)?;
                }
                self.place_lost(world, config, rank, layer)?;
            }
        }
        seen.clear();
        if served.len() > 1 {
            self.admit(served, seen);
            served.append(&mut seen.all);
            seen.clear();
        }
        layer.append(served);
        Some(())
    }

    /// Moves the best new configurations to the set of seen ones, and returns their positions there.
    fn admit<S: Eq + Hash>(
        &mut self,
        layer: &mut Vec<Config<S>>,
        seen: &mut Configs<S>,
    ) -> std::ops::Range<usize> {
        layer.sort_by_key(|config| {
            (config.cost, config.used.len(), (self.quiet & !config.placed).count_ones())
        });
        let first = seen.all.len();
        for config in layer.drain(..) {
            if seen.add(config) && seen.all.len() - first == WIDTH {
                self.is_exact = false;
                break;
            }
        }
        first..seen.all.len()
    }

    /// The open slots that may have to be placed before the one that is due, with that one.
    fn relevant(&self, placed: Slots, due: Slots) -> Slots {
        let (open, part) = (self.flying & !placed, |slot: usize| self.parts[slot]);
        if members(open).any(|slot| part(slot).is_none()) {
            return open;
        }
        let (mut found, mut asked) = (due, 0);
        while let Some(slot) = members(found & !asked).next() {
            asked |= Slots::only(slot);
            let wishes = self.wishes_of(self.in_slot[slot]);
            let is_tied = |&other: &usize| {
                part(other) == part(slot) || wishes.iter().any(|wish| wish.0 == self.in_slot[other])
            };
            found = members(open & !found).filter(is_tied).fold(found, with);
        }
        found
    }

    fn wishes_of(&self, item: u32) -> &[(u32, u32)] {
        self.wishes.get(item as usize).map_or(&[], Vec::as_slice)
    }

    /// Whether an operation of this sweep still has to be placed.
    fn is_open(&self, placed: Slots, item: u32) -> bool {
        match self.slot_of[item as usize] {
            OVER => false,
            AHEAD => true,
            slot => !has(placed, slot.into()),
        }
    }

    /// The open operation that an operation should follow.
    fn hint(&self, placed: Slots, item: u32) -> Option<u32> {
        self.hints.get(item as usize).copied().filter(|&first| first != NONE && self.is_open(placed, first))
    }

    /// What it costs to place an operation now.
    fn cost(&self, placed: Slots, item: u32) -> u32 {
        let broken = self.wishes_of(item).iter().filter(|wish| self.is_open(placed, wish.0));
        broken.fold(0, |sum, wish| sum.saturating_add(wish.1))
    }

    /// Adds the configurations in which one more operation is placed; `None` if the credit is used up.
    fn place<W: World>(
        &mut self,
        world: &W,
        config: &Config<W::State>,
        item: u32,
        is_remembered: bool,
        next: &mut Vec<Config<W::State>>,
    ) -> Option<()> {
        let (cost, first) = (self.cost(config.placed, item), next.len());
        let own = match self.slot_of[item as usize] {
            AHEAD | OVER => 0,
            slot => Slots::only(slot.into()),
        };
        if cost != MUST {
            world.step(&config.state, item, &mut |state| {
                if own != 0 || state != config.state {
                    let used = if is_remembered {
                        [&config.used[..], &[item]].concat()
                    } else {
                        config.used.clone()
                    };
                    next.push(Config {
                        state,
                        placed: config.placed | own,
                        used,
                        cost: config.cost.saturating_add(cost),
                        last: config.last,
                    });
                }
            });
        }
        for config in &mut next[first..] {
            self.note(config, item);
            self.place_quiet(world, config, self.flying);
        }
        let work = (next.len() - first) * (1 + config.used.len() / 16) + usize::from(own == 0);
        self.unreported += work;
        self.credit = self.credit.checked_sub(work as u64).filter(|_| self.trail.len() < 1 << 28)?;
        Some(())
    }

    /// Adds the configurations in which one more operation of unknown outcome, called before this rank, has had an effect.
    fn place_lost<W: World>(
        &mut self,
        world: &W,
        config: &Config<W::State>,
        rank: u32,
        next: &mut Vec<Config<W::State>>,
    ) -> Option<()> {
        let line = self.line;
        for lost in world.lost(&config.state) {
            let called = lost.iter().take_while(|lost| line.call[lost.0 as usize] < rank);
            for &(item, is_remembered) in called.filter(|lost| !config.used.contains(&lost.0)) {
                self.place(world, config, item, is_remembered, next)?;
            }
        }
        Some(())
    }

    /// Places each of these slots that costs nothing and is harmless or leaves the state unchanged.
    fn place_quiet<W: World>(&mut self, world: &W, config: &mut Config<W::State>, among: Slots) {
        for slot in members(among & self.quiet & !config.placed) {
            let item = self.in_slot[slot];
            if self.cost(config.placed, item) != 0 || self.hint(config.placed, item).is_some() {
                continue;
            }
            let (is_harmless, mut after) = (has(self.harmless, slot), None);
            world.step(&config.state, item, &mut |state| {
                if is_harmless || state == config.state {
                    after = Some(state);
                }
            });
            if let Some(after) = after {
                config.state = after;
                config.placed |= Slots::only(slot);
                self.note(config, item);
            }
        }
    }

    fn note<S>(&mut self, config: &mut Config<S>, item: u32) {
        self.trail.push((item, config.last));
        config.last = self.trail.len() as u32 - 1;
    }
}
