//! Finds configurations that hold a state too long: an operation that waits for another state would return in the meantime.
//!
//! # Problem
//! A configuration that shows values early holds the state that comes last ([`postponing`](super::postponing)). Most
//! configurations cannot hold it for long enough. The search notices that only many choices later, when an operation that needs
//! another state returns.
//!
//! # Rule
//! While a state is held, only one block is left: the current one, or a new one if a block may still begin at this return. So one
//! block has to serve all operations that return by then. Within a block the state changes from `a` to `b` only by an operation
//! that [swaps](crate::spec::Machine::swaps) them and can be placed in time. There is no continuation if neither of two needed
//! states leads to the other, or if the current state is the last one and does not lead to a needed state.
//!
//! ```text
//! W(2)   ├────────────────────┤ 12     was shown early, so that 3 is held until 12
//! W(3)     ├───────┤ 6
//! R(4)        ├─────────┤ 8            needs 4 before that: there is no continuation
//! ```
//!
//! # Why it is correct
//! Blocks that begin and end at one return are equally good in any order. So the search tries only orders in which their first
//! returns ascend, except for the last block. An operation that returns while the state is still held is thus left to the last
//! block.
//!
//! # Complexity
//! A few passes over the operations in flight for each configuration that holds something.

use super::config::Config;
use super::context::Context;
use super::in_flight::InFlight;
use super::mask::Mask;
use crate::bits::{has, with};
use crate::limits::is_used;
use crate::problem::NONE;

/// An operation that will return.
#[derive(Debug)]
struct Waiting {
    /// The event of its return.
    deadline: u32,
    /// Its slot, if it is in flight already.
    slot: u32,
    /// The state that it needs if no block begins, if that is a single state.
    needs: Option<u32>,
    observes: bool,
    /// Any block that begins would do as well.
    overwrites: bool,
}

/// An operation that changes one state into another.
#[derive(Debug)]
struct Swap {
    /// The event of its call; 0 = it is in flight.
    call: u32,
    /// Its slot, if it is in flight already.
    slot: u32,
    from: u32,
    to: u32,
}

/// The operations that wait when an operation returns.
#[derive(Debug, Default)]
pub(crate) struct Deadlines {
    /// In the order of their returns.
    waiting: Vec<Waiting>,
    /// In the order of their calls.
    swaps: Vec<Swap>,
    /// The event up to which calls are known.
    seen: u32,
}

/// The number of events to look ahead.
const AHEAD: u32 = 256;

/// States from this number on are assumed to lead to every state.
const STATES: u32 = 64;

impl Deadlines {
    /// Collects the operations in flight at an event, and those that are called before the last of them returns.
    pub(crate) fn new<M: Mask>(cx: Context<'_>, flight: &InFlight<M>, event: u32) -> Self {
        let mut deadlines = Self::default();
        if !cx.blocks || !is_used("deadlines") {
            return deadlines;
        }
        let problem = cx.problem;
        let swap = |call, slot, action| {
            let (from, to) = cx.machine.swaps(action)?;
            Some(Swap { call, slot, from, to })
        };
        let waiting = |slot, item: u32| {
            let action = problem.action[item as usize];
            let overwrites = cx.machine.overwrites(action);
            Waiting {
                deadline: problem.deadline[item as usize],
                slot,
                needs: if overwrites { cx.machine.target(action) } else { cx.machine.needs(action) },
                observes: cx.observes(item),
                overwrites,
            }
        };
        for (slot, &item) in (0..).zip(&flight.item) {
            if item != NONE {
                deadlines.waiting.push(waiting(slot, item));
                deadlines.swaps.extend(swap(0, slot, problem.action[item as usize]));
            }
        }
        let last = deadlines.waiting.iter().map(|waiting| waiting.deadline).max().unwrap_or(event);
        deadlines.seen = last.min(event + AHEAD);
        for event in event..deadlines.seen {
            let (item, is_return) = problem.event(event as usize);
            if !is_return {
                deadlines.swaps.extend(swap(event, NONE, problem.action[item as usize]));
                if problem.deadline[item as usize] <= deadlines.seen {
                    deadlines.waiting.push(waiting(NONE, item));
                }
            }
        }
        deadlines.waiting.sort_unstable_by_key(|waiting| waiting.deadline);
        deadlines
    }

    /// The first return of an operation that the state may serve, whether it has been served before or not; [`NONE`] if
    /// there is none.
    #[inline]
    pub(crate) fn first_served(&self, state: u32) -> u32 {
        let fits = |waiting: &&Waiting| {
            waiting.observes && waiting.slot != NONE && waiting.needs.is_none_or(|needed| needed == state)
        };
        self.waiting.iter().find(fits).map_or(NONE, |waiting| waiting.deadline)
    }

    /// Whether a configuration holds a state longer than the operations that need other states can wait.
    #[inline]
    pub(crate) fn come_too_late<M: Mask>(&self, config: &Config<M>) -> bool {
        let until = config.hold.until();
        if until == 0 {
            return false;
        }
        let is_last = !config.hold.is_open();
        let mut before = is_last.then_some(config.state);
        for waiting in self.waiting.iter().take_while(|waiting| waiting.deadline <= until) {
            let Some(needed) = waiting.needs else { continue };
            if waiting.slot != NONE
                && (config.placement.may_return.has(waiting.slot) || waiting.overwrites && !is_last)
            {
                continue;
            }
            if let Some(other) = before.filter(|&other| other != needed) {
                let leads = |from, to| self.leads(from, to, waiting.deadline, &config.placement.used_up);
                if !leads(other, needed) && (is_last || !leads(needed, other)) {
                    return true;
                }
            }
            if !is_last {
                before = Some(needed);
            }
        }
        false
    }

    /// Whether operations that are not `used_up` and are called by `event` may lead from one state to another.
    fn leads<M: Mask>(&self, from: u32, to: u32, event: u32, used_up: &M) -> bool {
        if from >= STATES || to >= STATES || event > self.seen {
            return true;
        }
        let mut reached = with(0_u64, from as usize);
        loop {
            let before = reached;
            for swap in self.swaps.iter().take_while(|swap| swap.call <= event) {
                if swap.slot != NONE && used_up.has(swap.slot) {
                    continue;
                }
                if swap.from >= STATES || swap.to >= STATES {
                    return true;
                }
                if has(reached, swap.from as usize) {
                    reached = with(reached, swap.to as usize);
                }
            }
            if has(reached, to as usize) {
                return true;
            }
            if reached == before {
                return false;
            }
        }
    }
}
