//! One test: runs scenarios until one fails, and makes sure that a pass has proved something.

use super::Settings;
use super::admission::Admission;
use super::checking::{Checker, Effort, Failed};
use super::erased::Boxed;
use super::executor::Executor;
use super::generating::{self, Draft, Draw, Rules, Shape};
use super::orders::{Finishes, can_finish};
use super::report;
use super::scenario::{Phase, Scenario, describe};
use super::shrinking::{Limit, Shrinker};
use crate::announce::announce;
use crate::harness::Failure;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use tribunal_checker::engine::Erased;
use tribunal_checker::spec::SequentialSpec;

/// A scenario is run in at most this many batches while none of its runs has overlapping operations.
const BATCHES: usize = 4;

/// If no operations have overlapped after all scenarios, more are run for this long.
const PATIENCE: Duration = Duration::from_secs(30);

/// The first scenarios start from an empty object, so that a simple bug gets a simple report. Of the others, a third is filled.
const UNFILLED: usize = 10;
const FILLED_EVERY: usize = 3;

/// Scenarios whose calls are right to wait for ever are not repeated once this many threads may have been left behind.
const LEFT_BEHIND: usize = 16;

struct Test<'a, S: SequentialSpec> {
    driver: &'a Settings,
    draw: &'a Draw<'a>,
    checker: Checker<'a, S>,
    rules: Rules<'a, S::Op>,
    seed: u64,
    /// Prints progress, and saves histories.
    is_loud: bool,
}

pub(super) fn test(
    driver: &Settings,
    spec: &Erased<'_, Boxed>,
    draw: &Draw<'_>,
    executor: &dyn Executor<Boxed, Boxed>,
    is_loud: bool,
) -> Result<(), Failure> {
    let Settings { model, trial, only, once, .. } = driver;
    let seed = driver.chosen_seed()?;
    let checker = Checker {
        spec,
        model: *model,
        trial,
        executor,
        left_behind: Cell::new(0),
        doubts: RefCell::default(),
    };
    let test =
        Test { driver, draw, checker, rules: Rules { owners: executor.owners(), only, once }, seed, is_loud };
    test.run()?;

    let mut doubts = test.checker.doubts.take();
    // A shrunk scenario may have found its bug with a result that no state changes. It must pass once the bug is fixed.
    // Only a built-in type tells such a result from none.
    let may_have_results = doubts.has_results || spec.built_in(&[]).is_none();
    doubts.is_tested |= !driver.fixed.is_empty() && may_have_results;
    let doubts = Vec::from_iter(doubts.warnings());
    trial.refuse_doubts(*model, &doubts).map_err(|failure| report::add(failure, &report::seed(seed)))
}

impl<S: SequentialSpec<Op = Boxed, Ret = Boxed>> Test<'_, S> {
    fn run(&self) -> Result<(), Failure> {
        if !self.driver.fixed.is_empty() {
            return self.driver.fixed.iter().try_for_each(|scenario| self.run_fixed(scenario));
        }
        if self.rules.owners.as_ref().is_some_and(|owners| owners.len() < 2) {
            return Err(
                self.vacuous("the roles have fewer than two handles, so nothing concurrent can be tested")
            );
        }

        // If calls that finish cannot be made concurrent, those that wait for ever are all there is to test.
        if self.run_generated(Phase::After)? || self.run_generated(Phase::Before)? {
            return Ok(());
        }
        Err(self.vacuous("no scenario had operations for two threads; look at `only`, `once` and the roles"))
    }

    fn run_fixed(&self, scenario: &Scenario<S::Op>) -> Result<(), Failure> {
        if scenario.steps.is_empty() {
            return Err(self.vacuous("the scenario has no operation"));
        }
        if let Some(step) = scenario.steps.iter().find(|step| !self.rules.owns(step.thread, &step.op)) {
            let (thread, op) = (step.thread, &step.op);
            return Err(Failure::Unknown {
                message: format!(
                    "the scenario gives {op:?} to thread {thread}, which has no role that owns it; threads count the \
                     handles of all roles from 1"
                ),
            });
        }

        let finishes = can_finish(self.checker.spec, scenario);
        let mut random = fastrand::Rng::with_seed(self.seed);
        let mut rounds = Rounds::new(self.driver.scenarios.max(1));
        let mut is_concurrent = !scenario.is_concurrent();

        while rounds.next(is_concurrent).is_some() {
            let shown = self.checker.run(scenario, effort(random.u64(..), finishes, scenario));
            is_concurrent |= shown
                .map_err(|failed| self.failure(&failed, &format!("  scenario:\n{}", describe(scenario))))?;

            if self.checker.left_behind.get() >= LEFT_BEHIND && finishes != Finishes::Always {
                break;
            }
        }
        if is_concurrent { Ok(()) } else { Err(self.no_overlap()) }
    }

    /// Runs scenarios without endless waits in the phases up to `last`. Returns whether any had operations for two threads.
    fn run_generated(&self, last: Phase) -> Result<bool, Failure> {
        let mut random = fastrand::Rng::with_seed(self.seed);
        let mut rounds = Rounds::new(self.driver.scenarios.max(1));
        let mut busy_threads = BTreeSet::new();
        let (mut can_overlap, mut has_overlapped) = (false, false);

        // A few scenarios may have no concurrency by chance.
        while let Some(number) = rounds.next(has_overlapped || !can_overlap && rounds.done >= UNFILLED) {
            let seed = random.u64(..);
            let shape = self.shape(number, &mut random);
            let mut draft = generating::generate(self.draw, &self.rules, shape, seed);
            busy_threads.extend(draft.0.iter().map(|entry| entry.step.thread));

            let finishes = draft.remove_endless_waits(self.checker.spec, last);
            let scenario = draft.scenario();
            let may_leave_threads = finishes != Finishes::Always;
            if scenario.steps.is_empty() || may_leave_threads && self.checker.left_behind.get() >= LEFT_BEHIND
            {
                continue;
            }

            can_overlap |= scenario.is_concurrent();
            let shown = self.checker.run(&scenario, effort(seed, finishes, &scenario));
            has_overlapped |= shown.map_err(|failed| self.shrink(draft, failed, seed, shape))?;
        }

        let role_threads = self.rules.owners.as_ref().map_or(0, Vec::len);
        if let Some(idle) = (1..).take(role_threads).find(|thread| !busy_threads.contains(thread)) {
            return Err(self.vacuous(&format!(
                "thread {idle} never got an operation: its role owns none that is generated"
            )));
        }
        if can_overlap && !has_overlapped { Err(self.no_overlap()) } else { Ok(can_overlap) }
    }

    fn shape(&self, number: usize, random: &mut fastrand::Rng) -> Shape {
        let Settings { threads, operations, prefill, .. } = *self.driver;
        let is_filled =
            number >= UNFILLED.min(self.driver.scenarios / 2) && number.is_multiple_of(FILLED_EVERY);
        let filling = if is_filled { generating::filling(prefill, random) } else { 0 };
        Shape { threads: threads.unwrap_or(2 + number % 2), operations, filling }
    }

    fn shrink(&self, draft: Draft<S::Op>, failed: Box<Failed<S>>, seed: u64, shape: Shape) -> Failure {
        if !matches!(failed.finding.failure, Failure::Violated { .. }) {
            return self.failure(&failed, "");
        }

        let limit = Limit::new(self.driver.shrink_for, self.checker.executor.is_deterministic());
        if self.is_loud {
            let first = self.failure(&failed, "");
            let size = failed.scenario.steps.len();
            announce(&format!("{first}\n  shrinking {size} operations{limit}"));
        }
        let progress = |size, time: Duration| {
            if self.is_loud {
                announce(&format!("shrinking: {size} left after {:.1} s", time.as_secs_f64()));
            }
        };

        let (spec, freedom) = (self.checker.spec, self.driver.freedom);
        let sample = |seed| generating::generate(self.draw, &self.rules, shape, seed).scenario();
        let admission = Admission::new(spec, freedom, self.rules.owners.is_some(), &failed.scenario, sample);

        let shrinker = Shrinker {
            checker: &self.checker,
            rules: &self.rules,
            admission,
            seed,
            limit,
            progress: &progress,
        };
        let (failed, ended) = shrinker.shrink(draft, failed);

        let mut about = report::smallest(&failed);
        about.extend(ended.map(|why| format!("\n  a smaller scenario may fail, too: {why}\n")));
        if shape.filling > 0 && !failed.scenario.is_concurrent() {
            about.push_str("\n  if the object is not meant to take so many keys or values, add `.prefill(0)` to the driver\n");
        }
        self.failure(&failed, &about)
    }

    /// The whole message of a run that failed.
    fn failure(&self, failed: &Failed<S>, about: &str) -> Failure {
        let saved = if self.is_loud {
            report::save(&self.driver.trial, self.driver.spec, self.driver.built_in, failed)
        } else {
            String::new()
        };
        let failure = report::add(failed.finding.failure.clone(), about);
        report::add(failure, &(report::seed(self.seed) + &saved))
    }

    fn vacuous(&self, message: &str) -> Failure {
        report::add(Failure::Vacuous { message: message.into() }, &report::seed(self.seed))
    }

    fn no_overlap(&self) -> Failure {
        self.vacuous(
            "no two operations ever overlapped, so nothing concurrent was tested; give the test two cores, or run it under \
             shuttle",
        )
    }
}

fn effort<Op>(seed: u64, finishes: Finishes, scenario: &Scenario<Op>) -> Effort {
    let batches = if scenario.is_concurrent() { BATCHES } else { 1 };
    Effort { seed, batches, finishes, until_concurrent: true, is_hasty: false }
}

/// Counts the planned rounds, and then further ones until the test has proved something or has lost patience.
struct Rounds {
    planned: usize,
    done: usize,
    deadline: Option<Instant>,
}

impl Rounds {
    fn new(planned: usize) -> Self {
        Self { planned, done: 0, deadline: None }
    }

    fn next(&mut self, may_stop: bool) -> Option<usize> {
        if self.done >= self.planned
            && (may_stop || Instant::now() > *self.deadline.get_or_insert_with(|| Instant::now() + PATIENCE))
        {
            return None;
        }
        self.done += 1;
        Some(self.done - 1)
    }
}
