//! Pairs invocations with responses: histories written as lists of events.
//!
//! The position of an event in the list is its time. A call is `info` if it has no response, or if its response says that the
//! outcome is unknown.

use super::in_flight::Call;
use super::{HistoryBuilder, Micro, Operation};
use crate::history::columns::outcome;
use crate::history::error::HistoryError;
use crate::history::{Crash, Function, NEVER, OpId, Outcome, ProcessId, Value};

/// An answer to a call.
#[derive(Clone, Copy, Debug)]
pub struct Response<'a> {
    /// The process that received it.
    pub process: ProcessId,
    /// The function it answers, where the event names it: checked against the call's.
    pub function: Option<Function>,
    /// What it says about the effect.
    pub outcome: Outcome,
    /// The recorded yes or no.
    pub answer: Option<bool>,
    /// The new value of each micro-operation of the call. `None` keeps the call's value. May be shorter than the call.
    pub values: &'a [Option<Value>],
    /// Its time: the position in the list of events.
    pub time: i64,
    /// Its 1-based line in the input.
    pub line: u64,
}

#[doc(hidden)]
impl HistoryBuilder {
    /// Appends a call at `operation.start`. The outcome and the end come with its [`Response`]. Until then, the call is `info`
    /// and never ends.
    ///
    /// # Errors
    /// If the process has a call in flight that no crash ended, the start is missing, or the history is too long.
    pub fn invoke(&mut self, operation: &Operation<'_>) -> Result<OpId, HistoryError> {
        let line = operation.line;
        let op = self.next_op(operation)?;
        if let Some(pending) = self.in_flight.get(operation.process).filter(|call| !call.crashed) {
            let (process, pending_line) = (self.process_text_of(operation.process), pending.line);
            return Err(HistoryError::StillInFlight { process, line, pending_line });
        }
        self.in_flight.remove(operation.process);
        self.in_flight.insert(Call { process: operation.process, op, line, crashed: false });
        self.push(&Operation { outcome: Outcome::Info, end: None, ..*operation })
    }

    /// Answers the call that a process has in flight.
    ///
    /// # Errors
    /// If the process has none, or the answer is to another function.
    pub fn respond(&mut self, response: &Response<'_>) -> Result<OpId, HistoryError> {
        let line = response.line;
        let Some(Call { op, line: call_line, .. }) = self.in_flight.remove(response.process) else {
            return Err(HistoryError::NoCall { process: self.process_text_of(response.process), line });
        };
        let called = self.columns.function[op.index()];
        if let Some(found) = response.function.filter(|&found| found != called) {
            let process = self.process_text_of(response.process);
            let (expected, found) = (called.name(), found.name());
            return Err(HistoryError::WrongResponse { process, line, call_line, expected, found });
        }
        let first = self.columns.first_micro(op);
        for (micro, value) in response.values.iter().enumerate() {
            if let Some(value) = value {
                self.columns.micro_value[first + micro] = *value;
            }
        }
        let flags = &mut self.columns.flags[op.index()];
        *flags = *flags & !3 | response.outcome as u8;
        if let Some(yes) = response.answer {
            self.columns.set_answer(op, yes);
        }
        if response.outcome != Outcome::Info {
            self.columns.end[op.index()] = response.time;
        } else {
            self.columns.end[op.index()] = NEVER;
            self.marks.note_timeout(self.columns.start[op.index()], response.time);
        }
        Ok(op)
    }

    /// Ends the calls that a crash hits.
    pub(super) fn crash(&mut self, crash: Crash) {
        let replica_of = &self.details.replica_of;
        self.in_flight.crash(|call| match crash {
            Crash::Everything => true,
            Crash::Process(process) => call.process == process,
            Crash::Replica(replica) => replica_of.get(&call.op) == Some(&replica),
        });
    }

    /// The call that a process has in flight.
    #[must_use]
    #[inline]
    pub fn in_flight(&self, process: ProcessId) -> Option<OpId> {
        self.in_flight.get(process).map(|call| call.op)
    }

    /// The function of a pushed operation.
    #[must_use]
    #[inline]
    pub fn function(&self, op: OpId) -> Function {
        self.columns.function[op.index()]
    }

    /// What is known so far about whether an operation that was pushed took effect.
    #[must_use]
    pub fn outcome(&self, op: OpId) -> Outcome {
        outcome(self.columns.flags[op.index()])
    }

    /// The yes or no recorded so far for a pushed operation.
    #[must_use]
    pub fn answer(&self, op: OpId) -> Option<bool> {
        self.columns.answer(op)
    }

    /// Whether an operation that was pushed takes, or gives back, a lock in shared mode.
    #[must_use]
    pub fn is_shared(&self, op: OpId) -> bool {
        self.columns.flags[op.index()] >> 4 & 1 != 0
    }

    /// A micro-operation of an operation that was pushed.
    ///
    /// # Panics
    /// If `index` is not less than [`micro_count`](Self::micro_count).
    #[must_use]
    #[inline]
    pub fn micro(&self, op: OpId, index: usize) -> Micro {
        assert!(index < self.micro_count(op), "operation {op} has no micro-operation {index}");
        let columns = &self.columns;
        let at = columns.first_micro(op) + index;
        Micro {
            function: columns.micro_function[at],
            object: columns.micro_object[at],
            value: columns.micro_value[at],
        }
    }

    /// The micro-operations of an operation that was pushed.
    #[inline]
    pub fn micros(&self, op: OpId) -> impl ExactSizeIterator<Item = Micro> + '_ {
        let columns = &self.columns;
        let from = columns.first_micro(op);
        let places = from..from + self.micro_count(op);
        let functions = &columns.micro_function[places.clone()];
        functions
            .iter()
            .zip(&columns.micro_object[places.clone()])
            .zip(&columns.micro_value[places])
            .map(|((&function, &object), &value)| Micro { function, object, value })
    }

    /// The number of micro-operations of an operation that was pushed.
    #[must_use]
    #[inline]
    pub fn micro_count(&self, op: OpId) -> usize {
        let columns = &self.columns;
        match columns.first.get(op.index()) {
            None => 1,
            Some(&first) => {
                let end =
                    columns.first.get(op.index() + 1).map_or(columns.micro_value.len(), |&end| end as usize);
                end - first as usize
            }
        }
    }

    pub(super) fn process_text_of(&self, process: ProcessId) -> String {
        self.names.values.display(self.names.processes.get(process.index()))
    }
}
