//! Which increments of unknown outcome lie between the sums that were seen.
//!
//! # Problem
//! Each gap between two sums must be made by increments of unknown outcome that were called early enough. None can serve twice.
//!
//! # Algorithm
//! This is subset sum, but the sums are few where amounts are small or close to each other. A depth-first search takes the smallest
//! gap first, tries the latest increments first, and remembers the remainders that the increments below some place cannot make.
//!
//! # Complexity
//! O(increments × distinct remainders) for a gap alone. Gaps that compete for increments may take exponentially long, so there is a
//! budget.

use crate::limits::{Meter, Stop};
use crate::sort;
use rustc_hash::FxHashSet;

/// The steps after which a search has to decide, and the further ones for each increment.
const STEPS: u64 = 1 << 22;
const STEPS_EACH: u64 = 1 << 6;

/// Steps between two looks at the limits.
const BATCH: u64 = 1 << 8;

/// What is missing between two sums.
#[derive(Clone, Copy, Debug)]
pub(super) struct Gap {
    pub(super) size: i128,
    /// The increments below this number were called early enough.
    pub(super) early: usize,
}

/// The increments of each gap, as pairs of a gap and an increment; `None` if there is no way. `amounts` are positive, and in the order
/// of their calls.
///
/// # Errors
/// If a limit or the budget is reached.
pub(super) fn fill(
    gaps: &[Gap],
    amounts: &[i128],
    meter: &Meter,
) -> Result<Option<Vec<(usize, usize)>>, Stop> {
    let mut order: Vec<usize> = (0..gaps.len()).collect();
    sort::by(&mut order, |&a, &b| gaps[a].size.cmp(&gaps[b].size));

    let sums_below = amounts.iter().scan(0_i128, |sum, &amount| {
        *sum = sum.saturating_add(amount);
        Some(*sum)
    });
    let mut pool = Pool {
        amounts,
        sums_below: [0].into_iter().chain(sums_below).collect(),
        is_taken: vec![false; amounts.len()],
        steps_left: STEPS + STEPS_EACH * amounts.len() as u64,
        meter,
    };

    // Backtracking would meet a hopeless gap again after every choice for the gaps before it.
    for &gap in &order {
        let mut alone = Subsets::new(gaps[gap]);
        if !alone.next(&mut pool)? {
            return Ok(None);
        }
        alone.taken.iter().for_each(|taken| pool.is_taken[taken.increment] = false);
    }

    let mut filled: Vec<Subsets> = Vec::new();
    while let Some(&gap) = order.get(filled.len()) {
        let mut subsets = Subsets::new(gaps[gap]);
        while !subsets.next(&mut pool)? {
            let Some(before) = filled.pop() else { return Ok(None) };
            subsets = before;
        }
        filled.push(subsets);
    }

    let pairs = order.iter().zip(&filled);
    Ok(Some(pairs.flat_map(|(&gap, of)| of.taken.iter().map(move |taken| (gap, taken.increment))).collect()))
}

/// The increments, and the budget.
struct Pool<'a> {
    amounts: &'a [i128],
    sums_below: Vec<i128>,
    is_taken: Vec<bool>,
    steps_left: u64,
    meter: &'a Meter,
}

impl Pool<'_> {
    fn step(&mut self) -> Result<(), Stop> {
        self.steps_left = self.steps_left.checked_sub(1).ok_or(Stop::Budget)?;
        if self.steps_left.is_multiple_of(BATCH) { self.meter.spend(BATCH as usize) } else { Ok(()) }
    }
}

#[derive(Clone, Copy)]
struct Taken {
    increment: usize,
    /// A whole subset has had it, with those that were taken before it.
    was_useful: bool,
}

/// The subsets that make one gap, one after the other.
struct Subsets {
    /// In descending order.
    taken: Vec<Taken>,
    remainder: i128,
    /// The increments below this number are left to try.
    below: usize,
    /// An increment, and what was missing after it and could not be made.
    hopeless: FxHashSet<(usize, i128)>,
}

impl Subsets {
    fn new(gap: Gap) -> Self {
        Self { taken: Vec::new(), remainder: gap.size, below: gap.early, hopeless: FxHashSet::default() }
    }

    /// Takes the next subset from the pool, in exchange for the last. Returns whether there is one.
    fn next(&mut self, pool: &mut Pool<'_>) -> Result<bool, Stop> {
        loop {
            pool.step()?;
            if self.remainder == 0 || pool.sums_below[self.below] < self.remainder {
                let Some(Taken { increment, was_useful }) = self.taken.pop() else { return Ok(false) };
                if !was_useful {
                    self.hopeless.insert((increment, self.remainder));
                }
                pool.is_taken[increment] = false;
                (self.remainder, self.below) = (self.remainder + pool.amounts[increment], increment);
                continue;
            }

            self.below -= 1;
            let (increment, remainder) = (self.below, self.remainder - pool.amounts[self.below]);
            if pool.is_taken[increment] || remainder < 0 || self.hopeless.contains(&(increment, remainder)) {
                continue;
            }
            pool.is_taken[increment] = true;
            self.taken.push(Taken { increment, was_useful: false });
            self.remainder = remainder;

            if remainder == 0 {
                self.taken.iter_mut().for_each(|taken| taken.was_useful = true);
                return Ok(true);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// Whether the pairs make every gap of increments that came in time, each at most once.
    fn fills(gaps: &[Gap], amounts: &[i128], pairs: &[(usize, usize)]) -> bool {
        let sum = |gap| pairs.iter().filter(|pair| pair.0 == gap).map(|pair| amounts[pair.1]).sum::<i128>();
        pairs.iter().map(|pair| pair.1).collect::<FxHashSet<_>>().len() == pairs.len()
            && pairs.iter().all(|&(gap, increment)| increment < gaps[gap].early)
            && (0..gaps.len()).all(|gap| sum(gap) == gaps[gap].size)
    }

    proptest! {
        #[test]
        fn gaps_are_filled_if_any_assignment_fills_them(
            amounts in prop::collection::vec(1..5_i128, 0..6),
            gaps in prop::collection::vec((1..7_i128, 2..9_usize), 1..4),
        ) {
            let gaps: Vec<Gap> = gaps.iter().map(|&(size, early)| Gap { size, early: early.min(amounts.len()) }).collect();
            let ways = gaps.len() + 1;
            let assignment = |number: usize| -> Vec<(usize, usize)> {
                let gap_of = |increment: usize| number / ways.pow(increment as u32) % ways;
                (0..amounts.len()).map(|increment| (gap_of(increment), increment)).filter(|pair| pair.0 < gaps.len()).collect()
            };
            let exists = (0..ways.pow(amounts.len() as u32)).any(|number| fills(&gaps, &amounts, &assignment(number)));

            let found = fill(&gaps, &amounts, &Meter::unlimited()).unwrap();
            prop_assert_eq!(found.is_some(), exists);
            prop_assert!(found.is_none_or(|pairs| fills(&gaps, &amounts, &pairs)));
        }
    }
}
