//! Histories as several machines record them: by clocks that differ, and by clients with several calls in flight.

use super::Random;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The history by clocks that differ by at most `error`.
#[must_use]
pub fn skewed(random: &mut Random, text: &str, error: i64) -> String {
    let mut skews = BTreeMap::new();
    edited(text, |line| {
        let skew =
            *skews.entry(line["process"].to_string()).or_insert_with(|| random.one(&[0, error / 2, error]));
        for name in ["start", "end", "until"] {
            shift(line, name, skew);
        }
    })
}

/// The history with calls of one client that overlap: fewer clients make them, or they last longer.
#[must_use]
pub fn pipelined(random: &mut Random, text: &str) -> String {
    // A longer call could outlive a crash or its lease.
    let merges = text.contains("crash") || text.contains("until") || random.chance(30);
    edited(text, |line| match line["process"].as_i64() {
        Some(process) if merges => line["process"] = json!(process % 2),
        Some(_) => {
            shift(line, "start", 8 - random.one(&[0, 0, 0, 3, 8]));
            shift(line, "end", 8 + random.one(&[0, 0, 4, 12]));
        }
        None if line["event"] == "crash" && random.chance(40) => line["process"] = json!(0),
        None => {}
    })
}

/// Clients that take turns at a lock, and under it write a register or read it. Some reads are stale.
#[must_use]
pub fn critical_sections(random: &mut Random) -> String {
    let mut text = json!({ "tribunal": 1, "spec": "register" }).to_string() + "\n";
    let (mut now, mut values) = (0, vec![Value::Null]);
    for section in 0..random.one(&[2, 2, 3]) {
        let access = if section == 0 || random.chance(20) {
            values.push(json!(section + 1));
            json!({ "f": "write", "key": "x", "value": section + 1 })
        } else {
            json!({ "f": "read", "key": "x", "value": random.one(&values) })
        };

        let process = random.below(2);
        for mut line in
            [json!({ "f": "acquire", "lock": "Lx" }), access, json!({ "f": "release", "lock": "Lx" })]
        {
            let end = now + random.below(3);
            (line["process"], line["start"], line["end"]) = (json!(process), json!(now), json!(end));
            text += &(line.to_string() + "\n");
            now = end + random.one(&[0, 1, 1, 9]);
        }
        now += random.one(&[0, 40]);
    }
    text
}

/// Writes of one register and then reads of any of their values, most by one client.
#[must_use]
pub fn session(random: &mut Random) -> String {
    let mut text = json!({ "tribunal": 1, "spec": "register" }).to_string() + "\n";
    let level = random.one(&["linearizable", "linearizable", "sequential", "monotonic-reads"]);
    for at in 0..6 {
        let mut line = match at {
            0 => json!({ "f": "read", "key": "y", "value": null }),
            1 | 2 => json!({ "f": "write", "key": "x", "value": at }),
            _ => json!({ "f": "read", "key": "x", "value": random.one(&[1, 2, 2]), "level": level }),
        };
        (line["process"], line["start"], line["end"]) =
            (json!(random.below(4) / 3), json!(7 * at), json!(7 * at + 4));
        text += &(line.to_string() + "\n");
    }
    text
}

fn edited(text: &str, mut edit: impl FnMut(&mut Value)) -> String {
    let mut lines: Vec<Value> = text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    lines.iter_mut().for_each(&mut edit);
    lines.iter().map(|line| line.to_string() + "\n").collect()
}

fn shift(line: &mut Value, name: &str, by: i64) {
    if let Some(time) = line[name].as_i64() {
        line[name] = json!(time + by);
    }
}
