//! `certify` accepts the claims about revisions, offsets, tails, versions, timestamps and protocols, and none with another value.

use super::fields::{Field, fields};
use super::run;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal_checker::protocols::Promise;
use tribunal_claims::Claim;

/// No history here has an operation, an event, a time or a value with this number.
const FOREIGN: i64 = 1_000_000;

/// A false value for a number, a flag or a string.
fn falsified(value: &Value) -> Option<Value> {
    match value {
        Value::Number(_) => Some(json!(FOREIGN)),
        Value::Bool(flag) => Some(json!(!flag)),
        Value::String(text) => Some(json!(format!("{text}{FOREIGN}"))),
        _ => None,
    }
}

/// Checks a violated history, and forges each field of its reported claims. Returns what they are claims `of`.
pub(super) fn forge(options: &str, history: &str) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("history");
    std::fs::write(&file, history).unwrap();

    let result = run(&format!("check --format jsonl {options} {}", file.display()), String::new()).remove(0);
    let certify = |result: &Value| {
        run(&format!("certify --format jsonl {options} {} -", file.display()), result.to_string()).remove(0)
    };
    assert_eq!(certify(&result)["verification"], "verified", "{result}");
    assert!(result["explanation"]["claims_dropped"].is_null(), "{result}");

    let claims = result["explanation"]["claims"].as_array().unwrap_or_else(|| panic!("{result}"));
    let reported = claims.iter().enumerate().filter(|claim| claim.1["claim"] == "reported");
    for (at, claim) in reported.clone() {
        // These sentences name no place.
        let is_silent = ["tail", "inside", "real-time", "fence"].iter().any(|fault| claim["fault"] == *fault);
        for Field { pointer: place, value, .. } in fields(claim) {
            // These only choose which records a timeline writes out.
            if claim["of"] == "timeline" && place.starts_with("/values") {
                continue;
            }
            let Some(value) = falsified(value).filter(|_| !is_silent || place != "/place") else { continue };
            let mut forged = result.clone();
            *forged["explanation"]["claims"][at].pointer_mut(&place).unwrap() = value;
            if serde_json::from_value::<Claim>(forged["explanation"]["claims"][at].clone()).is_err() {
                continue;
            }

            let found = certify(&forged);
            let is_refused = found["verification"] == "refuted" || found["verification"] == "unverified";
            assert!(is_refused, "{place} of {claim}: {found}\n{history}");
        }
    }
    reported.map(|claim| claim.1["of"].as_str().unwrap().to_owned()).collect()
}

#[test]
#[ignore = "slow: explains many violations"]
fn the_claims_of_each_invariant_are_certified() {
    let mut kinds = BTreeSet::new();
    for promise in Promise::ALL {
        let about = promise.about();
        let found = forge(
            &format!("-m {}", promise.name()),
            &about.example.replacen(about.change.0, about.change.1, 1),
        );
        assert_eq!(found.len(), 1, "{promise:?}");
        kinds.extend(found);
    }
    assert_eq!(Vec::from_iter(kinds), ["protocol", "timestamps"]);
}

#[test]
fn the_claims_about_versions_are_certified() {
    let write = |at: u8, version: u8| json!({"process": at, "f": "write", "key": "x", "value": at, "version": version, "start": 2 * at, "end": 2 * at + 1});
    for [first, second] in [[1, 1], [2, 1], [1, 3]] {
        assert_eq!(
            forge(
                "",
                &format!("{{\"tribunal\":1,\"versions\":true}}\n{}\n{}\n", write(0, first), write(1, second))
            ),
            ["versions", "timeline"]
        );
    }
}

#[test]
fn the_claim_about_an_impossible_response_is_certified() {
    let read = json!({"process": 0, "f": "read", "key": "x", "start": 1, "end": 2, "outcome": "impossible", "reason": "a bad checksum"});
    assert_eq!(forge("", &read.to_string()), ["impossible"]);
}
