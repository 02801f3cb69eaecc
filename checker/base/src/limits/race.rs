//! Numbered tasks that run side by side until one decides, with the results that one thread would find.

use super::Meter;
use crate::threads;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The place of a task in a race.
#[derive(Clone, Debug)]
pub(super) struct Rank {
    own: usize,
    /// The lowest number that has decided so far.
    winner: Arc<AtomicUsize>,
}

impl Rank {
    pub(super) fn has_lost(&self) -> bool {
        self.winner.load(Ordering::Relaxed) < self.own
    }
}

impl Meter {
    /// The results of `count` tasks, up to the first one that `decides`. That one interrupts those after it, but not those before
    /// it. Each thread has one `state` for all its tasks.
    #[doc(hidden)]
    pub fn race<S, T: Send>(
        &self,
        count: usize,
        state: impl Fn() -> S + Sync,
        task: impl Fn(&mut S, usize, &Self) -> T + Sync,
        decides: impl Fn(&T) -> bool + Sync,
    ) -> Vec<T> {
        let winner = Arc::new(AtomicUsize::new(usize::MAX));
        let enter = || {
            let mut meter = self.with_work(u64::MAX);
            meter.ranks.push(Rank { own: 0, winner: Arc::clone(&winner) });
            (state(), meter)
        };

        let mut results = threads::map_with(count, enter, |(state, meter), number| {
            let rank = &mut meter.ranks[self.ranks.len()];
            rank.own = number;
            if rank.has_lost() {
                return None;
            }

            let result = task(state, number, meter);
            if decides(&result) {
                winner.fetch_min(number, Ordering::Relaxed);
            }
            Some(result)
        });

        results.truncate(winner.load(Ordering::Relaxed).saturating_add(1));
        results.into_iter().flatten().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_results_end_with_the_first_that_decides() {
        let meter = Meter::unlimited();
        let task = |(): &mut (), number, own: &Meter| own.charge(7).and(own.check()).map(|()| number);

        assert_eq!(meter.race(50, || (), task, |result| *result != Ok(0)), [Ok(0), Ok(1)]);
        assert!(meter.spent() >= 14, "tasks have one memory");

        meter.finish();
        assert!(meter.race(3, || (), task, |_| false).iter().all(Result::is_err));
    }
}
