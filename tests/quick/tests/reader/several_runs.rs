//! Runs on new stores that were appended to one file.

use super::simulated::{Syntax, events, registers, seeds};
use fastrand::Rng;
use serde_json::{Value, json};
use tribunal::{Check, Model};
use tribunal_formats::Mapping;

/// Two or three correct runs. Either the clock goes on, or it starts again and the clients are new.
fn runs(rng: &mut Rng, is_one_clock: bool) -> Vec<Value> {
    let (mut all, mut offset) = (Vec::new(), 0);
    let has_same_values = rng.bool();
    for run in 0..rng.i64(2..4) {
        let count = rng.i64(8..40);
        for mut operation in registers(rng, count, if has_same_values { 100 } else { 100 * (run + 1) }) {
            let (fields, more) =
                if is_one_clock { (&["start", "end"][..], offset) } else { (&["process"][..], 10 * run) };
            for &field in fields {
                operation[field] = json!(operation[field].as_i64().unwrap() + more);
            }
            all.push(operation);
        }
        offset += 10 * count + rng.choice([100, 5_000, 1_000_000]).unwrap();
    }
    all
}

#[test]
fn appended_runs_are_the_other_reading_of_a_violation() {
    let mut asked = 0;
    for (seed, mut rng) in seeds(60) {
        let is_one_clock = rng.u8(..3) > 0;
        let operations = runs(&mut rng, is_one_clock);
        let records = if is_one_clock && rng.bool() { events(&operations) } else { operations };
        let text = rng.choice(Syntax::ALL).unwrap().write(&records);

        let report = Check::new(Model::Linearizable).bytes(&text);
        assert_ne!(report.exit_code(), 1, "seed {seed}\n{report}{text}");
        if report.exit_code() == 2 {
            assert!(report.to_string().contains("another run begins there"), "seed {seed}\n{report}");
            let as_one =
                Check::new(Model::Linearizable).mapping(Mapping::from_toml("infer = false", "").unwrap());
            assert_eq!(as_one.bytes(&text).exit_code(), 1, "seed {seed}\n{text}");
            asked += 1;
        }
    }
    assert!(asked > 30, "{asked}");
}

#[test]
fn a_violation_stands_unless_runs_explain_it() {
    for (seed, mut rng) in seeds(20) {
        let assert_violated = |text: String| {
            let report = Check::new(Model::Linearizable).bytes(&text);
            assert_eq!(report.exit_code(), 1, "seed {seed}\n{report}{text}");
        };

        let mut operations = runs(&mut rng, true);
        let text = Syntax::Lines.write(&operations);
        assert_violated(format!("{{\"tribunal\":1}}\n{text}"));

        // The nemesis was at work in each pause.
        let mut with_faults = events(&operations);
        for at in (1..with_faults.len()).rev() {
            let [before, after] = [at - 1, at].map(|at| with_faults[at]["time"].as_i64().unwrap());
            if after - before > 50 {
                let fault = json!({ "type": "info", "process": "nemesis", "f": "kill", "time": before + 25 });
                with_faults.insert(at, fault);
            }
        }
        assert_violated(rng.choice(Syntax::ALL).unwrap().write(&with_faults));

        // A run is violated by itself.
        let end = operations.last().unwrap()["end"].as_i64().unwrap();
        let lost = |at: i64| json!({ "process": 0, "f": "read", "key": "k0", "value": null, "start": at, "end": at + 5 });
        operations.push(lost(end + 1));
        assert_violated(Syntax::Lines.write(&operations));

        // Final reads are no run.
        let mut operations = registers(&mut rng, 20, 100);
        operations.extend((0..6).map(|read| lost(9_000 + 10 * read)));
        assert_violated(Syntax::Lines.write(&operations));
    }
}
