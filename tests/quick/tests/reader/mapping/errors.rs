//! What weakens a record is questioned, and a violation names the entry that would remove it.

use super::forms::{Form, Random, Record};
use super::trials::{Checked, TABLES, check, entries_in, in_turn};
use serde_json::{Value, json};

/// The option, the update and the read of some data types.
const TYPES: [(&[&str], &str, &str); 4] = [
    (&[], "put", "get"),
    (&[], "enqueue", "dequeue"),
    (&["--spec", "map"], "set", "get"),
    (&["--spec", "deque"], "push-back", "pop-front"),
];

/// These calls one after the other. The one at `at` has `more` fields.
fn calls_with(calls: &Value, at: usize, more: &Value) -> Vec<Record> {
    let mut records = in_turn(calls, &mut Random(3));
    records[at].extend(more.as_object().unwrap().clone());
    records
}

fn doubts(checked: &Checked) -> Vec<&str> {
    checked.notes.iter().filter(|note| note.contains("depend")).flat_map(|note| entries_in(note)).collect()
}

/// Makes sure of an exit code, and of those that the offered entries lead to.
#[track_caller]
fn assert_codes(records: &[Record], form: Form, args: &[&str], code: i32, by_entries: &[i32]) {
    let checked = check(records, form, "", args);
    let followed = Vec::from_iter(doubts(&checked).iter().map(|entry| check(records, form, entry, args)));
    let context = format!("{form:?} {args:?} {}\n{checked:?}\n{followed:?}", json!(records));

    assert_eq!(checked.code, code, "{context}");
    assert_eq!(Vec::from_iter(followed.iter().map(|next| next.code)), by_entries, "{context}");
    assert!(followed.iter().all(|next| next.code != 0 || doubts(next).is_empty()), "{context}");
}

/// A history that holds passes, unless entries are offered.
#[track_caller]
fn assert_pass_or_doubt(records: &[Record], form: Form, args: &[&str], by_entries: &[i32]) {
    assert_codes(records, form, args, if by_entries.is_empty() { 0 } else { 4 }, by_entries);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn an_update_with_an_error_may_have_taken_effect() {
    let errors = json!([{"error": "shard moved"}, {"Err": {"code": 17}}, {"status": "parked"}]);
    for (args, update, read) in TYPES {
        for error in errors.as_array().unwrap() {
            for form in TABLES {
                let seen = json!([{"f": update, "value": 5}, {"f": read, "result": 5}]);
                assert_pass_or_doubt(&calls_with(&seen, 0, error), form, args, &[0, 1]);

                // A status that no read gets may also mean success.
                let unseen =
                    json!([{"f": update, "value": 5}, {"f": update, "value": 6}, {"f": read, "result": 6}]);
                let is_lost = error.get("status").is_some() && read != "get";
                assert_pass_or_doubt(
                    &calls_with(&unseen, 0, error),
                    form,
                    args,
                    if is_lost { &[0, 1] } else { &[] },
                );
            }
        }
    }
}

#[test]
fn an_append_to_a_log_with_an_error_may_have_taken_effect() {
    let of_log = json!([
        {"f": "send", "key": "t", "value": 5},
        {"f": "poll", "value": {"t": [[0, 5]]}},
    ]);
    let of_stream = json!([
        {"f": "append", "key": "t", "value": [5]},
        {"f": "read", "key": "t", "from": 0, "value": [5], "tail": 1},
    ]);
    for calls in [of_log, of_stream] {
        for (error, by_entries) in [("leader moved", &[0, 1][..]), ("timeout", &[])] {
            let records = calls_with(&calls, 0, &json!({"error": error}));
            assert_pass_or_doubt(&records, Form::Lines, &["--spec", "log"], by_entries);
        }
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn an_error_that_only_reads_get_may_mean_that_nothing_was_there() {
    let errors = json!([
        {"error": "cache: miss"},
        {"error": "cache: miss", "status": "error"},
        {"error": "cache: miss", "status": "failed"},
        {"error": "cache: miss", "status": 500},
        {"error": "unknown row", "outcome": "fail"},
        {"errorCode": 1403, "outcome": "info"},
        {"status": "MISS"},
        {"status": "failed"},
        {"status": "error", "message": "no such entry"},
        {"error": "UNKNOWN: no such entry"},
    ]);
    for (args, update, read) in TYPES {
        for error in errors.as_array().unwrap() {
            for form in TABLES {
                let calls = json!([{"f": update, "value": 5}, {"f": read}, {"f": read, "result": 5}]);
                assert_pass_or_doubt(&calls_with(&calls, 1, error), form, args, &[0, 1]);
            }
        }
    }
}

#[test]
fn a_timeout_or_an_error_that_updates_get_is_no_result() {
    for (of_update, of_read, by_entries) in [
        ("disk full", "rpc: i/o timeout", &[][..]),
        ("put a: no route to 10.0.0.1:80", "get b: no route to 10.0.0.2:80", &[]),
        ("HTTP 503", "HTTP 404", &[0, 1]),
        ("40P01", "42P02", &[0, 1]),
    ] {
        let calls = json!([
            {"f": "put", "key": "a", "value": 4, "error": of_update},
            {"f": "put", "key": "b", "value": 5},
            {"f": "get", "key": "b", "value": "", "error": of_read},
            {"f": "get", "key": "b", "value": 5},
        ]);
        assert_pass_or_doubt(&in_turn(&calls, &mut Random(1)), Form::Lines, &[], by_entries);
    }
}

#[test]
fn whatever_else_weakens_a_record_is_questioned() {
    let calls =
        json!([{"f": "put", "value": 4}, {"f": "put", "value": 5}, {"process": 9}, {"f": "get", "value": 5}]);
    for (weakened, by_entries) in [
        (json!({"f": "get", "value": 4, "readConsistency": "weak"}), &[0, 1][..]),
        (json!({"f": "get", "value": 4, "level": "eventual"}), &[]),
        (json!({"f": "cas", "old": 5, "new": 6, "error": "value differs"}), &[0, 1]),
        (json!({"f": "cas", "old": 4, "new": 6, "swapped": true, "current": 5}), &[0, 1]),
        (json!({"f": "cas", "old": 5, "new": 6, "ok": false, "result": 5}), &[0, 1]),
        (json!({"f": "delete", "error": "no rows"}), &[0, 1]),
    ] {
        assert_pass_or_doubt(&calls_with(&calls, 2, &weakened), Form::Lines, &[], by_entries);
    }
}

#[test]
fn a_blank_argument_hides_no_result() {
    for (blank, of_writes) in
        [(json!(null), json!(null)), (json!(null), json!("stored")), (json!(0), json!(null))]
    {
        let calls = json!([
            {"process": 0, "f": "write", "value": 4, "zq": of_writes},
            {"process": 0, "f": "write", "value": 5, "zq": of_writes},
            {"process": 1, "f": "read", "value": blank, "zq": 5},
            {"process": 1, "f": "read", "value": blank, "zq": 4},
        ]);
        let args = ["-m", "monotonic-reads", "--initial", &blank.to_string()];
        assert!(super::trials::assert_right_or_asks(1, &in_turn(&calls, &mut Random(1)), Form::Lines, &args));
    }
}

#[test]
fn a_violation_names_the_entry_for_a_failure_that_timed_out() {
    let failures = json!([{"status": "failed"}, {"outcome": "fail"}, {"ok": false}, {"applied": false}, {"status": 429}]);
    for ((args, update, read), form) in TYPES.into_iter().zip(TABLES) {
        for failure in failures.as_array().unwrap() {
            for (found, by_entries) in [(5, &[0][..]), (7, &[])] {
                let calls = json!([{"f": update, "value": 5}, {"f": read, "result": found}]);
                assert_codes(&calls_with(&calls, 0, failure), form, args, 1, by_entries);
            }
        }
    }
}

#[test]
fn a_violation_names_the_entry_for_a_sentinel_a_label_or_a_client() {
    for field in ["value", "result", "output"] {
        let calls = json!([{"f": "upsert", "value": 5}, {"f": "delete"}, {"f": "select", field: -1}]);
        assert_codes(&in_turn(&calls, &mut Random(1)), Form::Csv, &[], 1, &[0]);
    }

    let calls = json!([
        {"f": "get", "key": "k", "value": null, "table": "w"},
        {"f": "put", "key": "k", "value": 5, "table": "w"},
        {"f": "get", "key": "k", "value": 5, "table": "r"},
    ]);
    assert_codes(&in_turn(&calls, &mut Random(1)), Form::Lines, &[], 1, &[0]);

    let calls = json!([
        {"process": 7, "zq": "a", "f": "get", "value": 5},
        {"process": 7, "zq": "b", "f": "put", "value": 5},
        {"process": 7, "zq": "a", "f": "put", "value": 6},
        {"process": 7, "zq": "b", "f": "get", "value": 6},
    ]);
    assert_codes(&super::trials::records(&calls), Form::Lines, &["-m", "sequential"], 1, &[0]);
}

#[test]
fn a_violation_names_the_entry_for_a_cas_whose_flag_says_too_little() {
    for (of_write, of_cas, found) in
        [(json!({}), json!({}), 4), (json!({"success": true}), json!({"success": false}), 6)]
    {
        let calls = json!([{"op": "put", "value": 4}, {"op": "cas", "old": 4, "new": 6}, {"op": "get", "value": found}]);
        let mut records = calls_with(&calls, 1, &of_cas);
        records[0].extend(of_write.as_object().unwrap().clone());
        assert_codes(&records, Form::Lines, &[], 1, &[0]);
    }
}

#[test]
fn a_violation_without_times_names_the_entry_for_a_failure() {
    for failure in [json!({"status": "failed"}), json!({"outcome": "fail"}), json!({"ok": false})] {
        let mut records = super::trials::records(&json!([
            {"process": 0, "f": "put", "value": 5},
            {"process": 1, "f": "get", "value": 5},
            {"process": 1, "f": "put", "value": 6},
            {"process": 1, "f": "get", "value": 6},
        ]));
        records[0].extend(failure.as_object().unwrap().clone());
        assert_codes(&records, Form::Lines, &["-m", "causal"], 1, &[0]);
    }
}

#[test]
fn a_violation_names_the_entry_for_a_cas_that_was_not_tried() {
    for field in ["status", "outcome", "error", "result"] {
        for word in ["busy", "Conflict", "denied"] {
            // The entry cannot explain a read of a value that nobody wrote.
            for (found, by_entries) in [(4, &[0][..]), (7, &[])] {
                let calls = json!([
                    {"op": "put", "value": 4},
                    {"op": "cas", "old": 4, "new": 6},
                    {"op": "get", "value": found},
                ]);
                assert_codes(&calls_with(&calls, 1, &json!({field: word})), Form::Lines, &[], 1, by_entries);
            }
        }
    }
}

#[test]
fn a_pass_is_questioned_if_its_process_may_be_a_thread_of_a_pool() {
    for (field, by_entries) in
        [("thread", &[0, 1][..]), ("workerId", &[0, 1]), ("client", &[]), ("process", &[])]
    {
        let calls = json!([
            {field: 1, "zq": "a", "f": "put", "value": 5},
            {field: 1, "zq": "b", "f": "get", "value": 5},
            {field: 1, "zq": "a", "f": "put", "value": 6},
            {field: 2, "zq": "a", "f": "get", "value": 5},
            {field: 2, "zq": "b", "f": "get", "value": 6},
        ]);
        for form in TABLES {
            assert_pass_or_doubt(&super::trials::records(&calls), form, &["-m", "causal"], by_entries);
        }
    }
}

#[test]
fn a_duration_beside_an_end_is_not_offered_as_the_start() {
    let calls = super::trials::records(&json!([
        {"client": 1, "op": "put", "value": 5, "end": "2026-01-01T10:00:01.500Z", "duration_ms": 3},
        {"client": 1, "op": "get", "value": 5, "end": "2026-01-01T10:00:01.600Z", "duration_ms": 4},
    ]));
    let checked = check(&calls, Form::Lines, "", &[]);
    let followed =
        entries_in(&checked.message).into_iter().map(|entry| check(&calls, Form::Lines, entry, &[]).code);
    assert_eq!(Vec::from_iter(followed), [0], "{checked:?}");
}

#[test]
fn a_status_counts_under_any_name() {
    // An unknown status may mean success, which the read contradicts.
    for (done, status, code) in
        [(json!(0), json!(14), 4), (json!("OK"), json!("Shed"), 4), (json!(0), json!(0), 1)]
    {
        let calls = json!([
            {"f": "put", "value": 4, "zq": done},
            {"f": "put", "value": 5, "zq": status},
            {"f": "get", "value": 4, "zq": done},
        ]);
        for form in TABLES {
            let checked = check(&in_turn(&calls, &mut Random(1)), form, "fields = { outcome = \"zq\" }", &[]);
            assert_eq!(checked.code, code, "{calls}: {checked:?}");
        }
    }
}

#[test]
fn a_violation_says_if_no_read_matches_a_write() {
    for (args, update, read) in &TYPES[..3] {
        for (first, is_said) in [("b25l", true), ("one", false)] {
            let calls = json!([
                {"f": update, "value": "one"},
                {"f": read, "result": first},
                {"f": update, "value": "two"},
                {"f": read, "result": "dHdv"},
            ]);
            let checked = check(&in_turn(&calls, &mut Random(1)), Form::Lines, "", args);
            assert_eq!(checked.code, 1);
            assert_eq!(
                checked.notes.iter().any(|note| note.starts_with("no read matches")),
                is_said,
                "{checked:?}"
            );
        }
    }
}

#[test]
fn an_error_about_a_correct_run_offers_an_entry_that_passes() {
    let calls = json!([{"f": "put", "value": 4}, {}, {"f": "get", "value": 4}]);
    for second in [
        json!({"f": "cas", "old": 3, "new": 6, "ok": true, "result": false}),
        json!({"f": "cas", "previous": 4, "value": 4, "applied": true}),
        json!({"f": "put", "value": 6, "zq": "rejected"}),
        json!({"f": "put", "value": 6, "dry_run": true}),
    ] {
        let records = calls_with(&calls, 1, &second);
        assert!(super::trials::assert_right_or_asks(0, &records, Form::Lines, &["--strict"]), "{second}");
    }
}

#[test]
fn each_remedy_has_its_own_line() {
    let history = super::lines(&[r#""f":"write","value":2,"result":"full; if so; retry""#]);
    for command in ["check", "convert"] {
        let ran = super::run(&history, "", &[command]);
        let text = ran.out + &ran.err;
        let entries = Vec::from_iter(text.lines().filter(|line| line.starts_with("    if ")));

        assert!(
            entries.len() > 2 && entries.iter().all(|line| line.matches("rules = ").count() == 1),
            "{text}"
        );
        assert_eq!(text.lines().count(), 3 + entries.len(), "{text}");
    }
}

#[test]
fn a_phase_is_a_label_only_if_it_cannot_be_the_type_of_an_event() {
    for (phases, first_read, code) in
        [(["load", "run", "run", "run"], json!(5), 0), (["go", "back", "go", "back"], json!(null), 2)]
    {
        let calls = json!([
            {"process": 0, "phase": phases[0], "f": "put", "value": 5},
            {"process": 0, "phase": phases[1], "f": "put", "value": 5},
            {"process": 1, "phase": phases[2], "f": "get", "value": first_read},
            {"process": 1, "phase": phases[3], "f": "get", "value": 5},
        ]);
        assert_eq!(check(&super::trials::records(&calls), Form::Lines, "", &["-m", "sequential"]).code, code);
    }
}
