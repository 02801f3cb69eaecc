//! The order of the synchronisation operations as far as it is forced: program order, real time, and edges that follow
//! from what was read and from the exclusion of holds.
//!
//! Real time enters the order through *moments*. There is one moment after each end, and the moments are in order. An operation
//! comes after the last moment before its start. So real time takes as many edges as there are operations.
//!
//! Complexity: O(s k) time and memory for s operations and k chains, and one vector operation an edge.

use super::syncs::Syncs;
use crate::engine::scope::Scope;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::Registers;
use crate::sort;
use tribunal_base::csr::Csr;
use tribunal_base::graph::order_or_cycle;

/// Why one synchronisation operation comes before another in every order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Reason {
    /// If this giving operation were before this taking one, an operation would happen before one that must not know of it.
    Limit { take: u32, give: u32 },
    /// The hold that begins with this acquire excludes one that is still to end, or begins, after it.
    Exclusion { acquire: u32, before: u32 },
    /// The hold that the later one begins never ends.
    Unreleased,
}

/// A forced order of two synchronisation operations, and in which round it was found: it follows from those of
/// earlier rounds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Edge {
    pub(super) from: u32,
    pub(super) to: u32,
    pub(super) reason: Reason,
    pub(super) round: usize,
}

/// The forced order, as clocks.
pub(super) struct Forced {
    width: usize,
    /// By rank: for each chain the node below which all synchronisation operations come before.
    rows: Vec<u32>,
    /// The ranks in an order that extends it.
    pub(super) sorted: Vec<usize>,
}

impl Forced {
    /// The order that the edges force; `Ok(Err(cycle))` if they contradict one another, with the nodes of the cycle.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(super) fn new(
        scope: Scope<'_>,
        registers: &Registers,
        syncs: &Syncs<'_>,
        edges: &[Edge],
        meter: &Meter,
    ) -> Result<Result<Self, Vec<u32>>, Stop> {
        let width = registers.chains.len();
        let all = graph(scope, registers, syncs, edges);
        let count = syncs.nodes.len();
        let vertices = if scope.history.is_timed() { 2 * count } else { count };
        let order = match order_or_cycle(vertices, &all) {
            Ok(order) => order,
            Err(cycle) => {
                let syncs = cycle.iter().filter_map(|&vertex| syncs.nodes.get(vertex as usize).copied());
                return Ok(Err(syncs.collect()));
            }
        };
        meter.charge(vertices * width * size_of::<u32>())?;
        let incoming = Csr::incoming(vertices, &all);
        let chains = &registers.chains;
        let empty: Vec<u32> = (0..width).map(|chain| chains.range(chain).start).collect();
        let mut rows = vec![0; vertices * width];
        let mut clock = empty.clone();
        for (at, &vertex) in order.iter().enumerate() {
            if at % 1024 == 0 {
                meter.check()?;
            }
            clock.copy_from_slice(&empty);
            for &before in incoming.of(vertex) {
                let row = &rows[before as usize * width..][..width];
                for (now, &then) in clock.iter_mut().zip(row) {
                    *now = (*now).max(then);
                }
                if let Some(&node) = syncs.nodes.get(before as usize) {
                    let own = &mut clock[chains.of(node)];
                    *own = (*own).max(node + 1);
                }
            }
            rows[vertex as usize * width..][..width].copy_from_slice(&clock);
        }
        rows.truncate(count * width);
        rows.shrink_to_fit();
        meter.refund((vertices - count) * width * size_of::<u32>());
        let sorted = order.into_iter().map(|vertex| vertex as usize).filter(|&rank| rank < count).collect();
        Ok(Ok(Self { width, rows, sorted }))
    }

    /// For each chain the node below which all its synchronisation operations come before that of this rank.
    #[inline]
    pub(super) fn before(&self, rank: usize) -> &[u32] {
        &self.rows[rank * self.width..][..self.width]
    }

    /// All rows, by rank.
    pub(super) fn rows(&self) -> &[u32] {
        &self.rows
    }

    /// Gives the memory back.
    pub(super) fn refund(self, meter: &Meter) {
        meter.refund(self.rows.len() * size_of::<u32>());
    }
}

/// Program order, the edges, and real time by moments, over ranks and then moments.
#[expect(
    clippy::cast_possible_truncation,
    reason = "a history has fewer than 2^31 synchronisation operations"
)]
pub(super) fn graph(
    scope: Scope<'_>,
    registers: &Registers,
    syncs: &Syncs<'_>,
    edges: &[Edge],
) -> Vec<(u32, u32)> {
    let (chains, history) = (&registers.chains, scope.history);
    let mut all = Vec::new();
    for (rank, pair) in (0..).zip(syncs.nodes.windows(2)) {
        if chains.of(pair[0]) == chains.of(pair[1]) {
            all.push((rank, rank + 1));
        }
    }
    all.extend(edges.iter().map(|edge| (syncs.rank(edge.from) as u32, syncs.rank(edge.to) as u32)));
    if history.is_timed() {
        let count = syncs.nodes.len() as u32;
        let end = |rank: u32| history.end(registers.op(syncs.nodes[rank as usize]));
        let by_end = sort::sorted(0..count, end);
        for (moment, &rank) in (count..).zip(&by_end) {
            all.push((rank, moment));
            if moment > count {
                all.push((moment - 1, moment));
            }
        }
        for rank in 0..count {
            let start = history.start(registers.op(syncs.nodes[rank as usize]));
            let over = by_end.partition_point(|&other| end(other) < start) as u32;
            if over > 0 {
                all.push((count + over - 1, rank));
            }
        }
    }
    all
}
