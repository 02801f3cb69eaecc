//! Which states the search keeps after each dequeue.
//!
//! With many clients and few values, thousands of states are possible, and nearly all of them lead to an order. So a first pass is a
//! beam search. It keeps the few states that have taken their operations most nearly in the order of time, and have used the fewest
//! operations of unknown outcome. At a dead end it goes back a little, and keeps more ([`Widening`]). Only a pass that has kept
//! all states can show that there is no order.

use super::{Found, Search, Side, State, Step, Widths};
use crate::engine::heuristic::Widening;
use crate::engine::total_order::interval_search::trail::{START, Trail};
use crate::limits::{Charged, Meter, Stop};
use tribunal_base::sort::Sort;

/// A pass may keep this many states for each dequeue, and this many more.
const COMPLETE: (usize, usize) = (1 << 11, 1 << 16);
const BEAM: (usize, usize) = (1 << 6, 1 << 19);
/// The use of an operation of unknown outcome costs as much as an operation that is this many places out of order.
const UNKNOWN: i64 = 64;

/// The limits are checked after this many states.
const POLL: usize = 256;
/// In a beam, a state is compared with this many better ones.
const RIVALS: usize = 32;

/// A state, the end of the way to the state before it in the trail, and the step from there.
type Successor = (State, u32, Step);

impl Search<'_> {
    /// Serves all dequeues. A beam that has left states out and finds no order ends with [`Stop::Budget`].
    pub(super) fn run(&mut self, is_beam: bool, widths: Widths, meter: &Meter) -> Result<Found, Stop> {
        let queue = self.queue;
        let steps = (queue.dequeues.len() + queue.empty.len()) as usize;
        let (mut trail, mut frontier) = (Trail::default(), vec![(State::default(), START)]);
        let (mut next, mut found, mut room) = (Vec::new(), Vec::new(), Default::default());
        let (mut widening, mut saved) =
            (Widening::new(widths.narrow, widths.stride), Vec::<Vec<(State, u32)>>::new());
        let (mut step, mut is_exact) = (0, true);
        let (each, some) = if is_beam { BEAM } else { COMPLETE };
        let mut left = each.saturating_mul(steps).saturating_add(some);
        let (mut charged, mut unasked) = (Charged::new(meter), 0);
        let sides: usize = [&queue.enqueues, &queue.dequeues, &queue.empty].map(Side::bytes).iter().sum();
        while step < steps {
            if is_beam && step == saved.len() * widths.stride {
                saved.push(frontier.iter().copied().take(widths.narrow).collect());
            }
            next.clear();
            for (at, &(state, reached)) in frontier.iter().enumerate() {
                // One step of the complete search may have millions of states.
                if at % POLL == POLL - 1 {
                    meter.spend(std::mem::take(&mut unasked))?;
                    charged.now(sides + (next.capacity() + frontier.capacity()) * size_of::<Successor>())?;
                }
                found.clear();
                self.successors(&state, &mut found);
                unasked += 1 + found.len();
                next.extend(found.iter().map(|&(state, step)| (state, reached, step)));
            }
            let width = widening.width(step);
            if next.is_empty() {
                if is_exact {
                    return Ok(Found::Stuck(self.stuck(&frontier)));
                }
                (width < widths.widest).then_some(()).ok_or(Stop::Budget)?;
                let back = widening.fail(step) / widths.stride;
                saved.truncate(back + 1);
                frontier.clone_from(&saved[back]);
                step = back * widths.stride;
                continue;
            }
            if is_beam {
                is_exact &= self.keep_best(&mut next, width, &mut room);
            } else {
                self.prune(&mut next, meter)?;
            }
            frontier.clear();
            frontier.extend(next.iter().map(|&(state, before, step)| (state, trail.push(before, step))));
            if trail.is_overgrown() {
                trail.collect(
                    frontier.iter_mut().chain(saved.iter_mut().flatten()).map(|(_, reached)| reached),
                );
            }
            left = left.checked_sub(next.len()).ok_or(Stop::Budget)?;
            step += 1;
            if unasked > POLL {
                meter.spend(std::mem::take(&mut unasked))?;
                let states = next.capacity() + frontier.capacity() + widths.narrow * saved.len();
                charged.now(sides + states * size_of::<Successor>() + trail.bytes() + self.usage.bytes())?;
            }
        }
        Ok(Found::Pairs(self.pairs(&trail.steps(frontier[0].1))))
    }

    /// Keeps the most likely states, best first. Returns whether all others can do no more than one of these.
    fn keep_best(
        &self,
        next: &mut Vec<Successor>,
        width: usize,
        (ranks, kept): &mut (Vec<u64>, Vec<Successor>),
    ) -> bool {
        let rank = |(at, (state, ..)): (u64, &Successor)| {
            let pending = state.dequeues.count() + state.lost - state.idle - state.enqueues.count();
            (state.disorder + UNKNOWN * i64::from(state.lost + pending)).cast_unsigned() << 24 | at
        };
        ranks.clear();
        ranks.extend((0..1 << 24).zip(&*next).map(rank));
        ranks.sort_by_rank();
        kept.clear();
        let mut is_exact = ranks.len() == next.len();
        for successor in ranks.iter().map(|rank| next[(rank & 0xff_ffff) as usize]) {
            if !kept.iter().rev().take(RIVALS).any(|(better, ..)| self.covers(better, &successor.0)) {
                if kept.len() == width {
                    is_exact = false;
                    break;
                }
                kept.push(successor);
            }
        }
        std::mem::swap(next, kept);
        is_exact
    }

    /// Whether a state can do all that another one can.
    fn covers(&self, better: &State, worse: &State) -> bool {
        (better.dequeues, better.empty) == (worse.dequeues, worse.empty)
            && better.lost <= worse.lost
            && self.queue.enqueues.is_within(better.enqueues, worse.enqueues)
            // The lost dequeues that it has saved must be enough for the values that it still holds.
            && worse.enqueues.count() - better.enqueues.count() <= worse.lost - better.lost
            && self.usage.at_most(better.pending, worse.pending)
    }

    /// Leaves out states that can do no more than another one.
    fn prune(&self, next: &mut Vec<Successor>, meter: &Meter) -> Result<(), Stop> {
        next.sort_unstable_by_key(|&(state, before, _)| (state, before));
        next.dedup_by_key(|(state, ..)| *state);
        if self.queue.lost.is_empty() && self.queue.pending.is_empty() {
            return Ok(());
        }
        // States with the same dequeues are adjacent, the ones with fewer enqueues first.
        let (mut begin, mut kept, mut group) = (0, 0, None);
        for at in 0..next.len() {
            if at % POLL == POLL - 1 {
                meter.spend(POLL * (kept - begin) / 8)?;
            }
            let state = next[at].0;
            if group.replace((state.dequeues, state.empty)) != group {
                begin = kept;
            }
            if !next[begin..kept].iter().any(|(other, ..)| self.covers(other, &state)) {
                next[kept] = next[at];
                kept += 1;
            }
        }
        next.truncate(kept);
        Ok(())
    }
}
