//! Random runs of a store of registers, and the same records in each syntax.

use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Whole operations of three clients on the keys `k0` and `k1`, in the order of their starts. Values are unique, from `first` on.
pub(super) fn registers(rng: &mut Rng, count: i64, first: i64) -> Vec<Value> {
    let mut store = BTreeMap::new();
    let operation = |step: i64| {
        let key = format!("k{}", if step < 4 { step / 2 } else { rng.i64(0..2) });
        let writes = if step < 4 { step % 2 == 1 } else { rng.bool() };
        if writes {
            store.insert(key.clone(), first + step);
        }
        // It takes effect at `now`, and overlaps its neighbours.
        let now = 20 + 10 * step;
        json!({
            "process": step % 3, "f": if writes { "write" } else { "read" }, "value": store.get(&key), "key": key,
            "start": now - rng.i64(1..9), "end": now + rng.i64(1..9),
        })
    };
    (0..count).map(operation).collect()
}

/// Lets one of the later reads return nothing, or an older value. That is often a violation.
pub(super) fn disturb(operations: &mut [Value], rng: &mut Rng) {
    let reads = (4..operations.len()).filter(|&at| operations[at]["f"] == "read");
    let Some(at) = rng.choice(Vec::from_iter(reads)) else { return };
    let earlier = operations[..at].iter().filter(|earlier| earlier["key"] == operations[at]["key"]);
    operations[at]["value"] = rng.choice(Vec::from_iter(earlier)).unwrap()["value"].clone();
}

/// Takes a field out of a record.
pub(super) fn take(record: &mut Value, name: &str) -> Value {
    record.as_object_mut().unwrap().remove(name).unwrap()
}

/// The invocations and responses of whole operations, in the order of their times.
pub(super) fn events(operations: &[Value]) -> Vec<Value> {
    let mut events = Vec::new();
    for mut response in operations.iter().cloned() {
        let [start, end] = ["start", "end"].map(|name| take(&mut response, name));
        let mut call = response.clone();
        call.as_object_mut().unwrap().remove("result");
        if call["f"] == "read" {
            call["value"] = Value::Null;
        }
        (call["type"], call["time"]) = (json!("invoke"), start);
        (response["type"], response["time"]) = (json!("ok"), end);
        events.extend([call, response]);
    }
    events.sort_by_key(|event| (event["time"].as_i64(), event["type"] == "ok"));
    events
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Syntax {
    Lines,
    Array,
    Edn,
    Csv,
}

impl Syntax {
    pub(super) const ALL: [Self; 4] = [Self::Lines, Self::Array, Self::Edn, Self::Csv];

    pub(super) fn write(self, records: &[Value]) -> String {
        match self {
            Self::Lines => records.iter().map(|record| format!("{record}\n")).collect(),
            Self::Array => {
                format!("[{}]\n", Vec::from_iter(records.iter().map(Value::to_string)).join(",\n"))
            }
            Self::Edn => records.iter().map(|record| edn(record) + "\n").collect(),
            Self::Csv => table(records),
        }
    }
}

fn edn(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::String(word) if !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_lowercase()) => {
            format!(":{word}")
        }
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(edn)).join(" ")),
        Value::Object(fields) => {
            let fields = fields.iter().map(|(name, value)| format!(":{name} {}", edn(value)));
            format!("{{{}}}", Vec::from_iter(fields).join(", "))
        }
        scalar => scalar.to_string(),
    }
}

fn table(records: &[Value]) -> String {
    let names = BTreeSet::from_iter(records.iter().flat_map(|record| record.as_object().unwrap().keys()));
    let mut table = csv::Writer::from_writer(Vec::new());
    table.write_record(&names).unwrap();
    for record in records {
        let cell = |name: &&String| match record.get(name) {
            None => String::new(),
            Some(Value::String(text)) => text.clone(),
            Some(value) => value.to_string(),
        };
        table.write_record(names.iter().map(cell)).unwrap();
    }
    String::from_utf8(table.into_inner().unwrap()).unwrap()
}

pub(super) fn seeds(sample: u64) -> impl Iterator<Item = (u64, Rng)> {
    (0..tribunal_tiers::cases(sample, 10 * sample)).map(|seed| (seed, Rng::with_seed(seed)))
}
