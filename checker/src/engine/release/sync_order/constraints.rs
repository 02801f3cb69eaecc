//! What must not happen before what, and the orders of synchronisation operations that follow from it.
//!
//! Rules. If the order of the writes to a key must put w before w', neither w nor a read of w may have w' before it. Also, w may
//! not have a read of w before it, and a read of the initial value may have no write before it. So each operation has a *limit*
//! for each chain: the first operation of that chain that must not happen before it. A taking synchronisation operation has the
//! least limits of the later operations of its process. So an operation that hands over anything at or beyond a limit must come
//! after it. If the two belong to holds that exclude each other, the whole hold must come after it.
//!
//! Complexity: O((n + e) k) for e edges of the arbitration, O(k) look-ups for each synchronisation operation.

use super::arbitration::Arbitration;
use super::forced::{Edge, Forced, Reason};
use super::known::Known;
use super::syncs::{Syncs, last_below};
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{INITIAL, NONE, Registers, Runs};
use crate::sort;
use rustc_hash::FxHashMap;
use std::cmp::Reverse;
use tribunal_base::csr::Csr;

/// The limits of each row of happens-before: for each chain the first node that must not be in it.
pub(super) struct Constraints {
    width: usize,
    rows: Vec<u32>,
}

impl Constraints {
    /// # Errors
    /// If a limit of the check is reached.
    pub(super) fn new(
        registers: &Registers,
        readers: &Csr,
        arbitration: &Arbitration,
        syncs: &Syncs<'_>,
        known: &Known,
        meter: &Meter,
    ) -> Result<Self, Stop> {
        let width = registers.chains.len();
        let mut limits = Self { width, rows: vec![NONE; known.before.rows.len()] };
        meter.charge(limits.rows.len() * size_of::<u32>())?;
        let row_of = |node: u32| known.before.row_of[node as usize];
        let flipped: Vec<_> = arbitration.edges.iter().map(|&(from, to)| (to, from)).collect();
        let after = Csr::incoming(registers.len(), &flipped);
        drop(flipped);
        let mut slot = vec![0; registers.len()];
        // For each write the first of each chain that comes after it.
        let mut later = Vec::new();
        for writes in &arbitration.keys {
            meter.check()?;
            later.clear();
            later.resize(writes.len() * width, NONE);
            for (at, &write) in writes.iter().enumerate().rev() {
                slot[write as usize] = at;
                let (row, beyond) = later[at * width..].split_at_mut(width);
                for &next in after.of(write) {
                    let next_row = &beyond[(slot[next as usize] - at - 1) * width..][..width];
                    least(row, next_row);
                    let own = &mut row[registers.chains.of(next)];
                    *own = (*own).min(next);
                }
                limits.lower(row_of(write), row);
                for &read in readers.of(write) {
                    limits.lower(row_of(read), row);
                    limits.lower_one(row_of(write), registers.chains.of(read), read);
                }
            }
        }
        limits.initial(registers, row_of);
        limits.carry_back(registers, syncs, known);
        Ok(limits)
    }

    /// Gives the memory back.
    pub(super) fn refund(self, meter: &Meter) {
        meter.refund(self.rows.len() * size_of::<u32>());
    }

    fn lower(&mut self, row: u32, by: &[u32]) {
        least(&mut self.rows[row as usize * self.width..][..self.width], by);
    }

    fn lower_one(&mut self, row: u32, chain: usize, by: u32) {
        let limit = &mut self.rows[row as usize * self.width + chain];
        *limit = (*limit).min(by);
    }

    /// For each chain and key the last read of the initial value is enough.
    fn initial(&mut self, registers: &Registers, row_of: impl Fn(u32) -> u32) {
        let mut last: FxHashMap<(usize, u32), u32> = FxHashMap::default();
        for node in registers.nodes().filter(|&node| registers.source(node) == INITIAL) {
            last.insert((registers.chains.of(node), registers.key(node)), node);
        }
        let runs = Runs::new(registers);
        for (&(_, key), &read) in &last {
            for run in runs.of_key(key) {
                let first = runs.of_run(run).iter().copied().find(|&write| write != read);
                if let Some(first) = first {
                    self.lower_one(row_of(read), runs.chain(run), first);
                }
            }
        }
    }

    /// If a later row of a chain must not contain a node, its earlier rows must not either.
    fn carry_back(&mut self, registers: &Registers, syncs: &Syncs<'_>, known: &Known) {
        let width = self.width;
        for chain in 0..registers.chains.len() {
            let mut next: FxHashMap<u32, u32> = FxHashMap::default();
            for rank in syncs.ranks(&registers.chains, chain).rev() {
                let Some(role) = syncs.roles[rank].filter(|role| role.takes) else { continue };
                let row = known.row_of_rank[rank];
                if let Some(later) = next.insert(role.through, row) {
                    let (a, b) = (row as usize * width, later as usize * width);
                    debug_assert!(a < b, "rows of a chain grow");
                    let (early, late) = self.rows.split_at_mut(b);
                    least(&mut early[a..a + width], &late[..width]);
                }
            }
        }
    }

    /// The new orders that follow.
    pub(super) fn edges(
        &self,
        registers: &Registers,
        syncs: &Syncs<'_>,
        known: &Known,
        order: &Forced,
        round: usize,
    ) -> Vec<Edge> {
        let chains = &registers.chains;
        let mut edges = Vec::new();
        for (rank, &take) in syncs.nodes.iter().enumerate() {
            let Some(role) = syncs.roles[rank].filter(|role| role.takes) else { continue };
            let row = known.row_of_rank[rank] as usize;
            let limits = &self.rows[row * self.width..][..self.width];
            let home = chains.of(take);
            for (chain, gives) in syncs.gives.of(role.place) {
                if chain == home || limits[chain] == NONE {
                    continue;
                }
                let first = gives.partition_point(|&give| give <= limits[chain]);
                let Some(&give) = gives.get(first) else { continue };
                let reason = Reason::Limit { take, give };
                let (from, to) = whole_holds(registers, syncs, take, give);
                if order.before(syncs.rank(to))[home] <= from {
                    edges.push(Edge { from, to, reason, round });
                }
            }
        }
        // An order need not be added if the process's next order implies it.
        sort::by_key(&mut edges, |edge| Reverse(edge.from));
        sort::by_key(&mut edges, |edge| chains.of(edge.from));
        sort::by_key(&mut edges, |edge| edge.to);
        edges.dedup_by_key(|edge| (edge.to, chains.of(edge.from)));
        edges
    }
}

/// If two operations belong to holds that exclude each other, the order of the holds; else of the operations.
pub(super) fn whole_holds(registers: &Registers, syncs: &Syncs<'_>, take: u32, give: u32) -> (u32, u32) {
    let rank = syncs.rank(take);
    let same_lock = registers.key(take) == registers.key(give);
    let of_give = syncs.partner(syncs.rank(give)).map(|acquire| (acquire, syncs.rank(acquire)));
    match (syncs.partner(rank), of_give) {
        (Some(release), Some((acquire, other)))
            if same_lock
                && release > take
                && acquire < give
                && !(syncs.is_shared(rank) && syncs.is_shared(other)) =>
        {
            (release, acquire)
        }
        _ => (take, give),
    }
}

/// The orders that follow from the exclusion of holds.
pub(super) fn exclusion(registers: &Registers, syncs: &Syncs<'_>, order: &Forced, round: usize) -> Vec<Edge> {
    let chains = &registers.chains;
    let mut edges = Vec::new();
    for (rank, &acquire) in syncs.nodes.iter().enumerate() {
        let Some(lock) = syncs.holds(rank) else { continue };
        let home = chains.of(acquire);
        let end = syncs.partner(rank).unwrap_or(acquire);
        let bounds = order.before(syncs.rank(end));
        let so_far = order.before(rank);
        for (chain, acquires) in syncs.excluded(lock, syncs.is_shared(rank)).filter(|of| of.0 != home) {
            let Some(other) = last_below(acquires, bounds[chain]) else { continue };
            let release = syncs.partner(syncs.rank(other));
            if let Some(release) = release.filter(|&release| so_far[chain] <= release) {
                let reason = Reason::Exclusion { acquire: other, before: end };
                edges.push(Edge { from: release, to: acquire, reason, round });
            }
        }
    }
    edges
}

/// If a hold never ends, all holds that exclude it come before it.
pub(super) fn unreleased(registers: &Registers, syncs: &Syncs<'_>) -> Vec<Edge> {
    let mut edges = Vec::new();
    for (rank, &acquire) in syncs.nodes.iter().enumerate() {
        let Some(lock) = syncs.holds(rank).filter(|_| syncs.partner(rank).is_none()) else { continue };
        let home = registers.chains.of(acquire);
        for (_, acquires) in syncs.excluded(lock, syncs.is_shared(rank)).filter(|of| of.0 != home) {
            let Some(&other) = acquires.last() else { continue };
            let from = syncs.partner(syncs.rank(other)).unwrap_or(other);
            edges.push(Edge { from, to: acquire, reason: Reason::Unreleased, round: 0 });
        }
    }
    edges
}

fn least(row: &mut [u32], by: &[u32]) {
    for (row, &by) in row.iter_mut().zip(by) {
        *row = (*row).min(by);
    }
}
