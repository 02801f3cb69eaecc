//! Published channels, queues and locks pass their ready specs.

use super::seeded;
use tribunal::spec::{
    BoundedQueue, BoundedQueueOp, BoundedQueueRet, Channel, ChannelOp, ChannelRet, Plain, RwLock, RwLockOp,
    Semaphore, SemaphoreOp,
};
use tribunal::testing::Role;
use tribunal_tiers::by_tier;

/// Fewer than the default, to keep the suite short.
fn scenarios() -> usize {
    by_tier(5, 20)
}

#[test]
fn mpsc_of_the_standard_library() {
    use std::sync::mpsc::{TryRecvError, channel};
    use {ChannelOp::*, ChannelRet::*};

    seeded::driver(Channel::unbounded()).scenarios(scenarios()).run_roles(|| {
        let (tx, rx) = channel();
        let senders = Role::new(
            [tx.clone(), tx],
            |op| matches!(op, Send { .. }),
            |tx, op| match op {
                Send { value } => tx.send(value).map_or(Closed, |()| Sent),
                _ => unreachable!(),
            },
        );
        let receiver = Role::new(
            [rx],
            |op| matches!(op, Recv | TryRecv),
            |rx, op| match op {
                Recv => rx.recv().map_or(Closed, Received),
                _ => rx
                    .try_recv()
                    .map_or_else(|why| if why == TryRecvError::Empty { Empty } else { Closed }, Received),
            },
        );
        [senders, receiver]
    });
}

#[test]
fn bounded_channel_of_crossbeam_closed_by_dropping_its_sender() {
    use {ChannelOp::*, ChannelRet::*};

    seeded::driver(Channel::bounded(1)).scenarios(scenarios()).run_roles(|| {
        let (tx, rx) = crossbeam_channel::bounded(1);
        let owns = |op: &_| matches!(op, Send { .. } | TrySend { .. } | Close);
        let sender = Role::new([Some(tx)], owns, |tx, op| match (op, &tx) {
            (Send { value }, Some(tx)) => tx.send(value).map_or(Closed, |()| Sent),
            (TrySend { value }, Some(tx)) => tx.try_send(value).map_or(Full, |()| Sent),
            _ => tx.take().map_or(Closed, |_| Closed),
        });
        let receivers = Role::new(
            [rx.clone(), rx],
            |op| matches!(op, Recv | TryRecv),
            |rx, op| match op {
                Recv => rx.recv().map_or(Closed, Received),
                _ => rx.try_recv().map_or_else(|why| if why.is_empty() { Empty } else { Closed }, Received),
            },
        );
        [sender, receivers]
    });
}

#[test]
fn oneshot_of_tokio() {
    use {ChannelOp::*, ChannelRet::*};

    let sends = |op: &_| matches!(op, Send { .. } | Close);
    seeded::driver(Channel::oneshot()).once(sends).once(|op| *op == Recv).scenarios(scenarios()).run_roles(
        || {
            let (tx, rx) = tokio::sync::oneshot::channel();
            let sender = Role::new([Some(tx)], sends, |tx, op| match (op, tx.take().unwrap()) {
                (Send { value }, tx) => tx.send(value).map_or(Closed, |()| Sent),
                _ => Closed,
            });
            [sender, Role::new_async([rx], |op| *op == Recv, async |rx, _| rx.await.map_or(Closed, Received))]
        },
    );
}

#[test]
fn semaphore_of_tokio() {
    let new = || tokio::sync::Semaphore::new(1);
    seeded::driver(Semaphore::new(1)).scenarios(scenarios()).run_async(new, async |semaphore, op| match op {
        SemaphoreOp::Acquire => semaphore.acquire().await.map(tokio::sync::SemaphorePermit::forget).is_ok(),
        SemaphoreOp::TryAcquire => semaphore.try_acquire().map(tokio::sync::SemaphorePermit::forget).is_ok(),
        SemaphoreOp::Release => {
            semaphore.add_permits(1);
            true
        }
    });
}

#[test]
fn ring_buffer_of_rtrb() {
    use {BoundedQueueOp::*, BoundedQueueRet::*};

    seeded::driver(BoundedQueue::new(2)).scenarios(scenarios()).run_roles(|| {
        let (producer, consumer) = rtrb::RingBuffer::new(2);
        let producer = Role::new(
            [producer],
            |op| *op != Pop,
            |producer, op| match op {
                Push { value } => producer.push(value).map_or(Full, |()| Pushed),
                _ => unreachable!("`Len` and `IsEmpty` are opt-in"),
            },
        );
        [producer, Role::new([consumer], |op| *op == Pop, |consumer, _| consumer.pop().map_or(Empty, Popped))]
    });
}

#[test]
fn rw_lock_of_the_standard_library_whose_guards_are_not_send() {
    seeded::driver(RwLock::new()).scenarios(scenarios()).run_roles(|| {
        let lock: &'static std::sync::RwLock<()> = Box::leak(Box::default());
        [Role::local(
            3,
            || (None, None),
            |_| true,
            move |(read, write), op| {
                match op {
                    RwLockOp::Read { .. } => *read = lock.read().ok(),
                    RwLockOp::TryRead { .. } => *read = lock.try_read().ok(),
                    RwLockOp::Write { .. } => *write = lock.write().ok(),
                    RwLockOp::TryWrite { .. } => *write = lock.try_write().ok(),
                    RwLockOp::Unlock { .. } => return read.take().is_some() || write.take().is_some(),
                }
                read.is_some() || write.is_some()
            },
        )]
    });
}

#[test]
fn work_stealing_deque_of_crossbeam() {
    #[derive(Clone, PartialEq, Eq, Hash, Debug)]
    enum Op {
        Push(u8),
        Pop,
        Steal,
    }

    let deque = Plain::new(std::collections::VecDeque::new(), |deque, op| match *op {
        Op::Push(value) => {
            deque.push_back(value);
            None
        }
        Op::Pop => deque.pop_back(),
        Op::Steal => deque.pop_front(),
    });
    let operations = [Op::Push(1), Op::Push(2), Op::Push(3), Op::Pop, Op::Pop, Op::Steal];

    seeded::with_operations(deque, operations).scenarios(scenarios()).run_roles(|| {
        let worker = crossbeam_deque::Worker::new_lifo();
        let thieves = Role::new(
            [worker.stealer(), worker.stealer()],
            |op| *op == Op::Steal,
            |stealer, _| {
                std::iter::repeat_with(|| stealer.steal()).find(|steal| !steal.is_retry())?.success()
            },
        );
        let owner = Role::new(
            [worker],
            |op| *op != Op::Steal,
            |worker, op| match op {
                Op::Push(value) => {
                    worker.push(value);
                    None
                }
                _ => worker.pop(),
            },
        );
        [owner, thieves]
    });
}
