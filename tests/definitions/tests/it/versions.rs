//! Compares the program with the definitions on registers with versions and refusals.

use crate::agree::{compare, other_doors};
use crate::hard::holds;
use crate::procedures::judged;
use rayon::prelude::*;
use serde_json::json;
use tribunal::Model;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::naive::{NaiveOptions, judge};
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, versioned};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

const MODELS: &[&str] = &[
    "linearizable",
    "sequential",
    "causal",
    "causal-weak",
    "causal-convergent",
    "fifo",
    "processor",
    "cache",
    "slow",
    "client-centric",
    "monotonic-reads",
    "read-your-writes",
    "monotonic-writes",
    "writes-follow-reads",
    "monotonic-reads+monotonic-writes",
    "read-your-writes+writes-follow-reads",
    "weak",
    "release",
    "entry",
];

/// The models that apply to a history.
fn models(text: &str) -> &'static [&'static str] {
    &MODELS[usize::from(!text.contains("\"start\""))..]
}

#[test]
fn every_model_says_what_the_definitions_say() {
    for is_timed in [true, false] {
        compare(&MODELS[usize::from(!is_timed)..], cases(300, 6_000), &|seed| {
            let text = versioned(&mut Random(seed << 8));
            let is_wanted = (models(&text).len() == MODELS.len()) == is_timed;
            Vec::from_iter(Some(("versioned".into(), text)).filter(|_| is_wanted))
        });
    }
}

/// Most short histories have one order of everything, which would hide the other procedures.
#[test]
fn the_shortcuts_change_no_verdict() {
    let differences = Differences::default();
    let shortcuts =
        ["version-replay", "version-order", "supposed-versions", "latest-version", "version-graph"];
    (0..cases(100, 2_000)).into_par_iter().for_each(|seed| {
        let text = versioned(&mut Random(seed << 8 | 3));
        let without = &shortcuts[..2 + seed as usize % 4];
        for model in models(&text) {
            let Some(is_satisfied) = satisfies(&History::read(&text), model) else { continue };
            let (said, _) = judged(&text, model, without);
            if said != if is_satisfied { "consistent" } else { "violated" } {
                differences.add(format!("{model} without {without:?}: {said}"), &text);
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn every_command_says_the_same() {
    let differences = Differences::default();
    (0..cases(60, 1_500)).into_par_iter().for_each(|seed| {
        let text = versioned(&mut Random(seed << 8 | 1));
        other_doors(&text, models(&text)).into_iter().for_each(|what| differences.add(what, &text));
    });
    differences.tell(|_, text| text.to_owned());
}

/// What the verifier has against the verdict of one model, or against its evidence.
fn objections(text: &str, name: &str) -> Vec<String> {
    let read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON");
    let (history, model) =
        (read[0].history.as_ref().expect("a history"), Model::from_name(name).expect("a model"));
    let judgement = check(history, model, &Options::default()).expect("the model applies");
    let verifies =
        |certificate| verify(history, model, judgement.spec, &certificate, &VerifyOptions::default());
    let (holds, own) = match judgement.verdict {
        Decision::Consistent(witness) => (true, verifies(Certificate::Witness(witness))),
        Decision::Violated(refutation) => (false, verifies(Certificate::Refutation(refutation))),
        Decision::Unknown(unknown) => return vec![format!("unknown: {}", unknown.reason)],
    };

    let mut wrong = Vec::new();
    if own != Ok(Verification::Verified) {
        wrong.push(format!("its evidence is {own:?}"));
    }
    if judge(history, model, &NaiveOptions::default()).expect("it is small").is_consistent() != holds {
        wrong.push("the enumeration disagrees".into());
    }
    // A witness that ignores the versions must not prove a violated history.
    if let Ok(Decision::Consistent(plain)) =
        check(&history.without_versions(), model, &Options::default()).map(|plain| plain.verdict)
        && !holds
        && verifies(Certificate::Witness(plain)) == Ok(Verification::Verified)
    {
        wrong.push("a witness without versions is accepted".into());
    }
    wrong
}

#[test]
fn the_verifier_confirms_every_verdict() {
    let differences = Differences::default();
    (0..cases(150, 3_000)).into_par_iter().for_each(|seed| {
        let text = versioned(&mut Random(seed << 8 | 2));
        for name in &MODELS[1..] {
            for what in objections(&text, name) {
                differences.add(format!("{name}: {}", what.replace(char::is_numeric, "")), &text);
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
}

/// A cycle through a long history is cut down to the operations at which it changes from one order to another.
#[test]
fn the_evidence_of_a_long_history_is_verified() {
    for seed in 0..cases(5, 40) {
        let mut random = Random(seed << 8 | 4);
        let writers: Vec<i64> = (0..600).map(|_| random.below(3)).collect();
        let line = |process: i64, f: &str, version: i64| {
            format!("{}\n", json!({ "process": process, "f": f, "value": version % 5, "version": version }))
        };
        let writes: String =
            (1..).zip(writers).map(|(version, process)| line(process, "write", version)).collect();
        let text = format!(
            "{{\"tribunal\":1,\"versions\":true}}\n{writes}{}",
            line(0, "read", 1 + random.below(500))
        );
        let history =
            read_bytes(text.as_bytes(), "case", &ReadOptions::new()).unwrap().remove(0).history.unwrap();
        for model in ["sequential", "processor", "cache"] {
            assert!(!holds("a stale read", &history, model, "version-graph"), "seed {seed}");
        }
    }
}
