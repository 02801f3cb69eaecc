//! The order that holds before any step is taken.
//!
//! # Algorithm
//! Items get their vectors in an order that extends the chains, reads-from and the given edges. All chains advance together, and
//! the consequences of each item are derived before the next one. So a derived edge mostly points to an item that has no vector
//! yet, and costs nothing to include.

use super::order::{Contradiction, Order};
use super::problem::START;
use crate::limits::{Meter, Stop};
use std::collections::VecDeque;

/// Derives everything that the rules imply for every legal order. If they contradict each other, returns `Some` item at which
/// they do.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn saturate(order: &mut Order<'_>, meter: &Meter) -> Result<Option<u32>, Stop> {
    let known = order.known;
    if start(order).is_err() {
        return Ok(Some(0));
    }
    let mut missing = vec![0_u32; known.len()];
    for access in &known.accesses {
        missing[access.item as usize] += u32::from(access.source < START);
    }
    for chain in known.chains.windows(2).filter(|chain| chain[0] < chain[1]) {
        (chain[0] + 1..chain[1]).for_each(|item| missing[item as usize] += 1);
    }
    known.edges.iter().for_each(|edge| missing[edge.1 as usize] += 1);
    let given = super::problem::Lists::new(known.len(), known.edges.iter().copied());
    let mut todo: VecDeque<u32> =
        (0..known.len() as u32).filter(|&item| missing[item as usize] == 0).collect();
    let mut done = 0_usize;
    while let Some(item) = todo.pop_front() {
        if done.is_multiple_of(256) {
            meter.check()?;
            order.charge(meter)?;
        }
        done += 1;
        if make(order, item).is_err() {
            return Ok(Some(item));
        }
        let mut release = |next: u32, order: &mut Order<'_>| {
            join(order, item, next);
            missing[next as usize] -= 1;
            if missing[next as usize] == 0 {
                todo.push_back(next);
            }
        };
        for access in known.of(item) {
            for reader in order.readers.range(access as u32) {
                let reader = known.accesses[order.readers.at(reader) as usize].item;
                release(reader, order);
            }
        }
        given.of(item).iter().for_each(|&next| release(next, order));
        if item + 1 < known.chains[order.chain[item as usize] as usize + 1] {
            release(item + 1, order);
        }
    }
    order.writes.passed.fill(0);
    // The remaining items wait for each other in a cycle.
    Ok((0..known.len() as u32).find(|&item| missing[item as usize] > 0))
}

/// A read of a key's initial value precedes each chain's first write to that key.
fn start(order: &mut Order<'_>) -> Result<(), Contradiction> {
    let known = order.known;
    for access in known.accesses.iter().filter(|access| access.source == START) {
        for group in order.writes.groups(access.key) {
            let Some(write) = order.writes.upcoming(group) else { continue };
            let writer = known.accesses[write as usize].item;
            if writer != access.item {
                order.add_edge(access.item, writer)?;
            }
        }
    }
    Ok(())
}

/// Makes the vector of the item complete, except for orders that are derived later.
fn make(order: &mut Order<'_>, item: u32) -> Result<(), Contradiction> {
    let (chain, place) = (order.chain[item as usize], order.place(item));
    let own = item as usize * order.width + chain as usize;
    if order.vectors[own] > place {
        return Err(Contradiction);
    }
    order.vectors[own] = place;
    order.ready[item as usize] = true;
    for chain in 0..order.width {
        let count = order.before(item)[chain];
        order.derive(item, chain as u32, 0, count)?;
    }
    order.follow_edges(item)?;
    order.close()?;
    order.keep();
    for access in order.known.of(item) {
        if order.known.accesses[access].writes {
            let group = order.writes.group[access];
            order.writes.passed[group as usize] += 1;
        }
    }
    Ok(())
}

/// An item without a vector gets another item and its predecessors as predecessors.
fn join(order: &mut Order<'_>, from: u32, to: u32) {
    let width = order.width;
    let (source, target) = (from as usize * width, to as usize * width);
    let (source, target) = if source < target {
        let (low, high) = order.vectors.split_at_mut(target);
        (&low[source..][..width], &mut high[..width])
    } else {
        let (low, high) = order.vectors.split_at_mut(source);
        (&high[..width], &mut low[target..][..width])
    };
    for (target, &source) in target.iter_mut().zip(source) {
        *target = (*target).max(source);
    }
    let own = &mut target[order.chain[from as usize] as usize];
    *own = (*own).max(from - order.known.chains[order.chain[from as usize] as usize] + 1);
}
