//! A data type that can be rolled back. It holds the current state and the state that was last kept.

use crate::limits::{Meter, Stop};
use crate::problem::number;
use crate::spec::{Machine, NextStates};
use crate::sync::Mutex;
use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

/// An event on the object.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Action {
    /// An operation. With `before`, it must happen before the state for that crash is kept.
    Does { action: u32, before: Option<u32> },
    /// Keeps the current state: the next crash goes back to it.
    Keeps,
    /// A crash: the kept state becomes the current one.
    Crashes,
}

/// See the module.
pub(super) struct Recovering<'a> {
    machine: Box<dyn Machine + 'a>,
    actions: &'a [Action],
    states: Mutex<States>,
    meter: &'a Meter,
}

/// The current state, the kept state, and the number of keeps and crashes so far.
type State = (u32, u32, u32);

#[derive(Default)]
struct States {
    rows: Vec<State>,
    ids: HashMap<State, u32, FxBuildHasher>,
}

impl<'a> Recovering<'a> {
    /// The machine of an object; action `i` is `actions[i]`.
    pub(super) fn new(
        machine: Box<dyn Machine + 'a>,
        actions: &'a [Action],
        meter: &'a Meter,
    ) -> Result<Self, Stop> {
        let recovering = Self { machine, actions, states: Mutex::new(States::default()), meter };
        // It gets the number 0.
        recovering.number((recovering.machine.initial(), 0, 0))?;
        Ok(recovering)
    }

    fn number(&self, state: State) -> Result<u32, Stop> {
        let mut states = self.states.lock();
        if let Some(&id) = states.ids.get(&state) {
            return Ok(id);
        }
        self.meter.charge(4 * size_of::<State>())?;
        let id = number(states.rows.len());
        states.rows.push(state);
        states.ids.insert(state, id);
        Ok(id)
    }
}

impl Machine for Recovering<'_> {
    fn initial(&self) -> u32 {
        0
    }

    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        let (now, kept, phase) = self.states.lock().rows[state as usize];
        let is_kept = phase % 2 == 1;
        let (action, before) = match self.actions[action as usize] {
            Action::Does { action, before } => (action, before),
            // No state is kept between a crash and the keep for the next crash.
            Action::Keeps if !is_kept => return Ok(NextStates::One(self.number((now, now, phase + 1))?)),
            Action::Crashes if is_kept => return Ok(NextStates::One(self.number((kept, 0, phase + 1))?)),
            Action::Keeps | Action::Crashes => return Ok(NextStates::None),
        };
        if before.is_some_and(|crash| phase == 2 * crash + 1) {
            return Ok(NextStates::None);
        }
        let next = self.machine.step(now, action)?;
        let mut numbers = Vec::new();
        for &after in next.as_slice() {
            numbers.push(self.number((after, kept, phase))?);
        }
        Ok(match numbers[..] {
            [] => NextStates::None,
            [one] => NextStates::One(one),
            _ => NextStates::Many(numbers.into()),
        })
    }

    fn looks(&self, action: u32) -> bool {
        matches!(self.actions[action as usize], Action::Does { action, .. } if self.machine.looks(action))
    }

    /// A kept state comes back with the next crash. A state that is not kept yet follows from the current state.
    fn is_dead_end(&self, state: u32) -> bool {
        let (now, kept, phase) = self.states.lock().rows[state as usize];
        self.machine.is_dead_end(now) && (phase % 2 == 0 || self.machine.is_dead_end(kept))
    }
}
