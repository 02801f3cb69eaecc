//! Compares the program with the definitions, on histories that combine all features.

use rayon::prelude::*;
use std::collections::BTreeMap;
use std::sync::Mutex;
use tribunal::Model;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, ProfileVerdict, check};
use tribunal_checker::shrink::{ShrinkOptions, shrink};
use tribunal_checker::testing::full_profile;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, SPECS, history, transactions};
use tribunal_definitions::named::NAMED;
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_formats::{Format, ReadOptions, read_bytes, write};
use tribunal_tiers::cases;

pub(crate) const MODELS: &[&str] = &[
    "strict",
    "linearizable",
    "sequential",
    "strict-linearizable",
    "persistent-atomic",
    "recoverable-linearizable",
    "transient-atomic",
    "durable-linearizable",
    "fifo",
    "processor",
    "cache",
    "slow",
    "causal",
    "causal-weak",
    "causal-convergent",
    "monotonic-reads",
    "read-your-writes",
    "monotonic-writes",
    "writes-follow-reads",
    "client-centric",
    "buffered-durable-linearizable",
    "eventual",
    "regular",
    "safe",
    "weak",
    "release",
    "entry",
    "k-atomic=2",
    "delta-atomic=3",
];

pub(crate) const LEVELS: &[&str] = &[
    "read-uncommitted",
    "cursor-stability",
    "strong-session-read-uncommitted",
    "strong-cursor-stability",
    "read-committed",
    "monotonic-atomic-view",
    "read-atomic",
    "transactional-causal",
    "parallel-snapshot-isolation",
    "prefix-consistency",
    "snapshot-isolation",
    "generalized-snapshot-isolation",
    "repeatable-read",
    "serializable",
    "strong-session-read-committed",
    "strong-session-read-atomic",
    "strong-session-parallel-snapshot-isolation",
    "strong-session-prefix-consistency",
    "strong-session-snapshot-isolation",
    "strong-session-serializable",
    "strong-monotonic-atomic-view",
    "strong-read-atomic",
    "strong-transactional-causal",
    "strong-snapshot-isolation",
    "strong-serializable",
];

/// What `check` says.
fn checked(text: &str, model: &str) -> String {
    let read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON");
    let recorded = match &read[0].history {
        Ok(recorded) => recorded,
        Err(error) => return format!("refused: {error}"),
    };
    let model = Model::from_name(model).expect("a model");
    match check(recorded, model, &Options::default()).map(|judgement| judgement.verdict) {
        Ok(Decision::Consistent(_)) => "consistent".into(),
        Ok(Decision::Violated(_)) => "violated".into(),
        Ok(Decision::Unknown(unknown)) => format!("unknown: {}", unknown.reason),
        Err(error) => format!("error: {error}"),
    }
}

/// Compares the verdicts on many histories, and reports each kind of difference with the shortest history that shows it.
pub(crate) fn compare(models: &[&str], cases: u64, make: &(dyn Fn(u64) -> Vec<(String, String)> + Sync)) {
    let differences = Differences::default();
    let verdicts = Mutex::new(BTreeMap::<String, usize>::new());
    (0..cases).into_par_iter().for_each(|seed| {
        for (spec, text) in make(seed) {
            let recorded = History::read(&text);
            for model in models {
                let Some(expected) = satisfies(&recorded, model) else { continue };
                let expected = if expected { "consistent" } else { "violated" };
                let said = checked(&text, model);
                let both = format!("{expected} {}", said.split(':').next().unwrap());
                *verdicts.lock().unwrap().entry(both).or_default() += 1;
                if said != expected {
                    let said: String = said.chars().take(90).filter(|letter| !letter.is_numeric()).collect();
                    differences.add(format!("{spec} {model}: {said}, not {expected}"), &text);
                }
            }
        }
    });
    println!("{:?}", verdicts.into_inner().unwrap());
    differences.tell(|what, text| shrunk(text, &|text| what.contains(&difference(text, what))));
}

#[test]
fn check_says_what_the_definitions_say() {
    compare(MODELS, cases(20, 200), &|seed| {
        let of = |(at, spec): (usize, &&str)| {
            (spec.to_string(), history(&mut Random(seed << 8 | at as u64), spec))
        };
        SPECS.iter().enumerate().map(of).collect()
    });
}

#[test]
fn named_types_say_what_the_definitions_say() {
    let is_one_order = |name: &&str| Model::from_name(name).is_some_and(Model::is_one_view);
    let models: Vec<&str> = MODELS.iter().copied().filter(is_one_order).collect();
    compare(&models, cases(10, 100), &|seed| {
        NAMED.iter().map(|spec| (spec.to_string(), history(&mut Random(seed << 8), spec))).collect()
    });
}

#[test]
fn named_types_say_the_same_in_every_command() {
    every_command(NAMED);
}

#[test]
fn levels_say_what_the_definitions_say() {
    compare(LEVELS, 4 * cases(20, 200), &|seed| {
        vec![("transactions".into(), transactions(&mut Random(seed << 8)))]
    });
}

/// The verdicts of `check` and the definitions for the model that a difference names, if they still differ.
fn difference(text: &str, what: &str) -> String {
    let model = what.split([' ', ':']).nth(1).unwrap_or_default();
    let said = checked(text, model);
    match satisfies(&History::read(text), model) {
        Some(expected) if said != if expected { "consistent" } else { "violated" } => {
            format!("{model}: {said}")
        }
        _ => "no difference".into(),
    }
}

/// A history without the lines that its difference does not need.
fn shrunk(text: &str, differs: &dyn Fn(&str) -> bool) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    let mut at = 1;
    while at < lines.len() {
        let line = lines.remove(at);
        if !differs(&lines.join("\n")) {
            lines.insert(at, line);
            at += 1;
        }
    }
    lines.join("\n")
}

/// Histories on which the program once disagreed with the definitions, separated by blank lines.
const CASES: &str = include_str!("../cases.jsonl");

#[test]
fn what_was_wrong_once_is_right() {
    for text in CASES.split("\n\n") {
        let recorded = History::read(text);
        for model in MODELS {
            if let Some(expected) = satisfies(&recorded, model) {
                let expected = if expected { "consistent" } else { "violated" };
                assert_eq!(checked(text, model), expected, "{model}\n{text}");
            }
        }
        assert_eq!(other_doors(text, MODELS), Vec::<String>::new(), "{text}");
    }
}

/// The other outputs of the program for a history that contradict the verdict of `check`.
pub(crate) fn other_doors(text: &str, models: &[&str]) -> Vec<String> {
    let read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON");
    let Ok(history) = &read[0].history else { return Vec::new() };
    let mut wrong = Vec::new();
    let mut verdicts = BTreeMap::new();
    for name in models {
        let model = Model::from_name(name).expect("a model");
        let Ok(judgement) = check(history, model, &Options::default()) else { continue };
        let (spec, options) = (judgement.spec, VerifyOptions::default());
        let certificate = match &judgement.verdict {
            Decision::Consistent(witness) => Certificate::Witness(witness.clone()),
            Decision::Violated(refutation) => Certificate::Refutation(refutation.clone()),
            Decision::Unknown(_) => continue,
        };
        if let Ok(Verification::Refuted(why)) = verify(history, model, spec, &certificate, &options) {
            wrong.push(format!("certify {name}: {why}"));
        }
        if let Decision::Violated(refutation) = &judgement.verdict {
            let part = shrink(history, model, spec, refutation, &ShrinkOptions::default()).history;
            let options = Options { spec: Some(spec), ..Options::default() };
            let judged = check(&part, model, &options).map(|judgement| judgement.verdict);
            if !matches!(judged, Ok(Decision::Violated(_))) {
                wrong.push(format!("shrink {name}: the part is not violated"));
            }
        }
        verdicts.insert(model.to_string(), matches!(judgement.verdict, Decision::Consistent(_)));
    }
    let profiled =
        full_profile(history, &[], &Options::default()).map(|profile| profile.entries).unwrap_or_default();
    for entry in profiled {
        let (name, holds) = (entry.model.to_string(), entry.answer == ProfileVerdict::Holds);
        if verdicts.get(&name).is_some_and(|&is| is != holds) {
            wrong.push(format!("profile {name}: by {:?}", entry.because.map(|model| model.to_string())));
        }
    }
    let mut copy = Vec::new();
    match write(history, Format::Native, &mut copy) {
        Ok(()) => {
            let copy = String::from_utf8(copy).expect("it is text");
            for (name, &holds) in &verdicts {
                let said = checked(&copy, name);
                if (said == "consistent") != holds {
                    let said: String = said.chars().filter(|letter| !letter.is_numeric()).collect();
                    wrong.push(format!("convert {name}: {said}"));
                }
            }
        }
        Err(error) => wrong.push(format!("convert: {error}")),
    }
    wrong
}

#[test]
fn every_command_says_the_same() {
    every_command(SPECS);
}

fn every_command(specs: &[&str]) {
    let differences = Differences::default();
    (0..cases(12, 200) / 4).into_par_iter().for_each(|seed| {
        for (at, spec) in specs.iter().enumerate() {
            let text = history(&mut Random(seed << 8 | at as u64), spec);
            other_doors(&text, MODELS)
                .into_iter()
                .for_each(|what| differences.add(format!("{spec}, {what}"), &text));
        }
    });
    differences.tell(|_, text| text.to_owned());
}
