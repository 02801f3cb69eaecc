//! Which states the search keeps. A layer has the states whose blocker is the same dequeue.
//!
//! Where outcomes are unknown, many states are possible, and nearly all of them lead to an order. So a first
//! pass is a beam search, which keeps the few states that have used the fewest operations of unknown outcome.
//! At a dead end it goes back a little, and keeps more ([`Widening`]). Only a pass that has kept all states
//! can show that there is no order.

use super::super::{Found, Widths};
use super::moves::{QueueMoves, QueueState};
use super::operations::Queue;
use crate::engine::heuristic::Widening;
use crate::limits::{Charged, Meter, Stop};
use std::cmp::Reverse;

/// A pass may make this many moves for each dequeue, and this many more.
const COMPLETE: (usize, usize) = (1 << 11, 1 << 16);
const BEAM: (usize, usize) = (1 << 9, 1 << 20);
/// The limits are checked after this many moves.
const POLL: usize = 256;
/// So many [shifts](QueueState::shift) are told apart, in states that have used at most so many more
/// operations of unknown outcome than the best.
const SHIFTS: usize = 8;
const NEARLY_BEST: u32 = 3;

/// One pass over the dequeues.
pub(super) struct QueuePass<'a> {
    queue: &'a Queue,
    moves: QueueMoves<'a>,
    /// `None` if all states are kept.
    widths: Option<Widths>,
    /// Whether no state was left out so far, unless another one can do all that it can.
    is_exact: bool,
    states: Vec<QueueState>,
    /// Room for the states that are about to move.
    moving: Vec<QueueState>,
    /// Places to go back to: a layer, and the best states before it.
    saved: Vec<(usize, Vec<QueueState>)>,
    meter: &'a Meter,
    charged: Charged<'a>,
    moves_left: usize,
}

impl<'a> QueuePass<'a> {
    pub(super) fn new(queue: &'a Queue, widths: Option<Widths>, meter: &'a Meter) -> Self {
        let (each, some) = if widths.is_some() { BEAM } else { COMPLETE };
        Self {
            queue,
            moves: QueueMoves::new(queue),
            widths,
            is_exact: true,
            states: Vec::new(),
            moving: Vec::new(),
            saved: Vec::new(),
            meter,
            charged: Charged::new(meter),
            moves_left: each.saturating_mul(queue.dequeues.len()).saturating_add(some),
        }
    }

    /// Serves all dequeues. A beam that has left states out and finds no order ends with [`Stop::Budget`].
    pub(super) fn run(mut self) -> Result<Found, Stop> {
        let mut first = QueueState::first();
        self.moves.settle(&mut first);
        self.states.push(first);
        let mut widening = self.widths.map(|widths| Widening::new(widths.narrow, widths.stride));

        while let Some(&lowest) = self.states.iter().min_by_key(|state| state.dequeues.blocker) {
            let Some(blocker) = self.queue.dequeues.blocker(lowest.dequeues) else {
                return Ok(Found::Pairs(self.moves.trail.steps(lowest.last)));
            };
            let layer = lowest.dequeues.blocker as usize;
            self.save(layer);

            let width = widening.map_or(usize::MAX, |widening| widening.width(layer));
            self.leave(lowest.dequeues.blocker, width)?;
            if !self.states.is_empty() {
                continue;
            }
            if self.is_exact {
                return Ok(Found::Stuck(blocker.item));
            }
            if let Some((widening, widths)) = widening.as_mut().zip(self.widths)
                && width < widths.widest
            {
                self.go_back(widening.fail(layer));
            }
        }
        Err(Stop::Budget)
    }

    fn save(&mut self, layer: usize) {
        if let Some(widths) = self.widths
            && self.saved.last().is_none_or(|(last, _)| last + widths.stride <= layer)
        {
            self.saved.push((layer, self.states.iter().copied().take(widths.narrow).collect()));
        }
    }

    fn go_back(&mut self, layer: usize) {
        let kept = self.saved.partition_point(|&(saved, _)| saved <= layer).max(1);
        self.saved.truncate(kept);
        self.states.clone_from(&self.saved[kept - 1].1);
    }

    /// Moves the states of a layer on, until all have left it or are stuck.
    fn leave(&mut self, layer: u32, width: usize) -> Result<(), Stop> {
        loop {
            self.moving.clear();
            self.moving.extend(self.states.extract_if(.., |state| state.dequeues.blocker == layer));
            if self.moving.is_empty() {
                break;
            }

            for at in 0..self.moving.len() {
                let known = self.states.len();
                self.moves.branch(&self.moving[at], &mut self.states);
                for state in &mut self.states[known..] {
                    self.moves.settle(state);
                }
                self.account()?;
            }
            self.drop_covered()?;
            self.keep_best(layer, width);
        }

        if self.moves.trail.is_overgrown() {
            let saved = self.saved.iter_mut().flat_map(|(_, states)| states);
            self.moves.trail.collect(self.states.iter_mut().chain(saved).map(|state| &mut state.last));
        }
        Ok(())
    }

    /// Leaves out each state that has served the same completed operations as another one, and more of the
    /// others.
    fn drop_covered(&mut self) -> Result<(), Stop> {
        let completed = |state: &QueueState| (state.dequeues, state.enqueues);
        self.moves.made += self.states.len() / 4;
        self.states.sort_unstable_by_key(|state| (completed(state), state.unknown, state.last));

        let mut group = 0;
        let mut kept = 0;
        for at in 0..self.states.len() {
            let state = self.states[at];
            if completed(&self.states[group]) != completed(&state) {
                group = kept;
            }
            let covers = |other: &QueueState| {
                other.lost <= state.lost && self.moves.usage.at_most(other.pending, state.pending)
            };
            if !self.states[group..kept].iter().any(covers) {
                self.states[kept] = state;
                kept += 1;
            }
            self.moves.made += (kept - group) / 8;
            self.account()?;
        }
        self.states.truncate(kept);
        Ok(())
    }

    /// Keeps the most likely states, best first: so many of those that are still in the layer, and of those
    /// that have left it. A wide beam also keeps the best of each shift.
    fn keep_best(&mut self, layer: u32, width: usize) {
        if self.widths.is_none() {
            return;
        }
        self.states
            .sort_unstable_by_key(|state| (state.unknown, Reverse(state.dequeues.count()), state.last));

        let all = self.states.len();
        let least_unknown = self.states.first().map_or(0, |best| best.unknown);
        let mut totals = [0; 2];
        let mut by_shift = [[0; SHIFTS]; 2];
        self.states.retain(|state| {
            let group = usize::from(state.dequeues.blocker == layer);
            let of_shift = &mut by_shift[group][state.shift().rem_euclid(SHIFTS as i64) as usize];
            totals[group] += 1;
            *of_shift += 1;
            // Once enough better states have left the layer, no successor of this one would be kept.
            let is_among_best = totals[group] <= width && (group == 0 || totals[0] < width);
            is_among_best || *of_shift <= 2 * width / SHIFTS && state.unknown <= least_unknown + NEARLY_BEST
        });
        self.is_exact &= self.states.len() == all;
    }

    /// Reports the work and the memory now and then.
    fn account(&mut self) -> Result<(), Stop> {
        if self.moves.made < POLL {
            return Ok(());
        }
        let made = std::mem::take(&mut self.moves.made);
        self.moves_left = self.moves_left.checked_sub(made).ok_or(Stop::Budget)?;
        self.meter.spend(made)?;

        let saved = self.saved.len() * self.widths.map_or(0, |widths| widths.narrow);
        let states = (self.states.capacity() + self.moving.capacity() + saved) * size_of::<QueueState>();
        let sides = self.queue.enqueues.bytes() + self.queue.dequeues.bytes();
        self.charged.now(states + sides + self.moves.trail.bytes() + self.moves.usage.bytes())
    }
}
