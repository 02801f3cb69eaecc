//! Signs in how long things took: a lock that was held until it may have expired, an operation that was slow enough to be sent again.

use super::{IF_RETRIED, Mistake, Signs, place};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::spec::SpecKind;

/// The usual duration is the median of this many operations. A history with fewer than [`FEWEST`] has none.
const SAMPLE: usize = 1 << 12;
const FEWEST: usize = 2;

/// A lease lasts at least this many usual durations, and a client waits this many before it retries.
const LEASE: i64 = 10;
const TIMEOUT: i64 = 100;

/// The changes that do something else if they are sent twice. Client libraries do not repeat transactions by themselves.
const REPEATABLE: [Function; 10] = {
    use Function::{Append, Call, Cas, Dequeue, Enqueue, Inc, Insert, Poll, Pop, Push};
    [Append, Call, Cas, Dequeue, Enqueue, Inc, Insert, Poll, Pop, Push]
};

/// Adds the signs that concern these operations.
pub(super) fn find(history: &History, spec: Option<SpecKind>, operations: &[OpId], signs: &mut Signs) {
    let Some(usual) = usual_duration(history) else { return };

    if matches!(spec, Some(SpecKind::Mutex | SpecKind::ReentrantMutex)) && !history.has(Function::Expire) {
        expired_lock(history, operations, usual.saturating_mul(LEASE), signs);
    }
    // A harness that records unknown outcomes sees its timeouts.
    if REPEATABLE.into_iter().any(|function| history.has(function))
        && history.ops().all(|op| history.outcome(op) != Outcome::Info)
    {
        slow_change(history, operations, usual, signs);
    }
}

fn duration(history: &History, op: OpId) -> i64 {
    history.end(op).saturating_sub(history.start(op))
}

fn usual_duration(history: &History) -> Option<i64> {
    let succeeded = history.ops().filter(|&op| history.is_timed() && history.outcome(op) == Outcome::Ok);
    let mut durations: Vec<i64> = succeeded.take(SAMPLE).map(|op| duration(history, op)).collect();
    durations.sort_by_rank();

    (durations.len() >= FEWEST).then(|| durations[durations.len() / 2].max(1))
}

/// Finds an acquire among `operations` that succeeded after another client had held the lock for `long`.
fn expired_lock(history: &History, operations: &[OpId], long: i64, signs: &mut Signs) {
    // A lock is certainly held from the end of its acquire to the start of its release.
    let moment = |op: OpId| match (history.function(op), history.outcome(op)) {
        (Function::Acquire, Outcome::Ok) if history.answer(op) != Some(false) => {
            Some((history.end(op), true, op))
        }
        (Function::Release, Outcome::Ok | Outcome::Info) => Some((history.start(op), false, op)),
        _ => None,
    };
    let mut moments: Vec<_> = history.ops().filter(|&op| !history.shared(op)).filter_map(moment).collect();
    moments.sort_by_rank();

    let mut holders = FxHashMap::default();
    for (time, acquires, op) in moments {
        let lock = history.micro(op).lock();
        let other =
            holders.get(&lock).copied().filter(|&holder| history.process(holder) != history.process(op));
        if !acquires {
            if other.is_none() {
                holders.remove(&lock);
            }
            continue;
        }

        holders.insert(lock, op);
        let Some(holder) = other.filter(|&holder| time.saturating_sub(history.end(holder)) >= long) else {
            continue;
        };
        if operations.binary_search(&op).is_ok() {
            signs.add(Mistake::Lease, || {
                let (next, holder) = (place(history, op), place(history, holder));
                format!("{next} got a lock that {holder} had held for long; if locks expire, record the end of each lease in \"until\"")
            });
        }
    }
}

/// Finds a change that took far longer than usual, while one of `operations` ran.
fn slow_change(history: &History, operations: &[OpId], usual: i64, signs: &mut Signs) {
    let from = operations.iter().map(|&op| history.start(op)).min().unwrap_or(0);
    let until = operations.iter().map(|&op| history.end(op)).max().unwrap_or(0);
    let is_slow = |&op: &OpId| {
        duration(history, op) >= usual.saturating_mul(TIMEOUT)
            && history.start(op) <= until
            && history.end(op) >= from
            && counts_twice(history, op)
    };

    if let Some(op) = history.ops().find(is_slow) {
        signs.add(Mistake::Retry, || {
            let (slow, times) = (place(history, op), duration(history, op) / usual);
            format!("{slow} took {times} times as long as usual, and no outcome is unknown; {IF_RETRIED}")
        });
    }
}

/// Whether a successful operation does something else if it is sent twice.
fn counts_twice(history: &History, op: OpId) -> bool {
    REPEATABLE.contains(&history.function(op)) && !history.shared(op) && history.outcome(op) == Outcome::Ok
}
