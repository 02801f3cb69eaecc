//! The form in which a model sees a history.

use super::bank;
use crate::overlap;
use std::borrow::Cow;
use tribunal_checker::history::{History, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SpecKind, as_registers};

/// The history with the times that a model uses. Models that measure time use the recorded clock, if there is one besides the
/// order of events. The transfers of a bank are transactions to an isolation level, and where neither the data type nor the first balances are given.
///
/// Ends include the clock error, the calls of a client keep their order across its lanes, and a model of registers sees no tags.
pub fn clocked(history: &History, model: Model, settle: i64) -> Cow<'_, History> {
    let mut history = with_times(history, model, settle);
    if !model.is_one_view()
        && let Some(registers) = as_registers(&history)
    {
        history = Cow::Owned(registers);
    }

    let history = overlap::across_lanes(&history, model).map_or(history, Cow::Owned);
    if uses_times(model) && history.clock_error() > 0 {
        Cow::Owned(history.into_owned().widened())
    } else {
        history
    }
}

/// Whether times can change a verdict of this model.
pub(crate) fn uses_times(model: Model) -> bool {
    model.needs_times() || model.is_synchronised()
}

fn with_times(history: &History, model: Model, settle: i64) -> Cow<'_, History> {
    if history.first_impossible().is_some() {
        return Cow::Borrowed(history);
    }
    let is_open = history.declared_spec().is_none()
        && history.default_initial() == Value::NULL
        && history.initial_values().len() == 0;
    let needs_transactions = is_open || matches!(model, Model::Isolation(_));
    let transactions = needs_transactions.then(|| bank::as_transactions(history)).flatten();
    let history = transactions.map_or(Cow::Borrowed(history), Cow::Owned);

    let measured =
        matches!(model.on(&history), Model::DeltaAtomic(_)) || (model == Model::Eventual && settle > 0);
    if measured && history.has_clock() { Cow::Owned(history.by_clock()) } else { history }
}

/// The history that a result with this data type is about.
pub fn as_checked(history: &History, spec: Option<SpecKind>) -> History {
    let registers = (spec == Some(SpecKind::Register)).then(|| as_registers(history));
    registers.flatten().unwrap_or_else(|| history.clone())
}
