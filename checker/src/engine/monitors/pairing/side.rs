//! Operations of one kind, and which of them were taken, in two numbers.
//!
//! An operation that has returned is taken before any operation that was called later. So of the operations called before the
//! last one taken, only those in flight at its call can be left. Each of these has its own slot:
//!
//! ```text
//! a ├──┤                    taken
//! b    ├──────────────┤     left: in flight when c was called
//! c         ├──┤            the last one taken
//! d                ├─────   not reached yet
//! ```

use super::super::timeline::{NONE, Timeline};
use crate::bits::{has, members, with, without};
use crate::sort;
use tribunal_base::sort::Sort;

/// The most operations of one kind that may be in flight at a time.
const SLOTS: usize = 64;

/// Which operations of a side were taken.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Taken {
    /// The index after the last operation that was taken.
    next: u32,
    /// The slots of the earlier operations that were not taken.
    left: u64,
}

impl Taken {
    /// The number of operations taken.
    pub(super) fn count(self) -> u32 {
        self.next - self.left.count_ones()
    }
}

/// Completed operations of one kind, in the order of their calls.
#[derive(Debug)]
pub(super) struct Side {
    pub item: Vec<u32>,
    pub call: Vec<u32>,
    pub ret: Vec<u32>,
    /// What each puts in or takes out, by number.
    pub value: Vec<u32>,
    /// The earliest return from each operation on, with one more entry after the last.
    earliest: Vec<u32>,
    /// All returns, ascending.
    returns: Vec<u32>,
    /// The slot of each while it is in flight.
    slot: Vec<u8>,
    /// For each operation and slot, the last one up to it that had the slot, or [`NONE`].
    holders: Vec<u32>,
    width: usize,
    /// The place of each in the order of the middles of the intervals.
    rank: Vec<u32>,
}

impl Side {
    /// From items in the order of their calls, with their values; `None` if too many are in flight at a time.
    pub(super) fn new(line: &Timeline, items: &[(u32, u32)]) -> Option<Self> {
        let call: Vec<u32> = items.iter().map(|&(item, _)| line.call[item as usize]).collect();
        let ret: Vec<u32> = items.iter().map(|&(item, _)| line.ret[item as usize]).collect();
        let mut earliest = vec![NONE; items.len() + 1];
        for at in (0..items.len()).rev() {
            earliest[at] = earliest[at + 1].min(ret[at]);
        }
        let mut returns = ret.clone();
        returns.sort_by_rank();
        let (mut slot, mut held) = (Vec::with_capacity(items.len()), Vec::<u32>::new());
        for (at, &called) in (0_u32..).zip(&call) {
            let free = held.iter().position(|&other| ret[other as usize] < called);
            let free = free.unwrap_or_else(|| {
                held.push(0);
                held.len() - 1
            });
            if free >= SLOTS {
                return None;
            }
            held[free] = at;
            slot.push(free as u8);
        }
        let width = held.len();
        let mut holders = Vec::with_capacity(width * items.len());
        held.fill(NONE);
        for (at, &slot) in (0..).zip(&slot) {
            held[usize::from(slot)] = at;
            holders.extend_from_slice(&held);
        }
        let (item, value) = items.iter().copied().unzip();
        let mut rank = vec![0; items.len()];
        let by_middle = sort::sorted(0..items.len(), |at| call[at].midpoint(ret[at]));
        (0..).zip(by_middle).for_each(|(place, at)| rank[at] = place);
        Some(Self { item, call, ret, value, earliest, returns, slot, holders, width, rank })
    }

    pub(super) fn len(&self) -> u32 {
        self.item.len() as u32
    }

    /// About how many bytes it takes.
    pub(super) fn bytes(&self) -> usize {
        (8 + self.width) * self.item.len() * size_of::<u32>()
    }

    /// Whether an operation was taken or passed over.
    #[inline]
    pub(super) fn is_reached(&self, taken: Taken, at: u32) -> bool {
        at < taken.next
    }

    /// The operations that were passed over.
    #[inline]
    pub(super) fn left(&self, taken: Taken) -> impl Iterator<Item = u32> + '_ {
        let row = (taken.next as usize).saturating_sub(1) * self.width;
        members(taken.left).map(move |slot| self.holders[row + slot])
    }

    /// The operations that were not taken and are called before a moment. The last ones are in the order of their calls.
    #[inline]
    pub(super) fn remaining(&self, taken: Taken, before: u32) -> impl Iterator<Item = u32> + '_ {
        let is_called = move |&at: &u32| self.call[at as usize] < before;
        self.left(taken).filter(is_called).chain((taken.next..self.len()).take_while(is_called))
    }

    /// The first return of the operations that were not taken.
    #[inline]
    pub(super) fn first_return(&self, taken: Taken) -> u32 {
        let left = self.left(taken).map(|at| self.ret[at as usize]);
        left.fold(self.earliest[taken.next as usize], u32::min)
    }

    /// How many of the operations that were not taken returned before a moment.
    #[inline]
    pub(super) fn count_returned(&self, taken: Taken, before: u32) -> u32 {
        if before <= self.first_return(taken) {
            return 0;
        }
        let is_early = |&at: &u32| self.ret[at as usize] < before;
        if before <= self.last_call(taken) {
            return self.left(taken).filter(is_early).count() as u32;
        }
        // An operation that was taken and has not returned is still in flight, so it holds its slot.
        let row = (taken.next as usize).saturating_sub(1) * self.width;
        let holders = (0..self.width).filter(|_| taken.next > 0).map(|slot| (slot, self.holders[row + slot]));
        let is_taken = |slot: usize, at: u32| at != NONE && !has(taken.left, slot);
        let late = holders.filter(|(slot, at)| is_taken(*slot, *at) && !is_early(at)).count();
        let returned = self.returns.partition_point(|&ret| ret < before);
        (returned + late) as u32 - taken.count()
    }

    /// The last call of the operations that were taken, or 0 if none was.
    #[inline]
    pub(super) fn last_call(&self, taken: Taken) -> u32 {
        taken.next.checked_sub(1).map_or(0, |last| self.call[last as usize])
    }

    /// By how many places an operation is early, if it is taken next. The sum over all that were taken depends only on their set.
    #[inline]
    pub(super) fn early(&self, taken: Taken, at: u32) -> i64 {
        i64::from(self.rank[at as usize]) - i64::from(taken.count())
    }

    /// Takes one more operation.
    #[inline]
    pub(super) fn take(&self, mut taken: Taken, at: u32) -> Taken {
        if at < taken.next {
            taken.left = without(taken.left, self.slot[at as usize].into());
        } else {
            for passed in taken.next..at {
                taken.left = with(taken.left, self.slot[passed as usize].into());
            }
            taken.next = at + 1;
        }
        taken
    }

    /// Whether `all` has taken every operation that `some` has taken.
    pub(super) fn is_within(&self, some: Taken, all: Taken) -> bool {
        let is_left = |at: u32| at >= some.next || has(some.left, self.slot[at as usize].into());
        some.next <= all.next && self.left(all).all(is_left)
    }
}
