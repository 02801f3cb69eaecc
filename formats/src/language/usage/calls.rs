//! Information about a call that only its answer has. Some harnesses record everything when the answer comes.

use super::inference::answers::tells_of;
use super::inference::written::{ARGUMENTS, passes_values};
use super::{Op, Record};
use crate::names::{Member, Verb};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function};

/// Gives responses the function of their invocation: where they name none, and where a rule has renamed only the invocation.
pub(super) fn share_functions(rows: &mut [Record], ops: &[Op]) {
    for &Op { call, answer } in ops {
        let Some(answer) = answer.filter(|&answer| rows[answer].function() != rows[call].function()) else {
            continue;
        };
        let is_same = rows[answer].recorded().is_none_or(|name| Some(name) == rows[call].recorded());
        if let Some(function) = rows[call].function().filter(|_| is_same).map(str::to_owned) {
            rows[answer].inherit(&function);
            rows[answer].called = rows[answer].called.take().or_else(|| rows[call].called.clone());
        }
    }
}

/// Completes calls with the information in their answers. Until `functions_are_known`, the value that a
/// `remove` returns stays where it is, because it may be a result.
pub(super) fn complete(rows: &mut [Record], ops: &[Op], functions_are_known: bool) {
    let takes_value = |call: &Record| {
        let is_called = ARGUMENTS.iter().any(|&at| call.get(at).is_some());
        match call.verb() {
            _ if is_called => false,
            None | Some(Verb::Delete) => false,
            Some(Verb::Is(Function::Remove)) => functions_are_known,
            Some(verb) => passes_values(verb),
        }
    };

    // `true` and `"OK"` are answers, unless other responses of their function have arguments there.
    let is_answer = |value: &Datum| {
        matches!(value, Datum::Bool(_)) || matches!(value, Datum::Text(text) if tells_of(text))
    };
    let has_argument = |op: &&Op| {
        let value = op.answer.and_then(|at| rows[at].some(Member::Value));
        value.is_some_and(|value| !is_answer(value)) && takes_value(&rows[op.call])
    };
    let late: BTreeSet<&str> =
        ops.iter().filter(has_argument).filter_map(|op| rows[op.call].function()).collect();
    let late: BTreeSet<Box<str>> = late.into_iter().map(Into::into).collect();

    for &Op { call, answer } in ops {
        let Some(answer) = answer.filter(|&answer| answer != call) else { continue };
        if rows[call].verb().is_none_or(|verb| verb.function() == Function::Txn) {
            continue;
        }
        let arguments: &[Member] = if takes_value(&rows[call]) { &ARGUMENTS } else { &[] };
        for &member in [Member::Key, Member::Lock, Member::Mode].iter().chain(arguments) {
            let Some(value) =
                rows[answer].some(member).filter(|_| rows[call].some(member).is_none()).cloned()
            else {
                continue;
            };
            let is_late = || rows[call].function().is_some_and(|name| late.contains(name));
            if member != Member::Value || !is_answer(&value) || is_late() {
                rows[answer].leave_out(member);
                rows[call].set(member, value);
            }
        }
    }
}
