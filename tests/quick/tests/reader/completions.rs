//! Histories without invocations. A start that is recorded counts, and no other is made up.

use super::simulated::{Syntax, disturb, registers, seeds, take};
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal::{Check, Model};

/// The same operations as those of another data type.
fn retype(operations: &mut [Value], rng: &mut Rng) {
    let kind = rng.u8(..3);
    for operation in operations {
        let is_read = operation["f"] == "read";
        if kind == 1 {
            let step = json!([if is_read { "r" } else { "w" }, take(operation, "key"), operation["value"]]);
            (operation["f"], operation["value"]) = (json!("txn"), json!([step]));
        } else if kind == 2 && is_read {
            (operation["f"], operation["result"]) = (json!("peek-back"), take(operation, "value"));
        } else if kind == 2 {
            operation["f"] = json!("push-back");
        }
    }
}

#[test]
fn a_response_with_a_start_is_a_whole_operation() {
    let mut exits = BTreeSet::new();
    for (seed, mut rng) in seeds(60) {
        let count = rng.choice([6, 12, 150]).unwrap();
        let mut operations = registers(&mut rng, count, 100);
        disturb(&mut operations, &mut rng);
        retype(&mut operations, &mut rng);
        let expected = Check::new(Model::Linearizable).bytes(Syntax::Lines.write(&operations)).exit_code();
        exits.insert(expected);

        operations.sort_by_key(|operation| operation["end"].as_i64());
        let names = [["start", "end"], ["start", "time"], ["invoke", "time"], ["start_ns", "time_ns"]];
        let [start, end] = rng.choice(names).unwrap();
        let has_indices = rng.bool();
        for (index, response) in operations.iter_mut().enumerate() {
            (response[start], response[end]) = (take(response, "start"), take(response, "end"));
            response["type"] = json!("ok");
            if has_indices {
                response["index"] = json!(index);
            }
        }
        if rng.bool() {
            operations.insert(2, json!({ "type": "info", "process": "nemesis", "f": "kill", end: 40 }));
        }

        let text = rng.choice(Syntax::ALL).unwrap().write(&operations);
        let report = Check::new(Model::Linearizable).bytes(&text);
        assert_eq!(report.exit_code(), expected, "seed {seed}\n{report}{text}");
    }
    assert!(exits.contains(&0) && exits.contains(&1), "{exits:?}");
}

#[test]
fn transactions_without_starts_are_not_ordered_by_their_ends() {
    for (seed, mut rng) in seeds(60) {
        let count = rng.i64(3..20);
        let operations = registers(&mut rng, count, 100);
        let has_clients = rng.u8(..4) > 0;
        let response = |operation: &Value| {
            let function = if operation["f"] == "read" { "r" } else { "w" };
            let steps = json!([[function, operation["key"], operation["value"]]]);
            let mut response = json!({ "type": "ok", "f": "txn", "value": steps, "time": operation["end"] });
            // The responses of one client are late.
            if operation["process"] == 0 {
                response["time"] = json!(operation["end"].as_i64().unwrap() + 15);
            }
            if has_clients {
                response["process"] = operation["process"].clone();
            }
            response
        };
        let mut responses = Vec::from_iter(operations.iter().map(response));
        responses.sort_by_key(|response| response["time"].as_i64());

        let syntax = if has_clients { rng.choice(Syntax::ALL).unwrap() } else { Syntax::Edn };
        let exit = |model: &str, responses: &[Value]| {
            let text = syntax.write(responses);
            let report = Check::new(model.parse::<Model>().unwrap()).bytes(&text);
            (report.exit_code(), format!("seed {seed}, {model}\n{report}{text}"))
        };
        let (code, context) = exit("linearizable", &responses);
        assert_ne!(code, 1, "{context}");
        let (code, context) = exit("strong-session-serializable", &responses);
        assert_eq!(code, 0, "{context}");

        responses[0]["value"] = json!([["r", "k0", 7]]);
        let (code, context) = exit("serializable", &responses);
        assert_eq!(code, 1, "{context}");
    }
}
