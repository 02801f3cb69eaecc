//! The parts from which sentences about paths are made.

use crate::notation::{count, did, predicate, who, words};
use std::fmt::Display;
use tribunal_checker::certificate::rules::LOWER_VERSION;
use tribunal_checker::certificate::{Edge, Why};
use tribunal_checker::history::{History, OpId, Value};

/// Of a long path, this many steps are told at each end.
const ENDS: usize = 5;

/// The value that a write or a cas leaves.
pub(super) fn written(history: &History, write: OpId) -> Value {
    history.micros(write).last().map_or(Value::NULL, |step| step.value)
}

/// `P1's write of 2 to x`, or `P1's 3rd write of 2 to x` if it made several.
pub(super) fn name(history: &History, op: OpId) -> String {
    let steps =
        |op: OpId| history.micros(op).map(|step| (step.function, step.key(), step.lock(), step.value));
    let own = history.program_order(history.process(op)).iter().copied();
    let is_alike = |&other: &OpId| {
        steps(other).eq(steps(op)) && history.recorded_version(other) == history.recorded_version(op)
    };
    let alike: Vec<OpId> = own.filter(is_alike).collect();

    let (owner, words) = (format!("{}'s", who(history, op)), words(history, op));
    match (alike.iter().position(|&other| other == op), words.strip_prefix(&owner)) {
        (Some(place), Some(what)) if alike.len() > 1 => format!("{owner} {}{what}", ordinal(place + 1)),
        _ => words,
    }
}

fn ordinal(number: usize) -> String {
    let suffix = match (number % 100, number % 10) {
        (11..=13, _) => "th",
        (_, 1) => "st",
        (_, 2) => "nd",
        (_, 3) => "rd",
        _ => "th",
    };
    format!("{number}{suffix}")
}

/// A path from its first operation to its last: `P1 wrote 1 to x, then released L; after that P2 acquired L`.
pub(super) fn story(history: &History, path: &[Edge]) -> String {
    if path.len() > 2 * ENDS + 1 {
        let [start, end] = [&path[..ENDS], &path[path.len() - ENDS..]].map(|part| story(history, part));
        return format!("{start}; {} later {end}", count(path.len() - 2 * ENDS, "step"));
    }

    let next = |step: &Edge| match step.why {
        Why::ProgramOrder => format!(", then {}", predicate(history, step.to)),
        Why::ReadsFrom => format!("; {}", did(history, step.to)),
        Why::Derived { rule: LOWER_VERSION, .. } => {
            format!("; {}, which is a later version", did(history, step.to))
        }
        Why::Derived { .. } => format!(", which must have been before {}", did(history, step.to)),
        _ => format!("; after that {}", did(history, step.to)),
    };
    path.first().map(|step| did(history, step.from)).into_iter().chain(path.iter().map(next)).collect()
}

/// `a, b and c`.
pub(super) fn listed(items: impl IntoIterator<Item = impl Display>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    match &items[..] {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}
