//! Histories of registers whose keys differ in kind: busy or quiet, with unique or repeated values, under a fine or
//! a coarse clock.
//!
//! The engine takes such a history apart, and its parts have other properties than the whole. Histories whose
//! keys are all alike never show whether a procedure relies on one that a part has lost.

use super::Random;
use serde_json::{Value, json};

/// The histories begin at this tick, which leaves room for [`padded`].
const BEGIN: i64 = 1 << 20;

/// How a key is used.
struct Key {
    /// How many different values are written; `None` if each is written once.
    values: Option<i64>,
    /// How many operations a client makes on it without a pause.
    burst: i64,
    /// The percentages of its operations that are a cas, and that time out.
    cas: i64,
    unknown: i64,
    /// The values that it has held, with the current one last.
    held: Vec<Value>,
}

/// An operation that has no result yet.
struct Call {
    process: i64,
    key: usize,
    start: i64,
    /// When it takes effect.
    moment: i64,
    end: i64,
    times_out: bool,
}

/// A history of `length` operations. It is linearizable unless some reads are `stale`, which is a percentage.
pub fn mixed_keys(random: &mut Random, length: usize, stale: i64) -> String {
    let longest_burst = length as i64 / 3;
    let mut keys: Vec<Key> = (0..2 + random.below(3)).map(|_| Key::random(random, longest_burst)).collect();
    let tick = random.one(&[1, 20, 200, 200]);

    let mut calls = schedule(random, &keys, length);
    calls.sort_by_key(|call| call.moment);

    let mut lines = Vec::new();
    for (call, fresh) in calls.iter().zip(100..) {
        let mut line = keys[call.key].apply(random, fresh, stale, call.times_out);
        line["process"] = json!(call.process);
        line["key"] = json!(format!("k{}", call.key));
        line["start"] = json!(BEGIN + call.start / tick);
        line["end"] = json!(BEGIN + call.end / tick);
        lines.push((call.start, line));
    }

    // Where a coarse clock gives two operations of a client the same times, only their lines order them.
    lines.sort_by_key(|(start, _)| *start);
    let header = json!({ "tribunal": 1, "spec": "register" });
    std::iter::once(header)
        .chain(lines.into_iter().map(|(_, line)| line))
        .map(|line| format!("{line}\n"))
        .collect()
}

/// Each client pauses, and then uses one key after the other, with the quiet ones first.
fn schedule(random: &mut Random, keys: &[Key], length: usize) -> Vec<Call> {
    let mut clients: Vec<(i64, i64)> = (0..random.one(&[1, 2, 3, 4])).map(|process| (process, 0)).collect();
    let (count, pause) = (clients.len() as i64, random.one(&[20, 500, 2_000]));
    let mut calls = Vec::new();

    while calls.len() < length {
        let (process, now) = clients.iter_mut().min_by_key(|(_, now)| *now).expect("a client");
        *now += pause / 2 + random.below(pause);

        let mut visited = [0, 1].map(|_| random.below(keys.len() as i64) as usize);
        visited.sort_by_key(|&key| keys[key].burst);
        let quiet = visited.into_iter().take(1);
        let busy = visited.into_iter().skip(1).filter(|&key| keys[key].burst > 1 || pause == 20);

        for key in quiet.chain(busy).flat_map(|key| std::iter::repeat_n(key, keys[key].burst as usize)) {
            let start = *now;
            let moment = start + 1 + random.below(8);
            let end = moment + 1 + random.below(8);
            let times_out = random.chance(keys[key].unknown);
            calls.push(Call { process: *process, key, start, moment, end, times_out });

            *now = end + 1 + random.below(3);
            if times_out {
                *process += count;
            }
        }
    }
    calls.truncate(length);
    calls
}

impl Key {
    fn random(random: &mut Random, longest_burst: i64) -> Self {
        let (values, burst) = match random.below(6) {
            0..3 => (None, 1),
            3 => (random.one(&[None, Some(3)]), random.one(&[1, 3])),
            _ => (Some(2), random.one(&[3, 8, 20])),
        };
        Self {
            values,
            burst: burst.min(longest_burst),
            cas: random.one(&[0, 0, 0, 25]),
            unknown: random.one(&[0, 0, 0, 8]),
            held: vec![Value::Null],
        }
    }

    /// Runs a random operation, and returns its line. `fresh` is a value that was never written.
    fn apply(&mut self, random: &mut Random, fresh: i64, stale: i64, times_out: bool) -> Value {
        let value = json!(self.values.map_or(fresh, |values| 1 + random.below(values)));
        let current = self.held.last().expect("the initial value").clone();

        let (mut line, written) = if random.chance(self.cas) {
            let expected = if random.chance(70) { current.clone() } else { random.one(&self.held) };
            let matches = expected == current;
            let mut line = json!({ "f": "cas", "value": [expected, value] });
            if !times_out {
                line["ok"] = json!(matches);
            }
            (line, matches)
        } else if times_out || random.chance(50) {
            (json!({ "f": "write", "value": value }), true)
        } else {
            let found = if random.chance(stale) { random.one(&self.held) } else { current };
            (json!({ "f": "read", "value": found }), false)
        };

        if times_out {
            line["outcome"] = json!("info");
        }
        if written && (!times_out || random.chance(50)) {
            self.held.push(value);
        }
        line
    }
}

/// A history of [`mixed_keys`] with at least `length` more operations, and the same verdict under every model.
///
/// The engine reduces only long histories, and the definitions decide only short ones. Before all others, a new
/// client reads the initial value of each key, and then repeats two values on a key of its own. Its operations
/// touch, which joins all keys.
#[must_use]
pub fn padded(history: &str, length: i64) -> String {
    let (header, operations) = history.split_once('\n').expect("a header");
    let mut text = format!("{header}\n");
    let mut now = 0;
    let mut add = |pause: i64, f: &str, key: &str, value: Value| {
        let start = now + pause;
        // For `strict`, operations touch only if they start together.
        now = if pause > 0 { start } else { start + 1 };
        let line = json!({ "process": -1, "f": f, "key": key, "value": value, "start": start, "end": now });
        text += &format!("{line}\n");
    };

    for key in ["k0", "k1", "k2", "k3"] {
        add(2, "read", key, Value::Null);
        for round in 0..length / 8 {
            add(0, "write", "padding", json!(round % 2));
            add(0, "read", "padding", json!(round % 2));
        }
    }
    text + operations
}
