//! The same pass, depth first. It follows one configuration, and goes back only where that one gets stuck.
//!
//! # Algorithm
//! An operation that returns is placed at once if it can be. Otherwise the other operations in flight are tried before it, the one that
//! returns soonest first. Configurations that led nowhere are remembered, as in Lowe's "Testing for linearizability".
//!
//! # Why it is correct
//! It returns only an order in which each step was legal. It forgets old choices and gives up early, so it never reports that
//! there is no order. Only the breadth-first pass does that.
//!
//! # Complexity
//! Linear. Most histories take one or two steps for each operation, where breadth first takes a step for each set of operations in flight.

use super::super::config::Config;
use super::{AHEAD, OVER, Sweep, World};
use crate::bits::{Slots, Small, has, members, without};
use rustc_hash::FxHashSet;
use std::collections::VecDeque;

/// The search can go back over this many choices at first. Old states cost time, because they keep memory from being used again.
const FEW: usize = 48;
/// If that is too few, it goes back to a configuration that it has kept, and then remembers this many.
const MANY: usize = 1 << 12;
/// Configurations for each operation, and the most that can be saved up for one difficult point.
const EFFORT: u64 = 12;
const SAVED: u64 = 1 << 15;

/// A configuration at an event, and what was tried from it.
struct Choice<S> {
    event: usize,
    config: Config<S>,
    /// The slots that were tried.
    tried: Slots,
    /// The operations of unknown outcome were tried, too.
    is_spent: bool,
}

/// The events, and how far the search has come in them.
struct Cursor {
    events: Vec<(u32, u32)>,
    /// For each return before `at` the slot that it freed; [`AHEAD`] for a call.
    slots: Vec<u8>,
    at: usize,
    furthest: usize,
}

impl Sweep<'_> {
    /// A legal order of some operations that have all happened, if it is easy to find. It keeps the wishes that must be kept.
    ///
    /// # Errors
    /// The rank of the furthest event that the search reached.
    pub(in super::super) fn dive<W: World>(
        &mut self,
        world: &W,
        state: W::State,
        items: &[u32],
    ) -> Result<Vec<u32>, u32> {
        let events = self.begin(items, EFFORT);
        let cursor = &mut Cursor { slots: vec![0; events.len()], events, at: 0, furthest: 0 };
        let last = self.descend(world, cursor, state);
        self.end(items);
        let last = last.ok_or_else(|| cursor.events.get(cursor.furthest).map_or(0, |event| event.0))?;
        let mut order: Vec<u32> = self.order(last).collect();
        order.reverse();
        Ok(order)
    }

    /// Returns the end of the order in the trail.
    fn descend<W: World>(&mut self, world: &W, cursor: &mut Cursor, state: W::State) -> Option<u32> {
        let choice = |event, config| Choice { event, config, tried: 0, is_spent: false };
        let (mut choices, mut next) = (VecDeque::from([choice(0, Config::new(state))]), Vec::new());
        // The configurations that led nowhere, and the latest event of any of them.
        let (mut failed, mut latest) = (FxHashSet::default(), 0);
        // Some forgotten choices are saved, far apart. These are the two newest.
        let (mut most, mut kept) = (FEW, VecDeque::<Choice<W::State>>::new());
        loop {
            if choices.is_empty() && most == FEW {
                let Choice { event, config, .. } = kept.pop_front()?;
                choices.push_back(choice(event, config));
                (most, self.credit) = (MANY, SAVED);
                failed.clear();
            }
            let now = choices.back_mut()?;
            self.rewind(world, cursor, now.event);
            if now.tried == 0 {
                self.advance(world, cursor, &mut now.config)?;
                now.event = cursor.at;
                if now.event == cursor.events.len() {
                    return Some(now.config.last);
                }
                let Config { state, placed, used, .. } = &now.config;
                if now.event <= latest && failed.contains(&(now.event, *placed, state.clone(), used.clone()))
                {
                    choices.pop_back();
                    continue;
                }
            }
            let (event, (rank, item)) = (now.event, cursor.events[now.event]);
            let due = Slots::only(self.slot_of[item as usize].into());
            let open = if now.tried == 0 {
                self.first(now.config.placed, item)
            } else {
                self.relevant(now.config.placed, due) & !now.tried
            };
            if let Some(slot) = members(open).min_by_key(|&slot| self.line.ret[self.in_slot[slot] as usize]) {
                now.tried |= Slots::only(slot);
                self.place(world, &now.config, self.in_slot[slot], false, &mut next)?;
            } else if !std::mem::replace(&mut now.is_spent, true) {
                self.place_lost(world, &now.config, rank, &mut next)?;
            } else {
                let Config { state, placed, used, .. } = choices.pop_back()?.config;
                failed.insert((event, placed, state, used));
                latest = latest.max(event);
            }
            choices.extend(next.drain(..).rev().map(|config| choice(event, config)));
            if failed.len() as u64 > 2 * SAVED {
                failed.clear();
            }
            if choices.len() > most {
                let oldest = choices.pop_front()?;
                if oldest.event > latest && !failed.is_empty() {
                    failed = FxHashSet::default();
                }
                if most == FEW && kept.back().is_none_or(|last| last.event + MANY < oldest.event) {
                    kept.drain(..kept.len().saturating_sub(1));
                    kept.push_back(oldest);
                }
            }
        }
    }

    /// The slot to try first when an operation returns: its own, unless it should follow another operation in flight.
    fn first(&self, placed: Slots, item: u32) -> Slots {
        let before = |&item: &u32| {
            let wished =
                self.wishes_of(item).iter().map(|wish| wish.0).filter(|&first| self.is_open(placed, first));
            wished.chain(self.hint(placed, item)).find(|&first| self.slot_of[first as usize] != AHEAD)
        };
        // Hints may lead in a circle.
        let first = std::iter::successors(Some(item), before).take(self.in_slot.len()).last().unwrap_or(item);
        Slots::only(self.slot_of[first as usize].into())
    }

    /// Passes the events up to the first return of an operation that is not placed.
    fn advance<W: World>(
        &mut self,
        world: &W,
        cursor: &mut Cursor,
        config: &mut Config<W::State>,
    ) -> Option<()> {
        while let Some(&(_, item)) = cursor.events.get(cursor.at) {
            cursor.slots[cursor.at] = match self.slot_of[item as usize] {
                AHEAD => {
                    let slot = members(!self.flying).next()?;
                    self.occupy(world, item, slot);
                    self.place_quiet(world, config, Slots::only(slot));
                    AHEAD
                }
                slot if !has(config.placed, slot.into()) => break,
                slot => {
                    config.placed = without(config.placed, slot.into());
                    self.vacate(item, OVER);
                    slot
                }
            };
            cursor.at += 1;
            if cursor.at > cursor.furthest {
                (cursor.furthest, self.credit) = (cursor.at, SAVED.min(self.credit + EFFORT / 2));
                if cursor.at.is_multiple_of(64) {
                    self.report_work()?;
                }
            }
        }
        Some(())
    }

    /// Undoes this event and all later ones.
    fn rewind(&mut self, world: &impl World, cursor: &mut Cursor, event: usize) {
        while cursor.at > event {
            cursor.at -= 1;
            match (cursor.events[cursor.at].1, cursor.slots[cursor.at]) {
                (item, AHEAD) => self.vacate(item, AHEAD),
                (item, slot) => self.occupy(world, item, slot.into()),
            }
        }
    }
}
