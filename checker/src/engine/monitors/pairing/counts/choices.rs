//! What a call or a return does to a state, and which other states it leads to.

use super::flight::{Access, CountsFlight};
use super::outlook::{self, Advice};
use super::state::{CountsState, Placed};
use crate::bits::{has, with, with_if};
use crate::engine::total_order::interval_search::trail::Trail;

/// The cost of an operation of unknown outcome, and of a choice against the [`Advice`].
const UNKNOWN: u32 = 16;
const UNADVISED: u32 = 4;

/// The states after an event.
#[derive(Default)]
pub(super) struct Successors {
    pub states: Vec<CountsState>,
    /// States that are no longer needed. Their memory is used again.
    pub spare: Vec<CountsState>,
    pub trail: Trail<Placed>,
}

impl Successors {
    pub(super) fn copy(&mut self, state: &CountsState) -> CountsState {
        let mut copy = self.spare.pop().unwrap_or_default();
        copy.copy(state);
        copy
    }
}

/// One event, after the flight has passed it.
pub(super) struct CountsEvent<'a> {
    pub flight: &'a CountsFlight<'a>,
    pub access: Access,
    pub rank: u32,
    /// How many copies may be cleared away before an insertion.
    pub most_cleared: usize,
    pub out: &'a mut Successors,
}

impl CountsEvent<'_> {
    /// Adds the states that follow from one.
    pub(super) fn apply(&mut self, state: CountsState) {
        if self.rank == self.access.call {
            self.call(state);
        } else if !has(state.head.waiting, self.access.slot) {
            self.out.states.push(state);
        } else if self.access.inserts {
            self.clear_before_insertion(&state);
            self.finish_insertion(state);
        } else {
            self.finish_removal(state);
        }
    }

    fn before_insertion(&self) -> u32 {
        2 * self.rank
    }

    fn after_insertion(&self) -> u32 {
        2 * self.rank + 1
    }

    fn call(&mut self, mut state: CountsState) {
        let Access { value, slot, inserts, .. } = self.access;
        let is_exposed = state.exposes(value, self.flight);
        state.head.waiting = with(state.head.waiting, slot);
        state.head.covered = with_if(state.head.covered, slot, !is_exposed);

        if inserts {
            self.out.states.push(state);
        } else if is_exposed {
            self.drain(state, value);
        } else {
            self.lose_doomed(state);
        }
    }

    /// The first waiting removal of a value.
    fn taker(&self, state: &CountsState, value: usize) -> Option<Access> {
        self.flight.first(state.head.waiting & self.flight.values[value].removing)
    }

    /// Lets waiting removals take the copies of an exposed value, and lost ones those at the top that
    /// nothing else can take in time. Then it goes on with each value that this exposes.
    fn drain(&mut self, mut state: CountsState, mut value: usize) {
        let moment = self.after_insertion();
        loop {
            if state.stocks[value].inside > 0
                && let Some(taker) = self.taker(&state, value)
            {
                if let Some(holding) = self.may_hold(&mut state, taker) {
                    self.out.states.push(holding);
                }
                state.place(taker, moment, &mut self.out.trail);
                state.take_out(value, self.flight);
                if self.flight.has_priorities {
                    value = state.head.top;
                }
            } else if outlook::is_top_doomed(self.flight, &state) && self.lose_top(&mut state, moment) {
                value = state.head.top;
            } else {
                break;
            }
        }
        self.find_nothing(&mut state, moment);
        self.out.states.push(state);
    }

    /// Like [`drain`](Self::drain), where no waiting removal has a new chance.
    fn lose_doomed(&mut self, state: CountsState) {
        self.drain(state, 0);
    }

    fn find_nothing(&mut self, state: &mut CountsState, moment: u32) {
        while state.head.top == 0
            && let Some(removal) = self.taker(state, 0)
        {
            state.place(removal, moment, &mut self.out.trail);
        }
    }

    /// A copy of a state in which a removal leaves its value to another one, if that can matter. Both get the
    /// cost of their choice.
    fn may_hold(&mut self, state: &mut CountsState, taker: Access) -> Option<CountsState> {
        let advice = outlook::advise(self.flight, state, taker, self.rank)?;
        let mut holding = self.out.copy(state);
        match advice {
            Advice::Take(margin) => holding.head.cost += UNADVISED * margin,
            Advice::Hold => state.head.cost += UNADVISED,
        }
        Some(holding)
    }

    /// Lets the next lost removal take a copy of the greatest value, if that is possible.
    fn lose_top(&mut self, state: &mut CountsState, moment: u32) -> bool {
        let top = state.head.top;
        let next = self.flight.lost.get(state.head.lost as usize);
        let Some(&removal) = next.filter(|&&item| self.flight.line.call[item as usize] < self.rank) else {
            return false;
        };
        if !outlook::can_lose(self.flight, state, top) {
            return false;
        }
        state.head.lost += 1;
        state.head.cost += UNKNOWN;
        state.stocks[top].lost += 1;
        state.place_optional(removal, moment, &mut self.out.trail);
        state.take_out(top, self.flight);
        true
    }

    /// Takes a copy of the greatest value out by any means, and returns whether that was possible.
    fn clear_top(&mut self, state: &mut CountsState) -> bool {
        let moment = self.before_insertion();
        let top = state.head.top;
        if let Some(taker) = self.taker(state, top) {
            state.place(taker, moment, &mut self.out.trail);
            state.take_out(top, self.flight);
        } else if !self.lose_top(state, moment) {
            return false;
        }
        self.find_nothing(state, moment);
        true
    }

    /// Adds the states in which copies are cleared away first. This may be the last chance of the operations
    /// that they cover.
    fn clear_before_insertion(&mut self, state: &CountsState) {
        if state.head.top == 0 || state.head.waiting & self.flight.removing == 0 {
            return;
        }
        let mut cleared = self.out.copy(state);
        while cleared.head.top > 0 && ((cleared.head.lost - state.head.lost) as usize) < self.most_cleared {
            let before = cleared.head;
            if !self.clear_top(&mut cleared) {
                break;
            }
            let has_helped = cleared.head.covered != before.covered || cleared.head.waiting != before.waiting;
            if has_helped && cleared.head.lost > state.head.lost {
                let copy = self.out.copy(&cleared);
                self.finish_insertion(copy);
            }
        }
        self.out.spare.push(cleared);
    }

    /// The last moment so far at which a value was exposed.
    fn last_exposure(&self, state: &CountsState, value: usize) -> u32 {
        match state.exposes(value, self.flight) {
            true => self.before_insertion(),
            false => 2 * state.stocks[value].covered_at,
        }
    }

    fn finish_insertion(&mut self, mut state: CountsState) {
        let insertion = self.access;
        let uncovered = state.head.waiting & !state.head.covered;
        let takers = uncovered & self.flight.values[insertion.value].removing;
        let Some(taker) = self.flight.first(takers).filter(|_| has(uncovered, insertion.slot)) else {
            return self.put_in(state);
        };

        if let Some(holding) = self.may_hold(&mut state, taker) {
            self.put_in(holding);
        }
        let moment = self.last_exposure(&state, insertion.value);
        state.place(insertion, moment, &mut self.out.trail);
        state.place(taker, moment, &mut self.out.trail);
        self.out.states.push(state);
    }

    fn put_in(&mut self, mut state: CountsState) {
        state.place(self.access, self.after_insertion(), &mut self.out.trail);
        state.put_in(self.access.value, self.rank);
        self.lose_doomed(state);
    }

    fn finish_removal(&mut self, mut state: CountsState) {
        let value = self.access.value;
        if !state.exposes(value, self.flight) {
            let mut cleared = self.out.copy(&state);
            while !cleared.exposes(value, self.flight) && self.clear_top(&mut cleared) {}
            match cleared.exposes(value, self.flight) {
                true => self.finish_removal(cleared),
                false => self.out.spare.push(cleared),
            }
        } else if value == 0 || state.stocks[value].inside > 0 {
            state.place(self.access, self.before_insertion(), &mut self.out.trail);
            if value > 0 {
                state.take_out(value, self.flight);
            }
            let next = if self.flight.has_priorities { state.head.top } else { value };
            return self.drain(state, next);
        }

        match value > 0 && self.supply(&mut state) {
            true => self.out.states.push(state),
            false => self.out.spare.push(state),
        }
    }

    /// Lets an insertion go directly before the removal that returns, at the last moment at which their value
    /// was exposed. Returns whether there is one that was called by then.
    fn supply(&mut self, state: &mut CountsState) -> bool {
        let removal = self.access;
        let of_value = &self.flight.values[removal.value];
        let moment = self.last_exposure(state, removal.value);
        if moment < 2 * removal.call {
            return false;
        }

        if let Some(insertion) =
            self.flight.first(state.head.waiting & !state.head.covered & of_value.inserting)
        {
            state.place(insertion, moment, &mut self.out.trail);
        } else if let Some(&insertion) = of_value.pending.get(state.stocks[removal.value].pending as usize)
            && 2 * self.flight.line.call[insertion as usize] < moment
        {
            state.stocks[removal.value].pending += 1;
            state.head.cost += UNKNOWN;
            state.place_optional(insertion, moment, &mut self.out.trail);
        } else {
            return false;
        }
        state.place(removal, moment, &mut self.out.trail);
        true
    }
}
