//! The files that recorders make of a run, with real values in place of its names.

use super::runs::{Call, NAMES, Run};
use serde_json::{Map, Value, json};

/// Values as JSON, in ascending order, so that a priority queue keeps its verdict.
pub(super) type Pool = [&'static str; NAMES.len()];

pub(super) const POOLS: &[Pool] = &[
    ["0", "1", "2", "3"],
    ["-1", "0", "1", "200"],
    ["204", "404", "412", "500"],
    ["false", "true", "0", "1"],
    ["0.0", "1.0", "2.5", "3.0"],
    ["1", "1.0", "2", "2.0"],
    ["4", "5", r#""4""#, r#""5""#],
    ["4", r#""4""#, r#""5""#, r#""x""#],
    [r#""busy""#, r#""full""#, r#""held""#, r#""locked""#],
    [r#""OK""#, r#""done""#, r#""timeout""#, r#""unknown""#],
    [r#""""#, r#""None""#, r#""empty""#, r#""nil""#],
    [r#"{}"#, r#"{"error":"x"}"#, r#"{"found":false}"#, r#"{"ok":true,"value":1}"#],
    ["[0]", "[1.0]", "[2,3]", r#"["w","x",1]"#],
];

/// How a run is recorded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Form {
    Native,
    NativeEvents,
    Log,
    Edn,
    Table,
}

impl Form {
    pub(super) const ALL: [Self; 6] =
        [Self::Native, Self::Native, Self::NativeEvents, Self::Log, Self::Edn, Self::Table];

    pub(super) fn has_header(self) -> bool {
        matches!(self, Self::Native | Self::NativeEvents)
    }

    pub(super) fn has_events(self) -> bool {
        matches!(self, Self::NativeEvents | Self::Edn)
    }

    /// A table has one spelling for each number.
    pub(super) fn can_spell(self, pool: &Pool) -> bool {
        self != Self::Table || !(pool.contains(&"1") && pool.contains(&"1.0"))
    }

    pub(super) fn text(self, run: &Run, is_typed: bool, pool: &Pool) -> String {
        let mut records = Vec::new();
        if self.has_header() {
            records.push(if is_typed {
                json!({ "tribunal": 1, "spec": run.kind.name() })
            } else {
                json!({ "tribunal": 1 })
            });
        }
        for (number, call) in run.calls.iter().enumerate() {
            if self.has_events() {
                records.extend(events(call));
            } else {
                let times = [("start", Some(json!(10 * number))), ("end", Some(json!(10 * number + 5)))];
                let data = [("value", call.argument.clone()), ("result", call.result.clone())];
                records.push(record(call, data.into_iter().chain(times)));
            }
        }

        records.iter_mut().for_each(|record| rename(record, pool));
        match self {
            Self::Table => table(&records),
            Self::Edn => records.iter().map(|record| edn(record) + "\n").collect(),
            _ => records.iter().map(|record| format!("{record}\n")).collect(),
        }
    }
}

fn record(call: &Call, fields: impl IntoIterator<Item = (&'static str, Option<Value>)>) -> Value {
    let own =
        [("process", Some(json!(0))), ("f", Some(json!(call.alias))), ("key", call.key.map(Value::from))];
    let fields = own.into_iter().chain(fields).filter_map(|(name, value)| Some((name.to_owned(), value?)));
    Value::Object(fields.collect())
}

/// As in Jepsen, a response has the value that was returned in place of the argument.
fn events(call: &Call) -> [Value; 2] {
    let invocation = record(call, [("type", Some(json!("invoke"))), ("value", call.argument.clone())]);
    let data = if call.returns_value {
        [("value", call.result.clone()), ("result", None)]
    } else {
        [("value", call.argument.clone()), ("result", call.result.clone())]
    };
    [invocation, record(call, data.into_iter().chain([("type", Some(json!("ok")))]))]
}

fn rename(value: &mut Value, pool: &Pool) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| rename(item, pool)),
        Value::Object(fields) => fields.values_mut().for_each(|field| rename(field, pool)),
        _ => {
            if let Some(at) = NAMES.iter().position(|name| value == name) {
                *value = serde_json::from_str(pool[at]).expect("JSON");
            }
        }
    }
}

fn edn(value: &Value) -> String {
    let entry = |(name, value): (&String, &Value)| match (&**name, value) {
        ("f" | "type", Value::String(word)) => format!(":{name} :{word}"),
        _ => format!(":{name} {}", edn(value)),
    };
    match value {
        Value::Null => "nil".into(),
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(edn)).join(" ")),
        Value::Object(fields) => format!("{{{}}}", Vec::from_iter(fields.iter().map(entry)).join(", ")),
        scalar => scalar.to_string(),
    }
}

fn table(records: &[Value]) -> String {
    const COLUMNS: [&str; 7] = ["process", "f", "key", "value", "result", "start", "end"];
    let mut writer = csv::Writer::from_writer(Vec::new());
    writer.write_record(COLUMNS).expect("memory");

    for fields in records.iter().filter_map(Value::as_object) {
        writer.write_record(COLUMNS.map(|name| cell(fields, name))).expect("memory");
    }
    String::from_utf8(writer.into_inner().expect("memory")).expect("text")
}

fn cell(fields: &Map<String, Value>, name: &str) -> String {
    match (name, fields.get(name)) {
        ("f" | "key", Some(Value::String(text))) => text.clone(),
        (_, value) => value.map(Value::to_string).unwrap_or_default(),
    }
}
