//! Looks for the fields that a release printed in today's output, which may have more records, fields and columns.

use serde_json::{Deserializer, Value};

/// The fields that say what an object is about.
const KEYS: [&str; 3] = ["history", "model", "write_back"];

/// The objects of JSON or JSON Lines, or the rows of CSV as objects.
pub(crate) fn records(printed: &str) -> Vec<Value> {
    if printed.starts_with('[') {
        return serde_json::from_str(printed).expect("a JSON array");
    }
    if printed.starts_with('{') {
        return Deserializer::from_str(printed).into_iter().map(|record| record.expect("JSON")).collect();
    }

    let mut reader = csv::Reader::from_reader(printed.as_bytes());
    let header = reader.headers().expect("a header").clone();
    reader.records().map(|row| header.iter().zip(&row.expect("CSV")).collect()).collect()
}

/// How a stored object differs from the most similar of today's objects that have its keys.
pub(crate) fn changes_among(path: &str, before: &Value, candidates: &[Value]) -> Vec<String> {
    let same_subject = candidates.iter().filter(|now| has_keys_of(before, now));
    let fewest = same_subject.map(|now| changes(path, before, now)).min_by_key(Vec::len);
    fewest.unwrap_or_else(|| vec![format!("{path} lacks {before}")])
}

fn has_keys_of(before: &Value, now: &Value) -> bool {
    KEYS.iter().all(|key| before.get(key).is_none_or(|value| *value == now[key]))
}

/// An object may gain fields. A list of objects may grow, and change its order.
fn changes(path: &str, before: &Value, now: &Value) -> Vec<String> {
    match (before, now) {
        (Value::Object(fields), Value::Object(_)) => fields
            .iter()
            .flat_map(|(name, value)| changes(&format!("{path}.{name}"), value, &now[name]))
            .collect(),
        (Value::Array(objects), Value::Array(candidates)) if objects.iter().any(Value::is_object) => {
            objects.iter().flat_map(|object| changes_among(path, object, candidates)).collect()
        }
        _ if before == now => Vec::new(),
        _ => vec![format!("{path} is {now}, not {before}")],
    }
}
