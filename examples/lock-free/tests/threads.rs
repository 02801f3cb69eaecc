//! The stack under threads: record, check, and see the bug.

use std::sync::Barrier;
use tribunal::record::Calls;
use tribunal::spec::Plain;
use tribunal::{Check, Model, Recorder};
use tribunal_example_lock_free::Stack;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Op {
    Push(u64),
    Pop,
}

/// The sequential model of the stack is a vector.
type Sequential = Plain<Vec<u64>, Op, Option<u64>>;

fn like_a_vector() -> Sequential {
    Sequential::new(Vec::new(), |stack, op| match op {
        Op::Push(value) => {
            stack.push(*value);
            None
        }
        Op::Pop => stack.pop(),
    })
}

const THREADS: u64 = 3;
const ROUNDS: u64 = 100;

fn run() -> Calls<Sequential> {
    let recorder = Recorder::<Sequential>::default();
    let stack = Stack::with_capacity((THREADS * ROUNDS) as usize);
    let start = Barrier::new(THREADS as usize);
    std::thread::scope(|scope| {
        for thread in 0..THREADS {
            let (mut client, stack, start) = (recorder.client(), &stack, &start);
            scope.spawn(move || {
                for round in 0..ROUNDS {
                    let value = round * THREADS + thread;
                    let push = client.invoke(Op::Push(value));
                    // All threads start before any goes on, so their calls overlap even on a single processor.
                    start.wait();
                    stack.push(value);
                    push.ok(None);

                    let pop = client.invoke(Op::Pop);
                    start.wait();
                    pop.ok(stack.pop());
                }
            });
        }
    });
    recorder.finish()
}

#[test]
fn the_stack_is_linearizable() {
    let calls = run();
    let found = calls.iter().filter(|call| matches!(call.ret, Some(Some(_)))).count();
    assert!(found >= 100, "only {found} pops found a value");

    let check = Check::new(Model::Linearizable).require_ops(600).deny_warnings();
    check.calls(&calls, &like_a_vector()).assert_ok();
}

#[test]
fn a_pop_in_two_steps_is_found() {
    let recorder = Recorder::<Sequential>::default();
    let (stack, meet) = (Stack::with_capacity(3), Barrier::new(2));
    let mut client = recorder.client();
    for value in 1..=3 {
        client.record(Op::Push(value), || {
            stack.push(value);
            None
        });
    }
    std::thread::scope(|scope| {
        for _ in 0..2 {
            let (mut client, stack, meet) = (recorder.client(), &stack, &meet);
            scope.spawn(move || client.record(Op::Pop, || stack.pop_in_two_steps(meet)));
        }
    });
    let report = Check::new(Model::Linearizable).calls(&recorder.finish(), &like_a_vector());
    assert_eq!(report.exit_code(), 1, "{report}");
    assert!(report.to_string().contains("Pop → Some(3), fits in no order"), "{report}");
}
