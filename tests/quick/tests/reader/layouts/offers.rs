//! Follows every entry that a check offers for a correct run whose mapping is incomplete.

use super::recorder::{Entry, Recorder, toml};
use crate::reader::mapping::trials::entries_in;
use crate::support::{objects, pipe_in};
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;
use toml::Table;

/// A user follows this many entries in a row.
const STEPS: usize = 6;

/// Gives a run the results of a store that performs each call at a random instant within it.
fn make_correct(run: &mut [Value], rng: &mut Rng) {
    // The first two ticks belong to an attempt that is retried.
    let mut instants = Vec::from_iter(run.iter_mut().map(|record| {
        let [start, end] = ["start", "end"].map(|time| record[time].as_i64().unwrap());
        (rng.i64(start + 3..end), record)
    }));
    instants.sort_by_key(|(instant, _)| *instant);

    let mut store: BTreeMap<String, Value> = BTreeMap::new();
    for (_, record) in instants {
        let is_ok = record["outcome"] == "ok";
        let has_effect = is_ok || record["outcome"] == "info" && rng.bool();
        let held = store.entry(record["key"].to_string()).or_default();

        if record["f"] == "read" {
            if is_ok {
                record["result"] = held.clone();
            }
            continue;
        }
        if record["f"] == "cas" && !held.is_null() && rng.bool() {
            record["old"] = held.clone();
        }
        let applies = record["f"] == "write" || record["old"] == *held;
        if record["f"] == "cas" && is_ok {
            record["ok"] = json!(applies);
        }
        if has_effect && applies {
            *held = record["value"].clone();
        }
    }
}

/// The exit code of a check, and its error.
fn check(text: &str, mapping: &Table) -> (i32, String) {
    let mapping = String::from_iter(mapping.iter().map(|entry| written(entry) + "\n"));
    let args =
        ["check", "--threads=1", "--format=jsonl", "--allow=untested", "--mapping-text", &mapping, "-"];
    let ran = pipe_in(Path::new(env!("CARGO_MANIFEST_DIR")), &args, text);

    let results = objects(&ran.out);
    let result = results.first().unwrap_or_else(|| panic!("{mapping}{}", ran.err));
    (ran.code, result["error"]["message"].as_str().unwrap_or_default().into())
}

fn written((name, value): (&String, &toml::Value)) -> String {
    format!("{name:?} = {}", inline(value))
}

fn inline(value: &toml::Value) -> String {
    match value {
        toml::Value::Table(entries) => {
            format!("{{{}}}", Vec::from_iter(entries.iter().map(written)).join(","))
        }
        toml::Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(inline)).join(",")),
        scalar => serde_json::to_string(scalar).unwrap(),
    }
}

/// A mapping after a user has added an entry to it.
fn with(mapping: &Table, entry: &str) -> Table {
    let mut mapping = mapping.clone();
    for (name, value) in entry.parse::<Table>().expect(entry) {
        match (mapping.get_mut(&name), value) {
            (Some(toml::Value::Table(known)), toml::Value::Table(more)) => known.extend(more),
            (Some(toml::Value::Array(known)), toml::Value::Array(more)) => known.extend(more),
            (_, value) => _ = mapping.insert(name, value),
        }
    }
    mapping
}

/// Follows each entry of an error, and goes on as long as there is no choice. Returns how many it followed.
fn follow(text: &str, mut mapping: Table, seed: u64) -> usize {
    let (_, mut message) = check(text, &mapping);
    let mut followed = 0;

    for _ in 0..STEPS {
        let entries = entries_in(&message);
        let results = Vec::from_iter(entries.iter().map(|entry| check(text, &with(&mapping, entry))));
        followed += entries.len();

        let context = format!("seed {seed}: {message}\nleads to {results:?}\nwith {mapping:?}\n{text}");
        assert!(results.iter().all(|(_, next)| *next != message), "{context}");
        let ([entry], [(code, next)]) = (&entries[..], &results[..]) else { break };
        assert_ne!(*code, 1, "{context}");

        mapping = with(&mapping, entry);
        message = next.clone();
    }
    followed
}

/// The parts of a mapping that a user may not have thought of: each entry, and those that belong together.
fn omissions(entries: &[Entry]) -> Vec<Vec<Entry>> {
    let mut parts =
        Vec::from_iter((0..entries.len()).map(|at| [&entries[..at], &entries[at + 1..]].concat()));
    for words in
        [&["type = \"invoke\"", "type = \"ok\""][..], &["fields.start", "fields.end"], &["functions."]]
    {
        let mut rest = entries.to_vec();
        rest.retain(|(Entry::Line(text) | Entry::Rule(text))| words.iter().all(|word| !text.contains(word)));
        parts.push(rest);
    }
    parts
}

#[test]
fn the_only_offered_entry_never_convicts_a_correct_run() {
    let mut followed = 0;
    for seed in 0..tribunal_tiers::cases(12, 100) {
        let mut rng = Rng::with_seed(seed);
        let overlaps = rng.u8(..3) == 0;
        let mut run = super::run(overlaps, &mut rng);
        run.truncate(40);
        make_correct(&mut run, &mut rng);

        let mut recorder = Recorder::new(&run, overlaps, seed % 2 == 0, rng);
        let text = recorder.text();
        let (code, message) = check(&text, &toml(&recorder.entries).parse().unwrap());
        assert_eq!(code, 0, "seed {seed}: {message}\n{text}");

        for entries in omissions(&recorder.entries) {
            followed += follow(&text, toml(&entries).parse().unwrap(), seed);
        }
    }
    assert!(followed > 20, "only {followed} entries were offered");
}
