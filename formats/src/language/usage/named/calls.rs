//! Chooses the type of a history, and the call of each operation.

use super::Words;
use super::operation::{Operation, Reading};
use super::types::Type;
use super::{entries, fields, fit, wrong_call};
use crate::error::FormatError;
use crate::mapping::Meaning;
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;
use tribunal_history::advice::{Setting, at_line, say};
use tribunal_history::history::Datum;
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Returns};

/// Gives each operation its call in the one type that fits. If several built-in types read everything alike, the first is the simplest.
pub(super) fn assign<'a>(
    all: &mut [Operation<'_>],
    kinds: &[Type<'a>],
    words: &Words,
) -> Result<Type<'a>, FormatError> {
    let mut chosen: Option<(Type<'a>, Vec<Reading>)> = None;
    let mut misfit: Option<FormatError> = None;
    for &kind in kinds {
        match (read_as(kind, all, words), &chosen) {
            // The type that fits longest is most likely meant.
            (Err(error), _) => misfit = misfit.filter(|first| first.line >= error.line).or(Some(error)),
            (Ok(own), None) => chosen = Some((kind, own)),
            (Ok(own), Some((_, first)))
                if !kind.definition.is_own
                    && own.iter().zip(first).all(|(a, b)| a.call.name == b.call.name) => {}
            (Ok(_), Some((first, _))) => {
                let found = format!("calls that fit {first} and {kind}");
                let either =
                    Setting::spec_named(first.option()) + " or " + Setting::spec_named(kind.option());
                return Err(wrong_call(all[0].line, found, say("the name of the type: ") + either));
            }
        }
    }
    let (kind, readings) = chosen.ok_or_else(|| misfit.expect("a type was tried"))?;
    for (operation, reading) in all.iter_mut().zip(readings) {
        operation.reading = Some(reading);
    }

    // Clients name the queue or the group when they send, but often not when they receive. Those would be two queues here.
    if let Some(SpecKind::MessageGroup | SpecKind::WorkQueue) = SpecKind::named(kind.name)
        && let Some(with) = all.iter().find(|op| op.key.is_some())
        && let Some(without) = all.iter().find(|op| op.key.is_none())
    {
        let expected = say("its queue or group in \"key\", as on ") + at_line(with.line);
        return Err(wrong_call(without.line, format!("{} without a key", without.word), expected));
    }
    Ok(kind)
}

/// Operations that have the same function and the same kind of arguments are the same call.
fn read_as(kind: Type<'_>, all: &[Operation<'_>], words: &Words) -> Result<Vec<Reading>, FormatError> {
    let with_pointer = |error: FormatError| FormatError {
        expected: error.expected + format!("; see `tribunal specs {}`", kind.option()),
        ..error
    };
    let calls: FxHashMap<&str, _> = words.iter().map(|word| (&**word, kind.calls(word, words))).collect();
    let mut groups: BTreeMap<(&str, Vec<&str>), Vec<usize>> = BTreeMap::new();
    for (at, op) in all.iter().enumerate() {
        let fitting = by_arguments(kind, op, &calls[op.word]).map_err(with_pointer)?;
        groups.entry((op.word, fitting)).or_default().push(at);
    }

    let mut readings = vec![None; all.len()];
    for ((_, names), group) in groups {
        let operations = Vec::from_iter(group.iter().map(|&at| &all[at]));
        let reading = by_results(kind, &operations, &names).map_err(with_pointer)?;
        group.iter().for_each(|&at| readings[at] = Some(reading));
    }
    Ok(readings.into_iter().flatten().collect())
}

/// The names of those calls that take the arguments of an operation. There is at least one.
fn by_arguments(
    kind: Type<'_>,
    op: &Operation<'_>,
    calls: &[&'static Call],
) -> Result<Vec<&'static str>, FormatError> {
    let Some(first) = calls.first() else {
        let names = Vec::from_iter(kind.definition.calls().map(|call| call.name));
        return Err(wrong_call(
            op.line,
            format!("`{}`", op.word),
            format!("a function: {}", names.join(", ")),
        ));
    };
    let fitting = calls.iter().filter(|call| fit::arguments(kind.definition, call, op).is_ok());
    let names = Vec::from_iter(fitting.map(|call| call.name));
    if names.is_empty() {
        let nearest = calls
            .iter()
            .find(|call| op.arguments.iter().all(|(name, _)| fields::place(call, name).is_some()));
        fit::arguments(kind.definition, nearest.unwrap_or(first), op)?;
    }
    Ok(names)
}

/// The likeliest of some calls that can return all results of these operations.
fn by_results(kind: Type<'_>, all: &[&Operation<'_>], names: &[&str]) -> Result<Reading, FormatError> {
    let calls = || names.iter().filter_map(|name| kind.definition.call(name));
    let is_void = all.iter().all(|op| matches!(op.result, None | Some(Datum::Null)));
    // Any result fits a call that returns a value, so a call that says yes or no is more likely.
    let are_flags = !is_void && all.iter().all(|op| matches!(op.result, None | Some(Datum::Bool(_))));
    let is_likely = |call: &&Call| are_flags && call.returns == Returns::Done;
    let is_previous = all.iter().any(|op| op.meaning == Some(Meaning::Previous));
    let known = if is_previous { Some(Returns::Value) } else { all.iter().find_map(|op| op.returns) };

    let fits = |reading: Reading| {
        for op in all {
            let (_, result) = fit::arguments(kind.definition, reading.call, op)?;
            fit::response(reading, op, result)?;
        }
        Ok(reading)
    };
    let mut tried = calls()
        .filter(|call| known == Some(call.returns))
        .chain(calls().filter(is_likely))
        .chain(calls().filter(|call| !is_likely(call)))
        .chain(calls().filter(|_| is_previous).filter_map(|call| entries::returning_previous(kind, call)))
        .map(|call| Reading { call, is_void: false })
        .chain(calls().filter(|_| is_void).map(|call| Reading { call, is_void }))
        .map(fits);
    tried.next().expect("a call fits").or_else(|error| tried.flatten().next().ok_or(error))
}
