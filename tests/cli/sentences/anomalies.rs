//! The anomalies of random transactions against the verdicts, which other code computes.

use super::run;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::isolation::Level;
use tribunal_tiers::{by_tier, cases};

/// A few transactions on a store that commits one after the other, but reads from any earlier state.
pub(super) fn transactions(seed: u64) -> Vec<Value> {
    let mut random = fastrand::Rng::with_seed(seed);
    let (has_lists, keys) = (random.bool(), random.usize(2..4));
    let mut versions: Vec<Vec<Vec<u32>>> = vec![vec![Vec::new()]; keys];
    let (mut lines, mut written, mut free) = (Vec::new(), 0, [0; 3]);

    for _ in 0..random.usize(3..8) {
        let lags: Vec<usize> = (0..keys).map(|_| random.usize(..5).saturating_sub(2)).collect();
        let mut own: BTreeMap<usize, Vec<u32>> = BTreeMap::new();
        let mut steps = Vec::new();

        for _ in 0..random.usize(1..5) {
            let key = random.usize(..keys);
            if random.bool() {
                written += 1;
                own.entry(key).or_default().push(written);
                steps.push(json!([if has_lists { "append" } else { "w" }, key, written]));
            } else {
                let old = &versions[key][versions[key].len().saturating_sub(1 + lags[key])];
                let list = [&old[..], own.get(&key).map_or(&[][..], |own| own)].concat();
                steps.push(json!(["r", key, if has_lists { json!(list) } else { json!(list.last()) }]));
            }
        }
        for (key, own) in own {
            let next = [&versions[key][versions[key].len() - 1][..], &own].concat();
            versions[key].push(next);
        }

        let process = random.usize(..free.len());
        let start = free[process].max(2 * lines.len()) + random.usize(1..3);
        free[process] = start + random.usize(1..8);
        lines.push(
            json!({"process": process, "f": "txn", "value": steps, "start": start, "end": free[process]}),
        );
    }
    lines
}

fn check(lines: &[Value], levels: &str) -> Vec<Value> {
    run(
        &format!("check --threads 1 --format jsonl --spec multi-register -m {levels} -"),
        lines.iter().map(|line| format!("{line}\n")).collect(),
    )
}

/// Whether forgetting the result of a single read repairs the history.
fn one_read_is_all(lines: &[Value], level: &str) -> bool {
    let steps = (0..lines.len())
        .flat_map(|line| (0..lines[line]["value"].as_array().unwrap().len()).map(move |step| (line, step)));
    steps.filter(|&(line, step)| lines[line]["value"][step][0] == "r").any(|(line, step)| {
        let mut rest = lines.to_vec();
        rest[line]["value"][step].as_array_mut().unwrap().pop();
        check(&rest, level)[0]["verdict"] != "violated"
    })
}

#[test]
fn an_anomaly_breaks_the_level_that_it_is_said_to_break() {
    let cases = cases(10, 60);
    let levels: Vec<&str> = Level::ALL.iter().map(|level| level.name()).collect();
    let (mut names, mut proofs) = (BTreeSet::new(), BTreeSet::new());

    for seed in 0..cases {
        let lines = transactions(seed);
        let results = check(&lines, &levels.join(","));
        let violated: BTreeMap<&str, &Value> =
            (results.iter().filter(|result| result["verdict"] == "violated"))
                .map(|result| (result["model"].as_str().unwrap(), &result["explanation"]))
                .collect();

        for (&model, explanation) in &violated {
            assert!(explanation["claims_dropped"].is_null(), "{seed} {model}: {explanation}");
            let of_kind = |kind: &str| {
                explanation["claims"].as_array().unwrap().iter().find(|claim| claim["claim"] == kind).cloned()
            };
            let others =
                of_kind("count").map_or_else(Vec::new, |count| count["others"].as_array().unwrap().clone());
            assert!(
                model != "serializable" || others.is_empty() || !one_read_is_all(&lines, model),
                "{seed}"
            );

            for anomaly in others.into_iter().chain(of_kind("anomaly")) {
                assert!(
                    violated.contains_key(anomaly["level"].as_str().unwrap()),
                    "{seed} {model}: {anomaly}"
                );
                names.insert(anomaly["name"].to_string());
                proofs.extend(anomaly["evidence"].as_object().unwrap().keys().cloned());
            }
        }
    }
    assert!(names.len() >= by_tier(3, 7) && proofs.len() >= by_tier(2, 3), "{names:?} {proofs:?}");
}
