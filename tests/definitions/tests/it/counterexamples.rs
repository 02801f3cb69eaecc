//! The operations that a report shows violate the definition by themselves, and `shrink` and the certificate have the same ones.

use crate::doors::run;
use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, Replicas, critical_sections};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_tiers::cases;

const ONE_ORDER: &[&str] = &["linearizable", "sequential"];
const WITHOUT_LOCKS: &[&str] = &["linearizable", "sequential", "causal", "fifo", "client-centric"];

/// The definitions take too long for more operations.
const ENUMERATED: usize = 8;

/// A register on three replicas, each read of which asks one. A write reaches each at most `lag` after its response.
fn store(random: &mut Random, length: i64, lag: i64, values: i64) -> Vec<Value> {
    let (mut free, mut lines) = ([0; 4], Vec::new());
    let mut writes: Vec<(i64, [i64; 3])> = Vec::new();

    for number in 0..length {
        let process = (0..free.len()).min_by_key(|&process| free[process]).unwrap();
        let (start, is_write) = (free[process] + 1 + random.below(4), number == 0 || random.chance(35));
        let duration = 1 + random.below(if is_write { 60 } else { 8 });
        free[process] = start + duration;

        let (function, value) = if is_write {
            writes.push((1 + number % values, [(); 3].map(|()| start + random.below(duration + lag))));
            ("write", writes.last())
        } else {
            let replica = random.one(&[0, 1, 2]);
            ("read", writes.iter().rfind(|write| write.1[replica] <= start))
        };
        let value = value.map(|write| write.0);
        lines.push(json!({"process": process, "f": function, "key": "x", "value": value, "start": start, "end": free[process]}));
    }
    lines
}

/// The operations of a register as transactions. Some writes first read the value of the write before them.
fn transactions(random: &mut Random, mut lines: Vec<Value>) -> Vec<Value> {
    let mut last = Value::Null;
    for line in &mut lines {
        let (key, value) = (line.as_object_mut().unwrap().remove("key"), line["value"].take());
        line["value"] = if line["f"] == "read" {
            json!([["r", key, value]])
        } else {
            let old = std::mem::replace(&mut last, value.clone());
            random.one(&[json!([["w", key, value]]), json!([["r", key, old], ["w", key, value]])])
        };
        line["f"] = json!("txn");
    }
    lines
}

fn text(spec: &str, lines: &[Value]) -> String {
    [&json!({"tribunal": 1, "spec": spec})].into_iter().chain(lines).map(|line| format!("{line}\n")).collect()
}

/// The JSON that a command prints about a history.
pub(crate) fn objects(command: &str, text: &str) -> Vec<Value> {
    let command = format!("{command} --threads 1 --format jsonl -");
    let (_, printed) = run(&Vec::from_iter(command.split(' ')), text);
    printed.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

/// All numbers in a value.
fn ids(value: &Value) -> BTreeSet<usize> {
    value.to_string().split(|letter: char| !letter.is_ascii_digit()).flat_map(str::parse).collect()
}

/// What is wrong with the evidence of a violation.
pub(crate) fn faults(text: &str, model: &str, result: &Value) -> Vec<&'static str> {
    let shown = ids(&result["explanation"]["operations"]);
    let mut operations = 0..;
    let is_kept =
        |line: &&str| !line.contains("\"f\"") || operations.next().is_some_and(|op| shown.contains(&op));
    let alone = Vec::from_iter(text.lines().filter(is_kept)).join("\n");
    let defined = (shown.len() <= ENUMERATED).then(|| satisfies(&History::read(&alone), model)).flatten();
    let is_consistent = defined.unwrap_or_else(|| run(&["check", "-q", "-m", model, "-"], &alone).0 != 1);

    let written = objects(&format!("shrink -m {model}"), text);
    let written: BTreeSet<usize> = written.iter().flat_map(|line| ids(&line["id"])).collect();

    let certificate = &result["certificate"];
    let is_shared = match certificate["kind"].as_str() {
        Some("core") => ids(&certificate["operations"]) == shown,
        _ => ids(certificate).is_subset(&shown),
    };

    // Without an explanation, the certificate is the engine's own.
    let unexplained =
        objects(&format!("check --no-explain --certificates inline -m {model}"), text).remove(0);
    let is_refuted = |result: &Value| {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, result.to_string()).unwrap();
        ![0, 3].contains(&run(&["certify", "-", file.path().to_str().unwrap()], text).0)
    };

    let faults = [
        (is_consistent, "the shown operations are consistent"),
        (written != shown, "shrink writes other operations"),
        (!is_shared, "the certificate has other operations"),
        (is_refuted(result) || is_refuted(&unexplained), "the evidence is refuted"),
    ];
    faults.into_iter().filter(|fault| fault.0).map(|fault| fault.1).collect()
}

/// Checks the evidence of generated histories, and that no summary has one of the `vague` phrases.
fn compare(models: &[&str], vague: &[&str], make: &(dyn Fn(&mut Random) -> String + Sync)) {
    let differences = Differences::default();
    for model in models {
        let is_violated = |&seed: &u64| {
            let text = make(&mut Random(seed));
            let result = objects(&format!("check --certificates inline -m {model}"), &text).remove(0);
            assert_ne!(result["verdict"], "error", "{result}\n{text}");
            if result["verdict"] != "violated" {
                return false;
            }

            let phrases =
                vague.iter().copied().filter(|phrase| result["summary"].to_string().contains(phrase));
            for fault in phrases.chain(faults(&text, model, &result)) {
                differences.add(format!("{model}: {fault}"), &text);
            }
            true
        };
        assert!((0..cases(6, 30)).into_par_iter().filter(is_violated).count() > 0, "{model}");
    }
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn of_a_quorum_store_with_a_plain_sentence() {
    compare(&["linearizable"], &["comes closest", "no order"], &|random| {
        text("register", &store(random, 80, 0, 80))
    });
}

#[test]
fn of_a_missed_own_write_with_a_plain_sentence() {
    compare(&["read-your-writes"], &["contradict"], &|random| text("register", &store(random, 30, 90, 30)));
}

#[test]
fn of_replicas_that_lag() {
    compare(WITHOUT_LOCKS, &[], &|random| {
        let values = random.one(&[3, 16]);
        text("register", &store(random, 16, 60, values))
    });
}

#[test]
fn of_transactions_on_one_key() {
    compare(ONE_ORDER, &[], &|random| {
        let values = random.one(&[3, 16, 16]);
        let lines = store(random, 16, 40, values);
        text("multi-register", &transactions(random, lines))
    });
}

#[test]
fn of_critical_sections() {
    compare(&["release", "entry"], &[], &critical_sections);
}

#[test]
fn of_sets_lists_and_counters() {
    compare(&WITHOUT_LOCKS[1..], &[], &|random| Replicas::any(random, 8).history(random));
}
