//! Transactions beside single operations whose results are no plain reads: sums, failed compare-and-sets, and versions.

use super::Random;
use serde_json::{Value, json};

/// A state of the store: two registers, a counter, and the version of the last change.
#[derive(Clone, Copy, Default)]
struct State {
    registers: [Option<i64>; 2],
    sum: i64,
    version: i64,
}

const KEYS: [&str; 2] = ["x", "y"];

/// The lines of a history. Operations that only read may see an old state, and some results are wrong.
#[must_use]
pub fn with_details(random: &mut Random) -> String {
    let has_transactions = random.chance(65);
    let counters = if has_transactions { random.one(&[0, 0, 40]) } else { random.one(&[0, 0, 100]) };
    let cas = random.one(&[0, 40]);
    let has_versions = random.chance(50);
    let stale = random.one(&[0, 50]);
    let lies = random.one(&[0, 0, 20]);

    let mut header = json!({ "tribunal": 1 });
    if has_versions {
        header["versions"] = json!("sparse");
    }
    if counters > 0 {
        header["initial_of"] = json!({ "c": 0 });
    }
    let mut lines = vec![header];
    let mut states = vec![State::default()];
    let mut free = [0; 3];
    let mut time = 0;

    for number in 0..3 + random.below(3) {
        let before = states[states.len() - 1];
        let behind = if random.chance(stale) { random.below(states.len() as i64) as usize } else { 0 };
        let seen = states[states.len() - 1 - behind];
        let mut after = State { version: before.version + 2, ..before };
        let key = random.below(2) as usize;
        let value = 1 + random.below(3);
        let is_wrong = random.chance(lies);

        let (mut line, writes) = if has_transactions && (number == 0 || random.chance(30)) {
            if random.chance(40) {
                let steps = [0, 1].map(|key| json!(["r", KEYS[key], seen.registers[key]]));
                (json!({ "f": "txn", "value": steps }), false)
            } else {
                after.registers[key] = Some(value);
                let steps = json!([["r", KEYS[1 - key], seen.registers[1 - key]], ["w", KEYS[key], value]]);
                (json!({ "f": "txn", "value": steps }), true)
            }
        } else if random.chance(counters) {
            after.sum += value;
            let sum = if is_wrong { seen.sum + 1 } else { after.sum };
            let line = json!({ "f": "inc", "key": "c", "value": value, "result": sum });
            // A transaction with an increment tells the type of the history.
            let step = json!({ "f": "txn", "value": [["inc", "c", value]] });
            (if has_transactions && random.chance(30) { step } else { line }, true)
        } else if random.chance(cas) {
            let expected = random.one(&[None, Some(1), Some(2), before.registers[key]]);
            let matches = (seen.registers[key] == expected) != is_wrong;
            after.registers[key] = Some(value);
            (json!({ "f": "cas", "key": KEYS[key], "value": [expected, value], "ok": matches }), matches)
        } else if random.chance(50) {
            after.registers[key] = Some(value);
            (json!({ "f": "write", "key": KEYS[key], "value": value }), true)
        } else {
            (json!({ "f": "read", "key": KEYS[key], "value": seen.registers[key] }), false)
        };

        if writes && random.chance(15) {
            line["outcome"] = json!("info");
            line.as_object_mut().expect("a line").retain(|name, _| name != "ok" && name != "result");
        } else if has_versions {
            let error = if random.chance(lies) { random.one(&[-2, 2]) } else { 0 };
            line["version"] = json!(if writes { after.version } else { seen.version } + error);
        }
        if writes {
            states.push(after);
        }

        let client = random.below(3) as usize;
        time += 3;
        let start = (time - random.below(5)).max(free[client] + 1);
        time = time.max(start);
        free[client] = time + random.below(5);
        line["process"] = json!(client);
        line["start"] = json!(start);
        line["end"] = json!(free[client]);
        lines.push(line);
    }
    super::omit_unrecorded_versions(&mut lines);
    lines.iter().map(Value::to_string).collect::<Vec<_>>().join("\n")
}
