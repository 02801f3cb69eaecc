//! Small histories that combine all features that an operation, a header or an event can have.
//!
//! The operations happen in a hidden order, so many histories are correct. Some results are falsified, so many are not.

mod details;
mod locks;
mod machines;
mod medium;
mod mixed_keys;
mod named;
mod random;
mod refusing;
mod replicas;
mod times;
mod transactions;
mod versioned;

pub use details::with_details;
pub use locks::{Locking, locked};
pub use machines::{critical_sections, pipelined, session, skewed};
pub use medium::{Shape, simulate, simulate_from};
pub use mixed_keys::{mixed_keys, padded};
pub use named::longer;
pub use random::Random;
pub use refusing::{Refusing, refusing};
pub use replicas::Replicas;
pub use times::one_by_one;
pub use transactions::{Run, WORKLOADS, simulated, transactions};
pub use versioned::versioned;

use crate::objects::{State, steps};
use crate::record::{History, Op};
use serde_json::{Map, Value, json};

/// The data types that histories are made of.
pub const SPECS: &[&str] = &[
    "register",
    "multi-register",
    "counter",
    "append-list",
    "set",
    "queue",
    "stack",
    "priority-queue",
    "bag",
    "at-least-once",
    "priority-bag",
    "mutex",
    "reentrant-mutex",
    "semaphore",
    "ids",
    "growing-ids",
    "bank",
    "echo",
    "bounded-queue",
];

/// Which features a history has.
#[derive(Clone, Copy, Default, Debug)]
struct Features {
    levels: bool,
    leases: bool,
    versions: bool,
    crashes: bool,
    listings: bool,
    unknown: bool,
    unanswered: bool,
    coarse: bool,
    initial: bool,
    locks: bool,
    honest: i64,
}

/// The lines of a history of a data type.
#[must_use]
pub fn history(random: &mut Random, spec: &str) -> String {
    let of_registers = ["register", "multi-register"].contains(&spec);
    let features = Features {
        levels: random.chance(25) && spec != "bank",
        leases: random.chance(20),
        versions: random.chance(20) && !spec.ends_with("ids"),
        crashes: random.chance(25),
        listings: random.chance(40) && spec == "multi-register",
        unknown: random.chance(50),
        unanswered: random.chance(25),
        coarse: random.chance(30),
        initial: random.chance(25),
        locks: random.chance(25) && spec == "register",
        honest: random.one(&[60, 85, 95, 100]),
    };
    if crate::named::NAMED.contains(&spec) {
        return named::history(random, spec, features, 0);
    }
    let mut header = Map::from_iter([("tribunal".into(), json!(1)), ("spec".into(), json!(spec))]);
    if let Some(initial) = initial(random, spec, features) {
        header.insert("initial".into(), initial);
    }
    if features.initial && of_registers && random.chance(50) {
        header.insert("initial_of".into(), json!({ "y": 2 }));
    }
    if features.locks && random.chance(30) {
        header.insert("guards".into(), json!({ "y": "Lx" }));
    }
    if features.versions {
        header.insert("versions".into(), random.one(&[json!(true), json!("sparse")]));
    }
    let mut known = History::read(&Value::Object(header.clone()).to_string());
    let mut maker = Maker {
        random,
        features,
        spec,
        state: State::new(),
        clock: 1,
        version: 3,
        fence: 0,
        holds: Vec::new(),
    };
    let mut lines = Vec::new();
    let mut free = [0_i64; 3];
    let mut names = [0_i64, 1, 2];
    for _ in 0..3 + maker.random.below(4) {
        let client = maker.random.below(3) as usize;
        let mut line = maker.operation(&mut known, names[client]);
        // It takes effect at this moment, between its start and its end.
        maker.clock += 1 + maker.random.below(3);
        let start = (maker.clock - maker.random.below(7)).max(free[client] + 1);
        maker.clock = maker.clock.max(start);
        let end = maker.clock + maker.random.below(7);
        free[client] = end;
        line.insert("start".into(), json!(start));
        line.insert("end".into(), json!(end));
        if line.get("outcome").is_some_and(|outcome| outcome == "info") {
            // The outcome is unknown, so the client continues as a new process.
            names[client] += 3;
        }
        lines.push(line);
    }
    times::finish(random, features, &header, lines)
}

/// Turns versions off in the header, the first line, if no operation has got one. The program would refuse that history.
fn omit_unrecorded_versions(lines: &mut [Value]) {
    let is_recorded = |line: &Value| {
        line["version"].as_i64().is_some_and(|version| version > 0 || line.get("outcome").is_none())
    };
    let are_on = matches!(lines[0]["versions"], Value::Bool(_) | Value::String(_));
    if are_on && !lines.iter().any(is_recorded) {
        for line in lines.iter_mut().filter_map(Value::as_object_mut) {
            line.retain(|name, _| name != "versions" && name != "version");
        }
    }
}

/// What the objects hold at first, if the header says so.
fn initial(random: &mut Random, spec: &str, features: Features) -> Option<Value> {
    match spec {
        "semaphore" => Some(json!(1 + random.below(3))),
        "bounded-queue" => Some(random.one(&[json!(1), json!(2), json!({ "capacity": 2, "values": [1] })])),
        "bank" => Some(json!({ "a": 2, "b": 1 })),
        _ if !features.initial => None,
        "register" | "multi-register" | "counter" => Some(json!(1)),
        "append-list" | "set" | "queue" | "stack" | "priority-queue" | "bag" => Some(json!([1])),
        _ => None,
    }
}

struct Maker<'a> {
    random: &'a mut Random,
    features: Features,
    spec: &'a str,
    state: State,
    clock: i64,
    version: i64,
    fence: i64,
    /// The holders of the locks that are used beside the data.
    holds: Vec<(i64, &'static str)>,
}

impl Maker<'_> {
    /// The line of an operation without its times. Its answer is usually correct.
    fn operation(&mut self, known: &mut History, process: i64) -> Map<String, Value> {
        let is_honest = self.random.chance(self.features.honest);
        if self.features.locks && self.random.chance(40) {
            return self.lock(process);
        }
        if self.features.crashes && self.random.chance(8) {
            let flush = json!({ "process": process, "f": "flush" });
            return flush.as_object().cloned().unwrap_or_default();
        }
        let mut line = Map::new();
        for _ in 0..12 {
            line = self.guess(process);
            let read = Value::Object(line.clone()).to_string();
            let whole = History::read(&format!("{{\"spec\":\"{}\"}}\n{read}", self.spec));
            let Some(op) = whole.ops.into_iter().next() else { break };
            known.ops.push(op);
            let after = self.after(known);
            if let Some(state) = after {
                self.state = state;
                break;
            }
            if !is_honest {
                break;
            }
            known.ops.pop();
        }
        self.features_of(&mut line);
        line
    }

    /// A lock taken or given back beside the data, or a barrier.
    fn lock(&mut self, process: i64) -> Map<String, Value> {
        let lock = self.random.one(&["Lx", "Lx", "Ly"]);
        let own = self.holds.iter().position(|&hold| hold == (process, lock));
        let is_free = self.holds.iter().all(|hold| hold.1 != lock) || self.random.chance(10);
        let f = match own {
            Some(at) => {
                self.holds.remove(at);
                "release"
            }
            None if is_free && !self.random.chance(20) => {
                self.holds.push((process, lock));
                "acquire"
            }
            None => "sync",
        };
        let mut line = json!({ "process": process, "f": f });
        if f != "sync" {
            line["lock"] = json!(lock);
        }
        line.as_object().cloned().unwrap_or_default()
    }

    /// The state after the last operation. A drain takes everything that is there.
    fn after(&self, known: &History) -> Option<State> {
        let last = known.ops.last()?;
        if last.f != "drain" {
            return steps(known, &self.state, known.ops.len() - 1).into_iter().next();
        }
        let mut whole = known.clone();
        let taken = last.value.as_ref()?.as_array()?.iter().cloned().chain([Value::Null]);
        let mut state = self.state.clone();
        for value in taken {
            whole.ops.push(Op { f: "dequeue".into(), value: Some(value), ..last.clone() });
            state = steps(&whole, &state, whole.ops.len() - 1).into_iter().next()?;
        }
        Some(state)
    }

    fn guess(&mut self, process: i64) -> Map<String, Value> {
        let random = &mut *self.random;
        let (value, answer) = (1 + random.below(2), random.one(&[json!(null), json!(1), json!(2), json!(2)]));
        let said = random.chance(60);
        let (f, members): (&str, Value) = match self.spec {
            "register" | "multi-register" => match random.below(12) {
                0 | 1 if self.features.listings => (
                    "keys",
                    json!({ "value": random.one(&[json!([]), json!(["x"]), json!(["y"]), json!(["x", "y"])]) }),
                ),
                2 | 3 if self.spec == "multi-register" => {
                    let step = |random: &mut Random, key: &str| match random.below(2) {
                        0 => json!(["w", key, 1 + random.below(2)]),
                        _ => json!(["r", key, random.one(&[json!(null), json!(1), json!(2)])]),
                    };
                    ("txn", json!({ "value": [step(random, "x"), step(random, "y")] }))
                }
                0..=4 => ("read", json!({ "value": answer })),
                5..=8 => ("write", json!({ "value": value })),
                9 => ("cas", json!({ "value": random.one(&[[1, 2], [2, 1]]), "ok": said })),
                10 => ("delete", json!({})),
                _ => ("put-if-absent", json!({ "value": value, "ok": said })),
            },
            "counter" => match random.below(3) {
                0 => ("read", json!({ "value": random.below(5) })),
                1 if said => ("inc", json!({ "value": value, "result": random.below(5) })),
                1 => ("inc", json!({ "value": value })),
                _ => ("decrement", json!({ "value": 1 })),
            },
            "append-list" => match random.below(5) {
                0 | 1 => ("append", json!({ "value": value })),
                2 => ("put", json!({ "value": [value] })),
                _ => (
                    "read",
                    json!({ "value": random.one(&[json!([]), json!([1]), json!([2]), json!([1, 2]), json!([1, 1])]) }),
                ),
            },
            "set" => match random.below(5) {
                0 | 1 => ("add", json!({ "value": value, "ok": said })),
                2 => ("remove", json!({ "value": value, "ok": said })),
                3 => ("contains", json!({ "value": value, "ok": said })),
                _ => (
                    "read",
                    json!({ "value": random.one(&[json!([]), json!([1]), json!([2]), json!([2, 1])]) }),
                ),
            },
            "mutex" | "reentrant-mutex" | "semaphore" => {
                let f = if random.chance(60) { "acquire" } else { "release" };
                let mut members = json!({ "lock": "l" });
                if random.chance(20) && (f, self.spec) != ("release", "semaphore") {
                    members["ok"] = json!(false);
                }
                if self.spec == "semaphore" {
                    members["permits"] = json!(value);
                } else if f == "acquire" && random.chance(30) {
                    members["mode"] = json!("shared");
                }
                (f, members)
            }
            "ids" | "growing-ids" => ("generate", json!({ "value": 1 + random.below(6) })),
            "bank" if said => (
                "read",
                json!({ "value": random.one(&[json!({ "a": 2, "b": 1 }), json!({ "a": 1, "b": 2 }), json!({ "b": 3 }), json!({ "a": 3 })]) }),
            ),
            "bank" => {
                let (from, to) = random.one(&[("a", "b"), ("b", "a")]);
                ("transfer", json!({ "value": { "from": from, "to": to, "amount": value } }))
            }
            "echo" => ("echo", json!({ "value": value, "result": 1 + random.below(2) })),
            _ => {
                let (put, take) = match self.spec {
                    "stack" => ("push", "pop"),
                    "priority-queue" | "priority-bag" => ("insert", "poll"),
                    _ => ("enqueue", "dequeue"),
                };
                let pair = |random: &mut Random| json!([1 + random.below(2), random.one(&["a", "b"])]);
                let is_pair = self.spec == "priority-bag";
                match random.below(12) {
                    0..=2 if self.spec == "bounded-queue" => (put, json!({ "value": value, "ok": said })),
                    0..=5 if is_pair => (put, json!({ "value": pair(random) })),
                    0..=5 => (put, json!({ "value": value })),
                    6 if ["queue", "bag"].contains(&self.spec) => (
                        "drain",
                        json!({ "value": random.one(&[json!([]), json!([1]), json!([2]), json!([1, 2])]) }),
                    ),
                    _ if is_pair && said => (take, json!({ "value": pair(random) })),
                    _ if is_pair => (take, json!({ "value": null })),
                    _ => (take, json!({ "value": answer })),
                }
            }
        };
        let mut line = Map::from_iter([("process".into(), json!(process)), ("f".into(), json!(f))]);
        line.extend(members.as_object().cloned().unwrap_or_default());
        let whole = ["mutex", "reentrant-mutex", "semaphore", "bank", "echo"].contains(&self.spec);
        if !whole && !["keys", "txn"].contains(&f) {
            line.insert("key".into(), json!(random.one(&["x", "x", "y"])));
        }
        line
    }

    /// Adds the optional features of an operation.
    fn features_of(&mut self, line: &mut Map<String, Value>) {
        let Features { levels, leases, versions, unknown, unanswered, .. } = self.features;
        let f = line["f"].as_str().unwrap_or_default().to_owned();
        let random = &mut *self.random;
        if levels && random.chance(40) {
            line.insert("level".into(), json!(random.one(&["sequential", "monotonic-reads", "eventual"])));
        }
        let ends = match self.spec {
            "register" => f == "write",
            "mutex" => f == "acquire" && line.get("ok") != Some(&json!(false)),
            "bag" | "queue" => f == "dequeue" && !line["value"].is_null(),
            _ => false,
        };
        if leases && ends && random.chance(60) {
            line.insert("until".into(), json!(self.clock + 3 + random.below(12)));
        }
        if f == "acquire" && self.spec != "semaphore" && line.get("ok").is_none() && random.chance(20) {
            self.fence += 1 + random.below(2);
            let lie = i64::from(random.chance(10));
            line.insert("fence".into(), json!(self.fence - lie));
        }
        // An answer that was not recorded.
        if unanswered && random.chance(30) {
            let takes = ["read", "dequeue", "pop", "poll", "keys", "generate", "drain"].contains(&f.as_str());
            let says = ["add", "remove", "contains", "put-if-absent"].contains(&f.as_str());
            if takes {
                line.remove("value");
            } else if says {
                line.remove("ok");
            } else if f == "inc" {
                line.remove("result");
            }
        }
        if unknown && random.chance(15) {
            line.insert("outcome".into(), json!("info"));
            // What it would have answered is not known.
            line.remove("ok");
            line.remove("result");
            line.remove("fence");
            line.remove("until");
            if ["read", "dequeue", "pop", "poll", "keys", "generate", "drain"].contains(&f.as_str()) {
                line.remove("value");
            }
        } else if random.chance(4) {
            line.insert("outcome".into(), json!("fail"));
        }
        if versions {
            let observes = ["read", "keys", "contains"].contains(&f.as_str());
            self.version += i64::from(!observes && line.get("ok") != Some(&json!(false)));
            let lie = if random.chance(5) { random.one(&[-1, 1]) } else { 0 };
            if line.get("outcome").is_none() && f != "drain" {
                line.insert("version".into(), json!(self.version + lie));
            }
        }
    }
}
