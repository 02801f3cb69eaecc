//! The last step of building: program order, and the checks that concern several operations.

use super::HistoryBuilder;
use crate::history::error::HistoryError;
use crate::history::event::LogOrigin;
use crate::history::recorded::Recorded;
use crate::history::{Function, History, NEVER, OpId, Outcome, ProcessId, ProgramOrder, Value};
use crate::sort;
use rustc_hash::FxHashSet;
use std::sync::{Arc, OnceLock};
use tribunal_base::sort::Sort;

impl HistoryBuilder {
    /// Makes the history.
    ///
    /// # Errors
    /// If two `ok` operations of one process overlap, or a replica's log names anything but an earlier write.
    ///
    /// # Complexity
    /// Linear where each process's operations come in the order of their starts; else O(n log n).
    pub fn finish(mut self) -> Result<History, HistoryError> {
        self.check_renumbered()?;
        if self.splits_clients {
            self.busy.forget();
            self.split_into_lanes();
        }
        self.settle_deletes();
        self.settle_additions();
        self.settle_open()?;
        self.settle_listings()?;
        self.check_logs()?;
        self.check_version_orders()?;
        let order = self.program_order()?;
        let Self { mut run, header, names, columns, mut details, events, logs, marks, .. } = self;
        if marks.is_list() {
            run.counts_events = !marks.by_time && marks.times.is_empty();
            run.clock = (!marks.times.is_empty()).then(|| Arc::new(marks.times));
        }
        // In a list of events, they come in the order of their responses.
        details.deletes.sort_by_rank();

        let mut history = Recorded {
            run,
            header,
            names,
            columns,
            details,
            events,
            logs,
            apart: order.is_none(),
            order: order.map(OnceLock::from).unwrap_or_default(),
            clients: Vec::new(),
            kept: Default::default(),
        };
        if history.columns.start.len() < history.columns.process.len() {
            history.columns.start.clear();
            history.columns.end.clear();
        }
        Ok(History::from(history).with_clients())
    }

    /// Each process's operations, sorted. `None` if they are known to be in order already, and no two of them touch.
    fn program_order(&mut self) -> Result<Option<ProgramOrder>, HistoryError> {
        let (columns, processes) = (&self.columns, self.names.processes.len());
        if columns.start.len() < self.len() {
            return Ok(Some(ProgramOrder::as_they_stand(&columns.process, processes)));
        }
        let sorted = std::mem::take(&mut self.busy).sorted(&self.columns, processes);
        if sorted.iter().all(|&sorted| sorted) {
            return Ok(None);
        }
        let mut order = ProgramOrder::as_they_stand(&columns.process, processes);
        for process in (0..processes).filter(|&process| !sorted[process]) {
            self.sort_process(order.of_mut(ProcessId::from_index(process)))?;
        }
        Ok(Some(order))
    }

    /// Sorts one process's operations by start, end and line, and finds `ok` operations that overlap. Enqueues, dequeues, pushes or
    /// pops with the same interval are one call with several values, in that order. The two halves of a call that waits are also one call.
    fn sort_process(&self, ops: &mut [OpId]) -> Result<(), HistoryError> {
        let (start, end) = (&self.columns.start, &self.columns.end);
        // A client may go on at once after a timeout, so that call must not move behind the next one in the same tick.
        let busy_until =
            |op: OpId| if end[op.index()] == NEVER { start[op.index()] } else { end[op.index()] };
        let key = |op: &OpId| (start[op.index()], busy_until(*op), self.details.lines.get(*op), op.0);
        if !ops.is_sorted_by_key(key) {
            // They are in the order of their ids.
            ops.sort_by_rank_of(|op| self.details.lines.get(*op));
            sort::by_key(ops, busy_until);
            sort::by_key(ops, |op| start[op.index()]);
        }
        if self.run.clock_error.is_widened || self.run.has_lanes && !self.splits_clients {
            return Ok(());
        }

        let mut last: Option<OpId> = None;
        for &op in &*ops {
            if self.columns.flags[op.index()] & 3 != Outcome::Ok as u8 {
                continue;
            }
            let is_one_call = |last: &OpId| {
                let interval = |op: OpId| (start[op.index()], end[op.index()], self.function(op));
                let leaves = self.function(op) == Function::Call
                    && Some(self.micro(op, 0).value) == Value::short_text("leave");
                let is_batch = matches!(
                    self.function(op),
                    Function::Enqueue | Function::Dequeue | Function::Push | Function::Pop
                );
                interval(*last) == interval(op) && (is_batch || leaves)
            };
            let overlaps = |last: &OpId| end[last.index()] > start[op.index()] && !is_one_call(last);
            if let Some(first) = last.filter(overlaps) {
                return Err(HistoryError::Overlap {
                    process: self.process_text_of(self.columns.process[op.index()]),
                    first,
                    first_line: self.details.lines.get(first),
                    second: op,
                    second_line: self.details.lines.get(op),
                    start: start[op.index()],
                    end: end[first.index()],
                });
            }
            last = Some(op);
        }
        Ok(())
    }

    fn check_logs(&self) -> Result<(), HistoryError> {
        for (log, LogOrigin { line, ahead }) in self.logs.iter().zip(&self.log_origins) {
            for &op in &log.writes {
                let why = if op.index() >= self.len() {
                    "which does not exist"
                } else if op.0 >= log.position && !ahead {
                    "which does not stand before it"
                } else if !matches!(self.columns.function[op.index()], Function::Write | Function::Cas) {
                    "which is not a write"
                } else {
                    continue;
                };
                let replica = self.names.values.display(self.names.replicas.get(log.replica.index()));
                return Err(HistoryError::BadLog { line: *line, replica, op, why });
            }
        }
        Ok(())
    }

    fn check_version_orders(&self) -> Result<(), HistoryError> {
        for (&key, order) in &self.header.orders {
            let mut named = FxHashSet::default();
            for &op in order {
                let why = if op.index() >= self.len() {
                    "which does not exist"
                } else if !self
                    .micros(op)
                    .any(|micro| micro.key() == Some(key) && micro.function != Function::Read)
                {
                    "which does not write it"
                } else if !named.insert(op) {
                    "which stands there before"
                } else {
                    continue;
                };
                let key = self.names.values.display(self.names.keys.get(key.index()));
                return Err(HistoryError::BadVersions { key, op, why });
            }
        }
        Ok(())
    }
}
