//! Histories that are cut out of longer ones, as people quote them: answers without their calls, and values from before.

use super::{Op, Record, keys, responses};
use crate::assumption::{Assumption, AssumptionKind};
use crate::clock::Typed;
use crate::error::{ErrorKind, FormatError};
use crate::language::count;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping};
use crate::names::{Member, Verb};
use crate::words::fields::{Word, word};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;
use tribunal_history::advice::{Message, Setting, say};
use tribunal_history::history::{Datum, Function, HistoryBuilder, Outcome};

/// The places of the responses that are the first events of their clients.
pub(super) fn orphans(rows: &[Record]) -> Vec<usize> {
    let (mut known, mut orphans) = (BTreeSet::new(), Vec::new());
    for (at, row) in rows.iter().enumerate() {
        let (Some(event), Some(process)) = (row.event(), row.get(Member::Process)) else { continue };
        // An event that only says that something happened is not the answer to a call.
        let is_response = event.is_some_and(|outcome| {
            outcome != Outcome::Info || row.verb().is_some() && row.some(Member::Value).is_some()
        });
        if known.insert(process) && is_response {
            orphans.push(at);
        }
    }
    orphans
}

/// Makes sure that no such response says when it began, because its invocation is going to be made up.
///
/// # Errors
/// If one does.
pub(super) fn confirm(rows: &[Record], orphans: &[usize], file: &str) -> Result<(), FormatError> {
    let Some(&at) = orphans.iter().find(|&&at| responses::has_start(&rows[at])) else { return Ok(()) };
    let found = "a response with a start of its own";
    let error =
        FormatError::new(file, rows[at].line, 0, found, "its invocation, as other operations have one");
    Err(error.kind(ErrorKind::Unexplained).help("a history has operation lines or event lines, never both"))
}

/// That the calls of such responses began before the log. Stored mappings rely on that, so it holds under `infer = false` too.
pub(super) fn assumption(rows: &[Record], orphans: &[usize]) -> Option<Assumption> {
    let hint =
        |case, truncated| Hint::new(case, Mapping { truncated: Some(truncated), ..Mapping::default() });
    let line = rows[*orphans.first()?].line;
    let assumption = Assumption::about(
        AssumptionKind::Truncated,
        "a response without an invocation",
        line,
        hint("the log begins in mid-run", true),
    );

    let note = format!(
        "{} began before the first line: no invocation was recorded",
        count(orphans.len() as u64, "operation")
    );
    if is_plainly_cut(rows, orphans) {
        return Some(assumption.noted(note));
    }
    Some(assumption.or(hint("only the invocation is missing", false), Risk::MayHide).noted(note))
}

/// Whether the records show that lines are missing before them: the first index says so, or a log of
/// invocations and responses opens with such responses. A duration would say when a call really began.
fn is_plainly_cut(rows: &[Record], orphans: &[usize]) -> bool {
    let has_duration =
        |&at: &usize| rows[at].open_fields().any(|field| word(&field.name) == Some(Word::Lasts));
    if orphans.iter().any(has_duration) || rows.iter().all(|row| row.event() != Some(None)) {
        return false;
    }

    let responses = (0..rows.len()).filter(|&at| matches!(rows[at].event(), Some(Some(_))));
    let opens_with_them = orphans[0] == 0 && responses.zip(orphans).all(|(at, &orphan)| at == orphan);
    opens_with_them || integers(rows, Member::Index).min().is_some_and(|first| first > 1)
}

/// Gives those responses their invocations: before the log if that `is_truncated`, and otherwise just before each of them.
pub(super) fn add_invocations(rows: &mut Vec<Record>, orphans: &[usize], is_truncated: bool) {
    if orphans.is_empty() {
        return;
    }
    if !is_truncated {
        for (at, row) in std::mem::take(rows).into_iter().enumerate() {
            if orphans.binary_search(&at).is_ok() {
                rows.push(invocation(&row));
            }
            rows.push(row);
        }
        return;
    }

    let index = integers(rows, Member::Index).min();
    let time = times(rows).min_by_key(|(rank, _)| *rank).map(|(_, time)| time.clone());

    let mut calls: Vec<Record> = orphans.iter().map(|&at| invocation(&rows[at])).collect();
    for (before, call) in (1..).zip(calls.iter_mut().rev()) {
        if let Some(index) = index {
            call.set(Member::Index, Datum::Int(index.saturating_sub(before)));
        }
        if let Some(time) = &time {
            call.set(Member::Time, time.clone());
        }
    }
    rows.splice(..0, calls);
}

fn invocation(response: &Record) -> Record {
    let mut call = response.clone();
    call.set(Member::Type, Datum::text("invoke"));
    if super::zeros::reads(&call) {
        call.leave_out(Member::Value);
    }
    call.fields
        .retain(|field| !matches!(field.member, None | Some(Member::Result | Member::Ok | Member::Outcome)));
    call
}

/// The values of keys before the first line. This is what a key's first read or cas found, if no operation can have written it by
/// then. The first `earlier` calls began before the log, so they may have read an even older value, and are then not checked.
/// Nor are other such reads, if the indices show a missing line for each of them.
pub(super) fn held(
    rows: &mut [Record],
    ops: &[Op],
    earlier: usize,
    notes: &mut Vec<String>,
    advice: &mut Vec<Message>,
) -> Vec<(Datum, Datum)> {
    let mut ends: Vec<(usize, Op)> = ops.iter().filter_map(|op| Some((op.answer?, *op))).collect();
    ends.sort_by_rank_of(|&(end, op)| (op.call < earlier && swapped(&rows[op.call]).is_none(), end));
    // The initial balances of accounts are found with their transfers.
    if rows.iter().any(|row| row.function() == Some("transfer")) {
        return Vec::new();
    }

    let key_of = |row: &Record| row.get(Member::Key).cloned();
    let mut first_write: BTreeMap<(Datum, &Datum), usize> = BTreeMap::new();
    for (at, row) in rows.iter().enumerate() {
        let writes = row.verb().is_some_and(|verb| !verb.function().returns_value());
        let put = swapped(row).map(|[_, new]| new).or(row.get(Member::Value));
        let Some(put) = put.filter(|_| writes) else { continue };
        let parts = if let Datum::List(parts) = put { &parts[..] } else { &[] };
        for value in parts.iter().chain([put]) {
            first_write.entry((key_of(row).unwrap_or(Datum::Null), value)).or_insert(at);
        }
    }

    let (mut held, mut excused, mut strange) = (BTreeMap::new(), Vec::new(), Vec::new());
    for (end, op) in ends {
        let (call, answer) = (&rows[op.call], &rows[end]);
        let is_read = call.verb() == Some(Verb::Is(Function::Read)) && !keys::has_steps(answer);
        let is_done = matches!(answer.event(), None | Some(Some(Outcome::Ok)));
        let has_matched = answer.get(Member::Ok) != Some(&Datum::Bool(false));
        let found = if is_read {
            answer.get(Member::Value)
        } else {
            swapped(call).filter(|_| has_matched).map(|[old, _]| old)
        };
        let Some(value) = found.filter(|_| is_done) else { continue };
        let key = key_of(answer).or_else(|| key_of(call)).unwrap_or(Datum::Null);
        let is_written = first_write.get(&(key.clone(), value)).is_some_and(|&at| at < end);
        if !is_written && held.entry(key).or_insert_with(|| value.clone()) != value && is_read {
            if op.call < earlier { excused.push(end) } else { strange.push(end) }
        }
    }
    if strange.len() as u64 <= missing_lines(rows) {
        excused.append(&mut strange);
    } else {
        let note = Message::new("only one value of each key can be from before the log");
        advice.push(note.help(say("if more writes are missing, use ") + Setting::EXCERPT));
    }
    if !excused.is_empty() {
        notes.push(format!(
            "{} of values that no line wrote went unchecked",
            count(excused.len() as u64, "read")
        ));
    }
    for end in excused {
        rows[end].set_outcome(Outcome::Info.name());
    }
    held.retain(|_, value| *value != Datum::Null);

    if !held.is_empty() {
        let shown = held.iter().take(4).map(|(key, value)| {
            if *key == Datum::Null { value.to_string() } else { format!("{key}: {value}") }
        });
        let shown = Vec::from_iter(shown).join(", ");
        notes.push(format!(
            "the history begins in the middle: what was read first was there before ({shown})"
        ));
    }
    Vec::from_iter(held)
}

/// The old and the new value of a cas.
fn swapped(row: &Record) -> Option<[&Datum; 2]> {
    match (row.get(Member::Old), row.get(Member::Value)) {
        _ if row.verb() != Some(Verb::Is(Function::Cas)) => None,
        (Some(old), value) => Some([old, row.get(Member::New).or(value)?]),
        (None, Some(Datum::List(pair))) if pair.len() == 2 => Some([&pair[0], &pair[1]]),
        _ => None,
    }
}

/// How many indices are skipped.
fn missing_lines(rows: &[Record]) -> u64 {
    let indices = integers(rows, Member::Index);
    let (Some(first), Some(last)) = (indices.clone().min(), indices.clone().max()) else { return 0 };
    last.abs_diff(first).saturating_sub(indices.count() as u64 - 1)
}

pub(super) fn integers(rows: &[Record], member: Member) -> impl Iterator<Item = i64> + Clone {
    rows.iter()
        .filter_map(move |row| if let Some(&Datum::Int(int)) = row.get(member) { Some(int) } else { None })
}

/// The times of events, however they are written, each with its rank.
pub(super) fn times(rows: &[Record]) -> impl Iterator<Item = ((i64, u32), &Datum)> {
    let times = rows.iter().filter_map(|row| row.get(Member::Time));
    times.filter_map(|time| Some((Typed::of(time)?.rank(), time)))
}

/// Sets the initial values of a history's keys. Keys that no operation names are left out.
pub(crate) fn begin(builder: &mut HistoryBuilder, held: Vec<(Datum, Datum)>) {
    for (key, value) in held {
        let key = builder.datum(&key);
        if let Some(key) = builder.find_key(key) {
            let value = builder.datum(&value);
            builder.set_initial_of(key, value);
        }
    }
}
