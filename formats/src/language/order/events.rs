//! Sorts calls and answers that do not pair up as they stand: the newest first, as log viewers export them,
//! or in no order at all.
//!
//! This comes before [the choice of an order](tribunal_history::history::orders), which needs the pairs. A
//! list that pairs up is never sorted, so its operations keep their ids.

use rustc_hash::{FxHashMap, FxHashSet};
use std::hash::Hash;
use tribunal_base::sort::Sort;
use tribunal_history::history::Datum;

/// A time in whole units, and billionths.
type Time = (i64, u32);

/// What an event says about its place.
#[derive(Debug)]
pub(crate) struct Place<P> {
    /// Its process, and whether it is a call. `None` for an annotation or a crash.
    pub(crate) client: Option<(P, bool)>,
    pub(crate) index: Option<i64>,
    pub(crate) time: Option<Time>,
}

impl<P> Place<P> {
    /// Whether a list that begins with this event should be held back: it is an answer, and says where it
    /// belongs.
    pub(crate) fn begins_backwards(&self) -> bool {
        matches!(self.client, Some((_, false))) && (self.index.is_some() || self.time.is_some())
    }
}

/// How records were put in order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum SortedBy {
    Index,
    /// The newest came first. The new positions still order what has the same time.
    Reversal,
    /// The new positions say no more than the times.
    Time,
}

impl SortedBy {
    pub(crate) fn note(self) -> String {
        let by = if self == Self::Index { "index" } else { "time" };
        format!("the events are out of order: they were put in the order of their {by}")
    }
}

/// Another order of a list.
#[derive(Debug)]
pub(crate) struct Sorted {
    /// The old positions, in the new order.
    pub(crate) order: Vec<usize>,
    pub(crate) by: SortedBy,
}

/// The order in which more of the events pair up, if their indices or their times give one.
///
/// # Complexity
/// O(n) if they pair up; else O(n log n).
pub(crate) fn sort<P: Hash + Eq>(places: &[Place<P>]) -> Option<Sorted> {
    let as_listed = faults(places.iter());
    if as_listed == 0 {
        return None;
    }

    let indices = column(places, |place| place.index);
    let times = column(places, |place| place.time);
    let counts_lines = indices.as_ref().is_some_and(|indices| indices.is_sorted());
    let indices = indices.filter(|indices| !indices.is_sorted());
    let by_index =
        indices.as_deref().filter(|indices| times.is_none() || are_distinct(indices)).map(by_index);
    let by_time = times.as_deref().and_then(|times| by_time(places, times, indices.as_deref()));

    let has_calls = places.iter().any(|place| matches!(place.client, Some((_, true))));
    if !has_calls {
        // Nothing can pair up, and the order of the answers is all that is known.
        let is_contradicted = !counts_lines || steps_back(places, |place| place.time);
        let sorted = by_index.or(if is_contradicted { by_time } else { None })?;
        return if sorted.order.is_sorted() { None } else { Some(sorted) };
    }

    // Otherwise the faults are calls that were abandoned, or that began before the log.
    let is_disordered = |sorted: &Sorted| match sorted.by {
        SortedBy::Index => steps_back(places, |place| place.index),
        SortedBy::Reversal => true,
        SortedBy::Time => steps_back(places, |place| place.time),
    };
    let candidates = by_index.into_iter().chain(by_time).filter(is_disordered);
    let counted = candidates.map(|sorted| (faults(sorted.order.iter().map(|&at| &places[at])), sorted));
    let (fewest, sorted) = counted.min_by_key(|(faults, _)| *faults)?;
    if fewest < as_listed { Some(sorted) } else { None }
}

/// Counts the answers without a call, the calls of a busy process, and the answers that are older than their
/// calls.
fn faults<'p, P: Hash + Eq + 'p>(places: impl Iterator<Item = &'p Place<P>>) -> usize {
    let mut open = FxHashMap::default();
    let mut faults = 0;
    for place in places {
        let is_fault = match &place.client {
            Some((process, true)) => open.insert(process, place.time).is_some(),
            Some((process, false)) => {
                open.remove(process).is_none_or(|call| place.time.is_some() && place.time < call)
            }
            None => false,
        };
        faults += usize::from(is_fault);
    }
    faults
}

/// The index or the time of each event, if all those of clients have one. Any other without it stays behind
/// its predecessor.
fn column<P, K: Copy>(places: &[Place<P>], of: impl Fn(&Place<P>) -> Option<K>) -> Option<Vec<K>> {
    let mut previous = places.iter().find_map(&of)?;
    let mut column = Vec::with_capacity(places.len());
    for place in places {
        previous = if place.client.is_some() { of(place)? } else { of(place).unwrap_or(previous) };
        column.push(previous);
    }
    Some(column)
}

/// Whether an event comes before an earlier one of its own process.
fn steps_back<P: Hash + Eq, K: Copy + Ord>(places: &[Place<P>], of: impl Fn(&Place<P>) -> Option<K>) -> bool {
    let mut last = FxHashMap::default();
    let mut own = places.iter().filter_map(|place| Some((&place.client.as_ref()?.0, of(place)?)));
    own.any(|(process, key)| last.insert(process, key).is_some_and(|before| key < before))
}

/// An annotation may have got the index of its neighbour, so only a repetition at a distance counts.
fn are_distinct(indices: &[i64]) -> bool {
    let mut seen = FxHashSet::default();
    indices.chunk_by(|a, b| a == b).all(|run| seen.insert(run[0]))
}

fn by_index(indices: &[i64]) -> Sorted {
    // Of two events with the same index, the one further down is older.
    let mut order = Vec::from_iter((0..indices.len()).rev());
    order.sort_by_rank_of(|&at| indices[at]);
    Sorted { order, by: SortedBy::Index }
}

/// `None` if only a guess could pair the events.
fn by_time<P: Hash + Eq>(places: &[Place<P>], times: &[Time], indices: Option<&[i64]>) -> Option<Sorted> {
    let mut order = Vec::from_iter(0..times.len());
    let descents = times.windows(2).filter(|two| two[0] > two[1]).count();
    let ascents = times.windows(2).filter(|two| two[0] < two[1]).count();
    if descents > ascents {
        order.reverse();
    }
    let has_own_index = indices.is_some_and(|indices| !indices.iter().rev().is_sorted());
    let has_faults = || faults(order.iter().map(|&at| &places[at])) > 0;
    if descents > 0 && ascents == 0 && !has_own_index && !has_faults() {
        return Some(Sorted { order, by: SortedBy::Reversal });
    }

    let is_shuffled = 4 * ascents.min(descents) >= times.len();
    if is_shuffled && indices.is_none() && has_twins(places) {
        return None;
    }

    order.sort_by_rank_of(|&at| (times[at], indices.map(|indices| indices[at])));
    alternate(places, times, &mut order);
    Some(Sorted { order, by: SortedBy::Time })
}

/// Whether a process has two calls, or two answers, at the same time.
fn has_twins<P: Hash + Eq>(places: &[Place<P>]) -> bool {
    let mut seen = FxHashSet::default();
    places.iter().any(|place| place.client.is_some() && !seen.insert((&place.client, place.time)))
}

/// Where a process has one call and one answer at the same time, puts first the one that can come next.
fn alternate<P: Hash + Eq>(places: &[Place<P>], times: &[Time], order: &mut [usize]) {
    let mut slots_of: FxHashMap<&P, Vec<usize>> = FxHashMap::default();
    for (slot, &at) in order.iter().enumerate() {
        if let Some((process, _)) = &places[at].client {
            slots_of.entry(process).or_default().push(slot);
        }
    }

    let is_call = |at: usize| matches!(places[at].client, Some((_, true)));
    let slot_times = Vec::from_iter(order.iter().map(|&at| times[at]));
    for slots in slots_of.values() {
        let mut is_busy = false;
        for tie in slots.chunk_by(|&a, &b| slot_times[a] == slot_times[b]) {
            if let &[first, second] = tie
                && is_call(order[first]) == is_busy
                && is_call(order[second]) != is_busy
            {
                order.swap(first, second);
            }
            is_busy = is_call(order[tie[tie.len() - 1]]);
        }
    }
}

/// Some items in the order of these old positions.
pub(crate) fn permuted<T>(items: Vec<T>, order: &[usize]) -> Vec<T> {
    let mut items = Vec::from_iter(items.into_iter().map(Some));
    order.iter().filter_map(|&at| items[at].take()).collect()
}

/// Events that are held back until the last one is read, because the first was an answer.
#[derive(Debug)]
pub(crate) struct Backwards<T> {
    places: Vec<Place<Option<Datum>>>,
    events: Vec<T>,
}

impl<T> Backwards<T> {
    pub(crate) fn new() -> Self {
        Self { places: Vec::new(), events: Vec::new() }
    }

    pub(crate) fn push(&mut self, place: Place<Option<Datum>>, event: T) {
        self.places.push(place);
        self.events.push(event);
    }

    /// The events, and how they were [sorted](sort).
    pub(crate) fn sorted(self) -> (Vec<T>, Option<SortedBy>) {
        match sort(&self.places) {
            Some(sorted) => (permuted(self.events, &sorted.order), Some(sorted.by)),
            None => (self.events, None),
        }
    }
}
