//! A recorded history, read from its lines of JSON.

pub(crate) mod named;

use named::{NAMED, operations};
use serde_json::Value;

/// The end time of an operation whose end is unknown.
pub const NEVER: i64 = i64::MAX;

/// The outcome of an operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outcome {
    /// It took effect once.
    Ok,
    /// It took no effect.
    Fail,
    /// The outcome is unknown.
    Info,
}

/// The consistency level that an operation requested: what it must see.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Level {
    /// Everything that ended before it began.
    Linearizable,
    /// What its process did before.
    Sequential,
    /// What its process had seen before.
    MonotonicReads,
    /// Nothing in particular.
    Eventual,
}

/// One line about an operation. What is not on the line is `None`.
#[derive(Clone, Debug)]
pub struct Op {
    /// The calling process.
    pub process: String,
    /// The replica that served it.
    pub replica: Option<String>,
    /// The function.
    pub f: String,
    /// The object: a key, or a lock.
    pub key: String,
    /// The argument, or the result of a function that has none.
    pub value: Option<Value>,
    /// The result of a function that has an argument.
    pub result: Option<Value>,
    /// Whether it succeeded.
    pub ok: Option<bool>,
    /// Its outcome.
    pub outcome: Outcome,
    /// When it began. Without times, this is the position of the line.
    pub start: i64,
    /// When it ended.
    pub end: i64,
    /// The level that it requested.
    pub level: Level,
    /// The version that the system reported for it.
    pub version: Option<i64>,
    /// When its effect may expire.
    pub until: Option<i64>,
    /// The number that came with a lock.
    pub fence: Option<i64>,
    /// Whether it holds the lock beside others.
    pub shared: bool,
    /// How many permits it took or gave back.
    pub permits: i64,
    /// Which operation it is a part of.
    pub part_of: Option<usize>,
    /// The position of its line.
    pub line: i64,
}

/// A crash, which cuts off all running operations.
#[derive(Clone, Debug)]
pub struct Crash {
    /// The time of the crash. Without times, this is the position of the line.
    pub time: i64,
    /// The position of its line.
    pub line: i64,
    /// The process that crashed, or `None` for all processes.
    pub process: Option<String>,
}

/// How the system counts its changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Versions {
    /// It does not count them, or the history does not say so.
    None,
    /// Consecutive numbers.
    All,
    /// Growing numbers, with gaps allowed.
    Sparse,
}

/// A recorded history.
#[derive(Clone, Debug)]
pub struct History {
    /// The data type.
    pub spec: String,
    /// What every key holds at first.
    pub initial: Value,
    /// What some keys hold at first.
    pub initial_of: Vec<(String, Value)>,
    /// The locks that guard some keys.
    pub guards: Vec<(String, String)>,
    /// Whether versions are evidence.
    pub versions: Versions,
    /// All operations that may have taken effect.
    pub ops: Vec<Op>,
    /// Calls without effect.
    pub failed: Vec<Op>,
    /// The crashes, in the order of time.
    pub crashes: Vec<Crash>,
    /// Whether it has times.
    pub is_timed: bool,
    /// What is known of the clocks and clients that recorded it.
    pub machines: Machines,
}

/// The meaning of `--clock-error` and `overlap`.
#[derive(Clone, Copy, Default, Debug)]
pub struct Machines {
    /// How far the clocks of two processes may differ.
    pub clock_error: i64,
    /// If a client may have several calls in flight: the least time from the end of a call to the start of one that follows it.
    pub least_gap: Option<i64>,
}

impl Machines {
    /// The latest time that another clock may show at this one.
    pub(crate) fn latest(self, time: i64) -> i64 {
        time.saturating_add(self.clock_error)
    }

    /// Whether a client had the answer that came at `end` when it made a later call at `start`.
    pub(crate) fn has_waited(self, end: i64, start: i64) -> bool {
        self.least_gap.is_none_or(|gap| end <= start - gap)
    }

    /// Whether program order joins two operations of one client, of which `first` began first.
    pub(crate) fn orders(self, first: &Op, second: &Op) -> bool {
        first.line == second.line || self.has_waited(first.end, second.start)
    }
}

impl History {
    /// Reads the lines of a history whose header names the data type.
    ///
    /// # Panics
    /// If the text is not such a history. This reader is only for input that was made for it.
    #[must_use]
    pub fn read(text: &str) -> Self {
        let lines: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
        let header = &lines[0];
        let initial_of = header["initial_of"].as_object().into_iter().flatten();
        let guards = header["guards"].as_object().into_iter().flatten();
        let versions = match &header["versions"] {
            Value::Bool(true) => Versions::All,
            Value::String(_) => Versions::Sparse,
            _ => Versions::None,
        };
        let crashes = (0..).zip(&lines).filter(|(_, line)| line["event"] == "crash");
        let crashes = crashes.map(|(place, line)| Crash {
            time: line["time"].as_i64().unwrap_or(place),
            line: place,
            process: line.get("process").map(Value::to_string),
        });
        let ops = lines.iter().enumerate().filter(|(_, line)| line.get("f").is_some());
        let spec = header["spec"].as_str().unwrap_or("transactions");
        let ops = ops.flat_map(|(place, line)| {
            let op = Op::read(place as i64, line);
            if NAMED.contains(&spec) { operations(spec, line, &op) } else { vec![op] }
        });
        let (failed, ops) = ops.partition(|op| op.outcome == Outcome::Fail);
        Self {
            spec: spec.to_owned(),
            initial: header["initial"].clone(),
            initial_of: initial_of.map(|(key, value)| (format!("\"{key}\""), value.clone())).collect(),
            guards: guards.map(|(key, lock)| (format!("\"{key}\""), lock.to_string())).collect(),
            versions,
            ops,
            failed,
            crashes: crashes.collect(),
            machines: Machines::default(),
            is_timed: lines.iter().any(|line| line.get("start").is_some()),
        }
    }

    /// What a key holds at first.
    #[must_use]
    pub fn initial(&self, key: &str) -> Value {
        let own = self.initial_of.iter().find(|(of, _)| of == key);
        own.map_or(&self.initial, |(_, value)| value).clone()
    }
}

impl Op {
    /// The end by which it has its place in program order. A client may go on at once after a timeout.
    pub(crate) fn awaited_until(&self) -> i64 {
        if self.end == NEVER { self.start } else { self.end }
    }

    fn read(place: i64, line: &Value) -> Self {
        let text = |name: &str| line.get(name).map(Value::to_string);
        let number = |name: &str| line.get(name).and_then(Value::as_i64);
        // Its missing answer would say whether it wrote.
        let is_open = line["f"] == "put-if-absent" && line.get("ok").is_none();
        let outcome = match line["outcome"].as_str() {
            Some("fail") => Outcome::Fail,
            Some("info") => Outcome::Info,
            _ if is_open => Outcome::Info,
            _ => Outcome::Ok,
        };
        let start = number("start").unwrap_or(place);
        let end = number("end").filter(|_| outcome == Outcome::Ok);
        Self {
            process: text("process").expect("a process"),
            replica: text("replica"),
            f: line["f"].as_str().expect("a function").to_owned(),
            key: text("key").or(text("lock")).unwrap_or_default(),
            value: line.get("value").cloned(),
            result: line.get("result").cloned(),
            ok: line.get("ok").and_then(Value::as_bool),
            outcome,
            start,
            end: end.unwrap_or(if outcome == Outcome::Info { NEVER } else { start }),
            level: match line["level"].as_str() {
                Some("sequential") => Level::Sequential,
                Some("monotonic-reads") => Level::MonotonicReads,
                Some("eventual") => Level::Eventual,
                _ => Level::Linearizable,
            },
            // Without success, zero or less is a placeholder.
            version: number("version").filter(|&version| outcome == Outcome::Ok || version > 0),
            until: number("until"),
            fence: number("fence"),
            shared: line["mode"] == "shared",
            permits: number("permits").unwrap_or(1),
            part_of: None,
            line: place,
        }
    }

    /// An action of the system at one moment, which no client requested.
    #[must_use]
    pub fn of_system(f: &str, time: i64) -> Self {
        let line =
            serde_json::json!({ "process": format!("{f} at {time}"), "f": f, "start": time, "end": time });
        Self::read(0, &line)
    }

    /// Whether its answer is known.
    #[must_use]
    pub fn is_answered(&self) -> bool {
        self.outcome == Outcome::Ok
    }
}
