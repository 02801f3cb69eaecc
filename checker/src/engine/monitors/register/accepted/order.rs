//! Whether zones can follow each other. Several threads share the work, each with some periods of time.
//!
//! A zone must come before another one if it has a return before a call of the other. Zones are sorted by their middles. Say that a
//! later zone B must come before an earlier zone A: `B.first < A.last`. With `A.first + A.last <= B.first + B.last` that gives
//! `A.first < B.last`, so A must also come before B. So if this order fails, then every order does.

use crate::history::NEVER;
use std::ops::Range;
use tribunal_base::sort::Sort;

/// The zone of a value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Zone {
    pub key: u32,
    /// The operation that wrote it. Once the zone is sorted, its period.
    pub tag: u32,
    /// The least return, and the greatest call.
    pub first: i64,
    pub last: i64,
}

impl Zone {
    /// Twice its middle. If that saturates, a good order may be missed, but no bad one passes.
    fn middle(&self) -> i64 {
        self.first.saturating_add(self.last)
    }
}

/// Twice the instants that cut time into periods with about as many operations each.
pub(super) struct Periods(Vec<i64>);

/// Zones, and their indices in the order of the periods that have their middles.
pub(super) struct Sorted {
    zones: Vec<Zone>,
    indices: Vec<u32>,
    /// Where the indices of each period begin, and where the last ones end.
    begins: Vec<u32>,
}

impl Periods {
    pub(super) fn new(calls: &[i64], length: usize) -> Self {
        let mut cuts: Vec<i64> = calls.iter().step_by(length).map(|call| call.saturating_mul(2)).collect();
        cuts.sort_by_rank();
        Self(cuts)
    }

    pub(super) fn len(&self) -> usize {
        self.0.len() + 1
    }

    /// Looks at each zone, and puts it into its period. Zones without a return conflict with none, and are left out.
    pub(super) fn sort(&self, mut zones: Vec<Zone>, mut look: impl FnMut(&Zone)) -> Sorted {
        let has_return = |zone: &Zone| zone.first != NEVER;
        let mut begins = vec![0; self.len() + 1];
        let (mut period, mut within) = (0, 0..0);
        for zone in &mut zones {
            look(zone);
            if !has_return(zone) {
                continue;
            }
            let middle = zone.middle();
            if !within.contains(&middle) {
                period = self.0.partition_point(|&cut| cut <= middle);
                let (before, after) = (self.0[..period].last(), self.0.get(period));
                within = *before.unwrap_or(&i64::MIN)..*after.unwrap_or(&i64::MAX);
            }
            zone.tag = period as u32;
            begins[period] += 1;
        }
        for period in 0..self.len() {
            begins[period + 1] += begins[period];
        }
        // Each period is filled from its end.
        let mut indices = vec![0; begins[self.len()] as usize];
        for (index, zone) in zones.iter().enumerate().rev().filter(|(_, zone)| has_return(zone)) {
            let begin = &mut begins[zone.tag as usize];
            *begin -= 1;
            indices[*begin as usize] = index as u32;
        }
        Sorted { zones, indices, begins }
    }
}

/// The least return and the greatest call in some zones of a key that follow each other.
#[derive(Clone, Copy)]
pub(super) struct Run {
    first: i64,
    last: i64,
    has_conflict: bool,
}

impl Run {
    /// The greatest call so far, if these zones may come after a call at `latest`.
    pub(super) fn after(self, latest: i64) -> Option<i64> {
        if self.has_conflict || self.first < latest { None } else { Some(self.last.max(latest)) }
    }
}

/// For each key, the run of its zones in some periods.
pub(super) fn run(all: &[&Sorted], periods: Range<usize>, keys: usize) -> Vec<Run> {
    let mut runs = vec![Run { first: NEVER, last: i64::MIN, has_conflict: false }; keys];
    let mut order: Vec<(i64, &Zone)> = Vec::new();
    for period in periods {
        for Sorted { zones, indices, begins } in all {
            let own = &indices[begins[period] as usize..begins[period + 1] as usize];
            let own = own.iter().map(|&index| &zones[index as usize]);
            order.extend(own.map(|zone| (zone.middle(), zone)));
        }
        order.sort_by_rank_of(|&(middle, _)| middle);
        for (_, &Zone { key, first, last, .. }) in order.drain(..) {
            let run = &mut runs[key as usize];
            let has_conflict = run.has_conflict | (first < run.last);
            *run = Run { first: first.min(run.first), last: last.max(run.last), has_conflict };
        }
    }
    runs
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn zones_follow_each_other_iff_no_two_conflict(
            lists in prop::collection::vec(prop::collection::vec((0..2_u32, 0..40_i64, -6..5_i64), 0..5), 1..4),
            calls in prop::collection::vec(0..40_i64, 0..12),
            cut: prop::sample::Index,
        ) {
            let zone = |&(key, first, length): &(u32, i64, i64)| Zone { key, tag: 0, first, last: first + length };
            let all: Vec<Zone> = lists.iter().flatten().map(zone).collect();
            let conflict = |a: &Zone, b: &Zone| a.key == b.key && a.first < b.last && b.first < a.last;
            let expected = (0..all.len()).all(|at| !all[..at].iter().any(|other| conflict(other, &all[at])));

            let periods = Periods::new(&calls, 2);
            let sort = |list: &Vec<_>| periods.sort(list.iter().map(zone).collect(), |_| {});
            let sorted: Vec<Sorted> = lists.iter().map(sort).collect();
            let (sorted, cut) = (sorted.iter().collect::<Vec<_>>(), cut.index(periods.len()));
            let (early, late) = (run(&sorted, 0..cut, 2), run(&sorted, cut..periods.len(), 2));
            let follow = (0..2).all(|key| early[key].after(i64::MIN).and_then(|last| late[key].after(last)).is_some());
            prop_assert_eq!(follow, expected);
        }
    }
}
