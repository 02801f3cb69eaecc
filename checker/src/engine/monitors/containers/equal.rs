//! Pairs the equal values of a priority queue.
//!
//! # Problem
//! Equal values are not in each other's way. So which insertion a poll takes only affects which cells are covered for lesser values.
//!
//! # Algorithm
//! Go from the greatest value down, so that it is known which cells the greater values leave free. The poll that can be first takes
//! the insertion that must be first, unless a later poll can take no other one.
//!
//! # Why it is correct
//! The pairs are an [assumption](super::super::assumed): a legal order for them is one of the history, and a conflict proves nothing.
//!
//! # Complexity
//! O(n log n + n k), where k insertions overlap.

use super::super::NONE;
use super::super::entries::Entry;
use super::free_cells::FreeCells;
use super::lifetimes::{Lifetime, Lifetimes, ValueId};
use tribunal_base::sort::Sort;

/// This many polls of the same value may leave their insertions to a later one.
const NEAR: usize = 64;

/// An insertion: the ranks of its return and call, and its value.
type Insert = (u32, u32, ValueId);

/// Gives the polls of each priority to the values of that priority again.
pub(super) fn pair(all: &mut Lifetimes<'_>) {
    debug_assert!(all.peeks.is_none(), "a peek would have to choose its value too");

    let ranking = all.by_priority();
    let mut free = FreeCells::new(all.line.end);
    let mut pairing = Pairing::default();

    for layer in (0..).take(ranking.rows()).map(|priority| ranking.of(priority)) {
        if layer.len() > 1 {
            pairing.separate(all, layer, &mut free);
            pairing.join(all, &mut free);
        }
        for &value in layer {
            free.cover(all.covered(value));
        }
    }
}

/// The operations on equal values. The lists serve one priority after the other.
#[derive(Default)]
struct Pairing {
    inserts: Untaken,
    /// The first free cell of each poll, and its item. They ascend.
    polls: Vec<(u32, u32)>,
    pairs: Vec<(Insert, u32)>,
}

impl Pairing {
    /// Takes the polls away from these values.
    fn separate(&mut self, all: &mut Lifetimes<'_>, layer: &[ValueId], free: &mut FreeCells) {
        for &value in layer {
            let Lifetime { insert, remove, priority, .. } = all[value];
            all[value] = Lifetime::new(Entry { insert, remove: NONE, priority }, all.line);
            if remove != NONE {
                self.polls.push((free.next(all.line.call[remove as usize]), remove));
            }
        }

        self.polls.sort_by_rank();
        self.inserts
            .reset(layer.iter().map(|&value| (all[value].first_return, all[value].insert_call, value)));
    }

    /// Gives each poll to a value.
    fn join(&mut self, all: &mut Lifetimes<'_>, free: &mut FreeCells) {
        let Self { inserts, polls, pairs } = self;
        let line = all.line;
        let mut may_take = |call: u32, poll: u32| {
            let window = line.cells(poll);
            free.next(call.max(window.start)) < window.end
        };

        for (_, poll) in polls.drain(..) {
            let insert = inserts.take(|call| may_take(call, poll)).or_else(|| {
                pairs.iter_mut().rev().take(NEAR).find_map(|(insert, taker)| {
                    may_take(insert.1, poll).then_some(())?;
                    let other = inserts.take(|call| may_take(call, *taker))?;
                    Some(std::mem::replace(insert, other))
                })
            });

            // Otherwise it gets an insertion that it cannot take, and is in conflict.
            let insert = insert.or_else(|| inserts.take(|_| true));
            pairs.push((insert.expect("each poll came with an insertion"), poll));
        }

        for ((.., value), poll) in pairs.drain(..) {
            all[value].removed_by(poll, line);
        }
    }
}

/// The insertions that no poll has taken yet. The one that must be first is at the end of its list.
#[derive(Default)]
struct Untaken {
    /// Each with the earliest call of it and those that return later.
    completed: Vec<(Insert, u32)>,
    pending: Vec<Insert>,
}

impl Untaken {
    fn reset(&mut self, inserts: impl Iterator<Item = Insert>) {
        self.pending.clear();
        self.pending.extend(inserts);
        self.pending.sort_by_rank();
        self.pending.reverse();

        let first_completed = self.pending.partition_point(|insert| insert.0 == NONE);
        let mut earliest = NONE;
        self.completed.clear();
        for insert in self.pending.drain(first_completed..) {
            earliest = earliest.min(insert.1);
            self.completed.push((insert, earliest));
        }
    }

    /// Takes the first insert whose call is early enough. It does not look at those that all come too late, which are nearly all.
    fn take(&mut self, mut is_early: impl FnMut(u32) -> bool) -> Option<Insert> {
        for (place, &(insert, earliest)) in self.completed.iter().enumerate().rev() {
            if is_early(insert.1) {
                return Some(self.completed.remove(place).0);
            }
            if !is_early(earliest) {
                break;
            }
        }
        self.pending.pop_if(|insert| is_early(insert.1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn the_first_insert_that_is_early_enough_is_taken(
            intervals in prop::collection::vec((0..30_u32, prop::option::weighted(0.8, 1..9_u32)), 0..12),
            bounds in prop::collection::vec(0..32_u32, 0..14),
        ) {
            let insert = |((call, length), entry): ((u32, Option<u32>), u32)| (length.map_or(NONE, |length| call + length), call, ValueId(entry));
            let mut all: Vec<Insert> = intervals.into_iter().zip(0..).map(insert).collect();
            let mut free = Untaken::default();
            free.reset(all.iter().copied());
            all.sort_unstable();
            for bound in bounds {
                let expected = all.iter().position(|insert| insert.1 < bound).map(|place| all.remove(place));
                prop_assert_eq!(free.take(|call| call < bound), expected);
            }
        }
    }

    #[test]
    fn late_inserts_are_not_looked_at() {
        let late = (0..1_000)
            .map(|entry| (if entry % 2 == 0 { NONE } else { 20 + entry }, 10 + entry, ValueId(entry)));
        let mut free = Untaken::default();
        free.reset(late);

        let mut looks = 0;
        let too_late = |_| {
            looks += 1;
            false
        };
        assert_eq!(free.take(too_late), None);
        assert!(looks <= 3, "{looks}");
    }
}
