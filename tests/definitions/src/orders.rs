//! The models that ask for one order of all operations.
//!
//! Each operation takes effect at one moment. A model says in which *window* of time that moment lies, whether the operation must
//! have happened, and which others come before it regardless of time. The history satisfies the model if some order fits into the
//! windows, and the data type allows it.

use crate::objects::{State, held, is_about_locks, is_changed, steps};
use crate::record::{History, Level, NEVER, Op, Outcome, Versions};
use serde_json::{Value, json};
use std::collections::HashSet;
use std::slice::from_ref;

const EVER: i64 = i64::MIN;

/// An operation, as a model sees it.
pub(crate) struct Item {
    /// Its number in the history.
    op: usize,
    pub earliest: i64,
    pub latest: i64,
    /// Whether it must have happened.
    pub certain: bool,
    /// The items that come before it, if they happened.
    pub after: Vec<usize>,
}

/// Whether a total order explains a history under `strict`, `linearizable`, `sequential`, or a model of systems that crash.
#[must_use]
pub fn explains(history: &History, model: &str) -> bool {
    // Without a crash nothing can be lost.
    let model = match model {
        "buffered-durable-linearizable" if history.crashes.is_empty() => "durable-linearizable",
        model => model,
    };
    let history = &spelled_out(history, model);
    let items: Vec<Item> = (0..history.ops.len()).map(|op| item(history, model, op)).collect();
    let reach = model.strip_prefix("k-atomic=").map_or(1, |k| k.parse().expect("a number"));
    // If an operation works on several keys, versions count the changes of all keys.
    let is_joint = history.ops.iter().any(|op| ["txn", "keys"].contains(&op.f.as_str()));
    let counts: &[Count] = match history.versions {
        Versions::None => &[Count::Nothing],
        _ if ["strict", "sequential", "buffered-durable-linearizable"].contains(&model) => &[Count::Nothing],
        _ if is_joint => &[Count::Everything],
        _ => &[Count::EachKey, Count::Everything],
    };
    counts.iter().any(|&count| {
        let search = Search { history, items: &items, count, reach };
        search.go_on(0, &State::new(), &State::new(), &[], &mut HashSet::new())
    })
}

/// Expands a drain into one removal for each value that it took, and a last removal that found nothing. Adds an operation for
/// each possible expiry, and for each crash that may undo changes.
fn spelled_out(history: &History, model: &str) -> History {
    let mut whole = history.clone();
    for (number, op) in history.ops.iter().enumerate().filter(|(_, op)| op.f == "drain") {
        let take = |value: Option<Value>| Op { f: "dequeue".into(), value, ..op.clone() };
        let taken = op.value.as_ref().filter(|_| op.is_answered()).and_then(Value::as_array);
        // An unknown result may have been any value that was ever put there.
        let puts = history.ops.iter().filter(|put| put.f == "enqueue" && put.key == op.key).count();
        let most = puts + history.initial(&op.key).as_array().map_or(0, Vec::len);
        let taken = taken.map_or(vec![None; most], |taken| taken.iter().cloned().map(Some).collect());
        whole.ops[number] = take(Some(Value::Null).filter(|_| op.is_answered()));
        whole.ops.extend(taken.into_iter().map(|value| Op { part_of: Some(number), ..take(value) }));
    }
    for (number, op) in history.ops.iter().enumerate() {
        let Some(until) = op.until else { continue };
        let is_ack = |ack: &Op| ack.f == "ack" && ack.key == op.key && ack.value == op.value;
        if !history.ops.iter().any(|ack| is_ack(ack) && ack.end < until) {
            whole.ops.push(Op {
                process: format!("the end of {number}"),
                f: "end".into(),
                value: Some(json!(number)),
                outcome: Outcome::Info,
                start: until,
                end: NEVER,
                until: None,
                version: None,
                ..op.clone()
            });
        }
    }
    if model == "buffered-durable-linearizable" {
        whole.ops.extend(history.crashes.iter().map(|crash| Op::of_system("crash", crash.time)));
    }
    whole
}

/// The window of an operation, by model and level.
pub(crate) fn item(history: &History, model: &str, number: usize) -> Item {
    let op = &history.ops[number];
    let mut item = Item {
        op: number,
        earliest: op.start,
        latest: history.machines.latest(op.end),
        certain: op.outcome == Outcome::Ok,
        after: Vec::new(),
    };
    if let Some(crash) = crash_in(history, model, op) {
        item.certain = false;
        item.latest = last_moment(history, model, op, crash);
    }
    // The requested level affects real time and visibility. A change takes effect when it is called.
    let looks_at_levels = !["strict", "sequential", "buffered-durable-linearizable"].contains(&model);
    let is_weak = looks_at_levels && !changes(op);
    let level = if is_weak { op.level } else { Level::Linearizable };
    match model {
        "sequential" => (item.earliest, item.latest) = (EVER, NEVER),
        "strict" if item.certain => item.latest = op.start,
        _ if level != Level::Linearizable => item.earliest = EVER,
        _ => {}
    }
    // Reads may have begun this much earlier. Then only time decides what is before them.
    let delta = model.strip_prefix("delta-atomic=").map_or(0, |delta| delta.parse().expect("a number"));
    let is_moved = |op: &Op| delta > 0 && op.f == "read";
    if is_moved(op) {
        item.earliest -= delta;
        return item;
    }
    for (other, before) in history.ops.iter().enumerate() {
        // The removals of a drain come before its last removal, which found nothing.
        let place = |op: &Op, number| {
            (op.start, op.awaited_until(), op.part_of.unwrap_or(number), op.part_of.is_none(), number)
        };
        let is_earlier = before.process == op.process
            && !is_moved(before)
            && place(before, other) < place(op, number)
            && history.machines.orders(before, op)
            && before.outcome == Outcome::Ok
            && crash_in(history, model, before).is_none();
        let counts = match level {
            Level::Linearizable | Level::Sequential => true,
            Level::MonotonicReads => finds_out(before),
            Level::Eventual => false,
        };
        // The end of a lease comes after the operation that it ends.
        let is_ended = op.f == "end" && op.value == Some(json!(other));
        if is_earlier && counts || is_ended {
            item.after.push(other);
        }
    }
    item
}

/// The crash that cut an operation off, where the model asks about crashes.
fn crash_in(history: &History, model: &str, op: &Op) -> Option<i64> {
    let asks = !["strict", "linearizable", "sequential"].contains(&model);
    let cuts = |process: &Option<String>| process.as_ref().is_none_or(|process| *process == op.process);
    let mut crashes = history.crashes.iter().filter(|crash| op.start < crash.time && crash.time < op.end);
    crashes.find(|crash| asks && cuts(&crash.process)).map(|crash| crash.time)
}

/// The last moment at which an operation that a crash cut off may take effect.
fn last_moment(history: &History, model: &str, op: &Op, crash: i64) -> i64 {
    let calls = history.ops.iter().chain(&history.failed);
    let later = calls.filter(|later| later.process == op.process && later.start > crash);
    let next = |wanted: &dyn Fn(&&Op) -> bool| later.clone().filter(wanted).min_by_key(|later| later.start);
    let call = |next: Option<&Op>| next.map_or(NEVER, |next| next.start - 1);
    let on_object = |later: &&Op| {
        later.key == op.key || later.f == "keys" || op.f == "keys" || later.f == "txn" || op.f == "txn"
    };
    match model {
        "strict-linearizable" => crash - 1,
        "persistent-atomic" => call(next(&|_| true)),
        "recoverable-linearizable" => call(next(&on_object)),
        "transient-atomic" => {
            let answered = next(&|later| changes(later)).filter(|next| next.end != NEVER);
            answered
                .filter(|next| crash_in(history, model, next).is_none())
                .map_or(NEVER, |next| next.end - 1)
        }
        _ => NEVER,
    }
}

/// Whether a call is of a kind that may change something.
fn may_change(op: &Op) -> bool {
    let steps = op.value.as_ref().and_then(Value::as_array).into_iter().flatten();
    match op.f.as_str() {
        "read" | "contains" | "keys" | "echo" | "sync" | "flush" | "crash" => false,
        "txn" => steps.into_iter().any(|step| step[0] != "r"),
        _ => true,
    }
}

/// Whether an operation changed something, as far as its answer shows.
fn changes(op: &Op) -> bool {
    let is_empty = op.is_answered() && op.value.as_ref().is_some_and(Value::is_null);
    let takes = ["dequeue", "pop", "poll"].contains(&op.f.as_str());
    op.outcome != Outcome::Fail && may_change(op) && op.ok != Some(false) && !(takes && is_empty)
}

/// Whether the caller has learnt something about the state.
fn finds_out(op: &Op) -> bool {
    let looks = ["read", "contains", "keys", "dequeue", "pop", "poll", "txn", "cas", "put-if-absent"];
    looks.contains(&op.f.as_str()) || op.ok.is_some() || op.result.is_some() || op.fence.is_some()
}

/// What versions count.
#[derive(Clone, Copy, PartialEq)]
enum Count {
    Nothing,
    EachKey,
    Everything,
}

struct Search<'a> {
    history: &'a History,
    items: &'a [Item],
    count: Count,
    /// A read may return one of this many latest values.
    reach: usize,
}

impl Search<'_> {
    /// Whether the remaining items can be ordered, given the items that are done (one bit each), the objects and the versions.
    /// `past` has the earlier states of the objects, as far back as a stale read or a crash may go.
    fn go_on(
        &self,
        done: u32,
        state: &State,
        versions: &State,
        past: &[State],
        seen: &mut HashSet<String>,
    ) -> bool {
        let is_done = |item: usize| done >> item & 1 == 1;
        if (0..self.items.len()).all(|item| is_done(item) || !self.items[item].certain) {
            return true;
        }
        if !seen.insert(format!("{done} {state:?} {versions:?} {past:?}")) {
            return false;
        }
        let left: Vec<usize> = (0..self.items.len()).filter(|&item| !is_done(item)).collect();
        left.iter().any(|&next| {
            let item = &self.items[next];
            let waits = left.iter().any(|&other| {
                let other_item = &self.items[other];
                other != next
                    && other_item.certain
                    && (other_item.latest < item.earliest || item.after.contains(&other))
            });
            let is_late = (0..self.items.len()).filter(|&other| is_done(other)).any(|other| {
                self.items[other].earliest > item.latest || self.items[other].after.contains(&next)
            });
            if waits || is_late {
                return false;
            }
            let after = self.after(state, past, item.op);
            after.iter().any(|after| {
                let versions = self.versions(versions, item.op, is_changed(self.history, state, after));
                let past = self.past(past, state, item.op);
                versions.is_some_and(|versions| self.go_on(done | 1 << next, after, &versions, &past, seen))
            })
        })
    }

    /// The possible states after an operation.
    fn after(&self, state: &State, past: &[State], number: usize) -> Vec<State> {
        let op = &self.history.ops[number];
        let known = || [past, from_ref(state)].concat();
        match op.f.as_str() {
            // The store is as it was at some moment since the last crash or flush.
            "crash" => known(),
            "read" if self.reach > 1 => {
                // All states between two writes of the key have the same value for it.
                let mut held: Vec<Value> =
                    known().iter().map(|state| held(self.history, state, &op.key)).collect();
                held.dedup();
                let mut last = held.iter().rev().take(self.reach);
                let fits = !op.is_answered()
                    || op.value.is_none()
                    || last.any(|held| Some(&held["is"]) == op.value.as_ref());
                if fits { vec![state.clone()] } else { Vec::new() }
            }
            _ => steps(self.history, state, number),
        }
    }

    /// The earlier states that are still reachable after an operation.
    fn past(&self, past: &[State], state: &State, number: usize) -> Vec<State> {
        let is_buffered = self.history.ops.iter().any(|op| op.f == "crash");
        match self.history.ops[number].f.as_str() {
            "crash" => Vec::new(),
            "sync" | "flush" if self.history.ops[number].is_answered() => Vec::new(),
            _ if is_buffered || self.reach > 1 => [past, from_ref(state)].concat(),
            _ => Vec::new(),
        }
    }

    /// The system's version counters after an operation, or `None` if the operation reports a different version.
    fn versions(&self, versions: &State, op: usize, is_changed: bool) -> Option<State> {
        let op = &self.history.ops[op];
        // Locks beside other data do not count.
        if ["acquire", "release"].contains(&op.f.as_str()) && !is_about_locks(self.history) {
            return Some(versions.clone());
        }
        // If the answer does not show whether something changed, the state does.
        let is_told = match op.f.as_str() {
            "cas" | "put-if-absent" => op.is_answered(),
            "add" | "remove" => op.is_answered() && op.ok.is_some(),
            "dequeue" | "pop" | "poll" => op.is_answered() && op.value.is_some(),
            "acquire" | "release" | "transfer" => op.is_answered(),
            "end" => false,
            _ => true,
        };
        let made = i64::from(if is_told { changes(op) } else { is_changed });
        let scope = match self.count {
            Count::Nothing => return Some(versions.clone()),
            Count::EachKey => op.key.clone(),
            Count::Everything => String::new(),
        };
        let least = versions.get(&scope).and_then(Value::as_i64).map(|last| last + made);
        let fits = |version| match (least, self.history.versions) {
            (Some(least), Versions::All) => version == least,
            (Some(least), _) => version >= least,
            (None, _) => true,
        };
        if !op.version.is_none_or(fits) {
            return None;
        }
        let next = op.version.or(least);
        let mut after = versions.clone();
        if let Some(next) = next {
            after.insert(scope, json!(next));
        }
        Some(after)
    }
}
