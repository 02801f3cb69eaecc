//! What the members of a line say about an operation.
//!
//! A plain line (a known function with a scalar value) takes a fast path. [`crate::meaning`] decides what any other line means,
//! and gives the same result for plain lines.

use super::custom;
use super::parts::{Parts, process};
use super::row::{Field, Row};
use crate::error::{Cause, FormatError};
use crate::event::{Event, Form};
use crate::format::ReadOptions;
use crate::input::Position;
use crate::json::Token;
use crate::ledger::OUTCOMES;
use crate::meaning::{Fault, Parts as Said, Spelled, Words, is_steps};
use crate::names::{self, Verb};
use crate::scan::Tape;
use crate::scan::flat;
use tribunal_history::history::{Function, HistoryBuilder, Micro, Outcome, Value};
use tribunal_history::spec::SpecKind;

/// How much of its operation a line describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Phase {
    /// All of it: an operation line.
    Whole,
    /// The arguments: an `invoke` line.
    Call,
}

/// Reads process, function, answer and mode, and fills `micros`; `form` is scratch.
#[inline]
pub(super) fn parts(
    row: &Row<'_>,
    phase: Phase,
    options: &ReadOptions,
    spec: Option<&str>,
    builder: &mut HistoryBuilder,
    micros: &mut Vec<Micro>,
    form: &mut Form,
) -> Result<Parts, FormatError> {
    if let Some(definition) = options.definition(spec) {
        let answered = phase == Phase::Whole && outcome(row)? == Outcome::Ok;
        return custom::named_parts(definition, row, answered, builder, micros);
    }
    if custom::is_custom(options, spec) {
        return custom::parts(row, phase == Phase::Whole, builder, micros);
    }
    let process = process(row, builder)?;
    let verb = match verb(row)? {
        // When following a stream, we cannot wait to see what else is put, or whether reads return numbers.
        Verb::Is(function) => Verb::Is(SpecKind::meaning(spec, function)),
        verb => verb,
    };
    let spelled = match plain(row, phase, verb, builder, micros)? {
        Some(spelled) => spelled,
        None => words(row, verb, spec, form, |words| words.spell(phase == Phase::Call, builder, micros))?,
    };
    let answer = answer(row, spelled.function, spec)?;
    Ok(Parts { process, spelled, answer })
}

/// What a line says that the operation does.
#[inline]
pub(super) fn verb(row: &Row<'_>) -> Result<Verb, FormatError> {
    if let Some(scanned) = row.scanned {
        return Ok(scanned.verb);
    }
    if let Token::Text(name) = row.get(Field::F)
        && let Some(verb) = Function::from_name(name).map(Verb::Is).or_else(|| Verb::called(name))
    {
        return Ok(verb);
    }
    if has_steps(row) { Ok(Verb::Is(Function::Txn)) } else { Err(unknown(row)) }
}

/// Whether the value is a list of micro-operations. It is then a transaction, whatever its name.
#[cold]
fn has_steps(row: &Row<'_>) -> bool {
    let mut tape = Tape::default();
    let value = tape.next();
    flat(row.get(Field::Value), row.text, &mut tape).is_ok() && is_steps(&tape, row.text.as_bytes(), value)
}

#[cold]
fn unknown(row: &Row<'_>) -> FormatError {
    let name = row.get(Field::F).text().ok().flatten().unwrap_or_default();
    let (expected, help) = names::unknown_function(&name);
    if row.has(Field::F) {
        row.wrong(Field::F, expected).remedied(help).cause(Cause::UnknownFunction)
    } else {
        row.missing(Field::F, expected)
    }
}

/// The `"ok"` of an operation that answers yes or no. If a bounded queue refused an operation, this says that it was full.
#[inline]
pub(super) fn answer(
    row: &Row<'_>,
    function: Function,
    spec: Option<&str>,
) -> Result<Option<bool>, FormatError> {
    let locks = matches!(function, Function::Acquire | Function::Release);
    let answers = locks
        || matches!(function, Function::Cas | Function::Add | Function::Remove | Function::Contains)
        || function == Function::Enqueue && spec == Some(SpecKind::BoundedQueue.name());
    let answer = match (row.get(Field::Ok), row.get(Field::Result)) {
        (Token::Absent | Token::Null, Token::Bool(answer)) if answers => Some(answer),
        (Token::Null, _) => None,
        _ => row.bool(Field::Ok)?,
    };
    if !answers && answer == Some(false) {
        let expected = format!("no \"ok\" with {function}, which has no answer");
        return Err(row
            .wrong(Field::Ok, expected)
            .help("an operation without effect has \"outcome\":\"fail\", one that timed out \"info\""));
    }
    // The operation itself already says that the lock was taken.
    Ok(answer.filter(|&yes| answers && !(yes && locks)))
}

/// Expands a plain operation; `None` if it is not plain.
#[inline]
fn plain(
    row: &Row<'_>,
    phase: Phase,
    verb: Verb,
    builder: &mut HistoryBuilder,
    micros: &mut Vec<Micro>,
) -> Result<Option<Spelled>, FormatError> {
    micros.clear();
    let Verb::Is(function) = verb else { return Ok(None) };
    let rare = [Field::Result, Field::Lock, Field::Mode].into_iter().any(|field| row.has(field));
    if rare || row.scanned.is_some() || function.is_sync() || function == Function::Txn {
        return Ok(None);
    }
    let spelled = Some(Spelled::plain(function));
    if function == Function::Cas {
        let Some([old, new]) = pair(row, builder)? else { return Ok(None) };
        let key = key(row, builder)?;
        micros.extend([Micro::new(Function::Read, key, old), Micro::new(Function::Write, key, new)]);
        return Ok(spelled);
    }
    let value = match row.get(Field::Value) {
        // Micro-operations, or something that cannot be inserted as a value.
        Token::Raw(raw)
            if raw.starts_with('[')
                && (function == Function::Insert || raw[1..].trim_start().starts_with('[')) =>
        {
            return Ok(None);
        }
        _ if phase == Phase::Call && function.returns_value() => Value::ABSENT,
        Token::Absent | Token::Null if function == Function::Inc => builder.int(1),
        Token::Absent if !function.returns_value() => return Ok(None),
        _ => row.value(Field::Value, builder)?,
    };
    let key = key(row, builder)?;
    micros.push(Micro::new(function, key, value));
    Ok(spelled)
}

#[inline]
fn key(row: &Row<'_>, builder: &mut HistoryBuilder) -> Result<tribunal_history::history::KeyId, FormatError> {
    let name = match row.get(Field::Key) {
        Token::Absent => Value::NULL,
        _ => row.value(Field::Key, builder)?,
    };
    Ok(builder.key(name))
}

/// The `[old,new]` of a cas; `None` if the value is something else.
pub(super) fn pair(row: &Row<'_>, builder: &mut HistoryBuilder) -> Result<Option<[Value; 2]>, FormatError> {
    let fault = |fault| row.fault(Field::Value, fault);
    let Some(mut elements) = row.get(Field::Value).array() else { return Ok(None) };
    let (old, new) = (elements.element().map_err(fault)?, elements.element().map_err(fault)?);
    let (Some(old), Some(new), None) = (old, new, elements.element().map_err(fault)?) else {
        return Ok(None);
    };
    Ok(Some([old.value(builder).map_err(fault)?, new.value(builder).map_err(fault)?]))
}

/// Asks what the fields of a row mean.
pub(super) fn words<T>(
    row: &Row<'_>,
    verb: Verb,
    spec: Option<&str>,
    form: &mut Form,
    ask: impl FnOnce(&Words<'_>) -> Result<T, Fault>,
) -> Result<T, FormatError> {
    let (event, parts) = match row.scanned {
        Some(scanned) => (*scanned.event, scanned.parts),
        None => {
            let event = as_event(row, form)?;
            (event, Said { value: event.node(Field::Value), ..Said::default() })
        }
    };

    ask(&Words { event: &event, verb, parts, spec }).map_err(|Fault { member, expected, help }| {
        let error = if row.has(member) { row.wrong(member, expected) } else { row.missing(member, expected) };
        match help {
            Some(help) => error.help(help),
            None => error,
        }
    })
}

/// Puts the values of a line on a tape.
#[cold]
fn as_event<'a>(row: &Row<'a>, form: &'a mut Form) -> Result<Event<'a>, FormatError> {
    use Field::{Fence, Key, Lock, Mode, New, Old, Permits, Result, Value};

    form.clear();
    for member in [Key, Value, Result, Old, New, Lock, Mode, Fence, Permits] {
        if row.has(member) {
            let node = form.tape.next();
            flat(row.get(member), row.text, &mut form.tape).map_err(|fault| row.fault(member, fault))?;
            form.set(member, node, 0);
        }
    }

    let place = Position { line: row.line, column: 1 };
    Ok(Event { bytes: row.text.as_bytes(), form, place, offset: row.offset })
}

/// The outcome that a line names, `ok` where it names none.
#[inline]
pub(super) fn outcome(row: &Row<'_>) -> Result<Outcome, FormatError> {
    let outcome = match row.get(Field::Outcome) {
        Token::Absent | Token::Text("ok") => Outcome::Ok,
        Token::Text("fail") => Outcome::Fail,
        Token::Text("info") => Outcome::Info,
        // Only the line of a whole operation gets the mark that goes with it.
        Token::Text("impossible") if !row.has(Field::Type) => Outcome::Info,
        other => called(other).ok_or_else(|| row.wrong(Field::Outcome, OUTCOMES))?,
    };
    match row.rival().and_then(called) {
        Some(rival) if rival != outcome => Err(row
            .wrong(Field::Outcome, format!("{rival:?}, as \"status\" says", rival = rival.name()))
            .help("two members tell different outcomes of this operation: leave the wrong one out")),
        _ => Ok(outcome),
    }
}

#[cold]
fn called(outcome: Token<'_>) -> Option<Outcome> {
    match outcome {
        Token::Null | Token::Bool(true) => Some(Outcome::Ok),
        outcome => names::outcome(&outcome.text().ok()??),
    }
}
