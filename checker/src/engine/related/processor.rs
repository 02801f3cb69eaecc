//! processor where reads-from is known and there is no cas, at scale.
//!
//! Problem: every process has a view of all writes and its own reads, and all views have the same order of the writes to each
//! key. Finding that order may be NP-hard.
//!
//! Algorithm: processor implies fifo and cache, so a violation of either is a violation of processor. Otherwise we try orders of
//! the writes to each key, and repair them. The orders extend the sequence in which each process reads and writes a key. Apart
//! from that they follow the [moments](Moments) at which the writes probably took effect. Given the orders, the
//! [views](views) exist or show conflicts. Each conflict is an impossible conjunction of orders of two writes to a key: a
//! [clause](crate::engine::reads_from::saturation::clauses). One of its orders must be turned the next time. Long histories are repaired [slice by slice](slices)
//! first.
//!
//! Correct: orders with views are a witness by the definition. Not complete: it gives up when many orders in a row have no fewer
//! conflicts than the best. The complete search then takes over, if the history is small enough.
//!
//! Complexity: that of the views, for each attempt.

mod slices;
mod views;

use super::cache::cache;
use crate::engine::causal::timeline;
use crate::engine::finding::Finding;
use crate::engine::reads_from::saturation::clauses::{Clauses, Literal, Pair};
use crate::engine::reads_from::{Found, Question};
use crate::engine::scope::Scope;
use crate::engine::solver;
use crate::evidence::{View, Witness};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{Kind, Moments, NONE, Registers, UNKNOWN};
use slices::Slice;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;
use views::Shared;

/// How many attempts in a row without fewer conflicts than the best. A history that is too long for the solver gets more.
const PATIENCE: usize = 24;

/// The work of an attempt for each operation, at the rate of the solver.
const WORK: usize = 32;

/// How a long history is cut.
const SLICE: Slice = Slice { length: 1 << 14, margin: 1 << 11 };

/// A verdict of processor, if one is found. Every source must be known, and no node a cas.
pub(super) fn decide(asked: Question<'_>) -> Found {
    let Question { scope, registers, meter, .. } = asked;
    if !registers.chains.whole() {
        return Ok(None);
    }
    let cached = cache(registers, meter)?;
    if let Err(refutation) = cached.evidence {
        return Ok(Some(Finding::suspects(refutation.named())));
    }
    let fifo = Scope { model: Model::Fifo, witness: false, ..scope };
    if let Some(Finding { evidence: Err(refutation), .. }) =
        timeline::decide(Question { scope: fifo, ..asked })?
    {
        return Ok(Some(Finding::suspects(refutation.named())));
    }
    let moments = Moments::new(scope.history, registers);
    let mut clauses = slices::clauses(scope, registers, moments.as_slice(), SLICE, meter)?;
    let views = mend(scope, registers, moments.as_slice(), &mut clauses, meter)?;
    Ok(views.map(|views| Finding::holds(views.map_or(Witness::Omitted, Witness::Views))))
}

/// Tries orders of the writes, and repairs them. Returns the views, if an order is found and they are not too long. Conflicts are
/// kept in the clauses.
fn mend(
    scope: Scope<'_>,
    registers: &Registers,
    moments: &[i64],
    clauses: &mut Clauses,
    meter: &Meter,
) -> Result<Option<Option<Vec<View>>>, Stop> {
    let last_reads = last_reads(registers, moments);
    let forced_pairs = forced(registers);
    let forced = Csr::incoming(registers.len(), &forced_pairs);
    let nodes: Vec<u32> = registers.nodes().collect();
    let writes = registers.nodes().filter(|&node| registers.kind(node) == Kind::Write).count();
    let (mut best, mut since) = (usize::MAX, 0);
    let patience = if registers.len() > solver::MOST_NODES { 4 * PATIENCE } else { PATIENCE };
    while since < patience {
        meter.spend(WORK * registers.len())?;
        let literal = |wish| literal(moments, &last_reads, wish);
        let wishes = clauses.settle(registers.len(), &forced_pairs, &nodes, literal, meter)?;
        let edges: Vec<Pair> = forced_pairs.iter().copied().chain(wishes).collect();
        let order = sorted(registers, moments, &edges);
        if order.len() < writes {
            // Some edges contradict one another.
            return Ok(None);
        }

        let shared = Shared::new(registers, order);
        let conflicts = shared.conflicts(meter)?;
        if conflicts.is_empty() {
            return shared.witness(scope, meter).map(Some);
        }

        since += 1;
        if conflicts.len() < best {
            (best, since) = (conflicts.len(), 0);
        }
        for conflict in conflicts {
            let open = |pair: &&Pair| !forced.of(pair.1).contains(&pair.0);
            if !clauses.add(conflict.iter().filter(open).copied().map(literal).collect()) {
                return Ok(None);
            }
        }
    }
    Ok(None)
}

/// Putting `b` before `a` makes the readers of `b` stale, so it costs more the later they are.
fn literal(moments: &[i64], last_reads: &[i64], (a, b): Pair) -> Literal {
    let distance = moments[b as usize].saturating_sub(moments[a as usize]);
    let staleness = last_reads[b as usize].saturating_sub(moments[b as usize]);
    Literal { cost: distance.max(1).saturating_add(staleness), holds: (a, b), instead: (b, a) }
}

/// For each write the moment of its last reader, or its own.
fn last_reads(registers: &Registers, moments: &[i64]) -> Vec<i64> {
    let mut last_reads = moments.to_vec();
    for (&source, &moment) in registers.sources.all().iter().zip(moments) {
        if let Some(last) = last_reads.get_mut(source as usize) {
            *last = moment.max(*last);
        }
    }
    last_reads
}

/// The orders that all views must have: program order, and that of two writes to a key which a process meets one after the other.
fn forced(registers: &Registers) -> Vec<Pair> {
    let mut edges = Vec::new();
    let mut last = vec![NONE; registers.keys];
    for chain in 0..registers.chains.len() {
        for node in registers.chains.range(chain) {
            let write = if registers.kind(node) == Kind::Write { node } else { registers.source(node) };
            let last = std::mem::replace(&mut last[registers.key(node) as usize], write);
            if last < UNKNOWN && write < UNKNOWN && last != write {
                edges.push((last, write));
            }
        }
        registers.chains.range(chain).for_each(|node| last[registers.key(node) as usize] = NONE);
    }

    let earlier =
        registers.program_order_within(1, |node| (registers.kind(node) == Kind::Write).then_some(0));
    edges.extend(earlier.into_iter().zip(0..).filter(|&(earlier, _)| earlier != NONE));

    edges.sort_by_rank();
    edges.dedup();
    edges
}

/// The writes in an order that extends the edges, the earliest first.
fn sorted(registers: &Registers, moments: &[i64], edges: &[Pair]) -> Vec<u32> {
    let after = Csr::outgoing(registers.len(), edges);
    let mut missing = vec![0_u32; registers.len()];
    for edge in edges {
        missing[edge.1 as usize] += 1;
    }

    let item = |write: u32| Reverse((moments[write as usize], write));
    let first =
        registers.nodes().filter(|&node| registers.kind(node) == Kind::Write && missing[node as usize] == 0);
    let mut ready: BinaryHeap<_> = first.map(item).collect();
    let mut order = Vec::new();

    while let Some(Reverse((_, write))) = ready.pop() {
        order.push(write);
        for &next in after.of(write) {
            missing[next as usize] -= 1;
            if missing[next as usize] == 0 {
                ready.push(item(next));
            }
        }
    }
    order
}
