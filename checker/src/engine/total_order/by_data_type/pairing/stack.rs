//! Stacks: the effect of each operation is settled when it returns, for all possible stacks at once.
//!
//! # Problem
//! Values may be pushed more than once, and results of pops may be lost. Which pop took which push, if there is a view at all?
//!
//! # Algorithm
//! One pass over the calls and returns keeps the [set](sets) of all possible stacks. In a stack, each value has the latest moment
//! at which it can have been pushed. An operation finds its place when it returns:
//!
//! - A push puts its value on top, or below values that can have been pushed after its call.
//! - A pop takes the value from the top, or from below values that can have been pushed after its call. Other values in the way
//!   must have been popped by other pops, in flight or lost, which are then settled *early*. Or the pop takes the value of a push
//!   in flight, which goes in and out at once.
//! - For a pop that found nothing, every value in the stack must be pushed after its call, or popped by others.
//!
//! ```text
//! push(1)  ├────────┤          on top:      1
//! push(2)     ├────────────┤   on top:      1 2,   or below 1, which can have been pushed later:   2 1
//! pop = 2             ├──────────┤          1                                                      1
//! ```
//!
//! Then a backward pass starts from a final stack, and finds for each return a stack that was possible before it.
//!
//! # Why it is correct
//! **Sound.** Take the operations that are settled at a return. If one pushes or pops below some value, let it happen just before
//! that value is pushed, at the latest possible moment. Let all others happen at the return. The rules ensure that each moment is
//! after the call.
//!
//! **Complete.** Take a view, and let each push happen as late as its own return, the pushes above it and its pop allow, and each
//! pop likewise. Then at each return the operations that are not settled are in flight, and those settled before their returns
//! were needed for one that returned. The pass leaves out a stack if a lost pop, or a push of unknown outcome, took or added a
//! value that was not needed yet. Such a stack can do no more than another one.
//!
//! # Complexity
//! For k clients, each return changes what was pushed since the operation was called, and the sets of all masks of operations
//! that were settled early: O(n) for fixed k, if nothing was lost. This is the reachability of a pushdown system, with its stacks
//! shared as in generalised parsing (Tomita 1985).

mod back;
mod sets;

use super::super::timeline::{NONE, Timeline};
use super::{Does, Found};
use crate::bits::{has, with, without};
use crate::engine::total_order::interval_search::usage::{UNUSED, UsageTable};
use crate::limits::{Charged, Meter, Stop};
use rustc_hash::FxHashMap;
use sets::{EMPTY_STACK, NO_STACK, Pushed, Set, Sets};

/// This many sets may be visited for each operation, in addition to [`SOME`].
const EACH: usize = 1 << 9;
const SOME: usize = 1 << 16;
/// The most operations in flight at a time.
const SLOTS: usize = 64;
/// The most values above a place that an operation finds below the top.
const DEEP: usize = 400;

/// Which pop took which push. `None` if finding out takes too much work.
pub(super) fn pair(line: &Timeline, does: &[Does], meter: &Meter) -> Option<Found> {
    let mut pass = Pass::new(line, does, meter);
    let stuck = pass.run().ok()?;
    Some(match stuck {
        Some(stuck) => Found::Stuck(stuck),
        None => Found::Pairs(pass.pairs()?),
    })
}

/// The settled operations that the stacks do not show.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct Settled {
    /// The slots of operations in flight.
    early: u64,
    /// How many lost pops took something.
    lost: u32,
    /// How many pending pushes of each value were taken.
    pending: u32,
}

/// The possible stacks if these operations were settled.
type Possible = (Settled, Set);

/// A return: the item, its rank, and the position of the possibilities before it in the list of all.
struct Return {
    item: u32,
    rank: u32,
    before: std::ops::Range<usize>,
    /// The operations in flight, by slot.
    flight: Box<[u32]>,
}

struct Pass<'a> {
    line: &'a Timeline,
    does: &'a [Does],
    meter: &'a Meter,
    charged: Charged<'a>,
    /// How many places were examined. One return may examine many.
    looks: usize,
    sets: Sets,
    usage: UsageTable,
    /// The items in flight, by slot; [`NONE`]: free.
    flight: Vec<u32>,
    slot: Vec<u8>,
    /// Lost pops: calls and items.
    lost: Vec<(u32, u32)>,
    /// Pending pushes that were called, by value.
    pending: FxHashMap<u32, Vec<u32>>,
    now: Vec<Possible>,
    returns: Vec<Return>,
    past: Vec<Possible>,
}

/// A removal that finds its place.
#[derive(Clone, Copy)]
struct Removal {
    call: u32,
    /// [`NONE`]: it found nothing.
    value: u32,
}

/// A place in a stack: the set of stacks from there down, the moment before which others must have popped the values in the way,
/// whether no value was in the way yet, and what is settled.
type Place = (Set, u32, bool, Settled);

impl<'a> Pass<'a> {
    fn new(line: &'a Timeline, does: &'a [Does], meter: &'a Meter) -> Self {
        Self {
            line,
            does,
            meter,
            charged: Charged::new(meter),
            looks: 0,
            sets: Sets::new(),
            usage: UsageTable::new(),
            flight: Vec::new(),
            slot: vec![0; does.len()],
            lost: Vec::new(),
            pending: FxHashMap::default(),
            now: vec![(Settled { pending: UNUSED, ..Settled::default() }, EMPTY_STACK)],
            returns: Vec::new(),
            past: Vec::new(),
        }
    }

    /// Settles everything. Returns the first item that cannot return, if there is one.
    fn run(&mut self) -> Result<Option<u32>, Stop> {
        for (rank, item, is_return) in self.line.events() {
            self.look()?;
            if !is_return {
                self.call(item, rank)?;
                continue;
            }
            let slot = usize::from(self.slot[item as usize]);
            let before = self.past.len()..self.past.len() + self.now.len();
            self.past.extend_from_slice(&self.now);
            self.returns.push(Return { item, rank, before, flight: self.flight.as_slice().into() });
            self.flight[slot] = NONE;
            let mut after = Vec::new();
            for (mut settled, set) in std::mem::take(&mut self.now) {
                if has(settled.early, slot) {
                    settled.early = without(settled.early, slot);
                    after.push((settled, set));
                } else {
                    self.settle(item, rank, (settled, set), &mut after)?;
                }
            }
            self.now = self.gather(after);
            if self.now.is_empty() {
                return Ok(Some(item));
            }
        }
        Ok(None)
    }

    /// Checks the limits and its own budget from time to time.
    fn look(&mut self) -> Result<(), Stop> {
        self.looks += 1;
        if !self.looks.is_multiple_of(64) {
            return Ok(());
        }
        self.meter.spend(64 + std::mem::take(&mut self.sets.steps))?;
        let past = self.past.capacity() * size_of::<Possible>();
        let flight = self.returns.len() * (size_of::<Return>() + 4 * self.flight.len());
        self.charged.now(self.sets.bytes() + self.usage.bytes() + past + flight)?;
        let most = EACH.saturating_mul(self.does.len()).saturating_add(SOME);
        if self.sets.len() > most { Err(Stop::Budget) } else { Ok(()) }
    }

    fn call(&mut self, item: u32, rank: u32) -> Result<(), Stop> {
        match self.does[item as usize] {
            Does::Lost => self.lost.push((rank, item)),
            Does::Insert(value) if self.line.is_pending(item) => {
                self.pending.entry(value).or_default().push(item);
            }
            _ => {
                let free = self.flight.iter().position(|&other| other == NONE);
                let free = free.unwrap_or(self.flight.len());
                if free == SLOTS {
                    return Err(Stop::Budget);
                }
                self.flight.resize(self.flight.len().max(free + 1), NONE);
                self.flight[free] = item;
                self.slot[item as usize] = free as u8;
            }
        }
        Ok(())
    }

    /// Finds the places of an operation that returns.
    fn settle(
        &mut self,
        item: u32,
        rank: u32,
        (settled, set): Possible,
        after: &mut Vec<Possible>,
    ) -> Result<(), Stop> {
        let call = self.line.call[item as usize];
        let value = match self.does[item as usize] {
            Does::Insert(value) => {
                let set = self.insert((value, call), set, rank, &mut FxHashMap::default(), 0)?;
                after.push((settled, set));
                return Ok(());
            }
            Does::Remove(value) => value,
            Does::FindNothing | Does::Lost => NONE,
        };
        let place = (set, rank, true, settled);
        after.extend(self.remove(Removal { call, value }, place, &mut FxHashMap::default(), 0)?);
        if value == NONE {
            return Ok(());
        }
        // It need not take another push's value if its own is on top.
        let others = self.sets.without_top(set, value);
        if others == NO_STACK {
            return Ok(());
        }
        for (slot, &other) in self.flight.iter().enumerate() {
            if other != NONE && !has(settled.early, slot) && self.does[other as usize] == Does::Insert(value)
            {
                after.push((Settled { early: with(settled.early, slot), ..settled }, others));
            }
        }
        let pending = self.pending.get(&value).map_or(0, Vec::len);
        if (self.usage.count(settled.pending, value) as usize) < pending {
            let pending = self.usage.with(settled.pending, value);
            after.push((Settled { pending, ..settled }, others));
        }
        Ok(())
    }

    /// The stacks with a value that was pushed since `call`: on top, where it can have been pushed until `until`, or below
    /// others.
    fn insert(
        &mut self,
        (value, call): (u32, u32),
        set: Set,
        until: u32,
        known: &mut FxHashMap<(Set, u32), Set>,
        depth: usize,
    ) -> Result<Set, Stop> {
        if let Some(&known) = known.get(&(set, until)) {
            return Ok(known);
        }
        self.look()?;
        if depth > DEEP {
            return Err(Stop::Budget);
        }
        let mut all = self.sets.push(Pushed { value, until }, set);
        for at in 0..self.sets.entries(set).len() {
            let (top, below) = self.sets.entries(set)[at];
            if top.until > call {
                let below = self.insert((value, call), below, top.until, known, depth + 1)?;
                let with_top = self.sets.push(top, below);
                all = self.sets.join(all, with_top);
            }
        }
        known.insert((set, until), all);
        Ok(all)
    }

    /// The stacks without the value that a removal took.
    fn remove(
        &mut self,
        removal: Removal,
        place: Place,
        known: &mut FxHashMap<Place, Vec<Possible>>,
        depth: usize,
    ) -> Result<Vec<Possible>, Stop> {
        if let Some(known) = known.get(&place) {
            return Ok(known.clone());
        }
        self.look()?;
        if depth > DEEP {
            return Err(Stop::Budget);
        }
        let (set, until, stays, settled) = place;
        let mut found = Vec::new();
        if removal.value == NONE && self.sets.has_empty(set) {
            found.push((settled, EMPTY_STACK));
        }
        for at in 0..self.sets.entries(set).len() {
            let (top, below) = self.sets.entries(set)[at];
            if stays && top.until > removal.call {
                for (settled, rest) in
                    self.remove(removal, (below, top.until, true, settled), known, depth + 1)?
                {
                    found.push((settled, self.sets.push(top, rest)));
                }
            }
            if top.value == removal.value {
                found.push((settled, below));
                continue;
            }
            for by in self.removers(top.value, until, settled) {
                found.extend(self.remove(removal, (below, until, false, by), known, depth + 1)?);
            }
        }
        let found = self.gather(found);
        known.insert(place, found.clone());
        Ok(found)
    }

    /// What is settled once another operation popped a value before this moment.
    fn removers(&self, value: u32, until: u32, settled: Settled) -> Vec<Settled> {
        let mut found = Vec::new();
        for (slot, &other) in self.flight.iter().enumerate() {
            if other != NONE
                && !has(settled.early, slot)
                && self.does[other as usize] == Does::Remove(value)
                && self.line.call[other as usize] < until
            {
                found.push(Settled { early: with(settled.early, slot), ..settled });
            }
        }
        if self.lost.get(settled.lost as usize).is_some_and(|&(call, _)| call < until) {
            found.push(Settled { lost: settled.lost + 1, ..settled });
        }
        found
    }

    /// Keeps each stack once, with as few operations settled as possible.
    fn gather(&mut self, mut found: Vec<Possible>) -> Vec<Possible> {
        found.sort_unstable();
        let mut all: Vec<Possible> = Vec::with_capacity(found.len());
        for (settled, set) in found {
            match all.last_mut() {
                Some((same, joined)) if *same == settled => *joined = self.sets.join(*joined, set),
                _ => all.push((settled, set)),
            }
        }
        if !self.lost.is_empty() || !self.pending.is_empty() {
            for at in 1..all.len() {
                let (settled, mut set) = all[at];
                let same = all[..at].iter().rev().take_while(|(other, _)| other.early == settled.early);
                for &(other, better) in same {
                    if other.lost <= settled.lost && self.usage.at_most(other.pending, settled.pending) {
                        set = self.sets.subtract(set, better);
                    }
                }
                all[at].1 = set;
            }
        }
        all.retain(|&(_, set)| set != NO_STACK);
        all
    }
}
