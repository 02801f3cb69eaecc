//! Calls that are identified by name. The calls of a user-defined data type may have any name, argument and result.
//!
//! | member | of a call |
//! | --- | --- |
//! | `f` | its name |
//! | `key`, else `lock` | the key |
//! | `value`, else `old` and `new`, else `permits` | the argument |
//! | `result`, else a yes or no in `ok`, else `value` | the result |

use super::parts::{Parts, process};
use super::row::{Field, Row};
use crate::error::FormatError;
use crate::format::ReadOptions;
use crate::json::Token;
use crate::meaning::Spelled;
use crate::scan::Tape;
use crate::scan::flat;
use tribunal_history::history::{Datum, Function, HistoryBuilder, Micro, Value, custom_call};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Definition, record_answer, record_call};

/// Whether the calls of a history are of such a type.
#[inline]
pub(super) fn is_custom(options: &ReadOptions, spec: Option<&str>) -> bool {
    spec == Some(SpecKind::Custom.name()) || options.definition(spec).is_some()
}

/// Reads a call that the data type declares, in tribunal's own words. Anything else is an error, after which the history is read
/// [as a whole](crate::usage).
pub(super) fn named_parts(
    definition: &Definition,
    row: &Row<'_>,
    answered: bool,
    builder: &mut HistoryBuilder,
    micros: &mut Vec<Micro>,
) -> Result<Parts, FormatError> {
    let (process, call) = (process(row, builder)?, named_call(definition, row)?);
    let key = row.value(Field::Key, builder)?;
    let argument =
        if answered && value_is_result(call, row) { Value::NULL } else { row.value(Field::Value, builder)? };
    let mut parts = record_call(definition, call, key, argument, builder)
        .map_err(|expected| row.wrong(Field::F, expected))?;
    let mut answer = None;
    if answered {
        (parts[3].value, answer) = named_answer(call, row, builder)?;
    }
    micros.clear();
    micros.extend(parts);
    Ok(Parts { process, spelled: Spelled { shared: call.looks(), ..Spelled::plain(Function::Call) }, answer })
}

/// The call that a line names.
pub(super) fn named_call(definition: &Definition, row: &Row<'_>) -> Result<&'static Call, FormatError> {
    let Some(call) = row.string(Field::F)?.and_then(|name| definition.call(&name)) else {
        let all: Vec<&str> = definition.calls().map(|call| call.name).collect();
        return Err(row.wrong(Field::F, format!("a function: {}", all.join(", "))));
    };
    let others = [
        Field::Ok,
        Field::Lock,
        Field::Mode,
        Field::Old,
        Field::New,
        Field::Version,
        Field::Permits,
        Field::Fence,
    ];
    match others.into_iter().chain((!call.expires).then_some(Field::Until)).find(|&field| row.has(field)) {
        Some(field) => Err(row
            .wrong(field, format!("no \"{}\" with {}", field.name(), call.name))
            .help("arguments stand in \"value\", the answer in \"result\"")),
        None => Ok(call),
    }
}

/// Whether the `value` of a line that has an answer is that answer.
pub(super) fn value_is_result(call: &Call, row: &Row<'_>) -> bool {
    call.parameters.is_empty() && !row.has(Field::Result)
}

/// The result of a call that returned, and whether it may have changed something.
pub(super) fn named_answer(
    call: &Call,
    row: &Row<'_>,
    builder: &mut HistoryBuilder,
) -> Result<(Value, Option<bool>), FormatError> {
    let field = if value_is_result(call, row) { Field::Value } else { Field::Result };
    record_answer(call, row.value(field, builder)?, builder).map_err(|expected| row.wrong(field, expected))
}

/// Reads a call. `answered` means that the line also has its result.
pub(super) fn parts(
    row: &Row<'_>,
    answered: bool,
    builder: &mut HistoryBuilder,
    micros: &mut Vec<Micro>,
) -> Result<Parts, FormatError> {
    let process = process(row, builder)?;
    let name = name(row, builder)?;
    let key = match row.has(Field::Key) {
        true => row.value(Field::Key, builder)?,
        false => row.value(Field::Lock, builder)?,
    };
    let argument = argument(row, builder)?;
    let result = if answered { result(row, builder)? } else { Value::ABSENT };
    let null = |value: Value| if value.is_known() { value } else { Value::NULL };
    let whole = builder.key(Value::NULL);
    micros.clear();
    micros.extend(custom_call(whole, [name, null(key), null(argument), result]));
    let spelled = Spelled::plain(Function::Call);
    Ok(Parts { process, spelled, answer: None })
}

/// The name of the call.
pub(super) fn name(row: &Row<'_>, builder: &mut HistoryBuilder) -> Result<Value, FormatError> {
    let expected = "the function, a text";
    match row.get(Field::F) {
        Token::Absent => Err(row.missing(Field::F, expected)),
        token if token.text().is_ok_and(|text| text.is_some()) => row.value(Field::F, builder),
        _ => Err(row.wrong(Field::F, expected)),
    }
}

/// The result of a call; absent if the line does not have it.
pub(super) fn result(row: &Row<'_>, builder: &mut HistoryBuilder) -> Result<Value, FormatError> {
    match row.get(Field::Ok) {
        _ if row.has(Field::Result) => row.value(Field::Result, builder),
        Token::Bool(answer) => Ok(if answer { Value::TRUE } else { Value::FALSE }),
        Token::Absent | Token::Null => row.value(Field::Value, builder),
        _ => Err(row.wrong(Field::Ok, "true or false")),
    }
}

fn argument(row: &Row<'_>, builder: &mut HistoryBuilder) -> Result<Value, FormatError> {
    if row.has(Field::Permits) && !row.has(Field::Value) {
        return row.value(Field::Permits, builder);
    }
    if row.has(Field::Value) || !row.has(Field::Old) && !row.has(Field::New) {
        return row.value(Field::Value, builder);
    }
    let mut tape = Tape::default();
    let mut datum = |field| {
        let node = tape.next();
        flat(row.get(field), row.text, &mut tape).map_err(|fault| row.fault(field, fault))?;
        Ok::<_, FormatError>(tape.datum(row.text.as_bytes(), node))
    };
    let pair = Datum::List(vec![datum(Field::Old)?, datum(Field::New)?]);
    Ok(builder.datum(&pair))
}
