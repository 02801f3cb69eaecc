//! The entry point of the engine: it takes a history, a model and options, and returns a verdict.

use super::dispatch::{self, Request};
use super::judgement::{CheckError, Judgement, Options};
use super::leads::{Leads, PrefixCheck};
use super::{linearizable, total_order};
use crate::evidence::Witness;
use crate::history::History;
use crate::limits::{self, Limits, Meter, Purpose};
use crate::model::Model;
use crate::problem::plan::Plan;
use crate::problem::{fit, ignored};
use crate::spec::{SpecKind, infer};
use crate::verdict::{Decision, Unknown};

/// Checks a history against a model. Bare [`Options`] ask for the verdict with all its evidence.
///
/// # Errors
/// If it cannot be checked: the model needs times and there are none, or operations do not fit the data type.
pub fn check<'a>(
    history: &History,
    model: Model,
    request: impl Into<Request<'a>>,
) -> Result<Judgement, CheckError> {
    in_time(history, model, request.into())
}

/// Tries the pass over the columns of registers, which makes no witness, before the whole check.
fn decide_without_witness(
    history: &History,
    model: Model,
    request: Request<'_>,
) -> Result<Judgement, CheckError> {
    let options = request.options;
    if linearizable::holds_by_columns(history, model, options.spec, &Meter::start(&options.limits))? {
        let verdict = Decision::Consistent(Witness::Omitted);
        return Ok(Judgement::new(model, SpecKind::Register, verdict, total_order::DIRECT));
    }
    decide(history, model, request)
}

/// Runs the check, and returns soon after a limit is reached, whatever the procedures do. Every procedure runs inside this
/// function, and gets its history only from here.
fn in_time(history: &History, model: Model, request: Request<'_>) -> Result<Judgement, CheckError> {
    let Request { options, purpose, saved } = request;
    if let Some(judgement) = super::impossible::judge(history, model, options) {
        return Ok(judgement);
    }

    // The thread that works may outlive this call.
    let owned = (history.clone(), options.clone(), saved.cloned());
    let work = move || {
        let (history, options, saved) = &owned;
        let request = Request { options, purpose, saved: saved.as_ref() };
        let decide = if purpose.wants_witness { decide } else { decide_without_witness };
        limits::within(&options.limits, || decide(history, model, request))
    };
    let leads = Leads::new(history, model, prefix_check(model, request));
    let mut judgement = match limits::with_notebook(leads.clone(), || limits::in_time(&options.limits, work))
    {
        Ok(Ok(judged)) => judged?,
        Ok(Err(reason)) | Err(reason) => {
            let spec = options.spec.or_else(|| infer(history).ok()).unwrap_or(SpecKind::Register);
            let progress = format!("{} operations", history.len());
            let verdict = Decision::Unknown(Unknown { reason, progress });
            Judgement::new(model, spec, verdict, total_order::SEARCH)
        }
    };

    if matches!(judgement.verdict, Decision::Unknown(_)) {
        judgement.add_notes(leads.hint(history));
    }
    judgement.add_notes(super::heuristic::advice(history, model, judgement.spec, &judgement.verdict));
    Ok(judgement)
}

/// How prefixes are checked for a hint, if only a limit of the user can leave this check without a verdict.
fn prefix_check(model: Model, Request { options, purpose, .. }: Request<'_>) -> Option<PrefixCheck> {
    let (meter, options) = (Meter::start(&options.limits).for_purpose(purpose), options.clone());
    let Limits { timeout, memory, interrupt, .. } = &options.limits;
    if timeout.is_none() && memory.is_none() && interrupt.is_none() || !meter.allows_lanes() {
        return None;
    }

    Some(Box::new(move |prefix| {
        let options = &Options { limits: meter.rest_of(&options.limits), ..options.clone() };
        match decide(prefix, model, Request::new(options, Purpose::ANSWER)).ok()?.verdict {
            Decision::Unknown(_) => None,
            verdict => Some(matches!(verdict, Decision::Violated(_))),
        }
    }))
}

/// Classifies the history, follows the plan, and says what the model did not look at.
fn decide(history: &History, model: Model, request: Request<'_>) -> Result<Judgement, CheckError> {
    let model = model.on(history);
    let found = Plan::new(history, model, request.options.spec)
        .and_then(|(plan, spec)| Ok(Judgement { model, spec, ..dispatch::follow(plan, request)? }));

    // A step of a user-defined type that failed makes any result meaningless.
    if let Some(fault) = history.custom_fault() {
        return Err(CheckError::Definition(fault));
    }
    let mut judgement = found?;

    let ignored = ignored::count(history, model, judgement.spec);
    judgement.vacuous |= !history.is_empty() && ignored == history.len();
    judgement.add_notes(ignored::notes(history, model, judgement.spec, ignored));
    if matches!(judgement.verdict, Decision::Consistent(_)) {
        judgement.add_notes(ignored::doubts(history, model, judgement.spec));
    }
    Ok(judgement)
}

/// The data type that a model uses to check a history, if the model applies.
///
/// # Errors
/// If the model does not apply, or the history fits no data type.
pub fn applies(history: &History, model: Model, options: &Options) -> Result<SpecKind, CheckError> {
    fit::data_type(history, model.on(history), options.spec)
}
