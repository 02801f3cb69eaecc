//! No innocent operation is marked, and reports call a fault what it is.

use super::forged::checked;
use super::run;
use super::violations::{VIOLATIONS, Violation, jsonl};
use serde_json::{Value, json};
use tribunal_checker::history::{Function, OpId, Outcome};
use tribunal_checker::spec::SpecKind;
use tribunal_claims::Claim;

/// Whether an operation has a result without which the engine finds the counterexample consistent.
pub(super) fn is_guilty(violation: &Violation, op: OpId) -> bool {
    let Violation { history, spec, claims, .. } = violation;
    let has_result = match history.function(op) {
        // The locks must be wrong, whatever was read.
        Function::Acquire => {
            let (all, reads) = (
                Vec::from_iter(history.ops()),
                history.ops().filter(|&op| history.function(op) == Function::Read),
            );
            !violation.holds(&history.subset(&all, &Vec::from_iter(reads)))
        }
        Function::Release => *spec != SpecKind::Register,
        Function::Enqueue => *spec == SpecKind::BoundedQueue,
        Function::Generate | Function::Transfer => true,
        _ => history.finds_out(op),
    };

    // A reason holds by itself, and the operations that it names may have further faults.
    let has_reason =
        claims.iter().any(|claim| matches!(claim, Claim::Reason(reason) if reason.operation == op));
    let repairs = violation.counterexample().is_none_or(|part| {
        violation.holds(&history.subset(&part.operations, &[&part.pending[..], &[op]].concat()))
    });
    history.outcome(op) == Outcome::Ok && has_result && (has_reason || repairs)
}

#[test]
fn each_violation_marks_a_guilty_operation() {
    for violation in &*VIOLATIONS {
        let told = &violation.result["explanation"];
        let wrong: Vec<OpId> = serde_json::from_value(told["wrong"].clone()).unwrap_or_default();
        let is_right = matches!(wrong[..], [operation] if violation.claims.contains(&Claim::Misfit { operation }) && is_guilty(violation, operation));
        assert!(
            is_right && told["claims_dropped"].is_null(),
            "{} {told}\n{}",
            violation.model,
            violation.text
        );
    }
}

/// The certified explanation of a history.
fn explained(lines: &[Value], model: &str) -> Value {
    let (result, certify) = checked(&jsonl(lines), model);
    assert_eq!(certify(&result)["verification"], "verified", "{result}");
    result["explanation"].clone()
}

#[track_caller]
fn assert_says(told: &Value, words: &str) {
    assert!(told["text"].as_str().unwrap().contains(words), "{}", told["text"]);
}

/// An operation of a process of its own.
fn op(start: i64, function: &str, value: Value) -> Value {
    let mut line = json!({"process": start, "f": function, "start": start, "end": start + 1});
    line["value"] = value;
    line
}

#[test]
fn the_mark_must_be_that_of_the_claims() {
    let (mut result, certify) = checked("P1: W(x)a W(x)b R(x)a", "fifo");
    result["explanation"]["wrong"] = json!([1]);
    assert_eq!(certify(&result)["verification"], "refuted");
}

#[test]
fn a_lost_append_is_blamed_on_the_list_that_lacks_it() {
    let lines = [
        op(0, "txn", json!([["append", "a", 7], ["r", "b", []]])),
        op(2, "txn", json!([["append", "a", 8], ["append", "b", 9]])),
        op(4, "txn", json!([["r", "a", [8]]])),
    ];
    for model in ["snapshot-isolation", "serializable", "strict-serializable"] {
        let told = explained(&lines, model);
        assert_says(&told, "T1 appended 7 to a and committed, but the append was lost");
        assert_eq!((&told["wrong"], &told["instead"]), (&json!([2]), &json!("a should include 7")));
    }
}

#[test]
fn a_missing_row_is_not_thin_air() {
    let header = json!({"tribunal": 1, "spec": "multi-register", "initial_of": {"a": 1, "b": 2}});
    for read in [json!(["r", "a", null]), json!(["rp", true, {"b": 2}])] {
        let told = explained(&[header.clone(), op(0, "txn", json!([read]))], "read-committed");
        assert_says(&told, "T1 did not find a");
        assert_eq!(told["claims"][0]["name"], "missing row");
    }
}

#[test]
fn a_delete_is_called_a_delete() {
    let header = json!({"tribunal": 1, "spec": "multi-register", "initial_of": {"a": 1, "b": 2}});
    for (read, words) in [
        (json!(["r", "a", 1]), "T2 saw that T1 deleted a, but then read a = 1, which is older"),
        (json!(["r", "b", 2]), "T2 saw that T1 deleted a, but missed that T1 also deleted b"),
    ] {
        let lines = [
            header.clone(),
            op(0, "txn", json!([["d", "a"], ["d", "b"]])),
            op(2, "txn", json!([["r", "a", null], read])),
        ];
        assert_says(&explained(&lines, "monotonic-atomic-view"), words);
    }
}

#[test]
fn the_report_of_a_counter_gives_its_sum() {
    for (increments, error) in [(3, -1), (50, -1), (50, 10_000)] {
        let amounts = (0..increments).map(|at| 3 * at - 2);
        let sum = 100 + amounts.clone().sum::<i64>();

        let mut lines = vec![json!({"tribunal": 1, "spec": "counter", "initial": 100})];
        lines.extend((0..).zip(amounts).map(|(at, amount)| op(at, "inc", json!(amount))));
        lines.push(op(500, "read", json!(sum + error)));
        assert_says(&explained(&lines, "eventual"), &format!("the right sum is {sum}"));

        lines.push(json!({"process": "late", "f": "inc", "value": 4, "start": 400, "outcome": "info"}));
        assert_says(&explained(&lines, "eventual"), &format!("the sum is {sum} without 1 increment"));
    }
}

#[test]
fn a_settle_time_is_suggested_only_if_later_reads_are_right() {
    for (spec, update, stale, right) in [
        ("register", "write", Value::Null, json!(5)),
        ("lww-register", "write", Value::Null, json!(5)),
        ("counter", "inc", json!(0), json!(5)),
        ("set", "add", json!([]), json!([5])),
    ] {
        let check = |last: &Value, start: i64| {
            let lines =
                [op(0, update, json!(5)), op(11, "read", stale.clone()), op(start, "read", last.clone())];
            run(&format!("check --format jsonl -m eventual --spec {spec} -"), jsonl(&lines)).remove(0)
        };

        let converging = check(&right, 100);
        assert!(converging["notes"].to_string().contains("with --settle 20,"), "{converging}");
        assert_eq!(converging["explanation"]["wrong"], json!([1]), "{converging}");
        for other in [check(&stale, 100), check(&right, 12)] {
            assert!(!other["notes"].to_string().contains("converging"), "{other}");
        }
    }
}
