//! Histories that are cut out of longer ones, as people quote them: answers without their calls, and values from before.

use super::{Op, Told};
use crate::names::{Member, Verb};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::history::{Datum, Function, HistoryBuilder, Outcome};

/// Puts the missing calls in front; true if there are any.
pub(super) fn complete(rows: &mut Vec<Told>, notes: &mut Vec<String>) -> bool {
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
    let is_keyed = is_keyed(rows);
    for (place, call) in missing.iter_mut().enumerate() {
        call.set(Member::Type, Datum::text("invoke"));
        let returns =
            call.function().and_then(Verb::called).is_some_and(|verb| verb.function().returns_value());
        match call.get(Member::Value) {
            // The call of a read names its key.
            Some(Datum::List(two)) if returns && is_keyed && two.len() == 2 => {
                let key = two[0].clone();
                call.set(Member::Value, Datum::List(vec![key, Datum::Null]));
            }
            _ if returns => call.leave_out(Member::Value),
            _ => {}
        }
        for member in [Member::Result, Member::Ok] {
            call.leave_out(member);
        }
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

/// A list may have the newest event first. The first event is then an answer, and is newer than the last.
pub(super) fn newest_last(rows: &mut [Told], notes: &mut Vec<String>) {
    let events = || rows.iter().filter(|row| row.get(Member::Type).is_some());
    let place = |row: &Told| match row.get(Member::Index).or(row.get(Member::Time)) {
        Some(place @ (Datum::Int(_) | Datum::Float(_))) => Some(place.clone()),
        _ => None,
    };
    let (Some(first), Some(last)) = (events().next(), events().next_back()) else { return };
    if matches!(first.event(), Some(Some(_)))
        && place(first) > place(last)
        && events().all(|row| place(row).is_some())
    {
        let by = if first.get(Member::Index).is_some() { "index" } else { "time" };
        rows.reverse();
        rows.sort_by_key(place);
        notes.push(format!("the list begins with an answer: its events were put in the order of their {by}"));
    }
}

/// Whether values are pairs with a key, as Jepsen's independent keys are. Calls of reads show this, because they have no other
/// argument.
fn is_keyed(rows: &[Told]) -> bool {
    rows.iter().any(|row| {
        row.event() == Some(None)
            && matches!(row.get(Member::Value), Some(Datum::List(two)) if two.len() == 2 && two[1] == Datum::Null)
    })
}

/// The key and the value of a line.
fn on_key(row: &Told, is_keyed: bool) -> Option<(Datum, Datum)> {
    match row.get(Member::Value)?.clone() {
        Datum::List(mut two) if is_keyed && two.len() == 2 => {
            let value = two.pop()?;
            Some((two.pop()?, value))
        }
        value => Some((row.get(Member::Key).cloned().unwrap_or(Datum::Null), value)),
    }
}

/// The values of keys before the first line. This is the result of a key's first read, if no operation can have written it by
/// then. Any other value that no operation wrote comes from a call that is not shown, so reads of it are not checked.
pub(super) fn held(rows: &mut [Told], ops: &[Op]) -> Vec<(Datum, Datum)> {
    let mut ends: Vec<(usize, Op)> = ops.iter().filter_map(|op| Some((op.answer?, *op))).collect();
    ends.sort_by_key(|end| end.0);
    let (mut held, mut strange, is_keyed) = (BTreeMap::new(), Vec::new(), is_keyed(rows));
    // The initial balances of accounts are found with their transfers.
    if rows.iter().any(|row| row.function() == Some("transfer")) {
        return Vec::new();
    }
    for (end, op) in ends {
        let (call, answer) = (&rows[op.call], &rows[end]);
        let is_read = call.function().and_then(Verb::called) == Some(Verb::Is(Function::Read));
        let is_done = matches!(answer.event(), None | Some(Some(Outcome::Ok)));
        let named = answer.get(Member::Key).or(call.get(Member::Key)).cloned();
        let Some((key, value)) = on_key(answer, is_keyed).filter(|_| is_read && is_done) else { continue };
        let key = if is_keyed { key } else { named.unwrap_or(key) };
        let writes = |row: &Told| {
            let verb = row.function().and_then(Verb::called);
            verb.is_some_and(|verb| !verb.function().returns_value())
                && on_key(row, is_keyed).is_some_and(|(of, put)| of == key && mentions(&put, &value))
        };
        if !rows[..end].iter().any(writes) && *held.entry(key).or_insert(value.clone()) != value {
            strange.push(op);
        }
    }
    for op in strange {
        super::answers::outcome(rows, op, Outcome::Info);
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

/// Whether `put` is `value`, or a list that contains it.
fn mentions(put: &Datum, value: &Datum) -> bool {
    put == value || matches!(put, Datum::List(parts) if parts.contains(value))
}
