//! The last line of defence: a caller gets its answer soon after a limit, whatever the work does.
//!
//! Work stops when its code checks the limits. A step of a user-defined data type does not check them, and may never return. So
//! the work runs on threads that can be abandoned, and the caller waits at most [`GRACE`] beyond the limit. Abandoned work
//! continues until it ends by itself or the process ends, and its result is ignored.
//!
//! A program that checks many small histories may have its own threads that it can abandon. It calls [`watched`] to avoid the
//! cost of more threads.

use super::{Here, Limits, Stop, Watch};
use rayon::{ThreadPool, ThreadPoolBuilder};
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// How long to wait for work after a limit.
pub const GRACE: Duration = Duration::from_secs(1);

/// How often a waiting caller checks whether it is interrupted.
const LOOK: Duration = Duration::from_millis(20);

/// The stack size of a checking thread. User-defined data types are computed recursively.
const STACK: usize = 8 << 20;

thread_local! {
    static WATCHED: Cell<bool> = const { Cell::new(false) };
}

/// Pools that are idle at the moment. Each pool works for one caller at a time.
static IDLE: Mutex<Vec<ThreadPool>> = Mutex::new(Vec::new());

/// Declares that the caller itself makes sure that this thread's work ends. Limits then apply only where code checks them, and
/// `engine::check` and similar functions start no threads that could be abandoned.
pub fn watched() {
    WATCHED.set(true);
}

/// Runs work that ends at the limits, or is abandoned [`GRACE`] later.
///
/// # Errors
/// The limit at which the work was abandoned.
pub fn in_time<T: Send + 'static>(
    limits: &Limits,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Stop> {
    let is_limited = limits.timeout.is_some() || limits.interrupt.is_some();
    if !is_limited || WATCHED.get() || cfg!(panic = "abort") {
        return Ok(work());
    }
    // If the system provides no threads, nothing can be abandoned.
    let Some(pool) = pool(limits.threads.unwrap_or_else(rayon::current_num_threads)) else {
        return Ok(work());
    };
    let (sender, receiver) = channel();
    let watch = Watch::start(limits);
    let here = Here::new();
    pool.spawn(move || {
        let _entered = here.enter();
        // Nobody waits for the result of abandoned work.
        _ = sender.send(catch_unwind(AssertUnwindSafe(work)));
    });
    let mut over: Option<(Stop, Instant)> = None;
    loop {
        match receiver.recv_timeout(watch.left().min(LOOK)) {
            Ok(done) => {
                IDLE.lock().unwrap_or_else(PoisonError::into_inner).push(pool);
                return done.map_err(|panic| resume_unwind(panic));
            }
            Err(RecvTimeoutError::Disconnected) => unreachable!("what was done was sent"),
            Err(RecvTimeoutError::Timeout) => {}
        }
        over = over.or_else(|| Some((watch.over()?, Instant::now())));
        if let Some((stop, since)) = over
            && since.elapsed() >= GRACE
        {
            return Err(stop);
        }
    }
}

/// An idle pool with this many threads.
fn pool(threads: usize) -> Option<ThreadPool> {
    let mut idle = IDLE.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(at) = idle.iter().position(|pool| pool.current_num_threads() == threads) {
        return Some(idle.swap_remove(at));
    }
    drop(idle);
    ThreadPoolBuilder::new().num_threads(threads).stack_size(STACK).start_handler(|_| watched()).build().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, Ordering};

    #[test]
    fn what_does_not_end_is_left_behind() {
        let ended = Arc::new(AtomicBool::new(false));
        let flag = Arc::clone(&ended);
        let forever = move || {
            while !flag.load(Ordering::Relaxed) {
                std::thread::yield_now();
            }
        };
        let limits = Limits { timeout: Some(Duration::ZERO), ..Limits::default() };
        assert_eq!(in_time(&limits, forever), Err(Stop::Timeout));
        ended.store(true, Ordering::Relaxed);
        assert_eq!(in_time(&limits, || WATCHED.get()), Ok(true), "it ends by itself");
        assert_eq!(in_time(&Limits::default(), || WATCHED.get()), Ok(false), "there is nothing to wait for");
    }

    #[test]
    fn a_panic_comes_through() {
        let limits = Limits { timeout: Some(Duration::from_secs(3600)), ..Limits::default() };
        let work = || in_time(&limits, || -> () { panic!("on purpose") });
        assert!(catch_unwind(AssertUnwindSafe(work)).is_err());
    }
}
