//! A scenario: operations, and which thread does each.

use std::fmt::{Debug, Write};

/// The operations before and after the threads.
const BEFORE: usize = 2;
const AFTER: usize = 3;

/// Who does an operation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Lane {
    Before,
    Thread(u32),
    After,
}

impl Lane {
    /// The lanes of a new scenario's operations. The threads take turns, as they roughly will when they run.
    pub(super) fn all(threads: usize, operations: usize) -> Vec<Self> {
        let concurrent = (0..operations).flat_map(|_| (1..).take(threads).map(Self::Thread));
        [Self::Before; BEFORE].into_iter().chain(concurrent).chain([Self::After; AFTER]).collect()
    }

    /// The process in a history. Threads count from 1.
    pub(super) fn number(self) -> u32 {
        if let Self::Thread(number) = self { number } else { 0 }
    }
}

/// An operation that may have simpler forms, as in proptest's `ValueTree`.
pub(super) trait Drawn<Op> {
    fn current(&self) -> Op;

    /// Returns whether the operation has become simpler.
    fn simplify(&mut self) -> bool {
        false
    }

    /// Undoes a part of the last simplification. Returns whether that was possible.
    fn complicate(&mut self) -> bool {
        false
    }
}

/// An operation without simpler forms.
pub(super) fn fixed<Op: Clone + 'static>(op: Op) -> Box<dyn Drawn<Op>> {
    struct Fixed<Op>(Op);

    impl<Op: Clone> Drawn<Op> for Fixed<Op> {
        fn current(&self) -> Op {
            self.0.clone()
        }
    }
    Box::new(Fixed(op))
}

/// The operations of a scenario, sorted by their lanes.
pub(super) type Steps<Op> = Vec<(Lane, Op)>;

/// A scenario that can be shrunk.
pub(super) struct Scenario<Op>(pub(super) Vec<Entry<Op>>);

pub(super) struct Entry<Op> {
    pub(super) lane: Lane,
    pub(super) op: Op,
    pub(super) drawn: Box<dyn Drawn<Op>>,
}

impl<Op: Clone> Scenario<Op> {
    pub(super) fn new(lanes: &[Lane], operations: Vec<Box<dyn Drawn<Op>>>) -> Self {
        Self(
            lanes
                .iter()
                .zip(operations)
                .map(|(&lane, drawn)| Entry { lane, op: drawn.current(), drawn })
                .collect(),
        )
    }

    pub(super) fn steps(&self) -> Steps<Op> {
        let mut steps: Steps<Op> = self.0.iter().map(|entry| (entry.lane, entry.op.clone())).collect();
        steps.sort_by_key(|step| step.0);
        steps
    }
}

/// The steps of each lane.
pub(super) fn lanes<Op>(steps: &[(Lane, Op)]) -> impl Iterator<Item = (Lane, &[(Lane, Op)])> {
    steps.chunk_by(|a, b| a.0 == b.0).map(|steps| (steps[0].0, steps))
}

/// One line for each lane.
pub(super) fn describe<Op: Debug>(steps: &[(Lane, Op)]) -> String {
    let mut text = String::new();
    for (lane, steps) in lanes(steps) {
        let when = match lane {
            Lane::Before => "first",
            Lane::Thread(_) => "in parallel",
            Lane::After => "last",
        };
        let operations: Vec<String> = steps.iter().map(|step| format!("{:?}", step.1)).collect();
        _ = writeln!(text, "    {when:11}  P{}: {}", lane.number(), operations.join(", "));
    }
    text
}
