//! Records that have every field, as Go writes its structs: a zero in a field that the function does not use is absent.

use super::{Op, Record};
use crate::assumption::{Assumption, AssumptionKind};
use crate::format::Format;
use crate::mapping::Mapping;
use crate::names::{Member, Verb};
use rustc_hash::FxHashSet;
use std::collections::BTreeMap;
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::{Answer, answers};

/// Whether a value is one that Go gives a field that was never set.
pub(super) fn is_zero(value: &Datum) -> bool {
    matches!(value, Datum::Int(0) | Datum::Bool(false))
        || matches!(value, Datum::Text(text) if text.is_empty())
}

pub(super) fn reads(row: &Record) -> bool {
    row.verb().is_some_and(|verb| verb.function().returns_value())
}

fn says_no(row: &Record) -> bool {
    row.get(Member::Ok) == Some(&Datum::Bool(false))
}

pub(super) fn result(row: &Record) -> Option<&Datum> {
    row.some(Member::Result).or(row.some(Member::Value))
}

pub(super) fn infer(rows: &[Record], format: Format, initial: &[Datum]) -> Option<Assumption> {
    let note =
        "a zero in a field that its function does not use counts as absent, unless [read] has zeros = false";
    let mapping = Mapping { zeros: Some(true), ..Mapping::default() };
    are_structs(rows, format, initial).then(|| Assumption::new(AssumptionKind::Layout, mapping).noted(note))
}

/// Whether the records are such structs: porcupine's; ones in which reads have an argument and updates a result, and these are zero; or
/// ones that all have a yes or no, where a read says no beside a zero that is neither written nor among the `initial` values.
fn are_structs(rows: &[Record], format: Format, initial: &[Datum]) -> bool {
    if format == Format::Porcupine {
        return rows.iter().any(says_no);
    }
    let has_zero = |row: &Record| {
        let (unused, used) =
            if reads(row) { (Member::Value, Member::Result) } else { (Member::Result, Member::Value) };
        row.get(unused).is_some_and(is_zero) && row.get(used).is_some()
    };
    let operations = || rows.iter().filter(|row| row.is_operation());
    if rows.iter().any(reads) && operations().all(has_zero) {
        return true;
    }

    let missing = operations().filter(|row| reads(row) && says_no(row)).find_map(result);
    let may_be_held = |zero: &Datum| {
        let holds = |row: &Record| match row.verb().map(Verb::function) {
            Some(Function::Inc) => true,
            _ => row.verb() != Some(Verb::Delete) && !reads(row) && row.get(Member::Value) == Some(zero),
        };
        initial.contains(zero) || operations().any(holds)
    };
    missing.is_some_and(|found| is_zero(found) && !may_be_held(found))
        && operations().all(|row| matches!(row.get(Member::Ok), Some(Datum::Bool(_))))
}

/// Takes the zeros out of responses where they stand for an argument that is not repeated.
pub(super) fn drop_from_responses(rows: &mut [Record], ops: &[Op]) {
    for &Op { call, answer } in ops {
        let Some(answer) = answer.filter(|&answer| answer != call) else { continue };
        for member in [Member::F, Member::Key, Member::Lock] {
            if rows[call].some(member).is_some() && rows[answer].get(member).is_some_and(is_zero) {
                rows[answer].leave_out(member);
            }
        }
    }

    // A zero beside other values may be what a write has found.
    let updates = ops.iter().filter(|op| rows[op.call].is_plain_update());
    let updates =
        updates.filter(|op| op.answer != Some(op.call) && rows[op.call].some(Member::Value).is_some());
    let responses = Vec::from_iter(updates.filter_map(|op| op.answer));
    if responses
        .iter()
        .all(|&at| rows[at].meaning.is_none() && rows[at].some(Member::Value).is_none_or(is_zero))
    {
        responses.into_iter().for_each(|at| rows[at].leave_out(Member::Value));
    }
}

/// Takes the zeros out that mean nothing. Returns false if further records like these could have changed that.
pub(super) fn drop(rows: &mut [Record], ops: &[Op]) -> bool {
    let mut by_function: BTreeMap<String, Vec<Op>> = BTreeMap::new();
    for &op in ops {
        by_function.entry(rows[op.call].function().unwrap_or_default().into()).or_default().push(op);
    }

    let mut always_refused = Vec::new();
    for ops in by_function.values() {
        let Some(verb) = rows[ops[0].call].verb() else { continue };
        drop_unused(rows, ops, verb);

        let answered: Vec<usize> = ops.iter().filter_map(|op| op.answer).collect();
        if verb.function().returns_value() {
            of_reads(rows, &answered);
        } else if !answers(verb.function()).contains(&Answer::Done)
            && answered.iter().all(|&at| says_no(&rows[at]))
        {
            always_refused.extend(ops);
        }
    }
    of_updates(rows, &always_refused)
}

/// Takes out the fields that this function has no use for, if they are always zero.
fn drop_unused(rows: &mut [Record], ops: &[Op], verb: Verb) {
    let function = verb.function();
    let lines = || ops.iter().flat_map(|op| [Some(op.call), op.answer]).flatten();
    let has = |member| lines().any(|at| rows[at].get(member).is_some());
    let takes_no_value = match function {
        Function::Cas => has(Member::New),
        _ if function.returns_value() => has(Member::Result),
        _ => function.is_sync() || verb == Verb::Delete,
    };
    let is_cas = verb == Verb::Is(Function::Cas);
    let unused = [
        (Member::Value, takes_no_value),
        (Member::Result, !function.returns_value()),
        (Member::Old, !is_cas),
        (Member::New, !is_cas),
    ];

    for (member, _) in unused.into_iter().filter(|unused| unused.1) {
        if lines().all(|at| rows[at].get(member).is_none_or(is_zero)) {
            lines().for_each(|at| rows[at].leave_out(member));
        }
    }
}

/// Go's `value, ok`: a no beside a zero found nothing. But where a no also stands beside a value, reads do not set that field.
fn of_reads(rows: &mut [Record], answered: &[usize]) {
    let is_unused = answered
        .iter()
        .any(|&at| says_no(&rows[at]) && result(&rows[at]).is_some_and(|found| !is_zero(found)));
    for &at in answered {
        let row = &mut rows[at];
        if !says_no(row) {
            continue;
        }
        row.leave_out(Member::Ok);
        if !is_unused && row.outcome() == Some(Outcome::Ok) {
            row.leave_out(Member::Result);
            row.set(Member::Value, Datum::Null);
        }
    }
}

/// Updates that all say no were all refused, or do not set that field. A value of theirs that others saw shows the second. Otherwise
/// the field is left over, and the result is false.
fn of_updates(rows: &mut [Record], ops: &[Op]) -> bool {
    let stores = |op: &&Op| rows[op.call].verb().is_some_and(|verb| verb.function() != Function::Inc);
    let written: FxHashSet<&Datum> =
        ops.iter().filter(stores).filter_map(|op| rows[op.call].some(Member::Value)).collect();
    let shows = |found: &Datum| match found {
        Datum::List(items) if items.iter().any(|item| written.contains(item)) => true,
        found => written.contains(found),
    };
    let saw = |row: &Record| {
        if reads(row) { result(row).is_some_and(shows) } else { row.get(Member::Old).is_some_and(shows) }
    };
    let is_unused = written.is_empty() || rows.iter().any(saw);

    for at in ops.iter().filter_map(|op| op.answer) {
        if is_unused { rows[at].leave_out(Member::Ok) } else { rows[at].release(Member::Ok) }
    }
    is_unused
}
