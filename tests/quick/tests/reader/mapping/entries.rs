//! For every data type, each entry of a mapping changes the history or is refused.

use super::forms::{Form, Record, content, events, of_every_type, read, text};
use super::trials::{check, in_turn};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal::SpecKind;
use tribunal_checker::spec::named::Call;
use tribunal_formats::{Mapping, ReadOptions, returns_value};

/// These decide how text becomes records, or are options of a check. No data type sees them.
const OF_OTHER_LAYERS: [&str; 3] = ["columns", "pattern", "guards"];

/// An entry, and records that it concerns.
struct Use {
    entry: String,
    records: Vec<Record>,
}

fn with(records: &[Record], entry: &str, change: impl Fn(&mut Record)) -> Use {
    let mut records = records.to_vec();
    records.iter_mut().for_each(change);
    Use { entry: entry.into(), records }
}

fn set(record: &mut Record, name: &str, value: Value) {
    record.insert(name.into(), value);
}

fn move_process(record: &mut Record) {
    let process = record.remove("process").unwrap();
    set(record, "zq", process);
}

/// The field that has the result of an operation.
fn result_field(record: &Record, spec: &str) -> &'static str {
    let is_plain_read = SpecKind::named(spec).is_none() && returns_value(record["f"].as_str().unwrap());
    if is_plain_read { "value" } else { "result" }
}

/// The entries for all records.
fn settings(spec: &str, records: &[Record]) -> Vec<Use> {
    let all = events(records, spec);
    let first = records[0]["f"].clone();
    let mut cut = all.clone();
    cut.remove(all.iter().position(|event| event["process"] != all[0]["process"]).unwrap());
    let unanswered = [&all[..1], &all[..2]].concat();
    let mut uses = vec![
        with(records, "fields = { process = \"zq\" }", move_process),
        with(records, "ignore = [\"start\", \"end\"]", |_| {}),
        with(&records[..1], &format!("functions = {{ zq = {first} }}"), |record| {
            set(record, "f", json!("zq"));
        }),
        with(records, "each = \"calls\"", |record| {
            *record = Record::from_iter([("calls".into(), json!([record]))]);
        }),
        with(records, "units = { start = \"ms\", end = \"s\" }", |record| {
            record["start"] = json!(1_000 * record["start"].as_u64().unwrap());
        }),
        with(records, "overlap = true", |record| set(record, "end", json!(99))),
        with(&all, "rules = [{ when = { type = \"ok\" }, type = \"info\" }]", |_| {}),
        with(&unanswered, "abandoned = true", |_| {}),
        with(&cut, "truncated = false", |_| {}),
    ];
    // For these types a version is part of the result, and is checked anyway.
    if !["versioned-register", "tagged-register"].contains(&spec) {
        uses.push(with(&records[..1], "versions = true", |record| set(record, "version", json!(1))));
    }
    uses
}

/// The entries for one successful operation, except those that only repeat what it says.
fn of_operation(spec: &str, record: &Record) -> Vec<Use> {
    let field = result_field(record, spec);
    let result = record.get(field).unwrap_or(&Value::Null);
    let name = record["f"].as_str().unwrap();
    let call = SpecKind::named(spec).and_then(|kind| kind.definition()?.call(name));
    let returns = call.map(|call| call.returns.description());
    let finds = field == "value" || returns.is_some_and(|returns| returns.ends_with("or null"));
    let looks = finds || result.is_array() || call.is_some_and(Call::looks);

    let one = std::slice::from_ref(record);
    let rule = |effect: &str| format!("rules = [{{ when = {{ f = {name:?} }}, {effect} }}]");
    let plain = ["outcome = \"fail\"", "outcome = \"info\"", "drop = true", "f = \"barrier\""];
    let mut uses = Vec::from_iter(plain.map(|effect| with(one, &rule(effect), |_| {})));

    uses.push(with(one, &rule("fields = { process = \"zq\" }"), move_process));
    uses.push(with(one, &rule("each = \"value\""), |record| set(record, "value", json!([5, 6]))));
    uses.push(with(one, &rule("ok = false"), |record| {
        record.retain(|name, _| name != field && name != "ok");
    }));
    uses.push(with(one, &rule("take = \"zq\""), |record| set(record, field, json!({ "other": 5 }))));
    if name == "txn" {
        return uses;
    }

    let mut keyed = record.clone();
    keyed.remove("key");
    uses.push(with(&[keyed], "keyed = true", |record| {
        set(record, "value", json!(["k", record.get("value")]));
    }));
    if !looks {
        uses.push(with(one, &rule("result = \"previous\""), |record| set(record, field, json!(41))));
        uses.push(with(one, "write_version = \"expected\"", |record| set(record, "version", json!(41))));
    }
    if !looks && record.get("ok") != Some(&json!(false)) && *result != false {
        uses.push(with(one, &rule("result = \"none\""), |_| {}));
    }
    if result.is_number() {
        uses.push(with(one, &rule("take = \"zq\""), |record| set(record, field, json!({ "zq": result }))));
        uses.push(with(one, &rule("result = \"ignored\""), |_| {}));
        uses.push(with(one, &rule("result = \"none\""), |_| {}));
    }
    if finds && result.is_number() {
        uses.push(with(one, "quoted_numbers = true", |record| set(record, field, json!(result.to_string()))));
        uses.push(with(one, "absent = \"none\"", |record| _ = record.remove(field)));
    }
    if name != "cas" && call.is_none_or(|call| call.parameters.is_empty()) {
        uses.push(with(one, "zeros = true", |record| set(record, "old", json!(0))));
    }
    uses
}

/// Steps make a transaction under any name, a new key has no version to expect, and an id is never missing.
fn is_beside_the_point(entry: &str, record: &Record) -> bool {
    match record.get("f").and_then(Value::as_str) {
        Some("txn") => entry.contains("}, f = "),
        Some("create") => entry.starts_with("write_version"),
        Some("generate") => entry.starts_with("absent"),
        _ => entry == "functions = { zq = \"txn\" }",
    }
}

/// The history that strict options read, unless they refuse it.
fn history(records: &[Record], form: Form, spec: &str, entry: &str) -> Option<String> {
    let mapping = Mapping::from_toml(&format!("infer = false\nspec = {spec:?}\n{entry}"), "mapping").unwrap();
    read(records, form, &ReadOptions::new().mapping(mapping).strict(true)).history.ok().as_ref().map(content)
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn each_entry_changes_the_history_or_is_refused() {
    let mut forms = [Form::Lines, Form::Csv, Form::Frame].into_iter().cycle();
    let mut idle = BTreeSet::new();
    let mut acting = String::from("infer = spec = ");

    for (spec, records) in of_every_type() {
        let successful = records.iter().filter(|record| !record.contains_key("outcome"));
        let uses = successful.flat_map(|record| of_operation(spec, record)).chain(settings(spec, &records));

        for (Use { entry, records }, form) in uses.zip(&mut forms) {
            let Some(mapped) = history(&records, form, spec, &entry) else { continue };
            // Without that entry, the versions themselves decide.
            let other = if entry.starts_with("write_version") { "write_version = \"new\"" } else { "" };
            if Some(mapped) == history(&records, form, spec, other)
                && !is_beside_the_point(&entry, &records[0])
            {
                idle.insert(format!("{spec}: {entry}: {}", text(&records[..1], Form::Lines)));
            }
            acting += &entry;
        }
    }
    assert!(idle.is_empty(), "{}", String::from_iter(idle));

    // The parser lists all entries, so a new one needs a use here. To refuse them all would not pass either.
    for unknown in ["zq = 1", "rules = [{ zq = 1 }]"] {
        let known = Mapping::from_toml(unknown, "").unwrap_err().expected.to_string().replace(" or ", ", ");
        for name in known.split(", ").filter(|name| !OF_OTHER_LAYERS.contains(name)) {
            assert!(acting.contains(&format!("{name} = ")), "{name} never acts");
        }
    }
}

#[test]
fn a_previous_value_is_checked() {
    let mapping = "rules = [{ when = { result = { present = true } }, result = \"previous\" }]";
    for (spec, first, second) in [
        ("counter", "inc", "inc"),
        ("counter", "inc", "decrement"),
        ("map", "set", "increment"),
        ("map", "set", "decrement"),
        ("map", "set", "set"),
        ("ordered-map", "set", "set-if-absent"),
    ] {
        for (previous, code) in [(20, 0), (24, 1), (16, 1)] {
            let calls = json!([
                {"f": first, "key": "k", "value": 20},
                {"f": second, "key": "k", "value": 4, "result": previous},
            ]);
            let records = in_turn(&calls, &mut super::forms::Random(1));
            for records in [events(&records, spec), records] {
                let checked = check(&records, Form::Lines, mapping, &["--spec", spec]);
                assert_eq!(checked.code, code, "{spec}: {calls}: {checked:?}");
            }
        }
    }
}

#[test]
fn zeros_give_the_plain_history_of_every_extended_type() {
    for (spec, records) in of_every_type() {
        let Some(definition) = SpecKind::named(spec).and_then(SpecKind::definition) else { continue };
        let padded = with(&records, "zeros = true", |record| {
            let call = definition.call(record["f"].as_str().unwrap()).unwrap();
            if call.parameters.is_empty() {
                set(record, "value", json!(0));
            }
            if call.returns.description() == "nothing" {
                record.extend([("result".into(), json!("")), ("ok".into(), json!(false))]);
            }
        });

        let plain = history(&records, Form::Lines, spec, "");
        assert!(plain.is_some(), "{spec}");
        assert_eq!(history(&padded.records, Form::Lines, spec, &padded.entry), plain, "{spec}");
    }
}
