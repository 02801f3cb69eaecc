//! From a history to its report. The program, the library and the bindings all go through here, so they give the same answer.
//!
//! | stage | does |
//! | --- | --- |
//! | [`read`] | applies the user's options to what a parser found |
//! | `decide` | asks the engine |
//! | `verify` | withdraws a violation whose evidence the independent verifier refutes |
//! | `qualify` | finds verdicts that rest on a guess, and passes that prove nothing |
//! | `explain` | finds a small counterexample, and how much else is wrong |
//! | `measure` | counts the reads that returned old values |
//! | `conclude` | compares the results with what the user requires, and makes a [`HistoryReport`] |
//!
//! A [`Pipeline`] has the settings, and `stages.rs` runs the stages in their order. Nothing here prints or handles signals: a caller
//! that watches over the work does so as a [`Supervisor`].
//!
//! This crate is internal, and has no stable API.
#![expect(missing_docs, reason = "the crate is internal")]

mod at_most;
mod bank;
mod bounds;
mod calls;
mod clock_error;
mod clocked;
mod conclude;
pub mod conclusion;
mod concurrency;
#[cfg(feature = "formats")]
mod conversion;
mod decide;
mod explain;
mod justify;
mod killed;
pub mod lengths;
mod measure;
mod overlap;
mod pairing;
mod pipeline;
mod profile;
mod qualify;
#[cfg(feature = "quorum")]
pub mod quorum;
pub mod read;
mod recorder_facts;
mod remarks;
mod report;
#[cfg(feature = "split")]
pub mod split;
mod stages;
mod supervisor;
mod times;
mod verify;
mod violation;

pub use at_most::Bound;
pub use bounds::settle_ticks;
pub use calls::CallFacts;
pub use clocked::{as_checked, clocked};
pub use conclude::{Requirements, shared_file};
pub use concurrency::{Concurrency, TimedCall};
#[cfg(feature = "formats")]
pub use decide::unreadable;
pub use decide::{error, fill, unfinished, unreported};
#[cfg(feature = "formats")]
pub use explain::attach_lines;
pub use explain::signs;
pub use pairing::Unpaired;
pub use pipeline::{Case, Detail, Pipeline, Question, Rule, WarningPolicy};
pub use qualify::stream::StreamCoverage;
pub use qualify::{coverage, substance};
pub use recorder_facts::RecorderFacts;
pub use report::{HistoryReport, INLINE, carried_by_default};
pub use supervisor::{Guard, Supervisor, Task};
pub use tribunal_report::VerdictKind;
pub use verify::{contradicted, verified, verified_calls};
pub use violation::Violation;

use std::panic::{AssertUnwindSafe, catch_unwind};

/// Runs some work, and turns a panic into an error message.
pub fn caught<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let what = panic.downcast_ref::<String>().map(String::as_str);
        let what = what.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("a panic");
        format!("a fault in tribunal itself, please report it: {what}")
    })
}
