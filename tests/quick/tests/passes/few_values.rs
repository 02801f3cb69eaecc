//! A pass without real time warns if most reads do not identify their write.

use super::{run, warnings};
use crate::support::{folder, objects};
use fastrand::Rng;
use serde_json::{Value, json};

const NAME: &str = "few-values";

/// A correct store of registers, in which every second operation writes `value(number)`.
fn store(length: usize, keys: usize, mut value: impl FnMut(usize) -> Value) -> Vec<Value> {
    let mut rng = Rng::with_seed(1);
    let mut stored = vec![Value::Null; keys];
    let mut ops = Vec::new();

    for number in 0..length {
        let key = rng.usize(..keys);
        let f = if number % 2 == 0 { "write" } else { "read" };
        if f == "write" {
            stored[key] = value(number / 2);
        }
        let start = 10 * number;
        ops.push(json!({
            "process": number % 3, "f": f, "key": key, "value": stored[key], "start": start, "end": start + 12
        }));
    }
    ops
}

fn five_values(length: usize) -> Vec<Value> {
    store(length, 2, |number| json!(number % 5))
}

fn text(ops: &[Value]) -> String {
    ops.iter().map(|op| format!("{op}\n")).collect()
}

/// Whether a command passes with the warning.
fn warns(command: &str, history: &str) -> bool {
    let ran = run(&folder(&[("h", history)]), &format!("{command} h --format jsonl"));
    assert_eq!(ran.code, 0, "{command}: {}{}", ran.out, ran.err);
    warnings(&ran).contains(NAME)
}

#[test]
fn only_models_without_real_time_warn() {
    let history = text(&five_values(120));
    for model in ["sequential", "causal", "fifo", "client-centric", "cache", "serializable"] {
        assert!(warns(&format!("check -m {model}"), &history), "{model}");
    }
    for model in ["linearizable", "k-atomic", "strict-serializable"] {
        assert!(!warns(&format!("check -m {model}"), &history), "{model}");
    }

    let folder = folder(&[("h", &history)]);
    assert_eq!(run(&folder, "check -m causal h --deny-warnings").code, 4);
    assert_eq!(run(&folder, "check -m causal h --deny-warnings --allow few-values").code, 0);
}

#[test]
fn the_warning_agrees_with_a_plain_count() {
    let mut seen = [false; 2];
    for (keys, values) in [(1, 2), (1, 30), (1, 400), (4, 10), (4, 100), (30, 5), (30, 2)] {
        let mut rng = Rng::with_seed(values);
        let ops = store(160, keys, |_| json!(rng.u64(..values)));

        let (writes, reads): (Vec<&Value>, Vec<&Value>) = ops.iter().partition(|op| op["f"] == "write");
        let sources = Vec::from_iter(reads.iter().map(|read| {
            writes
                .iter()
                .filter(|write| write["key"] == read["key"] && write["value"] == read["value"])
                .count()
        }));
        let several = sources.iter().filter(|&&sources| sources > 1).count();
        let one = sources.iter().filter(|&&sources| sources == 1).count();

        assert_eq!(warns("check -m fifo", &text(&ops)), several > one, "{keys} keys, {values} values");
        seen[usize::from(several > one)] = true;
    }
    assert_eq!(seen, [true; 2]);
}

#[test]
fn examples_deletes_and_refused_writes_stay_quiet() {
    let figure = format!("P1: {}", "W(x)1 R(x)1 W(x)2 R(x)2 ".repeat(20));
    let deletes = store(200, 2, |number| if number % 3 == 0 { json!(number) } else { Value::Null });
    let tombstones = store(200, 2, |number| if number % 4 == 0 { json!("gone") } else { json!(number) });

    let mut retried = Vec::new();
    for op in store(120, 2, |number| json!(number)) {
        let mut refused = op.clone();
        refused["outcome"] = json!("fail");
        refused["process"] = json!(100 + retried.len());
        retried.extend([refused, op]);
    }

    for history in [figure, text(&five_values(30)), text(&deletes), text(&tombstones), text(&retried)] {
        assert!(!warns("check -m causal", &history), "{history}");
    }
}

#[test]
fn one_value_gets_only_the_stronger_warning() {
    let folder = folder(&[("h", &text(&store(120, 2, |_| json!(7))))]);
    let ran = run(&folder, "check -m causal h --format jsonl");
    assert_eq!(Vec::from_iter(warnings(&ran)), ["untested"]);
}

/// The same accesses as transactions, as cas, or as the calls of a map.
fn spelled(ops: &[Value], form: &str) -> String {
    let mut ops = ops.to_vec();
    for op in &mut ops {
        let is_write = op["f"] == "write";
        let value = op.as_object_mut().unwrap().remove("value").unwrap();
        let (f, field, value) = match (form, is_write) {
            ("txn", _) => {
                let key = op.as_object_mut().unwrap().remove("key");
                ("txn", "value", json!([[if is_write { "w" } else { "r" }, key, value]]))
            }
            ("cas", true) => ("write", "value", value),
            ("cas", false) => ("cas", "value", json!([value, value])),
            (_, true) => ("set", "value", value),
            (_, false) => ("get", "result", value),
        };
        op["f"] = json!(f);
        op[field] = value;
    }
    text(&ops)
}

#[test]
fn transactions_cas_and_maps_count() {
    let unique = store(120, 2, |number| json!(number));
    for (form, command) in [("txn", "check -m serializable"), ("map", "check -m sequential --spec map")] {
        assert!(warns(command, &spelled(&five_values(120), form)), "{form}");
        assert!(!warns(command, &spelled(&unique, form)), "{form}");
    }
    assert!(warns("check -m sequential", &spelled(&five_values(120), "cas")));
}

#[test]
fn a_profile_warns_of_the_passes_that_it_rests_on() {
    let mut ops = five_values(80);
    assert!(!warns("profile", &text(&ops)));
    assert!(warns("profile --require causal", &text(&ops)));

    for op in &mut ops {
        op.as_object_mut().unwrap().retain(|field, _| field != "start" && field != "end");
    }
    assert!(warns("profile", &text(&ops)));
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: needs more text than `monitor` keeps")]
fn a_long_file_and_a_long_stream_agree() {
    for (values, expected) in [(5, true), (usize::MAX, false)] {
        let mut events = Vec::new();
        for mut op in store(70_000, 2, |number| json!(number % values)) {
            op.as_object_mut().unwrap().retain(|field, _| field != "start" && field != "end");
            op["type"] = json!("invoke");
            events.push(op.clone());
            op["type"] = json!("ok");
            events.push(op);
        }

        let folder = folder(&[("h", &text(&events))]);
        for command in ["check", "monitor"] {
            let ran = run(&folder, &format!("{command} -m causal h --format jsonl"));
            assert_eq!(objects(&ran.out)[0]["verdict"], "consistent", "{command}");
            assert_eq!(warnings(&ran).contains(NAME), expected, "{command}");
        }
    }
}
