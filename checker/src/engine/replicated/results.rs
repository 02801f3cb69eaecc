//! What the result of a read says by itself: whether any updates give it, and which ones it must have seen.

use super::sums::Sums;
use crate::engine::finding::Finding;
use crate::evidence::OneStep;
use crate::model::Guarantees;
use crate::problem::reads_from::{NONE, UNKNOWN};
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events};

/// The updates that can explain each result.
pub(super) struct Sources<'a> {
    events: &'a Events,
    /// By element: its only removal and its only insertion. Each is [`NONE`] if there is none, and [`UNKNOWN`] if there are several.
    only: Vec<[u32; 2]>,
    pub(super) sums: Sums,
    pub(super) has_removals: bool,
}

impl<'a> Sources<'a> {
    pub(super) fn new(events: &'a Events, set: Guarantees) -> Self {
        let mut only = vec![[NONE; 2]; events.of_element.rows()];
        for (update, event) in events.numbers().zip(&events.all) {
            if let Some((element, is_there)) = event.change() {
                let only = &mut only[element as usize][usize::from(is_there)];
                *only = if *only == NONE { update } else { UNKNOWN };
            }
        }

        let has_removals = only.iter().any(|&[removal, _]| removal != NONE);
        Self { events, only, sums: Sums::new(events, set), has_removals }
    }

    /// Whether some result may have several explanations.
    pub(super) fn leave_a_choice(&self) -> bool {
        self.events.spec == SpecKind::Counter || self.only.as_flattened().contains(&UNKNOWN)
    }

    /// The update that makes an element present or absent for a read: its number, [`NONE`] or [`UNKNOWN`].
    #[inline]
    pub(super) fn only(&self, read: u32, element: u32, is_there: bool) -> u32 {
        let update = self.only[element as usize][usize::from(is_there)];
        let is_own = update == read + 1 && self.events[update].op == self.events[read].op;
        if is_own { NONE } else { update }
    }

    /// Visits [the source](Self::only) of each difference between a result and the initial state.
    #[inline]
    fn of_differences(&self, read: u32, mut visit: impl FnMut(u32)) {
        let (events, event) = (self.events, &self.events[read]);
        for &element in event.found().iter().rev().filter(|&&element| !events.is_initial(element)) {
            visit(self.only(read, element, true));
        }

        let initial = events.initial.of(event.key);
        match &event.action {
            &Action::Contains(element, false) if events.is_initial(element) => {
                visit(self.only(read, element, false));
            }
            Action::Elements(found) if !initial.is_empty() => {
                let found = crate::sort::sorted(found.iter().copied(), |element| element);
                for &element in initial.iter().filter(|element| found.binary_search(element).is_err()) {
                    visit(self.only(read, element, false));
                }
            }
            _ => {}
        }
    }

    /// Visits updates without which a read cannot have its result.
    #[inline]
    pub(super) fn needed(&self, read: u32, mut visit: impl FnMut(u32)) {
        if let Action::Sum(sum) = self.events[read].action {
            return self.sums.needed(self.events, read, sum).for_each(visit);
        }
        self.of_differences(read, |update| {
            if update < UNKNOWN {
                visit(update);
            }
        });
    }
}

/// The first read of a set or a list that no updates give.
pub(super) fn impossible(events: &Events) -> Option<Finding> {
    if events.spec == SpecKind::Counter {
        return None;
    }
    let sources = Sources::new(events, Guarantees::ALL);
    // By element: the last read that found it, and how often.
    let mut counts = vec![(NONE, 0_u32); events.of_element.rows()];

    events.reads().find_map(|read| {
        let mut is_unexplained = events[read].action == Action::Unexplained;
        sources.of_differences(read, |update| is_unexplained |= update == NONE);

        let is_repeated = events[read].found().iter().any(|&element| {
            let (last, count) = &mut counts[element as usize];
            *count = if std::mem::replace(last, read) == read { *count + 1 } else { 1 };
            *count > 1
                && (events.spec == SpecKind::Set || *count as usize > events.of_element.of(element).len())
        });

        let kind = is_unexplained.then_some(OneStep::ThinAir).or(is_repeated.then_some(OneStep::Repeated))?;
        Some(Finding::one_step(kind, events[read].op, Vec::new()).by("values"))
    })
}
