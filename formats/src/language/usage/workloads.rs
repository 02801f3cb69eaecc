//! Workloads of tests whose functions have a meaning of their own.
//!
//! | workload | says | is |
//! | --- | --- | --- |
//! | comments, causal-reverse | `:write v`, and `:read` of all that was written | elements of a set |
//! | bank | balances as a list | a map from accounts, which are numbered |
//! | RabbitMQ's queue | `:drain`, answered by a dequeue each time | dequeues, until the queue was empty |
//! | MongoDB's causal register | `:read-init` | a read of what is there at first |
//! | Maelstrom's sets and counters | `:final? true` on the last reads | others are not final: their clients read once more, and nobody knows what |

use super::Told;
use crate::names::Member;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::history::{Datum, Outcome};

/// Gives the functions of such workloads their usual names. Returns the initial values of keys, if the workload has them.
pub(super) fn settle(rows: &mut Vec<Told>, notes: &mut Vec<String>) -> Vec<(Datum, Datum)> {
    drains(rows);
    let mut begun_with = Vec::new();
    for row in rows.iter_mut().filter(|row| row.function() == Some("read-init")) {
        if let (Some(Some(Outcome::Ok)), Some(Datum::List(two))) = (row.event(), row.get(Member::Value))
            && let [key, value] = &two[..]
        {
            begun_with.push((key.clone(), value.clone()));
        }
        row.set(Member::F, Datum::text("read"));
    }
    let names: BTreeSet<String> = rows.iter().filter_map(|row| row.function().map(str::to_owned)).collect();
    if names.contains("transfer") {
        balances(rows);
    }
    elements(rows, &names, notes);
    finals(rows);
    begun_with
}

/// The name of the mark that a read is final.
pub(crate) const FINAL: &str = "final?";

/// If some reads are marked as final, no other read is final. A client that timed out before them has no final read.
fn finals(rows: &mut Vec<Told>) {
    let is_marked =
        |row: &Told| row.said.iter().any(|said| *said.name == *FINAL && said.value == Datum::Bool(true));
    if !rows.iter().any(is_marked) {
        return;
    }
    let mut last: BTreeMap<Option<Datum>, (usize, bool)> = BTreeMap::new();
    for (at, row) in rows.iter().enumerate().filter(|(_, row)| is_of(row, "read", Some(Outcome::Ok))) {
        last.insert(row.get(Member::Process).cloned(), (at, is_marked(row)));
    }
    let end = |member: Member| {
        rows.iter()
            .filter_map(|row| if let Some(&Datum::Int(at)) = row.get(member) { Some(at) } else { None })
            .max()
    };
    let (mut index, time) = (end(Member::Index), end(Member::Time));
    for (at, _) in last.into_values().filter(|(_, is_final)| !is_final) {
        for kind in ["invoke", "ok"] {
            let mut row = rows[at].clone();
            row.set(Member::Type, Datum::text(kind));
            row.leave_out(Member::Value);
            if let Some(index) = &mut index {
                *index += 1;
                row.set(Member::Index, Datum::Int(*index));
            }
            if let Some(time) = time {
                row.set(Member::Time, Datum::Int(time));
            }
            rows.push(row);
        }
    }
    for row in rows.iter_mut() {
        row.said.retain(|said| *said.name != *FINAL);
    }
}

fn is_of(row: &Told, function: &str, outcome: Option<Outcome>) -> bool {
    row.function() == Some(function) && row.event() == Some(outcome)
}

/// Balances by the numbers of their accounts.
fn balances(rows: &mut [Told]) {
    for row in rows.iter_mut().filter(|row| is_of(row, "read", Some(Outcome::Ok))) {
        if let Some(Datum::List(amounts)) = row.get(Member::Value) {
            let pairs = amounts
                .iter()
                .enumerate()
                .map(|(account, amount)| (account.to_string().into(), amount.clone()));
            let balances = Datum::map(pairs.collect());
            row.set(Member::Value, balances);
        }
    }
}

/// Reads that return lists of values that were written one by one belong to a set.
fn elements(rows: &mut [Told], names: &BTreeSet<String>, notes: &mut Vec<String>) {
    if !names.contains("write") || names.iter().any(|name| !matches!(&**name, "write" | "read")) {
        return;
    }
    // With independent keys, both are inside a pair.
    let pair = |value: &Datum| match value {
        Datum::List(two) if two.len() == 2 => Some((two[0].clone(), two[1].clone())),
        _ => None,
    };
    let calls = || rows.iter().filter(|row| is_of(row, "write", None));
    let is_keyed = calls().all(|row| row.get(Member::Value).is_some_and(|value| pair(value).is_some()));
    let inner = |value: &Datum| if is_keyed { pair(value).map(|two| two.1) } else { Some(value.clone()) };
    let written: BTreeSet<Datum> = calls().filter_map(|row| inner(row.get(Member::Value)?)).collect();
    let mut reads = rows.iter().filter(|row| is_of(row, "read", Some(Outcome::Ok)));
    let of_elements = |row: &Told| match row.get(Member::Value).and_then(inner) {
        Some(Datum::List(found)) => found.iter().all(|one| written.contains(one)),
        Some(Datum::Null) | None => true,
        _ => false,
    };
    let lists = rows.iter().any(|row| {
        is_of(row, "read", Some(Outcome::Ok))
            && matches!(row.get(Member::Value).and_then(inner), Some(Datum::List(_)))
    });
    if !lists || written.iter().any(|one| matches!(one, Datum::List(_))) || !reads.all(of_elements) {
        return;
    }
    for row in rows.iter_mut().filter(|row| row.function() == Some("write")) {
        row.set(Member::F, Datum::text("add"));
    }
    notes.push("reads return all that was written: written values are elements of a set".into());
}

/// A drain that is answered by one dequeue after the other, and at last by a word for nothing.
fn drains(rows: &mut Vec<Told>) {
    let is_answered_by_one = |row: &Told| is_of(row, "dequeue", Some(Outcome::Ok));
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
        return;
    }
    let mut open = BTreeSet::new();
    for mut row in std::mem::take(rows) {
        let process = row.get(Member::Process).cloned();
        let is_drain = row.function() == Some("drain");
        if is_drain {
            row.set(Member::F, Datum::text("dequeue"));
        }
        match row.event() {
            Some(None) => drop(open.insert(process)),
            Some(Some(_)) => {
                let had_call = open.remove(&process);
                if is_drain {
                    if !had_call {
                        let mut call = row.clone();
                        call.set(Member::Type, Datum::text("invoke"));
                        call.leave_out(Member::Value);
                        rows.push(call);
                    }
                    row.set(Member::Value, Datum::Null);
                }
            }
            None => {}
        }
        rows.push(row);
    }
}
