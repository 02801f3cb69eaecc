//! Workloads of tests whose functions have a meaning of their own.
//!
//! | workload | says | is |
//! | --- | --- | --- |
//! | comments, causal-reverse | `:write v`, and `:read` of all that was written | elements of a set |
//! | bank | balances as a list | a map from accounts, which are numbered |
//! | RabbitMQ's queue | `:drain`, answered by a dequeue each time | dequeues, until the queue was empty |
//! | MongoDB's causal register | `:read-init` | a read of what is there at first |
//! | Elle's closed predicates | `:init {k v}` | the initial values |
//! | Maelstrom's sets and counters | `:final? true` on the last reads | others are not final: their clients read once more, and nobody knows what |

use super::Record;
use crate::assumption::{Assumption, AssumptionKind};
use crate::mapping::Hint;
use crate::names::Member;
use crate::words::{FINAL, finds_nothing};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Outcome};

/// Gives the functions of such workloads their usual names. Returns the initial values of keys, if the workload has them.
pub(super) fn settle(rows: &mut Vec<Record>) -> Vec<(Datum, Datum)> {
    drains(rows);
    let mut begun_with = Vec::new();
    for row in rows.iter_mut().filter(|row| row.function() == Some("read-init")) {
        if row.event() == Some(Some(Outcome::Ok)) {
            let key = row.get(Member::Key).cloned().unwrap_or(Datum::Null);
            begun_with.extend(row.get(Member::Value).map(|value| (key, value.clone())));
        }
        row.rename("read");
    }
    if rows.iter().any(|row| row.function() == Some("transfer")) {
        balances(rows);
    }
    finals(rows);
    begun_with
}

/// Takes out the operation with which a test of transactions installs its first rows, and returns these. It must succeed before any
/// other operation begins.
pub(super) fn initial_rows(rows: &mut Vec<Record>) -> Vec<(Box<str>, Datum)> {
    let is_init = |row: &Record| row.function() == Some("init");
    if !rows.iter().any(is_init) || !rows.iter().any(super::keys::has_steps) {
        return Vec::new();
    }
    let first = rows.iter().filter(|row| row.function().is_some()).take_while(|row| is_init(row));
    let installed = first.clone().filter(|row| row.outcome() == Some(Outcome::Ok)).last();
    let is_alone = first.count() == rows.iter().filter(|row| is_init(row)).count();
    let Some(Datum::Map(values)) =
        installed.filter(|_| is_alone).and_then(|row| row.get(Member::Value)).cloned()
    else {
        return Vec::new();
    };
    rows.retain(|row| !is_init(row));
    values
}

/// If some reads are marked as final, no other read is final. A client that timed out before them has no final read.
fn finals(rows: &mut Vec<Record>) {
    let is_marked =
        |row: &Record| row.fields.iter().any(|said| *said.name == *FINAL && said.value == Datum::Bool(true));
    if !rows.iter().any(is_marked) {
        return;
    }
    // A client has a last read at each replica.
    let mut last: BTreeMap<[Option<Datum>; 2], (usize, bool)> = BTreeMap::new();
    for (at, row) in rows.iter().enumerate().filter(|(_, row)| is_of(row, "read", Some(Outcome::Ok))) {
        last.insert(
            [Member::Process, Member::Replica].map(|field| row.get(field).cloned()),
            (at, is_marked(row)),
        );
    }
    let mut index = super::start::integers(rows, Member::Index).max();
    let time = super::start::times(rows).max_by_key(|(rank, _)| *rank).map(|(_, time)| time.clone());
    for (at, _) in last.into_values().filter(|(_, is_final)| !is_final) {
        for kind in ["invoke", "ok"] {
            let mut row = rows[at].clone();
            row.set(Member::Type, Datum::text(kind));
            row.leave_out(Member::Value);
            row.fields.retain(|said| said.member.is_some());
            if let Some(index) = &mut index {
                *index += 1;
                row.set(Member::Index, Datum::Int(*index));
            }
            if let Some(time) = &time {
                row.set(Member::Time, time.clone());
            }
            rows.push(row);
        }
    }
    for row in rows.iter_mut() {
        row.fields.retain(|said| *said.name != *FINAL);
    }
}

fn is_of(row: &Record, function: &str, outcome: Option<Outcome>) -> bool {
    row.function() == Some(function) && row.event() == Some(outcome)
}

/// Balances by the numbers of their accounts.
fn balances(rows: &mut [Record]) {
    for row in
        rows.iter_mut().filter(|row| row.function() == Some("read") && row.outcome() == Some(Outcome::Ok))
    {
        let member = if row.some(Member::Result).is_some() { Member::Result } else { Member::Value };
        if let Some(Datum::List(amounts)) =
            row.get(member).filter(|read| super::inference::balances::are_balances(read))
        {
            let pairs = amounts
                .iter()
                .enumerate()
                .map(|(account, amount)| (account.to_string().into(), amount.clone()));
            let balances = Datum::map(pairs.collect());
            row.set(member, balances);
        }
    }
}

pub(super) fn elements(rows: &[Record]) -> Option<Assumption> {
    let note = "reads return all that was written: written values are elements of a set";
    has_elements(rows).then(|| {
        Assumption::new(AssumptionKind::FunctionName, Hint::function("write", "add").mapping).noted(note)
    })
}

/// Whether reads return lists of the values that were written one by one. These are then the elements of a set.
fn has_elements(rows: &[Record]) -> bool {
    if rows.iter().filter_map(Record::function).any(|name| !matches!(name, "write" | "read")) {
        return false;
    }
    let values = |function, outcome| {
        rows.iter().filter(move |row| is_of(row, function, outcome)).filter_map(|row| row.some(Member::Value))
    };
    let is_list = |value: &Datum| matches!(value, Datum::List(_));
    let written: BTreeSet<&Datum> = values("write", None).collect();
    let of_elements =
        |read: &Datum| matches!(read, Datum::List(found) if found.iter().all(|one| written.contains(one)));
    let reads = || values("read", Some(Outcome::Ok));
    !written.is_empty()
        && !written.iter().any(|one| is_list(one))
        && reads().any(is_list)
        && reads().all(of_elements)
}

/// A drain that is answered by one dequeue after the other, and at last by a word for nothing.
fn drains(rows: &mut Vec<Record>) {
    let is_answered_by_one = |row: &Record| is_of(row, "dequeue", Some(Outcome::Ok));
    let mut drains: BTreeMap<Option<Datum>, bool> = BTreeMap::new();
    let mut found = false;
    for row in rows.iter() {
        let process = row.get(Member::Process).cloned();
        match row.event() {
            Some(None) => drop(drains.insert(process, row.function() == Some("drain"))),
            Some(Some(_)) => found |= drains.insert(process, false) == Some(true) && is_answered_by_one(row),
            None => {}
        }
    }
    if !found {
        // A drain that ends in a word for nothing took nothing more.
        let is_empty = |row: &&mut Record| {
            row.function() == Some("drain")
                && matches!(row.get(Member::Value), Some(word @ Datum::Text(_)) if finds_nothing(word))
        };
        rows.iter_mut().filter(is_empty).for_each(|row| row.set(Member::Value, Datum::List(Vec::new())));
        return;
    }

    // A response without an invocation began after the previous event of its client, and nothing shows how long after.
    let mut open = BTreeSet::new();
    let (mut previous, mut calls) = (BTreeMap::new(), BTreeMap::new());
    for at in 0..rows.len() {
        let row = &mut rows[at];
        let process = row.get(Member::Process).cloned();
        let is_drain = row.function() == Some("drain");
        if is_drain {
            row.set(Member::F, Datum::text("dequeue"));
        }

        let Some(event) = row.event() else { continue };
        let before = previous.insert(process.clone(), at);
        if event.is_none() {
            open.insert(process);
            continue;
        }
        let had_call = open.remove(&process);
        if is_drain {
            row.set(Member::Value, Datum::Null);
            if let Some(before) = before.filter(|_| !had_call) {
                calls.insert(before, invocation_after(&rows[before], &rows[at]));
            }
        }
    }
    for (at, row) in std::mem::take(rows).into_iter().enumerate() {
        rows.push(row);
        rows.extend(calls.remove(&at));
    }
}

/// The invocation of a response, at the time of an earlier event.
fn invocation_after(earlier: &Record, response: &Record) -> Record {
    let mut call = response.clone();
    call.set(Member::Type, Datum::text("invoke"));
    call.leave_out(Member::Value);
    for member in [Member::Time, Member::Index] {
        earlier.get(member).into_iter().for_each(|value| call.set(member, value.clone()));
    }
    call
}
