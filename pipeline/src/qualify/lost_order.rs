//! How much order a coarse clock has lost.
//!
//! A read may miss an update of another process that ends in the tick in which the read begins. The fraction
//! of such reads is the fraction of stale reads that a pass would hide.
//!
//! # Complexity
//! Linear if few reads are tied. Otherwise one sort of the updates, and a binary search for each read.

use super::FEWEST;
use crate::times;
use serde::{Deserialize, Serialize};
use std::ops::AddAssign;
use tribunal_base::csr::Csr;
use tribunal_base::sort;
use tribunal_checker::history::{Function, History, OpId, Outcome, Value};
use tribunal_report::{Note, WarningKind, count};

/// A clock is too coarse if it leaves one read in this many unordered.
const UNORDERED_ONE_IN: usize = 3;

/// A read is compared with at most this many updates of its tick.
const COMPARED: usize = 64;

/// Counts that are taken key by key. Those of histories with different keys add up.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(crate) struct LostOrder {
    /// The reads that follow an update of their key, or may.
    reads: usize,
    /// Those that the clock does not order with such an update.
    unordered: usize,
    /// Those of the unordered ones whose history the reader has widened.
    widened: usize,
}

impl LostOrder {
    pub(crate) fn of(history: &History) -> Self {
        let mut counts = Self::default();
        if !may_have_ties(history) {
            return counts;
        }

        let tick = history.widened_by().unwrap_or(1);
        let (mut updates, reads) = accesses(history);
        let mut ends = Vec::new();
        for key in 0..history.key_count() as u32 {
            let updates = updates.of_mut(key);
            sort::by_key(updates, |update| history.end(update));
            ends.clear();
            ends.extend(updates.iter().map(|&update| history.end(update)));

            for &read in reads.of(key) {
                let start = history.start(read);
                let earlier = ends.partition_point(|&end| end < start);
                let mut tied = (earlier..ends.len())
                    .take(COMPARED)
                    .take_while(|&at| ends[at] < start.saturating_add(tick));
                let is_unordered = tied.any(|at| may_miss(history, read, updates[at]));

                counts.reads += usize::from(is_unordered || ends.first().is_some_and(|&end| end <= start));
                counts.unordered += usize::from(is_unordered);
            }
        }
        counts.widened = history.widened_by().map_or(0, |_| counts.unordered);
        counts
    }

    /// The [`warning`](Self::warning) of a whole history. A bound spares most of them the exact counts.
    pub(crate) fn warning_for(history: &History) -> Option<Note> {
        let has_bound = may_have_ties(history) && history.widened_by().is_none();
        match has_bound.then(|| history.tied_reads()).flatten() {
            Some((tied, reads)) if tied < FEWEST || tied * UNORDERED_ONE_IN < reads => None,
            _ if times::are_measured(history) => Self::of(history).warning(),
            _ => Some(Note::warn(WarningKind::CoarseClock, Self::of(history).doubt()?)),
        }
    }

    /// The warning for a pass of a model that needs times.
    pub(crate) fn warning(self) -> Option<Note> {
        let message = format!("{}; record the times with a finer clock", self.doubt()?);
        Some(Note::warn(WarningKind::CoarseClock, message))
    }

    /// What such a pass may hide.
    fn doubt(self) -> Option<String> {
        // The author of a small example sees which calls touch, but not which were widened.
        let is_hidden = self.unordered >= FEWEST || self.widened > 0;
        (is_hidden && self.unordered * UNORDERED_ONE_IN >= self.reads).then(|| {
            format!(
                "the clock cannot tell whether {} of {} began after the last update, so a stale result would \
                 pass there",
                self.unordered,
                count(self.reads, "read")
            )
        })
    }
}

impl AddAssign for LostOrder {
    fn add_assign(&mut self, other: Self) {
        self.reads += other.reads;
        self.unordered += other.unordered;
        self.widened += other.widened;
    }
}

/// No two events of a list have one position.
fn may_have_ties(history: &History) -> bool {
    history.is_timed() && !history.is_picture() && !history.counts_events() && !history.has_clock()
}

/// The successful updates and reads of each key.
fn accesses(history: &History) -> (Csr<OpId>, Csr<OpId>) {
    let mut updates = Vec::new();
    let mut reads = Vec::new();

    for op in history.ops().filter(|&op| history.outcome(op) == Outcome::Ok) {
        let steps = if history.function(op) == Function::Txn { usize::MAX } else { 1 };
        for step in history.micros(op).take(steps) {
            let Some(key) = step.key() else { continue };
            let is_update =
                history.function(op) == Function::Cas || step.function.is_change(history.shared(op));
            if is_update && !history.was_refused(op) {
                updates.push((key.0, op));
            } else if step.value.is_known() {
                reads.push((key.0, op));
            }
        }
    }
    let keys = history.key_count();
    (Csr::new(keys, updates.iter().copied()), Csr::new(keys, reads.iter().copied()))
}

/// Whether only the clock could oblige a read to see an update of its key.
fn may_miss(history: &History, read: OpId, update: OpId) -> bool {
    history.process(read) != history.process(update)
        && history.start(update) <= history.end(read)
        && element(history, read).zip(element(history, update)).is_none_or(|(own, other)| own == other)
}

/// The element of a set that an operation is about.
fn element(history: &History, op: OpId) -> Option<Value> {
    matches!(history.function(op), Function::Add | Function::Remove | Function::Contains)
        .then(|| history.micro(op).value)
}
