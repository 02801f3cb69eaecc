//! The fields in which configurations of one kind differ, by columns. A scan reads two columns, several members at a time.

use crate::bits::each;
use crate::engine::total_order::interval_search::config::Config;
use crate::engine::total_order::interval_search::mask::Mask;
use crate::engine::total_order::interval_search::placement::Placement;
use crate::engine::total_order::interval_search::postponing::Hold;
#[cfg(test)]
use crate::engine::total_order::interval_search::usage::UsageTable;
use crate::problem::number;
use std::ops::Range;

/// The number of members that are compared together.
const LANES: usize = 8;

/// The fields in which configurations of one kind differ.
#[derive(Clone, Debug)]
pub(crate) struct Member<M> {
    pub placement: Placement<M>,
    pub used: u32,
    pub hold: Hold,
    /// The row of the configuration.
    pub row: u32,
}

impl<M: Mask> Member<M> {
    /// The member for the configuration in a row.
    #[inline]
    pub(crate) fn new(config: &Config<M>, row: u32) -> Self {
        Self { placement: config.placement.clone(), used: config.used, hold: config.hold, row }
    }

    /// Whether this one can do all that another one in the same state can; see [`Config::covers`].
    #[cfg(test)]
    pub(crate) fn covers(&self, other: &Self, usage: &UsageTable) -> bool {
        self.placement.cover(&other.placement)
            && self.hold.within(other.hold)
            && usage.at_most(self.used, other.used)
    }
}

/// One of the two sets of [`Placement`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Set {
    MayReturn,
    UsedUp,
}

impl Set {
    #[inline]
    pub(crate) fn of<M>(self, placement: &Placement<M>) -> &M {
        match self {
            Self::MayReturn => &placement.may_return,
            Self::UsedUp => &placement.used_up,
        }
    }
}

/// Members by columns.
#[derive(Debug)]
pub(crate) struct Members<M> {
    may_return: Vec<M>,
    used_up: Vec<M>,
    /// Usage, hold, row.
    pub rest: Vec<(u32, Hold, u32)>,
}

impl<M> Default for Members<M> {
    fn default() -> Self {
        Self { may_return: Vec::new(), used_up: Vec::new(), rest: Vec::new() }
    }
}

impl<M: Mask> Members<M> {
    /// Appends a range filled with a member, and returns its start.
    pub(crate) fn room(&mut self, length: u32, member: &Member<M>) -> u32 {
        let start = self.rest.len();
        let end = start + length as usize;
        self.may_return.resize(end, member.placement.may_return.clone());
        self.used_up.resize(end, member.placement.used_up.clone());
        self.rest.resize(end, (member.used, member.hold, member.row));
        number(start)
    }

    /// Puts a member there.
    pub(crate) fn set(&mut self, at: usize, member: Member<M>) {
        let Member { placement, used, hold, row } = member;
        (self.may_return[at], self.used_up[at], self.rest[at]) =
            (placement.may_return, placement.used_up, (used, hold, row));
    }

    /// A copy of a member.
    pub(crate) fn get(&self, at: usize) -> Member<M> {
        let placement =
            Placement { may_return: self.may_return[at].clone(), used_up: self.used_up[at].clone() };
        let (used, hold, row) = self.rest[at];
        Member { placement, used, hold, row }
    }

    /// Swaps two members.
    pub(crate) fn swap(&mut self, a: usize, b: usize) {
        self.may_return.swap(a, b);
        self.used_up.swap(a, b);
        self.rest.swap(a, b);
    }

    /// The set's column.
    pub(crate) fn column(&self, set: Set) -> &[M] {
        if set == Set::MayReturn { &self.may_return } else { &self.used_up }
    }

    /// The last member of a range whose marks fit.
    #[inline]
    pub(crate) fn last(
        &self,
        Range { start, mut end }: Range<usize>,
        fits: &impl Fn(&M, &M) -> bool,
    ) -> Option<usize> {
        while end - start >= LANES {
            let from = end - LANES;
            let (may_return, used_up) = (&self.may_return[from..][..LANES], &self.used_up[from..][..LANES]);
            // A release build may inline neither `zip` nor the call of a reference. The search then takes twice as long.
            if (0..LANES).fold(false, |any, lane| any | (*fits)(&may_return[lane], &used_up[lane])) {
                break;
            }
            end = from;
        }
        (start..end).rev().find(|&at| (*fits)(&self.may_return[at], &self.used_up[at]))
    }

    /// Moves the live members of a range to its beginning, in their order. Returns their number.
    pub(crate) fn retain(&mut self, range: Range<usize>, is_alive: impl Fn(u32) -> bool) -> u32 {
        let mut end = range.start;
        for at in range.clone() {
            if is_alive(self.rest[at].2) {
                self.swap(at, end);
                end += 1;
            }
        }
        number(end - range.start)
    }

    /// The slot and set that divide members most evenly, and how many stand on the smaller side.
    pub(crate) fn most_even(&self, range: Range<usize>) -> (u32, u32, Set) {
        let (members, mut best) = (number(range.len()), (0, 0, Set::MayReturn));
        for set in [Set::MayReturn, Set::UsedUp] {
            let column = &self.column(set)[range.clone()];
            let mut counts = vec![0_u32; 64 * column[0].words().len()];
            for member in column {
                each(member.words(), |slot| counts[slot] += 1);
            }
            for (slot, count) in (0..).zip(counts) {
                let balance = count.min(members - count);
                if balance > best.0 {
                    best = (balance, slot, set);
                }
            }
        }
        best
    }

    /// About how many bytes it takes.
    pub(crate) fn bytes(&self) -> usize {
        let heap = self.may_return.first().map_or(0, Mask::heap);
        self.rest.capacity() * (2 * (size_of::<M>() + heap) + size_of::<(u32, Hold, u32)>())
    }
}
