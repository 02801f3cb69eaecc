//! The form in which a model sees a history.

use super::bank;
use std::borrow::Cow;
use tribunal_checker::history::{History, Value};
use tribunal_checker::model::Model;

/// The history with the times that a model uses. Models that measure time use the recorded clock, if there is one besides the
/// order of events. The transfers of a bank are transactions to an isolation level, and where neither the data type nor the first balances are given.
pub fn clocked(history: &History, model: Model, settle: i64) -> Cow<'_, History> {
    if history.first_impossible().is_some() {
        return Cow::Borrowed(history);
    }
    let is_open = history.declared_spec().is_none()
        && history.default_initial() == Value::NULL
        && history.initial_values().len() == 0;
    if (is_open || matches!(model, Model::Isolation(_)))
        && let Some(transactions) = bank::as_transactions(history)
    {
        return Cow::Owned(transactions);
    }
    let measured = matches!(model, Model::DeltaAtomic(_)) || (model == Model::Eventual && settle > 0);
    match measured && history.has_clock() {
        true => Cow::Owned(history.by_clock()),
        false => Cow::Borrowed(history),
    }
}
