//! Runs a script several times, as a regression test. The tables that it creates are removed after each run.

mod catalog;
mod stage;
mod tables;

use crate::cause::Cause;
use crate::event::{Breakdown, one_line};
use crate::lane::Attempt;
use crate::player::{Pace, Player};
use crate::report::{Finding, ScenarioReport};
use crate::script::Script;
use crate::serial::{Rerun, SerialRuns};
use crate::{Checker, REPLAYS, Settings, Watch};
use catalog::Catalog;
use stage::Stage;
use std::sync::Arc;
use std::time::Instant;
use tribunal_drivers::sql::Database;

/// Runs a script against a store. Errors about its lines name it as `file`.
pub fn replay(
    database: &Arc<Database>,
    script: &Script,
    file: &str,
    settings: &Settings,
    checker: &dyn Checker,
    watch: Watch<'_>,
) -> ScenarioReport {
    let mut player = Player::new(database, settings.timeout);
    (player.may_wait, player.stops_at_mistake) = (true, true);
    let catalog = Catalog::probe(&mut player, database);
    let mut stage = Stage::new(database, &catalog, file, player);

    let mut replays = Replays {
        database,
        file,
        checker,
        serial: SerialRuns::new(database, checker),
        report: ScenarioReport { lanes: 1, ..ScenarioReport::default() },
    };
    let count = settings.count.unwrap_or(REPLAYS);
    let error = stage.admit(script).and_then(|()| replays.run(&mut stage, script, count, watch)).err();

    let mut report = ScenarioReport { error, ..replays.report };
    report.findings.iter_mut().for_each(|finding| finding.replays = report.tally.scenarios);
    if !settings.keeps_data {
        report.warnings.extend(stage.clear().err());
    }
    report.warnings.splice(..0, stage.warnings);
    report
}

struct Replays<'a> {
    database: &'a Database,
    /// The name of the script.
    file: &'a str,
    checker: &'a dyn Checker,
    serial: SerialRuns<'a>,
    report: ScenarioReport,
}

impl Replays<'_> {
    fn run(
        &mut self,
        stage: &mut Stage<'_>,
        script: &Script,
        count: u64,
        watch: Watch<'_>,
    ) -> Result<(), String> {
        let begin = Instant::now();
        for number in 1..=count {
            let tally = self.report.tally;
            if !watch(&tally) {
                break;
            }

            let advice = if number > 1 {
                "; only the tables of a plain CREATE TABLE in the set-up are removed between replays"
            } else {
                ""
            };
            let Some(attempt) = stage.run(script.clone(), Pace::Patient).map_err(|error| error + advice)?
            else {
                self.report
                    .warnings
                    .push("the script was not run again, because it could harm that table".into());
                break;
            };
            if let Some((line, error)) = attempt.errors().find(|(line, error)| script.is_mistake(line, error))
            {
                return Err(line.error(self.file, &one_line(&error.to_string())));
            }

            let mut failure = None;
            self.check(number, &attempt, &mut |script| {
                let result = watch(&tally).then(|| stage.run(script, Pace::Serial))?;
                result.map_err(|error| failure = Some(error)).ok()?
            })?;
            self.report.tally.elapsed = begin.elapsed();
            failure.map_or(Ok(()), Err)?;

            // Each of these takes the whole timeout.
            if attempt.breakdown == Some(Breakdown::Hang) {
                break;
            }
        }
        Ok(())
    }

    fn check(&mut self, number: u64, attempt: &Attempt, rerun: Rerun<'_>) -> Result<(), String> {
        let Self { database, file, checker, serial, report } = self;
        let mut history =
            attempt.history(database).map_err(|error| format!("{file}:{}: {}", error.line, error.message))?;
        let transcript = attempt.transcript(database);
        report.count(attempt, Some(&history));

        let violations = checker.check(number, &mut history, &mut |history, precedence| {
            serial.correct(attempt, history, precedence, rerun)
        })?;
        for violation in violations {
            if report.findings.iter().all(|known| known.model != violation.model) {
                report.findings.push(Finding {
                    model: violation.model,
                    cause: Cause::of(attempt, &history, &violation.anomaly),
                    anomaly: attempt.breakdown.map_or(violation.anomaly, |breakdown| breakdown.name().into()),
                    known: None,
                    times: 1,
                    script: transcript.clone(),
                    history: history.clone(),
                    replays: 0,
                    failed_replays: 0,
                });
            }
        }

        let mut has_failed = false;
        for finding in &mut report.findings {
            if serial.anomaly(attempt, &mut history, &finding.model, rerun).is_some() {
                finding.failed_replays += 1;
                has_failed = true;
            }
        }
        report.tally.failed += u64::from(has_failed);
        report.transcript = Some(transcript);
        Ok(())
    }
}
