//! The typed specs reach the procedures of built-in types. Their own steps, in the general search, must give the same verdicts.

use crate::simulation::{Shape, simulate};
use std::collections::VecDeque;
use std::time::Duration;
use tribunal::record::Call;
use tribunal::report::WarningKind;
use tribunal::spec::{
    Counter, Lock, Map, Plain, PriorityQueue, PriorityQueueOp, Queue, QueueOp, SequentialSpec, Set, Stack,
};
use tribunal::testing::{Failure, Limits, Require, Trial, Workload, check};
use tribunal::{Calls, Model};
use tribunal_checker::verdict::Decision;
use tribunal_tiers::{by_tier, cases};

/// Checks random histories with a spec, and with its steps alone.
fn agrees_with_its_steps<S>(spec: S, operations: impl Fn(u64, &[u32]) -> Vec<S::Op>, results: &[S::Ret])
where
    S: SequentialSpec<State: 'static, Op: 'static, Ret: 'static> + Copy + 'static,
{
    let steps =
        Plain::nondeterministic(spec.initial(), move |state, op, ret, next| spec.step(state, op, ret, next));
    let mut violations = 0;

    for seed in 0..cases(12, 120) {
        let shape = Shape { clients: 3, unknown: 0.1, wrong: seed % 2 == 1 };
        let calls = simulate(&spec, operations(seed, &[1, 2, 3].repeat(4)), results, shape, seed);

        for model in [Model::Linearizable, Model::Sequential] {
            let holds = |verdict| matches!(verdict, Ok(Decision::Consistent(_)));
            let expected = holds(check(&calls[..], &steps, model, &Limits::default()));
            // A wrong result may be a value that is written later.
            let trial = Trial::new().require(Require::nothing()).allow(WarningKind::SkewedClocks);
            let found = trial.check(&Calls::new(calls.clone()), &spec, model);
            assert!(
                matches!((&found, expected), (Ok(_), true) | (Err(Failure::Violated { .. }), false)),
                "{found:?}\n{calls:?}"
            );
            violations += usize::from(!expected);
        }
    }
    assert!(violations > by_tier(0, 10), "{violations}");
}

#[test]
fn each_typed_spec_means_what_its_steps_say() {
    let values: Vec<Option<u64>> =
        [None].into_iter().chain((1..=12).chain(1_001..=1_012).map(Some)).collect();
    agrees_with_its_steps(Queue::new(), Queue::operations, &values);
    agrees_with_its_steps(Stack::new(), Stack::operations, &values);
    agrees_with_its_steps(PriorityQueue::new(), PriorityQueue::operations, &values);
    agrees_with_its_steps(Map::new(), Map::operations, &values);
    agrees_with_its_steps(Set::new(), Set::operations, &[false, true]);
    agrees_with_its_steps(Lock::new(), Lock::operations, &[false, true]);
    agrees_with_its_steps(
        Counter::new(),
        Counter::operations,
        &(0..80).map(Some).chain([None]).collect::<Vec<_>>(),
    );
}

#[test]
fn a_priority_queue_has_the_order_of_its_type() {
    use std::cmp::Reverse;
    let reversed = |op| match op {
        PriorityQueueOp::Insert { value } => PriorityQueueOp::Insert { value: Reverse(value) },
        PriorityQueueOp::Poll => PriorityQueueOp::Poll,
    };
    let values: Vec<_> =
        [None].into_iter().chain((1..=12).chain(1_001..=1_012).map(|value| Some(Reverse(value)))).collect();
    let operations =
        |seed, threads: &[u32]| PriorityQueue::operations(seed, threads).into_iter().map(reversed).collect();
    agrees_with_its_steps(PriorityQueue::new(), operations, &values);
}

/// Bursts of concurrent enqueues, each followed by as many concurrent dequeues.
fn bursts(count: i64, width: i64) -> Vec<Call<QueueOp<i64>, Option<i64>>> {
    let call = |index: i64| {
        let (burst, client) = (index / width, index % width);
        let value = burst / 2 * width + (client * 7) % width;
        let (op, ret) =
            if burst % 2 == 0 { (QueueOp::Enqueue { value }, None) } else { (QueueOp::Dequeue, Some(value)) };
        Call {
            process: client as u64,
            op,
            ret: Some(ret),
            outcome: tribunal::Outcome::Ok,
            start: 10 * burst,
            end: 10 * burst + 5,
        }
    };
    (0..count).map(call).collect()
}

#[test]
fn a_long_history_of_a_queue_is_decided_within_the_default_limits() {
    Trial::new().check(&Calls::new(bursts(100_000, 20)), &Queue::new(), Model::Linearizable).unwrap();
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_check_that_reaches_its_limit_says_what_would_help() {
    assert!(Trial::new().limits.timeout.is_some());
    let plain = Plain::new(VecDeque::new(), |queue: &mut VecDeque<i64>, op| match *op {
        QueueOp::Enqueue { value } => {
            queue.push_back(value);
            None
        }
        QueueOp::Dequeue => queue.pop_front(),
    });
    let mut calls = bursts(80, 40);
    calls[79].ret = Some(Some(-1));

    let trial = Trial::new().limits(Limits { timeout: Some(Duration::from_millis(50)), ..Limits::default() });
    let failure = trial.check(&Calls::new(calls), &plain, Model::Linearizable).unwrap_err();
    assert!(matches!(&failure, Failure::Unknown { message } if message.contains("`Queue`")), "{failure}");
}

/// The numbers after each `#`.
fn cited(text: &str) -> Vec<usize> {
    text.split('#')
        .skip(1)
        .filter_map(|rest| rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok())
        .collect()
}

#[test]
fn a_message_lists_what_it_cites_in_an_order_that_respects_time() {
    // A cache of two keys: it returns whether a key was there.
    let cache = Plain::new(Vec::new(), |keys: &mut Vec<u8>, key: &u8| {
        let was_there = keys.contains(key);
        keys.retain(|other| other != key);
        keys.insert(0, *key);
        keys.truncate(2);
        was_there
    });

    let mut messages = 0;
    for seed in 0..cases(50, 150) {
        let mut random = fastrand::Rng::with_seed(seed);
        let keys = (0..random.usize(3..200)).map(|_| random.u8(..5)).collect();
        let calls = Calls::new(simulate(
            &cache,
            keys,
            &[false, true],
            Shape { clients: 3, unknown: 0.01, wrong: true },
            seed,
        ));
        let Err(Failure::Violated { message }) = Trial::new().check(&calls, &cache, Model::Linearizable)
        else {
            continue;
        };
        messages += 1;

        let listed: Vec<usize> = message
            .lines()
            .filter(|line| line.starts_with("  #") && line.contains("  P"))
            .map(|line| cited(line)[0])
            .collect();
        assert!(cited(&message).iter().all(|call| listed.contains(call)), "{message}");

        let text = message.split_whitespace().collect::<Vec<_>>().join(" ");
        let (before, rest) = text.split_once(", the state is ").expect(&message);
        let wrong = &calls[cited(&message)[0]];
        assert!(rest.contains(&format!("it would answer {}", !wrong.ret.unwrap())), "{message}");

        let order = cited(before.rsplit_once(" After ").unwrap_or_default().1);
        for (place, &call) in order.iter().enumerate() {
            let has_ended_before =
                |other: &Call<u8, bool>| other.ret.is_some() && other.end < calls[call].start;
            assert!(
                !order[place..].iter().map(|&later| &calls[later]).chain([wrong]).any(has_ended_before),
                "{message}"
            );
        }
    }
    assert!(messages > by_tier(6, 20), "{messages}");
}
