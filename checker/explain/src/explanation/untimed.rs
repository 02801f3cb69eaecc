//! Where operations without times stand in a picture: each after those that lead to it.

use super::Span;
use std::collections::{BTreeMap, HashMap};
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::{Edge, Why};
use tribunal_checker::history::{Function, History, OpId};

/// An operation that has no span yet.
#[derive(Clone, Default)]
struct Unplaced {
    /// How many of the others that have none should come before it, and how many must.
    led_by: usize,
    forced_by: usize,
    start: i64,
    /// The places of those that should come after it, and whether they must.
    followers: Vec<(usize, bool)>,
}

/// Like [`spans`](super::spans) without times, but an operation also comes after those that synchronise with
/// it by one of these `orders`.
pub(super) fn spans_along(history: &History, shown: &[OpId], orders: &[Edge]) -> BTreeMap<OpId, Span> {
    let mut ops = shown.to_vec();
    ops.sort_by_rank();

    let mut unplaced = vec![Unplaced::default(); ops.len()];
    let forced = forced_pairs(history, &ops, orders).into_iter().map(|pair| (pair, true));
    let supplied = supplied_pairs(history, &ops, orders).into_iter().map(|pair| (pair, false));
    for ((first, second), is_forced) in forced.chain(supplied) {
        unplaced[first].followers.push((second, is_forced));
        unplaced[second].led_by += 1;
        unplaced[second].forced_by += usize::from(is_forced);
    }

    let mut left = Vec::from_iter(0..ops.len());
    let mut spans = BTreeMap::new();
    while !left.is_empty() {
        // In a cycle, values give way first, and then synchronisation. The order of each process always
        // holds.
        let free = left.iter().position(|&place| unplaced[place].led_by == 0);
        let next = free.or_else(|| left.iter().position(|&place| unplaced[place].forced_by == 0));
        let place = left.remove(next.unwrap_or(0));

        let start = unplaced[place].start;
        spans.insert(ops[place], (start, Some(start + 1)));
        for (follower, is_forced) in std::mem::take(&mut unplaced[place].followers) {
            let follower = &mut unplaced[follower];
            follower.led_by -= 1;
            follower.forced_by -= usize::from(is_forced);
            follower.start = follower.start.max(start + 2);
        }
    }
    spans
}

/// The places of the operations that follow each other in a process, or that synchronise.
fn forced_pairs(history: &History, ops: &[OpId], orders: &[Edge]) -> Vec<(usize, usize)> {
    let mut last_of = HashMap::new();
    let previous = |(place, &op): (usize, &OpId)| Some((last_of.insert(history.process(op), place)?, place));
    let synchronised = orders.iter().filter(|edge| edge.why == Why::Sync);

    let mut pairs = Vec::from_iter(ops.iter().enumerate().filter_map(previous));
    pairs.extend(synchronised.filter_map(|edge| between_processes(history, ops, edge)));
    pairs
}

/// The places of the operations of which the second found what another process had put there with the first.
fn supplied_pairs(history: &History, ops: &[OpId], orders: &[Edge]) -> Vec<(usize, usize)> {
    let cells = |op, reads| {
        let micros = history.micros(op).filter(move |micro| micro.function.returns_value() == reads);
        micros.map(|micro| (micro.key(), micro.value)).take(64)
    };
    let mut writers: HashMap<_, Vec<usize>> = HashMap::new();
    for (place, &op) in ops.iter().enumerate() {
        cells(op, false).for_each(|cell| writers.entry(cell).or_default().push(place));
    }

    let mut pairs = Vec::new();
    for (place, &op) in ops.iter().enumerate() {
        let sources = cells(op, true).filter_map(|cell| writers.get(&cell)).flatten();
        let others = sources.filter(|&&source| history.process(ops[source]) != history.process(op));
        pairs.extend(others.map(|&source| (source, place)));
    }

    let is_element = |op: OpId| {
        matches!(history.function(op), Function::Add | Function::Remove | Function::Append | Function::Inc)
    };
    let of_elements = orders.iter().filter(|edge| edge.why == Why::ReadsFrom && is_element(edge.from));
    pairs.extend(of_elements.filter_map(|edge| between_processes(history, ops, edge)));
    pairs
}

/// The places of the ends of an edge, if both are shown and belong to different processes.
fn between_processes(history: &History, ops: &[OpId], edge: &Edge) -> Option<(usize, usize)> {
    let places = (ops.binary_search(&edge.from).ok()?, ops.binary_search(&edge.to).ok()?);
    (history.process(edge.from) != history.process(edge.to)).then_some(places)
}
