//! A budget for a whole check, whichever procedures it runs.
//!
//! Procedures count their steps in different units. But each looks at its meter every few hundred steps, so
//! these looks are counted. A few procedures do far more or far less between two looks. They also report
//! their steps, and an allowance may count those instead.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

/// How often meters may still be checked. After that they report an interruption.
#[derive(Clone, Debug)]
pub struct Allowance {
    left: Arc<Left>,
    is_alone: bool,
}

#[derive(Debug)]
struct Left {
    looks: AtomicI64,
    steps: Option<AtomicI64>,
    /// The steps that each thread of a pool has reported, if they are counted.
    by_thread: Vec<AtomicI64>,
}

impl Allowance {
    /// An allowance of so many looks.
    #[must_use]
    pub fn new(looks: i64) -> Self {
        Self::of(looks, None, 0)
    }

    /// An allowance of so many looks, and so many [reported](super::Meter::report_steps) steps.
    #[must_use]
    pub fn with_steps(looks: i64, steps: i64) -> Self {
        Self::of(looks, Some(steps), 0)
    }

    /// An allowance without a bound that counts the steps of each of so many threads, to show how well they
    /// share the work.
    #[must_use]
    pub fn counting(threads: usize) -> Self {
        Self::of(i64::MAX, None, threads)
    }

    fn of(looks: i64, steps: Option<i64>, counted_threads: usize) -> Self {
        let left = Left {
            looks: AtomicI64::new(looks),
            steps: steps.map(AtomicI64::new),
            by_thread: (0..counted_threads).map(|_| AtomicI64::new(0)).collect(),
        };
        Self { left: Arc::new(left), is_alone: false }
    }

    /// What it has [counted](Self::counting).
    #[must_use]
    pub fn steps_by_thread(&self) -> Vec<i64> {
        self.left.by_thread.iter().map(|steps| steps.load(Relaxed)).collect()
    }

    /// The same allowance for work that stays on one thread. Other threads would spend some of it on work
    /// that turns out to be needless. So only this one ends at the same point on every machine.
    #[must_use]
    pub fn alone(self) -> Self {
        Self { is_alone: true, ..self }
    }

    pub(super) fn is_alone(&self) -> bool {
        self.is_alone
    }

    /// Whether it has stopped some work.
    #[must_use]
    pub fn is_exceeded(&self) -> bool {
        self.left.looks.load(Relaxed) < 0
    }

    /// How many looks are left.
    #[must_use]
    pub fn left(&self) -> i64 {
        self.left.looks.load(Relaxed).max(0)
    }

    /// Counts a look, and returns whether it was allowed.
    pub(super) fn take(&self) -> bool {
        self.left.looks.fetch_sub(1, Relaxed) > 0
    }

    /// Counts steps in place of the next look, if they are bounded. If there were too many, no further look
    /// is allowed.
    pub(super) fn take_steps(&self, steps: usize) {
        if !self.left.by_thread.is_empty()
            && let Some(own) = self.left.by_thread.get(rayon::current_thread_index().unwrap_or(0))
        {
            own.fetch_add(steps as i64, Relaxed);
        }

        let Some(left) = &self.left.steps else { return };
        if left.fetch_sub(steps as i64, Relaxed) < steps as i64 {
            self.left.looks.fetch_min(0, Relaxed);
        } else {
            // An allowance that has stopped some work stays exceeded.
            _ = self.left.looks.try_update(Relaxed, Relaxed, |looks| (looks >= 0).then_some(looks + 1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{Limits, Meter};
    use crate::threads;

    /// How many looks an allowance permits, if so many steps are reported before each.
    fn looks(allowance: &Allowance, steps: usize) -> usize {
        let meter = allowance.during(|| Meter::start(&Limits::default()));
        let look = |_: &usize| {
            meter.report_steps(steps);
            meter.check().is_ok()
        };
        (0..1_000).take_while(look).count()
    }

    #[test]
    fn reported_steps_count_in_place_of_looks_only_where_they_are_bounded() {
        assert_eq!(looks(&Allowance::new(5), 30), 5);
        for (steps, expected) in [(30, 3), (2, 50)] {
            let allowance = Allowance::with_steps(5, 100);
            assert_eq!(looks(&allowance, steps), expected);
            assert!(allowance.is_exceeded());
            assert_eq!(looks(&allowance, 0), 0, "it stays exceeded");
        }
    }

    #[test]
    fn work_that_is_alone_stays_on_its_thread() {
        let own = std::thread::current().id();
        let work =
            || threads::in_pool(Some(3), || threads::map_numbers(200, |_| std::thread::current().id()));
        assert_eq!(Allowance::new(1).alone().during(work), [own; 200]);
        assert!(!Allowance::new(1).during(work).contains(&own));
    }
}
