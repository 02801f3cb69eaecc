//! Converts the answers of the engine and the readers to results.

use super::{Case, Judge};
use crate::batch::Fault;
use crate::desk::Desk;
use crate::doubts::{self, Checked, Finding, Question};
use crate::report::{Answer, Kind, Outcome};
use tribunal_checker::engine::{CheckError, Judgement, Options};
use tribunal_checker::limits::Stop;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecError;
use tribunal_checker::verdict::Verdict;
use tribunal_formats::FormatError;

impl Judge {
    /// The results of a history that could not be read or fully checked. They include the answers known by then.
    pub(in crate::commands::check) fn unread(&self, name: &str, fault: &Fault, desk: &Desk) -> Vec<Outcome> {
        let unknown = |stop: &Stop, progress: &str| Answer::Unknown {
            reason: stop.reason(),
            progress: progress.into(),
        };
        let answer = match fault {
            Fault::Error(error) => {
                Answer::Error { message: message(error), line: error.line, column: error.column }
            }
            Fault::Panic(fault) => error(fault.clone()),
            Fault::Stopped(stop) => unknown(stop, "it was not read to its end"),
            Fault::LeftBehind(stop) => unknown(stop, "the check did not end there, and was left behind"),
        };
        let judgements = desk.judgements();
        let outcome = |model: Model| {
            let none = Outcome::new(name, model, self.read.spec(), answer.clone());
            let mut outcome = Outcome { settle: self.settle, size: desk.size(), ..none };
            if let Some(known) = judgements.iter().find(|judgement| judgement.model == model) {
                fill(&mut outcome, known, known.verdict.clone());
            }
            outcome
        };
        self.models().into_iter().map(outcome).collect()
    }

    /// Checks the other readings of a history, and adds to its result what they show.
    ///
    /// # Errors
    /// The error that replaces the verdict, if that rests on a guess.
    pub(super) fn confirm(&self, outcome: &mut Outcome, case: Case<'_>) -> Result<(), Answer> {
        let finding = match &mut outcome.answer {
            Answer::Consistent(_) if outcome.vacuous => Finding::Vacuous,
            Answer::Consistent(_) => Finding::Consistent,
            Answer::Violated(_) => Finding::Violated,
            Answer::Error { message, .. } if outcome.model.needs_times() => {
                message.extend(doubts::times(case.history).map(|entries| format!("; or {entries}")));
                return Ok(());
            }
            _ => return Ok(()),
        };
        let (options, _handle) = self.begin(case);
        let options = Options { spec: outcome.spec, ..options };
        let checked = Checked {
            history: case.history,
            notes: case.notes,
            read: &self.read,
            model: outcome.model,
            options,
        };

        let mut weigh = || {
            let settled = checked.confirm(finding)?;
            outcome.notes.retain(|note| !settled.contains(&&**note));
            match finding {
                // A profile is about models, and has no line for each.
                _ if outcome.standing.is_some() => {}
                Finding::Violated => outcome.notes.extend(checked.other_types()?),
                _ => checked.overdraft(&outcome.notes).map_or(Ok(()), Err)?,
            }
            Ok(())
        };
        weigh().map_err(|Question { message, line }| {
            // The error says all that the warnings about these fields do.
            let warnings: Vec<&String> =
                tribunal_formats::doubts(case.history).iter().flat_map(|doubt| &doubt.warning).collect();
            outcome.notes.retain(|note| !warnings.contains(&note));
            outcome.vacuous = false;
            Answer::Error { message, line, column: 0 }
        })
    }
}

/// Puts a verdict and the engine's other information into a result.
pub(super) fn fill(outcome: &mut Outcome, judgement: &Judgement, verdict: Verdict) {
    outcome.spec = Some(judgement.spec);
    outcome.method = Some(judgement.method);
    outcome.vacuous = judgement.vacuous;
    outcome.labelling = judgement.labelling;
    outcome.staleness = judgement.staleness;
    outcome.missing.clone_from(&judgement.missing);
    outcome.notes.extend(judgement.notes.iter().cloned());
    outcome.answer = match verdict {
        Verdict::Consistent(witness) => Answer::Consistent(witness),
        Verdict::Violated(refutation) => Answer::Violated(refutation),
        Verdict::Unknown(unknown) => {
            Answer::Unknown { reason: unknown.reason.reason(), progress: unknown.progress }
        }
    };
}

/// An error that concerns the whole history.
pub(super) fn error(message: String) -> Answer {
    Answer::Error { message, line: 0, column: 0 }
}

/// The replacement for a result that could not be reported.
pub(super) fn untold(outcome: &Outcome, fault: &str) -> Outcome {
    let verdict = match outcome.answer.kind() {
        Kind::Error => String::new(),
        kind => format!("; the verdict was {}", kind.word()),
    };
    let answer = error(format!("{fault}{verdict}"));
    Outcome { size: outcome.size, ..Outcome::new(&outcome.history, outcome.model, outcome.spec, answer) }
}

/// An error's text without the place, which has fields of its own.
pub(crate) fn message(error: &FormatError) -> String {
    let text = error.to_string();
    let mut place = error.file.to_string();
    for number in [error.line, error.column].into_iter().take_while(|&number| number > 0) {
        place.push_str(&format!(":{number}"));
    }
    text.strip_prefix(&format!("{place}: ")).map_or_else(|| text.clone(), str::to_owned)
}

pub(super) fn inapplicable(error: &CheckError) -> Answer {
    let line = match error {
        CheckError::Spec(SpecError::UnknownFunction { line, .. } | SpecError::BadValue { line, .. }) => *line,
        _ => 0,
    };
    let text = error.to_string();
    let message = text.strip_prefix(&format!("line {line}: ")).unwrap_or(&text).to_owned();
    Answer::Error { message, line, column: 0 }
}
