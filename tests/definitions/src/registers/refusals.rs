//! A refused cas under the models that do not order it: it must have been able to see another value than the expected one.

use super::versions::may_tie;
use super::{Set, access, closed};
use crate::record::{History, Op, Outcome, Versions};
use crate::replicated::GUARANTEES;
use serde_json::Value;

/// Whether each refusal can be explained.
pub(super) fn are_possible(history: &History, model: &str) -> bool {
    let scene = Scene { history, model };
    scene.all().filter(|&op| expected(&history.ops[op]).is_some()).all(|refusal| scene.is_possible(refusal))
}

/// What an operation expected, if it is a refusal.
pub(super) fn expected(op: &Op) -> Option<Value> {
    match op.f.as_str() {
        _ if op.ok != Some(false) || !op.is_answered() => None,
        "cas" => Some(op.value.as_ref()?[0].clone()),
        "put-if-absent" => Some(Value::Null),
        _ => None,
    }
}

pub(super) struct Scene<'a> {
    pub(super) history: &'a History,
    pub(super) model: &'a str,
}

impl Scene<'_> {
    fn all(&self) -> std::ops::Range<usize> {
        0..self.history.ops.len()
    }

    fn set(&self, has: impl Fn(usize) -> bool) -> Set {
        self.all().filter(|&op| has(op)).fold(0, |set, op| set | 1 << op)
    }

    fn has_locks(&self) -> bool {
        ["weak", "release", "entry"].contains(&self.model)
    }

    /// Monotonic reads, read your writes, monotonic writes, and writes follow reads.
    fn steps(&self) -> [bool; 4] {
        match self.model {
            "fifo" | "processor" | "cache" | "slow" => [true, true, true, false],
            _ if self.has_locks() => [false, true, true, false],
            _ if self.model.split('+').all(|part| GUARANTEES.contains(&part)) => {
                GUARANTEES.map(|name| self.model.contains(name))
            }
            _ => [true; 4],
        }
    }

    fn version(&self, op: usize) -> Option<i64> {
        self.history.ops[op].version.filter(|_| self.history.versions != Versions::None)
    }

    fn written(&self, op: usize) -> Option<Value> {
        access(&self.history.ops[op]).1
    }

    fn shares_key(&self, a: usize, b: usize) -> bool {
        self.history.ops[a].key == self.history.ops[b].key
    }

    fn program(&self, a: usize, b: usize) -> bool {
        let (x, y) = (&self.history.ops[a], &self.history.ops[b]);
        x.process == y.process
            && x.outcome == Outcome::Ok
            && (x.start, x.awaited_until(), a) < (y.start, y.awaited_until(), b)
            && self.history.machines.orders(x, y)
    }

    /// Whether the version of an operation allows that it found a write, or else the initial value.
    pub(super) fn allows(&self, read: usize, source: Option<usize>) -> bool {
        let is_cas = self.written(read).is_some();
        let says_nothing = is_cas && !["sequential", "processor", "cache"].contains(&self.model);
        let Some(version) = self.version(read).filter(|_| !says_nothing) else { return true };

        let succeeded = |&op: &usize| {
            self.shares_key(op, read) && self.written(op).is_some() && self.history.ops[op].is_answered()
        };
        let is_early = |&own: &i64| own < version || own == version && !is_cas;
        let greatest = self.all().filter(succeeded).filter_map(|op| self.version(op)).filter(is_early).max();
        let names_write = |op: usize| {
            self.version(op) == Some(version) && self.written(op) == access(&self.history.ops[read]).0
        };
        match source.map(|write| self.version(write)) {
            None => greatest.is_none(),
            Some(Some(own)) => greatest <= Some(own) && own <= version,
            Some(None) => is_cas || may_tie(self.history) || !self.all().filter(succeeded).any(names_write),
        }
    }

    /// The write that a read names.
    fn source(&self, read: usize) -> Option<usize> {
        let value = access(&self.history.ops[read]).0?;
        let fits = |&op: &usize| {
            op != read && self.shares_key(op, read) && self.written(op).as_ref() == Some(&value)
        };
        let writes: Vec<usize> =
            self.all().filter(fits).filter(|&write| self.allows(read, Some(write))).collect();
        let is_initial =
            value == self.history.initial(&self.history.ops[read].key) && self.allows(read, None);
        writes.first().copied().filter(|_| writes.len() == 1 && !is_initial)
    }

    /// Whether a lock hands the writes to the key of an access from one call to another.
    fn hands_over(&self, release: usize, acquire: usize, access: usize) -> bool {
        let History { ops, crashes, failed, guards, .. } = self.history;
        let (give, take, key) = (&ops[release], &ops[acquire], &ops[access].key);
        let has_lease = ops.iter().chain(failed).any(|op| op.f == "acquire" && op.until.is_some());
        let named = guards.iter().find(|(of, _)| of == key).map(|(_, lock)| lock.clone());
        let guard = named.unwrap_or_else(|| format!("\"L{}\"", key.trim_matches('"')));
        let is_sync = |op: &Op| ["sync", "flush"].contains(&op.f.as_str());
        let is_pair = give.f == "release"
            && take.f == "acquire"
            && give.key == take.key
            && (self.model != "entry" || take.key == guard)
            || is_sync(give) && is_sync(take) && self.model != "entry";
        self.has_locks()
            && self.history.is_timed
            && !has_lease
            && crashes.is_empty()
            && is_pair
            && [give, take].iter().all(|op| op.is_answered() && op.ok != Some(false))
            && self.history.machines.latest(give.end) < take.start
    }

    fn is_possible(&self, refusal: usize) -> bool {
        let ops = &self.history.ops;
        let (initial, expected) = (self.history.initial(&ops[refusal].key), expected(&ops[refusal]));
        let is_write = |op: usize| self.shares_key(op, refusal) && self.written(op).is_some();
        let others = || {
            self.all()
                .filter(|&op| is_write(op) && self.written(op) != expected && self.allows(refusal, Some(op)))
        };
        let has_other_initial = Some(&initial) != expected.as_ref() && self.allows(refusal, None);

        let [mr, ryw, mw, wfr] = self.steps();
        let counts = |a: usize, b: usize| {
            self.program(a, b) && (!["cache", "slow"].contains(&self.model) || self.shares_key(a, b))
        };
        let earlier = closed(&Vec::from_iter(
            self.all().map(|b| self.set(|a| counts(a, b) || self.hands_over(a, b, refusal))),
        ));
        let made =
            |op: usize| self.set(|write| earlier[op] >> write & 1 == 1 && self.written(write).is_some());
        let read = |op: usize| {
            self.set(|write| self.all().any(|read| counts(read, op) && self.source(read) == Some(write)))
        };
        let when = |is_asked: bool, set: Set| if is_asked { set } else { 0 };
        let own_source = |op: usize| self.source(op).map_or(0, |write| 1 << write);
        let brings = closed(&Vec::from_iter(
            self.all().map(|op| when(mw, made(op)) | when(wfr, read(op) | own_source(op))),
        ));
        let brought =
            |set: Set| self.all().filter(|&op| set >> op & 1 == 1).fold(0, |all, op| all | brings[op]);
        let sees = |op: usize| {
            let directly = when(ryw, made(op)) | when(mr, read(op));
            (directly | brought(directly)) & self.set(is_write)
        };

        let seen = sees(refusal);
        let mut overwritten = brought(seen);
        let held_after = |op: usize| if self.written(op).is_some() { Some(op) } else { self.source(op) };
        let own = self.all().filter(|&op| {
            self.program(op, refusal) && self.shares_key(op, refusal) && held_after(op).is_some()
        });
        let last = own.max_by_key(|&op| (ops[op].start, ops[op].end, op));
        let keeps_order = match self.model {
            "fifo" | "processor" | "cache" | "slow" => true,
            model => model != "causal-weak" && mr && ryw && wfr,
        };
        if let Some((last, held)) = last.zip(last.and_then(held_after)).filter(|_| keeps_order) {
            overwritten |= sees(last) & !(1 << held);
        }

        let is_lower = |a: usize, b: usize| {
            // If the refusal saw a write without a version, that write has at most the version of the refusal.
            let at_most = self.version(a).or(self.version(refusal));
            super::orders_versions(self.model) && at_most.is_some() && at_most < self.version(b)
        };
        let is_replaced = |write: usize| {
            self.all()
                .any(|later| seen >> later & 1 == 1 && (self.program(write, later) || is_lower(write, later)))
        };
        let is_change = |op: usize| {
            self.shares_key(op, refusal) && access(&ops[op]).0.is_some_and(|found| found != initial)
        };
        let has_seen_change = mr && self.all().any(|op| self.program(op, refusal) && is_change(op));
        has_other_initial && seen == 0 && !has_seen_change
            || others().any(|write| {
                !self.program(refusal, write) && overwritten >> write & 1 == 0 && !is_replaced(write)
            })
    }
}
