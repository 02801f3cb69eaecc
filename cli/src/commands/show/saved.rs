//! Reads what a Rust test saved, without its types: operations and results stay text.

use super::Shown;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::HashMap;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;
use tribunal_checker::history::{Datum, OpId, Outcome};
use tribunal_explain::{Outline, OutlinedCall, saved_explanation};

#[derive(Deserialize)]
struct Header {
    /// The type of the spec. Only these files have it.
    #[serde(rename = "rust")]
    _spec: String,
    violation: Option<Violation>,
}

#[derive(Deserialize)]
struct Violation {
    model: String,
    text: String,
    calls: Vec<(u32, String)>,
    wrong: Vec<u32>,
}

/// A whole call, or its invocation or response.
#[derive(Deserialize)]
struct Line {
    /// A number or a name.
    process: Value,
    f: String,
    #[serde(rename = "type", alias = "outcome")]
    kind: Option<String>,
    #[serde(alias = "time")]
    start: i64,
    end: Option<i64>,
    /// The operation and the result of a type whose fields do not stand on the line.
    op: Option<Value>,
    ret: Option<Value>,
    #[serde(flatten)]
    fields: Map<String, Value>,
}

/// `None` if no Rust test saved the file.
pub(super) fn read(path: &Path) -> Option<Result<Shown, String>> {
    // A pipe could not be read again.
    let file = path.is_file().then(|| File::open(path).ok())??;
    let mut lines = (1..).zip(BufReader::new(file).lines());
    let header: Header = serde_json::from_str(&lines.next()?.1.ok()?).ok()?;

    let parse = |(number, text): (u64, std::io::Result<String>)| {
        let parsed = text
            .map_err(|error| error.to_string())
            .and_then(|text| line(&text).map_err(|error| error.to_string()));
        parsed
            .map(|line| line.map(|line| (number, line)))
            .map_err(|error| format!("{}:{number}: {error}", path.display()))
            .transpose()
    };
    let lines = lines.filter_map(parse).collect::<Result<Vec<_>, String>>();
    Some(
        lines.and_then(|lines| shown(header, &lines).map_err(|error| format!("{}: {error}", path.display()))),
    )
}

/// `None` for what is no call: a blank line, an annotation, or the torn end of a test that was killed.
fn line(text: &str) -> serde_json::Result<Option<Line>> {
    match serde_json::from_str::<Map<String, Value>>(text) {
        Err(error) if error.is_eof() => Ok(None),
        Ok(fields) if fields.contains_key("event") => Ok(None),
        fields => serde_json::from_value(fields?.into()),
    }
}

fn shown(header: Header, lines: &[(u64, Line)]) -> Result<Shown, String> {
    // Each call, and the line that has its result.
    let mut calls: Vec<(u64, &Line, Option<&Line>)> = Vec::new();
    let mut running = HashMap::new();
    for (number, line) in lines {
        if line.kind.as_deref() == Some("invoke") {
            running.insert(&line.process, calls.len());
            calls.push((*number, line, None));
        } else if let Some(call) = running.remove(&line.process) {
            calls[call].2 = Some(line);
        } else {
            calls.push((*number, line, Some(line)));
        }
    }

    let mut outline = Outline::default();
    for (number, call, response) in calls {
        let outcome = match response.map(|response| response.kind.as_deref()) {
            Some(None | Some("ok")) => Outcome::Ok,
            Some(Some("fail")) => Outcome::Fail,
            _ => Outcome::Info,
        };
        let result = response.and_then(|response| result(call, response));
        let call = OutlinedCall {
            process: match &call.process {
                Value::String(name) => Datum::text(name),
                number => number.as_i64().map_or_else(|| Datum::text(&format!("P{number}")), Datum::Int),
            },
            operation: &operation(call),
            result: result.as_deref(),
            outcome,
            start: call.start,
            end: response.map_or(call.start, |response| response.end.unwrap_or(response.start)),
            line: number,
        };
        outline.push(&call).map_err(|error| format!("line {number}: {error}"))?;
    }

    let history = outline.finish().map_err(|error| error.to_string())?;
    let violation = header.violation.map(|Violation { model, text, calls, wrong }| {
        let calls: Vec<_> = calls.into_iter().map(|(call, name)| (OpId(call), name)).collect();
        let wrong: Vec<_> = wrong.into_iter().map(OpId).collect();
        (model, saved_explanation(&history, &text, &calls, &wrong))
    });
    Ok(Shown { history, violation })
}

/// `Put(1,2)` for an enum as serde writes it, and `write(key: "x", value: 1)` for fields on the line.
fn operation(call: &Line) -> String {
    match &call.op {
        Some(Value::String(name)) => name.clone(),
        Some(Value::Object(variant)) if variant.len() == 1 => {
            let arguments = |value: &Value| match value {
                Value::Array(values) => values.iter().map(Value::to_string).collect::<Vec<_>>().join(", "),
                value => value.to_string(),
            };
            variant.iter().map(|(name, value)| format!("{name}({})", arguments(value))).collect()
        }
        Some(other) => format!("{}({other})", call.f),
        None => format!("{}({})", call.f, listed(call.fields.iter())),
    }
}

fn result(call: &Line, response: &Line) -> Option<String> {
    let added = listed(response.fields.iter().filter(|(name, _)| !call.fields.contains_key(*name)));
    response.ret.as_ref().map(Value::to_string).or((!added.is_empty()).then_some(added))
}

fn listed<'a>(fields: impl Iterator<Item = (&'a String, &'a Value)>) -> String {
    fields.map(|(name, value)| format!("{name}: {value}")).collect::<Vec<_>>().join(", ")
}
