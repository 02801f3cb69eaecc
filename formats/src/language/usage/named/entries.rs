//! What `zeros`, `quoted_numbers` and the `result` of a rule do to calls that are identified by name.

use super::super::entries::{IdleEntry, has_found, is_data, sum_after};
use super::super::results::replace;
use super::super::zeros::is_zero;
use super::super::{Record, spelled_number};
use super::Words;
use super::fields::place;
use super::fit;
use super::operation::{Operation, Reading};
use super::types::Type;
use crate::error::FormatError;
use crate::mapping::Meaning;
use rustc_hash::FxHashSet;
use std::collections::BTreeMap;
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::named::{Call, Returns};

/// Takes out the fields that a function has no use for, if they are always zero.
pub(super) fn drop_zeros(all: &mut [Operation<'_>], kind: Type<'_>, words: &Words) {
    let mut by_word: BTreeMap<&str, Vec<&mut Operation<'_>>> = BTreeMap::new();
    for op in all {
        by_word.entry(op.word).or_default().push(op);
    }

    for (word, mut ops) in by_word {
        let calls = kind.calls(word, words);
        let Some(call) = calls.first() else { continue };
        drop_arguments(&mut ops, call);
        drop_results(&mut ops, call);
    }
}

fn drop_arguments(ops: &mut [&mut Operation<'_>], call: &Call) {
    let members = ops.iter().flat_map(|op| op.arguments.iter().chain(&op.response_fields));
    let set: FxHashSet<&str> = members.filter(|member| !is_zero(&member.1)).map(|member| member.0).collect();
    let is_used = |&(name, _): &(&str, Datum)| {
        set.contains(name) || place(call, name).is_some() || crate::words::is_version(name)
    };
    let values_are_zero = ops.iter().all(|op| op.value.as_ref().is_none_or(is_zero));

    for op in ops {
        op.arguments.retain(is_used);
        op.response_fields.retain(is_used);
        op.key.take_if(|key| call.is_on_all && is_zero(key));

        let given = op.arguments.iter().filter(|member| place(call, member.0).is_some()).count();
        let is_argument =
            call.parameters.len() > given && !call.is_on_all || !call.takes(&Datum::Null) && given == 0;
        let is_result = op.result.is_none()
            && op.outcome == Outcome::Ok
            && op
                .value
                .as_ref()
                .is_some_and(|value| call.returns.fits(value) || call.returns == Returns::Versioned);
        if values_are_zero && !is_argument && !is_result {
            op.value = None;
        }
    }
}

fn drop_results(ops: &mut [&mut Operation<'_>], call: &Call) {
    let is_void = ops.iter().flat_map(|op| &op.result).all(|result| {
        is_zero(result)
            && (call.returns == Returns::Nothing || *result == Datum::text("") && !call.returns.fits(result))
    });
    let is_flag_unused = match call.returns {
        Returns::Value | Returns::Versioned => {
            ops.iter().any(|op| op.ok == Some(false) && op.result.as_ref().is_some_and(is_value))
        }
        Returns::Nothing | Returns::Number | Returns::List | Returns::Set | Returns::Entries => {
            ops.iter().all(|op| op.ok == Some(false))
        }
        _ => false,
    };
    // A yes beside a zero shows that the flag is the result.
    let is_in_flag = matches!(call.returns, Returns::YesOrNo | Returns::Done)
        && ops.iter().all(|op| op.ok.is_some() && op.result == Some(Datum::Int(0)));

    for op in ops {
        op.result.take_if(|_| is_void || is_in_flag);
        op.ok.take_if(|_| is_flag_unused);
    }
}

fn is_value(result: &Datum) -> bool {
    *result != Datum::Null && !is_zero(result)
}

/// Replaces the strings in results by the numbers that they spell, unless somebody has passed such strings.
pub(super) fn unquote(all: &mut [Operation<'_>]) {
    let passes_strings = all.iter().any(|op| {
        let value = op.value.iter().filter(|_| !op.call().parameters.is_empty() && !op.call().looks());
        value.chain(op.arguments.iter().map(|(_, value)| value)).any(|value| spelled_number(value).is_some())
    });
    let to_numbers = |value: &mut Datum| replace(value, &spelled_number);

    for op in all.iter_mut().filter(|_| !passes_strings) {
        let call = op.call();
        let in_value = op.value.as_mut().filter(|_| call.parameters.is_empty());
        match (call.returns, op.result.as_mut().or(in_value)) {
            (Returns::Versioned, Some(Datum::List(pair))) => pair.iter_mut().take(1).for_each(to_numbers),
            (Returns::Entries, Some(Datum::List(entries))) => {
                for entry in entries {
                    if let Datum::List(pair) = entry {
                        pair.iter_mut().skip(1).for_each(to_numbers);
                    }
                }
            }
            (Returns::Version | Returns::Conditional, _) | (_, None) => {}
            (_, Some(result)) => to_numbers(result),
        }
    }
}

/// Gives results the meanings that rules have given them. Returns `result = "none"` if no call can say that.
///
/// # Errors
/// If a result is said to be the previous value, and the data type has no call that returns it.
pub(super) fn apply_meanings(
    all: &mut [Operation<'_>],
    kind: Type<'_>,
    rows: &[Record],
) -> Result<Option<IdleEntry>, FormatError> {
    let mut first_idle = None;
    let mut has_acted = false;

    for op in all {
        let Some(row) = op.response(rows).filter(|row| has_found(row)) else { continue };
        let call = op.call();
        let is_none = row.meaning == Some(Meaning::None);
        let (argument, result) = fit::arguments(kind.definition, call, op)?;

        match call.returns {
            _ if op.outcome != Outcome::Ok => {}
            Returns::Value | Returns::Versioned | Returns::List | Returns::Set | Returns::Entries => {
                has_acted |= is_none;
            }
            Returns::YesOrNo | Returns::Done
                if is_none && (call.looks() || matches!(call.name, "delete" | "remove")) =>
            {
                op.result = Some(Datum::Bool(false));
                has_acted = true;
            }
            _ if is_none => _ = first_idle.get_or_insert_with(|| IdleEntry::of_result(row)),
            _ if call.looks() || result.is_none() => {}
            Returns::Number if !kind.definition.is_own && matches!(call.name, "increment" | "decrement") => {
                let amount = call.argument("value", &argument);
                let sum =
                    result.and_then(|previous| sum_after(previous, Some(amount), call.name == "decrement"));
                op.result = Some(sum.ok_or_else(|| IdleEntry::of_result(row).error(""))?);
            }
            _ => match returning_previous(kind, call) {
                Some(other) if is_data(result) || result == Some(&Datum::Null) => {
                    op.reading = Some(Reading { call: other, is_void: false });
                }
                None if is_data(result) => return Err(IdleEntry::of_result(row).error("")),
                _ => {}
            },
        }
    }
    Ok(first_idle.filter(|_| !has_acted))
}

/// The call that does the same, and returns the previous value.
pub(super) fn returning_previous(kind: Type<'_>, call: &Call) -> Option<&'static Call> {
    kind.definition.call(match call.name {
        "set" => "get-and-set",
        "delete" => "get-and-delete",
        "set-if-absent" => "get-or-set",
        _ => return None,
    })
}
