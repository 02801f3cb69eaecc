//! Calls of a type that only a Rust test knows, as a history that can be drawn but not checked.

use super::{LONG, text};
use crate::explanation::{Explanation, Name};
use crate::notation::{label, predicate, who};
use std::fmt::{Debug, Write as _};
use tribunal_checker::engine::{CallError, CallRecording};
use tribunal_checker::history::{
    Datum, Function, History, HistoryBuilder, HistoryError, Micro, OpId, Operation, Outcome, Value,
    custom_call,
};
use tribunal_checker::spec::SequentialSpec;

/// Collects the calls. Their positions become the ids of their operations.
#[derive(Default, Debug)]
pub struct Outline(HistoryBuilder);

/// One call.
#[derive(Debug)]
pub struct OutlinedCall<'a> {
    pub process: Datum,
    /// The operation as text: `Push(3)`, or `Pop`.
    pub operation: &'a str,
    pub result: Option<&'a str>,
    pub outcome: Outcome,
    pub start: i64,
    pub end: i64,
    /// Its line in a file, or 0.
    pub line: u64,
}

impl Outline {
    /// Adds the next call.
    ///
    /// # Errors
    /// If it is malformed, as when it ends before it starts.
    pub fn push(&mut self, call: &OutlinedCall<'_>) -> Result<(), HistoryError> {
        let builder = &mut self.0;
        let process = builder.datum(&call.process);
        let process = builder.process(process);
        let parts = parts(builder, call.operation, call.result);

        let operation = Operation {
            outcome: call.outcome,
            start: Some(call.start),
            end: (call.outcome != Outcome::Info).then_some(call.end),
            line: call.line,
            ..Operation::new(process, Function::Call, &parts)
        };
        builder.push(&operation).map(drop)
    }

    /// The history.
    ///
    /// # Errors
    /// If calls of one process overlap.
    pub fn finish(self) -> Result<History, HistoryError> {
        self.0.finish()
    }
}

/// The history that shows the calls of a recording.
///
/// # Errors
/// If they are not valid.
pub fn outline(recording: &CallRecording<'_>) -> Result<History, CallError> {
    let mut builder = HistoryBuilder::new();
    let (mut operation, mut result) = (String::new(), String::new());

    for (index, call) in recording.calls.iter().enumerate() {
        let result = call.ret.as_ref().map(|ret| print(&mut result, ret)).filter(|&result| result != "()");
        let micros = &parts(&mut builder, print(&mut operation, &call.op), result);

        let shared = recording.spec.observes(&call.op, None);
        let call = recording.operation(&mut builder, index);
        builder.push(&Operation { micros, shared, ..call })?;
    }
    recording.finish(builder)
}

/// Like [`text`], without an allocation for a short value.
fn print<'a>(buffer: &'a mut String, value: &dyn Debug) -> &'a str {
    buffer.clear();
    _ = write!(buffer, "{value:?}");
    if buffer.len() > LONG {
        *buffer = text(value, LONG);
    }
    buffer
}

/// The micro-operations of a call: its name, no key, its arguments and its result.
fn parts(builder: &mut HistoryBuilder, operation: &str, result: Option<&str>) -> [Micro; 4] {
    let (name, arguments) = operation.split_at(operation.find(['(', ' ']).unwrap_or(operation.len()));
    let arguments =
        arguments.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')).unwrap_or(arguments.trim());
    let arguments = if arguments.is_empty() { Value::NULL } else { builder.text(arguments) };
    let result = result.map_or(Value::ABSENT, |result| builder.text(result));
    custom_call(builder.anonymous_key(), [builder.text(name), Value::NULL, arguments, result])
}

/// An explanation that a test saved: its text, the operations that it shows with their names, and the wrong ones among them.
pub fn saved_explanation(
    history: &History,
    text: &str,
    shown: &[(OpId, String)],
    wrong: &[OpId],
) -> Explanation {
    let shown = shown.iter().filter(|(op, _)| op.index() < history.len());
    let name = |(op, name): &(OpId, String)| Name {
        op: *op,
        label: name.clone(),
        long_label: Some(label(history, *op, 24, false)),
        sentence: format!("{name}, by {}, {}", who(history, *op), predicate(history, *op)),
        corrected: false,
    };

    let operations: Vec<OpId> = shown.clone().map(|shown| shown.0).collect();
    Explanation {
        summary: crate::text::clean(text.trim_end_matches('.')).into_owned(),
        guilty: wrong.iter().copied().filter(|op| operations.contains(op)).collect(),
        names: shown.map(|(op, called)| name(&(*op, crate::text::embed(called, 24)))).collect(),
        operations,
        ..Explanation::default()
    }
}
