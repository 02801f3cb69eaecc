//! Finds the two cheapest sources that fit a read. A source costs one for each write that it brings into the view.

use super::Choice;
use super::views::Views;
use crate::problem::reads_from::INITIAL;

/// So many writes that are new to the view are considered, the oldest first.
const TRIES: usize = 12;

/// Under a shared order, a write before the latest known one rarely fits. So many are looked at, until two have failed.
const EARLIER: usize = 6;

/// The source of the last pass costs this much less.
const DISCOUNT: i64 = 8;

/// A source is of no interest if it costs this much more than the best one.
const FAR_BEHIND: i64 = 64;

/// Further costs, in sixteenths.
#[derive(Clone, Copy, Default)]
pub(super) struct Prices {
    /// For each operation since a new source. It keeps the sides of a partition apart.
    pub(super) age: i64,
    /// For each change of the view that a source causes.
    pub(super) moves: i64,
}

pub(super) struct Offers {
    pub(super) best: Option<u32>,
    /// How much more the next best source costs.
    pub(super) lead: Option<i64>,
}

pub(super) fn collect(views: &mut Views<'_>, read: u32, choice: &Choice, prices: Prices) -> Offers {
    let client = views.course.step(read).client;
    let mut market = Market { views, read, client, choice, prices, cheapest: [None; 2] };
    market.offer_known_writes();
    if market.views.share_order {
        market.offer_writes_in_shared_order();
    } else {
        market.offer_new_writes(market.views.course.span_before(read).start);
    }

    let [best, second] = market.cheapest;
    Offers { best: best.map(|best| best.1), lead: best.zip(second).map(|(best, second)| second.0 - best.0) }
}

struct Market<'a, 'v> {
    views: &'a mut Views<'v>,
    read: u32,
    client: u32,
    choice: &'a Choice,
    prices: Prices,
    /// Costs and sources.
    cheapest: [Option<(i64, u32)>; 2],
}

impl Market<'_, '_> {
    fn offer(&mut self, cost: i64, source: u32) {
        let offer = (cost, source);
        match self.cheapest {
            [Some(best), second] if best < offer => {
                self.cheapest[1] = Some(second.map_or(offer, |second| second.min(offer)));
            }
            [best, _] => self.cheapest = [Some(offer), best],
        }
    }

    /// What earlier passes add to the cost of a source.
    fn surcharge(&self, source: u32) -> i64 {
        let fine = self.choice.fines.iter().find(|fine| fine.0 == source).map_or(0, |fine| fine.1);
        if self.choice.source == Some(source) { fine - DISCOUNT } else { fine }
    }

    /// How much a source would change, if it fits.
    fn changes(&mut self, source: u32) -> Option<i64> {
        let mark = self.views.mark();
        let fits = self.views.take(self.read, source);
        Some(self.views.undo(mark) as i64).filter(|_| fits)
    }

    fn offer_known_writes(&mut self) {
        let course = self.views.course;
        let writers = course.writers_before(self.read);
        let known = self.views.latest(self.read).filter(|write| writers.binary_search(write).is_ok());
        let initial = Some(INITIAL).filter(|_| course.may_be_initial(self.read));

        for source in Vec::from_iter(initial.into_iter().chain(known)) {
            if let Some(changes) = self.changes(source) {
                self.offer(self.surcharge(source) + changes * self.prices.moves / 16, source);
            }
        }
    }

    /// Offers the first writes that the view lacks, from an item of the lists of sources on.
    fn offer_new_writes(&mut self, start: usize) {
        let course = self.views.course;
        let (mut item, end, mut tries) = (start, course.span_before(self.read).end, 0);
        while tries < TRIES {
            item = self.views.next_new(self.client, item, end);
            if item >= end {
                return;
            }
            tries += usize::from(self.offer_new_write(course.lists.items()[item]));
            item += 1;
        }
    }

    fn offer_writes_in_shared_order(&mut self) {
        let (writers, start) =
            (self.views.course.writers_before(self.read), self.views.course.span_before(self.read).start);
        let known = self.latest_deadline();
        let earlier = &writers[..writers.partition_point(|&write| write < known)];
        self.offer_new_writes(start + earlier.len());

        let mut failures = 0;
        for &write in earlier.iter().rev().take(EARLIER) {
            if failures < 2 && !self.views.has(self.client, write) && !self.offer_new_write(write) {
                failures += 1;
            }
        }
    }

    /// The last deadline among the writes that the read may still return.
    fn latest_deadline(&self) -> u32 {
        self.views.latest(self.read).map(|write| self.views.deadline(self.client, write)).max().unwrap_or(0)
    }

    /// Returns false if the write is known not to fit.
    fn offer_new_write(&mut self, write: u32) -> bool {
        let [best, second] = self.cheapest.map(|offer| offer.map_or(i64::from(u32::MAX), |offer| offer.0));
        let fixed = self.surcharge(write) + i64::from(self.read - write) * self.prices.age / 16;
        let cost = fixed + self.views.news(self.client, write, second.min(best + FAR_BEHIND) - fixed + 1);

        if !self.views.share_order {
            self.offer(cost, write);
        } else if cost <= second {
            let overtaken = self.latest_deadline().saturating_sub(self.views.deadline(self.client, write));
            if self.changes(write).is_none() {
                return false;
            }
            self.offer(cost + i64::from(overtaken) * self.prices.moves / 16, write);
        }
        true
    }
}
