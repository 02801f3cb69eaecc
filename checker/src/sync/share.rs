//! Work shared by the threads of rayon's current pool.
//!
//! Callers pass their own closures, and rayon's machinery would be compiled for each of them. That once made up a tenth of this
//! crate's code. So it is compiled only for [`spread`], which calls through a pointer for each stretch of items.

use crate::limits::Here;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

/// Does the work on stretches that make up the range, halving them as long as `splits` allows. As in rayon, a half that another
/// thread took is split again, so that idle threads find work.
fn spread(range: Range<usize>, splits: usize, work: &(dyn Fn(Range<usize>) + Sync)) {
    if range.len() < 2 || splits == 0 {
        return work(range);
    }
    let middle = range.start + range.len() / 2;
    let half = |range: Range<usize>, stolen: bool| {
        let splits = if stolen { rayon::current_num_threads().max(splits / 2) } else { splits / 2 };
        spread(range, splits, work);
    };
    rayon::join_context(
        |context| half(range.start..middle, context.migrated()),
        |context| half(middle..range.end, context.migrated()),
    );
}

/// The result of `work` for each number below `count`, in order. Its first argument is created anew for each stretch of numbers
/// that one thread takes.
///
/// # Errors
/// The error of the smallest number that failed. Work that has not begun by then is skipped.
pub(crate) fn try_map_with<S, R: Send, E: Send>(
    count: usize,
    state: impl Fn() -> S + Sync,
    work: impl Fn(&mut S, usize) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    let made: Vec<Mutex<Option<Result<R, E>>>> = (0..count).map(|_| Mutex::new(None)).collect();
    let failed = AtomicUsize::new(usize::MAX);
    let here = Here::new();
    spread(0..count, rayon::current_num_threads(), &|range| {
        let _entered = here.enter();
        let mut state = state();
        for index in range {
            if failed.load(Ordering::Relaxed) < index {
                return;
            }
            let result = work(&mut state, index);
            if result.is_err() {
                failed.fetch_min(index, Ordering::Relaxed);
            }
            *made[index].lock().unwrap_or_else(PoisonError::into_inner) = Some(result);
        }
    });
    // Nothing before the first failure was skipped, and `collect` ends there.
    made.into_iter().filter_map(|slot| slot.into_inner().unwrap_or_else(PoisonError::into_inner)).collect()
}

/// [`try_map_with`] without a state.
///
/// # Errors
/// As for `try_map_with`.
pub(crate) fn try_map<R: Send, E: Send>(
    count: usize,
    work: impl Fn(usize) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    try_map_with(count, || (), |(), index| work(index))
}

/// [`try_map`] where nothing fails.
pub(crate) fn map_numbers<R: Send>(count: usize, work: impl Fn(usize) -> R + Sync) -> Vec<R> {
    let Ok(made) = try_map(count, |index| Ok::<R, std::convert::Infallible>(work(index)));
    made
}

/// The result of `work` for the smallest number below `count` for which it returns one.
pub(crate) fn find_first<R: Send>(count: usize, work: impl Fn(usize) -> Option<R> + Sync) -> Option<R> {
    try_map(count, |index| work(index).map_or(Ok(()), Err)).err()
}

/// Does the work on each item, which comes with its index; each may go to another thread.
pub(super) fn each<T: Send>(items: &mut [T], work: impl Fn(usize, &mut T) + Send + Sync) {
    let count = items.len();
    let items: Vec<Mutex<&mut T>> = items.iter_mut().map(Mutex::new).collect();
    let here = Here::new();
    spread(0..count, count, &|range| {
        let _entered = here.enter();
        for index in range {
            work(index, &mut items[index].lock().unwrap_or_else(PoisonError::into_inner));
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{self, Limits};

    #[test]
    fn results_keep_their_order_and_the_least_failure_counts() {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(4).build().unwrap();
        pool.install(|| {
            for count in [0, 1, 2, 3, 100, 1_001] {
                assert_eq!(
                    map_numbers(count, |index| index * 2),
                    (0..count).map(|i| i * 2).collect::<Vec<_>>()
                );
                let mut items = vec![0; count];
                each(&mut items, |index, item| *item += index + 1);
                assert_eq!(items, (1..=count).collect::<Vec<_>>());
            }
            let odd = |index| if index % 7 == 6 { Err(index) } else { Ok(index) };
            assert_eq!(try_map(1_000, odd), Err(6));
            assert_eq!(try_map(6, odd), Ok((0..6).collect()));
            assert_eq!(find_first(1_000, |index| (index > 300).then_some(index)), Some(301));
            assert_eq!(find_first(300, |index| (index > 300).then_some(index)), None);
        });
    }

    #[test]
    fn whoever_helps_has_the_same_limits() {
        let forever = || {
            loop {
                limits::ask();
            }
        };
        let limits = Limits { timeout: Some(std::time::Duration::ZERO), ..Limits::default() };
        assert!(limits::within(&limits, || map_numbers(9, |_| forever())).is_err());
        assert!(limits::within(&limits, || crate::sync::join(|| (), forever)).is_err());
    }

    #[test]
    fn a_state_is_of_one_thread() {
        let made = AtomicUsize::new(0);
        let state = || made.fetch_add(1, Ordering::Relaxed);
        let states = try_map_with(64, state, |own, _| Ok::<_, ()>(*own)).unwrap();
        assert_eq!(states.iter().max().unwrap() + 1, made.load(Ordering::Relaxed), "none is idle");
    }
}
