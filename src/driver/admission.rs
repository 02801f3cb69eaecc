//! Which scenarios shrinking may try: those that a correct object passes.
//!
//! A scenario that misuses an object fails too, and is often smaller than the one that shows the bug. So every candidate comes here
//! before it runs, whichever move has made it. The spec says in which states a call may be made. A workload that draws operations
//! for their threads may also follow a protocol that no spec states, such as locking and unlocking in turn. A candidate then has
//! only successions of calls that the workload was seen to generate. One that the samples miss only leaves a scenario larger.

use super::erased::Boxed;
use super::generating::Freedom;
use super::orders::{Finishes, can_finish, can_finish_legally};
use super::scenario::{Phase, Scenario};
use std::collections::HashSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tribunal_checker::spec::SequentialSpec;

/// The number of generated scenarios from which a protocol is learned.
const SAMPLES: u64 = 256;

pub(super) struct Admission<'a, S: SequentialSpec> {
    spec: &'a S,
    freedom: Freedom,
    has_roles: bool,
    /// The generated scenario that failed.
    original: Scenario<S::Op>,
    protocol: HashSet<Succession>,
}

/// Two consecutive calls of a thread, by their variants. `None` is the start or the end.
#[derive(PartialEq, Eq, Hash)]
struct Succession {
    thread: u32,
    /// Only thread 0 has one, because what it may leave behind differs before and after the others.
    phase: Option<Phase>,
    calls: [Option<u64>; 2],
}

impl<'a, S: SequentialSpec<Op = Boxed>> Admission<'a, S> {
    /// `sample` generates a scenario like the original from a seed.
    pub(super) fn new(
        spec: &'a S,
        freedom: Freedom,
        has_roles: bool,
        original: &Scenario<S::Op>,
        sample: impl Fn(u64) -> Scenario<S::Op>,
    ) -> Self {
        let mut admission =
            Self { spec, freedom, has_roles, original: original.clone(), protocol: HashSet::new() };
        if admission.has_protocol() {
            let generated = (0..SAMPLES).map(sample).chain([original.clone()]);
            admission.protocol = generated.flat_map(|scenario| admission.successions(&scenario)).collect();
        }
        admission
    }

    pub(super) fn has_protocol(&self) -> bool {
        self.freedom == Freedom::OwnThread
    }

    /// With roles, an operation may depend on its handle.
    pub(super) fn may_change_threads(&self) -> bool {
        !self.has_roles && !self.has_protocol()
    }

    /// `None` if a correct object may fail the scenario, and `Unknown` if it has too many orders to tell.
    pub(super) fn admit(&self, scenario: &Scenario<S::Op>) -> Option<Finishes> {
        if self.has_protocol() && !self.follows_protocol(scenario) {
            return None;
        }

        let finishes = match self.freedom {
            Freedom::Unconstrained => can_finish(self.spec, scenario),
            // A spec may state a precondition as an assertion.
            _ => catch_unwind(AssertUnwindSafe(|| can_finish_legally(self.spec, scenario))).ok()?,
        };
        (!matches!(finishes, Finishes::NotAt(_))).then_some(finishes)
    }

    fn follows_protocol(&self, scenario: &Scenario<S::Op>) -> bool {
        let is_subsequence = |thread| {
            let mut original = calls_of(&self.original, thread);
            calls_of(scenario, thread).all(|op| original.any(|other| other == op))
        };
        scenario.threads().into_iter().all(is_subsequence)
            && self.successions(scenario).iter().all(|succession| self.protocol.contains(succession))
    }

    fn successions(&self, scenario: &Scenario<S::Op>) -> Vec<Succession> {
        if self.has_roles { successions_in_threads(scenario) } else { successions_in_lanes(scenario) }
    }
}

/// A role's handle keeps its state through all phases, and is dropped with its object. So a thread may stop after any call.
fn successions_in_threads(scenario: &Scenario<Boxed>) -> Vec<Succession> {
    let mut found = Vec::new();
    for thread in scenario.threads() {
        let mut last = None;
        for call in calls_of(scenario, thread).map(|op| Some(op.variant())) {
            found.push(Succession { thread, phase: None, calls: [last, call] });
            last = call;
        }
    }
    found
}

/// Without a handle, a thread keeps its state in thread-local variables, and it does each lane on many objects in a row. So it also
/// matters how a lane ends.
fn successions_in_lanes(scenario: &Scenario<Boxed>) -> Vec<Succession> {
    let mut found = Vec::new();
    for lane in scenario.lanes() {
        let phase = (lane.thread == 0).then_some(lane.phase);
        let mut last = None;
        for call in scenario.steps[lane.steps].iter().map(|step| Some(step.op.variant())).chain([None]) {
            found.push(Succession { thread: lane.thread, phase, calls: [last, call] });
            last = call;
        }
    }
    found
}

fn calls_of<Op>(scenario: &Scenario<Op>, thread: u32) -> impl Iterator<Item = &Op> {
    scenario.steps.iter().filter(move |step| step.thread == thread).map(|step| &step.op)
}
