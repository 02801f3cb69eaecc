//! From when each hold may end without a release: at the end of its lease, or at a crash of its process.

use super::{by_user, is_same_user, lock_of};
use crate::history::{Crash, Event, Function, History, LockId, OpId, Outcome};
use rustc_hash::FxHashMap;

#[derive(Clone, Copy, Debug)]
pub(super) struct Lapse {
    /// The hold may end after all operations that ended before this time.
    pub(super) from: i64,
    /// The operation that stands for the end of its lease.
    pub(super) expiry: Option<OpId>,
}

/// The lapses of the acquires among `calls`, which are in program order.
pub(super) fn find(history: &History, calls: &[OpId], keep: &dyn Fn(OpId) -> bool) -> FxHashMap<OpId, Lapse> {
    let mut lapses = of_leases(history, calls, keep);
    for (acquire, from) in of_crashes(history, calls) {
        let lapse = lapses.entry(acquire).or_insert(Lapse { from, expiry: None });
        lapse.from = lapse.from.min(from);
    }
    lapses
}

fn may_hold(history: &History, call: OpId) -> bool {
    history.function(call) == Function::Acquire && !history.was_refused(call)
}

/// An expiry names its lease by the recorded `until`. It starts at that moment, on the clock of the operations.
fn of_leases(history: &History, calls: &[OpId], keep: &dyn Fn(OpId) -> bool) -> FxHashMap<OpId, Lapse> {
    if !history.has(Function::Expire) {
        return FxHashMap::default();
    }

    let is_expiry = |&op: &OpId| {
        history.function(op) == Function::Expire && history.outcome(op) != Outcome::Fail && keep(op)
    };
    let mut earliest: FxHashMap<(Option<LockId>, Option<i64>), OpId> = FxHashMap::default();
    for expiry in history.ops().filter(is_expiry) {
        let lease = (lock_of(history, expiry), history.micro(expiry).value.as_small_int());
        let first = earliest.entry(lease).or_insert(expiry);
        if history.start(expiry) < history.start(*first) {
            *first = expiry;
        }
    }

    let lapse = |&acquire: &OpId| {
        let &expiry = earliest.get(&(lock_of(history, acquire), Some(history.until(acquire)?)))?;
        Some((acquire, Lapse { from: history.start(expiry), expiry: Some(expiry) }))
    };
    calls.iter().filter(|&&call| may_hold(history, call)).filter_map(lapse).collect()
}

/// The holds that were open when their processes crashed. A crash of a replica ends none, because it is not the holder.
fn of_crashes(history: &History, calls: &[OpId]) -> Vec<(OpId, i64)> {
    let mut crashes: FxHashMap<Crash, Vec<&Event>> = FxHashMap::default();
    for event in history.events() {
        if let Some(crash @ (Crash::Everything | Crash::Process(_))) = event.kind.crash() {
            crashes.entry(crash).or_default().push(event);
        }
    }
    if crashes.is_empty() {
        return Vec::new();
    }

    let time = |event: &Event| event.time.filter(|_| history.is_timed());
    let began_before = |op: OpId, event: &Event| match time(event) {
        Some(time) if time != history.start(op) => history.start(op) < time,
        _ => op.0 < event.position,
    };

    let mut found = Vec::new();
    for calls in by_user(history, calls).chunk_by(|&a, &b| is_same_user(history, a, b)) {
        let targets = [Crash::Everything, Crash::Process(history.client(calls[0]))];
        let own = || targets.iter().filter_map(|target| crashes.get(target)).flatten();

        let mut next_return = None;
        for &call in calls.iter().rev() {
            if history.function(call) == Function::Release && history.outcome(call) == Outcome::Ok {
                next_return = Some(call);
            } else if may_hold(history, call) {
                let is_open = |event: &&&Event| {
                    // An acquire that timed out may arrive after that release.
                    let may_be_delayed = history.outcome(call) == Outcome::Info && time(event).is_some();
                    began_before(call, event)
                        && (may_be_delayed || next_return.is_none_or(|release| !began_before(release, event)))
                };
                let first = own().filter(is_open).map(|event| time(event).unwrap_or(i64::MIN)).min();
                found.extend(first.map(|from| (call, from)));
            }
        }
    }
    found
}
