//! No data type and no model lacks the lane of the object's state, the wrong operation, or what that should have done.

use super::run;
use crate::support::objects;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal::SpecKind;
use tribunal_checker::spec::named::Returns;
use tribunal_tiers::by_tier;

/// Collects what the violations among some results lack.
#[derive(Default)]
struct Survey {
    specs: BTreeSet<String>,
    models: BTreeSet<String>,
    lacking: Vec<String>,
}

impl Survey {
    fn add(&mut self, name: &str, results: &[Value]) {
        for result in results.iter().filter(|result| result["verdict"] == "violated") {
            let (told, spec) = (&result["explanation"], result["spec"].as_str().unwrap());
            self.specs.insert(spec.into());
            self.models.insert(result["model"].as_str().unwrap().into());
            let shows_something = |held: &Value| !["", "…"].contains(&held[1].as_str().unwrap());
            // An echo holds nothing.
            let has_lane = spec == "echo"
                || told["state"]["held"].as_array().is_some_and(|held| held.iter().any(shows_something));
            if !has_lane || !told["wrong"].is_array() || !told["instead"].is_string() {
                self.lacking.push(format!("{name} {}: {told}", result["model"]));
            }
        }
    }
}

#[test]
#[ignore = "slow: explains many violations"]
fn every_data_type_has_a_lane_and_a_correction() {
    let mut survey = Survey::default();
    let check = |spec: SpecKind, models: &str, text: String| {
        run(&format!("check --threads 1 --format jsonl --spec {spec} -m {models} -"), text)
    };
    for &spec in SpecKind::ALL {
        for violation in tribunal_corpus::Violation::ALL.iter().map(|violation| violation.name()) {
            for (model, size, models) in [
                ("linearizable", 24, "linearizable,sequential"),
                ("linearizable", 300, "linearizable"),
                ("eventual", 40, "eventual"),
                ("serializable", 40, "serializable"),
            ] {
                // The sample has one violation of each type.
                if by_tier(survey.specs.contains(spec.name()), false) {
                    break;
                }
                let keys = if spec == SpecKind::MultiRegister || model == "serializable" { 3 } else { 1 };
                let lines = run(
                    &format!(
                        "generate --spec {spec} -m {model} -n {size} -p 3 -k {keys} --violation {violation}"
                    ),
                    String::new(),
                );
                let text = lines.iter().map(|line| format!("{line}\n")).collect();
                if !lines.is_empty() {
                    survey.add(&format!("{spec} {violation} {size}"), &check(spec, models, text));
                }
            }
        }
    }
    // No violation of these can be planted.
    for (spec, models, [put, get]) in [
        (SpecKind::LwwRegister, "linearizable,eventual", ["write", "read"]),
        (SpecKind::BoundedQueue, "linearizable,sequential --initial 3", ["enqueue", "dequeue"]),
    ] {
        let line = |(at, f, value): (u8, _, u8)| {
            format!("{}\n", json!({"process": 0, "f": f, "value": value, "start": 2 * at, "end": 2 * at + 1}))
        };
        let wrong = if spec == SpecKind::LwwRegister { 1 } else { 2 };
        survey.add(
            spec.name(),
            &check(spec, models, [(0, put, 1), (1, put, 2), (2, get, wrong)].map(line).concat()),
        );
    }
    for &spec in SpecKind::NAMED {
        for example in spec.definition().unwrap().examples.iter().filter(|example| !example.is_right) {
            survey.add(example.says, &check(spec, "linearizable,sequential", example.history.into()));
        }
    }
    assert!(survey.lacking.is_empty(), "{}", survey.lacking.join("\n"));
    for spec in SpecKind::ALL.iter().chain(SpecKind::NAMED) {
        assert!(survey.specs.contains(spec.name()), "no violation of {spec} was tried");
    }
}

#[test]
fn every_model_has_a_lane_and_a_correction() {
    let mut survey = Survey::default();
    let folders = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/corpus/litmus")).unwrap();
    let files = folders.flat_map(|folder| std::fs::read_dir(folder.unwrap().path())).flatten();
    let mut paths: Vec<_> = files.map(|file| file.unwrap().path()).collect();
    paths.sort();
    for path in paths {
        let mut out = Vec::new();
        let text = std::fs::read_to_string(&path).unwrap();
        let expected =
            text.lines().filter_map(|line| line.strip_prefix("expect:")).flat_map(|line| line.split(','));
        let mut models: Vec<&str> = expected.filter_map(|one| one.trim().strip_suffix(" no")).collect();
        // The sample has one violation of each model.
        models.retain(|model| by_tier(!survey.models.contains(*model), true));
        if !models.is_empty() {
            let args = ["tribunal", "check", "--threads=1", "--format=jsonl", "-m", &models.join(","), "-"];
            tribunal_cli::Host::default().run(
                args,
                std::io::Cursor::new(text.clone()),
                &mut out,
                &mut Vec::new(),
            );
            survey.add(
                &path.file_name().unwrap().to_string_lossy(),
                &objects(&String::from_utf8(out).unwrap()),
            );
        }
    }
    assert!(survey.lacking.is_empty(), "{}", survey.lacking.join("\n"));
    for model in tribunal::Model::NAMED {
        assert!(survey.models.contains(&model.to_string()), "no violation of {model} was tried");
    }
}

#[test]
fn own_types_and_timestamps_have_a_lane_and_a_correction() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("door.rhai");
    let definition = r#"fn initial() { 0 } fn step(state, result) { if result == state % 2 { state + 1 } }"#;
    std::fs::write(&file, definition).unwrap();
    let call = |at: u8, result: u8| {
        format!(
            "{}\n",
            json!({"process": 0, "f": "turn", "result": result, "start": 2 * at, "end": 2 * at + 1})
        )
    };
    let own = format!("--spec {}", file.display());
    let transaction = |at: u8, step: Value, [start, commit]: [u8; 2]| {
        let line = json!({"process": at, "f": "txn", "value": [step], "start_ts": start, "commit_ts": commit, "start": 2 * at, "end": 2 * at + 1});
        format!("{line}\n")
    };
    let after_a_write =
        |step, stamps| transaction(0, json!(["w", "x", 1]), [10, 20]) + &transaction(1, step, stamps);
    let snapshot = "-m timestamped-snapshot-isolation";
    for (options, text, expected) in [
        (&*own, call(0, 0) + &call(1, 1) + &call(2, 1), "expected 0"),
        (&*own, call(0, 0) + &call(1, 0), "not possible in this state"),
        (snapshot, after_a_write(json!(["r", "x", null]), [30, 30]), "should find 1"),
        (snapshot, after_a_write(json!(["r", "x", 1]), [15, 15]), "should not see that write yet"),
        (snapshot, after_a_write(json!(["w", "x", 2]), [15, 25]), "should abort"),
        (snapshot, after_a_write(json!(["w", "x", 2]), [35, 25]), "should commit after its start"),
        ("-m timestamped-serializable", after_a_write(json!(["w", "x", 2]), [20, 20]), "should abort"),
        ("-m true-timestamps", after_a_write(json!(["w", "x", 2]), [5, 6]), "should have a later timestamp"),
    ] {
        let told = &run(&format!("check --format jsonl {options} -"), text)[0];
        assert!(
            told["explanation"]["instead"] == expected && told["explanation"]["state"].is_object(),
            "{expected}: {told}"
        );
    }
}

/// The wrong operation is the planted one. If it only looks, each answer that the correction names makes the history right up to there.
#[test]
fn corrections_of_named_types_are_true() {
    let mut tried = 0;
    for (spec, seed) in
        SpecKind::NAMED.iter().flat_map(|spec| (0..by_tier(1, 12)).map(move |seed| (spec, seed)))
    {
        let lines = run(
            &format!("generate --spec {spec} -n 20 -p 3 --seed {seed} --violation thin-air"),
            String::new(),
        );
        let check = |options: &str, lines: &[Value]| {
            run(
                &format!("check --threads 1 --format jsonl {options} -"),
                lines.iter().map(|line| format!("{line}\n")).collect(),
            )
            .remove(0)
        };
        // A barrier has two operations for each line.
        if lines.is_empty() || *spec == SpecKind::Barrier {
            continue;
        }
        let told = check("", &lines)["explanation"].take();
        let at = 1 + told["wrong"][0].as_u64().unwrap() as usize;
        let wrong = &lines[at];
        assert!(wrong.to_string().contains("nobody's") || wrong["result"] == -1, "{spec} {seed}: {told}");
        let call = spec.definition().unwrap().call(wrong["f"].as_str().unwrap()).unwrap();
        let is_plain = call.looks() && matches!(call.returns, Returns::Value | Returns::Number);
        let answers = told["instead"].as_str().unwrap().strip_prefix("expected ").filter(|_| is_plain);
        for answer in
            answers.into_iter().flat_map(|answers| answers.split(" or ")).filter(|one| !one.contains('…'))
        {
            let (mut beginning, end) = (lines.clone(), wrong["end"].as_i64());
            beginning[at]["result"] = if answer == "nothing" {
                Value::Null
            } else {
                serde_json::from_str(answer).unwrap_or(json!(answer))
            };
            beginning.retain(|line| line["start"].as_i64() <= end);
            for open in beginning.iter_mut().filter(|line| line["end"].as_i64() > end) {
                open["outcome"] = json!("info");
                open.as_object_mut().unwrap().retain(|name, _| name != "result" && name != "end");
            }
            assert_eq!(
                check("--without direct-calls", &beginning)["verdict"],
                "consistent",
                "{spec} {seed}: {told}"
            );
            tried += 1;
        }
    }
    assert!(tried >= by_tier(1, 12), "{tried}");
}
