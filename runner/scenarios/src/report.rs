//! What a run of scenarios did and found.

use crate::cause::Cause;
use crate::event::one_line;
use crate::history::History;
use crate::lane::Attempt;
use std::collections::BTreeMap;
use std::time::Duration;
use tribunal_runner::Counts;

/// This many different errors are counted.
const ERRORS: usize = 200;

/// The counts of a run. Shrinking and the replays of a failure are not among them.
#[derive(Clone, Copy, Default, Debug)]
pub struct Tally {
    /// The scenarios or replays that have run.
    pub scenarios: u64,
    /// Those with a violation that deserves a script.
    pub failed: u64,
    /// Those with a statement whose outcome is unknown.
    pub incomplete: u64,
    /// Those of whose results no history could be made.
    pub unchecked: u64,
    /// The statements that waited.
    pub waits: u64,
    /// The transactions of their sessions.
    pub counts: Counts,
    /// The time since the first scenario began.
    pub elapsed: Duration,
}

/// One kind of failure, with its shortest script.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The model that it violates.
    pub model: String,
    /// The name of the anomaly.
    pub anomaly: String,
    /// What probably causes it.
    pub cause: Cause,
    /// The name of the known script that has the same cause.
    pub known: Option<String>,
    /// How many failures were shrunk to this kind.
    pub times: u64,
    /// The statements with their results.
    pub script: String,
    /// The history of these results.
    pub history: History,
    /// How often the script was run again.
    pub replays: u64,
    /// How many of these runs failed.
    pub failed_replays: u64,
}

/// How a run ended.
#[derive(Default, Debug)]
pub struct ScenarioReport {
    /// Its counts.
    pub tally: Tally,
    /// How many scenarios ran at a time.
    pub lanes: usize,
    /// The kinds of failures, in the order in which they were found.
    pub findings: Vec<Finding>,
    /// The forms and schemas that the store lacks, each with the reason.
    pub skipped: Vec<String>,
    /// Those that it has, but that fail although they run alone.
    pub failing: Vec<String>,
    /// A known script has crashed the store.
    pub has_known_crash: bool,
    /// The errors of statements, with their numbers.
    pub errors: BTreeMap<String, u64>,
    /// For a replay: its last run, as a script.
    pub transcript: Option<String>,
    /// Why the run could not go on.
    pub error: Option<String>,
    /// What else the user should know.
    pub warnings: Vec<String>,
}

impl ScenarioReport {
    pub(crate) fn count(&mut self, attempt: &Attempt, history: Option<&History>) {
        let tally = &mut self.tally;
        tally.scenarios += 1;
        tally.incomplete += u64::from(attempt.is_incomplete());
        tally.unchecked += u64::from(history.is_none());
        tally.waits += attempt.events.iter().filter(|event| event.has_waited).count() as u64;

        let counts = history.map(|history| history.counts).unwrap_or_default();
        tally.counts.ok += counts.ok;
        tally.counts.fail += counts.fail;
        tally.counts.info += counts.info;
        tally.counts.impossible += counts.impossible;
        tally.counts.overlapping += counts.overlapping;

        attempt.errors().for_each(|(_, error)| self.count_error(&attempt.shown(&error.to_string())));
    }

    pub(crate) fn count_error(&mut self, error: &str) {
        let error = one_line(error);
        if self.errors.len() < ERRORS || self.errors.contains_key(&error) {
            *self.errors.entry(error).or_default() += 1;
        }
    }
}
