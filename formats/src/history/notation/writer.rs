//! Writes a history as notation: one line a process.
//!
//! If every operation is an instant and the columns have room, the instants become columns again, so that a figure keeps its
//! shape. Otherwise each operation gets its interval.

use super::cursor::plain;
use super::names::{NAMES, takes_answer, takes_result};
use super::values::spells_nil;
use super::{name, tokens};
use crate::error::WriteError;
use crate::history::support::Support;
use rustc_hash::FxHashSet;
use std::fmt::Write as _;
use std::io::Write;
use tribunal_history::history::{
    Datum, Event, EventKind, Function, History, HistoryField, KeyId, MicroOp, NEVER, OpId, Outcome,
    ProcessId, Value, mention,
};

/// Instants after this column are written as intervals, because longer lines are unreadable.
const WIDEST: i64 = 400;

pub(crate) fn support(field: HistoryField) -> Support {
    use HistoryField::*;
    match field {
        Name | Spec | Initial | InitialOf | Guards | Results | Deletes | Drains | Crashes | SessionOrder => {
            Support::Holds
        }
        // They say nothing without the versions, which are refused.
        SparseVersions | SupposedVersions | RankedVersions => Support::Holds,
        // Annotations become comments.
        CustomType | RunSettings | Sources | Retries | EventTimes | CountsEvents | TimeNotation
        | TimeUnit | Resolution | MadeUp | Skew | Lanes | Excerpt | Doubts | Original | Protocol
        | LineNumbers | Hints | SettledVersions | CutOff | Annotations => Support::Drops,
        NoClients | Store | Offsets | Stream | VersionOrders | Replicas | LogicalTimes | Deadlines
        | LeaseEnds | Levels | Versions | RankedFences | Impossibilities | ReplicaLogs => Support::Refuses,
    }
}

/// Writes a history; its operations are numbered anew, process by process.
pub(crate) fn write(history: &History, out: &mut dyn Write) -> Result<(), WriteError> {
    let mut text = String::new();
    header(history, &mut text)?;
    let processes = (0..history.process_count()).map(ProcessId::from_index);
    let has_line = |&process: &ProcessId| {
        !history.program_order(process).is_empty() || crashes(history, process).next().is_some()
    };
    let processes: Vec<_> = processes.filter(has_line).collect();
    let mut figure = String::new();
    if !columns(history, &processes, &mut figure)? {
        figure.clear();
        intervals(history, &processes, &mut figure)?;
    }
    text.push_str(&figure);
    out.write_all(text.as_bytes())?;
    Ok(())
}

/// The times at which only this process crashed.
fn crashes(history: &History, process: ProcessId) -> impl Iterator<Item = i64> + '_ {
    let own = move |event: &Event| event.time.filter(|_| event.kind == EventKind::ProcessCrash(process));
    history.events().iter().filter_map(own)
}

fn inexpressible(why: impl Into<String>) -> WriteError {
    WriteError::Inexpressible { format: "hist", why: why.into() }
}

fn header(history: &History, text: &mut String) -> Result<(), WriteError> {
    if !history.name().is_empty() {
        if history.name().contains(char::is_control) || history.name().trim() != history.name() {
            return Err(inexpressible("its name has control characters or spaces at its ends"));
        }
        _ = writeln!(text, "history: {}", history.name());
    }
    if let Some(spec) = history.declared_spec() {
        _ = writeln!(text, "spec: {spec}");
    }
    let mut initial = Vec::new();
    if history.default_initial() != Value::NULL || reads_unwritten_zero(history) {
        initial.push(value(history, history.default_initial())?);
    }
    let keys = || (0..history.key_count()).map(KeyId::from_index);
    for key in keys().filter(|&key| history.initial(key) != history.default_initial()) {
        initial.push(format!(
            "{}={}",
            header_name(history, history.key_name(key))?,
            value(history, history.initial(key))?
        ));
    }
    let mut guards = Vec::new();
    for (key, lock) in keys().filter_map(|key| Some((key, history.guard(key)?))) {
        let (key, lock) = (history.key_name(key), history.lock_name(lock));
        guards.push(format!("{}={}", header_name(history, key)?, header_name(history, lock)?));
    }
    for (name, list) in [("initial", initial), ("guards", guards)] {
        if !list.is_empty() {
            _ = writeln!(text, "{name}: {}", list.join(", "));
        }
    }
    if keys().any(|key| would_gain_a_guard(history, key)) {
        text.push_str("guards: default\n");
    }
    if !history.is_timed() && !history.is_empty() {
        text.push_str("untimed\n");
    }
    for event in history.events() {
        match (&event.kind, event.time) {
            (EventKind::Annotation(remark), _) => {
                for line in remark.lines() {
                    _ = writeln!(text, "# {line}");
                }
            }
            (EventKind::ReplicaCrash(_), _) => return Err(inexpressible("a replica crashed")),
            // On the line of its process.
            (EventKind::ProcessCrash(_), Some(time)) if history.is_timed() && time >= 0 => {}
            (_, Some(time)) if history.is_timed() && time >= 0 => {
                _ = writeln!(text, "crash@[{time},{time}]");
            }
            _ => return Err(inexpressible("it has a crash without a time")),
        }
    }
    Ok(())
}

/// In a figure, the locks `x` and `L_x` would guard x.
fn would_gain_a_guard(history: &History, key: KeyId) -> bool {
    let (values, name) = (history.values(), history.key_name(key));
    let prefixed = values.find(&Datum::text(&format!("L_{}", values.plain(name))));
    history.guard(key).is_none()
        && prefixed.into_iter().chain([name]).any(|lock| history.find_lock(lock).is_some())
}

/// Without an `initial:` line, such a 0 would be read back as the initial value.
fn reads_unwritten_zero(history: &History) -> bool {
    let Some(zero) = history.values().find(&Datum::Int(0)) else { return false };
    let keys = |function: Function| {
        let steps = history.ops().flat_map(|op| history.micros(op));
        steps.filter(move |step| step.function == function && step.value == zero).filter_map(MicroOp::key)
    };

    let written: FxHashSet<KeyId> = keys(Function::Write).collect();
    !history.has(Function::Inc)
        && keys(Function::Read).any(|key| !written.contains(&key) && history.initial(key) == Value::NULL)
}

/// Then its acquires would be read back as waiting for their locks.
fn shares_a_column(history: &History) -> bool {
    !history.events().is_empty() || history.has_shared_start()
}

/// Writes instants as columns; false where they do not fit.
fn columns(history: &History, processes: &[ProcessId], text: &mut String) -> Result<bool, WriteError> {
    let instant = |op: OpId| history.start(op) == history.end(op) || history.outcome(op) == Outcome::Info;
    let crashed = || processes.iter().any(|&process| crashes(history, process).next().is_some());
    if !history.is_timed() || history.ops().any(|op| !instant(op) || history.start(op) > WIDEST) || crashed()
    {
        return Ok(false);
    }
    if history.has(Function::Acquire) && shares_a_column(history) {
        return Ok(false);
    }
    for &process in processes {
        let mut line = label(history, process)?;
        for &op in history.program_order(process) {
            let width = i64::try_from(line.chars().count()).unwrap_or(i64::MAX);
            let Ok(gap) = usize::try_from(history.start(op).saturating_sub(width)) else { return Ok(false) };
            if gap == 0 {
                return Ok(false);
            }
            line.extend(std::iter::repeat_n(' ', gap));
            line.push_str(&operation(history, op)?);
        }
        text.push_str(&line);
        text.push('\n');
    }
    Ok(true)
}

/// Writes intervals after the operations, if there are times.
fn intervals(history: &History, processes: &[ProcessId], text: &mut String) -> Result<(), WriteError> {
    for &process in processes {
        text.push_str(&label(history, process)?);
        for time in crashes(history, process) {
            _ = write!(text, " crash@[{time},{time}]");
        }
        for &op in history.program_order(process) {
            _ = write!(text, " {}", operation(history, op)?);
            let (start, end) = (history.start(op), history.end(op));
            if start < 0 {
                return Err(refusal(history, op, &format!("starts at {start}, before time 0")));
            }
            match end {
                _ if !history.is_timed() => {}
                NEVER => _ = write!(text, "@[{start},]"),
                _ => _ = write!(text, "@[{start},{end}]"),
            }
        }
        text.push('\n');
    }
    Ok(())
}

fn label(history: &History, process: ProcessId) -> Result<String, WriteError> {
    let datum = datum(history, history.process_name(process));
    let reserved = ["expect", "guards", "initial", "spec", "history"];
    Ok(match &datum {
        Datum::Text(text)
            if reserved.contains(&&**text)
                || text.contains([':', '#', '(', ')', '"'])
                || text.starts_with("crash")
                // Other formats are recognised by the first character of a line.
                || text.starts_with(|first: char| first.is_ascii_punctuation())
                || !bare(text) =>
        {
            format!("{datum}:")
        }
        Datum::Text(text) => format!("{text}:"),
        Datum::Int(_) | Datum::Big(_) => format!("{datum}:"),
        _ => return Err(inexpressible(format!("a process is named {datum}"))),
    })
}

/// True if the text is read back unchanged without quotes.
fn bare(text: &str) -> bool {
    !text.is_empty()
        && tokens::narrowed(text.trim()) == text
        && !text.contains(char::is_control)
        && matches!(name(text), Datum::Text(_))
}

/// A key or lock between parentheses.
fn object(history: &History, of: Value) -> Result<String, WriteError> {
    let datum = datum(history, of);
    Ok(match &datum {
        Datum::Null => String::new(),
        Datum::Int(_) | Datum::Big(_) => datum.to_string(),
        Datum::Text(text) if bare(text) && !text.contains(['(', ')']) && !text.starts_with('"') => {
            text.to_string()
        }
        Datum::Text(_) => datum.to_string(),
        _ => return Err(inexpressible(format!("a key or lock is named {datum}"))),
    })
}

/// The object of an operation. It has quotes if a part of it could be taken for the value.
fn target(history: &History, of: Value) -> Result<String, WriteError> {
    let name = object(history, of)?;
    Ok(if tokens::end_of_key(&name).is_some() { datum(history, of).to_string() } else { name })
}

/// A key or lock on a header line, where nothing can be quoted.
fn header_name(history: &History, of: Value) -> Result<String, WriteError> {
    let name = object(history, of)?;
    if name.is_empty() || name.contains([',', '=', '"']) {
        return Err(inexpressible(format!("the header must name {}", history.values().display(of))));
    }
    Ok(name)
}

/// The error for an operation that this notation cannot express.
fn refusal(history: &History, op: OpId, why: &str) -> WriteError {
    inexpressible(format!("{} {why}", mention::operation(Some(history), op)))
}

fn operation(history: &History, op: OpId) -> Result<String, WriteError> {
    let (function, shared) = (history.function(op), history.shared(op));
    if function == Function::Txn {
        return transaction(history, op);
    }
    if history.outcome(op) == Outcome::Fail {
        return Err(refusal(history, op, "failed"));
    }
    let Some((_, name, _)) = NAMES.iter().find(|row| row.0 == function && row.2 == shared) else {
        return Err(refusal(history, op, &format!("is a {function}")));
    };
    let micro = history.micro(op);
    let key = micro.key().map(|key| history.key_name(key));
    let lock = micro.lock().map(|lock| history.lock_name(lock));
    let mut text = format!("{name}({})", target(history, key.or(lock).unwrap_or(Value::NULL))?);
    let values: Vec<_> = history.micros(op).map(|micro| micro.value).collect();
    match values[..] {
        [old, new] if old.is_known() && new.is_known() => {
            _ = write!(text, "{}>{}", value(history, old)?, value(history, new)?);
        }
        [one] if one.is_known() => text.push_str(&value(history, one)?),
        [_] => {}
        _ => return Err(refusal(history, op, &format!("is a {function} without its values"))),
    }
    if function.is_sync() && micro.value.is_known() {
        return Err(refusal(history, op, "has a lease"));
    }
    let loses_result = history.returned(op).is_known() && !takes_result(function) && !function.is_sync();
    if loses_result || (history.answer(op).is_some() && !takes_answer(function)) {
        return Err(refusal(history, op, "has a result"));
    }
    if history.returned(op).is_known() {
        let separator = if function.is_sync() { "" } else { ">" };
        _ = write!(text, "{separator}{}", value(history, history.returned(op))?);
    }
    if let Some(answer) = history.answer(op) {
        _ = write!(text, ">{answer}");
    }
    if history.outcome(op) == Outcome::Info {
        text.push('?');
    }
    Ok(text)
}

fn transaction(history: &History, op: OpId) -> Result<String, WriteError> {
    let mut steps = Vec::new();
    for micro in history.micros(op) {
        let name = NAMES.iter().find(|row| row.0 == micro.function && !row.2).map_or("", |row| row.1);
        let key = target(history, micro.key().map_or(Value::NULL, |key| history.key_name(key)))?;
        let value = match datum(history, micro.value) {
            _ if !micro.value.is_known() => String::new(),
            list @ Datum::List(_) => list.to_string(),
            _ => value(history, micro.value)?,
        };
        steps.push(format!("{name}({key}){value}"));
    }
    let behind = match history.outcome(op) {
        Outcome::Ok => "",
        Outcome::Fail => "!",
        Outcome::Info => "?",
    };
    Ok(format!("{{{}}}{behind}", steps.join(" ")))
}

fn value(history: &History, of: Value) -> Result<String, WriteError> {
    let datum = datum(history, of);
    Ok(match &datum {
        Datum::Null => "NIL".into(),
        Datum::Text(text)
            if !text.is_empty()
                && tokens::bare_value(text) == text.len()
                && !spells_nil(&datum)
                && matches!(plain(text), Datum::Text(_)) =>
        {
            text.to_string()
        }
        Datum::List(_) | Datum::Map(_) => {
            return Err(inexpressible(format!("{datum} is a list or a map")));
        }
        _ => datum.to_string(),
    })
}

fn datum(history: &History, value: Value) -> Datum {
    history.values().get(value).unwrap_or(Datum::Null)
}
