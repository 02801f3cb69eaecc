//! Orders the values of a queue, and places their operations.
//!
//! # Algorithm
//! A value may be the first of those that are left if two things hold. Its insertion is called before any operation on another value
//! returns. And it can be out before the first operation that found another value returns. Take such a value until none is left.
//!
//! Each operation that found nothing takes a cell that no value covers. The values that can be out by then go before it, and the
//! others after it. Then every operation takes the first cell that this order allows.
//!
//! # Why it is correct
//! The first value of a legal order meets both conditions, so values of which none does are in conflict. Otherwise an operation waits
//! only for calls that the conditions put before its return, or for the cell of an operation that found nothing. Its value does not
//! cover that cell and cannot be out by then, so all operations on the value return later.

use super::super::NONE;
use super::super::priority_queue::Gaps;
use super::conflict::Conflict;
use super::layers::empty_cells;
use super::lifetimes::Lifetimes;
use crate::sort;
use std::collections::BTreeSet;

/// A legal order, or the values that have none.
pub(super) fn place(all: &Lifetimes<'_>) -> Result<Vec<u32>, Conflict> {
    let mut values = front_to_back(all)?;

    let mut free = Gaps::new(all.line.end);
    for covered in all.numbers().map(|value| all.covered(value)) {
        free.cover(covered.start, covered.end);
    }
    let empty = empty_cells(all, &mut free)?;
    sort::by_key(&mut values, |value| empty.partition_point(|&(cell, _)| cell < all.covered(value).end));

    let mut placed = Vec::with_capacity(all.line.op.len());
    let mut empty = empty.into_iter().peekable();
    // The cells from which the next value may be inserted, and may be found.
    let (mut back, mut front) = (0, 0);
    for value in values {
        let (insert, out) = (all.of(value).insert, all.covered(value).end);
        while let Some((cell, item)) = empty.next_if(|&(cell, _)| cell < out) {
            placed.push((cell, item));
            back = cell;
        }

        back = all.line.call[insert as usize].max(back);
        front = back.max(front);
        placed.push((back, insert));
        placed.extend(all.finders(value).map(|item| (all.window(value, item).start.max(front), item)));
        front = front.max(out);
    }
    placed.extend(empty);

    sort::by_key(&mut placed, |(cell, _)| cell);
    Ok(placed.into_iter().map(|(_, item)| item).collect())
}

fn front_to_back(all: &Lifetimes<'_>) -> Result<Vec<u32>, Conflict> {
    let first_finder = |value| all.finders(value).min_by_key(|&item| all.line.ret[item as usize]);
    let found_by = |value| (first_finder(value).map_or(NONE, |item| all.line.ret[item as usize]), value);
    let in_by = |value| (all.of(value).first_return, value);
    let out_from = |value| (all.covered(value).end, value);

    let mut by_finder: BTreeSet<_> = all.numbers().map(found_by).collect();
    let mut by_return: BTreeSet<_> = all.numbers().map(in_by).collect();
    // Values are numbered by the calls of their insertions. The candidates meet the first condition.
    let (mut by_call, mut candidates) = (all.numbers().peekable(), BTreeSet::new());
    let mut order = Vec::with_capacity(all.values.len());

    while let (Some(&(first_return, oldest)), Some(&(_, urgent))) = (by_return.first(), by_finder.first()) {
        let is_called = |&value: &u32| all.line.call[all.of(value).insert as usize] < first_return;
        while let Some(value) = by_call.next_if(is_called) {
            candidates.insert(out_from(value));
        }

        // All values but `urgent` have the same rival, so of those the one that can be out first is the best.
        let rival = |value: u32| by_finder.iter().find(|other| other.1 != value);
        let may_lead = |&&(out, value): &&(u32, u32)| rival(value).is_none_or(|rival| out < rival.0);
        let own = candidates.get(&out_from(urgent));
        let Some(&(_, next)) = candidates.first().into_iter().chain(own).find(may_lead) else {
            let other = own.and(rival(urgent)).map(|rival| rival.1);
            let blocked = other.into_iter().chain([urgent]).filter_map(first_finder).collect();
            return Err(Conflict { values: other.into_iter().chain([oldest, urgent]).collect(), blocked });
        };

        candidates.remove(&out_from(next));
        by_finder.remove(&found_by(next));
        by_return.remove(&in_by(next));
        order.push(next);
    }
    Ok(order)
}
