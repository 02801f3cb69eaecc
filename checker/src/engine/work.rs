//! The unit of all budgets, and the exchange rates of the procedures that count in another way.
//!
//! A unit of work is about one look at a state, as [`Meter::spend`](crate::limits::Meter::spend) counts it. Work is counted, so a
//! result depends neither on the clock nor on the number of threads. [`u64::MAX`] is no bound, in work and in steps.

/// The work of one step of a complete search. Searches count steps, and a saved search has its steps in its name.
pub(crate) const STEP: u64 = 8;

/// What the solver counts in the time of a step: words of closures, and propagated literals.
pub(crate) const SOLVER_STEP: u64 = 64;

/// The waits that the schedule looks at in the time of a step.
pub(crate) const SCHEDULE_STEP: u64 = 16;

/// The counters of vector clocks that are derived in the time of a step.
pub(crate) const CLOCK_STEP: u64 = 64;

/// The processes that the search by process looks at in the time of a step.
pub(crate) const PROCESS_STEP: u64 = 32;

/// The words that it stores in the time and the memory of a step.
pub(crate) const FRONTIER_STEP: u64 = 64;

/// What the incomplete searches count in the time of a step.
pub(crate) const HEURISTIC_STEP: u64 = 256;

/// What the solver counts for a step of a shrinker. It has shrunk its violation already, so more effort gains little.
pub(crate) const SHRINKING_STEP: u64 = SOLVER_STEP / 16;

/// The steps of a search that this work pays for.
pub(crate) const fn steps(work: u64) -> u64 {
    if work == u64::MAX { work } else { work / STEP }
}

/// An amount of work that grows with the number of operations.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Budget {
    pub fixed: u64,
    pub each: u64,
}

impl Budget {
    pub(crate) fn work(self, operations: usize) -> u64 {
        self.fixed.saturating_add(self.each * operations as u64)
    }

    pub(crate) fn steps(self, operations: usize) -> u64 {
        steps(self.work(operations))
    }
}
