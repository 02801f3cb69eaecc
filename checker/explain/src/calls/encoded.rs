//! Explanations for specs that are checked in an encoded form, in the words of their calls.
//!
//! A map or a lock is checked as registers with compare-and-set, and a priority queue by the ranks of its
//! values. The counterexample holds for the calls too, but its sentences would name operations and values
//! that the caller has never seen.

use super::{LONG, call_name, call_text};
use crate::explanation::Explanation;
use crate::justification::Justification;
use crate::notation::who;
use crate::text::clean;
use tribunal_checker::engine::CallRecording;
use tribunal_checker::history::{Datum, Function, History, OpId};

/// The summary lists at most this many calls beside the wrong one.
const LISTED: usize = 2;

/// Whether the shown operations mean nothing to the caller.
pub(super) fn is_encoded(recording: &CallRecording<'_>, history: &History, shown: &[OpId]) -> bool {
    recording.is_encoded_as_registers() || shown.iter().any(|&op| unranked(history, op).is_some())
}

/// The caller's name of an operation's value, if the history has it beside a rank.
fn unranked(history: &History, op: OpId) -> Option<String> {
    if !matches!(history.function(op), Function::Insert | Function::Poll) {
        return None;
    }
    let Datum::List(mut pair) = history.values().get(history.micro(op).value)? else { return None };
    match pair.pop()? {
        Datum::Text(name) => Some(clean(&name).into_owned()),
        number => Some(number.to_string()),
    }
}

/// A note about the shown operations, without their ranks.
pub fn without_ranks(history: &History, shown: &[OpId], note: &str) -> String {
    let mut note = note.to_owned();
    for &op in shown {
        if let Some(name) = unranked(history, op) {
            note = note.replace(&history.values().display(history.micro(op).value), &name);
        }
    }
    note
}

/// Keeps the counterexample, and replaces its words.
pub(super) fn decode(recording: &CallRecording<'_>, history: &History, encoded: Explanation) -> Explanation {
    let name = |&op: &OpId| call_name(&recording.calls, op, sentence(recording, history, op));

    // Registers hold the caller's values, but only a read has one as its result.
    let has_values = recording.is_encoded_as_registers();
    let is_read = encoded.guilty.iter().all(|&op| history.function(op) == Function::Read);
    let walked = encoded.walk.iter().flat_map(|walk| &walk.steps).map(|(op, _)| op);
    let only_walked = walked.filter(|op| !encoded.operations.contains(op));

    Explanation {
        summary: summary(recording, history, &encoded),
        names: encoded.operations.iter().chain(only_walked).map(name).collect(),
        details: Vec::new(),
        instead: encoded.instead.filter(|_| is_read),
        lane: encoded.lane.filter(|_| has_values),
        walk: encoded.walk.filter(|_| has_values),
        ..encoded
    }
}

/// Gives the order that explains a pass the same words.
pub fn justify_in_own_words(
    recording: &CallRecording<'_>,
    history: &History,
    justification: &mut Justification,
) {
    for list in &mut justification.lists {
        if is_encoded(recording, history, &Vec::from_iter(list.items.iter().map(|item| item.operation))) {
            list.items.iter_mut().for_each(|item| item.text = sentence(recording, history, item.operation));
        }
    }
}

fn sentence(recording: &CallRecording<'_>, history: &History, op: OpId) -> String {
    format!("{} called {}", who(history, op), call_text(&recording.calls[op.index()], LONG))
}

fn summary(recording: &CallRecording<'_>, history: &History, encoded: &Explanation) -> String {
    let Some(wrong) = encoded.guilty.first() else { return "no order explains all results".into() };
    let call =
        |op: &OpId| format!("{}'s {}", who(history, *op), call_text(&recording.calls[op.index()], LONG));
    let others = Vec::from_iter(encoded.operations.iter().filter(|&op| op != wrong).map(call));

    let company = match others.len() {
        _ if !encoded.complete => " together with all other calls".to_owned(),
        0 => String::new(),
        1..=LISTED => format!(" together with {}", others.join(" and ")),
        count => format!(" together with the {count} other calls shown"),
    };
    format!("{} fits in no order{company}", call(wrong))
}
