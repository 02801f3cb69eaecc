//! Recording mistakes that are injected into runs of a correct store, and passes that tested less than they seem to.

use crate::support::{Ran, folder, objects, run_in};
use serde_json::{Value, json};
use std::path::Path;
use tribunal_tiers::by_tier;

/// A run of a correct store, in which no value is written twice.
fn correct(spec: &str, seed: u64) -> Vec<Value> {
    let seed = seed.to_string();
    let args = ["generate", "--spec", spec, "-n", "120", "-p", "4", "--seed", &seed];
    objects(&run_in(Path::new("."), &args).out)
}

fn run(command: &[&str], records: &[Value]) -> Ran {
    let text: String = records.iter().map(|record| format!("{record}\n")).collect();
    let ran = run_in(folder(&[("run.jsonl", &text)]).path(), &[command, &["run.jsonl"]].concat());
    Ran { out: ran.out.split_whitespace().collect::<Vec<_>>().join(" "), ..ran }
}

fn is_read(record: &Value) -> bool {
    ["read", "dequeue", "pop"].iter().any(|function| record["f"] == *function)
}

/// Whether a result is this value, or has it as an element.
fn shows(result: &Value, value: &Value) -> bool {
    result == value || result.as_array().is_some_and(|elements| elements.contains(value))
}

/// The position of a write in the second half whose value is returned later.
fn observed_write(records: &[Value]) -> usize {
    let is_observed = |write: &Value| {
        write["value"].is_number()
            && !is_read(write)
            && records.iter().any(|read| is_read(read) && shows(&read["value"], &write["value"]))
    };
    (records.len() / 2..records.len()).find(|&at| is_observed(&records[at])).expect("a write that is read")
}

fn fail_a_write(mut records: Vec<Value>) -> Vec<Value> {
    let write = observed_write(&records);
    records[write]["outcome"] = json!("fail");
    records
}

fn leave_out_a_write(mut records: Vec<Value>) -> Vec<Value> {
    records.remove(observed_write(&records));
    records
}

fn return_rows(mut records: Vec<Value>) -> Vec<Value> {
    for read in records.iter_mut().filter(|record| is_read(record) && !record["value"].is_null()) {
        let row = |value: &Value| json!([value]);
        read["value"] = match &read["value"] {
            Value::Array(elements) => elements.iter().map(row).collect(),
            value => row(value),
        };
    }
    records
}

fn delay_one_clock(mut records: Vec<Value>) -> Vec<Value> {
    let process = records[observed_write(&records)]["process"].clone();
    for record in records.iter_mut().filter(|record| record["process"] == process) {
        for time in ["start", "end"] {
            record[time] = json!(record[time].as_i64().expect("a time") + 1_000_000);
        }
    }
    records
}

#[test]
fn an_injected_mistake_is_named_by_check_and_by_inspect() {
    type Inject = fn(Vec<Value>) -> Vec<Value>;
    let mistakes: [(Inject, &str); 4] = [
        (fail_a_write, "record its outcome as `info`"),
        (leave_out_a_write, "timed out were left out"),
        (return_rows, "a row of one column"),
        (delay_one_clock, "clocks of their own"),
    ];

    for spec in ["register", "queue", "stack"] {
        for seed in 1..=by_tier(1, 3) {
            let records = correct(spec, seed);
            let clean = run(&["inspect"], &records);
            assert!(!clean.out.contains("note:"), "{spec} {seed}: {}", clean.out);

            for (inject, sentence) in mistakes {
                let records = inject(records.clone());
                let checked = run(&["check"], &records);
                let inspected = run(&["inspect"], &records);

                assert_eq!(checked.code, 1, "{spec} {seed}: {sentence}: {}", checked.out);
                assert!(!checked.out.contains("--excerpt"), "{spec} {seed}: {}", checked.out);
                assert!(inspected.out.contains(sentence), "{spec} {seed}: {sentence}: {}", inspected.out);
                assert!(checked.out.contains(sentence), "{spec} {seed}: {sentence}: {}", checked.out);
            }
        }
    }
}

/// The events of a harness that writes an invocation together with its response, when the operation ends.
fn written_late(mut records: Vec<Value>) -> Vec<Value> {
    records.retain(|record| record.get("f").is_some());
    records.sort_by_key(|record| record["end"].as_i64());

    let events = |record: &Value| {
        let argument = if is_read(record) { &Value::Null } else { &record["value"] };
        [("invoke", "start", argument), ("ok", "end", &record["value"])].map(|(kind, time, value)| {
            json!({"type": kind, "process": record["process"], "f": record["f"], "value": value, "time": record[time]})
        })
    };
    records.iter().flat_map(events).collect()
}

#[test]
fn a_violation_that_only_the_order_of_events_causes_is_a_question() {
    let mut asked = 0;
    for spec in ["register", "queue", "stack"] {
        for seed in 1..=by_tier(1, 5) {
            let events = written_late(correct(spec, seed));
            assert_eq!(run(&["check", "--order", "time"], &events).code, 0, "{spec} {seed}");

            let checked = run(&["check"], &events);
            asked += usize::from(checked.code == 2);
            assert!(
                checked.code == 0 || checked.code == 2 && checked.out.contains("--order time"),
                "{spec} {seed}: {}",
                checked.out
            );
            assert!(run(&["inspect"], &events).out.contains("--order time"), "{spec} {seed}");
        }
    }

    assert!(asked >= by_tier(1, 5), "{asked}");
}

/// Operations of these clients, one after the other. Each takes one unit of time and has ten to itself.
fn serial(operations: Value) -> Vec<Value> {
    let Value::Array(mut records) = operations else { panic!("a list") };
    for (at, record) in records.iter_mut().enumerate() {
        record["start"] = json!(20 * at);
        record["end"] = json!(20 * at + 1);
    }
    records
}

#[test]
fn retries_leases_and_old_data_are_named() {
    let cases = [
        (
            json!([{"process": 0, "f": "append", "value": 1}, {"process": 1, "f": "read", "value": [1, 1]}]),
            "retries",
        ),
        (
            json!([{"process": 0, "f": "inc", "value": 1}, {"process": 1, "f": "read", "value": 1},
                {"process": 0, "f": "inc", "value": 1}, {"process": 1, "f": "read", "value": 3}]),
            "retries",
        ),
        (
            json!([{"process": 0, "f": "acquire", "lock": "L"}, {"process": 1, "f": "acquire", "lock": "L"}]),
            "the end of each lease",
        ),
        (
            json!([{"process": 0, "f": "read", "value": 7}, {"process": 1, "f": "write", "value": 1},
                {"process": 0, "f": "read", "value": 7}]),
            "an earlier run",
        ),
    ];
    for (operations, sentence) in cases {
        let checked = run(&["check"], &serial(operations));
        assert!(checked.code == 1 && checked.out.contains(sentence), "{sentence}: {}", checked.out);
    }
}

#[test]
fn a_stale_read_is_not_blamed_on_the_recording() {
    let stale =
        serial(json!([{"process": 0, "f": "write", "value": 1}, {"process": 0, "f": "write", "value": 2},
        {"process": 1, "f": "read", "value": 1}]));
    let checked = run(&["check"], &stale);

    let notes = Vec::from_iter(checked.out.split("note:").skip(1).map(str::trim));
    assert_eq!((checked.code, notes), (1, vec!["1 of 1 read (100 %) is stale"]));
}

#[test]
fn a_suggested_option_makes_the_history_consistent_with_all_its_results() {
    let mut suggested = 0;
    for spec in ["register", "counter", "append-list"] {
        for seed in 1..=6 {
            // The second half of a run begins with what the first has left.
            let mut records = correct(spec, seed);
            records.retain(|record| record.get("f").is_some());
            let records = records.split_off(records.len() / 2);
            let checked = run(&["check"], &records);

            let Some((_, advice)) = checked.out.split_once("note: --") else { continue };
            let [option, value] = [0, 1].map(|at| advice.split('\'').nth(at).expect("an option").trim());
            suggested += 1;
            let again = run(&["check", &format!("--{option}"), value], &records);
            assert!(again.code == 0 && !again.out.contains("unchecked"), "{}\n{}", checked.out, again.out);
        }
    }

    assert!(suggested >= 3, "{suggested}");

    // The write that failed cannot be where the value came from, because it began later.
    let old = serial(
        json!([{"process": 0, "f": "read", "value": 0}, {"process": 1, "f": "write", "value": 0, "outcome": "fail"}]),
    );
    assert!(run(&["check"], &old).out.contains("--initial '0'"));
}

#[test]
fn an_excerpt_cannot_excuse_another_total() {
    let transfer = json!({"process": 0, "f": "transfer", "value": {"from": "a", "to": "b", "amount": 2}});
    let read = |a, b| json!({"process": 1, "f": "read", "value": {"a": a, "b": b}});
    let pass_on = json!({"process": 0, "f": "txn", "value": [["inc", "a", -2], ["inc", "b", 2]]});
    let read_each = |a, b| json!({"process": 1, "f": "txn", "value": [["r", "a", a], ["r", "b", b]]});

    for (last, code) in [(14, 1), (15, 4)] {
        for operations in [
            json!([read(9, 11), transfer, read(5, last)]),
            json!([read_each(9, 11), pass_on, read_each(5, last)]),
        ] {
            let checked = run(&["check", "--excerpt", "-m", "snapshot-isolation"], &serial(operations));
            assert_eq!(checked.code, code, "{}{}", checked.out, checked.err);
        }
    }
}

#[test]
fn a_pass_says_what_it_did_not_test() {
    let mut records = correct("register", 1);
    records.retain(|record| record.get("f").is_some());
    let end = records.iter().filter_map(|record| record["end"].as_i64()).max().expect("times");
    let warnings = |model: &str, records: &[Value]| {
        let checked = run(&["check", "--strict", "-m", model], records);
        assert_eq!(checked.code, 0, "{}{}", checked.out, checked.err);
        checked.out.split_once("warning: ").map_or(String::new(), |(_, warnings)| warnings.to_owned())
    };
    assert_eq!(warnings("linearizable", &records), "");

    let pair = |value| {
        [
            json!({"process": 0, "f": "write", "value": value}),
            json!({"process": 1, "f": "read", "value": value}),
        ]
    };
    let alternating = serial((1..=4).flat_map(pair).collect());
    assert!(warnings("linearizable", &alternating).starts_with("[no-overlap] no two operations overlap"));

    let mut timeless = alternating;
    timeless.iter_mut().for_each(|record| (record["start"], record["end"]) = (json!(5), json!(5)));
    assert!(warnings("linearizable", &timeless).starts_with("[coarse-clock]"));
    assert_eq!(warnings("sequential", &timeless), "");

    let write = |at: i64| json!({"process": 9, "f": "write", "value": -at, "start": end + 2 * at, "end": end + 2 * at + 1});
    records.extend((1..=20).map(write));
    assert!(
        warnings("linearizable", &records).starts_with("[unread-writes] nothing was read after the last")
    );
}
