//! Turns operations with results in standard words into operations that a history can hold. Nothing is inferred here.
//!
//! | result | of | becomes |
//! | --- | --- | --- |
//! | no, and no value | what reads or takes out | a read of nothing |
//! | no | what puts something in, an increment, a transfer | a failure; of a bounded queue: it was full |
//! | no, or nothing | a delete | a read of nothing |
//! | the previous value | a write, a delete | a cas that matched |
//! | the previous value | a cas, a put-if-absent | it matched, if that is the expected value; else a read of that value |

use super::inference::answers::old_values::{Stored, may_return};
use super::inference::written::{arguments, arguments_of_updates};
use super::zeros::is_zero;
use super::{Op, Record};
use crate::clock::is_never;
use crate::mapping::Meaning;
use crate::names::{self, Member, Verb};
use std::collections::BTreeMap;
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::{Answer, SpecKind, answers};

/// Moves the old values that responses have in `value` to `result`, so that null and the argument count too.
pub(super) fn move_old_values(rows: &mut [Record], ops: &[Op], initial: &[Datum]) {
    let mut by_name: BTreeMap<Box<str>, Vec<(Op, usize)>> = BTreeMap::new();
    for &op in ops {
        let Some(at) = op.answer.filter(|&at| at != op.call && rows[at].meaning == Some(Meaning::Previous))
        else {
            continue;
        };
        let call = &rows[op.call];
        // A cas may repeat its pair.
        let may_be_old =
            |verb| verb != Verb::Is(Function::Cas) || rows[at].get(Member::Value) == Some(&Datum::Null);
        if call.verb().is_some_and(|verb| may_return(verb) && may_be_old(verb)) {
            by_name.entry(call.recorded().unwrap_or_default().into()).or_default().push((op, at));
        }
    }

    by_name.retain(|_, responses| responses.iter().all(|&(_, at)| rows[at].get(Member::Result).is_none()));
    if by_name.is_empty() {
        return;
    }

    // A put-if-absent may also repeat its argument where it has written. It cannot have found a new value.
    let stored: Stored<'_> = arguments_of_updates(rows, ops).chain(initial).collect();
    let has_written = |&(op, at): &(Op, usize)| {
        let (call, value) = (&rows[op.call], rows[at].some(Member::Value));
        call.verb() == Some(Verb::PutIfAbsent)
            && value.is_some_and(|value| call.get(Member::Value) == Some(value) && !stored.repeats(value))
    };
    let mut moved = Vec::new();
    for responses in by_name.values() {
        let has_null = responses.iter().any(|&(_, at)| rows[at].get(Member::Value) == Some(&Datum::Null));
        moved.extend(
            responses.iter().filter(|response| has_null || !has_written(response)).map(|&(_, at)| at),
        );
    }

    for at in moved {
        for field in rows[at].fields.iter_mut().filter(|field| field.member == Some(Member::Value)) {
            field.member = Some(Member::Result);
        }
    }
}

/// Gives all results their standard form.
pub(super) fn settle(rows: &mut [Record], ops: &[Op], spec: Option<&str>, notes: &mut Vec<String>) {
    let is_bounded = spec == Some(SpecKind::BoundedQueue.name());
    // Where a read says no beside its result, that is only the zero of a field that all records have.
    let has_result = |row: &Record| {
        row.verb().is_some_and(|verb| verb.function().returns_value())
            && row.some(Member::Result).or(row.some(Member::Value)).is_some_and(|found| !is_zero(found))
    };
    let is_beside_result = |row: &Record| row.get(Member::Ok) == Some(&Datum::Bool(false)) && has_result(row);
    let no_is_idle = rows.iter().any(is_beside_result);

    // A no that only some reads with a result have says something, so it is left over.
    if no_is_idle && rows.iter().any(|row| has_result(row) && !is_beside_result(row)) {
        rows.iter_mut().filter(|row| is_beside_result(row)).for_each(|row| row.release(Member::Ok));
    }

    let (mut refused, mut previous) = (0, 0);
    for &op in ops {
        let (Some(at), Some(verb)) = (op.answer, rows[op.call].verb()) else { continue };
        let function = if super::keys::has_steps(&rows[op.call]) { Function::Txn } else { verb.function() };
        let may = |answer| answers(function).contains(&answer);
        let is_no = rows[at].get(Member::Ok) == Some(&Datum::Bool(false));
        let has_no_place = !(may(Answer::Done) || is_bounded && function == Function::Enqueue);
        let argument = rows[op.call].get(Member::Value).cloned();
        let row = &mut rows[at];

        if row.outcome() != Some(Outcome::Ok) {
            // A row of a data frame, which has no text, has null for any missing cell.
            if row.text.is_empty() && may(Answer::Value) && row.some(Member::Value).is_none() {
                row.leave_out(Member::Value);
            }
            if has_no_place || row.meaning.is_some() {
                row.leave_out(Member::Ok);
            }
        } else if may(Answer::Value) && verb != Verb::Drain {
            read(row, is_no);
        } else if matches!(function, Function::Txn | Function::Echo | Function::Sync)
            || is_no && has_no_place && no_is_idle
        {
            row.release(Member::Ok);
        } else if is_no && verb == Verb::Delete {
            previous += row.weight;
            become_one(rows, op, "read", None, Some(Datum::Null));
        } else if is_no && has_no_place {
            refused += row.weight;
            row.leave_out(Member::Ok);
            row.set_outcome(Outcome::Fail.name());
        } else if let Some(found) =
            found(row, argument.as_ref()).filter(|_| may(Answer::Before) || may(Answer::Found))
        {
            previous += row.weight;
            with_previous(rows, op, verb, found);
        } else {
            if argument.is_some()
                && row.get(Member::Result) == argument.as_ref()
                && !may(Answer::Sum)
                && !function.is_sync()
            {
                row.leave_out(Member::Result);
            }
            // A write with a condition says by its success that the condition held.
            let is_write = |verb: Verb| matches!(verb, Verb::Is(Function::Write | Function::Put));
            if verb == Verb::PutIfAbsent
                && row.get(Member::Ok).is_none()
                && row.recorded().and_then(Verb::called).is_some_and(is_write)
            {
                row.set(Member::Ok, Datum::Bool(true));
            }
            if has_no_place && row.get(Member::Ok) == Some(&Datum::Bool(true)) {
                // That a delete found a value is not checked.
                let is_named =
                    || row.field(Member::Ok).is_some_and(|field| crate::words::is_word(&field.name));
                if verb == Verb::Delete && is_named() {
                    row.release_as_recorded(Member::Ok);
                } else {
                    row.leave_out(Member::Ok);
                }
            }
        }
    }

    let count = |count: u64| if count == 1 { "1 operation".into() } else { format!("{count} operations") };
    if previous > 0 {
        notes.push(format!(
            "{} answered what was there, which counts as read at that moment",
            count(previous)
        ));
    }
    if refused > 0 {
        let were = if refused == 1 { "was" } else { "were" };
        notes.push(format!("{} {were} refused and had no effect", count(refused)));
    }
}

/// Like [`settle`], for a record that is read by itself. Returns false for a response that would change the function of its invocation.
pub(super) fn settle_alone(row: &mut Record, spec: Option<&str>) -> bool {
    let reads = row.verb().is_some_and(|verb| verb.function().returns_value());
    let found_none = row.verb() == Some(Verb::Delete) && row.get(Member::Ok) == Some(&Datum::Bool(false));
    let has_previous = !reads && matches!(row.meaning, Some(Meaning::Previous | Meaning::None));
    if row.function() == Some("append") && matches!(row.meaning, Some(Meaning::Previous | Meaning::Value)) {
        return false;
    }

    match row.event() {
        Some(Some(Outcome::Ok)) if found_none || has_previous => return false,
        Some(None) => {}
        _ => settle(std::slice::from_mut(row), &[Op { call: 0, answer: Some(0) }], spec, &mut Vec::new()),
    }
    true
}

/// Makes the outcome of a call unknown if it ends at infinity, unless the record names one.
pub(super) fn endless(row: &mut Record) {
    if !row.get(Member::End).is_some_and(is_never) {
        return;
    }

    row.leave_out(Member::End);
    if !matches!(row.get(Member::Outcome), Some(Datum::Text(word)) if names::outcome(word).is_some())
        && !row.is_impossible()
    {
        row.leave_out(Member::Ok);
        row.set_outcome(Outcome::Info.name());
        row.is_decided = true;
    }
}

/// Leaves the outcome of each record in one field. An outcome in words that no rule explains is left over.
pub(super) fn outcomes(rows: &mut [Record]) {
    for row in rows.iter_mut().filter(|row| row.is_operation() && !row.is_impossible()) {
        let named = match row.get(Member::Outcome) {
            None => continue,
            Some(Datum::Null | Datum::Bool(true)) => Some(Outcome::Ok),
            Some(Datum::Text(text)) => names::outcome(text),
            Some(_) => None,
        };
        match (row.event(), named) {
            (None, Some(_)) => {}
            (Some(Some(Outcome::Ok)), Some(outcome)) => row.set_outcome(outcome.name()),
            _ => row.release(Member::Outcome),
        }
    }
}

/// Whether a record names an outcome, and another one in a second field.
pub(super) fn has_two_outcomes(row: &Record) -> bool {
    let named = |value: &Datum| if let Datum::Text(word) = value { names::outcome(word) } else { None };
    let Some(outcome) = row.get(Member::Outcome).and_then(named).filter(|_| !row.is_decided) else {
        return false;
    };
    let mut rivals = row
        .fields
        .iter()
        .filter(|field| field.member.is_none() && named(&field.value).is_some_and(|other| other != outcome));
    rivals.any(|field| Member::called(&field.name) == Some(Member::Outcome))
}

fn read(row: &mut Record, is_no: bool) {
    if matches!(row.get(Member::Ok), Some(Datum::Bool(_))) {
        row.leave_out(Member::Ok);
    }
    match (row.get(Member::Result), row.some(Member::Value)) {
        (Some(result), value) if value.is_none_or(|value| value == result) => {
            let result = result.clone();
            row.had_result = true;
            row.leave_out(Member::Result);
            row.set(Member::Value, result);
        }
        (None, None) if is_no => row.set(Member::Value, Datum::Null),
        _ => {}
    }
}

/// The previous value that a response reports.
pub(super) fn found(row: &Record, argument: Option<&Datum>) -> Option<Datum> {
    let in_value =
        || row.some(Member::Value).filter(|value| row.event().is_some() && Some(*value) != argument);
    let is_reported = matches!(row.meaning, Some(Meaning::Previous | Meaning::None));
    row.get(Member::Result).or_else(in_value).filter(|_| is_reported).cloned()
}

fn with_previous(rows: &mut [Record], op: Op, verb: Verb, found: Datum) {
    let (call, at) = (&rows[op.call], op.answer.unwrap_or(op.call));
    let argument = call.get(Member::Value).cloned().unwrap_or(Datum::Null);
    let [expected, new] = match verb {
        Verb::Delete if found == Datum::Null => return become_one(rows, op, "read", None, Some(found)),
        Verb::Delete => {
            return become_one(rows, op, "cas", Some(Datum::List(vec![found, Datum::Null])), None);
        }
        Verb::PutIfAbsent | Verb::Is(Function::Cas) => arguments(call),
        _ => return become_one(rows, op, "cas", Some(Datum::List(vec![found, argument])), None),
    };

    let matched = match rows[at].get(Member::Ok) {
        Some(Datum::Bool(false)) => false,
        // Some stores report the value after the operation.
        Some(Datum::Bool(true)) => expected == Some(&found) || new == Some(&found),
        _ => expected == Some(&found),
    };
    if !matched {
        return become_one(rows, op, "read", None, Some(found));
    }
    rows[at].leave_out(Member::Result);
    if at != op.call {
        rows[at].leave_out(Member::Value);
    }
    rows[at].set(Member::Ok, Datum::Bool(true));
}

/// Turns an operation into a read with this result, or into a cas with this argument that matched.
fn become_one(rows: &mut [Record], op: Op, function: &str, argument: Option<Datum>, result: Option<Datum>) {
    let answer = op.answer.unwrap_or(op.call);
    for at in [op.call, answer] {
        for member in [Member::Value, Member::Result, Member::Ok] {
            rows[at].leave_out(member);
        }
        let is_cas = rows[at].function() == Some("cas");
        for member in [Member::Old, Member::New] {
            if is_cas { rows[at].leave_out(member) } else { rows[at].release(member) }
        }
        rows[at].rename(function);
        rows[at].meaning = Some(Meaning::Previous);
    }
    if let Some(argument) = argument {
        rows[op.call].set(Member::Value, argument);
        rows[answer].set(Member::Ok, Datum::Bool(true));
    }
    result.into_iter().for_each(|result| rows[answer].set(Member::Value, result));
}

/// Replaces the strings that reads returned with the numbers that they spell, also in lists and in the steps of transactions.
pub(super) fn unquote(rows: &mut [Record]) {
    let unquoted = super::spelled_number;
    for row in rows.iter_mut().filter(|row| row.outcome() == Some(Outcome::Ok)) {
        let (has_steps, function) = (super::keys::has_steps(row), row.verb().map(Verb::function));
        for field in &mut row.fields {
            match (field.member, &mut field.value) {
                (Some(Member::Value | Member::Result), Datum::List(steps)) if has_steps => {
                    let is_read = |step: &&mut Vec<Datum>| matches!(&step[..], [Datum::Text(name), _, _] if matches!(&**name, "r" | "read"));
                    let steps = steps
                        .iter_mut()
                        .filter_map(|step| if let Datum::List(step) = step { Some(step) } else { None });
                    steps.filter(is_read).for_each(|step| replace(&mut step[2], &unquoted));
                }
                (Some(Member::Value), value) if function.is_some_and(Function::returns_value) => {
                    replace(value, &unquoted);
                }
                (Some(Member::Result), value) => replace(value, &unquoted),
                _ => {}
            }
        }
    }
}

/// Replaces a value, or the values inside it. The parsers limit their depth.
pub(super) fn replace(value: &mut Datum, by: &dyn Fn(&Datum) -> Option<Datum>) {
    match value {
        Datum::List(items) => items.iter_mut().for_each(|item| replace(item, by)),
        Datum::Map(fields) => fields.iter_mut().for_each(|(_, value)| replace(value, by)),
        _ => by(value).into_iter().for_each(|new| *value = new),
    }
}
