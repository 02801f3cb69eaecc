//! Checks a history against a level, and returns a verdict with its evidence.
//!
//! Problem: is there a choice of the source of each read, of the order of versions, and of what each transaction saw, that
//! satisfies the level?
//!
//! Algorithm: find the sources, and the faults of single reads. Then build a graph of all orders that must hold, and make
//! assumptions for the rest. If the graph has no cycle, its order is the witness. A cycle that depends on no assumption is the
//! violation. Otherwise the cycles become clauses, and a SAT solver finds the next assumptions. So a history with known sources
//! and versions takes one pass, and other histories take as many passes as there are open questions.
//!
//! Work beyond a few passes is shared with the complete search for a serial order, so a history that is easy for either is easy.
//!
//! Correctness: each level forbids the cycles of its definition (Adya 1999; Cerone & Gotsman 2016; Biswas & Enea 2019). A clause
//! excludes only choices that lead to a cycle, and each round excludes at least one of finitely many assignments.
//!
//! Complexity: O(n) per round, and O(n · sessions) for causality. If values repeat, or are overwritten unread, the levels from
//! parallel snapshot isolation up are NP-complete. When the budget runs out, the result is [`IsolationDecision::Unknown`].

mod accesses;
mod attempt;
mod choices;
mod clocks;
mod counters;
mod cycles;
mod evidence;
mod lessons;
mod mend;
mod nearby;
mod pasts;
mod saturate;
mod scene;
mod schedule;
mod solve;
mod strong;
mod verdict;
mod versions;
mod weak;
mod weakest;
mod witness;

pub use verdict::{IsolationDecision, Limits, Memory, Stop};

use crate::anomaly::Anomaly;
use crate::certificate::{Violation, Witness};
use crate::history::{History, HistoryError};
use crate::level::{Isolation, Level, Strength};
use crate::sources::Sources;
use accesses::Accesses;
use scene::Scene;
use solve::rival::Rival;
use std::sync::{Arc, OnceLock};
use tribunal_base::limits::Purpose;
use verdict::Budget;
use witness::Replayed;

/// A history that is prepared for checks against any number of levels.
#[derive(Debug)]
pub struct Trial<'a> {
    history: &'a History,
    known: Arc<Known>,
    purpose: Purpose,
}

/// Facts about a history that do not depend on the level. A [`Trial`] can continue from them.
#[derive(Debug)]
pub struct Known {
    sources: Sources,
    accesses: OnceLock<Accesses>,
    ended: OnceLock<Vec<u32>>,
    /// A total order, if one is found quickly.
    replayed: OnceLock<Option<Replayed>>,
    /// One that took longer, or transactions that fit into no order.
    supposed: OnceLock<Option<Result<Replayed, Vec<u32>>>>,
}

impl std::ops::Deref for Trial<'_> {
    type Target = Known;

    fn deref(&self) -> &Known {
        &self.known
    }
}

impl<'a> Trial<'a> {
    /// Finds the source of each read. O(n).
    ///
    /// # Errors
    /// If an element was appended to a list twice.
    pub fn new(history: &'a History) -> Result<Self, HistoryError> {
        let sources = Sources::of(history)?;
        let (accesses, ended) = (OnceLock::new(), OnceLock::new());
        let (replayed, supposed) = (OnceLock::new(), OnceLock::new());
        Ok(Self::resume(history, Arc::new(Known { sources, accesses, ended, replayed, supposed })))
    }

    /// Continues from the facts that [`known`](Self::known) returned for the same history.
    #[must_use]
    pub fn resume(history: &'a History, known: Arc<Known>) -> Self {
        Self { history, known, purpose: Purpose::FULL }
    }

    /// The same trial for a caller that may need less evidence.
    #[must_use]
    pub fn for_purpose(self, purpose: Purpose) -> Self {
        Self { purpose, ..self }
    }

    /// The facts found so far.
    #[must_use]
    pub fn known(&self) -> Arc<Known> {
        Arc::clone(&self.known)
    }

    fn accesses(&self) -> &Accesses {
        self.accesses.get_or_init(|| Accesses::new(&self.sources, self.history.len()))
    }

    fn scene(&self, level: Level) -> Scene<'_> {
        let ended: &[u32] =
            if level.needs_times() { self.ended.get_or_init(|| scene::by_end(self.history)) } else { &[] };
        Scene { history: self.history, sources: &self.sources, level, ended }
    }

    /// Checks the history against a level. If the history has no times, real time orders no transactions.
    ///
    /// # Examples
    /// ```
    /// use tribunal_transactions::engine::{Limits, Trial, IsolationDecision};
    /// use tribunal_transactions::history::{Builder, NIL, TransactionOutcome};
    /// use tribunal_transactions::level::Level;
    ///
    /// // Two transactions read what the other one is about to write.
    /// let mut builder = Builder::new();
    /// for (session, read, written) in [(0, 0, 1), (1, 1, 0)] {
    ///     builder.begin(session, TransactionOutcome::Committed, None);
    ///     builder.read(read, NIL);
    ///     builder.write(written, 7);
    /// }
    /// let history = builder.finish().unwrap();
    /// let trial = Trial::new(&history).unwrap();
    /// let judge = |level| trial.judge(Level::from_name(level).unwrap(), Limits::default());
    /// assert!(matches!(judge("snapshot-isolation"), IsolationDecision::Consistent(_)));
    /// let IsolationDecision::Violated(violation) = judge("serializable") else { panic!() };
    /// assert_eq!(violation.anomaly.name(), "G2-item (write skew)");
    /// ```
    #[must_use]
    pub fn judge(&self, level: Level, limits: Limits<'_>) -> IsolationDecision {
        self.explained(level, limits, |trial| trial.first(level, limits))
    }

    /// Like [`judge`](Self::judge), by the complete search for a serial order alone. It refutes only the levels that have one.
    #[must_use]
    pub fn search(&self, level: Level, limits: Limits<'_>) -> IsolationDecision {
        self.explained(level, limits, |trial| trial.searched(level, limits))
    }

    /// Whether the level is violated, if that is found within the limits, and how much work it took. No evidence is made smaller.
    #[must_use]
    pub fn is_violated(&self, level: Level, limits: Limits<'_>) -> (Option<bool>, u64) {
        if let Some(found) = self.without_misses(level)
            && let Ok(trial) = Trial::new(&found.history)
        {
            return trial.is_violated(level, limits);
        }
        let (verdict, work) = self.first(level, limits);
        let is_known = !matches!(verdict, IsolationDecision::Unknown(_));
        (is_known.then_some(matches!(verdict, IsolationDecision::Violated(_))), work)
    }

    /// The history that repeatable read is about, if it differs.
    fn without_misses(&self, level: Level) -> Option<crate::history::Found> {
        (level.isolation() == Isolation::RepeatableRead).then(|| self.history.without_misses())?
    }

    /// The verdict of a procedure, with the smallest evidence that a few times its work can find.
    fn explained(
        &self,
        level: Level,
        limits: Limits<'_>,
        by: impl Fn(&Trial<'_>) -> (IsolationDecision, u64),
    ) -> IsolationDecision {
        let explain = |trial: &Trial<'_>| match by(trial) {
            (IsolationDecision::Violated(violation), work) if self.purpose.wants_small_evidence => {
                IsolationDecision::Violated(weakest::explained(trial, violation, work, limits))
            }
            (other, _) => other,
        };
        if let Some(found) = self.without_misses(level)
            && let Ok(trial) = Trial::new(&found.history)
        {
            return explain(&trial).of_whole(self.history, &found);
        }
        explain(self)
    }

    /// The verdict with the first evidence that is found, and its work in steps of the complete search.
    fn first(&self, level: Level, limits: Limits<'_>) -> (IsolationDecision, u64) {
        let rival = Rival::new(self, level, limits);
        let verdict = match self.decide(level, &Budget::new(limits, &rival)) {
            Ok(Ok(witness)) => IsolationDecision::Consistent(witness),
            Ok(Err(violation)) => IsolationDecision::Violated(violation),
            Err(stop) => rival.verdict().unwrap_or(IsolationDecision::Unknown(stop)),
        };
        (verdict, rival.work())
    }

    fn decide(&self, level: Level, budget: &Budget<'_>) -> Result<Result<Witness, Box<Violation>>, Stop> {
        let level = level.of_items();
        let uncommitted = level.isolation() == Isolation::ReadUncommitted;
        let refutes = |anomaly: Anomaly| !uncommitted || anomaly.refutes() == Isolation::ReadUncommitted;
        if let Some(fault) = self.sources.faults.iter().find(|fault| refutes(fault.anomaly)) {
            return Ok(Err(Box::new(evidence::of_fault(self.history, fault))));
        }
        if let Some(torn) = self.torn(level) {
            return Ok(Err(Box::new(torn)));
        }
        if self.history.has_counters() {
            return match self.solve_rest(level, budget)? {
                Ok(_) => counters::judge(self, level, budget),
                violated => Ok(violated),
            };
        }
        match self.soon(level) {
            Some(witness) => Ok(Ok(witness)),
            None => self.solve_rest(level, budget),
        }
    }
}

/// The weakest level of an isolation.
const fn plain(isolation: Isolation) -> Level {
    Level::new(isolation, Strength::Free)
}
