//! Numbered tasks that run side by side until one decides, with the results that one thread would find.

use super::share::map_with;
use crate::limits::{Meter, Rank};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The results of `count` tasks, up to the first one that `decides`. That one interrupts those after it, but not those before
/// it. Each thread has one `state` for all its tasks.
pub fn race<S, T: Send>(
    meter: &Meter,
    count: usize,
    state: impl Fn() -> S + Sync,
    task: impl Fn(&mut S, usize, &Meter) -> T + Sync,
    decides: impl Fn(&T) -> bool + Sync,
) -> Vec<T> {
    let winner = Arc::new(AtomicUsize::new(usize::MAX));
    let enter = || {
        let mut own = meter.with_work(u64::MAX);
        own.ranks.push(Rank { own: 0, winner: Arc::clone(&winner) });
        (state(), own)
    };

    let mut results = map_with(count, enter, |(state, own), number| {
        let rank = &mut own.ranks[meter.ranks.len()];
        rank.own = number;
        if rank.has_lost() {
            return None;
        }

        let result = task(state, number, own);
        if decides(&result) {
            winner.fetch_min(number, Ordering::Relaxed);
        }
        Some(result)
    });

    results.truncate(winner.load(Ordering::Relaxed).saturating_add(1));
    results.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_results_end_with_the_first_that_decides() {
        let meter = Meter::unlimited();
        let task = |(): &mut (), number, own: &Meter| own.charge(7).and(own.check()).map(|()| number);

        assert_eq!(race(&meter, 50, || (), task, |result| *result != Ok(0)), [Ok(0), Ok(1)]);
        assert!(meter.spent() >= 14, "tasks have one memory");

        meter.finish();
        assert!(race(&meter, 3, || (), task, |_| false).iter().all(Result::is_err));
    }
}
