//! Priority queues whose values are all different.
//!
//! # Problem
//! There are inserts and polls, and a poll may return "empty". Each value is inserted at most once, and every poll reports what
//! it took. Pending inserts may have happened or not. Is there a view, and which?
//!
//! # Algorithm
//! Go from the greatest value down. A value *covers* the cells (times between two events) in which it is certainly inside: from
//! its insert's return to its poll's call. A poll of `v` takes the first cell after both calls that no greater value covers. An
//! empty poll takes the first cell that nothing covers. If there is none before the poll's return, there is no view. Each insert
//! takes its last cell, but none after its poll. In a cell, polls come first, the greatest value first, with an insert of the
//! same cell right before its poll. Then come empty polls, then the other inserts.
//!
//! ```text
//! insert(9)     ├──┤
//! poll = 9                             ├──┤
//! 9 covers         █████████████████████
//! poll = 3            ├─────┤                      no view: 9 is inside all the time
//! poll = 3                      ├────────────┤     takes the first cell behind the cover
//! ```
//!
//! # Why it is correct
//! **Soundness.** In every view, a value is inside in the cells that it covers, and no smaller value may be polled there.
//!
//! **Completeness.** Let the poll of `w` (or an empty poll) be in cell `t`, and `v > w`. Nothing greater than `w` covers `t`. If
//! both operations of `v` are called by then, and its poll returns after `t`, then `v`'s first cell is `t` or earlier, so `v` is
//! out. If its poll has returned, its cell is before `t` too. Otherwise its insert returns after `t` (or `v` would cover `t`), or
//! is called after `t`. The insert happens as late as it can, so it is in `t` or later. In `t` it comes after the polls, unless
//! `v` is polled in `t` as well, and then `v` is polled before `w`. So `w` is the greatest value when it is polled.
//!
//! **Equal values** do not cover each other. Which insert a poll takes only affects which cells are covered. This pairing is
//! assumed ([`assumed`](super::assumed)), and chosen again once it is known which cells the greater values leave free.
//!
//! # Complexity
//! O(n log n) to sort; covered cells are joined in a disjoint-set forest.
//!
//! # References
//! Lee, Mathur: Efficient Decrease-and-Conquer Linearizability Monitoring, OOPSLA 2025 (priority queues).

use super::assumed::{self, deadline};
use super::entries::{Container, Entry};
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::Answer;
use crate::limits::Meter;
use crate::spec::{Decoder, PriorityQueue, PriorityQueueOp, RecordedSpec, SpecKind};
use tribunal_base::sort::Sort;
use tribunal_base::union_find::UnionFind;

/// Places in a cell, after the polls.
const EMPTY: u32 = u32::MAX - 1;
const LATE: u32 = u32::MAX;
/// This many polls of the same value may leave their inserts to a later one.
const NEAR: usize = 64;

/// Decides a priority queue; `None` where the result of a poll that happened is unknown.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline, meter: &Meter) -> Option<Answer> {
    let until = |decoder: &mut Decoder<'_>, queue: &Container, line: &Timeline| {
        Some(deadline::priority_queue(queue, line, &descending(decoder, queue, line)?))
    };
    assumed::decide(decoder, SpecKind::PriorityQueue, line, until, judge, meter)
}

fn judge(decoder: &mut Decoder<'_>, queue: &Container, line: &Timeline) -> Option<Answer> {
    let descending = descending(decoder, queue, line)?;
    let mut moments = Moments::of_all(queue, line);
    let mut gaps = Gaps::new(line.end);
    // (cell, place in the cell, item)
    let mut placed = Vec::with_capacity(line.op.len());
    // Equal values do not cover each other.
    let is_equal = |&a: &u32, &b: &u32| {
        !queue.repeated.is_empty() && queue.values[a as usize] == queue.values[b as usize]
    };
    let mut greater = 0;
    for equal in descending.chunk_by(is_equal) {
        pair_equal(&mut moments, equal, &mut gaps, line.end);
        for (rank, &entry) in (greater..).zip(equal) {
            let Moments { entry: Entry { insert, remove }, inserted, removed } = moments[entry as usize];
            let last = inserted.1 - 1;
            if remove == NONE {
                placed.push((last, LATE, insert));
            } else {
                let from = inserted.0.max(removed.0);
                let cell = gaps.next(from);
                if cell >= removed.1 {
                    return Some(queue.covered(
                        line,
                        remove,
                        Some(entry),
                        from,
                        &descending[..greater as usize],
                    ));
                }
                placed.push(if last < cell { (last, LATE, insert) } else { (cell, 2 * rank, insert) });
                placed.push((cell, 2 * rank + 1, remove));
            }
        }
        for &entry in equal {
            let Moments { inserted, removed, .. } = moments[entry as usize];
            gaps.cover(inserted.1, removed.0);
        }
        greater += equal.len() as u32;
    }
    for &item in &queue.empty {
        let cell = gaps.next(line.call[item as usize]);
        if cell >= line.ret[item as usize] {
            return Some(queue.covered(line, item, None, line.call[item as usize], &descending));
        }
        placed.push((cell, EMPTY, item));
    }
    placed.sort_by_rank();
    Some(Answer::Order(placed.iter().map(|&(.., item)| line.op[item as usize]).collect()))
}

/// All data about a value, stored together. Values are visited in an order unrelated to time, so each separate look-up would wait
/// for memory.
#[derive(Clone, Copy)]
struct Moments {
    entry: Entry,
    /// The ranks of the insert's call and return.
    inserted: (u32, u32),
    /// The ranks of the poll's call and return. Beyond all ranks if there is no poll.
    removed: (u32, u32),
}

impl Moments {
    fn of_all(queue: &Container, line: &Timeline) -> Vec<Self> {
        let interval = |item: u32| (line.call[item as usize], line.ret[item as usize]);
        let of = |&entry: &Entry| {
            let removed = if entry.remove == NONE { (line.end, NONE) } else { interval(entry.remove) };
            Self { entry, inserted: interval(entry.insert), removed }
        };
        queue.entries.iter().map(of).collect()
    }
}

/// An insert: the ranks of its return and call, its entry.
type Insert = (u32, u32, u32);
/// A poll: the first cell that nothing greater covers, the ranks of its call and return, its item.
type Poll = (u32, (u32, u32), u32);

/// The inserts of one value that no poll has taken yet. The one that must be first is at the end of its list.
struct Free {
    /// Each with the earliest call of it and those that return later.
    completed: Vec<(Insert, u32)>,
    pending: Vec<Insert>,
}

impl Free {
    fn new(mut inserts: Vec<Insert>) -> Self {
        inserts.sort_by_rank();
        inserts.reverse();
        let (pending, completed) = inserts.split_at(inserts.partition_point(|insert| insert.0 == NONE));
        let mut earliest = NONE;
        let with_earliest = |&insert: &Insert| {
            earliest = earliest.min(insert.1);
            (insert, earliest)
        };
        Self { completed: completed.iter().map(with_earliest).collect(), pending: pending.to_vec() }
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

/// Assumes which insert each poll of equal values takes. The poll that can be first takes the insert that must be first, unless a
/// later poll can take no other insert.
fn pair_equal(moments: &mut [Moments], equal: &[u32], gaps: &mut Gaps, end: u32) {
    if equal.len() == 1 {
        return;
    }
    let (mut free, mut polls): (Vec<Insert>, Vec<Poll>) = (Vec::with_capacity(equal.len()), Vec::new());
    for &entry in equal {
        let Moments { entry: Entry { remove, .. }, inserted, removed } = &mut moments[entry as usize];
        free.push((inserted.1, inserted.0, entry));
        if *remove != NONE {
            polls.push((gaps.next(removed.0), *removed, *remove));
        }
        (*remove, *removed) = (NONE, (end, NONE));
    }
    polls.sort_by_rank();
    let mut free = Free::new(free);
    let mut may_take = |call: u32, poll: &Poll| gaps.next(call.max(poll.1.0)) < poll.1.1;
    let mut paired: Vec<(Insert, Poll)> = Vec::with_capacity(polls.len());
    for poll in polls {
        let insert = free.take(|call| may_take(call, &poll)).or_else(|| {
            paired.iter_mut().rev().take(NEAR).find_map(|(insert, taker)| {
                let other = may_take(insert.1, &poll).then(|| free.take(|call| may_take(call, taker)))??;
                Some(std::mem::replace(insert, other))
            })
        });
        // Otherwise it gets an insert that it cannot take, and is in conflict.
        paired.extend(insert.or_else(|| free.take(|_| true)).map(|insert| (insert, poll)));
    }
    for ((.., entry), (_, removed, remove)) in paired {
        let moments = &mut moments[entry as usize];
        (moments.entry.remove, moments.removed) = (remove, removed);
    }
}

/// The entries, the greatest value first; `None` if two different values are equal in the order.
fn descending(decoder: &mut Decoder<'_>, queue: &Container, line: &Timeline) -> Option<Vec<u32>> {
    let entries = 0..queue.entries.len() as u32;
    let ints: Option<Vec<i64>> = queue.values.iter().map(|value| value.as_small_int()).collect();
    if let Some(ints) = ints {
        let mut sorted: Vec<(i64, u32)> = ints.into_iter().zip(entries).collect();
        sorted.sort_by_rank();
        return Some(sorted.into_iter().rev().map(|(_, entry)| entry).collect());
    }
    let mut sorted = Vec::with_capacity(queue.entries.len());
    for entry in entries {
        let op = line.op[queue.entries[entry as usize].insert as usize];
        match PriorityQueue::decode(decoder, op).ok()? {
            (PriorityQueueOp::Insert(value), _) => sorted.push((value, entry)),
            (PriorityQueueOp::Poll, _) => return None,
        }
    }
    sorted.sort_unstable_by(|a, b| b.0.cmp(&a.0));
    let value = |entry: u32| queue.values[entry as usize];
    let equal = sorted
        .windows(2)
        .any(|pair| pair[0].0.cmp(&pair[1].0).is_eq() && value(pair[0].1) != value(pair[1].1));
    (!equal).then(|| sorted.into_iter().map(|(_, entry)| entry).collect())
}

/// Cells that nothing covers: a disjoint-set forest in which a covered cell leads to the next one.
pub(super) struct Gaps(UnionFind);

impl Gaps {
    pub(super) fn new(cells: u32) -> Self {
        Self(UnionFind::new(cells + 1))
    }

    /// The first cell from this one on that is not covered; the last cell never is.
    pub(super) fn next(&mut self, cell: u32) -> u32 {
        self.0.root(cell)
    }

    pub(super) fn cover(&mut self, begin: u32, end: u32) {
        if begin >= end {
            return;
        }
        let mut cell = self.next(begin);
        while cell < end {
            self.0.link(cell, cell + 1);
            cell = self.next(cell);
        }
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
            let insert = |((call, length), entry): ((u32, Option<u32>), u32)| (length.map_or(NONE, |length| call + length), call, entry);
            let mut all: Vec<Insert> = intervals.into_iter().zip(0..).map(insert).collect();
            let mut free = Free::new(all.clone());
            all.sort_unstable();
            for bound in bounds {
                let expected = all.iter().position(|insert| insert.1 < bound).map(|place| all.remove(place));
                prop_assert_eq!(free.take(|call| call < bound), expected);
            }
        }
    }

    #[test]
    fn late_inserts_are_not_looked_at() {
        let late =
            (0..1_000).map(|entry| (if entry % 2 == 0 { NONE } else { 20 + entry }, 10 + entry, entry));
        let mut looks = 0;
        let too_late = |_| {
            looks += 1;
            false
        };
        assert_eq!(Free::new(late.collect()).take(too_late), None);
        assert!(looks <= 3, "{looks}");
    }
}
