//! The oracle of the warning `untested` is mutation: each read in turn returns the initial state, and the engine checks that history.

use super::store::{CONTAINERS, REPLICATED, Workload, is_read, remove_times};
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use tribunal::report::{Verdict, WarningKind};
use tribunal::{Check, Model};
use tribunal_tiers::cases;

/// A short run, which often has few orders or none.
fn workload(model: Model, rng: &mut Rng) -> Workload {
    let spec = match rng.u8(..4) {
        0 if model.is_one_view() => rng.choice(CONTAINERS).unwrap(),
        1 if !model.is_synchronised() => rng.choice(REPLICATED).unwrap(),
        _ => "register",
    };
    Workload {
        refused: rng.choice([0.0, 0.3]).unwrap(),
        unknown: rng.choice([0.0, 0.0, 0.6]).unwrap(),
        locked: if model.is_synchronised() { 0.8 } else { 0.0 },
        is_indirect: rng.u8(..3) > 0,
        latency: rng.choice([0, 30, 300]).unwrap(),
        ..Workload::sound(spec, rng.usize(3..9))
    }
}

/// Records a run in one of the ways that change its orders, and returns the check for it.
fn record(model: Model, workload: &Workload, ops: &mut [Value], rng: &mut Rng) -> Check {
    let check = Check::new(model).threads(1).no_explain();
    match rng.u8(..6) {
        0 => return check.clock_error(rng.u64(1..80)),
        1 => rng.shuffle(ops),
        2 | 3 if !model.needs_times() => remove_times(ops),
        2 if workload.spec == "register" => {
            for read in ops.iter_mut().filter(|op| is_read(op)) {
                read["level"] =
                    json!(rng.choice(["linearizable", "sequential", "monotonic-reads", "eventual"]));
            }
        }
        4 if workload.spec == "register" => add_vector_clocks(ops, rng),
        _ => {}
    }
    check
}

/// Some clients hear of the previous operation outside the store.
fn add_vector_clocks(ops: &mut [Value], rng: &mut Rng) {
    let mut clocks: BTreeMap<String, BTreeMap<String, u32>> = BTreeMap::new();
    let mut previous = BTreeMap::new();

    for op in ops {
        let process = op["process"].as_str().unwrap().to_owned();
        let clock = clocks.entry(process.clone()).or_default();
        if rng.bool() {
            for (other, count) in previous {
                clock.entry(other).and_modify(|known| *known = u32::max(count, *known)).or_insert(count);
            }
        }

        *clock.entry(process).or_default() += 1;
        op["clock"] = json!(clock);
        previous = clock.clone();
    }
}

fn assert_agrees(name: &str) {
    let model: Model = name.parse().unwrap();
    let (mut silent, mut deserved, mut undeserved) = (0, 0, Vec::new());

    for seed in 0..cases(100, 2_000) {
        let rng = &mut Rng::with_seed(seed);
        let workload = workload(model, rng);
        let mut ops = workload.run(rng);
        let check = record(model, &workload, &mut ops, rng);

        let text = workload.text(&ops);
        let report = check.bytes(&text);
        let result = report.results().next().unwrap();
        if result.verdict() == Verdict::Vacuous {
            continue;
        }
        assert_eq!(result.verdict(), Verdict::Consistent, "{text}{report}");

        let could_fail = (0..ops.len()).filter(|&at| is_read(&ops[at])).any(|at| {
            let mut mutant = ops.clone();
            mutant[at] = workload.as_initial(&ops[at]);
            mutant != ops && check.bytes(workload.text(&mutant)).exit_code() == 1
        });
        let warns = result.notes().iter().any(|note| note.warning_kind() == Some(WarningKind::Untested));

        match (warns, could_fail) {
            (false, false) => panic!("seed {seed}: no read tests {name}\n{text}{report}"),
            (false, true) => silent += 1,
            (true, false) => deserved += 1,
            (true, true) if model.is_replicated() && workload.spec == "register" => {
                panic!("seed {seed}: a read tests {name}\n{text}{report}")
            }
            (true, true) => undeserved.push(text),
        }
    }

    assert!(silent >= 5 && deserved >= 5, "only {silent} silent passes and {deserved} warnings");

    // Elsewhere, a mutant can also fail by orders that only a search derives, such as those of a queue's other elements.
    assert!(
        undeserved.len() * 5 <= silent,
        "{} of the tested runs warn, such as\n{}",
        undeserved.len(),
        undeserved[0]
    );
}

#[test]
fn models_with_one_order() {
    ["linearizable", "sequential"].into_iter().for_each(assert_agrees);
}

#[test]
fn causal_and_fifo() {
    ["causal", "causal-convergent", "fifo"].into_iter().for_each(assert_agrees);
}

#[test]
fn release_and_entry() {
    ["release", "entry"].into_iter().for_each(assert_agrees);
}

#[test]
fn session_guarantees() {
    let pairs = ["monotonic-reads+monotonic-writes", "monotonic-reads+writes-follow-reads"];
    ["client-centric", "read-your-writes", "monotonic-reads"]
        .into_iter()
        .chain(pairs)
        .for_each(assert_agrees);
}
