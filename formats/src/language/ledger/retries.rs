//! Finds an unused id that a client has sent twice with the same update.
//!
//! Only the user knows whether the store promises to apply such a request once, so that reading questions a pass, and a violation names it.

use crate::assumption::{Assumption, AssumptionKind};
use crate::error::shorten;
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Hint, REQUEST};
use crate::names::units::words;
use crate::roles::{Column, Context, Reading};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};

pub(super) fn repeated_id(column: &Column, context: &Context<'_>) -> Option<Assumption> {
    let history = context.history;
    if history.is_picture() || context.has_statements || context.mapping.has_role(REQUEST) {
        return None;
    }

    // A field of any name may be the id of attempts that timed out. Between successes, only its name tells it from a measurement.
    let name = words(&column.name);
    let is_id = matches!(&**name.last()?, "id" | "key" | "seq" | "token");
    let is_of_request = name.iter().any(|word| word.starts_with("req") || word == "idempotency")
        && (is_id || name.len() == 1);
    if !is_id && !is_of_request && history.ops().all(|op| context.is_ok(op)) {
        return None;
    }

    let (mut last, mut first_ids) = (FxHashMap::default(), FxHashMap::default());
    let (mut repeats, mut varies) = (Vec::new(), false);
    for (op, id) in
        column.values().filter(|(_, id)| matches!(id, Datum::Int(_) | Datum::Big(_) | Datum::Text(_)))
    {
        let client = (!history.lacks_clients()).then(|| history.client(op));
        varies |= *first_ids.entry(client).or_insert(id) != id;
        if !is_update(history, op) || matches!(id, Datum::Text(id) if id.is_empty()) {
            continue;
        }

        match last.insert((client, id), op) {
            Some(earlier) if arguments(history, earlier) == arguments(history, op) => {
                repeats.push((earlier, op));
            }
            Some(_) if !is_of_request => return None,
            _ => {}
        }
    }

    let &(first, second) = repeats.first()?;
    let after_failure =
        repeats.iter().filter(|&&(earlier, _)| history.outcome(earlier) != Outcome::Ok).count();
    let fits = varies && repeats.len() <= 3 * last.len() && (is_id || 2 * after_failure > repeats.len());
    if !fits && !is_of_request {
        return None;
    }

    let id = shorten(&column.get(first)?.to_string());
    let subject = format!("the repeated `{}:{id}`", quoted(&column.name));
    let taken = Hint::ignore("each attempt may take effect", [&*column.name]);
    let meaning = "the store applies a retried request once";
    let (hint, method) =
        Reading::of_field(&Arc::new(column.clone()), REQUEST, meaning, Risk::MayHide).tried();

    let assumption = Assumption::about(AssumptionKind::UnusedResult, subject, history.line(second), taken);
    Some(assumption.or_by(method.clone(), hint.clone(), Risk::MayHide).or_by(method, hint, Risk::Explains))
}

fn is_update(history: &History, op: OpId) -> bool {
    match history.function(op) {
        Function::Call => !history.shared(op),
        Function::Contains | Function::Keys | Function::Echo => false,
        _ => history.micros(op).any(|step| step.function != Function::Read),
    }
}

/// The steps of an update without its results, which an attempt that timed out lacks.
fn arguments(history: &History, op: OpId) -> Vec<(Function, Option<u32>, Value)> {
    let count = if history.function(op) == Function::Call { 3 } else { usize::MAX };
    let steps = history.micros(op).take(count).filter(|step| step.function != Function::Read);
    steps
        .map(|step| {
            let object = step.key().map(|key| key.0).or(step.lock().map(|lock| lock.0));
            (step.function, object, if step.function.returns_value() { Value::ABSENT } else { step.value })
        })
        .collect()
}
