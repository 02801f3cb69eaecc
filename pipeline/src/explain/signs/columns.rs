//! The columns of a figure are its time, also where nobody has aligned them.

use super::initial::{MOST, is_consistent};
use tribunal_checker::history::{Clock, History};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// A sentence that names `untimed`, if processes share columns and the violation needs their order.
pub(super) fn advice(history: &History, model: Model, spec: SpecKind) -> Option<String> {
    let (without_time, remedy) = match model {
        Model::Strict | Model::Linearizable => {
            (Model::Sequential, "add the line `untimed` and check `sequential`, which holds")
        }
        model if model.is_synchronised() => {
            (model, "add the line `untimed`, with which the figure is consistent")
        }
        _ => return None,
    };

    let is_cause = matches!(history.clock(), Clock::Columns)
        && history.len() <= MOST
        && history.has_shared_start()
        && is_consistent(&history.clone().without_times(), without_time, spec);
    is_cause.then(|| format!("columns are read as time; if these were not aligned for that, {remedy}"))
}
