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
//! | check a store with revisions, such as etcd | [`versions`] |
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
mod assertion;
mod check;
mod checking;
mod driver;
mod harness;
#[cfg(feature = "quorum")]
pub mod quorum;
pub mod report;
pub mod spec;

pub use checking::Check;
pub use driver::Driver;
pub use harness::{Log, Recorder};
pub use tribunal_checker::history::{
    Datum, Function, History, HistoryBuilder, HistoryError, Micro, OpId, Operation, Value,
};
pub use tribunal_checker::model::Model;
#[doc(no_inline)]
pub use {
    record::{Calls, Client, Outcome},
    report::{Report, Verdict},
    spec::SpecKind,
};

/// What a [`Recorder`] or a [`Log`] hands out and returns.
pub mod record {
    pub use crate::harness::{
        Annotation, CallId, Calls, Client, Clock, During, Pending, Saved, SavedError, SavedSpec, Seen, Watch,
    };
    pub use tribunal_checker::engine::{Call, CallCrash, CallError};
    pub use tribunal_checker::history::Outcome;
}

/// The settings and results of [`assert_consistent!`] and [`Driver`]. Most tests need only [`Check`].
pub mod testing {
    pub use crate::check::{Judged, check};
    pub use crate::driver::{Role, Scenario, Workload};
    pub use crate::harness::{Census, Failure, Passed, Require, Trial};
    pub use tribunal_checker::limits::Limits;
}

/// Reads history files without checking them. To check one, use [`Check::file`].
#[cfg(feature = "formats")]
pub mod formats {
    pub use tribunal_formats::{Format, FormatError, Mapping, ReadOptions, Recording, read_path};
}

/// Checks the operations of a store with revisions, such as etcd. Build a [`History`](versions::History) with a
/// [`Builder`](versions::Builder), and [`judge`](versions::judge) it.
pub mod versions {
    pub use tribunal_versions::{
        Answer, Builder, Condition, Done, End, Entry, Event, History, Key, Limits, Malformed, NEVER,
        Operation, Outcome, Query, Range, Request, Response, Step, Value, Verdict, Violation, Watch, judge,
        verify,
    };
}

/// The engine's own result and its evidence.
pub mod checker {
    pub use tribunal_checker::limits::Stop;
    pub use tribunal_checker::verdict::{Decision, Unknown};

    /// The evidence for a verdict.
    pub mod certificate {
        pub use tribunal_checker::certificate::{Certificate, Refutation, Witness};
    }

    /// The engine without the warnings and the verifier of a [`Check`](crate::Check).
    pub mod engine {
        pub use tribunal_checker::engine::{CheckError, check_calls};
    }

    /// The parts of a [`History`](crate::History).
    pub mod history {
        pub use tribunal_checker::history::{
            Event, EventKind, KeyId, LockId, MicroOp, OperationLevel, ProcessId, Values,
        };
    }
}

/// What [`assert_consistent!`] expands to.
#[doc(hidden)]
pub mod macro_support {
    pub use crate::harness::{Place, replay};
}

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
