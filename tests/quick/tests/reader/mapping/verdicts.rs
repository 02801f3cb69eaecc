//! Short histories whose verdict depends on one field or option. Each has the same exit code in every format.

use super::forms::{FORMS, Form, Record, events, text};
use crate::support::{folder, run_in};
use serde_json::{Value, json};
use tribunal_tiers::by_tier;

/// Checks these operations, which run one after the other, in every form of a file.
#[track_caller]
fn assert_exit(code: i32, args: &[&str], operations: Value) {
    let timed = |(at, operation): (usize, &Value)| {
        let mut record: Record = operation.as_object().expect("a record").clone();
        record.extend(
            [("process", at % 2), ("start", 2 * at), ("end", 2 * at + 1)]
                .map(|(name, number)| (name.into(), json!(number))),
        );
        record
    };
    let Value::Array(operations) = operations else { panic!("a list") };
    let operations: Vec<Record> = operations.iter().enumerate().map(timed).collect();

    for (form, as_events) in FORMS.into_iter().filter(|form| form.0 != Form::Frame).step_by(by_tier(3, 1)) {
        let mut records = operations.clone();
        if as_events {
            records = events(&operations, "");
            // What is not an argument comes with the response.
            for pair in records.chunks_mut(2) {
                let is_argument =
                    |name: &str| ["process", "type", "f", "key", "value", "ttl"].contains(&name);
                let others: Vec<String> = pair[0].keys().filter(|name| !is_argument(name)).cloned().collect();
                for name in others {
                    let field = pair[0].remove_entry(&name);
                    pair[1].extend(field);
                }
            }
        }

        let text = text(&records, form);
        let ran = run_in(folder(&[("run", &text)]).path(), &[args, &["run"]].concat());
        assert_eq!(ran.code, code, "{form:?}\n{text}\n{}{}", ran.out, ran.err);
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_no_in_any_form_is_a_question_where_it_would_explain_the_violation() {
    for (yes, no) in [
        (json!(true), json!(false)),
        (json!("yes"), json!("no")),
        (json!(1), json!(0)),
        (json!({"in": true}), json!({"in": false})),
    ] {
        let register = |read| json!([{"f": "write", "value": 1, "took_hold": yes}, {"f": "write", "value": 2, "took_hold": no}, {"f": "read", "value": read}]);
        assert_exit(2, &["check"], register(1));
        assert_exit(2, &["shrink"], register(1));
        assert_exit(4, &["check"], register(2));
        assert_exit(1, &["check"], register(3));
    }

    assert_exit(
        2,
        &["check"],
        json!([{"f": "inc", "value": 1, "took_hold": false}, {"f": "read", "value": 0}]),
    );
    assert_exit(
        2,
        &["check", "--spec", "deque"],
        json!([{"f": "push-back", "value": 1, "took_hold": false}, {"f": "size", "result": 0}]),
    );
    // A count that is always 0 is no answer.
    assert_exit(1, &["check"], json!([{"f": "write", "value": 1, "hops": 0}, {"f": "read", "value": null}]));
}

#[test]
fn an_expiry_is_a_question_only_where_it_would_explain_the_violation() {
    let read =
        |ttl, value: Value| json!([{"f": "write", "value": 1, "ttl": ttl}, {"f": "read", "value": value}]);

    assert_exit(2, &["check"], read(60, Value::Null));
    assert_exit(1, &["check"], read(60, json!(99)));
    assert_exit(1, &["check"], read(-1, Value::Null));
}

#[test]
fn a_result_counts_even_if_it_is_impossible() {
    assert_exit(
        1,
        &["check"],
        json!([{"f": "SET", "value": 1}, {"f": "GETSET", "value": 2, "result": 7}, {"f": "GET", "result": 2}]),
    );
    let deleted = |key| json!([{"f": "SET", "key": "x", "value": 1}, {"f": "DEL", "key": key, "result": 1}, {"f": "GET", "key": "y", "result": null}]);
    assert_exit(1, &["check"], deleted("y"));
    assert_exit(0, &["check", "--strict"], deleted("x"));
    assert_exit(2, &["check"], json!([{"f": "write", "value": 1}, {"f": "read", "result": 1, "output": 2}]));
}

#[test]
fn a_field_that_every_record_has_for_nothing_changes_no_verdict() {
    for (name, value) in [
        ("rev", json!(0)),
        ("etag", json!("")),
        ("error", json!("none")),
        ("error", json!("-")),
        ("swapped", json!(false)),
    ] {
        for (read, code) in [(2, 0), (3, 1)] {
            let operations = json!([{"f": "write", "value": 1, name: value}, {"f": "write", "value": 2, name: value}, {"f": "read", "value": read, name: value}]);
            assert_exit(code, &["check"], operations);
        }
    }
}

#[test]
fn a_no_beside_the_result_of_a_read_accuses_nobody() {
    assert_exit(
        2,
        &["check"],
        json!([{"f": "write", "value": 1, "ok": false}, {"f": "read", "value": 1, "ok": false}]),
    );
}

#[test]
fn a_bank_is_a_bank_with_its_balances_given_in_any_way() {
    let transfer = json!({"f": "transfer", "value": {"from": "a", "to": "b", "amount": 3}});
    let read = |a, b| json!({"f": "read", "value": {"a": a, "b": b}});

    for (last, code) in [(8, 0), (5, 1)] {
        assert_exit(code, &["check"], json!([read(5, 5), transfer, read(2, last)]));
        for option in ["--initial", "--initial-of"] {
            assert_exit(
                code,
                &["check", "-m", "serializable", option, r#"{"a":5,"b":5}"#],
                json!([transfer, read(2, last)]),
            );
        }
    }
}

#[test]
fn an_option_is_obeyed_or_refused() {
    let lost = json!([{"f": "put", "key": "x", "value": 1}, {"f": "get", "key": "x", "value": 1}, {"f": "get", "key": "x", "value": null}]);

    assert_exit(1, &["check"], lost.clone());
    assert_exit(0, &["check", "--nil-read", "any"], lost.clone());
    assert_exit(2, &["check", "--keyed", "yes"], lost);
}

#[test]
fn a_rule_silences_only_what_it_explains() {
    let strict = |mapping| ["check", "--strict", "--mapping-text", mapping];
    let written = |state| json!([{"f": "write", "value": 1, "state": state}, {"f": "read", "value": 1}]);
    let listed = r#"rules = [{ when = { state = "lost" }, outcome = "info" }]"#;
    assert_exit(0, &strict(listed), written("done"));
    assert_exit(2, &strict(listed), written("bounced"));

    let read = |ok| json!([{"f": "write", "value": 1}, {"f": "read", "result": {"data": 1, "fresh": ok}}]);
    let taken = r#"rules = [{ when = { f = "read" }, take = "data" }]"#;
    assert_exit(0, &strict(taken), read(true));
    assert_exit(2, &strict(taken), read(false));
}
