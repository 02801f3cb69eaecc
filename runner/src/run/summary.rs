//! What a run did, and what speaks against taking its history as a pass.

use super::Settings;
use crate::Counts;
use crate::faults::Fault;
use crate::history::History;
use std::time::Duration;

/// A function that was tried this often must have completed once.
const TRIES: u64 = 5;

/// How a run ended. Its texts have no secrets.
#[derive(Default, Debug)]
pub struct Summary {
    /// The operations in the history.
    pub counts: Counts,
    /// How long all clients ran.
    pub elapsed: Duration,
    /// The faults that were injected.
    pub faults: Vec<Fault>,
    /// The errors of operations and connections with their numbers, the most frequent first.
    pub errors: Vec<(String, u64)>,
    /// The run was told to stop.
    pub was_interrupted: bool,
    /// Why the run could not go on.
    pub error: Option<String>,
    /// The file has every operation. Without this a check could find a violation that did not happen.
    pub is_history_whole: bool,
    /// Why the run's data could not be removed.
    pub left_behind: Option<String>,
    /// Why a consistent history would prove too little.
    pub doubts: Vec<String>,
    /// What else the user should know.
    pub warnings: Vec<String>,
    pub(super) unread_keys: usize,
    /// `None` if no pause was longer than the timeout.
    pub(super) unknown_in_long_pauses: Option<u64>,
}

impl Summary {
    pub(super) fn complete(&mut self, settings: &Settings, history: &History) {
        self.counts = history.counts;
        self.errors = history.errors();
        self.is_history_whole = history.write_error.is_none();
        if let Some(error) = &history.write_error {
            self.error.get_or_insert(format!("cannot write the history: {error}"));
        }
        for text in self.error.iter_mut().chain(&mut self.left_behind) {
            *text = settings.secrets.hide(text);
        }

        if self.error.is_none() && !self.was_interrupted {
            self.find_doubts(settings, history);
        }
        if self.unknown_in_long_pauses == Some(0) {
            self.warnings.push("no operation timed out during a pause: is the paused process the one that serves the clients?".into());
        }
    }

    fn find_doubts(&mut self, settings: &Settings, history: &History) {
        let Counts { ok, overlapping, .. } = self.counts;
        if ok * 20 < self.counts.total() {
            self.doubts.push(format!("only {ok} of {} operations completed", self.counts.total()));
        }
        if overlapping == 0 {
            self.doubts.push("no completed operation overlapped another".into());
        }

        for (function, counts) in &history.functions {
            if counts.ok == 0 && counts.total() >= TRIES {
                self.doubts.push(format!("no `{function}` completed"));
            }
        }
        if self.unread_keys > 0 {
            self.doubts.push(format!(
                "the final reads of {} keys did not complete, so lost writes may not show",
                self.unread_keys
            ));
        }
        for fault in settings.faults.iter().filter(|fault| !self.faults.contains(fault)) {
            self.doubts
                .push(format!("the run ended before the first fault `{}`; raise --duration", fault.name()));
        }
    }
}
