//! What users of replicated stores ask for, on histories that aim at it: sets of session guarantees, and lists that converge.

use crate::doors::run;
use rayon::prelude::*;
use serde_json::{Value, json};
use tribunal_checker::model::Guarantees;
use tribunal_definitions::generate::{Random, Replicas};
use tribunal_definitions::record::{History, Machines};
use tribunal_definitions::satisfies;
use tribunal_tiers::cases;

fn text(lines: &[Value]) -> String {
    lines.iter().map(|line| line.to_string() + "\n").collect()
}

fn objects(text: &str) -> Vec<Value> {
    text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

/// The results of `check`, once `certify` has verified them, and `profile` has agreed. Calls of a client may overlap.
fn results(history: &str, models: &str) -> Vec<Value> {
    let folder = tempfile::tempdir().unwrap();
    let [file, mapping] = [("h.jsonl", history), ("m.toml", "overlap = true")].map(|(name, content)| {
        std::fs::write(folder.path().join(name), content).unwrap();
        folder.path().join(name).to_string_lossy().into_owned()
    });
    let command = |args: &[&str], input: &str| {
        objects(&run(&[args, &["--mapping", &mapping, "--format=jsonl", "--threads=1"]].concat(), input).1)
    };

    let checked = command(&["check", &file, "-m", models], "");
    let certified = command(&["certify", &file, "-"], &text(&checked));
    let profiled = command(&["profile", &file, "--require", models], "");
    assert_eq!(checked.len(), models.split(',').count(), "{history}");

    for (at, result) in checked.iter().enumerate() {
        let entry = profiled.iter().find(|entry| entry["model"] == result["model"]).expect(history);

        // With overlap and repeated values, a core of the encoded history may be too large to enumerate.
        let may_be_large = result["verdict"] == "violated" && result["certificate"].get("clocked").is_some();
        let verification = &certified[at]["verification"];
        assert!(
            verification == "verified" || may_be_large && verification == "unverified",
            "{}\n{result}\n{history}",
            certified[at]
        );
        assert_eq!(entry["verdict"], result["verdict"], "{entry}\n{history}");
    }
    checked
}

fn holds(history: &str, model: &str) -> bool {
    let machines = Machines { clock_error: 0, least_gap: Some(1) };
    satisfies(&History { machines, ..History::read(history) }, model).unwrap()
}

/// Few clients, whose reads return any earlier value.
fn registers(random: &mut Random) -> String {
    let (keys, values, overlaps) = (1 + random.below(2), random.one(&[2, 9, 9]), random.one(&[0, 40]));
    let mut lines = vec![json!({ "tribunal": 1, "spec": "register" })];
    let mut written = vec![vec![Value::Null]; keys as usize];

    for (step, writes) in (0..).zip([100, 70, 60, 50, 50, 0, 0, 0]) {
        let key = random.below(keys) as usize;
        let end = 10 * step + if random.chance(overlaps) { 25 } else { 5 };
        let mut line = json!({ "process": random.below(2), "key": key, "start": 10 * step, "end": end });

        if random.chance(writes) {
            (line["f"], line["value"]) = (json!("write"), json!(step % values));
            line["outcome"] = json!(if random.chance(15) { "info" } else { "ok" });
            written[key].retain(|value| !value.is_null() || random.chance(40));
            written[key].push(json!(step % values));
        } else {
            (line["f"], line["value"]) = (json!("read"), random.one(&written[key]));
        }
        lines.push(line);
    }
    text(&lines)
}

#[test]
fn each_set_of_guarantees_follows_its_definition() {
    let models = Vec::from_iter(Guarantees::sets().map(Guarantees::name));
    (0..cases::<u64>(6, 60)).into_par_iter().for_each(|seed| {
        let history = &registers(&mut Random(seed << 8));
        for (model, result) in models.iter().zip(results(history, &models.join(","))) {
            assert_eq!(result["verdict"] == "consistent", holds(history, model), "{model}\n{history}");
        }

        for result in results(history, "monotonic-writes,writes-follow-reads") {
            let pair = format!("monotonic-reads+{}", result["model"].as_str().unwrap());
            let needs_pair = holds(history, "monotonic-reads") && !holds(history, &pair);
            assert_eq!(result["problems"][0]["kind"] == "violated-pair", needs_pair, "{result}\n{history}");
        }
    });
}

#[test]
fn lists_converge_by_the_definition_as_operations_and_as_transactions() {
    (0..cases::<u64>(12, 100)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed << 8);
        let store = Replicas { spec: "append-list", ..Replicas::any(random, 9) };
        let mut lines = objects(&store.history(random));
        for (step, line) in lines.iter_mut().enumerate().skip(1) {
            (line["start"], line["end"]) = (json!(10 * step), json!(10 * step + random.one(&[5, 5, 15])));
        }
        let operations = text(&lines);

        lines[0].as_object_mut().unwrap().remove("spec");
        for line in &mut lines[1..] {
            let key = line.as_object_mut().unwrap().remove("key");
            line["value"] = json!([[if line["f"] == "read" { "r" } else { "append" }, key, line["value"]]]);
            line["f"] = json!("txn");
        }

        for history in [&operations, &text(&lines)] {
            let is_pass = results(history, "eventual")[0]["verdict"] == "consistent";
            assert_eq!(is_pass, holds(&operations, "eventual"), "{history}");
        }
    });
}

#[test]
fn clients_that_change_replicas_converge_by_the_definition() {
    (0..cases::<u64>(40, 400)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed << 8 | 1);
        let lists = Replicas { spec: "append-list", ..Replicas::any(random, 9) }.history(random);
        for history in [lists, registers(random)] {
            let mut lines = objects(&history);
            for (step, line) in lines.iter_mut().enumerate().skip(1) {
                line["start"] = json!(10 * step);
                line["end"] = json!(10 * step + 5);
                line["replica"] = json!(random.below(2));
            }
            let history = &text(&lines);
            let is_pass = results(history, "eventual")[0]["verdict"] == "consistent";
            assert_eq!(is_pass, holds(history, "eventual"), "{history}");
        }
    });
}
