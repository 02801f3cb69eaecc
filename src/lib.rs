//! Checks whether what the clients of a system did and saw is linearizable, or satisfies another consistency model.
//!
//! A [`Check`] takes a file, bytes or a built history, and its [`Report`] says what the program `tribunal` would.
//! ```
//! use std::time::Duration;
//! use tribunal::{Check, Model};
//!
//! let check = Check::new(Model::Causal).timeout(Duration::from_secs(60));
//! let report = check.file("examples/histories/register.jsonl"); // needs the feature `formats`
//! println!("{report}");
//! report.assert_ok();
//! ```
//!
//! With the feature `quorum`, it checks replica configurations. Of four replicas, the two that a read asks may miss the two that a
//! write has reached:
//! ```
//! use tribunal::checker::quorum::{Limits, Protocol, QuorumSystem, Replica, Verdict, judge};
//!
//! let system = QuorumSystem::from_votes(Replica::numbered(4), &[1; 4], 2, 2)?;
//! let judgement = judge(&system, &Protocol::Register.into(), &Limits::default())?;
//! assert_eq!(judgement.verdict, Verdict::Unsafe);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! In a test, a [`Recorder`] records the calls, and [`assert_consistent!`] checks them. A failure shows the few calls that matter.
//! ```
//! use std::sync::{Barrier, Mutex};
//! use tribunal::spec::{Registers, RegistersOp, RegistersRet};
//! use tribunal::{Model, Recorder, assert_consistent};
//!
//! let (register, start) = (Mutex::new(None), Barrier::new(2));
//! let recorder = Recorder::<Registers<String, u64>>::default();
//! std::thread::scope(|scope| {
//!     for value in 1..=2 {
//!         let (mut client, register, start) = (recorder.client(), &register, &start);
//!         scope.spawn(move || {
//!             let write = client.invoke(RegistersOp::write("x", value));
//!             start.wait();
//!             *register.lock().unwrap() = Some(value);
//!             write.ok(RegistersRet::Written);
//!
//!             let read = client.invoke(RegistersOp::read("x"));
//!             read.ok(RegistersRet::read(*register.lock().unwrap()));
//!         });
//!     }
//! });
//! assert_consistent!(recorder.finish(), Registers::new(), Model::Linearizable);
//! ```
//!
//! | to | see |
//! | --- | --- |
//! | test a concurrent object, without writing threads | [`Driver`] |
//! | describe your system: a store, a database, a type of your own | [`spec`] |
//! | set limits, or say what a history must have to prove something | [`Trial`], [`Require`] |
//! | check while the test runs | [`Recorder::watch`] |
//! | look at the verdicts, notes and explanations of a report | [`report`] |
//! | get the engine's bare verdict, also for recorded calls | [`check`] |
//! | read history files | `formats` |
//! | verify certificates, shrink violations, check all models at once | [`checker`] |
//!
//! A harness should set `default-features = false`, which leaves out the program. The feature `formats` adds history files, and
//! `quorum` quorum configurations. No async runtime is needed, and any will do. It needs Rust 1.88 or later; raising that minimum is a
//! minor version.

mod check;
mod checking;
mod driver;
mod harness;
pub mod report;
pub mod spec;

pub use tribunal_checker as checker;
#[cfg(feature = "verdict")]
#[doc(inline)]
pub use tribunal_cli as cli;
#[cfg(feature = "formats")]
pub use tribunal_formats as formats;
pub use tribunal_versions as versions;

pub use check::{Judged, check};
#[doc(hidden)]
pub use checker::certificate::{Certificate, Refutation, Witness};
#[doc(hidden)]
pub use checker::engine::online;
pub use checker::engine::{Call, CallError};
#[doc(hidden)]
pub use checker::engine::{CallCrash, CheckError, Judgement, Options, check_calls};
#[doc(hidden)]
pub use checker::history::{Datum, Function, HistoryError, Micro, OpId, Operation, Value};
pub use checker::history::{History, HistoryBuilder, Outcome};
pub use checker::limits::Limits;
#[doc(hidden)]
pub use checker::limits::Stop;
pub use checker::model::Model;
#[doc(hidden)]
pub use checker::shrink::{ShrinkOptions, Shrunk, shrink};
#[doc(hidden)]
pub use checker::spec::{RegisterCall, RegisterCalls};
pub use checker::spec::{SequentialSpec, SpecKind};
#[doc(hidden)]
pub use checker::verdict::Unknown;
pub use checker::verdict::Verdict;
pub use checking::Check;
pub use driver::{Driver, Role, Scenario, Workload};
#[doc(no_inline)]
pub use harness::Census as Statistics;
pub use harness::{
    Annotation, Calls, Census, Client, Clock, During, Failure, Passed, Pending, Place, Recorder, Require,
    Saved, SavedError, SavedSpec, Seen, Trial, Watch, replay,
};
#[doc(inline)]
pub use report::Report;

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
#[doc = include_str!("../docs/versions.md")]
struct Versions;
