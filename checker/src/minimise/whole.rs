//! From a violation to a smallest part of the history that still shows it.
//!
//! # Problem
//! A history of a million operations violates a model. Which few of them show it? Not every part that violates the model is good
//! enough. If we leave out the write that a read returned, the rest is violated although nothing was wrong. The part must be
//! *sound*: if it is violated, so is the whole.
//!
//! # Algorithm
//! 1. The rules build a graph of what each operation needs. A part that holds everything its operations need is sound.
//! 2. The certificate names operations. Together with all that they need, they usually violate the model already. If they do not,
//!    larger and larger parts are tried: a prefix of their objects' history, their objects, everything.
//! 3. Delta debugging (Zeller & Hildebrandt, "Simplifying and isolating failure-inducing input", TSE 2002) leaves out chunks of
//!    operations, with all that need them, as long as the rest violates the model. The chunks shrink down to single operations.
//!    An oracle checks each rest.
//!
//! # Why it is correct
//! Soundness composes: each step leaves a sound part of the previous part, which is checked as a history of its own. The result
//! is *one-minimal*: no further operation can be left out together with the operations that need it. All orders and budgets are
//! counted, so the result is the same in every run, unless a limit of time or memory is reached.
//!
//! # Complexity
//! One verdict on a part for each attempt; O(m log m) attempts for m operations in most cases, O(m²) at worst, bounded by
//! [`ShrinkOptions::effort`].

use super::delta::{self, Attempt};
use super::part::{Case, Part};
use super::{rules, start};
use crate::evidence::Refutation;
use crate::history::{History, OpId};
use std::ops::Range;
use tribunal_base::sort::Sort;

/// Checks a history. It also gets the effort that is left.
pub(crate) type Oracle<'a> = &'a mut dyn FnMut(&History, u64) -> Reply;

/// The result of checking a part.
pub(crate) struct Reply {
    /// `None` if it is unknown.
    pub is_violated: Option<bool>,
    /// The effort that the check took, beyond one for each operation.
    pub cost: u64,
}

/// A smallest violated part.
pub(crate) struct Smallest {
    /// Its operations, ascending.
    pub operations: Vec<OpId>,
    /// The operations among them whose results are cut off.
    pub pending: Vec<OpId>,
    /// The part as a history of its own.
    pub history: History,
    /// No further operation can be left out together with the operations that need it.
    pub minimal: bool,
}

/// A run, with its budget and its oracle.
pub(crate) struct Run<'a> {
    case: Case<'a>,
    oracle: Oracle<'a>,
    /// Whether a limit has been reached.
    over: &'a dyn Fn() -> bool,
    /// How many operations all parts that are tried may have together.
    effort: u64,
    /// The oracle answered every question.
    complete: bool,
    /// The operations that must stay, ascending.
    kept: Vec<OpId>,
}

/// Beyond that many operations, no attempt is made to leave out one that merely comes late.
const LATE: usize = 2_000;

/// The share of the effort that an unanswered question costs, so that the run ends after a few dozen of them.
const UNANSWERED: u64 = 4;

impl<'a> Run<'a> {
    /// Takes the case to shrink, its oracle, and the budget.
    pub(crate) fn new(case: Case<'a>, oracle: Oracle<'a>, over: &'a dyn Fn() -> bool, effort: u64) -> Self {
        Self { case, oracle, over, effort, complete: true, kept: Vec::new() }
    }

    /// Takes only parts that have these ascending operations, as far as the model looks at them.
    pub(crate) fn keeping(mut self, kept: &[OpId]) -> Self {
        self.kept = kept.iter().copied().filter(|&op| self.case.judges(op)).collect();
        self
    }

    /// The smallest violated part that is found, starting from the refutation of the whole.
    pub(crate) fn smallest(mut self, refutation: &Refutation) -> Smallest {
        let part = start::find(self.case, refutation, &mut |part| self.violates(part));
        let part = if part.ops == self.kept { part } else { self.beginning(part) };
        let part = delta::smallest(part, &mut |part, range| match self.effort {
            _ if part.ops[range.clone()].iter().any(|op| self.kept.binary_search(op).is_ok()) => {
                Attempt::Needed
            }
            0 => {
                self.complete = false;
                Attempt::Over
            }
            _ => self.without(part, range).map_or(Attempt::Needed, Attempt::Violated),
        });
        Smallest {
            history: part.history(self.case),
            pending: part.cut(),
            operations: part.ops,
            minimal: self.complete,
        }
    }

    /// Whether a part is violated. Also false if that is not decided in time.
    fn violates(&mut self, part: &Part) -> bool {
        if self.kept.iter().any(|op| part.ops.binary_search(op).is_err()) {
            return false;
        }

        let cost = part.ops.len() as u64 + 1;
        if self.effort < cost || (self.over)() {
            // The other parts would cost about as much, so stop.
            self.effort = 0;
            self.complete = false;
            return false;
        }
        self.effort -= cost;
        let Reply { is_violated: answer, cost } = (self.oracle)(&part.history(self.case), self.effort);
        self.effort = self.effort.saturating_sub(cost);
        if answer.is_none() {
            // A question that is too hard costs more than any other, and the following ones are similar.
            self.effort -= self.effort / UNANSWERED;
            self.complete = false;
        }
        answer == Some(true)
    }

    /// The shortest violated prefix, for cases where only prefixes can leave out operations. A prefix goes up to an instant, and
    /// the results of operations in flight are cut off. Every longer prefix is also violated, so bisection finds it.
    fn beginning(&mut self, part: Part) -> Part {
        if !rules::has_beginnings(self.case, &part) {
            return part;
        }
        let mut ends: Vec<i64> = (part.ops.iter())
            .filter(|&&op| part.is_certain(self.case.history, op))
            .map(|&op| self.case.deadline(op))
            .collect();
        ends.sort_by_rank();
        ends.dedup();
        let (mut low, mut high) = (0, ends.len().saturating_sub(1));
        let mut best = part;
        while low < high {
            let middle = usize::midpoint(low, high);
            let shorter = start::until(self.case, &best, ends[middle]);
            if self.violates(&shorter) {
                best = shorter;
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        best
    }

    /// The part without some of its operations, if that is sound and still violated.
    fn without(&mut self, part: &Part, range: Range<usize>) -> Option<Part> {
        // The operations that must go with it are computed again each time.
        self.effort = self.effort.saturating_sub(part.ops.len() as u64 / 2);
        let gone = &part.ops[range];
        let mut ways = Vec::new();
        if let [op] = *gone
            && part.ops.len() <= LATE
            && rules::is_late(self.case, part, op)
        {
            ways.push(part.ops.iter().copied().filter(|other| *other != op).collect());
        }
        ways.push(rules::needs(self.case, part).without(gone));
        ways.dedup();
        let case = self.case;
        ways.into_iter()
            .filter(|left: &Vec<OpId>| !left.is_empty())
            .map(|left| Part::new(case, left, &part.pending))
            .find(|smaller| self.violates(smaller))
    }
}
