//! For test harnesses: record what clients do and see, check it in one line, and fail with a message worth reading.
//!
//! [`Recorder`] hands out one [`Client`] for each thread, task or connection. [`Client::invoke`] returns a [`Pending`] call.
//! Answer that call, or drop it to record an unknown outcome. [`Recorder::finish`] returns the [`Calls`].
//! A [`Check`](crate::Check) checks them, and a [`Watch`] checks them while the test runs.

mod calls;
mod chunk;
mod clock;
mod context;
pub(crate) mod entry;
pub(crate) mod finding;
mod judging;
mod line;
mod log;
mod message;
mod monitor;
mod recorder;
pub(crate) mod replay;
mod saved;
mod statistics;
mod stream;
mod trial;
mod watch;

pub use calls::Calls;
pub use clock::Clock;
pub use context::Annotation;
pub(crate) use context::Context;
pub use log::{CallId, Log};
pub use recorder::{Client, During, Pending, Recorder};
pub use replay::replay;
pub use saved::SavedError;
pub use statistics::{Census, Require};
pub use trial::{Failure, Passed, Place, Trial};
pub use watch::{Seen, Watch};

use serde::Serialize;
use serde::de::DeserializeOwned;
use tribunal_checker::spec::SequentialSpec;

/// A specification whose calls can be written to a file and read again: operations and results derive serde's traits.
///
/// It is implemented for every such type, so you only need to derive those traits.
///
/// If an operation serialises as an object with a string `f`, its members stand on the line unchanged. The same holds for a
/// result that is an object. Any other result becomes the member `value`. In this way your own operations become lines that the
/// program `tribunal` can check: see [`Registers`](crate::spec::Registers).
#[diagnostic::on_unimplemented(
    message = "the operations or the results of `{Self}` cannot be saved",
    note = "a failing test saves its history, so add `#[derive(serde::Serialize, serde::Deserialize)]` to operations and results"
)]
pub trait SavedSpec: SequentialSpec<Op: Saved, Ret: Saved> {}

#[diagnostic::do_not_recommend]
impl<S: SequentialSpec<Op: Saved, Ret: Saved>> SavedSpec for S {}

/// A type that can be written as JSON and read again.
#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot be saved",
    note = "a failing test saves its history, so add `#[derive(serde::Serialize, serde::Deserialize)]` to operations and results"
)]
pub trait Saved: Serialize + DeserializeOwned {}

#[diagnostic::do_not_recommend]
impl<T: Serialize + DeserializeOwned> Saved for T {}
