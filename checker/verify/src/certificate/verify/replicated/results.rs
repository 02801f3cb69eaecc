//! What follows from the result of one read. Each answer takes a pass over the updates of its key or its element.

use crate::history::OpId;
use crate::model::Guarantees;
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events};
use std::ops::RangeInclusive;

#[derive(Clone, Copy)]
pub(super) struct Results<'a> {
    pub(super) events: &'a Events,
    pub(super) set: Guarantees,
}

impl Results<'_> {
    /// The element of an update, and whether a read found it. `None` if the read does not say.
    fn finding(self, read: u32, update: u32) -> Option<(u32, bool)> {
        let (element, _) = self.events[update].change()?;
        let asks = match self.events[read].action {
            Action::Contains(asked, _) => asked == element,
            Action::Elements(_) => self.events[read].key == self.events[update].key,
            _ => false,
        };
        asks.then(|| (element, self.events[read].found().contains(&element)))
    }

    /// The updates of other operations that leave an element as a read found it.
    fn sources(self, read: u32, finding: (u32, bool)) -> Vec<u32> {
        let events = self.events;
        let agrees =
            |&update: &u32| events[update].change() == Some(finding) && events[update].op != events[read].op;
        events.of_element.of(finding.0).iter().copied().filter(agrees).collect()
    }

    /// If an update contradicts a read: the updates that undo it.
    pub(super) fn remedies(self, read: u32, update: u32) -> Option<Vec<u32>> {
        let finding =
            self.finding(read, update).filter(|&finding| self.events[update].change() != Some(finding))?;
        Some(self.sources(read, finding))
    }

    /// The sum of a read, and that of some increments of its counter. `None` unless it only grows, and `update` is on it.
    fn sums(self, read: u32, update: u32, counts: impl Fn(u32) -> bool) -> Option<(i128, i128)> {
        let (events, increments) = (self.events, self.events.relevant(read));
        let Action::Sum(sum) = events[read].action else { return None };

        let amounts = increments.iter().filter(|&&other| counts(other)).map(|&other| events[other].amount());
        let only_grows = increments.iter().all(|&other| events[other].amount() >= 0);
        (only_grows && increments.contains(&update)).then(|| (sum, amounts.sum()))
    }

    /// Whether a read cannot have its result without an update.
    pub(super) fn needs(self, read: u32, update: u32) -> bool {
        let events = self.events;
        if let Some((element, is_there)) = self.finding(read, update) {
            return events.is_initial(element) != is_there
                && self.sources(read, (element, is_there)) == [update];
        }

        let is_independent = |other: u32| other != update && !events.is_guaranteed(self.set, update, other);
        self.sums(read, update, is_independent).is_some_and(|(sum, most)| most < sum)
    }

    /// Whether a read cannot have its result with an update.
    pub(super) fn misses(self, read: u32, update: u32) -> bool {
        let events = self.events;
        let comes_along = |other: u32| {
            other == update
                || [update, read].iter().any(|&later| events.is_guaranteed(self.set, other, later))
        };

        events[read].op == events[update].op
            || self.remedies(read, update).is_some_and(|remedies| remedies.is_empty())
            || self.sums(read, update, comes_along).is_some_and(|(sum, least)| least > sum)
    }

    /// Whether a list has the elements of two appends in this order, and nothing else appended them.
    pub(super) fn orders(self, read: u32, first: u32, second: u32) -> bool {
        let position = |append: u32| {
            let (element, _) = self.events[append].change().filter(|_| self.needs(read, append))?;
            self.events[read].found().iter().position(|&found| found == element)
        };
        self.events.spec == SpecKind::AppendList
            && position(first).zip(position(second)).is_some_and(|(a, b)| a < b)
    }

    /// Whether a result differs from the initial state in a way that no update does.
    pub(super) fn is_unexplained(self, read: u32) -> bool {
        let (events, event) = (self.events, &self.events[read]);
        let lacks_source = |element: u32, is_there: bool| {
            events.is_initial(element) != is_there && self.sources(read, (element, is_there)).is_empty()
        };

        match &event.action {
            &Action::Contains(element, is_there) => lacks_source(element, is_there),
            Action::Elements(found) => {
                let mut initial = events.initial.of(event.key).iter();
                found.iter().any(|&element| lacks_source(element, true))
                    || initial.any(|element| !found.contains(element) && lacks_source(*element, false))
            }
            action => *action == Action::Unexplained,
        }
    }

    /// Whether a set has an element twice, or a list more often than it was appended.
    pub(super) fn repeats(self, read: u32) -> bool {
        let most = |element: u32| {
            if self.events.spec == SpecKind::Set { 1 } else { self.events.of_element.of(element).len() }
        };
        let mut found = self.events[read].found().to_vec();
        found.sort_unstable();
        found.chunk_by(|a, b| a == b).any(|copies| copies.len() > most(copies[0]))
    }
}

/// The bounds that some guarantees put on the sum of a read, less the initial value. They may start from an `earlier` read of the same
/// process and counter.
pub fn sum_bounds(
    events: &Events,
    set: Guarantees,
    read: OpId,
    earlier: Option<OpId>,
) -> Option<RangeInclusive<i128>> {
    let read = events.read_of(read)?;
    let before = |first: u32, second: u32| events.is_guaranteed(set, first, second);
    let (earlier, start) = match earlier {
        Some(op) => {
            let earlier = events
                .read_of(op)
                .filter(|&earlier| before(earlier, read) && events[earlier].key == events[read].key)?;
            let Action::Sum(sum) = events[earlier].action else { return None };
            (Some(earlier), sum)
        }
        None => (None, 0),
    };

    let (mut least, mut most) = (start, start);
    for &update in events.relevant(read) {
        let amount = events[update].amount();
        if before(read, update) || earlier.is_some_and(|earlier| before(update, earlier)) {
            continue;
        }

        let is_new = before(update, read) && earlier.is_none_or(|earlier| before(earlier, update));
        least += if is_new { amount } else { amount.min(0) };
        most += if is_new { amount } else { amount.max(0) };
    }
    Some(least..=most)
}
