//! How notes and errors name an operation.
//!
//! Reports show lines, and a user cannot find an operation by its number. So a message has the number only if
//! a program has built the history, or if an error is displayed without its history.

use super::{History, OpId};
use crate::advice::{Phrase, at_line, say};

/// `line 7`, or else `operation 3`.
pub fn place(history: Option<&History>, op: OpId) -> String {
    history.and_then(|history| history.place(op)).unwrap_or_else(|| format!("operation {op}"))
}

/// `the operation on line 7`, or else `operation 3`.
pub fn operation(history: Option<&History>, op: OpId) -> String {
    match history.and_then(|history| history.place(op)) {
        Some(place) => format!("the operation on {place}"),
        None => format!("operation {op}"),
    }
}

/// The same for an error that has kept the line, which is 0 if there is none.
pub(crate) fn on_line(op: OpId, line: u64) -> Phrase {
    if line == 0 { say(format!("operation {op}")) } else { say("the operation on ") + at_line(line) }
}

/// `this operation` in an error that opens with its line, or else `operation 3`.
pub(crate) fn after_line(op: OpId, line: u64) -> String {
    if line == 0 { format!("operation {op}") } else { "this operation".into() }
}

/// The process of an operation: `ann`, or `P3` if its name is a number.
pub fn process(history: &History, op: OpId) -> String {
    let name = history.values().plain(history.process_name(history.process(op)));
    let letter = if name.starts_with(|first: char| first.is_ascii_digit()) { "P" } else { "" };
    format!("{letter}{name}")
}
