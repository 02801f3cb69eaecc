//! The rows of `tribunal maelstrom test`: the 300 requests of a default test, without the pauses between them, on one node.

use super::Flaw::{AnswersFromOldState, AppliesTwice, DropsEffect, NeverAnswers};
use super::{Row, assert_table};
use crate::support::{Lab, ROOT, program};
use std::process::Command;

const REQUESTS: &[(&str, &str, &str)] = &[
    ("echo", "echo", "r"),
    ("unique-ids", "generate", "er"),
    ("broadcast", "topology", ""),
    ("broadcast", "broadcast", "e"),
    ("broadcast", "read", "r"),
    ("g-set", "add", "e"),
    ("g-set", "read", "r"),
    ("g-counter", "add", "e"),
    ("g-counter", "read", "r"),
    ("pn-counter", "add", "e"),
    ("pn-counter", "read", "r"),
    ("lin-kv", "read", "r"),
    ("lin-kv", "write", "e"),
    ("lin-kv", "cas", "cer"),
    ("kafka", "send", "er"),
    ("kafka", "poll", "cr"),
    ("kafka", "commit_offsets", "e"),
    ("kafka", "list_committed_offsets", "r"),
    ("txn-rw-register", "txn", "er"),
    ("txn-list-append", "txn", "er"),
];

const HARMLESS: &[Row] = &[
    ("unique-ids", "generate", AppliesTwice),
    ("broadcast", "broadcast", AppliesTwice),
    ("g-set", "add", AppliesTwice),
    ("lin-kv", "cas", AppliesTwice),
    // As in Maelstrom, committed offsets are no part of the model.
    ("kafka", "commit_offsets", DropsEffect),
    ("kafka", "commit_offsets", AppliesTwice),
    ("kafka", "list_committed_offsets", AnswersFromOldState),
];

fn is_caught((workload, request, flaw): Row, seed: usize) -> bool {
    // At the default rate no two requests overlap. But one client alone would wait for each timeout.
    let pace = match (flaw, request) {
        (NeverAnswers, "topology") => "--start-timeout 10",
        (NeverAnswers, _) => "--concurrency 50 --op-timeout 0.3",
        _ => "--op-timeout 60",
    };
    let recovery = if workload == "kafka" { 0.5 } else { 0.01 };
    let options = format!(
        "maelstrom test -w {workload} --node-count 1 --rate 5000 --seed {seed} --recovery-time {recovery} --start-timeout 60 {pace}"
    );

    let lab = Lab::new();
    let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
    command.current_dir(lab.path()).env("TRIBUNAL_TEST_OPERATIONS", "300").args(options.split(' '));
    command.args([
        "--bin",
        &format!("{ROOT}/tests/run/broken/node.py"),
        workload,
        request,
        &format!("{flaw:?}"),
    ]);

    let ran = lab.ran(&command.output().unwrap());
    assert!(ran.code <= 1 || request == "topology", "{workload} {request} {flaw:?}: {}", ran.text);
    ran.code != 0 && (flaw != NeverAnswers || ran.text.contains(&format!("`{request}`")))
}

#[test]
#[ignore = "needs python3"]
fn each_broken_node_is_caught() {
    program("python3");
    assert_table(REQUESTS, HARMLESS, is_caught);
}
