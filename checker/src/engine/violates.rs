//! Whether a history is violated, without evidence: what a shrinker asks again and again.

use super::check::check;
use super::dispatch::{Request, Route, route, with_refusals};
use super::judgement::Options;
use super::reads_from;
use super::related::{buffered, staleness};
use super::scope::Scope;
use super::total_order::Subject;
use super::{linearizable, sequential, work};
use crate::history::History;
use crate::limits::{Meter, Purpose};
use crate::model::Model;
use crate::problem::plan::{Family, Task};
use crate::spec::SpecKind;
use crate::verdict::Decision;
use tribunal_base::threads::in_pool;

/// Whether a history violates a model; `None` if it cannot be checked, or a limit was reached first.
///
/// It first tries a budget that is counted in steps, so that the answer does not depend on the clock. Only if that is not enough
/// does it run a whole check under the limits.
///
/// # Complexity
/// That of a verdict. No certificate is made.
#[must_use]
pub fn violates(history: &History, model: Model, spec: SpecKind, options: &Options) -> Option<bool> {
    violates_for(Purpose::VERDICT, history, model, spec, options)
}

/// Like [`violates`], with the work that a purpose allows.
pub(crate) fn violates_for(
    purpose: Purpose,
    history: &History,
    model: Model,
    spec: SpecKind,
    options: &Options,
) -> Option<bool> {
    let meter = Meter::start(&options.limits).for_purpose(purpose);
    let model = if model.is_stale_view() { model.on(history) } else { model };
    let (is_violated, _) = violates_briefly(history, model, spec, options, purpose);

    is_violated.or_else(|| violates_at_length(history, model, spec, options, &meter))
}

/// Whether a history is violated (`None` if a few steps do not decide it), and about how many steps that took.
pub(crate) fn violates_briefly(
    history: &History,
    model: Model,
    spec: SpecKind,
    options: &Options,
    purpose: Purpose,
) -> (Option<bool>, u64) {
    if history.first_impossible().is_some() {
        return (Some(true), 0);
    }
    let Some(Task { history, model, spec, family, .. }) = Task::of_part(history, model, spec) else {
        return (None, 0);
    };
    let history = &*history;
    let meter = &Meter::start(&options.limits).for_purpose(purpose);
    let subject = Subject { history, kind: spec, model, meter };

    in_pool(options.limits.threads, || match family {
        Family::Buffered => buffered::violates(subject, &linearizable::BUDGETS),
        Family::Levels => linearizable::violates(subject, &linearizable::BUDGETS),
        Family::Plain => match route(model, spec) {
            Route::Linearizable => linearizable::violates(subject, &linearizable::BUDGETS),
            Route::Sequential => sequential::violates(subject, &sequential::BUDGETS),
            Route::Staleness if spec == SpecKind::Register => (staleness::violates(history, model, meter), 0),
            Route::Registers(table) if spec == SpecKind::Register => {
                let scope = Scope { settle: options.settle, ..Scope::new(history, model) };
                let found =
                    with_refusals(reads_from::decide, table, Scope { evidence: false, ..scope }, meter);
                let holds = found.map(|finding| finding.evidence.is_ok());

                // Saturation counts its work too, but the shrinker has paid for that by the operation.
                let searched = meter.worked().saturating_sub(work::SOLVER_STEP * history.len() as u64);
                (holds.ok().map(|holds| !holds), searched / work::SHRINKING_STEP)
            }
            _ => (None, 0),
        },
        // The other families have only a whole check.
        _ => (None, 0),
    })
}

/// Whether a history is violated, by a whole check under what `meter` has left of the limits.
pub(crate) fn violates_at_length(
    history: &History,
    model: Model,
    spec: SpecKind,
    options: &Options,
    meter: &Meter,
) -> Option<bool> {
    meter.check().ok()?;
    let options = Options { spec: Some(spec), limits: meter.rest_of(&options.limits), ..options.clone() };
    let purpose = Purpose { is_brief: meter.purpose().is_brief, ..Purpose::VERDICT };
    match check(history, model, Request::new(&options, purpose)).ok()?.verdict {
        Decision::Violated(_) => Some(true),
        Decision::Consistent(_) => Some(false),
        Decision::Unknown(_) => None,
    }
}
