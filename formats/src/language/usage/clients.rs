//! Finds the clients if some or all lines do not name one.

use super::{Nameless, Record, overlap, statements};
use crate::mapping::Warning;
use crate::names::{Member, Verb};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::advice::{Message, at_line, say};
use tribunal_history::history::{Datum, Function, Outcome};

/// Finds the clients of porcupine's operations, which often name none.
pub(super) fn of_operations(rows: &mut [Record], notes: &mut Vec<String>) {
    let operations =
        || rows.iter().filter(|row| row.get(Member::F).is_some() && row.get(Member::Type).is_none());
    let mut by_client: BTreeMap<Option<&Datum>, Vec<(&Datum, &Datum)>> = BTreeMap::new();
    for row in operations() {
        let (Some(start), Some(end)) = (row.some(Member::Start), row.some(Member::End)) else { return };
        by_client.entry(row.some(Member::Process)).or_default().push((start, end));
    }
    // A harness that never sets the client writes the same number on all lines.
    let Some((client, times)) = by_client.first_key_value().filter(|_| by_client.len() == 1) else { return };
    let mut times = times.clone();
    times.sort_unstable();
    if client.is_some() && times.windows(2).all(|two| two[0].1 <= two[1].0) {
        return;
    }
    let operations = rows.iter_mut().filter(|row| row.get(Member::F).is_some());
    for (number, row) in (0..).zip(operations) {
        row.set(Member::Process, Datum::Int(number));
    }
    notes.push("no line says which client called: each operation is one of its own".into());
}

/// Gives each operation a process of its own, if none names a client, and times or the ids of events make up for that.
/// Locks and statements belong to their clients, so they need them.
pub(super) fn make_up(rows: &mut [Record]) -> bool {
    let can_do_without = |row: &Record| {
        let is_ordered = if row.event().is_some() {
            overlap::id(row).is_some()
        } else {
            row.some(Member::Start).is_some()
        };
        row.get(Member::Process).is_none()
            && is_ordered
            && row.function().and_then(statements::marker).is_none()
            && statements::id(row).is_none()
            && !is_on_lock(row)
    };
    let mut operations = rows.iter().filter(|row| row.is_operation()).peekable();
    if operations.peek().is_none() || !operations.all(can_do_without) {
        return false;
    }

    if rows.iter().any(|row| row.event().is_some()) && !overlap::share_ids(rows) {
        return false;
    }

    for (number, row) in (0..).zip(rows.iter_mut().filter(|row| row.is_operation())) {
        let of_event = row.event().and_then(|_| overlap::id(row).cloned());
        row.set(Member::Process, of_event.unwrap_or(Datum::Int(number)));
    }
    true
}

pub(super) fn is_on_lock(row: &Record) -> bool {
    row.verb().is_some_and(|verb| verb.function().is_sync())
}

/// Gives each of Jepsen's invocations a process of its own, if no event names one.
pub(super) fn of_events(rows: &mut [Record]) {
    let mut nameless = Nameless::default();
    for row in rows.iter_mut() {
        let (Some(event), Some(verb)) = (row.event(), row.verb()) else { continue };
        let is_named = row.get(Member::Process).is_some();
        nameless.is_over |= is_named;
        if !is_named && (!nameless.is_over || verb.function() == Function::Txn) {
            row.set(Member::Process, Datum::Int(nameless.process(event.is_none(), verb.function())));
        }
    }
}

/// Leaves of the events of the nemesis, and of those without a client, only their place in time. They decide nothing.
/// Returns the warning about a nemesis that seems to be a client.
pub(super) fn set_aside(rows: &mut [Record]) -> Option<Warning> {
    let warning = client_named_nemesis(rows);
    for row in rows {
        let is_mark = row.get(Member::Process).is_none()
            && row.event() == Some(Some(Outcome::Info))
            && row.function().is_none_or(|name| Verb::called(name).is_none());
        if is_mark || !row.is_of_client() && row.get(Member::Type).is_some() {
            annotate(row);
        }
    }
    warning
}

/// The events of a real nemesis have the type `info`, and functions of their own.
fn client_named_nemesis(rows: &[Record]) -> Option<Warning> {
    let mut successes =
        rows.iter().filter(|row| !row.is_of_client() && row.event() == Some(Some(Outcome::Ok))).peekable();
    successes.peek()?;

    let of_clients =
        BTreeSet::from_iter(rows.iter().filter(|row| row.is_of_client()).filter_map(Record::function));
    let first = successes.find(|row| {
        super::zeros::reads(row)
            || super::keys::has_steps(row)
            || row.function().is_some_and(|function| of_clients.contains(function))
    })?;
    let text =
        say("the events of the process `nemesis` are taken for faults, so its operations were not checked");
    Some(Warning::new(
        Message::new(text.aside(at_line(first.line)))
            .help("if it is a client, give it another name")
            .or("give its events the type `info`"),
    ))
}

/// In Jepsen's histories, a process with a name is a client only where it calls a function of a data type.
pub(super) fn set_aside_others(rows: &mut [Record]) {
    let is_named = |row: &Record| matches!(row.get(Member::Process), Some(Datum::Text(_)));
    let is_other = |row: &Record| {
        row.get(Member::Type).is_some() && row.verb().is_none() && !super::keys::has_steps(row)
    };
    rows.iter_mut().filter(|row| is_named(row) && is_other(row)).for_each(annotate);
}

const NEMESIS: &str = "nemesis";

pub(super) fn annotate(row: &mut Record) {
    row.fields.retain(|said| matches!(said.member, Some(Member::Time | Member::Index)));
    row.set(Member::Process, Datum::text(NEMESIS));
    row.set(Member::Type, Datum::text(Outcome::Info.name()));
    row.called = None;
}
