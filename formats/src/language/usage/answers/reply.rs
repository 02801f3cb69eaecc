//! Finds the answer of a call, in whichever member it is.

use super::super::{Op, Told};
use super::words::{Tells, tells, yes_or_no};
use crate::names::{Member, Verb};
use std::collections::BTreeSet;
use tribunal_checker::history::Datum;

/// What a call answered beside its outcome.
pub(super) enum Reply {
    Value(Datum),
    Tells(Tells),
}

/// The answer of a call, if it says more than that the call happened.
pub(super) fn reply(rows: &[Told], op: Op, known: &BTreeSet<Datum>) -> Option<Reply> {
    let (call, answer) = (&rows[op.call], &rows[op.answer?]);
    let verb = call.function().and_then(Verb::called)?;
    let function = verb.function();
    let is_result = function.returns_value() || function.is_sync();
    let (result, value) = (answer.get(Member::Result), answer.get(Member::Value));
    let value = match (result, value) {
        // Two results that differ are an error.
        (Some(result), Some(value)) if is_result && *value != Datum::Null && value != result => return None,
        (Some(result), _) => result,
        (None, value) if is_result => value?,
        // An answer repeats the argument of its call, or says something that is known.
        (None, Some(value)) if op.call != answer_place(op) && Some(value) != call.get(Member::Value) => {
            let says = known.contains(value)
                || matches!(open(value, known), Reply::Tells(_))
                || matches!(value, Datum::Bool(_));
            Some(value).filter(|value| **value != Datum::Null && says)?
        }
        _ => return None,
    };
    Some(open(value, known))
}

pub(super) fn answer_place(op: Op) -> usize {
    op.answer.unwrap_or(op.call)
}

/// Interprets a value. A value that was written before is that value, whatever it looks like.
fn open(value: &Datum, known: &BTreeSet<Datum>) -> Reply {
    if known.contains(value) {
        return Reply::Value(value.clone());
    }
    match value {
        Datum::Null => Reply::Tells(Tells::Nothing),
        Datum::Text(text) => tells(text).map_or_else(|| Reply::Value(value.clone()), Reply::Tells),
        Datum::Map(members) => object(members, known).unwrap_or_else(|| Reply::Value(value.clone())),
        _ => Reply::Value(value.clone()),
    }
}

/// Interprets an object in an answer, as database clients return it.
fn object(members: &[(Box<str>, Datum)], known: &BTreeSet<Datum>) -> Option<Reply> {
    let member = |names: &[&str]| {
        let is = |name: &str| names.contains(&&*name.trim_start_matches('_').to_lowercase());
        members.iter().find(|(name, _)| is(name)).map(|(_, value)| value)
    };
    if let Some(Datum::Text(kind)) = member(&["type"])
        && tells(kind) == Some(Tells::Nothing)
    {
        return Some(Reply::Tells(Tells::Nothing));
    }
    if member(&["found", "exists"]) == Some(&Datum::Bool(false)) {
        return Some(Reply::Tells(Tells::Nothing));
    }
    if let Some(value) = member(&["value", "val", "v", "current", "actual", "previous", "prev", "existing"]) {
        return Some(open(value, known));
    }
    let done = member(&["ok", "success", "applied", "acquired", "swapped", "succeeded"])?;
    yes_or_no(done).map(|yes| Reply::Tells(if yes { Tells::Done } else { Tells::No }))
}
