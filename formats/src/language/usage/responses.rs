//! Histories that have responses, and no invocation. Each response is then an operation, whose start is never made up.
//!
//! | a response has | its operation |
//! | --- | --- |
//! | a start | lasts from there to its end, or else to the time of the response |
//! | no start | has no times |

use super::inference::members;
use super::{Field, Record, keys};
use crate::clock::Typed;
use crate::meaning::is_reading_step;
use crate::names::Member;
use crate::words::fields::{Word, word};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Outcome};

/// Makes operations of responses that have their own starts. Returns whether these are such responses.
pub(super) fn with_starts(rows: &mut Vec<Record>, is_jepsen: bool) -> bool {
    if has_invocations(rows) || rows.iter().all(|row| row.event().is_none()) {
        return false;
    }
    // The timestamp of a transaction is on another clock than its response.
    members::release_stamps(rows);
    if !rows.iter().any(|row| row.event().is_some() && has_start(row)) {
        return false;
    }

    rows.retain(|row| !is_remark(row));
    for row in rows.iter_mut().filter(|row| row.event().is_some()) {
        if !row.fields.iter().any(gives_end) {
            let time = row.fields.iter_mut().find(|field| means(field, Member::Time));
            time.into_iter().for_each(|time| time.member = Some(Member::End));
        }
        become_operation(row, is_jepsen);
    }
    true
}

/// Makes operations without times of other responses.
pub(super) fn without_starts(rows: &mut Vec<Record>, is_jepsen: bool, notes: &mut Vec<String>) {
    let mut processes = BTreeSet::new();
    let mut responses = rows.iter().filter(|row| row.event().is_some() && row.function().is_some());
    // With one response for each process, the invocations may stand before the first line.
    if has_invocations(rows) || responses.all(|row| processes.insert(row.get(Member::Process))) {
        return;
    }

    rows.retain(|row| !is_remark(row));
    for row in rows.iter_mut().filter(|row| row.event().is_some()) {
        row.leave_out(Member::Time);
        become_operation(row, is_jepsen);
    }
    notes.push("there are only responses: each is an operation whose start is not known".into());
}

/// Whether a record says when its operation began.
pub(super) fn has_start(row: &Record) -> bool {
    row.fields.iter().any(|field| means(field, Member::Start))
}

fn has_invocations(rows: &[Record]) -> bool {
    rows.iter().any(|row| row.event() == Some(None))
}

/// Whether an event only says that something happened, as those of the nemesis do.
fn is_remark(row: &Record) -> bool {
    row.event() == Some(Some(Outcome::Info))
        && row.verb().is_none()
        && !keys::has_steps(row)
        && !has_start(row)
}

/// Whether a field has this time, under any of its names.
fn means(field: &Field, time: Member) -> bool {
    let is_named = match field.member {
        Some(member) => member == time,
        None => !field.is_placed && matches!(word(&field.name), Some(Word::Clock(meant, _)) if meant == time),
    };
    is_named && Typed::of(&field.value).is_some()
}

/// Whether a field is an end or a duration.
fn gives_end(field: &Field) -> bool {
    let is_duration = field.member.is_none() && word(&field.name) == Some(Word::Lasts);
    field.member == Some(Member::End) || means(field, Member::End) || is_duration
}

fn become_operation(row: &mut Record, is_jepsen: bool) {
    let outcome = row.event().flatten().unwrap_or(Outcome::Info);
    row.leave_out(Member::Type);
    row.leave_out(Member::Index);

    // A status may still qualify a response that has come.
    if outcome != Outcome::Ok {
        row.release(Member::Outcome);
    }
    if row.get(Member::Outcome).is_none() {
        row.set_outcome(outcome.name());
    }
    if keys::has_steps(row) {
        complete_reads(row, outcome, is_jepsen);
    }
}

/// Only a successful response has the results of its steps. There, Jepsen may leave out the nil of `[:r k nil]`.
fn complete_reads(row: &mut Record, outcome: Outcome, is_jepsen: bool) {
    let value = row.fields.iter_mut().find(|field| field.member == Some(Member::Value));
    let Some(Field { value: Datum::List(steps), .. }) = value else { return };

    for step in steps {
        let Datum::List(parts) = step else { continue };
        if !matches!(parts.first(), Some(Datum::Text(name)) if is_reading_step(name)) {
            continue;
        }
        if outcome != Outcome::Ok {
            parts.truncate(2);
        } else if is_jepsen && parts.len() == 2 {
            parts.push(Datum::Null);
        }
    }
}
