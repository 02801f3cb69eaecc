//! Checks what a test recorded.

use super::calls::Calls;
use super::finding::Finding;
use super::replay::Evidence;
use super::statistics::Census;
use super::trial::{Failure, Passed, Place, Trial};
use super::{SavedSpec, message, registers};
use crate::checker::engine::{
    Attempts, CallFeatures, CallPlan, calls_after, check_calls_after, settle_calls,
};
use crate::{CallError, Limits, Model, OpId, Refutation, SequentialSpec, Verdict, Witness, check_calls};
use tribunal_base::threads::on_large_stack;
use tribunal_explain::make::{ExplainedCalls, explain_calls, explain_clash, printed};
use tribunal_pipeline::Unpaired;

fn plan<S: SequentialSpec>(calls: &Calls<S>, spec: &S, model: Model) -> CallPlan {
    let features = CallFeatures { crashes: &calls.crashes, levels: &calls.levels, versions: &calls.versions };
    CallPlan::new(spec, calls, features, model)
}

/// The engine's verdict on recorded calls, with their levels, versions and crashes.
pub(crate) fn verdict<S: SequentialSpec>(
    calls: &Calls<S>,
    spec: &S,
    model: Model,
    limits: &Limits,
) -> Result<Verdict, CallError> {
    on_large_stack(|| match plan(calls, spec, model) {
        CallPlan::Search | CallPlan::BuiltIn | CallPlan::CutOff => {
            check_calls_after(spec, calls, calls.crashes(), model, limits)
        }
        CallPlan::Registers => {
            let trial = Trial::new().limits(limits.clone());
            Ok(registers::judge(&trial, calls, spec, model)?.judgement.verdict)
        }
        CallPlan::Versioned => match settle_calls(spec, calls, &calls.versions, false).transpose() {
            Ok(settled) => check_calls(spec, settled.as_deref().unwrap_or(calls), model, limits),
            Err(clash) => Ok(Verdict::Violated(Refutation::Versions {
                operations: clash.calls.into_iter().map(OpId::from_index).collect(),
                revision: -1,
                text: clash.text.into(),
            })),
        },
    })
}

fn violated<S: SequentialSpec>(calls: &Calls<S>, model: Model, explained: ExplainedCalls) -> Finding {
    message::violation(calls, model, explained.outline, explained.explanation)
}

impl Trial {
    /// Checks a history; nothing is written anywhere.
    ///
    /// # Errors
    /// If it violates the model, cannot be checked, reaches a limit, or proves too little.
    ///
    /// # Complexity
    /// The same as [`check_calls`]. Explaining a violation may take more checks, within a budget of steps.
    pub fn check<S: SequentialSpec>(
        &self,
        calls: &Calls<S>,
        spec: &S,
        model: Model,
    ) -> Result<Passed, Failure> {
        self.examine(calls, spec, model).map_err(|finding| finding.failure)
    }

    pub(crate) fn examine<S: SequentialSpec>(
        &self,
        calls: &Calls<S>,
        spec: &S,
        model: Model,
    ) -> Result<Passed, Finding> {
        on_large_stack(|| self.judge_here(calls, spec, model))
    }

    /// The same as [`check`](Self::check).
    ///
    /// # Errors
    /// As `check`.
    pub fn judge<S: SequentialSpec>(
        &self,
        calls: &Calls<S>,
        spec: &S,
        model: Model,
    ) -> Result<Passed, Failure> {
        self.check(calls, spec, model)
    }

    fn judge_here<S: SequentialSpec>(
        &self,
        calls: &Calls<S>,
        spec: &S,
        model: Model,
    ) -> Result<Passed, Finding> {
        let plan = plan(calls, spec, model);
        if plan != CallPlan::CutOff {
            return self.judge_calls(calls, spec, model, plan);
        }

        let after = Calls {
            calls: calls_after(spec, calls, calls.crashes(), model),
            versions: Vec::new(),
            levels: Vec::new(),
            annotations: calls.annotations.clone(),
            crashes: calls.crashes.clone(),
            warnings: Vec::new(),
        };
        let spec = Attempts(spec);
        let mut passed = self.judge_calls(&after, &spec, model, CallPlan::Search)?;
        if let Verdict::Consistent(Witness::View(view)) = &mut passed.verdict {
            *view = spec.happened(&after, view);
        }
        Ok(passed)
    }

    /// Checks calls. The model decides how to treat calls that a crash cut off.
    fn judge_calls<S: SequentialSpec>(
        &self,
        calls: &Calls<S>,
        spec: &S,
        model: Model,
        plan: CallPlan,
    ) -> Result<Passed, Finding> {
        // Order the calls by their versions, if every call has one.
        let settled = match plan == CallPlan::Versioned {
            true => settle_calls(spec, calls, &calls.versions, self.sparse_versions),
            false => None,
        };
        let settled = settled.transpose().map_err(|clash| {
            violated(calls, Model::Linearizable, explain_clash(&printed(calls), &calls.versions, &clash))
        })?;
        let judged = settled.as_deref().unwrap_or(calls);
        let registers = match plan {
            CallPlan::Registers => registers::judge(self, calls, spec, model).map(Some),
            CallPlan::BuiltIn => registers::judge_built_in(self, calls, spec, model),
            _ => Ok(None),
        };
        let registers = registers.map_err(Failure::Malformed)?;
        let verdict = match &registers {
            Some(registers) => registers.judgement.verdict.clone(),
            None => check_calls(spec, judged, model, &self.limits).map_err(Failure::Malformed)?,
        };
        let mut census = Census::of(calls, spec);
        match (&verdict, &registers) {
            // For registers, the state is reported as the program reports it.
            (Verdict::Violated(_), None)
                if spec.registers(&[]).is_some()
                    && let Ok(told) = registers::judge(self, calls, spec, model)
                    && let Verdict::Violated(refutation) = &told.judgement.verdict =>
            {
                return Err(told.violation(self, spec, calls, told.judgement.model, refutation));
            }
            (Verdict::Violated(refutation), None) => {
                return Err(violated(calls, model, explain_calls(spec, model, calls, judged, refutation)));
            }
            (Verdict::Violated(refutation), Some(judged)) => {
                return Err(judged.violation(self, spec, calls, judged.judgement.model, refutation));
            }
            (Verdict::Unknown(unknown), _) if !self.allow_unknown => {
                return Err(
                    Failure::Unknown { message: message::unknown(calls.len(), model, unknown) }.into()
                );
            }
            (Verdict::Consistent(Witness::View(view)), None) => census.tell(calls, spec, view),
            (Verdict::Consistent(_), Some(judged)) => census.telling = Some(judged.telling()),
            _ => {}
        }

        let must_tell = registers.as_ref().filter(|_| self.require.telling > 0 && !calls.is_empty());
        if let Some(finding) = must_tell.and_then(|judged| judged.without_pair(self, spec, calls)) {
            return Err(finding);
        }
        let mut lacking = self.require.for_model(model).lacking(&census);
        if let Some(judged) = must_tell.filter(|judged| judged.judgement.vacuous) {
            lacking.push(judged.nothing_to_judge().into());
        }
        if !lacking.is_empty() {
            return Err(Failure::Vacuous { message: message::vacuous(model, &census, &lacking) }.into());
        }

        let mut notes = registers.map_or(Vec::new(), |judged| judged.judgement.notes);
        notes.extend(Unpaired::of(model).map(Unpaired::advice));
        Ok(Passed { verdict, census, notes })
    }

    /// Checks a history. If the check fails, saves the history and panics. [`assert_consistent!`](crate::assert_consistent) does
    /// this.
    ///
    /// # Panics
    /// If the history does not pass.
    #[track_caller]
    pub fn hold<S: SavedSpec>(&self, calls: &Calls<S>, spec: &S, model: Model, place: &Place) -> Passed {
        match self.examine(calls, spec, model) {
            Ok(passed) => passed,
            Err(finding) => {
                let message = Evidence::new(self, place).message(calls, &finding);
                panic!("{message}")
            }
        }
    }
}
