//! Random operations for the typed specs.

use super::generating::Request;
use crate::spec::{
    BoundedQueue, BoundedQueueOp, Channel, ChannelOp, Counter, CounterOp, Lock, LockOp, Map, MapOp,
    PriorityQueue, PriorityQueueOp, Queue, QueueOp, Registers, RegistersOp, RwLock, RwLockOp, Semaphore,
    SemaphoreOp, Set, SetOp, Stack, StackOp,
};
use fastrand::Rng;
use std::collections::HashSet;
use tribunal_checker::spec::SequentialSpec;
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
    ///
    /// Shrinking keeps each operation on its thread, and lets one variant of `Op` follow another there only if this function does.
    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op>;

    /// The default of [`Driver::prefill`](super::Driver::prefill).
    #[doc(hidden)]
    const PREFILL: usize = 0;

    /// Whether any thread may call any operation in any state.
    #[doc(hidden)]
    const IS_UNCONSTRAINED: bool = false;

    /// Like `operations`, for a workload that has options or can fill an object.
    #[doc(hidden)]
    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        Self::operations(request.round_seed(), request.threads)
    }
}

/// Converts each operation of a workload of `tribunal run`, given with its key and the value that it writes.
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

impl Workload for Counter {
    const IS_UNCONSTRAINED: bool = true;

    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Counter, seed, threads, |_, _, written| {
            written.map_or(CounterOp::Read, |value| CounterOp::Add { value: value.cast_signed() })
        })
    }
}

impl Workload for Registers<u64, u64> {
    const IS_UNCONSTRAINED: bool = true;

    fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
        generate(Kind::Register, seed, threads, |operation, key, written| match (operation, written) {
            (Operation::Cas { old, .. }, _) => RegistersOp::cas(key, old.cast_unsigned(), written),
            (_, Some(value)) => RegistersOp::write(key, value),
            (_, None) => RegistersOp::read(key),
        })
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

/// Implements `operations` by the `draw` of a spec.
macro_rules! operations_of {
    ($spec:expr) => {
        fn operations(seed: u64, threads: &[u32]) -> Vec<Self::Op> {
            $spec.draw(&Request { seed, round: 0, threads, filling: 0 })
        }
    };
}

/// A place of a scenario that needs an operation.
struct Place<'a> {
    /// Counts from 1, so it serves as a unique value.
    number: u64,
    thread: u32,
    /// The operation is to fill the object.
    fills: bool,
    random: &'a mut Rng,
}

impl Place<'_> {
    /// The value, if the operation puts one in.
    fn put(&mut self) -> Option<u64> {
        (self.fills || self.random.bool()).then_some(self.number)
    }

    fn chance(&mut self, percent: u8) -> bool {
        !self.fills && self.random.u8(..100) < percent
    }
}

fn each<Op>(request: &Request<'_>, mut operation: impl FnMut(&mut Place<'_>) -> Op) -> Vec<Op> {
    let mut random = Rng::with_seed(request.round_seed());
    let at = |(number, &thread): (u64, &u32)| {
        operation(&mut Place { number, thread, fills: number <= request.filling as u64, random: &mut random })
    };
    (1..).zip(request.threads).map(at).collect()
}

/// The percentage of blocking calls. Scenarios differ, because a try can hide a lost wake-up, and blocking calls hide most races.
fn blocking(request: &Request<'_>) -> u8 {
    [20, 60, 95][Rng::with_seed(request.seed.rotate_left(1)).usize(..3)]
}

impl Workload for Queue<u64> {
    const IS_UNCONSTRAINED: bool = true;

    operations_of!(Self::new());

    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        each(request, |place| place.put().map_or(QueueOp::Dequeue, |value| QueueOp::Enqueue { value }))
    }
}

impl Workload for Stack<u64> {
    const IS_UNCONSTRAINED: bool = true;

    operations_of!(Self::new());

    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        each(request, |place| place.put().map_or(StackOp::Pop, |value| StackOp::Push { value }))
    }
}

impl Workload for PriorityQueue<u64> {
    const IS_UNCONSTRAINED: bool = true;

    operations_of!(Self::new());

    /// Some values get a large offset, so that later ones are not always greater.
    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        let offset = (request.threads.len() as u64).next_multiple_of(1_000);
        each(request, |place| match place.put() {
            Some(value) => PriorityQueueOp::Insert { value: place.random.u64(..2) * offset + value },
            None => PriorityQueueOp::Poll,
        })
    }
}

impl Workload for BoundedQueue<u64> {
    const IS_UNCONSTRAINED: bool = true;

    operations_of!(Self::new(1));

    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        each(request, |place| match place.put() {
            _ if self.has_len && place.chance(12) => BoundedQueueOp::Len,
            _ if self.has_len && place.chance(12) => BoundedQueueOp::IsEmpty,
            Some(value) => BoundedQueueOp::Push { value },
            None => BoundedQueueOp::Pop,
        })
    }
}

impl Workload for Channel<u64> {
    const IS_UNCONSTRAINED: bool = true;

    operations_of!(Self::unbounded());

    /// Little happens on a closed channel, so it never closes in the first two operations.
    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        let blocking = blocking(request);
        each(request, |place| match (place.put(), place.chance(blocking)) {
            _ if place.number > request.filling as u64 + 2 && place.chance(10) => ChannelOp::Close,
            _ if self.has_len && place.chance(12) => ChannelOp::Len,
            _ if self.has_len && place.chance(12) => ChannelOp::IsEmpty,
            (Some(value), true) => ChannelOp::Send { value },
            (Some(value), false) => ChannelOp::TrySend { value },
            (None, true) => ChannelOp::Recv,
            (None, false) => ChannelOp::TryRecv,
        })
    }
}

impl Workload for Semaphore {
    const IS_UNCONSTRAINED: bool = true;

    operations_of!(Self::new(0));

    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        let blocking = blocking(request);
        each(request, |place| match (place.chance(60), place.chance(blocking)) {
            (true, true) => SemaphoreOp::Acquire,
            (true, false) => SemaphoreOp::TryAcquire,
            (false, _) => SemaphoreOp::Release,
        })
    }
}

impl Workload for RwLock {
    operations_of!(Self::new());

    /// Each thread is an owner, and locks and unlocks in turn.
    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        let blocking = blocking(request);
        let mut holders = HashSet::new();

        each(request, |place| {
            let owner = place.thread;
            if holders.remove(&owner) {
                return RwLockOp::Unlock { owner };
            }

            holders.insert(owner);
            match (place.random.bool(), place.chance(blocking)) {
                (true, true) => RwLockOp::Read { owner },
                (true, false) => RwLockOp::TryRead { owner },
                (false, true) => RwLockOp::Write { owner },
                (false, false) => RwLockOp::TryWrite { owner },
            }
        })
    }
}

impl Workload for Map<u64, u64> {
    const IS_UNCONSTRAINED: bool = true;
    const PREFILL: usize = 128;

    operations_of!(Self::new());

    /// An empty map gets the keys 0 and 1. A filled map has even keys. The scenario then works on two of those, and on three odd ones, which make it grow.
    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        let mut random = Rng::with_seed(request.seed.rotate_left(1));
        let size = request.filling as u64;

        let mut filled: Vec<u64> = (0..size).map(|index| 2 * index).collect();
        if random.bool() {
            random.shuffle(&mut filled);
        }
        let keys: Vec<u64> = match size {
            0 => (0..[1, 2, 2, 2][random.usize(..4)]).collect(),
            _ => [0, 0, 1, 1, 1].map(|odd| 2 * random.u64(..size + 2 * odd) + odd).into(),
        };

        each(request, |place| {
            let value = place.number;
            let key =
                if place.fills { filled[value as usize - 1] } else { keys[place.random.usize(..keys.len())] };
            match place.put() {
                Some(value) => MapOp::Insert { key, value },
                None if place.chance(60) => MapOp::Get { key },
                None => MapOp::Remove { key },
            }
        })
    }
}

impl Workload for Set<u64> {
    const IS_UNCONSTRAINED: bool = true;
    const PREFILL: usize = Map::<u64, u64>::PREFILL;

    operations_of!(Self::new());

    /// The keys of a map.
    fn draw(&self, request: &Request<'_>) -> Vec<Self::Op> {
        let operation = |op| match op {
            MapOp::Get { key } => SetOp::Contains { value: key },
            MapOp::Insert { key, .. } => SetOp::Add { value: key },
            MapOp::Remove { key } => SetOp::Remove { value: key },
        };
        Map::<u64, u64>::new().draw(request).into_iter().map(operation).collect()
    }
}
