//! Runs a scenario under shuttle, whose schedules are decided by the seed.
//!
//! A thread that waits for its turn yields, and the scheduler passes it over. So shuttle itself never sees a deadlock, but the
//! scheduler does: nothing else can run. It then stops the execution, and the log says which calls wait.

use super::Driver;
use super::executor::{Batch, Executor, Job, Log, Run, Stop, panicked};
use super::roles::{BlockOn, Factory, Filter, Handle, Role, Roles, Shared};
use super::scenario::Scenario;
use crate::harness::Failure;
use shuttle::scheduler::{Schedule, Scheduler, Task, TaskId};
use shuttle::{Config, FailurePersistence, Runner};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tribunal_checker::spec::SequentialSpec;

/// The schedules of a batch.
const SCHEDULES: usize = 64;

/// A call may wait by spinning. If the scenario lets it wait for ever, a run ends after this many yields without a new event.
const YIELDS: usize = 1_000;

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
        self.assert(&Shuttle(Arc::new(Shared::new(new, move |object, op, _| Some(apply(object, op))))));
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
        self.verdict(&Shuttle(Arc::new(Shared::new(new, move |object, op, _| Some(apply(object, op))))))
    }

    /// Like [`run_roles`](Self::run_roles), under shuttle. It needs the feature `shuttle`.
    ///
    /// # Panics
    /// If [`check_roles_with_shuttle`](Self::check_roles_with_shuttle) fails.
    #[track_caller]
    pub fn run_roles_with_shuttle<const N: usize>(
        &self,
        new: impl Fn() -> [Role<S::Op, S::Ret>; N] + Send + Sync + 'static,
    ) {
        self.assert(&Shuttle(Arc::new(Roles(new))));
    }

    /// Like [`run_roles_with_shuttle`](Self::run_roles_with_shuttle), but returns the failure.
    ///
    /// # Errors
    /// As [`check`](Self::check).
    pub fn check_roles_with_shuttle<const N: usize>(
        &self,
        new: impl Fn() -> [Role<S::Op, S::Ret>; N] + Send + Sync + 'static,
    ) -> Result<(), Failure> {
        self.verdict(&Shuttle(Arc::new(Roles(new))))
    }
}

struct Shuttle<Op, Ret>(Arc<dyn Factory<Op, Ret> + Send + Sync>);

impl<Op, Ret> Executor<Op, Ret> for Shuttle<Op, Ret>
where
    Op: Clone + Send + Sync + 'static,
    Ret: Clone + Send + Sync + 'static,
{
    /// Shuttle's primitives can be made only in an execution.
    fn owners(&self) -> Option<Vec<Filter<Op>>> {
        let owners = Arc::new(Mutex::new(None));
        let (factory, found) = (Arc::clone(&self.0), Arc::clone(&owners));

        runner(&Arc::default(), 0, 1, usize::MAX).run(move || {
            let owners = factory.owners();
            *lock(&found) = owners;
        });
        lock(&owners).take()
    }

    fn is_deterministic(&self) -> bool {
        true
    }

    fn run(&self, job: &Job<'_, Op, Ret>) -> Batch<Ret> {
        let turns = Arc::default();
        let logs = Arc::new(Mutex::new(Vec::new()));
        let execution = {
            let (factory, turns, logs) = (Arc::clone(&self.0), Arc::clone(&turns), Arc::clone(&logs));
            let scenario = Arc::new(job.scenario.clone());
            move || {
                let log = Arc::new(Log::new(scenario.steps.len()));
                lock(&logs).push(Arc::clone(&log));
                run_once(&scenario, factory.make(&scenario.threads()), &log, &turns);
            }
        };

        let runner = runner(&turns, job.seed, SCHEDULES, job.may_wait.map_or(usize::MAX, |_| YIELDS));
        let panic = catch_unwind(AssertUnwindSafe(|| runner.run(execution))).err();

        let mut runs: Vec<Run<Ret>> = lock(&logs).iter().map(|log| log.run()).collect();
        let halt = lock(&turns).halt;
        let last = if panic.is_some() || halt.is_some() { runs.pop() } else { None };
        let unfinished = last.and_then(|run| match panic {
            Some(panic) => Some((run, Stop::Broken(panicked(&*panic)))),
            // A call that spins may yet return, so such a run proves nothing against it.
            None if halt == Some(Halt::Spinning) && !job.may_wait?(&run) => None,
            None => Some((run, Stop::Stalled(Duration::ZERO))),
        });
        Batch { runs, unfinished, left_behind: 0 }
    }
}

/// The state of an execution. It is behind a lock of the standard library, so using it is no step of the schedule.
#[derive(Default)]
struct Turns {
    lanes_done: usize,
    /// Tasks, each with the number of lanes that it waits for.
    waiting: Vec<(TaskId, usize)>,
    /// The yields since a call last returned.
    yields: usize,
    halt: Option<Halt>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Halt {
    Blocked,
    Spinning,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn wait_for_lanes(turns: &Mutex<Turns>, lanes: usize) {
    while lock(turns).lanes_done < lanes {
        lock(turns).waiting.push((shuttle::current::me(), lanes));
        shuttle::thread::yield_now();
    }
}

fn run_once<Op, Ret>(
    scenario: &Arc<Scenario<Op>>,
    handles: Vec<Handle<Op, Ret>>,
    log: &Arc<Log<Ret>>,
    turns: &Arc<Mutex<Turns>>,
) where
    Op: Clone + Send + Sync + 'static,
    Ret: Clone + Send + Sync + 'static,
{
    let spawn = |(thread, open): (u32, Handle<Op, Ret>)| {
        let (scenario, log, turns) = (Arc::clone(scenario), Arc::clone(log), Arc::clone(turns));
        spawn_boxed(Box::new(move || {
            let block_on: &BlockOn<'_> = &|future| shuttle::future::block_on(future);
            let mut apply = open();
            let lanes = scenario.lanes();

            for lane in lanes.iter().filter(|lane| lane.thread == thread) {
                wait_for_lanes(&turns, lane.after);
                for step in lane.steps.clone() {
                    log.record(step, || apply(scenario.steps[step].op.clone(), block_on));
                    lock(&turns).yields = 0;
                }
                lock(&turns).lanes_done += 1;
            }
            // The handle lives until the run is over.
            wait_for_lanes(&turns, lanes.len());
        }))
    };

    let mut handles = handles.into_iter();
    let threads: Vec<_> = scenario.threads().into_iter().zip(&mut handles).map(spawn).collect();
    wait_for_lanes(turns, scenario.lanes().len());

    drop(handles);
    threads.into_iter().for_each(|thread| thread.join().unwrap_or_else(|panic| resume_unwind(panic)));
}

/// Shuttle's code for a thread is long, and would be compiled again for each closure.
fn spawn_boxed(work: Box<dyn FnOnce() + Send>) -> shuttle::thread::JoinHandle<()> {
    shuttle::thread::spawn(work)
}

fn runner(turns: &Arc<Mutex<Turns>>, seed: u64, schedules: usize, most_yields: usize) -> Runner<RandomTurns> {
    let mut config = Config::new();
    config.failure_persistence = FailurePersistence::None;

    let random = fastrand::Rng::with_seed(seed);
    Runner::new(RandomTurns { turns: Arc::clone(turns), random, schedules, most_yields }, config)
}

/// Chooses at random among the tasks that do not wait for their turn.
struct RandomTurns {
    turns: Arc<Mutex<Turns>>,
    random: fastrand::Rng,
    schedules: usize,
    most_yields: usize,
}

impl Scheduler for RandomTurns {
    fn new_execution(&mut self) -> Option<Schedule> {
        let mut turns = lock(&self.turns);
        if turns.halt.is_some() {
            return None;
        }

        self.schedules = self.schedules.checked_sub(1)?;
        *turns = Turns::default();
        Some(Schedule::new(self.random.u64(..)))
    }

    fn next_task(&mut self, tasks: &[&Task], _: Option<TaskId>, is_yielding: bool) -> Option<TaskId> {
        let turns = &mut *lock(&self.turns);
        turns.waiting.retain(|&(_, lanes)| lanes > turns.lanes_done);
        turns.yields += usize::from(is_yielding);

        let has_turn = |task: &&Task| turns.waiting.iter().all(|&(id, _)| id != task.id());
        let ready: Vec<&Task> = tasks.iter().copied().filter(has_turn).collect();

        // The list also has blocked tasks that may wake up spuriously, which nothing may count on.
        if !ready.iter().any(|task| task.runnable()) {
            turns.halt = Some(Halt::Blocked);
        } else if turns.yields > self.most_yields {
            turns.halt = Some(Halt::Spinning);
        }
        turns.halt.is_none().then(|| ready[self.random.usize(..ready.len())].id())
    }

    fn next_u64(&mut self) -> u64 {
        self.random.u64(..)
    }
}
