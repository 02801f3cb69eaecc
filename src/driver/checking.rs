//! Runs one scenario many times, and checks each run.

use super::scenario::{Lane, Steps, describe};
use crate::harness::finding::Finding;
use crate::{
    Call, Calls, Failure, Model, OpId, Outcome, Require, SequentialSpec, Trial, Verdict, Witness, check_calls,
};
use std::collections::HashMap;
use std::sync::atomic::{AtomicI64, Ordering};

/// The result of one operation, and when it ran.
pub(super) struct Timed<Ret> {
    ret: Ret,
    start: i64,
    end: i64,
}

impl<Ret> Timed<Ret> {
    /// Runs an operation between two ticks of its object's clock.
    pub(super) fn of(clock: &AtomicI64, operation: impl FnOnce() -> Ret) -> Self {
        let start = clock.fetch_add(1, Ordering::AcqRel);
        let ret = operation();
        Self { ret, start, end: clock.fetch_add(1, Ordering::AcqRel) }
    }
}

/// What each step of a scenario did on one object.
pub(super) type Run<Ret> = Vec<Timed<Ret>>;

/// Why a batch has no runs.
pub(super) enum Broken {
    Panicked(String),
    Hung,
}

/// Runs a batch of one scenario, with a seed for its schedules.
pub(super) type Executor<'a, S> = dyn Fn(&Steps<<S as SequentialSpec>::Op>, u64) -> Result<Vec<Run<<S as SequentialSpec>::Ret>>, Broken>
    + 'a;

/// A scenario that failed.
pub(super) struct Failed {
    finding: Box<Finding>,
    scenario: String,
    /// How many batches it took.
    pub(super) batches: usize,
    /// Each further try would take long.
    pub(super) is_slow: bool,
}

impl Failed {
    /// The failure, with its scenario.
    pub(super) fn finding(mut self) -> Finding {
        if let Failure::Violated { message } = &mut self.finding.failure {
            *message = format!("{}\n\n  smallest scenario:\n{}", message.trim_end(), self.scenario);
        }
        *self.finding
    }
}

pub(super) struct Checker<'a, S: SequentialSpec> {
    pub(super) spec: &'a S,
    pub(super) model: Model,
    pub(super) trial: &'a Trial,
    pub(super) execute: &'a Executor<'a, S>,
    pub(super) seed: u64,
}

impl<S: SequentialSpec> Checker<'_, S> {
    /// Runs up to this many batches, or only `until_overlap`. Returns whether operations overlapped.
    pub(super) fn run(
        &self,
        steps: &Steps<S::Op>,
        batches: usize,
        until_overlap: bool,
    ) -> Result<bool, Failed> {
        // Most runs have the results of an earlier one, and then its order usually fits them too.
        let mut orders: HashMap<Vec<S::Ret>, Vec<Vec<OpId>>> = HashMap::new();
        let mut has_overlapped = false;

        for batch in 0..batches {
            let failed = |finding: Finding, is_slow| Failed {
                finding: Box::new(finding),
                scenario: describe(steps),
                batches: batch + 1,
                is_slow,
            };
            let runs =
                (self.execute)(steps, self.seed.wrapping_add(batch as u64)).map_err(
                    |broken| match broken {
                        Broken::Panicked(why) => failed(
                            Failure::Violated { message: format!("an operation panicked: {why}") }.into(),
                            false,
                        ),
                        Broken::Hung => failed(
                            Failure::Violated {
                                message: "an operation never returned: a deadlock or a livelock".into(),
                            }
                            .into(),
                            true,
                        ),
                    },
                )?;

            for run in runs {
                has_overlapped |= run.iter().any(|timed| timed.end > timed.start + 1);
                let known = orders.entry(run.iter().map(|timed| timed.ret.clone()).collect()).or_default();
                if self.model == Model::Linearizable && known.iter().any(|order| respects_time(order, &run)) {
                    continue;
                }

                let order = self.check(steps, run).map_err(|finding| {
                    let is_slow = !matches!(finding.failure, Failure::Violated { .. });
                    failed(finding, is_slow)
                })?;
                known.extend(order);
            }
            if until_overlap && has_overlapped {
                break;
            }
        }
        Ok(has_overlapped)
    }

    /// An order that explains a run, if the model has one.
    fn check(&self, steps: &Steps<S::Op>, run: Run<S::Ret>) -> Result<Option<Vec<OpId>>, Finding> {
        let call = |((lane, op), timed): (&(Lane, S::Op), Timed<S::Ret>)| Call {
            process: lane.number().into(),
            op: op.clone(),
            ret: Some(timed.ret),
            outcome: Outcome::Ok,
            start: timed.start,
            end: timed.end,
        };
        let calls: Vec<_> = steps.iter().zip(run).map(call).collect();

        match check_calls(self.spec, &calls, self.model, &self.trial.limits) {
            Ok(Verdict::Consistent(Witness::View(order))) if order.len() == calls.len() => Ok(Some(order)),
            Ok(Verdict::Consistent(_)) => Ok(None),
            _ => self
                .trial
                .clone()
                .require(Require::nothing())
                .examine(&Calls::new(calls), self.spec, self.model)
                .map(|_| None),
        }
    }
}

/// Whether no operation of an order ended before an earlier one began.
fn respects_time<Ret>(order: &[OpId], run: &Run<Ret>) -> bool {
    let mut latest_start = i64::MIN;
    order.iter().map(|op| &run[op.index()]).all(|timed| {
        latest_start = latest_start.max(timed.start);
        timed.end > latest_start
    })
}
