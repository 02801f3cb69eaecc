//! Holds the pipeline's report to what a test requires.

use super::calls::Calls;
use super::context::Context;
use super::entry::{on_own_thread, report};
use super::finding::{Finding, Violation};
use super::replay::Evidence;
use super::statistics::Census;
use super::trial::{Failure, Passed, Place, Trial};
use super::{SavedSpec, message};
use crate::Model;
use crate::announce::warn;
use tribunal_checker::advice::Audience;
use tribunal_checker::certificate::Witness;
use tribunal_checker::engine::{CallError, CallRecording, CheckError};
use tribunal_checker::history::units::Length;
use tribunal_checker::limits::Stop;
use tribunal_checker::spec::{SequentialSpec, SpecKind};
use tribunal_checker::verdict::{Decision, Unknown};
use tribunal_pipeline::{CallFacts, HistoryReport, Pipeline, Question, Unpaired};
use tribunal_report::{CheckResult, CheckStatus, Note, ProblemKind, WarningKind};

impl Trial {
    /// Checks a history; nothing is written anywhere. Prefer [`Check::calls`](crate::Check::calls), unless
    /// you need a [`Require`](crate::testing::Require).
    ///
    /// # Errors
    /// If it violates the model, cannot be checked, reaches a limit, or proves too little.
    ///
    /// # Complexity
    /// The same as [`Check::calls`](crate::Check::calls). Explaining a violation may take more checks, within a budget of steps.
    pub fn check<S: SequentialSpec>(
        &self,
        calls: &Calls<S>,
        spec: &S,
        model: Model,
    ) -> Result<Passed, Failure> {
        self.examine(calls, spec, model).map(|(passed, _)| passed).map_err(Finding::into_failure)
    }

    /// A pass comes with its notes, of which [`Passed`] has only the text.
    fn examine<S: SequentialSpec>(
        &self,
        calls: &Calls<S>,
        spec: &S,
        model: Model,
    ) -> Result<(Passed, Vec<Note>), Finding> {
        calls.erased(spec, |recording| self.examine_erased(recording, &calls.context, model))
    }

    fn examine_erased(
        &self,
        mut recording: CallRecording<'_>,
        context: &Context,
        model: Model,
    ) -> Result<(Passed, Vec<Note>), Finding> {
        on_own_thread(recording.calls.len(), || {
            let (verdict, result, telling) = self.verdict(&mut recording, context, model, usize::MAX)?;
            let census = Census { telling, ..Census::of_recording(&recording) };

            let mut lacking = self.require.for_model(model).lacking(&census);
            if self.require.telling > 0 && census.operations > 0 {
                require_pair(&result)?;
                if result.vacuous && (telling != Some(0) || !model.is_one_view()) {
                    lacking.push(why_vacuous(&result));
                }
            }
            if !lacking.is_empty() {
                return Err(Failure::Vacuous { message: message::vacuous(model, &census, &lacking) }.into());
            }

            self.refuse_doubts(model, &result.notes)?;

            let notes = result.notes.iter().map(Note::labelled).collect();
            Ok((Passed { verdict, census, notes }, result.notes))
        })
    }

    /// Checks one run of a driver, which need not prove anything by itself.
    pub(crate) fn examine_run(
        &self,
        mut recording: CallRecording<'_>,
        model: Model,
    ) -> Result<CheckResult, Finding> {
        let (_, result, _) = self.verdict(&mut recording, &Context::default(), model, 1)?;
        match result.problems.iter().find(|problem| problem.kind == ProblemKind::ViolatedPair) {
            Some(pair) => Err(Failure::Violated { message: pair.message.clone() }.into()),
            None => Ok(result),
        }
    }

    /// A verdict that may pass, with its result and the number of telling calls.
    fn verdict(
        &self,
        recording: &mut CallRecording<'_>,
        context: &Context,
        model: Model,
        enough_telling: usize,
    ) -> Result<(Decision, CheckResult, Option<usize>), Finding> {
        let mut pipeline = Pipeline::new(Question::Models(vec![model]));
        pipeline.witnesses_up_to = Some(usize::MAX);
        pipeline.settle = Length::Ticks(self.settle);
        pipeline.reader.guards.clone_from(&self.guards);
        pipeline.warnings.allowed.clone_from(&self.allowed);
        recording.has_sparse_versions = self.sparse_versions;

        let (HistoryReport { history, mut results, .. }, CallFacts { error, stop, telling }) =
            report(pipeline, recording, context, enough_telling, &self.limits);
        if let Some(error) = error {
            return Err(Failure::Malformed(error).into());
        }

        let mut result = results.swap_remove(0);
        let verdict = match &mut result.status {
            CheckStatus::Consistent(witness) => {
                Decision::Consistent(std::mem::replace(witness, Witness::Omitted))
            }
            // Only an empty history is inapplicable.
            CheckStatus::Inapplicable { .. } => Decision::Consistent(Witness::View(Vec::new())),
            CheckStatus::Unknown { progress, .. } => {
                let unknown =
                    Unknown { reason: stop.unwrap_or(Stop::Interrupted), progress: progress.clone() };
                if !self.allow_unknown {
                    return Err(Failure::Unknown {
                        message: message::unknown(recording.calls.len(), model, &unknown),
                    }
                    .into());
                }
                Decision::Unknown(unknown)
            }
            CheckStatus::Violated(_) => {
                let (model, explanation) = (result.model, result.explanation.unwrap_or_default());
                let history = history.expect("only a history can be violated");
                let mut message =
                    message::violation(recording, &context.annotations, model, &history, &explanation);
                message += &message::warnings(&result.notes, &context.warnings);
                let violation = Some(Box::new(Violation { model, history, explanation }));
                return Err(Finding { failure: Failure::Violated { message }, violation });
            }
            CheckStatus::Error { message, .. } => {
                return Err(Failure::Malformed(CallError::Check(CheckError::Definition(
                    message.to_string(),
                )))
                .into());
            }
        };
        Ok((verdict, result, telling))
    }

    /// Refuses a pass if one of its notes is a doubt that is not allowed.
    pub(crate) fn refuse_doubts(&self, model: Model, notes: &[Note]) -> Result<(), Failure> {
        // Whoever asks for no telling call accepts a history that tests nothing.
        let is_waived = |kind: WarningKind| self.require.telling == 0 && kind.is_lack_of_test();
        let is_open =
            |&kind: &WarningKind| kind.is_doubt() && !is_waived(kind) && !self.allowed.contains(&kind);
        let open = notes.iter().find_map(|note| Some((note.warning_kind().filter(is_open)?, note)));
        let Some((kind, doubt)) = open else { return Ok(()) };

        let doubt = doubt.addressed_to(Audience::Library).labelled();
        let message = format!(
            "the history is {model}, but that proves too little\n\n  {doubt}\n  If you expect that, add \
             `Trial::allow(WarningKind::{kind:?})`.\n"
        );
        Err(Failure::Vacuous { message })
    }

    /// Checks a history, and prints its warnings. If the check fails, saves the history and panics.
    /// [`assert_consistent!`](crate::assert_consistent) does this.
    ///
    /// # Panics
    /// If the history does not pass.
    #[doc(hidden)]
    #[track_caller]
    pub fn hold<S: SavedSpec>(&self, calls: &Calls<S>, spec: &S, model: Model, place: &Place) -> Passed {
        match self.examine(calls, spec, model) {
            Ok((passed, notes)) => {
                // Without an overlap, only a test that has asked for none gets here.
                let notes = notes.iter().filter(|&note| *note != Note::NoOverlap && !self.allows(note));
                for warning in notes.filter_map(|note| note.addressed_to(Audience::Library).warning()) {
                    warn(&warning);
                }
                passed
            }
            Err(finding) => {
                let message = Evidence::new(self, place).message(&calls.compared(), &finding);
                panic!("{message}")
            }
        }
    }
}

/// Refuses a pass of guarantees that show nothing without monotonic reads.
fn require_pair(result: &CheckResult) -> Result<(), Failure> {
    let Some(unpaired) = Unpaired::of(result.model) else { return Ok(()) };
    let mut message =
        format!("the history is {}, but that proves too little\n\n  {}\n", result.model, unpaired.advice());

    match result.problems.iter().find(|problem| problem.kind == ProblemKind::ViolatedPair) {
        Some(pair) => message += &format!("\n  {}\n", pair.message.replace('\n', "\n  ")),
        // A set without reads is vacuous too, but there the test can do more.
        None if result.vacuous && result.spec == Some(SpecKind::Register) => {}
        None => return Ok(()),
    }
    Err(Failure::Vacuous { message })
}

fn why_vacuous(result: &CheckResult) -> String {
    if let Some(Note::Unguarded(held)) = result.notes.iter().find(|note| matches!(note, Note::Unguarded(_))) {
        return format!("no lock guards a key; name the guards with `Trial::guards({held:?})`");
    }

    match result.model {
        Model::Eventual => {
            "no read is final: none began after every write to its key had ended (let the system rest, and read again)".into()
        }
        _ => "the model forbids nothing that clients can see".into(),
    }
}
