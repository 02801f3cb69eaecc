//! Checks whether what the clients of a system did and saw is linearizable, or satisfies another consistency model.
//!
//! Record the calls of your test, and give them to a [`Check`]. Its [`Report`] says what the program `tribunal` would.
//! ```
//! use tribunal::spec::{Registers, RegistersOp, RegistersRet};
//! use tribunal::{Check, Model, Recorder};
//!
//! let recorder = Recorder::<Registers<String, u64>>::default();
//! let mut ann = recorder.session("ann"); // keeps its name and its order across timeouts
//! ann.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
//! ann.invoke(RegistersOp::read("x")).ok(RegistersRet::read(1));
//! drop(ann);
//!
//! let report = Check::new(Model::READ_YOUR_WRITES).calls(&recorder.finish(), &Registers::new());
//! report.assert_ok();
//! ```
//!
//! | to | see |
//! | --- | --- |
//! | record threads or tasks | [`Recorder`] |
//! | record an event loop or a simulator | [`Log`] |
//! | describe your system: a store, a database, a type of your own | [`spec`] |
//! | check a file, a built [`History`], or all models at once | [`Check`] |
//! | look at verdicts, notes and the calls of a violation | [`report`] |
//! | save the history of a failure, and check it again later | [`assert_consistent!`] |
//! | test a concurrent object, without writing threads | [`Driver`] |
//! | verify certificates, or call the engine directly | [`checker`] |
//!
//! These lines leave out the program, and keep the debug information of dependencies out of your tests:
//! ```toml
//! [dev-dependencies]
//! tribunal = { path = "../tribunal", default-features = false }
//!
//! [profile.dev.package."*"]
//! debug = false
//! incremental = false
//! ```
//! The feature `formats` adds history files, and `quorum` adds `quorum::check` for quorum configurations. No
//! async runtime is needed, and any will do. It needs Rust 1.100 or later; raising that minimum is a minor
//! version.

mod announce;
mod check;
mod checking;
mod driver;
mod harness;
#[cfg(feature = "quorum")]
pub mod quorum;
pub mod report;
pub mod spec;

pub use tribunal_checker as checker;
#[cfg(feature = "formats")]
pub use tribunal_formats as formats;

pub use checker::history::{History, HistoryBuilder};
pub use checker::model::Model;
/// The engine's bare verdict. The results of a [`Report`] have a [`report::Verdict`]: import that one for `assert_eq!`.
///
pub use checker::verdict::Verdict;
pub use checking::Check;
pub use driver::Driver;
pub use harness::{Log, Recorder};
#[doc(inline)]
pub use report::Report;

/// What a [`Recorder`] or a [`Log`] hands out and returns.
pub mod record {
    pub use crate::checker::engine::{Call, CallCrash, CallError};
    pub use crate::checker::history::Outcome;
    pub use crate::harness::{
        Annotation, CallId, Calls, Client, Clock, During, Pending, Saved, SavedError, SavedSpec, Seen, Watch,
    };
}

/// The settings and results of [`assert_consistent!`] and [`Driver`], and the engine's bare verdict. Most
/// tests need only [`Check`].
pub mod testing {
    pub use crate::check::{Judged, check};
    pub use crate::checker::limits::Limits;
    pub use crate::driver::{Role, Scenario, Workload};
    pub use crate::harness::{Census, Failure, Passed, Place, Require, Trial, replay};
}

// These paths are released. Their items are documented in the modules above, in `spec`, or in `checker`.
#[cfg(feature = "verdict")]
#[doc(hidden)]
pub use tribunal_cli as cli;
#[doc(hidden)]
pub use {
    check::{Judged, check},
    checker::certificate::{Certificate, Refutation, Witness},
    checker::engine::{Call, CallCrash, CallError, CheckError, Judgement, Options, check_calls, online},
    checker::history::{Datum, Function, HistoryError, Micro, OpId, Operation, Outcome, Value},
    checker::limits::{Limits, Stop},
    checker::shrink::{ShrinkOptions, Shrunk, shrink},
    checker::spec::{RegisterCall, RegisterCalls, SequentialSpec, SpecKind},
    checker::verdict::Unknown,
    driver::{Role, Scenario, Workload},
    harness::{
        Annotation, Calls, Census, Census as Statistics, Client, Clock, During, Failure, Passed, Pending,
        Place, Require, Saved, SavedError, SavedSpec, Seen, Trial, Watch, replay,
    },
    tribunal_versions as versions,
};

/// Runs the README's examples as doctests.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;

/// Runs the examples of the page on the library as doctests.
#[cfg(doctest)]
#[doc = include_str!("../docs/library.md")]
struct Library;

/// Runs the examples of the guide as doctests.
#[cfg(doctest)]
#[doc = include_str!("../docs/guide/rust.md")]
struct Guide;

/// Runs the example of the page on versioned stores as a doctest.
#[cfg(doctest)]
#[doc = include_str!("../docs/advanced/versions.md")]
struct Versions;
