//! Runs batches on threads of the system, and watches them.

use super::crew::Crew;
use super::executor::{Batch, Executor, Job, Run, Stop};
use super::roles::{Factory, Filter, Handle};
use super::stall::{HANG, Stall, TICK};
use std::cell::Cell;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The objects of a batch. There are fewer if making or running them takes longer than `BATCH_TIME`.
const OBJECTS: usize = 128;
const FEWEST_OBJECTS: usize = 4;
const BATCH_TIME: Duration = Duration::from_millis(50);

/// For how many sleeping threads one that spins counts.
const SPINNING: usize = 16;

pub(super) struct Threads<'a, Op, Ret> {
    factory: &'a dyn Factory<Op, Ret>,
    hang: Option<Duration>,
    cores: usize,
    objects: Cell<usize>,
}

/// Dismisses a crew when it is dropped.
struct Hired<Op, Ret>(Arc<Crew<Op, Ret>>);

impl<Op, Ret> Drop for Hired<Op, Ret> {
    fn drop(&mut self) {
        self.0.dismiss();
    }
}

impl<Op, Ret> Executor<Op, Ret> for Threads<'_, Op, Ret>
where
    Op: Clone + Send + Sync + 'static,
    Ret: Clone + Send + Sync + 'static,
{
    fn owners(&self) -> Option<Vec<Filter<Op>>> {
        self.factory.owners()
    }

    fn is_deterministic(&self) -> bool {
        false
    }

    fn run(&self, job: &Job<'_, Op, Ret>) -> Batch<Ret> {
        // A run that is right to wait would keep its threads from all later objects.
        if job.may_wait.is_some() {
            return self.watch(self.start(job, 1), job, 1);
        }

        let begin = Instant::now();
        let objects = self.objects.get();
        let batch = self.watch(self.start(job, objects), job, objects);

        if batch.unfinished.is_none() {
            let next = if begin.elapsed() < BATCH_TIME { 2 * objects } else { objects / 2 };
            self.objects.set(next.clamp(FEWEST_OBJECTS, OBJECTS));
        }
        batch
    }
}

impl<'a, Op, Ret> Threads<'a, Op, Ret>
where
    Op: Clone + Send + Sync + 'static,
    Ret: Clone + Send + Sync + 'static,
{
    pub(super) fn new(factory: &'a dyn Factory<Op, Ret>, hang: Option<Duration>) -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self { factory, hang, cores, objects: Cell::new(FEWEST_OBJECTS) }
    }

    fn start(&self, job: &Job<'_, Op, Ret>, objects: usize) -> Hired<Op, Ret> {
        let threads = job.scenario.threads();
        let mut handles: Vec<Vec<Handle<Op, Ret>>> = threads.iter().map(|_| Vec::new()).collect();
        let mut spare = Vec::new();
        for _ in 0..objects {
            let mut made = self.factory.make(&threads).into_iter();
            handles.iter_mut().for_each(|handles| handles.extend(made.next()));
            spare.extend(made);
        }
        // After a deadlock, dropping a handle may block. That must not happen to the driver's own thread.
        handles[0].append(&mut spare);

        let hired = Hired(Arc::new(Crew::new(job.scenario, objects, self.cores, job.can_wait)));
        for (index, handles) in handles.into_iter().enumerate() {
            let (crew, seed) = (Arc::clone(&hired.0), job.seed.rotate_left(32).wrapping_add(index as u64));
            spawn_boxed(Box::new(move || crew.work(index, handles, seed)));
        }
        hired
    }

    /// Waits until the crew has finished, has panicked, or is stalled.
    fn watch(&self, hired: Hired<Op, Ret>, job: &Job<'_, Op, Ret>, objects: usize) -> Batch<Ret> {
        let crew = Arc::clone(&hired.0);
        let mut progress = -1;
        let mut idle_ticks = 0;
        let mut stalled: Option<(Run<Ret>, Stall, bool)> = None;

        loop {
            let board =
                crew.watch(TICK, |board| board.panic.is_some() || board.lanes_done == crew.lanes.len());
            let (panic, lanes_done, ids) = (board.panic.clone(), board.lanes_done, board.system_ids.clone());
            drop(board);

            if let Some((message, object)) = panic {
                let left_behind = if job.can_wait { crew.uninterruptible() } else { 0 };
                return unfinished(crew.run(object), Stop::Broken(message), left_behind);
            }
            if lanes_done == crew.lanes.len() {
                return self.finish(hired, objects);
            }

            if let Some((_, stall, _)) = &mut stalled {
                stall.look();
            }
            // This comes after the look, which says nothing if a thread has moved meanwhile.
            if std::mem::replace(&mut progress, crew.progress()) != progress {
                (stalled, idle_ticks) = (None, 0);
                continue;
            }
            idle_ticks += 1;

            let is_over = |(_, stall, is_right): &mut (_, Stall, bool)| {
                if *is_right || job.is_hasty { stall.is_likely() } else { stall.is_certain() }
            };
            if let Some((run, stall, is_right)) = stalled.take_if(is_over) {
                let left_behind = crew.uninterruptible() * if stall.is_spinning() { SPINNING } else { 1 };
                let stop = match is_right || stall.is_certain() {
                    true => Stop::Stalled(TICK * idle_ticks),
                    false => Stop::Suspected(Box::new(move || confirm(&hired, stall, progress))),
                };
                return unfinished(run, stop, left_behind);
            }

            if stalled.is_none() {
                stalled = crew.stalled_run().map(|run| {
                    let is_right = job.may_wait.is_some_and(|may_wait| may_wait(&run));
                    (run, Stall::new(&ids, self.hang, job.can_wait), is_right)
                });
            }
            if stalled.is_none() && TICK * idle_ticks > self.patience() {
                return unfinished(
                    crew.run(0),
                    Stop::Broken("making a handle never returned".into()),
                    ids.len(),
                );
            }
        }
    }

    /// Lets the threads drop their handles, and collects the runs.
    fn finish(&self, hired: Hired<Op, Ret>, objects: usize) -> Batch<Ret> {
        let crew = Arc::clone(&hired.0);
        drop(hired);
        let runs = (0..objects).map(|object| crew.run(object)).collect();

        let threads = crew.board().system_ids.len();
        let ticks = self.patience().as_millis() / TICK.as_millis();
        let is_dropped = (0..ticks)
            .any(|_| crew.watch(TICK, |board| board.threads_done == threads).threads_done == threads);

        let panic = crew.board().panic.take();
        let (message, left_behind) = match panic {
            Some((message, _)) => (Some(format!("{message}, while the object was dropped")), 0),
            None if is_dropped => (None, 0),
            None => (Some("dropping the object never returned".into()), SPINNING * threads),
        };
        Batch { runs, unfinished: message.map(|message| (crew.run(0), Stop::Broken(message))), left_behind }
    }

    /// How long a thread may take outside of a call.
    fn patience(&self) -> Duration {
        self.hang.unwrap_or_default().max(HANG)
    }
}

/// The code for a thread is long, and would be compiled again for each spec.
fn spawn_boxed(work: Box<dyn FnOnce() + Send>) {
    std::thread::spawn(work);
}

fn unfinished<Ret>(run: Run<Ret>, stop: Stop, left_behind: usize) -> Batch<Ret> {
    Batch { runs: Vec::new(), unfinished: Some((run, stop)), left_behind }
}

/// Watches a stall until it is certain, or until a thread moves.
fn confirm<Op: Clone, Ret: Clone>(Hired(crew): &Hired<Op, Ret>, mut stall: Stall, progress: i64) -> bool {
    loop {
        stall.look();
        if crew.progress() != progress || crew.board().panic.is_some() {
            return false;
        }
        if stall.is_certain() {
            return true;
        }
        std::thread::sleep(TICK);
    }
}
