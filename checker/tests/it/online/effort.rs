//! Checking any history of up to eight operations takes little work. Work is counted as requests for memory, so that the machine
//! does not matter.

use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use rayon::ThreadPoolBuilder;
use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::testing::{Registers, of_kind, registers};
use tribunal_tiers::cases;

/// No history of up to eight operations may need more requests for memory.
const MOST: u64 = 20_000;

thread_local!(static REQUESTS: Cell<u64> = const { Cell::new(0) });

struct Counting;

// SAFETY: the system's allocator does all the work.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let _ = REQUESTS.try_with(|requests| requests.set(requests.get() + 1));
        // SAFETY: the caller's promise is that of the system's allocator.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        // SAFETY: as above.
        unsafe { System.dealloc(pointer, layout) }
    }
}

#[global_allocator]
static ALLOCATOR: Counting = Counting;

/// Checks histories against a model. Returns the most requests that one of them needed.
fn judge(model: Model, kind: SpecKind, histories: impl Strategy<Value = History>) -> u64 {
    let mut runner = TestRunner::deterministic();
    let options = Options { spec: Some(kind), ..Options::default() };
    let mut most = 0;
    for _ in 0..cases(10, 60) {
        let history = histories.new_tree(&mut runner).expect("a history").current();
        let before = REQUESTS.get();
        let judged = check(&history, model, &options);
        let requests = REQUESTS.get() - before;
        drop(judged);
        assert!(requests <= MOST, "{kind}, {model}: {requests} requests for memory: {history:?}");
        most = most.max(requests);
    }
    most
}

#[test]
fn eight_operations_take_little_work() {
    // On one thread, so that all requests are counted.
    let pool = ThreadPoolBuilder::new().num_threads(1).build().expect("a thread");
    pool.install(|| {
        for &kind in SpecKind::ALL {
            for model in [Model::Linearizable, Model::Strict, Model::Sequential] {
                println!("{kind}, {model}: {}", judge(model, kind, of_kind(kind, 8, Some(true))));
            }
        }
        for &model in Model::NAMED.iter().filter(|model| !model.is_one_view()) {
            let (locks, syncs) = (model.is_synchronised(), model.is_synchronised());
            let of = Registers {
                operations: 8,
                values: 2,
                locks,
                syncs,
                timed: Some(true),
                ..Registers::default()
            };
            println!("{model}: {}", judge(model, SpecKind::Register, registers(of)));
        }
    });
}
