//! Decides k-atomicity without a search, where the clusters of a key are known.
//!
//! # Problem
//! Give the writes the positions 1 to n. Let `N(t)` be the last position of the clusters that have a return
//! before `t`. The order is that of a k-atomic view iff each write stands after `N(its call)`, and at most k
//! − 1 places before `N(the last call in its cluster)`. See [`points`](super::points) for why the order of
//! the writes is all that matters.
//!
//! # Algorithm
//! Begin with a lower bound of `N`. It gives each write an earliest position. The writes take the first free
//! position from there on, in the order of their first returns. That gives a better lower bound of `N`, and
//! so on, until nothing changes.
//!
//! ```text
//! W(1)  ├───────┤        R(1)  ├──┤      k = 2: N(call of R) is 3, so W(1) stands at 2 or later,
//! W(2)  ├─────────┤                      and W(2) takes the free position 1
//! W(3)              ├──┤
//! ```
//!
//! # Why it is correct
//! With given earliest positions, no other assignment has a smaller `N(t)` for any `t`: the writes that
//! return before `t` choose first, and leave no gap that one of them could fill. Later earliest positions
//! never lower that `N`. So the bound stays below the `N` of every k-atomic order. If it exceeds the number
//! of writes that were called, there is no such order. If it stops changing, the positions are one.
//!
//! # Complexity
//! O(n log n) for each round. Each round raises the bound somewhere, so for w overlapping writes there are
//! O(n w) rounds at worst. Recorded histories need a few.

use super::zones::Zone;
use crate::limits::{Meter, Stop};
use crate::sort;
use tribunal_base::sort::Sort;

/// A write, with each of its times as the number of clusters that have a return before it.
struct RankedWrite {
    zone: u32,
    call: usize,
    last_call: usize,
    /// How many writes are called before its first return.
    last_position: usize,
}

/// The places of the zones in an order of their writes that is k-atomic; `None` if there is none.
///
/// # Errors
/// The limit that was reached.
pub(super) fn order(zones: &[Zone], k: u32, meter: &Meter) -> Result<Option<Vec<u32>>, Stop> {
    let writes = ranked(zones);
    // `N`, by the number of clusters that have returned.
    let mut reach: Vec<usize> = (0..=writes.len()).collect();
    let mut order = vec![0; writes.len()];
    let mut next_free = Vec::new();

    let mut has_changed = true;
    while std::mem::take(&mut has_changed) {
        next_free.clear();
        next_free.extend(0..writes.len() + 2);

        for (returned, write) in writes.iter().enumerate() {
            if returned % 4096 == 0 {
                meter.check()?;
            }
            let earliest =
                (reach[write.call] + 1).max((reach[write.last_call] + 1).saturating_sub(k as usize));
            let position = take_from(&mut next_free, earliest);
            if position > write.last_position {
                return Ok(None);
            }
            order[position - 1] = write.zone;

            let last = position.max(reach[returned]);
            if last > reach[returned + 1] {
                reach[returned + 1] = last;
                has_changed = true;
            }
        }
    }
    Ok(Some(order))
}

/// The writes in the order of their first returns.
fn ranked(zones: &[Zone]) -> Vec<RankedWrite> {
    let by_return = sort::sorted(0..zones.len() as u32, |zone| zones[zone as usize].first_return);
    let returns: Vec<u32> = by_return.iter().map(|&zone| zones[zone as usize].first_return).collect();
    let mut calls: Vec<u32> = zones.iter().map(|zone| zone.call).collect();
    calls.sort_by_rank();

    let rank = |zone: u32| {
        let Zone { call, first_return, last_call, .. } = zones[zone as usize];
        RankedWrite {
            zone,
            call: returns.partition_point(|&other| other < call),
            last_call: returns.partition_point(|&other| other < last_call),
            // The initial value has its call and its return at 0.
            last_position: calls.partition_point(|&other| other <= first_return),
        }
    };
    by_return.into_iter().map(rank).collect()
}

/// Takes the first free position from `earliest` on. A taken position points to a later one.
fn take_from(next_free: &mut [usize], earliest: usize) -> usize {
    let mut position = earliest;
    while next_free[position] != position {
        next_free[position] = next_free[next_free[position]];
        position = next_free[position];
    }
    next_free[position] = position + 1;
    position
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// Clusters with different times. Each is given by its call, its length, and how long after the call its
    /// last read begins.
    fn zones(raw: &[(u32, u32, u32)]) -> Vec<Zone> {
        let zone = |(cluster, &(call, length, read)): (u32, &(u32, u32, u32))| Zone {
            cluster,
            call: 100 * call + cluster,
            first_return: 100 * (call + length) + 50 + cluster,
            last_call: 100 * (call + read) + cluster,
        };
        (1..).zip(raw).map(zone).collect()
    }

    /// The least k of a view whose writes have this order; `None` if the order does not respect time.
    fn k_of(zones: &[Zone], order: &[u32]) -> Option<usize> {
        let mut k = 1;
        for (at, &earlier) in order.iter().enumerate() {
            for (distance, &later) in order[at..].iter().enumerate() {
                let returned = zones[later as usize].first_return;
                (returned > zones[earlier as usize].call).then_some(())?;
                if returned < zones[earlier as usize].last_call {
                    k = k.max(distance + 1);
                }
            }
        }
        Some(k)
    }

    /// The least k of all orders that begin with these writes.
    fn least_k(zones: &[Zone], order: &mut Vec<u32>) -> Option<usize> {
        let so_far = k_of(zones, order)?;
        let mut least = (order.len() == zones.len()).then_some(so_far);
        for next in 0..zones.len() as u32 {
            if !order.contains(&next) {
                order.push(next);
                least = least.into_iter().chain(least_k(zones, order)).min();
                order.pop();
            }
        }
        least
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(tribunal_tiers::cases(100, 2_000)))]

        #[test]
        fn an_order_is_found_iff_trying_all_finds_one(
            raw in prop::collection::vec((0..8_u32, 0..6_u32, 0..9_u32), 1..8),
        ) {
            let zones = zones(&raw);
            let least = least_k(&zones, &mut Vec::new()).expect("the order of the calls respects time");

            for k in 1..=zones.len() {
                let found = order(&zones, k as u32, &Meter::unlimited()).unwrap();
                prop_assert_eq!(found.is_some(), k >= least, "k = {}", k);
                if let Some(found) = found {
                    prop_assert_eq!(sort::sorted(found.clone(), |zone| zone), Vec::from_iter(0..zones.len() as u32));
                    prop_assert!(k_of(&zones, &found).is_some_and(|achieved| achieved <= k));
                }
            }
        }
    }
}
