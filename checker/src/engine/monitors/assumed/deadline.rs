//! By when a value that no removal took must have left a container.

use super::super::timeline::{NONE, Timeline};
use crate::engine::monitors::entries::{Container, Entry};
use crate::sort;
use std::ops::Range;
use tribunal_base::fenwick::FenwickTree;
use tribunal_base::sort::Sort;

/// For each value of a queue, the rank by which it must have left. [`NONE`] if it may stay, or is known to have been taken.
pub(in crate::engine::monitors) fn queue(queue: &Container, line: &Timeline) -> Vec<u32> {
    // A value enqueued after it must not come out before it.
    let behind = |entry: &Entry| (line.call[entry.insert as usize], returned(line, entry.remove));
    let behind = Earliest::new(queue.entries.iter().map(behind).collect());
    let until = queue.entries.iter().map(|entry| behind.after(line.ret[entry.insert as usize])).collect();
    unless_empty(queue, line, until)
}

/// The deadlines for a stack.
pub(in crate::engine::monitors) fn stack(stack: &Container, line: &Timeline) -> Vec<u32> {
    // A value pushed before it must not come out from below it.
    let taken = |entry: &&Entry| entry.remove != NONE;
    let below = stack.entries.iter().filter(taken).copied();
    let below = sort::sorted(below, |entry| line.ret[entry.insert as usize]);
    let (mut below, mut pops) = (below.into_iter().peekable(), Latest::new(line.end));
    let until = |entry: &Entry| {
        let call = line.call[entry.insert as usize];
        while let Some(under) = below.next_if(|under| line.ret[under.insert as usize] < call) {
            pops.insert(line.call[under.remove as usize], line.ret[under.remove as usize]);
        }
        pops.after(line.ret[entry.insert as usize])
    };
    let until = stack.entries.iter().map(until).collect();
    unless_empty(stack, line, until)
}

/// The deadlines for a priority queue, given its entries, the greatest value first.
pub(in crate::engine::monitors) fn priority_queue(
    queue: &Container,
    line: &Timeline,
    descending: &[u32],
) -> Vec<u32> {
    // No smaller value may come out while it is inside.
    let mut polls = Latest::new(line.end);
    let mut until = vec![NONE; queue.entries.len()];
    let is_equal = |&a: &u32, &b: &u32| queue.values[a as usize] == queue.values[b as usize];
    for equal in descending.chunk_by(is_equal).rev() {
        for &entry in equal {
            until[entry as usize] = polls.after(line.ret[queue.entries[entry as usize].insert as usize]);
        }
        for &entry in equal {
            let Entry { remove, .. } = queue.entries[entry as usize];
            if remove != NONE {
                polls.insert(line.call[remove as usize], line.ret[remove as usize]);
            }
        }
    }
    unless_empty(queue, line, until)
}

/// An operation that found a value at one end of a container, or found nothing.
pub(in crate::engine::monitors) struct Sighting {
    /// No value of a lower depth was inside then. Depths order the values by their distance from that end.
    pub depth: i64,
    /// The ranks between which it took effect.
    pub window: Range<u32>,
}

/// The deadlines for any container. Each value is its greatest possible depth, and the rank by which it was inserted.
pub(in crate::engine::monitors) fn passed_by(
    mut sightings: Vec<Sighting>,
    values: &[(i64, u32)],
    line: &Timeline,
) -> Vec<u32> {
    sightings.sort_by_rank_of(|sighting| sighting.depth);
    let (mut deeper, mut until) = (Latest::new(line.end), vec![NONE; values.len()]);

    for value in sort::sorted(0..values.len(), |value| values[value].0).into_iter().rev() {
        let (depth, inserted) = values[value];
        while let Some(Sighting { window, .. }) = sightings.pop_if(|sighting| sighting.depth > depth) {
            deeper.insert(window.start, window.end);
        }
        until[value] = deeper.after(inserted);
    }
    until
}

/// Nothing is inside when a removal finds nothing.
pub(in crate::engine::monitors) fn unless_empty(
    container: &Container,
    line: &Timeline,
    mut until: Vec<u32>,
) -> Vec<u32> {
    let empty = container.empty.iter().map(|&item| (line.call[item as usize], line.ret[item as usize]));
    let empty = Earliest::new(empty.collect());
    for (until, entry) in until.iter_mut().zip(&container.entries) {
        let found = empty.after(line.ret[entry.insert as usize]);
        *until = if entry.remove == NONE { found.min(*until) } else { NONE };
    }
    until
}

pub(super) fn returned(line: &Timeline, item: u32) -> u32 {
    if item == NONE { NONE } else { line.ret[item as usize] }
}

/// Operations by their calls, and the earliest return from each on.
struct Earliest(Vec<(u32, u32)>);

impl Earliest {
    /// Takes (call, return) pairs, sorted by call.
    fn new(mut operations: Vec<(u32, u32)>) -> Self {
        for place in (1..operations.len()).rev() {
            operations[place - 1].1 = operations[place].1.min(operations[place - 1].1);
        }
        Self(operations)
    }

    /// The earliest return of an operation that is called after this moment, or [`NONE`].
    fn after(&self, moment: u32) -> u32 {
        let later = self.0.partition_point(|&(call, _)| call <= moment);
        self.0.get(later).map_or(NONE, |operation| operation.1)
    }
}

/// Like `Earliest`, for operations that come in any order: a Fenwick tree from the end.
struct Latest(FenwickTree);

impl Latest {
    fn new(end: u32) -> Self {
        Self(FenwickTree::new(end as usize + 1, NONE))
    }

    fn insert(&mut self, call: u32, ret: u32) {
        self.0.update(self.0.places() - 1 - call as usize, |earliest| earliest.min(ret));
    }

    fn after(&self, moment: u32) -> u32 {
        self.0.fold(self.0.places().saturating_sub(moment as usize + 1), NONE, u32::min)
    }
}
