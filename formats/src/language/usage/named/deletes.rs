//! Whether deletes report more values than were there.
//!
//! A register has no operation that says "there was a value, and now there is none". A map has one, but fewer models apply to it. So a
//! history stays one of registers, with a warning, unless the times show that these results decide the verdict.
//!
//! A delete that found a value needs a write of its own. That write starts before the delete ends, and is not followed by a change that
//! ends before the delete starts. Deletes are matched in the order of their ends, each with the write that ends first among those, which
//! leaves the most choice to the others. That takes O(n log n).

use super::super::{Op, Record};
use crate::clock::Typed;
use crate::names::{Member, Verb};
use crate::usage::inference::answers::yes_or_no;
use crate::usage::inference::functions::{likely_verb, removes_keys};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;
use tribunal_history::history::{Datum, Function, Outcome};

/// Whole units and their fraction.
type Time = (i64, u32);

const NEVER: Time = (i64::MAX, 0);

/// The operations on a key, each with its start and its end.
#[derive(Default)]
struct Changes {
    writes: Vec<[Time; 2]>,
    /// The deletes that found a value.
    found: Vec<[Time; 2]>,
    /// The writes and deletes that certainly replaced the value.
    certain: Vec<[Time; 2]>,
}

/// Whether some delete says that it found a value.
pub(in crate::language::usage) fn have_results(rows: &[Record], ops: &[Op]) -> bool {
    let first = ops.iter().find(|&&op| is_delete(&rows[op.call]) && found_a_value(rows, op));
    first.is_some_and(|op| rows[op.call].verb() == Some(Verb::Delete) || removes_keys(rows, ops))
}

/// Whether some delete found a value although no write can have left one.
pub(super) fn contradict(rows: &[Record], ops: &[Op]) -> bool {
    if !have_results(rows, ops) {
        return false;
    }

    let mut keys: BTreeMap<Option<&Datum>, Changes> = BTreeMap::new();
    for op in ops {
        let (call, answer) = (&rows[op.call], op.answer.map(|at| &rows[at]));
        let outcome = answer.and_then(Record::outcome).unwrap_or(Outcome::Info);
        if outcome == Outcome::Fail || likely_verb(call).is_some_and(|verb| verb.function().returns_value()) {
            continue;
        }
        let [start, end] = interval(rows, *op);
        let times = [start, if outcome == Outcome::Ok { end } else { NEVER }];
        let changes = keys.entry(call.get(Member::Key)).or_default();
        let is_plain =
            answer.is_some_and(|answer| answer.fields.iter().all(|said| said.value != Datum::Bool(false)));
        if is_delete(call) || is_plain && matches!(likely_verb(call).map(Verb::name), Some("write" | "put")) {
            changes.certain.push(times);
        }
        match is_delete(call) {
            true if outcome == Outcome::Ok && found_a_value(rows, *op) => changes.found.push(times),
            true => {}
            false => changes.writes.push(times),
        }
    }
    keys.into_values().any(|changes| !changes.are_matched())
}

/// A `remove` without an element may be that of a map.
fn is_delete(call: &Record) -> bool {
    match call.verb() {
        Some(Verb::Is(Function::Remove)) => call.some(Member::Value).is_none(),
        verb => verb == Some(Verb::Delete),
    }
}

/// `ok` by itself says only that the request succeeded.
fn found_a_value(rows: &[Record], op: Op) -> bool {
    let Some(answer) = op.answer.map(|at| &rows[at]) else { return false };
    let in_value = answer.get(Member::Value).filter(|_| op.answer != Some(op.call));
    let said = answer.field(Member::Ok).filter(|said| Member::called(&said.name) != Some(Member::Ok));
    let result = answer.get(Member::Result).or(in_value).filter(|result| !matches!(result, Datum::Text(_)));
    result.or(said.map(|said| &said.value)).and_then(yes_or_no) == Some(true)
}

/// The times of an operation. Without times, it overlaps all others.
fn interval(rows: &[Record], op: Op) -> [Time; 2] {
    if op.answer != Some(op.call) {
        return [(op.call as i64, 0), op.answer.map_or(NEVER, |at| (at as i64, 0))];
    }
    let time = |member| Typed::of(rows[op.call].get(member)?).map(Typed::rank);
    [time(Member::Start).unwrap_or_default(), time(Member::End).unwrap_or(NEVER)]
}

impl Changes {
    fn are_matched(mut self) -> bool {
        self.writes.sort_by_rank();
        self.found.sort_by_rank_of(|delete| delete[1]);
        self.certain.sort_by_rank_of(|change| change[1]);
        let mut latest = Time::default();
        for change in &mut self.certain {
            latest = latest.max(change[0]);
            change[0] = latest;
        }

        let mut writes = self.writes.iter().enumerate().peekable();
        let mut unused: BTreeSet<(Time, usize)> = BTreeSet::new();
        self.found.iter().all(|&[start, end]| {
            while let Some((at, write)) = writes.next_if(|(_, write)| write[0] <= end) {
                unused.insert((write[1], at));
            }
            let before = &self.certain[..self.certain.partition_point(|change| change[1] < start)];
            let replaced = before.last().map_or(Time::default(), |change| change[0]);
            unused.range((replaced, 0)..).next().copied().is_some_and(|write| unused.remove(&write))
        })
    }
}
