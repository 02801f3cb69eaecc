//! The clients of a run: a thread each, and one more that enforces timeouts.
//!
//! A thread whose operation takes too long is abandoned: the operation is recorded as `info`, and a new thread with a new
//! connection and a new process name takes its place. So no client can hang a run, and none needs a timeout of its own.
//!
//! One lock guards the generator and the history. An operation begins under it before its request is sent, and ends under it after
//! its response has come, so the recorded interval contains the real one.

use super::warm_up::{Progress, WarmUp};
use super::{CONNECT, Settings, System, TICK};
use crate::history::{History, Invocation};
use crate::{Client, Counts, Error, Generator, Key, Node, Response, Session};
use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{Builder, sleep};
use std::time::{Duration, Instant};

/// The pause after an unknown outcome or a failed connection, so that an outage does not fill the history.
const BACKOFF: Duration = Duration::from_millis(50);

/// The pause after a refusal. A store that refuses at once would otherwise get little else to do.
const RETRY: Duration = Duration::from_millis(1);

/// The reason of an unknown outcome that the runner has decided.
const TIMED_OUT: &str = "timed out (--op-timeout)";

/// With this many abandoned threads still waiting, no more are started.
const ABANDONED: usize = 500;

pub(super) enum Phase {
    WarmUp(Box<WarmUp>),
    /// The warm-up has ended, and the other clients have not begun.
    Ready,
    Main,
    FinalReads,
    Done,
}

/// The place of one client. It passes from thread to thread.
#[derive(Default)]
struct Slot {
    /// The number of the thread that has it, if any.
    thread: Option<u64>,
    deadline: Option<Instant>,
    running: Option<Task>,
}

struct Task {
    invocation: Invocation,
    final_read: Option<FinalRead>,
}

#[derive(Clone, Copy)]
struct FinalRead {
    key: Key,
    times: u32,
}

pub(super) struct State {
    pub(super) phase: Phase,
    pub(super) history: History,
    pub(super) generator: Generator,
    slots: Vec<Slot>,
    final_reads: VecDeque<FinalRead>,
    processes: i64,
    threads_started: u64,
    threads_alive: usize,
    error: Option<String>,
}

struct Shared {
    state: Mutex<State>,
    nodes: Vec<Arc<dyn Node>>,
    replicas: Vec<Arc<dyn Node>>,
    timeout: Duration,
    begin: Instant,
    /// If the rate is limited: the time in which each client makes one operation.
    round: Option<Duration>,
}

/// Dropping them ends them.
pub(super) struct Workers {
    shared: Arc<Shared>,
}

impl Workers {
    pub(super) fn new(settings: &Settings, system: &System, history: History, generator: Generator) -> Self {
        let state = State {
            phase: Phase::Ready,
            history,
            generator,
            slots: Vec::new(),
            final_reads: VecDeque::new(),
            processes: 0,
            threads_started: 0,
            threads_alive: 0,
            error: None,
        };
        let shared = Shared {
            state: Mutex::new(state),
            nodes: system.nodes.clone(),
            replicas: system.replicas.clone(),
            timeout: settings.timeout,
            begin: Instant::now(),
            round: settings
                .rate
                .map(|rate| Duration::from_secs_f64(settings.clients as f64 / f64::from(rate.get())))
                .filter(|round| !round.is_zero()),
        };
        Self { shared: Arc::new(shared) }
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        self.shared.lock()
    }

    /// Begins a phase with this many clients.
    pub(super) fn start(&self, phase: Phase, clients: usize) -> Result<(), String> {
        let mut state = self.lock();
        state.phase = phase;
        if state.slots.is_empty() {
            let shared = Arc::clone(&self.shared);
            Builder::new()
                .spawn(move || shared.supervise())
                .map_err(|error| format!("cannot start a thread: {error}"))?;
        }
        state.slots.resize_with(clients.max(1), Slot::default);
        Ok(())
    }

    pub(super) fn begin_final_reads(&self) {
        let mut state = self.lock();
        state.final_reads =
            (0..state.generator.keys()).map(|key| FinalRead { key: Key(key), times: 0 }).collect();
        state.phase = Phase::FinalReads;
    }

    pub(super) fn unread_keys(&self) -> usize {
        let state = self.lock();
        let running = state.slots.iter().filter_map(|slot| slot.running.as_ref()?.final_read);
        state.final_reads.len() + running.count()
    }

    pub(super) fn counts(&self) -> Counts {
        self.lock().history.counts
    }

    pub(super) fn have_ended(&self) -> bool {
        self.lock().threads_alive == 0
    }

    /// Why the run cannot go on.
    pub(super) fn error(&self) -> Option<String> {
        let state = self.lock();
        let unwritable =
            || state.history.write_error.as_ref().map(|error| format!("cannot write the history: {error}"));
        state.error.clone().or_else(unwritable)
    }

    /// Records the operations that are still running as `info`.
    pub(super) fn abandon_all(&self) {
        let mut state = self.lock();
        state.phase = Phase::Done;
        (0..state.slots.len()).for_each(|slot| state.abandon(slot, "the run ended"));
    }
}

impl Drop for Workers {
    fn drop(&mut self) {
        self.abandon_all();
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Abandons threads that are late, and gives every slot a thread.
    fn supervise(self: Arc<Self>) {
        loop {
            let mut state = self.lock();
            if matches!(state.phase, Phase::Done) {
                return;
            }

            for slot in 0..state.slots.len() {
                if state.slots[slot].deadline.is_some_and(|deadline| deadline <= Instant::now()) {
                    state.abandon(slot, TIMED_OUT);
                }
                if state.slots[slot].thread.is_none() && state.threads_alive < state.slots.len() + ABANDONED {
                    self.spawn(&mut state, slot);
                }
            }
            drop(state);
            sleep(TICK);
        }
    }

    fn spawn(self: &Arc<Self>, state: &mut State, slot: usize) {
        state.threads_started += 1;
        let worker = Worker { shared: Arc::clone(self), slot, number: state.threads_started };

        match Builder::new().spawn(move || worker.run()) {
            Ok(_) => {
                state.slots[slot].thread = Some(state.threads_started);
                state.threads_alive += 1;
            }
            Err(error) => state.stop(format!("cannot start a thread: {error}")),
        }
    }
}

impl State {
    fn abandon(&mut self, slot: usize, reason: &str) {
        let Slot { deadline, running, .. } = std::mem::take(&mut self.slots[slot]);
        match running {
            Some(task) => self.complete(&task, &Err(Error::unknown(reason))),
            None if deadline.is_some() => self.connection_failed(&Error::unknown(reason)),
            None => {}
        }
    }

    fn stop(&mut self, error: String) {
        self.error.get_or_insert(error);
        self.phase = Phase::Done;
    }

    fn connection_failed(&mut self, error: &Error) {
        let message = format!("cannot connect: {error}");
        if matches!(error, Error::Fatal(_)) || matches!(self.phase, Phase::WarmUp(_)) {
            self.stop(message);
        } else {
            self.history.count_error(&Error::Unknown(message));
        }
    }

    /// The next operation of a process, if the phase has one.
    fn next(&mut self, session: &mut Session) -> Option<Task> {
        let mut final_read = None;
        let operation = match &mut self.phase {
            Phase::WarmUp(warm_up) => warm_up.opening().unwrap_or_else(|| self.generator.next(session)),
            Phase::Main => self.generator.next(session),
            Phase::FinalReads => {
                let read = final_read.insert(self.final_reads.pop_front()?);
                self.generator.final_read(read.key, session)
            }
            Phase::Ready | Phase::Done => return None,
        };
        Some(Task { invocation: self.history.invoke(session.process(), operation), final_read })
    }

    fn complete(&mut self, task: &Task, result: &Result<Response, Error>) {
        let operation = &task.invocation.operation;
        self.history.complete(&task.invocation, result);

        if let Some(FinalRead { key, times }) = task.final_read {
            let times = times + u32::from(result.is_ok());
            if result.as_ref().map_or(true, |response| self.generator.reads_again(response, times)) {
                self.final_reads.push_back(FinalRead { key, times });
            }
        }

        if let Err(Error::Fatal(message)) = result {
            self.stop(message.clone());
        } else if let Phase::WarmUp(warm_up) = &mut self.phase {
            match warm_up.observe(operation, result, &mut self.generator) {
                Progress::Running => {}
                Progress::Passed => self.phase = Phase::Ready,
                Progress::Failed(message) => self.stop(message),
            }
        }
    }
}

/// One thread. It is one process, and ends after an unknown outcome.
struct Worker {
    shared: Arc<Shared>,
    slot: usize,
    number: u64,
}

struct Connection {
    client: Box<dyn Client>,
    /// Extra time for the next operation.
    start_time: Duration,
}

impl Worker {
    fn run(self) {
        let panicked = catch_unwind(AssertUnwindSafe(|| self.work())).is_err();

        let mut state = self.shared.lock();
        state.threads_alive -= 1;
        if panicked {
            state.stop("a client panicked".into());
        }
        if state.slots[self.slot].thread == Some(self.number) {
            state.abandon(self.slot, "the client ended");
        }
    }

    /// The state, unless this thread has been abandoned.
    fn state(&self) -> Option<MutexGuard<'_, State>> {
        Some(self.shared.lock()).filter(|state| state.slots[self.slot].thread == Some(self.number))
    }

    fn work(&self) -> Option<()> {
        let mut primary = self.connect(&self.shared.nodes)?;
        let mut replica =
            if self.shared.replicas.is_empty() { None } else { Some(self.connect(&self.shared.replicas)?) };

        let mut state = self.state()?;
        let mut session = Session::new(state.processes);
        state.processes += 1;
        drop(state);

        loop {
            self.keep_rate()?;
            let mut state = self.state().filter(|state| !matches!(state.phase, Phase::Done))?;
            let Some(task) = state.next(&mut session) else {
                drop(state);
                sleep(TICK);
                continue;
            };

            let operation = task.invocation.operation.clone();
            let may_be_stale = matches!(state.phase, Phase::Main) && operation.is_read_only();
            let connection = replica.as_mut().filter(|_| may_be_stale).unwrap_or(&mut primary);
            let slot = &mut state.slots[self.slot];
            slot.deadline =
                Some(Instant::now() + self.shared.timeout + std::mem::take(&mut connection.start_time));
            slot.running = Some(task);
            drop(state);

            let result = connection.client.invoke(&operation);

            let mut state = self.state()?;
            state.slots[self.slot].deadline = None;
            let task = state.slots[self.slot].running.take()?;
            state.complete(&task, &result);
            drop(state);

            match result {
                Ok(response) => session.observe(&operation, &response),
                Err(Error::Refused(_)) => sleep(RETRY),
                Err(_) => {
                    sleep(BACKOFF);
                    return None;
                }
            }
        }
    }

    fn connect(&self, nodes: &[Arc<dyn Node>]) -> Option<Connection> {
        let node = nodes.get(self.slot.checked_rem(nodes.len())?)?;
        self.state()?.slots[self.slot].deadline = Some(Instant::now() + CONNECT);
        let client = node.connect();

        let mut state = self.state()?;
        state.slots[self.slot].deadline = None;
        match client {
            Ok(client) => Some(Connection { client, start_time: node.start_time() }),
            Err(error) => {
                state.connection_failed(&error);
                drop(state);
                sleep(BACKOFF);
                None
            }
        }
    }

    /// Waits for the next round. All clients begin a round together, or else quick operations would never overlap.
    fn keep_rate(&self) -> Option<()> {
        let Some(round) = self.shared.round else { return Some(()) };
        let rounds = self.shared.begin.elapsed().div_duration_f64(round).floor() + 1.0;
        let start = self.shared.begin + round.mul_f64(rounds);

        while let Some(left) = start.checked_duration_since(Instant::now())
            && matches!(self.state()?.phase, Phase::Main)
        {
            sleep(left.min(TICK * 10));
        }
        Some(())
    }
}
