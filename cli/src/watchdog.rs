//! Watches over the work: ends it when a signal asks for that (SIGINT, SIGTERM), when the process holds too much memory, or when the
//! time of the whole run is over.
//!
//! Work that can be ended takes a [`StopHandle`], whose flag the engine looks at. One thread polls the signal and the
//! resident memory, a few dozen times a second; on too much memory it ends whatever is running then, so that the verdict
//! is `unknown` and not a kill by the operating system. A second signal ends the process at once.

use super::progress::Meter;
use super::{memory, process};
use crate::report::{Exit, Look, Role};
use std::io::{IsTerminal, Write, stderr};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};
use std::time::{Duration, Instant};
use tribunal_checker::limits::{Limits, Stop};

const POLL: Duration = Duration::from_millis(20);

/// How long to wait for work after a limit or a signal. The remaining steps then fit into one second.
const GRACE: Duration = Duration::from_millis(750);

/// How long a command with little output may take to report after all work was stopped.
#[cfg(feature = "check")]
pub(crate) const SOON: Duration = Duration::from_millis(1_500);
/// The time to report for a command that may have pages to write.
pub(crate) const LATE: Duration = Duration::from_secs(30);

/// How long new work waits for stopped work to free its memory.
const PATIENCE: Duration = Duration::from_millis(500);

/// The watchdog of one run.
#[derive(Debug)]
pub(crate) struct Watchdog {
    /// Where the work of the run is counted.
    pub(crate) meter: OnceLock<Arc<Meter>>,
    signal: Arc<AtomicBool>,
    /// How long after all work was stopped the process is ended, if it is still running.
    patience: Duration,
    /// Bytes that the process may hold; found out when they are first needed.
    memory: OnceLock<u64>,
    /// When the run has to be over.
    end: OnceLock<Instant>,
    /// The bytes that the process held at the last poll.
    held: AtomicU64,
    /// Why and when it was first seen that no more work should begin.
    over: OnceLock<(Stop, Instant)>,
    /// The flags of all work that may still run. As long as a flag is in use, it is raised when its work must stop.
    flags: Mutex<Vec<(Weak<AtomicBool>, Why)>>,
}

/// Why a flag was raised, and when.
type Why = Arc<OnceLock<(Stop, Instant)>>;

/// The handle that stops a piece of work.
#[derive(Debug)]
pub(crate) struct StopHandle {
    flag: Arc<AtomicBool>,
    why: Why,
    /// When the time of a check is over.
    end: Mutex<Option<Instant>>,
}

impl StopHandle {
    /// Why the work was ended, if it was.
    pub(crate) fn stopped(&self) -> Option<Stop> {
        let stopped = self.flag.load(Ordering::SeqCst);
        stopped.then(|| self.why.get().map_or(Stop::Interrupted, |why| why.0))
    }

    /// The limit that the work has passed by more than [`GRACE`].
    pub(crate) fn overdue(&self) -> Option<Stop> {
        let end = *self.end.lock().unwrap_or_else(PoisonError::into_inner);
        let late = end.map(|end| (Stop::Timeout, end));
        late.into_iter()
            .chain(self.why.get().copied())
            .find(|(_, since)| is_past(*since))
            .map(|(stop, _)| stop)
    }
}

/// Whether a moment is longer ago than the grace period.
pub(crate) fn is_past(moment: Instant) -> bool {
    moment.checked_add(GRACE).is_some_and(|end| Instant::now() >= end)
}

impl Watchdog {
    /// Starts to watch, until the last reference is dropped. When all work has to stop, the process ends after `patience`, even
    /// if it has not reported its results. `memory` is the process's limit, by default [`memory::default_limit`].
    /// The flag `signal` stops the work.
    pub(crate) fn start(memory: Option<u64>, signal: Arc<AtomicBool>, patience: Duration) -> Arc<Self> {
        let watchdog = Arc::new(Self {
            meter: OnceLock::new(),
            signal,
            patience,
            memory: memory.map_or_else(OnceLock::new, |bytes| OnceLock::from(most_of(bytes))),
            end: OnceLock::new(),
            held: AtomicU64::new(u64::MAX),
            over: OnceLock::new(),
            flags: Mutex::default(),
        });
        let weak = Arc::downgrade(&watchdog);
        // Where no thread can be started, as in WebAssembly, the engine keeps the time of a check by itself.
        _ = std::thread::Builder::new().name("watchdog".into()).spawn(move || {
            process::tells();
            let mut starved = None;
            while let Some(watchdog) = weak.upgrade() {
                watchdog.poll(&mut starved);
                drop(watchdog);
                std::thread::sleep(POLL);
            }
        });
        watchdog
    }

    /// The meter of the run.
    pub(crate) fn meter(&self) -> &Meter {
        self.meter.get_or_init(Arc::default)
    }

    /// Whether a signal has come.
    pub(crate) fn interrupted(&self) -> bool {
        self.signal.load(Ordering::SeqCst)
    }

    /// Sets the deadline of the run. Only the first call counts.
    pub(crate) fn end_at(&self, end: Instant) {
        _ = self.end.set(end);
    }

    /// The reason why no more work should begin, if any.
    pub(crate) fn over(&self) -> Option<Stop> {
        let late = || self.end.get().is_some_and(|&end| Instant::now() >= end).then_some(Stop::Timeout);
        let over = self.interrupted().then_some(Stop::Interrupted).or_else(late);
        match self.over.get() {
            Some(&(stop, _)) => Some(stop),
            None => over.inspect(|&stop| _ = self.over.set((stop, Instant::now()))),
        }
    }

    /// Like `over`, but only after the grace period has passed.
    pub(crate) fn overdue(&self) -> Option<Stop> {
        self.over()?;
        self.over.get().filter(|(_, since)| is_past(*since)).map(|(stop, _)| *stop)
    }

    /// A handle that stops new work. After a signal it is stopped from the beginning.
    pub(crate) fn stop_handle(&self) -> Arc<StopHandle> {
        let over = self.over().map(|stop| (stop, Instant::now()));
        let flag = Arc::new(AtomicBool::new(over.is_some()));
        let why = Arc::new(over.map_or_else(OnceLock::new, OnceLock::from));
        let mut flags = self.flags.lock().unwrap_or_else(PoisonError::into_inner);
        flags.retain(|(flag, _)| flag.strong_count() > 0);
        flags.push((Arc::downgrade(&flag), Arc::clone(&why)));
        Arc::new(StopHandle { flag, why, end: Mutex::default() })
    }

    /// The limits of one check, which `handle` can end: its tables may take what the process does not hold yet.
    pub(crate) fn limits(&self, timeout: Option<Duration>, handle: &StopHandle) -> Limits {
        *handle.end.lock().unwrap_or_else(PoisonError::into_inner) =
            timeout.and_then(|timeout| Instant::now().checked_add(timeout));
        Limits {
            timeout,
            memory: Some(self.room()),
            interrupt: Some(Arc::clone(&handle.flag)),
            ..Limits::default()
        }
    }

    /// The bytes that the process may hold.
    fn memory(&self) -> u64 {
        *self.memory.get_or_init(|| most_of(memory::default_limit()))
    }

    /// What the process holds now; more than there is, if the system gives it no more.
    fn held(&self) -> u64 {
        let held = if process::is_starved() { u64::MAX } else { memory::resident().unwrap_or(0) };
        self.held.store(held, Ordering::Relaxed);
        held
    }

    /// The memory that is left. If there is none, waits a little for stopped work to free some.
    fn room(&self) -> u64 {
        // Measuring takes as long as checking a small history. If there was plenty of memory a moment ago, assume there still is.
        let (held, memory) = (self.held.load(Ordering::Relaxed), self.memory());
        if held < memory / 8 {
            return memory - held;
        }
        let begin = Instant::now();
        loop {
            let room = memory.saturating_sub(self.held());
            if room > 0 || begin.elapsed() > PATIENCE || self.interrupted() {
                return room;
            }
            std::thread::sleep(POLL);
        }
    }

    fn poll(&self, starved: &mut Option<Instant>) {
        let (held, memory) = (self.held(), self.memory());
        process::brake(held > memory.saturating_add(memory / 7));
        *starved = process::is_starved().then(|| starved.unwrap_or_else(Instant::now));
        if starved.is_some_and(is_past) {
            // Stopping the running work was not enough.
            _ = self.over.set((Stop::Memory, Instant::now()));
        }
        if let Some(stop) = self.overdue()
            && let Some(&(_, since)) = self.over.get()
            && since.elapsed() > self.patience
            && process::is_own()
        {
            let error = Look::detect(stderr().is_terminal()).paint(Role::Bad, "error");
            // `eprintln!` would panic on a closed pipe, and the process would go on.
            _ = writeln!(stderr(), "{error}: ended ({stop}) before all results were printed");
            std::process::exit(Exit::Unknown as i32);
        }
        let stop = self.over().or_else(|| (held > memory).then_some(Stop::Memory));
        let Some(stop) = stop else { return };
        let flags = self.flags.lock().unwrap_or_else(PoisonError::into_inner);
        for (flag, why) in flags.iter() {
            if let Some(flag) = flag.upgrade().filter(|flag| !flag.load(Ordering::SeqCst)) {
                _ = why.set((stop, Instant::now()));
                flag.store(true, Ordering::SeqCst);
            }
        }
    }
}

/// Work stops a little before the limit, because tables grow between two polls.
fn most_of(bytes: u64) -> u64 {
    bytes - bytes / 8
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ended(handle: &StopHandle) -> Option<Stop> {
        let begin = Instant::now();
        while handle.stopped().is_none() && begin.elapsed() < Duration::from_secs(60) {
            std::thread::sleep(POLL);
        }
        handle.stopped()
    }

    #[test]
    #[cfg(target_os = "linux")]
    #[ignore = "slow: waits for memory to be freed"]
    fn too_much_memory_ends_the_work() {
        let watchdog = Watchdog::start(Some(1), Arc::default(), Duration::MAX);
        let handle = watchdog.stop_handle();
        assert_eq!(ended(&handle), Some(Stop::Memory));
        assert_eq!(watchdog.limits(None, &handle).memory, Some(0));
    }

    #[test]
    #[ignore = "slow: waits for several polls"]
    fn work_within_its_limits_goes_on() {
        let watchdog = Watchdog::start(Some(u64::MAX), Arc::default(), Duration::MAX);
        let handle = watchdog.stop_handle();
        std::thread::sleep(3 * POLL);
        assert_eq!(handle.stopped(), None);
    }
}
