//! Scenarios keep the rules of roles, `only` and `once`, and rules that leave nothing to test fail.

use super::seeded;
use std::cell::Cell;
use std::collections::VecDeque;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicI64, AtomicUsize};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tribunal::spec::{BoundedQueue, BoundedQueueOp, BoundedQueueRet, Counter, CounterOp};
use tribunal::testing::{Failure, Role, Scenario};

fn count(sum: &AtomicI64, op: CounterOp) -> Option<i64> {
    match op {
        CounterOp::Add { value } => Some(sum.fetch_add(value, SeqCst) + value),
        CounterOp::Read => Some(sum.load(SeqCst)),
    }
}

fn adder_and_reader() -> [Role<CounterOp, Option<i64>>; 2] {
    let sum = Arc::new(AtomicI64::new(0));
    let adder = Role::new([Arc::clone(&sum)], |op| *op != CounterOp::Read, |sum, op| count(sum, op));
    [adder, Role::new([sum], |op| *op == CounterOp::Read, |sum, op| count(sum, op))]
}

#[test]
fn a_handle_stays_on_one_thread_and_gets_its_operations_once() {
    let adds = |op: &CounterOp| *op != CounterOp::Read;
    seeded::driver(Counter::new()).once(adds).scenarios(10).run_roles(|| {
        let sum = Arc::new(AtomicI64::new(0));
        let adder = Role::new([(Arc::clone(&sum), Cell::new(false))], adds, |(sum, has_added), op| {
            assert!(op != CounterOp::Read && !has_added.replace(true));
            count(sum, op)
        });
        let readers = Role::local(
            2,
            || std::thread::current().id(),
            move |op| !adds(op),
            move |thread, op| {
                assert!(op == CounterOp::Read && *thread == std::thread::current().id());
                count(&sum, op)
            },
        );
        [adder, readers]
    });
}

#[test]
#[ignore = "slow: runs many scenarios"]
fn roles_work_under_shuttle() {
    let new = || {
        let sum = Arc::new(shuttle::sync::Mutex::new(0));
        [Role::new_async(
            [Arc::clone(&sum), sum],
            |_| true,
            async |sum, op| {
                let old = *sum.lock().unwrap();
                let CounterOp::Add { value } = op else { return Some(old) };
                shuttle::future::yield_now().await;
                *sum.lock().unwrap() = old + value;
                None
            },
        )]
    };
    super::shrunk_to(3, seeded::driver(Counter::new()).check_roles_with_shuttle(new));
}

#[test]
fn len_is_generated_only_on_request() {
    let lens = |spec| {
        let asked = Arc::new(AtomicUsize::new(0));
        let counter = Arc::clone(&asked);
        seeded::driver(spec).scenarios(10).run(Mutex::<VecDeque<u64>>::default, move |queue, op| {
            let mut queue = queue.lock().unwrap();
            counter.fetch_add(matches!(op, BoundedQueueOp::Len | BoundedQueueOp::IsEmpty).into(), SeqCst);
            match op {
                BoundedQueueOp::Push { .. } if queue.len() == 2 => BoundedQueueRet::Full,
                BoundedQueueOp::Push { value } => {
                    queue.push_back(value);
                    BoundedQueueRet::Pushed
                }
                BoundedQueueOp::Pop => {
                    queue.pop_front().map_or(BoundedQueueRet::Empty, BoundedQueueRet::Popped)
                }
                BoundedQueueOp::Len => BoundedQueueRet::Len(queue.len()),
                BoundedQueueOp::IsEmpty => BoundedQueueRet::IsEmpty(queue.is_empty()),
            }
        });
        asked.load(SeqCst)
    };
    assert_eq!(lens(BoundedQueue::new(2)), 0);
    assert!(lens(BoundedQueue::new(2).with_len()) > 0);
}

#[test]
fn a_test_of_nothing_fails_with_its_cause() {
    let driver = || seeded::driver(Counter::new()).scenarios(3);
    let cases = [
        (
            driver().only(|_| false).check(AtomicI64::default, count),
            "no scenario had operations for two threads",
        ),
        (
            driver().only(|op| *op == CounterOp::Read).check_roles(adder_and_reader),
            "thread 1 never got an operation",
        ),
        (driver().check_roles(|| [Role::new([()], |_| true, |(), _| None)]), "fewer than two handles"),
        (driver().scenario(Scenario::new()).check_roles(adder_and_reader), "has no operation"),
        (
            driver().scenario(Scenario::new().parallel(1, [CounterOp::Read])).check_roles(adder_and_reader),
            "gives Read to thread 1",
        ),
    ];
    for (result, cause) in cases {
        let failure = result.unwrap_err();
        assert!(
            !matches!(failure, Failure::Violated { .. }) && failure.to_string().contains(cause),
            "{failure}"
        );
    }
}

#[test]
fn shrinking_ends_at_its_limit() {
    let failure =
        seeded::driver(Counter::new()).shrink_for(Duration::ZERO).check(|| (), |(), _| Some(-1)).unwrap_err();
    assert!(failure.to_string().contains("shrinking reached its limit"), "{failure}");
}

#[test]
fn a_panic_while_the_object_is_dropped_fails() {
    struct Fragile(AtomicI64);

    impl Drop for Fragile {
        fn drop(&mut self) {
            assert!(self.0.load(SeqCst) == 0 || std::thread::panicking(), "not empty");
        }
    }
    let result = seeded::driver(Counter::new())
        .shrink_for(super::UNLIMITED)
        .check(|| Fragile(AtomicI64::new(0)), |sum, op| count(&sum.0, op));
    assert!(super::shrunk_to(1, result).contains("not empty, while the object was dropped"));
}
