//! Budgets with which short histories reach the code that is meant for long and hard ones.

use crate::engine::dispatch::{Request, Route, route};
use crate::engine::heuristic::Stretches;
use crate::engine::reads_from::{self, Table};
use crate::engine::related::buffered;
use crate::engine::scope::Scope;
use crate::engine::total_order::{Pace, Subject};
use crate::engine::work::{Budget, STEP};
use crate::engine::{self, CheckError, Judgement, Options, linearizable, sequential};
use crate::history::History;
use crate::limits::{self, Meter, SavedSearches};
use crate::model::Model;
use crate::problem::plan::{Family, Plan};
use crate::spec::SpecKind;
use crate::verdict::{Decision, Unknown};
use std::sync::Arc;

pub(crate) const PACE: Pace = Pace {
    first_turn: STEP << 4,
    early_refutation: STEP << 6,
    rest: STEP << 6,
    shared_batch: 32,
    shared_frontier: 32,
};

pub(crate) const LINEARIZABLE: linearizable::Budgets = linearizable::Budgets {
    opening_turn: Budget { fixed: 33 * STEP, ..linearizable::BUDGETS.opening_turn },
    full_turn: STEP << 7,
    plain_search: STEP << 8,
    few_operations: 8,
    least_window: 4,
    stretches: Stretches { length: 64, least_overlap: 24, overlap_each: 8 },
    pace: PACE,
    ..linearizable::BUDGETS
};

pub(crate) const SEQUENTIAL: sequential::Budgets = sequential::Budgets {
    full_turn: Budget { fixed: STEP << 7, ..sequential::BUDGETS.full_turn },
    plain_search: STEP << 8,
    pace: PACE,
    linearization: LINEARIZABLE,
    ..sequential::BUDGETS
};

pub(super) fn table(model: Model) -> Table {
    let Route::Registers(&(mut table)) = route(model, SpecKind::Register) else {
        panic!("{model} has no such table")
    };
    table.budgets.few_counters = 4;
    table.budgets.most_in_views = 1 << 7;
    table
}

pub(super) fn scope(history: &History, model: Model) -> Scope<'_> {
    Scope { first_epoch: 1 << 11, ..Scope::new(history, model) }
}

fn of_registers(Subject { history, model, meter, .. }: Subject<'_>) -> (Decision, &'static str) {
    match reads_from::decide(&table(model), scope(history, model), meter) {
        Ok(finding) => {
            (finding.evidence.map_or_else(Decision::Violated, Decision::Consistent), finding.method)
        }
        Err(reason) => (Decision::Unknown(Unknown { reason, progress: String::new() }), ""),
    }
}

/// Like [`engine::check`], with these budgets.
pub(crate) fn check(history: &History, model: Model, options: &Options) -> Result<Judgement, CheckError> {
    decide(history, model, options, None).unwrap_or_else(|| engine::check(history, model, options))
}

/// The same with saved searches.
pub(crate) fn resume(
    history: &History,
    model: Model,
    options: &Options,
    saved: &Arc<SavedSearches>,
) -> Result<Judgement, CheckError> {
    decide(history, model, options, Some(saved))
        .unwrap_or_else(|| engine::check(history, model, Request { saved: Some(saved), ..options.into() }))
}

fn decide(
    history: &History,
    model: Model,
    options: &Options,
    saved: Option<&Arc<SavedSearches>>,
) -> Option<Result<Judgement, CheckError>> {
    let (Plan::Direct(task), spec) = Plan::new(history, model.on(history), options.spec).ok()? else {
        return None;
    };
    let decide: fn(Subject<'_>) -> _ = match (task.family, task.model) {
        (Family::Plain, Model::Sequential) => |subject| sequential::decide(subject, None, &SEQUENTIAL),
        (Family::Plain | Family::Levels, Model::Linearizable | Model::Strict) => {
            |subject| linearizable::decide(subject, &LINEARIZABLE)
        }
        (Family::Buffered, _) => |subject| buffered::decide(subject, &LINEARIZABLE),
        (Family::Plain, _) if matches!(route(task.model, task.spec), Route::Registers(_)) => {
            |subject| Ok(of_registers(subject))
        }
        _ => return None,
    };

    let meter = &Meter::start(&options.limits).saving(saved);
    let subject = Subject { history: &task.history, kind: task.spec, model: task.model, meter };
    let decided = limits::within(&options.limits, || decide(subject))
        .unwrap_or_else(|reason| Ok((Decision::Unknown(Unknown { reason, progress: String::new() }), "")));
    Some(decided.map(|(verdict, method)| Judgement::new(model, spec, verdict, method)))
}
