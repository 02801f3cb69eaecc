//! Makes the evidence of a search small: few transactions whose reads no order explains.
//!
//! Algorithm: only the reads of the named transactions count. Of the other transactions, only the writes remain that may have
//! given these reads their results. Begin with the transactions at which the search failed, and add their neighbours until this
//! part is violated. Then leave out halves, quarters, … of the names while it stays violated (Zeller & Hildebrandt 2002).
//!
//! Correctness: an order of the whole history is an order of each such part. The verifier searches the same part.

use super::super::{IsolationDecision, Trial};
use super::effort::Effort;
use crate::history::{History, Op, TransactionOutcome};
use crate::level::Level;
use rustc_hash::{FxHashMap, FxHashSet};

/// How many neighbours in the input are added on each side of the first names, in one attempt after the other.
const NEIGHBOURS: [u32; 4] = [0, 4, 16, 128];

/// Fewer transactions than the whole history has that violate the level, ascending. `None` if the effort finds none.
pub(super) fn smallest(
    trial: &Trial<'_>,
    level: Level,
    named: &[u32],
    effort: &Effort<'_>,
) -> Option<Vec<u32>> {
    let history = trial.history;
    let all: Vec<u32> =
        history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted).collect();
    let stuck = |set: &[u32]| stuck(history, level, set, effort);

    let hint = if named.len() == all.len() { stuck(&all).unwrap_or_default() } else { named.to_vec() };
    let near = NEIGHBOURS.into_iter().map(|distance| around(&all, &hint, distance));
    let mut near = near.filter(|set| !set.is_empty() && set.len() < all.len());
    let mut set = near.find(|set| stuck(set).is_some()).unwrap_or_else(|| all.clone());

    let mut size = set.len();
    while size > 1 && !effort.is_over() {
        size = size.div_ceil(2);
        let mut end = set.len();
        while end > 0 && !effort.is_over() {
            let start = end.saturating_sub(size);
            let rest = [&set[..start], &set[end..]].concat();
            if !rest.is_empty() && stuck(&rest).is_some() {
                set = rest;
            }
            end = start;
        }
    }

    // A few transactions that are only a hint say more than very many.
    let is_shown = set.len() < all.len() && set.len() <= named.len().max(super::MOST);
    Some(if is_shown { set } else { hint }).filter(|set| !set.is_empty())
}

/// The transactions that are at most this far from one of the `centres`, which are ascending.
fn around(all: &[u32], centres: &[u32], distance: u32) -> Vec<u32> {
    let is_near = |&one: &u32| {
        let next = centres.get(centres.partition_point(|&centre| centre + distance < one));
        next.is_some_and(|&centre| centre.abs_diff(one) <= distance)
    };
    all.iter().copied().filter(is_near).collect()
}

/// If no order explains the reads of these transactions: those at which that showed.
fn stuck(history: &History, level: Level, named: &[u32], effort: &Effort<'_>) -> Option<Vec<u32>> {
    if effort.is_over() {
        return None;
    }
    effort.spend(8 * history.all_ops().len() as u64);
    let (part, kept) = part(history, named);
    match effort.judge(&Trial::new(&part).ok()?, level) {
        IsolationDecision::Violated(found) => {
            Some(found.witnesses().into_iter().map(|t| kept[t as usize]).collect())
        }
        _ => None,
    }
}

/// The named transactions, and the writes that they may have read.
fn part(history: &History, named: &[u32]) -> (History, Vec<u32>) {
    let cell = |op: Op| (op.key, if history.is_counter(op.key) { 0 } else { op.value });
    let readers = named.iter().filter(|&&t| history.outcome(t) == TransactionOutcome::Committed);
    let mut read = FxHashSet::default();
    let mut lengths: FxHashMap<u32, usize> = FxHashMap::default();
    for &op in readers.flat_map(|&t| history.ops(t)).filter(|op| !op.writes()) {
        if op.value().is_some() {
            read.insert(cell(op));
        } else {
            // All reads of a list are prefixes of the longest one.
            let (list, length) = (history.list(op), lengths.entry(op.key).or_default());
            read.extend(list.iter().skip(*length).map(|&element| (op.key, element)));
            *length = list.len().max(*length);
        }
    }

    let mut sources = FxHashSet::default();
    for writer in history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted) {
        let writes = history.ops(writer).iter().filter(|&&op| op.writes() && read.contains(&cell(op)));
        sources.extend(writes.map(|op| (writer, op.key)));
    }
    history.reduced(|t, op| op.writes() && sources.contains(&(t, op.key)) || named.binary_search(&t).is_ok())
}
