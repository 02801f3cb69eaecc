//! The sums that increments of unknown outcome can have added.

use super::{Config, Step};
use crate::bits::{bits, with_shifted};
use crate::sort;
use rustc_hash::FxHashMap;

/// Their possible sums are known up to this value.
const KNOWN: usize = 1 << 20;
/// The number of ways that are tried to build a sum.
const WAYS: u32 = 1 << 10;

/// The increments of unknown outcome that were called so far.
pub(super) struct Unknown {
    /// Whether it matters which of them happened.
    is_exact: bool,
    /// Their amounts, each with its items in the order of their calls.
    pub amounts: Vec<(i128, Vec<u32>)>,
    total: i128,
    /// One bit for each sum that some of them add up to, while the sums are small.
    sums: Option<Vec<u64>>,
    /// Which happened: how many of each amount.
    used: Vec<Box<[u32]>>,
    ids: FxHashMap<Box<[u32]>, u32>,
    /// The increments that are used after adding a sum, among those called so far.
    behind: FxHashMap<(u32, i128), Option<u32>>,
}

impl Unknown {
    pub(super) fn new(is_exact: bool) -> Self {
        Self {
            is_exact,
            amounts: Vec::new(),
            total: 0,
            sums: Some(vec![1]),
            used: vec![Box::default()],
            ids: FxHashMap::from_iter([(Box::default(), 0)]),
            behind: FxHashMap::default(),
        }
    }

    /// Records the call of one more increment.
    pub(super) fn call(&mut self, amount: i128, item: u32) {
        if amount == 0 {
            return;
        }
        match self.amounts.iter_mut().find(|(other, _)| *other == amount) {
            Some((_, items)) => items.push(item),
            None => self.amounts.push((amount, vec![item])),
        }
        self.behind.clear();
        self.total = self.total.saturating_add(amount);
        let before = self.sums.take().filter(|_| self.total < KNOWN as i128);
        let words = self.total as usize / 64 + 1;
        self.sums = before.map(|before| with_shifted(&before, amount as usize, words));
    }

    /// The increments that have happened after `more` was added; `None` if they cannot add that amount.
    pub(super) fn add(&mut self, config: &Config, more: i128) -> Option<u32> {
        if more == 0 {
            return Some(config.used);
        }
        let sum = config.added.saturating_add(more);
        let is_known = more > 0 && sum <= self.total;
        let makes = |sums: &Vec<u64>| bits(sums)[sum as usize];
        if !is_known || !self.sums.as_ref().is_none_or(makes) {
            return None;
        }
        if !self.is_exact {
            return Some(config.used);
        }
        if let Some(&behind) = self.behind.get(&(config.used, more)) {
            return behind;
        }
        let behind = self.make_up(config.used, more);
        self.behind.insert((config.used, more), behind);
        behind
    }

    /// Calls `step` for each increment that happened between two such states.
    pub(super) fn between(&self, before: u32, behind: u32, mut step: impl FnMut(Step)) {
        if !self.is_exact {
            return step(Step::Some);
        }
        let (before, behind) = (&self.used[before as usize], &self.used[behind as usize]);
        for (amount, &count) in (0_u32..).zip(behind) {
            let from = before.get(amount as usize).copied().unwrap_or(0);
            (from..count).for_each(|_| step(Step::Unknown(amount)));
        }
    }

    /// Builds a sum from the remaining increments, greatest amounts first.
    fn make_up(&mut self, used: u32, sum: i128) -> Option<u32> {
        let mut counts = self.used[used as usize].to_vec();
        counts.resize(self.amounts.len(), 0);
        let mut order: Vec<usize> = (0..self.amounts.len()).collect();
        sort::by(&mut order, |&a, &b| self.amounts[b].0.cmp(&self.amounts[a].0));
        // How many increments of each amount are taken. Backtracking reduces the last amount first.
        let (mut taken, mut rest, mut ways): (Vec<u32>, i128, u32) = (Vec::new(), sum, WAYS);
        while rest > 0 {
            if let Some(&at) = order.get(taken.len()) {
                let (amount, items) = &self.amounts[at];
                let left = items.len() as u32 - counts[at];
                let take = u32::try_from(rest / amount).unwrap_or(u32::MAX).min(left);
                rest -= i128::from(take) * amount;
                taken.push(take);
                continue;
            }
            ways = ways.checked_sub(1)?;
            // Takes one less of the last amount that was used.
            loop {
                let last = taken.pop()?;
                let amount = self.amounts[order[taken.len()]].0;
                rest += i128::from(last) * amount;
                if last > 0 {
                    rest -= i128::from(last - 1) * amount;
                    taken.push(last - 1);
                    break;
                }
            }
        }
        for (&at, taken) in order.iter().zip(taken) {
            counts[at] += taken;
        }
        while counts.last() == Some(&0) {
            counts.pop();
        }
        let counts: Box<[u32]> = counts.into();
        let next = self.used.len() as u32;
        let id = *self.ids.entry(counts.clone()).or_insert(next);
        if id == next {
            self.used.push(counts);
        }
        Some(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::total_order::interval_search::trail::START;

    #[test]
    fn sums_are_those_of_selections() {
        for is_exact in [false, true] {
            let mut unknown = Unknown::new(is_exact);
            for (item, amount) in (0..).zip([3, 64, 70]) {
                unknown.call(amount, item);
            }
            let start = Config { happened: 0, served: 0, added: 0, used: 0, reached: START };
            let found: Vec<i128> = (-1..200).filter(|&sum| unknown.add(&start, sum).is_some()).collect();
            assert_eq!(found, [0, 3, 64, 67, 70, 73, 134, 137]);
            let used = unknown.add(&start, 67).unwrap();
            // Of 70 and 3, the second was used.
            let next = Config { added: 67, used, ..start };
            assert_eq!(unknown.add(&next, 6).is_some(), !is_exact);
            assert!(unknown.add(&next, 70).is_some());
            unknown.call(i128::MAX, 3);
            assert!(unknown.add(&start, i128::MAX).is_some());
        }
    }
}
