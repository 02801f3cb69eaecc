//! A call as a line of JSON, and back.
//!
//! An operation is written member by member if it serialises as an object with a string `f` and no member has a reserved name.
//! The line is then in the native format. Any other operation is written as `"f":"call","op":…`. A result that is an object is
//! added member by member. Any other result is `value`, or `ret` if the operation has a `value`.

use super::SavedSpec;
use super::chunk::Answered;
use crate::checker::history::OperationLevel;
use crate::{Call, Outcome, SequentialSpec};
use serde::Serialize;
use serde_json::{Map, Value};
use std::fmt::Write as _;
use std::io::Write as _;

/// The reserved names: the other members of a line.
const TAKEN: &[&str] = &[
    "process", "type", "time", "start", "end", "outcome", "op", "ret", "event", "text", "log", "ahead",
    "history", "tribunal", "until", "id",
];

/// The member that holds a call's version, if the header declares versions.
const VERSION: &str = "version";

/// Whether a line uses a name for something else.
fn is_taken(name: &str, versions: bool) -> bool {
    TAKEN.contains(&name) || versions && name == VERSION
}

/// The member that holds the requested consistency level, if the header declares levels.
const LEVEL: &str = "level";

/// The function of an operation that does not name its own.
const CALL: &str = "call";

type Members = Map<String, Value>;

/// The line of an invocation, in a file that declares versions.
pub(super) fn invoked<S: SavedSpec>(
    text: &mut Vec<u8>,
    process: u64,
    op: &S::Op,
    time: i64,
) -> Result<(), String> {
    text.clear();
    _ = write!(text, "{{\"type\":\"invoke\",\"process\":{process}");
    members(text, &op_members(op, true)?);
    _ = writeln!(text, ",\"time\":{time}}}");
    Ok(())
}

/// The line of an answer, in a file that declares versions. It repeats the function and has the result.
pub(super) fn answered<S: SavedSpec>(
    text: &mut Vec<u8>,
    process: u64,
    op: &S::Op,
    answer: &Answered<S>,
) -> Result<(), String> {
    let op = op_members(op, true)?;
    text.clear();
    _ = write!(text, "{{\"type\":\"{}\",\"process\":{process}", answer.outcome.name());
    _ = write!(text, ",\"f\":{}", op.get("f").unwrap_or(&Value::Null));
    if let Some(key) = op.get("key").filter(|_| !op.contains_key("op")) {
        _ = write!(text, ",\"key\":{key}");
    }
    if let Some(ret) = answer.ret.as_ref().filter(|_| answer.outcome == Outcome::Ok) {
        members(text, &ret_members(&op, ret, true)?);
    }
    if let Some(version) = answer.version {
        _ = write!(text, ",\"{VERSION}\":{version}");
    }
    _ = writeln!(text, "{},\"time\":{}}}", self::level(answer.level), answer.end);
    Ok(())
}

/// The requested level, if it is weaker than linearizable.
fn level(level: OperationLevel) -> String {
    match level {
        OperationLevel::Linearizable => String::new(),
        level => format!(",\"{LEVEL}\":\"{level}\""),
    }
}

/// The line of a whole call. `versions` and `levels` say whether the header declares them.
pub(super) fn whole<S: SavedSpec>(
    call: &Call<S::Op, S::Ret>,
    version: Option<i64>,
    versions: bool,
    level: OperationLevel,
    levels: bool,
) -> Result<String, String> {
    let mut op = op_members(&call.op, versions)?;
    if levels && op.contains_key(LEVEL) {
        op = as_a_whole(op.into());
    }
    let mut text = format!("{{\"process\":{}", call.process).into_bytes();
    members(&mut text, &op);
    if let Some(ret) = call.ret.as_ref().filter(|_| call.outcome == Outcome::Ok) {
        members(&mut text, &ret_members(&op, ret, versions)?);
    }
    let mut rest = format!("{},\"start\":{}", self::level(level), call.start);
    if call.outcome != Outcome::Info {
        _ = write!(rest, ",\"end\":{}", call.end);
    }
    if let Some(version) = version {
        _ = write!(rest, ",\"{VERSION}\":{version}");
    }
    if call.outcome != Outcome::Ok {
        _ = write!(rest, ",\"outcome\":\"{}\"", call.outcome.name());
    }
    let text = String::from_utf8(text).map_err(|error| error.to_string())?;
    Ok(format!("{text}{rest}}}\n"))
}

/// Function, key and value first, as people read them.
fn members(text: &mut Vec<u8>, members: &Members) {
    let first = ["f", "key", "value"];
    let named = first.iter().filter_map(|&name| members.get_key_value(name));
    let others = members.iter().filter(|(name, _)| !first.contains(&name.as_str()));
    for (name, value) in named.chain(others) {
        _ = write!(text, ",{}:{value}", Value::from(name.as_str()));
    }
}

fn value(what: &str, of: &impl Serialize) -> Result<Value, String> {
    serde_json::to_value(of).map_err(|error| format!("JSON has no form for {what}: {error}"))
}

fn op_members(op: &impl Serialize, versions: bool) -> Result<Members, String> {
    match value("an operation", op)? {
        Value::Object(members)
            if members.get("f").is_some_and(Value::is_string)
                && !members.keys().any(|name| is_taken(name, versions)) =>
        {
            Ok(members)
        }
        op => Ok(as_a_whole(op)),
    }
}

/// An operation whose members do not stand on the line.
fn as_a_whole(op: Value) -> Members {
    Members::from_iter([("f".to_owned(), CALL.into()), ("op".to_owned(), op)])
}

fn ret_members(op: &Members, ret: &impl Serialize, versions: bool) -> Result<Members, String> {
    let one = |name: &str, value| Members::from_iter([(name.to_owned(), value)]);
    Ok(match value("a result", ret)? {
        ret if op.contains_key("op") => one("ret", ret),
        Value::Object(members)
            if !members.keys().any(|name| is_taken(name, versions) || op.contains_key(name.as_str()))
                && !members.contains_key(LEVEL) =>
        {
            members
        }
        Value::Null if op.contains_key("value") => Members::new(),
        ret => one(if op.contains_key("value") { "ret" } else { "value" }, ret),
    })
}

/// The operation that a line is about.
pub(super) fn op<S: SavedSpec>(line: &Members) -> Result<S::Op, String> {
    let op = match line.get("op") {
        Some(op) => op.clone(),
        None => Value::Object(line.clone()),
    };
    serde_json::from_value(op).map_err(|error| format!("no operation of {}: {error}", name::<S>()))
}

/// The version of a call, as the system reports it.
pub(super) fn version(line: &Members) -> Option<i64> {
    line.get(VERSION).and_then(Value::as_i64)
}

/// Reads the result of an operation from a line. `versions` says whether the header declares them.
pub(super) fn ret<S: SavedSpec>(line: &Members, op: &S::Op, versions: bool) -> Result<S::Ret, String> {
    let op = match line.get("op") {
        Some(op) => as_a_whole(op.clone()),
        None => op_members(op, versions)?,
    };
    let ret = |name| !is_taken(name, versions) || name == "ret";
    let rest: Members = line
        .iter()
        .filter(|(name, _)| ret(name.as_str()) && !op.contains_key(*name))
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect();
    let own = rest.get("ret").or(rest.get("value")).cloned().unwrap_or(Value::Null);
    let mut error = None;
    let mut candidates = Vec::new();
    for candidate in [Value::Object(rest.clone()), own] {
        match serde_json::from_value::<S::Ret>(candidate) {
            Ok(ret) => candidates.push(ret),
            Err(why) => error = Some(why.to_string()),
        }
    }
    // Prefer the candidate that would be written exactly like this.
    let exact = candidates
        .iter()
        .position(|ret| ret_members(&op, ret, versions).is_ok_and(|members| members == rest));
    if candidates.is_empty() {
        return Err(format!("no result of {}: {}", name::<S>(), error.unwrap_or_default()));
    }
    Ok(candidates.swap_remove(exact.unwrap_or(0)))
}

fn name<S: SequentialSpec>() -> &'static str {
    std::any::type_name::<S>()
}
