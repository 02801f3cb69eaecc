//! Runs scenarios in several lanes until the time is up, and collects one finding for each kind of failure.
//!
//! A kind is an anomaly with the forms that are left after shrinking, and with whether the plainest table will do.
//! Shrinking takes dozens of runs, so it has a budget, and a failure that no known kind can explain gets the larger one.

use crate::cause::Cause;
use crate::event::Breakdown;
use crate::form::Repertoire;
use crate::investigate::{Failure, Investigation};
use crate::lane::{Attempt, Ground, Lane};
use crate::probe::probe;
use crate::report::{Finding, ScenarioReport};
use crate::scenario::Scenario;
use crate::serial::SerialRuns;
use crate::{Checker, REPLAYS, Settings, Violation, Watch, known};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};
use tribunal_drivers::sql::Database;
use tribunal_runner::Error;

const TICK: Duration = Duration::from_millis(20);

/// For how long after the duration a failure is still shrunk. It is replayed for as long again. Hangs take longer.
const OVERTIME: Duration = Duration::from_secs(15);

/// The most kinds that are collected.
const KINDS: usize = 24;

/// The runs that shrinking may take before any scenario has earned it some.
const CREDIT: u64 = 40;

/// A lane gives up after this many scenarios in a row that could not be set up.
const SETBACKS: u32 = 10;

/// Runs scenarios against a store.
pub fn hunt(
    database: &Arc<Database>,
    settings: &Settings,
    checker: &dyn Checker,
    watch: Watch<'_>,
) -> ScenarioReport {
    let turn = Arc::default();
    let mut first = Lane::new(database, settings, 0, &turn);
    first.runs_alone = true;

    let mut warnings = Vec::new();
    let prepared = probe(&mut first, settings, &mut *watch).and_then(|abilities| {
        first.player.may_wait = abilities.may_wait;
        Ok((known::causes(&mut first, settings, checker, &mut *watch, &mut warnings)?, abilities))
    });
    let (known, abilities) = match prepared {
        Ok(prepared) => prepared,
        Err(error) => {
            return ScenarioReport {
                error: Some(error),
                warnings: first.finish().into_iter().collect(),
                ..ScenarioReport::default()
            };
        }
    };

    let lanes = if abilities.has_one_writer { 1 } else { settings.lanes };
    let others = (1..lanes).map(|number| Lane::new(database, settings, number, &turn));
    let reuses_tables = first.reuses_tables;
    let has_known_crash = known.iter().any(|known| known.1.is_crash());
    let hunt = Hunt {
        database,
        settings,
        checker,
        repertoire: abilities.repertoire,
        breaking: abilities.breaking,
        known,
        begin: Instant::now(),
        numbers: AtomicU64::new(0),
        shrinking_runs: AtomicU64::new(0),
        is_stopped: AtomicBool::new(false),
        report: Mutex::new(ScenarioReport {
            lanes,
            skipped: abilities.skipped,
            failing: abilities.failing,
            has_known_crash,
            warnings,
            ..ScenarioReport::default()
        }),
    };

    thread::scope(|scope| {
        let mut threads = Vec::new();
        for mut lane in [first].into_iter().chain(others) {
            lane.player.may_wait = abilities.may_wait;
            lane.player.is_serial = settings.is_serial;
            lane.reuses_tables = reuses_tables;
            let hunt = &hunt;
            match thread::Builder::new().spawn_scoped(scope, move || hunt.work(lane)) {
                Ok(thread) => threads.push(thread),
                Err(error) => hunt.stop(format!("cannot start a thread: {error}")),
            }
        }

        while threads.iter().any(|thread| !thread.is_finished()) {
            let tally = hunt.report().tally;
            hunt.is_stopped.fetch_or(!watch(&tally), Relaxed);
            sleep(TICK);
        }
        for thread in threads {
            thread.join().unwrap_or_else(|_| {
                hunt.stop("a fault in tribunal itself, please report it: a lane panicked".into());
            });
        }
    });
    hunt.report.into_inner().unwrap_or_else(PoisonError::into_inner)
}

struct Hunt<'a> {
    database: &'a Database,
    settings: &'a Settings,
    checker: &'a dyn Checker,
    repertoire: Repertoire,
    /// They take the place of the first scenarios.
    breaking: Vec<Scenario>,
    known: Vec<(&'a str, Cause)>,
    begin: Instant,
    /// The scenarios that have begun.
    numbers: AtomicU64,
    shrinking_runs: AtomicU64,
    is_stopped: AtomicBool,
    report: Mutex<ScenarioReport>,
}

impl Hunt<'_> {
    fn work(&self, mut lane: Lane) {
        while let Some(number) = self.next_number() {
            if let Err(error) = self.try_scenario(&mut lane, number) {
                self.stop(error);
            }
        }
        let left_behind = lane.finish();
        self.report().warnings.extend(left_behind);
    }

    /// The number of the next scenario, from 1, once its time has come.
    fn next_number(&self) -> Option<u64> {
        let number = self.numbers.fetch_add(1, Relaxed) + 1;
        let due = self.settings.rate.map_or(0.0, |rate| (number - 1) as f64 / f64::from(rate.get()));
        while self.has_time(Duration::ZERO) && self.settings.count.is_none_or(|count| number <= count) {
            match Duration::try_from_secs_f64(due - self.begin.elapsed().as_secs_f64()) {
                Ok(early) if !early.is_zero() => sleep(early.min(TICK)),
                _ => return Some(number),
            }
        }
        None
    }

    fn has_time(&self, overtime: Duration) -> bool {
        !self.is_stopped.load(Relaxed) && self.begin.elapsed() < self.settings.duration + overtime
    }

    /// Runs a scenario, unless the time is up before it can be set up.
    fn attempt(&self, lane: &mut Lane, scenario: &Scenario) -> Result<Option<Attempt>, String> {
        let mut setbacks = 0;
        loop {
            match lane.run(scenario, Ground::Reused) {
                Ok(None) => {
                    return Err(
                        "a fault in tribunal itself, please report it: a scenario has no meaning".into()
                    );
                }
                Ok(attempt) => return Ok(attempt),
                Err(error) if !error.may_pass() || setbacks == SETBACKS || !lane.player.await_store() => {
                    return Err(format!("cannot set a scenario up: {error}"));
                }
                Err(error) => self.report().count_error(&format!("in a set-up: {error}")),
            }
            if !self.has_time(Duration::ZERO) {
                return Ok(None);
            }
            setbacks += 1;
            sleep(TICK * setbacks);
        }
    }

    fn try_scenario(&self, lane: &mut Lane, number: u64) -> Result<(), String> {
        let scenario = match self.breaking.get(number as usize - 1) {
            Some(scenario) => scenario.clone(),
            None => Scenario::draw(number, self.settings, &self.repertoire, lane.database.dialect),
        };

        lane.runs_alone = false;
        let Some(mut attempt) = self.attempt(lane, &scenario)? else { return Ok(()) };
        // It may have been another lane's doing, or a busy machine's.
        if attempt.breakdown.take().is_some() {
            lane.runs_alone = true;
            attempt =
                self.attempt(lane, &scenario)?.filter(|again| again.breakdown.is_some()).unwrap_or(attempt);
        }

        let mut history = attempt.history(&lane.database).ok();
        let mut serial = SerialRuns::new(self.database, self.checker);
        let rerun = &mut |script| self.has_time(OVERTIME).then(|| lane.run_serially(&scenario, script))?;
        let violations = match &mut history {
            Some(history) => self.checker.check(number, history, &mut |history, precedence| {
                serial.correct(&attempt, history, precedence, rerun)
            })?,
            None => Vec::new(),
        };

        let mut report = self.report();
        report.count(&attempt, history.as_ref());
        report.tally.failed += u64::from(!violations.is_empty());
        report.tally.elapsed = self.begin.elapsed();
        drop(report);

        let fatal =
            attempt.errors().find(|(_, error)| matches!(error, Error::Fatal(_) | Error::OutOfStep(_)));
        let fatal = fatal.map(|(line, error)| attempt.shown(&format!("`{}` failed: {error}", line.sql)));
        if let Some(history) = history {
            for violation in violations {
                let (scenario, attempt, history) = (scenario.clone(), attempt.clone(), history.clone());
                self.investigate(
                    lane,
                    Failure {
                        scenario,
                        attempt,
                        history,
                        anomaly: violation.anomaly.clone(),
                        is_minimal: false,
                    },
                    &violation,
                );
            }
        }
        fatal.map_or(Ok(()), Err)
    }

    fn investigate(&self, lane: &mut Lane, failure: Failure, violation: &Violation) {
        if !violation.is_first && !self.can_afford(&failure, &violation.model) {
            return;
        }

        let original = failure.scenario.clone();
        let overtime =
            if failure.attempt.breakdown == Some(Breakdown::Hang) { OVERTIME * 4 } else { OVERTIME };
        let mut investigation = Investigation {
            lane,
            repertoire: &self.repertoire,
            serial: SerialRuns::new(self.database, self.checker),
            model: &violation.model,
            breakdown: failure.attempt.breakdown,
            may_shrink: &|| self.has_time(overtime),
            may_replay: &|| self.has_time(overtime + OVERTIME),
            runs: 0,
        };
        let shrunk = investigation.shrink(failure, Ground::Reused);

        let (anomaly, cause) = (shrunk.kind(), shrunk.cause());
        let kind = (&*violation.model, &*anomaly, &cause);
        let is_settled =
            |found: &&mut Finding| kind_of(found) == kind && found.failed_replays == found.replays;
        let is_repeated =
            self.report().findings.iter_mut().find(is_settled).map(|found| found.times += 1).is_some();
        if !is_repeated {
            self.add(investigation.confirm(shrunk, &original), violation.is_first);
        }
        self.shrinking_runs.fetch_add(investigation.runs, Relaxed);
    }

    fn can_afford(&self, failure: &Failure, model: &str) -> bool {
        let report = self.report();
        // Only shrinking tells whether a failure is known, so none is passed over while the run could still pass.
        if self.may_pass(&report.findings) {
            return true;
        }

        let cause = failure.cause();
        let is_explained =
            report.findings.iter().any(|found| found.model == model && found.cause.explains(&cause));
        let budget = match (is_explained, failure.attempt.breakdown) {
            (true, Some(_)) => 0,
            (true, None) => report.tally.scenarios / 2,
            (false, _) => CREDIT + report.tally.scenarios * 2,
        };
        report.findings.len() < KINDS && self.shrinking_runs.load(Relaxed) < budget
    }

    fn may_pass(&self, findings: &[Finding]) -> bool {
        !self.known.is_empty() && findings.iter().all(|finding| finding.known.is_some())
    }

    /// Keeps the more reliable script of a kind, and then the shorter one.
    fn add(&self, mut finding: Finding, is_first: bool) {
        finding.known =
            self.known.iter().find(|known| known.1.explains(&finding.cause)).map(|known| known.0.into());

        let findings = &mut self.report().findings;
        let rank = |one: &Finding| (REPLAYS - one.failed_replays, one.script.len());
        let has_room =
            is_first || findings.len() < KINDS || finding.known.is_none() && self.may_pass(findings);
        match findings.iter_mut().find(|known| kind_of(known) == kind_of(&finding)) {
            Some(known) if rank(&finding) < rank(known) => {
                *known = Finding { times: known.times + 1, ..finding }
            }
            Some(known) => known.times += 1,
            None if has_room => findings.push(finding),
            None => {}
        }
    }

    fn stop(&self, error: String) {
        self.report().error.get_or_insert(error);
        self.is_stopped.store(true, Relaxed);
    }

    fn report(&self) -> MutexGuard<'_, ScenarioReport> {
        self.report.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn kind_of(finding: &Finding) -> (&str, &str, &Cause) {
    (&finding.model, &finding.anomaly, &finding.cause)
}
