//! On one thread, each ready spec allows the results of a published type and no others, and waits exactly where that does.

use std::collections::HashMap;
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use tokio::sync::mpsc::error::{TryRecvError, TrySendError};
use tribunal::spec::{
    BoundedQueue, BoundedQueueOp, BoundedQueueRet, Channel, ChannelOp, ChannelRet, RwLock, RwLockOp,
    Semaphore, SemaphoreOp, SequentialSpec,
};

const CASES: u64 = 200;
const LENGTH: usize = 12;

/// The output of a future, unless it must wait.
fn at_once<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => Some(output),
        Poll::Pending => None,
    }
}

/// Applies random operations to the spec and to `real`, which returns `None` where it would wait. The spec must reject each other
/// one of `results`, except where it is `lenient`.
fn assert_same<S: SequentialSpec>(
    (spec, seed): (&S, u64),
    (operations, results): (&[S::Op], &[S::Ret]),
    lenient: impl Fn(&S::Op, &S::Ret) -> bool,
    mut real: impl FnMut(&S::Op) -> Option<S::Ret>,
) {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut state = spec.initial();

    for _ in 0..LENGTH {
        let op = &operations[random.usize(..operations.len())];
        let after = |ret: Option<&S::Ret>| {
            let mut next = Vec::new();
            spec.step(&state, op, ret, &mut next);
            next.pop()
        };
        let ret = real(op);
        let case = format!("{seed}: {op:?} → {ret:?} in {state:?}");

        assert_eq!(after(None).is_none(), ret.is_none(), "{case}");
        assert!(ret.is_some() || spec.can_wait(op), "{case}");
        for other in results.iter().filter(|&other| Some(other) != ret.as_ref() && !lenient(op, other)) {
            assert!(after(Some(other)).is_none(), "{case} may also return {other:?}");
        }

        let Some(ret) = ret else { continue };
        let next = after(Some(&ret)).expect(&case);
        assert!(next == state || !spec.observes(op, Some(&ret)), "{case}");
        state = next;
    }
}

#[test]
fn a_bounded_queue_is_that_of_crossbeam() {
    use {BoundedQueueOp as Op, BoundedQueueRet::*};

    let operations = [Op::Push { value: 1 }, Op::Push { value: 2 }, Op::Pop, Op::Len, Op::IsEmpty];
    let results = [Pushed, Popped(1), Popped(2), Full, Empty, Len(0), Len(1), IsEmpty(true), IsEmpty(false)];

    for seed in 0..CASES {
        let capacity = 1 + seed as usize % 3;
        let queue = crossbeam_queue::ArrayQueue::new(capacity);
        let real = |op: &Op<u8>| {
            Some(match *op {
                Op::Push { value } => queue.push(value).map_or(Full, |()| Pushed),
                Op::Pop => queue.pop().map_or(Empty, Popped),
                Op::Len => Len(queue.len()),
                Op::IsEmpty => IsEmpty(queue.is_empty()),
            })
        };
        assert_same((&BoundedQueue::new(capacity), seed), (&operations, &results), |_, _| false, real);
    }
}

#[test]
fn a_channel_is_that_of_tokio() {
    use {ChannelOp as Op, ChannelRet::*};

    let operations = [
        Op::Send { value: 1 },
        Op::TrySend { value: 2 },
        Op::Recv,
        Op::TryRecv,
        Op::Close,
        Op::Len,
        Op::IsEmpty,
    ];
    let results =
        [Sent, Received(1), Received(2), Full, Empty, Closed, Len(0), Len(1), IsEmpty(true), IsEmpty(false)];

    for seed in 0..CASES {
        let capacity = 1 + seed as usize % 3;
        let (sender, mut receiver) = tokio::sync::mpsc::channel(capacity);
        let real = |op: &Op<u8>| {
            Some(match *op {
                Op::Send { value } => at_once(sender.send(value))?.map_or(Closed, |()| Sent),
                Op::TrySend { value } => match sender.try_send(value) {
                    Ok(()) => Sent,
                    Err(TrySendError::Full(_)) => Full,
                    Err(TrySendError::Closed(_)) => Closed,
                },
                Op::Recv => at_once(receiver.recv())?.map_or(Closed, Received),
                Op::TryRecv => match receiver.try_recv() {
                    Ok(value) => Received(value),
                    Err(TryRecvError::Empty) => Empty,
                    Err(TryRecvError::Disconnected) => Closed,
                },
                Op::Close => {
                    receiver.close();
                    Closed
                }
                Op::Len => Len(receiver.len()),
                Op::IsEmpty => IsEmpty(receiver.is_empty()),
            })
        };
        assert_same((&Channel::bounded(capacity), seed), (&operations, &results), |_, _| false, real);
    }
}

#[test]
fn a_semaphore_is_that_of_tokio() {
    use tokio::sync::SemaphorePermit;

    let operations = [SemaphoreOp::Acquire, SemaphoreOp::TryAcquire, SemaphoreOp::Release];
    for seed in 0..CASES {
        let permits = seed as usize % 3;
        let semaphore = tokio::sync::Semaphore::new(permits);
        let real = |op: &SemaphoreOp| {
            Some(match op {
                SemaphoreOp::Acquire => at_once(semaphore.acquire())?.map(SemaphorePermit::forget).is_ok(),
                SemaphoreOp::TryAcquire => semaphore.try_acquire().map(SemaphorePermit::forget).is_ok(),
                SemaphoreOp::Release => {
                    semaphore.add_permits(1);
                    true
                }
            })
        };
        assert_same((&Semaphore::new(permits), seed), (&operations, &[false, true]), |_, _| false, real);
    }
}

#[test]
fn a_read_write_lock_is_that_of_tokio() {
    use RwLockOp::*;

    let of =
        |owner| [Read { owner }, Write { owner }, TryRead { owner }, TryWrite { owner }, Unlock { owner }];
    let operations = [1, 2, 3].map(of).concat();
    let try_may_fail = |op: &RwLockOp, ret: &bool| matches!(op, TryRead { .. } | TryWrite { .. }) && !ret;

    for seed in 0..CASES {
        let lock = tokio::sync::RwLock::new(());
        let mut guards = HashMap::new();
        let real = |op: &RwLockOp| {
            let (Read { owner }
            | Write { owner }
            | TryRead { owner }
            | TryWrite { owner }
            | Unlock { owner }) = *op;
            let (read, write) = match op {
                Unlock { .. } => return Some(guards.remove(&owner).is_some()),
                // The spec is not reentrant.
                _ if guards.contains_key(&owner) => return None,
                Read { .. } => (Some(at_once(lock.read())?), None),
                Write { .. } => (None, Some(at_once(lock.write())?)),
                TryRead { .. } => (lock.try_read().ok(), None),
                TryWrite { .. } => (None, lock.try_write().ok()),
            };

            let is_locked = read.is_some() || write.is_some();
            guards.extend(is_locked.then_some((owner, (read, write))));
            Some(is_locked)
        };
        assert_same((&RwLock::new(), seed), (&operations, &[false, true]), try_may_fail, real);
    }
}
