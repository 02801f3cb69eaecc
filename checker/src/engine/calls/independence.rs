//! Tests whether the parts of a user's spec are independent when they share one state.
//!
//! # Problem
//! A partition that separates dependent calls gives wrong verdicts. But a spec whose state holds only one
//! part looks the same, and its verdicts are right. So the verdict on the parts stands, and a dependence is a
//! warning.
//!
//! # Algorithm
//! The calls run in some order, both on one shared state and on a state for each part. A result that only one
//! of the two accepts proves a dependence, whatever the order was. A pass brings its order. After a
//! violation, a tiny history is searched for one, and any other runs in the order of its responses. The test
//! may miss a dependence, but never reports a false one.
//!
//! # Complexity
//! A few steps for each call. A step copies its state, so the number of parts in a shared state is bounded.

use super::replay::{Replayed, replay};
use super::steps::{Effort, by_steps};
use crate::evidence::{Refutation, Witness};
use crate::history::{OpId, Outcome};
use crate::limits::{Limits, Meter};
use crate::model::Model;
use crate::problem::calls::{Call, CallRecording};
use crate::sort::sorted;
use crate::spec::SequentialSpec;
use crate::verdict::Decision;
use rustc_hash::{FxHashMap, FxHashSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};

/// About how many parts of states a test may copy.
const COPIES: usize = 1 << 22;

/// At least this many parts share a state, however long the history is.
const SMALLEST_GROUP: usize = 16;

/// A history of at most this many calls is searched without its partition, for at most this many steps.
const TINY: usize = 32;
const TINY_BUDGET: u64 = 1_024;

/// The warning about a partition that the step contradicts, if the verdict may rest on it.
pub fn doubt_partition(
    recording: &CallRecording<'_>,
    model: Model,
    verdict: &Decision,
    limits: &Limits,
) -> Option<String> {
    let model = recording.step_bounds(model)?.model;
    let parts = recording.parts();
    if parts.iter().all(|&part| part == parts[0]) {
        return None;
    }

    let probe = Probe { recording, parts, meter: Meter::start(limits) };
    let call = match verdict {
        Decision::Consistent(Witness::View(order)) => probe.in_pass(order),
        Decision::Violated(refutation) => probe.in_violation(refutation, model, limits),
        _ => None,
    }?;
    Some(format!(
        "`partition` (`Plain::partition_by`) made each part a separate object, but in one shared state the \
         result of call {call} ({}) depends on other parts; that is expected if the spec's state holds one \
         part, and otherwise the partition is wrong",
        recording.describe(call)
    ))
}

/// Each method returns a call whose result depends on another part.
struct Probe<'r, 'a> {
    recording: &'r CallRecording<'a>,
    parts: Vec<u64>,
    meter: Meter,
}

impl Probe<'_, '_> {
    fn in_pass(&self, order: &[OpId]) -> Option<usize> {
        let Replayed::Refused(call) = self.replay(order, &self.groups()) else { return None };

        // The order of a history with levels need not be legal at all.
        let length = order.iter().position(|op| op.index() == call)? + 1;
        (self.replay(&order[..length], &self.parts) == Replayed::Legal).then_some(call)
    }

    fn in_violation(&self, refutation: &Refutation, model: Model, limits: &Limits) -> Option<usize> {
        match self.search_tiny(model, limits) {
            Some(Decision::Violated(_)) => None,
            Some(Decision::Consistent(Witness::View(order))) => match self.replay(&order, &self.parts) {
                Replayed::Refused(call) => Some(call),
                _ => None,
            },
            _ => self.in_order_of_responses(refutation),
        }
    }

    fn search_tiny(&self, model: Model, limits: &Limits) -> Option<Decision> {
        if self.parts.len() > TINY {
            return None;
        }
        let spec = Undeclared::new(&self.recording.spec);
        let calls = self.recording.searched_by_time(model);
        Some(by_steps(&spec, calls, model, limits, Effort::WithoutReads(TINY_BUDGET)).ok()?.verdict)
    }

    /// Compares only the parts of the counterexample. Its wrong call is tried at each response that it
    /// overlaps.
    fn in_order_of_responses(&self, refutation: &Refutation) -> Option<usize> {
        let Self { recording: CallRecording { spec, calls, .. }, parts, meter } = self;
        let spec = Undeclared::new(spec);
        let stuck = match refutation {
            Refutation::Core { stuck, .. } => stuck.map(OpId::index),
            _ => None,
        };

        let mut shared = spec.initial();
        let named = refutation.named().into_iter().filter_map(|op| parts.get(op.index()));
        let mut apart = FxHashMap::from_iter(named.map(|&part| (part, shared.clone())));
        let mut seen = FxHashSet::default();
        let mut copies = COPIES.max(calls.len().saturating_mul(SMALLEST_GROUP));

        let happened = (0..calls.len()).filter(|&call| calls[call].outcome != Outcome::Fail);
        for call in sorted(happened, |call| calls[call].end.max(calls[call].start)) {
            seen.insert(parts[call]);
            copies = copies.checked_sub(seen.len())?;
            meter.check().ok()?;

            let overlaps = |&other: &usize| {
                calls[other].start <= calls[call].end && calls[call].start <= calls[other].end
            };
            if let Some(stuck) = stuck.filter(overlaps)
                && let Some(own) = apart.get(&parts[stuck])
                && spec.force(own, &calls[stuck])?.is_legal != spec.force(&shared, &calls[stuck])?.is_legal
            {
                return Some(stuck);
            }

            let mut together = spec.force(&shared, &calls[call])?;
            if let Some(own) = apart.get_mut(&parts[call]) {
                let mut alone = spec.force(own, &calls[call])?;
                if alone.is_legal != together.is_legal {
                    return Some(call);
                }
                // Of several states, the two runs might choose different ones.
                *own = alone.states.pop().filter(|_| alone.states.is_empty())?;
            }
            shared = together.states.pop()?;
        }
        None
    }

    /// The group of each call's part. Independent parts are legal in any company, so no group can cause a
    /// false alarm.
    fn groups(&self) -> Vec<u64> {
        let mut numbers = FxHashMap::default();
        for &part in &self.parts {
            let next = numbers.len() as u64;
            numbers.entry(part).or_insert(next);
        }

        let size = (COPIES / self.parts.len()).max(SMALLEST_GROUP);
        let count = numbers.len().div_ceil(size) as u64;
        self.parts.iter().map(|part| numbers[part] % count).collect()
    }

    fn replay(&self, order: &[OpId], parts: &[u64]) -> Replayed {
        let CallRecording { spec, calls, .. } = self.recording;
        replay(&Undeclared::new(spec), calls, order, parts, &self.meter, &mut |_, _| {})
    }
}

/// Only the step of a spec. A shared state may break its assertions, so a panic counts as a refusal.
struct Undeclared<'a, S> {
    spec: &'a S,
    /// Each panic prints a message, so after the first one all calls are refused without being tried.
    has_panicked: AtomicBool,
}

/// The states after a call that takes effect whether or not its result is legal. There is at least one.
struct Forced<State> {
    is_legal: bool,
    states: Vec<State>,
}

impl<'a, S: SequentialSpec> Undeclared<'a, S> {
    fn new(spec: &'a S) -> Self {
        Self { spec, has_panicked: AtomicBool::new(false) }
    }

    /// `None` if the step has panicked.
    fn force(&self, state: &S::State, call: &Call<S::Op, S::Ret>) -> Option<Forced<S::State>> {
        let mut states = Vec::new();
        self.step(state, &call.op, call.ret.as_ref(), &mut states);
        let is_legal = !states.is_empty();

        if !is_legal && !self.spec.observes(&call.op, call.ret.as_ref()) {
            self.step(state, &call.op, None, &mut states);
        }
        if states.is_empty() {
            states.push(state.clone());
        }
        (!self.has_panicked.load(Ordering::Relaxed)).then_some(Forced { is_legal, states })
    }
}

impl<S: SequentialSpec> SequentialSpec for Undeclared<'_, S> {
    type State = S::State;
    type Op = S::Op;
    type Ret = S::Ret;

    fn initial(&self) -> S::State {
        self.spec.initial()
    }

    fn step(&self, state: &S::State, op: &S::Op, ret: Option<&S::Ret>, next: &mut Vec<S::State>) {
        let step = AssertUnwindSafe(|| self.spec.step(state, op, ret, next));
        if !self.has_panicked.load(Ordering::Relaxed) && catch_unwind(step).is_err() {
            self.has_panicked.store(true, Ordering::Relaxed);
        }
    }
}
