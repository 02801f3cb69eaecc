//! Clients with several calls in flight. Every model needs processes that do one thing at a time, so such a client becomes several.
//!
//! The *lanes* of client `7` are the processes `7`, `7+1`, `7+2` and so on. Real time still orders the calls of different lanes. For
//! models without it, [vector clocks](History::with_order_of_clients) do. It is the [client](History::client) that holds a lock, or crashes.

mod split;

use super::{Datum, Function, History, LockId, OpId, Outcome, ProcessId, ProgramOrder, Value};
use rustc_hash::FxHashMap;
use std::borrow::Cow;
use std::collections::BTreeMap;
use tribunal_base::sort::Sort;

/// A client with more lanes gets no vector clocks, because each has an entry for every lane.
const MOST: usize = 64;

/// The party of an arrival at a barrier that its client has given up. It must be a name, because specs get it and diagrams show it.
const NOBODY: &str = "?";

/// The name of a client's lane, other than its first.
pub fn lane_name(client: &str, lane: usize) -> String {
    format!("{client}+{lane}")
}

fn client_name(lane: &str) -> &str {
    lane.rsplit_once('+').filter(|(_, number)| number.parse::<usize>().is_ok()).map_or(lane, |parts| parts.0)
}

/// For the processes with these names, the first lane of each one's client.
fn clients<'a>(names: impl Iterator<Item = Cow<'a, str>>) -> Vec<ProcessId> {
    let names: Vec<Cow<'a, str>> = names.collect();
    let mut first: FxHashMap<&str, usize> = names.iter().map(|name| &**name).zip(0..).collect();
    let client = |at: usize| match client_name(&names[at]) {
        name if name == names[at] => at,
        name => *first.entry(name).or_insert(at),
    };
    (0..names.len()).map(client).map(ProcessId::from_index).collect()
}

/// The acquire and the release of each hold, from a client's calls on one lock with their starts and ends. `None` unless each release
/// began after one more acquire had returned. Then a lock that is not reentrant allows no other pairs.
fn holds(calls: impl Iterator<Item = (OpId, Function, i64, i64)>) -> Option<Vec<[OpId; 2]>> {
    let (mut acquires, mut releases) = (Vec::new(), Vec::new());
    for (op, function, start, end) in calls {
        match function {
            Function::Acquire => acquires.push((end, start, op)),
            Function::Release => releases.push((start, end, op)),
            _ => {}
        }
    }
    acquires.sort_by_rank();
    releases.sort_by_rank();

    let hold = |(at, &(start, _, release)): (usize, &(i64, i64, OpId))| {
        acquires.get(at).filter(|acquire| acquire.0 <= start).map(|acquire| [acquire.2, release])
    };
    releases.iter().enumerate().map(hold).collect()
}

#[doc(hidden)]
impl History {
    /// Whether a client may have several calls in flight.
    pub fn allows_overlap(&self) -> bool {
        self.run.has_lanes
    }

    /// Groups the processes into clients.
    pub(super) fn with_clients(mut self) -> Self {
        if self.allows_overlap() {
            let names =
                (0..self.process_count()).map(|at| self.names.values.plain(self.names.processes.get(at)));
            self.clients = clients(names);
        }
        self
    }

    /// The first lane of the client that made a call. Without lanes, that is its process.
    #[inline]
    pub fn client(&self, op: OpId) -> ProcessId {
        let lane = self.process(op);
        self.clients.get(lane.index()).copied().unwrap_or(lane)
    }

    /// The name that a data type sees as the caller of a call by name: the client's. Only at a barrier is each call a party of its own.
    pub(crate) fn party(&self, op: OpId) -> Value {
        let is_named = |op, name| self.micros(op).next().map(|micro| micro.value) == Value::short_text(name);
        let process = self.process(op);

        // A call must not leave on the arrival of an earlier one that timed out.
        if self.outcome(op) == Outcome::Info && is_named(op, "arrive") {
            let calls = self.program_order(process);
            let from = calls.partition_point(|&other| self.start(other) < self.start(op));
            let mut later = calls[from..].iter().skip_while(|&&other| other != op).skip(1);
            let next = later.find(|&&other| self.micro(other).key() == self.micro(op).key());
            if let Some(nobody) =
                next.filter(|&&next| is_named(next, "arrive")).and(Value::short_text(NOBODY))
            {
                return nobody;
            }
        }

        let is_client = self.allows_overlap() && !is_named(op, "arrive") && !is_named(op, "leave");
        self.process_name(if is_client { self.client(op) } else { process })
    }

    /// The lanes of each client that has several.
    pub fn lanes(&self) -> Vec<Vec<ProcessId>> {
        let mut clients: BTreeMap<ProcessId, Vec<ProcessId>> = BTreeMap::new();
        for (lane, &client) in self.clients.iter().enumerate() {
            clients.entry(client).or_default().push(ProcessId::from_index(lane));
        }
        clients.into_values().filter(|lanes| lanes.len() > 1).collect()
    }

    /// Among these operations, the calls of each client on a lock that it uses in several lanes.
    pub fn split_locks(&self, ops: impl Iterator<Item = OpId>) -> impl Iterator<Item = (LockId, Vec<OpId>)> {
        let mut uses: BTreeMap<(LockId, ProcessId), Vec<OpId>> = BTreeMap::new();
        for op in ops.take_while(|_| self.allows_overlap()).filter(|&op| self.outcome(op) != Outcome::Fail) {
            if let Some(lock) = self.micros(op).next().and_then(super::MicroOp::lock) {
                uses.entry((lock, self.client(op))).or_default().push(op);
            }
        }

        let uses = uses.into_iter().map(|((lock, _), ops)| (lock, ops));
        uses.filter(|(_, ops)| ops.iter().any(|&op| self.process(op) != self.process(ops[0])))
    }

    /// Whether some hold may begin in one lane and end in another.
    pub fn has_holds_across_lanes(&self) -> bool {
        let call = |op: OpId| (op, self.function(op), self.start(op), self.end(op));
        let crosses = |hold: &[OpId; 2]| self.process(hold[0]) != self.process(hold[1]);
        self.split_locks(self.ops())
            .any(|(_, ops)| holds(ops.into_iter().map(call)).is_none_or(|holds| holds.iter().any(crosses)))
    }

    /// The history in which the last read of a lane is also a last read of its client: a read that the client has repeated moves to
    /// the lane of the repetition, where it may overlap other calls. `None` if no client has lanes.
    pub fn with_last_reads_of_clients(&self) -> Option<Self> {
        self.lanes().first()?;
        let is_read = |&op: &OpId| {
            let is_single_step = self.function(op) == Function::Txn && self.micros(op).len() == 1;
            let function = if is_single_step { self.micro(op).function } else { self.function(op) };
            matches!(function, Function::Read | Function::Contains) && self.outcome(op) == Outcome::Ok
        };
        let place = |op: OpId| (self.start(op), self.end(op), op);
        let mut reads: Vec<OpId> = self.ops().filter(is_read).collect();
        reads.sort_by_rank_of(|&op| place(op));

        let (mut copy, mut last) = (self.clone(), FxHashMap::default());
        let history = &mut *copy;
        for &op in reads.iter().rev() {
            let Some(asked) = self.micros(op).next() else { continue };
            let about = |element| (self.client(op), asked.key(), element);
            let element = (asked.function == Function::Contains).then_some(asked.value);

            let mut later =
                [None, element].into_iter().filter_map(|element| last.get(&about(element)).copied());
            match later.find(|&later| self.end(op) <= self.start(later)) {
                Some(later) => history.columns.process[op.index()] = self.process(later),
                None => _ = last.entry(about(element)).or_insert(op),
            }
        }

        let mut order = ProgramOrder::as_they_stand(&history.columns.process, self.process_count());
        for lane in (0..self.process_count()).map(ProcessId::from_index) {
            order.of_mut(lane).sort_by_rank_of(|&op| place(op));
        }
        (history.order, history.apart) = (order.into(), false);
        Some(copy)
    }

    /// Whether [`with_order_of_clients`](Self::with_order_of_clients) gives it clocks.
    pub(crate) fn can_order_clients(&self) -> bool {
        self.lanes().iter().map(Vec::len).max().is_some_and(|most| most <= MOST) && !self.has_vector_clocks()
    }

    /// The history with vector clocks that put each call after those of its client that had returned. `None` if no client has
    /// lanes, one has too many, or clocks were recorded.
    ///
    /// # Complexity
    /// O(n l log n) for l lanes of a client.
    pub fn with_order_of_clients(&self) -> Option<Self> {
        if !self.can_order_clients() {
            return None;
        }

        let mut copy = self.clone();
        let history = &mut *copy;
        for lanes in &self.lanes() {
            let returned: Vec<Vec<(i64, OpId)>> = lanes.iter().map(|&lane| self.returned_in(lane)).collect();
            for (count, &op) in lanes.iter().flat_map(|&lane| (1..).zip(self.program_order(lane))) {
                let entry = |(&lane, returned): (&ProcessId, &Vec<(i64, OpId)>)| {
                    let before =
                        &returned[..returned.partition_point(|other| self.end(other.1) < self.start(op))];
                    let count = if lane == self.process(op) { count } else { before.last()?.0 };
                    Some((self.names.values.plain(self.process_name(lane)).into(), Datum::Int(count)))
                };
                let clock = Datum::map(lanes.iter().zip(&returned).filter_map(entry).collect());
                history.details.stamps.of_mut(op).clock = Some(history.names.values.datum(&clock));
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
