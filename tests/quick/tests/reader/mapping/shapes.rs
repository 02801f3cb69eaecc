//! The entries of a mapping that drop, split or rearrange records.

use super::forms::{Form, Random, Record, content, of_every_type, read, text};
use super::trials::{TABLES, assert_right_or_asks, check, in_turn, records};
use serde_json::{Value, json};
use tribunal_formats::{Mapping, ReadOptions, inspect, read_bytes};
use tribunal_tiers::{by_tier, cases};

/// The history of records by a mapping, which must be the same by the mapping that `inspect` prints.
#[track_caller]
fn history(records: &[Record], form: Form, spec: &str, mapping: &str) -> String {
    let by = |mapping: &str| {
        let mut options = ReadOptions::new();
        options.spec = Some(spec.into());
        options.mapping(Mapping::from_toml(mapping, "mapping").expect("a mapping")).strict(true)
    };
    let with = |mapping: &str| {
        let history = read(records, form, &by(mapping)).history;
        content(
            &history.unwrap_or_else(|error| panic!("{form:?}: {error}\n{mapping}\n{}", text(records, form))),
        )
    };

    let found =
        inspect(text(records, Form::Lines).as_bytes(), "run", &by(mapping)).expect("a format").remove(0);
    assert_eq!(with(&found.mapping.expect("a mapping").to_string()), with(mapping));
    with(mapping)
}

#[test]
fn a_mapping_undoes_noise_nesting_and_fields_that_move() {
    let mut random = Random(13);
    for (spec, operations) in of_every_type().into_iter().step_by(by_tier(3, 1)) {
        let expected = history(&operations, Form::Lines, spec, "");

        let mut noisy = operations.clone();
        for noise in records(&json!([{"f": "heartbeat", "term": 3}, {"severity": "low"}])) {
            noisy.insert(1 + random.below(noisy.len()), noise);
        }
        let drops = r#"rules = [{ when = { f = "heartbeat" }, drop = true }, { when = { f = { present = false } }, drop = true }]"#;
        assert_eq!(history(&noisy, TABLES[random.below(4)], spec, drops), expected, "{spec}");

        let nest = |run: &[Record]| {
            let inner: Vec<Record> = run
                .iter()
                .map(|one| one.clone().into_iter().filter(|field| field.0 != "process").collect())
                .collect();
            json!({"process": run[0]["process"], "calls": inner})
        };
        let nested = records(&operations.chunk_by(|a, b| a["process"] == b["process"]).map(nest).collect());
        assert_eq!(history(&nested, Form::Lines, spec, r#"each = "calls""#), expected, "{spec}");

        let (function, mut moved) = (operations[0]["f"].clone(), operations.clone());
        for record in &mut moved {
            let [process, start] = if record["f"] == function { ["zqa", "zqb"] } else { ["zqb", "zqa"] };
            for (old, new) in [("process", process), ("start", start)] {
                record.remove(old).into_iter().for_each(|value| _ = record.insert(new.into(), value));
            }
        }
        let moves = format!(
            "fields = {{ process = \"zqb\", start = \"zqa\" }}\nrules = [{{ when = {{ f = {function} }}, fields = {{ process = \"zqa\", start = \"zqb\" }} }}]"
        );
        assert_eq!(history(&moved, TABLES[random.below(4)], spec, &moves), expected, "{spec}");
    }
}

#[test]
fn a_dropped_response_takes_its_invocation_whatever_rule_that_matched() {
    let events = r#"{"process":0,"type":"invoke","f":"write","key":"x","value":1}
{"process":0,"type":"ok","f":"write","key":"x","value":1}
{"process":1,"type":"invoke","f":"write","key":"x","value":2}
{"process":1,"type":"ok","f":"write","key":"x","value":2,"dry":true}
{"process":0,"type":"invoke","f":"read","key":"x"}
{"process":0,"type":"ok","f":"read","key":"x","value":1}
"#;
    let rules =
        r#"rules = [{ when = { dry = true }, drop = true }, { when = { key = "x" }, spec = "register" }]"#;
    let folder = crate::support::folder(&[("run.jsonl", events), ("mapping.toml", rules)]);

    let ran = crate::support::run_in(folder.path(), &["check", "--mapping", "mapping.toml", "run.jsonl"]);
    assert!(ran.out.contains("consistent") && ran.out.contains("2 operations"), "{}{}", ran.out, ran.err);
}

/// Whether batches, which all overlap unless one client made them, can be put in an order. The items of others may come between theirs.
fn has_order(clients: &mut [Vec<(bool, usize)>], held: &[usize], is_queue: bool) -> bool {
    clients.iter().all(Vec::is_empty)
        || (0..clients.len()).any(|client| {
            let Some((puts, value)) = clients[client].pop() else { return false };
            let mut after = held.to_vec();
            let fits = match puts {
                true => {
                    after.push(value);
                    true
                }
                false => {
                    !after.is_empty() && after.remove(if is_queue { 0 } else { after.len() - 1 }) == value
                }
            };
            let holds = fits && has_order(clients, &after, is_queue);
            clients[client].push((puts, value));
            holds
        })
}

#[test]
fn the_items_of_a_batch_keep_their_order() {
    let (mut random, mut codes) = (Random(17), [0; 2]);
    for case in 0..cases(30, 120) {
        let (put, take, is_queue) = [("enqueue", "dequeue", true), ("push", "pop", false)][case % 2];
        let mut taken: Vec<usize> = (0..5).collect();
        (0..random.below(4)).for_each(|_| taken.swap(random.below(5), random.below(5)));
        let cut = 1 + random.below(4);
        let batches =
            [(true, &[0, 1, 2][..]), (true, &[3, 4]), (false, &taken[..cut]), (false, &taken[cut..])];

        let record = |(process, (puts, items)): (usize, &(bool, &[usize]))| json!({"process": process, "f": if *puts { put } else { take }, "value": items, "start": process, "end": 9});
        let all = records(&batches.iter().enumerate().map(record).collect());
        let mut clients =
            batches.map(|(puts, items)| items.iter().rev().map(|&item| (puts, item)).collect::<Vec<_>>());
        let code = i32::from(!has_order(&mut clients, &[], is_queue));

        let each = r#"rules = [{ when = { value = { present = true } }, each = "value" }]"#;
        assert_eq!(check(&all, Form::Lines, each, &[]).code, code, "{}", text(&all, Form::Lines));
        codes[code as usize] += 1;
    }
    assert!(codes.iter().all(|&count| count > by_tier(1, 5)), "{codes:?}");
}

#[test]
fn a_rule_gives_some_keys_another_data_type() {
    let mapping = r#"rules = [{ when = { key = { contains = "pool" } }, spec = "bag" }]"#;
    for (key, code) in [("pool-1", 0), ("line-1", 1)] {
        let all = json!([
            {"f": "enqueue", "key": "line-2", "value": 5}, {"f": "enqueue", "key": key, "value": 1}, {"f": "enqueue", "key": key, "value": 2},
            {"f": "dequeue", "key": key, "value": 2}, {"f": "dequeue", "key": "line-2", "value": 5},
        ]);
        let records = in_turn(&all, &mut Random(1));
        TABLES[..3]
            .iter()
            .for_each(|&form| assert_eq!(check(&records, form, mapping, &[]).code, code, "{form:?}"));
    }
}

#[test]
fn the_zeros_of_structs_are_absent() {
    let mut random = Random(19);
    for (put, take) in [("put", "get"), ("enqueue", "dequeue"), ("push", "pop")] {
        for (sets_ok, value) in [(true, 0), (true, 4), (false, 4)] {
            let operations = [(take, 0, 0, false), (put, value, 0, sets_ok), (take, 0, value, true)];
            let plain =
                json!([{"f": take, "value": null}, {"f": put, "value": value}, {"f": take, "value": value}]);
            let plain = in_turn(&plain, &mut random);

            let expected =
                content(&read(&plain, Form::Lines, &ReadOptions::new()).history.expect("a history"));
            let structs = operations.iter().zip(&plain).map(|(&(f, argument, result, ok), own)| {
                [
                    json!({"ClientId": own["process"], "Input": {"Op": f, "Value": argument}, "Call": own["start"], "Output": {"Value": result, "Ok": ok}, "Return": own["end"]}),
                    json!({"Client": own["process"], "Op": f, "Arg": argument, "Start": own["start"], "Result": result, "Ok": ok, "End": own["end"]}),
                ]
            });
            for form in 0..2 {
                let text: Vec<String> =
                    structs.clone().map(|both: [Value; 2]| both[form].to_string()).collect();
                let found = read_bytes(text.join("\n").as_bytes(), "run", &ReadOptions::new().strict(true))
                    .expect("a format")
                    .remove(0);
                assert_eq!(found.history.map(|history| content(&history)), Ok(expected.clone()), "{text:?}");
            }
        }
    }
}

#[test]
fn a_no_beside_a_zero_found_nothing() {
    for (put, take) in [("Put", "Get"), ("Enqueue", "Dequeue"), ("Push", "Pop")] {
        for (flag, found, is_set) in
            [("Ok", true, false), ("Ok", true, true), ("Found", true, false), ("Drained", false, false)]
        {
            let all = json!([
                {"f": take, "value": 0, flag: !found}, {"f": put, "value": 4, flag: is_set}, {"f": take, "value": 4, flag: found},
            ]);
            let records = in_turn(&all, &mut Random(1));
            for form in [Form::Lines, Form::Csv] {
                assert_right_or_asks(0, &records, form, &[]);
            }
        }
    }
}

#[test]
fn a_mapping_that_does_not_fit_names_its_entry() {
    let records = in_turn(&json!([{"f": "write", "value": 1}]), &mut Random(1));
    for entry in [r#"each = "calls""#, r#"each = "value""#, r#"txn = "unit""#] {
        let mapping = if entry.starts_with("txn") { format!("fields = {{ {entry} }}") } else { entry.into() };
        let checked = check(&records, Form::Lines, &mapping, &[]);
        assert!(checked.code == 2 && checked.message.contains(entry), "{checked:?}");
    }
}

#[test]
fn a_table_may_begin_with_a_header() {
    let all = records(
        &json!([{"tribunal": 1, "initial": 5}, {"process": 0, "f": "read", "value": 5, "start": 1, "end": 2}]),
    );
    assert_eq!(check(&all, Form::Frame, "", &[]).code, 0);
}
