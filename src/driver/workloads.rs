//! The workloads of `tribunal run`, as operations of the typed specs.

use crate::SequentialSpec;
use crate::spec::{
    Counter, CounterOp, Lock, LockOp, Map, MapOp, PriorityQueue, PriorityQueueOp, Queue, QueueOp, Registers,
    RegistersOp, Set, SetOp, Stack, StackOp,
};
use tribunal_runner::{Generator, Operation, Session, Workload as Kind};

/// A scenario is short, so its operations meet only if there are few keys.
const KEYS: usize = 2;

/// A spec that has operations for [`Driver::new`](super::Driver::new). Keys and values are `u64`, and each written value is unique.
#[diagnostic::on_unimplemented(
    message = "`{Self}` has no built-in workload",
    note = "the specs of `tribunal::spec` have one if their keys and values are `u64`",
    note = "for any other, use `Driver::with_operations` or `Driver::with_strategy`"
)]
pub trait Workload: SequentialSpec {
    /// One operation for each of these threads, decided by the seed.
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op>;
}

/// Converts each operation of a workload, given with its key and the value that it writes.
fn generate<Op>(
    kind: Kind,
    seed: u64,
    threads: &[u32],
    convert: impl Fn(&Operation, u64, Option<u64>) -> Op,
) -> Vec<Op> {
    let mut generator = Generator::new(kind, KEYS, seed);
    let mut session = Session::new(0);

    let operation = |_| {
        let operation = generator.next(&mut session);
        let written = match operation {
            Operation::Write(_, value)
            | Operation::Cas { new: value, .. }
            | Operation::Enqueue(_, value)
            | Operation::Increment(_, value) => Some(value.cast_unsigned()),
            _ => None,
        };
        convert(&operation, operation.key().map_or(0, |key| key.0.into()), written)
    };
    threads.iter().map(operation).collect()
}

impl Workload for Queue<u64> {
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Queue, seed, threads, |_, _, written| {
            written.map_or(QueueOp::Dequeue, |value| QueueOp::Enqueue { value })
        })
    }
}

impl Workload for Stack<u64> {
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Queue, seed, threads, |_, _, written| {
            written.map_or(StackOp::Pop, |value| StackOp::Push { value })
        })
    }
}

impl Workload for PriorityQueue<u64> {
    /// The key becomes the thousands of a value, so that later values are not always greater.
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Queue, seed, threads, |_, key, written| {
            written
                .map_or(PriorityQueueOp::Poll, |value| PriorityQueueOp::Insert { value: key * 1_000 + value })
        })
    }
}

impl Workload for Counter {
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Counter, seed, threads, |_, _, written| {
            written.map_or(CounterOp::Read, |value| CounterOp::Add { value: value.cast_signed() })
        })
    }
}

impl Workload for Registers<u64, u64> {
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Register, seed, threads, |operation, key, written| match (operation, written) {
            (Operation::Cas { old, .. }, _) => RegistersOp::cas(key, old.cast_unsigned(), written),
            (_, Some(value)) => RegistersOp::write(key, value),
            (_, None) => RegistersOp::read(key),
        })
    }
}

impl Workload for Map<u64, u64> {
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Register, seed, threads, |operation, key, written| match (operation, written) {
            (Operation::Cas { .. }, _) => MapOp::Remove { key },
            (_, Some(value)) => MapOp::Insert { key, value },
            (_, None) => MapOp::Get { key },
        })
    }
}

impl Workload for Set<u64> {
    /// The keys of a map.
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        let operation = |op| match op {
            MapOp::Get { key } => SetOp::Contains { value: key },
            MapOp::Insert { key, .. } => SetOp::Add { value: key },
            MapOp::Remove { key } => SetOp::Remove { value: key },
        };
        Map::<u64, u64>::operations(seed, threads).into_iter().map(operation).collect()
    }
}

impl Workload for Lock {
    /// Each thread is an owner. A scenario is fixed before it runs, so a thread also unlocks what it did not get.
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        let locks = generate(Kind::Queue, seed, threads, |_, _, written| written.is_some());
        let operation =
            |(locks, &owner)| if locks { LockOp::TryLock { owner } } else { LockOp::Unlock { owner } };
        locks.into_iter().zip(threads).map(operation).collect()
    }
}
