//! Uses the counts of listings to find out whether an unclaimed revision created a key, deleted one, or did neither.
//!
//! ```text
//! keys of a range   12 ─────── put, new ──── ?@7 ────── 12       ?@7 deleted one
//! ```
//! O(r) for r revisions, for each of the ranges that are remembered.

use crate::history::{End, Range, Revision};
use tribunal_base::fenwick::PrefixCounts;

/// The number of ranges whose last count is remembered.
const RANGES: usize = 8;

/// The last count of a range.
#[derive(Clone, Copy, Debug)]
struct Counted {
    from: usize,
    to: usize,
    at: Revision,
    /// The count at that time, minus the number of keys that are known now.
    more: i64,
}

/// The number of keys that some unclaimed revisions created, minus the number that they deleted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sum {
    from: usize,
    to: usize,
    sum: i64,
    /// How many of these revisions are left.
    left: i64,
}

impl Sum {
    /// Whether a change that adds `more` keys fits. The other revisions must be able to make up the rest of the sum.
    pub(super) fn fits(&self, place: usize, more: i64) -> bool {
        (self.sum - self.own(place, more)).abs() < self.left
    }

    /// The effect of a change on the count of the range.
    fn own(&self, place: usize, more: i64) -> i64 {
        if (self.from..self.to).contains(&place) { more } else { 0 }
    }
}

/// The counts of listings.
#[derive(Default, Debug)]
pub(super) struct Tally {
    counted: Vec<Counted>,
    sums: Vec<Sum>,
    /// For each revision of which nothing is known, the sum that it belongs to. Both are numbered from 1.
    of: Vec<u32>,
}

impl Tally {
    /// A tally for this many unknown revisions.
    pub(super) fn new(dark: u32) -> Self {
        Self { of: vec![0; dark as usize + 1], ..Self::default() }
    }

    /// Records the late discovery that a key was created or deleted.
    pub(super) fn correct(&mut self, place: usize, more: i64) {
        for counted in self.counted.iter_mut().filter(|counted| (counted.from..counted.to).contains(&place)) {
            counted.more -= more;
        }
    }

    /// Records the count of a listing. `dark` has the number of unknown revisions up to each revision.
    pub(super) fn count(
        &mut self,
        range: Range,
        at: Revision,
        count: i64,
        there: &PrefixCounts,
        dark: &[u32],
    ) {
        let from = range.start.0 as usize;
        let to = match range.end {
            End::Single => return,
            End::Before(end) => end.0 as usize,
            End::Open => there.places(),
        };
        // No store has such a count, so the replay rejects it. Sums of it could overflow.
        if u32::try_from(count).is_err() {
            return;
        }

        let more = count - (there.before(to) - there.before(from));
        let now = Counted { from, to, at, more };
        let known = self.counted.iter().position(|counted| (counted.from, counted.to) == (from, to));
        let Some(place) = known else {
            if self.counted.len() == RANGES {
                let oldest = (0..RANGES).min_by_key(|&place| self.counted[place].at).unwrap_or(0);
                self.counted.swap_remove(oldest);
            }
            return self.counted.push(now);
        };
        let before = std::mem::replace(&mut self.counted[place], now);
        let (first, last) = (dark[before.at as usize] as usize + 1, dark[at as usize] as usize);
        if first > last {
            return;
        }
        let wider = |sum: &Sum| sum.to - sum.from >= to - from;
        let other =
            (first..=last).filter_map(|number| self.sums.get((self.of[number] as usize).wrapping_sub(1)));
        if other.into_iter().any(wider) {
            return;
        }
        // The sum of a narrower range now lacks some of its revisions.
        for number in first..=last {
            if let Some(sum) = self.sums.get_mut((self.of[number] as usize).wrapping_sub(1)) {
                sum.left = i64::MAX;
            }
        }
        self.sums.push(Sum { from, to, sum: more - before.more, left: (last + 1 - first) as i64 });
        self.of[first..=last].fill(u32::try_from(self.sums.len()).unwrap_or(0));
    }

    fn sum(&mut self, number: u32) -> Option<&mut Sum> {
        self.sums.get_mut((self.of[number as usize] as usize).wrapping_sub(1))
    }

    /// The sum that constrains an unknown revision, given by its number.
    pub(super) fn expected(&mut self, number: u32) -> Option<Sum> {
        self.sum(number).map(|sum| *sum).filter(|sum| sum.sum.abs() <= sum.left)
    }

    /// Records that a revision added `more` keys.
    pub(super) fn settle(&mut self, number: u32, place: usize, more: i64) {
        if let Some(sum) = self.sum(number) {
            sum.left -= 1;
            sum.sum -= sum.own(place, more);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Key;

    #[test]
    fn counts_tell_what_happened_between_them() {
        let all = Range { start: Key(0), end: End::Open };
        let (mut there, dark) = (PrefixCounts::new(4), [0, 0, 1, 1, 2, 3]);
        let mut tally = Tally::new(3);
        there.add(0, 1);
        tally.count(all, 1, 1, &there, &dark);
        tally.count(all, 3, 2, &there, &dark);
        tally.count(all, 5, 2, &there, &dark);
        let created = tally.expected(1).expect("one revision, one key more");
        assert!(created.fits(2, 1) && !created.fits(2, 0) && !created.fits(2, -1));
        let several = tally.expected(2).expect("two revisions, as many keys as before");
        assert!([-1, 0, 1].iter().all(|&more| several.fits(0, more)), "one may undo the other");
        tally.settle(2, 0, -1);
        assert!(tally.expected(3).is_some_and(|expected| expected.fits(3, 1)));
    }
}
