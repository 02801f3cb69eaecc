//! A nested log gets the result of the flat one, with and without the mapping that `inspect` drafts.

use super::forms::{Form, Random, Record, text};
use super::trials::{check, in_turn};
use serde_json::{Value, json};

const OPTIONS: [&str; 2] = ["--deny-warnings", "--allow=no-overlap,unread-writes"];

/// Calls on three keys. Some get an error, and one read may be stale.
fn calls(random: &mut Random) -> Vec<Record> {
    let mut stored = [Value::Null, Value::Null, Value::Null];
    let stale = random.below(30);
    let mut calls = Vec::new();

    for at in 0..random.pick(&[20, 20, 150]) {
        let key = if at < 3 { at } else { random.below(3) };
        let mut call = json!({"f": "get", "key": format!("k{key}"), "result": stored[key]});
        if at < 3 || random.below(2) == 0 {
            call = json!({"f": "put", "key": call["key"], "value": 1000 + at});
        } else if at == stale {
            call["result"] = json!(1000 + key);
        }

        let has_error = at > 3 && random.below(8) == 0;
        if has_error {
            call["error"] = json!(random.pick(&["i/o timeout", "shard moved", "cache: miss"]));
            call.as_object_mut().unwrap().remove("result");
        }
        if call["f"] == "put" && (!has_error || random.below(2) == 0) {
            stored[key] = call["value"].clone();
        }
        calls.push(call);
    }
    in_turn(&json!(calls), random)
}

/// With `has_nulls`, a response has null in each field that it does not use.
fn nested(flat: &Record, has_nulls: bool) -> Record {
    let mut record = flat.clone();
    let input = Record::from_iter(["key", "value"].into_iter().filter_map(|name| record.remove_entry(name)));
    let mut output = Record::from_iter(record.remove("result").map(|result| ("value".into(), result)));
    output.extend(record.remove_entry("error"));
    if has_nulls {
        output.entry("error").or_insert(Value::Null);
        if record["f"] == "get" {
            output.entry("value").or_insert(Value::Null);
        }
    }

    record.extend([("input".into(), input.into()), ("output".into(), output.into())]);
    record
}

#[test]
fn an_error_inside_a_result_counts_like_one_beside_it() {
    let mut codes = Vec::new();
    for seed in 0..tribunal_tiers::cases(20, 200) {
        let flat = calls(&mut Random(seed));
        let expected = check(&flat, Form::Lines, "", &OPTIONS);
        codes.push(expected.code);

        let records = Vec::from_iter(flat.iter().map(|record| nested(record, seed % 2 == 0)));
        let log = text(&records, Form::Lines);
        for mapping in [String::new(), super::run(&log, "", &["inspect", "--format=toml"]).out] {
            let checked = check(&records, Form::Lines, &mapping, &OPTIONS);
            assert_eq!(checked.code, expected.code, "{log}\n{mapping}\n{checked:?}\n{expected:?}");
        }
    }
    assert!([0, 1, 4].iter().all(|code| codes.contains(code)), "{codes:?}");
}
