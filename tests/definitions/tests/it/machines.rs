//! Compares every command with the definitions under `--clock-error` and `overlap`.
//!
//! A violation must be one by the definition. So must a pass, unless it has a warning that the documents promise for its model.

use crate::agree::{LEVELS, MODELS};
use crate::doors::run;
use crate::locks;
use rayon::prelude::*;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::sync::Mutex;
use tempfile::TempDir;
use tribunal::Model;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{
    Random, SPECS, Shape, critical_sections, history, pipelined, session, simulate, skewed, transactions,
};
use tribunal_definitions::named::NAMED;
use tribunal_definitions::record::{History, Machines};
use tribunal_definitions::satisfies;
use tribunal_definitions::search::search;
use tribunal_tiers::cases;

type Oracle = fn(&History, &str) -> Option<bool>;

/// A history in a file, and the options that it needs.
struct Case {
    text: String,
    clock_error: i64,
    overlap: bool,
    folder: TempDir,
    oracle: Oracle,
}

impl Case {
    fn new(random: &mut Random, text: &str, oracle: Oracle) -> Self {
        let (clock_error, overlap) = random.one(&[(2, false), (12, false), (0, true), (0, true), (4, true)]);
        let text = if overlap { pipelined(random, text) } else { text.into() };
        let text = skewed(random, &text, clock_error);

        let case =
            Self { text, clock_error, overlap, folder: tempfile::tempdir().expect("a folder"), oracle };
        fs::write(case.path("history.jsonl"), &case.text).expect("it can be written");
        fs::write(case.path("mapping.toml"), "overlap = true").expect("it can be written");
        case
    }

    fn path(&self, name: &str) -> String {
        self.folder.path().join(name).to_string_lossy().into_owned()
    }

    /// The lines of JSON that a command prints about a file.
    fn run(&self, command: &[&str], file: &str) -> Vec<Value> {
        let mut options = vec![self.path(file), format!("--clock-error={}", self.clock_error)];
        options.extend(self.overlap.then(|| format!("--mapping={}", self.path("mapping.toml"))));
        objects(&[command, &Vec::from_iter(options.iter().map(String::as_str))].concat(), "")
    }

    /// The verdicts that the definition allows. With `overlap`, calls that only touch may or may not be ordered.
    fn verdicts(&self, model: &str) -> Option<Vec<&'static str>> {
        let gaps: &[_] = if self.overlap { &[Some(0), Some(1)] } else { &[None] };
        let verdict = |&least_gap| {
            let machines = Machines { clock_error: self.clock_error, least_gap };
            let holds = (self.oracle)(&History { machines, ..History::read(&self.text) }, model)?;
            Some(if holds { "consistent" } else { "violated" })
        };
        gaps.iter().map(verdict).collect()
    }

    /// Whether an error is one of the refusals that the documents list.
    fn is_refusal(&self, model: Model, message: &str) -> bool {
        let has_crash = self.text.contains("crash");
        if message.contains("--clock-error does not apply") {
            self.clock_error > 0
                && (model == Model::Strict || model.is_one_writer() || model.is_recovery() && has_crash)
        } else if message.contains("overlap does not apply") {
            self.overlap && (model.is_synchronised() || model == Model::TransientAtomic && has_crash)
        } else {
            // Two lanes of the writer.
            self.overlap && model.is_one_writer() && message.contains('+')
        }
    }

    /// Whether a pass may test the order of a client in part. Exact times order all lanes.
    fn may_warn(&self, model: Model) -> bool {
        let has = |word| self.text.contains(word);
        self.overlap && (!model.needs_times() || self.clock_error > 0 || has("level") || has("crash"))
    }

    /// What `certify` objects to. It takes the options from the results.
    fn objections(&self, results: &[Value]) -> impl Iterator<Item = String> {
        let certified =
            Vec::from_iter(results.iter().filter(|result| result.get("certificate").is_some()).cloned());
        let found = objects(&["certify", &self.path("history.jsonl"), "-"], &lines(&certified));
        assert_eq!(found.len(), certified.len(), "{}", self.text);

        let objects = |one: &Value| {
            one["verification"] != "verified"
                && (one["verification"] != "unverified" || one["verdict"] != "violated")
        };
        found.into_iter().filter(objects).map(|one| format!("certify {}: {}", one["model"], one["reason"]))
    }

    fn shrinks_to_a_violation(&self, model: &str) -> bool {
        let part = self.run(&["shrink", "-m", model], "history.jsonl");
        fs::write(self.path("part.jsonl"), lines(&part)).expect("it can be written");
        self.run(&["check", "-m", model], "part.jsonl").iter().any(|result| result["verdict"] == "violated")
    }

    /// What the commands get wrong. `count` is told each kind of correct result.
    fn faults(&self, random: &mut Random, models: &[&str], count: &dyn Fn(&str)) -> Vec<String> {
        let (names, expected): (Vec<&str>, Vec<_>) =
            models.iter().filter_map(|&name| Some((name, self.verdicts(name)?))).unzip();
        if names.is_empty() || History::read(&self.text).ops.is_empty() {
            return Vec::new();
        }
        let checked = self.run(&["check", "-m", &names.join(",")], "history.jsonl");
        assert_eq!(checked.len(), names.len(), "{}", self.text);
        let profiled = if models.len() > 1 { self.run(&["profile"], "history.jsonl") } else { Vec::new() };

        let (mut faults, mut violated) = (Vec::new(), Vec::new());
        for ((name, expected), result) in names.into_iter().zip(expected).zip(&checked) {
            let model = Model::from_name(name).expect("a model");
            let verdict = result["verdict"].as_str().expect("a verdict");
            match verdict {
                _ if expected.contains(&verdict) => count(verdict),
                "consistent"
                    if self.may_warn(model)
                        && (result["vacuous"] == true || result.to_string().contains("in flight")) =>
                {
                    count("warned");
                }
                "error" if self.is_refusal(model, &result["error"].to_string()) => count("refused"),
                _ => faults.push(format!("check {name}: {verdict} {}", result["error"])),
            }
            violated.extend((verdict == "violated").then_some(name));

            let same = [verdict, &verdict.replace("error", "inapplicable")].map(Value::from);
            let entry = profiled.iter().find(|entry| entry["model"] == result["model"]);
            // A profile checks strict only where the times are instants.
            if entry.is_some_and(|entry| {
                !same.contains(&entry["verdict"])
                    && (model != Model::Strict || entry["verdict"] != "inapplicable")
            }) {
                faults.push(format!("profile {name}: not {verdict}"));
            }
        }

        faults.extend(self.objections(&checked));
        faults.extend(self.objections(&profiled).map(|objection| format!("profile, {objection}")));
        let shrunk = (!violated.is_empty()).then(|| random.one(&violated));
        faults.extend(
            shrunk.filter(|name| !self.shrinks_to_a_violation(name)).map(|name| format!("shrink {name}")),
        );
        faults
    }
}

fn objects(args: &[&str], input: &str) -> Vec<Value> {
    let (_, said) = run(&[args, &["--format=jsonl", "--threads=1"]].concat(), input);
    said.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

fn lines(objects: &[Value]) -> String {
    objects.iter().map(|object| object.to_string() + "\n").collect()
}

fn compare(
    specs: &[&str],
    models: &[&str],
    seeds: u64,
    oracle: Oracle,
    make: fn(&mut Random, &str) -> String,
) {
    let (differences, counts) = (Differences::default(), Mutex::new(BTreeMap::<String, usize>::new()));
    let count = |kind: &str| *counts.lock().unwrap().entry(kind.into()).or_default() += 1;

    (0..seeds * specs.len() as u64).into_par_iter().for_each(|seed| {
        let (random, spec) = (&mut Random(seed << 8), specs[seed as usize % specs.len()]);
        let text = make(random, spec);
        let case = Case::new(random, &text, oracle);
        for fault in case.faults(random, models, &count) {
            let shown = format!("clock error {}, overlap {}\n{}", case.clock_error, case.overlap, case.text);
            differences.add(format!("{spec}, {}", fault.replace(char::is_numeric, "")), &shown);
        }
    });

    let counts = counts.into_inner().unwrap();
    println!("{counts:?}");
    differences.tell(|_, text| text.to_owned());
    assert!(counts.contains_key("consistent") && counts.contains_key("violated"));
}

#[test]
fn every_data_type() {
    compare(&[SPECS, NAMED].concat(), MODELS, cases(1, 4), satisfies, history);
}

#[test]
fn registers() {
    compare(&["register"], MODELS, cases(4, 50), satisfies, history);
}

/// A client with few keys often reads what it wrote in another lane.
#[test]
fn sessions() {
    compare(&["register"], MODELS, cases(8, 40), satisfies, |random, _| session(random));
}

#[test]
fn types_that_know_their_callers() {
    let specs = ["mutex", "reentrant-mutex", "rw-lock", "barrier"];
    compare(&specs, &["strict", "linearizable", "sequential"], cases(4, 25), satisfies, history);
}

#[test]
fn registers_under_locks() {
    compare(&["register"], locks::MODELS, cases(16, 40), satisfies, |random, _| critical_sections(random));
}

#[test]
fn registers_under_real_locks() {
    compare(&["register"], locks::MODELS, 2 * cases(16, 80), satisfies, |random, _| {
        let mut runs = std::iter::repeat_with(|| locks::short(random));
        runs.find(|text| text.contains("start")).expect("most have times")
    });
}

#[test]
fn isolation_levels() {
    compare(&["transactions"], LEVELS, cases(4, 25), satisfies, |random, _| transactions(random));
}

/// Only longer histories reach the procedures of each data type.
#[test]
fn longer_histories() {
    let oracle: Oracle = |history, model| search(history, model, 1 << 10).is_consistent;
    compare(&[SPECS, NAMED].concat(), &["linearizable"], cases(1, 3), oracle, |random, spec| {
        let shape = Shape { length: 10 + random.below(20), ..Shape::random(random) };
        simulate(random, spec, shape)
    });
}
