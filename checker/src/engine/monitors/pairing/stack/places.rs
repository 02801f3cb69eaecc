//! The places that an operation can take in a set of stacks when it returns.

use super::super::Does;
use super::sets::{EMPTY_STACK, NO_STACK, Pushed, Set};
use super::{Pass, Possible, Settled};
use crate::bits::{has, with};
use crate::engine::monitors::timeline::NONE;
use crate::limits::Stop;
use rustc_hash::FxHashMap;

/// The most values above a place that an operation finds below the top.
const DEEP: usize = 400;

/// A removal that finds its place.
#[derive(Clone, Copy)]
struct Removal {
    call: u32,
    /// [`NONE`]: it found nothing.
    value: u32,
    /// How many lost pops may be used after it.
    lost: usize,
}

/// A place in a stack: the set of stacks from there down, the moment before which others must have popped the values in the way,
/// whether no value was in the way yet, and what is settled.
type Place = (Set, u32, bool, Settled);

impl Pass<'_> {
    /// Finds the places of an operation that returns.
    pub(super) fn settle(
        &mut self,
        item: u32,
        rank: u32,
        (settled, set): Possible,
        after: &mut Vec<Possible>,
    ) -> Result<(), Stop> {
        let call = self.line.call[item as usize];
        match self.does[item as usize] {
            Does::Insert(value) => {
                let set = self.insert((value, call), set, rank, &mut FxHashMap::default(), 0)?;
                after.push((settled, set));
            }
            Does::Remove(value) => self.settle_pop(value, (call, rank), (settled, set), after)?,
            Does::FindNothing | Does::Lost => self.settle_pop(NONE, (call, rank), (settled, set), after)?,
            Does::Unrecorded => {
                for &value in self.spare.iter().chain(&[NONE]) {
                    self.settle_pop(value, (call, rank), (settled, set), after)?;
                }
            }
        }
        Ok(())
    }

    /// Finds the places of a pop that took this value, or found nothing ([`NONE`]).
    fn settle_pop(
        &mut self,
        value: u32,
        (call, rank): (u32, u32),
        (settled, set): Possible,
        after: &mut Vec<Possible>,
    ) -> Result<(), Stop> {
        let place = (set, rank, true, settled);
        let lost = self.width.saturating_mul(self.beams.cleared).saturating_add(settled.lost as usize);
        after.extend(self.remove(Removal { call, value, lost }, place, &mut FxHashMap::default(), 0)?);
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
            after.push((Settled { pending, pushed: settled.pushed + 1, ..settled }, others));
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
                if by.lost as usize > removal.lost {
                    self.is_exact = false;
                    continue;
                }
                found.extend(self.remove(removal, (below, until, false, by), known, depth + 1)?);
            }
        }
        let found = self.gather(found);
        known.insert(place, found.clone());
        Ok(found)
    }

    /// Whether a pop can have taken a value.
    pub(super) fn may_take(&self, pop: u32, value: u32) -> bool {
        match self.does[pop as usize] {
            Does::Remove(taken) => taken == value,
            Does::Unrecorded => self.spare.binary_search(&value).is_ok(),
            does => does == Does::Lost,
        }
    }

    /// What is settled once another operation popped a value before this moment.
    fn removers(&self, value: u32, until: u32, settled: Settled) -> Vec<Settled> {
        let mut found = Vec::new();
        for (slot, &other) in self.flight.iter().enumerate() {
            if other != NONE
                && !has(settled.early, slot)
                && self.may_take(other, value)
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
}
