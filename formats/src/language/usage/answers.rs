//! Checks the answers of calls against what their functions may answer.
//!
//! | answer | of | is |
//! | --- | --- | --- |
//! | what was there before | a write, a delete | read and replaced at one moment: a cas that matched |
//! | what was found | a cas, a put-if-absent | the value that it expected: it was done; another one: a read of that |
//! | no | what puts something in, a write | refused, it had no effect |
//! | no, 0, `conflict`, 412 | a cas, put-if-absent, acquire, add, remove | `"ok":false` |
//! | nothing, in any word | what reads or takes out | `null` |
//! | an error beside no value | what reads or takes out | nobody knows what it would have been |

mod answered;
mod notes;
mod reply;
pub(super) mod words;

pub(super) use words::yes_or_no;

/// Whether a text describes the outcome of a call.
pub(super) fn tells_of(text: &str) -> bool {
    tells(text).is_some()
}

use super::{Op, Told};
use crate::names::{self, Member, Verb};
use answered::{Answered, answered, put_there};
use notes::Notes;
use reply::{Reply, answer_place, reply};
use std::collections::BTreeSet;
use tribunal_checker::history::{Datum, Function, Outcome};
use tribunal_checker::spec::{Answer, SpecKind, answers};
use words::{Tells, status, tells};

/// Checks all answers against their functions.
pub(super) fn settle(
    rows: &mut [Told],
    ops: &[Op],
    spec: Option<&str>,
    notes: &mut Vec<String>,
) -> Result<(), (u64, String, String)> {
    let is_bounded = spec == Some(SpecKind::BoundedQueue.name());
    let known = put_there(rows, ops);
    let by_name = answered(rows, ops, &known);
    let mut told = Notes::default();
    for op in ops {
        let Some(name) = rows[op.call].function().map(str::to_owned) else { continue };
        let Some(verb) = Verb::called(&name) else { continue };
        let Some(answer) = op.answer else { continue };
        if verb.function() == Function::Txn || rows[answer].event() == Some(Some(Outcome::Info)) {
            continue;
        }
        let nothing = Answered::default();
        let all = by_name.get(&name).unwrap_or(&nothing);
        let refused = told.refused;
        one(rows, *op, verb, all, &known, &mut told);
        // A refusal by a bounded queue shows that it was full.
        if is_bounded && told.refused > refused {
            told.refused = refused;
            rows[answer_place(*op)].set(Member::Ok, Datum::Bool(false));
            outcome(rows, *op, Outcome::Ok);
        }
    }
    same_numbers(rows, ops, &known, notes);
    told.tell(notes);
    unanswered(rows, ops)
}

pub(super) fn outcome(rows: &mut [Told], op: Op, outcome: Outcome) {
    let at = answer_place(op);
    let is_event = rows[at].get(Member::Type).is_some();
    rows[at].set(if is_event { Member::Type } else { Member::Outcome }, Datum::text(outcome.name()));
}

/// Turns an operation into another one, with a value for the call, a value for the answer, and its yes or no.
fn become_one(
    rows: &mut [Told],
    op: Op,
    function: &str,
    argument: Option<Datum>,
    result: Option<Datum>,
    ok: Option<bool>,
) {
    let answer = answer_place(op);
    for at in [op.call, answer] {
        for member in [Member::Value, Member::Result, Member::Ok, Member::Old, Member::New] {
            rows[at].leave_out(member);
        }
        if rows[at].get(Member::F).is_some() {
            rows[at].set(Member::F, Datum::text(function));
        }
    }
    if let Some(argument) = argument {
        rows[op.call].set(Member::Value, argument);
    }
    if let Some(result) = result {
        rows[answer].set(Member::Value, result);
    }
    if let Some(ok) = ok {
        rows[answer].set(Member::Ok, Datum::Bool(ok));
    }
}

/// Checks one answer against its function.
fn one(rows: &mut [Told], op: Op, verb: Verb, all: &Answered, known: &BTreeSet<Datum>, notes: &mut Notes) {
    let (function, at) = (verb.function(), answer_place(op));
    let may = |answer| answers(function).contains(&answer) && verb != Verb::Drain;
    let reads = may(Answer::Value);
    let is_event = rows[at].get(Member::Type).is_some();
    let failed = if is_event {
        rows[at].event() == Some(Some(Outcome::Fail))
    } else {
        matches!(rows[at].get(Member::Outcome), Some(Datum::Text(text)) if names::outcome(text) == Some(Outcome::Fail))
    };
    // What a status or an error says.
    let coded = match rows[at].get(Member::Outcome) {
        Some(Datum::Int(code)) => status(*code),
        Some(Datum::Text(text)) if names::outcome(text).is_none() => {
            text.parse().ok().and_then(status).or_else(|| tells(text))
        }
        _ => None,
    };
    if coded.is_some() {
        notes.statuses += u64::from(matches!(rows[at].get(Member::Outcome), Some(Datum::Int(_))));
        rows[at].leave_out(Member::Outcome);
    }
    let error = rows[at].said.iter().find(|said| is_error(&said.name) && said.value != Datum::Null);
    let error = error.map(|said| match &said.value {
        Datum::Text(text) => tells(text),
        Datum::List(words) => {
            words.iter().find_map(|word| if let Datum::Text(word) = word { tells(word) } else { None })
        }
        _ => None,
    });
    let said = coded.or(error.flatten().filter(|_| failed || rows[at].some(Member::Value).is_none()));
    match said {
        Some(Tells::Nothing) if reads => {
            rows[at].leave_out(Member::Result);
            rows[at].set(Member::Value, Datum::Null);
            return outcome(rows, op, Outcome::Ok);
        }
        Some(Tells::No) if may(Answer::Done) => {
            rows[at].leave_out(Member::Result);
            rows[at].set(Member::Ok, Datum::Bool(false));
            return outcome(rows, op, Outcome::Ok);
        }
        Some(Tells::No | Tells::Nothing) if coded.is_some() => return outcome(rows, op, Outcome::Fail),
        Some(Tells::Lost) if !failed => return outcome(rows, op, Outcome::Info),
        _ if failed => return,
        _ => {}
    }
    if error.is_some()
        && reads
        && rows[at].some(Member::Value).is_none()
        && rows[at].some(Member::Result).is_none()
    {
        notes.lost += 1;
        return outcome(rows, op, Outcome::Info);
    }
    let answered = match reply(rows, op, known) {
        Some(reply) => reply,
        // Whether there was a value, or whether it was taken in.
        None if rows[at].get(Member::Ok) == Some(&Datum::Bool(false)) && (reads || may(Answer::Refused)) => {
            Reply::Tells(Tells::No)
        }
        None => {
            let is_said = rows[at].get(Member::Ok).is_some_and(|ok| yes_or_no(ok).is_some());
            if (reads || may(Answer::Refused)) && is_said {
                rows[at].leave_out(Member::Ok);
            }
            return;
        }
    };
    hold(rows, op, verb, answered, all, notes);
}

/// Interprets a reply that is known to be an answer.
fn hold(rows: &mut [Told], op: Op, verb: Verb, answered: Reply, all: &Answered, notes: &mut Notes) {
    let (function, at) = (verb.function(), answer_place(op));
    let may = |answer| answers(function).contains(&answer);
    let argument = rows[op.call].get(Member::Value).cloned();
    // Numbers may stand for yes and no where nothing else is answered.
    let bit = |value: &Datum| yes_or_no(value).filter(|_| !all.known || matches!(value, Datum::Bool(_)));
    if may(Answer::Value) {
        let value = match answered {
            Reply::Value(value) => value,
            Reply::Tells(Tells::Nothing | Tells::No) => {
                let said = rows[at].get(Member::Result).or(rows[at].get(Member::Value));
                if let Some(Datum::Text(text)) = said {
                    notes.nothing.insert(text.chars().take(40).collect());
                }
                Datum::Null
            }
            Reply::Tells(_) => return,
        };
        let is_said = rows[at].get(Member::Result).is_none() && rows[at].get(Member::Value) == Some(&value);
        if !is_said || rows[at].get(Member::Ok).is_some() {
            rows[at].leave_out(Member::Result);
            rows[at].leave_out(Member::Ok);
            rows[at].set(Member::Value, value);
        }
        return;
    }
    let has_swap = verb == Verb::Is(Function::Cas);
    let said = match &answered {
        Reply::Tells(Tells::Done) => Some(true),
        Reply::Tells(Tells::No) => Some(false),
        Reply::Value(value) => bit(value),
        Reply::Tells(_) => None,
    };
    if may(Answer::Refused) && verb != Verb::Delete && !all.known {
        if said == Some(false) && matches!(answered, Reply::Tells(_) | Reply::Value(Datum::Bool(_))) {
            notes.refused += 1;
            rows[at].leave_out(Member::Ok);
            rows[at].leave_out(Member::Result);
            if at != op.call {
                rows[at].leave_out(Member::Value);
            }
            return outcome(rows, op, Outcome::Fail);
        }
        rows[at].leave_out(Member::Ok);
        if let Reply::Value(value) = &answered
            && !matches!(value, Datum::Bool(_))
            && argument.as_ref() != Some(value)
        {
            *notes.ignored.entry(rows[op.call].function().unwrap_or_default().to_owned()).or_default() += 1;
        }
        rows[at].leave_out(Member::Result);
        return;
    }
    match answered {
        // The previous value, or nothing.
        answered if may(Answer::Before) => {
            let before = match answered {
                Reply::Value(value) if verb == Verb::Delete && bit(&value).is_some() => {
                    if bit(&value) == Some(false) {
                        become_one(rows, op, "read", None, Some(Datum::Null), None);
                    } else {
                        rows[at].leave_out(Member::Result);
                    }
                    return;
                }
                Reply::Value(value) => value,
                Reply::Tells(Tells::Nothing) if all.known => Datum::Null,
                Reply::Tells(Tells::No) if verb == Verb::Delete => Datum::Null,
                Reply::Tells(_) => return rows[at].leave_out(Member::Result),
            };
            notes.before += 1;
            let new = if verb == Verb::Delete { Datum::Null } else { argument.unwrap_or(Datum::Null) };
            match (&before, verb) {
                (Datum::Null, Verb::Delete) => become_one(rows, op, "read", None, Some(Datum::Null), None),
                _ => become_one(rows, op, "cas", Some(Datum::List(vec![before, new])), None, Some(true)),
            }
        }
        // It found what it expected, or something else.
        Reply::Value(value) if may(Answer::Found) && bit(&value).is_none() => {
            let expected = match (&argument, rows[op.call].get(Member::Old)) {
                (_, Some(old)) => Some(old.clone()),
                (Some(Datum::List(parts)), None) if has_swap => {
                    parts.get(parts.len().saturating_sub(2)).cloned()
                }
                _ => None,
            };
            notes.before += 1;
            let refused = rows[at].get(Member::Ok) == Some(&Datum::Bool(false));
            match expected {
                Some(old) if old == value && !refused => {
                    rows[at].leave_out(Member::Result);
                    rows[at].set(Member::Ok, Datum::Bool(true));
                }
                _ => become_one(rows, op, "read", None, Some(value), None),
            }
        }
        Reply::Tells(Tells::Nothing) if may(Answer::Found) => {
            rows[at].leave_out(Member::Result);
            // Java's `putIfAbsent` returns nothing if it wrote.
            if verb == Verb::PutIfAbsent && all.known {
                rows[at].set(Member::Ok, Datum::Bool(true));
            } else if has_swap && all.known {
                become_one(rows, op, "read", None, Some(Datum::Null), None);
            }
        }
        Reply::Tells(Tells::Nothing)
            if function == Function::Acquire && rows[at].get(Member::Result).is_some() && all.strange =>
        {
            // Redis' SET NX returns nothing if another client has the lock.
            rows[at].leave_out(Member::Result);
            rows[at].set(Member::Ok, Datum::Bool(false));
        }
        _ if may(Answer::Done) => {
            if let Some(yes) = said {
                rows[at].leave_out(Member::Result);
                if at != op.call || function.is_sync() {
                    rows[at].leave_out(Member::Value);
                }
                rows[at].set(Member::Ok, Datum::Bool(yes));
            }
        }
        _ => {}
    }
}

/// Whether a remark says what went wrong.
pub(crate) fn is_error(name: &str) -> bool {
    ["error", "err", "exception", "reason", "cause", "errormessage", "error_message"]
        .iter()
        .any(|error| name.eq_ignore_ascii_case(error))
}

/// Some clients answer with texts although numbers were written. If all answers are like that, they are read as numbers.
fn same_numbers(rows: &mut [Told], ops: &[Op], known: &BTreeSet<Datum>, notes: &mut Vec<String>) {
    if known.is_empty()
        || !known.iter().all(|value| matches!(value, Datum::Int(_) | Datum::Float(_) | Datum::Null))
    {
        return;
    }
    let reads = |op: &&Op| {
        let verb = rows[op.call].function().and_then(Verb::called);
        verb.is_some_and(|verb| verb.function().returns_value() && verb != Verb::Drain)
    };
    let found: Vec<usize> = ops.iter().filter(reads).filter_map(|op| op.answer).collect();
    let number = |value: &Datum| match value {
        Datum::Text(text) => known
            .iter()
            .find(|known| known.to_string() == **text)
            .cloned()
            .or_else(|| text.parse().ok().map(Datum::Int)),
        _ => None,
    };
    let values: Vec<&Datum> = found.iter().filter_map(|&at| rows[at].some(Member::Value)).collect();
    if values.is_empty() || !values.iter().all(|value| number(value).is_some()) {
        return;
    }
    for at in found {
        if let Some(value) = rows[at].some(Member::Value).and_then(number) {
            rows[at].set(Member::Value, value);
        }
    }
    notes.push("numbers were written and texts of them were read: these count as the same".into());
}

/// Fails at the first member that says yes or no about a call that may be refused, and is not a known answer.
fn unanswered(rows: &[Told], ops: &[Op]) -> Result<(), (u64, String, String)> {
    for op in ops {
        let (call, Some(answer)) = (&rows[op.call], op.answer) else { continue };
        let answer = &rows[answer];
        let Some(verb) = call.function().and_then(Verb::called) else { continue };
        if !answers(verb.function()).contains(&Answer::Done) || answer.get(Member::Ok).is_some() {
            continue;
        }
        let strange = answer.said.iter().find(|said| {
            said.member.is_none() && said.value == Datum::Bool(false) && !names::is_remark(&said.name)
        });
        if let Some(said) = strange {
            let name = call.function().unwrap_or_default();
            return Err((
                answer.line,
                format!("`\"{}\":false` on a {name}", &*said.name),
                format!(
                    "no such member: is it the answer? Then call it \"ok\" (a {name} that was refused); a remark is called \"note\""
                ),
            ));
        }
    }
    Ok(())
}
