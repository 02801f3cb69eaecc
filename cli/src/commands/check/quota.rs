//! Finds the violations that a report will only name, so that nobody explains them.
//!
//! The report counts violations in the order of the input, but threads find them in any order. So a history
//! is explained unless enough earlier ones are already known to be violated. That may waste a few
//! explanations for each thread, but no thread waits, and the report never lacks one.

use crate::batch::Position;
use crate::report::{EXPLAINED, Severity};
use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The earliest violated histories that are known, for each severity.
#[derive(Default)]
pub(super) struct Quota([Mutex<BTreeSet<Position>>; 2]);

impl Quota {
    pub(super) fn add(&self, severity: Severity, position: Position) {
        let mut earliest = self.earliest(severity);
        earliest.insert(position);
        if earliest.len() > EXPLAINED {
            earliest.pop_last();
        }
    }

    /// Whether earlier histories have taken all explanations. Once true, it stays so.
    pub(super) fn is_used_up(&self, severity: Severity, position: Position) -> bool {
        let earliest = self.earliest(severity);
        earliest.len() == EXPLAINED && earliest.last().is_some_and(|&last| last < position)
    }

    fn earliest(&self, severity: Severity) -> MutexGuard<'_, BTreeSet<Position>> {
        self.0[severity as usize].lock().unwrap_or_else(PoisonError::into_inner)
    }
}
