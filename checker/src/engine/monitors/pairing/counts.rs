//! Priority queues and bags of few values, some of whose operations have an unknown outcome. This beam search finds views. It never
//! shows that there is none.
//!
//! # Algorithm
//! One pass over the calls and returns keeps the best few states. A state has the operations that wait, and a count for each value.
//! An operation waits until it returns, or until another one needs it.
//!
//! - A removal first clears its way: waiting removals take the values that block it, and lost removals take the rest. If its own
//!   value is not inside, a waiting insertion puts it in, or else a pending one. So a removal has no choice.
//! - An insertion that returns has the only choice: which of the waiting removals that it would block go first.
//!
//! In a priority queue a value blocks the removals of smaller ones. In both types it blocks those that found nothing. A state is good
//! if it has used few operations of unknown outcome, and will need few for the removals that wait. At a dead end the pass goes back a
//! little, and keeps more states ([`Widening`]).
//!
//! # Why it is correct
//! Each operation takes effect between its call and its return, at a moment at which the counts make it legal.
//!
//! # Complexity
//! O(n w k v²) for n operations with at most k in flight, v values, and width w. The width is mostly the least one.

mod flight;

use super::super::timeline::Timeline;
use super::{Does, Widths};
use crate::bits::{Slots, has, with};
use crate::engine::heuristic::Widening;
use crate::engine::total_order::interval_search::trail::Trail;
use crate::limits::{Charged, Meter};
use flight::{Flight, State};

/// The search may rate this many states for each operation, and this many more.
const EACH: usize = 1 << 8;
const SOME: usize = 1 << 20;
/// The limits are checked after this many states.
const POLL: usize = 256;

/// States with their rows of counts.
#[derive(Clone, Default)]
struct Beam {
    states: Vec<State>,
    rows: Vec<u32>,
}

impl Beam {
    fn clear(&mut self) {
        self.states.clear();
        self.rows.clear();
    }

    fn iter(&self) -> impl Iterator<Item = (State, &[u32])> {
        self.states.iter().copied().zip(self.rows.chunks((self.rows.len() / self.states.len().max(1)).max(1)))
    }

    /// Adds a copy of a state after a change, if the change is possible.
    fn add(
        &mut self,
        (mut state, row): (State, &[u32]),
        change: impl FnOnce(&mut State, &mut [u32]) -> Option<()>,
    ) {
        let at = self.rows.len();
        self.rows.extend_from_slice(row);
        match change(&mut state, &mut self.rows[at..]) {
            Some(()) => self.states.push(state),
            None => self.rows.truncate(at),
        }
    }

    /// Becomes the best states of another beam, which is emptied. Returns how many were rated.
    fn choose(
        &mut self,
        from: &mut Self,
        width: usize,
        flight: &Flight<'_>,
        ranks: &mut Vec<(u32, Slots, usize)>,
    ) -> usize {
        ranks.clear();
        ranks.extend(
            from.iter().zip(0..).map(|((state, row), at)| (flight.cost(state, row), state.waiting, at)),
        );
        ranks.sort_unstable();
        self.clear();
        let (length, mut last) = (flight.row_length(), None);
        for &(_, waiting, at) in &*ranks {
            let row = &from.rows[at * length..][..length];
            if self.states.len() < width && last.replace((waiting, row)) != Some((waiting, row)) {
                self.add((from.states[at], row), |_, _| Some(()));
            }
        }
        from.clear();
        ranks.len()
    }
}

/// A view of a container that starts empty. With priorities, the values must be numbered in ascending order.
pub(super) fn order(
    line: &Timeline,
    does: &[Does],
    has_priorities: bool,
    widths: Widths,
    meter: &Meter,
) -> Option<Vec<u32>> {
    let mut flight = Flight::new(line, does, has_priorities)?;
    let events: Vec<(u32, bool)> = line
        .events()
        .filter(|event| !line.is_pending(event.1))
        .map(|(_, item, returns)| (item, returns))
        .collect();
    let mut beam = Beam { states: vec![State::FIRST], rows: vec![0; flight.row_length()] };
    let (mut next, mut more, mut ranks, mut trail) =
        (Beam::default(), Beam::default(), Vec::new(), Trail::default());
    let (mut widening, mut saved, mut at) =
        (Widening::new(widths.narrow, widths.stride), Vec::<Beam>::new(), 0);
    let (mut left, mut charged) = (EACH.saturating_mul(does.len()).saturating_add(SOME), Charged::new(meter));
    let mut unasked = 0;
    while let Some(&(item, returns)) = events.get(at) {
        if at == saved.len() * widths.stride {
            let mut best = Beam::default();
            beam.iter().take(widths.narrow).for_each(|one| best.add(one, |_, _| Some(())));
            saved.push(best);
        }
        let (slot, width) = (flight.slot(item), widening.width(at));
        at += 1;
        if !returns {
            flight.pass(item, false);
            beam.states.iter_mut().for_each(|state| state.waiting = with(state.waiting, slot));
            continue;
        }
        // Each round lets one more removal go before an insertion.
        let mut rated = 0;
        while !beam.states.is_empty() {
            for one @ (state, _) in beam.iter() {
                if !has(state.waiting, slot) {
                    next.add(one, |_, _| Some(()));
                    continue;
                }
                next.add(one, |state, row| flight.place(item, item, state, row, &mut trail));
                for removal in flight.blocked_by(item, state) {
                    more.add(one, |state, row| flight.place(removal, item, state, row, &mut trail));
                }
            }
            rated += beam.choose(&mut more, width, &flight, &mut ranks);
        }
        flight.pass(item, true);
        rated += beam.choose(&mut next, width, &flight, &mut ranks);
        left = left.checked_sub(rated)?;
        unasked += rated;
        if unasked > POLL {
            let states = widths.narrow * saved.len() + next.states.capacity() + more.states.capacity();
            let bytes =
                states * (size_of::<State>() + 4 * flight.row_length()) + trail.bytes() + 32 * does.len();
            meter
                .spend(std::mem::take(&mut unasked) * flight.row_length().div_ceil(64))
                .and_then(|()| charged.now(bytes))
                .ok()?;
        }
        if trail.is_overgrown() {
            let states = beam.states.iter_mut().chain(saved.iter_mut().flat_map(|beam| &mut beam.states));
            trail.collect(states.map(|state| &mut state.last));
        }
        if beam.states.is_empty() {
            (width < widths.widest).then_some(())?;
            let back = widening.fail(at - 1) / widths.stride;
            events[back * widths.stride..at]
                .iter()
                .rev()
                .for_each(|&(item, returns)| flight.undo(item, returns));
            saved.truncate(back + 1);
            (beam, at) = (saved[back].clone(), back * widths.stride);
        }
    }
    Some(trail.steps(beam.states[0].last))
}
