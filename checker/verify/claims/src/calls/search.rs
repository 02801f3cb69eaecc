//! Looks for a legal order of typed calls, which refutes the claim that they have none.
//!
//! # Algorithm
//! A depth-first search that tries each call which may come next, and enters no position twice (Wing & Gong 1993;
//! Lowe 2017). It has no other shortcut.
//!
//! # Why it is sound
//! The search builds an order step by step, so one that it finds is legal. Positions are told apart by their
//! hashes, and a collision can only hide an order.
//!
//! # Complexity
//! Exponential in the calls that overlap. The budget counts the steps of the spec.

use super::Recorded;
use rustc_hash::FxHashSet;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use tribunal_history::history::Outcome;
use tribunal_history::model::Model;
use tribunal_history::spec::SequentialSpec;

/// Looking at so many processes or timeouts, or copying so many bytes of a state, counts as a step.
const CALLS_PER_STEP: usize = 16;
const BYTES_PER_STEP: usize = 256;

/// What a prefix of an order has done.
#[derive(Hash)]
struct Position<State> {
    /// The number of completed calls of each process.
    done: Vec<u32>,
    /// The calls of unknown outcome that took effect, ascending.
    used: Vec<usize>,
    state: State,
}

/// A call, with its place in program order.
#[derive(Clone, Copy)]
struct Placed {
    call: usize,
    process: usize,
    /// The number of completed calls of its process before it.
    after: u32,
}

struct Search<'a, S: SequentialSpec> {
    calls: &'a [Recorded<'a, S>],
    model: Model,
    /// The completed calls of each process, in program order.
    completed: Vec<Vec<Placed>>,
    timeouts: Vec<Placed>,
}

/// Whether the calls have an order that the spec and a model of one order allow. `None` if that takes more than
/// `steps`.
pub fn has_order<S: SequentialSpec>(
    spec: &S,
    calls: &[Recorded<'_, S>],
    model: Model,
    mut steps: usize,
) -> Option<bool> {
    let search = Search::new(calls, model);
    let (processes, hasher) = (search.completed.len(), BuildHasherDefault::<DefaultHasher>::default());
    let mut open = vec![Position { done: vec![0; processes], used: Vec::new(), state: spec.initial() }];
    let mut seen = FxHashSet::default();

    while let Some(position) = open.pop() {
        if search.next_completed(&position).next().is_none() {
            return Some(true);
        }

        let size = (processes + search.timeouts.len()) / CALLS_PER_STEP;
        for next in search.candidates(&position) {
            steps = steps.checked_sub(1 + size + spec.state_bytes(&position.state) / BYTES_PER_STEP)?;
            let longer = search.successors(spec, &position, next);
            open.extend(longer.into_iter().filter(|longer| seen.insert(hasher.hash_one(longer))));
        }
    }
    Some(false)
}

impl<'a, S: SequentialSpec> Search<'a, S> {
    fn new(calls: &'a [Recorded<'a, S>], model: Model) -> Self {
        let mut by_process: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
        for (index, call) in calls.iter().enumerate().filter(|(_, call)| call.outcome != Outcome::Fail) {
            by_process.entry(call.process).or_default().push(index);
        }

        let mut search = Self { calls, model, completed: Vec::new(), timeouts: Vec::new() };
        for (process, mut own) in by_process.into_values().enumerate() {
            own.sort_by_key(|&call| {
                let Recorded { start, end, outcome, .. } = calls[call];
                (start, if outcome == Outcome::Ok { end } else { start })
            });

            let mut completed = Vec::new();
            for call in own {
                let placed = Placed { call, process, after: completed.len() as u32 };
                if calls[call].outcome == Outcome::Ok {
                    completed.push(placed);
                } else {
                    search.timeouts.push(placed);
                }
            }
            search.completed.push(completed);
        }
        search
    }

    /// The next completed call of each process that has one.
    fn next_completed(&self, position: &Position<S::State>) -> impl Iterator<Item = Placed> {
        let processes = self.completed.iter().zip(&position.done);
        processes.filter_map(|(own, &done)| own.get(done as usize).copied())
    }

    /// The instant after which no other call may begin and still come before this completed one.
    fn deadline(&self, placed: Placed) -> i64 {
        match self.model {
            Model::Sequential => i64::MAX,
            Model::Strict => self.calls[placed.call].start,
            _ => self.calls[placed.call].end,
        }
    }

    /// The calls that may come next, with the most promising one last.
    fn candidates(&self, position: &Position<S::State>) -> Vec<Placed> {
        let mut completed: Vec<Placed> = self.next_completed(position).collect();
        completed.sort_by_key(|placed| self.calls[placed.call].end);
        let deadline = completed.iter().map(|&placed| self.deadline(placed)).min().unwrap_or(i64::MAX);

        let timeouts = self.timeouts.iter().copied().filter(|placed| {
            placed.after <= position.done[placed.process]
                && position.used.binary_search(&placed.call).is_err()
        });
        let all = timeouts.chain(completed.into_iter().rev());
        all.filter(|placed| self.calls[placed.call].start <= deadline).collect()
    }

    /// The positions that a call may lead to.
    fn successors(&self, spec: &S, from: &Position<S::State>, next: Placed) -> Vec<Position<S::State>> {
        let Recorded { op, ret, outcome, .. } = self.calls[next.call];
        let mut states = Vec::new();
        spec.step(&from.state, op, ret, &mut states);

        // An order that needs a declared read to change the state shows a mistake of the spec, and none of the engine.
        if spec.is_trusted_read(op, ret) {
            states.retain(|state| *state == from.state);
        }

        let (mut done, mut used) = (from.done.clone(), from.used.clone());
        if outcome == Outcome::Ok {
            done[next.process] += 1;
        } else {
            // A timeout that changes nothing need not have happened.
            states.retain(|state| *state != from.state);
            used.insert(used.partition_point(|&call| call < next.call), next.call);
        }
        states.into_iter().map(|state| Position { done: done.clone(), used: used.clone(), state }).collect()
    }
}
