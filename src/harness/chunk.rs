//! Stores a client's calls while the test runs. Only the client writes, and any thread can read at any time.
//!
//! Problem: recording must not change the test, so it must not lock or allocate during a call. And nothing may be lost when a
//! client is killed, leaked, or still running when the history is taken. Solution: chunks of slots. Each slot is written once, in
//! order (two `OnceLock`s: the call and its answer). A full chunk is followed by one that is twice as large. A reader walks over
//! the slots up to the first empty one. Nothing is ever moved.

use super::clock::Stamp;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use tribunal_checker::engine::Call;
use tribunal_checker::history::{OperationLevel, Outcome};
use tribunal_checker::spec::SequentialSpec;

/// The sizes of a client's first chunk, and of its largest.
const FIRST: usize = 16;
const LARGEST: usize = 4096;

/// A call as it was invoked.
pub(super) struct Invoked<S: SequentialSpec> {
    pub(super) process: u64,
    pub(super) op: S::Op,
    pub(super) start: Stamp,
}

/// The outcome of a call.
pub(super) struct Answered<S: SequentialSpec> {
    pub(super) outcome: Outcome,
    pub(super) ret: Option<S::Ret>,
    pub(super) end: Stamp,
    /// The position in the order, as the system reports it.
    pub(super) version: Option<i64>,
    /// The requested consistency level.
    pub(super) level: OperationLevel,
}

/// A call and its answer.
pub(super) struct Slot<S: SequentialSpec> {
    pub(super) invoked: OnceLock<Invoked<S>>,
    pub(super) answered: OnceLock<Answered<S>>,
}

/// What is known of a copied call, without its types.
pub(super) struct Copied {
    pub(super) start: Stamp,
    /// `None` if it was still in flight.
    pub(super) end: Option<Stamp>,
    pub(super) outcome: Outcome,
    pub(super) version: Option<i64>,
    pub(super) level: OperationLevel,
}

type Chunk<S> = Arc<[Slot<S>]>;

/// The calls of one client.
pub(super) struct Lane<S: SequentialSpec> {
    /// Locked when a chunk is full, and by readers.
    chunks: Mutex<Vec<Chunk<S>>>,
}

impl<S: SequentialSpec> Lane<S> {
    /// The chunk number `index`, if there is one yet.
    pub(super) fn chunk(&self, index: usize) -> Option<Chunk<S>> {
        self.chunks.lock().unwrap_or_else(PoisonError::into_inner).get(index).cloned()
    }

    /// Adds the calls that began before `cut`. Those that had no answer by then are of unknown outcome.
    pub(super) fn copy_before(
        &self,
        cut: i64,
        calls: &mut Vec<Call<S::Op, S::Ret>>,
        details: &mut Vec<Copied>,
    ) {
        for index in 0.. {
            let Some(chunk) = self.chunk(index) else { return };
            for slot in &*chunk {
                let (process, op, start) = match slot.invoked.get() {
                    Some(call) if call.start.time < cut => (call.process, call.op.clone(), call.start),
                    _ => return,
                };

                let (ret, outcome, end, version, level) = match slot.answered.get() {
                    Some(&Answered { outcome, ref ret, end, version, level }) if end.time < cut => {
                        (ret.clone(), outcome, Some(end), version, level)
                    }
                    _ => (None, Outcome::Info, None, None, OperationLevel::Linearizable),
                };
                calls.push(Call {
                    process,
                    op,
                    ret,
                    outcome,
                    start: start.time,
                    end: end.unwrap_or(start).time,
                });
                details.push(Copied { start, end, outcome, version, level });
            }
        }
    }
}

/// The client's end of a lane.
pub(super) struct Writer<S: SequentialSpec> {
    pub(super) lane: Arc<Lane<S>>,
    chunk: Chunk<S>,
    used: usize,
}

fn slots<S: SequentialSpec>(length: usize) -> Chunk<S> {
    let mut slots = Vec::with_capacity(length);
    for _ in 0..length {
        slots.push(Slot { invoked: OnceLock::new(), answered: OnceLock::new() });
    }
    slots.into()
}

impl<S: SequentialSpec> Writer<S> {
    /// A lane that holds this many calls before it allocates.
    pub(super) fn new(capacity: usize) -> Self {
        let chunk = slots(capacity.max(FIRST));
        let lane = Arc::new(Lane { chunks: Mutex::new(vec![Arc::clone(&chunk)]) });
        Self { lane, chunk, used: 0 }
    }

    /// Records a call.
    pub(super) fn invoke(&mut self, call: Invoked<S>) {
        if self.used == self.chunk.len() {
            self.chunk = slots((2 * self.used).min(LARGEST.max(self.used)));
            let mut chunks = self.lane.chunks.lock().unwrap_or_else(PoisonError::into_inner);
            chunks.push(Arc::clone(&self.chunk));
            self.used = 0;
        }
        _ = self.chunk[self.used].invoked.set(call);
        self.used += 1;
    }

    /// The call that was recorded last.
    pub(super) fn last(&self) -> &Slot<S> {
        &self.chunk[self.used - 1]
    }
}
