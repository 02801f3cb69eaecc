//! The orders that the calls on locks can have. Each call does what it does to a `mutex`, and a hold ends in a step of its own if its
//! lease has run out or its process has crashed.

use crate::objects::lock;
use crate::record::{Crash, History, Op};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The beginning of an order.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Prefix {
    done: BTreeSet<usize>,
    /// The calls that took effect, in their order.
    effective: Vec<usize>,
    /// The state of each lock.
    locks: BTreeMap<String, Value>,
    /// The acquires whose holds are open.
    holds: BTreeSet<usize>,
}

/// For each order that follows the rules of locks, the calls in it that take effect.
pub(super) fn possible(history: &History) -> BTreeSet<Vec<usize>> {
    let synchronises = |&op: &usize| ["acquire", "release", "sync"].contains(&history.ops[op].f.as_str());
    let calls: Vec<usize> = (0..history.ops.len()).filter(synchronises).collect();
    let (mut orders, mut seen, mut open) = (BTreeSet::new(), HashSet::new(), vec![Prefix::default()]);

    while let Some(prefix) = open.pop() {
        if !seen.insert(prefix.clone()) {
            continue;
        }
        let left = || calls.iter().copied().filter(|call| !prefix.done.contains(call));
        // A call that timed out need not happen, and nothing waits for it.
        let due: Vec<&Op> = left().map(|call| &history.ops[call]).filter(|op| op.is_answered()).collect();
        if due.is_empty() {
            orders.insert(prefix.effective.clone());
        }

        let has_come = |time: i64| !due.iter().any(|op| ends_before(history, op, time));
        for call in left() {
            let op = &history.ops[call];
            if has_come(op.start) && !due.iter().any(|other| precedes(history, other, op)) {
                open.extend(prefix.after_call(history, call));
            }
        }
        for &hold in &prefix.holds {
            if may_end_from(history, &history.ops[hold]).is_some_and(has_come) {
                open.push(prefix.after_end(history, hold));
            }
        }
    }
    orders
}

impl Prefix {
    fn after_call(&self, history: &History, call: usize) -> Option<Self> {
        let op = &history.ops[call];
        let held = self.locks.get(&op.key).cloned().unwrap_or_else(|| json!({ "by": {}, "late": [] }));
        let mut next = self.clone();
        next.done.insert(call);
        if op.f == "sync" {
            next.effective.push(call);
            return Some(next);
        }

        let Some(after) = lock("mutex", op, &held, call).pop() else {
            // The one call that a `mutex` does not have: a release that only synchronises.
            next.effective.push(call);
            return Some(next)
                .filter(|_| op.f == "release" && op.ok != Some(false) && !has_acquire(history, op));
        };
        if after["by"] != held["by"] {
            next.effective.push(call);
            next.holds.retain(|&hold| !is_same_user(&history.ops[hold], op));
            if op.f == "acquire" {
                next.holds.insert(call);
            }
        }
        next.locks.insert(op.key.clone(), after);
        Some(next)
    }

    fn after_end(&self, history: &History, hold: usize) -> Self {
        let op = &history.ops[hold];
        let mut next = self.clone();
        next.holds.remove(&hold);

        let held = next.locks.get_mut(&op.key).expect("the lock is held");
        held["by"].as_object_mut().expect("holders").remove(&op.process);
        held["late"].as_array_mut().expect("processes").push(json!(op.process));
        next
    }
}

fn ends_before(history: &History, op: &Op, time: i64) -> bool {
    history.is_timed && history.machines.latest(op.end) < time
}

/// Whether a process had the response to one call when it made another.
fn precedes(history: &History, first: &Op, second: &Op) -> bool {
    first.process == second.process && place(first) < place(second) && history.machines.orders(first, second)
}

fn place(op: &Op) -> (i64, i64, i64) {
    (op.start, op.awaited_until(), op.line)
}

fn is_same_user(a: &Op, b: &Op) -> bool {
    a.process == b.process && a.key == b.key
}

/// Whether a release is the first one after a granted acquire.
fn has_acquire(history: &History, release: &Op) -> bool {
    let counts =
        |op: &&Op| op.f == "release" || op.f == "acquire" && op.is_answered() && op.ok != Some(false);
    let earlier = history.ops.iter().filter(|op| is_same_user(op, release) && place(op) < place(release));
    earlier.filter(counts).max_by_key(|op| place(op)).is_some_and(|op| op.f == "acquire")
}

/// The time from which the hold of an acquire may end without a release.
fn may_end_from(history: &History, acquire: &Op) -> Option<i64> {
    let began_before = |op: &Op, crash: &Crash| (op.start, op.line) < (crash.time, crash.line);
    let is_released = |crash: &Crash| {
        let is_later = |op: &&Op| is_same_user(op, acquire) && place(op) > place(acquire);
        let may_arrive_later = history.is_timed && !acquire.is_answered();
        let mut later = history.ops.iter().filter(is_later);
        !may_arrive_later && later.any(|op| op.f == "release" && op.is_answered() && began_before(op, crash))
    };
    let cuts = |crash: &&Crash| {
        crash.process.as_ref().is_none_or(|process| *process == acquire.process)
            && began_before(acquire, crash)
            && !is_released(crash)
    };
    history.crashes.iter().filter(cuts).map(|crash| crash.time).chain(acquire.until).min()
}
