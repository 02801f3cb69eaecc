//! `--spec my-type.rhai`: data types that the user defines, in every command that reads histories.

mod declared;
mod named;

use crate::support::{folder, run_in};

/// Twice the same ticket.
const TICKETS: &str = r#"{"process":0,"f":"draw","result":1,"start":0,"end":9}
{"process":1,"f":"draw","result":2,"start":10,"end":19}
{"process":2,"f":"look","value":5,"start":10,"end":12}
{"process":1,"f":"draw","result":1,"start":20,"end":29}
"#;

const DEFINITION: &str = "fn initial() { [] }
fn step(state, f, result) {
    if f == \"look\" { state } else if !(result in state) { state.push(result); state.sort(); state }
}
fn reads(f) { f == \"look\" }
fn explain(state, result) { `${result} was drawn before` }
";

#[test]
fn a_violation_is_told_in_the_words_of_the_definition() {
    let folder = folder(&[("h.jsonl", TICKETS), ("tickets.rhai", DEFINITION)]);
    let run = |args: &[&str]| run_in(folder.path(), args);
    let ran = run(&["check", "h.jsonl", "--spec", "tickets.rhai"]);
    assert_eq!(ran.code, 1, "{}{}", ran.out, ran.err);
    assert!(ran.out.contains("draw() → 1") && ran.out.contains("1 was drawn before"), "{}", ran.out);
    assert!(!ran.out.contains("look"), "it does not matter: {}", ran.out);

    let ran = run(&["check", "h.jsonl", "--spec", "tickets.rhai", "--format", "json", "-o", "results.json"]);
    assert_eq!(ran.code, 1, "{}", ran.err);
    let ran = run(&["certify", "h.jsonl", "results.json", "--spec", "tickets.rhai"]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    for form in ["html", "junit", "github", "jsonl"] {
        let ran = run(&["check", "h.jsonl", "--spec", "tickets.rhai", "--format", form]);
        assert!(ran.code == 1 && ran.out.contains("drawn before"), "{form}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn faults_of_a_definition_end_nothing_but_the_history_that_meets_them() {
    let fine = "{\"process\":0,\"f\":\"look\",\"start\":0,\"end\":9}\n{\"process\":0,\"f\":\"draw\",\"result\":1,\"start\":10,\"end\":11}\n";
    let broken = DEFINITION.replace("state.push(result)", "if result == 2 { loop { } } state.push(result)");
    let folder =
        folder(&[("a.jsonl", TICKETS), ("b.jsonl", fine), ("t.rhai", &broken), ("u.rhai", "fn initial(")]);
    let ran = run_in(folder.path(), &["check", "a.jsonl", "b.jsonl", "--spec", "t.rhai"]);
    assert_eq!(ran.code, 2, "{}{}", ran.out, ran.err);
    let told = "does not come to an end";
    assert!(
        ran.out.contains("t.rhai:3: ") && ran.out.contains(told) && ran.out.contains("on line 2"),
        "{}",
        ran.out
    );
    assert!(ran.out.contains("b.jsonl: linearizable: consistent"), "{}", ran.out);
    let ran = run_in(folder.path(), &["check", "b.jsonl", "--spec", "u.rhai"]);
    assert!(ran.code == 2 && ran.err.contains("u.rhai:1:"), "{}", ran.err);
}

#[test]
fn built_in_types_are_printed_to_begin_from() {
    let queue = run_in(std::path::Path::new("."), &["specs", "--source", "queue"]);
    let lines =
        "{\"process\":0,\"f\":\"enqueue\",\"value\":1}\n{\"process\":0,\"f\":\"dequeue\",\"value\":2}\n";
    let folder = folder(&[("h.jsonl", lines), ("queue.rhai", &queue.out)]);
    let ran = run_in(folder.path(), &["check", "-m", "sequential", "h.jsonl", "--spec", "queue.rhai"]);
    assert!(ran.code == 1 && ran.out.contains("1 is at its front"), "{}{}", ran.out, ran.err);
}
