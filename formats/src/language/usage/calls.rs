//! Information about a call that only its answer has. Some harnesses record everything when the answer comes.

use super::answers::tells_of;
use super::{Op, Told};
use crate::names::{Member, Verb};
use tribunal_checker::history::{Datum, Function};

/// Completes calls with the information in their answers.
pub(super) fn complete(rows: &mut [Told], ops: &[Op]) {
    for &Op { call, answer } in ops {
        let Some(answer) = answer.filter(|&answer| answer != call) else { continue };
        let verb = rows[call].function().or(rows[answer].function()).and_then(Verb::called);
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
