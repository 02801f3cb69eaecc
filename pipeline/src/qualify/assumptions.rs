//! Checks a verdict or a bound under the readings that the reader has not taken.
//!
//! | under another reading, the result | the user gets |
//! | --- | --- |
//! | is the same | that result; a warning if an unused field changes its [`counterexample`] |
//! | is no violation any more | an error with the entries for both; for most data types, or against a recorded word, a note |
//! | becomes a violation | a warning with the entries for both; for a role or absent results, it may be an error |
//! | is not known within the budget | a warning that names the assumption |

mod consequence;
mod counterexample;
mod inquiry;

use super::Question;
use super::substance::proves_nothing;
use crate::at_most::Bound;
use crate::clocked::clocked;
use crate::pipeline::{Case, Pipeline};
use crate::read::Reader;
use crate::verify::objection;
use crate::violation::Violation;
use consequence::Claim;
use inquiry::{Checked, Finding, Inquiry, Trial, Tried};
use tribunal_checker::advice::Message;
use tribunal_checker::anomalies::Request;
use tribunal_checker::engine::{self, Judgement, Options};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Limits, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{Alternative, Assumption, AssumptionKind};
use tribunal_report::{Anomalies, CheckResult, CheckStatus, Note, ProblemKind};

/// The tables of such a check may take this many bytes, and this many more for each operation. That bounds its steps.
const TABLES: u64 = 16 << 20;
const TABLES_PER_OPERATION: u64 = 1 << 10;

impl Pipeline {
    /// Adds to a result what the other readings show.
    ///
    /// # Errors
    /// If the verdict rests on an assumption.
    pub(super) fn question_verdict(&self, result: &mut CheckResult, case: Case<'_>) -> Result<(), Question> {
        let history = case.history;
        let finding = match &mut result.status {
            CheckStatus::Consistent(_) if result.vacuous => Finding::Vacuous,
            CheckStatus::Consistent(_) => Finding::Holds,
            CheckStatus::Violated(_) => Finding::Violated,
            CheckStatus::Error { message, .. } if result.model.needs_times() => {
                *message = message.clone().with(Alternative::entries_for_times(history));
                return Ok(());
            }
            _ => return Ok(()),
        };

        // Another reading may have another clock, so lengths of time count as they were given.
        let given = self.models(case.name).into_iter().find(|model| model.in_ticks(history) == result.model);
        let model = given.unwrap_or(result.model);

        let mut lengths = [model.delta(), Some(self.settle)].into_iter().flatten();
        let mut more = self.assumptions_of_unit(history, lengths.any(|length| length.assumes_unit(history)));
        if finding != Finding::Violated && more.is_empty() && Assumption::all(history).is_empty() {
            return Ok(());
        }
        if finding == Finding::Violated {
            more.extend(Assumption::of_violation(history));
        }
        if finding == Finding::Violated && self.reader.infers_type(history) {
            more.extend(result.spec.map(|spec| Assumption::of_type(history, spec)));
        }

        let (limits, _guard) = case.supervisor.begin();
        // Beside a violation, that of another reading is not reported.
        let verifies = finding != Finding::Violated && !self.trusts_engine;
        let judge = &|other: &History, spec| {
            let options = Options { spec, settle: self.settle(other), limits: limits.clone() };
            if verifies { verified_verdict(other, model, &options) } else { verdict(other, model, &options) }
        };
        let inquiry = Inquiry { reader: &self.reader, finding, model: Some(model), judge };
        let tried = inquiry.run(Checked { history, spec: result.spec }, &more);

        let claim = Claim {
            history,
            name: model.to_string().into(),
            finding,
            is_bound: false,
            is_strict: self.reader.is_strict,
        };
        let notes = consequences(&claim, &tried);
        withdraw_remarks(result, &claim, &tried);
        result.notes.extend(notes?);
        Ok(())
    }

    /// The warnings about a bound that other readings exceed.
    ///
    /// # Errors
    /// The question about an exceeded bound that another reading keeps.
    pub(crate) fn question_bound(
        &self,
        bound: &Bound,
        anomalies: &Anomalies,
        case: Case<'_>,
    ) -> Result<Vec<Note>, Message> {
        let history = case.history;
        let Some(finding) = compare(bound, anomalies, history) else { return Ok(Vec::new()) };
        let mut more = self.assumptions_of_unit(history, bound.assumes_unit(history));
        if finding == Finding::Violated {
            more.extend(Assumption::of_one_run(history));
        }

        let judge = &|history: &History, _| {
            let request = Request { kinds: &[bound.kind()], is_detailed: false, is_brief: false };
            let counted = self.count(Case { history, ..case }, request);
            counted.map_or(Some(Finding::Vacuous), |anomalies| compare(bound, &anomalies, history))
        };
        let inquiry = Inquiry { reader: &self.reader, finding, model: None, judge };
        let tried = inquiry.run(Checked { history, spec: Some(SpecKind::Register) }, &more);

        let claim = Claim {
            history,
            name: bound.setting().into(),
            finding,
            is_bound: true,
            is_strict: self.reader.is_strict,
        };
        consequences(&claim, &tried).map_err(|question| question.message)
    }

    /// The assumption about the unit of the times, if the question rests on it. A clock error does that to every question.
    fn assumptions_of_unit(&self, history: &History, question_assumes_unit: bool) -> Vec<Assumption> {
        if question_assumes_unit || self.reader.clock_error.is_some_and(|error| error.assumes_unit(history)) {
            Vec::from_iter(Assumption::of_unit(history))
        } else {
            Vec::new()
        }
    }
}

/// Whether a history that the engine finds consistent would be reported so. A note promises a pass only then.
pub(crate) fn pass_stands(history: &History, model: Model, options: &Options) -> bool {
    // Another reading is made from the history, which has the user's options in it.
    let (reader, finding) = (&Reader::default(), Finding::Holds);
    let judge = &|other: &History, spec| verdict(other, model, &Options { spec, ..options.clone() });
    let inquiry = Inquiry { reader, finding, model: Some(model), judge };

    let claim = Claim { history, name: model.to_string().into(), finding, is_bound: false, is_strict: false };
    let tried = inquiry.run(Checked { history, spec: options.spec }, &[]);
    consequences(&claim, &tried).is_ok_and(|notes| !notes.iter().any(Note::is_warning))
}

fn consequences(claim: &Claim<'_>, tried: &[Tried<'_>]) -> Result<Vec<Note>, Question> {
    // A field that holds the missing results says more than their absence does.
    let (absent, others): (Vec<_>, Vec<_>) =
        tried.iter().partition(|tried| tried.assumption.kind == AssumptionKind::AbsentResult);
    others.into_iter().chain(absent).filter_map(|tried| claim.consequence(tried).transpose()).collect()
}

/// Removes the reader's notes about unused fields, where no role changes the verdict or an error says more.
fn withdraw_remarks(result: &mut CheckResult, claim: &Claim<'_>, tried: &[Tried<'_>]) {
    let is_violated = claim.finding == Finding::Violated;
    // A field that may hold the missing results matters again once the violation is mended.
    let may_matter =
        is_violated && tried.iter().any(|tried| tried.assumption.kind == AssumptionKind::AbsentResult);

    for tried in tried {
        let is_settled = match tried.assumption.kind {
            AssumptionKind::UnusedField => {
                let is_harmless =
                    tried.with(|trial| trial == Trial::Same).len() == tried.assumption.others.len();
                is_harmless && !may_matter || !tried.with(Trial::differs).is_empty()
            }
            // A refusal that is plausible beside a pass is an assumption of its own.
            AssumptionKind::UnusedRefusal => claim.finding == Finding::Holds,
            _ => false,
        };
        if is_settled && let Some(remark) = tried.assumption.warning(claim.history) {
            let withdrawn = Note::info(remark.clone());
            result.notes.retain(|note| *note != withdrawn);
        }
    }
}

/// The verdict on another history, if it has one within the budget.
fn verdict(history: &History, model: Model, options: &Options) -> Option<Finding> {
    let model = model.in_ticks(history).on(history);
    let judgement = check(Purpose::VERDICT, &clocked(history, model, options.settle), model, options)?;
    finding(&judgement, history, model)
}

/// The same, but a violation that the verifier refutes is no verdict.
fn verified_verdict(history: &History, model: Model, options: &Options) -> Option<Finding> {
    let (model, settle) = (model.in_ticks(history).on(history), options.settle);
    let checked = &*clocked(history, model, settle);
    let judgement = check(Purpose::ANSWER, checked, model, options)?;

    if let Decision::Violated(refutation) = &judgement.verdict {
        let violation = Violation { history: checked, model, spec: judgement.spec, settle, refutation };
        if objection(&violation, &options.limits).is_some() {
            return None;
        }
    }
    finding(&judgement, history, model)
}

fn check(purpose: Purpose, history: &History, model: Model, options: &Options) -> Option<Judgement> {
    let budget = TABLES + TABLES_PER_OPERATION * history.len() as u64;
    let memory = Some(options.limits.memory.map_or(budget, |memory| memory.min(budget)));
    let options = Options { limits: Limits { memory, ..options.limits.clone() }, ..options.clone() };
    engine::check(history, model, engine::Request::new(&options, purpose)).ok()
}

fn finding(judgement: &Judgement, history: &History, model: Model) -> Option<Finding> {
    match judgement.verdict {
        Decision::Consistent(_)
            if judgement.vacuous || proves_nothing(history, Some(judgement.spec), model) =>
        {
            Some(Finding::Vacuous)
        }
        Decision::Consistent(_) => Some(Finding::Holds),
        Decision::Violated(_) => Some(Finding::Violated),
        Decision::Unknown(_) => None,
    }
}

fn compare(bound: &Bound, anomalies: &Anomalies, history: &History) -> Option<Finding> {
    match bound.problem(Some(anomalies), Some(history)) {
        None => Some(Finding::Holds),
        Some(problem) if problem.kind == ProblemKind::AboveBound => Some(Finding::Violated),
        Some(_) => None,
    }
}
