//! What a model speaks of is checked, or else puts its pass in doubt.

use crate::support::{folder, objects, run_in, said};
use serde_json::{Value, json};

const SPARSE: &str = r#"{"tribunal":1,"versions":"sparse"}"#;

/// A history in which each operation ends before the next one begins. An operation without a process belongs to the first.
fn in_turn(header: &str, operations: &[Value]) -> String {
    let mut text = format!("{header}\n");
    for (start, operation) in (0..).step_by(10).zip(operations) {
        let mut line = json!({ "process": 0, "key": "k", "start": start, "end": start + 5 });
        let fields = line.as_object_mut().expect("an object");
        fields.extend(operation.as_object().cloned().expect("an object"));
        if fields.contains_key("lock") || fields["f"] == "txn" {
            fields.remove("key");
        }
        text += &format!("{line}\n");
    }
    text
}

/// Checks the exit code under each model, and that `certify` accepts the evidence.
#[track_caller]
fn assert_exits(text: &str, models: &str, code: i32) {
    for model in models.split(' ') {
        let files = folder(&[("h.jsonl", text)]);
        let arguments = ["check", "h.jsonl", "-m", model, "--format", "jsonl", "--certificates", "inline"];
        let ran = run_in(files.path(), &arguments);
        assert_eq!(ran.code, code, "{model}\n{text}{}", said(&ran));
        if code == 1 {
            let explanation = &objects(&ran.out)[0]["explanation"];
            assert!(
                explanation["claims"].is_array() && explanation["claims_dropped"].is_null(),
                "{explanation}"
            );
        }

        std::fs::write(files.path().join("results.jsonl"), &ran.out).expect("a file");
        let certified = run_in(files.path(), &["certify", "h.jsonl", "results.jsonl"]);
        assert_eq!(certified.code, 0, "{model}\n{text}{}", said(&certified));
    }
}

#[test]
fn the_sum_of_an_increment_is_a_read() {
    let history = |second: i64| {
        let increments = [
            json!({ "f": "inc", "value": 3, "result": 3 }),
            json!({ "process": 1, "f": "inc", "value": 4, "result": second }),
            json!({ "f": "read", "value": 7 }),
        ];
        in_turn(r#"{"tribunal":1,"spec":"counter"}"#, &increments)
    };
    let levels = "strict-serializable serializable snapshot-isolation read-committed";
    assert_exits(&history(7), levels, 0);
    assert_exits(&history(5), levels, 1);
    assert_exits(&history(5), "read-uncommitted", 0);
}

#[test]
fn a_set_has_no_element_twice_under_isolation_levels() {
    let history = |read: Value| {
        in_turn(
            r#"{"tribunal":1}"#,
            &[json!({ "f": "add", "value": 5 }), json!({ "f": "read", "value": read })],
        )
    };
    assert_exits(&history(json!([5])), "strict-serializable read-committed", 0);
    assert_exits(&history(json!([5, 5])), "strict-serializable read-committed", 1);
}

#[test]
fn two_commits_do_not_make_one_version() {
    for update in ["w", "append"] {
        let history = |second: i64| {
            let last = if update == "w" { json!(6) } else { json!([5, 6]) };
            let transactions = [
                json!({ "f": "txn", "value": [[update, "k", 5]], "version": 8 }),
                json!({ "f": "txn", "value": [[update, "k", 6], ["w", "j", 1]], "version": second }),
                json!({ "f": "txn", "value": [["r", "k", last]] }),
            ];
            in_turn(SPARSE, &transactions)
        };
        assert_exits(&history(9), "strict-serializable linearizable sequential snapshot-isolation", 0);
        assert_exits(&history(8), "strict-serializable linearizable", 1);
        assert_exits(&history(8), "sequential strong-session-serializable snapshot-isolation", 4);
        assert_exits(&history(7), "sequential strong-session-serializable", 1);
    }
}

#[test]
fn a_snapshot_has_the_values_of_its_version() {
    let history = |version: i64| {
        let transactions = [
            json!({ "f": "txn", "value": [["w", "k", 5], ["w", "j", 5]], "version": 3 }),
            json!({ "f": "txn", "value": [["w", "k", 6]], "version": 4 }),
            json!({ "process": 1, "f": "txn", "value": [["r", "k", 5], ["r", "j", 5]], "version": version }),
        ];
        in_turn(SPARSE, &transactions)
    };
    assert_exits(&history(3), "serializable read-atomic", 0);
    assert_exits(&history(4), "serializable read-atomic", 4);
    assert_exits(&history(4), "read-committed", 0);
}

#[test]
fn a_failed_cas_reads_another_value_under_isolation_levels() {
    let history = |expected: i64| {
        let operations = [
            json!({ "f": "txn", "value": [["w", "k", 5], ["w", "j", 5]] }),
            json!({ "f": "cas", "value": [expected, 6], "ok": false }),
            json!({ "f": "txn", "value": [["r", "k", 5]] }),
        ];
        in_turn(r#"{"tribunal":1}"#, &operations)
    };
    assert_exits(&history(4), "strict-serializable strong-session-read-atomic serializable", 0);
    assert_exits(&history(5), "strict-serializable strong-session-serializable", 1);
    assert_exits(&history(5), "strong-session-read-atomic", 4);
    // Without sessions, it may have seen the initial state.
    assert_exits(&history(5), "serializable", 0);
}

#[test]
fn a_cas_that_timed_out_and_was_read_has_found_what_it_expected() {
    let history = |expected: i64| {
        let operations = [
            json!({ "f": "write", "value": 5 }),
            json!({ "process": 1, "f": "cas", "value": [expected, 6], "outcome": "info" }),
            json!({ "f": "read", "value": 6 }),
        ];
        in_turn(r#"{"tribunal":1}"#, &operations)
    };
    assert_exits(&history(5), "strict-serializable read-committed", 0);
    assert_exits(&history(4), "strict-serializable", 1);
    assert_exits(&history(4), "read-committed", 4);
}

#[test]
fn the_write_that_explains_a_failed_cas_also_fits_its_version() {
    let history = |version: i64| {
        let operations = [
            json!({ "f": "write", "value": "a", "version": 4 }),
            json!({ "f": "write", "value": "b", "version": 6 }),
            json!({ "f": "cas", "value": ["z", "c"], "ok": false, "version": version }),
            json!({ "f": "read", "value": "b", "version": 7 }),
        ];
        in_turn(SPARSE, &operations)
    };
    let models = "linearizable sequential causal fifo client-centric";
    assert_exits(&history(7), models, 0);
    assert_exits(&history(5), models, 1);
    assert_exits(&history(3), models, 1);
}

#[test]
fn a_timeout_may_share_a_version_unless_a_long_history_has_no_tie() {
    let history = |others: &[Value]| {
        let operations = [
            json!({ "f": "write", "value": "a", "version": 1 }),
            json!({ "process": 1, "f": "write", "value": "a", "outcome": "info" }),
            json!({ "f": "write", "value": "b", "version": 2 }),
            json!({ "f": "read", "value": "a", "version": 1 }),
        ];
        in_turn(SPARSE, &[&operations[..], others].concat())
    };
    let write = |version: i64| json!({ "process": 2, "f": "write", "key": "j", "value": version, "version": version });
    assert_exits(&history(&[]), "causal fifo", 0);
    assert_exits(&history(&Vec::from_iter((2..70).map(write))), "causal fifo", 0);

    let files = folder(&[("h.jsonl", &history(&Vec::from_iter((3..70).map(write))))]);
    assert_eq!(run_in(files.path(), &["check", "h.jsonl", "-m", "causal"]).code, 1);
}

#[test]
fn a_counterexample_keeps_a_write_that_could_be_taken_for_a_source() {
    let operations = [
        json!({ "f": "write", "value": "a", "version": 2 }),
        json!({ "f": "cas", "value": ["a", "a"] }),
        json!({ "f": "write", "key": "j", "value": 1, "version": 1 }),
        json!({ "process": 1, "f": "write", "key": "j", "value": 2, "version": 3 }),
        json!({ "process": 1, "f": "write", "value": "b", "version": 4 }),
        json!({ "process": 2, "f": "read", "value": "a", "version": 5 }),
        json!({ "process": 3, "f": "write", "value": "a", "version": 6 }),
    ];
    assert_exits(&in_turn(SPARSE, &operations), "client-centric causal-convergent", 1);
}

#[test]
fn each_replica_has_a_final_read() {
    let types = [
        ("register", "write", json!(5), json!(null)),
        ("lww-register", "write", json!(5), json!(null)),
        ("mv-register", "write", json!([5]), json!([])),
        ("counter", "inc", json!(5), json!(0)),
        ("set", "add", json!([5]), json!([])),
        ("append-list", "append", json!([5]), json!([])),
    ];
    for (spec, update, right, stale) in types {
        let history = |last: &str| {
            let operations = [
                json!({ "f": update, "value": 5, "replica": "r1" }),
                json!({ "process": 1, "f": "read", "value": stale, "replica": "r2" }),
                json!({ "process": 1, "f": "read", "value": right, "replica": "r1" }),
                json!({ "process": 1, "f": "read", "value": right, "replica": last }),
            ];
            in_turn(&json!({ "tribunal": 1, "spec": spec }).to_string(), &operations)
        };
        assert_exits(&history("r2"), "eventual", 0);
        assert_exits(&history("r1"), "eventual", 1);
    }
}

#[test]
fn skipped_operations_that_are_wrong_put_a_pass_in_doubt() {
    let history = |header: &str, holder: i64, read: i64| {
        let operations = [
            json!({ "f": "acquire", "lock": "door" }),
            json!({ "f": "write", "value": 5 }),
            json!({ "process": holder, "f": "release", "lock": "door" }),
            json!({ "f": "read", "value": read }),
        ];
        in_turn(header, &operations)
    };
    let data = r#"{"tribunal":1,"initial":0}"#;
    assert_exits(&history(data, 0, 5), "linearizable causal", 0);
    assert_exits(&history(data, 1, 5), "linearizable sequential causal serializable", 4);

    let locks = r#"{"tribunal":1,"spec":"mutex"}"#;
    assert_exits(&history(locks, 0, 5), "linearizable", 0);
    assert_exits(&history(locks, 0, 6), "linearizable", 4);
}

#[test]
fn the_fencing_tokens_of_a_semaphore_put_a_pass_in_doubt() {
    let acquire = |process: i64, fence: i64| json!({ "process": process, "f": "acquire", "lock": "pool", "fence": fence });
    let text = in_turn(r#"{"tribunal":1,"spec":"semaphore","initial":2}"#, &[acquire(0, 9), acquire(1, 8)]);
    assert_exits(&text, "linearizable", 4);
}

#[test]
fn vector_clocks_that_cannot_count_put_a_pass_in_doubt() {
    let history = |clock: Value| {
        let operations = [
            json!({ "process": "a", "f": "write", "value": 5, "clock": { "a": 1 } }),
            json!({ "process": "b", "f": "read", "value": 5, "clock": clock }),
            json!({ "process": "b", "f": "read", "value": 5, "clock": { "a": 1, "b": 2 } }),
        ];
        in_turn(r#"{"tribunal":1}"#, &operations)
    };
    assert_exits(&history(json!({ "a": 1, "b": 1 })), "causal", 0);
    assert_exits(&history(json!({ "a": 1 })), "causal", 4);
}

#[test]
fn equated_models_agree_on_idle_lists_and_on_increments_beside_transactions() {
    let models = "linearizable strict-serializable sequential strong-session-serializable";
    let read = |key: &str, value: Value| json!({ "f": "txn", "value": [["r", key, value]] });
    let plain = r#"{"tribunal":1}"#;
    let write = json!({ "f": "txn", "value": [["w", "other", 1]] });
    for (list, code) in [(json!([]), 0), (json!([1]), 1)] {
        let operations = [write.clone(), read("other", json!(1)), read("k", json!([])), read("k", list)];
        assert_exits(&in_turn(plain, &operations), models, code);
    }

    let named = r#"{"tribunal":1,"spec":"multi-register"}"#;
    let increment = json!({ "f": "inc", "value": 5 });
    for (sum, code) in [(5, 0), (6, 1)] {
        let operations = [increment.clone(), read("idle", json!(0)), read("k", json!(sum))];
        assert_exits(&in_turn(named, &operations), models, code);
    }
}

#[test]
fn a_function_that_the_type_of_the_header_lacks_is_an_error() {
    let operations = [json!({ "f": "inc", "value": 5 }), json!({ "f": "read", "value": 5 })];
    let files = folder(&[("h.jsonl", &*in_turn(r#"{"tribunal":1,"spec":"register"}"#, &operations))]);
    for model in ["linearizable", "sequential", "causal"] {
        let ran = run_in(files.path(), &["check", "h.jsonl", "-m", model]);
        assert!(ran.code == 2 && said(&ran).contains("`inc`"), "{model}: {}", said(&ran));
    }
}

#[test]
fn a_removal_of_an_element_that_was_added_later_is_blamed() {
    let operations =
        [json!({ "f": "remove", "value": 1, "ok": true }), json!({ "f": "add", "value": 1, "ok": true })];
    assert_exits(&in_turn(r#"{"tribunal":1,"spec":"set"}"#, &operations), "client-centric fifo causal", 1);
}

#[test]
fn a_set_without_additions_stays_a_set_beside_a_history_that_needs_inference() {
    let map = [json!({ "f": "put", "value": 8 }), json!({ "f": "remove" })];
    let set = [json!({ "f": "remove", "value": 8 }), json!({ "f": "read", "value": [] })];
    let text = in_turn(r#"{"history":"map"}"#, &map) + &in_turn(r#"{"history":"set"}"#, &set);
    let files = folder(&[("h.jsonl", &*text)]);

    let results = objects(&run_in(files.path(), &["check", "h.jsonl", "--format", "jsonl"]).out);
    assert_eq!([&results[0]["spec"], &results[1]["spec"]], ["register", "set"]);
    assert_eq!(results[1]["verdict"], "consistent");
}
