//! Whether a history is violated, without evidence: what a shrinker asks again and again.

use super::check::{check, on_threads};
use super::judgement::Options;
use super::reads_from::decide;
use super::scope::Scope;
use super::staleness;
use super::total_order;
use crate::history::History;
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::crashes::after_crashes;
use crate::problem::{levels, versions};
use crate::spec::SpecKind;
use crate::verdict::Verdict;

/// Whether a history violates a model; `None` if it cannot be checked, or a limit was reached first.
///
/// It first tries a budget that is counted in steps, so that the answer does not depend on the clock. Only if that is not enough
/// does it run a whole check under the limits.
///
/// # Complexity
/// That of a verdict. No certificate is made.
#[must_use]
pub fn violates(history: &History, model: Model, spec: SpecKind, options: &Options) -> Option<bool> {
    violates_if(history, (model, spec), options, &mut { u32::MAX })
}

/// Like [`violates`]. `misses` is the number of whole checks that may still end without a verdict. After them, only the budget in
/// steps is tried.
pub(crate) fn violates_if(
    history: &History,
    (model, spec): (Model, SpecKind),
    options: &Options,
    misses: &mut u32,
) -> Option<bool> {
    let is_plain =
        !history.has_vector_clocks() && history.protocol().is_none() && !matches!(model, Model::Protocol(_));
    if is_plain && model.needs_times() && !history.is_timed() && !history.is_empty() {
        return None;
    }
    if model.is_recovery() && !model.may_lose(history) {
        let (history, _) = after_crashes(history, model, spec).ok()?;
        return violates_if(&history, (Model::Linearizable, spec), options, misses);
    }
    let meter = Meter::start(&options.limits);
    let quick = || match model {
        _ if !is_plain
            || levels::isolation(history, model).is_some()
            || versions::are_judged(history, model) =>
        {
            None
        }
        Model::BufferedDurableLinearizable => {
            let (history, _) = after_crashes(history, model, spec).ok()?;
            total_order::violates_buffered(&history, spec, &meter).0
        }
        _ if levels::count(history, model) => total_order::violates_levels(history, spec, &meter).0,
        _ if model.is_one_view() => total_order::violates(history, model, spec, &meter),
        _ if spec != SpecKind::Register => None,
        _ if model.is_stale_view() => staleness::violates(history, model, &meter),
        _ => {
            let scope = Scope { settle: options.settle, ..Scope::new(history, model) };
            decide::verdict(scope, &meter).ok().map(|holds| !holds)
        }
    };
    if let Some(violated) = on_threads(&options.limits, quick) {
        return Some(violated);
    }
    meter.check().ok().filter(|()| *misses > 0)?;
    let options = Options { spec: Some(spec), ..options.clone() };
    match check(history, model, &options).ok()?.verdict {
        Verdict::Violated(_) => Some(true),
        Verdict::Consistent(_) => Some(false),
        Verdict::Unknown(_) => {
            *misses -= 1;
            None
        }
    }
}
