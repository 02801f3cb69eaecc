//! Operations in the notation of textbooks (`W(x)1`) and in words (`P0's write of 1 to x`).

mod did;
mod label;
pub(crate) mod lists;
mod ruler;
pub mod versions;

use crate::replicas::{is_implicit, is_unnamed_client};
pub use crate::text::{clip, embed};
pub(crate) use did::{did, had_done, micro_did, micro_did_among, predicate};
pub use label::{label, transaction};
pub use ruler::Ruler;
use tribunal_checker::history::{Datum, Function, History, OpId, OperationLevel, Outcome, ProcessId, Value};

/// The longest value that is written out.
pub(crate) const LONGEST: usize = 24;

/// The same for a version or a fencing token. Neighbours differ at their ends, and a date alone may have 35 characters.
pub(crate) const LONGEST_VERSION: usize = 80;

/// A process's label: its name, or `P` and its number. Names that only the parser of figures gave are not shown.
pub fn process(history: &History, process: ProcessId) -> String {
    if is_implicit(history, process) {
        return "someone".into();
    }
    if is_unnamed_client(history, process) {
        return "the client".into();
    }
    process_named(&history.values().get(history.process_name(process)).unwrap_or(Datum::Null))
}

/// The label of the process with this name.
pub(crate) fn process_named(name: &Datum) -> String {
    match name {
        Datum::Int(number) => format!("P{number}"),
        Datum::Text(text) => embed(text, LONGEST),
        other => embed(&other.to_string(), LONGEST),
    }
}

/// The process of an operation.
pub fn who(history: &History, op: OpId) -> String {
    process(history, history.process(op))
}

/// An operation as in a textbook: `W(x)1`, `R(x)2`, `CAS(x)1>2`; values are shortened to `longest` characters.
pub fn short(history: &History, op: OpId, longest: usize) -> String {
    if let Some(call) = call(history, op, longest) {
        return call;
    }
    if history.function(op) == Function::Keys {
        return format!("Keys{}", listed(history, op, longest));
    }
    let mut micros = history.micros(op);
    let values: Vec<String> = micros.clone().map(|micro| value(history, micro.value, longest)).collect();
    let Some(first) = micros.next() else { return "T[]".into() };
    let function = history.function(op);
    let object = match object(history, op) {
        Some(name) => format!("({})", clip(&name, longest)),
        None if values[0].is_empty() => String::new(),
        None => " ".into(),
    };
    let mut text = match function {
        Function::Txn => return txn(history, op, longest),
        Function::Cas => format!("CAS{object}{}>{}", values[0], values.get(1).map_or("", String::as_str)),
        _ if function.is_sync() => {
            format!("{}{object}{}", letter(history, op), returned(history, op, longest))
        }
        Function::Inc | Function::Echo if history.returned(op).is_known() => {
            let answer = value(history, history.returned(op), longest);
            format!("{}{object}{}>{answer}", letter(history, op), values[0])
        }
        _ => format!("{}{object}{}", letter(history, op), values[0]),
    };
    match (history.outcome(op), history.answer(op)) {
        (Outcome::Info, _) => text.push('?'),
        (_, Some(false)) => text.push_str(" no"),
        (_, Some(true)) if !matches!(function, Function::Cas) => text.push_str(" yes"),
        _ if !first.value.is_known() && first.key().is_some() => text.push('?'),
        _ => {}
    }
    text
}

/// A call of a user's own data type: `take(3) → 5`.
fn call(history: &History, op: OpId, longest: usize) -> Option<String> {
    if let Some(named) = tribunal_checker::spec::named::describe(history, op, &|text| embed(text, longest)) {
        return Some(named);
    }
    let call = history.custom_call(op)?;
    let result = history.custom_result(op);
    let text = |datum: &Datum| match datum {
        Datum::Text(text) => embed(text, longest),
        other => embed(&other.to_string(), longest),
    };
    // In a line with one value, the value is the result of a read or the argument of a write.
    let argument = Some(&call.argument)
        .filter(|&argument| *argument != Datum::Null && Some(argument) != result.as_ref());
    let arguments: Vec<String> =
        [&call.key].into_iter().filter(|&key| *key != Datum::Null).chain(argument).map(text).collect();
    let name = format!("{}({})", text(&call.function), arguments.join(", "));
    Some(match (history.outcome(op), result) {
        (Outcome::Info, _) => format!("{name} ?"),
        (_, Some(result)) if result != Datum::Null => format!("{name} → {}", text(&result)),
        _ => name,
    })
}

/// Each account with its balance, if a value is a map of them.
pub(crate) fn balances(history: &History, value: Value) -> Option<Vec<(Box<str>, i64)>> {
    let Datum::Map(accounts) = history.values().get(value)? else { return None };
    let balance = |(name, held)| if let Datum::Int(held) = held { Some((name, held)) } else { None };
    accounts.into_iter().map(balance).collect()
}

/// The sum of those balances.
pub(crate) fn total(history: &History, value: Value) -> Option<i128> {
    Some(balances(history, value)?.iter().map(|account| i128::from(account.1)).sum())
}

/// For how long an acquire got its lock, if it has a lease: `99 ms`.
fn lease(history: &History, op: OpId) -> Option<String> {
    let until = history
        .until(op)
        .filter(|_| history.function(op) == Function::Acquire && history.answer(op) != Some(false))?;
    Some(Ruler::of(history).length(until.saturating_sub(history.shown(history.start(op))).max(0)))
}

/// The keys that a listing shows: `[a, b]`, or `?`.
fn listed(history: &History, op: OpId, longest: usize) -> String {
    if !history.micros(op).any(|micro| micro.value.is_known()) {
        return "?".into();
    }
    let there = history.micros(op).filter(|micro| micro.value == Value::TRUE);
    let names =
        there.filter_map(|micro| Some(history.values().plain(history.key_name(micro.key()?)).into_owned()));
    format!("[{}]", embed(&names.collect::<Vec<_>>().join(", "), longest))
}

fn letter(history: &History, op: OpId) -> &'static str {
    match history.function(op) {
        Function::Read => "R",
        Function::Write => "W",
        Function::Inc => "Inc",
        Function::Append => "App",
        Function::Put => "Put",
        Function::Add => "Add",
        Function::Remove => "Rem",
        Function::Contains => "Has",
        Function::Enqueue => "Enq",
        Function::Dequeue => "Deq",
        Function::Push => "Push",
        Function::Pop => "Pop",
        Function::Insert => "Ins",
        Function::Poll => "Poll",
        Function::Acquire if history.shared(op) => "AcqS",
        Function::Acquire => "Acq",
        Function::Release => "Rel",
        Function::Sync => "S",
        Function::Generate => "Gen",
        Function::Ack => "Ack",
        Function::Expire => "Exp",
        Function::Transfer => "Move",
        Function::Echo => "Echo",
        Function::Keys => "Keys",
        other => other.name(),
    }
}

fn txn(history: &History, op: OpId, longest: usize) -> String {
    let parts: Vec<String> = history
        .micros(op)
        .map(|micro| {
            let letter = match micro.function {
                Function::Read => "r",
                Function::Append => "append",
                _ => "w",
            };
            let key = micro
                .key()
                .map_or_else(String::new, |key| history.values().plain(history.key_name(key)).into_owned());
            format!("{letter}({}){}", embed(&key, longest), value(history, micro.value, longest))
        })
        .collect();
    let info = if history.outcome(op) == Outcome::Info { "?" } else { "" };
    format!("T[{}]{info}", parts.join(" "))
}

/// The key or lock that an operation works on, unless it is the anonymous one.
pub fn object(history: &History, op: OpId) -> Option<String> {
    let micro = history.micros(op).next()?;
    let name = match (micro.key(), micro.lock()) {
        (Some(key), _) => history.key_name(key),
        (_, Some(lock)) => history.lock_name(lock),
        _ => Value::NULL,
    };
    (name != Value::NULL).then(|| embed(&history.values().plain(name), LONGEST))
}

/// Whether an operation leaves its key without a value.
pub(crate) fn is_delete(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Write && history.micro(op).value == Value::NULL
}

/// The version of an access to a register.
fn version(history: &History, op: OpId) -> Option<String> {
    let is_access = matches!(history.function(op), Function::Read | Function::Write | Function::Cas);
    history.recorded_version(op).filter(|_| is_access).map(|version| version_text(history, version))
}

/// A version of a history as it was recorded.
pub(crate) fn version_text(history: &History, version: i64) -> String {
    embed(&history.version_text(version), LONGEST_VERSION)
}

/// The sum, the echo or the fencing token that an operation returned, or nothing.
pub(crate) fn returned(history: &History, op: OpId, longest: usize) -> String {
    match history.ranked_fence(op) {
        Some(json) => embed(json.trim_matches('"'), LONGEST_VERSION),
        None => value(history, history.returned(op), longest),
    }
}

/// ` at version 7`, or nothing.
pub(crate) fn at_version(history: &History, op: OpId) -> String {
    version(history, op).map_or_else(String::new, |version| format!(" at version {version}"))
}

/// An operation in words: `P0's write of 1 to x`, or `P0's eventual read of 1 from x` if its level is weaker than linearizable.
pub fn words(history: &History, op: OpId) -> String {
    words_without_version(history, op) + &at_version(history, op)
}

fn words_without_version(history: &History, op: OpId) -> String {
    let whose = match history.level(op) {
        OperationLevel::Linearizable => format!("{}'s", who(history, op)),
        level => format!("{}'s {level}", who(history, op)),
    };
    if let Some(call) = call(history, op, LONGEST) {
        return format!("{whose} {call}");
    }
    let values: Vec<String> = history.micros(op).map(|micro| value(history, micro.value, LONGEST)).collect();
    let first = values.first().map_or("", String::as_str);
    let of = if first.is_empty() { String::new() } else { format!(" of {first}") };
    let object = object(history, op);
    let beside = |word: &str| object.as_ref().map_or(String::new(), |object| format!(" {word} {object}"));
    let function = history.function(op);
    match function {
        Function::Write if is_delete(history, op) => format!("{whose} delete{}", beside("of")),
        Function::Read if history.micro(op).value == Value::NULL => {
            format!("{whose} read of nothing{}", beside("from"))
        }
        Function::Read => format!("{whose} read{of}{}", beside("from")),
        Function::Cas => {
            let new = values.get(1).map_or("", String::as_str);
            format!("{whose} cas{} from {first} to {new}", beside("of"))
        }
        Function::Keys => format!("{whose} listing of the keys {}", listed(history, op, LONGEST)),
        Function::Txn => format!("{whose} transaction {}", short(history, op, LONGEST)),
        Function::Expire => format!("the end of a lease{}", beside("of")),
        _ if function.is_sync() => {
            let fence = returned(history, op, LONGEST);
            let fence = if fence.is_empty() { fence } else { format!(" with fence {fence}") };
            let failed = if history.answer(op) == Some(false) { "failed " } else { "" };
            format!("{whose} {failed}{function}{}{fence}", beside("of"))
        }
        Function::Generate | Function::Echo => format!("{whose} {function}{of}"),
        Function::Inc if history.returned(op).is_known() => {
            let sum = value(history, history.returned(op), LONGEST);
            format!("{whose} {function}{of}{} that left {sum}", beside("to"))
        }
        Function::Ack => format!("{whose} {function}{of}{}", beside("from")),
        Function::Dequeue | Function::Pop | Function::Poll if history.micro(op).value == Value::NULL => {
            format!(
                "{whose} {function} that found {} empty",
                object.unwrap_or_else(|| format!("the {}", container(function)))
            )
        }
        Function::Dequeue | Function::Pop | Function::Poll | Function::Remove => {
            format!("{whose} {function}{of}{}", beside("from"))
        }
        Function::Contains => format!("{whose} {function}{of}{}", beside("in")),
        _ => format!("{whose} {function}{of}{}", beside("to")),
    }
}

/// What a function takes from.
pub(crate) fn container(function: Function) -> &'static str {
    if function == Function::Pop { "stack" } else { "queue" }
}

/// A value for people: texts without quotes, `NIL` for null, nothing where none was recorded.
pub fn value(history: &History, value: Value, longest: usize) -> String {
    match value {
        Value::ABSENT => String::new(),
        Value::NULL => "NIL".into(),
        value => match &*history.values().plain(value) {
            "" => "\"\"".into(),
            text => embed(text, longest),
        },
    }
}

/// A value in a sentence: `nothing` for null.
pub fn found(history: &History, of: Value) -> String {
    if of == Value::NULL { "nothing".into() } else { value(history, of, LONGEST) }
}

/// `1 operation`, `2 processes`.
pub fn count(number: usize, what: &str) -> String {
    let (stem, ending) = match what.strip_suffix('y') {
        _ if number == 1 => (what, ""),
        _ if what.ends_with('s') || what.ends_with("sh") => (what, "es"),
        Some(stem) if what != "key" => (stem, "ies"),
        _ => (what, "s"),
    };
    [&grouped(number), " ", stem, ending].concat()
}

/// A number with thousands separators.
pub fn grouped(number: usize) -> String {
    let mut text = number.to_string();
    for at in (1..text.len().saturating_sub(2)).rev().step_by(3) {
        text.insert(at, ',');
    }
    text
}
