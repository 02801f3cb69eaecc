//! Deques, queues that deliver again, and ordered sets.

use super::{Outcomes, is_within, limit, list, take};
use serde_json::{Value, json};

pub(super) fn deque(held: &Value, f: &str, argument: &Value, capacity: Option<u64>) -> Outcomes {
    let mut items = list(held);
    let size = items.len();
    let answer = match f {
        "push-back" | "push-front" => {
            let refused = (json!(false), held.clone());
            items.insert(if f == "push-back" { size } else { 0 }, argument.clone());
            let done = [(json!(true), json!(items)), (json!(size + 1), json!(items))];
            return match capacity {
                Some(capacity) if size as u64 == capacity => vec![refused],
                Some(_) => done.into(),
                None => done.into_iter().chain([refused]).collect(),
            };
        }
        "clear" => return vec![(json!(true), json!([])), (json!(size), json!([]))],
        "pop-front" => json!((size > 0).then(|| items.remove(0))),
        "pop-back" => json!(items.pop()),
        "peek-front" => json!(items.first()),
        "peek-back" => json!(items.last()),
        "drain" => items.drain(..limit(argument).min(size)).collect(),
        "drain-back" => std::iter::from_fn(|| items.pop()).take(limit(argument)).collect(),
        "to-list" => held.clone(),
        "size" => json!(size),
        _ => json!(size == 0),
    };
    vec![(answer, json!(items))]
}

pub(super) fn work_queue(held: &Value, f: &str, argument: &Value) -> Outcomes {
    let one = |chosen: usize| {
        let [mut new, mut back, mut out] = ["new", "back", "out"].map(|name| list(&held[name]));
        let answer = match f {
            "send" => {
                new.push(argument.clone());
                Value::Null
            }
            "size" => json!(new.len() + back.len()),
            "receive" if back.is_empty() && new.is_empty() => Value::Null,
            "receive" => {
                out.push(if back.is_empty() { new.remove(0) } else { back.remove(chosen) });
                json!(out.last())
            }
            _ => {
                let message = if f == "nack" { &argument[0] } else { argument };
                let was_out = take(&mut out, message);
                back.extend((was_out && f != "ack" && argument[1] != false).then(|| message.clone()));
                json!(was_out)
            }
        };
        (answer, json!({ "new": new, "back": back, "out": out }))
    };
    (0..list(&held["back"]).len().max(1)).map(one).collect()
}

/// It holds pairs of a message and whether that was delivered.
pub(super) fn message_group(held: &Value, f: &str, argument: &Value) -> Outcomes {
    let mut items = list(held);
    match f {
        "send" => items.push(json!([argument, false])),
        "delete" => _ = take(&mut items, &json!([argument, true])),
        _ => {
            let most = items.len().min(if f == "receive" { 1 } else { limit(argument) });
            let deliver = |count: usize| {
                let mut after = items.clone();
                after[..count].iter_mut().for_each(|item| item[1] = json!(true));
                let messages: Value = items[..count].iter().map(|item| item[0].clone()).collect();
                (if f == "receive" { messages[0].clone() } else { messages }, json!(after))
            };
            return (0..=most)
                .filter(|&count| count > 0 || most == 0 || held[0][1] == true)
                .map(deliver)
                .collect();
        }
    }
    vec![(Value::Null, json!(items))]
}

/// Its values are integers, or else strings.
pub(super) fn heap(held: &Value, f: &str, argument: &Value) -> Outcomes {
    let mut items = list(held);
    items.sort_by_key(|item| (item.as_i64(), item.to_string()));
    let answer = match f {
        "insert" => {
            items.push(argument.clone());
            Value::Null
        }
        "poll-greatest" => json!(items.pop()),
        _ => json!(items.last()),
    };
    vec![(answer, json!(items))]
}

/// Its elements are texts.
pub(super) fn ordered_set(held: &Value, f: &str, argument: &Value) -> Outcomes {
    let mut items = list(held);
    items.sort_by_key(Value::to_string);
    let prefix = &argument[if f == "scan" { 3 } else { 2 }];
    let (inside, outside): (Vec<Value>, Vec<Value>) =
        items.iter().cloned().partition(|item| is_within(item.as_str().expect("a text"), argument, prefix));
    let answer = match f {
        "add" => {
            let was_in = take(&mut items, argument);
            items.push(argument.clone());
            json!(!was_in)
        }
        "remove" => json!(take(&mut items, argument)),
        "contains" => json!(items.contains(argument)),
        "first" => json!(items.first()),
        "last" => json!(items.last()),
        "poll-first" => json!((!items.is_empty()).then(|| items.remove(0))),
        "poll-last" => json!(items.pop()),
        "scan" => inside.into_iter().take(limit(&argument[2])).collect(),
        "count" => json!(inside.len()),
        "is-empty" => json!(items.is_empty()),
        _ => return vec![(json!(true), json!(outside)), (json!(inside.len()), json!(outside))],
    };
    vec![(answer, json!(items))]
}
