//! Compares the program with a plain search on histories of 10 to 300 operations, of every data type.
//!
//! With `--nocapture` it prints, for each data type, how many histories were violated, unknown, or without confirmed evidence.

use rayon::prelude::*;
use std::collections::BTreeMap;
use std::sync::Mutex;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Judgement, Options, check};
use tribunal_checker::history::History as Recorded;
use tribunal_checker::limits::Procedures;
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, SPECS, Shape, simulate};
use tribunal_definitions::named::NAMED;
use tribunal_definitions::record::History;
use tribunal_definitions::search::search;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::{by_tier, cases, is_full};

/// The memory of a check. It ends a search after the same steps on every machine, which a timeout would not.
const MEMORY: u64 = 1 << 26;

fn read(text: &str) -> Recorded {
    let read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON").remove(0);
    read.history.unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn check_within_memory(history: &Recorded, model: Model) -> Judgement {
    let mut options = Options::default();
    options.limits.memory = Some(MEMORY);
    check(history, model, &options).expect("it fits")
}

/// How the histories of one data type ended.
#[derive(Clone, Copy, Default, Debug)]
struct Tally {
    histories: u32,
    /// The plain search has decided them too.
    compared: u32,
    violated: u32,
    /// Violations whose evidence the verifier could not confirm.
    unconfirmed: u32,
    unknown: u32,
}

#[derive(Default)]
struct Comparison {
    differences: Differences,
    tallies: Mutex<BTreeMap<&'static str, Tally>>,
}

impl Comparison {
    /// Simulates one history, and checks it with the program, the verifier and the plain search.
    fn compare(&self, spec: &'static str, model: &str, shape: Shape, random: &mut Random) {
        let text = simulate(random, spec, shape);
        let searched = search(&History::read(&text), model, by_tier(1 << 10, 1 << 14)).is_consistent;
        let differs = |what: &str| self.differences.add(format!("{spec} {model}: {what}"), &text);
        if !shape.is_faulty && searched == Some(false) {
            return differs("the plain search refutes a correct object");
        }
        // The histories that the plain search cannot decide are the hard ones, which only the second tier checks.
        if searched.is_none() && !is_full() {
            return;
        }

        let history = read(&text);
        let judgement = check_within_memory(&history, Model::from_name(model).expect("a model"));

        let certificate = match judgement.verdict {
            Decision::Consistent(witness) => Some(Certificate::Witness(witness)),
            Decision::Violated(refutation) => Some(Certificate::Refutation(refutation)),
            Decision::Unknown(_) => None,
        };
        let found = certificate.as_ref().map(|certificate| matches!(certificate, Certificate::Witness(_)));
        if searched.is_some() && found != searched || !shape.is_faulty && found == Some(false) {
            differs(&format!("consistent is {found:?}, and {searched:?} by the plain search"));
        }

        let verification = certificate.map(|certificate| {
            verify(&history, judgement.model, judgement.spec, &certificate, &VerifyOptions::default())
                .expect("it fits")
        });
        let is_unconfirmed = matches!(verification, Some(Verification::Unverified(_)));
        if let Some(Verification::Refuted(why)) = verification {
            differs(&format!("refuted: {}", why.replace(char::is_numeric, "")));
        } else if is_unconfirmed && searched.is_some() {
            differs("the verifier cannot confirm what the plain search decides");
        }

        let mut tallies = self.tallies.lock().unwrap();
        let tally = tallies.entry(spec).or_default();
        tally.histories += 1;
        tally.compared += u32::from(searched.is_some());
        tally.violated += u32::from(found == Some(false));
        tally.unconfirmed += u32::from(is_unconfirmed);
        tally.unknown += u32::from(found.is_none());
    }

    /// Fails if anything differed, or if there was too little to compare.
    fn finish(self, model: &str) {
        let tallies = self.tallies.into_inner().unwrap();
        for (spec, tally) in &tallies {
            println!("{model} {spec}: {tally:?}");
        }
        self.differences.tell(|_, text| text.to_owned());

        let sum = |of: fn(&Tally) -> u32| tallies.values().map(of).sum::<u32>();
        let violated = sum(|tally| tally.violated);
        assert!(violated > 0 && violated < sum(|tally| tally.compared), "both verdicts must occur");
    }
}

/// Compares so many histories of each data type.
fn compare(specs: &[&'static str], model: &str, seeds: u64, shape: impl Fn(&mut Random) -> Shape + Sync) {
    let comparison = Comparison::default();
    let all: Vec<(u64, usize)> =
        (0..seeds).flat_map(|seed| (0..specs.len()).map(move |at| (seed, at))).collect();
    all.into_par_iter().for_each(|(seed, at)| {
        let random = &mut Random(seed << 8 | at as u64);
        comparison.compare(specs[at], model, shape(random), random);
    });
    comparison.finish(model);
}

#[test]
fn linearizable_objects() {
    compare(&[SPECS, NAMED].concat(), "linearizable", cases(1, 8), Shape::random);
}

#[test]
fn sequential_objects() {
    compare(&[SPECS, NAMED].concat(), "sequential", cases(1, 4), Shape::random);
}

/// The other procedures begin with an unlucky choice here, and take seconds or for ever.
#[test]
#[ignore = "slow: checks hard histories"]
fn the_plain_search_is_a_floor() {
    for (spec, seed) in [("stack", 0x1a06), ("priority-queue", 0x1d07), ("bag", 0x3508)] {
        let random = &mut Random(seed);
        let shape = Shape::random(random);
        let text = simulate(random, spec, shape);
        assert_eq!(search(&History::read(&text), "sequential", 2_000).is_consistent, Some(true));

        let procedures = Procedures::without(Vec::new());
        let judgement = procedures.during(|| check_within_memory(&read(&text), Model::Sequential));
        assert!(matches!(judgement.verdict, Decision::Consistent(_)), "{spec}");
        assert!(
            procedures.asked().iter().any(|asked| asked.name == "plain-search" && asked.answers > 0),
            "{spec}"
        );
    }
}

/// The rules by which procedures skip choices fail, if at all, where a slow operation meets equal ones.
#[test]
fn slow_operations_on_few_values() {
    let shape = |random: &mut Random| Shape {
        length: 10 + random.below(10),
        clients: 4 + random.below(5),
        values: Some(2),
        keys: 1,
        slow: 30,
        ..Shape::random(random)
    };
    compare(
        &["queue", "stack", "priority-queue", "bag", "register", "counter"],
        "linearizable",
        10 * cases(1, 10),
        shape,
    );
}

/// Only the number of such removals matters, so the history stays easy however long it is.
#[test]
fn removals_without_a_result_need_no_search() {
    ["queue", "stack", "bag"].into_par_iter().for_each(|spec| {
        for seed in 0..cases(1, 4) {
            let random = &mut Random(seed);
            let is_faulty = seed % 2 == 1;
            let fixed = Shape {
                length: 600,
                values: None,
                keys: 1,
                unrecorded: 20,
                tick: 1,
                is_faulty,
                ..Shape::random(random)
            };
            let judgement = check_within_memory(&read(&simulate(random, spec, fixed)), Model::Linearizable);
            assert_eq!(judgement.method, "monitor", "{spec} {seed}");
            assert!(is_faulty || matches!(judgement.verdict, Decision::Consistent(_)), "{spec} {seed}");
        }
    });
}
