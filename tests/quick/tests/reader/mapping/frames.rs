//! Records of every data type that went through a data frame are the same history.

use super::forms::{Form, Record, content, of_every_type, read, text};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal_formats::{Format, ReadOptions, read_bytes};

fn columns(records: &[Record]) -> BTreeSet<String> {
    records.iter().flat_map(|record| record.keys().cloned()).collect()
}

/// A column of integers with a gap becomes one of floats.
fn with_floats(records: &[Record]) -> Vec<Record> {
    let mut records = records.to_vec();
    for column in columns(&records) {
        let cells = || records.iter().map(|record| record.get(&column).unwrap_or(&Value::Null));
        if cells().any(Value::is_null) && cells().all(|cell| cell.is_null() || cell.is_i64()) {
            for cell in records.iter_mut().filter_map(|record| record.get_mut(&column)) {
                *cell = cell.as_f64().map_or(Value::Null, |float| json!(float));
            }
        }
    }
    records
}

/// A value as Python's `repr` prints it.
fn repr(value: &Value) -> String {
    let joined = |items: Vec<String>| items.join(", ");
    match value {
        Value::Null => "None".into(),
        Value::Bool(true) => "True".into(),
        Value::Bool(false) => "False".into(),
        Value::String(text) => format!("'{text}'"),
        Value::Array(items) => format!("[{}]", joined(items.iter().map(repr).collect())),
        Value::Object(fields) => {
            format!(
                "{{{}}}",
                joined(fields.iter().map(|(name, value)| format!("'{name}': {}", repr(value))).collect())
            )
        }
        Value::Number(number) => number.to_string(),
    }
}

/// The table that `to_csv` writes, except that it keeps null apart from a missing cell.
fn csv(records: &[Record]) -> String {
    let columns = Vec::from_iter(columns(records));
    let cell = |value: Option<&Value>| match value {
        None => String::new(),
        Some(nested @ (Value::Array(_) | Value::Object(_))) => format!("\"{}\"", repr(nested)),
        Some(scalar) => format!("\"{}\"", scalar.to_string().replace('"', "\"\"")),
    };
    let row =
        |record: &Record| columns.iter().map(|name| cell(record.get(name))).collect::<Vec<_>>().join(",");

    [columns.join(",")].into_iter().chain(records.iter().map(row)).map(|line| line + "\n").collect()
}

#[test]
fn floats_and_python_literals_are_read_as_the_clean_records() {
    let mut altered = 0;
    for (spec, operations) in of_every_type() {
        let mut options = ReadOptions::new().strict(true);
        options.spec = Some(spec.into());
        let expected = content(&read(&operations, Form::Lines, &options).history.expect("a history"));

        let floats = with_floats(&operations);
        altered += usize::from(floats != operations);
        for (format, text) in [(Format::Native, text(&floats, Form::Lines)), (Format::Table, csv(&floats))] {
            let recordings = read_bytes(text.as_bytes(), "run", &options.clone().format(format));
            let history = recordings.expect("a format").remove(0).history;
            assert_eq!(history.map(|history| content(&history)), Ok(expected.clone()), "{spec}\n{text}");
        }
    }
    assert!(altered >= 8, "{altered}");
}

#[test]
fn an_empty_cell_for_a_result_is_counted() {
    let ran =
        super::run("process,f,value\n0,read,NULL\n0,write,1\n0,read,\n", "", &["check", "-m", "causal"]);

    assert!(ran.code == 4 && ran.out.contains("1 of 2 reads checked"), "{}", ran.out);
}

#[test]
fn one_field_of_json_keeps_a_float_apart_from_its_integer() {
    let text = br#"{"process":0,"f":"write","value":1}
{"process":0,"f":"read","value":1.0}"#;
    let history = read_bytes(text, "run.jsonl", &ReadOptions::new()).expect("a format").remove(0).history;

    assert!(content(&history.expect("a history")).contains("1.0"));
}
