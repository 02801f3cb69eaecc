//! Runs one scenario many times, and checks each run.

use super::doubts::Doubts;
use super::executor::{Executor, Job, MayWait, Run, Stop, Timed};
use super::orders::{self, Finishes};
use super::scenario::Scenario;
use super::waiting;
use crate::harness::finding::Finding;
use crate::harness::{Failure, Trial};
use crate::{Model, OpId};
use rustc_hash::FxHashMap;
use std::cell::{Cell, RefCell};
use std::time::Duration;
use tribunal_checker::certificate::Witness;
use tribunal_checker::engine::{Call, CallError, CallFeatures, doubt_partition, with_recording};
use tribunal_checker::spec::SequentialSpec;
use tribunal_checker::verdict::Decision;

/// The configurations for each step after which the plain search leaves a run to the engine.
const CONFIGURATIONS_EACH: usize = 64;

/// A run that failed.
pub(super) struct Failed<S: SequentialSpec> {
    pub(super) finding: Finding,
    pub(super) scenario: Scenario<S::Op>,
    /// Sorted by their starts.
    pub(super) calls: Vec<Call<S::Op, S::Ret>>,
    /// When each step of the scenario started.
    pub(super) starts: Vec<i64>,
    /// How many batches it took.
    pub(super) batches: usize,
    /// If the failure is that calls wait, how long it took to be sure.
    pub(super) stall: Option<Duration>,
    /// If a thread may only have been slow: waits until it knows whether the failure is real.
    pub(super) confirm: Option<Box<dyn FnOnce() -> bool>>,
}

/// How much a scenario is run.
#[derive(Clone, Copy)]
pub(super) struct Effort {
    pub(super) seed: u64,
    pub(super) batches: usize,
    pub(super) finishes: Finishes,
    /// Stop when a run has shown concurrency.
    pub(super) until_concurrent: bool,
    /// As in [`Job`].
    pub(super) is_hasty: bool,
}

pub(super) struct Checker<'a, S: SequentialSpec> {
    pub(super) spec: &'a S,
    pub(super) model: Model,
    pub(super) trial: &'a Trial,
    pub(super) executor: &'a dyn Executor<S::Op, S::Ret>,
    /// The sum over all batches so far.
    pub(super) left_behind: Cell<usize>,
    pub(super) doubts: RefCell<Doubts>,
}

/// For the results of a run, the orders that have explained them.
type Known<Ret> = FxHashMap<Vec<Option<Ret>>, Vec<Vec<usize>>>;

impl<S: SequentialSpec> Checker<'_, S> {
    /// Returns whether a run showed concurrency: operations overlapped, or one was right to wait.
    pub(super) fn run(&self, scenario: &Scenario<S::Op>, effort: Effort) -> Result<bool, Box<Failed<S>>> {
        let is_right =
            |run: &Run<S::Ret>| matches!(waiting::judge(self.spec, self.model, scenario, run), Ok(None));
        let mut job = Job {
            scenario,
            seed: effort.seed,
            can_wait: scenario.steps.iter().any(|step| self.spec.can_wait(&step.op)),
            may_wait: (effort.finishes != Finishes::Always).then_some(&is_right as &MayWait<'_, S::Ret>),
            is_hasty: effort.is_hasty,
        };
        let mut known = Known::default();
        let mut is_concurrent = false;

        for batches in 1..=effort.batches {
            let failed = |finding, run: &Run<S::Ret>| {
                let (scenario, calls) = (scenario.clone(), waiting::calls(scenario, run));
                let starts = run.iter().map(|timed| timed.start).collect();
                Box::new(Failed { finding, scenario, calls, starts, batches, stall: None, confirm: None })
            };
            let batch = self.executor.run(&job);
            self.left_behind.set(self.left_behind.get() + batch.left_behind);
            job.seed = job.seed.wrapping_add(1);

            for run in batch.runs {
                is_concurrent |= run.iter().any(|timed| timed.end > timed.start + 1);
                self.check_finished(scenario, &run, &mut known).map_err(|finding| failed(finding, &run))?;
            }

            if let Some((run, stop)) = batch.unfinished {
                let (stall, confirm) = match stop {
                    Stop::Broken(message) => return Err(failed(Failure::Violated { message }.into(), &run)),
                    Stop::Stalled(time) => (Some(time), None),
                    Stop::Suspected(confirm) => (Some(Duration::ZERO), Some(confirm)),
                };
                self.check_results(scenario, &run).map_err(|finding| failed(finding, &run))?;
                if let Err(failure) = self.check_waiting(scenario, &run) {
                    return Err(Box::new(Failed { stall, confirm, ..*failed(failure.into(), &run) }));
                }
                is_concurrent = true;
            }

            if effort.until_concurrent && is_concurrent {
                break;
            }
        }

        // A call that can wait could have returned too early, or never, even if its result is always the same.
        self.doubts.borrow_mut().is_tested |= job.can_wait;
        Ok(is_concurrent)
    }

    fn check_finished(
        &self,
        scenario: &Scenario<S::Op>,
        run: &Run<S::Ret>,
        known: &mut Known<S::Ret>,
    ) -> Result<(), Finding> {
        // Most runs have the results of an earlier one, and then its order usually fits them too.
        let known = known.entry(run.iter().map(|timed| timed.ret.clone()).collect()).or_default();
        if known.iter().any(|order| respects_time(order, run)) {
            return Ok(());
        }

        // A linearization satisfies both of these models. Whether another model applies at all is for the engine to say.
        let is_implied = matches!(self.model, Model::Linearizable | Model::Sequential);
        if is_implied && let Some(order) = self.linearization(scenario, run) {
            if known.is_empty() && !self.doubts.borrow().is_tested {
                self.look_for_doubts(scenario, run);
            }
            known.push(order);
        } else {
            self.check_results(scenario, run)?;

            // Without times, the results alone decide. The empty order fits every run.
            if !self.model.needs_times() && !self.model.is_synchronised() {
                known.push(Vec::new());
            }
        }
        self.spec
            .fault()
            .map_or(Ok(()), |message| Err(Failure::Malformed(CallError::Spec { message }).into()))
    }

    /// The order that the plain search finds within its budget.
    fn linearization(&self, scenario: &Scenario<S::Op>, run: &Run<S::Ret>) -> Option<Vec<usize>> {
        let budget = CONFIGURATIONS_EACH * run.len();
        let parts = orders::by_parts(self.spec, scenario);

        // The states of our own specs hold all parts, and one state is faster.
        if !parts.is_split() || self.spec.has_exact_declarations() || self.spec.built_in(&[]).is_some() {
            return orders::find(self.spec, scenario, run, true, budget, &mut |_| true).ok()?;
        }
        let order = orders::find(&parts, scenario, run, true, budget, &mut |_| true).ok()??;
        self.doubts.borrow_mut().ask_about_spec(|| self.doubt_partition(scenario, run, &order));
        Some(order)
    }

    fn doubt_partition(
        &self,
        scenario: &Scenario<S::Op>,
        run: &Run<S::Ret>,
        order: &[usize],
    ) -> Option<String> {
        let calls = waiting::calls(scenario, run);
        let call =
            |&step: &usize| OpId::from_index(calls.partition_point(|call| call.start < run[step].start));
        let pass = Decision::Consistent(Witness::View(order.iter().map(call).collect()));

        with_recording(self.spec, &calls, &CallFeatures::default(), |recording| {
            doubt_partition(&recording, self.model, &pass, &self.trial.limits)
        })
    }

    /// Asks the pipeline, which also explains a violation.
    fn check_results(&self, scenario: &Scenario<S::Op>, run: &Run<S::Ret>) -> Result<(), Finding> {
        let calls = waiting::calls(scenario, run);
        with_recording(self.spec, &calls, &CallFeatures::default(), |recording| {
            self.trial
                .examine_run(recording, self.model)
                .map(|outcome| self.doubts.borrow_mut().add(&outcome))
        })
    }

    /// Asks the pipeline only for its warnings, because the step has accepted the run.
    fn look_for_doubts(&self, scenario: &Scenario<S::Op>, run: &Run<S::Ret>) {
        if let Err(Finding { failure: Failure::Malformed(CallError::Spec { message }), .. }) =
            self.check_results(scenario, run)
        {
            self.doubts.borrow_mut().add_contradiction(message);
        }
    }

    fn check_waiting(&self, scenario: &Scenario<S::Op>, run: &Run<S::Ret>) -> Result<(), Failure> {
        if !run.iter().any(Timed::is_open) {
            return Err(Failure::Violated { message: "making or dropping a handle never returned".into() });
        }

        match waiting::judge(self.spec, self.model, scenario, run) {
            Ok(None) => Ok(()),
            Ok(Some(wrong)) => Err(Failure::Violated { message: waiting::message::<S>(scenario, run, &wrong) }),
            Err(orders::TooLong) => Err(Failure::Unknown {
                message: "calls still wait, and there are too many orders to tell whether they must; use fewer threads or \
                          operations"
                    .into(),
            }),
        }
    }
}

/// Whether no operation of an order ended before an earlier one began.
fn respects_time<Ret>(order: &[usize], run: &Run<Ret>) -> bool {
    let mut latest_start = i64::MIN;
    order.iter().map(|&step| &run[step]).all(|timed| {
        latest_start = latest_start.max(timed.start);
        timed.end > latest_start
    })
}
