//! Runs of a correct store, with unique values.

use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::HashSet;

/// The data types that every core model takes, and those that only the models with one order take.
pub(super) const REPLICATED: [&str; 5] = ["register", "counter", "set", "append-list", "map"];
pub(super) const CONTAINERS: [&str; 3] = ["queue", "stack", "deque"];

#[derive(Clone, Copy, Debug)]
pub(super) struct Workload {
    pub(super) spec: &'static str,
    pub(super) turns: usize,
    pub(super) keys: usize,
    /// The fractions of the updates that are refused, and that time out.
    pub(super) refused: f64,
    pub(super) unknown: f64,
    /// The fraction of the turns that are synchronised.
    pub(super) locked: f64,
    /// No client reads a key that it has used before, so it can know of an update only through others.
    pub(super) is_indirect: bool,
    /// How long a client's turn may begin before its effect, and end after it.
    pub(super) latency: i64,
}

impl Workload {
    pub(super) fn sound(spec: &'static str, turns: usize) -> Self {
        Self {
            spec,
            turns,
            keys: 3,
            refused: 0.0,
            unknown: 0.0,
            locked: 0.0,
            is_indirect: false,
            latency: 30,
        }
    }

    /// The operations, in the order of their effects.
    pub(super) fn run(&self, rng: &mut Rng) -> Vec<Value> {
        let mut states = vec![Vec::new(); self.keys];
        let (mut ops, mut used) = (Vec::new(), HashSet::new());

        for _ in 0..self.turns {
            let process = rng.usize(..3);
            let mut turn = Vec::new();
            for _ in 0..rng.usize(1..3) {
                let key = rng.usize(..self.keys);
                let may_read = used.insert((process, key)) || !self.is_indirect;
                let value = ops.len() + turn.len() + 1;

                let state = &mut states[key];
                let mut op = if may_read && rng.bool() {
                    self.read(state, rng)
                } else {
                    self.update(state, value, rng)
                };
                op["key"] = json!(key);
                turn.push(op);
            }

            if rng.f64() < self.locked {
                synchronise(&mut turn, rng);
            }
            for mut op in turn {
                op["process"] = json!(format!("c{process}"));
                ops.push(op);
            }
        }

        self.add_times(&mut ops, rng);
        ops
    }

    fn update(&self, state: &mut Vec<usize>, value: usize, rng: &mut Rng) -> Value {
        let function = match self.spec {
            "register" => "write",
            "map" => "set",
            "counter" => "inc",
            "set" => "add",
            "append-list" => "append",
            "queue" => "enqueue",
            "deque" => "push-back",
            _ => "push",
        };
        let outcome = match rng.f64() {
            luck if luck < self.refused => "fail",
            luck if luck < self.refused + self.unknown => "info",
            _ => "ok",
        };

        if outcome == "ok" || outcome == "info" && self.unknown < 1.0 && rng.bool() {
            state.push(value);
        }
        json!({ "f": function, "value": value, "outcome": outcome })
    }

    fn read(&self, state: &mut Vec<usize>, rng: &mut Rng) -> Value {
        let front = |state: &mut Vec<usize>| state.drain(..state.len().min(1)).next();
        match self.spec {
            "register" => json!({ "f": "read", "value": state.last() }),
            "map" => json!({ "f": "get", "result": state.last() }),
            "counter" => json!({ "f": "read", "value": state.iter().sum::<usize>() }),
            "queue" => json!({ "f": "dequeue", "value": front(state) }),
            "deque" => json!({ "f": "pop-front", "result": front(state) }),
            "stack" => json!({ "f": "pop", "value": state.pop() }),
            "set" if rng.bool() => {
                json!({ "f": "contains", "value": state.last().unwrap_or(&0), "ok": !state.is_empty() })
            }
            _ => json!({ "f": "read", "value": state }),
        }
    }

    /// Each operation takes effect at ten times its position, and overlaps no other of its client.
    fn add_times(&self, ops: &mut [Value], rng: &mut Rng) {
        for at in 0..ops.len() {
            let is_own = |other: &&Value| other["process"] == ops[at]["process"];
            let effect = 1_000 + 10 * i64::try_from(at).unwrap();
            let earliest =
                ops[..at].iter().rfind(is_own).map_or(0, |previous| previous["end"].as_i64().unwrap() + 1);
            let pause = ops[at + 1..].iter().take_while(|other| !is_own(other)).count();
            let latest = effect + 5 + 10 * i64::try_from(pause).unwrap();

            ops[at]["start"] = json!(earliest.max(effect - rng.i64(0..=self.latency)));
            ops[at]["end"] = json!(latest.min(effect + rng.i64(0..=self.latency)));
        }
    }

    pub(super) fn text(&self, ops: &[Value]) -> String {
        let mut header = json!({ "tribunal": 1, "spec": self.spec });
        if self.locked > 0.0 {
            header["guards"] = json!({ "0": "a", "1": "a", "2": "b" });
        }
        std::iter::once(&header).chain(ops).map(|line| line.to_string() + "\n").collect()
    }

    /// A read as the initial state would answer it.
    pub(super) fn as_initial(&self, read: &Value) -> Value {
        let mut read = read.clone();
        match self.spec {
            _ if read["f"] == "contains" => read["ok"] = json!(false),
            "map" | "deque" => read["result"] = Value::Null,
            "counter" => read["value"] = json!(0),
            "set" | "append-list" => read["value"] = json!([]),
            _ => read["value"] = Value::Null,
        }
        read
    }
}

fn synchronise(turn: &mut Vec<Value>, rng: &mut Rng) {
    let lock = if rng.u8(..4) == 0 { "b" } else { "a" };
    let [first, last] = match rng.u8(..6) {
        0 => ["sync"; 2].map(|f| json!({ "f": f })),
        1 => ["acquire", "release"].map(|f| json!({ "f": f, "lock": lock, "mode": "shared" })),
        _ => ["acquire", "release"].map(|f| json!({ "f": f, "lock": lock })),
    };
    turn.insert(0, first);
    turn.push(last);
}

pub(super) fn is_read(op: &Value) -> bool {
    op.get("key").is_some() && op.get("outcome").is_none()
}

pub(super) fn remove_times(ops: &mut [Value]) {
    for op in ops {
        op.as_object_mut().unwrap().retain(|name, _| name != "start" && name != "end");
    }
}

/// The invocations and responses of timed operations, in the order of time.
pub(super) fn events(ops: &[Value]) -> Vec<Value> {
    let mut timed = Vec::new();
    for op in ops {
        let mut response = op.clone();
        let outcome = response.as_object_mut().unwrap().remove("outcome");
        response["type"] = outcome.unwrap_or(json!("ok"));

        let mut invocation = response.clone();
        invocation["type"] = json!("invoke");
        if is_read(op) {
            let result = if op["f"] == "contains" { "ok" } else { "value" };
            invocation.as_object_mut().unwrap().retain(|name, _| name != result && name != "result");
        }
        timed.extend([((op["start"].as_i64(), 0), invocation), ((op["end"].as_i64(), 1), response)]);
    }

    timed.sort_by_key(|&(time, _)| time);
    let mut events = Vec::from_iter(timed.into_iter().map(|(_, event)| event));
    remove_times(&mut events);
    events
}
