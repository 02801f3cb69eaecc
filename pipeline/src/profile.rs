//! A history checked against all models together.

use crate::bounds::meant;
use crate::caught;
use crate::decide::{ambiguous_name, error, fill, inapplicable, refusal};
use crate::pipeline::{Case, Pipeline};
use crate::qualify::substance::without_pretence;
use crate::remarks;
use crate::supervisor::allowance_for;
use tribunal_checker::advice::Notice;
use tribunal_checker::certificate::{Certificate, Staleness, Witness};
use tribunal_checker::engine::{self, CheckError, Entry, Options, Profile, ProfileBudget, ProfileVerdict};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Purpose, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SpecKind, replicated};
use tribunal_checker::verdict::Decision;
use tribunal_report::{
    CORE, CheckResult, CheckStatus, Note, ProfileFeatures, ProfileStanding, Severity, VerdictKind, has_locks,
};

impl Pipeline {
    /// The results of all models, each checked or settled by another.
    pub(super) fn profile(&self, case: Case<'_>, required: &[Model], has_instants: bool) -> Vec<CheckResult> {
        if let Some(message) = required.iter().find_map(|&model| ambiguous_name(case.history, model)) {
            return self.failed_profile(case, &error(message));
        }

        let options = Options {
            spec: self.reader.spec(),
            settle: self.settle(case.history),
            limits: case.supervisor.begin().0,
        };
        let judged = |model| match model {
            Model::Strict if !has_instants => Err(CheckError::NoInstants),
            _ if refusal(case.history, model).is_some() => Err(CheckError::NoInstants),
            _ if engine::is_aside(case.history, model, required, &options) => {
                self.judgement(case, model, Purpose::FULL.briefly())
            }
            _ => self.judgement(case, model, Purpose::FULL),
        };
        let mut judged_beside = |model, open: &[Model]| {
            case.supervisor.leaving_open(open);
            judged(model)
        };
        let unbounded = self.unbounded_models(case, required);
        let budget = unbounded.as_deref().map(|unbounded| ProfileBudget { unbounded, preferred: &CORE });
        let profiled =
            caught(|| engine::profile(case.history, required, &options, budget, &mut judged_beside));
        case.supervisor.leaving_open(&[]);

        let failed = match profiled {
            Ok(Ok(profile)) => {
                let entry = |entry: &Entry| {
                    let result = self.result(case, entry.model);
                    self.entry(result, entry, &profile, case)
                };
                let mut results: Vec<CheckResult> = profile.entries.iter().map(entry).collect();
                if let Some(unbounded) = &unbounded {
                    mark_open(&mut results, unbounded);
                }
                let required = Vec::from_iter(required.iter().map(|model| model.on(case.history)));
                match self.qualify_profile(&mut results, case, &profile, &required) {
                    Ok(()) => {
                        mark_relevance(&mut results, case.history);
                        return self.explained(results, case, &required);
                    }
                    Err(question) => question,
                }
            }
            Ok(Err(error)) => inapplicable(&error, case.history),
            Err(fault) => error(fault),
        };
        self.failed_profile(case, &failed)
    }

    fn failed_profile(&self, case: Case<'_>, status: &CheckStatus) -> Vec<CheckResult> {
        let result = |model| CheckResult { status: status.clone(), ..self.result(case, model) };
        self.models(case.name).into_iter().map(result).collect()
    }

    /// The models whose verdicts can change the exit code, if all others get a budget.
    fn unbounded_models(&self, case: Case<'_>, required: &[Model]) -> Option<Vec<Model>> {
        #[cfg(feature = "formats")]
        if !tribunal_formats::notation::expectations(case.history).is_empty() {
            return None;
        }
        let known = self.rules_for(case.name).flat_map(|rule| &rule.violates);
        let names = |&model: &Model| [model.on(case.history), meant(model, case.history)];
        self.bounds_profiles.then(|| required.iter().chain(known).flat_map(names).collect())
    }

    /// Qualifies the required models as a check of them would, and then those from which the other verdicts follow.
    ///
    /// # Errors
    /// The error that replaces the whole profile.
    fn qualify_profile(
        &self,
        results: &mut [CheckResult],
        case: Case<'_>,
        profile: &Profile,
        required: &[Model],
    ) -> Result<(), CheckStatus> {
        let (wanted, mut others): (Vec<_>, Vec<_>) =
            results.iter_mut().partition(|result| required.contains(&result.model));
        for result in wanted {
            result.vacuous |= self.is_implied_but_vacuous(result, case);
            self.confirm(result, case)?;
        }

        let extremes = [&profile.weakest[..], &profile.strongest].concat();
        let mut extremes = others.iter_mut().filter(|result| extremes.contains(&result.model));
        match extremes.try_for_each(|result| self.confirm(result, case)) {
            // The required verdicts do not depend on the guess, so they stand.
            Err(CheckStatus::Error { message, .. }) if !required.is_empty() => {
                for result in others.into_iter().filter(|result| result.is_telling()) {
                    result.status =
                        CheckStatus::Inapplicable { reason: "unclear reading", message: message.clone() };
                    result.standing = Some(ProfileStanding::default());
                    result.staleness = None;
                    result.notes = vec![Note::info(message.clone())];
                }
                for result in results.iter_mut().filter(|result| result.is_telling()) {
                    *result = self.decide(case, result.model);
                    let (strongest, weakest) = (
                        result.status.kind() == VerdictKind::Consistent,
                        result.status.kind() == VerdictKind::Violated,
                    );
                    result.standing = Some(ProfileStanding {
                        strongest,
                        weakest,
                        evident: true,
                        ..ProfileStanding::default()
                    });
                    self.qualify(result, case);
                }
                Ok(())
            }
            confirmed => confirmed,
        }
    }

    /// A model that follows from a stronger one may have had nothing to check, such as `eventual` without a final read. Only its
    /// own procedure knows that, and then it needs no search.
    fn is_implied_but_vacuous(&self, result: &CheckResult, case: Case<'_>) -> bool {
        result.verdict() == (VerdictKind::Consistent, false)
            && result.standing.is_some_and(|standing| standing.because.is_some())
            && allowance_for(case.history.len() / 4).during(|| self.decide(case, result.model)).vacuous
    }

    /// Explains the violations of a profile. A violation that follows from another one shares its explanation.
    fn explained(
        &self,
        mut results: Vec<CheckResult>,
        case: Case<'_>,
        required: &[Model],
    ) -> Vec<CheckResult> {
        let because = |result: &CheckResult| result.standing.and_then(|standing| standing.because);
        if !severity(&results, required).is_some_and(|severity| case.supervisor.only_names(severity)) {
            for result in results.iter_mut().filter(|result| because(result).is_none()) {
                self.explain(result, case, 0);
            }
        }
        for index in 0..results.len() {
            let is_violated = matches!(results[index].status, CheckStatus::Violated(_));
            if let Some(source) = because(&results[index]).filter(|_| is_violated) {
                let source = results.iter().find(|result| result.model == source);
                results[index].explanation = source.and_then(|source| source.explanation.clone());
            }
        }
        for result in results.iter_mut().filter(|result| required.contains(&result.model)) {
            self.check_pair(result, case);
        }
        self.mark_pairs(&mut results, case);
        remarks::add(&mut results, case.history, required, self.are_registers_encoded);

        #[cfg(feature = "formats")]
        if let Some(first) = results.iter_mut().find(|result| result.is_telling()) {
            first.notes.extend(crate::qualify::coverage::offer_of_times(case.history));
        }
        results
    }

    /// The result of one model of a profile.
    fn entry(&self, result: CheckResult, entry: &Entry, profile: &Profile, case: Case<'_>) -> CheckResult {
        let history = case.history;
        let model = entry.model;
        let mut result = CheckResult { elapsed: entry.elapsed, ..result };
        // The lattice may have settled a model that a check refuses.
        if let Some((reason, message)) = refusal(history, model) {
            let status = CheckStatus::Inapplicable { reason, message };
            return CheckResult { status, standing: Some(ProfileStanding::default()), ..result };
        }

        let mut standing = ProfileStanding {
            because: entry.because,
            strongest: profile.strongest.contains(&model),
            weakest: profile.weakest.contains(&model),
            evident: true,
            ..ProfileStanding::default()
        };
        let source = entry.because.and_then(|because| profile.entry(because)).unwrap_or(entry);
        match (&source.judgement, &entry.answer) {
            (_, ProfileVerdict::Inapplicable(error)) => {
                result.status = CheckStatus::Inapplicable {
                    reason: error.reason(),
                    message: error.message(history).into(),
                };
            }
            (Some(judgement), _) if entry.because.is_none() => {
                fill(
                    &mut result,
                    if self.wants_evidence(history) {
                        judgement.clone()
                    } else {
                        judgement.without_witness()
                    },
                );
            }
            (Some(judgement), _) => {
                let own = model.is_one_view()
                    || matches!(source.model, Model::Isolation(_))
                    || replicated::applies(model, judgement.spec);
                let spec = if own { judgement.spec } else { SpecKind::Register };
                result.spec = Some(spec);
                result.method = Some("lattice");
                // A pass that follows from a doubted one is no more certain.
                let remarks = judgement.notes.iter().filter(|note| !matches!(note, Notice::Note(_)));
                result.notes.extend(remarks.map(Note::from));
                // Only linearizable implies that no read is stale.
                result.staleness = match (model, &judgement.verdict) {
                    (Model::KAtomic(_), Decision::Consistent(_)) => Some(Staleness::Versions(1)),
                    (Model::DeltaAtomic(_), Decision::Consistent(_)) => Some(Staleness::Time(0)),
                    _ => None,
                };
                let evidence =
                    self.wants_evidence(history).then(|| profile.evidence(history, model)).flatten();
                standing.evident =
                    evidence.as_ref().is_some_and(|evidence| self.proves(case, model, spec, evidence));
                result.status = match (evidence, &judgement.verdict) {
                    (Some(Certificate::Witness(witness)), _) => CheckStatus::Consistent(witness),
                    (_, Decision::Violated(refutation)) => CheckStatus::Violated(refutation.clone()),
                    _ => CheckStatus::Consistent(Witness::Omitted),
                };
            }
            (None, _) => {}
        }
        result.standing = Some(standing);
        without_pretence(&mut result, history);
        result
    }
}

/// What the violations of a profile will mean for its job, if none of them is known.
fn severity(results: &[CheckResult], required: &[Model]) -> Option<Severity> {
    let violated = results.iter().filter(|result| result.status.kind() == VerdictKind::Violated);
    violated
        .filter_map(|result| Severity::if_unexpected(required.contains(&result.model), result.relevance()?))
        .min()
}

/// Decides how much each model matters, for all reports.
fn mark_relevance(results: &mut [CheckResult], history: &History) {
    let applicable = results.iter().filter(|result| result.status.kind() != VerdictKind::Inapplicable);
    let applicable = Vec::from_iter(applicable.map(|result| result.model));
    let features = ProfileFeatures::of(&applicable, has_locks(history));
    for result in results {
        result.standing.get_or_insert_default().relevance = features.relevance(result.model);
    }
}

/// Marks the results that only ran out of their budget.
fn mark_open(results: &mut [CheckResult], unbounded: &[Model]) {
    for result in results.iter_mut().filter(|result| !unbounded.contains(&result.model)) {
        result.is_left_open =
            matches!(result.status, CheckStatus::Unknown { reason, .. } if reason == Stop::Budget.reason());
    }
}
