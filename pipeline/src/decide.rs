//! The second stage: the engine's answer, or the reason why there is none, as a result.

use crate::clocked::clocked;
use crate::killed::without_false_violation;
use crate::pipeline::{Case, Pipeline};
use crate::recorder_facts::RecorderFacts;
use crate::supervisor::Task;
use crate::verify::verified;
use crate::{caught, clock_error, overlap};
use std::time::Instant;
use tribunal_checker::advice::Message;
use tribunal_checker::engine::{CheckError, Judgement};
use tribunal_checker::history::{Function, History};
use tribunal_checker::limits::{Purpose, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_report::{CheckResult, CheckStatus, Machines, Note, Severity, Size, VerdictKind};

/// The verifier searches so few operations well within its budget.
const SHORT: usize = 24;

impl Pipeline {
    /// The engine's verdict as a result. It is neither qualified nor explained.
    pub fn decide(&self, case: Case<'_>, model: Model) -> CheckResult {
        self.decide_or(case, model, &|error| inapplicable(error, case.history))
    }

    /// Like `decide`, with the caller's answer for a model that does not apply.
    pub fn decide_or(
        &self,
        case: Case<'_>,
        model: Model,
        unfit: &dyn Fn(&CheckError) -> CheckStatus,
    ) -> CheckResult {
        if let Some((_, refusal)) = refusal(case.history, model) {
            return CheckResult { status: error(refusal), ..self.result(case, model) };
        }

        let begin = Instant::now();
        // A violation that is only named needs no small core, if the verifier can repeat the whole search.
        let is_short = model == Model::Sequential && case.history.len() <= SHORT;
        let wants_small_evidence = !is_short || !case.supervisor.only_names(Severity::Failing);
        let judged =
            caught(|| self.judgement(case, model, Purpose { wants_small_evidence, ..Purpose::FULL }));
        let mut result = CheckResult { elapsed: begin.elapsed(), ..self.result(case, model) };

        match judged {
            Ok(Ok(judgement)) => fill(&mut result, judgement),
            Ok(Err(error)) => result.status = unfit(&error),
            Err(fault) => result.status = error(fault),
        }
        result
    }

    /// Every verdict of a result comes from here, so that each violation has been before the verifier.
    pub(crate) fn judgement(
        &self,
        case: Case<'_>,
        model: Model,
        purpose: Purpose,
    ) -> Result<Judgement, CheckError> {
        let settle = self.settle(case.history);
        let history = &*clocked(case.history, model, settle);
        let wants_witness = self.wants_evidence(history);
        let task = Task {
            history,
            model,
            spec: self.reader.spec(),
            settle,
            purpose: Purpose { wants_witness, ..purpose },
        };

        let check = |history: &History| case.supervisor.decide(&Task { history, ..task });
        let mut judgement = without_false_violation(history, check(history)?, &check);
        if !self.trusts_engine {
            judgement = verified(history, model, settle, judgement, case.supervisor);
        }
        case.supervisor.decided(&judgement);
        Ok(judgement)
    }

    /// A result without an answer.
    pub(crate) fn result(&self, case: Case<'_>, model: Model) -> CheckResult {
        let status = CheckStatus::Unknown { reason: Stop::Interrupted.reason(), progress: String::new() };
        let mut notes = RecorderFacts::of(case.history).warnings();
        notes.extend(case.notes.iter().map(Note::from));
        CheckResult {
            size: Size::of(case.history),
            machines: Machines::of(case.history),
            clock: case.history.clock(),
            ticks_per_second: case.history.ticks_per_second(),
            notes,
            settle: self.settle(case.history),
            options: self.typed_options.clone(),
            ..CheckResult::new(case.name, model, self.reader.spec(), status)
        }
    }

    /// The results of a history that was not checked.
    pub fn unchecked(&self, name: &str, status: &CheckStatus) -> Vec<CheckResult> {
        let models = self.models(name).into_iter();
        models.map(|model| CheckResult::new(name, model, self.reader.spec(), status.clone())).collect()
    }
}

/// The feature of a recording that a model cannot take, and the sentence that says so.
pub(crate) fn refusal(history: &History, model: Model) -> Option<(&'static str, Message)> {
    if let Some(message) = ambiguous_name(history, model) {
        return Some(("ambiguous name", message));
    }
    if history.lacks_clients() && needs_clients(history, model) {
        return Some(("no clients", without_clients(history, model)));
    }

    let of_clocks = clock_error::refusal(history, model).map(|why| ("clock error", why));
    of_clocks.or_else(|| Some(("overlap", overlap::refusal(history, model)?.into())))
}

/// `RC` and `PC` name isolation levels, and also stronger models of single operations. Only transactions show which is meant.
pub(crate) fn ambiguous_name(history: &History, model: Model) -> Option<Message> {
    let Model::Isolation(level) = model else { return None };
    let name = level.ambiguous_name()?;
    if history.is_empty() || history.has(Function::Txn) || history.has(Function::Transfer) {
        return None;
    }

    let other = Model::from_name(&name.to_lowercase())?;
    let cause =
        format!("{name} may mean {model} or {other} consistency, and this history has no transactions");
    Some(Message::new(cause).help(format!("ask for {other}, or for {model}")))
}

#[cfg_attr(not(feature = "formats"), expect(unused_variables, reason = "only a reader knows unused fields"))]
fn without_clients(history: &History, model: Model) -> Message {
    let message =
        Message::new(format!("{model} needs the client of each operation, but this history has none"))
            .help("ask for linearizable");

    #[cfg(feature = "formats")]
    {
        let entries = tribunal_formats::Alternative::entries_for_clients(history);
        if !entries.is_empty() {
            return message.with(entries);
        }
    }
    message.or("find that field with `tribunal inspect` and add fields = { process = \"NAME\" } to a mapping")
}

/// Whether a model asks more of the operations of one client than their times do.
fn needs_clients(history: &History, model: Model) -> bool {
    match model {
        Model::Eventual | Model::Regular | Model::Safe => true,
        Model::PersistentAtomic | Model::TransientAtomic | Model::RecoverableLinearizable => {
            history.crashes().next().is_some()
        }
        _ => !model.needs_times() || history.has_levels(),
    }
}

/// Whether the steps of a typed spec gave a result. Its history then has no definition of the data type.
pub(crate) fn is_by_steps(result: &CheckResult, history: &History) -> bool {
    result.spec == Some(SpecKind::Custom) && history.custom_type().is_none()
}

/// Puts a verdict and the engine's other information into a result.
pub fn fill(result: &mut CheckResult, judgement: Judgement) {
    result.spec = Some(judgement.spec);
    result.method = Some(judgement.method);
    result.vacuous = judgement.vacuous;
    result.labelling = judgement.labelling;
    result.staleness = judgement.staleness;
    result.least_bound = judgement.least_bound;
    result.missing = judgement.missing;
    result.notes.extend(judgement.notes.iter().map(Note::from));

    result.status = match judgement.verdict {
        Decision::Consistent(witness) => CheckStatus::Consistent(witness),
        Decision::Violated(refutation) => CheckStatus::Violated(refutation),
        Decision::Unknown(unknown) => unknown.into(),
    };
}

/// The answer for an input whose parser reached a limit.
pub fn unfinished(stop: Stop) -> CheckStatus {
    CheckStatus::Unknown { reason: stop.reason(), progress: "it was not read to its end".into() }
}

/// An error that concerns the whole history.
pub fn error(message: impl Into<Message>) -> CheckStatus {
    CheckStatus::Error { message: message.into(), line: 0, column: 0 }
}

/// The replacement for a result that could not be reported.
pub fn unreported(result: &CheckResult, fault: &str) -> CheckResult {
    let verdict = match result.status.kind() {
        VerdictKind::Error => String::new(),
        kind => format!("; the verdict was {}", kind.word()),
    };
    let status = error(format!("{fault}{verdict}"));
    CheckResult { size: result.size, ..CheckResult::new(&result.history, result.model, result.spec, status) }
}

/// The answer for an input that cannot be parsed. Its message lacks the place, which has fields of its own.
#[cfg(feature = "formats")]
pub fn unreadable(error: &tribunal_formats::FormatError) -> CheckStatus {
    CheckStatus::Error { message: error.message(), line: error.line, column: error.column }
}

pub(crate) fn inapplicable(error: &CheckError, history: &History) -> CheckStatus {
    match error {
        CheckError::Spec(error) => {
            CheckStatus::Error { message: error.message(), line: error.line(), column: 0 }
        }
        _ => self::error(error.message(history)),
    }
}
