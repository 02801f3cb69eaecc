//! The weak models on sets, lists and counters: verdicts, certificates, implications and reports.

use rayon::prelude::*;
use serde_json::{Value, json};
use tribunal::{History, Model};
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::{Certificate, Refutation};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::limits::Procedures;
use tribunal_checker::model::implied;
use tribunal_checker::naive::{NaiveOptions, judge};
use tribunal_checker::spec::infer;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, Replicas};
use tribunal_definitions::replicated::{GUARANTEES, MODELS};
use tribunal_definitions::{record, satisfies};
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

/// Without these procedures the replay decides what it can, and without all of them the solver does.
const WITHOUT: [&[&str]; 3] =
    [&[], &["saturation", "stronger-model"], &["saturation", "stronger-model", "assumed-sources"]];

fn read(text: &str) -> History {
    read_bytes(text.as_bytes(), "case", &ReadOptions::new()).unwrap().remove(0).history.unwrap()
}

/// All named models, and one set of two or three guarantees.
fn models(random: &mut Random) -> Vec<Model> {
    let mut set = GUARANTEES.to_vec();
    for _ in 0..=random.below(2) {
        set.remove(random.below(set.len() as i64) as usize);
    }
    MODELS
        .into_iter()
        .chain(GUARANTEES)
        .chain([&*set.join("+")])
        .map(|name| Model::from_name(name).unwrap())
        .collect()
}

fn certificate(history: &History, model: Model, without: &[&str]) -> Option<Certificate> {
    let procedures = Procedures::without(without.iter().map(|&name| name.into()).collect());
    match procedures.during(|| check(history, model, &Options::default())).unwrap().verdict {
        Decision::Consistent(witness) => Some(Certificate::Witness(witness)),
        Decision::Violated(refutation) => Some(Certificate::Refutation(refutation)),
        Decision::Unknown(_) => None,
    }
}

fn is_pass(certificate: &Certificate) -> bool {
    matches!(certificate, Certificate::Witness(_))
}

fn verified(history: &History, model: Model, certificate: &Certificate) -> Verification {
    verify(history, model, infer(history).unwrap(), certificate, &VerifyOptions::default()).unwrap()
}

/// Runs a test on many histories. It reports a fault by the function that it gets.
fn on_histories(count: u64, steps: usize, test: impl Fn(&mut Random, &str, &dyn Fn(bool, String)) + Sync) {
    let differences = Differences::default();
    (0..count).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed << 8);
        let text = Replicas::any(random, steps).history(random);
        test(random, &text, &|holds, fault| {
            if !holds {
                differences.add(fault.replace(char::is_numeric, ""), &text);
            }
        });
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn verdicts_and_implications_are_those_of_the_definitions() {
    on_histories(cases(40, 400), 8, |random, text, require| {
        let (recorded, history) = (record::History::read(text), read(text));
        let defined = |model: Model| (model, satisfies(&recorded, model.name()).unwrap());
        let verdicts: Vec<(Model, bool)> = models(random).into_iter().map(defined).collect();

        for &(model, holds) in &verdicts {
            for without in WITHOUT {
                let found = certificate(&history, model, without).expect("a verdict");
                let verification = verified(&history, model, &found);
                require(is_pass(&found) == holds, format!("{model} without {without:?} should be {holds}"));
                require(
                    verification == Verification::Verified,
                    format!("{model} without {without:?}: {verification:?}"),
                );
            }
            let enumerated = judge(&history, model, &NaiveOptions::default()).unwrap();
            require(
                enumerated.is_consistent() == holds,
                format!("the enumeration of {model} should be {holds}"),
            );
        }

        for &(stronger, _) in verdicts.iter().chain([&defined(Model::Sequential)]).filter(|verdict| verdict.1)
        {
            for weaker in implied(stronger, |_| true) {
                require(!verdicts.contains(&(weaker, false)), format!("{stronger} does not imply {weaker}"));
            }
        }
    });
}

#[test]
fn the_solver_agrees_on_longer_histories() {
    on_histories(cases(10, 100), 22, |random, text, require| {
        let history = read(text);
        for model in models(random) {
            let found = [WITHOUT[0], WITHOUT[2]]
                .map(|without| certificate(&history, model, without).expect("a verdict"));
            require(is_pass(&found[0]) == is_pass(&found[1]), format!("{model} has two verdicts"));

            for found in found
                .iter()
                .filter(|found| !matches!(found, Certificate::Refutation(Refutation::Core { .. })))
            {
                let verification = verified(&history, model, found);
                require(verification == Verification::Verified, format!("{model}: {verification:?}"));
            }
        }
    });
}

/// The same history, in which one operation has the process or the value of another of its kind, or no answer.
fn changed(random: &mut Random, text: &str) -> String {
    let mut lines: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let (other, at) = (random.one(&lines[1..]), 1 + random.below(lines.len() as i64 - 1) as usize);

    match random.below(4) {
        0 => lines[at]["outcome"] = json!("info"),
        _ if other["f"] == lines[at]["f"] => lines[at]["value"] = other["value"].clone(),
        _ => lines[at]["process"] = other["process"].clone(),
    }
    lines.iter().map(|line| format!("{line}\n")).collect()
}

#[test]
fn no_certificate_of_another_model_or_history_proves_a_wrong_verdict() {
    on_histories(cases(40, 400), 10, |random, text, require| {
        let texts = [text.to_owned(), changed(random, text), changed(random, text)];
        let (histories, models) = (texts.map(|text| read(&text)), models(random));
        let questions =
            histories.iter().flat_map(|history| models.iter().map(move |&model| (history, model)));
        let answers: Vec<_> = questions
            .map(|(history, model)| (history, model, certificate(history, model, &[]).unwrap()))
            .collect();

        for (history, model, own) in &answers {
            for (_, of, other) in answers.iter().filter(|other| is_pass(&other.2) != is_pass(own)) {
                let mut forged = other.clone();
                if let (
                    Certificate::Witness(tribunal_checker::certificate::Witness::Visibility(visibility)),
                    true,
                ) = (&mut forged, random.chance(70))
                {
                    visibility.model = *model;
                }
                require(
                    verified(history, *model, &forged) != Verification::Verified,
                    format!("{model} accepts {} of {of}", is_pass(other)),
                );
            }
        }
    });
}

#[test]
fn long_histories_of_correct_stores_pass() {
    for (spec, removals, keys) in [("set", 0, 3), ("set", 40, 3), ("append-list", 0, 3), ("counter", 0, 1)] {
        for converges in [false, true] {
            let store = Replicas {
                spec,
                steps: 600,
                clients: 5,
                keys,
                converges,
                faults: 0,
                removals,
                repeats: 0,
                answers: 0,
                timeouts: 3,
            };
            let history = read(&store.history(&mut Random(1)));
            let strongest = if converges { Model::CausalConvergent } else { Model::Causal };

            for model in implied(strongest, |_| true)
                .into_iter()
                .chain([strongest])
                .filter(|model| model.is_replicated())
            {
                let witness = certificate(&history, model, &[]).filter(is_pass);
                let verification = witness.map(|witness| verified(&history, model, &witness));
                assert_eq!(verification, Some(Verification::Verified), "{model} on {store:?}");
            }
        }
    }
}

/// The results of the program as JSON.
fn results(arguments: &[&str], text: &str) -> Vec<Value> {
    let arguments = ["tribunal"].iter().chain(arguments).chain(&["--format", "jsonl", "-"]).copied();
    let mut output = Vec::new();
    tribunal_cli::run(arguments, std::io::Cursor::new(text.to_owned()), &mut output, &mut Vec::new());
    serde_json::Deserializer::from_slice(&output).into_iter().map(Result::unwrap).collect()
}

#[test]
fn each_violation_is_explained_and_profile_agrees() {
    on_histories(cases(15, 150), 10, |_, text, require| {
        let all = [&MODELS[..], &GUARANTEES].concat();
        let (checked, profiled) =
            (results(&["check", "-m", &all.join(",")], text), results(&["profile"], text));
        require(checked.len() == all.len(), "a result is missing".into());

        for result in checked {
            let (model, verdict) = (&result["model"], &result["verdict"]);
            let is_blamed = result.to_string().contains(r#""claim":"misfit""#);
            require(
                verdict == "consistent" || verdict == "violated" && is_blamed,
                format!("{model}: {verdict} blames nothing"),
            );

            let agrees = |entry: &Value| {
                ["model", "verdict", "spec"].iter().all(|&field| entry[field] == result[field])
            };
            require(profiled.iter().any(agrees), format!("the profile of {model} differs"));
        }
    });
}

#[test]
fn lists_have_the_same_verdicts_as_strings_and_as_transactions() {
    let piece = |element: &Value| format!("{element};");
    let string = |value: &Value| {
        json!(value.as_array().map_or_else(|| piece(value), |list| list.iter().map(piece).collect()))
    };

    on_histories(cases(40, 400), 12, |random, text, require| {
        let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        let as_string = |mut line: Value| {
            let field = if line["f"].is_null() { "initial" } else { "value" };
            line[field] = string(&line[field]);
            format!("{line}\n")
        };
        let as_transaction = |mut line: Value| {
            if let Some(key) = line.as_object_mut().unwrap().remove("key") {
                line["value"] = json!([[line["f"], key, line["value"]]]);
                line["f"] = json!("txn");
            }
            format!("{line}\n")
        };
        if !text.contains("append-list") {
            return;
        }

        let forms: [String; 3] =
            [text.into(), lines.clone().map(as_string).collect(), lines.map(as_transaction).collect()];
        let forms = forms.map(|text| read(&text));
        for model in models(random) {
            let verdicts =
                forms.each_ref().map(|history| certificate(history, model, &[]).as_ref().map(is_pass));
            require(verdicts == [verdicts[0]; 3], format!("{model}: {verdicts:?}"));
        }
    });
}

#[test]
fn a_stream_gets_the_verdict_of_its_history() {
    on_histories(cases(10, 60), 10, |random, text, require| {
        let as_events = |line: &str| {
            let mut call: Value = serde_json::from_str(line).unwrap();
            let outcome = call.as_object_mut().unwrap().remove("outcome").unwrap_or(json!("ok"));
            let mut answer = call.clone();
            answer["type"] = outcome;
            call["type"] = json!("invoke");
            if call["f"].is_null() { format!("{line}\n") } else { format!("{call}\n{answer}\n") }
        };

        let (events, model) = (text.lines().map(as_events).collect::<String>(), random.one(&MODELS));
        let verdict = |command: &str, text: &str| {
            results(&[command, "-m", model], text).pop().map(|result| result["verdict"].clone())
        };
        require(
            verdict("monitor", &events) == verdict("check", text),
            format!("the monitor of {model} differs"),
        );
    });
}
