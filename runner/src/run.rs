//! One run, from the start of its servers to their end.
//!
//! 1. Start the servers, connect to every node, and create the run's table (`lifecycle`).
//! 2. One client runs alone (`warm_up`), and then the others start (`readiness`).
//! 3. All clients run (`workers`, `state`), while faults come and go (`nemesis`).
//! 4. Heal, and read every key, if need be until the nodes agree (`convergence`) or up to a last write (`drain`).
//! 5. Remove the table, and end the servers.
//!
//! Whatever ends a step early, the last step is taken. After a panic, dropping the [`Targets`] heals and ends the servers.

mod convergence;
mod coverage;
mod drain;
mod host;
mod lifecycle;
mod nemesis;
mod quota;
mod readiness;
mod stalls;
mod state;
mod summary;
mod warm_up;
mod workers;

pub use coverage::Coverage;
pub use host::{Work, host};
pub use quota::Quota;
pub use summary::Summary;

use crate::faults::{Ended, Fault, Targets};
use crate::history::History;
use crate::{Counts, Environment, Folder, Node, Secrets, Workload};
use state::Phase;
use std::io::Write;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use warm_up::WarmUp;
use workers::Workers;

const TICK: Duration = Duration::from_millis(10);

/// How long a connection may take.
const CONNECT: Duration = Duration::from_secs(5);

/// How long a server may take to recover, or to create or remove a table.
const RECOVERY: Duration = Duration::from_secs(60);

/// The longest time between two rounds of final reads.
const ROUND: Duration = Duration::from_secs(2);

/// What to run.
#[derive(Debug)]
pub struct Settings {
    /// Which operations.
    pub workload: Workload,
    /// The number of concurrent clients.
    pub clients: usize,
    /// The number of keys in use at a time; `None` to vary it.
    pub keys: Option<usize>,
    /// The workload also deletes keys.
    pub deletes: bool,
    /// The store takes a bank that nobody has opened for a new one, so banks can be retired.
    pub has_many_banks: bool,
    /// How long the clients run.
    pub duration: Duration,
    /// The most operations a second, of all clients together.
    pub rate: Option<NonZeroU32>,
    /// It decides the sequences of operations and of faults.
    pub seed: u64,
    /// After this time the outcome of an operation is unknown.
    pub timeout: Duration,
    /// How long servers, replicas and adapters may take to become ready.
    pub start_timeout: Duration,
    /// The system may be starting, although the run has not started it. So errors are waited out.
    pub may_be_starting: bool,
    /// How long the final reads are repeated while they do not agree; `None` if they need not.
    pub settle: Option<Duration>,
    /// The kinds of faults. They take turns.
    pub faults: Vec<Fault>,
    /// Other kinds begin and end while one has its turn.
    pub overlaps: bool,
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
    /// A shell command that runs once before the clients start.
    pub setup: Option<String>,
    /// A shell command that runs once after they have ended.
    pub teardown: Option<String>,
    /// The variables of these two.
    pub environment: Environment,
}

impl System {
    fn all_nodes(&self) -> Vec<Arc<dyn Node>> {
        self.nodes.iter().chain(&self.replicas).cloned().collect()
    }

    /// The names of all nodes. One that repeats gets its number.
    fn names(&self) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for (node, number) in self.all_nodes().iter().zip(1..) {
            let name = node.name();
            names.push(if names.contains(&name) { format!("{name} (node {number})") } else { name });
        }
        names
    }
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
    let mut run = Run::new(settings, system, file, interrupt, display);

    let result = run.set_up().and_then(|()| run.test());
    run.note(result);
    run.note_adapter_crashes();
    run.tear_down();
    run.finish()
}

/// Why a run ends early.
#[derive(Clone)]
enum Stop {
    /// A response was impossible, which decides every model.
    Impossible,
    /// The store crashed, or did not recover.
    Failed(String),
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
    /// The store may hold data of the run.
    has_data: bool,
    /// The run has come as far as its set-up command.
    needs_teardown: bool,
    summary: Summary,
}

impl<'a> Run<'a> {
    fn new(
        settings: &'a Settings,
        system: System,
        file: Box<dyn Write + Send>,
        interrupt: &'a AtomicBool,
        display: &'a mut dyn FnMut(Status<'_>),
    ) -> Self {
        let Settings { workload, header, secrets, .. } = settings;
        let history = History::new(file, *workload, header, &system.names(), secrets.clone());
        Self {
            settings,
            workers: Workers::new(settings, &system, history),
            system,
            interrupt,
            display,
            end: None,
            has_data: false,
            needs_teardown: false,
            summary: Summary::default(),
        }
    }

    fn test(&mut self) -> Result<(), Stop> {
        let warm_up = WarmUp::new(self.settings.warms_up);
        self.workers.enter(Phase::WarmUp(Box::new(warm_up)));
        self.workers.start(1, self.patience())?;
        while matches!(self.workers.lock().phase, Phase::WarmUp(_)) {
            let activity =
                if self.workers.are_ready() { "one client runs alone" } else { "starting a client" };
            self.wait(TICK, activity)?;
        }

        self.tick("starting the clients")?;
        self.workers.start(self.settings.clients, self.patience())?;
        while !self.workers.are_ready() {
            self.wait(TICK, "starting the clients")?;
        }

        self.system.targets.prepare();
        let begin = Instant::now();
        let end = begin + self.settings.duration;
        self.end = Some(end);
        // Not in the warm-up, which would blame the adapter for a condition that the store ignores.
        self.workers.lock().generator.invite_refusals();
        self.workers.enter(Phase::Main);
        let result = self.inject_faults(end);
        self.summary.elapsed = begin.elapsed();
        result?;

        self.read_everything()
    }

    /// A lost write shows only if its key is read afterwards.
    fn read_everything(&mut self) -> Result<(), Stop> {
        self.workers.lock().begin_final_reads();
        let settle = self.settings.settle.unwrap_or_default();
        let deadline = Instant::now() + settle;

        let mut round = TICK * 2;
        let mut is_last = settle.is_zero();
        while self.await_final_reads()? {
            let stale = self.workers.lock().stale_reads();
            if stale.is_empty() {
                break;
            }
            if is_last {
                let warning =
                    format!("the final reads still disagreed after {} s (--settle)", settle.as_secs_f64());
                self.summary.warnings.push(warning);
                break;
            }

            self.wait(
                round.min(deadline.saturating_duration_since(Instant::now())),
                "waiting for the nodes to agree",
            )?;
            round = ROUND.min(round * 2);
            is_last = Instant::now() >= deadline;
            self.workers.lock().repeat(&stale);
        }
        self.workers.lock().record_vanished();
        self.tick("final reads")
    }

    /// Waits as long as the final reads make progress. Returns whether all have completed.
    fn await_final_reads(&mut self) -> Result<bool, Stop> {
        let Settings { timeout, start_timeout, may_be_starting, .. } = *self.settings;
        let recovery = match (self.summary.faults.is_empty(), may_be_starting) {
            (true, _) => Duration::ZERO,
            (false, true) => start_timeout,
            (false, false) => RECOVERY,
        };
        let patience = recovery.max(CONNECT + timeout);

        let mut fewest = usize::MAX;
        let mut completed = 0;
        let mut deadline = Instant::now();
        loop {
            let left = self.workers.lock().outstanding();
            if left < fewest {
                fewest = left;
                completed = self.workers.counts().ok;
                deadline = Instant::now() + patience;
            }
            if left == 0 || Instant::now() >= deadline || self.system.targets.are_all_lost() {
                if left > 0 && self.workers.counts().ok == completed && self.must_answer() {
                    return Err(Stop::Failed(self.silence(patience)));
                }
                self.summary.outstanding_reads = left;
                return Ok(left == 0);
            }
            self.wait(TICK, "final reads")?;
        }
    }

    /// Whether the store must stay up. It may refuse a damaged file, and the user's own fault may do anything.
    fn must_stay_up(&self) -> bool {
        self.end.is_some()
            && !self.summary.faults.iter().any(|&fault| fault.damages_files() || fault == Fault::Command)
    }

    /// Whether silence is the store's failure. A node or a function that has never worked points at the set-up instead.
    fn must_answer(&self) -> bool {
        let Coverage { nodes, functions, .. } = &self.workers.lock().coverage;
        self.must_stay_up()
            && nodes.iter().map(|node| &node.1).chain(functions.values()).all(|counts| counts.ok > 0)
    }

    fn silence(&self, patience: Duration) -> String {
        let seconds = patience.as_secs();
        match self.summary.faults.last().map(|fault| fault.name()) {
            Some(fault) => format!(
                "the store did not recover from the fault `{fault}`: no final read completed for {seconds} s (--start-timeout)"
            ),
            None => format!("the store stopped answering: no final read completed for {seconds} s"),
        }
    }

    /// An adapter beside servers is only their client, and may well die with them.
    fn note_adapter_crashes(&mut self) {
        let Targets { adapters, servers, .. } = &self.system.targets;
        if self.must_stay_up() && servers.is_empty() {
            self.summary.failures.extend(adapters.iter().filter_map(|adapter| adapter.crash()));
        }
    }

    fn finish(mut self) -> Summary {
        // A client may have found a reason after the last look.
        self.note(self.workers.stop().map_or(Ok(()), Err));

        self.summary.warnings.extend(self.system.targets.warnings());

        let mut state = self.workers.lock();
        state.history.flush();
        self.summary.complete(self.settings, &state);
        drop(state);

        self.summary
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
        match self.system.targets.watch() {
            // A server that survived its kill keeps the next one from starting.
            Err(Ended::Crashed(message)) if self.must_stay_up() && self.summary.missed_faults.is_empty() => {
                return Err(Stop::Failed(message));
            }
            Err(Ended::Crashed(message) | Ended::Other(message)) => return Err(Stop::Error(message)),
            Ok(()) => {}
        }
        self.workers.stop().map_or(Ok(()), Err)
    }

    fn show(&mut self, activity: &str) {
        let time_left =
            self.end.map_or(self.settings.duration, |end| end.saturating_duration_since(Instant::now()));
        (self.display)(Status { activity, time_left, counts: self.workers.counts() });
    }

    fn note(&mut self, result: Result<(), Stop>) {
        match result {
            Ok(()) | Err(Stop::Impossible) => {}
            Err(Stop::Interrupted) => self.summary.was_interrupted = true,
            Err(Stop::Failed(message)) => {
                self.summary.failures.push(message);
                // Its files show why, so nothing may change them.
                self.system.targets.folders.iter_mut().for_each(Folder::keep);
                self.has_data &= self.system.targets.processes() == 0;
            }
            Err(Stop::Error(message)) => _ = self.summary.error.get_or_insert(message),
        }
    }
}
