//! `--explain` shows why a history passes. The printed text is replayed against the recorded lines, by code that shares nothing with
//! the engine or the verifier.

mod replay;

use crate::schema::valid;
use crate::support::{CONSISTENT, folder, holds, objects, run_in};
use std::path::Path;
use tribunal::{Check, Model};
use tribunal_checker::certificate::Witness;
use tribunal_explain::make::{JUSTIFIED, justify};

#[test]
fn the_figures_of_the_textbook_say_why_they_pass() {
    let textbook = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/litmus/textbook");
    let figures = [
        ("linearizable", "strict-a.hist"),
        ("sequential", "sequential-a.hist"),
        ("causal", "causal-figure.hist"),
        ("fifo", "fifo-figure.hist"),
        ("weak", "weak-a.hist"),
        ("release", "release-figure.hist"),
        ("entry", "entry-figure.hist"),
        ("monotonic-reads", "sequential-a.hist"),
        ("client-centric", "read-your-writes-a.hist"),
    ];

    // Where the line of the verdict breaks depends on the time in it.
    let reason = |(model, file): (&str, &str)| {
        let report = run_in(&textbook, &["check", "--explain", "-m", model, file]).out;
        format!("{file}: {model}\n\n{}", report.split_once("\n\n").expect(&report).1)
    };
    holds("passes.txt", &figures.map(reason).concat());
}

#[test]
fn the_page_and_stored_results_say_it_too() {
    let folder = folder(&[("h.jsonl", &CONSISTENT.replace("\"x\"", "\"<i>\""))]);
    let run = |command: &str| run_in(folder.path(), &Vec::from_iter(command.split(' '))).out;
    let file = |name: &str| std::fs::read_to_string(folder.path().join(name)).unwrap();

    let step = "3. line 3  P1 read 2 from <i>";
    assert!(run("check h.jsonl --explain --report a.html --report a.jsonl").contains(step));
    assert!(run("check h.jsonl --explain --certificates none").contains(step));
    assert!(run("merge --format human a.jsonl").contains(step));

    assert!(file("a.html").contains("P1 read 2 from &lt;i&gt;</li>"));
    valid(&objects(&file("a.jsonl"))[0]);

    for unasked in ["check h.jsonl", "check h.jsonl --format json", "check h.jsonl --explain --no-explain"] {
        assert!(!run(unasked).contains("Why it passes"), "{unasked}");
    }
}

#[test]
fn a_long_history_is_said_to_be_too_long() {
    let report = |operations: usize| {
        let figure = format!("P1: W(x)1{}", " R(x)1".repeat(operations - 1));
        Check::new(Model::Sequential).explain().bytes(figure).to_string()
    };

    assert!(report(JUSTIFIED).contains(&format!("{JUSTIFIED}. line 1")));
    assert!(report(JUSTIFIED + 1).contains("This history is too long"));
    assert!(include_str!("../../docs/reports.md").contains(&format!("at most {JUSTIFIED} operations")));
}

#[test]
fn a_witness_that_is_not_verified_is_not_shown() {
    let report = Check::new(Model::Linearizable).bytes(CONSISTENT);
    let history = report.results().next().unwrap().history().unwrap();

    let why = justify(history, Model::Linearizable, &Witness::View(history.ops().collect()), &|_| false);
    assert!(why.lists.is_empty() && why.text.contains("no witness was verified"), "{why:?}");
}

#[test]
fn the_encoding_of_vector_clocks_does_not_show() {
    let history = r#"{"process":"b","f":"read","key":"x","value":1,"clock":{"a":1,"b":1}}
{"process":"a","f":"write","key":"x","value":1,"clock":{"a":1}}
"#;
    let order = ":\n    1. line 2  a wrote 1 to x\n    2. line 1  b read 1 from x\n\n";

    for (model, title) in [(Model::Sequential, "The order"), (Model::Causal, "The view of b")] {
        let report = Check::new(model).explain().bytes(history).to_string();
        assert!(report.contains("clocks") && report.contains(&format!("{title}{order}")), "{report}");
    }
}
