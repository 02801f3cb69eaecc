//! Gives each call of a client a lane.
//!
//! A call takes the first lane that is free. The calls on a lock are placed later, and together, because weak, release and entry
//! look for a release in the lane of its acquire. They join the first lane if they fit in, so that they synchronise its calls.

use super::{clients, holds, lane_name};
use crate::history::{Function, HistoryBuilder, LockId, Micro, OpId, Outcome, ProcessId, Value};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;

/// The first and the last operation of what stays in one lane: a call, the halves of a call that waits, or a hold.
type Span = [OpId; 2];

#[doc(hidden)]
impl HistoryBuilder {
    /// Lets a client have several calls in flight.
    pub fn allow_overlap(&mut self) {
        self.run.has_lanes = true;
        self.splits_clients = true;
    }

    /// Moves the overlapping calls of each client to lanes.
    pub(in crate::history) fn split_into_lanes(&mut self) {
        let clients = clients(
            (0..self.names.processes.len()).map(|at| self.names.values.plain(self.names.processes.get(at))),
        );
        let columns = &self.columns;
        let client_of: Vec<ProcessId> = columns.process.iter().map(|lane| clients[lane.index()]).collect();
        let mut ops: Vec<OpId> = (0..columns.start.len()).map(OpId::from_index).collect();
        ops.sort_by_rank_of(|op| (client_of[op.index()], columns.start[op.index()], columns.end[op.index()]));

        for own in ops.chunk_by(|a, b| client_of[a.index()] == client_of[b.index()]) {
            if self.needs_lanes(own) {
                self.split_client(client_of[own[0].index()], own);
            }
        }
    }

    /// A list of events comes with lanes. They are kept unless there are locks, which the pairing of events knows nothing about.
    fn needs_lanes(&self, ops: &[OpId]) -> bool {
        let mut ends = BTreeMap::new();
        let overlaps = ops.iter().any(|&op| {
            let (start, end) = self.busy_during([op; 2]);
            ends.insert(self.columns.process[op.index()], end) > Some(start)
        });
        overlaps || ends.len() > 1 && ops.iter().any(|&op| self.lock_of(op).is_some())
    }

    fn split_client(&mut self, client: ProcessId, ops: &[OpId]) {
        let mut by_lock: BTreeMap<Option<LockId>, Vec<OpId>> = BTreeMap::new();
        for &op in ops {
            by_lock.entry(self.lock_of(op)).or_default().push(op);
        }

        let name =
            super::client_name(&self.names.values.plain(self.names.processes.get(client.index()))).to_owned();
        let lanes: Vec<Vec<OpId>> =
            by_lock.values().flat_map(|ops| self.first_fit(self.spans(ops))).collect();
        let (mut first, mut number) = (BTreeSet::new(), 0);
        for lane in lanes {
            let times = lane.iter().map(|&op| self.reserved_during([op; 2]));
            let is_free = |(start, end): (i64, i64)| {
                first.range(..(end, i64::MIN)).next_back().is_none_or(|before: &(i64, i64)| before.1 <= start)
            };

            let mut process = client;
            if times.clone().all(is_free) {
                // A set is built much faster at once.
                if first.is_empty() { first = times.collect() } else { first.extend(times) }
            } else {
                // In a part of a history, the first lane may have a number too.
                while process == client {
                    number += 1;
                    process = self.process_text(&lane_name(&name, number));
                }
            }

            for op in lane {
                self.columns.process[op.index()] = process;
            }
        }
    }

    /// The spans of a client's calls on one lock, or on none.
    fn spans(&self, ops: &[OpId]) -> Vec<Span> {
        let counts = |op: &OpId| self.outcome(*op) != Outcome::Fail;
        let call =
            |op: OpId| (op, self.function(op), self.columns.start[op.index()], self.columns.end[op.index()]);
        let overlap = |two: &[OpId]| self.busy_during([two[0]; 2]).1 > self.columns.start[two[1].index()];
        let held = ops.windows(2).any(overlap).then(|| holds(ops.iter().copied().filter(counts).map(call)));
        let mut spans = held.flatten().unwrap_or_default();

        let is_named = |op: OpId, name: &str| {
            self.function(op) == Function::Call && Some(self.micro(op, 0).value) == Value::short_text(name)
        };
        let in_holds: BTreeSet<OpId> = spans.iter().flatten().copied().collect();
        for together in ops.chunk_by(|&a, &b| self.busy_during([a; 2]) == self.busy_during([b; 2])) {
            // The halves of a call that waits have the same interval.
            let mut second_halves = together.iter().copied().filter(|&op| is_named(op, "leave"));
            for &op in together.iter().filter(|&op| !is_named(*op, "leave") && !in_holds.contains(op)) {
                let last = is_named(op, "arrive").then(|| second_halves.next()).flatten();
                spans.push([op, last.unwrap_or(op)]);
            }
            spans.extend(second_halves.map(|op| [op; 2]));
        }
        spans
    }

    /// The operations of each lane, if each span takes the first one that is free.
    fn first_fit(&self, mut spans: Vec<Span>) -> Vec<Vec<OpId>> {
        spans
            .sort_by_rank_of(|span| (self.columns.start[span[0].index()], self.columns.end[span[1].index()]));

        let mut lanes: Vec<Vec<OpId>> = Vec::new();
        let (mut free, mut busy) = (BTreeSet::new(), BTreeSet::<(i64, usize)>::new());
        for span in spans {
            let (start, end) =
                if span[0] == span[1] { self.busy_during(span) } else { self.reserved_during(span) };
            while let Some(&(_, lane)) = busy.first().filter(|busy| busy.0 <= start) {
                busy.pop_first();
                free.insert(lane);
            }

            let lane = free.pop_first().unwrap_or(lanes.len());
            if lane == lanes.len() {
                lanes.push(Vec::new());
            }
            lanes[lane].push(span[0]);
            lanes[lane].extend(Some(span[1]).filter(|&last| last != span[0]));
            busy.insert((end, lane));
        }
        lanes
    }

    /// Nothing is ordered after a call that did not succeed, so it keeps no lane busy.
    fn busy_during(&self, [first, last]: Span) -> (i64, i64) {
        let ends = if self.outcome(last) == Outcome::Ok { &self.columns.end } else { &self.columns.start };
        (self.columns.start[first.index()], ends[last.index()])
    }

    /// The same for calls that are not placed in the order of their starts. One of unknown outcome keeps its first instant, because it
    /// would be ordered after a call of its lane that starts then.
    fn reserved_during(&self, span: Span) -> (i64, i64) {
        let (start, end) = self.busy_during(span);
        (start, end.saturating_add((self.outcome(span[1]) == Outcome::Info).into()))
    }

    fn lock_of(&self, op: OpId) -> Option<LockId> {
        self.micros(op).next().and_then(Micro::lock)
    }
}
