//! Checks what happens inside a distributed system: messages and their logical clocks, write-ahead logs, elections, mutual
//! exclusion, schedules of transactions, atomic commit, and checkpoints.
//!
//! A [`Log`] is a list of events. [`check`] reports whether it keeps some [`Promises`]. [`definition`] states each promise again
//! as a formula about one event, and shares no procedure with `check`. It verifies evidence, and tests compare the two.
//!
//! # Examples
//! ```
//! use tribunal_protocols::{Action, Event, Log, Options, Promise, ProtocolDecision, check};
//!
//! let mut log = Log::default();
//! for (process, action, message) in
//!     [("p", Action::Send, "a"), ("p", Action::Send, "b"), ("q", Action::Receive, "b"), ("q", Action::Receive, "a")]
//! {
//!     let event = Event { subject: log.name(message), ..Event::new(action, log.process(process)) };
//!     log.push(event);
//! }
//! let report = check(&log, Promise::Fifo.into(), &Options::default())?;
//! let ProtocolDecision::Violated(violation) = report.verdict else { panic!("b overtook a") };
//! assert_eq!(violation.text, "q received b before a, but p sent a first");
//! # Ok::<(), tribunal_protocols::Unfit>(())
//! ```

mod check;
mod checkpoints;
mod commit;
pub mod definition;
pub mod diagram;
mod election;
mod exclusion;
pub mod figure;
mod graph;
mod links;
mod log;
mod messages;
mod names;
mod outages;
mod promise;
mod real_time;
pub mod reason;
mod roles;
mod schedule;
mod verdict;
mod wal;
mod words;

pub use check::{applies, check, usual};
pub use checkpoints::recovery_line;
pub use log::{Action, Event, Log, NONE};
pub use promise::{About, Promise, Promises, Topic};
pub use real_time::{Ranked, inversion};
pub use roles::Roles;
pub use verdict::{Options, ProtocolDecision, ProtocolJudgement, Unfit, Violation};
