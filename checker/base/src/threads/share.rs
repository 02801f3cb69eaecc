//! Work shared by the threads of rayon's current pool.
//!
//! Callers pass their own closures, and rayon's machinery would be compiled for each of them. That once made up a tenth of this
//! crate's code. So it is compiled only for [`spread`], which calls through a pointer.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

/// A thread takes about this share of its numbers at a time, so that all threads end together.
const TURNS: usize = 64;

/// Calls `work` on each thread that has time. Its argument yields the numbers below `count` that this thread takes. They are given
/// out in ascending order, so little work is done beyond a number that fails.
fn spread(count: usize, work: &(dyn Fn(&mut dyn Iterator<Item = usize>) + Sync)) {
    fn fork(threads: usize, work: &(dyn Fn() + Sync)) {
        match threads {
            0 | 1 => work(),
            _ => _ = super::join(|| fork(threads / 2, work), || fork(threads - threads / 2, work)),
        }
    }
    let (threads, next) = (super::count(), AtomicUsize::new(0));
    let length = count.div_ceil(threads * TURNS);
    let take = || Some(next.fetch_add(length, Ordering::Relaxed)).filter(|&first| first < count);
    fork(threads.min(count), &|| {
        work(&mut std::iter::from_fn(take).flat_map(|first| first..count.min(first + length)));
    });
}

/// The result of `work` for each number below `count`, in order. Its first argument is created once for each thread that
/// takes part.
///
/// # Errors
/// The error of the smallest number that failed. Work that has not begun by then is skipped.
pub fn try_map_with<S, R: Send, E: Send>(
    count: usize,
    state: impl Fn() -> S + Sync,
    work: impl Fn(&mut S, usize) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    let made: Vec<Mutex<Option<Result<R, E>>>> = (0..count).map(|_| Mutex::new(None)).collect();
    let failed = AtomicUsize::new(usize::MAX);
    spread(count, &|numbers| {
        let mut own = None;
        for index in numbers {
            if failed.load(Ordering::Relaxed) < index {
                return;
            }
            let result = work(own.get_or_insert_with(&state), index);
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
pub fn try_map<R: Send, E: Send>(
    count: usize,
    work: impl Fn(usize) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    try_map_with(count, || (), |(), index| work(index))
}

/// [`try_map_with`] where nothing fails.
pub fn map_with<S, R: Send>(
    count: usize,
    state: impl Fn() -> S + Sync,
    work: impl Fn(&mut S, usize) -> R + Sync,
) -> Vec<R> {
    let Ok(made) =
        try_map_with(count, state, |own, index| Ok::<R, std::convert::Infallible>(work(own, index)));
    made
}

/// [`try_map`] where nothing fails.
pub fn map_numbers<R: Send>(count: usize, work: impl Fn(usize) -> R + Sync) -> Vec<R> {
    let Ok(made) = try_map(count, |index| Ok::<R, std::convert::Infallible>(work(index)));
    made
}

/// The result of `work` for the smallest number below `count` for which it returns one.
pub fn find_first<R: Send>(count: usize, work: impl Fn(usize) -> Option<R> + Sync) -> Option<R> {
    try_map(count, |index| work(index).map_or(Ok(()), Err)).err()
}

/// The items that `pick` returns for the numbers below `count`, in order. This is for cheap tests on all operations of a history.
pub fn filter_map<T: Copy + Send>(count: usize, pick: impl Fn(usize) -> Option<T> + Sync) -> Vec<T> {
    const BLOCK: usize = 1 << 15;
    let block = |number: usize| (number * BLOCK..count.min((number + 1) * BLOCK)).filter_map(&pick).collect();
    if count <= BLOCK { block(0) } else { map_numbers::<Vec<T>>(count.div_ceil(BLOCK), block).concat() }
}

/// The items for which `keep` holds, in order.
pub fn filter<T: Copy + Send + Sync>(items: &[T], keep: impl Fn(T) -> bool + Sync) -> Vec<T> {
    filter_map(items.len(), |at| Some(items[at]).filter(|&item| keep(item)))
}

/// Does the work on each item, which comes with its index; each may go to another thread.
pub fn each<T: Send>(items: &mut [T], work: impl Fn(usize, &mut T) + Send + Sync) {
    let count = items.len();
    let items: Vec<Mutex<&mut T>> = items.iter_mut().map(Mutex::new).collect();
    spread(count, &|numbers| {
        for index in numbers {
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
            for count in [0, 5, 1 << 15, 100_001] {
                let all: Vec<u32> = (0..count).collect();
                assert_eq!(filter(&all, |item| item % 3 == 0), (0..count).step_by(3).collect::<Vec<_>>());
            }
            let odd = |index| if index % 7 == 6 { Err(index) } else { Ok(index) };
            assert_eq!(try_map(1_000, odd), Err(6));
            assert_eq!(try_map(6, odd), Ok((0..6).collect()));
            assert_eq!(find_first(1_000, |index| (index > 300).then_some(index)), Some(301));
            assert_eq!(find_first(300, |index| (index > 300).then_some(index)), None);
        });
    }

    #[test]
    fn a_thread_that_is_held_up_leaves_the_other_numbers_to_the_rest() {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(2).build().unwrap();
        let done = AtomicUsize::new(0);
        // Number 0 ends only after all others.
        let work = |number| {
            while number == 0 && done.load(Ordering::Relaxed) < TURNS - 1 {
                std::thread::yield_now();
            }
            done.fetch_add(1, Ordering::Relaxed)
        };
        assert_eq!(pool.install(|| map_numbers(TURNS, work))[0], TURNS - 1);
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
        assert!(limits::within(&limits, || crate::threads::join(|| (), forever)).is_err());
    }

    #[test]
    fn a_state_is_of_one_thread() {
        let made = AtomicUsize::new(0);
        let state = || made.fetch_add(1, Ordering::Relaxed);
        let states = try_map_with(64, state, |own, _| Ok::<_, ()>(*own)).unwrap();
        assert_eq!(states.iter().max().unwrap() + 1, made.load(Ordering::Relaxed), "none is idle");
    }
}
