//! The isolation levels: whether some commit order of the transactions, and some source for each read, explain what was read.
//!
//! A transaction sees some of the transactions before it in the commit order. Each read returns the last write of the key among
//! these. The levels differ in what must be visible. A set of transactions is a number with one bit for each.

mod uncommitted;
mod versions;

use crate::record::{History, Op, Outcome};
use serde_json::{Map, Value, json};

type Set = u32;

/// What a transaction does to one key.
#[derive(Clone, Debug)]
enum Step {
    Write(Value),
    Append(Value),
    Add(i64),
    /// It returned this.
    Read(Value),
    /// It returned this through a cursor.
    Cursor(Value),
    /// A cas failed, because it did not hold this.
    Other(Value),
    /// A condition did not return it.
    Miss(Value),
}

impl Step {
    fn is_change(&self) -> bool {
        matches!(self, Self::Write(_) | Self::Append(_) | Self::Add(_))
    }
}

/// A transaction, as it was recorded.
#[derive(Clone, Debug)]
struct Transaction {
    session: String,
    outcome: Outcome,
    times: (i64, i64),
    version: Option<i64>,
    /// It is a cas, which has found what it expected if it committed.
    is_conditional: bool,
    steps: Vec<(String, Step)>,
}

/// The level to check.
#[derive(Clone, Copy)]
struct Asked<'a> {
    level: &'a str,
    session: bool,
    time: bool,
    /// The versions of reads count, and those of all keys together, wherever they can put a pass in doubt.
    details: bool,
}

/// Whether a history of transactions satisfies an isolation level.
#[must_use]
pub fn explains(history: &History, name: &str) -> bool {
    holds(history, name, false)
}

/// Whether it also agrees with all that its versions say. The program doubts a pass that does not.
#[must_use]
pub fn explains_details(history: &History, name: &str) -> bool {
    holds(history, name, true)
}

fn holds(history: &History, name: &str, details: bool) -> bool {
    let asked = match (name.strip_prefix("strong-session-"), name.strip_prefix("strong-")) {
        (Some(level), _) => Asked { level, session: true, time: false, details },
        (_, Some(level)) => Asked { level, session: true, time: true, details },
        _ => Asked { level: name, session: name == "transactional-causal", time: false, details },
    };
    let keys = keys(history);
    let done = history.ops.iter().chain(&history.failed);
    let all: Vec<Transaction> = done.map(|op| Transaction::read(op, &keys)).collect();
    let all = &World { history, all };
    let unknown: Vec<usize> = (0..all.all.len()).filter(|&at| all.all[at].outcome == Outcome::Info).collect();
    (0..1_u32 << unknown.len()).any(|choice| {
        let commits = |at: usize| match unknown.iter().position(|&other| other == at) {
            Some(place) => choice >> place & 1 == 1,
            None => all.all[at].outcome == Outcome::Ok,
        };
        let committed: Vec<usize> = (0..all.all.len()).filter(|&at| commits(at)).collect();
        all.order(asked, &committed, &mut Vec::new(), &mut Vec::new())
    })
}

/// Whether anybody read through a cursor.
#[must_use]
pub fn has_cursors(history: &History) -> bool {
    history.ops.iter().chain(&history.failed).flat_map(steps).any(|step| step[0] == "cursor")
}

/// The keys that the history names, as rows of its table.
fn keys(history: &History) -> Vec<String> {
    let mut keys: Vec<String> = history.initial_of.iter().map(|(key, _)| key.clone()).collect();
    for step in history.ops.iter().chain(&history.failed).flat_map(steps) {
        match step[0].as_str() {
            Some("rp") => {
                keys.extend(step[2].as_object().into_iter().flatten().map(|(key, _)| format!("\"{key}\"")));
            }
            _ => keys.push(step[1].to_string()),
        }
    }
    keys.sort();
    keys.dedup();
    keys
}

/// The steps of a transaction. Any other operation is a transaction too.
fn steps(op: &Op) -> Vec<Value> {
    let value = op.value.clone().unwrap_or_default();
    let key: Value = serde_json::from_str(&op.key).unwrap_or_default();
    match op.f.as_str() {
        "cas" if op.ok == Some(false) => vec![json!(["other", key, value[0]])],
        "cas" => vec![json!(["r", key, value[0]]), json!(["w", key, value[1]])],
        "inc" => {
            let sum = op.result.as_ref().map(|sum| json!(["r", key, sum]));
            [json!(["inc", key, value])].into_iter().chain(sum).collect()
        }
        "read" => vec![json!(["r", key, value])],
        "write" => vec![json!(["w", key, value])],
        _ => value.as_array().cloned().unwrap_or_default(),
    }
}

/// Compares values. A key that holds nothing reads the same as an empty list.
fn is_same(held: &Value, read: &Value) -> bool {
    let nothing = |value: &Value| value.is_null() || *value == Value::Array(Vec::new());
    held == read || nothing(held) && nothing(read)
}

/// Whether a condition returns a key that holds this.
fn matches(condition: &Value, held: &Value) -> bool {
    match condition[0].as_str() {
        _ if held.is_null() => false,
        Some("=") => *held == condition[1],
        Some("!=") => *held != condition[1],
        _ => true,
    }
}

impl Transaction {
    fn read(op: &Op, keys: &[String]) -> Self {
        let mut all = Vec::new();
        for step in steps(op) {
            let key = step[1].to_string();
            match step[0].as_str().expect("a step") {
                "w" => all.push((key, Step::Write(step[2].clone()))),
                "d" => all.push((key, Step::Write(Value::Null))),
                "append" => all.push((key, Step::Append(step[2].clone()))),
                "inc" => all.push((key, Step::Add(step[2].as_i64().expect("an amount")))),
                "r" => all.push((key, Step::Read(step[2].clone()))),
                "other" => all.push((key, Step::Other(step[2].clone()))),
                "cursor" => all.push((key, Step::Cursor(step[2].clone()))),
                _ => {
                    let nothing = Map::new();
                    let found = step[2].as_object().unwrap_or(&nothing);
                    for key in keys {
                        let row = found.get(key.trim_matches('"'));
                        let miss = || Step::Miss(step[1].clone());
                        all.push((key.clone(), row.map_or_else(miss, |value| Step::Read(value.clone()))));
                    }
                }
            }
        }
        let times = (op.start, op.end);
        Self {
            session: op.process.clone(),
            outcome: op.outcome,
            times,
            version: op.version,
            is_conditional: op.f == "cas",
            steps: all,
        }
    }

    fn writes(&self, key: &str) -> bool {
        self.steps.iter().any(|(of, step)| of == key && step.is_change())
    }

    /// The value of a key after this many steps of the transaction, if it held `before` at first.
    fn leaves(&self, key: &str, before: Value, steps: usize) -> Value {
        self.steps[..steps].iter().filter(|(of, _)| of == key).fold(before, |held, (_, step)| match step {
            Step::Write(value) => value.clone(),
            Step::Append(value) => {
                let held = held.as_array().cloned().unwrap_or_default();
                Value::Array([held, vec![value.clone()]].concat())
            }
            Step::Add(amount) => (held.as_i64().unwrap_or(0) + amount).into(),
            _ => held,
        })
    }
}

struct World<'a> {
    history: &'a History,
    all: Vec<Transaction>,
}

impl World<'_> {
    /// Whether the commit order can be completed, given the committed transactions `done` and their visible sets `sees`.
    fn order(&self, asked: Asked<'_>, left: &[usize], done: &mut Vec<usize>, sees: &mut Vec<Set>) -> bool {
        if left.is_empty() {
            return (asked.level != "read-uncommitted" || self.is_uncommitted(done))
                && self.fits_versions(asked, done);
        }
        left.iter().any(|&next| {
            let rest: Vec<usize> = left.iter().copied().filter(|&other| other != next).collect();
            if rest.iter().any(|&other| self.is_before(asked, other, next)) {
                return false;
            }
            self.views(asked, next, done).into_iter().any(|view| {
                // Seeing a transaction implies seeing everything that it saw.
                let Some(view) = self.closed(asked, next, &view, done, sees) else { return false };
                done.push(next);
                sees.push(view);
                let goes_on = self.order(asked, &rest, done, sees);
                done.pop();
                sees.pop();
                goes_on
            })
        })
    }

    /// Whether one transaction must commit before another one.
    fn is_before(&self, asked: Asked<'_>, a: usize, b: usize) -> bool {
        let (first, second) = (&self.all[a], &self.all[b]);
        let numbered = first.version.zip(second.version).is_some_and(|(a, b)| a < b);
        let share = || first.steps.iter().any(|(key, _)| first.writes(key) && second.writes(key));
        let timed = asked.time || asked.level == "generalized-snapshot-isolation";
        // Times of one session may touch, but its calls are still one after the other.
        (asked.session || timed) && self.is_earlier(a, b)
            || timed && self.history.machines.latest(first.times.1) < second.times.0
            || self.history.versions != crate::record::Versions::None && numbered && share()
    }

    /// Whether one session ran `a` before `b`.
    fn is_earlier(&self, a: usize, b: usize) -> bool {
        let (first, second) = (&self.all[a], &self.all[b]);
        first.session == second.session
            && first.outcome == Outcome::Ok
            && (first.times, a) < (second.times, b)
            && self.history.machines.has_waited(first.times.1, second.times.0)
    }

    /// The versions of a key after `done` have committed: one for each writer, and the initial one.
    fn versions(&self, key: &str, done: &[usize]) -> Vec<(Option<usize>, Value)> {
        let mut versions = vec![(None, self.history.initial(key))];
        for &at in done.iter().filter(|&&at| self.all[at].writes(key)) {
            let last = versions.last().map_or(Value::Null, |version| version.1.clone());
            versions.push((Some(at), self.all[at].leaves(key, last, self.all[at].steps.len())));
        }
        versions
    }

    /// The sources that the reads of a transaction may have: for each read its key and the writer.
    fn views(&self, asked: Asked<'_>, reader: usize, done: &[usize]) -> Vec<Vec<(String, Option<usize>)>> {
        let own = &self.all[reader];
        let mut views = vec![Vec::new()];
        if asked.level == "read-uncommitted" {
            return views;
        }
        // The reads of a transaction of unknown outcome are not known.
        let steps = if own.outcome == Outcome::Ok || own.is_conditional { own.steps.len() } else { 0 };
        for at in 0..steps {
            let (key, step) = &own.steps[at];
            let is_right = |held: &Value| match step {
                Step::Read(value) | Step::Cursor(value) => is_same(held, value),
                Step::Other(value) => held != value,
                Step::Miss(condition) => asked.level == "repeatable-read" || !matches(condition, held),
                _ => true,
            };
            if step.is_change() {
                continue;
            }
            let wrote = own.steps[..at].iter().any(|(of, step)| of == key && matches!(step, Step::Write(_)));
            let mut versions = self.versions(key, done);
            // A value that a cursor holds is not overwritten before its reader writes it.
            let is_held =
                asked.level == "cursor-stability" && matches!(step, Step::Cursor(_)) && own.writes(key);
            // An append or an addition is atomic, so a read after it shows the version that it changed.
            let is_updated = own.steps[..at].iter().any(|(of, step)| of == key && step.is_change());
            if is_held || is_updated {
                versions.drain(..versions.len() - 1);
            }
            let fits = versions.iter().filter(|version| is_right(&own.leaves(key, version.1.clone(), at)));
            let sources =
                fits.map(|version| version.0).filter(|&source| self.may_read(asked, reader, key, source));
            let sources: Vec<Option<usize>> = sources.collect();
            if wrote || matches!(step, Step::Miss(_)) && asked.level == "repeatable-read" {
                // The transaction reads its own write, or this is a miss that constrains nothing.
                if sources.is_empty() {
                    return Vec::new();
                }
                continue;
            }
            let with = |view: &Vec<(String, Option<usize>)>| {
                let one = |&source: &Option<usize>| [view.clone(), vec![(key.clone(), source)]].concat();
                sources.iter().map(one).collect::<Vec<_>>()
            };
            views = views.iter().flat_map(with).collect();
        }
        views
    }

    /// The least set that a transaction sees with these sources; `None` if a read would have returned something later.
    fn closed(
        &self,
        asked: Asked<'_>,
        reader: usize,
        view: &[(String, Option<usize>)],
        done: &[usize],
        sees: &[Set],
    ) -> Option<Set> {
        let bit = |place: usize| 1 << place;
        let place = |at: usize| done.iter().position(|&other| other == at).expect("it has committed");
        let sources = |reads: &[(String, Option<usize>)]| {
            reads.iter().filter_map(|read| read.1).fold(0, |set, at| set | bit(place(at)))
        };
        // Whether a read returns the write of the last visible writer.
        let is_last = |set: Set, (key, source): &(String, Option<usize>)| {
            let mut visible =
                (0..done.len()).filter(|&at| set >> at & 1 == 1 && self.all[done[at]].writes(key));
            visible.next_back().map(|at| done[at]) == *source
        };
        let mut set = sources(view);
        match asked.level {
            "read-uncommitted" | "read-committed" | "cursor-stability" => return Some(set),
            "monotonic-atomic-view" => {
                let is_right = |at: usize| is_last(sources(&view[..=at]), &view[at]);
                return (0..view.len()).all(is_right).then_some(set);
            }
            _ => {}
        }
        let before = |at: usize| {
            let (earlier, other) = (done[at], &self.all[done[at]]);
            asked.session && self.is_earlier(earlier, reader)
                || asked.time && self.history.machines.latest(other.times.1) < self.all[reader].times.0
        };
        let overwrites = |at: usize| {
            let steps = &self.all[reader].steps;
            steps.iter().any(|(key, _)| self.all[reader].writes(key) && self.all[done[at]].writes(key))
        };
        let keeps_updates =
            ["parallel-snapshot-isolation", "snapshot-isolation", "generalized-snapshot-isolation"];
        let must = |at: &usize| before(*at) || keeps_updates.contains(&asked.level) && overwrites(*at);
        set |= (0..done.len()).filter(must).fold(0, |set, at| set | bit(at));
        set = match asked.level {
            "read-atomic" => set,
            "transactional-causal" | "parallel-snapshot-isolation" => {
                (0..done.len()).filter(|&at| set >> at & 1 == 1).fold(set, |all, at| all | sees[at])
            }
            "serializable" | "repeatable-read" => bit(done.len()) - 1,
            // A prefix.
            _ => bit((Set::BITS - set.leading_zeros()) as usize) - 1,
        };
        view.iter().all(|read| is_last(set, read)).then_some(set)
    }
}
