//! Finds a kind of update that stopped succeeding for most of a run, as in a store that is full.
//!
//! Stores may refuse anything during a fault and while they recover. So this clock runs only from one completed operation to the next,
//! and only if no fault lies between them.

use crate::{Error, Operation, Response};
use std::collections::BTreeMap;

/// Conflicts alone can explain a shorter stall, in nanoseconds, or one with fewer failures.
const SHORTEST: i64 = 1_000_000_000;
const FEWEST: u64 = 10;

#[derive(Default)]
pub(super) struct Stalls {
    clock: i64,
    last_completion: Option<i64>,
    active_faults: usize,
    updates: BTreeMap<&'static str, Update>,
}

#[derive(Default)]
struct Update {
    last_success: i64,
    failures: u64,
    longest_stall: i64,
}

impl Stalls {
    pub(super) fn begin_fault(&mut self) {
        self.active_faults += 1;
        self.last_completion = None;
    }

    pub(super) fn end_fault(&mut self) {
        self.active_faults -= 1;
    }

    pub(super) fn complete(&mut self, operation: &Operation, result: &Result<Response, Error>, end: i64) {
        if result.is_ok() && self.active_faults == 0 {
            self.clock += self.last_completion.replace(end).map_or(0, |last| end - last);
        }
        // These need no space.
        if operation.is_read_only() || matches!(result, Ok(Response::Applied(false) | Response::Value(None)))
        {
            return;
        }

        let update = self.updates.entry(operation.function()).or_default();
        if result.is_ok() {
            (update.last_success, update.failures) = (self.clock, 0);
            return;
        }

        update.failures += u64::from(self.last_completion.is_some());
        if update.failures >= FEWEST {
            update.longest_stall = update.longest_stall.max(self.clock - update.last_success);
        }
    }

    /// The functions that failed for most of the run, or for its whole last fifth, each with that percentage.
    pub(super) fn found(&self) -> impl Iterator<Item = (&'static str, i64)> {
        self.updates.iter().filter_map(|(&function, update)| {
            let never_resumed =
                update.failures >= FEWEST && self.clock - update.last_success > self.clock / 5;
            let is_long =
                update.longest_stall >= SHORTEST && (never_resumed || update.longest_stall > self.clock / 2);
            is_long.then(|| (function, update.longest_stall / (self.clock / 100)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Key;
    use std::ops::Range;

    /// The stalls of 100 seconds in which reads always succeed.
    fn stalls(failing: Range<i64>, fault: Range<i64>) -> Vec<(&'static str, i64)> {
        let mut stalls = Stalls::default();
        for second in 0..=100 {
            if second == fault.start {
                stalls.begin_fault();
            }
            if second == fault.end {
                stalls.end_fault();
            }

            let written =
                if failing.contains(&second) { Err(Error::unknown("full")) } else { Ok(Response::Done) };
            stalls.complete(&Operation::Read(Key(0)), &Ok(Response::Value(None)), second * SHORTEST);
            stalls.complete(&Operation::Write(Key(0), second), &written, second * SHORTEST);
        }
        stalls.found().collect()
    }

    #[test]
    fn only_a_long_stall_without_faults_counts() {
        assert_eq!(stalls(31..101, 0..0), [("write", 70)]);
        assert_eq!(stalls(10..70, 0..0), [("write", 60)]);
        assert_eq!(stalls(61..101, 0..0), [("write", 40)]);
        assert_eq!(stalls(30..70, 0..0), []);
        assert_eq!(stalls(85..101, 0..0), []);
        assert_eq!(stalls(10..90, 10..80), []);
    }
}
