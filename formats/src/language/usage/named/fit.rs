//! Reads an operation as one call of a type: its arguments, and its response.

use super::super::zeros::is_zero;
use super::errors::word;
use super::fields::place;
use super::operation::{Operation, Reading, Standard};
use super::wrong_call;
use crate::error::{Cause, FormatError};
use crate::mapping::Meaning;
use crate::usage::inference::answers::yes_or_no;
use crate::usage::inference::functions::plain;
use crate::words::answers::Tells;
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::named::{Call, Definition, Returns};

pub(super) fn standard(definition: &Definition, op: &Operation<'_>) -> Result<Standard, FormatError> {
    let call = op.call();
    let (argument, result) = arguments(definition, call, op)?;
    let (outcome, result) = response(op.reading.expect("calls are assigned"), op, result)?;
    // A read without its result gives no information, and its arguments could be mistaken for a result.
    let is_empty = call.looks() && result.is_none() && call.takes(&Datum::Null);
    Ok(Standard { argument: if is_empty { Datum::Null } else { argument }, outcome, result })
}

/// The argument of the call, and the recorded result.
///
/// # Errors
/// If an argument is missing or wrong, or if the operation has one more.
pub(super) fn arguments<'a>(
    definition: &Definition,
    call: &Call,
    op: &'a Operation<'_>,
) -> Result<(Datum, Option<&'a Datum>), FormatError> {
    let wrong = |found: String| wrong_call(op.line, format!("{} with {found}", op.word), call.expected());
    if definition.is_whole && call.is_on_all == op.key.is_some() {
        return Err(if call.is_on_all {
            wrong("a \"key\"".into())
        } else {
            wrong("no \"key\"".into()).cause(Cause::Lacks("key"))
        });
    }
    if op.has_until && !call.expires {
        return Err(wrong("\"until\"".into()));
    }
    // Redis stores no lists in lists or sets, so these are several values at once.
    if matches!((op.word, &op.value), ("lpush" | "rpush" | "sadd", Some(Datum::List(_))))
        && !definition.is_own
    {
        return Err(wrong_call(
            op.line,
            format!("{} of several values", op.word),
            "one value in each operation",
        ));
    }
    let (mut given, mut result) = (vec![None; call.parameters.len()], op.result.as_ref());
    for (name, value) in op.arguments.iter().chain(&op.response_fields) {
        match place(call, name) {
            Some(at) if given[at].is_none() => given[at] = Some(value),
            _ if *value == Datum::Null || *name == "multiple" && *value == Datum::Bool(false) => {}
            // An answer in a field that is named after its content.
            None if result.is_none()
                && matches!(
                    (call.returns, *name),
                    (Returns::Number, "count" | "n")
                        | (
                            Returns::Value | Returns::Versioned,
                            "item" | "element" | "data" | "body" | "messagebody" | "old" | "oldvalue"
                        )
                ) =>
            {
                result = Some(value);
            }
            _ => return Err(wrong(format!("\"{name}\""))),
        }
    }
    let is_open = |at: &usize| given[*at].is_none();
    let needed = (0..given.len()).filter(is_open).find(|&at| !call.parameters[at].is_optional);
    let own = needed.or(place(call, "value").filter(is_open));
    let lists = matches!(call.returns, Returns::List | Returns::Set | Returns::Entries);
    let may_be_result = |value: &Datum| {
        op.is_one_line
            && result.is_none()
            && own.is_none()
            && op.outcome == Outcome::Ok
            && (call.returns.fits(value)
                || call.returns == Returns::Versioned
                || lists && *value == Datum::Null)
    };
    let takes_list = given.len() > 1 && given.iter().all(Option::is_none);
    match &op.value {
        None => {}
        Some(value) if may_be_result(value) => result = Some(value),
        Some(Datum::Map(members))
            if takes_list && members.iter().all(|(name, _)| place(call, &plain(name)).is_some()) =>
        {
            members
                .iter()
                .for_each(|(name, value)| given[place(call, &plain(name)).unwrap_or(0)] = Some(value));
        }
        Some(Datum::List(items)) if takes_list && items.len() <= given.len() => {
            given.iter_mut().zip(items).for_each(|(given, item)| *given = Some(item));
        }
        Some(value) => match own.or((given == [None]).then_some(0)) {
            Some(at) => given[at] = Some(value),
            // Go writes a value that was never set as an empty one.
            None if *value == Datum::Null
                || call.looks() && (*value == Datum::text("") || op.outcome != Outcome::Ok) => {}
            None if result == Some(value) && call.returns == Returns::Value => {}
            None => return Err(wrong(format!("the value {value}"))),
        },
    }
    for (parameter, given) in call.parameters.iter().zip(&given) {
        match given {
            None if !parameter.is_optional => {
                return Err(wrong(format!("no \"{}\"", parameter.name)).cause(Cause::Lacks(parameter.name)));
            }
            Some(value) if !parameter.takes(value) => {
                return Err(wrong(format!("{value} as \"{}\"", parameter.name)));
            }
            _ => {}
        }
    }
    let count = given.iter().rposition(Option::is_some).map_or(0, |last| last + 1);
    let mut values = given[..count].iter().map(|value| value.cloned().unwrap_or(Datum::Null));
    Ok((
        if given.len() > 1 && count > 0 {
            Datum::List(values.collect())
        } else {
            values.next().unwrap_or(Datum::Null)
        },
        result,
    ))
}

/// The outcome of the call, and its answer.
///
/// # Errors
/// If the call has no such answer.
pub(super) fn response(
    Reading { call, is_void }: Reading,
    op: &Operation<'_>,
    result: Option<&Datum>,
) -> Result<(Outcome, Option<Datum>), FormatError> {
    use Returns::{
        Conditional, Done, DoneOrNumber, Entries, List, Nothing, Number, Set, Value, Version, Versioned,
        YesOrNo,
    };
    let returns = call.returns;
    let result = result.filter(|_| op.meaning != Some(Meaning::Ignored));
    let result = result.filter(|result| !is_void || **result != Datum::Null);
    // ZooKeeper's create returns the path, which is no version.
    let is_key = |result: &Datum| matches!((result, &op.key), (Datum::Text(path), Some(Datum::Text(key))) if path == key);
    let result = result.filter(|result| !(matches!(returns, Version | Conditional) && is_key(result)));
    let is_data = matches!(returns, Value | Versioned);
    let spelled = result.filter(|_| !is_data || op.is_unwritten).and_then(word);
    let spelled = spelled.filter(|&tells| !is_data || tells == Tells::Nothing);
    // "OK" may be about the request alone, but Redis' `SET NX` says yes by it.
    let is_yes = |word: &Datum| matches!(word, Datum::Text(word) if matches!(&*plain(word), "true" | "yes"));
    let says_yes = op.ok.is_some()
        || spelled == Some(Tells::Done) && (call.name == "set-if-absent" || result.is_some_and(is_yes));
    let result = result.filter(|_| spelled.is_none());

    // Beside a value that somebody stored, a no says that the call changed nothing.
    let has_value = is_data && !op.is_unwritten && result.is_some_and(|result| !is_zero(result));
    let is_refused = op.ok == Some(false) && !has_value || result == Some(&Datum::Bool(false)) && !is_data;
    let reason = op.tells.or(spelled).filter(|&tells| tells != Tells::Done);
    match (op.outcome, reason) {
        // A failure is an answer if its reason is an answer.
        (Outcome::Fail, Some(Tells::No | Tells::Nothing)) => {}
        (Outcome::Ok, Some(Tells::Lost)) => return Ok((Outcome::Info, None)),
        (Outcome::Ok, _) => {}
        (outcome, _) => return Ok((outcome, None)),
    }
    let object = |name: &str, version: &Datum| Datum::Map(vec![(name.into(), version.clone())]);
    let version =
        op.version.as_ref().or(result.filter(|result| matches!(result, Datum::Int(_) | Datum::Text(_))));
    let answer = match (returns, reason.or(is_refused.then_some(Tells::No)), result) {
        (Value | Versioned, Some(Tells::Nothing), _) => Datum::Null,
        // Go's `value, ok`.
        (Value | Versioned, Some(Tells::No), _) if reason.is_none() => Datum::Null,
        (List | Set | Entries, Some(Tells::Nothing), _) | (List | Set | Entries, None, Some(Datum::Null)) => {
            Datum::List(Vec::new())
        }
        (Conditional, Some(Tells::Nothing), _) => object("found", &Datum::Null),
        (Conditional, Some(Tells::No), _) => {
            version.map_or(Datum::Bool(false), |version| object("found", version))
        }
        (YesOrNo | Done | DoneOrNumber | Version, Some(Tells::No | Tells::Nothing), _) => Datum::Bool(false),
        (Nothing, Some(Tells::No), Some(no @ Datum::Bool(_))) if op.word == "insert" => no.clone(),
        (_, Some(Tells::No | Tells::Nothing), _) => return Ok((Outcome::Fail, None)),
        (Version | Conditional, ..) if version.is_some() => {
            object("version", version.unwrap_or(&Datum::Null))
        }
        (Versioned, _, Some(value)) if op.version.is_some() || !returns.fits(value) => {
            Datum::List(vec![value.clone(), op.version.clone().unwrap_or(Datum::Null)])
        }
        (YesOrNo, _, None) if says_yes => Datum::Bool(true),
        (_, _, None) | (Nothing, _, Some(Datum::Null | Datum::Bool(true))) => return Ok((Outcome::Ok, None)),
        (YesOrNo | Done, _, Some(result)) => yes_or_no(result).map_or_else(|| result.clone(), Datum::Bool),
        (Number, _, Some(text @ Datum::Text(digits))) => {
            digits.parse().map_or_else(|_| text.clone(), Datum::Int)
        }
        (_, _, Some(result)) => result.clone(),
    };
    match returns.fits(&answer) {
        true => Ok((Outcome::Ok, Some(answer))),
        false => Err(wrong_call(
            op.line,
            format!("{} with the answer {answer}", op.word),
            format!("the answer of {}: {}", call.name, returns.description()),
        )),
    }
}
