//! What users of replicated stores are told, and what becomes of their stored passes.

use crate::schema::valid;
use crate::support::{folder, objects, run_in};
use serde_json::{Value, json};

/// Operations one after the other, each as its process, function, key and value.
fn history(steps: &str) -> String {
    let line = |(at, step): (usize, &str)| {
        let [process, f, key, value] = step.split(' ').collect::<Vec<_>>()[..] else { panic!("{step}") };
        let value: Value = value.parse().unwrap();
        json!({ "process": process, "f": f, "key": key, "value": value, "start": 2 * at, "end": 2 * at + 1 })
            .to_string()
            + "\n"
    };
    steps.split("; ").enumerate().map(line).collect()
}

#[track_caller]
fn expect(steps: &str, command: &str, code: i32, words: &str) {
    let folder = folder(&[("h.jsonl", &history(steps))]);
    let ran = run_in(folder.path(), &Vec::from_iter(command.split(' ').chain(["h.jsonl"])));
    let said = Vec::from_iter((ran.out + &ran.err).split_whitespace()).join(" ");
    assert!(ran.code == code && said.contains(words), "{}: {said}", ran.code);
}

const REPLY_FIRST: &str = "a write post 1; b read post 1; b write reply 2; c read reply 2; c read post null";

#[test]
fn a_guarantee_about_writes_names_its_pair() {
    for command in ["check -m wfr", "check -m mr,wfr", "profile --require wfr"] {
        expect(REPLY_FIRST, command, 4, "violates monotonic-reads+writes-follow-reads");
        expect(REPLY_FIRST, command, 4, "line 5: ");
    }
    expect(
        "a add s 1; a add t 2; b read t [2]; b read s []",
        "check -m mw",
        4,
        "violates monotonic-reads+monotonic-writes",
    );
    expect("a write x 1; b read x 1", "check -m mw", 4, "ask for monotonic-reads+monotonic-writes");

    // This reader has not stayed on one replica.
    expect(
        &format!("{REPLY_FIRST}; c read reply null"),
        "check -m wfr --allow untested",
        0,
        "ask for monotonic-reads+writes-follow-reads",
    );
}

#[test]
fn the_pair_is_checked_in_a_long_history_and_its_problem_is_stored() {
    let filler =
        Vec::from_iter((0..5_000).map(|value| format!("a write x {value}; b read x {value}"))).join("; ");
    let folder = folder(&[("h.jsonl", &history(&format!("{filler}; {REPLY_FIRST}")))]);

    assert_eq!(run_in(folder.path(), &["check", "-m", "wfr", "h.jsonl", "--report", "r.jsonl"]).code, 4);
    assert_eq!(run_in(folder.path(), &["merge", "r.jsonl"]).code, 4);
    valid(&objects(&std::fs::read_to_string(folder.path().join("r.jsonl")).unwrap())[0]);
}

#[test]
fn a_witness_that_swaps_a_clients_writes_is_verified_if_its_pass_is_true() {
    let of_set = |read: u32, seen: Value| {
        let order = json!({ "reads": [read], "before": [[1, 0]], "seen": [] });
        json!({ "visibility": "read-your-writes", "seen": seen, "update_orders": [order] })
    };
    for (steps, witness, code) in [
        ("a write x 1; a write x 2; b read x 1", json!({ "reads_from": [[2, 0]], "arbitration": [1, 0] }), 0),
        ("a write x 1; a write x 2; a read x 1", json!({ "reads_from": [[2, 0]], "arbitration": [1, 0] }), 1),
        (
            "a write x 1; a write x 2; b write x 1; a read x 1",
            json!({ "reads_from": [[3, 0]], "arbitration": [2, 1, 0] }),
            0,
        ),
        // No release has accepted this one.
        ("a write x 1; a write x 2; a read x 2", json!({ "reads_from": [[2, 1]], "arbitration": [1, 0] }), 1),
        ("a add s 1; a remove s 1; b read s [1]", of_set(2, json!([[0, 2], [1, 2]])), 0),
        ("a add s 1; a remove s 1; a read s [1]", of_set(2, json!([])), 1),
    ] {
        let folder = folder(&[("h.jsonl", &history(steps)), ("c.json", &witness.to_string())]);
        let ran = run_in(folder.path(), &["certify", "-m", "ryw", "h.jsonl", "c.json"]);
        assert_eq!(ran.code, code, "{steps}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn a_stored_counterexample_that_is_no_longer_minimal_is_verified() {
    let folder = folder(&[("h.jsonl", &history("a write x 1; a write x 2; a read x 1; a read x 2"))]);
    let checked = run_in(folder.path(), &["check", "-m", "ryw", "--format", "jsonl", "h.jsonl"]);
    let mut result = objects(&checked.out).remove(0);
    result["explanation"]["claims"] = json!([{ "claim": "counterexample", "operations": [0, 1, 2, 3], "pending": [], "needed": [0, 1, 2, 3], "is_closed": true }]);

    std::fs::write(folder.path().join("r.json"), result.to_string()).unwrap();
    let ran = run_in(folder.path(), &["certify", "h.jsonl", "r.json"]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
}

#[test]
fn a_refusal_or_a_doubtful_violation_leads_to_the_right_model() {
    let siblings = "a write x 1; b write x 2; c read x [1,2]";
    expect(siblings, "check -m causal --spec mv-register", 2, "ask for eventual");
    expect(siblings, "check -m causal --spec register", 1, "siblings");
    expect(siblings, "check -m causal", 2, "siblings");
    expect("a enqueue q 1; b dequeue q 1", "check -m eventual", 2, "sets, lists, counters and registers");

    // Each removal is concurrent with the other client's addition, which wins.
    let add_wins = "a add s 1; a add s 2; b read s [1,2]; a add s 1; a remove s 2; a add s 3; \
                    b add s 2; b remove s 1; b add s 4; c read s [1,2,3,4]";
    expect(add_wins, "check -m causal-convergent", 1, "add-wins");

    expect(siblings, "check -m Session", 2, "client-centric");
    expect(siblings, "check -m ConsistentPrefix", 2, "prefix-consistency");
    expect(siblings, "check -m bounded-staleness=5s", 2, "delta-atomic");
}
