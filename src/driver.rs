//! Tests a concurrent object in this process: generates scenarios, runs them on threads, checks each run, and shrinks what fails.

mod checking;
mod scenario;
mod shrinking;
#[cfg(feature = "shuttle")]
mod shuttle;
#[cfg(feature = "proptest")]
mod strategy;
mod threads;
mod workloads;

pub use workloads::Workload;

use crate::harness::finding::Finding;
use crate::harness::replay::with_page;
use crate::{Failure, Model, SequentialSpec, Trial};
use checking::{Checker, Executor};
use scenario::{Drawn, Lane, Scenario};
use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

/// The variable that holds the seed of a run to repeat.
const SEED: &str = "TRIBUNAL_SEED";

/// A scenario is run in at most this many batches while none of its runs has overlapping operations.
const BATCHES: usize = 4;

/// If no operations have overlapped after all scenarios, more are run for this long.
const PATIENCE: Duration = Duration::from_secs(30);

/// Draws one operation for each lane from a seed.
type Draw<Op> = dyn Fn(u64, &[Lane]) -> Vec<Box<dyn Drawn<Op>>>;

/// Tests a concurrent object against a spec.
///
/// A scenario has a few operations for each of two or three threads, and some before and after them. Each scenario runs hundreds of
/// times on new objects, and each run is checked. The driver shrinks a scenario that fails, and prints it with its seed. Set
/// `TRIBUNAL_SEED` to run the same scenarios again.
///
/// # Examples
/// ```
/// use std::sync::Mutex;
/// use tribunal::Driver;
/// use tribunal::spec::{Stack, StackOp};
///
/// Driver::new(Stack::new()).run(Mutex::<Vec<u64>>::default, |stack, op| match op {
///     StackOp::Push { value } => { stack.lock().unwrap().push(value); None }
///     StackOp::Pop => stack.lock().unwrap().pop(),
/// });
/// ```
pub struct Driver<S: SequentialSpec> {
    spec: S,
    draw: Box<Draw<S::Op>>,
    model: Model,
    trial: Trial,
    threads: Option<usize>,
    operations: usize,
    scenarios: usize,
    seed: Option<u64>,
    hang: Duration,
}

impl<S: Workload<Op: 'static> + 'static> Driver<S> {
    /// A driver with the built-in workload of a spec.
    #[must_use]
    pub fn new(spec: S) -> Self {
        Self::drawing(spec, |seed, lanes| {
            let threads: Vec<u32> = lanes.iter().map(|lane| lane.number()).collect();
            S::operations(seed, &threads).into_iter().map(scenario::fixed).collect()
        })
    }
}

impl<S: SequentialSpec<Op: 'static, Ret: 'static>> Driver<S> {
    /// A driver that chooses among these operations.
    ///
    /// # Panics
    /// If there are none.
    #[must_use]
    #[track_caller]
    pub fn with_operations(spec: S, operations: impl IntoIterator<Item = S::Op>) -> Self {
        let operations: Vec<S::Op> = operations.into_iter().collect();
        assert!(!operations.is_empty(), "the driver needs at least one operation");

        Self::drawing(spec, move |seed, lanes| {
            let mut random = fastrand::Rng::with_seed(seed);
            lanes
                .iter()
                .map(|_| scenario::fixed(operations[random.usize(..operations.len())].clone()))
                .collect()
        })
    }

    fn drawing(spec: S, draw: impl Fn(u64, &[Lane]) -> Vec<Box<dyn Drawn<S::Op>>> + 'static) -> Self {
        Self {
            spec,
            draw: Box::new(draw),
            model: Model::Linearizable,
            trial: Trial::new(),
            threads: None,
            operations: 4,
            scenarios: 100,
            seed: None,
            hang: Duration::from_secs(60),
        }
    }

    /// Sets the model. The default is linearizability.
    #[must_use]
    pub fn model(self, model: Model) -> Self {
        Self { model, ..self }
    }

    /// Sets the number of threads, at least 2. By default, scenarios have 2 and 3 in turn.
    #[must_use]
    pub fn threads(self, threads: usize) -> Self {
        Self { threads: Some(threads.max(2)), ..self }
    }

    /// Sets the number of operations of each thread, at least 1. The default is 4.
    #[must_use]
    pub fn operations(self, operations: usize) -> Self {
        Self { operations: operations.max(1), ..self }
    }

    /// Sets the number of scenarios. The default is 100.
    #[must_use]
    pub fn scenarios(self, scenarios: usize) -> Self {
        Self { scenarios, ..self }
    }

    /// Sets the seed of the scenarios. By default it is random. `TRIBUNAL_SEED` overrides it.
    #[must_use]
    pub fn seed(self, seed: u64) -> Self {
        Self { seed: Some(seed), ..self }
    }

    /// Sets after how long without progress the object counts as deadlocked. The default is a minute.
    #[must_use]
    pub fn hang_after(self, hang: Duration) -> Self {
        Self { hang, ..self }
    }

    /// Tests objects made by `new`. `apply` does one operation, and returns its result.
    ///
    /// # Panics
    /// If [`check`](Self::check) fails.
    #[track_caller]
    pub fn run<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T,
        apply: impl Fn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) {
        self.assert(&threads::executor(new, apply, self.hang));
    }

    /// Like [`run`](Self::run), for an async `apply`. Each thread polls its own futures, so they must not need the timers or the
    /// sockets of a runtime. If they do, call that runtime's `block_on` in `run`.
    ///
    /// # Panics
    /// As `run`.
    #[track_caller]
    pub fn run_async<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T,
        apply: impl AsyncFn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) {
        self.run(new, move |object, op| pollster::block_on(apply(object, op)));
    }

    /// Like [`run`](Self::run), but returns the failure.
    ///
    /// # Errors
    /// If a run violates the model, panics or hangs, if a check has no verdict, or if no operations ever overlapped.
    pub fn check<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T,
        apply: impl Fn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) -> Result<(), Failure> {
        self.explore(&threads::executor(new, apply, self.hang)).map_err(|finding| finding.failure)
    }

    #[track_caller]
    fn assert(&self, execute: &Executor<'_, S>) {
        if let Err(finding) = self.explore(execute) {
            panic!("{}", with_page(&self.trial, &finding));
        }
    }

    fn explore(&self, execute: &Executor<'_, S>) -> Result<(), Finding> {
        let seed = self.chosen_seed()?;
        let mut random = fastrand::Rng::with_seed(seed);
        let mut has_overlapped = false;
        let mut deadline = None;

        for number in 0.. {
            if number >= self.scenarios
                && (has_overlapped
                    || Instant::now() > *deadline.get_or_insert_with(|| Instant::now() + PATIENCE))
            {
                break;
            }

            let lanes = Lane::all(self.threads.unwrap_or(2 + number % 2), self.operations);
            let scenario_seed = random.u64(..);
            let scenario = Scenario::new(&lanes, (self.draw)(scenario_seed, &lanes));
            let checker = Checker {
                spec: &self.spec,
                model: self.model,
                trial: &self.trial,
                execute,
                seed: scenario_seed,
            };

            match checker.run(&scenario.steps(), BATCHES, true) {
                Ok(overlapped) => has_overlapped |= overlapped,
                Err(failed) => {
                    return Err(with_seed(shrinking::smallest(&checker, scenario, failed).finding(), seed));
                }
            }
        }

        if has_overlapped {
            return Ok(());
        }
        let message = "no two operations ever overlapped, so nothing concurrent was tested; give the test two cores, or run it under shuttle\n";
        Err(with_seed(Failure::Vacuous { message: message.into() }.into(), seed))
    }

    fn chosen_seed(&self) -> Result<u64, Failure> {
        let Ok(text) = std::env::var(SEED) else {
            return Ok(self.seed.unwrap_or_else(|| RandomState::new().hash_one(()) >> 32));
        };
        text.trim().parse().map_err(|_| Failure::Unknown {
            message: format!("{SEED} is {text:?}, which is no seed: write a number"),
        })
    }
}

fn with_seed(mut finding: Finding, seed: u64) -> Finding {
    if let Failure::Violated { message } | Failure::Unknown { message } | Failure::Vacuous { message } =
        &mut finding.failure
    {
        *message = format!("{}\n\n  to run the same scenarios again: {SEED}={seed}\n", message.trim_end());
    }
    finding
}

impl<S: SequentialSpec> fmt::Debug for Driver<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Driver")
            .field("model", &self.model)
            .field("scenarios", &self.scenarios)
            .finish_non_exhaustive()
    }
}
