//! The threads that work on histories, and how the run continues when one of them does not return.
//!
//! Each job has a place among the results. While it works on a history, other threads can see which one, since when, and the
//! answers so far ([`Desk`]). If the job exceeds its limit by too much, it is taken from its thread, and the history is reported
//! with the answers so far. The later histories of the same file go to another thread, and so do all waiting jobs.

use super::ending::Ending;
use super::reorder::ReorderBuffer;
use super::{Fault, Held, Position, ReadHistory, Reading, STACK, Work, read};
use crate::desk::Desk;
use crate::inputs::{Input, Timer};
use crate::memory;
use crate::watchdog::Watchdog;
use rayon::{ThreadPool, ThreadPoolBuilder};
use std::collections::VecDeque;
use std::io;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tribunal_checker::limits::{Stop, apart, watched};
use tribunal_formats::ReadOptions;

/// Makes threads that check.
///
/// # Errors
/// If the system gives none.
pub(crate) fn threads(count: usize) -> io::Result<ThreadPool> {
    let begin = |_| {
        memory::keep_room();
        watched();
    };
    ThreadPoolBuilder::new()
        .stack_size(STACK)
        .num_threads(count)
        .start_handler(begin)
        .build()
        .map_err(io::Error::other)
}

/// See the module.
pub(super) struct Crew<T> {
    threads: usize,
    pool: Mutex<ThreadPool>,
    /// Jobs that have not begun.
    waiting: Mutex<VecDeque<Arc<Job<T>>>>,
    /// The number of threads that did not return.
    lost: Mutex<usize>,
    /// Jobs that are running.
    begun: Mutex<Vec<Arc<Job<T>>>>,
    pub(super) buffer: Arc<ReorderBuffer<T>>,
    work: Work<T>,
    options: ReadOptions,
    timeout: Option<Duration>,
    pub(super) watchdog: Arc<Watchdog>,
}

/// One place among the results, and what fills it.
pub(super) struct Job<T> {
    place: usize,
    task: Task,
    /// `None`: it is done, or was taken from its thread.
    state: Mutex<Option<State<T>>>,
}

enum Task {
    /// All histories of a small file, read where they are checked.
    File(Input),
    /// A history that was read by another thread.
    History(Mutex<Option<ReadHistory>>),
}

struct State<T> {
    /// The results of the histories that are done.
    results: Vec<T>,
    now: Option<Now>,
    /// The limits on reading its file.
    timer: Option<Arc<Timer>>,
    /// The folder that the file stands in ends with its last file.
    ending: Option<Arc<Ending<T>>>,
    /// The room that the history takes.
    held: Option<Held>,
}

/// The history being checked.
#[derive(Clone)]
struct Now {
    name: String,
    file: Option<PathBuf>,
    desk: Arc<Desk>,
}

impl<T> Job<T> {
    /// A file; some of its histories may be done.
    pub(super) fn file(place: usize, input: Input, results: Vec<T>, ending: Option<Arc<Ending<T>>>) -> Self {
        let state = State { results, now: None, timer: None, ending, held: None };
        Self { place, task: Task::File(input), state: Mutex::new(Some(state)) }
    }

    /// A history that was read.
    pub(super) fn history(place: usize, history: ReadHistory, held: Option<Held>) -> Self {
        let state = State { results: Vec::new(), now: None, timer: None, ending: None, held };
        Self { place, task: Task::History(Mutex::new(Some(history))), state: Mutex::new(Some(state)) }
    }

    /// Does the work on a history; breaks if the job was taken away.
    fn judge(&self, mut history: ReadHistory, work: &Work<T>) -> ControlFlow<()> {
        let now =
            Now { name: history.name.clone(), file: history.file.clone(), desk: Arc::clone(&history.desk) };
        match &mut *lock(&self.state) {
            None => return ControlFlow::Break(()),
            Some(state) => {
                state.now = Some(now);
                history.position = Position(self.place, state.results.len());
            }
        }
        let result = work(history);
        match &mut *lock(&self.state) {
            None => ControlFlow::Break(()),
            Some(state) => {
                state.now = None;
                state.results.push(result);
                ControlFlow::Continue(())
            }
        }
    }
}

impl<T: Send + 'static> Crew<T> {
    /// # Errors
    /// If the system gives no threads.
    pub(super) fn new(reading: &Reading, buffer: ReorderBuffer<T>, work: &Work<T>) -> io::Result<Arc<Self>> {
        let threads = reading.threads;
        Ok(Arc::new(Self {
            threads,
            pool: Mutex::new(self::threads(threads)?),
            waiting: Mutex::default(),
            lost: Mutex::default(),
            begun: Mutex::default(),
            buffer: Arc::new(buffer),
            work: Arc::clone(work),
            options: reading.options.clone().threads(1),
            timeout: reading.timeout,
            watchdog: Arc::clone(&reading.watchdog),
        }))
    }

    /// Starts the limits on reading an input.
    pub(super) fn timer(&self) -> Arc<Timer> {
        Timer::start(&self.watchdog, self.timeout)
    }

    /// Gives a job to the next free thread.
    pub(super) fn take_on(self: &Arc<Self>, job: Job<T>) {
        lock(&self.waiting).push_back(Arc::new(job));
        self.call(&lock(&self.pool));
    }

    /// Lets a thread of the pool begin the job that has waited longest.
    fn call(self: &Arc<Self>, pool: &ThreadPool) {
        let crew = Arc::clone(self);
        pool.spawn(move || {
            let job = lock(&crew.waiting).pop_front();
            job.iter().for_each(|job| apart(|| crew.work_on(job)));
        });
    }

    fn work_on(&self, job: &Arc<Job<T>>) {
        lock(&self.begun).push(Arc::clone(job));
        match &job.task {
            Task::History(history) => {
                let history = lock(history).take();
                // The code below detects whether the job was taken away meanwhile.
                _ = history.map(|history| job.judge(history, &self.work));
            }
            Task::File(input) => {
                let (timer, mut done) = (self.timer(), 0);
                if let Some(state) = &mut *lock(&job.state) {
                    (state.timer, done) = (Some(Arc::clone(&timer)), state.results.len());
                }
                // The sink already knows if the caller wants no more.
                _ = read(input, &mut None, &self.options, (&timer, self.watchdog.meter()), &mut |history| {
                    if done > 0 {
                        done -= 1;
                        return ControlFlow::Continue(());
                    }
                    job.judge(history, &self.work)
                });
            }
        }
        lock(&self.begun).retain(|other| !Arc::ptr_eq(other, job));
        let state = lock(&job.state).take();
        if let Some(State { results, ending, held, .. }) = state {
            drop(held);
            self.buffer.fill(job.place, results);
            drop(ending);
        }
    }

    /// Continues without the threads that should have returned long ago.
    pub(super) fn look_after(self: &Arc<Self>) {
        let over = self.watchdog.overdue();
        let late = |job: &Arc<Job<T>>| {
            let stop = over.or_else(|| match lock(&job.state).as_ref()? {
                State { now: Some(now), .. } => now.desk.overdue(),
                State { timer, .. } => timer.as_ref()?.overdue(),
            });
            stop.map(|stop| (Arc::clone(job), stop))
        };
        let late: Vec<_> = lock(&self.begun).iter().filter_map(late).collect();
        if late.is_empty() {
            return;
        }
        let mut pool = lock(&self.pool);
        for (job, stop) in late {
            lock(&self.begun).retain(|other| !Arc::ptr_eq(other, &job));
            self.leave_behind(&job, stop, over.is_some());
            *lock(&self.lost) += 1;
        }
        match threads(self.threads) {
            // The old threads exit when all their work has ended.
            Ok(others) => {
                *lock(&self.lost) = 0;
                *pool = others;
            }
            // No thread is left, and the system gives no new ones.
            Err(_) if *lock(&self.lost) >= self.threads => {
                while let Some(job) = { lock(&self.waiting).pop_front() } {
                    self.leave_behind(&job, Stop::Memory, true);
                }
            }
            // The remaining threads do all the work.
            Err(_) => {}
        }
        let waiting = lock(&self.waiting).len();
        (0..waiting).for_each(|_| self.call(&pool));
    }

    /// Reports a job's results as far as they are known. The later histories of its file wait for another thread, unless the
    /// whole run is over, or the reading did not end.
    fn leave_behind(self: &Arc<Self>, job: &Job<T>, stop: Stop, is_over: bool) {
        let Some(State { mut results, now, ending, held, .. }) = lock(&job.state).take() else { return };
        drop(held);
        let (input, name) = match &job.task {
            Task::File(input) => (Some(input), input.name()),
            Task::History(history) => {
                (None, lock(history).as_ref().map(|history| history.name.clone()).unwrap_or_default())
            }
        };
        let unread = || match input {
            Some(input) => ReadHistory::unread(input, Fault::Stopped(stop)),
            None => ReadHistory::new(name.clone(), Err(Fault::Stopped(stop)), None),
        };
        let goes_on = now.is_some() && !is_over;
        // Of several histories in a file, the others were not read.
        let has_others = now.as_ref().is_some_and(|now| now.name != name) && input.is_some();
        let left = now.map(|Now { name, file, desk }| {
            let content = Err(Fault::LeftBehind(stop));
            ReadHistory { name, content, file, desk, position: Position(job.place, results.len()) }
        });
        results.push((self.work)(left.unwrap_or_else(unread)));
        if let Some(input) = input.filter(|_| goes_on) {
            let rest = Job::file(job.place, input.clone(), results, ending);
            return lock(&self.waiting).push_front(Arc::new(rest));
        }
        if has_others {
            results.push((self.work)(unread()));
        }
        self.buffer.fill(job.place, results);
        drop(ending);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
