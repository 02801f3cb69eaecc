//! Specs: what a system must behave like.
//!
//! | your system is | spec |
//! | --- | --- |
//! | a collection | [`Queue`], [`BoundedQueue`], [`Stack`], [`PriorityQueue`], [`Set`], [`Map`] |
//! | a counter, a lock | [`Counter`], [`Lock`] |
//! | something whose calls wait | [`Channel`], [`Semaphore`], [`RwLock`] |
//! | a key-value store, a database | [`Registers`], [`Transactions`] |
//! | memory with locks, for release and entry consistency | [`Memory`] |
//! | like a sequential implementation that you have | [`Plain`] |
//! | the same, and each operation touches a few keys of a map | [`Cells`] |
//! | anything else | your own [`SequentialSpec`] |
//!
//! Strict, linearizable and sequential consistency apply to every spec. Causal, fifo, eventual and the session guarantees apply to
//! [`Registers`], to [`Memory`], and to every type that says which registers its calls read and write
//! ([`SequentialSpec::registers`], [`Plain::registers`]). Apart from eventual, they also apply to [`Set`], to
//! [`Counter`], and to the lists of [`Transactions`] of one step. A model that does not apply gives an error.
//!
//! # A type of your own: describe it by a step
//! Describe the data type by a state and a step, and check calls however they were recorded:
//! ```
//! use tribunal::record::{Call, Calls, Outcome};
//! use tribunal::spec::SequentialSpec;
//! use tribunal::{Check, Model};
//!
//! /// Gives out tickets: 0, 1, 2, …
//! struct Tickets;
//!
//! impl SequentialSpec for Tickets {
//!     type State = u64;
//!     type Op = ();
//!     type Ret = u64;
//!
//!     fn initial(&self) -> u64 {
//!         0
//!     }
//!
//!     fn step(&self, state: &u64, _: &(), ret: Option<&u64>, next: &mut Vec<u64>) {
//!         if ret.is_none_or(|ticket| ticket == state) {
//!             next.push(state + 1);
//!         }
//!     }
//! }
//!
//! let call = |process, ticket, start, end| Call {
//!     process,
//!     op: (),
//!     ret: Some(ticket),
//!     outcome: Outcome::Ok,
//!     start,
//!     end,
//! };
//! let twice = Calls::new(vec![call(0, 0, 1, 4), call(1, 0, 2, 6)]);
//! let report = Check::new(Model::Linearizable).calls(&twice, &Tickets);
//! assert_eq!(report.exit_code(), 1, "two clients have ticket 0");
//! ```

mod bounded_queue;
mod cells;
mod channel;
mod containers;
mod counter;
mod field;
mod lock;
mod map;
mod memory;
mod names;
mod plain;
mod registers;
mod rw_lock;
mod semaphore;
mod set;
mod transactions;
mod unordered;

pub use bounded_queue::{BoundedQueue, BoundedQueueOp, BoundedQueueRet};
pub use cells::{Cells, Footprint, View};
pub use channel::{Channel, ChannelOp, ChannelRet};
pub use containers::{PriorityQueue, PriorityQueueOp, Queue, QueueOp, Stack, StackOp};
pub use counter::{Counter, CounterOp};
pub use lock::{Lock, LockOp};
pub use map::{Map, MapOp};
pub use memory::{Memory, MemoryOp, MemoryRet};
pub use plain::{Plain, SpecValue};
pub use registers::{Registers, RegistersOp, RegistersRet};
pub use rw_lock::{RwLock, RwLockOp};
pub use semaphore::{Semaphore, SemaphoreOp};
pub use set::{Set, SetOp};
pub use transactions::{Held, Seen, Step, Transaction, TransactionDone, Transactions};
pub use tribunal_checker::spec::{RegisterCall, RegisterCalls, SequentialSpec, SpecKind, TransactionStep};
pub use unordered::Unordered;

use std::fmt::{Debug, Formatter};
use std::hash::{DefaultHasher, Hash, Hasher};

/// What a call does in a state, for messages. Without a result it must wait.
fn would_return(result: Option<impl Debug>) -> String {
    result.map_or_else(|| "it would wait".into(), |result| format!("it would return {result:?}"))
}

/// Whether an operation with a short `Debug` form is to be written as Rust code. The driver asks with `{:-?}`, a flag that has no
/// other meaning, so `{:?}` and `{:#?}` stay as they are.
fn wants_code(f: &Formatter<'_>) -> bool {
    f.sign_minus()
}

/// A part's number. With 64 bits, two parts of one history are very unlikely to share it.
fn part(key: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    hasher.finish()
}
