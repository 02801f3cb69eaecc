//! Lets idle threads run the later searches of a turn ahead of time.
//!
//! The caller takes the results in order, and gets what one thread would have found. A result that decides interrupts only the searches
//! after it. A search that needed more than its share of the memory is repeated alone.

use crate::limits::Meter;
use std::ops::Range;
use tribunal_base::threads;

/// The results of the searches that have run ahead, by their numbers.
pub(super) struct Lanes<'a, T> {
    meter: &'a Meter,
    ended: Vec<Option<(T, Meter)>>,
}

impl<'a, T: Send> Lanes<'a, T> {
    pub(super) fn new(meter: &'a Meter) -> Self {
        Self { meter, ended: Vec::new() }
    }

    /// Runs some searches side by side, if there are threads for that and none has run yet.
    pub(super) fn run(
        &mut self,
        numbers: Range<usize>,
        search: impl Fn(usize, &Meter) -> T + Sync,
        decides: fn(&T) -> bool,
    ) {
        let (meter, shares) = (self.meter, threads::count().min(numbers.len()));
        if shares < 2 || !self.ended.is_empty() || !meter.allows_lanes() {
            return;
        }

        let in_lane = |(): &mut (), number, meter: &Meter| {
            let lane = meter.lane(shares);
            numbers.contains(&number).then(|| (search(number, &lane), lane))
        };
        let has_decided = |ended: &Option<_>| matches!(ended, Some((found, _)) if decides(found));
        self.ended = threads::race(meter, numbers.end, || (), in_lane, has_decided);
    }

    /// The result of a search. `None` means that the caller must run it.
    pub(super) fn take(&mut self, number: usize) -> Option<T> {
        let (found, lane) = self.ended.get_mut(number)?.take()?;
        self.meter.adopt(&lane).then_some(found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{Allowance, Charged, Limits};

    fn results(meter: &Meter, search: impl Fn(usize, &Meter) -> bool + Sync) -> [Option<bool>; 3] {
        threads::in_pool(Some(3), || {
            let mut lanes = Lanes::new(meter);
            lanes.run(0..3, &search, |&decides| decides);
            [0, 1, 2].map(|number| lanes.take(number))
        })
    }

    #[test]
    fn an_answer_interrupts_the_parts_of_later_searches() {
        let has_begun = std::sync::Barrier::new(3);
        let search = |number, meter: &Meter| {
            has_begun.wait();
            let wait = |(): &mut (), _, part: &Meter| {
                while number == 2 && part.check().is_ok() {
                    std::thread::yield_now();
                }
            };
            threads::race(meter, 1, || (), wait, |()| false);
            number == 1
        };
        assert_eq!(results(&Meter::unlimited(), search), [Some(false), Some(true), None]);
    }

    #[test]
    fn a_search_that_lacked_memory_is_left_to_the_caller() {
        let meter = Meter::start(&Limits { memory: Some(90), ..Limits::default() });
        let search = |number: usize, meter: &Meter| {
            // Many procedures turn this error into "no answer".
            _ = Charged::new(meter).now([30, 31, 5][number]);
            false
        };
        assert_eq!(results(&meter, search), [Some(false), None, Some(false)]);
    }

    #[test]
    fn searches_that_share_a_budget_do_not_run_ahead() {
        let with_allowance = Allowance::new(1000).during(|| Meter::start(&Limits::default()));
        for meter in [with_allowance, Meter::unlimited().with_work(1000)] {
            assert_eq!(results(&meter, |_, _| false), [None; 3]);
        }
    }
}
