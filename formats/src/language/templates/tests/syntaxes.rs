//! Writes the same records in each syntax, and reads them back.

use super::habits::Fields;
use crate::columns::{self, Cell, Heading};
use crate::{FormatError, Mapping, ReadOptions, Recording, read_bytes};
use serde_json::Value;
use std::convert::Infallible;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Syntax {
    JsonLines,
    JsonArray,
    Csv,
    Edn,
    Text,
    Frame,
}

impl Syntax {
    pub(super) const ALL: [Self; 6] =
        [Self::JsonLines, Self::JsonArray, Self::Csv, Self::Edn, Self::Text, Self::Frame];

    pub(super) fn read(self, records: &[Fields], mapping: &str) -> Result<Vec<Recording>, FormatError> {
        let names = names(records);
        let groups = names.iter().map(|name| format!(r"(?: {name}=(?<{name}>\S+))?"));
        let pattern = if self == Self::Text {
            format!("pattern = '^>{}$'\n", String::from_iter(groups))
        } else {
            String::new()
        };
        let options = ReadOptions::new().threads(1).mapping(Mapping::from_toml(&(pattern + mapping), "m")?);

        match self {
            Self::Frame => Ok(read_frame(records, &names, &options)),
            _ => read_bytes(self.write(records).as_bytes(), "a", &options),
        }
    }

    pub(super) fn write(self, records: &[Fields]) -> String {
        let names = names(records);
        let line = |record: &Fields| match self {
            Self::JsonLines | Self::Frame => object(record),
            Self::JsonArray => object(record) + ",",
            Self::Edn => map(record.iter().map(|(name, value)| (name, value))),
            Self::Csv => {
                Vec::from_iter(names.iter().map(|name| find(record, name).map_or(String::new(), cell)))
                    .join(",")
            }
            Self::Text => {
                let field = |name: &&str| {
                    Some(format!(" {name}={}", find(record, name)?.to_string().replace(' ', "_")))
                };
                format!(">{}", String::from_iter(names.iter().filter_map(field)))
            }
        };

        let lines = String::from_iter(records.iter().map(|record| line(record) + "\n"));
        match self {
            Self::JsonArray => format!("[\n{}\n]\n", lines.trim_end_matches([',', '\n'])),
            Self::Csv => format!("{}\n{lines}", names.join(",")),
            _ => lines,
        }
    }
}

/// The names of all fields, in the order in which they first come.
fn names(records: &[Fields]) -> Vec<&str> {
    let mut names = Vec::new();
    for (name, _) in records.iter().flatten() {
        if !names.contains(&&**name) {
            names.push(&**name);
        }
    }
    names
}

fn find<'r>(record: &'r Fields, name: &str) -> Option<&'r Value> {
    record.iter().find(|field| field.0 == name).map(|field| &field.1)
}

fn object(record: &Fields) -> String {
    format!(
        "{{{}}}",
        Vec::from_iter(record.iter().map(|(name, value)| format!("\"{name}\":{value}"))).join(",")
    )
}

fn cell(value: &Value) -> String {
    let text =
        value.as_str().filter(|text| text.parse::<f64>().is_err()).map_or(value.to_string(), str::to_owned);
    if text.contains([',', '"']) { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}

fn map<'v>(fields: impl Iterator<Item = (&'v String, &'v Value)>) -> String {
    format!(
        "{{{}}}",
        Vec::from_iter(fields.map(|(name, value)| format!(":{name} {}", edn(value)))).join(", ")
    )
}

fn edn(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::String(word) if !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_alphabetic()) => {
            format!(":{word}")
        }
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(edn)).join(" ")),
        Value::Object(fields) => map(fields.iter()),
        value => value.to_string(),
    }
}

fn read_frame(records: &[Fields], names: &[&str], options: &ReadOptions) -> Vec<Recording> {
    let read = columns::read(options, |pass| {
        let mut heading = Heading::new(names.iter().copied());
        let mut table = pass.table("a");
        for (number, record) in (1..).zip(records) {
            let values = Vec::from_iter(names.iter().map(|name| find(record, name).unwrap_or(&Value::Null)));
            let texts = Vec::from_iter(values.iter().map(ToString::to_string));
            let cells = values.iter().zip(&texts).map(|(value, json)| match value {
                Value::Null => Cell::Missing,
                _ => value.as_i64().map_or(Cell::Json(json), Cell::Int),
            });
            table.push(&mut heading, number, &Vec::from_iter(cells));
        }
        Ok::<_, Infallible>((vec![table.finish(&heading)], ()))
    });
    let Ok((recordings, ())) = read;
    recordings
}
