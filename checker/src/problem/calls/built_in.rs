//! Typed calls as a history of a built-in data type. An operation's id is its call's index.

use super::CallError;
use super::recording::CallRecording;
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Value};
use crate::spec::BuiltInCall;

pub(super) fn history_of(
    recording: &CallRecording<'_>,
    built_in: Vec<BuiltInCall>,
) -> Result<History, CallError> {
    let mut builder = HistoryBuilder::new();
    for (index, built_in) in built_in.into_iter().enumerate() {
        let call = recording.operation(&mut builder, index);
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

        builder.push(&Operation { function: built_in.function, micros, answer: built_in.answer, ..call })?;
        if let Some(sum) = built_in.sum {
            let sum = builder.int(sum);
            builder.set_returned(OpId::from_index(index), sum);
        }
    }
    recording.finish(builder)
}
