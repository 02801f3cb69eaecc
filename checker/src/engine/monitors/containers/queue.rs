//! Orders the values of a queue, and places their operations.
//!
//! # Algorithm
//! A value may be the first of those that are left if two things hold. Its insertion is called before any operation on another value
//! returns. And it can be out before the first operation that found another value returns. Take such a value until none is left.
//!
//! Each operation that found nothing takes a cell that no value covers, a *cut*. The values that can be out by then go before it, and the
//! others after it. Then every operation takes the first cell that this order allows.
//!
//! # Why it is correct
//! The first value of a legal order meets both conditions, so values of which none does are in conflict. Otherwise an operation waits
//! only for calls that the conditions put before its return, or for the cell of an operation that found nothing. Its value does not
//! cover that cell and cannot be out by then, so all operations on the value return later. For the same reason no value after a
//! cut keeps one before it from being the first.
//!
//! # Complexity
//! O(n log n): the values are sorted by each bound of the conditions, and each of these lists is walked once.

use super::super::NONE;
use super::conflict::Conflict;
use super::layers::Placed;
use super::lifetimes::{Lifetimes, ValueId};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// A legal order, or the values that have none. `empty` has the cells of the operations that found nothing, ascending.
pub(super) fn place(all: &Lifetimes<'_>, empty: &[Placed]) -> Result<Vec<u32>, Conflict> {
    let values = front_to_back(all, empty)?;

    let mut placed = Vec::with_capacity(all.line.op.len());
    let mut empty = empty.iter().copied().peekable();
    // The cells from which the next value may be inserted, and may be found.
    let (mut back, mut front) = (0, 0);
    for value in values {
        let out = all.covered(value).end;
        while let Some((cell, item)) = empty.next_if(|&(cell, _)| cell < out) {
            placed.push((cell, item));
            back = cell;
        }

        back = back.max(all[value].insert_call);
        placed.push((back, all[value].insert));

        front = front.max(back);
        placed.extend(all.finders(value).map(|item| (all.window(value, item).start.max(front), item)));
        front = front.max(out);
    }
    placed.extend(empty);

    debug_assert!(placed.iter().all(|(cell, item)| all.line.cells(*item).contains(cell)));
    Ok(Csr::new(all.line.end as usize + 1, placed.iter().copied()).into_items())
}

/// The values in an order that meets both conditions. Where there is a choice, the insertion that was called first goes first.
fn front_to_back(all: &Lifetimes<'_>, empty: &[Placed]) -> Result<Vec<ValueId>, Conflict> {
    debug_assert!(all.values.is_sorted_by_key(|of| of.insert_call));

    let mut by_return = Remaining::new(all, |value| all[value].first_return);
    let mut by_finder = Remaining::new(all, |value| {
        first_finder(all, value).map_or(NONE, |item| all.line.ret[item as usize])
    });
    let mut by_exit = Remaining::new(all, |value| all.covered(value).end);
    let mut cuts = empty.iter().map(|&(cell, _)| cell).peekable();
    // The values that can be out by the next cut, and before any value is found. They meet the second condition.
    let mut candidates = BinaryHeap::new();
    let mut is_taken = vec![false; all.values.len()];
    let mut order = Vec::with_capacity(all.values.len());

    while let Some((first_return, oldest)) = by_return.first(&is_taken)
        && let Some((first_found, urgent)) = by_finder.first(&is_taken)
    {
        if candidates.is_empty()
            && let Some((out, _)) = by_exit.first(&is_taken)
        {
            while cuts.next_if(|&cut| cut < out).is_some() {}
        }

        let after_cut = cuts.peek().map_or(NONE, |cut| cut + 1);
        while let Some(value) = by_exit.pop_before(first_found.min(after_cut), &is_taken) {
            candidates.push(Reverse(value));
        }

        let next = match candidates.peek() {
            Some(&Reverse(value)) if all[value].insert_call < first_return => {
                candidates.pop();
                value
            }
            _ if all[urgent].insert_call > first_return => return Err(conflict(all, oldest, &[urgent])),
            // A value need not be out before its own peek returns.
            _ => match by_finder.second(&is_taken) {
                Some((found, rival)) if found < all.covered(urgent).end => {
                    return Err(conflict(all, oldest, &[rival, urgent]));
                }
                _ => urgent,
            },
        };

        debug_assert!(!is_taken[next.index()] && all.covered(next).end < after_cut);
        is_taken[next.index()] = true;
        order.push(next);
    }
    Ok(order)
}

/// Of the operations that found a value, the one that returns first.
fn first_finder(all: &Lifetimes<'_>, value: ValueId) -> Option<u32> {
    all.finders(value).min_by_key(|&item| all.line.ret[item as usize])
}

/// The conflict between the value that is inside first, and those that are found first.
fn conflict(all: &Lifetimes<'_>, oldest: ValueId, found: &[ValueId]) -> Conflict {
    let blocked = found.iter().filter_map(|&value| first_finder(all, value)).collect();
    Conflict { values: [&[oldest], found].concat(), blocked }
}

/// Values by a rank, the first one at the end. Those that were taken are dropped when they come up.
struct Remaining(Vec<(u32, ValueId)>);

impl Remaining {
    fn new(all: &Lifetimes<'_>, rank: impl Fn(ValueId) -> u32) -> Self {
        let mut values = Vec::with_capacity(all.values.len());
        values.extend(all.ids().map(|value| (rank(value), value)));
        values.sort_by_rank();
        values.reverse();
        Self(values)
    }

    fn first(&mut self, is_taken: &[bool]) -> Option<(u32, ValueId)> {
        while self.0.pop_if(|(_, value)| is_taken[value.index()]).is_some() {}
        self.0.last().copied()
    }

    fn second(&mut self, is_taken: &[bool]) -> Option<(u32, ValueId)> {
        let first = self.first(is_taken)?;
        self.0.pop();

        let second = self.first(is_taken);
        self.0.push(first);
        second
    }

    /// Removes the first value if its rank is below a bound.
    fn pop_before(&mut self, bound: u32, is_taken: &[bool]) -> Option<ValueId> {
        let (_, value) = self.first(is_taken).filter(|&(rank, _)| rank < bound)?;
        self.0.pop();
        Some(value)
    }
}
