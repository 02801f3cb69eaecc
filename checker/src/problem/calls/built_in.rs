//! Typed calls as a history of a built-in data type. An operation's id is its call's index.

use super::registers::named;
use super::{Call, CallError, Timing, timings, with_results};
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Outcome, Value};
use crate::spec::{BuiltInCall, SequentialSpec, SpecKind};

/// The history and its data type. `None` if the spec is no built-in type, or a result does not have the form of its operation.
///
/// # Errors
/// If a call is malformed.
pub fn built_in_history<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
) -> Result<Option<(History, SpecKind)>, CallError> {
    let Some((kind, built_in)) = spec.built_in(&with_results(calls)) else { return Ok(None) };
    Ok(Some((history_of(&timings(calls), built_in)?, kind)))
}

fn history_of(calls: &[Timing], built_in: Vec<BuiltInCall>) -> Result<History, CallError> {
    super::program_order(calls)?;

    let mut builder = HistoryBuilder::new();
    for (index, (call, built_in)) in calls.iter().zip(built_in).enumerate() {
        let process = named(&mut builder, call.process);
        let key = builder.datum(&built_in.key);
        let key = builder.key(key);
        let value = built_in.value.map_or(Value::ABSENT, |value| builder.datum(&value));
        let micros = match built_in.function {
            Function::Cas => &[
                Micro::new(Function::Read, key, builder.datum(&built_in.old)),
                Micro::new(Function::Write, key, value),
            ][..],
            function => &[Micro::new(function, key, value)][..],
        };

        builder.push(&Operation {
            outcome: call.outcome,
            answer: built_in.answer,
            start: Some(call.start),
            end: (call.outcome == Outcome::Ok).then_some(call.end),
            ..Operation::new(process, built_in.function, micros)
        })?;
        if let Some(sum) = built_in.sum {
            let sum = builder.int(sum);
            builder.set_returned(OpId::from_index(index), sum);
        }
    }
    Ok(builder.finish()?)
}
