//! Typed calls of a system that crashes.
//!
//! Problem: a call that a crash cut off took effect by an instant that the model defines, or never. Algorithm: treat it as a call
//! that returned by then with an unknown result, on a type whose operations may also do nothing. Then check linearizability.
//!
//! ```text
//! P  ├── push 1 ──╳            ├── pop ──┤
//!    ├─ push 1, or nothing ─┤               persistent-atomic: before the process calls again
//! ```
//!
//! Complexity: O(n log n), plus that of the engine.

use super::{Call, parts_of};
use crate::history::{NEVER, OpId, Outcome};
use crate::model::Model;
use crate::problem::crashes::deadlines::{CrashTimes, Operations, deadlines};
use crate::sort;
use crate::spec::SequentialSpec;
use rustc_hash::FxHashMap;
use std::fmt;
use tribunal_base::sort::Sort;

/// A crash, on the clock of the calls. The calls that it ends before they return have an unknown outcome.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct CallCrash {
    /// The time of the crash.
    pub time: i64,
    /// The process that it ended; `None` = all.
    pub process: Option<u64>,
}

/// How many states are followed at a time to find out what happened.
const STATES: usize = 1 << 12;

/// An operation that may have done nothing if a crash cut it off.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Attempt<Op> {
    op: Op,
    /// Whether it may have done nothing.
    is_doubtful: bool,
}

impl<Op: fmt::Debug> fmt::Debug for Attempt<Op> {
    /// Formats like the operation itself.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.op.fmt(f)
    }
}

/// A data type some of whose operations may do nothing.
#[derive(Clone, Copy, Debug)]
pub struct Attempts<'a, S>(pub &'a S);

impl<S: SequentialSpec> SequentialSpec for Attempts<'_, S> {
    type State = S::State;
    type Op = Attempt<S::Op>;
    type Ret = S::Ret;

    fn initial(&self) -> Self::State {
        self.0.initial()
    }

    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>, next: &mut Vec<Self::State>) {
        let before = next.len();
        self.0.step(state, &op.op, ret, next);
        if op.is_doubtful && !next[before..].contains(state) {
            next.push(state.clone());
        }
    }

    fn partition(&self, op: &Self::Op) -> Option<u64> {
        self.0.partition(&op.op)
    }

    fn observes(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        self.0.observes(&op.op, ret)
    }

    fn is_trusted_read(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        self.0.is_trusted_read(&op.op, ret)
    }

    fn order_hint(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<i64> {
        self.0.order_hint(&op.op, ret)
    }

    fn explain(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<String> {
        self.0.explain(state, &op.op, ret)
    }

    fn state_bytes(&self, state: &Self::State) -> usize {
        self.0.state_bytes(state)
    }

    fn fault(&self) -> Option<String> {
        self.0.fault()
    }
}

impl<S: SequentialSpec> Attempts<'_, S> {
    /// Like [`happened`](Self::happened), with a state for each part.
    pub(crate) fn happened_by_parts(
        &self,
        calls: &[Call<Attempt<S::Op>, S::Ret>],
        view: &[OpId],
    ) -> Vec<OpId> {
        let parts = parts_of(self, calls);
        let by_part = sort::sorted(view.iter().copied(), |op| parts[op.index()]);

        let mut has_happened = vec![false; calls.len()];
        for view in by_part.chunk_by(|a, b| parts[a.index()] == parts[b.index()]) {
            self.happened(calls, view).iter().for_each(|op| has_happened[op.index()] = true);
        }
        view.iter().copied().filter(|op| has_happened[op.index()]).collect()
    }

    /// The calls of a view that had an effect, in one of its possible executions.
    #[must_use]
    pub fn happened(&self, calls: &[Call<Attempt<S::Op>, S::Ret>], view: &[OpId]) -> Vec<OpId> {
        let mut now = vec![self.initial()];
        // For each state after each call: the state that it came from, and whether the call had an effect.
        let mut ways: Vec<Vec<(usize, bool)>> = Vec::with_capacity(view.len());
        let mut after = Vec::new();
        for op in view {
            let call = &calls[op.index()];
            let ret = call.ret.as_ref().filter(|_| call.outcome == Outcome::Ok);
            let mut places: FxHashMap<S::State, usize> = FxHashMap::default();
            let mut came: Vec<(usize, bool)> = Vec::new();
            let mut reach = |state: S::State, from: usize, did: bool| {
                let next = came.len();
                if *places.entry(state).or_insert(next) == next {
                    came.push((from, did));
                }
            };
            for (from, state) in now.iter().enumerate() {
                if call.op.is_doubtful {
                    reach(state.clone(), from, false);
                }
                self.0.step(state, &call.op.op, ret, &mut after);
                after.drain(..).for_each(|state| reach(state, from, true));
            }
            if came.is_empty() || came.len() > STATES {
                return view.to_vec();
            }
            let mut states: Vec<(S::State, usize)> = places.into_iter().collect();
            states.sort_by_rank_of(|state| state.1);
            now = states.into_iter().map(|state| state.0).collect();
            ways.push(came);
        }
        let mut happened = Vec::with_capacity(view.len());
        let mut state = 0;
        for (&op, came) in view.iter().zip(&ways).rev() {
            let (from, did) = came[state];
            happened.extend(did.then_some(op));
            state = from;
        }
        happened.reverse();
        happened
    }
}

/// Like [`calls_after`]. A read needs no deadline, but gets one unless the caller `trusts_reads`.
pub(super) fn attempts<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    crashes: &[CallCrash],
    model: Model,
    trusts_reads: bool,
) -> Vec<Call<Attempt<S::Op>, S::Ret>> {
    let outline = |call: &Call<S::Op, S::Ret>| Outline {
        process: call.process,
        start: call.start,
        end: if call.outcome == Outcome::Ok { call.end } else { NEVER },
        outcome: call.outcome,
        part: spec.partition(&call.op),
        may_change: call.outcome != Outcome::Fail && !spec.observes(&call.op, call.ret.as_ref()),
    };
    let attempt = |call: &Call<S::Op, S::Ret>| {
        let &Call { process, outcome, start, end, .. } = call;
        Call {
            process,
            op: Attempt { op: call.op.clone(), is_doubtful: false },
            ret: call.ret.clone(),
            outcome,
            start,
            end,
        }
    };
    let mut after: Vec<_> = calls.iter().map(attempt).collect();

    let mut unused_process = calls.iter().map(|call| call.process).max().unwrap_or(0);
    for (op, deadline) in cut_off(calls.iter().map(outline).collect(), crashes, model) {
        let call = &mut after[op.index()];
        call.ret = None;

        let Some(deadline) = deadline.filter(|_| !trusts_reads || !spec.observes(&call.op.op, None)) else {
            call.outcome = Outcome::Info;
            call.end = call.start;
            continue;
        };
        call.op.is_doubtful = true;
        call.outcome = Outcome::Ok;
        call.end = deadline;

        // It may take effect while its process is in the next call.
        if model == Model::TransientAtomic {
            unused_process = unused_process.wrapping_add(1);
            call.process = unused_process;
        }
    }
    after
}

/// The calls that crashes ended, each with the last instant at which it can take effect.
fn cut_off(calls: Vec<Outline>, crashes: &[CallCrash], model: Model) -> Vec<(OpId, Option<i64>)> {
    let times = CrashTimes::new(crashes.iter().map(|crash| (crash.process, crash.time)));
    let ids = || (0..calls.len()).map(OpId::from_index);
    let ended = ids().zip(&calls).filter(|(_, call)| call.outcome != Outcome::Fail);
    let ended: Vec<(OpId, i64)> = ended
        .filter_map(|(op, call)| Some((op, times.that_ended(call.process, call.start, call.end)?)))
        .collect();

    let mut by_process: FxHashMap<u64, Vec<OpId>> = FxHashMap::default();
    for op in sort::sorted(ids(), |op| calls[op.index()].start) {
        by_process.entry(calls[op.index()].process).or_default().push(op);
    }
    deadlines(&Outlines { calls, by_process }, model, &ended)
}

/// What the rules of crashes need to know about a call.
struct Outline {
    process: u64,
    start: i64,
    end: i64,
    outcome: Outcome,
    part: Option<u64>,
    may_change: bool,
}

struct Outlines {
    calls: Vec<Outline>,
    by_process: FxHashMap<u64, Vec<OpId>>,
}

/// A call without a part works on all of them.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Filed {
    /// The calls on this part, or those without one.
    Under(Option<u64>),
    /// All calls.
    Anywhere,
}

impl Operations for Outlines {
    type Object = Filed;

    fn process(&self, op: OpId) -> u64 {
        self.calls[op.index()].process
    }

    fn program_order(&self, op: OpId) -> &[OpId] {
        &self.by_process[&self.process(op)]
    }

    fn start(&self, op: OpId) -> i64 {
        self.calls[op.index()].start
    }

    fn response(&self, op: OpId) -> Option<i64> {
        let call = &self.calls[op.index()];
        (call.outcome == Outcome::Ok).then_some(call.end)
    }

    fn may_change(&self, op: OpId) -> bool {
        self.calls[op.index()].may_change
    }

    fn objects(&self, op: OpId) -> Vec<Filed> {
        vec![Filed::Under(self.calls[op.index()].part), Filed::Anywhere]
    }

    fn meets(&self, op: OpId) -> Vec<Filed> {
        match self.calls[op.index()].part {
            None => vec![Filed::Anywhere],
            part => vec![Filed::Under(part), Filed::Under(None)],
        }
    }
}
