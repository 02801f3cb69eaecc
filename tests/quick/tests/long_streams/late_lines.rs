//! Lines that come after the text was forgotten.

use super::call;
use crate::support::{Ran, folder, run_in, said};
use serde_json::{Value, json};
use tribunal_checker::engine::stream::Online;

fn update(f: &str) -> String {
    call(&json!({ "f": f, "value": 1 }), &json!({})).concat()
}

fn read(result: &Value) -> String {
    call(&json!({ "f": "read" }), result).concat()
}

/// A file for `check`, and one for `monitor` with 4 MiB of blanks between the two parts.
fn files(early: &str, late: &str) -> tempfile::TempDir {
    folder(&[
        ("check.jsonl", &[early, late].concat()),
        ("monitor.jsonl", &[early, &" ".repeat(4 << 20), "\n", late].concat()),
        ("none.toml", "[read]\nabsent = \"none\""),
    ])
}

/// The procedure that gives the verdict of `monitor`.
fn method(early: &str, late: &str, options: &str) -> Value {
    let command = format!("monitor monitor.jsonl --format jsonl {options}");
    let ran = run_in(files(early, late).path(), &Vec::from_iter(command.split_whitespace()));
    crate::support::objects(&ran.out)[0]["method"].clone()
}

/// The runs of both commands.
fn both(early: &str, late: &str, options: &str) -> [Ran; 2] {
    let folder = files(early, late);
    ["check", "monitor"].map(|command| {
        let command = format!("{command} {command}.jsonl {options}");
        run_in(folder.path(), &Vec::from_iter(command.split_whitespace()))
    })
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn a_late_line_passes_no_more_than_in_check() {
    let register = update("write") + &read(&json!({ "value": 1 }));
    let set = update("add") + &read(&json!({ "value": [1] }));
    let absent = read(&json!({}));
    let txn = |step: Value| call(&json!({ "f": "txn", "value": [step] }), &json!({}));
    let [invocation, _] = txn(json!(["r", "x", null]));
    let bare_txn = invocation + "{\"type\":\"ok\",\"process\":0,\"f\":\"txn\"}\n";

    let cases = [
        (&register, absent.clone(), "", [4, 4]),
        (&register, absent.clone(), "--strict", [2, 3]),
        (&register.replace("process", "client"), absent.replace("process", "client"), "", [2, 3]),
        (&(read(&json!({ "value": null })) + &register), absent.clone(), "--strict", [0, 0]),
        (&set, update("contains"), "--strict", [2, 3]),
        (&set, update("contains"), "--mapping none.toml", [1, 1]),
        (&txn(json!(["w", "x", 1])).concat(), bare_txn, "--mapping none.toml", [1, 1]),
        (&read(&json!({ "value": 0 })), absent, "--mapping none.toml --initial 0 --allow untested", [0, 0]),
        (&register, read(&json!({ "foo": null })), "", [2, 3]),
        (&register, read(&json!({ "value": 1, "time": "soon" })), "", [2, 3]),
        (&register, call(&json!({ "f": "delete" }), &json!({ "result": null })).concat(), "", [2, 3]),
    ];
    for (early, late, options, codes) in cases {
        let runs = both(early, &late, options);
        let [checked, monitored] = runs.each_ref().map(said);
        assert_eq!(runs.map(|ran| ran.code), codes, "{late}{checked}\n{monitored}");
        assert_eq!(method(early, &late, options), "online", "{monitored}");

        let words = "read without a result";
        assert_eq!(checked.contains(words), monitored.contains(words), "{checked}\n{monitored}");
    }
}

#[test]
fn a_malformed_line_does_not_hide_a_violation() {
    let early = update("write") + &read(&json!({ "value": 1 })).repeat(100);
    let late = read(&json!({ "value": null })) + "{]\n";

    let [_, proved] = both(&early, &late, "-m regular");
    assert_eq!(proved.code, 1, "{}", said(&proved));

    let [_, open] = both(&early, &late, "-m causal");
    assert!(open.code == 2 && open.err.contains("violated by line 205"), "{}", said(&open));
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn what_a_recorder_states_is_a_warning_wherever_it_stands() {
    let shared = "{\"event\":\"annotation\",\"shared_client\":\"ann\"}\n";
    let open = "{\"event\":\"annotation\",\"open_calls\":2}\n";
    let early = [&update("write"), shared, open].concat();
    let late = read(&json!({ "value": 1 })).repeat(Online::ROWS) + open;

    assert_eq!(method(&early, &late, ""), "online");
    for ran in both(&early, &late, "") {
        let text = said(&ran);
        assert_eq!(
            (text.matches("4 calls still").count(), text.matches("client \"ann\"").count()),
            (1, 1),
            "{text}"
        );
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn a_pass_names_the_warnings_that_need_the_lines() {
    let early = update("write") + &read(&json!({ "value": 1 }));
    for (model, is_named) in [("causal", false), ("client-centric", true)] {
        let [checked, monitored] = both(&early, &early, &format!("-m {model} --format jsonl"));
        let note = "allowed-anomalies could not be looked for";
        assert_eq!(monitored.out.contains(note), is_named, "{}", monitored.out);
        assert!(!checked.out.contains("could not be looked for"), "{}", checked.out);
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn an_unknown_verdict_names_its_operation_and_line() {
    let increment = |result| call(&json!({ "f": "inc", "value": 1 }), &result).concat();
    let late = increment(json!({})).repeat(Online::ROWS) + &increment(json!({ "result": Online::ROWS + 2 }));

    let [_, monitored] = both(&increment(json!({})), &late, "--spec counter --format jsonl");
    let words = format!("the inc on line {} could not be explained", 2 * Online::ROWS + 5);
    assert!(monitored.code == 3 && monitored.out.contains(&words), "{}", monitored.out);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn a_long_stream_that_tests_nothing_is_inconclusive() {
    let overlapping = |value| {
        let [enqueue, enqueued] = call(&json!({ "f": "enqueue", "value": value }), &json!({}));
        let [dequeue, dequeued] = call(&json!({ "process": 1, "f": "dequeue" }), &json!({ "value": value }));
        [enqueue, dequeue, enqueued, dequeued].concat()
    };
    let late = String::from_iter((1..2 * Online::ROWS).map(overlapping));

    let [checked, monitored] = both(&overlapping(0), &late, "");
    assert_eq!((checked.code, monitored.code), (4, 4), "{}", said(&monitored));
    assert!(
        checked.out.contains("[untested]") && monitored.out.contains("[untested]"),
        "{}",
        said(&monitored)
    );
}
