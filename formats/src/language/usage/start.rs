//! Histories that are cut out of longer ones, as people quote them: answers without their calls, and values from before.

use super::{Op, Record};
use crate::names::{Member, Verb};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;
use tribunal_history::history::{Datum, Function, HistoryBuilder, Outcome};

/// Makes operations of a list of responses alone. When each began is not known, so they have no times.
pub(super) fn without_invocations(rows: &mut Vec<Record>, notes: &mut Vec<String>) {
    let mut processes = BTreeSet::new();
    let mut responses = rows.iter().filter(|row| row.event().is_some() && row.function().is_some());
    // With one response for each process, the invocations may stand before the first line.
    if rows.iter().any(|row| row.event() == Some(None) || super::keys::has_steps(row))
        || responses.all(|row| processes.insert(row.get(Member::Process)))
    {
        return;
    }

    rows.retain(|row| {
        row.event().is_none() || row.verb().is_some() || row.event() != Some(Some(Outcome::Info))
    });
    for row in rows.iter_mut().filter(|row| row.event().is_some()) {
        let outcome = row.outcome().unwrap_or(Outcome::Info);
        [Member::Type, Member::Time, Member::Index].into_iter().for_each(|member| row.leave_out(member));
        if outcome != Outcome::Ok {
            row.set_outcome(outcome.name());
        }
    }
    notes.push("there are only responses: each is an operation whose start is not known".into());
}

/// Puts the missing calls in front; true if there are any.
pub(super) fn complete(rows: &mut Vec<Record>, notes: &mut Vec<String>) -> bool {
    // A history of transactions may record only their ends.
    if rows.iter().all(|row| row.event() != Some(None)) && rows.iter().any(super::keys::has_steps) {
        return false;
    }
    let (mut open, mut known, mut missing) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
    for row in rows.iter() {
        let process = row.get(Member::Process).cloned();
        match row.event() {
            Some(None) => {
                open.insert(process);
            }
            // An event that only says that something happened is not the answer to a call.
            Some(Some(outcome)) => {
                let has_call = open.remove(&process) || known.contains(&process);
                missing.extend(
                    (!has_call && process.is_some() && outcome != Outcome::Info).then(|| row.clone()),
                );
            }
            None => {}
        }
        known.insert(row.get(Member::Process).cloned());
    }
    if missing.is_empty() {
        return false;
    }
    let count = missing.len();
    let first = |member: Member| {
        let ints = rows.iter().filter_map(|row| match row.get(member) {
            Some(&Datum::Int(int)) => Some(int),
            _ => None,
        });
        ints.min()
    };
    let (index, time) = (first(Member::Index), first(Member::Time));
    for (place, call) in missing.iter_mut().enumerate() {
        call.set(Member::Type, Datum::text("invoke"));
        if call.verb().is_some_and(|verb| verb.function().returns_value()) {
            call.leave_out(Member::Value);
        }
        call.fields.retain(|field| {
            !matches!(field.member, None | Some(Member::Result | Member::Ok | Member::Outcome))
        });
        if let Some(index) = index {
            call.set(Member::Index, Datum::Int(index - (count - place) as i64));
        }
        if let Some(time) = time {
            call.set(Member::Time, Datum::Int(time));
        }
    }
    missing.append(rows);
    *rows = missing;
    let calls = if count == 1 { "1 operation".into() } else { format!("{count} operations") };
    notes.push(format!("{calls} began before the first line: only the answers are there"));
    true
}

/// A list may have the newest event first. The first event is then an answer, and is newer than the last. A list in no
/// order at all is sorted, too.
pub(super) fn newest_last(rows: &mut [Record], notes: &mut Vec<String>) {
    let events = || rows.iter().filter(|row| row.get(Member::Type).is_some());
    let place = |row: &Record| match row.get(Member::Index).or(row.get(Member::Time)) {
        Some(place @ (Datum::Int(_) | Datum::Float(_))) => Some(place.clone()),
        _ => None,
    };
    let (Some(first), Some(last)) = (events().next(), events().next_back()) else { return };
    let earliest = events().min_by_key(|row| place(row));
    let is_shuffled =
        first.get(Member::Index).is_some() && earliest.is_some_and(|row| row.event() == Some(None));
    let has_only_ends = events().all(|row| row.event() != Some(None));
    let is_of_client = first.function().is_some();
    if matches!(first.event(), Some(Some(_)))
        && (place(first) > place(last) || is_of_client && (is_shuffled || has_only_ends))
        && events().all(|row| place(row).is_some())
    {
        let by = if first.get(Member::Index).is_some() { "index" } else { "time" };
        rows.reverse();
        rows.sort_by_key(place);
        notes.push(format!("the list begins with an answer: its events were put in the order of their {by}"));
    }
}

/// The values of keys before the first line. This is the result of a key's first read, if no operation can have written it by
/// then. Any other value that no operation wrote comes from a call that is not shown, so reads of it are not checked.
pub(super) fn held(rows: &mut [Record], ops: &[Op]) -> Vec<(Datum, Datum)> {
    let mut ends: Vec<(usize, Op)> = ops.iter().filter_map(|op| Some((op.answer?, *op))).collect();
    ends.sort_by_rank_of(|end| end.0);
    // The initial balances of accounts are found with their transfers.
    if rows.iter().any(|row| row.function() == Some("transfer")) {
        return Vec::new();
    }

    let key_of = |row: &Record| row.get(Member::Key).cloned();
    let mut first_write: BTreeMap<(Datum, &Datum), usize> = BTreeMap::new();
    for (at, row) in rows.iter().enumerate() {
        let writes = row.verb().is_some_and(|verb| !verb.function().returns_value());
        let Some(put) = row.get(Member::Value).filter(|_| writes) else { continue };
        let parts = if let Datum::List(parts) = put { &parts[..] } else { &[] };
        for value in parts.iter().chain([put]) {
            first_write.entry((key_of(row).unwrap_or(Datum::Null), value)).or_insert(at);
        }
    }

    let (mut held, mut strange) = (BTreeMap::new(), Vec::new());
    for (end, op) in ends {
        let (call, answer) = (&rows[op.call], &rows[end]);
        let is_read = call.verb() == Some(Verb::Is(Function::Read));
        let is_done = matches!(answer.event(), None | Some(Some(Outcome::Ok)));
        let Some(value) = answer.get(Member::Value).filter(|_| is_read && is_done) else { continue };
        let key = key_of(answer).or_else(|| key_of(call)).unwrap_or(Datum::Null);
        let is_written = first_write.get(&(key.clone(), value)).is_some_and(|&at| at < end);
        if !is_written && held.entry(key).or_insert_with(|| value.clone()) != value {
            strange.push(end);
        }
    }
    for end in strange {
        rows[end].set_outcome(Outcome::Info.name());
    }
    held.into_iter().filter(|(_, value)| *value != Datum::Null).collect()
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
