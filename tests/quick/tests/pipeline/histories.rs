//! Small histories as other people record them: with their own names, and with fields whose meaning is in doubt.

use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::HashMap;

/// What is special about a history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Twist {
    None,
    /// A read returns an old value.
    StaleRead,
    /// A field selects one of two objects with the same key.
    HiddenKey,
    /// A field says that some writes had no effect.
    HiddenRefusal,
    /// A field has random values.
    Noise,
    /// A delete says that it removed a value which was already gone.
    DeletedTwice,
    OnlyWrites,
    BrokenLine,
    /// A bank whose type is not named, with a balance below zero.
    Overdraft,
    /// The elements of a queue leave in reverse order.
    Stack,
    Empty,
}

pub(super) const TWISTS: [Twist; 11] = [
    Twist::None,
    Twist::StaleRead,
    Twist::HiddenKey,
    Twist::HiddenRefusal,
    Twist::Noise,
    Twist::DeletedTwice,
    Twist::OnlyWrites,
    Twist::BrokenLine,
    Twist::Overdraft,
    Twist::Stack,
    Twist::Empty,
];

/// The fields of an invocation, and those that its response adds.
type Call = (Value, Value);

/// A history of invocations and responses, so that `monitor` can read it too. A violation shows only on the last line.
pub(super) fn generate(twist: Twist, random: &mut Rng) -> String {
    let calls = match twist {
        Twist::Empty => Vec::new(),
        Twist::Overdraft => overdraft(random.i64(11..99)),
        Twist::Stack => stack(random.u32(2..6)),
        _ => registers(twist, random),
    };

    let process = pick(random, ["process", "client", "thread"]);
    let mut text = String::new();
    for (at, (mut event, result)) in calls.into_iter().enumerate() {
        event[process] = json!(at % 2);
        event["type"] = json!("invoke");
        text += &format!("{event}\n");

        event["type"] = json!("ok");
        event.as_object_mut().unwrap().extend(result.as_object().unwrap().clone());
        text += &format!("{event}\n");
    }
    if twist == Twist::BrokenLine {
        text += "{\"type\":oops}\n";
    }
    text
}

pub(super) fn pick<T, const N: usize>(random: &mut Rng, choices: [T; N]) -> T {
    random.choice(choices).unwrap()
}

fn registers(twist: Twist, random: &mut Rng) -> Vec<Call> {
    let (write, read) = pick(random, [("write", "read"), ("put", "get"), ("SET", "GET"), ("store", "load")]);
    let field = pick(random, ["drawer", "tenant", "lane", "zone"]);
    let refusal = pick(random, ["applied", "accepted", "stuck"]);

    let mut calls = Vec::new();
    let mut held = HashMap::new();
    for value in 1..random.usize(5..9) {
        let [written, seen] = match twist {
            Twist::HiddenKey => [value % 2, (value + 1) % 2],
            _ => [0, 0],
        };
        let has_effect = twist != Twist::HiddenRefusal || value % 3 != 0;
        if has_effect {
            held.insert(written, value);
        }

        let outcome = if twist == Twist::HiddenRefusal { json!({refusal: has_effect}) } else { json!({}) };
        let mut round = vec![(json!({"f": write, "key": "k", "value": value}), outcome)];
        if twist != Twist::OnlyWrites {
            round.push((json!({"f": read, "key": "k"}), json!({"value": held.get(&seen)})));
        }
        for ((call, _), object) in round.iter_mut().zip([written, seen]) {
            match twist {
                Twist::HiddenKey => call[field] = json!(["east", "west"][object]),
                Twist::Noise => call[field] = json!(random.u32(..1000)),
                _ => {}
            }
        }
        calls.extend(round);
    }

    match twist {
        Twist::StaleRead => calls.push((json!({"f": read, "key": "k"}), json!({"value": 1}))),
        Twist::DeletedTwice => {
            calls.extend(vec![(json!({"f": "delete", "key": "k"}), json!({"result": 1})); 2]);
        }
        _ => {}
    }
    calls
}

fn overdraft(amount: i64) -> Vec<Call> {
    vec![
        (json!({"f": "read"}), json!({"value": {"a": 10, "b": 10}})),
        (json!({"f": "transfer", "value": {"from": "a", "to": "b", "amount": amount}}), json!({})),
        (json!({"f": "read"}), json!({"value": {"a": 10 - amount, "b": 10 + amount}})),
    ]
}

fn stack(elements: u32) -> Vec<Call> {
    let puts = (1..=elements).map(|value| (json!({"f": "enqueue", "value": value}), json!({})));
    puts.chain([(json!({"f": "dequeue"}), json!({"value": elements}))]).collect()
}
