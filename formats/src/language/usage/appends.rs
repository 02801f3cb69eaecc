//! Appends that return the string or the list: as it was before them, or as they left it.
//!
//! Either says what the key held just after the append. That is checked as a read of its own during the append.

use super::{Op, Record};
use crate::assumption::{Assumption, AssumptionKind};
use crate::mapping::{Effect, Meaning, Rule, Test};
use crate::names::Member;
use rustc_hash::FxHashSet;
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Outcome};

const APPEND: &str = "append";

/// The rule for the results of appends, if most of them end in something that was written.
pub(super) fn infer(rows: &[Record], ops: &[Op], omits_empty: bool) -> Option<Assumption> {
    let has_content = |result: &&Datum| match result {
        Datum::Text(text) => !text.is_empty(),
        result => matches!(result, Datum::List(items) if !items.is_empty()),
    };
    let open = appends(rows, ops).filter(|&(at, _)| rows[at].meaning.is_none());
    let results: Vec<_> =
        open.filter_map(|(at, own)| Some((result(&rows[at], own).filter(has_content)?, own))).collect();
    // A result that only repeats the argument says nothing.
    results.iter().any(|(result, own)| result != own).then_some(())?;

    let updates = ops.iter().map(|op| &rows[op.call]).filter(|call| call.function() != Some("read"));
    let written: FxHashSet<&Datum> = updates.filter_map(|call| call.get(Member::Value)).collect();
    let lengths: BTreeSet<usize> =
        written.iter().map(|value| length(value)).filter(|&length| length > 0).collect();
    let is_content = |result: &Datum| {
        lengths.iter().any(|&length| last(result, length).is_some_and(|last| written.contains(&last)))
    };

    let contents = results.iter().filter(|(result, _)| is_content(result)).count();
    let new = results.iter().filter(|(result, own)| last(result, length(own)).as_ref() == Some(own)).count();
    // Where elements repeat, the old content often ends in the argument too. But only it can be empty.
    let is_empty = |(at, own): (usize, &Datum)| {
        result(&rows[at], own).map_or(omits_empty, |result| !has_content(&result))
    };
    let is_new = 2 * new > contents && !appends(rows, ops).any(is_empty);
    let meaning = if is_new { Meaning::Value } else { Meaning::Previous };

    let when = vec![(Member::F.name().into(), Test::is(Datum::text(APPEND)))];
    let rule = Rule { when, then: Effect { result: Some(meaning), ..Effect::default() } };
    (2 * contents > results.len()).then(|| Assumption::of_rules(AssumptionKind::PreviousValue, [rule]))
}

/// Turns the results that have a meaning into what the appends left. With `omits_empty`, an absent result is the empty string.
pub(super) fn take_results(rows: &mut [Record], ops: &[Op], omits_empty: bool, notes: &mut Vec<String>) {
    let empty = omits_empty.then(|| Datum::text(""));
    let has_lists =
        appends(rows, ops).any(|(at, own)| matches!(result(&rows[at], own), Some(Datum::List(_))));
    let state = |(at, own): (usize, &Datum)| {
        let state = match (rows[at].meaning?, result(&rows[at], own).or(empty.as_ref())?, own) {
            (Meaning::Value, state @ (Datum::Text(_) | Datum::List(_)), _) => state.clone(),
            (Meaning::Previous, Datum::Text(old), Datum::Text(own)) => Datum::text(&format!("{old}{own}")),
            (Meaning::Previous, Datum::List(old), _) => {
                Datum::List(old.iter().chain([own]).cloned().collect())
            }
            (Meaning::Previous, Datum::Null, Datum::Text(_)) if !has_lists => own.clone(),
            (Meaning::Previous, Datum::Null, _) => Datum::List(vec![own.clone()]),
            _ => return None,
        };
        Some((at, state))
    };
    let states: Vec<(usize, Datum)> = appends(rows, ops).filter_map(state).collect();

    if !states.is_empty() {
        notes.push("appends return the content: what each left counts as read during it, by the process CLIENT+result".into());
    }
    for (at, state) in states {
        let row = &mut rows[at];
        row.leave_out(if row.get(Member::Result).is_none() && row.event().is_some() {
            Member::Value
        } else {
            Member::Result
        });
        row.fate.get_or_insert_default().state_after = Some(state);
    }
}

/// The successful appends: the place of each response, and the argument.
fn appends<'r>(rows: &'r [Record], ops: &'r [Op]) -> impl Iterator<Item = (usize, &'r Datum)> {
    let appends = ops.iter().filter(|op| rows[op.call].function() == Some(APPEND));
    appends
        .filter_map(|op| Some((op.answer?, rows[op.call].get(Member::Value)?)))
        .filter(|&(at, _)| rows[at].outcome() == Some(Outcome::Ok))
}

fn result<'r>(response: &'r Record, argument: &Datum) -> Option<&'r Datum> {
    response.get(Member::Result).or(response.some(Member::Value).filter(|&value| value != argument))
}

fn length(value: &Datum) -> usize {
    if let Datum::Text(text) = value { text.len() } else { 1 }
}

/// The last element of a list, or the end of a string with this length.
fn last(content: &Datum, length: usize) -> Option<Datum> {
    match content {
        Datum::List(items) => items.last().cloned(),
        Datum::Text(text) => text.get(text.len().checked_sub(length)?..).map(Datum::text),
        _ => None,
    }
}
