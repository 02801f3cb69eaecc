//! Clients that send a request again after a timeout, against a store that does or does not recognise it.

use crate::support::{folder, run_in, said};
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal::report::WarningKind;
use tribunal::{Check, Model};
use tribunal_formats::Mapping;

const MAPPING: &str = "[read]\nfields = { request = \"ticket\" }\n";

const CORE: [&str; 7] =
    ["linearizable", "sequential", "causal", "fifo", "release", "entry", "client-centric"];

/// A register, and the log of its clients.
#[derive(Default)]
struct Store {
    deduplicates: bool,
    applied: BTreeSet<u32>,
    value: Option<u32>,
    /// Some read has seen a value come back, after its client had seen that replaced.
    shows_duplicate: bool,
    seen: [Vec<Option<u32>>; 3],
    log: Vec<Value>,
}

impl Store {
    /// With `interleaves`, a client may read between two attempts.
    fn run(deduplicates: bool, interleaves: bool, rng: &mut Rng) -> Self {
        let (mut store, mut unanswered) = (Self { deduplicates, ..Self::default() }, [None; 3]);
        for ticket in 100..160 {
            let client = rng.usize(..3);
            let may_read = interleaves || unanswered[client].is_none();
            if client == 2 || may_read && rng.u8(..3) == 0 {
                store.read(client, ticket);
                continue;
            }

            let ticket = unanswered[client].unwrap_or(ticket);
            let outcome = rng.choice(["ok", "ok", "info", "info", "fail"]).unwrap();
            store.write(client, ticket, outcome, outcome == "ok" || outcome == "info" && rng.u8(..4) > 0);
            unanswered[client] = (outcome != "ok" && rng.u8(..8) > 0).then_some(ticket);
        }
        store
    }

    fn read(&mut self, client: usize, ticket: u32) {
        let seen = &mut self.seen[client];
        self.shows_duplicate |= seen.contains(&self.value) && seen.last() != Some(&self.value);
        seen.push(self.value);
        self.log.push(
            json!({ "process": client, "f": "read", "value": self.value, "outcome": "ok", "ticket": ticket }),
        );
    }

    fn write(&mut self, client: usize, ticket: u32, outcome: &str, arrives: bool) {
        if arrives && (self.applied.insert(ticket) || !self.deduplicates) {
            self.value = Some(10 * ticket);
        }
        self.log.push(json!({ "process": client, "f": "write", "value": 10 * ticket, "outcome": outcome, "ticket": ticket }));
    }

    fn text(&self, as_events: bool) -> String {
        let mut lines = Vec::new();
        for (at, record) in self.log.iter().enumerate() {
            let mut record = record.clone();
            if as_events {
                record["type"] = record.as_object_mut().unwrap().remove("outcome").unwrap();
                let mut invocation = record.clone();
                invocation["type"] = json!("invoke");
                if record["f"] == "read" {
                    invocation["value"] = Value::Null;
                }
                lines.push(invocation.to_string());
            } else {
                (record["start"], record["end"]) = (json!(2 * at), json!(2 * at + 1));
            }
            lines.push(record.to_string());
        }
        lines.join("\n") + "\n"
    }
}

fn check(model: &str, text: &str) -> u8 {
    // These runs have no locks for the models that need some.
    let check = Check::new(model.parse::<Model>().unwrap())
        .allow(WarningKind::UncheckedLocks)
        .allow(WarningKind::Untested);
    check.mapping(Mapping::from_toml(MAPPING, "").unwrap()).bytes(text).exit_code()
}

fn with_duplicate(seeds: u64, interleaves: bool) -> impl Iterator<Item = (u64, String)> {
    let stores =
        (0..seeds).map(move |seed| (seed, Store::run(false, interleaves, &mut Rng::with_seed(seed))));
    stores.filter(|(_, store)| store.shows_duplicate).map(|(seed, store)| (seed, store.text(seed % 2 == 0)))
}

#[test]
fn a_store_that_deduplicates_passes_every_core_model() {
    for seed in 0..tribunal_tiers::cases(20, 200) {
        let mut rng = Rng::with_seed(seed);
        let text = Store::run(true, rng.bool(), &mut rng).text(rng.bool());
        for model in CORE {
            assert_eq!(check(model, &text), 0, "seed {seed}, {model}\n{text}");
        }
    }
}

#[test]
fn a_request_that_is_seen_twice_is_a_violation_or_else_a_doubt() {
    let runs = Vec::from_iter(with_duplicate(tribunal_tiers::cases(40, 200), false));
    assert!(runs.len() > 3);

    for (seed, text) in runs {
        for model in ["linearizable", "sequential", "causal", "fifo"] {
            assert_eq!(check(model, &text), 1, "seed {seed}, {model}\n{text}");
        }

        for name in ["ticket", "request_id"] {
            let report = Check::new(Model::Linearizable).bytes(text.replace("ticket", name));
            let mut notes = report.results().flat_map(|result| result.notes());
            let is_offered = notes
                .any(|note| note.is_warning() && note.to_string().contains(&format!("request = {name:?}")));
            assert!(report.exit_code() == 4 && is_offered, "seed {seed}: {report}");
        }
    }
}

#[test]
fn the_other_commands_follow_or_refuse_by_name() {
    for (seed, text) in with_duplicate(200, false).take(2).chain(with_duplicate(200, true).take(4)) {
        let folder = folder(&[("run", &text), ("own.toml", MAPPING)]);
        let run = |args: &[&str]| run_in(folder.path(), &[args, &["--mapping", "own.toml"]].concat());

        assert!(said(&run(&["check", "run"])).contains("retried on line"), "seed {seed}");
        assert_eq!(run(&["check", "run", "--format=jsonl", "-o", "result"]).code, 1);
        assert_eq!(run(&["certify", "run", "result"]).code, 0, "seed {seed}");

        for (command, file) in [("convert", "all.jsonl"), ("shrink", "few.jsonl")] {
            run(&[command, "run", "-o", file]);
            assert_eq!(run_in(folder.path(), &["check", file]).code, 1, "seed {seed}: {command}");
        }

        let monitored = run(&["monitor", "run"]);
        assert!(monitored.code == 2 && monitored.err.contains("`request`"), "{}", monitored.err);
    }
}
