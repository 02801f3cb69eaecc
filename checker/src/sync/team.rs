//! Threads that run a few phases one after the other, and stay awake in between.
//!
//! The threads of a pool sleep as soon as they find nothing to do, and are woken for the next task. Linux may then wake two of
//! them on one processor, where they take turns for tens of milliseconds while another processor is idle. On virtual machines
//! this happens often. New threads start on an idle processor, and stay there if they do not sleep. So a team is made of new
//! threads. Use it for work that is short, but longer than starting the threads.

use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, TryLockError};
use std::thread;

/// Held by the only team of the process, because two teams would get in each other's way.
static ONLY: Mutex<()> = Mutex::new(());

/// How many times a member checks whether the others are done before it yields to other threads.
const LOOKS: u32 = 200;

/// As many members as rayon's current pool has threads, or one where another team is at work.
pub(crate) struct Team {
    size: usize,
    _only: Option<MutexGuard<'static, ()>>,
}

/// Counts a task as done even if it panicked, because otherwise the others would wait for ever.
struct Done<'a>(&'a AtomicUsize);

impl Drop for Done<'_> {
    fn drop(&mut self) {
        self.0.fetch_add(1, Ordering::Release);
    }
}

impl Team {
    /// A team of one thread if the work is `small`.
    pub(crate) fn new(small: bool) -> Self {
        let threads = if small || super::is_explored() { 1 } else { super::threads() };
        // Small work leaves the place to others.
        let only = (threads > 1).then(|| ONLY.try_lock()).and_then(|only| match only {
            Ok(only) => Some(only),
            Err(TryLockError::Poisoned(only)) => Some(only.into_inner()),
            Err(TryLockError::WouldBlock) => None,
        });
        Self { size: if only.is_some() { threads } else { 1 }, _only: only }
    }

    /// A member's share of the numbers below `count`.
    pub(crate) fn share(&self, member: usize, count: usize) -> Range<usize> {
        let width = count.div_ceil(self.size);
        count.min(member * width)..count.min((member + 1) * width)
    }

    /// A place for what each member finds.
    pub(crate) fn places<T>(&self) -> Vec<OnceLock<T>> {
        (0..self.size).map(|_| OnceLock::new()).collect()
    }

    /// Runs the tasks of each phase, one for each member, after those of the previous phase are done. If a task panics, its
    /// results are missing in the later phases.
    pub(crate) fn run(&self, phases: &[&(dyn Fn(usize) + Sync)]) {
        let (begun, done) = (AtomicUsize::new(0), AtomicUsize::new(0));
        let work = || {
            loop {
                let task = begun.fetch_add(1, Ordering::Relaxed);
                let Some(phase) = phases.get(task / self.size) else { return };
                // All tasks of the previous phase have begun. A member that has one is running it, or waits for an earlier phase.
                let before = task - task % self.size;
                for look in 0_u32.. {
                    if done.load(Ordering::Acquire) >= before {
                        break;
                    }
                    if look < LOOKS { std::hint::spin_loop() } else { thread::yield_now() }
                }
                let _done = Done(&done);
                phase(task % self.size);
            }
        };
        let (leader, awake) = (thread::current(), AtomicUsize::new(0));
        let help = || {
            awake.fetch_add(1, Ordering::Relaxed);
            leader.unpark();
            work();
        };
        thread::scope(|scope| {
            // The team does without the threads that cannot be started.
            let helpers =
                (1..self.size).map_while(|_| thread::Builder::new().spawn_scoped(scope, help).ok()).count();
            // A helper that starts on this processor would wait for milliseconds. So this thread makes way, and wakes on an idle one.
            while awake.load(Ordering::Relaxed) < helpers {
                thread::park();
            }
            work();
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::panic::{AssertUnwindSafe, catch_unwind};

    /// In a pool of four threads, once no other test has a team.
    fn of_four(test: impl Fn(&Team) + Send + Sync) {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(4).build().unwrap();
        pool.install(|| {
            let team = std::iter::repeat_with(|| Team::new(false)).find(|team| team.size == 4).unwrap();
            test(&team);
            assert_eq!(Team::new(false).size, 1, "one at a time");
        });
    }

    #[test]
    fn a_phase_sees_all_of_the_one_before() {
        of_four(|team| {
            for _ in 0..200 {
                let (first, second) = (team.places(), team.places());
                let sum = |places: &[OnceLock<usize>]| {
                    places.iter().map(|place| place.get().unwrap()).sum::<usize>()
                };
                team.run(&[
                    &|member| first[member].set(member + 1).unwrap(),
                    &|member| second[member].set(sum(&first)).unwrap(),
                    &|_| assert_eq!(sum(&second), 40),
                ]);
            }
        });
        assert_eq!(Team::new(true).size, 1);
    }

    #[test]
    fn nobody_waits_for_one_that_panicked() {
        of_four(|team| {
            let seen = AtomicUsize::new(0);
            let phases: [&(dyn Fn(usize) + Sync); 2] =
                [&|member| assert_ne!(member, 2, "on purpose"), &|_| {
                    seen.fetch_add(1, Ordering::Relaxed);
                }];
            assert!(catch_unwind(AssertUnwindSafe(|| team.run(&phases))).is_err());
            // A member that has panicked does no more work.
            assert!(seen.into_inner() >= 3);
        });
    }
}
