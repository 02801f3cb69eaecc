//! The few values and operations that show a violation.

use super::super::{NONE, stuck};
use super::lifetimes::{Lifetimes, ValueId};
use crate::engine::monitors::entries;
use crate::engine::total_order::answer::Answer;
use crate::sort;
use std::ops::Range;
use tribunal_base::sort::Sort;

/// Values that have no legal order by themselves.
pub(super) struct Conflict {
    pub values: Vec<ValueId>,
    /// The operations that cannot be placed, because the values are in their way.
    pub blocked: Vec<u32>,
}

impl Conflict {
    /// An operation whose whole window is covered by the values `nearer`. `own` is the value that it found.
    pub(super) fn covered(
        all: &Lifetimes<'_>,
        item: u32,
        own: Option<ValueId>,
        nearer: impl Iterator<Item = ValueId>,
    ) -> Self {
        let window = own.map_or(all.line.cells(item), |own| all.window(own, item));
        let meeting = nearer.filter(|&value| {
            let covered = all.covered(value);
            covered.start < window.end && window.start < covered.end
        });

        let mut values = Covers::new(all, meeting).of(window, None);
        values.extend(own);
        Self { values, blocked: vec![item] }
    }

    /// The blocked operation that returns last.
    pub(super) fn last(&self, all: &Lifetimes<'_>) -> u32 {
        let last = self.blocked.iter().max_by_key(|&&item| all.line.ret[item as usize]);
        *last.expect("a conflict has a blocked operation")
    }

    /// The violation. Of the other peeks it keeps those that bound the cells which their value covers.
    pub(super) fn answer(&self, all: &Lifetimes<'_>) -> Answer {
        let line = all.line;
        let mut items = self.blocked.clone();
        for &value in &self.values {
            let of = all[value];
            items.extend(all.operations(value).filter(|&item| {
                [of.insert, of.remove].contains(&item)
                    || line.ret[item as usize] == of.first_return
                    || line.call[item as usize] == all.covered(value).end
            }));
        }
        items.sort_by_rank();
        items.dedup();

        // These operations alone do not show that the removals of unknown outcome come too late to help.
        if !all.lost.is_empty() && self.values.iter().any(|&value| all[value].remove == NONE) {
            return stuck(line, self.last(all), &items);
        }
        entries::conflict(line, self.last(all), items)
    }
}

/// Finds the fewest values that cover a window.
pub(super) struct Covers {
    /// The first covered cell of each value, ascending.
    starts: Vec<u32>,
    /// For each prefix of the values, the two that reach furthest, as (end, value).
    furthest: Vec<[(u32, ValueId); 2]>,
}

impl Covers {
    pub(super) fn new(all: &Lifetimes<'_>, values: impl Iterator<Item = ValueId>) -> Self {
        let values = sort::sorted(values, |value| all.covered(value).start);
        let starts = values.iter().map(|&value| all.covered(value).start).collect();

        let mut furthest = vec![[(0, ValueId(NONE)); 2]];
        for (at, value) in values.into_iter().enumerate() {
            let ([first, second], new) = (furthest[at], (all.covered(value).end, value));
            furthest.push([first.max(new), second.max(first.min(new))]);
        }
        Self { starts, furthest }
    }

    /// Values other than `except` that cover a window, which they must be able to.
    pub(super) fn of(&self, mut window: Range<u32>, except: Option<ValueId>) -> Vec<ValueId> {
        let mut values = Vec::new();
        while !window.is_empty() {
            let [first, second] = self.furthest[self.starts.partition_point(|&start| start <= window.start)];
            let (end, value) = if Some(first.1) == except { second } else { first };
            assert!(end > window.start, "the window of a blocked operation is covered");

            values.push(value);
            window.start = end;
        }
        values
    }
}
