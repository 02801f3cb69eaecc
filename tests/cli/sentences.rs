//! What a report says is true of the whole recording.
//!
//! Random histories get a wrong result. The headline of each violation must be one of the kinds in `claims.rs`, whose condition is computed from
//! all recorded lines, by code that shares nothing with the reports. A sentence of an unknown kind fails the test.

mod anomalies;
mod blame;
mod claims;
mod fields;
mod forged;
mod log;
mod numbered;
mod pictures;
mod reported;
mod violations;

use crate::support::objects;
use claims::Recording;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use tribunal_tiers::{by_tier, cases};

fn run(command: &str, input: String) -> Vec<Value> {
    let mut out = Vec::new();
    let args = ["tribunal"].into_iter().chain(command.split_whitespace());
    tribunal_cli::Host::default().run(args, std::io::Cursor::new(input), &mut out, &mut Vec::new());
    objects(&String::from_utf8(out).unwrap())
}

/// Changes one answer.
fn spoil(ops: &mut [Value], random: &mut impl FnMut(usize) -> usize) {
    for _ in 0..50 {
        let at = ops.len() - 1 - random(ops.len().min(12));
        let other = ops[ops.len() - 1 - random(ops.len().min(20))]["value"].clone();
        let (op, before) = (ops[at].clone(), &mut ops[at]);
        let any = if random(5) == 0 { Value::Null } else { json!(random(8)) };
        match op["f"].as_str().unwrap() {
            _ if !op["outcome"].is_null() && op["f"] != "acquire" => {}
            "acquire" if op["outcome"] == "fail" => _ = before.as_object_mut().unwrap().remove("outcome"),
            "acquire" | "release" => before["outcome"] = json!("fail"),
            _ if op["ok"].is_boolean() => before["ok"] = json!(op["ok"] == false),
            "echo" => before["result"] = other,
            "txn" => {
                let step = &mut before["value"][random(op["value"].as_array().unwrap().len())];
                if step[0] == "r" {
                    step[2] = any;
                }
            }
            "read" if op["value"].is_object() => before["value"]["0"] = json!(99),
            "read" if op["value"].is_array() => match (before["value"].as_array_mut().unwrap(), random(3)) {
                (items, 0) => items.reverse(),
                (items, 1) => items.push(json!(99_999)),
                (items, _) => _ = items.pop(),
            },
            "read" | "dequeue" | "pop" | "poll" | "generate" => {
                before["value"] = if other.is_number() && random(4) > 0 { other } else { any }
            }
            _ => {}
        }
        if *before != op {
            return;
        }
    }
}

#[test]
fn every_sentence_is_true_of_the_whole_recording() {
    let cases = cases(3, 16);
    let types = "register counter append-list set queue stack priority-queue mutex semaphore reentrant-mutex bag at-least-once ids growing-ids bank echo bounded-queue";
    let others = [
        (
            "register -k 2",
            "sequential,causal,causal-convergent,fifo,cache,processor,client-centric,k-atomic=2,delta-atomic=3,eventual",
        ),
        ("register --cas 0.5", "linearizable"),
        ("counter", "eventual"),
        ("set", "eventual"),
        ("multi-register -k 3", "read-committed,snapshot-isolation,serializable,strict-serializable"),
    ];
    let (mut kinds, mut wrong) = (BTreeMap::<&str, usize>::new(), Vec::new());
    for (spec, models) in types.split(' ').map(|spec| (spec, "linearizable,sequential")).chain(others) {
        // Transactions go wrong in more ways.
        for seed in 0..if spec.starts_with("multi") { 10 * cases } else { cases } {
            let mut state: u64 = seed;
            let mut random = |below: usize| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
                (state >> 33) as usize % below
            };
            // Of a long history a report looks at a part only. Those take too long for the sample.
            let is_long = by_tier(false, true)
                && seed % 24 == 0
                && models.starts_with("lin")
                && ["register", "counter", "queue", "mutex"].contains(&spec);
            let (size, models) = if is_long { (2_500, "linearizable") } else { (14, models) };
            let mixed =
                ["", "--busy 0.3", "--info 0.15 --fail 0.1", "--values 3 --busy 0.5"][seed as usize % 4];
            let mut lines =
                run(&format!("generate --spec {spec} -n {size} -p 3 --seed {seed} {mixed}"), String::new());
            let Some((_, ops)) = lines.split_first_mut() else { continue };
            spoil(ops, &mut random);
            let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
            for result in run(&format!("check --threads 1 --format jsonl -m {models} -"), text.clone()) {
                if result["verdict"] != "violated" {
                    continue;
                }
                let recording = Recording::new(&lines, &result);
                match recording.correction().filter(|_| recording.has_true_lane()) {
                    Some(kind) => *kinds.entry(kind).or_default() += 1,
                    None => wrong.push(format!(
                        "{spec} {seed} {}: {}\n{}",
                        result["model"],
                        result["explanation"],
                        if is_long { "" } else { &text }
                    )),
                }
                match recording.kind() {
                    Some(kind) => *kinds.entry(kind).or_default() += 1,
                    None => wrong.push(format!(
                        "{spec} {seed} {}: {}\n{}",
                        result["model"],
                        result["explanation"]["text"],
                        if is_long { "" } else { &text }
                    )),
                }
            }
        }
    }
    println!("{} sentences of {} kinds: {kinds:#?}", kinds.values().sum::<usize>(), kinds.len());
    assert!(wrong.is_empty(), "false, or of an unknown kind:\n{}", wrong.join("\n"));
    assert!(kinds.len() >= by_tier(30, 55));
}

#[test]
fn a_sentence_that_is_true_of_a_part_only_is_noticed() {
    let op = |process: i64, f| json!({"process": process, "f": f, "value": 7, "start": 2 * process, "end": 2 * process + 1});
    let lines = [json!({}), op(1, "enqueue"), op(2, "dequeue"), op(3, "dequeue")];
    for (sentence, is_true) in [
        ("P3 took 7, which nobody put in", false),
        ("P2 and P3 both took 7, but it was put in only once", true),
    ] {
        let result = json!({"model": "linearizable", "summary": sentence, "explanation": {"operations": [1, 2], "text": ""}});
        assert_eq!(Recording::new(&lines, &result).kind().is_some(), is_true);
    }
}
