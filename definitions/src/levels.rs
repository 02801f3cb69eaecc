//! The isolation levels: whether some commit order of the transactions, and some source for each read, explain what was read.
//!
//! A transaction sees some of the transactions before it in the commit order. Each read returns the last write of the key among
//! these. The levels differ in what must be visible. A set of transactions is a number with one bit for each.

use crate::record::{History, Op, Outcome};
use serde_json::{Map, Value};

type Set = u32;

/// What a transaction does to one key.
#[derive(Clone, Debug)]
enum Step {
    Write(Value),
    Append(Value),
    /// It returned this.
    Read(Value),
    /// It returned this through a cursor.
    Cursor(Value),
    /// A condition did not return it.
    Miss(Value),
}

/// A transaction, as it was recorded.
#[derive(Clone, Debug)]
struct Transaction {
    session: String,
    outcome: Outcome,
    times: (i64, i64),
    version: Option<i64>,
    steps: Vec<(String, Step)>,
}

/// The level to check.
#[derive(Clone, Copy)]
struct Asked<'a> {
    level: &'a str,
    session: bool,
    time: bool,
}

/// Whether a history of transactions satisfies an isolation level.
#[must_use]
pub fn explains(history: &History, name: &str) -> bool {
    let asked = match (name.strip_prefix("strong-session-"), name.strip_prefix("strong-")) {
        (Some(level), _) => Asked { level, session: true, time: false },
        (_, Some(level)) => Asked { level, session: true, time: true },
        _ => Asked { level: name, session: name == "transactional-causal", time: false },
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

fn steps(op: &Op) -> impl Iterator<Item = &Value> {
    op.value.as_ref().and_then(Value::as_array).into_iter().flatten()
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
                "r" => all.push((key, Step::Read(step[2].clone()))),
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
        Self { session: op.process.clone(), outcome: op.outcome, times, version: op.version, steps: all }
    }

    fn writes(&self, key: &str) -> bool {
        self.steps.iter().any(|(of, step)| of == key && matches!(step, Step::Write(_) | Step::Append(_)))
    }

    /// The value of a key after this many steps of the transaction, if it held `before` at first.
    fn leaves(&self, key: &str, before: Value, steps: usize) -> Value {
        self.steps[..steps].iter().filter(|(of, _)| of == key).fold(before, |held, (_, step)| match step {
            Step::Write(value) => value.clone(),
            Step::Append(value) => {
                let held = held.as_array().cloned().unwrap_or_default();
                Value::Array([held, vec![value.clone()]].concat())
            }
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
            return asked.level != "read-uncommitted" || self.is_uncommitted(done);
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
            || timed && first.times.1 < second.times.0
            || self.history.versions != crate::record::Versions::None && numbered && share()
    }

    /// Whether one session ran `a` before `b`.
    fn is_earlier(&self, a: usize, b: usize) -> bool {
        let (first, second) = (&self.all[a], &self.all[b]);
        first.session == second.session
            && first.outcome == Outcome::Ok
            && (first.times, a) < (second.times, b)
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
        let steps = if own.outcome == Outcome::Ok { own.steps.len() } else { 0 };
        for at in 0..steps {
            let (key, step) = &own.steps[at];
            let is_right = |held: &Value| match step {
                Step::Read(value) | Step::Cursor(value) => is_same(held, value),
                Step::Miss(condition) => asked.level == "repeatable-read" || !matches(condition, held),
                _ => true,
            };
            if matches!(step, Step::Write(_) | Step::Append(_)) {
                continue;
            }
            let wrote = own.steps[..at].iter().any(|(of, step)| of == key && matches!(step, Step::Write(_)));
            let mut versions = self.versions(key, done);
            // A value that a cursor holds is not overwritten before its reader writes it.
            if asked.level == "cursor-stability" && matches!(step, Step::Cursor(_)) && own.writes(key) {
                versions.drain(..versions.len() - 1);
            }
            let fits = versions.iter().filter(|version| is_right(&own.leaves(key, version.1.clone(), at)));
            let sources: Vec<Option<usize>> = fits.map(|version| version.0).collect();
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

    /// Read uncommitted: a transaction reads back its own writes, every other value was written by some transaction at some time,
    /// and each list that was read follows the commit order.
    fn is_uncommitted(&self, order: &[usize]) -> bool {
        let committed = || order.iter().filter(|&&at| self.all[at].outcome == Outcome::Ok);
        let values = committed().all(|&reader| {
            let steps = &self.all[reader].steps;
            steps.iter().enumerate().all(|(at, (key, step))| {
                let writes = |(of, step): &(String, Step)| match step {
                    Step::Write(value) if of == key => Some(value.clone()),
                    _ => None,
                };
                let own = steps[..at].iter().rev().find_map(writes);
                let others = (0..self.all.len()).filter(|&other| other != reader);
                let others = others.flat_map(|other| self.all[other].steps.iter().filter_map(writes));
                let mut held = match own {
                    Some(own) => vec![own],
                    None => others.chain([self.history.initial(key)]).collect(),
                }
                .into_iter();
                match step {
                    Step::Read(_) | Step::Cursor(_) if self.is_list(key) => true,
                    Step::Read(value) | Step::Cursor(value) => held.any(|held| is_same(&held, value)),
                    Step::Miss(condition) => held.any(|held| !matches(condition, &held)),
                    _ => true,
                }
            })
        });
        let lists: Vec<String> = keys(self.history).into_iter().filter(|key| self.is_list(key)).collect();
        values && lists.iter().all(|key| self.is_ordered(key, order))
    }

    fn is_list(&self, key: &str) -> bool {
        let all = self.all.iter().flat_map(|transaction| &transaction.steps);
        all.filter(|(of, _)| of == key).any(|(_, step)| match step {
            Step::Append(_) => true,
            Step::Read(value) => value.is_array(),
            _ => false,
        })
    }

    /// Whether each read of a list shows the initial elements, then elements of others (once each, in commit order), then the
    /// reader's own. If all reads agree, also requires that no unseen writer committed before a writer that was seen.
    fn is_ordered(&self, key: &str, order: &[usize]) -> bool {
        let appends = |at: usize, steps: usize| {
            let steps = self.all[at].steps[..steps].iter().filter(|(of, _)| of == key);
            steps.filter_map(|(_, step)| if let Step::Append(value) = step { Some(value) } else { None })
        };
        let all = |at: usize| appends(at, self.all[at].steps.len());
        let writer = |element: &Value| (0..self.all.len()).find(|&at| all(at).any(|other| other == element));
        // The place of an element in the commit order, or nothing if its writer has aborted.
        let place = |element: &Value| {
            let by = writer(element)?;
            let place = order.iter().position(|&at| at == by)?;
            Some((place, all(by).position(|other| other == element)))
        };
        let initial = self.history.initial(key).as_array().cloned().unwrap_or_default();
        let mut reads: Vec<Vec<Value>> = Vec::new();
        for &reader in order.iter().filter(|&&at| self.all[at].outcome == Outcome::Ok) {
            for (at, (of, step)) in self.all[reader].steps.iter().enumerate() {
                let (true, Step::Read(value)) = (of == key, step) else { continue };
                let read = value.as_array().cloned().unwrap_or_default();
                let own: Vec<Value> = appends(reader, at).cloned().collect();
                let Some(others) =
                    read.strip_prefix(&initial[..]).and_then(|rest| rest.strip_suffix(&own[..]))
                else {
                    return false;
                };
                let by_others = others.iter().all(|element| writer(element).is_some_and(|by| by != reader));
                let places: Vec<_> = others.iter().chain(&own).filter_map(place).collect();
                if !by_others || !places.is_sorted_by(|a, b| a < b) {
                    return false;
                }
                reads.push(read);
            }
        }
        let longest = reads.iter().max_by_key(|read| read.len()).cloned().unwrap_or_default();
        let committed =
            order.iter().filter(|&&at| self.all[at].outcome == Outcome::Ok && all(at).next().is_some());
        let seen = committed.map(|&at| all(at).any(|element| longest.contains(element)));
        !reads.iter().all(|read| longest.starts_with(read))
            || seen.is_sorted_by(|before, after| before >= after)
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
                || asked.time && other.times.1 < self.all[reader].times.0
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
