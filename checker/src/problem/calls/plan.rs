//! Whether calls are checked as the history of a built-in type or by the steps of their spec, and in which form.

use super::crashes::{Attempt, calls_after};
use super::recording::{CallFeatures, RecordedCall, Recording, Term};
use super::registers::register_kind;
use super::versioned::{VersionClash, settle_named};
use super::{Call, CallError, built_in, registers};
use crate::history::{History, Outcome};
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

impl<'a> Recording<'a> {
    /// Translates valid calls.
    ///
    /// # Errors
    /// If the spec's calls on registers are malformed.
    pub fn translate(&self) -> Translation {
        let calls = self.with_results();
        if let Some((kind, calls)) = self.spec.built_in(&calls) {
            return Ok(Some((built_in::history_of(self, calls)?, kind)));
        }

        let Some(calls) = self.spec.registers(&calls) else { return Ok(None) };
        let history = registers::history_of(self, &calls)?;
        let kind = register_kind(&history);
        Ok(Some((history, kind)))
    }

    pub(crate) fn plan(&self, model: Model) -> CallPlan {
        let CallFeatures { crashes, levels, versions, .. } = self.features;
        let has_versions = model.is_in_real_time() && !versions.is_empty();
        let has_unknown =
            || !crashes.is_empty() || self.calls.iter().any(|call| call.outcome == Outcome::Info);

        if !model.is_one_view() && self.is_encoded_as_registers() {
            CallPlan::Refusal
        } else if !model.is_one_view()
            || model == Model::BufferedDurableLinearizable && !crashes.is_empty()
            || model.is_in_real_time() && !levels.is_empty()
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
        } else if self.calls.iter().all(|call| self.spec.is_only_registers(&call.op, call.ret.as_ref())) {
            CallPlan::HistoryOrSteps
        } else {
            CallPlan::Both
        }
    }

    /// Whether registers only stand in for the data type, as for a map or a lock. They mean the same only in one order of all calls.
    pub fn is_encoded_as_registers(&self) -> bool {
        matches!(self.spec.built_in(&[]), Some((SpecKind::Register, _)))
    }

    /// Whether the steps try the witness of the history, so that it must have one.
    pub fn replays_witness(&self, model: Model) -> bool {
        self.plan(model) == CallPlan::Both
    }

    /// The error of a model that needs a history of registers, if there is none.
    pub(crate) fn lacks_registers(&self, model: Model) -> CallError {
        if self.features.levels.is_empty() { CallError::NotOneView { model } } else { CallError::Levels }
    }

    /// The calls for a search by a model with one view.
    pub fn searched(&self, model: Model) -> Searched<'_, 'a> {
        let Self { spec, calls, features: CallFeatures { crashes, versions, names, .. }, .. } = self;
        if model.is_recovery() && !crashes.is_empty() {
            return Searched::CutOff(calls_after(spec, calls, crashes, model));
        }

        let has_versions = model.is_in_real_time() && !versions.is_empty();
        match has_versions
            .then(|| settle_named(spec, calls, versions, self.has_sparse_versions, names))
            .flatten()
        {
            Some(Ok(settled)) => Searched::Plain(settled.into()),
            Some(Err(clash)) => Searched::Clash(clash),
            None => Searched::Plain(calls.into()),
        }
    }
}
