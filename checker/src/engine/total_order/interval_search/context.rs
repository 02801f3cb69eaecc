//! What every search needs to know, and the two moves that all of them share: absorbing observers, trying operations.

use super::in_flight::{InFlight, Role};
use super::lost_values::{Attempt, Tokens};
use super::mask::{Mask, difference};
use super::placement::Placement;
use super::trail::What;
use super::usage::UsageTable;
use crate::engine::total_order::Pace;
use crate::engine::total_order::saving::Saving;
use crate::engine::work::STEP;
use crate::limits::{Meter, Stop};
use crate::problem::{NONE, Problem, number};
use crate::spec::{Machine, NextStates};

/// A problem with the meaning of its actions and the limits.
#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub problem: &'a Problem,
    pub machine: &'a dyn Machine,
    /// For each action whether it never changes the state.
    pub observer: &'a [bool],
    /// The last event that calls an operation which a dead end can never serve; see [`Machine::is_dead_end`].
    pub last_look: u32,
    /// The facts about the state that must not be lost.
    pub tokens: &'a Tokens,
    pub meter: &'a Meter,
    pub pace: &'a Pace,
    /// Present if the search can be stopped and resumed in another run.
    pub saving: Option<&'a Saving<'a>>,
    /// Whether it is useful and sound to track how long a state must be held: see [`postponing`](super::postponing).
    pub blocks: bool,
    /// For an incomplete search: whether a class of optional operations is tried at an event.
    pub is_offered: Option<&'a (dyn Fn(u32, u32) -> bool + Sync)>,
}

/// The position from which operations are tried.
pub(crate) struct Standpoint<'a, M> {
    pub state: u32,
    pub used: u32,
    pub placement: &'a Placement<M>,
}

/// The result of a step: the new state, and the other fields, which are updated to match it.
pub(crate) struct Reached<'a, M> {
    pub state: u32,
    pub used: &'a mut u32,
    pub placement: &'a mut Placement<M>,
}

/// The last event that calls an operation which a dead end of the machine can never serve; 0 if there is none.
fn last_look(problem: &Problem, machine: &dyn Machine, actions: usize) -> u32 {
    let looks: Vec<bool> = (0..number(actions)).map(|action| machine.looks(action)).collect();
    if !looks.contains(&true) {
        return 0;
    }
    let must_look = |event: &usize| {
        let (item, is_return) = problem.event(*event);
        let completes = problem.deadline[item as usize] != NONE;
        !is_return && completes && looks[problem.action[item as usize] as usize]
    };
    (0..problem.events.len()).rev().find(must_look).map_or(0, number)
}

impl<'a> Context<'a> {
    /// Reports that so many configurations are expanded. Each is compared with all operations in flight.
    pub(crate) fn report_expanded(&self, configurations: usize) {
        let in_flight = self.problem.width + self.problem.classes.len();
        self.meter.report_steps(configurations * (1 + in_flight / STEP as usize));
    }

    /// What the searches need to know of a problem; `observer` says for each action whether it never changes the state.
    pub(crate) fn new(
        problem: &'a Problem,
        machine: &'a dyn Machine,
        observer: &'a [bool],
        tokens: &'a Tokens,
        meter: &'a Meter,
    ) -> Self {
        let last_look = last_look(problem, machine, observer.len());
        let is_known = |action| {
            observer[action as usize] || machine.overwrites(action) || machine.swaps(action).is_some()
        };
        let mut actions = 0..number(observer.len());
        let blocks = problem.after.is_empty() && problem.classes.is_empty() && actions.all(is_known);
        let pace = &Pace::DEFAULT;
        Self {
            problem,
            machine,
            observer,
            last_look,
            tokens,
            meter,
            pace,
            saving: None,
            blocks,
            is_offered: None,
        }
    }

    /// The same at another pace.
    pub(crate) fn at(self, pace: &'a Pace) -> Self {
        Self { pace, ..self }
    }

    /// Whether a resumable search should rest here.
    #[inline]
    pub(crate) fn is_to_rest(&self) -> bool {
        self.saving.is_some_and(Saving::is_to_rest)
    }

    /// Whether the item never changes the state.
    #[inline]
    pub(crate) fn observes(&self, item: u32) -> bool {
        self.observer[self.problem.action[item as usize] as usize]
    }

    /// How the item may be placed.
    #[inline]
    pub(crate) fn role(&self, item: u32) -> Role {
        let action = self.problem.action[item as usize];
        if self.observes(item) {
            Role::Observer(self.machine.needs(action))
        } else if self.overwrites(What::Item(item))
            && !self.problem.tied.contains(&item)
            && !self.tokens.is_noticed(action)
        {
            Role::Overwriting(self.machine.target(action))
        } else {
            Role::Plain
        }
    }

    /// Whether a step overwrites the state, whatever it was.
    #[inline]
    pub(crate) fn overwrites(&self, what: What) -> bool {
        self.machine.overwrites(match what {
            What::Item(item) => self.problem.action[item as usize],
            What::Class(class) => self.problem.classes[class as usize].action,
        })
    }

    /// Whether an operation called after the event could not be served from the state on.
    #[inline]
    fn is_given_up(&self, event: u32, state: u32) -> bool {
        event < self.last_look && self.machine.is_dead_end(state)
    }

    /// Whether a legal step would leave an operation behind that could never be legal again; see [`Tokens`].
    #[inline]
    fn strands<M: Mask>(&self, flight: &InFlight<M>, step: Attempt, placed: &M) -> bool {
        !self.tokens.is_empty() && self.tokens.strands(self.problem, self.machine, flight, step, placed)
    }

    /// Serves every loose operation in flight that may take effect in the state and changes nothing there; calls
    /// `served_one` for each, in a fixed order.
    ///
    /// Sound: it changes nothing for the others, so a view in which it comes later stays legal when it is moved here.
    #[inline]
    pub(crate) fn absorb<M: Mask>(
        &self,
        flight: &InFlight<M>,
        state: u32,
        placement: &mut Placement<M>,
        mut served_one: impl FnMut(u32),
    ) -> Result<(), Stop> {
        // Only ties in program order let one observer wait for another.
        let is_free = self.problem.after.is_empty();
        if is_free && let Some(may_return) = flight.served_in(state) {
            let before = placement.may_return.clone();
            placement.may_return.extend(may_return);
            difference(may_return, &before, |slot| {
                served_one(flight.item[slot as usize]);
                Ok(())
            })?;
        }
        loop {
            let before = placement.may_return.clone();
            difference(if is_free { &flight.unsure } else { &flight.loose }, &before, |slot| {
                if self.fits(flight, slot, state, placement)? {
                    placement.may_return.insert(slot);
                    served_one(flight.item[slot as usize]);
                }
                Ok(())
            })?;
            if is_free || placement.may_return == before {
                return Ok(());
            }
        }
    }

    /// Serves an item that was just called if it may take effect at once and changes nothing; says whether it did.
    #[inline]
    pub(crate) fn welcome<M: Mask>(
        &self,
        flight: &InFlight<M>,
        item: u32,
        state: u32,
        placement: &mut Placement<M>,
    ) -> Result<bool, Stop> {
        let slot = self.problem.slot[item as usize];
        let fits = self.problem.deadline[item as usize] != NONE
            && flight.loose.has(slot)
            && self.fits(flight, slot, state, placement)?;
        if fits {
            placement.may_return.insert(slot);
        }
        Ok(fits)
    }

    /// Whether a loose operation may take effect in the state and changes nothing there.
    #[inline]
    fn fits<M: Mask>(
        &self,
        flight: &InFlight<M>,
        slot: u32,
        state: u32,
        placement: &Placement<M>,
    ) -> Result<bool, Stop> {
        // With a coarse clock most observers wait for their process, and that is cheaper to see than a step.
        let observes = flight.observers.has(slot);
        if observes && !flight.may_go(self.problem, slot, placement) {
            return Ok(false);
        }

        let next = self.machine.step(state, self.problem.action[flight.item[slot as usize] as usize])?;
        Ok(if observes { next != NextStates::None } else { next == NextStates::One(state) })
    }

    /// Places a step that leads to a state, and everything that it serves; calls `served_one` as
    /// [`absorb`](Self::absorb) does.
    #[inline]
    pub(crate) fn place<M: Mask>(
        &self,
        flight: &InFlight<M>,
        usage: &UsageTable,
        what: What,
        Reached { state, used, placement }: Reached<'_, M>,
        served_one: impl FnMut(u32),
    ) -> Result<(), Stop> {
        if self.overwrites(what) {
            placement.may_return.extend(&flight.overwriting);
        }
        match what {
            What::Item(item) => placement.place(self.problem.slot[item as usize]),
            What::Class(class) => *used = flight.used(usage, *used, class),
        }
        self.absorb(flight, state, placement, served_one)
    }

    /// Calls `found` with every operation that may be placed next and changes the state or is due, and the state after.
    /// Items come in the order of their slots, then classes in the order of their first calls.
    #[inline]
    pub(crate) fn candidates<M: Mask>(
        &self,
        flight: &InFlight<M>,
        usage: &UsageTable,
        event: u32,
        Standpoint { state, used, placement }: Standpoint<'_, M>,
        mut found: impl FnMut(What, u32) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        difference(&flight.live, &placement.used_up, |slot| {
            let item = flight.item[slot as usize];
            if flight.observers.has(slot) || !flight.may_go(self.problem, slot, placement) {
                return Ok(());
            }
            let action = self.problem.action[item as usize];
            let next = self.machine.step(state, action)?;
            if next == NextStates::None
                || self.strands(flight, Attempt { state, action, item }, &placement.may_return)
            {
                return Ok(());
            }
            let may_return = placement.may_return.has(slot);
            let promising =
                |after: &&u32| !(may_return && **after == state || self.is_given_up(event, **after));
            let mut promising = next.as_slice().iter().filter(promising);
            promising.try_for_each(|&after| found(What::Item(item), after))
        })?;
        for &class in &flight.classes {
            let of = &self.problem.classes[class as usize];
            if !flight.is_left(usage, used, class)
                || self.is_offered.is_some_and(|is_offered| !is_offered(class, event))
                || of.after != NONE && !flight.is_placed(self.problem, of.after, &placement.may_return)
            {
                continue;
            }
            let next = self.machine.step(state, of.action)?;
            let step = Attempt { state, action: of.action, item: NONE };
            if next == NextStates::None || self.strands(flight, step, &placement.may_return) {
                continue;
            }
            // An optional operation is not tried where it would change nothing.
            for &after in next.as_slice() {
                if after != state && !self.is_given_up(event, after) {
                    found(What::Class(class), after)?;
                }
            }
        }
        Ok(())
    }
}
