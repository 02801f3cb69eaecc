//! The times of generated histories, and crashes among them.

use super::{Features, Random};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// Converts the times to the history's clock, and adds crashes among the operations.
pub(super) fn finish(
    random: &mut Random,
    features: Features,
    header: &Map<String, Value>,
    mut lines: Vec<Map<String, Value>>,
) -> String {
    let time = |line: &Map<String, Value>, name: &str| line.get(name).and_then(Value::as_i64);
    let last = lines.iter().filter_map(|line| time(line, "end")).max().unwrap_or(9);
    let mut events = Vec::new();
    if features.crashes {
        let crash = 1 + random.below(last);
        // Between two instants.
        let cut =
            |line: &Map<String, Value>| time(line, "start") <= Some(crash) && time(line, "end") > Some(crash);
        for line in lines.iter_mut().filter(|line| cut(line) && line.get("outcome").is_none()) {
            line.insert("outcome".into(), json!("info"));
            for name in ["ok", "result", "fence", "until", "version"] {
                line.remove(name);
            }
            let f = line["f"].as_str().unwrap_or_default();
            if ["read", "dequeue", "pop", "poll", "keys", "generate", "drain"].contains(&f)
                && !crate::named::NAMED.iter().any(|spec| header["spec"] == *spec)
            {
                line.remove("value");
            }
        }
        events.push((2 * crash + 1, json!({ "event": "crash", "time": 2 * crash + 1 })));
    }
    let unit = if features.coarse { 6 } else { 1 };
    let clock = |moment: i64| if features.crashes { 2 * moment } else { moment / unit };
    for mut line in lines {
        for name in ["start", "end", "until"] {
            if let Some(moment) = time(&line, name) {
                line.insert(name.into(), json!(clock(moment)));
            }
        }
        if line.get("outcome").is_some_and(|outcome| outcome == "info") {
            line.remove("end");
        }
        events.push((time(&line, "start").unwrap_or(0), Value::Object(line)));
    }
    events.sort_by_key(|(moment, _)| *moment);
    let lines = [Value::Object(header.clone())].into_iter().chain(events.into_iter().map(|(_, line)| line));
    let mut lines = Vec::from_iter(lines);
    super::omit_unrecorded_versions(&mut lines);
    lines.iter().map(|line| line.to_string() + "\n").collect()
}

/// The same history with a moment for each call and each answer. Events that had the same time become consecutive within one
/// process, and stay simultaneous between two processes.
#[must_use]
pub fn one_by_one(text: &str) -> String {
    let mut lines: Vec<Value> = text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    // For each time and process its calls and answers.
    let mut events: BTreeMap<(i64, String), Vec<(usize, &str)>> = BTreeMap::new();
    for (place, line) in lines.iter().enumerate() {
        for name in ["start", "end"] {
            if let Some(time) = line[name].as_i64() {
                events.entry((time, line["process"].to_string())).or_default().push((place, name));
            }
        }
    }
    // Calls come before the answers of others at their time, but each process keeps its order.
    let mut moments = Vec::new();
    for ((time, _), own) in events {
        for (at, &(place, name)) in own.iter().enumerate() {
            let turn = match name {
                "start" if at == 0 => 0,
                "end" if at + 1 == own.len() => usize::MAX,
                _ => at + 1,
            };
            moments.push((time, turn, place, name));
        }
    }
    moments.sort_unstable();
    for (moment, (_, _, place, name)) in moments.into_iter().enumerate() {
        lines[place][name] = json!(moment);
    }
    lines.iter().map(|line| line.to_string() + "\n").collect()
}
