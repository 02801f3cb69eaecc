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
//! Complexity: O(n k) time for each attempt with n operations and k chains, O(n k) memory.

mod slices;
mod views;

use super::cache::cache;
use crate::engine::causal::timeline;
use crate::engine::finding::Finding;
use crate::engine::reads_from::saturation::clauses::{Clauses, Literal, Pair};
use crate::engine::reads_from::{Found, Question};
use crate::engine::scope::Scope;
use crate::evidence::{View, Witness};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{Kind, Moments, NONE, Registers, Runs, UNKNOWN};
use slices::Slice;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;
use views::Shared;

/// How many attempts in a row without fewer conflicts than the best.
const PATIENCE: usize = 24;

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
    let runs = Runs::new(registers);
    let forced_pairs = forced(registers);
    let forced = Csr::incoming(registers.len(), &forced_pairs);
    let nodes: Vec<u32> = registers.nodes().collect();
    let writes = registers.nodes().filter(|&node| registers.kind(node) == Kind::Write).count();
    let (mut best, mut since) = (usize::MAX, 0);
    while since < PATIENCE {
        let literal = |wish| literal(moments, wish);
        let wishes = clauses.settle(registers.len(), &forced_pairs, &nodes, literal, meter)?;
        let edges: Vec<Pair> = forced_pairs.iter().copied().chain(wishes).collect();
        let orders = sorted(registers, &runs, moments, &edges);
        if orders.iter().map(Vec::len).sum::<usize>() < writes {
            // Some edges contradict one another. The edges that cache forces never do.
            return Ok(None);
        }
        let conflicts = match Shared::new(registers, &orders, meter)? {
            Err(cycles) => cycles,
            Ok(shared) => {
                let conflicts = shared.conflicts(meter)?;
                let views = if conflicts.is_empty() { shared.witness(scope, meter)? } else { None };
                shared.refund(meter);
                if conflicts.is_empty() {
                    return Ok(Some(views));
                }
                conflicts
            }
        };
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

fn literal(moments: &[i64], (a, b): Pair) -> Literal {
    let distance = moments[b as usize].saturating_sub(moments[a as usize]);
    Literal { cost: distance.max(1), holds: (a, b), instead: (b, a) }
}

/// The orders of two writes to a key that all views must have: those that one process reads or writes one after the other.
fn forced(registers: &Registers) -> Vec<Pair> {
    let mut edges = Vec::new();
    let mut last = vec![NONE; registers.keys];
    for chain in 0..registers.chains.len() {
        last.fill(NONE);
        for node in registers.chains.range(chain) {
            let write = if registers.kind(node) == Kind::Write { node } else { registers.source(node) };
            let last = std::mem::replace(&mut last[registers.key(node) as usize], write);
            if last < UNKNOWN && write < UNKNOWN && last != write {
                edges.push((last, write));
            }
        }
    }
    edges.sort_by_rank();
    edges.dedup();
    edges
}

/// The writes to each key in an order that extends the edges, the earliest first.
fn sorted(registers: &Registers, runs: &Runs, moments: &[i64], edges: &[Pair]) -> Vec<Vec<u32>> {
    let flipped: Vec<Pair> = edges.iter().map(|&(from, to)| (to, from)).collect();
    let after = Csr::incoming(registers.len(), &flipped);
    let mut missing = vec![0_u32; registers.len()];
    for edge in edges {
        missing[edge.1 as usize] += 1;
    }
    let mut orders = Vec::with_capacity(registers.keys);
    #[expect(clippy::cast_possible_truncation, reason = "keys are numbered with 32 bits")]
    for key in 0..registers.keys as u32 {
        let writes = runs.writes(key);
        let item = |write: u32| Reverse((moments[write as usize], write));
        let first = writes.iter().filter(|&&write| missing[write as usize] == 0);
        let mut ready: BinaryHeap<_> = first.map(|&write| item(write)).collect();
        let mut order = Vec::with_capacity(writes.len());
        while let Some(Reverse((_, write))) = ready.pop() {
            order.push(write);
            for &next in after.of(write) {
                missing[next as usize] -= 1;
                if missing[next as usize] == 0 {
                    ready.push(item(next));
                }
            }
        }
        orders.push(order);
    }
    orders
}
