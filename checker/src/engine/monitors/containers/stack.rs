//! Ranks the values of a stack.
//!
//! # Algorithm
//! A value can be the *bottom* if each of its operations has a cell that no other value covers. Take bottoms away until no value is
//! left. An operation waits for a cell of its window that no value covers, or that only its own value covers. A cell wakes the
//! operations that wait for it when its count drops to one, and again at zero.
//!
//! # Why it is correct
//! In a legal order, the first value that is pushed is alone in the stack at each of its operations. So values without a bottom are in
//! conflict. Taking a value away only uncovers cells, so it does not matter which bottom goes first.
//!
//! # Complexity
//! O(n log n): each cell and each operation is handled at most twice.

use super::super::NONE;
use super::conflict::{Conflict, Covers};
use super::lifetimes::{Lifetimes, ValueId};
use super::min_tree::{HUGE, MinTree};
use crate::sort;
use rustc_hash::FxHashSet;
use std::ops::Range;

/// The values, so that each operation has a cell which no earlier value covers.
pub(super) fn top_down(all: &Lifetimes<'_>) -> Result<Vec<ValueId>, Conflict> {
    // A value that covers nothing is in nobody's way, so it goes on top.
    let (mut order, lasting): (Vec<ValueId>, Vec<ValueId>) =
        all.ids().partition(|&value| all.covered(value).is_empty());
    let peaks = Peaks::new(all);
    let mut counts = peaks.counts(lasting.iter().map(|&value| all.covered(value)));
    let mut waiting = [true, false].map(|is_own| Waiting::new(all, &lasting, &peaks, is_own));

    let mut missing = vec![0; all.values.len()];
    for &value in &lasting {
        missing[value.index()] = waiters_of(all, value).count();
    }

    // Only a peek can wait for a cell that its own value covers. Without one, a count of one wakes nobody.
    let wakes_at_one = !waiting[0].waiters.is_empty();
    let mut has_cell = vec![false; all.line.op.len()];
    let mut was_seen = vec![!wakes_at_one; peaks.count()];
    let mut bottoms = Vec::with_capacity(lasting.len());
    while let Some(peak) = counts.first_at_most(wakes_at_one.into()) {
        // One more hides the peak until its true count is zero.
        let is_zero = std::mem::replace(&mut was_seen[peak], true);
        counts.add(peak..peak + 1, if is_zero { HUGE } else { 1 });

        while let Some(Waiter { value, item, .. }) = waiting[usize::from(is_zero)].wake(peak) {
            if std::mem::replace(&mut has_cell[item as usize], true) {
                continue;
            }
            missing[value.index()] -= 1;
            if missing[value.index()] == 0 {
                counts.add(peaks.within(all.covered(value)), -1);
                bottoms.push(value);
            }
        }
    }

    if bottoms.len() < lasting.len() {
        let left: Vec<ValueId> = lasting.into_iter().filter(|&value| missing[value.index()] > 0).collect();
        return Err(without_bottom(all, &left, &has_cell));
    }
    order.extend(bottoms.into_iter().rev());
    Ok(order)
}

/// The operations on a value that must wait for a cell. A removal of unknown outcome can always have the last one.
fn waiters_of(all: &Lifetimes<'_>, value: ValueId) -> impl Iterator<Item = u32> {
    all.operations(value).filter(move |&item| all.window(value, item).end != NONE)
}

/// Few of the values that are left, which have no bottom by themselves.
fn without_bottom(all: &Lifetimes<'_>, left: &[ValueId], has_cell: &[bool]) -> Conflict {
    let covers = Covers::new(all, left.iter().copied());
    let blocked =
        |value| waiters_of(all, value).find(|&item| !has_cell[item as usize]).expect("it is no bottom");

    // A value, the values that block it, those that block them, and so on.
    let closure = |first: ValueId| {
        let (mut values, mut known, mut next) = (vec![first], FxHashSet::from_iter([first]), 0);
        while let Some(&value) = values.get(next) {
            let blockers = covers.of(all.window(value, blocked(value)), Some(value));
            values.extend(blockers.into_iter().filter(|&other| known.insert(other)));
            next += 1;
        }
        values
    };
    // The first values may only lead to the cycle. Starting again from the last one drops them.
    let reached = closure(left[0]);
    let values = closure(reached[reached.len() - 1]);

    let finder = |&value: &ValueId| Some(blocked(value)).filter(|&item| item != all[value].insert);
    Conflict { blocked: values.iter().filter_map(finder).collect(), values }
}

/// The cells that follow a call and precede a return, and the last cell. No others need to be counted: a step forward over a call,
/// or back over a return, leaves no window and enters no cover.
struct Peaks {
    /// For each cell, and one more, the number of peaks before it.
    before: Vec<u32>,
}

impl Peaks {
    fn new(all: &Lifetimes<'_>) -> Self {
        let end = all.line.end as usize;
        let mut is_call = vec![false; end + 2];
        all.line.call.iter().for_each(|&call| is_call[call as usize] = true);
        is_call[end] = true;

        let mut before = vec![0; end + 2];
        for cell in 0..=end {
            before[cell + 1] = before[cell] + u32::from(is_call[cell] && !is_call[cell + 1]);
        }
        Self { before }
    }

    fn count(&self) -> usize {
        self.before[self.before.len() - 1] as usize
    }

    fn within(&self, cells: Range<u32>) -> Range<usize> {
        self.before[cells.start as usize] as usize..self.before[cells.end as usize] as usize
    }

    /// How many of these ranges of cells hold each peak.
    fn counts(&self, ranges: impl Iterator<Item = Range<u32>>) -> MinTree {
        let mut counts = vec![0; self.count()];
        for peaks in ranges.map(|cells| self.within(cells)) {
            counts[peaks.start] += 1;
            counts[peaks.end] -= 1;
        }
        for peak in 1..counts.len() {
            counts[peak] += counts[peak - 1];
        }
        MinTree::new(counts.into_iter())
    }
}

/// An operation that waits for one of the peaks `start..end`.
#[derive(Clone, Copy)]
struct Waiter {
    start: u32,
    end: u32,
    value: ValueId,
    item: u32,
}

struct Waiting {
    /// By their starts.
    waiters: Vec<Waiter>,
    /// The negated end of each one that still waits.
    ends: MinTree,
}

impl Waiting {
    /// The operations on these values. With `is_own`, each waits only for cells that its value covers.
    fn new(all: &Lifetimes<'_>, values: &[ValueId], peaks: &Peaks, is_own: bool) -> Self {
        let mut waiters = Vec::new();
        for &value in values {
            let bounds = if is_own { all.covered(value) } else { 0..u32::MAX };
            for item in waiters_of(all, value) {
                let window = all.window(value, item);
                let Range { start, end } =
                    peaks.within(window.start.max(bounds.start)..window.end.min(bounds.end));
                waiters.extend((start < end).then_some(Waiter {
                    start: start as u32,
                    end: end as u32,
                    value,
                    item,
                }));
            }
        }

        sort::by_key(&mut waiters, |waiter| waiter.start);
        let ends = MinTree::new(waiters.iter().map(|waiter| -i64::from(waiter.end)));
        Self { waiters, ends }
    }

    /// Removes an operation that waits for this peak.
    fn wake(&mut self, peak: usize) -> Option<Waiter> {
        let first = self.ends.first_at_most(-(peak as i64) - 1)?;
        let waiter = Some(self.waiters[first]).filter(|waiter| waiter.start as usize <= peak)?;
        self.ends.add(first..first + 1, HUGE);
        Some(waiter)
    }
}
