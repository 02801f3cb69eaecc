//! Satisfies a wish by moving a few operations, which costs far less than a sweep of their neighbourhood.

use super::super::sweep::World;
use super::Repair;
use std::ops::Range;
use tribunal_base::sort::Sort;

/// Operations that stand further apart are left to a sweep.
const NEAR: usize = 32;

impl Repair<'_> {
    /// Tries to put the first operation of each pair before the second. Returns the places around the pairs for which that fails.
    pub(super) fn shift_all(&mut self, broken: &[(u32, u32, usize)]) -> Vec<Range<usize>> {
        let mut room = Vec::new();
        for &(first, then, _) in broken {
            self.shift(first, then, &mut room);
        }
        let around = |&(first, then, margin): &(u32, u32, usize)| {
            let (from, to) = (self.place[then as usize], self.place[first as usize]);
            (from < to).then(|| from.saturating_sub(margin)..self.order.len().min(to + 1 + margin))
        };
        let mut windows: Vec<_> = broken.iter().filter_map(around).collect();
        windows.sort_by_rank_of(|window| window.start);
        windows.dedup_by(|next, joined| {
            let meets = next.start < joined.end;
            joined.end = if meets { joined.end.max(next.end) } else { joined.end };
            meets
        });
        windows
    }

    /// Swaps the two, or moves one past the other together with the operations that are bound to it.
    fn shift(&mut self, first: u32, then: u32, new: &mut Vec<u32>) {
        let places = self.place[then as usize]..self.place[first as usize] + 1;
        if !(2..=NEAR).contains(&places.len()) {
            return;
        }
        let old = &self.order[places.clone()];
        let is_found = (0..3).any(|way| {
            new.clear();
            if way == 0 {
                new.extend(old);
                new.swap(0, old.len() - 1);
            } else if way == 1 {
                new.push(first);
                for &item in old.iter().rev().skip(1) {
                    if new.iter().any(|&later| self.is_bound(item, later)) {
                        new.insert(0, item);
                    }
                }
                let moved = new.len();
                for item in old {
                    if !new[..moved].contains(item) {
                        new.push(*item);
                    }
                }
            } else {
                let mut stay = 0;
                for &item in old {
                    if item == then || new[stay..].iter().any(|&earlier| self.is_bound(earlier, item)) {
                        new.push(item);
                    } else {
                        new.insert(stay, item);
                        stay += 1;
                    }
                }
            }
            self.is_legal(&places, new)
        });
        if is_found {
            self.adopt(places, new);
        }
    }

    /// Whether the times or a wish put one operation before the other.
    fn is_bound(&self, first: u32, then: u32) -> bool {
        let line = self.sweep.line;
        line.ret[first as usize] < line.call[then as usize]
            || self.sweep.wishes[then as usize].iter().any(|wish| wish.0 == first)
    }

    /// Whether this order respects all times, wishes and sizes, and ends in the same state as the old order.
    fn is_legal(&self, places: &Range<usize>, order: &[u32]) -> bool {
        let step = |state, &item: &u32| {
            let mut after = None;
            self.all.step(&state, item, &mut |state| after = Some(state));
            after
        };
        order.iter().try_fold(self.states[places.start], step) == Some(self.states[places.end])
            && (1..order.len())
                .all(|at| order[..at].iter().all(|&earlier| !self.is_bound(order[at], earlier)))
    }
}
