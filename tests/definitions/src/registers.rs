//! The models that are about registers, and ask for more than one order.
//!
//! A set of operations is a number with one bit for each. A relation gives, for each operation, the set of operations before it.

mod clock;
mod locks;
mod refusals;
mod versions;

use crate::record::{History, Op, Outcome, Versions};
use crate::replicated::GUARANTEES;
use serde_json::{Value, json};
use std::collections::HashSet;

type Set = u32;

/// What an operation does to a register.
#[derive(Clone, Debug)]
struct Access {
    process: String,
    key: String,
    read: Option<Value>,
    write: Option<Value>,
    /// What it expected, if it was refused.
    refused: Option<Value>,
    version: Option<i64>,
    is_certain: bool,
    /// Its start, its end, and its line.
    place: (i64, i64, usize),
    /// The operations of its process before it.
    before: Set,
}

/// The operations that happened, including the chosen ones of unknown outcome.
#[derive(Clone)]
struct Run {
    accesses: Vec<Access>,
    initial: Vec<Value>,
    /// For each operation: its source, if its version names it, and the writes that versions put before it.
    named: Vec<Option<Option<usize>>>,
    older: Vec<Set>,
}

/// Whether a history of registers satisfies a model; `None` for models that have no definition here.
#[must_use]
pub fn explains(history: &History, model: &str) -> Option<bool> {
    let are_guarantees = model.split('+').all(|part| GUARANTEES.contains(&part));
    let holds: fn(&Run) -> bool = match model {
        "fifo" => |run| run.processes().iter().all(|process| run.fifo(process, &run.program_order())),
        "sequential" => |run| run.view(run.set(|_| true), &run.with_older(&run.program_order()), None),
        "processor" => Run::processor,
        "cache" => |run| run.keys().iter().all(|key| run.cache(key)),
        "slow" => {
            |run| run.keys().iter().all(|key| run.processes().iter().all(|process| run.slow(process, key)))
        }
        "causal" => |run| run.sources(&|run, from| run.causal(from)),
        "causal-weak" => |run| run.sources(&|run, from| run.causal_weak(from)),
        "causal-convergent" => |run| run.sources(&|run, from| run.causal_convergent(from)),
        "client-centric" => |run| run.sources(&|run, from| run.session(from, [true; 4])),
        "regular" => |run| run.sources(&|run, from| run.regular(from)),
        "safe" => |run| run.sources(&|run, from| run.safe(from)),
        "eventual" | "weak" | "release" | "entry" => |_| true,
        _ if are_guarantees => |_| true,
        _ => return None,
    };
    if history.spec != "register" || ["regular", "safe"].contains(&model) && !clock::is_one_writers(history) {
        return None;
    }
    let history = &with_ends(history);
    let takes_details = !["eventual", "regular", "safe"].contains(&model);
    if takes_details && !refusals::are_possible(history, model) {
        return Some(false);
    }
    let unknown: Vec<usize> = (0..history.ops.len())
        .filter(|&op| history.ops[op].outcome == Outcome::Info && access(&history.ops[op]).1.is_some())
        .collect();
    Some((0..1_u32 << unknown.len()).any(|choice| {
        let happened = |op: usize| match unknown.iter().position(|&other| other == op) {
            Some(at) => choice >> at & 1 == 1,
            None => history.ops[op].outcome == Outcome::Ok,
        };
        let run = Run::new(history, &happened, model == "sequential");
        let is_right = |run: &Run| match model {
            "eventual" => run.eventual(history),
            "weak" | "release" | "entry" => locks::explain(history, run, model),
            _ if are_guarantees => {
                run.sources(&|run, from| run.session(from, GUARANTEES.map(|name| model.contains(name))))
            }
            _ => holds(run),
        };
        if takes_details && history.versions != Versions::None {
            run.with_versions(orders_versions(model), versions::may_tie(history), &is_right)
        } else {
            is_right(&run)
        }
    }))
}

/// Whether the version of a read allows that it returned a write of its value, or else the initial value.
pub(crate) fn version_allows(history: &History, read: usize, source: Option<usize>) -> bool {
    refusals::Scene { history, model: "causal" }.allows(read, source)
}

/// Whether all processes share one order of the writes to a key, which must then follow their versions.
fn orders_versions(model: &str) -> bool {
    !["causal", "causal-weak", "fifo", "slow"].contains(&model)
}

/// A value that may expire is removed by an extra operation that finds it.
fn with_ends(history: &History) -> History {
    let mut whole = history.clone();
    for (number, op) in
        history.ops.iter().enumerate().filter(|(_, op)| op.until.is_some() && op.f != "acquire")
    {
        whole.ops.push(Op {
            process: format!("the end of {number}"),
            f: "cas".into(),
            value: Some(json!([op.value, null])),
            outcome: Outcome::Info,
            version: None,
            ..op.clone()
        });
    }
    whole
}

/// What an operation has read and written. Both are `None` if these models ignore it.
fn access(op: &Op) -> (Option<Value>, Option<Value>) {
    let value = || op.value.clone();
    match op.f.as_str() {
        "read" => (value().filter(|_| op.is_answered()), None),
        "write" | "put" => (None, value()),
        "delete" => (None, Some(Value::Null)),
        _ if op.ok == Some(false) => (None, None),
        "cas" => (value().map(|pair| pair[0].clone()), value().map(|pair| pair[1].clone())),
        "put-if-absent" if op.ok == Some(true) || !op.is_answered() => (Some(Value::Null), value()),
        _ => (None, None),
    }
}

impl Run {
    fn new(history: &History, happened: &dyn Fn(usize) -> bool, with_refusals: bool) -> Self {
        let refused = |op: usize| refusals::expected(&history.ops[op]).filter(|_| with_refusals);
        let ops: Vec<usize> = (0..history.ops.len())
            .filter(|&op| happened(op) && (access(&history.ops[op]) != (None, None) || refused(op).is_some()))
            .collect();
        let is_before = |a: usize, b: usize| {
            let (x, y) = (&history.ops[a], &history.ops[b]);
            x.process == y.process
                && x.outcome == Outcome::Ok
                && (x.start, x.awaited_until(), a) < (y.start, y.awaited_until(), b)
                && history.machines.orders(x, y)
        };
        let accesses = ops.iter().map(|&op| {
            let (read, write) = access(&history.ops[op]);
            let Op { process, key, version, outcome, .. } = history.ops[op].clone();
            let before = (0..ops.len())
                .filter(|&other| is_before(ops[other], op))
                .fold(0, |set, other| set | 1 << other);
            let place = (history.ops[op].start, history.ops[op].end, op);
            Access {
                process,
                key,
                read,
                write,
                refused: refused(op),
                version,
                is_certain: outcome == Outcome::Ok,
                place,
                before,
            }
        });
        let accesses: Vec<Access> = accesses.collect();
        let initial = accesses.iter().map(|access| history.initial(&access.key)).collect();
        Self { named: vec![None; accesses.len()], older: vec![0; accesses.len()], accesses, initial }
    }

    /// A relation together with the order that versions give the writes.
    fn with_older(&self, before: &[Set]) -> Vec<Set> {
        before.iter().zip(&self.older).map(|(before, older)| before | older).collect()
    }

    fn all(&self) -> impl Iterator<Item = usize> + Clone + use<> {
        0..self.accesses.len()
    }

    fn set(&self, wanted: impl Fn(&Access) -> bool) -> Set {
        self.all().filter(|&op| wanted(&self.accesses[op])).fold(0, |set, op| set | 1 << op)
    }

    fn processes(&self) -> Vec<String> {
        distinct(self.accesses.iter().map(|access| access.process.clone()))
    }

    fn keys(&self) -> Vec<String> {
        distinct(self.accesses.iter().map(|access| access.key.clone()))
    }

    fn program_order(&self) -> Vec<Set> {
        self.accesses.iter().map(|access| access.before).collect()
    }

    /// Whether some order of these operations extends the relation and is legal. `from` gives the source of each read.
    fn view(&self, ops: Set, before: &[Set], from: Option<&[Option<usize>]>) -> bool {
        self.go_on((ops, before, from), 0, &vec![None; self.accesses.len()], &mut HashSet::new())
    }

    /// `last`: for each operation the last write to its key.
    fn go_on(
        &self,
        asked: (Set, &[Set], Option<&[Option<usize>]>),
        done: Set,
        last: &[Option<usize>],
        seen: &mut HashSet<(Set, Vec<Option<usize>>)>,
    ) -> bool {
        let (ops, before, from) = asked;
        if done == ops {
            return true;
        }
        if !seen.insert((done, last.to_vec())) {
            return false;
        }
        self.all().filter(|&op| (ops & !done) >> op & 1 == 1 && before[op] & ops & !done == 0).any(|op| {
            let access = &self.accesses[op];
            let held = last[op].map_or(Some(&self.initial[op]), |write| self.accesses[write].write.as_ref());
            let is_legal = access.read.is_none()
                || access.read.as_ref() == held && from.is_none_or(|from| from[op] == last[op]);
            let is_other_write = self.named[op].is_some_and(|named| named != last[op]);
            if !is_legal || is_other_write || access.refused.as_ref() == held {
                return false;
            }
            let mut after = last.to_vec();
            if access.write.is_some() {
                let same = self.all().filter(|&other| self.accesses[other].key == access.key);
                same.for_each(|other| after[other] = Some(op));
            }
            self.go_on(asked, done | 1 << op, &after, seen)
        })
    }

    /// A view of all writes and a process's own operations.
    fn fifo(&self, process: &str, before: &[Set]) -> bool {
        self.view(self.set(|access| access.write.is_some() || access.process == process), before, None)
    }

    /// Views as for fifo that agree on the order of the writes to each key.
    fn processor(&self) -> bool {
        let orders = self.keys().into_iter().map(|key| {
            let writes =
                self.all().filter(|&op| self.accesses[op].key == key && self.accesses[op].write.is_some());
            permutations(&writes.collect::<Vec<_>>())
        });
        let orders: Vec<Vec<Vec<usize>>> = orders.collect();
        choices(&orders.iter().map(Vec::len).collect::<Vec<_>>()).any(|chosen| {
            let mut before = self.with_older(&self.program_order());
            for (orders, at) in orders.iter().zip(chosen) {
                for pair in orders[at].windows(2) {
                    before[pair[1]] |= 1 << pair[0];
                }
            }
            let before = closed(&before);
            self.processes().iter().all(|process| self.fifo(process, &before))
        })
    }

    fn cache(&self, key: &str) -> bool {
        self.view(self.set(|access| access.key == key), &self.with_older(&self.program_order()), None)
    }

    fn slow(&self, process: &str, key: &str) -> bool {
        let own =
            |access: &Access| access.key == key && (access.write.is_some() || access.process == process);
        self.view(self.set(own), &self.program_order(), None)
    }

    /// Whether `right` accepts some choice of a source (a write, or the initial value) for each read.
    fn sources(&self, right: &dyn Fn(&Self, &[Option<usize>]) -> bool) -> bool {
        let candidates = self.all().map(|op| {
            let access = &self.accesses[op];
            let (Some(read), None) = (&access.read, self.named[op]) else {
                return vec![self.named[op].flatten()];
            };
            let wrote = |&other: &usize| {
                other != op
                    && self.accesses[other].key == access.key
                    && self.accesses[other].write.as_ref() == Some(read)
            };
            let start = (*read == self.initial[op]).then_some(None);
            start.into_iter().chain(self.all().filter(wrote).map(Some)).collect()
        });
        let candidates: Vec<Vec<Option<usize>>> = candidates.collect();
        choices(&candidates.iter().map(Vec::len).collect::<Vec<_>>()).any(|chosen| {
            let from: Vec<Option<usize>> = candidates.iter().zip(chosen).map(|(from, at)| from[at]).collect();
            right(self, &from)
        })
    }

    /// The transitive closure of program order and reads-from, or `None` if it has a cycle.
    fn causal_order(&self, from: &[Option<usize>]) -> Option<Vec<Set>> {
        let mut before = self.program_order();
        for (op, from) in from.iter().enumerate() {
            before[op] |= from.map_or(0, |from| 1 << from);
        }
        let before = closed(&before);
        self.all().all(|op| before[op] >> op & 1 == 0).then_some(before)
    }

    fn causal(&self, from: &[Option<usize>]) -> bool {
        let Some(before) = self.causal_order(from) else { return false };
        self.processes().iter().all(|process| {
            let own = self.set(|access| access.write.is_some() || access.process == *process);
            // Every cas must succeed, but its source is fixed only in the view of its own process.
            self.view(own, &before, Some(from))
        })
    }

    fn causal_weak(&self, from: &[Option<usize>]) -> bool {
        let Some(before) = self.causal_order(from) else { return false };
        self.all().filter(|&op| self.accesses[op].read.is_some()).all(|op| {
            let writes = self.set(|access| access.key == self.accesses[op].key && access.write.is_some());
            let past = before[op] & writes;
            match from[op] {
                None => past == 0,
                Some(write) => {
                    self.all().all(|other| past >> other & 1 == 0 || before[other] >> write & 1 == 0)
                }
            }
        })
    }

    fn causal_convergent(&self, from: &[Option<usize>]) -> bool {
        let Some(before) = self.causal_order(from) else { return false };
        self.arbitrated(&before, &before, from)
    }

    /// Whether one order of all writes extends a relation, such that each read is from the last write that it sees.
    fn arbitrated(&self, before: &[Set], sees: &[Set], from: &[Option<usize>]) -> bool {
        let writes: Vec<usize> = self.all().filter(|&op| self.accesses[op].write.is_some()).collect();
        permutations(&writes).into_iter().any(|order| {
            let extends = order.iter().enumerate().all(|(at, &op)| {
                order[at..].iter().all(|&later| (before[op] | self.older[op]) >> later & 1 == 0)
            });
            extends
                && self.all().filter(|&op| self.accesses[op].read.is_some()).all(|op| {
                    let mut seen = order.iter().rev().filter(|&&write| {
                        write != op
                            && self.accesses[write].key == self.accesses[op].key
                            && sees[op] >> write & 1 == 1
                    });
                    seen.next().copied() == from[op]
                })
        })
    }

    /// The guarantees that a session gives: monotonic reads, reading one's writes, monotonic writes, writes that follow reads.
    fn session(&self, from: &[Option<usize>], [mr, ryw, mw, wfr]: [bool; 4]) -> bool {
        let is = |op: usize, read: bool| {
            let access = &self.accesses[op];
            if read { access.read.is_some() } else { access.write.is_some() }
        };
        // What each read sees, and which writes come before which.
        let (mut sees, mut before) = (vec![0; self.accesses.len()], vec![0; self.accesses.len()]);
        loop {
            let old = (sees.clone(), before.clone());
            for op in self.all() {
                for earlier in self.all().filter(|&earlier| self.accesses[op].before >> earlier & 1 == 1) {
                    if mr && is(op, true) && is(earlier, true) {
                        sees[op] |= sees[earlier];
                    }
                    if ryw && is(op, true) && is(earlier, false) {
                        sees[op] |= 1 << earlier;
                    }
                    if mw && is(op, false) && is(earlier, false) {
                        before[op] |= 1 << earlier;
                    }
                    if wfr && is(op, false) && is(earlier, true) {
                        before[op] |= sees[earlier];
                    }
                }
                if is(op, true) {
                    sees[op] |= from[op].map_or(0, |from| 1 << from);
                    // A read that sees a write also sees the writes that this one follows.
                    sees[op] |= self
                        .all()
                        .filter(|&write| sees[op] >> write & 1 == 1)
                        .fold(0, |set, write| set | before[write]);
                }
                // A cas comes after the write that it read.
                if is(op, true) && is(op, false) {
                    before[op] |= from[op].map_or(0, |from| 1 << from);
                    if wfr {
                        before[op] |= sees[op];
                    }
                }
            }
            before = closed(&before);
            if old == (sees.clone(), before.clone()) {
                break;
            }
        }

        // A process's writes to one key keep their order. That makes none of them visible.
        for op in self.all().filter(|&op| is(op, false)) {
            let own = &self.accesses[op];
            before[op] |= own.before & self.set(|other| other.write.is_some() && other.key == own.key);
        }

        // Nothing sees itself, or comes before itself.
        self.all().all(|op| (before[op] | sees[op]) >> op & 1 == 0) && self.arbitrated(&before, &sees, from)
    }
}

fn distinct(names: impl Iterator<Item = String>) -> Vec<String> {
    let mut names: Vec<String> = names.collect();
    names.sort();
    names.dedup();
    names
}

/// The transitive closure of a relation.
fn closed(before: &[Set]) -> Vec<Set> {
    let mut closed = before.to_vec();
    for middle in 0..closed.len() {
        for op in 0..closed.len() {
            if closed[op] >> middle & 1 == 1 {
                closed[op] |= closed[middle];
            }
        }
    }
    closed
}

fn permutations(items: &[usize]) -> Vec<Vec<usize>> {
    if items.is_empty() {
        return vec![Vec::new()];
    }
    let first = |&item: &usize| {
        let rest: Vec<usize> = items.iter().copied().filter(|&other| other != item).collect();
        permutations(&rest).into_iter().map(move |rest| [vec![item], rest].concat())
    };
    items.iter().flat_map(first).collect()
}

/// All ways to choose one index below each of the `counts`.
fn choices(counts: &[usize]) -> impl Iterator<Item = Vec<usize>> + use<'_> {
    let all: usize = counts.iter().product();
    (0..all).map(|mut number| {
        let digit = |&count: &usize| {
            let digit = number % count;
            number /= count;
            digit
        };
        counts.iter().map(digit).collect()
    })
}
