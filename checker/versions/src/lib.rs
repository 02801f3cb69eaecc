//! Checks versioned stores (etcd and compatible systems). Such a store counts its changes, and reports that count with every
//! answer.
//!
//! A search for an order that explains a history is exponential. Here the answers contain the order. An operation that answered
//! revision 7 and wrote something made revision 7. An operation that only read saw the store between revisions 7 and 8. So it is
//! enough to replay that order.
//!
//! - [`Builder`] makes a [`History`] of operations and watches;
//! - [`judge`] returns a [`Verdict`], with the order that explains the history, or the operations, revision and key of a
//!   contradiction;
//! - [`verify`] checks such an order, and [`refute`] such a contradiction (they share no code with the checker);
//! - [`naive`] enumerates all orders of a tiny history.
//!
//! # What the store is
//! Its state is a revision (1 while it is empty), the keys, and the leases that are alive. Each key has a value, the revision
//! that changed it last, a version (1 when it is created, one more with each put) and a lease. A transaction makes exactly one
//! new revision if it put or deleted anything. A put on a lease that is not alive does nothing. Revoking a lease deletes its keys
//! at one revision.
//!
//! # What watchers are promised
//! A watcher receives every change of its keys from the first revision on, once and in order. The changes of one revision come in
//! one message. This also holds if the watch was resumed. The last changes may still be on their way.

#![forbid(unsafe_code)]

pub mod claims;
mod describe;
mod history;
mod judge;
pub mod log;
pub mod naive;
mod plain;
mod refute;
pub mod stream;
mod verify;
mod violation;

pub use history::{
    Answer, Builder, Condition, Done, End, Entry, Event, History, Key, Malformed, NEVER, Operation, Outcome,
    Query, Range, Request, Response, Revision, Step, Value, Watch,
};
pub use judge::{Doubt, Limits, Verdict, judge};
pub use refute::{facts, refute};
pub use verify::verify;
pub use violation::{Broken, Fault, Mismatch, Violation};
