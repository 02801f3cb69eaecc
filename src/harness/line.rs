//! A call as a line of JSON, and back.
//!
//! An operation is written member by member if it serialises as an object with a string `f` and no member has a reserved name.
//! The line is then in the native format. Any other operation is written as `"f":"call","op":…`. A result that is an object is
//! added member by member. Any other result is `value`, or `ret` if the operation has a `value`.

use serde::Serialize;
use serde_json::{Map, Value};
use std::fmt::Write as _;
use std::io::Write as _;
use tribunal_checker::history::{OperationLevel, Outcome};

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

/// An operation or a result of any type.
pub(crate) trait Json {
    fn json(&self) -> serde_json::Result<Value>;

    /// Whether its fields mean what they mean in the native format. It may then use a reserved name.
    fn is_native(&self) -> bool {
        false
    }
}

impl<T: Serialize> Json for T {
    fn json(&self) -> serde_json::Result<Value> {
        serde_json::to_value(self)
    }
}

/// How a call ended.
pub(super) struct Answer<'a> {
    pub(super) outcome: Outcome,
    pub(super) ret: Option<&'a dyn Json>,
    pub(super) end: i64,
    pub(super) version: Option<i64>,
    pub(super) level: OperationLevel,
}

/// The line of an invocation, in a file that declares versions.
pub(super) fn invoked(text: &mut Vec<u8>, process: &Value, op: &dyn Json, time: i64) -> Result<(), String> {
    if process == "nemesis" {
        return Err("a file takes the events of \"nemesis\" for faults; give the client another name".into());
    }
    text.clear();
    _ = write!(text, "{{\"type\":\"invoke\",\"process\":{process}");
    members(text, &op_members(op, true)?);
    _ = writeln!(text, ",\"time\":{time}}}");
    Ok(())
}

/// The line of an answer, in a file that declares versions. It repeats the function and has the result.
pub(super) fn answered(
    text: &mut Vec<u8>,
    process: &Value,
    op: &dyn Json,
    answer: &Answer<'_>,
) -> Result<(), String> {
    let op = op_members(op, true)?;
    text.clear();
    _ = write!(text, "{{\"type\":\"{}\",\"process\":{process}", answer.outcome.name());
    _ = write!(text, ",\"f\":{}", op.get("f").unwrap_or(&Value::Null));
    if let Some(key) = op.get("key").filter(|_| !op.contains_key("op")) {
        _ = write!(text, ",\"key\":{key}");
    }
    if let Some(ret) = answer.ret.filter(|_| answer.outcome == Outcome::Ok) {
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
pub(super) fn whole(
    process: &Value,
    op: &dyn Json,
    start: i64,
    &Answer { outcome, ret, end, version, level }: &Answer<'_>,
    versions: bool,
    levels: bool,
) -> Result<String, String> {
    let mut op = op_members(op, versions)?;
    if levels && op.contains_key(LEVEL) {
        op = as_a_whole(op.into());
    }
    let mut text = format!("{{\"process\":{process}").into_bytes();
    members(&mut text, &op);
    if let Some(ret) = ret.filter(|_| outcome == Outcome::Ok) {
        members(&mut text, &ret_members(&op, ret, versions)?);
    }
    let mut rest = format!("{},\"start\":{start}", self::level(level));
    if outcome != Outcome::Info {
        _ = write!(rest, ",\"end\":{end}");
    }
    if let Some(version) = version {
        _ = write!(rest, ",\"{VERSION}\":{version}");
    }
    if outcome != Outcome::Ok {
        _ = write!(rest, ",\"outcome\":\"{}\"", outcome.name());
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

fn value(what: &str, of: &dyn Json) -> Result<Value, String> {
    of.json().map_err(|error| format!("JSON has no form for {what}: {error}"))
}

fn op_members(op: &dyn Json, versions: bool) -> Result<Members, String> {
    match value("an operation", op)? {
        Value::Object(members)
            if members.get("f").is_some_and(Value::is_string)
                && (op.is_native() || !members.keys().any(|name| is_taken(name, versions))) =>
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

fn ret_members(op: &Members, ret: &dyn Json, versions: bool) -> Result<Members, String> {
    let one = |name: &str, value| Members::from_iter([(name.to_owned(), value)]);
    Ok(match value("a result", ret)? {
        ret if op.contains_key("op") => one("ret", ret),
        Value::Object(members)
            if !members.keys().any(|name| is_taken(name, versions) || op.contains_key(name.as_str()))
                && !members.contains_key(LEVEL) =>
        {
            members
        }
        // Most updates return nothing. For an exchange, null says that the key was empty.
        Value::Null if op.contains_key("value") && op["f"] != "get-and-set" => Members::new(),
        ret => one(if op.contains_key("value") { "ret" } else { "value" }, ret),
    })
}

/// The operation that a line is about.
pub(super) fn op(line: &Members) -> Value {
    line.get("op").cloned().unwrap_or_else(|| Value::Object(line.clone()))
}

/// The same with null for a missing key or value, which a built-in spec accepts if its type is an option.
pub(super) fn op_with_nulls(line: &Members) -> Value {
    let mut line = line.clone();
    for name in ["key", "value"] {
        line.entry(name).or_insert(Value::Null);
    }
    op(&line)
}

/// The version of a call, as the system reports it.
pub(super) fn version(line: &Members) -> Option<i64> {
    line.get(VERSION).and_then(Value::as_i64)
}

/// The result of an operation, from a line that has it in one field.
pub(super) fn whole_result(line: &Members, op: &Value) -> Value {
    let has_argument = op.get("value").is_some();
    let value = if has_argument { None } else { line.get("value") };
    line.get("result").or(line.get("ret")).or(value).cloned().unwrap_or(Value::Null)
}

/// Reads the result of an operation from a line. `parse` makes a candidate the result, and returns how that would be written.
/// `versions` says whether the header declares them.
pub(super) fn ret(
    line: &Members,
    op: &Value,
    versions: bool,
    parse: &mut dyn FnMut(Value) -> Result<Value, String>,
) -> Result<(), String> {
    let op = match line.get("op") {
        Some(op) => as_a_whole(op.clone()),
        None if line.contains_key("until") => op.as_object().cloned().unwrap_or_default(),
        None => op_members(op, versions)?,
    };
    let ret = |name| !is_taken(name, versions) || name == "ret";
    let rest: Members = line
        .iter()
        .filter(|(name, _)| ret(name.as_str()) && !op.contains_key(*name))
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect();
    let own = rest.get("ret").or(rest.get("value")).cloned().unwrap_or(Value::Null);

    // Prefer the candidate that would be written exactly like this.
    let is_exact = |ret: &Value| ret_members(&op, ret, versions).is_ok_and(|members| members == rest);
    match parse(Value::Object(rest.clone())) {
        Err(_) => parse(own).map(drop),
        Ok(ret) if is_exact(&ret) || parse(own).is_ok_and(|ret| is_exact(&ret)) => Ok(()),
        Ok(_) => parse(Value::Object(rest.clone())).map(drop),
    }
}
