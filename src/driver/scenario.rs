//! A scenario: operations, which thread does each, and when.

use std::fmt::{Debug, Write};
use std::ops::Range;
use tribunal_base::sort::Sort;

/// A fixed scenario for [`Driver::scenario`](super::Driver::scenario). A failure prints the code of its own.
///
/// Threads have numbers. With [roles](super::Role), they count the handles from 1. Without, any number will do.
///
/// # Examples
/// ```
/// use std::sync::Mutex;
/// use tribunal::spec::{Stack, StackOp};
/// use tribunal::testing::Scenario;
/// use tribunal::Driver;
///
/// let two_pops = Scenario::new()
///     .before(0, [StackOp::Push { value: 1 }])
///     .parallel(1, [StackOp::Pop])
///     .parallel(2, [StackOp::Pop]);
///
/// Driver::new(Stack::new()).seed(1).scenario(two_pops).run(Mutex::<Vec<u64>>::default, |stack, op| match op {
///     StackOp::Push { value } => { stack.lock().unwrap().push(value); None }
///     StackOp::Pop => stack.lock().unwrap().pop(),
/// });
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Scenario<Op> {
    /// Sorted by phase, and the parallel ones by thread.
    pub(super) steps: Vec<Step<Op>>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Step<Op> {
    pub(super) phase: Phase,
    pub(super) thread: u32,
    pub(super) op: Op,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Phase {
    Before,
    Parallel,
    After,
}

/// Consecutive steps of one thread in one phase.
#[derive(Clone)]
pub(super) struct Lane {
    pub(super) phase: Phase,
    pub(super) thread: u32,
    pub(super) steps: Range<usize>,
    /// It starts when this many lanes have finished. Lanes with the same number run at the same time.
    pub(super) after: usize,
}

impl<Op> Scenario<Op> {
    /// A scenario without operations.
    #[must_use]
    pub fn new() -> Self {
        Self { steps: Vec::new() }
    }

    /// Adds operations that a thread does alone, before the parallel part.
    #[must_use]
    pub fn before(self, thread: u32, operations: impl IntoIterator<Item = Op>) -> Self {
        self.with(Phase::Before, thread, operations)
    }

    /// Adds operations that a thread does in the parallel part.
    #[must_use]
    pub fn parallel(self, thread: u32, operations: impl IntoIterator<Item = Op>) -> Self {
        self.with(Phase::Parallel, thread, operations)
    }

    /// Adds operations that a thread does alone, once all of the parallel part has returned.
    #[must_use]
    pub fn after(self, thread: u32, operations: impl IntoIterator<Item = Op>) -> Self {
        self.with(Phase::After, thread, operations)
    }

    fn with(mut self, phase: Phase, thread: u32, operations: impl IntoIterator<Item = Op>) -> Self {
        self.steps.extend(operations.into_iter().map(|op| Step { phase, thread, op }));
        Self::of(self.steps)
    }

    pub(super) fn of(mut steps: Vec<Step<Op>>) -> Self {
        steps.sort_by_rank_of(Step::rank);
        Self { steps }
    }

    pub(super) fn lanes(&self) -> Vec<Lane> {
        let mut lanes: Vec<Lane> = Vec::new();
        for steps in self.steps.chunk_by(|a, b| (a.phase, a.thread) == (b.phase, b.thread)) {
            let Step { phase, thread, .. } = steps[0];
            let start = lanes.last().map_or(0, |last| last.steps.end);
            let after = match lanes.last() {
                Some(last) if last.phase == Phase::Parallel && phase == Phase::Parallel => last.after,
                _ => lanes.len(),
            };
            lanes.push(Lane { phase, thread, steps: start..start + steps.len(), after });
        }
        lanes
    }

    /// The threads that have a step, in ascending order.
    pub(super) fn threads(&self) -> Vec<u32> {
        let mut threads: Vec<u32> = self.steps.iter().map(|step| step.thread).collect();
        threads.sort_unstable();
        threads.dedup();
        threads
    }

    /// Whether two operations can overlap.
    pub(super) fn is_concurrent(&self) -> bool {
        self.lanes().iter().filter(|lane| lane.phase == Phase::Parallel).count() > 1
    }
}

impl<Op> Default for Scenario<Op> {
    fn default() -> Self {
        Self::new()
    }
}

impl<Op> Step<Op> {
    /// The key by which a scenario is sorted.
    pub(super) fn rank(&self) -> (u8, u32) {
        (self.phase as u8, if self.phase == Phase::Parallel { self.thread } else { 0 })
    }
}

/// One line for each lane.
pub(super) fn describe<Op: Debug>(scenario: &Scenario<Op>) -> String {
    let mut text = String::new();
    for lane in scenario.lanes() {
        let when = match lane.phase {
            Phase::Before => "first",
            Phase::Parallel => "in parallel",
            Phase::After => "last",
        };
        let operations: Vec<String> =
            scenario.steps[lane.steps].iter().map(|step| format!("{:?}", step.op)).collect();
        _ = writeln!(text, "    {when:11}  P{}: {}", lane.thread, operations.join(", "));
    }
    text
}
