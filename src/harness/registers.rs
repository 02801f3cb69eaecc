//! Checks typed calls against register models (causal, fifo, eventual, …), and checks calls of different levels. The
//! specification maps the calls to calls on registers, and the engine checks that history. The program's explanation is then
//! shown with the original calls.

use super::calls::Calls;
use super::finding::Finding;
use super::message;
use super::trial::{Failure, Trial};
use crate::checker::engine::{built_in_history, register_history_after, register_kind};
use crate::checker::history::MicroOp;
use crate::checker::spec::replicated::as_operations;
use crate::{
    CallError, Function, History, Judgement, Model, OpId, Outcome, Refutation, SequentialSpec, SpecKind,
    Value, Verdict,
};
use std::borrow::Cow;
use std::collections::HashSet;
use tribunal_checker::limits::Purpose;
use tribunal_explain::make::{in_own_words, printed, settled};
use tribunal_pipeline::{Task, Unpaired, Violation};

/// The calls as a history of a built-in type, and the engine's verdict on it.
pub(super) struct Judged {
    history: History,
    kind: SpecKind,
    pub(super) judgement: Judgement,
}

/// Checks calls by a model about registers.
pub(super) fn judge<S: SequentialSpec>(
    trial: &Trial,
    calls: &Calls<S>,
    spec: &S,
    model: Model,
) -> Result<Judged, CallError> {
    let history =
        register_history_after(spec, calls, calls.crashes(), model).map_err(|error| match error {
            CallError::NotOneView { .. } if !calls.levels.is_empty() => CallError::Levels,
            error => error,
        })?;
    let levels = history.ops().map(|op| (op, calls.level(op.index()))).collect::<Vec<_>>();
    let versions = history.ops().filter_map(|op| Some((op, calls.version(op.index())?))).collect::<Vec<_>>();
    let history = history.with_levels(levels).with_versions(versions, trial.sparse_versions);
    Judged::new(trial, register_kind(&history), history, model)
}

/// Checks calls as those of the built-in type that their spec stands for, if they can be.
pub(super) fn judge_built_in<S: SequentialSpec>(
    trial: &Trial,
    calls: &Calls<S>,
    spec: &S,
    model: Model,
) -> Result<Option<Judged>, CallError> {
    built_in_history(spec, calls)?.map(|(history, kind)| Judged::new(trial, kind, history, model)).transpose()
}

impl Judged {
    fn new(trial: &Trial, kind: SpecKind, history: History, model: Model) -> Result<Self, CallError> {
        let task =
            Task { history: &history, model, spec: Some(kind), settle: trial.settle, purpose: Purpose::FULL };
        let judgement = task.run(trial.limits.clone())?;
        let kind = if model.takes_single_steps() { judgement.spec } else { kind };
        let history = as_operations(&history, model).unwrap_or(history);
        Ok(Self { history, kind, judgement })
    }

    /// Explains a violation.
    pub(super) fn violation<S: SequentialSpec>(
        &self,
        trial: &Trial,
        spec: &S,
        calls: &Calls<S>,
        model: Model,
        refutation: &Refutation,
    ) -> Finding {
        let violation =
            Violation { history: &self.history, model, spec: self.kind, settle: trial.settle, refutation };
        let explanation = violation.explain(&trial.limits);

        let history = settled(Cow::Borrowed(&self.history), model).into_owned();
        let observes = |call: usize| spec.observes(&calls[call].op, None);
        let explanation = in_own_words(&printed(calls), &observes, &history, explanation);
        message::violation(calls, model, Some(history), explanation)
    }

    /// Why a pass of guarantees without monotonic reads proves too little, if it does.
    pub(super) fn without_pair<S: SequentialSpec>(
        &self,
        trial: &Trial,
        spec: &S,
        calls: &Calls<S>,
    ) -> Option<Finding> {
        let Judgement { model, vacuous, verdict: Verdict::Consistent(_), .. } = self.judgement else {
            return None;
        };
        let unpaired = Unpaired::of(model)?;
        let mut message =
            format!("the history is {model}, but that proves too little\n\n  {}\n", unpaired.advice());

        let Some(refutation) = unpaired.refutation(&self.history, self.kind, &trial.limits) else {
            // A set without reads is vacuous too, but there the test can do more.
            return (vacuous && self.kind == SpecKind::Register).then(|| Failure::Vacuous { message }.into());
        };
        let found = self.violation(trial, spec, calls, unpaired.pair(), &refutation);
        message += &format!("\n{}", found.failure);
        Some(Finding { failure: Failure::Vacuous { message }, ..found })
    }

    /// Explains why the history has nothing that the model could check.
    pub(super) fn nothing_to_judge(&self) -> &'static str {
        match self.judgement.model {
            Model::Eventual => {
                "no read is final: none began after every write to its key had ended (let the system rest, and read \
                 again)"
            }
            _ => "the model forbids nothing that clients can see",
        }
    }

    /// How many operations of a container, a set or a counter have a result.
    fn results(&self) -> usize {
        let history = &self.history;
        let has_result = |&op: &OpId| match history.function(op) {
            Function::Enqueue | Function::Push | Function::Insert | Function::Append => false,
            Function::Inc => history.returned(op).is_known(),
            _ => history.micro(op).value.is_known(),
        };
        history.ops().filter(|&op| history.outcome(op) == Outcome::Ok).filter(has_result).count()
    }

    /// How many transactions read something that others have changed.
    fn telling_transactions(&self) -> usize {
        let history = &self.history;
        let done = |outcome| history.ops().filter(move |&op| history.outcome(op) == outcome);
        let writes = |micro: &MicroOp| micro.function != Function::Read;
        let taken = done(Outcome::Ok).chain(done(Outcome::Info)).flat_map(|op| history.micros(op));
        let changed: HashSet<_> =
            taken.filter(writes).filter_map(tribunal_checker::history::MicroOp::key).collect();
        let reads = |micro: MicroOp| {
            !writes(&micro) && micro.value.is_known() && micro.key().is_some_and(|key| changed.contains(&key))
        };
        done(Outcome::Ok).filter(|&op| history.micros(op).any(reads)).count()
    }

    /// Counts the results that could have been wrong. The initial state refuses every other value, and a state that the key went
    /// through refuses the initial value. A compare-and-set that found its value has read it. One that did not find it gives
    /// these models no information.
    pub(super) fn telling(&self) -> usize {
        let history = &self.history;
        match self.kind {
            SpecKind::MultiRegister => return self.telling_transactions(),
            SpecKind::Register => {}
            _ => return self.results(),
        }
        let value = |op, last: bool| {
            let mut micros = history.micros(op);
            if last { micros.last() } else { micros.next() }.filter(|micro| micro.value.is_known())
        };
        let changes = |op: &OpId| matches!(history.function(*op), Function::Write | Function::Cas);
        let changed: HashSet<_> = history
            .ops()
            .filter(|&op| history.outcome(op) != Outcome::Fail && history.answer(op) != Some(false))
            .filter(changes)
            .filter_map(|op| value(op, true).filter(|micro| micro.value != Value::NULL)?.key())
            .collect();
        let found = |op: &OpId| match history.function(*op) {
            Function::Read => true,
            Function::Cas => history.answer(*op) != Some(false),
            _ => false,
        };
        let telling = |op: &OpId| {
            value(*op, false).is_some_and(|micro| {
                micro.value != Value::NULL || micro.key().is_some_and(|key| changed.contains(&key))
            })
        };
        history.ops().filter(|&op| history.outcome(op) == Outcome::Ok).filter(found).filter(telling).count()
    }
}
