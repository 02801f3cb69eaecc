//! Small histories of registers with few values, from replicas that number their writes.
//!
//! Each history has its own mixture: how versions are made, what a read reports, and how often something is missing or wrong.

use super::Random;
use serde_json::{Value, json};

struct Write {
    key: &'static str,
    value: i64,
    version: i64,
}

/// The lines of a history with versions, timeouts, ties, gaps and refusals.
#[must_use]
pub fn versioned(random: &mut Random) -> String {
    let (ties, gaps) = (random.one(&[0, 0, 40]), random.one(&[0, 40]));
    let (timeouts, unversioned) = (random.one(&[0, 25, 50]), random.one(&[0, 0, 0, 30]));
    let (stale, lies) = (random.one(&[0, 30, 70]), random.one(&[0, 0, 15]));
    let (cas, locks) = (random.one(&[0, 0, 35]), random.one(&[0, 0, 0, 50]));
    let (reports_clock, knows_own_version) = (random.chance(30), random.chance(20));
    let (has_versions, is_timed) = (cas == 0 || random.chance(60), random.chance(90));
    let keys: &[&str] = if random.chance(50) { &["x"] } else { &["x", "y"] };

    let mut header = json!({ "tribunal": 1, "spec": "register" });
    if has_versions {
        header["versions"] = if gaps > 0 || random.chance(50) { json!("sparse") } else { json!(true) };
    }
    let (mut lines, mut writes) = (vec![header], Vec::<Write>::new());
    let (mut clock, mut time, mut free) = (0, 0, [0; 3]);

    for _ in 0..3 + random.below(5) {
        let (client, key) = (random.below(3) as usize, random.one(keys));
        let own: Vec<&Write> = writes.iter().filter(|write| write.key == key).collect();
        let behind = if random.chance(stale) { random.below(3) as usize } else { 0 };
        let found = own.len().checked_sub(1 + behind).map(|at| own[at]);
        let (held, next) = (found.map(|write| write.value), own.get(own.len().saturating_sub(behind)));
        let seen = if reports_clock {
            next.map_or(clock, |next| next.version - 1)
        } else {
            found.map_or(0, |write| write.version)
        };

        let (value, expected) = (1 + random.below(2), random.one(&[None, Some(1), Some(2)]));
        let mut line = match random.below(100) {
            draw if draw < cas => {
                json!({ "f": "cas", "value": [expected, value], "ok": (held == expected) != random.chance(2 * lies) })
            }
            _ if random.chance(50) => json!({ "f": "write", "value": value }),
            _ => json!({ "f": "read", "value": if random.chance(lies) { expected } else { held } }),
        };
        let is_write = line["f"] != "read" && line["ok"] != json!(false);
        let is_timeout = is_write && random.chance(timeouts);
        if is_write && (!is_timeout || random.chance(70)) {
            clock += i64::from(!random.chance(ties)) + i64::from(random.chance(gaps));
            writes.push(Write { key, value, version: clock });
        }

        let version = if is_write { clock } else { seen }
            + if random.chance(lies) { random.one(&[-1, 1, -2]) } else { 0 };
        if has_versions && !random.chance(unversioned) && (!is_timeout || knows_own_version) {
            line["version"] = json!(version);
        }
        if is_timeout {
            line["outcome"] = json!("info");
            line.as_object_mut().and_then(|line| line.remove("ok"));
        }
        line["key"] = json!(key);

        let call = |f: &str| json!({ "f": f, "lock": "Lx" });
        let is_locked = lines.len() < 7 && random.chance(locks);
        let steps: Vec<Value> =
            if is_locked { vec![call("acquire"), line, call("release")] } else { vec![line] };
        for mut step in steps {
            step["process"] = json!(client);
            time += 2;
            let start = (time - if is_locked { 0 } else { random.below(4) }).max(free[client] + 1);
            time = time.max(start);
            free[client] = time + random.below(if is_locked { 2 } else { 5 });
            if is_timed {
                (step["start"], step["end"]) = (json!(start), json!(free[client]));
            }
            lines.push(step);
        }
        if lines.len() > 9 {
            break;
        }
    }
    super::omit_unrecorded_versions(&mut lines);
    lines.iter().map(Value::to_string).collect::<Vec<_>>().join("\n")
}
