//! Finds many violations in one pass: the faults of single reads, or else the cycles among neighbours in the input.
//!
//! Algorithm: check overlapping windows of transactions, each with the writers of what it read.
//!
//! Correctness: a [`Part`] keeps only the reads whose sources it has, so its cycles are those of the whole history. A cycle that
//! leaves its window is missed.
//!
//! Complexity: O(n), because the work on a window is bounded.

use super::weakest::{self, Part};
use super::{IsolationDecision, Limits, Trial, evidence};
use crate::certificate::{Proof, Violation};
use crate::level::Level;
use crate::sources::{NONE, OPEN};

/// The transactions of a window, and the distance to the next one.
const WINDOW: usize = 128;
const STRIDE: usize = 112;

/// The work on one window.
const WORK: u64 = 1 << 12;

impl Trial<'_> {
    /// Violations that are cheap to find, for counting. They may repeat, and the caller must verify that the level forbids them.
    pub fn nearby_violations<'s>(
        &'s self,
        level: Level,
        stop: &'s (dyn Fn() -> bool + Sync),
    ) -> impl Iterator<Item = Violation> + 's {
        let faults = &self.sources.faults;
        let limits = Limits { work: Some(WORK), stop: Some(stop), memory: None };

        // A part cannot have a faulty read, or a sum.
        let has_parts = faults.is_empty() && !self.history.has_counters();
        let starts = (0..self.history.len()).step_by(STRIDE).take_while(move |_| has_parts && !stop());
        let cycles = starts.filter_map(move |start| self.cycle_among(&self.window(start), level, limits));

        faults.iter().map(|fault| evidence::of_fault(self.history, fault)).chain(cycles)
    }

    /// The transactions from `start` on and their certain sources, ascending.
    fn window(&self, start: usize) -> Vec<u32> {
        let sources = &self.sources;
        let own = start as u32..self.history.len().min(start + WINDOW) as u32;

        let reads = own.clone().flat_map(|reader| self.accesses().reads.of(reader));
        let versions = reads.map(|&read| sources.reads[read as usize].source);
        let writers = versions.filter(|version| version & OPEN == 0).map(|version| sources.writer(version));

        let mut window: Vec<u32> = own.chain(writers.filter(|&writer| writer != NONE)).collect();
        window.sort_unstable();
        window.dedup();
        window
    }

    fn cycle_among(&self, transactions: &[u32], level: Level, limits: Limits<'_>) -> Option<Violation> {
        let part = Part::new(self, transactions, true)?;
        let (IsolationDecision::Violated(found), work) = Trial::new(&part.history).ok()?.first(level, limits)
        else {
            return None;
        };

        let found = part.back(&found).filter(|found| !matches!(found.proof, Proof::Core { .. }))?;
        Some(*weakest::explained(self, Box::new(found), work, limits))
    }
}
