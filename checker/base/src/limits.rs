//! Limits on time and memory, and interruption. A check that reaches a limit ends as `unknown`.

mod allowance;
mod asked;
mod guard;
mod lane;
mod procedures;
mod purpose;
mod saved;
mod scope;

pub use allowance::Allowance;
pub use asked::{Premise, applies, ask_for_answer, is_left_out, is_used, search_by, try_ask};
pub use guard::{GRACE, in_time, watched};
pub use procedures::{Asked, Procedures};
pub use purpose::Purpose;
pub use saved::{Running, SavedSearches};
pub(crate) use scope::is_alone;
pub use scope::{Here, apart, ask, ask_at, ask_for, notebook, with_notebook, within};

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// What a check may spend. The default is no limit.
#[derive(Clone, Default, Debug)]
pub struct Limits {
    /// Time for one history and model.
    pub timeout: Option<Duration>,
    /// Bytes that the tables of one check may take together (memo, states, steps). The caller must subtract the other memory of
    /// the process, above all the history.
    pub memory: Option<u64>,
    /// Set to true to end the check soon.
    pub interrupt: Option<Arc<AtomicBool>>,
    /// Threads for one check; `None` = rayon's current pool.
    pub threads: Option<usize>,
}

/// Why a check ended without a verdict.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Stop {
    /// The time was up.
    Timeout,
    /// The tables had grown to the limit.
    Memory,
    /// The caller asked for it.
    Interrupted,
    /// The number of steps that the caller gave was used up.
    Budget,
    /// A stream continued with something that cannot be checked without operations that were already dropped.
    Forgotten,
    /// Only the last calls of a killed run show a violation, and its history lacks the calls that were in flight.
    Killed,
    /// The engine found a violation that the verifier refutes.
    Bug,
}

impl Stop {
    /// The `reason` of an `unknown` verdict.
    #[must_use]
    pub fn reason(self) -> &'static str {
        match self {
            Self::Timeout => "timeout",
            Self::Memory => "memory",
            Self::Interrupted => "interrupted",
            Self::Budget => "budget",
            Self::Forgotten => "forgotten",
            Self::Killed => "killed",
            Self::Bug => "bug",
        }
    }
}

impl fmt::Display for Stop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.reason())
    }
}

/// The clock and the interruption of a [`Meter`].
#[derive(Clone, Default, Debug)]
pub struct Watch {
    deadline: Option<Instant>,
    interrupt: Option<Arc<AtomicBool>>,
}

impl Watch {
    /// Starts the clock.
    fn start(limits: &Limits) -> Self {
        let deadline = limits.timeout.and_then(|timeout| Instant::now().checked_add(timeout));
        Self { deadline, interrupt: limits.interrupt.clone() }
    }

    /// The limit that is reached, if any.
    pub fn over(&self) -> Option<Stop> {
        if self.interrupt.as_ref().is_some_and(|flag| flag.load(Ordering::Relaxed)) {
            return Some(Stop::Interrupted);
        }
        self.deadline.is_some_and(|deadline| Instant::now() >= deadline).then_some(Stop::Timeout)
    }

    /// The time that is left, or the maximum duration if there is no limit.
    fn left(&self) -> Duration {
        self.deadline.map_or(Duration::MAX, |deadline| deadline.saturating_duration_since(Instant::now()))
    }
}

/// The memory that tables take.
#[derive(Default, Debug)]
struct Bytes {
    now: AtomicU64,
    /// Kept only in a lane.
    peak: AtomicU64,
}

/// The place of a task in a race.
#[derive(Clone, Debug)]
pub(crate) struct Rank {
    pub(crate) own: usize,
    /// The lowest number that has decided so far.
    pub(crate) winner: Arc<AtomicUsize>,
}

impl Rank {
    pub(crate) fn has_lost(&self) -> bool {
        self.winner.load(Ordering::Relaxed) < self.own
    }
}

/// What a check has spent: shared by its threads.
#[derive(Debug)]
pub struct Meter {
    watch: Watch,
    memory: u64,
    spent: Arc<Bytes>,
    /// Set once another thread of the same check has its answer.
    done: Arc<AtomicBool>,
    /// Its place in each race that it is in.
    pub(crate) ranks: Vec<Rank>,
    is_lane: bool,
    /// Where long searches save their state.
    saved: Option<Arc<SavedSearches>>,
    /// The work that procedures have [reported](Self::spend), and how much they may do.
    work: (AtomicU64, u64),
    allowance: Option<Allowance>,
    purpose: Purpose,
}

impl Meter {
    /// Starts the clock.
    #[must_use]
    pub fn start(limits: &Limits) -> Self {
        Self {
            watch: Watch::start(limits),
            memory: limits.memory.unwrap_or(u64::MAX),
            spent: Arc::default(),
            done: Arc::default(),
            ranks: Vec::new(),
            is_lane: false,
            saved: None,
            work: (AtomicU64::new(0), u64::MAX),
            allowance: scope::allowance(),
            purpose: Purpose::FULL,
        }
    }

    /// The same limits for a procedure that may do only so much work. A unit is about one look at a state.
    pub fn with_work(&self, most: u64) -> Self {
        Self {
            watch: self.watch.clone(),
            memory: self.memory,
            spent: Arc::clone(&self.spent),
            done: Arc::clone(&self.done),
            ranks: self.ranks.clone(),
            is_lane: self.is_lane,
            saved: self.saved.clone(),
            work: (AtomicU64::new(0), most),
            allowance: self.allowance.clone(),
            purpose: self.purpose,
        }
    }

    /// Like [`check`](Self::check), after this much more work.
    ///
    /// # Errors
    /// Also [`Stop::Budget`], if the work is used up.
    pub fn spend(&self, work: usize) -> Result<(), Stop> {
        self.work.0.fetch_add(work as u64, Ordering::Relaxed);
        if self.worked() > self.work.1 { Err(Stop::Budget) } else { self.check() }
    }

    /// Tells the [`Allowance`] of work in steps of a search that has few operations in flight. A look must
    /// follow.
    pub fn report_steps(&self, steps: usize) {
        if let Some(allowance) = &self.allowance {
            allowance.take_steps(steps);
        }
    }

    /// The work that was [spent](Self::spend).
    pub fn worked(&self) -> u64 {
        self.work.0.load(Ordering::Relaxed)
    }

    /// The work that may still be [spent](Self::spend).
    pub fn work_left(&self) -> u64 {
        self.work.1.saturating_sub(self.worked())
    }

    /// The same meter for a check with another purpose.
    pub fn for_purpose(self, purpose: Purpose) -> Self {
        Self { purpose, ..self }
    }

    /// What the caller needs of the check.
    pub fn purpose(&self) -> Purpose {
        self.purpose
    }

    /// The same meter, with a place where long searches save their state.
    pub fn saving(self, saved: Option<&Arc<SavedSearches>>) -> Self {
        Self { saved: saved.cloned(), ..self }
    }

    /// Where long searches save their state.
    pub fn saved(&self) -> Option<&SavedSearches> {
        self.saved.as_deref()
    }

    /// A meter that never stops anything.
    #[must_use]
    pub fn unlimited() -> Self {
        Self { allowance: None, ..Self::start(&Limits::default()) }
    }

    /// Looks at the clock and at the interruption. Costs a few dozen nanoseconds: call it between steps of user code,
    /// and every few hundred steps of the engine's own.
    ///
    /// # Errors
    /// The limit that is reached.
    pub fn check(&self) -> Result<(), Stop> {
        if self.done.load(Ordering::Relaxed)
            || self.ranks.iter().any(Rank::has_lost)
            || self.allowance.as_ref().is_some_and(|allowance| !allowance.take())
        {
            return Err(Stop::Interrupted);
        }
        self.watch.over().map_or(Ok(()), Err)
    }

    /// As [`check`](Self::check), in every 65,536th step: for loops whose steps are cheap.
    ///
    /// # Errors
    /// The limit that is reached.
    #[inline]
    pub fn check_at(&self, step: usize) -> Result<(), Stop> {
        if step & 0xffff == 0xffff { self.check() } else { Ok(()) }
    }

    /// The time that is left; `None` = no limit.
    #[must_use]
    pub fn left(&self) -> Option<Duration> {
        self.watch.deadline.map(|_| self.watch.left())
    }

    /// What is left of the limits with which the meter started.
    pub fn rest_of(&self, limits: &Limits) -> Limits {
        Limits { timeout: self.left(), ..limits.clone() }
    }

    /// Takes `bytes` more for tables.
    ///
    /// # Errors
    /// If that is over the limit. The bytes stay charged.
    pub fn charge(&self, bytes: usize) -> Result<(), Stop> {
        if self.add_bytes(bytes as u64) > self.memory { Err(Stop::Memory) } else { Ok(()) }
    }

    /// Returns the new total. The sum wraps around, so this can also subtract.
    fn add_bytes(&self, bytes: u64) -> u64 {
        let total = self.spent.now.fetch_add(bytes, Ordering::Relaxed).wrapping_add(bytes);
        if self.is_lane {
            self.spent.peak.fetch_max(total, Ordering::Relaxed);
        }
        total
    }

    /// Gives bytes back.
    pub fn refund(&self, bytes: usize) {
        self.spent.now.fetch_sub(bytes as u64, Ordering::Relaxed);
    }

    /// Updates the charge for some tables to their current size.
    ///
    /// # Errors
    /// As [`charge`](Self::charge).
    pub fn recharge(&self, charged: &mut usize, now: usize) -> Result<(), Stop> {
        let before = std::mem::replace(charged, now);
        if now > before {
            return self.charge(now - before);
        }
        self.refund(before - now);
        Ok(())
    }

    /// Records that some tables have grown or shrunk, without checking the limit.
    pub fn shift(&self, before: u64, now: u64) {
        self.add_bytes(now.wrapping_sub(before));
    }

    /// Whether more is taken than the limit allows.
    pub fn is_full(&self) -> bool {
        self.spent() > self.memory
    }

    /// The bytes taken now.
    #[must_use]
    pub fn spent(&self) -> u64 {
        self.spent.now.load(Ordering::Relaxed)
    }

    /// Tells the other threads of this check to stop: the answer is known.
    pub fn finish(&self) {
        self.done.store(true, Ordering::Relaxed);
    }
}

/// The bytes that a procedure's tables take. They are refunded when it ends.
#[derive(Debug)]
pub struct Charged<'a> {
    meter: &'a Meter,
    bytes: usize,
}

impl<'a> Charged<'a> {
    /// Starts with no bytes charged.
    pub fn new(meter: &'a Meter) -> Self {
        Self { meter, bytes: 0 }
    }

    /// Sets the number of bytes that are taken now.
    ///
    /// # Errors
    /// If that is over the limit.
    pub fn now(&mut self, bytes: usize) -> Result<(), Stop> {
        let before = std::mem::replace(&mut self.bytes, bytes);
        if bytes > before {
            self.meter.charge(bytes - before)
        } else {
            self.meter.refund(before - bytes);
            Ok(())
        }
    }
}

impl Drop for Charged<'_> {
    fn drop(&mut self) {
        self.meter.refund(self.bytes);
    }
}
