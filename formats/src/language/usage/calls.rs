//! Information about a call that only its answer has. Some harnesses record everything when the answer comes.

use super::answers::tells_of;
use super::{Op, Record};
use crate::names::{Member, Verb};
use tribunal_history::history::{Datum, Function};

/// Gives responses the function of their invocation: where they name none, and where a rule has renamed only the invocation.
pub(super) fn share_functions(rows: &mut [Record], ops: &[Op]) {
    for &Op { call, answer } in ops {
        let Some(answer) = answer.filter(|&answer| rows[answer].function() != rows[call].function()) else {
            continue;
        };
        let is_same = rows[answer].recorded().is_none_or(|name| Some(name) == rows[call].recorded());
        if let Some(function) = rows[call].function().filter(|_| is_same).map(str::to_owned) {
            rows[answer].rename(&function);
        }
    }
}

/// Completes calls with the information in their answers.
pub(super) fn complete(rows: &mut [Record], ops: &[Op]) {
    for &Op { call, answer } in ops {
        let Some(answer) = answer.filter(|&answer| answer != call) else { continue };
        let verb = rows[call].verb();
        let Some(function) = verb.map(Verb::function).filter(|&function| function != Function::Txn) else {
            continue;
        };
        let has_argument = !function.returns_value() && !function.is_sync() && function != Function::Inc;
        let is_called =
            [Member::Value, Member::Old, Member::New].iter().any(|&at| rows[call].get(at).is_some());
        let arguments: &[Member] = match has_argument && !is_called {
            true => &[Member::Value, Member::Old, Member::New],
            false => &[],
        };
        for &member in [Member::Key, Member::Lock, Member::Mode].iter().chain(arguments) {
            let Some(value) =
                rows[answer].some(member).filter(|_| rows[call].some(member).is_none()).cloned()
            else {
                continue;
            };
            // `true` and `"OK"` are answers.
            let is_answer =
                matches!(&value, Datum::Bool(_)) || matches!(&value, Datum::Text(text) if tells_of(text));
            if member != Member::Value || !is_answer {
                rows[answer].leave_out(member);
                rows[call].set(member, value);
            }
        }
    }
}
