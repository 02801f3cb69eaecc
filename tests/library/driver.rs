//! The driver passes correct objects, and finds and shrinks seeded bugs.

mod code;
mod crates;
mod injected;
mod rules;
mod seeded;
mod shrunk;
mod specs;
mod waits;

use crossbeam_queue::SegQueue;
use dashmap::DashMap;
use proptest::prelude::*;
use std::collections::{BTreeSet, BinaryHeap, HashMap};
use std::sync::Mutex;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicI64, AtomicU32};
use std::thread::yield_now;
use std::time::Duration;
use tribunal::spec::{
    Counter, CounterOp, Lock, LockOp, Map, MapOp, Plain, PriorityQueue, PriorityQueueOp, Queue, QueueOp, Set,
    SetOp, Stack, StackOp,
};
use tribunal::testing::Failure;
use tribunal_tiers::by_tier;

/// How far a test shrinks must not depend on the load of the machine.
const UNLIMITED: Duration = Duration::MAX;

#[test]
fn seg_queue_is_linearizable() {
    seeded::driver(Queue::new()).scenarios(by_tier(6, 100)).run(SegQueue::new, |queue, op| match op {
        QueueOp::Enqueue { value } => {
            queue.push(value);
            None
        }
        QueueOp::Dequeue => queue.pop(),
    });
}

#[test]
fn dashmap_is_linearizable() {
    seeded::driver(Map::new()).scenarios(by_tier(6, 100)).run(DashMap::new, |map, op| match op {
        MapOp::Get { key } => map.get(&key).map(|value| *value),
        MapOp::Insert { key, value } => map.insert(key, value),
        MapOp::Remove { key } => map.remove(&key).map(|(_, value)| value),
    });
}

#[test]
fn the_other_workloads_pass_correct_objects() {
    seeded::driver(PriorityQueue::new()).scenarios(by_tier(4, 10)).run(
        Mutex::<BinaryHeap<u64>>::default,
        |heap, op| match op {
            PriorityQueueOp::Insert { value } => {
                heap.lock().unwrap().push(value);
                None
            }
            PriorityQueueOp::Poll => heap.lock().unwrap().pop(),
        },
    );
    seeded::driver(Lock::new()).scenarios(by_tier(4, 10)).run(AtomicU32::default, |holder, op| match op {
        LockOp::TryLock { owner } => holder.compare_exchange(0, owner + 1, SeqCst, SeqCst).is_ok(),
        LockOp::Unlock { owner } => holder.compare_exchange(owner + 1, 0, SeqCst, SeqCst).is_ok(),
    });
    seeded::driver(Counter::new()).scenarios(by_tier(4, 10)).run_async(
        AtomicI64::default,
        async |sum, op| match op {
            CounterOp::Add { value } => Some(sum.fetch_add(value, SeqCst) + value),
            CounterOp::Read => Some(std::future::ready(sum.load(SeqCst)).await),
        },
    );
}

/// The message of a violation whose scenario has at most this many operations.
#[track_caller]
fn shrunk_to(most: usize, result: Result<(), Failure>) -> String {
    let Err(Failure::Violated { message }) = result else { panic!("no violation: {result:?}") };
    println!("{message}");

    let scenario = message.split_once("smallest scenario:\n").unwrap().1.split_once("\n\n").unwrap().0;
    let operations: usize = scenario
        .lines()
        .map(|line| line.split(", ").filter(|part| !part.starts_with("value:")).count())
        .sum();
    assert!(operations <= most && message.contains("TRIBUNAL_SEED="), "{message}");
    message
}

#[test]
#[ignore = "slow: real threads must hit a race"]
fn a_lost_update_is_found() {
    shrunk_to(
        4,
        seeded::driver(Counter::new()).shrink_for(UNLIMITED).check(AtomicI64::default, |sum, op| match op {
            CounterOp::Add { value } => {
                let old = sum.load(SeqCst);
                yield_now();
                sum.store(old + value, SeqCst);
                None
            }
            CounterOp::Read => Some(sum.load(SeqCst)),
        }),
    );
}

#[test]
#[ignore = "slow: real threads must hit a race"]
fn a_check_before_an_act_is_found() {
    shrunk_to(
        4,
        seeded::driver(Set::new()).shrink_for(UNLIMITED).check(Mutex::<BTreeSet<u64>>::default, |set, op| {
            match op {
                SetOp::Add { value } => {
                    let is_new = !set.lock().unwrap().contains(&value);
                    yield_now();
                    set.lock().unwrap().insert(value);
                    is_new
                }
                SetOp::Remove { value } => set.lock().unwrap().remove(&value),
                SetOp::Contains { value } => set.lock().unwrap().contains(&value),
            }
        }),
    );
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Take(u32);

#[test]
#[ignore = "slow: real threads must hit a race"]
fn a_racy_rate_limiter_is_found() {
    let bucket = Plain::new(20_u32, |tokens, Take(amount)| {
        tokens.checked_sub(*amount).map(|left| *tokens = left).is_some()
    });
    // Shrinking removes operations and never adds their amounts up. Any four of these overdraw the bucket, so no more are needed.
    let driver = seeded::with_strategy(bucket, (6..=12_u32).prop_map(Take)).shrink_for(UNLIMITED);

    let result = driver.check(
        || AtomicU32::new(20),
        |tokens, Take(amount)| {
            let left = tokens.load(SeqCst).checked_sub(amount);
            yield_now();
            left.map(|left| tokens.store(left, SeqCst)).is_some()
        },
    );
    assert!(shrunk_to(6, result).contains("it would answer"));
}

/// A map with a cache that a slow reader fills after a writer has emptied it.
#[derive(Default)]
struct Cached {
    store: shuttle::sync::Mutex<HashMap<u64, u64>>,
    cache: shuttle::sync::Mutex<HashMap<u64, Option<u64>>>,
}

impl Cached {
    fn apply(&self, op: MapOp<u64, u64>) -> Option<u64> {
        let (key, new) = match op {
            MapOp::Get { key } => return self.get(key),
            MapOp::Insert { key, value } => (key, Some(value)),
            MapOp::Remove { key } => (key, None),
        };

        let mut store = self.store.lock().unwrap();
        self.cache.lock().unwrap().remove(&key);
        match new {
            Some(value) => store.insert(key, value),
            None => store.remove(&key),
        }
    }

    fn get(&self, key: u64) -> Option<u64> {
        let cached = self.cache.lock().unwrap().get(&key).copied();
        cached.unwrap_or_else(|| {
            let value = self.store.lock().unwrap().get(&key).copied();
            self.cache.lock().unwrap().insert(key, value);
            value
        })
    }
}

#[test]
#[ignore = "slow: shrinking explores many schedules"]
fn a_stale_cache_is_found_and_repeats_exactly_under_shuttle() {
    let check = || seeded::driver(Map::new()).check_with_shuttle(Cached::default, Cached::apply);
    assert_eq!(shrunk_to(4, check()), shrunk_to(4, check()));
}

/// A Treiber stack that reuses its nodes at once.
#[derive(Default)]
struct Treiber {
    top: shuttle::sync::atomic::AtomicU64,
    next: [shuttle::sync::atomic::AtomicU64; 32],
    values: [shuttle::sync::atomic::AtomicU64; 32],
    free: Mutex<Vec<u64>>,
    used: AtomicU32,
}

impl Treiber {
    fn apply(&self, op: StackOp<u64>) -> Option<u64> {
        let StackOp::Push { value } = op else { return self.pop() };
        let reused = self.free.lock().unwrap().pop();
        let node = reused.unwrap_or_else(|| u64::from(self.used.fetch_add(1, SeqCst)) + 1);
        self.values[node as usize].store(value, SeqCst);

        loop {
            let top = self.top.load(SeqCst);
            self.next[node as usize].store(top, SeqCst);
            if self.top.compare_exchange(top, node, SeqCst, SeqCst).is_ok() {
                return None;
            }
        }
    }

    fn pop(&self) -> Option<u64> {
        loop {
            let top = Some(self.top.load(SeqCst)).filter(|&top| top != 0)?;
            let value = self.values[top as usize].load(SeqCst);
            let next = self.next[top as usize].load(SeqCst);
            if self.top.compare_exchange(top, next, SeqCst, SeqCst).is_ok() {
                self.free.lock().unwrap().push(top);
                return Some(value);
            }
        }
    }
}

#[test]
#[ignore = "slow: shrinking explores many schedules"]
fn aba_is_found() {
    shrunk_to(7, seeded::driver(Stack::new()).check_with_shuttle(Treiber::default, Treiber::apply));
}

#[test]
fn a_panic_fails_with_its_scenario() {
    let panics = seeded::driver(Counter::new())
        .shrink_for(UNLIMITED)
        .check(|| (), |(), op| if op == CounterOp::Read { panic!("boom") } else { None });
    assert!(shrunk_to(1, panics).contains("panicked: boom"));
}

#[test]
#[ignore = "slow: waits until threads count as stalled"]
fn a_deadlock_fails_with_its_scenario() {
    let hangs = seeded::driver(Counter::new()).hang_after(Duration::from_millis(200)).check(
        || (),
        |(), _| loop {
            std::thread::park();
        },
    );
    assert!(shrunk_to(20, hangs).contains("never returned"));
}
