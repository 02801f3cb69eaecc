//! A specification as integers: numbered states, numbered actions, remembered steps.

pub(super) mod array;
pub(super) mod pairs;

use super::SequentialSpec;
use crate::limits::{Meter, Stop};
use crate::threads::Mutex;
use hashbrown::{HashMap, HashTable};
use rustc_hash::{FxBuildHasher, FxHasher};
use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::Arc;

/// The states after a step: at most one, except for non-deterministic types.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum NextStates {
    /// The action is not legal there.
    None,
    /// It leaves this state.
    One(u32),
    /// It may leave any of these.
    Many(std::sync::Arc<[u32]>),
}

impl NextStates {
    /// The states, as a slice.
    #[inline]
    #[must_use]
    pub fn as_slice(&self) -> &[u32] {
        match self {
            Self::None => &[],
            Self::One(state) => std::slice::from_ref(state),
            Self::Many(states) => states,
        }
    }
}

/// A fact about states that actions need or make, such as "x holds 5"; facts are numbered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Token {
    /// The action is illegal where the token does not hold.
    Needs(u32),
    /// The token may hold after the action, although it did not hold before.
    Makes(u32),
}

/// A transition system over numbers. The threads of a search share it. State numbers can only be compared for equality.
pub trait Machine: Send + Sync {
    /// The initial state's number.
    fn initial(&self) -> u32;

    /// The states after `action` in `state`.
    ///
    /// # Errors
    /// If a limit is reached: states take memory, and user code takes time.
    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop>;

    /// Whether the action, of an operation that may not have happened, did nothing between the two states. If so, it is left out
    /// of the view.
    fn idles(&self, action: u32, before: u32, after: u32) -> bool {
        let _ = (action, before, after);
        false
    }

    /// Whether [`is_dead_end`](Machine::is_dead_end) applies to the action.
    fn looks(&self, action: u32) -> bool {
        let _ = action;
        false
    }

    /// Whether no action that [`looks`](Machine::looks) can be legal any more, in this state or any later one. A search that
    /// still has to place such an action gives up on the state. Returning `false` only costs time.
    fn is_dead_end(&self, state: u32) -> bool {
        let _ = state;
        false
    }

    /// The only state, other than the current one, that the action can lead to from any state. `None` if there are several or it
    /// is not known. Returning `None` only costs time.
    fn target(&self, action: u32) -> Option<u32> {
        let _ = action;
        None
    }

    /// The only state in which the action is legal. `None` if there are several or it is not known. Returning `None` only costs
    /// time.
    fn needs(&self, action: u32) -> Option<u32> {
        let _ = action;
        None
    }

    /// The only change that the action can make: from the first state to the second. `None` if there are several or it is not
    /// known. Returning `None` only costs time.
    fn swaps(&self, action: u32) -> Option<(u32, u32)> {
        let _ = action;
        None
    }

    /// Whether the action is legal everywhere and always leads to its [`target`](Machine::target). It then hides the effect of
    /// another such action directly before it. Returning `false` only costs time.
    fn overwrites(&self, action: u32) -> bool {
        let _ = action;
        false
    }

    /// Calls `found` with tokens that the action needs, and with every token that it makes and some action needs. A machine may
    /// omit a token, but then it must omit it everywhere. Reporting no tokens only costs time.
    fn tokens(&self, action: u32, found: &mut dyn FnMut(Token)) {
        let _ = (action, found);
    }

    /// Calls `found` with the tokens that hold in the initial state.
    fn initial_tokens(&self, found: &mut dyn FnMut(u32)) {
        let _ = found;
    }

    /// Calls `found` with tokens that hold in `state` and not in the states after `action`, which is legal there.
    fn replaced(&self, state: u32, action: u32, found: &mut dyn FnMut(u32)) {
        let _ = (state, action, found);
    }
}

const SHARD_BITS: u32 = 5;
const SHARDS: usize = 1 << SHARD_BITS;

/// So many bytes of a state are copied and stored in the time of a step of a search.
const STEP_BYTES: usize = 32;

/// Any [`SequentialSpec`] as a [`Machine`]: every distinct state gets a number, every step is computed once.
///
/// Numbers and remembered steps live in shards, each behind its own lock; a state's number holds its shard. Equality of
/// states is exact (`Eq`), never by hash.
#[derive(Debug)]
pub struct Interned<'a, S: SequentialSpec> {
    spec: &'a S,
    actions: &'a [(S::Op, Option<S::Ret>)],
    initial: u32,
    states: Vec<Mutex<States<S::State>>>,
    steps: Vec<Mutex<Steps>>,
    meter: &'a Meter,
}

/// What a step from (state, action) leaves.
type Steps = HashMap<(u32, u32), NextStates, FxBuildHasher>;

#[derive(Debug)]
struct States<T> {
    /// A step works on a state without holding the lock, and without a copy.
    states: Vec<Arc<T>>,
    table: HashTable<u32>,
}

impl<'a, S: SequentialSpec> Interned<'a, S> {
    /// The machine of a specification; action `i` is `actions[i]`: an operation and its result.
    ///
    /// # Errors
    /// If the limits leave no room for the initial state.
    pub fn new(spec: &'a S, actions: &'a [(S::Op, Option<S::Ret>)], meter: &'a Meter) -> Result<Self, Stop> {
        let states = (0..SHARDS).map(|_| Mutex::new(States { states: Vec::new(), table: HashTable::new() }));
        let steps = (0..SHARDS).map(|_| Mutex::new(HashMap::default()));
        let mut machine =
            Self { spec, actions, initial: 0, states: states.collect(), steps: steps.collect(), meter };
        machine.initial = machine.number(spec.initial())?;
        Ok(machine)
    }

    fn shared_state(&self, number: u32) -> Arc<S::State> {
        let shard = self.states[(number as usize) & (SHARDS - 1)].lock();
        Arc::clone(&shard.states[(number >> SHARD_BITS) as usize])
    }

    fn number(&self, state: S::State) -> Result<u32, Stop> {
        let hash = hash_of(&state);
        let index = (hash >> 40) as usize & (SHARDS - 1);
        let mut shard = self.states[index].lock();
        let States { states, table } = &mut *shard;
        let slot = |row: u32| row << SHARD_BITS | index as u32;
        if let Some(&row) = table.find(hash, |&row| *states[row as usize] == state) {
            return Ok(slot(row));
        }
        let row = u32::try_from(states.len())
            .ok()
            .filter(|row| row >> (32 - SHARD_BITS) == 0)
            .ok_or(Stop::Memory)?;
        self.meter.charge(self.spec.state_bytes(&state) + 2 * size_of::<u32>() + 3 * size_of::<usize>())?;
        states.push(Arc::new(state));
        table.insert_unique(hash, row, |&row| hash_of(&states[row as usize]));
        Ok(slot(row))
    }
}

impl<S: SequentialSpec> Machine for Interned<'_, S> {
    fn initial(&self) -> u32 {
        self.initial
    }

    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        let shard = FxBuildHasher.hash_one((state, action)) >> 40;
        let steps = &self.steps[shard as usize & (SHARDS - 1)];
        if let Some(next) = steps.lock().get(&(state, action)) {
            return Ok(next.clone());
        }
        let before = self.shared_state(state);
        self.meter.report_steps(2 + self.spec.state_bytes(&before) / STEP_BYTES);
        self.meter.check()?;
        let (op, ret) = &self.actions[action as usize];
        let mut after = Vec::new();
        self.spec.step(&before, op, ret.as_ref(), &mut after);

        let next = if after.len() < 2 {
            after.pop().map(|state| self.number(state)).transpose()?.map_or(NextStates::None, NextStates::One)
        } else {
            let many = after.into_iter().map(|state| self.number(state)).collect::<Result<Vec<_>, _>>()?;
            if many.iter().all(|&state| state == many[0]) {
                NextStates::One(many[0])
            } else {
                NextStates::Many(many[..].into())
            }
        };
        self.meter.charge(2 * size_of::<((u32, u32), NextStates)>())?;
        steps.lock().insert((state, action), next.clone());
        Ok(next)
    }
}

fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = FxHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests;
