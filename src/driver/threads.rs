//! Runs a scenario on threads of the system.
//!
//! An operation takes nanoseconds, and starting a thread takes far longer. So the threads run a whole batch of objects, and meet
//! before each. They wait for each other only briefly: on a busy machine a thread may not be running at all.

use super::checking::{Broken, Run, Timed};
use super::scenario::{Lane, Steps, lanes};
use std::any::Any;
use std::hint::spin_loop;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicUsize, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

/// The objects of a batch. There are fewer if making or running them takes longer than `BATCH_TIME`.
const OBJECTS: usize = 128;
const BATCH_TIME: Duration = Duration::from_millis(50);

/// How long a thread waits for the others at the first object, and at later ones.
const FIRST_WAIT: Duration = Duration::from_millis(2);
const WAIT: Duration = Duration::from_micros(30);

/// The most spins by which a thread starts late, so that races meet at different offsets.
const OFFSET: u32 = 24;

struct Subject<T> {
    object: T,
    clock: AtomicI64,
    arrived: AtomicUsize,
}

/// An executor for objects made by `new`. A thread that makes no progress for `hang` is left behind.
pub(super) fn executor<T, Op, Ret>(
    new: impl Fn() -> T,
    apply: impl Fn(&T, Op) -> Ret + Send + Sync + 'static,
    hang: Duration,
) -> impl Fn(&Steps<Op>, u64) -> Result<Vec<Run<Ret>>, Broken>
where
    T: Send + Sync + 'static,
    Op: Clone + Send + 'static,
    Ret: Send + 'static,
{
    let apply: Arc<Apply<T, Op, Ret>> = Arc::new(apply);
    let objects = AtomicUsize::new(4);
    let cores = std::thread::available_parallelism().map_or(1, usize::from);

    move |steps, seed| {
        let begin = Instant::now();
        let count = objects.load(Ordering::Relaxed);
        let subject = |_| Subject { object: new(), clock: AtomicI64::new(0), arrived: AtomicUsize::new(0) };
        let batch = Batch {
            subjects: (0..count).map(subject).collect(),
            apply: Arc::clone(&apply),
            hang,
            cores,
            seed,
        };

        let mut runs: Vec<Run<Ret>> = (0..count).map(|_| Vec::with_capacity(steps.len())).collect();
        let is_thread = |lane| matches!(lane, Lane::Thread(_));
        for phase in steps.chunk_by(|a, b| a.0 == b.0 || is_thread(a.0) && is_thread(b.0)) {
            for lane in batch.run(phase)? {
                runs.iter_mut().zip(lane).for_each(|(run, more)| run.extend(more));
            }
        }

        let next = if begin.elapsed() < BATCH_TIME { 2 * count } else { count / 2 };
        objects.store(next.clamp(4, OBJECTS), Ordering::Relaxed);
        Ok(runs)
    }
}

type Apply<T, Op, Ret> = dyn Fn(&T, Op) -> Ret + Send + Sync;

struct Batch<T, Op, Ret> {
    subjects: Arc<[Subject<T>]>,
    apply: Arc<Apply<T, Op, Ret>>,
    hang: Duration,
    cores: usize,
    seed: u64,
}

impl<T: Send + Sync + 'static, Op: Clone + Send + 'static, Ret: Send + 'static> Batch<T, Op, Ret> {
    /// Runs each lane of these steps on a thread. Returns for each lane its part of each run.
    fn run(&self, steps: &[(Lane, Op)]) -> Result<Vec<Vec<Run<Ret>>>, Broken> {
        let threads = lanes(steps).count();
        let company = threads.min(self.cores);
        self.subjects.iter().for_each(|subject| subject.arrived.store(0, Ordering::Relaxed));

        let (sender, results) = channel();
        for (index, (_, steps)) in lanes(steps).enumerate() {
            let (subjects, apply, sender) =
                (Arc::clone(&self.subjects), Arc::clone(&self.apply), sender.clone());
            let operations: Vec<Op> = steps.iter().map(|step| step.1.clone()).collect();
            let random = fastrand::Rng::with_seed(self.seed.wrapping_add(index as u64));

            std::thread::spawn(move || {
                let runs = catch_unwind(AssertUnwindSafe(|| {
                    run_lane(&subjects, &operations, &*apply, company, random)
                }));
                drop(subjects);
                _ = sender.send((index, runs));
            });
        }

        let mut lanes: Vec<Vec<Run<Ret>>> = (0..threads).map(|_| Vec::new()).collect();
        let mut missing = threads;
        let mut progress = self.progress();
        while missing > 0 {
            match results.recv_timeout(self.hang) {
                Ok((index, runs)) => {
                    lanes[index] = runs.map_err(|panic| Broken::Panicked(panic_message(&*panic)))?;
                    missing -= 1;
                }
                Err(RecvTimeoutError::Timeout) if self.progress() > progress => progress = self.progress(),
                Err(_) => return Err(Broken::Hung),
            }
        }
        Ok(lanes)
    }

    fn progress(&self) -> i64 {
        self.subjects.iter().map(|subject| subject.clock.load(Ordering::Relaxed)).sum()
    }
}

/// Does one lane's operations on each object, when `company` threads have come to it.
fn run_lane<T, Op: Clone, Ret>(
    subjects: &[Subject<T>],
    operations: &[Op],
    apply: &Apply<T, Op, Ret>,
    company: usize,
    mut random: fastrand::Rng,
) -> Vec<Run<Ret>> {
    let mut wait = FIRST_WAIT;
    let mut runs = Vec::with_capacity(subjects.len());

    for subject in subjects {
        let operations = operations.to_vec();
        let mut run = Vec::with_capacity(operations.len());
        let offset = random.u32(..=OFFSET);

        let deadline = Instant::now() + std::mem::replace(&mut wait, WAIT);
        subject.arrived.fetch_add(1, Ordering::Relaxed);
        while subject.arrived.load(Ordering::Relaxed) < company && Instant::now() < deadline {
            spin_loop();
        }
        (0..offset).for_each(|_| spin_loop());

        run.extend(operations.into_iter().map(|op| Timed::of(&subject.clock, || apply(&subject.object, op))));
        runs.push(run);
    }
    runs
}

pub(super) fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text =
        panic.downcast_ref::<String>().map(String::as_str).or_else(|| panic.downcast_ref::<&str>().copied());
    text.unwrap_or("without a message").to_owned()
}
