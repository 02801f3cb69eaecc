//! Clocks of milliseconds: most operations begin at the instant at which their client's last one ended.

// The benchmarks have such histories, too.
#[path = "../../../benches/histories/coarse.rs"]
mod made;

use crate::support::{folder, run_in};
use made::coarse;
use tribunal_tiers::by_tier;

/// A search would not get through any of these but the shortest.
#[test]
#[ignore = "slow: checks every data type"]
fn every_data_type_is_decided_with_evidence() {
    for kind in [
        "register",
        "counter",
        "append-list",
        "set",
        "queue",
        "stack",
        "priority-queue",
        "mutex",
        "semaphore",
        "bag",
        "ids",
    ] {
        for lost in ["0", "0.02"] {
            let folder = folder(&[]);
            let keys = if kind == "register" { "10" } else { "1" };
            let made = run_in(
                folder.path(),
                &[
                    "generate",
                    "--spec",
                    kind,
                    "-n",
                    by_tier("100", "1000"),
                    "-p",
                    "10",
                    "-k",
                    keys,
                    "--info",
                    lost,
                ],
            );
            std::fs::write(folder.path().join("coarse.jsonl"), coarse(&made.out)).expect("a file");
            let ran = run_in(folder.path(), &["check", "--format", "json", "-o", "result", "coarse.jsonl"]);
            assert_eq!(ran.code, 0, "{kind}, {lost} lost: {}", ran.err);
            let ran = run_in(folder.path(), &["certify", "coarse.jsonl", "result"]);
            assert_eq!(ran.out, "coarse.jsonl: linearizable: consistent: verified\n", "{kind}, {lost} lost");
        }
    }
}

/// Each of two clients wrote, and then read what the other one wrote.
#[test]
fn program_order_counts_where_the_clock_says_nothing() {
    let line = |process, f, value, start, end| {
        format!("{{\"process\":{process},\"f\":\"{f}\",\"value\":{value},\"start\":{start},\"end\":{end}}}\n")
    };
    let crossed = [line(0, "write", 1, 1, 2), line(1, "write", 2, 1, 2), line(0, "read", 2, 2, 3)].concat();
    let both = crossed.clone() + &line(1, "read", 1, 2, 3);
    let folder = folder(&[("one.jsonl", &crossed), ("both.jsonl", &both)]);
    assert_eq!(run_in(folder.path(), &["check", "one.jsonl"]).code, 0);
    assert_eq!(run_in(folder.path(), &["check", "both.jsonl"]).code, 1);
}
