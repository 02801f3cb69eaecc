//! Runs a scenario under shuttle, whose schedules are decided by the seed.

use super::Driver;
use super::checking::{Broken, Run, Timed};
use super::scenario::{Lane, Steps, lanes};
use super::threads::panic_message;
use crate::{Failure, SequentialSpec};
use shuttle::scheduler::RandomScheduler;
use shuttle::{Config, FailurePersistence, Runner};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::AtomicI64;
use std::sync::{Arc, Mutex, PoisonError};

/// The schedules of a batch.
const SCHEDULES: usize = 64;

impl<S: SequentialSpec<Op: 'static, Ret: 'static>> Driver<S> {
    /// Like [`run`](Self::run), for an object that is built on the primitives of `shuttle`. The seed then decides every schedule,
    /// so a failure repeats exactly. In `apply`, run async code with `shuttle::future::block_on`. It needs the feature `shuttle`.
    ///
    /// # Panics
    /// If [`check_with_shuttle`](Self::check_with_shuttle) fails.
    #[track_caller]
    pub fn run_with_shuttle<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T + Send + Sync + 'static,
        apply: impl Fn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) {
        self.assert(&executor(new, apply));
    }

    /// Like [`run_with_shuttle`](Self::run_with_shuttle), but returns the failure.
    ///
    /// # Errors
    /// As [`check`](Self::check).
    pub fn check_with_shuttle<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T + Send + Sync + 'static,
        apply: impl Fn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) -> Result<(), Failure> {
        self.explore(&executor(new, apply)).map_err(|finding| finding.failure)
    }
}

fn executor<T: Send + Sync + 'static, Op: Clone + Send + Sync + 'static, Ret: Send + 'static>(
    new: impl Fn() -> T + Send + Sync + 'static,
    apply: impl Fn(&T, Op) -> Ret + Send + Sync + 'static,
) -> impl Fn(&Steps<Op>, u64) -> Result<Vec<Run<Ret>>, Broken> {
    let new = Arc::new(new);
    let apply = Arc::new(apply);

    move |steps, seed| {
        let runs = Arc::new(Mutex::new(Vec::new()));
        let (steps, new, apply, finished) =
            (steps.clone(), Arc::clone(&new), Arc::clone(&apply), Arc::clone(&runs));
        let schedule = move || {
            let run = run_once(&steps, new(), &apply);
            finished.lock().unwrap_or_else(PoisonError::into_inner).push(run);
        };

        let mut config = Config::new();
        config.failure_persistence = FailurePersistence::None;
        let runner = Runner::new(RandomScheduler::new_from_seed(seed, SCHEDULES), config);
        catch_unwind(AssertUnwindSafe(|| runner.run(schedule)))
            .map_err(|panic| Broken::Panicked(panic_message(&*panic)))?;
        Ok(std::mem::take(&mut *runs.lock().unwrap_or_else(PoisonError::into_inner)))
    }
}

fn run_once<T, Op, Ret, F>(steps: &Steps<Op>, object: T, apply: &Arc<F>) -> Run<Ret>
where
    T: Send + Sync + 'static,
    Op: Clone + Send + 'static,
    Ret: Send + 'static,
    F: Fn(&T, Op) -> Ret + Send + Sync + 'static,
{
    // The clock is of the standard library, so reading it is no step of the schedule.
    let subject = Arc::new((object, AtomicI64::new(0)));
    let mut run = Vec::new();

    let is_thread = |lane| matches!(lane, Lane::Thread(_));
    for phase in steps.chunk_by(|a, b| a.0 == b.0 || is_thread(a.0) && is_thread(b.0)) {
        let spawn = |(_, steps): (Lane, &[(Lane, Op)])| {
            let (subject, apply, steps) = (Arc::clone(&subject), Arc::clone(apply), steps.to_vec());
            shuttle::thread::spawn(move || {
                steps
                    .into_iter()
                    .map(|(_, op)| Timed::of(&subject.1, || apply(&subject.0, op)))
                    .collect::<Run<Ret>>()
            })
        };
        for thread in lanes(phase).map(spawn).collect::<Vec<_>>() {
            run.extend(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        }
    }
    run
}
