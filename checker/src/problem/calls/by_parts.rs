//! A partitioned spec as the product of its parts.
//!
//! A partition declares independent objects, each of which starts in the initial state. The spec's own state
//! may hold only one of them, so whatever follows several parts through one order must give each its own
//! state.

use super::Call;
use crate::history::Outcome;
use crate::spec::SequentialSpec;
use rustc_hash::FxBuildHasher;
use std::fmt::{self, Debug};
use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::Arc;

/// A spec with a state for each part. There is one part if some operation works on the whole object.
pub struct ByParts<'a, S: SequentialSpec> {
    spec: &'a S,
    initial: S::State,
    is_split: bool,
}

/// The parts that are not in the initial state, sorted by their numbers.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct PartStates<State>(Vec<Arc<PartState<State>>>);

#[derive(PartialEq, Eq)]
struct PartState<State> {
    part: u64,
    /// It is kept so that a step hashes only the state that it has changed.
    hash: u64,
    state: State,
}

impl<'a, S: SequentialSpec> ByParts<'a, S> {
    /// The product for these operations.
    pub fn new(spec: &'a S, mut operations: impl Iterator<Item = &'a S::Op>) -> Self {
        let is_split = operations.all(|op| spec.partition(op).is_some());
        Self { spec, initial: spec.initial(), is_split }
    }

    /// The product for the calls that may have taken effect.
    pub fn of_calls(spec: &'a S, calls: &'a [Call<S::Op, S::Ret>]) -> Self {
        Self::new(spec, calls.iter().filter(|call| call.outcome != Outcome::Fail).map(|call| &call.op))
    }

    /// Whether each operation has a part.
    pub fn is_split(&self) -> bool {
        self.is_split
    }

    fn part(&self, op: &S::Op) -> u64 {
        self.spec.partition(op).filter(|_| self.is_split).unwrap_or(0)
    }

    /// The state of the part that an operation works on.
    pub fn state_for<'s>(&'s self, states: &'s PartStates<S::State>, op: &S::Op) -> &'s S::State {
        states.find(self.part(op)).map_or(&self.initial, |at| &states.0[at].state)
    }
}

/// The part of each call. There is one part if some call that may have taken effect works on the whole
/// object.
pub(crate) fn parts_of<S: SequentialSpec>(spec: &S, calls: &[Call<S::Op, S::Ret>]) -> Vec<u64> {
    let product = ByParts::of_calls(spec, calls);
    calls.iter().map(|call| product.part(&call.op)).collect()
}

impl<S: SequentialSpec> SequentialSpec for ByParts<'_, S> {
    type State = PartStates<S::State>;
    type Op = S::Op;
    type Ret = S::Ret;

    fn initial(&self) -> Self::State {
        PartStates(Vec::new())
    }

    fn step(&self, states: &Self::State, op: &S::Op, ret: Option<&S::Ret>, next: &mut Vec<Self::State>) {
        let mut after = Vec::new();
        self.spec.step(self.state_for(states, op), op, ret, &mut after);

        for state in after {
            next.push(states.with(self.part(op), Some(state).filter(|state| *state != self.initial)));
        }
    }

    fn can_wait(&self, op: &S::Op) -> bool {
        self.spec.can_wait(op)
    }

    fn partition(&self, op: &S::Op) -> Option<u64> {
        self.spec.partition(op)
    }

    fn observes(&self, op: &S::Op, ret: Option<&S::Ret>) -> bool {
        self.spec.observes(op, ret)
    }

    fn explain(&self, states: &Self::State, op: &S::Op, ret: Option<&S::Ret>) -> Option<String> {
        self.spec.explain(self.state_for(states, op), op, ret)
    }

    /// A step makes one new part, and shares the others.
    fn state_bytes(&self, states: &Self::State) -> usize {
        let largest = states.0.iter().map(|part| self.spec.state_bytes(&part.state)).max();
        size_of_val(states) + size_of_val(&states.0[..]) + largest.unwrap_or(0)
    }

    fn focus(&self, states: &Self::State, op: &S::Op) -> Option<Self::State> {
        let state = self.state_for(states, op);
        let seen = self.spec.focus(state, op).unwrap_or_else(|| state.clone());
        Some(self.initial().with(self.part(op), Some(seen)))
    }

    fn fault(&self) -> Option<String> {
        self.spec.fault()
    }
}

impl<State: Hash> PartStates<State> {
    fn find(&self, part: u64) -> Result<usize, usize> {
        self.0.binary_search_by_key(&part, |other| other.part)
    }

    /// A copy in which one part has this state, or none.
    fn with(&self, part: u64, state: Option<State>) -> Self {
        let old = self.find(part).map_or_else(|at| at..at, |at| at..at + 1);
        let new =
            state.map(|state| Arc::new(PartState { part, hash: FxBuildHasher.hash_one(&state), state }));
        Self([&self.0[..old.start], new.as_slice(), &self.0[old.end..]].concat())
    }
}

impl<State> Hash for PartState<State> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.part, self.hash).hash(hasher);
    }
}

impl<State: Debug> Debug for PartStates<State> {
    /// Reports show one part, which must read as the spec's own state.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0[..] {
            [only] => only.state.fmt(f),
            parts => f.debug_list().entries(parts.iter().map(|part| &part.state)).finish(),
        }
    }
}
