//! Long runs with one bug, which a count or an easier history refutes. The verifier checks the evidence.

use super::hard::{generated, history, holds};
use serde_json::{Value, json};
use tribunal::Model;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::limits::Procedures;
use tribunal_checker::verdict::Decision;

/// A correct run, with some more operations spread over its second half. Each has a client of its own, and
/// they lie far apart.
fn with_more(options: &str, more: &[Value]) -> Vec<Value> {
    let mut lines = generated(options);
    let last = lines.iter().filter_map(|line| line["end"].as_i64()).max().unwrap();
    let key = lines.last().unwrap().get("key").cloned();

    for (number, line) in (0..).zip(more) {
        let start = last / 2 + last * number / (2 * more.len() as i64);
        let mut line = line.clone();
        line["process"] = (1000 + number).into();
        line["start"] = start.into();
        if line["outcome"] != "info" {
            line["end"] = (start + 1).into();
        }
        if let Some(key) = &key {
            line["key"] = key.clone();
        }
        lines.push(line);
    }
    lines
}

/// Timeouts of a value that nobody else writes, and then reads of it.
pub(super) fn timeouts_and_reads(timeouts: usize, reads: usize) -> Vec<Value> {
    let mut more = vec![json!({ "f": "write", "value": 77, "outcome": "info" }); timeouts];
    more.extend(vec![json!({ "f": "read", "value": 77 }); reads]);
    with_more("-n 3000 -p 12 --values 5 --reads 0.1 --seed 3", &more)
}

fn verdict(history: &History, model: &str, threads: usize) -> Decision {
    let mut options = Options::default();
    options.limits.threads = Some(threads);
    let model = Model::from_name(model).unwrap();

    // It finds only orders, and takes most of the time.
    let procedures = Procedures::without(vec!["local-search".into()]);
    procedures.during(|| check(history, model, &options)).unwrap().verdict
}

#[test]
#[ignore = "slow: checks hard histories"]
fn a_timeout_takes_effect_once() {
    for timeouts in [1, 4, 20] {
        assert!(holds("enough", &history(&timeouts_and_reads(timeouts, timeouts)), "linearizable", "sweep"));

        let short = history(&timeouts_and_reads(timeouts, timeouts + 1));
        assert!(!holds("too few", &short, "linearizable", "used-up"));
        assert_eq!(verdict(&short, "linearizable", 1), verdict(&short, "linearizable", 3));
    }
}

#[test]
#[ignore = "slow: checks hard histories"]
fn the_report_counts_the_changes_and_the_writes() {
    let lines: String = timeouts_and_reads(7, 8).iter().map(|line| format!("{line}\n")).collect();
    let mut report = Vec::new();
    let input = std::io::Cursor::new(lines);
    let code = tribunal_cli::run(["tribunal", "check", "-"], input, &mut report, &mut Vec::new());

    let report = Vec::from_iter(std::str::from_utf8(&report).unwrap().split_whitespace()).join(" ");
    assert_eq!(code, 1, "{report}");
    for words in
        ["P1014 read 77", "8 changes to 77 need a write each", "only 7 writes", "7 writes without an answer"]
    {
        assert!(report.contains(words), "{words}: {report}");
    }
}

#[test]
#[ignore = "slow: checks hard histories"]
fn refused_calls_and_repeated_values_hide_no_violation() {
    let cases = [
        ("-n 900 -p 60 --cas 0.5 --mismatches --info 0.2 --seed 2", "linearizable", "direct-register"),
        ("-n 900 -p 60 --cas 0.5 --mismatches --info 0.2 --seed 3", "linearizable", "direct-register"),
        ("-n 2000 -p 10 --values 600 -m sequential --seed 3", "sequential", "easier-history"),
    ];
    for (options, model, procedure) in cases {
        let recorded = history(&generated(&format!("{options} --violation stale-read")));
        assert!(!holds(options, &recorded, model, procedure));
        assert_eq!(verdict(&recorded, model, 1), verdict(&recorded, model, 3), "{options}");
    }
}

/// Only the solver decides these models with a cas, and the history is too long for it.
#[test]
#[ignore = "slow: checks hard histories"]
fn hard_keys_hide_no_violation_of_another() {
    let mut lines = generated("-n 40000 -p 5 -k 200 --values 5 --cas 0.3 --untimed");
    for (process, f, value) in
        [(0, "write", 1), (0, "write", 1), (0, "write", 2), (1, "read", 2), (1, "read", 1)]
    {
        lines.push(json!({ "process": process, "f": f, "key": 1000, "value": value }));
    }

    let recorded = history(&lines);
    for model in ["causal", "fifo"] {
        assert!(!holds("one key", &recorded, model, "easier-history"));
        assert_eq!(verdict(&recorded, model, 1), verdict(&recorded, model, 3), "{model}");
    }
}

/// Other procedures turn the count into evidence of their own.
#[test]
#[ignore = "slow: checks hard histories"]
fn the_count_of_a_window_or_of_transactions_is_not_refuted() {
    let lines = timeouts_and_reads(2, 3);
    let as_transaction = |line: &Value| {
        let mut line = line.clone();
        let step = json!([[if line["f"] == "read" { "r" } else { "w" }, "x", line["value"]]]);
        line["f"] = "txn".into();
        line["value"] = step;
        line
    };
    let transactions =
        Vec::from_iter(lines.iter().filter(|line| line.get("f").is_some()).map(as_transaction));

    for (lines, without) in [(&lines, vec!["sweep".into()]), (&transactions, Vec::new())] {
        let recorded = history(lines);
        let model = Model::Linearizable;
        let judgement =
            Procedures::without(without).during(|| check(&recorded, model, &Options::default())).unwrap();
        let Decision::Violated(refutation) = judgement.verdict else { panic!("{:?}", judgement.verdict) };

        let certificate = Certificate::Refutation(refutation);
        let verified = verify(&recorded, model, judgement.spec, &certificate, &VerifyOptions::default());
        assert!(matches!(verified, Ok(Verification::Verified | Verification::Unverified(_))), "{verified:?}");
    }
}
