//! The options of a check, and its result.

use crate::log::Log;
use crate::promise::Promise;
use crate::reason::Reason;
use std::fmt;

/// How to check.
#[derive(Clone, Copy)]
pub struct Options<'a> {
    /// A message counts as lost if the log goes on for this long after it was sent. With 0, only an [`End`](crate::Action::End)
    /// shows a loss.
    pub settle: i64,
    /// Long work calls this from time to time, and stops if it returns true.
    pub stop: &'a dyn Fn() -> bool,
}

impl Default for Options<'_> {
    fn default() -> Self {
        Self { settle: 0, stop: &|| false }
    }
}

/// What a check found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ProtocolJudgement {
    /// The verdict.
    pub verdict: ProtocolDecision,
    /// For a violation in a log: its reason, as data.
    pub reason: Option<Reason>,
    /// No event could have broken the promises.
    pub vacuous: bool,
    /// Additional notes for the reader.
    pub notes: Vec<String>,
}

/// Whether the promises were kept.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProtocolDecision {
    /// All promises were kept. If a schedule was checked for serializability, these are its transactions in a serial order.
    Consistent(Vec<u32>),
    /// A promise was broken.
    Violated(Violation),
    /// [`Options::stop`] ended the check.
    Unknown,
}

/// A broken promise.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// Which one.
    pub promise: Promise,
    /// The event that breaks the promise, then the events that show why.
    pub events: Vec<u32>,
    /// What went wrong, without the last full stop.
    pub text: String,
}

/// Why a log cannot be checked for a promise.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Unfit(pub String);

impl fmt::Display for Unfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Unfit {}

/// The reason why a check ends early.
#[derive(Debug)]
pub(crate) enum Halt {
    Broken(Vec<u32>, Reason),
    Unfit(Unfit),
    Stopped,
}

pub(crate) type Checked<T = ()> = Result<T, Halt>;

pub(crate) fn broken<T>(events: impl Into<Vec<u32>>, reason: Reason) -> Checked<T> {
    Err(Halt::Broken(events.into(), reason))
}

/// The error for an event that lacks information: `line 3: p sent m, but …`.
pub(crate) fn unfit<T>(log: &Log, event: u32, but: &str) -> Checked<T> {
    Err(Halt::Unfit(Unfit(format!("{}: {}, but {but}", log.place(event), log.did(event)))))
}

impl Options<'_> {
    pub(crate) fn go_on(&self) -> Checked {
        if (self.stop)() { Err(Halt::Stopped) } else { Ok(()) }
    }
}
