//! A profile for people ends, although a model that nobody requires is hard.

use crate::support::{Ran, folder, objects, run_in};
use serde_json::json;

const OPEN: &str = "open after a short search: k-atomic (the least k is at least ";

/// A stale read after rounds of overlapping writes. Values repeat, so only a search finds the least k.
fn hard_for_k() -> String {
    let mut lines = Vec::new();
    for round in 0..3 {
        for process in 0..7 {
            let start = 100 * round + process;
            let value = 10 * round + process.max(1);
            lines.push(
                json!({"process": process, "f": "write", "value": value, "start": start, "end": start + 50}),
            );
        }
    }
    lines.push(json!({"process": 9, "f": "read", "value": 2, "start": 160, "end": 161}));
    lines.iter().map(|line| format!("{line}\n")).collect()
}

fn profile(options: &[&str]) -> Ran {
    let folder = folder(&[("hard.jsonl", &hard_for_k())]);
    let mut ran = run_in(folder.path(), &[&["profile", "--all", "hard.jsonl"], options].concat());
    if !options.contains(&"jsonl") {
        ran.out = Vec::from_iter(ran.out.split_whitespace()).join(" ");
    }
    ran
}

/// What a report says about the open models.
fn remark(ran: &Ran) -> &str {
    let from = ran.out.find(OPEN).unwrap_or_else(|| panic!("nothing is open: {}", ran.out));
    let length = ran.out[from..].find(" 1m").expect("a way on");
    &ran.out[from..from + length]
}

#[test]
fn an_open_model_shows_its_bound_and_changes_no_exit_code() {
    let alone = profile(&["--threads", "1"]);
    assert_eq!((alone.code, &*alone.err), (0, ""), "{}", alone.out);
    assert!(remark(&alone).contains("--require k-atomic or --timeout"), "{}", alone.out);
    assert_eq!(remark(&profile(&["--threads", "3"])), remark(&alone));

    for format in ["markdown", "html"] {
        let ran = profile(&["--format", format]);
        assert_eq!((ran.code, remark(&ran)), (0, remark(&alone)));
    }

    for (required, code) in [("linearizable", 1), ("sequential", 0)] {
        let ran = profile(&["--require", required, "--allow", "untested"]);
        assert_eq!((ran.code, remark(&ran)), (code, remark(&alone)));
    }
}

#[test]
#[ignore = "slow: searches to the end"]
fn a_requirement_a_timeout_and_a_format_for_programs_lift_the_budget() {
    for options in [["--require", "k-atomic"], ["--timeout", "10m"]] {
        let ran = profile(&options);
        assert!(!ran.out.contains(OPEN) && ran.out.contains("k = 8"), "{options:?}: {}", ran.out);
    }

    let results = objects(&profile(&["--format", "jsonl"]).out);
    assert!(results.iter().all(|result| result["verdict"] != "unknown"), "{results:?}");
}

#[test]
fn a_figure_gets_a_verdict_for_every_core_model() {
    let figure = "A: Acq(K) W(u)1 Acq(M) W(v)2 Rel(K) Rel(M)\nB: Acq(K) R(u)1 R(v)NIL\nC: Acq(M) R(v)2\n";
    let folder = folder(&[("locks.hist", figure)]);
    assert_eq!(run_in(folder.path(), &["check", "-m", "release", "locks.hist"]).code, 1);

    let ran = run_in(folder.path(), &["profile", "locks.hist"]);
    assert!(ran.out.contains("✗ release") && !ran.out.contains("open after"), "{}", ran.out);
}
