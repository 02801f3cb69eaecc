//! Guesses which updates each read saw, and writes the guess as a history of unique elements.
//!
//! Each element is numbered as its update. A witness of such a history is one of the recorded history, and a violation proves nothing.

use crate::history::History;
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events};
use rustc_hash::{FxHashMap, FxHashSet};

/// The reads of all counters together may name at most so many increments.
const MOST_ELEMENTS: u64 = 1 << 25;

/// A gap between the answers is filled by one of the first so many increments that have none.
const FILLERS: usize = 1 << 6;

/// The guess, if there is an obvious one. No read may be [impossible](super::results::impossible).
pub(super) fn guess(history: &History, events: &Events) -> Option<Events> {
    match events.spec {
        SpecKind::AppendList => Some(of_lists(history, events)),
        SpecKind::Counter => of_counters(history, events),
        _ => None,
    }
}

/// The first copy of a value in a read is taken for its first certain append, and so on.
fn of_lists(history: &History, events: &Events) -> Events {
    let mut appends = events.of_element.clone();
    for element in 0..appends.rows() as u32 {
        crate::sort::by_key(appends.of_mut(element), |append| u32::from(!events[append].is_certain));
    }

    let mut all = events.all.clone();
    let mut copies = vec![0; appends.rows()];
    for (number, event) in events.numbers().zip(&mut all) {
        match &mut event.action {
            Action::Insert(element) => *element = number,
            Action::Elements(found) => {
                found.iter().for_each(|&element| copies[element as usize] = 0);
                for element in found {
                    let copy = &mut copies[*element as usize];
                    *element = appends.of(*element)[*copy];
                    *copy += 1;
                }
            }
            _ => {}
        }
    }
    Events::new(history, events.spec, all, events.all.len(), events.initial.clone())
}

/// If increments return their sums, as those of a primary do, each read is taken for a prefix of their order.
fn of_counters(history: &History, events: &Events) -> Option<Events> {
    let sum = |read: u32| if let Action::Sum(sum) = events[read].action { Some(sum) } else { None };
    let answer = |update: u32| sum(events.read_of(events[update].op)?);
    let increments = events.of_key.items().iter();

    // By key and sum: the increment that found it.
    let mut next: FxHashMap<(u32, i128), u32> =
        increments.filter_map(|&update| Some(((events[update].key, answer(update)?), update))).collect();
    if next.is_empty() {
        return None;
    }
    let seen: FxHashSet<(u32, i128)> =
        events.reads().filter_map(|read| Some((events[read].key, sum(read)?))).collect();

    let (mut order, mut prefixes) = (Vec::new(), FxHashMap::default());
    for key in 0..events.of_key.rows() as u32 {
        let mut fillers: Vec<u32> =
            events.of_key.of(key).iter().copied().filter(|&update| answer(update).is_none()).collect();
        let (start, mut sum) = (order.len(), 0);

        loop {
            prefixes.entry((key, sum)).or_insert(start..order.len());
            let fill = || {
                let fits = |&update: &u32| seen.contains(&(key, sum + events[update].amount()));
                fillers.iter().take(FILLERS).position(fits).map(|at| fillers.remove(at))
            };

            let Some(update) = next.remove(&(key, sum)).or_else(fill) else { break };
            order.push(update);
            sum += events[update].amount();
        }
    }

    let prefix = |read: u32| Some(&order[prefixes.get(&(events[read].key, sum(read)?))?.clone()]);
    if events.reads().map(|read| Some(prefix(read)?.len() as u64)).sum::<Option<u64>>()? > MOST_ELEMENTS {
        return None;
    }

    let mut all = events.all.clone();
    for (number, event) in events.numbers().zip(&mut all) {
        event.action = prefix(number).map_or(Action::Insert(number), |seen| Action::Elements(seen.into()));
    }
    Some(Events::new(history, SpecKind::Set, all, events.all.len(), events.initial.clone()))
}
