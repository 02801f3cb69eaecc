//! Whether calls are checked as the history of a built-in type or by the steps of their spec, and in which form.

use super::crashes::{Attempt, attempts};
use super::recording::{CallFeatures, CallRecording, RecordedCall, Term};
use super::registers::register_kind;
use super::versioned::{VersionClash, settle_calls};
use super::{Call, CallError, built_in, registers};
use crate::history::{Function, History, OperationLevel, Outcome};
use crate::model::Model;
use crate::spec::{SequentialSpec, SpecKind};
use std::borrow::Cow;

/// Calls as the history of a built-in type. `None` if their spec stands for none, or a result does not fit its operation.
pub type Translation = Result<Option<(History, SpecKind)>, CallError>;

/// What decides a model.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CallPlan {
    /// Only a history has this model or these features.
    History,
    /// The history means the same as the steps, and has faster procedures.
    HistoryOrSteps,
    /// The steps may forbid more than the history does.
    Both,
    Steps,
    /// The model is not about this data type.
    Refusal,
}

/// What the steps can say about a model of one total order, where they cannot decide it.
#[derive(Clone, Copy)]
pub(crate) struct StepBounds {
    /// An order of the calls by this model satisfies it, versions aside.
    pub(crate) model: Model,
    /// It is violated if the [searched](CallRecording::searched) calls have no such order.
    pub(crate) is_necessary: bool,
}

/// The calls that a search with the steps gets.
#[derive(Debug)]
pub enum Searched<'r, 'a> {
    /// As they were recorded, or in the order of their versions.
    Plain(Cow<'r, [RecordedCall<'a>]>),
    /// Those that crashes cut off end as the model says.
    CutOff(Vec<Call<Attempt<Term<'a>>, Term<'a>>>),
    /// Their versions leave no order.
    Clash(VersionClash),
}

impl Searched<'_, '_> {
    /// Hides all other calls from a search, which ignores those that failed.
    pub(crate) fn only(mut self, is_kept: &[bool]) -> Self {
        for call in (0..is_kept.len()).filter(|&call| !is_kept[call]) {
            match &mut self {
                Self::Plain(calls) => calls.to_mut()[call].outcome = Outcome::Fail,
                Self::CutOff(calls) => calls[call].outcome = Outcome::Fail,
                Self::Clash(_) => {}
            }
        }
        self
    }
}

impl<'a> CallRecording<'a> {
    /// Translates valid calls.
    ///
    /// # Errors
    /// If the spec's calls on registers are malformed.
    pub fn translate(&self) -> Translation {
        let calls = self.with_results();
        if let Some((kind, calls)) = self.spec.built_in(&calls) {
            // A history would take a cas without a result for a match, so the steps must decide.
            let mut successes = calls.iter().zip(&self.calls).filter(|(_, call)| call.outcome == Outcome::Ok);
            if successes.any(|(call, _)| call.function == Function::Cas && call.answer.is_none()) {
                return Ok(None);
            }
            return Ok(Some((built_in::history_of(self, calls)?, kind)));
        }

        let Some(calls) = self.spec.registers(&calls) else { return Ok(None) };
        let history = registers::history_of(self, &calls)?;
        let kind = register_kind(&history);
        Ok(Some((history, kind)))
    }

    pub(crate) fn plan(&self, model: Model) -> CallPlan {
        let CallFeatures { crashes, levels, .. } = self.features;
        let has_versions = self.is_versioned(model);
        let has_unknown =
            || !crashes.is_empty() || self.calls.iter().any(|call| call.outcome == Outcome::Info);

        if !model.is_one_view() && self.is_encoded_as_registers() {
            CallPlan::Refusal
        } else if !model.is_one_view()
            || model == Model::BufferedDurableLinearizable && !crashes.is_empty()
            || model.is_in_real_time() && !levels.is_empty()
            || model == Model::Sequential && self.has_versioned_registers()
        {
            CallPlan::History
        } else if self.spec.built_in(&[]).is_some() {
            // Versions may count by the parts of the spec, which its history does not have.
            if has_versions { CallPlan::Steps } else { CallPlan::HistoryOrSteps }
        } else if self.spec.registers(&[]).is_none() {
            CallPlan::Steps
        } else if has_versions && has_unknown() {
            // A search cannot say which versions the calls of unknown outcome have made.
            CallPlan::History
        } else if self.spec.has_exact_declarations() {
            CallPlan::HistoryOrSteps
        } else {
            CallPlan::Both
        }
    }

    /// Whether the calls are reads and writes with versions, which name the sources of the reads.
    fn has_versioned_registers(&self) -> bool {
        !self.features.versions.is_empty()
            && self.spec.built_in(&[]).is_none()
            && self.spec.registers(&[]).is_some()
    }

    /// Whether registers only stand in for the data type, as for a map or a lock. They mean the same only in one order of all calls.
    pub fn is_encoded_as_registers(&self) -> bool {
        matches!(self.spec.built_in(&[]), Some((SpecKind::Register, _)))
    }

    /// `None` if a verdict needs no confirmation by the steps: the spec is ours, or the model has no single order.
    pub(crate) fn step_bounds(&self, model: Model) -> Option<StepBounds> {
        if self.spec.has_exact_declarations() || self.spec.built_in(&[]).is_some() {
            return None;
        }

        let (model, is_necessary) = match model {
            Model::BufferedDurableLinearizable => (Model::DurableLinearizable, self.crashes.is_empty()),
            Model::KAtomic(Some(k)) if k.get() == 1 => (Model::Linearizable, true),
            // This model goes by the clock, in which events may have equal times.
            Model::DeltaAtomic(Some(0)) => (Model::Linearizable, false),
            _ if model == Model::STRICT_SERIALIZABLE => (Model::Linearizable, true),
            _ if model == Model::STRONG_SESSION_SERIALIZABLE => (Model::Sequential, true),
            _ if model == Model::SERIALIZABLE => (Model::Sequential, false),
            _ if model.is_one_view() => (model, true),
            _ => return None,
        };
        Some(StepBounds { model, is_necessary })
    }

    /// The model by which the steps refute this one.
    pub fn model_of_steps(&self, model: Model) -> Model {
        self.step_bounds(model).map_or(model, |bounds| bounds.model)
    }

    /// Whether the steps try the witness of the history, so that it must have one.
    pub fn replays_witness(&self, model: Model) -> bool {
        self.step_bounds(model).is_some()
    }

    /// The error of a model that needs a history of registers, if there is none.
    pub(crate) fn lacks_registers(&self, model: Model) -> CallError {
        let is_translated = |op, ret| self.spec.registers(&[(op, ret)]).is_some();
        let odd = self
            .calls
            .iter()
            .position(|Call { op, ret, .. }| is_translated(op, None) && !is_translated(op, ret.as_ref()));

        match odd {
            Some(call) => self.wrong_response(call, "a result that the spec's `registers` accepts"),
            None if self.features.levels.is_empty() => CallError::NotOneView { model },
            None => CallError::Levels,
        }
    }

    /// Whether the order of a model must agree with versions.
    pub(crate) fn is_versioned(&self, model: Model) -> bool {
        model.is_in_real_time() && !self.features.versions.is_empty()
    }

    /// The calls for a search by a model with one view. A search knows no levels, so it is not given the results of weaker calls.
    pub fn searched(&self, model: Model) -> Searched<'_, 'a> {
        let mut calls = Cow::from(&self.calls);
        for (call, &level) in self.features.levels.iter().enumerate().take(calls.len()) {
            if level != OperationLevel::Linearizable
                && model.is_in_real_time()
                && calls[call].outcome == Outcome::Ok
            {
                calls.to_mut()[call] = Call { outcome: Outcome::Info, ret: None, ..self.calls[call] };
            }
        }

        if self.has_cut_off_calls(model) {
            return Searched::CutOff(attempts(&self.spec, &calls, &self.crashes, model, true));
        }
        if !self.is_versioned(model) {
            return Searched::Plain(calls);
        }

        let CallFeatures { versions, names, .. } = self.features;
        match settle_calls(&self.spec, &calls, versions, self.has_sparse_versions, names, &[]) {
            Some(Ok(settled)) => Searched::Plain(settled.into()),
            Some(Err(clash)) => Searched::Clash(clash),
            None => Searched::Plain(calls),
        }
    }

    /// The same, as if no call had a version or a level, or were declared as a read.
    pub(crate) fn searched_by_time(&self, model: Model) -> Searched<'_, 'a> {
        if self.has_cut_off_calls(model) {
            Searched::CutOff(attempts(&self.spec, &self.calls, &self.crashes, model, false))
        } else {
            Searched::Plain(Cow::from(&self.calls))
        }
    }

    fn has_cut_off_calls(&self, model: Model) -> bool {
        model.is_recovery() && !self.crashes.is_empty()
    }

    /// Whether the versions clash, but would not if the marked calls were declared as reads.
    pub(crate) fn clashes_unless_reads(&self, is_read: &[bool]) -> bool {
        let CallFeatures { versions, names, .. } = self.features;
        let settle = |skips, is_read| settle_calls(&self.spec, &self.calls, versions, skips, names, is_read);
        let Some(Err(VersionClash { calls: [a, b], .. })) = settle(self.has_sparse_versions, &[]) else {
            return false;
        };

        // A write of the value that was there looks like a read, and its version then like a gap.
        matches!(settle(self.has_sparse_versions || versions[a] == versions[b], is_read), Some(Ok(_)))
    }
}
