//! A correct object satisfies every model that linearizability implies, and the verifier confirms what the engine says.

use crate::doors::run;
use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::model::{Model, implied};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, SPECS, Shape, simulate_from};
use tribunal_definitions::named::NAMED;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

fn read(text: &str) -> Option<History> {
    read_bytes(text.as_bytes(), "case", &ReadOptions::new()).ok()?.remove(0).history.ok()
}

/// States that an object may start with. Only types that have isolation levels need them.
fn states(spec: &str) -> Vec<Value> {
    match spec {
        "register" => vec![json!(0), json!("a"), json!([]), json!([7, 8]), json!({ "a": 1 })],
        "multi-register" => vec![json!(0), json!("a"), json!([]), json!([7, 8])],
        "counter" => vec![json!(0), json!(5), json!(-2)],
        "set" | "append-list" => vec![json!([]), json!([7]), json!([7, 8, 9])],
        _ => Vec::new(),
    }
}

/// A linearizable history with so many keys that some are never changed.
fn correct_history(random: &mut Random, spec: &str) -> Vec<Value> {
    let shape = Shape {
        length: 1 + random.below(14),
        clients: 2 + random.below(2),
        keys: random.one(&[1, 3, 6]),
        unknown: random.one(&[0, 20]),
        tick: 1,
        is_faulty: false,
        ..Shape::random(random)
    };

    let (states, mut fields) = (states(spec), json!({}));
    if !states.is_empty() && random.chance(40) {
        fields["initial"] = random.one(&states);
    }
    if !states.is_empty() && random.chance(40) {
        fields["initial_of"] = json!({ "k0": random.one(&states), "k2": random.one(&states) });
    }

    let text = simulate_from(random, spec, shape, &fields);
    let mut lines: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    for line in lines.iter_mut().filter(|line| line["f"] == "read") {
        let Some(value) = line.get_mut("value").filter(|_| random.chance(50)) else { continue };
        let is_zero = *value == 0;
        match (spec, value.as_array_mut()) {
            ("set" | "append-list", Some(items)) if items.is_empty() => *value = Value::Null,
            ("set", Some(items)) => items.reverse(),
            ("counter", _) if is_zero && fields == json!({}) => *value = Value::Null,
            _ => {}
        }
    }
    lines
}

fn text_of(lines: &[Value]) -> String {
    lines.iter().map(|line| line.to_string() + "\n").collect()
}

#[derive(Default)]
struct Passes {
    differences: Differences,
    /// The number of verdicts on isolation levels that were confirmed.
    levels: AtomicUsize,
}

impl Passes {
    /// Checks a linearizable history against some of the models that must hold.
    fn expect(&self, what: &str, text: &str, spec: Option<SpecKind>, random: &mut Random) {
        let history = read(text).expect("a history");
        let below = implied(Model::Linearizable, |condition| condition.holds(&history));
        let models = below.into_iter().chain(Model::levels()).filter(|_| random.chance(15));

        for model in models.chain(Model::from_name("strict-serializable")) {
            // Not every model applies to every data type.
            let Ok(judgement) = check(&history, model, &Options { spec, ..Options::default() }) else {
                continue;
            };
            let is_level = matches!(model, Model::Isolation(_));
            let family = if is_level { "a level".to_owned() } else { model.to_string() };

            let Decision::Consistent(witness) = judgement.verdict else {
                self.differences.add(format!("{what}: {family} does not hold"), &format!("{model}\n{text}"));
                continue;
            };
            let certificate = Certificate::Witness(witness);
            match verify(&history, model, judgement.spec, &certificate, &VerifyOptions::default()) {
                Ok(Verification::Verified) => _ = self.levels.fetch_add(is_level.into(), Ordering::Relaxed),
                other => self.differences.add(format!("{what}: {family} is {other:?}"), text),
            }
        }
    }

    fn finish(self) {
        self.differences.tell(|_, text| text.to_owned());
        assert!(self.levels.into_inner() > 0, "no level applied");
    }
}

fn is_linearizable(text: &str, spec: Option<SpecKind>) -> bool {
    let options = Options { spec, ..Options::default() };
    let judgement = read(text).and_then(|history| check(&history, Model::Linearizable, &options).ok());
    judgement.is_some_and(|judgement| matches!(judgement.verdict, Decision::Consistent(_)))
}

#[test]
fn a_linearizable_object_satisfies_all_weaker_models() {
    let passes = Passes::default();
    [SPECS, NAMED].concat().into_par_iter().for_each(|spec| {
        for seed in
            0..if states(spec).is_empty() { cases::<u64>(10, 100).div_ceil(25) } else { cases(10, 100) }
        {
            let random = &mut Random(seed);
            let mut lines = correct_history(random, spec);
            let declared = text_of(&lines);
            if !is_linearizable(&declared, None) {
                passes.differences.add(format!("{spec} is not linearizable"), &declared);
                continue;
            }
            passes.expect(spec, &declared, None, random);

            // Without its name, a type may be taken for another one that has the same functions.
            lines[0].as_object_mut().unwrap().remove("spec");
            let (bare, named) = (text_of(&lines), SpecKind::from_name(spec).filter(|_| seed % 2 == 0));
            if is_linearizable(&bare, named) {
                passes.expect(&format!("{spec}, undeclared"), &bare, named, random);
            }
        }
    });
    passes.finish();
}

/// Transactions that run one after the other. The first changes a key, and the key `idle` is only read.
fn serial_transactions(random: &mut Random, change: &str) -> String {
    let empty = if change == "inc" { json!(0) } else { json!([]) };
    let (mut state, mut lines) = (BTreeMap::new(), Vec::new());

    for number in 0..2 + random.below(6) {
        let mut steps = Vec::new();
        if number == 0 || random.chance(50) {
            let key = random.one(&["a", "b"]);
            match state.entry(key).or_insert_with(|| empty.clone()) {
                Value::Array(items) => items.push(json!(number + 1)),
                sum => *sum = json!(sum.as_i64().unwrap() + number + 1),
            }
            steps.push(json!([change, key, number + 1]));
        }
        for _ in 0..=random.below(3) {
            let key = random.one(&["a", "b", "idle"]);
            let untouched = random.one(&[Value::Null, empty.clone()]);
            steps.push(json!(["r", key, state.get(key).unwrap_or(&untouched)]));
        }
        let (process, start) = (random.below(3), 2 * number);
        lines.push(
            json!({ "process": process, "f": "txn", "value": steps, "start": start, "end": start + 1 }),
        );
    }
    text_of(&lines)
}

#[test]
fn serial_transactions_satisfy_all_levels() {
    let passes = Passes::default();
    for seed in 0..cases(4, 40) {
        let random = &mut Random(seed);
        for change in ["inc", "append"] {
            passes.expect(change, &serial_transactions(random, change), None, random);
        }
    }
    passes.finish();
}

#[test]
fn an_unchanged_key_has_no_other_value() {
    for (header, change, found) in [
        (json!({ "tribunal": 1 }), "inc", json!(1)),
        (json!({ "tribunal": 1, "initial": 5 }), "inc", json!(0)),
        (json!({ "tribunal": 1 }), "write", json!(0)),
        (json!({ "tribunal": 1, "initial": [7, 8] }), "add", json!([7, 7])),
        (json!({ "tribunal": 1, "initial": [7, 8] }), "add", json!(null)),
        (json!({ "tribunal": 1, "initial": [7, 8] }), "append", json!([8, 7])),
    ] {
        let text = text_of(&[
            header,
            json!({ "process": 0, "f": change, "key": "a", "value": 1 }),
            json!({ "process": 1, "f": "read", "key": "b", "value": found }),
        ]);
        let model = Model::from_name("read-committed").unwrap();
        let verdict = check(&read(&text).unwrap(), model, &Options::default()).unwrap().verdict;
        assert!(matches!(verdict, Decision::Violated(_)), "{text}");
    }
}

/// The engine checks such a type as a register, and leaves out of its counterexamples what a register allows.
#[test]
fn the_certificates_of_a_user_defined_register_are_confirmed() {
    const KNOB: &str = r#"fn initial() { #{ at: 0 } }
fn reads(f) { f == "show" }
fn step(state, f, value, result) { if f == "choose" { #{ at: value } } else if result == state.at { state } }
"#;
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name).to_string_lossy().into_owned();
    let (spec, history, results) = (path("knob.rhai"), path("history.jsonl"), path("results.json"));
    std::fs::write(&spec, KNOB).unwrap();

    let mut violated = 0;
    for seed in 0..cases(6, 60) {
        let random = &mut Random(seed);
        let lines: Vec<Value> = (0..3 + random.below(5))
            .map(|process| {
                let (f, start) = (random.one(&["choose", "show"]), 3 * process + random.below(4));
                let (value, end) = (random.below(3), start + random.below(12));
                json!({ "process": process, "f": f, "value": value, "start": start, "end": end })
            })
            .collect();
        let text = text_of(&lines);
        std::fs::write(&history, &text).unwrap();

        let models = "linearizable,sequential";
        let (code, said) = run(&["check", "--spec", &spec, "-m", models, "-o", &results, &history], "");
        assert!(matches!(code, 0 | 1 | 4), "{said}\n{text}");
        violated += u64::from(code == 1);

        let (code, said) = run(&["certify", "--spec", &spec, &history, &results], "");
        assert_eq!(code, 0, "{said}\n{text}");
    }
    assert!(violated > cases(6, 60) / 4, "{violated}");
}
