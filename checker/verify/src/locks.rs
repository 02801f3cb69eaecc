//! The locks of weak, release and entry consistency, as the manual defines them. The engine has the same rules in other code.
//!
//! - An exclusive hold excludes every other hold, and a process has at most one hold of a lock.
//! - An acquire is refused only while a hold excludes it. A release is refused only if its process has no hold.
//! - A fence exceeds all earlier ones of its lock, but a shared hold may repeat the last one while another hold is open.
//! - A hold may *lapse* from the end of its lease, or from a crash of its process. A release after that counts as refused.
//! - Any other release needs a hold, unless it does not directly follow a granted acquire.
//! - A refused call and a lapse take no part in happens-before.
//!
//! An order does not list lapses. A hold that can lapse does so directly before the first call that needs that, or before its own
//! release. An earlier lapse would allow nothing more.

mod ends;

use crate::history::{Crash, Event, Function, History, LockId, OpId, Outcome, ProcessId};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::{BTreeMap, BTreeSet};

/// What the rules need to know about the calls of one history.
pub struct LockRules<'a> {
    history: &'a History,
    /// For each lock and `until`, the first operation that ends such a lease.
    expiries: FxHashMap<(Option<LockId>, i64), OpId>,
    /// For each acquire, the time from which its hold may lapse.
    lapses: FxHashMap<OpId, i64>,
    /// The releases that directly follow a granted acquire.
    paired: FxHashSet<OpId>,
}

/// The state of all locks.
#[derive(Clone, PartialEq, Eq, Hash, Default)]
pub(crate) struct Locks(BTreeMap<Option<LockId>, Lock>);

#[derive(Clone, PartialEq, Eq, Hash, Default)]
struct Lock {
    /// The acquire of each holder.
    holds: BTreeMap<ProcessId, OpId>,
    /// The processes whose last hold has lapsed.
    lapsed: BTreeSet<ProcessId>,
    fence: Option<i64>,
}

/// Whether a call that follows the rules takes part in happens-before, or else the rule that it breaks.
pub(crate) type Stepped = Result<bool, &'static str>;

/// Whether an operation may have a place in the order of synchronisation.
pub(crate) fn is_call(history: &History, op: OpId) -> bool {
    matches!(history.function(op), Function::Acquire | Function::Release | Function::Sync)
        && history.outcome(op) != Outcome::Fail
}

/// The last instant at which a call can take effect.
pub(crate) fn deadline(history: &History, op: OpId) -> i64 {
    history.latest(op).filter(|_| history.is_timed()).unwrap_or_else(|| history.end(op))
}

impl<'a> LockRules<'a> {
    /// # Complexity
    /// O(n), and for each acquire the number of crashes.
    #[must_use]
    pub fn new(history: &'a History) -> Self {
        let (expiries, lapses, paired) = Default::default();
        let mut rules = Self { history, expiries, lapses, paired };
        if history.lock_count() == 0 {
            return rules;
        }

        for op in history.ops().filter(|&op| may_have_done(history, op, Function::Expire)) {
            let Some(until) = history.micro(op).value.as_small_int() else { continue };
            let first = rules.expiries.entry((history.micro(op).lock(), until)).or_insert(op);
            if history.start(op) < history.start(*first) {
                *first = op;
            }
        }

        let ends_holds =
            |event: &&Event| matches!(event.kind.crash(), Some(Crash::Everything | Crash::Process(_)));
        let crashes: Vec<&Event> = history.events().iter().filter(ends_holds).collect();
        for process in (0..history.process_count()).map(ProcessId::from_index) {
            rules.add_process(history.program_order(process), &crashes);
        }
        rules
    }

    fn add_process(&mut self, program: &[OpId], crashes: &[&Event]) {
        let history = self.history;
        // By lock: the next release, until a granted acquire takes it, and the next one that returned.
        let (mut next, mut next_returned) = (FxHashMap::default(), FxHashMap::default());

        for &op in program.iter().rev().filter(|&&op| is_call(history, op)) {
            let lock = history.micro(op).lock();
            if self.is(op, Function::Release) {
                next.insert(lock, op);
                if history.outcome(op) == Outcome::Ok {
                    next_returned.insert(lock, op);
                }
            } else if self.may_hold(op) {
                if self.is_granted(op) {
                    self.paired.extend(next.remove(&lock));
                }
                let lease = self.expiry(op).map(|expiry| history.start(expiry));
                let crashes = crashes
                    .iter()
                    .filter_map(|crash| self.cuts(crash, op, next_returned.get(&lock).copied()));
                let from = crashes.chain(lease).min();
                self.lapses.extend(from.map(|from| (op, from)));
            }
        }
    }

    /// The time of a crash, if it hit the process between an acquire and the release that returned after it.
    fn cuts(&self, crash: &Event, acquire: OpId, release: Option<OpId>) -> Option<i64> {
        let history = self.history;
        let time = crash.time.filter(|_| history.is_timed());
        let is_before = |op: OpId| {
            let is_listed_before = op.0 < crash.position;
            time.map_or(is_listed_before, |time| (history.start(op), !is_listed_before) < (time, true))
        };

        // The time of the crash is all that limits the hold of an acquire that may arrive late.
        let release = release.filter(|_| time.is_none() || history.outcome(acquire) == Outcome::Ok);
        let is_cut = history.is_hit(crash.kind.crash()?, acquire)
            && is_before(acquire)
            && !release.is_some_and(is_before);
        Some(time.unwrap_or(i64::MIN)).filter(|_| is_cut)
    }

    fn is(&self, op: OpId, function: Function) -> bool {
        may_have_done(self.history, op, function)
    }

    /// Whether it is an acquire that was granted, or may have been.
    fn may_hold(&self, op: OpId) -> bool {
        self.is(op, Function::Acquire) && !self.history.was_refused(op)
    }

    fn is_granted(&self, op: OpId) -> bool {
        self.may_hold(op) && self.history.outcome(op) == Outcome::Ok
    }

    fn expiry(&self, acquire: OpId) -> Option<OpId> {
        self.expiries.get(&(self.history.micro(acquire).lock(), self.history.until(acquire)?)).copied()
    }

    fn may_lapse_by(&self, acquire: OpId, time: i64) -> bool {
        self.lapses.get(&acquire).is_some_and(|&from| from <= time)
    }

    /// Whether the hold of an acquire may lapse before an operation takes effect.
    #[must_use]
    pub fn may_lapse_before(&self, acquire: OpId, op: OpId) -> bool {
        self.may_lapse_by(acquire, self.history.end(op))
    }

    /// The calls of an order that take part in happens-before, or else the first one that breaks a rule, with that rule.
    pub(crate) fn replay(&self, order: &[OpId]) -> Result<Vec<OpId>, (OpId, &'static str)> {
        let mut horizons: Vec<i64> = order.iter().map(|&op| deadline(self.history, op)).collect();
        for at in (1..order.len()).rev() {
            horizons[at - 1] = horizons[at - 1].min(horizons[at]);
        }

        let (mut locks, mut effective) = (Locks::default(), Vec::new());
        for (&op, horizon) in order.iter().zip(horizons) {
            if self.step(&mut locks, op, horizon).map_err(|rule| (op, rule))? {
                effective.push(op);
            }
        }
        Ok(effective)
    }

    /// Applies a call. The `horizon` is the first deadline of it and the calls after it, so no hold can lapse later than that.
    pub(crate) fn step(&self, locks: &mut Locks, op: OpId, horizon: i64) -> Stepped {
        let lock = locks.0.entry(self.history.micro(op).lock()).or_default();
        match self.history.function(op) {
            Function::Acquire => self.acquire(lock, op, horizon),
            Function::Release => self.release(lock, op, horizon),
            _ => Ok(true),
        }
    }

    fn acquire(&self, lock: &mut Lock, op: OpId, horizon: i64) -> Stepped {
        let (history, process) = (self.history, self.history.process(op));
        let in_the_way = |lock: &Lock| {
            let other =
                lock.holds.values().next().filter(|&&hold| !history.shared(hold) || !history.shared(op));
            lock.holds.get(&process).or(other).copied()
        };
        if history.was_refused(op) {
            return in_the_way(lock).map(|_| false).ok_or("is refused a lock that is available");
        }

        while let Some(hold) = in_the_way(lock) {
            if !self.lapse(lock, hold, horizon) {
                return Err("acquires a lock while it is held");
            }
        }

        if let Some(fence) = history.returned(op).as_small_int() {
            if lock.fence > Some(fence) || lock.fence == Some(fence) && lock.holds.is_empty() {
                return Err("gets a fence that does not grow");
            }
            lock.fence = Some(fence);
        }
        lock.holds.insert(process, op);
        lock.lapsed.remove(&process);
        Ok(true)
    }

    fn release(&self, lock: &mut Lock, op: OpId, horizon: i64) -> Stepped {
        let (history, process) = (self.history, self.history.process(op));
        if let Some(&hold) = lock.holds.get(&process) {
            self.lapse(lock, hold, horizon);
        }

        match (lock.holds.remove(&process), history.was_refused(op)) {
            (Some(_), true) => Err("is refused the release of a lock that it holds"),
            (Some(_), false) => Ok(true),
            (None, true) => Ok(false),
            _ if history.outcome(op) == Outcome::Info || lock.lapsed.contains(&process) => Ok(false),
            _ if self.paired.contains(&op) => Err("releases a lock that it does not hold"),
            _ => Ok(true),
        }
    }

    /// Ends a hold if it can lapse by now, and returns whether it could.
    fn lapse(&self, lock: &mut Lock, hold: OpId, horizon: i64) -> bool {
        let may_lapse = self.may_lapse_by(hold, horizon);
        if may_lapse {
            lock.holds.remove(&self.history.process(hold));
            lock.lapsed.insert(self.history.process(hold));
        }
        may_lapse
    }
}

/// Whether an operation has this function, and did not fail.
fn may_have_done(history: &History, op: OpId, function: Function) -> bool {
    history.function(op) == function && history.outcome(op) != Outcome::Fail
}
