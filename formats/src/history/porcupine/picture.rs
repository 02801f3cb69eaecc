//! The page that porcupine draws of a history. It is all that a failed test leaves. It has the operations, each as its model
//! describes it.
//!
//! ```text
//! const data = {"Partitions":[{"History":[{"ClientId":0,"Start":1,"End":5,"Description":"put('x', 'a') -> OK"},…],…}],…}
//! ```

use crate::error::{ErrorKind, FormatError};
use crate::input::Input;
use crate::native;
use crate::recording::{Heed, Sink, Source};
use serde::Deserialize;
use serde_json::{Map, Value, json};

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Data {
    partitions: Vec<Partition>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Partition {
    history: Vec<Element>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Element {
    client_id: i64,
    start: i64,
    end: i64,
    description: String,
}

/// Whether a page is such a picture.
pub(crate) fn is_picture(head: &[u8]) -> bool {
    head.starts_with(b"<") && memchr::memmem::find(head, b"Porcupine").is_some()
}

/// Reads the history in a page.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    while input.more()? {}
    let page = String::from_utf8_lossy(input.bytes());
    let data = page.find("{\"Partitions\"").map(|at| &page[at..]);
    let data =
        data.and_then(|text| serde_json::Deserializer::from_str(text).into_iter::<Data>().next()?.ok());
    let Some(data) = data else {
        let error = FormatError::new(
            source.name,
            1,
            0,
            "a page without the data of a history",
            "{\"Partitions\":[…]}",
        );
        _ = sink(source.recording("", Err(error.kind(ErrorKind::Content))));
        return Ok(());
    };
    let mut lines = Vec::new();
    for element in data.partitions.into_iter().flat_map(|partition| partition.history) {
        let mut line = described(&element.description);
        line.insert("process".into(), json!(element.client_id));
        line.insert("start".into(), json!(element.start));
        line.insert("end".into(), json!(element.end));
        lines.push(Value::Object(line).to_string());
    }
    let text = lines.join("\n");
    let source = Source { words: Heed::Together, ..*source };
    native::read(&mut Input::new(text.as_bytes(), source.name)?, &source, sink)
}

/// Parses a description such as `get('x') -> ('a', 1), OK`.
fn described(text: &str) -> Map<String, Value> {
    let (call, answer) = text.split_once("->").map_or((text, ""), |(call, answer)| (call, answer.trim()));
    let (name, arguments) = call.trim().trim_end_matches(')').split_once('(').unwrap_or((call, ""));
    let arguments = values(arguments);
    let mut line = Map::from_iter([("f".to_owned(), json!(name.trim().to_lowercase()))]);
    let reads = matches!(&*name.trim().to_lowercase(), "get" | "read" | "dequeue" | "pop");
    let mut arguments = arguments.into_iter();
    // A store's functions name the key first.
    if reads || arguments.len() > 1 && !name.eq_ignore_ascii_case("cas") {
        line.extend(arguments.next().map(|key| ("key".to_owned(), key)));
    }
    let answers = values(answer);
    let status = answers.iter().filter_map(Value::as_str).find(|word| word.starts_with("Err"));
    if reads {
        // Go uses an empty text for no value.
        let found = answers.first().cloned().filter(|found| *found != json!("")).unwrap_or_default();
        line.insert("value".into(), found);
        return line;
    }
    let mut rest: Vec<Value> = arguments.collect();
    let value = if name.eq_ignore_ascii_case("cas") {
        Value::Array(rest)
    } else {
        rest.drain(..).next().unwrap_or_default()
    };
    line.insert("value".into(), value);
    match status {
        Some("ErrMaybe") => drop(line.insert("outcome".into(), json!("info"))),
        Some(_) => drop(line.insert("outcome".into(), json!("fail"))),
        None => {}
    }
    line
}

/// The values of a list: texts in quotes, numbers and words.
fn values(text: &str) -> Vec<Value> {
    let (mut found, mut rest) = (Vec::new(), text.trim());
    while let Some(first) = rest.chars().next() {
        match first {
            '\'' | '"' => {
                let end = rest[1..].find(first).map_or(rest.len(), |end| end + 1);
                found.push(json!(rest[1..end]));
                rest = rest.get(end + 1..).unwrap_or_default();
            }
            ',' | '(' | ')' | ' ' => rest = &rest[1..],
            _ => {
                let end = rest.find([',', ')', ' ']).unwrap_or(rest.len());
                let word = &rest[..end];
                found.push(word.parse::<i64>().map_or_else(|_| json!(word), |number| json!(number)));
                rest = &rest[end..];
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn descriptions_say_what_was_done() {
        for (text, expected) in [
            ("put('x', 'a', 0) -> OK", json!({"f":"put","key":"x","value":"a"})),
            ("get('x') -> ('', 0), ErrNoKey", json!({"f":"get","key":"x","value":null})),
            ("get('x') -> 'a'", json!({"f":"get","key":"x","value":"a"})),
            ("put('x', 'a', 3) -> ErrVersion", json!({"f":"put","key":"x","value":"a","outcome":"fail"})),
        ] {
            assert_eq!(Value::Object(described(text)), expected, "{text}");
        }
    }
}
