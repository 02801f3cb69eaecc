//! The results of calls that are identified by name, where they may be values or say something else.

use super::super::answers::as_recorded;
use super::super::answers::old_values::{Promise, Results, Returned, Stored};
use super::super::{Field, Op, Record};
use super::errors::word;
use super::heard::Heard;
use super::members::place;
use super::types::Type;
use super::{Reading, wrong_call};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::FormatError;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Test};
use crate::names::{Member, Verb};
use crate::words::answers::Tells;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::named::{Call, Definition, Returns};

/// The calls of a map that return the old value, and share a name with one that does not.
const RETURNING: [(&str, Verb); 3] = [
    ("get-and-set", Verb::Is(Function::Write)),
    ("get-or-set", Verb::PutIfAbsent),
    ("get-and-delete", Verb::Delete),
];

/// Decides what the words return that name several calls, such as `put`, `remove` and `take`. Returns the
/// doubts about that.
///
/// # Errors
/// If the responses of a write repeat its argument, but one has another value.
pub(super) fn choose(
    all: &mut [Heard<'_>],
    kinds: &[Type<'_>],
    (rows, ops): (&[Record], &[Op]),
    initial: &[Datum],
) -> Result<Vec<Assumption>, FormatError> {
    let types =
        Vec::from_iter(kinds.iter().map(|kind| kind.definition).filter(|definition| !definition.is_own));
    let mut by_word: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (at, op) in all.iter().enumerate() {
        if op.outcome == Outcome::Ok && op.result.is_some() && op.meaning.is_none() {
            by_word.entry(op.word).or_default().push(at);
        }
    }

    let stored = LazyCell::new(|| stored_values(all, &types, initial));
    let mut doubts = Vec::new();
    let mut chosen = Vec::new();
    for (word, mut group) in by_word {
        let calls =
            Vec::from_iter(types.iter().flat_map(|of| of.calls()).filter(|call| call.is_called(word)));
        let may_return = |returns| calls.iter().any(|call| call.returns == returns);
        if may_return(Returns::Value) && may_return(Returns::List) {
            let results = group.iter().filter_map(|&at| all[at].result.as_ref());
            chosen.push((one_or_several(results, &stored), group));
            continue;
        }

        let Some(verb) = verb_of(&calls) else { continue };
        // Java's `remove(key, value)` is another call.
        group.retain(|&at| {
            verb != Verb::Delete || all[at].value.as_ref().is_none_or(|value| *value == Datum::Null)
        });
        let Some((response, said)) = group.first().and_then(|&at| result_field(rows, ops[at])) else {
            continue;
        };

        let results = results_of(all, &group, verb, said.member == Some(Member::Value));
        if results.repeat_arguments()
            && let Some(stray) = results.all.iter().position(|result| !result.is_echo)
        {
            let found = format!("{word} with the answer {}", results.all[stray].value);
            return Err(wrong_call(all[group[stray]].line, found, "its argument, as in the other responses"));
        }

        let choice = results.choose(&stored);
        let name = response.recorded().unwrap_or(word);
        // A map checks a null in any case.
        if results.all.iter().any(|result| *result.value != Datum::Null) {
            let functions = Test::is(Datum::text(name));
            doubts.extend(results.doubt(choice, (name, &functions), &said.name, response.line));
        }
        if choice.are_old {
            chosen.push((Some(Returns::Value), group));
        }
    }

    for (returns, group) in chosen {
        group.into_iter().for_each(|at| all[at].returns = returns);
    }
    Ok(doubts)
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
    let mut others = results.clone().filter(|result| !is_one(result));
    let is_batch = |result: &Datum| match result {
        Datum::List(items) => items.iter().all(|item| stored.contains(item)),
        _ => false,
    };

    if others.clone().next().is_none() {
        Some(Returns::Value)
    } else if others.any(is_batch) && results.all(|result| matches!(result, Datum::List(_) | Datum::Null)) {
        Some(Returns::List)
    } else {
        None
    }
}

/// What some calls of one name do, if one of them returns the old value and another does not.
fn verb_of(calls: &[&Call]) -> Option<Verb> {
    let (_, verb) = RETURNING.iter().find(|(name, _)| calls.iter().any(|call| call.name == *name))?;
    if calls.iter().all(|call| call.returns == Returns::Value) { None } else { Some(*verb) }
}

fn result_field(rows: &[Record], op: Op) -> Option<(&Record, &Field)> {
    let response = &rows[op.answer?];
    Some((response, response.field(Member::Result).or(response.field(Member::Value))?))
}

fn results_of<'h>(all: &'h [Heard<'_>], group: &[usize], verb: Verb, are_in_value: bool) -> Results<'h> {
    let ops = || group.iter().map(|&at| &all[at]);
    let returned = |op: &'h Heard<'_>| {
        let value = op.result.as_ref().unwrap_or(&Datum::Null);
        Returned { value, is_echo: *value != Datum::Null && op.value.as_ref() == Some(value), weight: 1 }
    };
    Results {
        verb,
        promise: Promise::of(all[group[0]].word, verb),
        all: ops().map(returned).collect(),
        are_in_value,
        has_refusals: ops().any(|op| op.ok == Some(false)),
        is_beside_void: false,
    }
}

fn stored_values<'h>(all: &'h [Heard<'_>], types: &[&Definition], initial: &'h [Datum]) -> Stored<'h> {
    let mut calls = BTreeMap::new();
    let mut values = Vec::from_iter(initial);
    for op in all {
        let storing = |of: &&Definition| {
            let meant = of.meant(op.word, &|_| false);
            of.calls().find(|call| {
                (meant == Some(call.name) || call.is_called(op.word)) && place(call, "value").is_some()
            })
        };
        let find = || types.iter().find_map(storing);
        let Some(call) = *calls.entry(op.word).or_insert_with(find) else { continue };

        values.extend(op.members.iter().map(|(_, value)| value));
        match &op.value {
            Some(Datum::List(pair)) if call.name == "cas" => values.extend(pair),
            value => values.extend(value),
        }
    }
    values.into_iter().collect()
}

/// The doubts about results that their calls do not check as they were recorded.
pub(super) fn doubts(
    all: &[Heard<'_>],
    (kind, calls): (Type<'_>, &[Reading]),
    (rows, ops): (&[Record], &[Op]),
    (has_header, initial): (bool, &[Datum]),
) -> Vec<Assumption> {
    let mut doubts = Vec::new();
    if has_header {
        doubts.extend(words_for_nothing(all, calls, rows, ops));
    }
    if kind.definition.is_own {
        return doubts;
    }

    let mut echoes: BTreeMap<&str, Vec<(&Record, Returned<'_>)>> = BTreeMap::new();
    let mut confirmed = None;
    for ((heard, (call, _)), &op) in
        all.iter().zip(calls).zip(ops).filter(|((heard, _), _)| heard.outcome == Outcome::Ok)
    {
        let Some((response, said)) = result_field(rows, op) else { continue };
        if call.name == "set" && heard.result == Some(Datum::Bool(true)) {
            let is_conditional =
                kind.definition.call("set-if-absent").is_some_and(|other| other.is_called(heard.word));
            confirmed = confirmed.or(if is_conditional { Some(response) } else { None });
        } else if call.returns == Returns::Value
            && !call.looks()
            && !heard.is_one_line
            && heard.result.is_none()
            && heard.value.as_ref() == Some(&said.value)
        {
            echoes
                .entry(heard.word)
                .or_default()
                .push((response, Returned { value: &said.value, is_echo: true, weight: 1 }));
        }
    }

    doubts.extend(confirmed.map(may_be_conditional));
    let stored = LazyCell::new(|| stored_values(all, &[kind.definition], initial));
    for responses in echoes.into_values() {
        let first = responses[0].0;
        let name = first.recorded().unwrap_or_default();
        let results = Results {
            verb: Verb::Is(Function::Write),
            promise: Promise::OldValue,
            all: responses.iter().map(|&(_, result)| result).collect(),
            are_in_value: true,
            has_refusals: false,
            is_beside_void: false,
        };
        let choice = results.choose(&stored);
        doubts.extend(results.doubt(
            choice,
            (name, &Test::is(Datum::text(name))),
            Member::Value.name(),
            first.line,
        ));
    }
    doubts
}

/// Gives null to the updates of a data frame that lack their old value, if others of their function have one.
/// A row of a frame, which has no text, has no other way to say null.
pub(super) fn fill_missing_cells(all: &mut [Heard<'_>], calls: &[Reading], rows: &[Record], ops: &[Op]) {
    if ops.iter().any(|op| !rows[op.call].text.is_empty()) {
        return;
    }

    let returning: BTreeSet<&str> = all.iter().filter(|op| op.result.is_some()).map(|op| op.word).collect();
    for (op, (call, _)) in all.iter_mut().zip(calls) {
        let takes_value = !call.looks() && !call.parameters.is_empty();
        if call.returns == Returns::Value
            && takes_value
            && op.outcome == Outcome::Ok
            && returning.contains(op.word)
        {
            op.result.get_or_insert(Datum::Null);
        }
    }
}

/// An `insert` that always says yes fits a plain write too, which is the first call of that name.
fn may_be_conditional(response: &Record) -> Assumption {
    let name = response.recorded().unwrap_or_default();
    let taken = Hint { case: "it has no condition".into(), ..Hint::function(name, "set") };
    let other =
        Hint { case: "it writes only where nothing is".into(), ..Hint::function(name, "set-if-absent") };
    Assumption::about(AssumptionKind::FunctionName, format!("`{name}`"), response.line, taken)
        .or(other, Risk::MayHide)
        .by_default()
}

/// The doubt about results such as `"nil"` that are read as null.
fn words_for_nothing(
    all: &[Heard<'_>],
    calls: &[Reading],
    rows: &[Record],
    ops: &[Op],
) -> Option<Assumption> {
    let is_replaced = |op: &Heard<'_>, call: &Call, said: &Field| {
        op.outcome == Outcome::Ok
            && op.is_strange
            && matches!(call.returns, Returns::Value | Returns::Versioned)
            && word(&said.value) == Some(Tells::Nothing)
    };
    let results = all.iter().zip(calls).zip(ops).filter_map(|((heard, (call, _)), &op)| {
        result_field(rows, op).filter(|(_, said)| is_replaced(heard, call, said))
    });
    as_recorded(results)
}
