//! Work shared by the threads of rayon's current pool, and the locks between them. Helper threads inherit the
//! [limits](crate::limits) of the thread that called.
//!
//! While a thread of a pool waits, rayon gives it other jobs, which may be other checks of the same program. They must not run
//! under its limits. So a thread waits [`apart`] from its own work, and the engines reach rayon only through this module.

mod columns;
mod grown;
mod locks;
mod race;
mod share;

pub use columns::{join_for, order_of, tabulate, try_map_for};
pub use grown::Grown;
pub use locks::{Mutex, RwLock};
pub use race::race;
pub use share::{each, filter, filter_map, find_first, map_numbers, map_with, try_map, try_map_with};

use crate::limits::{Here, apart, is_alone};

/// How many threads may share work.
pub fn count() -> usize {
    if is_alone() { 1 } else { rayon::current_num_threads() }
}

/// Does both at the same time.
pub fn join<A: Send, B: Send>(a: impl FnOnce() -> A + Send, b: impl FnOnce() -> B + Send) -> (A, B) {
    if is_alone() {
        return (a(), b());
    }
    let here = Here::new();
    apart(|| rayon::join(|| here.during(a), || here.during(b)))
}

/// Does `own` work on this thread, and lets another thread do a `job` meanwhile.
pub fn beside<A, B: Send>(own: impl FnOnce() -> A, job: impl FnOnce() -> B + Send) -> (A, B) {
    if count() == 1 {
        return (own(), job());
    }
    let (here, mut done) = (Here::new(), None);
    let own = apart(|| {
        rayon::in_place_scope(|scope| {
            scope.spawn(|_| done = Some(here.during(job)));
            here.during(own)
        })
    });
    (own, done.expect("a scope waits for its jobs"))
}

/// Runs `work` in a pool of this many threads. Uses the current pool if there is no number, or if the system cannot create threads.
pub fn in_pool<T: Send>(threads: Option<usize>, work: impl FnOnce() -> T + Send) -> T {
    let mut work = Some(work);
    let mut result = None;
    install(threads, &mut || result = work.take().map(|work| work()));
    result.expect("the work was done once")
}

/// Runs `work` on a thread with an ordinary stack. A test may call from a coroutine with 60 KiB, as under shuttle, and an
/// unoptimised check needs more.
pub fn on_large_stack<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    let mut work = Some(work);
    let mut result = None;
    try_on_new_thread(&mut || result = work.take().map(|work| work()));
    result.or_else(|| work.map(|work| work())).expect("the work was done once")
}

/// Does nothing if the system cannot create a thread, or on a thread of a pool, which must stay in its pool.
fn try_on_new_thread(work: &mut (dyn FnMut() + Send)) {
    if rayon::current_thread_index().is_some() {
        return;
    }

    let here = Here::new();
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(8 << 20).spawn_scoped(scope, || {
            let _entered = here.enter();
            work();
        });
        if let Ok(Err(panic)) = thread.map(std::thread::ScopedJoinHandle::join) {
            std::panic::resume_unwind(panic);
        }
    });
}

/// Calls through a pointer, so that rayon's pool is compiled once.
fn install(threads: Option<usize>, work: &mut (dyn FnMut() + Send)) {
    let threads = threads.filter(|&threads| threads != count() && !is_alone());
    let Some(Ok(pool)) = threads.map(|threads| rayon::ThreadPoolBuilder::new().num_threads(threads).build())
    else {
        return work();
    };

    let here = Here::new();
    apart(|| pool.install(|| here.during(work)));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{Procedures, is_left_out};
    use std::sync::mpsc::channel;
    use std::sync::{Barrier, OnceLock};

    type Work<'a> = &'a (dyn Fn() + Sync);

    /// `share` runs its argument on the calling thread and on a helper. The helper then waits for a new job, which only the
    /// waiting caller is free to take. Returns whether that job ran in the caller's context.
    fn leaks(threads: usize, share: impl Fn(Work<'_>) + Sync) -> bool {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let (both, leaked) = (Barrier::new(threads), OnceLock::new());

        pool.install(|| {
            let caller = std::thread::current().id();
            let work = || {
                assert!(is_left_out("sweep"), "the caller's own work keeps the context");
                both.wait();
                if std::thread::current().id() != caller {
                    let (sender, receiver) = channel();
                    pool.spawn(move || sender.send(is_left_out("sweep")).unwrap());
                    leaked.set(receiver.recv().unwrap()).unwrap();
                }
            };
            Procedures::without(vec!["sweep".into()]).during(|| share(&work));
        });
        leaked.into_inner().unwrap()
    }

    #[test]
    fn a_waiting_thread_runs_other_jobs_without_its_limits() {
        assert!(!leaks(2, |work| _ = join(work, work)));
        assert!(!leaks(2, |work| _ = map_numbers(2, |_| work())));
        assert!(!leaks(1, |work| in_pool(Some(2), work)));
    }
}
