//! Whether results are values or say something else. The rules are [those of registers](crate::usage::inference::answers::old_values).

use super::super::{Field, Record};
use super::Words;
use super::errors::word;
use super::fields::place;
use super::operation::Operation;
use super::types::Type;
use super::wrong_call;
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::FormatError;
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Meaning, Test};
use crate::names::{Member, Verb};
use crate::usage::inference::answers::old_values::{Promise, Results, Returned, Stored};
use crate::usage::inference::answers::{
    as_recorded, is_built_of, means, of_error_words, rule_for, yes_or_no,
};
use crate::words::answers::{Tells, as_result};
use rustc_hash::FxHashSet;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, History, Outcome};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Returns};

const WRITE: Verb = Verb::Is(Function::Write);

/// The calls of a map that return the old value, and what they are to a register.
const RETURNING: [(&str, Verb); 4] = [
    ("get-and-set", WRITE),
    ("get-or-set", Verb::PutIfAbsent),
    ("get-and-delete", Verb::Delete),
    ("replace", WRITE),
];

/// The values that operations pass to their store, and those that it begins with.
pub(super) fn stored<'o>(
    all: &'o [Operation<'_>],
    kinds: &[Type<'_>],
    words: &Words,
    initial: &'o [Datum],
) -> Stored<'o> {
    let stores = |kind: &Type<'_>, call: &Call| {
        place(call, "value").is_some() || kind.definition.is_own && !call.parameters.is_empty()
    };
    // For each function that stores: the most arguments that it takes.
    let arity = |word| {
        let calls = kinds
            .iter()
            .flat_map(|kind| kind.calls(word, words).into_iter().filter(|call| stores(kind, call)));
        Some((word, calls.map(|call| call.parameters.len()).max()?))
    };
    let arities: BTreeMap<&str, usize> = words.iter().map(String::as_str).filter_map(arity).collect();

    let mut values = Vec::from_iter(initial);
    for op in all {
        let Some(&arity) = arities.get(op.word) else { continue };
        values.extend(op.arguments.iter().map(|(_, value)| value).chain(&op.value));
        if let Some(Datum::List(arguments)) = op.value.as_ref().filter(|_| arity > 1) {
            values.extend(arguments);
        }
    }
    values.into_iter().collect()
}

/// Marks the results that nobody stored, and decides what the functions return that name several calls, such as `put` and `take`.
/// Returns the doubts about that.
///
/// # Errors
/// If the responses of a write repeat its argument, but one has another value.
pub(super) fn classify(
    all: &mut [Operation<'_>],
    rows: &[Record],
    kinds: &[Type<'_>],
    words: &Words,
    initial: &[Datum],
) -> Result<Vec<Assumption>, FormatError> {
    let stored = stored(all, kinds, words, initial);
    let appends = words.contains("append");
    let is_written = |value: &Datum| {
        stored.contains(value) || appends && is_built_of(value, &|part| stored.contains(part))
    };
    let is_unwritten = |op: &Operation<'_>| {
        op.meaning != Some(Meaning::Value) && !op.result.iter().chain(&op.value).take(1).any(is_written)
    };
    let unwritten = Vec::from_iter(all.iter().map(is_unwritten));

    let mut by_word: BTreeMap<&str, Vec<&Operation<'_>>> = BTreeMap::new();
    for op in all.iter().filter(|op| is_open(op, rows)) {
        by_word.entry(op.word).or_default().push(op);
    }
    let mut doubts = Vec::new();
    let mut returns = BTreeMap::new();
    for (word, group) in by_word {
        let built_in = kinds.iter().filter(|kind| !kind.definition.is_own);
        let calls = Vec::from_iter(
            built_in.flat_map(|kind| kind.definition.calls()).filter(|call| call.is_called(word)),
        );
        let may_return = |returns| calls.iter().any(|call| call.returns == returns);
        if may_return(Returns::Value) && may_return(Returns::List) {
            returns.insert(word, one_or_several(group.iter().filter_map(|op| op.result.as_ref()), &stored));
        } else if are_old_values(group, rows, &calls, &stored, &mut doubts)? {
            returns.insert(word, Some(Returns::Value));
        }
    }

    for (op, is_unwritten) in all.iter_mut().zip(unwritten) {
        op.is_unwritten = is_unwritten;
        op.returns =
            returns.get(op.word).copied().flatten().filter(|_| op.result.is_some() && is_open(op, rows));
    }
    Ok(doubts)
}

/// Whether an operation has succeeded, and returned something whose meaning no rule gives.
fn is_open(op: &Operation<'_>, rows: &[Record]) -> bool {
    let repeats = || !op.is_one_line && result_field(op, rows).is_some();
    op.outcome == Outcome::Ok && op.meaning.is_none() && (op.result.is_some() || repeats())
}

/// The response of an operation, and the field in which it would have its result.
fn result_field<'r>(op: &Operation<'_>, rows: &'r [Record]) -> Option<(&'r Record, &'r Field)> {
    let response = op.response(rows)?;
    Some((response, response.field(Member::Result).or(response.field(Member::Value))?))
}

/// Whether the lists that a function returns were each stored as one value, or are batches of values.
fn one_or_several<'r>(
    mut results: impl Iterator<Item = &'r Datum> + Clone,
    stored: &Stored<'_>,
) -> Option<Returns> {
    // An empty list is more likely a batch.
    let is_one = |result: &Datum| {
        *result == Datum::Null || stored.contains(result) && *result != Datum::List(Vec::new())
    };
    let is_batch = |result: &Datum| matches!(result, Datum::List(items) if items.iter().all(|item| stored.contains(item)));
    let mut others = results.clone().filter(|result| !is_one(result));

    if others.clone().next().is_none() {
        Some(Returns::Value)
    } else if others.any(is_batch) && results.all(|result| matches!(result, Datum::List(_) | Datum::Null)) {
        Some(Returns::List)
    } else {
        None
    }
}

/// Whether the operations of one function, which is one of these calls, return the values that they found.
fn are_old_values(
    mut group: Vec<&Operation<'_>>,
    rows: &[Record],
    calls: &[&Call],
    stored: &Stored<'_>,
    doubts: &mut Vec<Assumption>,
) -> Result<bool, FormatError> {
    let Some(&(name, verb)) = RETURNING.iter().find(|(name, _)| calls.iter().any(|call| call.name == *name))
    else {
        return Ok(false);
    };
    let is_certain = name == "replace" || calls.iter().all(|call| call.returns == Returns::Value);
    // Java's `remove(key, value)` and `replace(key, old, new)` are other calls.
    group.retain(|op| match &op.value {
        Some(Datum::List(_)) if name == "replace" => false,
        value => verb != Verb::Delete || value.as_ref().is_none_or(|value| *value == Datum::Null),
    });
    let are_echoes = group.iter().all(|op| op.result.is_none());
    group.retain(|op| are_echoes || op.result.is_some());
    let Some((response, field)) = group.first().and_then(|op| result_field(op, rows)) else {
        return Ok(false);
    };
    if is_certain && !are_echoes {
        return Ok(false);
    }

    let returned = group.iter().filter_map(|op| {
        let value = op.result.as_ref().or(op.value.as_ref())?;
        Some(Returned {
            value,
            is_echo: *value != Datum::Null && op.value.as_ref() == Some(value),
            weight: 1,
        })
    });
    let results = Results {
        verb: if is_certain { WRITE } else { verb },
        promise: if is_certain { Promise::OldValue } else { Promise::of(group[0].word, verb) },
        all: returned.collect(),
        are_in_value: field.member == Some(Member::Value),
        has_refusals: group.iter().any(|op| op.ok == Some(false)),
        is_beside_void: false,
    };
    if results.repeat_arguments()
        && let Some(stray) = results.all.iter().position(|result| !result.is_echo)
    {
        let found = format!("{} with the answer {}", group[0].word, results.all[stray].value);
        return Err(wrong_call(group[stray].line, found, "its argument, as in the other responses"));
    }

    let choice = results.choose(stored);
    let name = response.recorded().unwrap_or_default();
    let values = || results.all.iter().map(|result| result.value);
    // A map checks a null in any case.
    if values().any(|value| *value != Datum::Null) {
        doubts.extend(results.doubt(
            choice,
            (name, &Test::is(Datum::text(name))),
            &field.name,
            response.line,
        ));
    }

    // A count or an object fits only the call that returns the old value. But the first such call would have found nothing.
    let is_flag = |value: &Datum| {
        matches!(value, Datum::Bool(_))
            || word(value).is_some()
            || verb != WRITE && yes_or_no(value).is_some()
    };
    if !choice.are_old && !are_echoes && values().all(|value| *value != Datum::Null) && !values().all(is_flag)
    {
        let hint = |case, meaning| {
            Hint::rule(case, rule_for([response], &field.name, Test::Present(true), means(meaning)))
        };
        let subject = format!("{} of `{name}`", quoted(&field.name));
        let taken = hint("it is the previous value", Meaning::Previous);
        let assumption = Assumption::about(AssumptionKind::PreviousValue, subject, response.line, taken);
        doubts
            .push(assumption.or(hint("it does not matter", Meaning::Ignored), Risk::MayAccuse).by_default());
    }
    Ok(choice.are_old)
}

/// The doubts about results that their calls do not check as they were recorded, or that may be no values.
pub(super) fn doubts(
    all: &[Operation<'_>],
    rows: &[Record],
    kind: Type<'_>,
    has_header: bool,
) -> Vec<Assumption> {
    let succeeded = || all.iter().filter(|op| op.outcome == Outcome::Ok && op.tells.is_none());
    let returns_data = |op: &&Operation<'_>| matches!(op.call().returns, Returns::Value | Returns::Versioned);
    let unwritten =
        succeeded().filter(|op| op.is_unwritten).filter(returns_data).filter_map(|op| result_field(op, rows));
    let (nothing, mut others): (Vec<_>, Vec<_>) =
        unwritten.partition(|(_, field)| word(&field.value) == Some(Tells::Nothing));

    let mut doubts = Vec::from_iter(as_recorded(nothing).filter(|_| has_header));
    if kind.definition.is_own {
        return doubts;
    }
    others.retain(|(row, field)| row.meaning.is_none() && as_result(&field.value, has_header).is_some());
    doubts.extend(of_error_words(&others));

    // An `insert` that always says yes fits a plain write too, which is the first call of that name.
    let conditional = kind.definition.call("set-if-absent");
    let mut confirmed =
        succeeded().filter(|op| op.call().name == "set" && op.result == Some(Datum::Bool(true)));
    if let Some(response) = confirmed
        .find(|op| conditional.is_some_and(|call| call.is_called(op.word)))
        .and_then(|op| op.response(rows))
    {
        let name = response.recorded().unwrap_or_default();
        let hint = |case: &str, meant| Hint { case: case.into(), ..Hint::function(name, meant) };
        let taken = hint("it has no condition", "set");
        let assumption =
            Assumption::about(AssumptionKind::FunctionName, format!("`{name}`"), response.line, taken);
        doubts.push(
            assumption
                .or(hint("it writes only where nothing is", "set-if-absent"), Risk::MayHide)
                .by_default(),
        );
    }
    doubts
}

/// Gives null to the updates of a data frame that lack their old value, if others of their function have one.
/// A row of a frame, which has no text, has no other way to say null.
pub(super) fn fill_missing_cells(all: &mut [Operation<'_>], rows: &[Record]) {
    if all.iter().any(|op| !rows[op.op.call].text.is_empty()) {
        return;
    }
    let returning: BTreeSet<&str> = all.iter().filter(|op| op.result.is_some()).map(|op| op.word).collect();
    for op in all.iter_mut().filter(|op| op.outcome == Outcome::Ok && returning.contains(op.word)) {
        let call = op.call();
        if call.returns == Returns::Value && !call.looks() && !call.parameters.is_empty() {
            op.result.get_or_insert(Datum::Null);
        }
    }
}

/// Whether a history that was read line by line has an object or a word in place of a value, and nobody stored that.
pub(in crate::language::usage) fn has_odd_results(history: &History) -> bool {
    let Some(kind) = history.declared_spec().and_then(SpecKind::named).and_then(Type::built_in) else {
        return false;
    };
    let values = history.values();
    let returning = kind.definition.calls().filter(|call| call.returns == Returns::Value);
    let names = Vec::from_iter(returning.filter_map(|call| values.find(&Datum::text(call.name))));

    let calls = || history.ops().filter_map(|op| history.call_values(op));
    let results = calls().filter(|[name, ..]| names.contains(name)).map(|[.., result]| result);
    let mut results: FxHashSet<_> = results.filter(|result| result.as_small_int().is_none()).collect();
    for [_, _, argument, _] in calls() {
        results.remove(&argument);
    }
    let mut results = results.into_iter().filter_map(|result| values.get(result));
    results.any(|result| matches!(result, Datum::Map(_)) || as_result(&result, false).is_some())
}
