//! A history with other results than the recorded ones. Explanations ask such histories what an operation should have returned.

use super::{Datum, Function, History, OpId, Outcome, Value};

#[doc(hidden)]
impl History {
    /// The same history, in which each transaction is the operation of its first step, and the header names this data type.
    pub(crate) fn without_transactions(&self, spec: Option<&str>) -> Self {
        let mut history = self.clone();
        history.run.spec = spec.map(Into::into);

        let functions = &mut history.columns.function;
        for op in self.ops().filter(|&op| self.function(op) == Function::Txn) {
            functions[op.index()] = self.micro(op).function;
        }
        history
    }

    /// The same history, in which a step has another value. A user-defined type sees that only in a [subset](Self::subset).
    #[must_use]
    pub fn with_step(mut self, op: OpId, step: usize, value: &Datum) -> Self {
        let at = self.columns.first_micro(op) + step;
        self.columns.micro_value[at] = self.names.values.datum(value);
        self
    }

    /// The same history, in which the results of these steps were not recorded.
    #[must_use]
    pub fn without_results(mut self, steps: impl IntoIterator<Item = (OpId, usize)>) -> Self {
        for (op, step) in steps {
            let at = self.columns.first_micro(op) + step;
            self.columns.micro_value[at] = Value::ABSENT;
        }
        self
    }

    /// The same operations on registers: each is a read or a write of its key, with this value.
    #[must_use]
    pub fn with_accesses(&self, accesses: Vec<(Function, Option<Datum>)>) -> Self {
        let mut copy = self.clone();
        let history = &mut *copy;
        let intern = |access: (_, Option<Datum>)| {
            access.1.map_or(Value::ABSENT, |value| history.names.values.datum(&value))
        };

        let columns = &mut history.columns;
        columns.function = accesses.iter().map(|access| access.0).collect();
        columns.flags = self.ops().map(|op| self.outcome(op) as u8).collect();
        columns.first.clear();
        columns.micro_function.clone_from(&columns.function);
        columns.micro_object = self.ops().map(|op| self.micro(op).object).collect();
        columns.micro_value = accesses.into_iter().map(intern).collect();

        history.run.spec = None;
        copy
    }

    /// The same history, in which an operation got another yes-or-no answer.
    #[must_use]
    pub fn with_answer(mut self, op: OpId, answer: bool) -> Self {
        self.columns.set_answer(op, answer);
        self
    }

    /// The same history, in which some successful operations had no effect.
    #[must_use]
    pub fn with_failed(mut self, ops: &[OpId]) -> Self {
        for &op in ops {
            if self.outcome(op) == Outcome::Ok {
                self.set_outcome(op, Outcome::Fail);
            }
        }
        self
    }

    /// The same history, in which an operation returned another sum, fence or echo.
    #[must_use]
    pub fn with_returned(mut self, op: OpId, value: &Datum) -> Self {
        let value = self.names.values.datum(value);
        self.details.returned_of.insert(op, value);
        self
    }
}
