//! The data types with named calls: all possible answers of each call, and the state after each answer.

mod containers;
mod stores;
mod waiting;

pub use crate::record::named::{NAMED, looks};

use crate::record::named::is_among;
use crate::record::{History, Op};
use serde_json::{Value, json};

/// Answers, each with what the object holds then.
type Outcomes = Vec<(Value, Value)>;

fn list(value: &Value) -> Vec<Value> {
    value.as_array().cloned().unwrap_or_default()
}

/// What an object holds at first.
#[must_use]
pub fn beginning(spec: &str, given: &Value) -> Value {
    match spec {
        "versioned-register" | "latch" => given.clone(),
        "tagged-register" if given.is_null() => json!({ "tags": {} }),
        "tagged-register" => {
            json!({ "is": given[0], "tag": given[1], "shown": true, "tags": { given[1].to_string(): given[0] } })
        }
        "map" => json!({ "is": given }),
        "ordered-map" | "hash" => json!(given.as_object().cloned().unwrap_or_default()),
        "work-queue" => json!({ "new": list(given) }),
        "message-group" => list(given).iter().map(|message| json!([message, false])).collect(),
        "barrier" => json!({}),
        _ => json!(list(given.get("values").unwrap_or(given))),
    }
}

/// All possible answers of a call, each with the state after it.
#[must_use]
pub fn outcomes(history: &History, held: &Value, op: &Op) -> Outcomes {
    let line = op.value.as_ref().expect("the line");
    let (f, argument, given) =
        (line["f"].as_str().expect("a name"), &line["value"], history.initial(&op.key));
    match history.spec.as_str() {
        "versioned-register" => stores::versioned(held, f, argument),
        "tagged-register" => stores::tagged(held, f, argument, &op.start.to_string()),
        "map" => stores::map(held, f, line, history.machines.latest(op.end)),
        "ordered-map" => stores::ordered_map(held, f, &line["key"], argument),
        "hash" => stores::hash(held, f, argument),
        "ordered-set" => containers::ordered_set(held, f, argument),
        "heap" => containers::heap(held, f, argument),
        "deque" => containers::deque(held, f, argument, given["capacity"].as_u64()),
        "work-queue" => containers::work_queue(held, f, argument),
        "message-group" => containers::message_group(held, f, argument),
        "rw-lock" => waiting::rw_lock(held, f, argument, &op.process),
        "barrier" => {
            // Each call in flight is a party.
            let party = if history.machines.least_gap.is_none() && op.is_answered() {
                op.process.clone()
            } else {
                format!("line {}", op.line)
            };
            waiting::barrier(held, f, &party, given.as_u64().expect("parties"))
        }
        _ => waiting::latch(held, f, argument),
    }
}

/// The possible states after a call that answers as it was recorded.
#[must_use]
pub fn step(history: &History, held: &Value, op: &Op) -> Vec<Value> {
    let fits = |(answer, _): &(Value, Value)| op.result.as_ref().is_none_or(|result| result == answer);
    outcomes(history, held, op).into_iter().filter(fits).map(|(_, after)| after).collect()
}

/// Whether a key is within `[from, to]` and begins with a prefix.
fn is_within(key: &str, range: &Value, prefix: &Value) -> bool {
    range[0].as_str().is_none_or(|from| from <= key)
        && range[1].as_str().is_none_or(|to| key < to)
        && key.starts_with(prefix.as_str().unwrap_or(""))
}

fn limit(value: &Value) -> usize {
    value.as_u64().map_or(usize::MAX, |limit| limit as usize)
}

/// Removes one such item from a list, and returns whether there was one.
fn take(items: &mut Vec<Value>, item: &Value) -> bool {
    items.iter().position(|other| other == item).map(|at| items.remove(at)).is_some()
}
