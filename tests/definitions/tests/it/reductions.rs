//! The parts and reductions of a history have its verdict, also where its keys differ in kind.

use rayon::prelude::*;
use std::collections::BTreeSet;
use std::sync::Mutex;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::limits::{Procedures, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, mixed_keys, padded};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_definitions::search::search;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

const MODELS: [&str; 8] =
    ["linearizable", "strict", "sequential", "causal", "fifo", "release", "entry", "client-centric"];

/// The procedures that decide most histories before the easier ones are tried.
const EARLIER: [&str; 11] = [
    "sweep",
    "ties",
    "reads-from-in-time",
    "schedule",
    "thread-runs",
    "linearization",
    "weaker-model",
    "stronger-model",
    "known-reads",
    "assumed-sources",
    "exact-views",
];

#[derive(Default)]
struct Comparison {
    differences: Differences,
    /// The models for which an easier history was tried, and those that one has refuted.
    reduced: Mutex<BTreeSet<&'static str>>,
    refuted: Mutex<BTreeSet<&'static str>>,
}

impl Comparison {
    /// Checks a history with all procedures, and without the [`EARLIER`] ones.
    fn compare(&self, text: &str, model: &'static str, expected: Option<bool>) {
        let read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON").remove(0);
        let history = read.history.unwrap_or_else(|error| panic!("{error}\n{text}"));
        let differs = |what: &str| self.differences.add(format!("{model}: {what}"), text);

        for without in [&[][..], &EARLIER] {
            // This ends a hard search after the same steps on every machine.
            let mut options = Options::default();
            options.limits.memory = Some(1 << 22);

            let procedures = Procedures::without(without.iter().map(|&name| name.into()).collect());
            let judgement = procedures
                .during(|| {
                    check(
                        &history,
                        Model::from_name(model).expect("a model"),
                        Request::new(&options, Purpose::ANSWER),
                    )
                })
                .expect("it fits");
            self.note(model, &procedures);

            match judgement.verdict {
                Decision::Consistent(_) if expected == Some(false) => differs("a violation passes"),
                Decision::Violated(_) if expected == Some(true) => differs("a correct history is violated"),
                Decision::Violated(refutation) => {
                    let certificate = Certificate::Refutation(refutation);
                    let options = VerifyOptions { steps: Some(1 << 20), ..VerifyOptions::default() };
                    let found = verify(&history, judgement.model, judgement.spec, &certificate, &options);
                    if let Verification::Refuted(why) = found.expect("it fits") {
                        differs(&format!("refuted: {}", why.replace(char::is_numeric, "")));
                    }
                }
                _ => {}
            }
        }
    }

    fn note(&self, model: &'static str, procedures: &Procedures) {
        if let Some(easier) = procedures.asked().iter().find(|asked| asked.name == "easier-history") {
            self.reduced.lock().unwrap().insert(model);
            if easier.answers > 0 {
                self.refuted.lock().unwrap().insert(model);
            }
        }
    }
}

#[test]
fn a_reduced_history_has_the_verdict_of_the_definitions() {
    let comparison = Comparison::default();
    (0..cases(40, 400)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed);
        let (length, stale) = (5 + random.below(4) as usize, random.one(&[0, 60, 100]));
        let text = mixed_keys(random, length, stale);
        let recorded = History::read(&text);

        for model in MODELS {
            let expected = satisfies(&recorded, model).expect("a definition");
            let padding = if model == "sequential" { 520 } else { 48 };
            comparison.compare(&padded(&text, padding), model, Some(expected));
        }
    });

    comparison.differences.tell(|_, text| text.to_owned());

    // Only these get enough padding. The engine's own tests check the parts of the other models one by one.
    let refuted = comparison.refuted.into_inner().unwrap();
    assert!(refuted.is_superset(&["linearizable", "strict", "sequential"].into()), "{refuted:?}");
}

/// Every model but `strict` follows from linearizability, which the plain search decides for most of these.
#[test]
fn keys_of_different_kinds_get_the_verdict_of_the_plain_search() {
    let comparison = Comparison::default();
    (0..cases(40, 400)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed);
        let (length, stale) = (45 + random.below(80) as usize, random.one(&[0, 0, 4]));
        let text = mixed_keys(random, length, stale);

        let recorded = History::read(&text);
        let searched = |model| search(&recorded, model, 1 << 12).is_consistent;
        let is_linearizable = if stale == 0 { Some(true) } else { searched("linearizable") };

        for model in MODELS {
            let expected = match model {
                "linearizable" => is_linearizable,
                "strict" => searched(model),
                _ => is_linearizable.filter(|&holds| holds),
            };
            comparison.compare(&text, model, expected);
        }
    });

    comparison.differences.tell(|_, text| text.to_owned());
    assert!(comparison.reduced.into_inner().unwrap().contains("linearizable"));
}
