//! Clients with several calls in flight. Every model needs processes that do one thing at a time, so such a client becomes several.
//!
//! Each call takes the first *lane* of its client that is free. The lanes of client `7` are the processes `7`, `7+1`, `7+2` and so on.
//! Real time still orders the calls of different lanes. For models without it, [vector clocks](History::with_order_of_clients) do.

use super::{Datum, History, HistoryBuilder, LockId, OpId, Outcome, ProcessId};
use rustc_hash::FxHashMap;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;

/// A client with more lanes gets no vector clocks, because each has an entry for every lane.
const MOST: usize = 64;

/// The name of a client's lane, other than its first.
pub fn lane_name(client: &str, lane: usize) -> String {
    format!("{client}+{lane}")
}

/// Some lanes of a client.
#[derive(Default)]
struct Lanes {
    free: BTreeSet<usize>,
    /// With the end of their calls.
    busy: BTreeSet<(i64, usize)>,
}

impl Lanes {
    /// The first lane that is free at this time.
    fn take(&mut self, now: i64) -> Option<usize> {
        while let Some(&(_, lane)) = self.busy.first().filter(|busy| busy.0 <= now) {
            self.busy.pop_first();
            self.free.insert(lane);
        }
        self.free.pop_first()
    }
}

impl HistoryBuilder {
    /// Lets a client have several calls in flight.
    #[doc(hidden)]
    pub fn allow_overlap(&mut self) {
        self.machines.has_lanes = true;
        self.splits_clients = true;
    }

    /// Moves the overlapping calls of each client to lanes.
    pub(super) fn split_into_lanes(&mut self) {
        let columns = &self.columns;
        let mut ops: Vec<OpId> = (0..columns.start.len()).map(OpId::from_index).collect();
        ops.sort_by_rank_of(|op| {
            (columns.process[op.index()], columns.start[op.index()], columns.end[op.index()])
        });

        let clients = columns.process.clone();
        for own in ops.chunk_by(|a, b| clients[a.index()] == clients[b.index()]) {
            if own.windows(2).any(|two| self.busy_until(two[0]) > self.columns.start[two[1].index()]) {
                self.split_client(clients[own[0].index()], own);
            }
        }
    }

    /// Nothing is ordered after a call that did not succeed, so it keeps no lane busy.
    fn busy_until(&self, op: OpId) -> i64 {
        let times = if self.outcome(op) == Outcome::Ok { &self.columns.end } else { &self.columns.start };
        times[op.index()]
    }

    fn split_client(&mut self, client: ProcessId, ops: &[OpId]) {
        let name = self.values.plain(self.processes.get(client.index())).into_owned();
        let mut processes = Vec::new();
        // Each lock has lanes of its own, so that it is released by the process that has acquired it.
        let mut by_lock: FxHashMap<Option<LockId>, Lanes> = FxHashMap::default();

        for &op in ops {
            let lanes = by_lock.entry(self.micros(op).next().and_then(super::Micro::lock)).or_default();
            let lane = lanes.take(self.columns.start[op.index()]).unwrap_or(processes.len());
            if lane == processes.len() {
                processes.push(if lane == 0 { client } else { self.process_text(&lane_name(&name, lane)) });
            }

            lanes.busy.insert((self.busy_until(op), lane));
            self.columns.process[op.index()] = processes[lane];
        }
    }
}

#[doc(hidden)]
impl History {
    /// Whether a client may have several calls in flight.
    pub fn allows_overlap(&self) -> bool {
        self.machines.has_lanes
    }

    /// The lanes of each client that has several.
    pub fn lanes(&self) -> Vec<Vec<ProcessId>> {
        let mut clients: BTreeMap<String, Vec<ProcessId>> = BTreeMap::new();
        for process in
            (0..self.process_count()).map(ProcessId::from_index).take_while(|_| self.allows_overlap())
        {
            let name = self.values.plain(self.process_name(process));
            let lane = name.rsplit_once('+').filter(|(_, lane)| lane.parse::<usize>().is_ok());
            clients.entry(lane.map_or(&*name, |lane| lane.0).into()).or_default().push(process);
        }
        clients.into_values().filter(|lanes| lanes.len() > 1).collect()
    }

    /// The history with vector clocks that put each call after those of its client that had returned. `None` if no client has
    /// lanes, one has too many, or clocks were recorded.
    ///
    /// # Complexity
    /// O(n l log n) for l lanes of a client.
    pub fn with_order_of_clients(&self) -> Option<Self> {
        let clients = self.lanes();
        if clients.is_empty() || clients.iter().any(|lanes| lanes.len() > MOST) || self.has_vector_clocks() {
            return None;
        }

        let mut copy = self.clone();
        let history = &mut *copy;
        for lanes in &clients {
            let returned: Vec<Vec<(i64, OpId)>> = lanes.iter().map(|&lane| self.returned_in(lane)).collect();
            for (count, &op) in lanes.iter().flat_map(|&lane| (1..).zip(self.program_order(lane))) {
                let entry = |(&lane, returned): (&ProcessId, &Vec<(i64, OpId)>)| {
                    let before =
                        &returned[..returned.partition_point(|other| self.end(other.1) < self.start(op))];
                    let count = if lane == self.process(op) { count } else { before.last()?.0 };
                    Some((self.values.plain(self.process_name(lane)).into(), Datum::Int(count)))
                };
                let clock = Datum::map(lanes.iter().zip(&returned).filter_map(entry).collect());
                history.stamps.of_mut(op).clock = Some(history.values.datum(&clock));
            }
        }
        Some(copy)
    }

    /// The successful calls of a lane, each with its number among all.
    fn returned_in(&self, lane: ProcessId) -> Vec<(i64, OpId)> {
        let calls = (1..).zip(self.program_order(lane).iter().copied());
        calls.filter(|call| self.outcome(call.1) == Outcome::Ok).collect()
    }
}
