//! For test harnesses: record what clients do and see, check it in one line, and fail with a message worth reading.
//!
//! [`Recorder`] hands out one [`Client`] for each thread, task or connection; [`Client::invoke`] gives a [`Pending`] call,
//! which is answered, or dropped and then of unknown outcome. [`Recorder::finish`] gives the [`Calls`];
//! [`assert_consistent!`](crate::assert_consistent) checks them, and a [`Watch`] does so while the test runs.

mod calls;
mod chunk;
mod clock;
mod core;
mod judging;
mod line;
mod macros;
mod message;
mod monitor;
mod recorder;
mod registers;
mod replay;
mod saved;
mod statistics;
mod stream;
mod timeline;
mod trial;
mod watch;

pub use calls::{Annotation, Calls};
pub use clock::Clock;
pub(crate) use judging::verdict;
pub use recorder::{Client, During, Pending, Recorder};
pub use replay::replay;
pub use saved::SavedError;
pub use statistics::{Census, Require};
pub use trial::{Failure, Passed, Place, Trial};
pub use watch::{Seen, Watch};

use crate::SequentialSpec;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// A specification whose calls can be written to a file and read again: operations and results derive serde's traits.
///
/// Implemented for every such type; nothing is left to do but to derive.
///
/// An operation that serialises as an object with a text `f` has its members on the line as they are, and so has a
/// result that is an object; any other result is the member `value`. That is how operations of one's own become lines
/// that the program `tribunal` can check: see [`Registers`](crate::spec::Registers).
pub trait SavedSpec: SequentialSpec<Op: Saved, Ret: Saved> {}

impl<S: SequentialSpec<Op: Saved, Ret: Saved>> SavedSpec for S {}

/// What can be written as JSON and read again.
pub trait Saved: Serialize + DeserializeOwned {}

impl<T: Serialize + DeserializeOwned> Saved for T {}
