//! Searches that can be stopped at any time and resumed in another run, with the same answer, byte for byte.
//!
//! # Problem
//! After an hour, the state of a search is a memo of configurations, a stack and a frontier. To resume, that state must be saved
//! completely, and from one moment. But limits can stop a search anywhere, even in the middle of a step.
//!
//! # Algorithm
//! Such a search checks the limits only where it rests: between two steps, where it can go on as if nothing had happened. Its
//! tables are counted by their own meter, which never refuses anything. When it rests, it also saves its state on request. State
//! numbers are only valid for one machine, so the machine is [traced]: it records a path to each of its states, and another
//! machine replays these paths.
//!
//! # Complexity
//! No cost for a search that is not saved. Saving takes some nanoseconds for each configuration. Resuming takes the same, plus
//! one step for each state.

mod bytes;
pub(crate) mod traced;

pub(crate) use bytes::{Reader, Writer};

use super::Pace;
use crate::engine::work;
use crate::limits::{Meter, Running, SavedSearches, Stop};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use traced::Traced;

/// See the module.
pub(crate) struct Saving<'a> {
    /// The limits of the check.
    limits: &'a Meter,
    /// The memory that the tables of the search use.
    tables: &'a Meter,
    /// The part of that memory that was charged to the check.
    charged: Mutex<u64>,
    searches: &'a SavedSearches,
    machines: &'a [Traced<'a>],
    name: &'a (dyn Fn() -> u128 + Sync),
    operations: usize,
    /// Searches of fewer steps are not saved.
    pub least_steps: u64,
    /// Set once the search is a long one.
    running: OnceLock<Running>,
}

impl<'a> Saving<'a> {
    /// For a search whose tables are charged to `tables`. If it takes long, it is asked for its `name`, which only searches of
    /// the same problem share. Computing the name costs a little for each of the `operations`.
    pub(crate) fn new(
        limits: &'a Meter,
        tables: &'a Meter,
        searches: &'a SavedSearches,
        machines: &'a [Traced<'a>],
        (name, operations): (&'a (dyn Fn() -> u128 + Sync), usize),
        pace: &Pace,
    ) -> Self {
        let least_steps = work::steps(pace.rest);
        let (charged, running) = (Mutex::new(0), OnceLock::new());
        Self { limits, tables, charged, searches, machines, name, operations, least_steps, running }
    }

    /// The number of steps from which saving a search is worthwhile. Its name takes one step for each operation.
    pub(crate) fn effort(&self) -> u64 {
        self.least_steps.max(self.operations as u64)
    }

    /// Whether the search should rest, because it has to end or to save its state.
    pub(crate) fn is_to_rest(&self) -> bool {
        self.is_asked() || self.stop().is_some()
    }

    /// Whether it should save its state.
    pub(crate) fn is_asked(&self) -> bool {
        self.running.get().is_some_and(|running| running.is_asked(self.searches))
    }

    /// The limit that is reached.
    pub(crate) fn stop(&self) -> Option<Stop> {
        self.charge(self.tables.spent());
        self.limits.check().err().or_else(|| self.limits.is_full().then_some(Stop::Memory))
    }

    /// Tells the check the current size of the tables.
    fn charge(&self, now: u64) {
        // Without the lock, one thread could refund memory that another has not charged yet.
        let mut charged = self.charged.lock().unwrap_or_else(PoisonError::into_inner);
        self.limits.shift(std::mem::replace(&mut *charged, now), now);
    }

    /// Marks the search as long, and returns the state that it had when it was stopped.
    pub(crate) fn begin(&self) -> Option<Arc<Vec<u8>>> {
        self.running.get_or_init(|| Running::begin(self.searches, (self.name)())).before(self.searches)
    }

    /// Opens the result of [`begin`](Self::begin): whether it is the answer, and the rest of it. After this the machines know all
    /// its states.
    pub(crate) fn open<'r>(&self, state: &'r [u8]) -> Option<(bool, Reader<'r>)> {
        let mut from = Reader::new(state);
        let is_answer = from.flag()?;
        if !is_answer {
            self.machines.iter().try_for_each(|machine| machine.load(&mut from))?;
        }
        Some((is_answer, from))
    }

    /// Saves the state of the search, or its answer, if it is a long search.
    pub(crate) fn save(&self, is_answer: bool, write: impl FnOnce(&mut Writer)) {
        let Some(running) = self.running.get() else { return };
        running.save(self.searches, || {
            let mut out = Writer::default();
            out.put(is_answer);
            if !is_answer {
                self.machines.iter().for_each(|machine| machine.save(&mut out));
            }
            write(&mut out);
            out.into_bytes()
        });
    }

    /// The search rests. It saves its state if that is requested or a limit is reached.
    ///
    /// # Errors
    /// The limit.
    pub(crate) fn rest(&self, write: impl FnOnce(&mut Writer)) -> Result<(), Stop> {
        let stop = self.stop();
        if stop.is_some() || self.is_asked() {
            self.save(false, write);
        }
        stop.map_or(Ok(()), Err)
    }
}

impl Drop for Saving<'_> {
    fn drop(&mut self) {
        self.charge(0);
    }
}
