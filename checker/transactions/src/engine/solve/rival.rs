//! Gives the [complete search](crate::search) a fair turn.
//!
//! Every procedure that may take long spends a budget and checks it. The search earns steps by what is spent, and takes them at
//! each check. So neither side starts again, and a check takes a small multiple of the time of the faster one. The first few passes
//! over the history earn nothing, so easy histories never pay for the search.

use super::super::counters::core;
use super::super::evidence::of_core;
use super::super::verdict::{Turns, one_pass};
use super::super::{IsolationDecision, Limits, Stop, Trial};
use crate::history::{Count, History, TransactionOutcome};
use crate::level::{Isolation, Level};
use crate::search::{Found, Search};
use std::cell::{Cell, OnceCell, RefCell};

/// The passes over the history after which the search begins.
const PASSES: u64 = 8;

pub(in super::super) struct Rival<'a> {
    trial: &'a Trial<'a>,
    level: Level,
    counts: &'a [Count],
    limits: Limits<'a>,
    earned: Cell<u64>,
    /// The search is made when it has its first turn.
    search: RefCell<Option<Search<'a>>>,
    /// The bytes that were reported to the caller.
    held: Cell<usize>,
    found: OnceCell<Found>,
}

impl<'a> Rival<'a> {
    pub(in super::super) fn new(trial: &'a Trial<'a>, level: Level, limits: Limits<'a>) -> Self {
        let (earned, held) = (Cell::new(0), Cell::new(0));
        Self {
            trial,
            level: level.of_items(),
            counts: &[],
            limits,
            earned,
            search: RefCell::new(None),
            held,
            found: OnceCell::new(),
        }
    }

    /// The work of both sides so far, in steps of the search.
    pub(in super::super) fn work(&self) -> u64 {
        one_pass(self.trial.history)
            + self.earned.get()
            + self.search.borrow().as_ref().map_or(0, Search::steps)
    }

    /// The verdict, if the search has found it.
    pub(in super::super) fn verdict(&self) -> Option<IsolationDecision> {
        let (trial, history) = (self.trial, self.trial.history);
        let mut named = match self.found.get()? {
            Found::Order(order) => {
                return trial.witness_of(self.level, order.clone()).map(IsolationDecision::Consistent);
            }
            Found::Never(_) if history.is_guessed() => {
                return Some(IsolationDecision::Unknown(Stop::Beginning));
            }
            Found::Never(stuck) => stuck.clone(),
        };
        if named.is_empty() {
            named.extend(
                history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted),
            );
        }
        let violation = match history.has_counters() {
            true => core(self.level, named),
            false => of_core(trial.scene(self.level), named),
        };
        Some(IsolationDecision::Violated(Box::new(violation)))
    }

    /// Searches without a rival, up to the limit.
    fn alone(&self) -> IsolationDecision {
        let stop = self.search_until(self.limits.work.unwrap_or(u64::MAX)).err().unwrap_or(Stop::Work);
        self.verdict().unwrap_or(IsolationDecision::Unknown(stop))
    }

    /// Searches until it has taken this many steps in all.
    fn search_until(&self, steps: u64) -> Result<(), Stop> {
        let sources = &self.trial.sources;
        if self.level.isolation() == Isolation::ReadUncommitted || !sources.faults.is_empty() {
            return Ok(());
        }
        let mut search = self.search.borrow_mut();
        let search =
            search.get_or_insert_with(|| Search::new(self.trial.history, sources, self.counts, self.level));
        while self.found.get().is_none() && !search.is_over() && search.steps() < steps {
            if let Some(found) = search.turn() {
                self.found.get_or_init(|| found);
                break;
            }
            let more = search.bytes().saturating_sub(self.held.get());
            self.held.set(self.held.get() + more);
            let is_full = self.limits.memory.is_some_and(|memory| !memory.hold(more));
            if is_full || self.limits.stop.is_some_and(|stop| stop()) {
                return Err(Stop::Interrupted);
            }
        }
        if self.found.get().is_some() { Err(Stop::Work) } else { Ok(()) }
    }
}

impl Turns for Rival<'_> {
    fn earn(&self, steps: u64) {
        self.earned.set(self.earned.get() + steps);
    }

    fn catch_up(&self) -> Result<(), Stop> {
        match self.earned.get().checked_sub(PASSES * one_pass(self.trial.history)) {
            Some(steps) => self.search_until(steps),
            None => Ok(()),
        }
    }
}

impl Trial<'_> {
    /// The verdict of the search alone, and its work. The limit counts steps of the search.
    pub(in super::super) fn searched(&self, level: Level, limits: Limits<'_>) -> (IsolationDecision, u64) {
        let rival = Rival::new(self, level, limits);
        (rival.alone(), rival.work())
    }

    /// Like [`search`](Self::search), for a history that counts rows. A violation names those whom the search could not serve.
    #[must_use]
    pub fn search_counts(
        history: &History,
        counts: &[Count],
        level: Level,
        limits: Limits<'_>,
    ) -> IsolationDecision {
        let history = history.without_results(counts);
        let Ok(trial) = Trial::new(&history) else { return IsolationDecision::Unknown(Stop::Work) };
        Rival { counts, ..Rival::new(&trial, level, limits) }.alone()
    }
}
