//! The entry point of the engine: it takes a history, a model and options, and returns a verdict.

use super::dispatch::{self, Request};
use super::judgement::{CheckError, Judgement, Options};
use super::{linearizable, total_order};
use crate::evidence::Witness;
use crate::history::History;
use crate::limits::{self, Meter, Purpose, SavedSearches};
use crate::model::Model;
use crate::problem::plan::Plan;
use crate::problem::{fit, ignored};
use crate::spec::{SpecKind, infer};
use crate::verdict::{Unknown, Verdict};
use std::sync::Arc;

/// Checks a history against a model.
///
/// # Errors
/// If it cannot be checked: the model needs times and there are none, or operations do not fit the data type.
pub fn check(history: &History, model: Model, options: &Options) -> Result<Judgement, CheckError> {
    check_for(Purpose::FULL, history, model, options)
}

/// Like [`check`], for callers that need only the answer. For a consistent history it may return sooner, with
/// [`Witness::Omitted`].
///
/// # Errors
/// As [`check`].
///
/// # Complexity
/// O(n) if the values written to registers are small numbers, each written once.
pub fn answer(history: &History, model: Model, options: &Options) -> Result<Judgement, CheckError> {
    check_for(Purpose::ANSWER, history, model, options)
}

/// Like [`check`], with as much evidence and work as a purpose needs.
///
/// # Errors
/// As [`check`].
pub fn check_for(
    purpose: Purpose,
    history: &History,
    model: Model,
    options: &Options,
) -> Result<Judgement, CheckError> {
    let decide = if purpose.wants_witness { decide } else { decide_without_witness };
    in_time(history, model, options, move |history, options| {
        decide(history, model, Request { options, purpose, saved: None })
    })
}

/// Tries the pass over the columns of registers, which makes no witness, before the whole check.
fn decide_without_witness(
    history: &History,
    model: Model,
    request: Request<'_>,
) -> Result<Judgement, CheckError> {
    let options = request.options;
    if linearizable::holds_by_columns(history, model, options.spec, &Meter::start(&options.limits))? {
        let verdict = Verdict::Consistent(Witness::Omitted);
        return Ok(Judgement::new(model, SpecKind::Register, verdict, total_order::DIRECT));
    }
    decide(history, model, request)
}

/// Like [`check`], but long searches continue from their state in `saved`. They store their state there when they reach a limit
/// or when the caller [asks](SavedSearches::ask).
///
/// The judgement is the one that [`check`] gives.
///
/// # Errors
/// As [`check`].
pub fn resume(
    history: &History,
    model: Model,
    options: &Options,
    saved: &Arc<SavedSearches>,
) -> Result<Judgement, CheckError> {
    resume_for(Purpose::FULL, history, model, options, saved)
}

/// Like [`resume`], with as much evidence as a purpose needs.
///
/// # Errors
/// As [`check`].
pub fn resume_for(
    purpose: Purpose,
    history: &History,
    model: Model,
    options: &Options,
    saved: &Arc<SavedSearches>,
) -> Result<Judgement, CheckError> {
    let saved = Arc::clone(saved);
    in_time(history, model, options, move |history, options| {
        decide(history, model, Request { options, purpose, saved: Some(&saved) })
    })
}

/// Runs the check, and returns soon after a limit is reached, whatever the procedures do. Every procedure runs inside this
/// function, and gets its history only from here.
fn in_time(
    history: &History,
    model: Model,
    options: &Options,
    judge: impl FnOnce(&History, &Options) -> Result<Judgement, CheckError> + Send + 'static,
) -> Result<Judgement, CheckError> {
    if let Some(judgement) = super::impossible::judge(history, model, options) {
        return Ok(judgement);
    }

    let own = (history.clone(), options.clone());
    let work = move || limits::within(&own.1.limits, || judge(&own.0, &own.1));
    let mut judgement = match limits::in_time(&options.limits, work) {
        Ok(Ok(judged)) => judged?,
        Ok(Err(reason)) | Err(reason) => {
            let spec = options.spec.or_else(|| infer(history).ok()).unwrap_or(SpecKind::Register);
            let progress = format!("{} operations", history.len());
            let verdict = Verdict::Unknown(Unknown { reason, progress });
            Judgement::new(model, spec, verdict, total_order::SEARCH)
        }
    };

    judgement.add_notes(super::heuristic::advice(history, model, judgement.spec, &judgement.verdict));
    Ok(judgement)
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
    judgement.add_messages(ignored::notes(history, model, judgement.spec, ignored));
    Ok(judgement)
}

/// The data type that a model uses to check a history, if the model applies.
///
/// # Errors
/// If the model does not apply, or the history fits no data type.
pub fn applies(history: &History, model: Model, options: &Options) -> Result<SpecKind, CheckError> {
    fit::data_type(history, model.on(history), options.spec)
}
