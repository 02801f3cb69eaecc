//! Nothing that was recorded is lost on the way to the verdict.
//!
//! One fact of a correct history is spoilt. No model that speaks of the fact may then pass, in any entry point or after any conversion,
//! and the correct twin is never violated. The data types, models, formats and fields come from the product's own lists. The oracle
//! says whether a change is an error.

mod facts;
mod lone_client;

use crate::support::{Ran, folder, objects, run_in};
use std::collections::BTreeMap;
use std::path::Path;
use tribunal::{Check, Model, SpecKind};
use tribunal_checker::history::HistoryField;
use tribunal_definitions::generate::Random;
use tribunal_formats::{Format, ReadOptions, read_bytes};
use tribunal_tiers::{cases, is_full};

/// A correct history, and the same with one wrong fact.
#[derive(Debug)]
struct Twins {
    correct: String,
    spoilt: String,
    /// The models that speak of the fact. Others may pass.
    models: Vec<Model>,
    /// The options that both are read with. The folder has the mapping `overlap.toml`.
    options: &'static [&'static str],
}

/// The exit code that each model would give by itself.
type Codes = BTreeMap<String, i64>;

const PASS: i64 = 0;
const VIOLATION: i64 = 1;
const ERROR: i64 = 2;

fn all_models() -> Vec<Model> {
    Model::NAMED.iter().chain(Model::RECOVERY).copied().chain(Model::levels()).collect()
}

#[test]
fn no_spoilt_result_of_any_data_type_passes() {
    let mut faults = Vec::new();
    for &spec in SpecKind::ALL {
        let mut tried = 0;
        for seed in 0..cases(1, 4) {
            let random = &mut Random(seed * 1_000 + spec as u64);
            for twins in lone_client::twins(spec, random) {
                faults.extend(faults_with(&twins, random));
                tried += 1;
            }
        }
        assert!(tried > 0, "no history of {spec} was spoilt");
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn no_spoilt_field_of_a_history_passes() {
    let mut faults = Vec::new();
    for &field in HistoryField::ALL {
        let has_field = |text: &str| {
            let read = read_bytes(text.as_bytes(), "h", &ReadOptions::new()).unwrap().remove(0).history;
            field.is_in(&read.unwrap())
        };
        for twins in facts::twins(field) {
            assert!(
                !twins.options.is_empty() || has_field(&twins.correct) || has_field(&twins.spoilt),
                "{field:?}"
            );
            faults.extend(faults_with(&twins, &mut Random(field as u64)));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// All that goes wrong with these twins, followed by their lines.
fn faults_with(twins: &Twins, random: &mut Random) -> Option<String> {
    let files =
        [("correct", &*twins.correct), ("spoilt", &twins.spoilt), ("overlap.toml", "overlap = true\n")];
    let folder = folder(&files);
    let mut job = Job { folder: folder.path(), twins, faults: Vec::new() };

    let correct = job.check("correct", &twins.models, twins.options);
    job.forbid(VIOLATION, "the correct twin", &correct);
    let with_code = |is_wanted: fn(i64) -> bool| {
        Vec::from_iter(twins.models.iter().copied().filter(|model| is_wanted(correct[&model.to_string()])))
    };
    let accepting = with_code(|code| code != ERROR);
    if accepting.is_empty() {
        return Some(format!("no model takes\n{}", twins.correct));
    }
    let spoilt = job.check("spoilt", &accepting, twins.options);
    job.forbid(PASS, "the spoilt twin", &spoilt);

    for &format in Format::ALL.iter().filter(|format| format.can_write()) {
        for (twin, wrong) in [("correct", VIOLATION), ("spoilt", PASS)] {
            let converted = job.converted(twin, format, &accepting);
            job.forbid(wrong, &format!("the {twin} twin in {}", format.name()), &converted);
        }
    }

    // These take one model at a time. One that passes the correct twin shows that the spoilt fact is what fails.
    let passing = with_code(|code| code == PASS);
    for _ in 0..passing.len().min(if is_full() { 3 } else { 1 }) {
        let model = random.one(&passing);
        job.try_entry_points(model);
        if spoilt[&model.to_string()] == VIOLATION {
            job.try_evidence(model);
        }
    }

    let Twins { correct, spoilt, .. } = twins;
    (!job.faults.is_empty())
        .then(|| format!("{}\ncorrect:\n{correct}spoilt:\n{spoilt}", job.faults.join("\n")))
}

struct Job<'a> {
    folder: &'a Path,
    twins: &'a Twins,
    faults: Vec<String>,
}

impl Job<'_> {
    /// Runs a command, and saves what it prints as the file `output`.
    fn run(&self, command: &[&str], options: &[&str]) -> Ran {
        let ran = run_in(self.folder, &[command, options].concat());
        std::fs::write(self.folder.join("output"), &ran.out).unwrap();
        ran
    }

    fn check(&self, file: &str, models: &[Model], options: &[&str]) -> Codes {
        let names = Vec::from_iter(models.iter().map(Model::to_string));
        let ran = self
            .run(&["check", file, "--threads", "1", "--format", "jsonl", "-m", &names.join(",")], options);
        let results = objects(&ran.out);
        assert_eq!(results.len(), names.len(), "{}{}\n{:?}", ran.out, ran.err, self.twins);
        names.into_iter().zip(results.iter().map(|result| result["exit_code"].as_i64().unwrap())).collect()
    }

    /// There are no codes if the format refuses the history.
    fn converted(&self, file: &str, format: Format, models: &[Model]) -> Codes {
        let ran = self.run(&["convert", file, "--format", format.name()], self.twins.options);
        if ran.code == 0 { self.check("output", models, &[]) } else { Codes::new() }
    }

    fn forbid(&mut self, wrong: i64, subject: &str, codes: &Codes) {
        let names = Vec::from_iter(codes.iter().filter(|code| *code.1 == wrong).map(|code| code.0));
        if !names.is_empty() {
            self.faults.push(format!("{subject} exits with {wrong} under {names:?}"));
        }
    }

    fn try_entry_points(&mut self, model: Model) {
        let Twins { spoilt, options, .. } = self.twins;
        let name = &model.to_string();
        let mut codes = Codes::new();
        for command in [&["profile", "spoilt", "--require", name], &["monitor", "spoilt", "-m", name]] {
            codes.insert(command[0].into(), self.run(command, options).code.into());
        }
        self.check("spoilt", &[model], options);
        codes.insert("merge".into(), self.run(&["merge", "output"], &[]).code.into());
        if options.is_empty() {
            codes.insert("Check".into(), Check::new(model).bytes(spoilt).exit_code().into());
        }
        self.forbid(PASS, &format!("with {name}, the spoilt twin"), &codes);
    }

    /// The certificate of a violation holds, and its counterexample is violated too.
    fn try_evidence(&mut self, model: Model) {
        let name = &model.to_string();
        let options = self.twins.options;
        let checked = self.run(&["check", "spoilt", "--format", "jsonl", "-m", name], options);
        // A problem of the run fails the job too.
        if objects(&checked.out)[0]["verdict"] != "violated" {
            return;
        }
        let certified = self.run(&["certify", "spoilt", "output"], options);
        if certified.code != 0 {
            self.faults.push(format!("{name} is not certified: {}{}", certified.out, certified.err));
        }

        let shrunk = self.run(&["shrink", "spoilt", "--format", "jsonl", "-m", name], options);
        if self.check("output", &[model], options)[name] != VIOLATION {
            self.faults
                .push(format!("this counterexample does not violate {name}:\n{}{}", shrunk.out, shrunk.err));
        }
    }
}
