//! Priority queues and bags of few values. This beam search finds views. It never shows that there is none.
//!
//! # Algorithm
//! One pass over the calls and returns keeps the best few states. A state has the operations that wait, and a
//! count for each value. In a priority queue a value inside *covers* the smaller ones. In both types it
//! covers "empty". A value that nothing covers is *exposed*.
//!
//! - An insertion goes in as late as it can, at its return. A removal takes an exposed copy as early as it
//!   can.
//! - If an insertion and a removal of one value have both waited at a moment at which it was exposed, they
//!   can be placed at that moment afterwards, one directly after the other. So nobody needs to choose in
//!   advance which of them will meet.
//!
//! ```text
//! insert(3)    ├──────────────────┤
//! poll = 3        ├───────────────────┤
//! insert(9)          ├───┤                     9 covers 3 from here on,
//!                       ▲                      so both operations on 3 are placed here
//! ```
//!
//! Two [`choices`] remain: whether a removal leaves a copy to a later one that returns earlier, and where a
//! lost removal takes a copy. The [`outlook`] of the value mostly tells. A state is good if it has followed
//! that advice, and has used few operations of unknown outcome. At a dead end the pass goes back a little,
//! and keeps more states ([`Widening`]).
//!
//! # Why it is correct
//! Each operation takes effect between its call and its return, at a moment at which the counts make it
//! legal. An insertion that is directly followed by its removal changes nothing for the others. The order is
//! replayed before it is returned.
//!
//! # Complexity
//! O(n w (k + v)) for n operations with at most k in flight, v values, and width w. The width is mostly the
//! least one.

mod choices;
mod flight;
mod outlook;
mod state;

use super::super::timeline::Timeline;
use super::{Does, Widths};
use crate::engine::heuristic::Widening;
use crate::limits::{Charged, Meter};
use choices::{CountsEvent, Successors};
use flight::CountsFlight;
use state::{CountsState, Stock};

/// The search may rate this many states for each operation, and this many more.
const EACH: usize = 1 << 9;
const SOME: usize = 1 << 20;
/// The limits are checked after this many states.
const POLL: usize = 256;

/// A view of a container that starts empty. With priorities, the values must be numbered in ascending order.
pub(super) fn order(
    line: &Timeline,
    does: &[Does],
    has_priorities: bool,
    widths: Widths,
    meter: &Meter,
) -> Option<Vec<u32>> {
    let flight = CountsFlight::new(line, does, has_priorities)?;
    let beam = vec![CountsState::first(flight.values.len())];
    let pass = CountsPass { flight, widths, beam, next: Successors::default(), saved: Vec::new(), at: 0 };

    pass.run(meter).filter(|order| replays(line, does, has_priorities, order))
}

struct CountsPass<'a> {
    flight: CountsFlight<'a>,
    widths: Widths,
    /// The best state comes first.
    beam: Vec<CountsState>,
    next: Successors,
    /// The best states before every so many events.
    saved: Vec<Vec<CountsState>>,
    /// The next event.
    at: usize,
}

impl CountsPass<'_> {
    fn run(mut self, meter: &Meter) -> Option<Vec<u32>> {
        let mut widening = Widening::new(self.widths.narrow, self.widths.stride);
        let mut charged = Charged::new(meter);
        let mut left = EACH.saturating_mul(self.flight.line.op.len()).saturating_add(SOME);
        let mut rated = 0;

        while self.at < self.flight.events.len() {
            self.save();
            let width = widening.width(self.at);
            rated += self.step(width);

            if rated > POLL {
                left = left.checked_sub(rated)?;
                meter.spend(std::mem::take(&mut rated)).and_then(|()| charged.now(self.bytes())).ok()?;
            }
            if self.beam.is_empty() {
                (width < self.widths.widest).then_some(())?;
                self.go_back(widening.fail(self.at - 1));
            }
        }

        let mut placed = self.next.trail.steps(self.beam[0].head.last);
        placed.sort_by_key(|&(moment, _)| moment);
        Some(placed.into_iter().map(|(_, item)| item).collect())
    }

    /// Goes past the next event. Returns how many states were rated.
    fn step(&mut self, width: usize) -> usize {
        let (rank, item) = self.flight.events[self.at];
        let access = self.flight.access(item);
        self.at += 1;
        self.flight.pass(access);

        let known = self.beam.len();
        let most_cleared = (width / self.widths.narrow).ilog2() as usize;
        let mut event = CountsEvent { flight: &self.flight, access, rank, most_cleared, out: &mut self.next };
        self.beam.drain(..).for_each(|state| event.apply(state));
        std::mem::swap(&mut self.beam, &mut self.next.states);

        let rated = self.beam.len();
        if rated > known || rated > width {
            self.keep_best(width);
        }
        if self.next.trail.is_overgrown() {
            let states = self.beam.iter_mut().chain(self.saved.iter_mut().flatten());
            self.next.trail.collect(states.map(|state| &mut state.head.last));
        }
        rated
    }

    fn keep_best(&mut self, width: usize) {
        let likeness = |state: &CountsState| (state.head.content, state.head.waiting, state.head.covered);
        self.beam.sort_unstable_by_key(|state| (likeness(state), state.head.cost, state.head.last));
        let mut last = None;
        let repeats = |state: &mut CountsState| last.replace(likeness(state)) == last;
        self.next.spare.extend(self.beam.extract_if(.., repeats));

        let removing = self.flight.removing;
        let rating = |state: &CountsState| state.head.cost + (state.head.covered & removing).count_ones();
        self.beam.sort_unstable_by_key(|state| (rating(state), state.head.last));
        self.next.spare.extend(self.beam.drain(width.min(self.beam.len())..));
    }

    fn save(&mut self) {
        if self.at == self.saved.len() * self.widths.stride {
            let best = self.beam.iter().take(self.widths.narrow);
            self.saved.push(best.map(|state| self.next.copy(state)).collect());
        }
    }

    /// Goes back to the last place before an event at which states were saved.
    fn go_back(&mut self, event: usize) {
        let place = event / self.widths.stride;
        while self.at > place * self.widths.stride {
            self.at -= 1;
            self.flight.undo(self.flight.access(self.flight.events[self.at].1));
        }
        self.next.spare.extend(self.saved.drain(place + 1..).flatten());
        self.beam.extend(self.saved[place].iter().map(|state| self.next.copy(state)));
    }

    fn bytes(&self) -> usize {
        let states = self.widths.narrow * self.saved.len() + self.beam.len() + self.next.spare.len();
        let each = size_of::<CountsState>() + self.flight.values.len() * size_of::<Stock>();
        states * each + self.next.trail.bytes() + self.flight.bytes()
    }
}

/// Whether an order has every completed item, respects time, and is legal.
fn replays(line: &Timeline, does: &[Does], has_priorities: bool, order: &[u32]) -> bool {
    let mut is_placed = vec![false; does.len()];
    let mut inside = std::collections::BTreeMap::<u32, u32>::new();
    let mut last_call = 0;

    for &item in order {
        last_call = last_call.max(line.call[item as usize]);
        if last_call > line.ret[item as usize] || std::mem::replace(&mut is_placed[item as usize], true) {
            return false;
        }
        let greatest = inside.last_key_value().map(|(&value, _)| value);
        let taken = match does[item as usize] {
            Does::Insert(value) => {
                *inside.entry(value).or_default() += 1;
                continue;
            }
            Does::FindNothing if greatest.is_none() => continue,
            Does::Remove(value) if !has_priorities || greatest == Some(value) => Some(value),
            Does::Lost => greatest,
            Does::FindNothing | Does::Remove(_) | Does::Unrecorded => None,
        };
        match taken.and_then(|value| Some((value, inside.remove(&value)?))) {
            Some((_, 1)) => {}
            Some((value, count)) => _ = inside.insert(value, count - 1),
            None => return false,
        }
    }
    (0..line.len()).all(|item| is_placed[item as usize] || line.is_pending(item))
}
