//! Small parts of a history of sets, lists or counters that violate a weak model.
//!
//! A part is *closed* if it has all updates of each element that it updates or finds, of each initial element of a set that it reads,
//! and of each counter that it reads. Restrict a witness of the whole history to a closed part, and each read keeps its result. So a
//! violation of the part is one of the whole.

use super::delta::{self, Attempt};
use crate::history::OpId;
use crate::spec::replicated::{Action, Events};
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;

/// The updates that reads need are tried one by one only up to this number.
const MANY: usize = 1 << 9;

/// The least closed part that has these operations, ascending.
#[must_use]
pub fn closed(events: &Events, operations: &[OpId]) -> Vec<OpId> {
    let (mut elements, mut counters) = (FxHashSet::default(), FxHashSet::default());
    for event in operations.iter().flat_map(|&op| events.of_op(op)).map(|&event| &events[event]) {
        match &event.action {
            Action::Insert(element) | Action::Remove(element) | Action::Contains(element, _) => {
                elements.insert(*element);
            }
            Action::Elements(found) => elements.extend(found.iter().chain(events.initial.of(event.key))),
            Action::Sum(_) => _ = counters.insert(event.key),
            _ => {}
        }
    }

    let of_elements = elements.into_iter().flat_map(|element| events.of_element.of(element));
    let of_counters = counters.into_iter().flat_map(|key| events.of_key.of(key));
    let mut part = operations.to_vec();
    part.extend(of_elements.chain(of_counters).map(|&update| events[update].op));

    part.sort_by_rank();
    part.dedup();
    part
}

/// Shrinks the closed part of some violated operations. It ends early once `violates` has no answer.
pub(crate) fn smallest(
    events: &Events,
    operations: &[OpId],
    violates: &mut dyn FnMut(&[OpId]) -> Option<bool>,
) -> Vec<OpId> {
    let element = |op: &OpId| Some(events[events.update_of(*op)?].change()?.0);

    // A counter needs all its increments, so trying to remove each of thousands would only take time.
    let mut seeds = operations.to_vec();
    let needed =
        closed(events, &Vec::from_iter(seeds.iter().copied().filter(|&op| events.update_of(op).is_none())));
    if needed.len() > MANY {
        seeds.retain(|op| events.update_of(*op).is_none() || needed.binary_search(op).is_err());
    } else {
        seeds = closed(events, &seeds);
    }

    let mut size = closed(events, &seeds).len();
    let seeds = delta::smallest(seeds, &mut |seeds, range| {
        // The updates of an element need each other, so they go together.
        let gone: FxHashSet<u32> = seeds[range.clone()].iter().filter_map(element).collect();
        let mut rest = [&seeds[..range.start], &seeds[range.end..]].concat();
        rest.retain(|op| element(op).is_none_or(|element| !gone.contains(&element)));

        let part = closed(events, &rest);
        match if part.len() < size { violates(&part) } else { Some(false) } {
            Some(true) => {
                size = part.len();
                Attempt::Violated(rest)
            }
            Some(false) => Attempt::Needed,
            None => Attempt::Over,
        }
    });
    closed(events, &seeds)
}
