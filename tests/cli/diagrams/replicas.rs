//! Violations in histories with logs name their guarantee, and are drawn by replica.

use super::{both_have, reports};
use crate::support::{folder, holds, run_in};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::Path;
use tribunal::{Check, Model};

const GUARANTEES: [&str; 4] =
    ["monotonic-reads", "monotonic-writes", "read-your-writes", "writes-follow-reads"];

#[test]
fn figures_are_drawn_by_replica() {
    let litmus = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/litmus");
    let textbook = GUARANTEES.map(|name| format!("textbook/{name}-b.hist"));
    let late = ["mw-reversed", "ryw-late"].map(|name| format!("terry/replica-{name}.hist"));

    let report = |file: &String| run_in(&litmus, &["check", "-m", "client-centric", file]).out;
    holds("replicas.txt", &textbook.iter().chain(&late).map(report).collect::<String>());
}

#[test]
fn no_model_names_a_process_that_the_figure_lacks() {
    let folder = folder(&[(
        "h.hist",
        "L1: WS(k7) R(k7) WS(k7;k8) R(k8)\nL2:                              WS(k7) R(k7)\n",
    )]);

    for model in ["client-centric", "causal", "sequential", "linearizable"] {
        let ran = run_in(folder.path(), &["check", "h.hist", "-m", model, "--report", "page.html"]);
        assert!(ran.out.contains("\n    L1  ") && ran.out.contains("\n    L2  "), "{}", ran.out);

        let both = ran.out + &std::fs::read_to_string(folder.path().join("page.html")).unwrap();
        for invented in ["k8's", "k8 wrote", "k8 had", "<td>k8<", "P read"] {
            assert!(!both.contains(invented), "{model}: {invented}");
        }
    }
}

#[test]
fn a_recording_names_its_clients_and_which_of_two_equal_writes_is_missing() {
    let lines = [
        json!({"process": "bob", "f": "write", "key": "x", "value": 1}),
        json!({"replica": "west", "log": [0]}),
        json!({"process": "ann", "f": "write", "key": "x", "value": 1, "replica": "east"}),
        json!({"process": "ann", "f": "read", "key": "x", "value": 1, "replica": "west"}),
    ];
    let sentence = "read-your-writes: ann wrote x = 1 at east, and then read at west, which had not applied x = 1 of line 3.";
    both_have(&reports(&lines, "client-centric"), &[sentence, "ann moves", "ann: read"]);
}

/// A random run of two clients and three replicas, with every headline that is true of it.
#[derive(Default)]
struct Simulation {
    lines: Vec<Value>,
    operations: usize,
    /// The writes that each replica has applied. A write's value is its id.
    logs: [Vec<usize>; 3],
    /// For each client: `wrote` or `read`, the write, and the replica.
    sessions: [Vec<(&'static str, usize, usize)>; 2],
    truths: Vec<String>,
}

impl Simulation {
    fn of(seed: u64) -> Self {
        let mut state = seed;
        let mut random = |bound: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) as usize % bound
        };

        let mut run = Self::default();
        for _ in 0..10 {
            let (client, replica, written) = (random(2), random(3), run.logs.concat());
            match random(5) {
                0 | 1 if !run.logs[replica].is_empty() => run.read(client, replica),
                0..=3 if !written.is_empty() => run.apply(replica, written[random(written.len())]),
                _ => run.write(client, replica),
            }
        }
        (0..2).for_each(|client| run.compare_writes(client));
        run
    }

    fn record(&mut self, client: usize, [f, verb]: [&'static str; 2], value: usize, replica: usize) {
        self.lines.push(json!({"process": client, "f": f, "value": value, "replica": format!("R{replica}")}));
        self.sessions[client].push((verb, value, replica));
        self.operations += 1;
    }

    fn apply(&mut self, replica: usize, write: usize) {
        if !self.logs[replica].contains(&write) {
            self.logs[replica].push(write);
            self.lines.push(json!({"replica": format!("R{replica}"), "log": [write]}));
        }
    }

    fn write(&mut self, client: usize, replica: usize) {
        let write = self.operations;
        self.record(client, ["write", "wrote"], write, replica);
        self.apply(replica, write);
    }

    fn read(&mut self, client: usize, replica: usize) {
        let log = &self.logs[replica];
        for (verb, write, at) in self.sessions[client].iter().filter(|step| !log.contains(&step.1)) {
            let guarantee = if *verb == "read" { "monotonic-reads" } else { "read-your-writes" };
            self.truths.push(format!(
                "{guarantee}: P{client} {verb} {write} at R{at}, and then read at R{replica}, which had not applied {write}"
            ));
        }
        self.record(client, ["read", "read"], log[log.len() - 1], replica);
    }

    fn compare_writes(&mut self, client: usize) {
        let session = &self.sessions[client];
        let writes = session.iter().enumerate().filter(|(_, step)| step.0 == "wrote");
        let pairs =
            writes.flat_map(|(place, write)| session[..place].iter().map(move |earlier| (earlier, write)));

        for ((verb, first, at), (_, second, then_at)) in pairs {
            let guarantee = if *verb == "read" { "writes-follow-reads" } else { "monotonic-writes" };
            let did = format!("P{client} {verb} {first} at R{at}, and then wrote {second} at R{then_at}");

            for (replica, log) in self.logs.iter().enumerate() {
                if log.iter().find(|write| [first, second].contains(write)) == Some(second) {
                    let how = if log.contains(first) { "before" } else { "without" };
                    self.truths
                        .push(format!("{guarantee}: {did}, but R{replica} applied {second} {how} {first}"));
                }
            }
        }
    }
}

#[test]
fn every_headline_is_true_of_a_simulated_run() {
    let mut named = BTreeSet::new();

    for seed in 0..tribunal_tiers::by_tier(60, 1_000) {
        let run = Simulation::of(seed);
        let text: String = run.lines.iter().map(|line| format!("{line}\n")).collect();

        for model in GUARANTEES.into_iter().chain(["client-centric"]) {
            let report = Check::new(model.parse().unwrap()).bytes(&text);
            let mut truths =
                run.truths.iter().filter(|truth| model == "client-centric" || truth.starts_with(model));

            let Some(explanation) = report.results().next().unwrap().explanation() else {
                assert_eq!(truths.next(), None, "{text}{report}");
                continue;
            };
            assert!(truths.any(|truth| truth == explanation.summary()), "{text}{report}");
            assert!(report.to_string().contains("\n    R"), "{report}");
            named.insert(model);
        }
    }
    assert_eq!(named.len(), GUARANTEES.len() + 1);
}

#[test]
fn a_read_that_contradicts_its_own_replica_blames_no_guarantee() {
    let model: Model = "read-your-writes".parse().unwrap();
    let report = Check::new(model).bytes("L1: W(x1) W(x2) WS(x1;x2) R(x1)");

    assert_eq!(
        report.results().next().unwrap().explanation().unwrap().summary(),
        "A read contradicts the log of its replica: the client read x1 at L1, but the last write to x that L1 had applied was x2"
    );
}
