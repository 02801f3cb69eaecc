//! The lengths of time that a model is given, `delta-atomic=5ms` and `--settle 2`, in the clock of each history.

use crate::pipeline::Pipeline;
use std::time::Duration;
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::history::units::{Length, SECOND};
use tribunal_checker::history::{Clock, History};
use tribunal_checker::model::Model;
use tribunal_report::{CheckResult, CheckStatus, Note};

/// The model that a name stands for on a history. A bound stays as it was written, because results go by that name.
pub(crate) fn meant(model: Model, history: &History) -> Model {
    if model.delta().is_some() { model } else { model.on(history) }
}

/// A settle time in the clock of a history.
pub fn settle_ticks(settle: Length, history: &History) -> i64 {
    settle_time(settle, history).ticks(history)
}

/// Releases took `--settle 1.5` for seconds, and nobody means a fraction of a nanosecond.
fn settle_time(settle: Length, history: &History) -> Length {
    let has_other_unit =
        history.ticks_per_unit() > 1 || history.ticks_per_second().is_some_and(|ticks| ticks != SECOND);
    match settle {
        Length::Written(billionths) if billionths % i128::from(SECOND) != 0 && !has_other_unit => {
            Length::Duration(Duration::from_nanos(billionths.try_into().unwrap_or(u64::MAX)))
        }
        settle => settle,
    }
}

impl Pipeline {
    /// Its settle time in the clock of a history.
    pub(crate) fn settle(&self, history: &History) -> i64 {
        settle_ticks(self.settle, history)
    }

    /// Gives a result the name of the model that was asked for, and says how its length of time was understood.
    pub(crate) fn name_bound(&self, result: &mut CheckResult, asked: Model, history: &History) {
        let (option, length) = match (asked.delta(), result.model) {
            (Some(delta), Model::DeltaAtomic(ticks)) => {
                result.bound = ticks.filter(|_| asked != result.model);
                result.model = asked;
                (say("the bound"), delta)
            }
            (_, Model::Eventual | Model::Protocol(_)) => {
                (Setting::SETTLE.into(), settle_time(self.settle, history))
            }
            _ => return,
        };
        if !result.is_telling() && !result.vacuous {
            return;
        }

        if length.stays_ticks(history) {
            let taken = Clock::Dates.duration_at(history.likely_ticks_per_second(), length.ticks(history));
            let cause = format!(
                " was taken as {taken}, because in the recorded unit it is longer than the recording"
            );
            let message = Message::new(option + cause).help("write it with its unit, as in 5s");

            // Nobody means less than a microsecond, so such a bound convicts no run.
            let microsecond = history.likely_ticks_per_second().unwrap_or(SECOND) / 1_000_000;
            if length.ticks(history) < microsecond && matches!(result.status, CheckStatus::Violated(_)) {
                (result.staleness, result.explanation) = (None, None);
                result.status = crate::error(message);
            } else {
                result.notes.push(Note::info(message));
            }
        } else if length.assumes_unit(history) {
            let is_unlikely =
                history.likely_ticks_per_second().is_none() && length.ticks(history) > history.length();
            if is_unlikely && asked.delta().is_some() && matches!(result.status, CheckStatus::Consistent(_)) {
                result.staleness = None;
                result.status = crate::error(format!(
                    "{asked} needs the unit of the times; give a number in their unit, or set `units` in a mapping"
                ));
            } else {
                result.notes.push(Note::AssumedTimeUnit);
            }
        }
    }
}
