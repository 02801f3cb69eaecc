//! The texts of FPTLin (Lee & Mathur 2026): a data type, then an operation a line: process, start, end, method, values.
//!
//! ```text
//! # queue
//! 0 1 5 ENQ 10
//! 1 2 6 DEQ 10
//! ```
//!
//! All operations have ended. -1 means no value, and a register holds 0 at first.

use crate::error::ReadError;
use crate::input::Input;
use crate::native;
use crate::recording::{Sink, Source};
use serde_json::{Value, json};

/// FPTLin's names for the data types.
const TYPES: [(&str, &str); 5] = [
    ("queue", "queue"),
    ("stack", "stack"),
    ("priorityqueue", "priority-queue"),
    ("set", "set"),
    ("rmw", "register"),
];

/// The data type that a first line names.
fn data_type(line: &str) -> Option<&'static str> {
    let name = line.strip_prefix('#')?.trim();
    TYPES.iter().find(|(theirs, _)| *theirs == name).map(|(_, spec)| *spec)
}

/// Whether an input is such a text.
pub(crate) fn begins(head: &[u8]) -> bool {
    let text = String::from_utf8_lossy(head);
    let mut lines = text.lines();
    lines.next().is_some_and(|line| data_type(line).is_some())
        && lines.next().is_none_or(|line| line.bytes().next().is_none_or(|byte| byte.is_ascii_digit()))
}

/// An operation as a native line.
fn operation(spec: &str, line: &str) -> Option<Value> {
    let mut words = line.split_ascii_whitespace();
    let mut number = || words.next()?.parse::<i64>().ok();
    let (process, start, end) = (number()?, number()?, number()?);
    let method = words.next()?;
    let values: Vec<i64> = words.map(|word| word.parse().ok()).collect::<Option<_>>()?;
    let f = match (spec, method) {
        ("set", "INSERT") => "add".to_owned(),
        (_, "ENQ") => "enqueue".into(),
        (_, "DEQ") => "dequeue".into(),
        (_, "READ_MODIFY_WRITE") => "cas".into(),
        _ => method.to_ascii_lowercase(),
    };
    let mut told = json!({ "process": process, "f": f, "start": start, "end": end });
    match (spec, &values[..]) {
        ("set", [element, answer @ (0 | 1)]) => {
            (told["value"], told["ok"]) = (json!(element), json!(*answer == 1));
        }
        ("register", [old, new]) => told["value"] = json!([old, new]),
        ("set" | "register", _) => return None,
        (_, [-1]) => told["value"] = Value::Null,
        (_, [value]) => told["value"] = json!(value),
        _ => return None,
    }
    Some(told)
}

/// Reads the input as such a text.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), ReadError> {
    let (mut text, mut spec) = (String::new(), "queue");
    while let Some(line) = input.next_line()? {
        let told = line.text(source.name)?;
        if let Some(of) = data_type(told) {
            let initial = if of == "register" { json!(0) } else { Value::Null };
            spec = of;
            text += &json!({ "tribunal": 1, "spec": spec, "initial": initial }).to_string();
        } else if !told.trim().is_empty() && !told.starts_with('#') {
            let Some(told) = operation(spec, told) else {
                let expected = "process, start, end, method and values: 0 1 5 ENQ 10";
                let error = ReadError::new(source.name, line.number, 0, told, expected);
                _ = sink(source.recording("", Err(error)));
                return Ok(());
            };
            text += &told.to_string();
        }
        text.push('\n');
    }
    native::read(&mut Input::new(text.as_bytes(), source.name)?, source, sink)
}

#[cfg(test)]
mod tests {
    use crate::{ReadOptions, read_bytes};
    use tribunal_history::history::{Function, OpId, Value};

    #[test]
    fn texts_are_what_they_say() {
        let read =
            |text: &str| read_bytes(text.as_bytes(), "a.log", &ReadOptions::new()).unwrap().remove(0).history;
        let queue = read("# queue\n0 1 5 ENQ 10\n1 2 6 DEQ -1\n").unwrap();
        assert_eq!((queue.function(OpId(1)), queue.micro(OpId(1)).value), (Function::Dequeue, Value::NULL));
        assert_eq!((queue.declared_spec(), queue.line(OpId(1))), (Some("queue"), 3));
        let set = read("# set\n0 1 5 INSERT 2 1\n1 2 6 CONTAINS 2 0").unwrap();
        assert_eq!((set.function(OpId(0)), set.answer(OpId(1))), (Function::Add, Some(false)));
        let register = read("# rmw\n0 1 10 READ_MODIFY_WRITE 0 2\n").unwrap();
        assert_eq!(register.function(OpId(0)), Function::Cas);
        let error = read("# queue\n0 1 5 ENQ 10\n0 one 5 ENQ\n").unwrap_err().to_string();
        assert!(error.starts_with("a.log:3") && error.contains("process, start, end"), "{error}");
        assert!(read("# queue\n0 1 5 PEEK 10\n").unwrap_err().to_string().contains("peek"));
    }
}
