//! Finds places for the `cas` calls that were refused, once the other operations have a view.
//!
//! # Problem
//! A refusal changes nothing, but needs a moment at which the register does not hold the value that it expects. So a value must be
//! written after the call of each of its refusals, or be replaced before that refusal returns.
//!
//! # Algorithm
//! A view divides time into *reigns*, in each of which one block holds the register. A backward block needs no reign if one ends
//! within its zone: it can be *hidden* there. The later a reign begins, the longer it may last. So each reign begins as late as the
//! previous one allows, and a depth-first search chooses its block. A block is tried again only with a later beginning.
//!
//! ```text
//! W(1)       ├──┤
//! cas(1,9)          ├────┤ refused     the reign of 1 must end before this return
//! W(2)         ├──────────────┤        so 2 begins here, earlier than it must
//! ```
//!
//! A pending write that nobody read is a *spare*. It may reign at any time after its call, but only once. So it is used only if the
//! search has no other way on, and at the furthest moment that was reached. A pending `cas` may prolong the block that it expects.
//!
//! # Why it is correct
//! Every operation gets a moment within its interval, the reigns do not overlap, and each refusal lies outside the reign of its value.
//! The search may miss a view, because it remembers where it has failed but not which blocks were used up by then. So it runs again with
//! blocks and spares that may reign any number of times. That search reaches at least as far as each reign of any view, so if it fails
//! too, there is none. Otherwise there is no answer.
//!
//! # Complexity
//! O(n log n), and for each reign that is tried, one look at each block in flight.

mod reigns;
mod search;

use super::clusters::Clusters;
use super::order::Blocks;
use crate::engine::monitors::timeline::{NONE, Timeline};
use reigns::{Overstay, Reigns};
use search::Reuse;
use tribunal_base::sort::Sort;

/// A view as items, or else the item at whose return the violation probably shows. `None` if a search must decide.
pub(super) fn place(
    clusters: &Clusters,
    line: &Timeline,
    blocks: &Blocks,
) -> Option<Result<Vec<u32>, Option<u32>>> {
    let reigns = &Reigns::new(clusters, line, blocks);
    if let Ok(succession) = search::succession(reigns, Reuse::Never) {
        return Some(Ok(write_down(clusters, line, &reigns.with_hidden_blocks(&succession))));
    }

    let overstay = search::succession(reigns, Reuse::Freely).err()?;
    Some(Err(culprit(clusters, line, overstay)))
}

/// The first item that finds the value after a refusal has returned, or else that refusal.
fn culprit(clusters: &Clusters, line: &Timeline, Overstay { cluster, deadline }: Overstay) -> Option<u32> {
    let finds_it_later = |&item: &u32| {
        clusters.source(item) == cluster && line.call[item as usize] > deadline && !line.is_pending(item)
    };
    let reader = (0..line.len()).filter(finds_it_later).min_by_key(|&item| line.ret[item as usize]);
    reader.or_else(|| (0..line.len()).find(|&item| line.ret[item as usize] == deadline))
}

/// The view in which these clusters are written at these moments, in this order.
fn write_down(clusters: &Clusters, line: &Timeline, writes: &[(u32, u32)]) -> Vec<u32> {
    const FIRST: u32 = 0;
    const LAST: u32 = NONE;

    let mut places = vec![NONE; clusters.clusters.len()];
    for (place, &(cluster, _)) in (0..).zip(writes) {
        places[cluster as usize] = place;
    }
    let begin = |place: u32| writes.get(place as usize).map_or(NONE, |&(_, moment)| moment);
    let called = |item: u32| line.call[item as usize] + 1;

    // Each item has a moment, and a turn among the items of that moment.
    let of_cluster = |item: u32| {
        let place = *places.get(clusters.of[item as usize] as usize).filter(|&&place| place != NONE)?;
        let turn = 2 * place + if clusters.is_writer(item) { 1 } else { 2 };
        Some((called(item).max(begin(place)), turn, item))
    };
    let of_refusal = |&(expected, item): &(u32, u32)| {
        let place = places[expected as usize];
        if called(item) <= begin(place) {
            (called(item), FIRST, item)
        } else {
            (called(item).max(begin(place + 1)), LAST, item)
        }
    };

    let free = clusters.free.iter().map(|&item| (called(item), FIRST, item));
    let all = (0..line.len()).filter_map(of_cluster).chain(clusters.refusals.iter().map(of_refusal));
    let mut timed = Vec::from_iter(all.chain(free));
    timed.sort_by_rank();
    timed.into_iter().map(|(_, _, item)| item).collect()
}
