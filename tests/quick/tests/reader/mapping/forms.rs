//! The same records in every format, and generated records of every data type.

use crate::support::{objects, run_in};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;
use tribunal_checker::history::History;
use tribunal_checker::spec::SpecKind;
use tribunal_formats::columns::{self, Cell, Heading};
use tribunal_formats::{Format, ReadOptions, Recording, read_bytes, returns_value};

pub(super) type Record = Map<String, Value>;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Form {
    Lines,
    Array,
    Edn,
    Csv,
    Frame,
}

/// Each form with whether its records are events.
pub(super) const FORMS: [(Form, bool); 10] = {
    use Form::{Array, Csv, Edn, Frame, Lines};
    [
        (Lines, false),
        (Array, false),
        (Edn, false),
        (Csv, false),
        (Frame, false),
        (Lines, true),
        (Array, true),
        (Edn, true),
        (Csv, true),
        (Frame, true),
    ]
};

/// A seeded source of choices.
pub(super) struct Random(pub(super) u64);

impl Random {
    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % bound
    }

    pub(super) fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }
}

/// A few operations of each data type, one after the other.
pub(super) fn of_every_type() -> Vec<(&'static str, Vec<Record>)> {
    static GENERATED: LazyLock<Vec<(&str, Vec<Record>)>> = LazyLock::new(generate_every_type);
    GENERATED.clone()
}

fn generate_every_type() -> Vec<(&'static str, Vec<Record>)> {
    let generated = |kind: &SpecKind| {
        let args =
            ["generate", "--spec", kind.name(), "-n", "14", "-p", "3", "--fail", "0.1", "--info", "0.1"];
        let ran = run_in(Path::new("."), &args);
        assert_eq!(ran.code, 0, "{}: {}", kind.name(), ran.err);
        let lines = objects(&ran.out).into_iter().filter(|line| line.get("f").is_some());
        let timed = |(at, line): (usize, Value)| {
            let mut record = line.as_object().expect("an object").clone();
            record.extend([("start".into(), json!(2 * at)), ("end".into(), json!(2 * at + 1))]);
            record.remove("until");
            record
        };
        (kind.name(), lines.enumerate().map(timed).collect())
    };
    SpecKind::ALL.iter().chain(SpecKind::NAMED).map(generated).collect()
}

/// Each operation as its invocation and its response. The response repeats no argument.
pub(super) fn events(operations: &[Record], spec: &str) -> Vec<Record> {
    let is_named = SpecKind::named(spec).is_some();
    let mut events = Vec::new();
    for operation in operations {
        let function = operation["f"].as_str().expect("a function");
        let mut call = operation.clone();
        let outcome = call.remove("outcome").unwrap_or(json!("ok"));
        call.retain(|name, _| name != "start" && name != "end");
        let mut response = Record::from_iter([("type".into(), outcome)]);
        for name in ["ok", "result", "fence"] {
            response.extend(call.remove_entry(name));
        }
        if function == "txn" {
            response.insert("value".into(), call["value"].clone());
            let steps = call["value"].as_array_mut().expect("steps");
            steps.iter_mut().filter(|step| step[0] == "r").for_each(|step| *step = json!(["r", step[1]]));
        } else if !is_named && returns_value(function) {
            response.extend(call.remove_entry("value"));
        }
        response.extend(["process", "f"].map(|name| (name.into(), call[name].clone())));
        call.insert("type".into(), json!("invoke"));
        events.extend([call, response]);
    }
    events
}

fn edn(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::Array(items) => format!("[{}]", items.iter().map(edn).collect::<Vec<_>>().join(" ")),
        Value::Object(fields) => {
            let key = |name: &str| {
                if name.starts_with(char::is_alphabetic) {
                    format!(":{name}")
                } else {
                    json!(name).to_string()
                }
            };
            let fields: Vec<String> =
                fields.iter().map(|(name, value)| format!("{} {}", key(name), edn(value))).collect();
            format!("{{{}}}", fields.join(", "))
        }
        scalar => scalar.to_string(),
    }
}

fn names(records: &[Record]) -> BTreeSet<&str> {
    records.iter().flat_map(Record::keys).map(String::as_str).collect()
}

/// The text of records in a form other than a data frame.
pub(super) fn text(records: &[Record], form: Form) -> String {
    let objects = records.iter().cloned().map(Value::Object);
    match form {
        Form::Lines | Form::Frame => objects.map(|object| format!("{object}\n")).collect(),
        Form::Array => serde_json::to_string_pretty(records).expect("JSON"),
        Form::Edn => objects.map(|object| edn(&object) + "\n").collect(),
        Form::Csv => {
            let names = Vec::from_iter(names(records));
            let cell = |value: Option<&Value>| {
                value.map_or(String::new(), |value| format!("\"{}\"", value.to_string().replace('"', "\"\"")))
            };
            let row = |record: &Record| {
                names.iter().map(|name| cell(record.get(*name))).collect::<Vec<_>>().join(",") + "\n"
            };
            names.join(",") + "\n" + &records.iter().map(row).collect::<String>()
        }
    }
}

pub(super) fn read(records: &[Record], form: Form, options: &ReadOptions) -> Recording {
    if form == Form::Frame {
        return frame(records, options);
    }
    let has_events = records.iter().any(|record| record.contains_key("type"));
    let format = match form {
        Form::Edn => Format::JepsenEdn,
        Form::Array if has_events => Format::JepsenJson,
        Form::Csv => Format::Table,
        _ => Format::Native,
    };
    read_bytes(text(records, form).as_bytes(), "run", &options.clone().format(format))
        .expect("a format")
        .remove(0)
}

fn frame(records: &[Record], options: &ReadOptions) -> Recording {
    let names = names(records);
    let read = columns::read(options, |pass| {
        let (mut heading, mut table) = (Heading::new(names.iter().copied()), pass.table("run"));
        for (number, record) in (1..).zip(records) {
            let texts: Vec<Option<String>> =
                names.iter().map(|name| record.get(*name).map(Value::to_string)).collect();
            let cells = names.iter().zip(&texts).map(|(name, text)| match (record.get(*name), text) {
                (Some(Value::Bool(bool)), _) => Cell::Bool(*bool),
                (Some(Value::Number(number)), _) if number.is_i64() => {
                    Cell::Int(number.as_i64().expect("an integer"))
                }
                (_, Some(text)) => Cell::Json(text),
                _ => Cell::Missing,
            });
            table.push(&mut heading, number, &cells.collect::<Vec<_>>());
        }
        Ok::<_, ()>((vec![table.finish(&heading)], ()))
    });
    read.expect("it cannot fail").0.remove(0)
}

/// All that a history says, without the lines on which it stood, and whether its times only count events.
pub(super) fn content(history: &History) -> String {
    let mut text = Vec::new();
    tribunal_formats::write(history, Format::Native, &mut text).expect("any history can be written");
    String::from_utf8(text).expect("text").replacen(",\"ticks_per_second\":0", "", 1)
}
