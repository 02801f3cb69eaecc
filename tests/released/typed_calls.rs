//! Saved calls of the specs for collections, counters and locks, which came with `Driver`.

use crate::calls::Files;
use tribunal::Recorder;
use tribunal::record::SavedSpec;
use tribunal::spec::{
    Counter, CounterOp, Lock, LockOp, Map, MapOp, PriorityQueue, PriorityQueueOp, Queue, QueueOp, Set, SetOp,
    Stack, StackOp,
};

/// Records calls that do not overlap.
fn in_turn<S: SavedSpec, const N: usize>(recorder: &Recorder<S>, calls: [(S::Op, S::Ret); N]) {
    let mut client = recorder.client();
    for (op, ret) in calls {
        client.invoke(op).ok(ret);
    }
}

pub(crate) fn hold(files: Files<'_>) {
    files.hold("queue", &Queue::<u32>::new(), "linearizable", |recorder| {
        in_turn(recorder, [(QueueOp::Enqueue { value: 1 }, None), (QueueOp::Dequeue, Some(2))]);
    });
    files.hold("stack", &Stack::<u32>::new(), "linearizable", |recorder| {
        in_turn(recorder, [(StackOp::Push { value: 1 }, None), (StackOp::Pop, None)]);
    });
    files.hold("priority-queue", &PriorityQueue::<u32>::new(), "linearizable", |recorder| {
        in_turn(recorder, [(PriorityQueueOp::Insert { value: 1 }, None), (PriorityQueueOp::Poll, Some(2))]);
    });
    files.hold("counter", &Counter::new(), "linearizable", |recorder| {
        in_turn(recorder, [(CounterOp::Add { value: 2 }, None), (CounterOp::Read, Some(3))]);
    });
    files.hold("lock", &Lock::new(), "linearizable", |recorder| {
        in_turn(recorder, [(LockOp::TryLock { owner: 1 }, true), (LockOp::Unlock { owner: 2 }, true)]);
    });

    files.hold("set", &Set::<u32>::new(), "linearizable", |recorder| {
        let (add, remove) = (SetOp::Add { value: 1 }, SetOp::Remove { value: 1 });
        in_turn(recorder, [(add, true), (remove, true), (SetOp::Contains { value: 1 }, true)]);
    });
    files.hold("map", &Map::<u32, u32>::new(), "linearizable", |recorder| {
        let (insert, remove) = (MapOp::Insert { key: 1, value: 2 }, MapOp::Remove { key: 1 });
        in_turn(recorder, [(insert, None), (remove, Some(2)), (MapOp::Get { key: 1 }, Some(2))]);
    });
}
