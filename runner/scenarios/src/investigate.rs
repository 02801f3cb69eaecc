//! From a failure to a finding: shrinks the scenario by running smaller ones, and replays the smallest as its script says.

use crate::REPLAYS;
use crate::form::Repertoire;
use crate::history::History;
use crate::lane::{Attempt, Ground, Lane};
use crate::report::Finding;
use crate::scenario::Scenario;
use crate::serial::SerialRuns;

/// The most runs that shrinking may take.
const RUNS: u64 = 400;

/// How often a scenario is tried if its failure does not come every time.
const TRIES: u32 = 4;

/// A run of a scenario that violated the model.
pub(crate) struct Failure {
    pub(crate) scenario: Scenario,
    pub(crate) attempt: Attempt,
    pub(crate) history: History,
    pub(crate) anomaly: String,
}

impl Failure {
    /// Its anomaly; for an impossible result, the reason without its numbers.
    pub(crate) fn kind(&self) -> String {
        let reason = self.history.impossible.as_ref().map(|reason| self.attempt.shown(reason));
        reason.map_or_else(
            || self.anomaly.clone(),
            |reason| {
                let words = reason
                    .split(' ')
                    .map(|word| if word.contains(|c: char| c.is_ascii_digit()) { "N" } else { word });
                format!("impossible: {}", words.collect::<Vec<_>>().join(" "))
            },
        )
    }
}

pub(crate) struct Investigation<'a> {
    pub(crate) lane: &'a mut Lane,
    pub(crate) repertoire: &'a Repertoire,
    pub(crate) serial: SerialRuns<'a>,
    pub(crate) model: &'a str,
    /// Whether there is still time to shrink, and to replay.
    pub(crate) may_shrink: &'a dyn Fn() -> bool,
    pub(crate) may_replay: &'a dyn Fn() -> bool,
    /// The runs that shrinking has taken.
    pub(crate) runs: u64,
}

impl Investigation<'_> {
    /// Takes each smaller scenario that still fails, until none does.
    pub(crate) fn shrink(&mut self, mut failure: Failure, ground: Ground) -> Failure {
        let mut again = (0..TRIES).map(|_| self.fails(&failure.scenario, ground).is_some());
        let tries = match (again.next(), again.next()) {
            (Some(true), Some(true)) => 1,
            (Some(false), Some(false)) if !again.any(|fails| fails) => return failure,
            _ => TRIES,
        };

        // After a success the search goes on from the same place, because the changes before it have just been refused.
        let limit = self.runs + RUNS;
        let mut smaller = failure.scenario.smaller(self.repertoire);
        let (mut place, mut refused) = (0, 0);
        while refused < smaller.len() && self.runs < limit && (self.may_shrink)() {
            place %= smaller.len();
            match (0..tries).find_map(|_| self.fails(&smaller[place], ground)) {
                Some(next) => {
                    failure = next;
                    smaller = failure.scenario.smaller(self.repertoire);
                    refused = 0;
                }
                None => (place, refused) = (place + 1, refused + 1),
            }
        }
        failure
    }

    /// Replays a shrunk failure on new tables. If it needs a used one, the `original` is shrunk again on new ones.
    pub(crate) fn confirm(&mut self, shrunk: Failure, original: &Scenario) -> Finding {
        let finding = self.replay(shrunk);
        if finding.failed_replays > 0 || !(self.may_shrink)() {
            return finding;
        }

        let Some(failure) = self.fails(original, Ground::Fresh) else { return finding };
        let shrunk = self.shrink(failure, Ground::Fresh);
        self.replay(shrunk)
    }

    fn replay(&mut self, mut failure: Failure) -> Finding {
        let (mut replays, mut failed_replays) = (0, 0);
        while replays < REPLAYS && (self.may_replay)() {
            replays += 1;
            if let Some(again) = self.fails(&failure.scenario, Ground::Fresh) {
                failed_replays += 1;
                failure = again;
            }
        }

        Finding {
            model: self.model.into(),
            anomaly: failure.kind(),
            forms: failure.scenario.forms(),
            needs_schema: failure.scenario.schema > 0,
            times: 1,
            script: failure.attempt.transcript(&self.lane.database),
            history: failure.history,
            replays,
            failed_replays,
        }
    }

    fn fails(&mut self, scenario: &Scenario, ground: Ground) -> Option<Failure> {
        if !(self.may_replay)() {
            return None;
        }
        self.runs += 1;
        let attempt = self.lane.run(scenario, ground).ok()??;
        let mut history = attempt.history(&self.lane.database).ok()?;

        let rerun = &mut |script| (self.may_replay)().then(|| self.lane.run_serially(scenario, script))?;
        let anomaly = self.serial.anomaly(&attempt, &mut history, self.model, rerun)?;
        Some(Failure { scenario: scenario.clone(), attempt, history, anomaly })
    }
}
