//! Typed calls on their way through the stages.
//!
//! They become the history of a built-in type, or else an outline that has only their text. That goes through the stages like any
//! other history. Where the steps of the spec have to decide a model, they also say whether it was tested, and what is wrong.

mod facts;
mod telling;

use crate::decide::is_by_steps;
use crate::pipeline::{Case, Detail, Pipeline, Question};
use crate::qualify::guards;
use crate::qualify::substance::proves_nothing;
use crate::read::{DataType, Reader};
use crate::report::HistoryReport;
use crate::supervisor::{Guard, Supervisor, Task};
use crate::verify::why_steps_refute;
use crate::violation::Violation;
use crate::{caught, error};
use rustc_hash::FxHashMap;
use std::any::Any;
use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use tribunal_checker::certificate::Witness;
use tribunal_checker::engine::{
    CallError, CallRecording, CheckError, Judgement, Translation, confirm_by_step, doubt_partition,
    judge_recording,
};
use tribunal_checker::history::{Function, History, MicroOp};
use tribunal_checker::limits::{Limits, Meter, Purpose, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SequentialSpec, SpecKind};
use tribunal_checker::verdict::Decision;
use tribunal_explain::make::{explain_calls, in_own_words, justify_in_own_words, outline, without_ranks};
use tribunal_report::{CheckResult, CheckStatus, Note, VerdictKind, WarningKind};

/// The name of the history in its report.
const NAME: &str = "calls";

const ABOUT_REGISTERS: &str = "if each call reads or writes one key, say so with \
    `SequentialSpec::registers` or `Plain::registers`: the procedures for registers are much faster, \
    above all with timeouts";

/// What a report leaves out, or has only as text. It is about the last model that was checked.
#[derive(Default, Debug)]
pub struct CallFacts {
    pub error: Option<CallError>,
    pub stop: Option<Stop>,
    /// For a pass: the number of results that could have been wrong.
    pub telling: Option<usize>,
}

impl Pipeline {
    /// The report of typed calls, with the `notes` of their recorder. A panic of their spec is passed on.
    /// [`CallFacts::telling`] counts at least up to `enough_telling`.
    pub fn calls(
        mut self,
        recording: &CallRecording<'_>,
        notes: &[Note],
        enough_telling: usize,
        limits: &Limits,
    ) -> (HistoryReport, CallFacts) {
        let (translation, history, kind) = match read(recording) {
            Ok(read) => read,
            Err(malformed) => {
                let report = self.without_history(NAME, &error(malformed.to_string()));
                return (report, CallFacts { error: Some(malformed), ..CallFacts::default() });
            }
        };
        let option = unknown_to_steps(&self.reader);
        match self.reader.initial.as_ref().map(|initial| recording.name_initial(initial)).transpose() {
            Ok(initial) => self.reader.initial = initial,
            Err(refusal) => return (self.without_history(NAME, &error(refusal)), CallFacts::default()),
        }
        self.reader.guards = guards::as_recorded(&self.reader.guards, &history);
        let history = self.reader.adapt(history);
        self.reader.spec.get_or_insert(DataType::BuiltIn(kind));
        self.are_registers_encoded = recording.is_encoded_as_registers();

        let typed = Typed {
            recording,
            translation,
            limits,
            option,
            enough_telling,
            doubts: RefCell::default(),
            fault: RefCell::default(),
            facts: RefCell::default(),
            panic: RefCell::default(),
        };
        let results =
            caught(|| self.results(Case { name: NAME, history: &history, notes: &[], supervisor: &typed }));
        if let Some(panic) = typed.panic.take() {
            resume_unwind(panic);
        }

        // A profile would only say that some models do not apply.
        let fault = typed.fault.take().filter(|_| matches!(self.question, Question::Profile { .. }));
        let results = fault.map_or(results, Err);

        let mut results = results.unwrap_or_else(|fault| self.unchecked(NAME, &error(fault)));
        typed.add_notes(&mut results, notes, &history);
        facts::correct(&mut results, recording, &history);
        if self.detail != Detail::Verdicts {
            results.iter_mut().for_each(|result| explain(result, recording, &history));
        }
        (self.conclude(results, Some(history)), typed.facts.take())
    }
}

fn read(recording: &CallRecording<'_>) -> Result<(Translation, History, SpecKind), CallError> {
    recording.validate()?;
    let translation = recording.translate();

    let (history, kind) = match &translation {
        Ok(Some(translated)) => translated.clone(),
        _ => (outline(recording)?, SpecKind::Custom),
    };
    Ok((translation, history, kind))
}

/// The warning about a response that repeats a read of its request without a value.
fn unanswered_read(recording: &CallRecording<'_>, history: &History) -> Option<Note> {
    if !history.has(Function::Txn) {
        return None;
    }

    let is_unanswered = |step: MicroOp| step.function == Function::Read && !step.value.is_known();
    let op = history
        .ops()
        .find(|&op| recording.calls[op.index()].ret.is_some() && history.micros(op).any(is_unanswered))?;
    Some(Note::Unused(
        format!(
            "a read of call {op} ({}) has no result, so it was not checked; record it with `Step::saw`",
            recording.describe(op.index())
        )
        .into(),
    ))
}

/// The warning about the first response that can be checked, but looks like a mistake of the harness.
fn doubtful_response(recording: &CallRecording<'_>) -> Option<Note> {
    recording.calls.iter().enumerate().find_map(|(index, call)| {
        let doubt = recording.spec.doubt_about(&call.op, call.ret.as_ref()?)?;
        Some(Note::Unused(
            format!("the response of call {index} ({}) {doubt}", recording.describe(index)).into(),
        ))
    })
}

/// An option that changes the history, so that a verdict of the steps would ignore it.
fn unknown_to_steps(reader: &Reader) -> Option<&'static str> {
    let options = [
        ("spec", reader.spec.is_some()),
        ("initial", reader.initial.is_some()),
        ("clock_error", reader.clock_error.is_some()),
    ];
    options.into_iter().find_map(|(name, is_set)| is_set.then_some(name))
}

fn explain(result: &mut CheckResult, recording: &CallRecording<'_>, history: &History) {
    if let Some(justification) = &mut result.justification {
        justify_in_own_words(recording, history, justification);
    }
    let CheckStatus::Violated(refutation) = &result.status else { return };

    result.explanation = if is_by_steps(result, history) {
        let refuted = result.standing.and_then(|standing| standing.because).unwrap_or(result.model);
        Some(explain_calls(recording, history, recording.model_of_steps(refuted), refutation))
    } else {
        result.explanation.take().map(|explanation| in_own_words(recording, history, explanation))
    };

    for note in &mut result.notes {
        if let (Note::Mistake(_, message), Some(explanation)) = (note, &result.explanation)
            && message.is_plain()
        {
            *message = without_ranks(history, &explanation.operations, message).into();
        }
    }
}

/// Gives the engine the calls together with their history.
struct Typed<'r, 'a> {
    recording: &'r CallRecording<'a>,
    translation: Translation,
    limits: &'r Limits,
    option: Option<&'static str>,
    enough_telling: usize,
    /// The warnings about the spec, for each model.
    doubts: RefCell<FxHashMap<Model, Vec<Note>>>,
    /// What is wrong with the spec.
    fault: RefCell<Option<String>>,
    facts: RefCell<CallFacts>,
    /// The stages would take it for a fault of ours.
    panic: RefCell<Option<Box<dyn Any + Send>>>,
}

impl Supervisor for Typed<'_, '_> {
    fn begin(&self) -> (Limits, Guard) {
        self.limits.begin()
    }

    fn decide(&self, task: &Task<'_>) -> Result<Judgement, CheckError> {
        let judged = catch_unwind(AssertUnwindSafe(|| self.judge(task))).unwrap_or_else(|panic| {
            self.panic.replace(Some(panic));
            Err(CallError::Spec { message: "it panicked".into() })
        });

        judged.map_err(|error| match self.facts.borrow_mut().error.insert(error) {
            CallError::Check(error) => error.clone(),
            error @ CallError::Spec { .. } => {
                self.fault.replace(Some(error.to_string()));
                CheckError::Definition(error.to_string())
            }
            error => CheckError::NotDeclared(error.to_string()),
        })
    }

    fn why_refuted(&self, violation: &Violation<'_>) -> Option<String> {
        if violation.spec != SpecKind::Custom {
            return violation.why_refuted();
        }

        let search =
            AssertUnwindSafe(|| why_steps_refute(self.recording, violation.model, violation.refutation));
        catch_unwind(search).unwrap_or_else(|panic| {
            self.panic.replace(Some(panic));
            None
        })
    }

    fn decided(&self, judgement: &Judgement) {
        if let Decision::Unknown(unknown) = &judgement.verdict {
            self.facts.borrow_mut().stop = Some(unknown.reason);
        }
    }
}

impl Typed<'_, '_> {
    /// Gives each result the notes of the recorder, and the doubts about it.
    fn add_notes(&self, results: &mut [CheckResult], of_recorder: &[Note], history: &History) {
        let unanswered = unanswered_read(self.recording, history);
        let response = doubtful_response(self.recording);

        for result in results {
            result.notes.splice(..0, of_recorder.iter().cloned());
            if matches!(result.status, CheckStatus::Consistent(_) | CheckStatus::Violated(_)) {
                let source = result.standing.and_then(|standing| standing.because).unwrap_or(result.model);
                result
                    .notes
                    .extend(self.doubts.borrow().get(&source.on(history)).cloned().unwrap_or_default());
                result.notes.extend(response.clone());
            }
            if matches!(result.status, CheckStatus::Consistent(_)) {
                result.notes.extend(unanswered.clone());
            }
            if result.status.kind() == VerdictKind::Unknown
                && !result.is_left_open
                && !result.status.is_bug()
                && self.is_own_spec(result, history)
            {
                result.notes.push(Note::info(ABOUT_REGISTERS));
            }
        }
    }

    /// Whether the steps of the user's own spec had to search.
    fn is_own_spec(&self, result: &CheckResult, history: &History) -> bool {
        self.recording.built_in_type.is_none()
            && self.recording.spec.registers(&[]).is_none()
            && is_by_steps(result, history)
    }

    fn judge(&self, task: &Task<'_>) -> Result<Judgement, CallError> {
        let Self { recording, translation, limits, .. } = self;

        let wants_witness = task.purpose.wants_witness || recording.replays_witness(task.model);
        let purpose = Purpose { wants_witness, ..task.purpose };
        let on_history = |limits| Task { purpose, ..*task }.run(limits, None);
        let meter = Meter::start(limits);
        let mut judgement = judge_recording(recording, translation, task.model, limits, &on_history)?;

        // The steps know nothing of an option that has changed the history.
        if self.option.is_none() {
            let of_step = confirm_by_step(recording, &mut judgement, &meter.rest_of(limits))?;
            let of_parts =
                doubt_partition(recording, judgement.model, &judgement.verdict, &meter.rest_of(limits));

            let warning = |doubt| Note::warn(WarningKind::SpecDeclaration, doubt);
            self.doubts
                .borrow_mut()
                .insert(task.model, of_step.into_iter().chain(of_parts).map(warning).collect());
        }

        let is_by_steps = judgement.spec == SpecKind::Custom;
        if let Some(option) = self.option.filter(|_| is_by_steps) {
            let message = format!(
                "`Check::{option}` does not apply here, because the steps of the spec decide {}",
                task.model
            );
            return Err(CheckError::Definition(message).into());
        }

        let facts = &mut *self.facts.borrow_mut();
        match &judgement.verdict {
            Decision::Consistent(Witness::View(view)) if is_by_steps => {
                facts.telling = Some(telling::by_steps(recording, view, self.enough_telling));
                let has_reads = matches!(translation, Ok(Some((_, kind))) if !proves_nothing(task.history, Some(*kind), task.model));
                judgement.vacuous = facts.telling == Some(0) && !has_reads;
            }
            Decision::Consistent(_) => facts.telling = Some(telling::in_history(task.history, &judgement)),
            Decision::Violated(_) | Decision::Unknown(_) => {}
        }
        Ok(judgement)
    }
}
