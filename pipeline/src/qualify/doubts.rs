//! No verdict rests on a guess about the file. Where a reader has left something open, the other readings are checked too.
//!
//! | open | if another reading has another verdict |
//! | --- | --- |
//! | an unused field that a role fits | an error, with the mapping of each reading |
//! | an unused field that may be a refusal or an expiry ([`suspects`]) | the same, in place of a violation |
//! | what the reader took a version or a failure for ([`guesses`]) | the same, in place of a violation |
//! | absent results, which may mean that nothing was there | an error in place of a pass; a warning if the file has the standard names |
//! | the data type, which was inferred | the violation names the type that holds |

mod guesses;
mod suspects;

use super::Question;
use super::substance::proves_nothing;
use crate::caught;
use crate::clocked::clocked;
use crate::pipeline::{Case, Pipeline};
use crate::read::Reader;
use tribunal_checker::engine::{self, Options};
use tribunal_checker::history::{Datum, History};
use tribunal_checker::limits::{Limits, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Verdict;
use tribunal_formats::{AbsentResults, Doubt, Reading, Sibling, Tried, doubts, siblings, with_tried_hints};
use tribunal_report::{Answer, Note, Outcome, count};

/// At most this many readings of one history are checked for one model.
const READINGS: usize = 12;

/// The tables of such a check may take this many bytes, and this many more for each operation. That bounds its steps.
const TABLES: u64 = 16 << 20;
const TABLES_PER_OPERATION: u64 = 1 << 10;

/// A longer history is not read again only to name a data type that fits better than a bag.
const REREAD: usize = 1 << 14;

/// What a check came to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Finding {
    Consistent,
    /// Consistent, but no result could have been wrong.
    Vacuous,
    Violated,
}

impl Finding {
    fn word(self) -> &'static str {
        match self {
            Self::Consistent => "consistent",
            Self::Vacuous => "without a result to check",
            Self::Violated => "violated",
        }
    }
}

/// Checks the other readings of a history, and adds to its result what they show.
///
/// # Errors
/// If the verdict rests on a guess.
pub(super) fn weigh(pipeline: &Pipeline, case: Case<'_>, outcome: &mut Outcome) -> Result<(), Question> {
    let compared = compare_readings(pipeline, case, outcome);

    // Only the warnings that are left need their hints.
    for warning in case.notes {
        let untried = Note::of_text(warning);
        if let Some(note) = outcome.notes.iter_mut().find(|note| **note == untried) {
            *note = Note::of_text(&with_tried_hints(case.history, warning));
        }
    }
    compared
}

fn compare_readings(pipeline: &Pipeline, case: Case<'_>, outcome: &mut Outcome) -> Result<(), Question> {
    let finding = match &mut outcome.answer {
        Answer::Consistent(_) if outcome.vacuous => Finding::Vacuous,
        Answer::Consistent(_) => Finding::Consistent,
        Answer::Violated(_) => Finding::Violated,
        Answer::Error { message, .. } if outcome.model.needs_times() => {
            message.extend(times(case.history).map(|entries| format!("; or {entries}")));
            return Ok(());
        }
        _ => return Ok(()),
    };
    let (limits, _guard) = case.supervisor.begin();
    let checked = Checked {
        history: case.history,
        read: &pipeline.reader,
        model: outcome.model,
        options: Options { spec: outcome.spec, settle: outcome.settle, limits },
    };

    if finding == Finding::Violated {
        outcome.notes.extend(checked.guesses()?);
    }

    let settled = checked.confirm(finding).inspect_err(|_| {
        // The error says all that the warnings about these fields do.
        withdraw(outcome, doubts(case.history).iter().filter_map(|doubt| doubt.warning.as_deref()));
    })?;
    // A field that may hold the missing results matters again once the violation is mended.
    if finding != Finding::Violated || AbsentResults::of(case.history).is_none() {
        withdraw(outcome, settled);
    }

    if finding == Finding::Violated {
        outcome.notes.extend(checked.other_types()?);
    } else {
        outcome.notes.extend(checked.absent_results()?);
    }
    Ok(())
}

/// Whether a history that the engine finds consistent would be reported so. A note promises a pass only then.
pub(crate) fn pass_stands(history: &History, model: Model, options: Options) -> bool {
    // Another reading is made from the history, which has the user's options in it.
    let checked = Checked { history, read: &Reader::default(), model, options };
    checked.confirm(Finding::Consistent).is_ok() && checked.absent_results().is_ok()
}

/// Removes some warnings of the reader from a result.
fn withdraw<'a>(outcome: &mut Outcome, warnings: impl IntoIterator<Item = &'a str>) {
    for warning in warnings.into_iter().map(Note::of_text) {
        outcome.notes.retain(|note| *note != warning);
    }
}

/// A history that has been checked by one model.
struct Checked<'a> {
    history: &'a History,
    read: &'a Reader,
    model: Model,
    /// The options of the check, with the data type that it was checked as.
    options: Options,
}

impl<'a> Checked<'a> {
    /// Checks the other readings. Returns the reader's warnings that this has settled, because no reading changes the verdict.
    ///
    /// # Errors
    /// If a reading changes it.
    fn confirm(&self, finding: Finding) -> Result<Vec<&'a str>, Question> {
        let is_worth_trying = |reading: &&Reading| match reading.tried {
            Tried::Always => true,
            Tried::ForIsolation => {
                finding != Finding::Consistent || matches!(self.model, Model::Isolation(_))
            }
            Tried::ForIsolationOnly => matches!(self.model, Model::Isolation(_)),
            Tried::ForViolation => finding != Finding::Consistent,
            Tried::ForTimes => false,
        };

        let (mut settled, mut budget) = (Vec::new(), READINGS);
        for doubt in doubts(self.history) {
            let tried: Vec<&Reading> = doubt.readings.iter().filter(is_worth_trying).take(budget).collect();
            budget -= tried.len();
            let found: Vec<Option<Finding>> =
                tried.iter().map(|reading| self.finding_under(reading)).collect();

            // A loose fit counts only if it explains a violation, or gives results to check.
            let differs =
                |found: Option<Finding>| found.filter(|&found| found != finding && found != Finding::Vacuous);
            if let Some(other) = found.iter().find_map(|&found| differs(found)) {
                let readings = tried.iter().zip(&found).filter(|(_, found)| differs(**found).is_some());
                return Err(ask(doubt, readings.map(|(reading, _)| *reading), finding, other));
            }
            if found.len() == doubt.readings.len() && found.iter().all(Option::is_some) {
                settled.extend(doubt.warning.as_deref());
            }
        }

        let suspected = || suspects::question(self.history, self.model, &self.options);
        let suspected = (finding == Finding::Violated).then(suspected).flatten();
        suspected.map_or(Ok(settled), |(message, line)| Err(Question { message, line }))
    }

    fn finding_under(&self, reading: &Reading) -> Option<Finding> {
        let spec = self.read.spec().filter(|_| !reading.has_spec());
        self.finding(&|| reading.of(self.history).map(|history| self.read.adapt(history)), spec)
    }

    /// For a pass: the warning about absent results, if they violate the model where they mean that nothing was there.
    ///
    /// # Errors
    /// The same, unless the file has the standard names and the options are not strict.
    fn absent_results(&self) -> Result<Option<Note>, Question> {
        let Some(absent) = AbsentResults::of(self.history) else { return Ok(None) };
        let is_violated = match self.finding(&|| Some(absent.as_nothing(self.history)), self.options.spec) {
            Some(Finding::Consistent | Finding::Vacuous) => return Ok(None),
            finding => finding.is_some(),
        };

        let line = self.history.line(absent.steps[0].0);
        let verdict = if is_violated { "is" } else { "may be" };
        let message = format!(
            "the verdict depends on {} without a result, from line {line} on: {} {verdict} violated if that means that nothing \
             was there; {}",
            count(absent.steps.len(), "read"),
            self.model,
            AbsentResults::entries()
        );
        match self.read.is_strict || !absent.has_standard_names && is_violated {
            true => Err(Question { message, line }),
            false => Ok(Some(Note::AbsentResults(message))),
        }
    }

    /// The verdict on another history, if it has one within the budget.
    fn finding(&self, history: &dyn Fn() -> Option<History>, spec: Option<SpecKind>) -> Option<Finding> {
        let budget = TABLES + TABLES_PER_OPERATION * self.history.len() as u64;
        let memory = Some(self.options.limits.memory.map_or(budget, |memory| memory.min(budget)));
        let options = Options {
            spec,
            limits: Limits { memory, ..self.options.limits.clone() },
            ..self.options.clone()
        };

        let check = || {
            let history = history()?.with_machines_of(self.history);
            let model = self.model.on(&history);
            let judgement = engine::check_for(
                Purpose::VERDICT,
                &clocked(&history, model, options.settle),
                model,
                &options,
            )
            .ok()?;
            match judgement.verdict {
                Verdict::Consistent(_)
                    if judgement.vacuous || proves_nothing(&history, Some(judgement.spec), model) =>
                {
                    Some(Finding::Vacuous)
                }
                Verdict::Consistent(_) => Some(Finding::Consistent),
                Verdict::Violated(_) => Some(Finding::Violated),
                Verdict::Unknown(_) => None,
            }
        };
        caught(check).ok().flatten()
    }

    /// The data type, if neither the options nor the history name it.
    fn inferred(&self) -> Option<SpecKind> {
        self.options.spec.filter(|_| self.read.infers_type(self.history))
    }

    /// For a violation: the note that names the data types which hold, if the type was inferred.
    ///
    /// # Errors
    /// If only a map or an mv-register holds. The functions may then mean something else altogether.
    fn other_types(&self) -> Result<Option<Note>, Question> {
        let Some(spec) = self.inferred() else { return Ok(None) };
        let mut holding: Vec<Sibling> = Vec::new();
        for sibling in siblings(self.history, spec) {
            let is_needless = match sibling.spec {
                SpecKind::AtLeastOnce => !holding.is_empty(),
                SpecKind::Map => false,
                _ => sibling.rereads() && self.history.len() > REREAD,
            };
            let finding =
                (!is_needless).then(|| self.finding(&|| sibling.of(self.history), Some(sibling.spec)));

            // No register returns several values, so its violation says nothing, even where the model does not apply to them.
            if sibling.spec == SpecKind::MvRegister && finding == Some(None) {
                let message = format!(
                    "the verdict depends on the data type: the history is violated as a register (--spec register), but its \
                     reads return several written values, like those of {}, for which {} has no verdict; only eventual supports such siblings",
                    sibling.advice, self.model
                );
                return Err(Question { message, line: 0 });
            }
            if finding.flatten() == Some(Finding::Consistent) {
                holding.push(sibling);
            }
        }

        let (guess, name) = (spec.with_article(), spec.name());
        let advice: Vec<&str> = holding.iter().map(|sibling| &*sibling.advice).collect();
        match holding.first().map(|sibling| sibling.spec) {
            None => Ok(None),
            Some(SpecKind::Map | SpecKind::MvRegister) => {
                let message = format!(
                    "the verdict depends on the data type: the history is violated as {guess} (--spec {name}), and consistent as {}",
                    advice[0]
                );
                Err(Question { message, line: 0 })
            }
            Some(_) => {
                let others = advice.join(", or as ");
                Ok(Some(Note::GuessedType(format!("{guess}; the history is consistent as {others}"))))
            }
        }
    }
}

fn ask<'r>(
    doubt: &Doubt,
    readings: impl Iterator<Item = &'r Reading>,
    without: Finding,
    with: Finding,
) -> Question {
    let (name, without, with) = (Datum::text(&doubt.name), without.word(), with.word());
    let message = format!(
        "the verdict depends on what {name} means: the history is {with} with it, and {without} otherwise; {}",
        doubt.entries(readings)
    );
    Question { message, line: doubt.line }
}

/// For a history without times: the entries for the unused fields that may be its times.
fn times(history: &History) -> Option<String> {
    let readings = doubts(history)
        .iter()
        .flat_map(|doubt| &doubt.readings)
        .filter(|reading| reading.tried == Tried::ForTimes);

    let gives_times = |reading: &&Reading| reading.of(history).is_some_and(|history| history.is_timed());
    Reading::entries(readings.take(4).filter(gives_times))
}
