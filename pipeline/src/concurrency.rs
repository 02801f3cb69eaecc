//! Which calls ran at the same time. Intervals are closed, as in the engine, so calls that share an instant
//! overlap.

use tribunal_base::sort::Sort;
use tribunal_checker::history::{History, KeyId, Outcome};

/// A call whose end is known.
#[derive(Clone, Copy, Debug)]
pub struct TimedCall {
    /// Only calls on one object are compared.
    pub object: u64,
    pub start: i64,
    pub end: i64,
}

/// How concurrent some calls were.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Concurrency {
    /// The pairs of calls that overlap.
    pub pairs: usize,
    /// The calls that are in such a pair.
    pub calls: usize,
}

impl Concurrency {
    /// # Complexity
    /// O(n log n) for n calls.
    pub fn of(mut calls: Vec<TimedCall>) -> Self {
        if !calls.is_sorted_by_key(|call| (call.object, call.start)) {
            calls.sort_by_rank_of(|call| (call.object, call.start));
        }

        let (mut concurrency, mut ends) = (Self::default(), Vec::new());
        for on_object in calls.chunk_by(|one, next| one.object == next.object) {
            ends.clear();
            ends.extend(on_object.iter().map(|call| call.end));
            ends.sort_by_rank();

            let mut ended = 0;
            for (at, call) in on_object.iter().enumerate() {
                while ended < at && ends[ended] < call.start {
                    ended += 1;
                }
                let overlaps_next = on_object.get(at + 1).is_some_and(|next| next.start <= call.end);
                concurrency.pairs += at - ended;
                concurrency.calls += usize::from(overlaps_next || ended < at);
            }
        }
        concurrency
    }

    /// Of the operations whose end is known, whatever their objects.
    pub fn of_system(history: &History) -> Self {
        let ended = history.ops().filter(|&op| history.outcome(op) != Outcome::Info);
        let calls = ended.map(|op| TimedCall { object: 0, start: history.start(op), end: history.end(op) });
        Self::of(calls.collect())
    }

    /// Of the successful operations on each key and each lock.
    pub fn of_objects(history: &History) -> Self {
        let mut calls = Vec::new();
        let mut objects = Vec::new();
        for op in history.ops().filter(|&op| history.outcome(op) == Outcome::Ok) {
            objects.clear();
            for step in history.micros(op) {
                let lock = step.lock().map(|lock| history.key_count() + lock.index());
                let object = step.key().map(KeyId::index).or(lock);
                objects.push(object.map_or(u64::MAX, |object| object as u64));
            }
            // A transaction must not overlap itself.
            objects.sort_by_rank();
            objects.dedup();

            let start = history.start(op);
            let end = history.end(op);
            calls.extend(objects.iter().map(|&object| TimedCall { object, start, end }));
        }
        Self::of(calls)
    }
}
