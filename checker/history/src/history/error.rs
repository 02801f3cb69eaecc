//! Why a recording is not a valid history: what is wrong, where, and how to repair it.

use super::ids::OpId;
use super::mention::{after_line, on_line};
use crate::advice::{Message, Phrase, at_line, say};
use std::fmt;

/// A malformed recording. Lines are 1-based input lines; 0 where the history was built by a program.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum HistoryError {
    /// Two `ok` operations of one process overlap.
    Overlap {
        /// The process, as written.
        process: String,
        /// The operation that starts first.
        first: OpId,
        /// Its line.
        first_line: u64,
        /// The operation that starts before the first has ended.
        second: OpId,
        /// Its line.
        second_line: u64,
        /// When the second starts.
        start: i64,
        /// When the first ends.
        end: i64,
    },
    /// An operation ends before it starts.
    EndBeforeStart {
        /// The operation.
        op: OpId,
        /// Its line.
        line: u64,
        /// Its start.
        start: i64,
        /// Its end.
        end: i64,
    },
    /// Some operations have times and some have none.
    MixedTimes {
        /// The first operation that differs.
        op: OpId,
        /// Its line.
        line: u64,
        /// An operation before it.
        other: OpId,
        /// The line of that one.
        other_line: u64,
        /// `"no"` or `"recorded"`: what `op` has.
        found: &'static str,
        /// What `other` has.
        contrary: &'static str,
    },
    /// An `ok` operation of a timed history has no end.
    NoEnd {
        /// The operation.
        op: OpId,
        /// Its line.
        line: u64,
    },
    /// An operation has an end but no start.
    NoStart {
        /// The operation.
        op: OpId,
        /// Its line.
        line: u64,
    },
    /// A response without its invocation.
    NoCall {
        /// The process, as written.
        process: String,
        /// The line of the response.
        line: u64,
    },
    /// A process invokes while its previous call is in flight.
    StillInFlight {
        /// The process, as written.
        process: String,
        /// The line of the new call.
        line: u64,
        /// The line of the call in flight.
        pending_line: u64,
    },
    /// A response whose function differs from that of its invocation.
    WrongResponse {
        /// The process, as written.
        process: String,
        /// The line of the response.
        line: u64,
        /// The line of the call.
        call_line: u64,
        /// The function that was invoked.
        expected: &'static str,
        /// The function that answered.
        found: &'static str,
    },
    /// A replica's log names an operation that is not a write before it.
    BadLog {
        /// The line of the log.
        line: u64,
        /// The replica, as written.
        replica: String,
        /// What it names.
        op: OpId,
        /// What is wrong with it.
        why: &'static str,
    },
    /// The order of a key's versions names an operation that made none of them.
    BadVersions {
        /// The key, as written.
        key: String,
        /// What they name.
        op: OpId,
        /// What is wrong with it.
        why: &'static str,
    },
    /// A lease ends at a given time, but the events have no times.
    NoClock {
        /// The operation.
        op: OpId,
        /// Its line.
        line: u64,
    },
    /// More than 2^32 - 1 operations or micro-operations.
    TooLong {
        /// The line that exceeded the limit.
        line: u64,
    },
}

impl HistoryError {
    /// The 1-based line at which the recording goes wrong (for two operations that do not agree, the later one's); 0
    /// where the history was built by a program.
    #[must_use]
    pub fn line(&self) -> u64 {
        match *self {
            Self::Overlap { first_line, second_line, .. } => first_line.max(second_line),
            Self::EndBeforeStart { line, .. }
            | Self::MixedTimes { line, .. }
            | Self::NoEnd { line, .. }
            | Self::NoStart { line, .. }
            | Self::NoCall { line, .. }
            | Self::StillInFlight { line, .. }
            | Self::WrongResponse { line, .. }
            | Self::BadLog { line, .. }
            | Self::NoClock { line, .. }
            | Self::TooLong { line } => line,
            Self::BadVersions { .. } => 1,
        }
    }
}

#[doc(hidden)]
impl HistoryError {
    /// What is wrong, without its line and its remedy.
    pub fn problem(&self) -> Phrase {
        match self {
            Self::Overlap { process, first, first_line, second, second_line, start, end } => {
                let both = match (*first_line, *second_line) {
                    (0, _) | (_, 0) => say(format!("operations {first} and {second}")),
                    (one, other) if one == other => say("two operations").aside(at_line(one)),
                    (one, other) => say("two operations").aside(at_line(one) + " and " + at_line(other)),
                };
                both + format!(
                    " of process {process} overlap: the later starts at {start}, before the earlier has \
                     ended at {end}"
                )
            }
            Self::EndBeforeStart { op, line, start, end } => {
                say(format!("{} ends at {end}, before its start at {start}", after_line(*op, *line)))
            }
            Self::MixedTimes { op, line, other, other_line, found, contrary } => {
                say(format!("{} has {found} times but ", after_line(*op, *line)))
                    + on_line(*other, *other_line)
                    + format!(" {contrary}")
            }
            Self::NoEnd { op, line } => say(after_line(*op, *line)) + " is ok but has no \"end\"",
            Self::NoStart { op, line } => say(after_line(*op, *line)) + " has an \"end\" but no \"start\"",
            Self::NoCall { process, .. } => {
                say(format!("process {process} got a response but has no call in flight"))
            }
            Self::StillInFlight { process, pending_line, .. } => {
                say(format!("process {process} makes a call while its call of "))
                    + at_line(*pending_line)
                    + " is in flight"
            }
            Self::WrongResponse { process, call_line, expected, found, .. } => {
                say(format!("process {process} invoked {expected}")).aside(at_line(*call_line))
                    + format!(" but got a response to {found}")
            }
            Self::BadLog { replica, op, why, .. } => {
                say(format!("the log of replica {replica} names operation {op}, {why}"))
            }
            Self::BadVersions { key, op, why } => {
                say(format!("the order of versions of {key} names operation {op}, {why}"))
            }
            Self::NoClock { op, line } => {
                say(after_line(*op, *line)) + " says until when it lasts, but the events have no \"time\""
            }
            Self::TooLong { .. } => say("a history holds at most 4,294,967,294 operations"),
        }
    }

    /// What it says after its line.
    pub fn message(&self) -> Message {
        let problem = self.problem();
        match self {
            Self::Overlap { .. } => Message::new(problem + "; a process does one thing at a time"),
            Self::EndBeforeStart { .. } => Message::new(problem).help(
                "take both from one clock that never goes back (a monotonic clock), or swap \"start\" and \
                 \"end\"",
            ),
            Self::MixedTimes { .. } => {
                Message::new(problem).help("give every operation of a history times, or none")
            }
            Self::NoEnd { .. } => {
                Message::new(problem).help("record when it returned, or give it \"outcome\":\"info\"")
            }
            Self::NoStart { .. } => Message::new(problem).help("record both, or neither"),
            Self::NoCall { .. } => Message::new(problem + "; its invocation must stand before it"),
            Self::StillInFlight { .. } => Message::new(
                problem
                    + "; a process does one thing at a time (a call whose fate is unknown needs an \
                 \"info\" line first)",
            ),
            Self::NoClock { .. } => Message::new(problem).help("record it with every event"),
            Self::TooLong { .. } => Message::new(problem).help("split it into one file for each key"),
            Self::WrongResponse { .. } | Self::BadLog { .. } | Self::BadVersions { .. } => {
                Message::new(problem)
            }
        }
    }

    /// The same with its line.
    pub fn placed_message(&self) -> Message {
        match self {
            // The first names two lines, and the second concerns the header.
            Self::Overlap { .. } | Self::BadVersions { .. } => self.message(),
            _ => self.message().after(at_line(self.line()) + ": "),
        }
    }
}

impl fmt::Display for HistoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.placed_message())
    }
}

impl std::error::Error for HistoryError {}
