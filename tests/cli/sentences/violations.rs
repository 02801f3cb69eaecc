//! Generated violations of all kinds, with their claims.

use super::{anomalies, forged, run, spoil};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::LazyLock;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_claims::{Claim, Counterexample};
use tribunal_formats::{ReadOptions, read_bytes};

pub(super) struct Violation {
    pub(super) text: String,
    pub(super) history: History,
    pub(super) model: Model,
    pub(super) spec: SpecKind,
    pub(super) claims: Vec<Claim>,
    pub(super) result: Value,
}

pub(super) static VIOLATIONS: LazyLock<Vec<Violation>> = LazyLock::new(|| {
    let types = "register counter append-list set queue stack priority-queue mutex semaphore reentrant-mutex bag at-least-once ids growing-ids bank echo bounded-queue";
    let others = [
        ("register -k 2", "sequential,causal,fifo,client-centric,k-atomic=2,eventual"),
        ("register --cas 0.5", "linearizable,strict"),
        ("multi-register -k 2", "linearizable,serializable"),
        ("counter", "eventual"),
        ("set", "eventual"),
    ];
    let levels = "read-committed,read-atomic,snapshot-isolation,strict-serializable";

    let fixed: BTreeSet<_> = forged::forgeries().into_iter().map(|one| (one.0, one.1)).collect();
    let mut all: Vec<Violation> =
        fixed.into_iter().flat_map(|(text, model)| violations(text, model)).collect();
    for seed in 0..tribunal_tiers::cases(3, 16) {
        for (spec, models) in types.split(' ').map(|spec| (spec, "linearizable,sequential")).chain(others) {
            all.extend(violations(&jsonl(&spoiled(spec, seed)), models));
        }
        all.extend(violations(&jsonl(&anomalies::transactions(seed)), levels));
        all.extend(violations(&jsonl(&critical_sections(seed)), "weak,release,entry"));
    }
    all
});

impl Violation {
    /// The engine's verdict on a variant of the history.
    pub(super) fn holds(&self, variant: &History) -> bool {
        let options = Options { spec: Some(self.spec), ..Options::default() };
        check(variant, self.model, &options)
            .is_ok_and(|found| matches!(found.verdict, Decision::Consistent(_)))
    }

    pub(super) fn counterexample(&self) -> Option<&Counterexample> {
        self.claims
            .iter()
            .find_map(|claim| if let Claim::Counterexample(part) = claim { Some(part) } else { None })
    }
}

pub(super) fn jsonl(lines: &[Value]) -> String {
    lines.iter().map(|line| format!("{line}\n")).collect()
}

fn violations(text: &str, models: &str) -> Vec<Violation> {
    let violation = |result: Value| Violation {
        text: text.to_owned(),
        history: read_bytes(text.as_bytes(), "-", &ReadOptions::new()).unwrap().remove(0).history.unwrap(),
        model: Model::from_name(result["model"].as_str().unwrap()).unwrap(),
        spec: SpecKind::from_name(result["spec"].as_str().unwrap()).unwrap(),
        claims: serde_json::from_value(result["explanation"]["claims"].clone()).unwrap(),
        result,
    };

    let results =
        run(&format!("check --threads 1 --format jsonl --certificates inline -m {models} -"), text.into());
    results.into_iter().filter(|result| result["verdict"] == "violated").map(violation).collect()
}

/// A correct history with one changed result. In some, the clock is so coarse that many operations share an instant.
fn spoiled(spec: &str, seed: u64) -> Vec<Value> {
    let mixed = ["", "--busy 0.3", "--info 0.15 --fail 0.1", "--values 3 --busy 0.5"][seed as usize % 4];
    let mut lines = run(&format!("generate --spec {spec} -n 10 -p 3 --seed {seed} {mixed}"), String::new());
    let Some((_, ops)) = lines.split_first_mut() else { return lines };

    let mut random = fastrand::Rng::with_seed(seed);
    spoil(ops, &mut |below| random.usize(..below));

    let last = ops.iter().filter_map(|op| op["end"].as_i64()).max().unwrap_or(0);
    let tick = if seed % 3 == 1 { 1 + last / 3 } else { 1 };
    for op in ops {
        for field in ["start", "end"] {
            if let Some(time) = op[field].as_i64() {
                op[field] = json!(time / tick);
            }
        }
    }
    lines
}

/// Processes read and write two values under one lock. Reads are arbitrary, and a release may be missing.
fn critical_sections(seed: u64) -> Vec<Value> {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut lines = Vec::new();

    for process in 0..random.usize(2..4) {
        lines.push(json!({"process": process, "f": "acquire", "lock": "Lx"}));
        for _ in 0..random.usize(1..3) {
            let function = if lines.len() == 1 || random.bool() { "write" } else { "read" };
            lines.push(json!({"process": process, "f": function, "key": "x", "value": random.u8(1..3)}));
        }
        if random.u8(..6) > 0 {
            lines.push(json!({"process": process, "f": "release", "lock": "Lx"}));
        }
    }

    for (at, line) in lines.iter_mut().enumerate() {
        line["start"] = json!(2 * at);
        line["end"] = json!(2 * at + 1);
    }
    lines
}
