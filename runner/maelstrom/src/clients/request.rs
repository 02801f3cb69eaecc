//! The requests of each workload: which comes next, its body, and its fields in the history.

use super::records::{Offsets, Polled, Records};
use crate::{Settings, Workload};
use fastrand::Rng;
use serde_json::{Value, json};
use tribunal_runner::json::Recorded;
use tribunal_runner::{Generator, Key, Operation, Response, Session, Step};

/// One in this many operations on logs gives a client other keys.
const ASSIGNS: u8 = 64;

#[derive(Clone, PartialEq, Debug)]
pub(super) enum Request {
    Echo(String),
    Generate,
    Add(i64),
    ReadSet,
    Increment(i64),
    ReadCounter,
    /// A read, write or cas of a register, or a transaction.
    Store(Operation),
    Send(Key, i64),
    Poll,
    /// The keys that the client polls from now on. It asks for their committed offsets.
    Assign(Vec<String>),
    /// It follows a poll that returned something, and is no operation of its own.
    Commit(Offsets),
}

/// The result of a request.
#[derive(PartialEq, Debug)]
pub(super) enum Answer {
    Plain(Response),
    /// An echo or an id, as it was written.
    Json(String),
    Polled(Polled),
}

impl Request {
    /// The type of its message.
    pub(super) fn kind(&self, workload: Workload) -> &'static str {
        match self {
            Self::Echo(_) => "echo",
            Self::Generate => "generate",
            Self::Add(_) if workload == Workload::Broadcast => "broadcast",
            Self::Add(_) | Self::Increment(_) => "add",
            Self::ReadSet | Self::ReadCounter => "read",
            Self::Store(operation) => operation.function(),
            Self::Send(..) => "send",
            Self::Poll => "poll",
            Self::Assign(_) => "list_committed_offsets",
            Self::Commit(_) => "commit_offsets",
        }
    }

    /// Its body without the type and the id. `offsets` are where its client polls next.
    pub(super) fn arguments(&self, workload: Workload, offsets: &Offsets) -> Value {
        match self {
            Self::Echo(text) => json!({"echo": text}),
            Self::Add(element) if workload == Workload::Broadcast => json!({"message": element}),
            Self::Add(element) => json!({"element": element}),
            Self::Increment(delta) => json!({"delta": delta}),
            Self::Store(Operation::Read(key)) => json!({"key": key.0}),
            Self::Store(Operation::Write(key, value)) => json!({"key": key.0, "value": value}),
            Self::Store(Operation::Cas { key, old, new }) => json!({"key": key.0, "from": old, "to": new}),
            Self::Store(Operation::Transaction(steps)) => {
                let step = |step: &Step| json!([step.function(), step.key().0, step.written()]);
                json!({"txn": steps.iter().map(step).collect::<Value>()})
            }
            Self::Send(key, value) => json!({"key": key.0.to_string(), "msg": value}),
            Self::Poll => json!({"offsets": offsets}),
            Self::Assign(keys) => json!({"keys": keys}),
            Self::Commit(offsets) => json!({"offsets": offsets}),
            Self::Generate | Self::ReadSet | Self::ReadCounter | Self::Store(_) => json!({}),
        }
    }

    /// Its function, argument and result in a line of the history.
    pub(super) fn fields(&self, answer: Option<&Answer>) -> String {
        let response = if let Some(Answer::Plain(response)) = answer { Some(response) } else { None };
        let (call, result_field) = match self {
            Self::Store(operation) => return Recorded(operation, response).to_string(),
            Self::Echo(text) => (format!(r#""f":"echo","value":{}"#, json!(text)), "result"),
            Self::Generate => (r#""f":"generate""#.into(), "value"),
            Self::Add(element) => (format!(r#""f":"add","value":{element}"#), ""),
            Self::Increment(delta) => (format!(r#""f":"inc","value":{delta}"#), ""),
            Self::ReadSet | Self::ReadCounter => (r#""f":"read""#.into(), "value"),
            Self::Send(key, value) => (format!(r#""f":"send","key":"{}","value":{value}"#, key.0), "offset"),
            Self::Poll | Self::Commit(_) => (r#""f":"poll""#.into(), "value"),
            Self::Assign(keys) => (format!(r#""f":"assign","value":{}"#, json!(keys)), ""),
        };

        let result = match answer {
            Some(Answer::Plain(Response::Value(value))) => json!(value).to_string(),
            Some(Answer::Plain(Response::Values(values))) => json!(values).to_string(),
            Some(Answer::Json(text)) => text.clone(),
            Some(Answer::Polled(records)) => json!(records).to_string(),
            Some(Answer::Plain(_)) | None => return call,
        };
        format!(r#"{call},"{result_field}":{result}"#)
    }
}

/// Makes the requests of all clients. The seed decides their sequence; only the keys of an assignment also depend on replies.
pub(super) struct Source<'a> {
    settings: &'a Settings,
    random: Rng,
    registers: Generator,
    /// The keys of transactions and sends, each with its number of writes.
    active: Vec<(Key, usize)>,
    keys: u32,
    values: i64,
}

impl<'a> Source<'a> {
    pub(super) fn new(settings: &'a Settings) -> Self {
        let mut random = settings.random("requests");
        // Two clients of each node meet on a register.
        let registers = settings.clients / (2 * settings.nodes.len());
        let mut registers = Generator::new(tribunal_runner::Workload::Register, registers, random.u64(..));
        registers.invite_refusals();

        let active: Vec<_> = (0..).map(|key| (Key(key), 0)).take(settings.keys).collect();
        Self { settings, random, registers, keys: active.len() as u32, active, values: 0 }
    }

    pub(super) fn next(&mut self, records: &Records) -> Request {
        let reads = self.random.bool();
        match self.settings.workload {
            Workload::Echo => Request::Echo(format!("echo {}", self.new_value())),
            Workload::UniqueIds => Request::Generate,
            Workload::Broadcast | Workload::GSet if reads => Request::ReadSet,
            Workload::Broadcast | Workload::GSet => Request::Add(self.new_value() - 1),
            Workload::GCounter | Workload::PnCounter => match self.random.i64(-5..5) {
                delta if reads || delta < 0 && self.settings.workload == Workload::GCounter => {
                    Request::ReadCounter
                }
                delta => Request::Increment(delta),
            },
            Workload::LinKv => Request::Store(self.registers.next(&mut Session::new(0))),
            Workload::Kafka if self.random.u8(..ASSIGNS) == 0 => self.assignment(records),
            Workload::Kafka if reads => Request::Poll,
            Workload::Kafka => self.write(Request::Send),
            Workload::TxnRwRegister => self.transaction(Step::Read, Step::Write),
            Workload::TxnListAppend => self.transaction(Step::ReadList, Step::Append),
        }
    }

    /// Unlike those of [`Generator`], which spare a database its deadlocks, these write keys in any order and more than once.
    /// Only that shows a read of an intermediate version.
    fn transaction(&mut self, read: fn(Key) -> Step, write: fn(Key, i64) -> Step) -> Request {
        let length = self.random.usize(1..=self.settings.steps);
        let step = |_| {
            if self.random.bool() { read(self.key_to_read()) } else { self.write(write) }
        };
        Request::Store(Operation::Transaction((0..length).map(step).collect()))
    }

    /// An active key, and one time in three all that lag.
    fn assignment(&mut self, records: &Records) -> Request {
        let mut keys = vec![self.key_to_read().0.to_string()];
        if self.random.u8(..3) == 0 {
            keys.extend(records.lagging());
        }
        keys.sort();
        keys.dedup();
        Request::Assign(keys)
    }

    /// Each active key is used half as often as the one before it.
    fn slot(&mut self) -> usize {
        self.random.u64(..).trailing_zeros() as usize % self.active.len()
    }

    fn key_to_read(&mut self) -> Key {
        let slot = self.slot();
        self.active[slot].0
    }

    /// The values of each key count from 1. Longer ones would bring a poll of all keys past the 64 KiB that Go's library reads in a line.
    fn write<T>(&mut self, make: fn(Key, i64) -> T) -> T {
        let slot = self.slot();
        if self.active[slot].1 >= self.settings.writes_per_key {
            self.active[slot] = (Key(self.keys), 0);
            self.keys += 1;
        }
        let (key, writes) = &mut self.active[slot];
        *writes += 1;
        make(*key, *writes as i64)
    }

    fn new_value(&mut self) -> i64 {
        self.values += 1;
        self.values
    }
}
