//! Registers with unique values, whose clients expect outdated values in their cas calls, and time out.

use super::Random;
use serde_json::{Value, json};

/// The shape of a run.
#[derive(Clone, Copy, Debug)]
pub struct Refusing {
    /// How many operations it has.
    pub length: i64,
    /// How many clients run at once.
    pub clients: i64,
    /// How many registers there are. Each has its own shares of cas calls and of timeouts.
    pub keys: i64,
    /// The greatest percentage of updates that time out.
    pub timeouts: i64,
    /// The percentage of matching cas calls that are refused. With none, the run is linearizable.
    pub lies: i64,
    /// So many ticks of the simulation are one tick of the recording clock.
    pub tick: i64,
}

struct Register {
    /// The percentages of its operations that are a cas, and that time out.
    cas: i64,
    timeouts: i64,
    /// The values that it has held, with the current one last.
    held: Vec<Value>,
}

/// The lines of a run.
#[must_use]
pub fn refusing(random: &mut Random, shape: Refusing) -> String {
    let register = |key: i64| Register {
        cas: if key == 0 { random.one(&[30, 60]) } else { random.one(&[0, 60]) },
        timeouts: if key == 0 { shape.timeouts } else { random.one(&[0, shape.timeouts]) },
        held: vec![Value::Null],
    };
    let mut registers = Vec::from_iter((0..shape.keys).map(register));

    let mut clients = Vec::from_iter((0..shape.clients).map(|name| (0, name)));
    let mut calls = Vec::new();
    for _ in 0..shape.length {
        let (free, name) = clients.iter_mut().min().expect("a client");
        let (key, start) = (random.below(shape.keys), *free + 1 + random.below(10));
        let (times_out, longest) =
            (random.chance(registers[key as usize].timeouts), random.one(&[5, 20, 60]));
        let moment = start + 1 + random.below(if times_out { 200 } else { longest });
        *free = if times_out { start } else { moment } + 1 + random.below(longest);

        let (start, end) = (start / shape.tick, *free / shape.tick);
        calls.push((moment, times_out, json!({ "process": *name, "key": key, "start": start, "end": end })));
        *name += if times_out { shape.clients } else { 0 };
    }

    let mut by_moment = Vec::from_iter(calls.iter_mut().zip(1..));
    by_moment.sort_by_key(|(call, _)| call.0);
    for ((_, times_out, line), value) in by_moment {
        let key = line["key"].as_u64().expect("a number") as usize;
        registers[key].apply(random, line, value, *times_out, shape.lies);
    }

    let header = json!({ "tribunal": 1, "spec": "register" });
    [&header].into_iter().chain(calls.iter().map(|call| &call.2)).map(|line| format!("{line}\n")).collect()
}

impl Register {
    /// Runs a random operation, and completes its line.
    fn apply(&mut self, random: &mut Random, line: &mut Value, value: i64, times_out: bool, lies: i64) {
        let ago = |count: usize| self.held[self.held.len().saturating_sub(count + 1)].clone();

        let is_written = if random.chance(self.cas) {
            let expected = ago(random.one(&[0, 0, 1, 1, 2, 3]));
            let is_swapped = expected == ago(0) && !random.chance(lies);
            (line["f"], line["value"]) = (json!("cas"), json!([expected, value]));
            if !times_out {
                line["ok"] = json!(is_swapped);
            }
            is_swapped
        } else if times_out || random.chance(50) {
            (line["f"], line["value"]) = (json!("write"), json!(value));
            true
        } else {
            (line["f"], line["value"]) = (json!("read"), ago(0));
            false
        };

        if times_out {
            line["outcome"] = json!("info");
        }
        if is_written && (!times_out || random.chance(50)) {
            self.held.push(json!(value));
        }
    }
}
