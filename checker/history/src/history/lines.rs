//! The input line of each operation, stored in runs. A new entry is needed only where the input does not have one operation per
//! line.

use super::ids::OpId;
use std::collections::TryReserveError;

/// Lines of operations, as runs of consecutive lines.
#[derive(Clone, Default, Debug)]
pub(super) struct Lines {
    /// (operation, its line): from it on, line = its line + distance, until the next entry.
    runs: Vec<(u32, u64)>,
}

impl Lines {
    /// Records the line of the next operation.
    pub(super) fn push(&mut self, op: OpId, line: u64) {
        // Operations come in order, so only the last run can hold the next one.
        if self.runs.last().is_none_or(|&run| line_in(run, op) != line) {
            self.runs.push((op.0, line));
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.runs.iter().all(|run| run.1 == 0)
    }

    /// Reserves room for this many more runs.
    pub(super) fn try_reserve(&mut self, runs: usize) -> Result<(), TryReserveError> {
        self.runs.try_reserve(runs)
    }

    /// Appends the lines of operations that were numbered from 0, and are now numbered from `base`. Their lines come after
    /// `lines` other lines.
    pub(super) fn absorb(&mut self, base: u32, lines: u64, other: &Self) {
        for &(first, line) in &other.runs {
            self.push(OpId(base + first), if line == 0 { 0 } else { lines + line });
        }
    }

    /// The line of an operation; 0 = unknown.
    pub(super) fn get(&self, op: OpId) -> u64 {
        match self.runs.partition_point(|run| run.0 <= op.0) {
            0 => 0,
            after => line_in(self.runs[after - 1], op),
        }
    }
}

/// The line of an operation in the run that holds it.
fn line_in((first, line): (u32, u64), op: OpId) -> u64 {
    if line == 0 { 0 } else { line + u64::from(op.0 - first) }
}
