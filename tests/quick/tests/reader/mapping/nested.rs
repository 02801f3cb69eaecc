//! A nested log gets the result of the flat one, with and without the mapping that `inspect` drafts.

use super::forms::{Form, Random, Record, text};
use super::trials::{check, in_turn};
use serde_json::{Value, json};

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
        let expected = check(&flat, Form::Lines, "", &[]);
        codes.push(expected.code);

        let records = Vec::from_iter(flat.iter().map(|record| nested(record, seed % 2 == 0)));
        let log = text(&records, Form::Lines);
        for mapping in [String::new(), super::run(&log, "", &["inspect", "--format=toml"]).out] {
            let checked = check(&records, Form::Lines, &mapping, &[]);
            assert_eq!(checked.code, expected.code, "{log}\n{mapping}\n{checked:?}\n{expected:?}");
        }
    }
    assert!([0, 1, 4].iter().all(|code| codes.contains(code)), "{codes:?}");
}

/// Puts a value at a path, and makes the objects on the way.
fn put(record: &mut Value, path: &str, value: Value) {
    *path.split('.').fold(record, |object, name| &mut object[name]) = value;
}

#[test]
fn the_depth_and_the_names_of_objects_do_not_matter() {
    let strict = ["--strict"];
    for seed in 0..tribunal_tiers::cases(20, 200) {
        let mut random = Random(seed);
        let mut flat = calls(&mut random);
        flat.iter_mut().for_each(|record| _ = record.remove("error"));
        flat.retain(|record| record["f"] == "put" || record.contains_key("result"));
        let expected = check(&flat, Form::Lines, "", &strict);

        let outer = random.pick(&["", "rpc.", "span.call."]);
        let [request, response] = random
            .pick(&[["ask", "answer"], ["req", "resp"], ["input", "output"]])
            .map(|name| format!("{outer}{name}"));
        let body = format!("{response}{}", random.pick(&["", ".body"]));
        let paths = [
            ("f", format!("{outer}method")),
            ("key", format!("{request}.key")),
            ("value", format!("{request}.value")),
            ("result", format!("{body}.value")),
        ];

        let mut records = Vec::new();
        for mut record in flat {
            let values = paths.each_ref().map(|(name, _)| record.remove(*name));
            let mut record = Value::Object(record);
            let empty = if random.below(2) == 0 { json!({}) } else { Value::Null };
            put(&mut record, random.pick(&[&response, &body]), empty);
            for ((_, path), value) in paths.iter().zip(values) {
                value.into_iter().for_each(|value| put(&mut record, path, value));
            }
            records.push(record.as_object().unwrap().clone());
        }

        let log = text(&records, Form::Lines);
        let named = paths.iter().map(|(name, path)| format!("fields.{name} = '{path}'\n"));
        let named = format!("[read]\n{}", String::from_iter(named));
        for mapping in [named, super::run(&log, "", &["inspect", "--format=toml"]).out] {
            let checked = check(&records, Form::Lines, &mapping, &strict);
            assert_eq!(checked.code, expected.code, "{log}\n{mapping}\n{checked:?}\n{expected:?}");
        }
    }
}
