//! What a run did, and what speaks against taking its history as a pass.

use super::state::State;
use super::{Coverage, Settings};
use crate::faults::Fault;
use crate::{About, Counts};
use std::collections::BTreeSet;
use std::time::Duration;

/// A function that was tried this often must have completed once.
const TRIES: u64 = 5;

/// How a run ended. Its texts have no secrets.
#[derive(Default, Debug)]
pub struct Summary {
    /// The operations in the history.
    pub counts: Counts,
    /// What the clients exercised together.
    pub coverage: Coverage,
    /// What the store says about itself.
    pub about: About,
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
    /// How the store crashed, or did not recover.
    pub failures: Vec<String>,
    /// The file has every operation.
    pub is_history_whole: bool,
    /// A violation in the file is the store's: the file is whole, and the adapter was not found to be at fault.
    pub is_history_sound: bool,
    /// Why the run's data could not be removed.
    pub left_behind: Option<String>,
    /// Why a consistent history would prove too little.
    pub doubts: Vec<String>,
    /// No completed operation overlapped another. Whether that is a doubt depends on the model.
    pub was_serial: bool,
    /// What else the user should know.
    pub warnings: Vec<String>,
    /// The faults that found what they act on.
    pub(super) effective_faults: Vec<Fault>,
    pub(super) outstanding_reads: usize,
    /// The faults through which all nodes kept answering.
    pub(super) missed_faults: BTreeSet<String>,
}

impl Summary {
    pub(super) fn complete(&mut self, settings: &Settings, state: &State) {
        self.coverage = state.coverage.clone();
        let history = &state.history;
        self.counts = history.counts;
        self.errors = history.errors();
        self.is_history_whole = history.write_error.is_none();
        self.is_history_sound = self.is_history_whole && !state.is_tainted;
        if let Some(error) = &history.write_error {
            self.error.get_or_insert(format!("cannot write the history: {error}"));
        }
        for text in self
            .error
            .iter_mut()
            .chain(&mut self.left_behind)
            .chain(&mut self.warnings)
            .chain(&mut self.failures)
        {
            *text = settings.secrets.hide(text);
        }

        for fault in &self.missed_faults {
            self.doubts.push(format!("the store kept answering through the fault `{fault}`; --start must run the server itself, in the foreground"));
        }
        if self.error.is_none()
            && !self.was_interrupted
            && self.counts.impossible == 0
            && self.failures.is_empty()
        {
            self.find_doubts(settings, state);
        }
    }

    fn find_doubts(&mut self, settings: &Settings, state: &State) {
        let Counts { ok, overlapping, .. } = self.counts;
        if ok * 20 < self.counts.total() {
            self.doubts.push(format!("only {ok} of {} operations completed", self.counts.total()));
        }
        if overlapping == 0 {
            self.was_serial = true;
        } else if self.coverage.write_write + self.coverage.read_write == 0 {
            self.warnings.push("no two operations met on a key; lower --keys, or raise --duration".into());
        }

        let idle = self.coverage.clients.iter().filter(|counts| counts.ok == 0).count();
        if idle > 0 {
            self.doubts.push(format!("{idle} of {} clients completed nothing", settings.clients));
        }
        for (node, counts) in self.coverage.nodes.iter().filter(|node| node.1.ok == 0) {
            let why = if counts.total() == 0 { ", and got no operation" } else { "" };
            self.doubts.push(format!("{node} completed nothing{why}"));
        }
        for (function, counts) in &self.coverage.functions {
            if counts.ok == 0 && counts.total() >= TRIES {
                self.doubts.push(format!("no `{function}` completed"));
            }
        }
        for (function, percent) in
            state.stalls.found().filter(|stall| self.coverage.functions[stall.0].ok > 0)
        {
            self.doubts.push(format!(
                "no `{function}` took effect for {percent} % of the run; the store may be full or read-only"
            ));
        }
        if self.outstanding_reads > 0 {
            self.doubts.push(format!(
                "{} final reads did not complete, so lost writes may not show",
                self.outstanding_reads
            ));
        }
        for fault in settings.faults.iter().filter(|fault| !self.effective_faults.contains(fault)) {
            let name = fault.name();
            self.doubts.push(if self.faults.contains(fault) {
                format!("the fault `{name}` found no data; the store must write its files in $TRIBUNAL_DIR")
            } else {
                format!("the run ended before the first fault `{name}`; raise --duration")
            });
        }
    }
}
