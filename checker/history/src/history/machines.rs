//! Recordings of several machines: the files that a history was joined from, and how far their clocks may differ.

use super::{History, NEVER, OpId};
use std::collections::BTreeMap;
use std::sync::Arc;
pub use tribunal_base::files::Files;

/// How far the clocks of two processes may differ.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(super) struct ClockError {
    ticks: i64,
    /// It was given as a duration, and the unit of the times had to be assumed.
    is_unit_assumed: bool,
    /// Each end is later by the clock error, so the operations of one process may overlap, and are still ordered.
    pub(super) is_widened: bool,
}

/// Which times of a history are not those of its recording.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MadeUpTimes {
    /// All of them: they count the events.
    Positions,
    /// The starts of the operations whose invocations are missing.
    Invocations,
    /// Those at which the clock of a process stepped back.
    StepsBack,
    /// All are doubled, so that an end can come before a start of the same time.
    Doubled,
}

#[doc(hidden)]
impl History {
    /// Says which files its lines are in.
    #[must_use]
    pub fn with_files(mut self, files: Arc<Files>) -> Self {
        if let Some(log) = &mut self.run.protocol {
            Arc::make_mut(log).set_files(Arc::clone(&files));
        }
        self.run.files = Some(files);
        self
    }

    /// The files that it was joined from.
    pub fn files(&self) -> Option<&Files> {
        self.run.files.as_deref()
    }

    /// The file of an operation, if the history was joined, and its line in its file.
    pub fn origin(&self, op: OpId) -> (Option<&str>, u64) {
        self.locate(self.line(op))
    }

    fn locate(&self, line: u64) -> (Option<&str>, u64) {
        self.files()
            .and_then(|files| files.locate(line))
            .map_or((None, line), |(file, line)| (Some(file), line))
    }

    /// Where an operation was recorded: `line 7`, or `a.jsonl:7` in a joined history.
    pub fn place(&self, op: OpId) -> Option<String> {
        self.place_of_line(self.line(op))
    }

    fn place_of_line(&self, line: u64) -> Option<String> {
        match self.locate(line) {
            (_, 0) => None,
            (None, line) => Some(format!("line {line}")),
            (Some(file), line) => Some(format!("{file}:{line}")),
        }
    }

    /// Says on which lines the requests of other lines were sent again.
    #[must_use]
    pub fn with_retries(mut self, retries: BTreeMap<u64, Vec<u64>>) -> Self {
        self.run.retries = Some(Arc::new(retries));
        self
    }

    /// The [places](Self::place) of an operation's later attempts.
    pub fn retries(&self, op: OpId) -> Vec<String> {
        let lines = self.run.retries.as_ref().and_then(|retries| retries.get(&self.line(op)));
        lines.into_iter().flatten().filter_map(|&line| self.place_of_line(line)).collect()
    }

    /// Says that its processes were made up, one for each operation.
    #[must_use]
    pub fn without_clients(mut self) -> Self {
        self.run.lacks_clients = true;
        self
    }

    /// Whether the recording names no clients.
    pub fn lacks_clients(&self) -> bool {
        self.run.lacks_clients
    }

    /// Whether its instants are only places in a list of events that has no times.
    pub fn counts_events(&self) -> bool {
        self.run.counts_events
    }

    /// Which of its times were not recorded, apart from those that are widened.
    pub fn made_up_times(&self) -> Option<MadeUpTimes> {
        if self.run.counts_events { Some(MadeUpTimes::Positions) } else { self.run.made_up_times }
    }

    /// Says how many nanoseconds one unit of the written times has.
    #[must_use]
    pub fn with_time_unit(mut self, nanoseconds: Option<i64>) -> Self {
        self.run.time_unit = nanoseconds.or(self.run.time_unit);
        self
    }

    /// The nanoseconds in one unit of the written times, if the recording says so.
    pub fn time_unit(&self) -> Option<i64> {
        self.run.time_unit
    }

    /// Says that the clock error rests on an assumed unit of the times.
    #[must_use]
    pub fn with_assumed_unit(mut self) -> Self {
        self.run.clock_error.is_unit_assumed = true;
        self
    }

    /// The resolution of the written times in ticks, if the reader has widened calls by it.
    pub fn widened_by(&self) -> Option<i64> {
        self.run.widened_by
    }

    /// Whether the clock error rests on an assumed unit of the times.
    pub fn is_unit_assumed(&self) -> bool {
        self.run.clock_error.is_unit_assumed
    }

    /// Says how far the clocks of two processes may differ. That takes effect in the [widened](Self::widened) history.
    #[must_use]
    pub fn with_clock_error(self, error: i64) -> Self {
        let mut history = self.narrowed().by_clock();
        history.run.clock_error.ticks = error.max(0);
        history
    }

    /// How far the clocks of two processes may differ.
    pub fn clock_error(&self) -> i64 {
        self.run.clock_error.ticks
    }

    /// The history in which each operation ends later by the clock error. So it precedes an operation of another process only if it
    /// ended more than that before the other began. Program order stays, and the intervals no longer imply it.
    ///
    /// # Complexity
    /// O(n).
    #[must_use]
    pub fn widened(self) -> Self {
        self.with_widening(true)
    }

    /// The history with its recorded ends again.
    #[must_use]
    pub fn narrowed(self) -> Self {
        self.with_widening(false)
    }

    /// Whether its ends include the clock error.
    pub fn is_widened(&self) -> bool {
        self.run.clock_error.is_widened
    }

    fn with_widening(mut self, is_widened: bool) -> Self {
        if self.is_widened() == is_widened || self.clock_error() == 0 || self.is_empty() {
            return self;
        }

        let shift = if is_widened { self.clock_error() } else { -self.clock_error() };
        let history = &mut *self;
        for (end, &start) in history.columns.end.iter_mut().zip(&history.columns.start) {
            if *end != NEVER {
                *end = end.saturating_add(shift).min(NEVER - 1).max(start);
            }
        }

        history.run.clock_error.is_widened = is_widened;
        history.apart = false;
        self
    }
}
