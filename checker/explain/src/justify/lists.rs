//! The parts of a witness as lists of sentences.

use crate::holds::holds;
use crate::justification::{Item, Listing};
use crate::notation::{did, object, predicate, process, versions, who, words};
use crate::replicas::{Logs, is_implicit};
use std::collections::BTreeMap;
use tribunal_checker::certificate::{ReadsFrom, View, Visibility};
use tribunal_checker::history::{Function, History, LockId, OpId, Outcome};
use tribunal_checker::model::Model;

/// Operations in this order.
pub(super) fn order(history: &History, title: &str, ops: &[OpId]) -> Listing {
    let step = |&op: &OpId| {
        let is_shared = history.function(op) == Function::Acquire && history.shared(op);
        item(history, op, did(history, op) + if is_shared { " (shared)" } else { "" })
    };
    Listing { title: title.to_owned(), ordered: true, items: ops.iter().map(step).collect() }
}

pub(super) fn view(history: &History, view: &View) -> Listing {
    let mut title = view
        .process
        .map_or_else(|| "The order".into(), |own| format!("The view of {}", process(history, own)));

    let key = view.key.and(view.order.first()).and_then(|&op| object(history, op));
    title.extend(key.map(|key| format!(" for {key}")));
    order(history, &title, &view.order)
}

/// The order of the writes to one key, if there are several.
pub(super) fn writes_to_key(history: &History, writes: &[OpId]) -> Option<Listing> {
    let &[first, _, ..] = writes else { return None };
    let to_key = object(history, first).map_or(String::new(), |key| format!(" to {key}"));
    Some(order(history, &format!("The order of the writes{to_key}"), writes))
}

/// Each read with the write that it returned.
pub(super) fn reads(history: &History, reads_from: &ReadsFrom) -> Listing {
    let read = |&(read, write): &(OpId, Option<OpId>)| {
        let source = match write.map(|write| (write, who(history, write), history.place(write))) {
            None => "the initial value".to_owned(),
            Some((write, writer, None)) => format!("{writer}'s write, operation {write}"),
            Some((_, writer, Some(place))) => format!("{writer}'s write on {place}"),
        };
        item(history, read, format!("{}: {source}", did(history, read)))
    };
    by_client(history, reads_from.iter().map(read).collect())
}

/// Each read of a set, a list or a counter with the updates that it newly saw.
pub(super) fn visibility(history: &History, visibility: &Visibility) -> Vec<Listing> {
    let mut items = Vec::new();
    for order in &visibility.orders {
        for &read in &order.reads {
            let seen = visibility.seen.iter().chain(&order.seen).filter(|pair| pair.1 == read);
            let updates: Vec<String> = seen.map(|pair| words(history, pair.0)).collect();
            let updates = if updates.is_empty() { "nothing new".into() } else { updates.join(", ") };
            items.push(item(history, read, format!("{}: {updates}", did(history, read))));
        }
    }
    vec![by_client(history, items)]
}

/// The holds of each lock in their order. Weak consistency does not tell locks apart, so it gets one list.
pub(super) fn synchronisation(history: &History, model: Model, sync_order: &[OpId]) -> Vec<Listing> {
    const TITLE: &str = "The order of synchronisation";
    if model == Model::Weak {
        return vec![order(history, TITLE, sync_order)];
    }

    let mut by_lock: BTreeMap<LockId, Vec<OpId>> = BTreeMap::new();
    let mut syncs = Vec::new();
    for &op in sync_order {
        match history.micro(op).lock().filter(|_| history.function(op) != Function::Sync) {
            Some(lock) => by_lock.entry(lock).or_default().push(op),
            None => syncs.push(op),
        }
    }

    let syncs = (model == Model::Release).then(|| order(history, TITLE, &syncs));
    by_lock.values().map(|ops| of_lock(history, ops)).chain(syncs).collect()
}

/// One item for each hold. If holds are shared, or their ends are uncertain or unpaired, it has one for each acquire and release.
fn of_lock(history: &History, ops: &[OpId]) -> Listing {
    let title =
        format!("The order of the holds of {}", object(history, ops[0]).unwrap_or_else(|| "the lock".into()));
    let is_plain = |&op: &OpId| history.outcome(op) == Outcome::Ok && !history.shared(op);

    let hold = |ends: &[OpId]| {
        let own = holds(history, history.process(ends[0]), &|op| ops.contains(&op));
        let hold = own.iter().find(|hold| (hold.acquire, hold.release) == (ends[0], ends.get(1).copied()))?;

        let steps: Vec<String> = hold.operations.iter().map(|&op| predicate(history, op)).collect();
        Some(item(history, hold.acquire, format!("{} {}", who(history, hold.acquire), steps.join(", "))))
    };

    match ops.chunks(2).map(hold).collect() {
        Some(items) if ops.iter().all(is_plain) => Listing { title, ordered: true, items },
        _ => order(history, &title, ops),
    }
}

/// The log of each replica, and how much of it each read saw.
pub(super) fn logs(history: &History) -> Vec<Listing> {
    let logs = Logs::new(history);

    let write = |op: OpId| {
        let mut text = versions::written(history, op);
        if !is_implicit(history, history.process(op)) {
            text += &format!(", by {}", who(history, op));
        }
        item(history, op, text)
    };
    let log = |replica| Listing {
        title: format!("The writes that {} applied", versions::replica(history, replica)),
        ordered: true,
        items: logs.of(replica).iter().map(|entry| write(entry.write)).collect(),
    };

    let read = |op: OpId| {
        let seen: Vec<String> =
            logs.visible(op).iter().map(|entry| versions::written(history, entry.write)).collect();
        let seen = if seen.is_empty() { "nothing".to_owned() } else { seen.join(", ") };
        item(history, op, format!("{}, which had applied {seen}", versions::sentence(history, op)))
    };
    let reads =
        history.ops().filter(|&op| history.outcome(op) == Outcome::Ok && history.effect(op).found.is_some());

    logs.replicas().map(log).chain([by_client(history, reads.map(read).collect())]).collect()
}

/// The reads of each process in program order.
fn by_client(history: &History, mut items: Vec<Item>) -> Listing {
    items.sort_by_key(|&Item { operation, .. }| {
        (history.process(operation), history.start(operation), operation)
    });
    Listing { title: "What each read saw".into(), ordered: false, items }
}

fn item(history: &History, operation: OpId, text: String) -> Item {
    let (file, line) = history.origin(operation);
    Item { operation, file: file.map(Into::into), line, text }
}
