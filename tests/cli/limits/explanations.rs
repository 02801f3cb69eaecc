//! Explanations keep to the limits of their check, and reports to their stated sizes.

use crate::support::{folder, objects, run_in, tribunal};
use rayon::prelude::*;
use serde_json::{Value, json};
use std::time::Duration;
use tribunal::Model;
use tribunal_checker::engine::{CheckError, Judgement};
use tribunal_checker::limits::Limits;
use tribunal_formats as formats;
use tribunal_pipeline::{Case, Guard, Pipeline, Question, Supervisor, Task};
use tribunal_tiers::by_tier;

/// The transactions at one place of a ring, given its key and that of the next place.
type Link = fn(usize, usize) -> Vec<Value>;

/// Rings with one kind of edge each, the model that they violate, and the name of their anomaly.
const RINGS: &[(Link, &str, &str)] = &[
    (|at, next| vec![json!([["r", at, null], ["w", next, 1]])], "serializable", "G2-item"),
    (|at, next| vec![json!([["r", at, []], ["append", next, 1]])], "serializable", "G2-item"),
    (|at, next| vec![json!([["r", at, 1], ["w", next, 1]])], "serializable", "G1c"),
    (|at, next| vec![json!([["r", at, 1], ["w", next, 1]])], "read-committed", "G1c"),
    (
        |at, next| vec![json!([["append", at, 2], ["append", next, 1]]), json!([["r", at, [1, 2]]])],
        "snapshot-isolation",
        "G0",
    ),
    (
        |at, next| vec![json!([["w", at, 1]]), json!([["r", at, 1], ["r", next, 1], ["w", next, 2]])],
        "serializable",
        "G2-item",
    ),
    // Each updates one key, and the last misses what the first wrote to another.
    (
        |at, next| match (at, next) {
            (0, _) => vec![json!([["w", "x", 1], ["w", "y", 1]])],
            (_, 0) => vec![json!([["r", "x", at], ["r", "y", null]])],
            _ => vec![json!([["r", "x", at], ["w", "x", next]])],
        },
        "snapshot-isolation",
        "G-single",
    ),
    // The last reads a value that was replaced at the start of a chain.
    (
        |at, next| match (at, next) {
            (0, _) => vec![json!([["w", "x", 1]]), json!([["r", "x", 1], ["w", "x", 2], ["w", next, 1]])],
            (_, 0) => vec![json!([["r", at, 1], ["r", "x", 1]])],
            _ => vec![json!([["r", at, 1], ["w", next, 1]])],
        },
        "transactional-causal",
        "causal",
    ),
];

fn ring(link: Link, length: usize) -> String {
    let transactions = (0..length).flat_map(|at| link(at, (at + 1) % length));
    let line = |(process, steps)| format!("{}\n", json!({"process": process, "f": "txn", "value": steps}));
    transactions.enumerate().map(line).collect()
}

#[test]
#[ignore = "slow: explains cycles of hundreds of transactions"]
fn a_long_cycle_is_explained_edge_by_edge() {
    let lengths = by_tier(&[300][..], &[10, 24, 25, 40, 49, 65, 300, 1_500]);
    let cases = RINGS.iter().flat_map(|ring| lengths.iter().map(move |length| (ring, length)));

    Vec::from_iter(cases).par_iter().for_each(|&(&(link, model, anomaly), &length)| {
        let folder = folder(&[("h", &ring(link, length))]);
        let words = ["check", "-m", model, "--certificates", "inline", "--report", "r.jsonl", "h"];
        let ran = run_in(folder.path(), &words);
        let case = format!("{model}, {anomaly}, {length}:\n{}", ran.out);
        assert!(ran.code == 1 && (length < 50 || ran.out.lines().count() < 70), "{case}");

        let result = &objects(&std::fs::read_to_string(folder.path().join("r.jsonl")).unwrap())[0];
        let claims = result["explanation"]["claims"].as_array().unwrap();
        let claim = claims.iter().find(|claim| claim["claim"] == "anomaly").expect(&case);
        assert!(
            claim["evidence"]["cycle"].as_array().is_some_and(|edges| edges.len() >= length - 1),
            "{case}"
        );
        assert!(
            claim["name"].as_str().is_some_and(|name| name.contains(anomaly)),
            "{}: {case}",
            claim["name"]
        );

        assert_eq!(run_in(folder.path(), &["certify", "h", "r.jsonl"]).code, 0, "{case}");
    });
}

/// Gives the verdict all the time that it needs, and leaves none.
struct UsedUp;

impl Supervisor for UsedUp {
    fn begin(&self) -> (Limits, Guard) {
        (Limits { timeout: Some(Duration::ZERO), ..Limits::default() }, None)
    }

    fn decide(&self, task: &Task<'_>) -> Result<Judgement, CheckError> {
        task.run(Limits::default(), None)
    }
}

#[test]
fn a_limit_on_the_explanation_is_named_and_the_verdict_stands() {
    // Each value has two writers, so only a search explains the first.
    let repeated: Link = |at, next| vec![json!([["r", at, 1], ["w", next, 1]]); 2];
    let registers = (0..20).map(|at| format!("P{at}: W(k{at})1 R(k{})NIL\n", (at + 1) % 20)).collect();

    for (text, model) in [(ring(repeated, 30), Model::SERIALIZABLE), (registers, Model::Sequential)] {
        let recording = formats::read_bytes(text.as_bytes(), "h", &Default::default()).unwrap().remove(0);
        let history = &recording.history.unwrap();
        let pipeline = Pipeline::new(Question::of_models(&[model]));
        let is_cut_short = |supervisor| {
            let result = pipeline.check(Case { name: "h", history, notes: &[], supervisor }, model);
            assert_eq!(result.status.kind().word(), "violated");
            result.notes.iter().any(|note| note.to_string().contains("cut short (the time was up)"))
        };

        let unlimited = Limits::default();
        assert!(is_cut_short(&UsedUp) && !is_cut_short(&unlimited), "{model}");
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: uses up the steps of shrinking")]
fn a_counterexample_says_if_shrinking_ran_out_of_steps() {
    for (length, is_unfinished) in [(4, false), (600, true)] {
        // The last two elements leave in the wrong order. Values repeat, so few operations can be left out.
        let mut values = Vec::from_iter((0..length).map(|at| at % 3));
        let mut ops = Vec::from_iter(values.iter().map(|&value| ("enqueue", value)));
        values.swap(length - 2, length - 1);
        ops.extend(values.iter().map(|&value| ("dequeue", value)));

        let lines = ops.iter().enumerate().map(|(at, (f, value))| {
            format!("{}\n", json!({"process": 0, "f": f, "value": value, "start": 2 * at, "end": 2 * at + 1}))
        });
        let ran = run_in(folder(&[("h.jsonl", &String::from_iter(lines))]).path(), &["check", "h.jsonl"]);
        assert_eq!(ran.code, 1);
        assert_eq!(ran.out.contains("shrinking ran out of steps"), is_unfinished, "{}", ran.out);
    }
}

/// Strings that grow when they are escaped, or that have many bytes for each letter.
fn long_strings() -> [String; 4] {
    let pile = format!("a{}", "\u{301}".repeat(15));
    ["\"", "\u{1}", "`", &pile].map(|unit| unit.repeat(60_000 / unit.len()))
}

#[test]
#[ignore = "slow: writes reports beyond their limits of size"]
fn summaries_and_pages_keep_their_sizes() {
    let fields = ["reason", "process", "key", "value", "history"];
    let cases = long_strings().into_iter().flat_map(|text| fields.map(|field| (text.clone(), field)));

    // The stride has no factor in common with the number of fields.
    let cases = Vec::from_iter(cases.step_by(by_tier(19, 3)));
    cases.par_iter().for_each(|(text, field)| {
        let history = |number: usize| {
            let mut name = json!({"history": number.to_string()});
            let mut read = json!({"process": 0, "f": "read", "key": "x", "value": 1, "start": 1, "end": 2});
            let place = if *field == "history" { &mut name } else { &mut read };
            place[*field] = format!("{number}{text}").into();
            if *field == "reason" {
                read["outcome"] = "impossible".into();
            }
            format!("{name}\n{read}\n")
        };
        let folder = folder(&[("h", &(0..20).map(history).collect::<String>())]);
        let size = |name: &str| folder.path().join(name).metadata().unwrap().len();

        // A long name fills the sample from which the format would be detected.
        let words = "check --input-format jsonl --format github --report r.html --report r.jsonl h";
        let words = Vec::from_iter(words.split(' '));
        tribunal(&words).current_dir(folder.path()).env("GITHUB_STEP_SUMMARY", "summary").assert().code(1);
        assert!(size("summary") <= 1 << 20 && size("r.html") <= 2_000_000, "{field}");

        // Stored results may hold anything.
        let mut stored = objects(&std::fs::read_to_string(folder.path().join("r.jsonl")).unwrap());
        for result in &mut stored {
            (result["summary"], result["notes"]) = (json!(text), json!([text]));
            result["explanation"]["picture"] = json!(text);
        }
        std::fs::write(folder.path().join("stored"), Value::from(stored).to_string()).unwrap();
        for (format, most) in [("markdown", 1 << 20), ("html", 2_000_000)] {
            let ran = run_in(folder.path(), &["merge", "--format", format, "stored"]);
            assert!(ran.code == 1 && ran.out.len() <= most, "{field}, {format}: {}", ran.out.len());
        }
    });
}

#[test]
fn a_summary_leaves_room_for_what_the_step_has_written() {
    let earlier = "x".repeat((1 << 20) - 300);
    let folder = folder(&[("h", crate::support::VIOLATED), ("summary", &earlier)]);
    let mut check = tribunal(&["check", "--format", "github", "h"]);
    check.current_dir(folder.path()).env("GITHUB_STEP_SUMMARY", "summary").assert().code(1);

    let summary = std::fs::read_to_string(folder.path().join("summary")).unwrap();
    assert!(summary.len() <= 1 << 20 && summary.contains("no room for this report"));
}
