//! `certify` accepts the claims that `check` wrote, and refuses a forgery of each kind.

use super::fields::fields;
use super::run;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal_tiers::by_tier;

const STALE: &str = "P1: W(x)1@[0,1] W(x)2@[2,3]\nP2: R(x)1@[4,5]\n";
const BACKWARDS: &str = "P1: W(x)a W(x)b\nP2: R(x)b R(x)a\n";

const TWO_CASES: &str = r#"{"process":0,"f":"write","value":6,"start":0,"end":1}
{"process":1,"f":"cas","value":[6,8],"start":2,"end":6}
{"process":2,"f":"write","value":5,"start":3,"end":7}
{"process":0,"f":"read","value":8,"start":8,"end":9}
"#;

const TEXT_FOR_NUMBER: &str = r#"{"process":0,"f":"write","value":"1","start":0,"end":1}
{"process":0,"f":"read","value":1,"start":2,"end":3}
"#;

const BANK: &str = r#"{"tribunal":1,"spec":"bank","initial":{"a":10,"b":10}}
{"process":0,"f":"transfer","value":{"from":"a","to":"b","amount":3},"start":0,"end":1}
{"process":1,"f":"read","value":{"a":10,"b":13},"start":2,"end":3}
"#;

/// Two write skews, on `a` and `b` and on `c` and `d`.
const SKEWS: &str = r#"{"process":0,"f":"txn","value":[["r","a",[]],["append","b",1]],"start":0,"end":5}
{"process":1,"f":"txn","value":[["r","b",[]],["append","a",2]],"start":1,"end":6}
{"process":2,"f":"txn","value":[["r","c",[]],["append","d",3]],"start":2,"end":7}
{"process":3,"f":"txn","value":[["r","d",[]],["append","c",4]],"start":3,"end":8}
"#;

/// Each of two writers of `x` missed the other's write of another key.
const CONFLICT: &str = r#"{"process":0,"f":"txn","value":[["r","a",null],["w","b",1],["w","x",1]],"start":0,"end":5}
{"process":1,"f":"txn","value":[["r","b",null],["w","a",2],["w","x",2]],"start":1,"end":6}
"#;

const ABORTED: &str = r#"{"process":0,"f":"txn","value":[["append","x",1]],"start":0,"end":5,"outcome":"fail"}
{"process":1,"f":"txn","value":[["r","x",[]],["r","x",[1]]],"start":1,"end":6}
"#;

/// A history, its model, a kind of claim, a place in the first such claim, and a false value for it.
pub(super) fn forgeries() -> Vec<(&'static str, &'static str, &'static str, &'static str, Value)> {
    let linearizable = |history, kind, place, value| (history, "linearizable", kind, place, value);
    let serializable = |kind, place, value| (SKEWS, "serializable", kind, place, value);

    vec![
        linearizable(STALE, "step", "/value", json!("7")),
        linearizable(STALE, "step", "/outcome", json!("info")),
        linearizable(STALE, "reason", "/write", json!(0)),
        linearizable(STALE, "reason", "/operation", json!(99)),
        linearizable(STALE, "counterexample", "/pending", json!([1])),
        linearizable(STALE, "misfit", "/operation", json!(3)),
        linearizable(STALE, "legal", "/instead/finds/value", json!(3)),
        linearizable(STALE, "order", "/changes/1/left/value", json!(1)),
        linearizable(STALE, "order", "/steps", json!([1, 0])),
        linearizable(STALE, "row", "/changes", json!([{"operation": 0, "step": 0}])),
        linearizable(TWO_CASES, "order", "/is_only", json!(true)),
        linearizable(TWO_CASES, "split", "/cases/0/2", json!(6)),
        linearizable(TEXT_FOR_NUMBER, "hint", "/likeness", json!("other-key")),
        linearizable(BANK, "reason", "/total", json!(21)),
        linearizable(BANK, "transfers", "/halves/0/1", json!("b")),
        (STALE, "regular", "rule", "/with", json!([0])),
        (STALE, "regular", "precedes", "/to", json!(0)),
        (BACKWARDS, "causal", "forced", "/edges/1/why", json!("reads-from")),
        (BACKWARDS, "causal", "legal", "/instead/finds/value", json!(null)),
        serializable("anomaly", "/name", json!("G0 (dirty write)")),
        serializable("anomaly", "/level", json!("snapshot-isolation")),
        serializable("anomaly", "/evidence/cycle/0/kind", json!("wr")),
        serializable("anomaly", "/evidence/cycle/0/kind", json!("real-time")),
        serializable("anomaly", "/evidence/cycle/0/read/step", json!(1)),
        serializable("anomaly", "/evidence", json!({"search": [0, 2]})),
        serializable("count", "/others/0/evidence/cycle/1/to", json!(99)),
        (CONFLICT, "snapshot-isolation", "anomaly", "/evidence/cases/writes/0/step", json!(1)),
        (CONFLICT, "snapshot-isolation", "anomaly", "/level", json!("snapshot-isolation")),
        (ABORTED, "read-committed", "anomaly", "/evidence/read/read/step", json!(0)),
    ]
}

/// The result of a check, and a function that certifies a result of that history.
pub(super) fn checked(history: &str, model: &str) -> (Value, impl Fn(&Value) -> Value + use<>) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join(if history.starts_with('{') { "a.jsonl" } else { "a.hist" });
    std::fs::write(&file, history).unwrap();

    let result = run(&format!("check --format jsonl -m {model} {}", file.display()), String::new()).remove(0);
    let certify = move |result: &Value| {
        let file = folder.path().join(file.file_name().unwrap());
        run(&format!("certify --format jsonl {} -", file.display()), result.to_string()).remove(0)
    };
    (result, certify)
}

fn claims(result: &mut Value) -> &mut Vec<Value> {
    result["explanation"]["claims"].as_array_mut().unwrap()
}

#[test]
fn a_forgery_of_each_kind_of_claim_is_refuted() {
    let (mut seen, mut forged) = (BTreeSet::new(), BTreeSet::new());

    for (history, model, kind, place, value) in forgeries() {
        let (mut result, certify) = checked(history, model);
        assert_eq!(certify(&result)["verification"], "verified", "{result}");
        seen.extend(claims(&mut result).iter().map(|claim| claim["claim"].as_str().unwrap().to_owned()));

        let claim = claims(&mut result).iter_mut().find(|claim| claim["claim"] == kind).unwrap();
        let right = std::mem::replace(
            claim.pointer_mut(place).unwrap_or_else(|| panic!("{kind} has no {place}")),
            value.clone(),
        );
        assert_ne!(right, value);

        let found = certify(&result);
        assert_eq!(found["verification"], "refuted", "{kind} {place} {value}: {found}");
        assert!(found["reason"].as_str().unwrap().contains("of the explanation is false"), "{found}");
        forged.insert(kind.to_owned());
    }
    assert_eq!(seen, forged);
    assert_eq!(forged.len(), 15);
}

#[test]
fn an_anomaly_counts_once() {
    let (mut result, certify) = checked(SKEWS, "serializable");
    let first = claims(&mut result).iter().find(|claim| claim["claim"] == "anomaly").unwrap().clone();
    let count = claims(&mut result).iter_mut().find(|claim| claim["claim"] == "count").unwrap();

    count["others"].as_array_mut().unwrap().push(first);
    assert!(certify(&result)["reason"].as_str().unwrap().ends_with("two anomalies rest on the same read"));
}

#[test]
fn a_write_write_conflict_is_called_that_and_shown_in_its_cases() {
    let (result, _) = checked(CONFLICT, "snapshot-isolation");
    assert_eq!(
        result["summary"],
        "T1 and T2 both wrote x and committed, but neither saw the other: a write-write conflict"
    );

    let picture = result["explanation"]["picture"].as_str().unwrap();
    assert!(
        picture.contains("If T1 wrote x before T2:") && picture.contains("If T2 wrote x before T1:"),
        "{picture}"
    );
}

#[test]
fn unrelated_transactions_do_not_hide_the_evidence() {
    // The engine's cycle names only the last two of these.
    let mut transactions = vec![
        (json!([["r", "x", null], ["w", "x", 1]]), 0),
        (json!([["r", "x", 1], ["w", "x", 2]]), 10),
        (json!([["w", "x", 3]]), 10),
        (json!([["r", "x", 2], ["w", "x", 4]]), 20),
    ];
    transactions.extend((0..40).map(|at| (json!([["w", "y", at]]), 30 + 10 * at)));

    let line = |(process, (steps, start)): (usize, &(Value, i32))| {
        json!({"process": process, "f": "txn", "value": steps, "start": start, "end": start + 5}).to_string()
    };
    let lines: Vec<String> = transactions.iter().enumerate().map(line).collect();
    let (result, certify) = checked(&lines.join("\n"), "strict-serializable");

    assert_eq!(result["explanation"]["operations"], json!([0, 1, 2, 3]), "{result}");
    assert!(result["explanation"]["claims_dropped"].is_null(), "{result}");
    assert_eq!(certify(&result)["verification"], "verified");
}

/// Each place of each claim gets values of the wrong size. The verifier may accept some, but must not crash.
#[test]
fn no_number_in_a_claim_crashes_the_verifier() {
    let histories: BTreeSet<_> = forgeries().into_iter().map(|forgery| (forgery.0, forgery.1)).collect();
    for (history, model) in histories {
        let (result, certify) = checked(history, model);
        let mut places = Vec::new();
        for (at, claim) in result["explanation"]["claims"].as_array().unwrap().iter().enumerate() {
            let numbers = fields(claim).into_iter().filter(|field| field.value.is_number());
            places.extend(numbers.map(|field| format!("/explanation/claims/{at}{}", field.pointer)));
        }

        for (place, number) in
            places.iter().flat_map(|place| [4, u32::MAX].map(|number| (place, number))).step_by(by_tier(9, 1))
        {
            let mut forged = result.clone();
            *forged.pointer_mut(place).unwrap() = json!(number);
            let found = certify(&forged);
            assert!(!found.to_string().contains("a fault in tribunal"), "{model} {place} {number}: {found}");
        }
    }
}

#[test]
fn a_profile_says_which_model_its_claims_are_about() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("a.hist");
    std::fs::write(&file, BACKWARDS).unwrap();

    let results = run(&format!("profile --format jsonl {}", file.display()), String::new());
    assert!(results.iter().any(|result| result["explanation"]["claims_about"]["model"].is_string()));

    let lines: String = results.iter().map(|result| format!("{result}\n")).collect();
    let found = run(&format!("certify --format jsonl {} -", file.display()), lines);
    assert!(
        !found.is_empty()
            && found.iter().all(|one| one["verification"] != "refuted" && one["verification"] != "error"),
        "{found:?}"
    );
}
