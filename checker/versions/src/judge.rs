//! Decides whether a versioned store can have given the answers and sent the watch events of a history.
//!
//! Each answer has the store's revision, which gives its place in the order. [`plan`] sorts the answers into that order, and
//! [`evidence`] sorts the watch events. [`search`] replays the store, and finds the makers of the unclaimed revisions, which no
//! answered operation claims. [`order`] checks real time and compactions, and returns the order that explains everything.
//!
//! O(n log n) for n operations, entries of answers and events, as long as the observations show which operation made each
//! revision.

mod blame;
mod evidence;
mod guess;
mod leases;
mod order;
mod plan;
mod rooms;
mod search;
mod state;
mod tally;

use crate::history::{History, Revision};
use crate::violation::{Fault, Violation};
use plan::Plan;
use rustc_hash::FxHashMap;
use search::{Failure, Search};

/// What a check may spend.
#[derive(Clone, Copy)]
pub struct Limits<'a> {
    /// The step budget, in addition to the 20 steps per operation that are always allowed. A step assumes that an operation made
    /// a revision, or checks an operation again after such an assumption.
    pub steps: u64,
    /// Called from time to time. The check ends if it returns true.
    pub stop: &'a dyn Fn() -> bool,
}

impl Default for Limits<'_> {
    fn default() -> Self {
        Self { steps: 50_000_000, stop: &|| false }
    }
}

impl std::fmt::Debug for Limits<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Limits").field("steps", &self.steps).finish_non_exhaustive()
    }
}

/// The result of checking a history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// A correct store can have given these answers, with the operations in this order. Operations of unknown outcome that are
    /// not listed did not happen.
    Consistent(Vec<usize>),
    /// No correct store can have given these answers.
    Violated(Violation),
    /// There is no answer.
    Unknown(Doubt),
}

/// Why there is no answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Doubt {
    /// The steps were used up, or the caller asked to stop.
    Stopped,
    /// A lease was granted more than once, revoked more than once, or used before the answer to its grant. So the order of its
    /// operations is not known.
    Lease(i64),
    /// This is the first revision that a client saw, and no recorded operation can have made the earlier ones. So the store was
    /// not empty when the recording began.
    NotEmpty(Revision),
    /// There are more ways to assign makers to revisions than were tried.
    Suppositions,
}

impl std::fmt::Display for Doubt {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Stopped => write!(f, "it was not found out who made which revision"),
            Self::Lease(lease) => write!(
                f,
                "nobody can say when lease {lease} was there: it was granted or revoked more than once, or used before its \
                 grant was answered; let the server choose its number"
            ),
            Self::NotEmpty(first) => write!(
                f,
                "the first answer has revision {first}, and no operation made those before: the store was not empty when the \
                 recording began; begin with an empty store"
            ),
            Self::Suppositions => {
                write!(f, "the operations of unknown outcome can be placed in more ways than were tried")
            }
        }
    }
}

/// Checks a history.
///
/// # Complexity
/// O(n log n) for n operations, entries and events, if the observations show which operation made each revision. The rest is a
/// search that [`Limits::steps`] bounds.
#[must_use]
pub fn judge(history: &History, limits: &Limits<'_>) -> Verdict {
    if let Some(lease) = leases::unclear(history) {
        return Verdict::Unknown(Doubt::Lease(lease));
    }
    let plan = match Plan::new(history) {
        Ok(plan) => plan,
        Err(violation) => return refuted(history, blame::blame(history, *violation), false),
    };
    let steps = limits.steps.saturating_add(20 * history.len() as u64);
    let mut found = Vec::new();
    let mut accept = |assignment: &search::Assignment| {
        found = order::order(&plan, assignment)?;
        Ok(())
    };
    let guesses = if plan.guesses { guess::guess(&plan) } else { FxHashMap::default() };
    // First try only alternatives that are related to a conflict. That is usually enough.
    let mut result = Search::new(&plan, &guesses, steps, true).run(&mut accept, limits.stop);
    if matches!(result, Err(Failure::Narrowed)) {
        result = Search::new(&plan, &guesses, steps, false).run(&mut accept, limits.stop);
    }
    match result {
        Ok(()) => Verdict::Consistent(found.into_iter().map(|op| op as usize).collect()),
        Err(Failure::Stopped | Failure::Narrowed) => Verdict::Unknown(Doubt::Stopped),
        Err(Failure::Violated(violation)) => {
            let rough = violation.supposed && plan.is_rough()
                || violation.fault == Fault::Compaction && plan.may_be_compacted();
            refuted(history, violation, rough)
        }
    }
}

/// Reports a violation, unless the recording may have caused it.
fn refuted(history: &History, violation: Violation, rough: bool) -> Verdict {
    if rough {
        return Verdict::Unknown(Doubt::Suppositions);
    }
    if let Fault::NoMaker | Fault::Ahead { .. } = violation.fault
        && let Some(first) = leases::first_revision(history)
        && first > 2
        && violation.revision <= first
    {
        return Verdict::Unknown(Doubt::NotEmpty(first));
    }
    Verdict::Violated(violation)
}
