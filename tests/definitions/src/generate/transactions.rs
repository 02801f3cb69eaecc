//! Histories of transactions, for the isolation levels.

mod store;

pub use store::{Run, WORKLOADS, simulated};

use super::Random;
use serde_json::{Map, Value, json};

/// The lines of a history of transactions: registers `x` and `y`, a list `l`, a counter `c`.
#[must_use]
pub fn transactions(random: &mut Random) -> String {
    let (looks, lists, versions) = (random.chance(40), random.chance(40), random.chance(15));
    let cursors = random.chance(30);
    let (coarse, honest) = (random.chance(30), random.one(&[60, 85, 100]));
    let mut header = json!({ "tribunal": 1 });
    if random.chance(25) {
        header["initial_of"] = if lists { json!({ "x": 1, "l": [0] }) } else { json!({ "x": 1 }) };
    }
    let counters = lists && !versions && random.chance(50);
    if counters {
        header["initial_of"]["c"] = json!(0);
    }
    let mut held: Map<String, Value> = header["initial_of"].as_object().cloned().unwrap_or_default();
    if versions {
        header["versions"] = json!("sparse");
    }
    let (mut lines, mut clock, mut free, mut next) = (vec![header], 1, [0_i64; 3], 10);
    for number in 0..2 + random.below(4) {
        let (outcome, before) = (random.below(12), held.clone());
        let (mut steps, mut is_written) = (Vec::new(), Vec::new());
        for _ in 0..1 + random.below(3) {
            let key = random.one(&["x", "y"]);
            // A read usually returns the current value.
            let lies = !random.chance(honest);
            let read = |random: &mut Random, held: &Value| {
                if lies { random.one(&[json!(null), json!(1), json!(2)]) } else { held.clone() }
            };
            match random.below(10) {
                0..=2 => {
                    let value = json!(1 + random.below(3));
                    held.insert(key.into(), value.clone());
                    is_written.push(key);
                    steps.push(json!(["w", key, value]));
                }
                3 => {
                    held.remove(key);
                    is_written.push(key);
                    steps.push(json!(["d", key]));
                }
                // A read after an own update also shows what others did.
                4..=6 if counters && random.chance(50) => {
                    let (amount, sum) = (random.below(3), held["c"].as_i64().expect("a sum"));
                    held.insert("c".into(), json!(sum + amount));
                    steps.extend(random.chance(30).then(|| json!(["r", "c", sum - i64::from(lies)])));
                    steps.push(json!(["inc", "c", amount]));
                    steps.extend(random.chance(60).then(|| json!(["r", "c", sum + amount])));
                }
                4 | 5 if lists && random.chance(50) => {
                    next += 1;
                    let list = held.entry("l").or_insert(json!([]));
                    list.as_array_mut().expect("a list").push(json!(next));
                    is_written.push("l");
                    steps.push(json!(["append", "l", next]));
                    steps.extend(random.chance(50).then(|| json!(["r", "l", list])));
                }
                4 | 5 if lists => {
                    let mut list = held.get("l").cloned().unwrap_or(json!([]));
                    if lies && let Some(elements) = list.as_array_mut() {
                        elements.pop();
                    }
                    steps.push(json!(["r", "l", list]));
                }
                6 | 7 if looks && !lists => {
                    let value = 1 + random.below(2);
                    let condition = random.one(&[json!(null), json!(["=", value]), json!(["!=", value])]);
                    let fits = |held: &Value| match condition[0].as_str() {
                        Some("=") => *held == condition[1],
                        Some(_) => *held != condition[1],
                        None => true,
                    };
                    let mut found: Map<String, Value> = held
                        .iter()
                        .filter(|(_, held)| fits(held))
                        .map(|(key, held)| (key.clone(), held.clone()))
                        .collect();
                    if lies {
                        found.remove(key);
                    }
                    steps.push(json!(["rp", condition, found]));
                }
                _ => {
                    let value = read(random, held.get(key).unwrap_or(&Value::Null));
                    let f = if cursors && !looks { "cursor" } else { "r" };
                    steps.push(json!([f, key, value]));
                }
            }
        }
        let client = random.below(3) as usize;
        clock += 1 + random.below(3);
        let start = (clock - random.below(6)).max(free[client] + 1);
        clock = clock.max(start);
        let end = clock + random.below(6);
        free[client] = end;
        let unit = if coarse { 4 } else { 1 };
        let mut line = json!({ "process": client, "f": "txn", "value": steps, "start": start / unit, "end": end / unit });
        match outcome {
            0 => {
                line["outcome"] = json!("fail");
                held = before;
            }
            1 => {
                line["outcome"] = json!("info");
                line["process"] = json!(client + 10 + number as usize);
                line.as_object_mut().expect("a line").remove("end");
            }
            _ if versions && !is_written.is_empty() => line["version"] = json!(2 + number),
            _ => {}
        }
        lines.push(line);
    }
    lines[1..].sort_by_key(|line| line["start"].as_i64());
    super::omit_unrecorded_versions(&mut lines);
    lines.iter().map(|line| line.to_string() + "\n").collect()
}
