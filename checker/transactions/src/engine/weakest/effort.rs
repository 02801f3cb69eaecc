//! The work that may go into smaller evidence: a few times that of the verdict.

use super::super::verdict::STEP;
use super::super::{IsolationDecision, Limits, Trial};
use crate::level::Level;
use crate::search::is_serial;
use std::cell::Cell;

/// How many times the work of the verdict may be spent.
const TIMES: u64 = 4;
/// The steps that may be spent in addition, because nobody notices them.
const FREE: u64 = 1 << 23;
/// No single check takes more than one such share, so that a hard part does not use up everything.
const SHARES: u64 = 3;

/// All work is in steps of the complete search.
pub(super) struct Effort<'a> {
    left: Cell<u64>,
    each: u64,
    limits: Limits<'a>,
}

impl<'a> Effort<'a> {
    /// `work` is that of the verdict. Of the limits, only the caller's wish to stop counts.
    pub(super) fn new(work: u64, limits: Limits<'a>) -> Self {
        let all = work.saturating_mul(TIMES).saturating_add(FREE);
        Self { left: Cell::new(all), each: all / SHARES, limits: Limits { memory: None, ..limits } }
    }

    pub(super) fn is_over(&self) -> bool {
        self.left.get() == 0 || self.limits.stop.is_some_and(|stop| stop())
    }

    pub(super) fn spend(&self, steps: u64) {
        self.left.set(self.left.get().saturating_sub(steps));
    }

    /// The first verdict on a part of the history.
    pub(super) fn judge(&self, trial: &Trial<'_>, level: Level) -> IsolationDecision {
        let most = self.each.min(self.left.get());
        let (verdict, work) = if trial.history.has_counters() && is_serial(level) {
            // The other procedures for sums are made for long histories with many reads.
            trial.searched(level, Limits { work: Some(most), ..self.limits })
        } else {
            // Half of the work is the search's.
            trial.first(level, Limits { work: Some(most / (2 * STEP)), ..self.limits })
        };
        self.spend(work);
        verdict
    }
}
