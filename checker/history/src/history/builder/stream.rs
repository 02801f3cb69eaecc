//! A builder that is read while it grows, as the check of a stream requires.
//!
//! A stream's operations are examined when their lines arrive, and dropped when they are no longer needed. So a builder lends its
//! contents as a [`History`], and forgets the operations that have been answered. The names of processes, keys and locks stay,
//! and so do values that do not fit their handles.

use super::answers::Open;
use super::{HistoryBuilder, Micro, Operation};
use crate::history::recorded::Recorded;
use crate::history::{Event, Function, History, LockId, NEVER, OpId, Outcome, ProcessId, Value};
use std::mem::swap;
use tribunal_base::sort::Sort;

#[doc(hidden)]
impl HistoryBuilder {
    /// The number of processes named so far.
    #[must_use]
    pub fn process_count(&self) -> usize {
        self.names.processes.len()
    }

    /// The number of keys named so far.
    #[must_use]
    pub fn key_count(&self) -> usize {
        self.names.keys.len()
    }

    /// The process of a pushed operation.
    pub fn process_of(&self, op: OpId) -> ProcessId {
        self.columns.process[op.index()]
    }

    /// The crashes and annotations that have not been forgotten.
    #[must_use]
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// The lock of that name, if there is one yet.
    #[must_use]
    pub fn find_lock(&self, name: Value) -> Option<LockId> {
        self.names.locks.find(name).map(LockId)
    }

    /// Sets the initial value of every key, including keys that have their own.
    pub fn set_initial_of_all(&mut self, value: Value) {
        self.header.initial = value;
        self.header.initial_of.clear();
    }

    /// Lends what has been built so far as a history without program order.
    ///
    /// # Complexity
    /// O(1).
    pub fn lend<T>(&mut self, look: impl FnOnce(&History) -> T) -> T {
        let (mut look, mut answer) = (Some(look), None);
        self.lend_to(&mut |history| answer = look.take().map(|look| look(history)));
        answer.expect("it looks once")
    }

    /// The body of `lend`, compiled once for all callers.
    fn lend_to(&mut self, look: &mut dyn FnMut(&History)) {
        self.settle_sums();
        let mut history = self.spare.take().unwrap_or_else(|| History::from(Recorded::default()));
        self.swap_with(&mut history);
        look(&history);

        // What was derived from this state does not hold for the next one.
        let recorded = &mut *history;
        recorded.order.take();
        self.swap_with(recorded);
        self.spare = Some(history);
    }

    /// Exchanges all that a history has too. A stream does that twice for each event, so nothing is built or dropped.
    fn swap_with(&mut self, recorded: &mut Recorded) {
        let Recorded {
            run,
            header,
            names,
            columns,
            details,
            events,
            logs,
            order: _,
            apart: _,
            clients: _,
            kept: _,
        } = recorded;
        swap(&mut self.run, run);
        swap(&mut self.header, header);
        swap(&mut self.names, names);
        swap(&mut self.columns, columns);
        swap(&mut self.details, details);
        swap(&mut self.events, events);
        swap(&mut self.logs, logs);
    }

    /// Forgets every operation that is not in flight, and everything recorded besides operations. The operations in flight keep
    /// their order and their details, and are renumbered. Returns their old ids.
    ///
    /// # Complexity
    /// Linear in what is in flight.
    pub fn forget_answered(&mut self) -> Vec<OpId> {
        let mut kept: Vec<OpId> = self.in_flight.calls().iter().map(|call| call.op).collect();
        kept.sort_by_rank();
        let rows: Vec<Row> = kept.iter().map(|&op| self.row(op)).collect();
        self.columns.clear();
        self.busy.forget();
        self.events.clear();
        self.logs.clear();
        self.log_origins.clear();
        self.header.orders.clear();
        self.open = Open::default();
        let details = std::mem::take(&mut self.details);
        let moved = |op: OpId| kept.binary_search(&op).ok().map(OpId::from_index);
        self.details.absorb(&details, moved, |value| value, |replica| replica);
        for (place, row) in rows.iter().enumerate() {
            let op = OpId::from_index(place);
            self.columns.start.push(row.start);
            self.columns.end.push(NEVER);
            self.append(op, &row.operation());
        }
        self.in_flight.renumber(|old| OpId::from_index(kept.partition_point(|&op| op < old)));
        kept
    }

    fn row(&self, op: OpId) -> Row {
        let at = op.index();
        let flags = self.columns.flags[at];
        Row {
            process: self.columns.process[at],
            function: self.columns.function[at],
            micros: (0..self.micro_count(op)).map(|index| self.micro(op, index)).collect(),
            answer: self.answer(op),
            shared: flags & 16 != 0,
            start: self.columns.start[at],
            line: self.details.lines.get(op),
        }
    }
}

/// An operation in flight.
struct Row {
    process: ProcessId,
    function: Function,
    micros: Vec<Micro>,
    answer: Option<bool>,
    shared: bool,
    start: i64,
    line: u64,
}

impl Row {
    fn operation(&self) -> Operation<'_> {
        Operation {
            outcome: Outcome::Info,
            answer: self.answer,
            shared: self.shared,
            start: Some(self.start),
            line: self.line,
            ..Operation::new(self.process, self.function, &self.micros)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{OperationLevel, Response};

    #[test]
    fn a_call_in_flight_keeps_its_details() {
        let mut builder = HistoryBuilder::new();
        let read = [Micro::new(Function::Read, builder.key_text("x"), Value::ABSENT)];
        let [first, second] = [0, 1].map(|process| builder.process_int(process));
        builder
            .push(&Operation { start: Some(0), end: Some(1), ..Operation::new(first, Function::Read, &read) })
            .unwrap();
        let call = builder
            .invoke(&Operation { start: Some(2), ..Operation::new(second, Function::Read, &read) })
            .unwrap();
        builder.set_level(call, OperationLevel::Eventual);

        builder.forget_answered();
        assert_eq!(builder.finish().unwrap().level(OpId(0)), OperationLevel::Eventual);
    }

    #[test]
    fn what_is_in_flight_is_kept() {
        let mut builder = HistoryBuilder::new();
        let key = builder.key_text("x");
        for process in 0..4 {
            let process_id = builder.process_int(process);
            let value = builder.int(process);
            let cas = [Micro::new(Function::Read, key, value), Micro::new(Function::Write, key, value)];
            let write = [Micro::new(Function::Write, key, value)];
            let (function, micros) =
                if process == 2 { (Function::Cas, &cas[..]) } else { (Function::Write, &write[..]) };
            let call = Operation {
                start: Some(process),
                line: process.unsigned_abs() + 1,
                ..Operation::new(process_id, function, micros)
            };
            builder.invoke(&call).unwrap();
        }
        let answer = |builder: &mut HistoryBuilder, process, time| {
            let process = builder.process_int(process);
            let outcome = Outcome::Ok;
            builder
                .respond(&Response {
                    process,
                    function: None,
                    outcome,
                    answer: None,
                    values: &[],
                    time,
                    line: 0,
                })
                .unwrap()
        };
        answer(&mut builder, 1, 4);
        assert_eq!(builder.forget_answered(), [OpId(0), OpId(2), OpId(3)]);
        assert_eq!(builder.len(), 3);
        assert_eq!(builder.micro_count(OpId(1)), 2);
        assert_eq!(builder.micro(OpId(2), 0).value, builder.int(3));
        assert_eq!(answer(&mut builder, 2, 5), OpId(1));
        builder.lend(|history| {
            assert_eq!((history.start(OpId(1)), history.end(OpId(1)), history.line(OpId(1))), (2, 5, 3));
            assert_eq!(history.end(OpId(2)), NEVER);
        });
        assert_eq!(builder.forget_answered(), [OpId(0), OpId(2)]);
        assert_eq!(builder.finish().unwrap().len(), 2);
    }
}
