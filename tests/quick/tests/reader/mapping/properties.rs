//! What holds for the records of every data type in every format.

use super::forms::{FORMS, Form, Random, Record, content, events, of_every_type, read, text};
use serde_json::{Value, json};
use tribunal_formats::{Assumption, Mapping, ReadOptions, inspect, read_bytes, returns_value};
use tribunal_tiers::{by_tier, cases};

fn options(spec: &str) -> ReadOptions {
    let mut options = ReadOptions::new();
    (options.spec, options.keyed) = (Some(spec.into()), Some(false));
    options
}

fn records(operations: &[Record], spec: &str, as_events: bool) -> Vec<Record> {
    if as_events { events(operations, spec) } else { operations.to_vec() }
}

fn history(records: &[Record], form: Form, options: &ReadOptions) -> String {
    let history = read(records, form, options).history;
    content(&history.unwrap_or_else(|error| panic!("{form:?}: {error}\n{}", text(records, form))))
}

#[test]
fn the_same_records_are_the_same_history_in_every_format() {
    for (spec, operations) in of_every_type() {
        let options = options(spec).strict(true);
        let expected = history(&operations, Form::Lines, &options);
        for (form, as_events) in FORMS {
            let records = records(&operations, spec, as_events);
            assert_eq!(
                history(&records, form, &options),
                expected,
                "{spec} in {form:?}\n{}",
                text(&records, form)
            );
        }
    }
}

/// The records under names that nothing could infer, with their argument inside an object and their outcome as a code.
fn disguised(records: &[Record]) -> (Vec<Record>, Mapping) {
    let mut functions = std::collections::BTreeSet::new();
    let mut disguise = |(name, value): (&String, &Value)| match &**name {
        "f" => {
            functions
                .insert(format!("{} = {value}", json!(format!("do {}", value.as_str().expect("a name")))));
            ("did".to_owned(), json!(format!("do {}", value.as_str().expect("a name"))))
        }
        "process" => ("who".into(), value.clone()),
        "value" => ("request".into(), json!({ "body": value })),
        "outcome" => ("errno".into(), json!(if value == "fail" { 22 } else { 110 })),
        _ => (name.clone(), value.clone()),
    };
    let mut records: Vec<Record> =
        records.iter().map(|record| record.iter().map(&mut disguise).collect()).collect();
    records.iter_mut().for_each(|record| _ = record.insert("rack".into(), json!("r1")));
    let mapping = format!(
        r#"fields = {{ process = "who", f = "did", value = "request.body" }}
        functions = {{ {} }}
        ignore = ["rack"]
        rules = [{{ when = {{ errno = 22 }}, outcome = "fail" }}, {{ when = {{ errno = [110] }}, outcome = "info" }}]"#,
        Vec::from_iter(functions).join(", ")
    );
    (records, Mapping::from_toml(&mapping, "mapping").expect("a mapping"))
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_mapping_undoes_other_names_in_every_format() {
    for (spec, operations) in of_every_type().into_iter().step_by(by_tier(4, 1)) {
        let expected = history(&operations, Form::Lines, &options(spec));
        for (form, as_events) in FORMS {
            let (records, mapping) = disguised(&records(&operations, spec, as_events));
            let complete = Mapping::from_toml(
                &mapping.to_string().replace("[read]\n", "[read]\ninfer = false\n"),
                "printed",
            );
            for mapping in [mapping, complete.expect("a printed mapping is one")] {
                let options = options(spec).mapping(mapping).strict(true);
                assert_eq!(
                    history(&records, form, &options),
                    expected,
                    "{spec} in {form:?}\n{}",
                    text(&records, form)
                );
            }
        }
    }
}

/// Fields that say something, each under a name that is known for something, or for nothing.
fn additions() -> Vec<(&'static str, Value)> {
    let names = [
        "result", "output", "ok", "status", "old", "new", "fence", "permits", "nx", "ttl", "_rev", "etag",
        "landed", "rack",
    ];
    let values = [json!(false), json!(77), json!("odd"), json!({"If-None-Match": "*"})];
    let pairs = names.into_iter().flat_map(|name| values.clone().map(|value| (name, value)));
    pairs.chain([("error", json!("odd")), ("timestamp", json!(5))]).collect()
}

/// Changes, adds or removes one field of a record, and returns its name. `None` if that would say nothing new.
fn mutate(record: &mut Record, random: &mut Random) -> Option<String> {
    let name = record.keys().nth(random.below(record.len()))?.clone();
    let is_event = record.contains_key("type");
    match random.below(4) {
        0 => {
            let other = match &record[&name] {
                Value::Bool(bool) => json!(!bool),
                Value::Number(number) => json!(number.as_i64()? + 100),
                _ => json!("other"),
            };
            record.insert(name.clone(), other);
        }
        1 => {
            let removed = record.remove(&name)?;
            // A response need not repeat its function. A missing value, amount or yes has a default.
            let is_default =
                removed.is_null() || name == "value" && removed == 1 || name == "result" && removed == true;
            // Events may name no process, and the response of a transaction that only writes says nothing.
            let is_optional = is_event && (name == "process" || record.get("f").is_some_and(|f| f == "txn"));
            if is_default
                || is_optional
                || name == "f" && (is_event || record.get("value").is_some_and(Value::is_array))
            {
                return None;
            }
        }
        _ => {
            let (name, value) = additions().swap_remove(random.below(additions().len()));
            let is_new = !record.contains_key(name)
                && !(is_event && (name == "timestamp" || record["type"] == "invoke" && name == "error"));
            record.insert(name.into(), value);
            return is_new.then(|| name.into());
        }
    }
    Some(name)
}

/// Whether another field of the operation has said the same, and has priority.
fn is_redundant(name: &str, value: Option<&Value>, operation: &Record, spec: &str) -> bool {
    let reads = operation["f"].as_str().is_some_and(returns_value);
    let result = operation.get("ok").or(operation.get("result")).or(operation.get("value").filter(|_| reads));
    let is_nothing =
        result.is_some_and(|result| [json!(null), json!(false), json!(0), json!([])].contains(result));

    match name {
        "ok" | "result" | "output" if is_nothing && value == Some(&json!(false)) => true,
        "f" => operation["f"] == "txn",
        "error" => operation.get("ok") == Some(&json!(false)),
        "ok" => operation.get("result") == Some(&Value::Null),
        "etag" | "_rev" => matches!(spec, "versioned-register" | "tagged-register"),
        _ => false,
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn every_field_changes_the_history_or_is_named() {
    let (mut random, mut tried, mut silent) = (Random(60), 0, Vec::new());
    for (spec, operations) in of_every_type().into_iter().take(by_tier(4, usize::MAX)) {
        let options = options(spec);
        for (form, as_events) in FORMS {
            let records = records(&operations, spec, as_events);
            let before = history(&records, form, &options);
            for _ in 0..12 {
                let at = random.below(records.len());
                let operation = &operations[if as_events { at / 2 } else { at }];
                // Nothing that is said about the result of a failed operation counts.
                let mut changed = records.clone();
                let mutated =
                    mutate(&mut changed[at], &mut random).filter(|_| !operation.contains_key("outcome"));
                let Some(name) =
                    mutated.filter(|name| !is_redundant(name, changed[at].get(name), operation, spec))
                else {
                    continue;
                };
                // A missing cell of a data frame is null, which is an empty collection.
                if form == Form::Frame
                    && records[at].get(&name) == Some(&json!([]))
                    && !changed[at].contains_key(&name)
                {
                    continue;
                }

                tried += 1;
                let recording = read(&changed, form, &options);
                let names_it = |text: &String| {
                    ['"', '.', '\\'].iter().any(|end| text.contains(&format!("\"{name}{end}")))
                };
                // A field that is never anything but false gets no warning. Strict options still refuse it.
                let is_refused = || read(&changed, form, &options.clone().strict(true)).history.is_err();
                let mut assumptions = recording.history.iter().flat_map(Assumption::all);
                let is_named = recording.notes.iter().any(|note| names_it(&note.to_string()))
                    || assumptions.any(|assumption| names_it(&assumption.subject))
                    || changed[at].get(&name) == Some(&json!(false)) && is_refused();
                if !is_named && recording.history.is_ok_and(|history| content(&history) == before) {
                    silent.push(format!(
                        "{spec} in {form:?}: {name}: {} became {}",
                        json!(records[at]),
                        json!(changed[at])
                    ));
                }
            }
        }
    }
    assert!(tried > by_tier(200, 2_000), "{tried}");
    assert!(silent.is_empty(), "{} of {tried}:\n{}", silent.len(), silent.join("\n"));
}

/// Records as clients write them, each of which needs inference.
fn in_own_words(random: &mut Random) -> Vec<Record> {
    let workloads = [
        json!([{"op": "SET", "v": 3, "result": "OK"}, {"op": "SET", "v": 4, "status": 503}, {"op": "GET", "result": "(nil)"},
            {"op": "GET", "result": "3"}, {"op": "GET", "status": 404}, {"op": "DEL", "result": 0}]),
        json!([{"op": "put", "v": 5, "previous": 6}, {"op": "put", "v": 6, "previous": null}, {"op": "cas", "v": [5, 6], "applied": false},
            {"op": "cas", "v": [6, 5], "status": 412}, {"op": "get", "v": 5, "table": "a"}, {"op": "put", "v": 7, "error": "timed out"}]),
        json!([{"op": "offer", "v": 1, "result": true}, {"op": "offer", "v": 2, "accepted": false}, {"op": "take", "result": {"value": 1}},
            {"op": "take", "error": "java.util.NoSuchElementException: q"}, {"op": "take", "error": "reset by peer"}]),
        json!([{"op": "tryLock", "result": 1}, {"op": "tryLock", "result": 0}, {"op": "unlock", "released": true}]),
        json!([{"op": "rpush", "v": "a", "result": 1}, {"op": "llen", "result": 1}, {"op": "BLPOP", "k": "q", "result": ["q", "a"]}]),
        json!([{"op": "PUT", "v": "a", "If-Match": "e1", "status": 412}, {"op": "GET", "v": "a", "etag": "e1", "status": 200}]),
    ];
    let choices = workloads[random.below(workloads.len())].as_array().expect("records");
    let clocks = [["start", "end"], ["t_start", "t_end"], ["started_ms", "latency_us"]][random.below(3)];
    let record = |at: usize| {
        let mut record = choices[random.below(choices.len())].as_object().expect("a record").clone();
        record.extend([
            ("client".into(), json!(at)),
            (clocks[0].into(), json!(at)),
            (clocks[1].into(), json!(at + 1)),
        ]);
        record
    };
    (0..12).map(record).collect()
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn the_inferred_mapping_reads_the_same_history_with_nothing_inferred() {
    let (mut random, mut compared) = (Random(4), 0);
    let own = (0..cases(20, 150)).map(|_| in_own_words(&mut random)).collect::<Vec<_>>();
    let standard =
        of_every_type().into_iter().flat_map(|(spec, operations)| [events(&operations, spec), operations]);
    for records in own.into_iter().chain(standard.step_by(by_tier(5, 1))) {
        for form in [Form::Lines, Form::Array, Form::Edn, Form::Csv] {
            let text = text(&records, form);
            let found = inspect(text.as_bytes(), "run", &ReadOptions::new()).expect("a format").remove(0);
            let (Ok(history), Some(mapping)) = (found.recording.history, found.mapping) else { continue };

            let printed = mapping.to_string();
            assert!(printed.contains("infer = false"), "{printed}");
            let mapping =
                Mapping::from_toml(&printed, "printed").unwrap_or_else(|error| panic!("{error}\n{printed}"));
            let again = read_bytes(text.as_bytes(), "run", &ReadOptions::new().mapping(mapping))
                .expect("a format")
                .remove(0);
            assert_eq!(
                again.history.map(|again| content(&again)),
                Ok(content(&history)),
                "{printed}\n{text}"
            );
            compared += 1;
        }
    }
    assert!(compared > by_tier(80, 600), "{compared}");
}

/// Long files take the fast path for mapped lines, in pieces; the same records in EDN do not.
#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn mapped_lines_are_read_alike_on_the_fast_path() {
    let mapping = r#"
        fields = { process = "who", f = "did", key = "request.k", value = "request.v", result = "reply", start = "t0", end = "t1" }
        functions = { S = "write", G = "read", C = "cas" }
        ignore = ["span"]
        rules = [
            { when = { code = 503 }, outcome = "info" },
            { when = { f = "read", code = 404 }, result = "none" },
            { when = { f = "read", reply = "gone" }, result = "none" },
            { when = { f = "S", reply = ["busy", 0] }, outcome = "fail" },
            { when = { f = "S", reply = 1 }, result = "ignored" },
            { when = { f = "C", reply = 0 }, ok = false },
            { when = { "request.k" = 2, code = 200 }, outcome = "fail" },
        ]"#;
    let mut random = Random(9);
    let record = |at: usize| {
        let (value, key) = (random.below(4), random.below(3));
        let (did, request, reply) = match random.below(5) {
            0 | 1 => (
                "S",
                json!({"k": key, "v": value}),
                [json!("busy"), json!(0), json!(1), json!(null)][random.below(4)].clone(),
            ),
            2 | 3 => (
                "G",
                json!({"k": key}),
                [json!("gone"), json!(value), json!("x"), json!(null)][random.below(4)].clone(),
            ),
            _ => ("C", json!({"k": key, "v": [value, 1]}), [json!(0), json!(null)][random.below(2)].clone()),
        };
        let code = [200, 200, 404, 503][random.below(4)];
        let record = json!({"who": at, "did": did, "request": request, "reply": reply, "code": code, "span": [at], "t0": at, "t1": at + 2});
        record.as_object().expect("a record").clone()
    };
    let records: Vec<Record> = (0..4_000).map(record).collect();
    for infer in [false, true] {
        let mapping = Mapping::from_toml(&format!("infer = {infer}{mapping}"), "mapping").expect("a mapping");
        let options = ReadOptions::new().mapping(mapping);
        let expected = history(&records, Form::Edn, &options);
        for threads in [1, 3] {
            let found = history(&records, Form::Lines, &options.clone().threads(threads));
            assert!(found == expected, "infer = {infer}, {threads} threads");
        }
    }
}
