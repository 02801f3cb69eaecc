//! One run, from the start of its servers to their end.
//!
//! 1. Start the servers, connect to every node, and create the run's table.
//! 2. One client runs alone (`warm_up`).
//! 3. All clients run (`workers`), while faults come and go.
//! 4. Heal, and read every key.
//! 5. Remove the table, and end the servers.
//!
//! Whatever ends a step early, the last step is taken. After a panic, dropping the [`Targets`] heals and ends the servers.

mod summary;
mod warm_up;
mod workers;

pub use summary::Summary;

use crate::faults::{Fault, Targets};
use crate::history::History;
use crate::{Client, Counts, Error, Generator, Node, Secrets, Workload};
use fastrand::Rng;
use std::io::Write;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};
use warm_up::WarmUp;
use workers::{Phase, Workers};

const TICK: Duration = Duration::from_millis(10);

/// How long a connection, or the creation or removal of a table, may take.
const CONNECT: Duration = Duration::from_secs(5);

/// How long a server may take to start or to recover.
const RECOVERY: Duration = Duration::from_secs(60);

/// What to run.
#[derive(Debug)]
pub struct Settings {
    /// Which operations.
    pub workload: Workload,
    /// The number of concurrent clients.
    pub clients: usize,
    /// The number of keys in use at a time.
    pub keys: usize,
    /// How long the clients run.
    pub duration: Duration,
    /// The most operations a second, of all clients together.
    pub rate: Option<NonZeroU32>,
    /// It decides the sequences of operations and of faults.
    pub seed: u64,
    /// After this time the outcome of an operation is unknown.
    pub timeout: Duration,
    /// The kinds of faults. They take turns.
    pub faults: Vec<Fault>,
    /// The average time without a fault, and the average length of one.
    pub fault_interval: Duration,
    /// Stop if a client that runs alone gets a wrong result, because the client's code is the likely cause.
    pub warms_up: bool,
    /// Leave the run's data in the store.
    pub keeps_data: bool,
    /// What the header of the history says about the run.
    pub header: serde_json::Value,
    /// What no history or message may show.
    pub secrets: Secrets,
}

/// The system under test.
#[derive(Default)]
pub struct System {
    /// Clients are spread over these nodes. The first one creates and removes the run's table.
    pub nodes: Vec<Arc<dyn Node>>,
    /// Read-only operations go to these nodes, if there are any.
    pub replicas: Vec<Arc<dyn Node>>,
    /// What faults act on.
    pub targets: Targets,
}

/// How far a run is.
#[derive(Clone, Copy, Debug)]
pub struct Status<'a> {
    /// The current step, or the current fault.
    pub activity: &'a str,
    /// How much of the duration is left.
    pub time_left: Duration,
    /// The operations so far.
    pub counts: Counts,
}

/// Runs a workload, and writes its history to `file`. Setting `interrupt` ends the run early. `display` is called many times a second.
pub fn run(
    settings: &Settings,
    system: System,
    file: Box<dyn Write + Send>,
    interrupt: &AtomicBool,
    display: &mut dyn FnMut(Status<'_>),
) -> Summary {
    let history = History::new(file, settings.workload, &settings.header, settings.secrets.clone());
    let generator = Generator::new(settings.workload, settings.keys, settings.seed);
    let workers = Workers::new(settings, &system, history, generator);
    let mut run =
        Run { settings, system, workers, interrupt, display, end: None, summary: Summary::default() };

    match run.set_up() {
        Ok(()) => {
            let result = run.test();
            run.note(result);
            run.tear_down();
        }
        Err(stop) => run.note(Err(stop)),
    }
    run.finish()
}

/// Why a run ends early.
enum Stop {
    Interrupted,
    Error(String),
}

impl From<String> for Stop {
    fn from(message: String) -> Self {
        Self::Error(message)
    }
}

struct Run<'a> {
    settings: &'a Settings,
    system: System,
    workers: Workers,
    interrupt: &'a AtomicBool,
    display: &'a mut dyn FnMut(Status<'_>),
    /// When the duration is over, once it has begun.
    end: Option<Instant>,
    summary: Summary,
}

impl Run<'_> {
    fn set_up(&mut self) -> Result<(), Stop> {
        self.tick("starting")?;
        self.system.targets.heal()?;

        let nodes: Vec<_> = self.system.nodes.iter().chain(&self.system.replicas).cloned().collect();
        let patience = if self.system.targets.servers.is_empty() { Duration::ZERO } else { RECOVERY };
        for node in &nodes {
            let deadline = Instant::now() + patience;
            while let Err(error) = self.with_client(node, "connecting", |_| Ok(())) {
                self.tick("connecting")?;
                if matches!(error, Error::Fatal(_)) || Instant::now() >= deadline {
                    return Err(format!("cannot connect to {}: {error}", node.name()).into());
                }
                self.wait(TICK * 10, "waiting for the server")?;
            }
        }

        let first = nodes.first().ok_or_else(|| "there is no node to connect to".to_owned())?;
        match self.with_client(first, "setting up", |client| client.set_up()) {
            Ok(()) => Ok(()),
            Err(error) => {
                // After a definite error, whatever has the run's name is not the run's.
                if matches!(error, Error::Unknown(_)) {
                    _ = self.with_client(first, "cleaning up", |client| client.clean_up(0));
                }
                Err(format!("cannot create the run's data in {}: {error}", first.name()).into())
            }
        }
    }

    fn test(&mut self) -> Result<(), Stop> {
        let warm_up = WarmUp::new(self.workers.lock().generator.opening(), self.settings.warms_up);
        self.workers.start(Phase::WarmUp(Box::new(warm_up)), 1)?;
        while matches!(self.workers.lock().phase, Phase::WarmUp(_)) {
            self.wait(TICK, "one client runs alone")?;
        }
        self.tick("starting the clients")?;

        let begin = Instant::now();
        let end = begin + self.settings.duration;
        self.end = Some(end);
        self.workers.start(Phase::Main, self.settings.clients)?;
        let result = self.inject_faults(end);
        self.summary.elapsed = begin.elapsed();
        result?;

        self.read_everything()
    }

    /// Lets the faults take turns until the end, with quiet times between them.
    fn inject_faults(&mut self, end: Instant) -> Result<(), Stop> {
        let mut random = Rng::with_seed(!self.settings.seed);
        let mut faults = self.settings.faults.clone();
        random.shuffle(&mut faults);

        let time_left = || end.saturating_duration_since(Instant::now());
        for &fault in faults.iter().cycle() {
            let quiet = self.settings.fault_interval.mul_f64(0.5 + random.f64());
            let length = self.settings.fault_interval.mul_f64(0.5 + random.f64());
            let target = random.usize(..self.system.targets.count(fault).max(1));

            // A system that is broken again before it has recovered tests nothing.
            let completed = self.workers.counts().ok;
            while self.workers.counts().ok == completed && !time_left().is_zero() {
                self.wait(TICK, "recovering")?;
            }
            self.wait(quiet.min(time_left()), "no fault")?;
            if time_left().is_zero() {
                break;
            }
            self.inject(fault, target, length.min(time_left()))?;
        }
        self.wait(time_left(), "no fault")
    }

    fn inject(&mut self, fault: Fault, target: usize, length: Duration) -> Result<(), Stop> {
        let System { nodes, replicas, targets } = &mut self.system;
        if targets.count(fault) == 0 {
            return Err(format!("the fault `{}` has nothing to act on", fault.name()).into());
        }
        let name = targets.describe(fault, target);
        let is_whole_system = targets.servers.len() == 1 && nodes.len() == 1 && replicas.is_empty();
        let unknown_before = self.workers.counts().info;

        let start = self.workers.lock().history.now();
        let injected = targets.inject(fault, target);
        if fault == Fault::Kill && is_whole_system {
            self.workers.lock().history.crash();
        }
        let waited = injected.map_err(Stop::from).and_then(|()| self.wait(length, &name));

        let healed = self.system.targets.heal();
        self.workers.lock().history.fault(&name, start);
        self.summary.faults.push(fault);
        if fault == Fault::Pause && length > self.settings.timeout + self.settings.timeout / 4 {
            *self.summary.unknown_in_long_pauses.get_or_insert(0) +=
                self.workers.counts().info - unknown_before;
        }

        healed?;
        waited
    }

    /// A lost write shows only if its key is read afterwards.
    fn read_everything(&mut self) -> Result<(), Stop> {
        self.workers.begin_final_reads();
        let patience =
            if self.summary.faults.is_empty() { CONNECT + self.settings.timeout } else { RECOVERY };

        let mut unread = usize::MAX;
        let mut deadline = Instant::now();
        loop {
            let left = self.workers.unread_keys();
            if left < unread {
                unread = left;
                deadline = Instant::now() + patience;
            }
            if left == 0 || Instant::now() >= deadline {
                self.summary.unread_keys = left;
                return Ok(());
            }
            self.wait(TICK, "final reads")?;
        }
    }

    fn tear_down(&mut self) {
        let healed = self.system.targets.heal();
        self.note(healed.map_err(Stop::from));

        // An abandoned client could write again after its key has been removed.
        self.workers.lock().phase = Phase::Done;
        self.linger(self.settings.timeout.min(CONNECT) + Duration::from_secs(1), |run| {
            run.workers.have_ended()
        });
        self.workers.abandon_all();

        if !self.settings.keeps_data {
            self.summary.left_behind = self.clean_up().err().map(|error| error.to_string());
        }
    }

    fn clean_up(&mut self) -> Result<(), Error> {
        let node = Arc::clone(&self.system.nodes[0]);
        let keys = self.workers.lock().generator.keys();
        let patience = if self.summary.faults.is_empty() { Duration::ZERO } else { CONNECT * 3 };
        let deadline = Instant::now() + patience;

        loop {
            match self.with_client(&node, "cleaning up", move |client| client.clean_up(keys)) {
                Err(Error::Unknown(_) | Error::Refused(_))
                    if Instant::now() < deadline && self.system.targets.watch().is_ok() =>
                {
                    self.linger(TICK * 10, |_| false);
                }
                result => return result,
            }
        }
    }

    fn finish(mut self) -> Summary {
        self.system.nodes.iter().chain(&self.system.replicas).for_each(|node| node.close());

        let mut state = self.workers.lock();
        state.history.flush();
        self.summary.complete(self.settings, &state.history);
        drop(state);

        self.summary
    }

    /// Does some work on a new connection, and gives up if it hangs.
    fn with_client(
        &mut self,
        node: &Arc<dyn Node>,
        activity: &str,
        work: impl FnOnce(&mut dyn Client) -> Result<(), Error> + Send + 'static,
    ) -> Result<(), Error> {
        let (sender, events) = channel();
        let node = Arc::clone(node);
        let thread = std::thread::Builder::new().spawn(move || {
            let result = node.connect().and_then(|mut client| {
                _ = sender.send(None);
                work(&mut *client)
            });
            _ = sender.send(Some(result));
        });
        thread.map_err(Error::unknown)?;

        // Removing many keys takes longer than connecting, but an interrupted run does not wait for it as long.
        let begin = Instant::now();
        let mut is_connected = false;
        loop {
            let limit =
                if is_connected && !self.interrupt.load(Ordering::Relaxed) { RECOVERY } else { CONNECT };
            match events.recv_timeout(TICK) {
                Ok(None) => is_connected = true,
                Ok(Some(result)) => return result,
                Err(RecvTimeoutError::Timeout) if begin.elapsed() < limit => self.show(activity),
                Err(RecvTimeoutError::Timeout) => {
                    return Err(Error::Unknown(format!("no response within {} s", limit.as_secs())));
                }
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(Error::Fatal("the client panicked".into()));
                }
            }
        }
    }

    /// Lets time pass, unless the run must stop.
    fn wait(&mut self, time: Duration, activity: &str) -> Result<(), Stop> {
        let until = Instant::now() + time;
        loop {
            self.tick(activity)?;
            match until.checked_duration_since(Instant::now()) {
                Some(left) => std::thread::sleep(left.min(TICK)),
                None => return Ok(()),
            }
        }
    }

    /// Lets time pass until `is_done`, even if the run must stop.
    fn linger(&mut self, time: Duration, is_done: impl Fn(&Self) -> bool) {
        let until = Instant::now() + time;
        while !is_done(self) && Instant::now() < until {
            self.show("cleaning up");
            std::thread::sleep(TICK);
        }
    }

    fn tick(&mut self, activity: &str) -> Result<(), Stop> {
        self.show(activity);
        if self.interrupt.load(Ordering::Relaxed) {
            return Err(Stop::Interrupted);
        }
        self.system.targets.watch()?;
        self.workers.error().map_or(Ok(()), |error| Err(error.into()))
    }

    fn show(&mut self, activity: &str) {
        let time_left =
            self.end.map_or(self.settings.duration, |end| end.saturating_duration_since(Instant::now()));
        (self.display)(Status { activity, time_left, counts: self.workers.counts() });
    }

    fn note(&mut self, result: Result<(), Stop>) {
        match result {
            Ok(()) => {}
            Err(Stop::Interrupted) => self.summary.was_interrupted = true,
            Err(Stop::Error(message)) => _ = self.summary.error.get_or_insert(message),
        }
    }
}
