//! Runs scenarios in several lanes until the time is up, and collects one finding for each kind of failure.
//!
//! A kind is an anomaly with the forms that are left after shrinking, and with whether the plainest table will do.
//! Shrinking takes dozens of runs, so it has a budget, and a failure that no known kind can explain gets the larger one.

use crate::form::Repertoire;
use crate::investigate::{Failure, Investigation};
use crate::lane::{Ground, Lane};
use crate::probe::probe;
use crate::report::{Finding, Report};
use crate::scenario::Scenario;
use crate::serial::SerialRuns;
use crate::{Checker, REPLAYS, Settings, Violation, Watch};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};
use tribunal_drivers::sql::Database;
use tribunal_runner::Error;

const TICK: Duration = Duration::from_millis(20);

/// For how long after the duration a failure is still shrunk. It is replayed for as long again.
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
) -> Report {
    let mut first = Lane::new(database, settings, 0);
    let abilities = match probe(&mut first, settings, &mut *watch) {
        Ok(abilities) => abilities,
        Err(error) => {
            return Report {
                error: Some(error),
                warnings: first.finish().into_iter().collect(),
                ..Report::default()
            };
        }
    };

    let lanes = if abilities.has_one_writer { 1 } else { settings.lanes };
    let others = (1..lanes).map(|number| Lane::new(database, settings, number));
    let hunt = Hunt {
        database,
        settings,
        checker,
        repertoire: abilities.repertoire,
        begin: Instant::now(),
        numbers: AtomicU64::new(0),
        shrinking_runs: AtomicU64::new(0),
        is_stopped: AtomicBool::new(false),
        report: Mutex::new(Report { lanes, skipped: abilities.skipped, ..Report::default() }),
    };

    thread::scope(|scope| {
        let mut threads = Vec::new();
        for mut lane in [first].into_iter().chain(others) {
            lane.player.may_wait = abilities.may_wait;
            lane.player.is_serial = settings.is_serial;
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
    begin: Instant,
    /// The scenarios that have begun.
    numbers: AtomicU64,
    shrinking_runs: AtomicU64,
    is_stopped: AtomicBool,
    report: Mutex<Report>,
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

    fn try_scenario(&self, lane: &mut Lane, number: u64) -> Result<(), String> {
        let scenario = Scenario::draw(number, self.settings, &self.repertoire, lane.database.dialect);
        let mut setbacks = 0;
        let attempt = loop {
            match lane.run(&scenario, Ground::Reused) {
                Ok(attempt) => {
                    break attempt
                        .ok_or("a fault in tribunal itself, please report it: a scenario has no meaning")?;
                }
                Err(error) if !error.may_pass() || setbacks == SETBACKS => {
                    return Err(format!("cannot set a scenario up: {error}"));
                }
                Err(error) => self.report().count_error(&format!("in a set-up: {error}")),
            }
            if !self.has_time(Duration::ZERO) {
                return Ok(());
            }
            setbacks += 1;
            sleep(TICK * setbacks);
        };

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
                    Failure { scenario, attempt, history, anomaly: violation.anomaly.clone() },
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
        let mut investigation = Investigation {
            lane,
            repertoire: &self.repertoire,
            serial: SerialRuns::new(self.database, self.checker),
            model: &violation.model,
            may_shrink: &|| self.has_time(OVERTIME),
            may_replay: &|| self.has_time(OVERTIME * 2),
            runs: 0,
        };
        let shrunk = investigation.shrink(failure, Ground::Reused);

        let (anomaly, forms) = (shrunk.kind(), shrunk.scenario.forms());
        let kind = (&*violation.model, &*anomaly, &forms[..], shrunk.scenario.schema > 0);
        let is_settled = |known: &&mut Finding| kind_of(known) == kind && known.failed_replays == REPLAYS;
        let is_known =
            self.report().findings.iter_mut().find(is_settled).map(|known| known.times += 1).is_some();
        if !is_known {
            self.add(investigation.confirm(shrunk, &original), violation.is_first);
        }
        self.shrinking_runs.fetch_add(investigation.runs, Relaxed);
    }

    fn can_afford(&self, failure: &Failure, model: &str) -> bool {
        let (anomaly, forms) = (failure.kind(), failure.scenario.forms());
        let report = self.report();
        let may_explain = |known: &Finding| {
            known.model == model
                && known.anomaly == anomaly
                && known.forms.iter().all(|form| forms.contains(form))
        };

        let scenarios = report.tally.scenarios;
        let budget =
            if report.findings.iter().any(may_explain) { scenarios / 2 } else { CREDIT + scenarios * 2 };
        report.findings.len() < KINDS && self.shrinking_runs.load(Relaxed) < budget
    }

    /// Keeps the more reliable script of a kind, and then the shorter one.
    fn add(&self, mut finding: Finding, is_first: bool) {
        // Shrinking says nothing about a failure that does not come again.
        if finding.failed_replays == 0 {
            (finding.forms, finding.needs_schema) = Default::default();
        }

        let findings = &mut self.report().findings;
        let rank = |one: &Finding| (REPLAYS - one.failed_replays, one.script.len());
        let has_room = is_first || findings.len() < KINDS;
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

    fn report(&self) -> MutexGuard<'_, Report> {
        self.report.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn kind_of(finding: &Finding) -> (&str, &str, &[&'static str], bool) {
    (&finding.model, &finding.anomaly, &finding.forms, finding.needs_schema)
}
