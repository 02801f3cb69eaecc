//! A history checked against all models together.

use crate::bounds::meant;
use crate::caught;
use crate::decide::{error, fill, inapplicable, refusal};
use crate::pipeline::{Case, Pipeline};
use crate::qualify::substance::without_pretence;
use crate::remarks;
use crate::supervisor::allowance_for;
use tribunal_checker::advice::Notice;
use tribunal_checker::certificate::{Certificate, Staleness, Witness};
use tribunal_checker::engine::{self, CheckError, Entry, Options, Profile, ProfileAnswer, ProfileBudget};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Purpose, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SpecKind, replicated};
use tribunal_checker::verdict::Verdict;
use tribunal_report::{Answer, CORE, Kind, Note, Outcome, ProfileFeatures, Severity, Standing, has_locks};

impl Pipeline {
    /// The results of all models, each checked or settled by another.
    pub(super) fn profile(&self, case: Case<'_>, required: &[Model], has_instants: bool) -> Vec<Outcome> {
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
        let result = caught(|| engine::profile(case.history, required, &options, budget, &mut judged_beside));
        case.supervisor.leaving_open(&[]);

        let failed = match result {
            Ok(Ok(profile)) => {
                let entry = |entry: &Entry| {
                    let outcome = self.outcome(case, entry.model);
                    self.entry(outcome, entry, &profile, case)
                };
                let mut outcomes: Vec<Outcome> = profile.entries.iter().map(entry).collect();
                if let Some(unbounded) = &unbounded {
                    mark_open(&mut outcomes, unbounded);
                }
                let required = Vec::from_iter(required.iter().map(|model| model.on(case.history)));
                match self.qualify_profile(&mut outcomes, case, &profile, &required) {
                    Ok(()) => {
                        mark_relevance(&mut outcomes, case.history);
                        return self.explained(outcomes, case, &required);
                    }
                    Err(question) => question,
                }
            }
            Ok(Err(error)) => inapplicable(&error, case.history),
            Err(fault) => error(fault),
        };
        let outcome = |model| Outcome { answer: failed.clone(), ..self.outcome(case, model) };
        self.models(case.name).into_iter().map(outcome).collect()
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
        outcomes: &mut [Outcome],
        case: Case<'_>,
        profile: &Profile,
        required: &[Model],
    ) -> Result<(), Answer> {
        let (wanted, mut others): (Vec<_>, Vec<_>) =
            outcomes.iter_mut().partition(|outcome| required.contains(&outcome.model));
        for outcome in wanted {
            outcome.vacuous |= self.is_implied_but_vacuous(outcome, case);
            self.confirm(outcome, case)?;
        }

        let extremes = [&profile.weakest[..], &profile.strongest].concat();
        let mut extremes = others.iter_mut().filter(|outcome| extremes.contains(&outcome.model));
        match extremes.try_for_each(|outcome| self.confirm(outcome, case)) {
            // The required verdicts do not depend on the guess, so they stand.
            Err(Answer::Error { message, .. }) if !required.is_empty() => {
                for outcome in others.into_iter().filter(|outcome| outcome.is_telling()) {
                    outcome.answer =
                        Answer::Inapplicable { reason: "unclear reading", message: message.clone() };
                    outcome.standing = Some(Standing::default());
                    outcome.staleness = None;
                    outcome.notes = vec![Note::info(message.clone())];
                }
                for outcome in outcomes.iter_mut().filter(|outcome| outcome.is_telling()) {
                    *outcome = self.decide(case, outcome.model);
                    let (strongest, weakest) =
                        (outcome.answer.kind() == Kind::Consistent, outcome.answer.kind() == Kind::Violated);
                    outcome.standing =
                        Some(Standing { strongest, weakest, evident: true, ..Standing::default() });
                    self.qualify(outcome, case);
                }
                Ok(())
            }
            confirmed => confirmed,
        }
    }

    /// A model that follows from a stronger one may have had nothing to check, such as `eventual` without a final read. Only its
    /// own procedure knows that, and then it needs no search.
    fn is_implied_but_vacuous(&self, outcome: &Outcome, case: Case<'_>) -> bool {
        outcome.verdict() == (Kind::Consistent, false)
            && outcome.standing.is_some_and(|standing| standing.because.is_some())
            && allowance_for(case.history.len() / 4).during(|| self.decide(case, outcome.model)).vacuous
    }

    /// Explains the violations of a profile. A violation that follows from another one shares its explanation.
    fn explained(&self, mut outcomes: Vec<Outcome>, case: Case<'_>, required: &[Model]) -> Vec<Outcome> {
        let because = |outcome: &Outcome| outcome.standing.and_then(|standing| standing.because);
        if !severity(&outcomes, required).is_some_and(|severity| case.supervisor.only_names(severity)) {
            for outcome in outcomes.iter_mut().filter(|outcome| because(outcome).is_none()) {
                self.explain(outcome, case, 0);
            }
        }
        for index in 0..outcomes.len() {
            let is_violated = matches!(outcomes[index].answer, Answer::Violated(_));
            if let Some(source) = because(&outcomes[index]).filter(|_| is_violated) {
                let source = outcomes.iter().find(|outcome| outcome.model == source);
                outcomes[index].explanation = source.and_then(|source| source.explanation.clone());
            }
        }
        for outcome in outcomes.iter_mut().filter(|outcome| required.contains(&outcome.model)) {
            self.check_pair(outcome, case);
        }
        remarks::add(&mut outcomes, case.history, required);

        #[cfg(feature = "formats")]
        if let Some(first) = outcomes.iter_mut().find(|outcome| outcome.is_telling()) {
            first.notes.extend(crate::qualify::coverage::offer_of_times(case.history));
        }
        outcomes
    }

    /// The result of one model of a profile.
    fn entry(&self, outcome: Outcome, entry: &Entry, profile: &Profile, case: Case<'_>) -> Outcome {
        let history = case.history;
        let model = entry.model;
        let mut outcome = Outcome { elapsed: entry.elapsed, ..outcome };
        // The lattice may have settled a model that a check refuses.
        if let Some((reason, message)) = refusal(history, model) {
            let answer = Answer::Inapplicable { reason, message };
            return Outcome { answer, standing: Some(Standing::default()), ..outcome };
        }

        let mut standing = Standing {
            because: entry.because,
            strongest: profile.strongest.contains(&model),
            weakest: profile.weakest.contains(&model),
            evident: true,
            ..Standing::default()
        };
        let source = entry.because.and_then(|because| profile.entry(because)).unwrap_or(entry);
        match (&source.judgement, &entry.answer) {
            (_, ProfileAnswer::Inapplicable(error)) => {
                outcome.answer =
                    Answer::Inapplicable { reason: error.reason(), message: error.message(history).into() };
            }
            (Some(judgement), _) if entry.because.is_none() => {
                fill(
                    &mut outcome,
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
                outcome.spec = Some(spec);
                outcome.method = Some("lattice");
                let remarks = judgement.notes.iter().filter(|note| matches!(note, Notice::Observed(_)));
                outcome.notes.extend(remarks.map(Note::from));
                // Only linearizable implies that no read is stale.
                outcome.staleness = match (model, &judgement.verdict) {
                    (Model::KAtomic(_), Verdict::Consistent(_)) => Some(Staleness::Versions(1)),
                    (Model::DeltaAtomic(_), Verdict::Consistent(_)) => Some(Staleness::Time(0)),
                    _ => None,
                };
                let evidence =
                    self.wants_evidence(history).then(|| profile.evidence(history, model)).flatten();
                standing.evident =
                    evidence.as_ref().is_some_and(|evidence| self.proves(case, model, spec, evidence));
                outcome.answer = match (evidence, &judgement.verdict) {
                    (Some(Certificate::Witness(witness)), _) => Answer::Consistent(witness),
                    (_, Verdict::Violated(refutation)) => Answer::Violated(refutation.clone()),
                    _ => Answer::Consistent(Witness::Omitted),
                };
            }
            (None, _) => {}
        }
        outcome.standing = Some(standing);
        without_pretence(&mut outcome, history);
        outcome
    }
}

/// What the violations of a profile will mean for its job, if none of them is known.
fn severity(outcomes: &[Outcome], required: &[Model]) -> Option<Severity> {
    let violated = outcomes.iter().filter(|outcome| outcome.answer.kind() == Kind::Violated);
    violated
        .filter_map(|outcome| {
            Severity::if_unexpected(required.contains(&outcome.model), outcome.relevance()?)
        })
        .min()
}

/// Decides how much each model matters, for all reports.
fn mark_relevance(outcomes: &mut [Outcome], history: &History) {
    let applicable = outcomes.iter().filter(|outcome| outcome.answer.kind() != Kind::Inapplicable);
    let applicable = Vec::from_iter(applicable.map(|outcome| outcome.model));
    let features = ProfileFeatures::of(&applicable, has_locks(history));
    for outcome in outcomes {
        outcome.standing.get_or_insert_default().relevance = features.relevance(outcome.model);
    }
}

/// Marks the results that only ran out of their budget.
fn mark_open(outcomes: &mut [Outcome], unbounded: &[Model]) {
    for outcome in outcomes.iter_mut().filter(|outcome| !unbounded.contains(&outcome.model)) {
        outcome.is_left_open =
            matches!(outcome.answer, Answer::Unknown { reason, .. } if reason == Stop::Budget.reason());
    }
}
