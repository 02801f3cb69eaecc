//! Tries other pairings of removals and insertions when the first one leads to a conflict.
//!
//! # Algorithm
//! Among the values in conflict, two insertions of one value exchange their removals, then two others, and so on breadth first,
//! until these values have no conflict. Values that were once repaired together stay together, so that no value is repaired for
//! ever.

use super::super::timeline::{NONE, Timeline};
use crate::engine::monitors::containers::judge;
use crate::engine::monitors::entries::{Container, Entry};
use crate::engine::total_order::answer::Answer;
use crate::history::{OpId, Value};
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;

/// The number of choices tried for the values of one conflict.
const CHOICES: usize = 256;
/// The most insertions that are repaired together.
const ENTRIES: usize = 128;
/// The most pairs of insertions that are compared in all, before a search takes over.
const PAIRS: usize = 1 << 23;

/// Groups that were in conflict with each other: values, and removals that found nothing.
#[derive(Default)]
pub(super) struct Repaired {
    together: Vec<(FxHashSet<Value>, FxHashSet<u32>)>,
    compared: usize,
}

impl Repaired {
    /// Changes the choice for the values in conflict. Returns `false` if every choice tried has a conflict.
    pub(super) fn repair(&mut self, container: &mut Container, line: &Timeline, conflict: &[OpId]) -> bool {
        let (values, empty) = self.together(container, line, conflict);
        if !values.iter().any(|value| container.repeated.contains(value)) {
            return false;
        }
        let entries = 0..container.entries.len();
        let places: Vec<usize> = entries.filter(|&place| values.contains(&container.values[place])).collect();
        if places.len() > ENTRIES {
            return false;
        }
        let items = items(container, &places, &empty);
        let part = line.part(&items);
        let mut some = some(container, &places, &empty, &items);
        let removes = |some: &Container| some.entries.iter().map(|entry| entry.remove).collect::<Vec<u32>>();
        let first = removes(&some);
        let mut seen = FxHashSet::from_iter([first.clone()]);
        let mut choices = vec![first];
        let mut next = 0;
        while let Some(choice) = choices.get(next).cloned().filter(|_| self.compared < PAIRS) {
            next += 1;
            self.compared += places.len() * places.len();
            set(&mut some, &choice);
            if next > 1 && matches!(judge(&some, &part), Answer::Order(_)) {
                for (&place, &remove) in places.iter().zip(&choice) {
                    container.entries[place].remove = items.get(remove as usize).copied().unwrap_or(NONE);
                }
                return true;
            }
            for (a, b) in exchanges(&some, &part) {
                let mut other = choice.clone();
                other.swap(a, b);
                if choices.len() < CHOICES && seen.insert(other.clone()) {
                    choices.push(other);
                }
            }
        }
        false
    }

    /// The values of these operations, and all that were repaired together with one of them.
    fn together(
        &mut self,
        container: &Container,
        line: &Timeline,
        conflict: &[OpId],
    ) -> (FxHashSet<Value>, FxHashSet<u32>) {
        let conflict: FxHashSet<OpId> = conflict.iter().copied().collect();
        let is_in = |item: u32| item != NONE && conflict.contains(&line.op[item as usize]);
        let entries = container.entries.iter().zip(&container.values);
        let in_conflict = entries.filter(|(entry, _)| is_in(entry.insert) || is_in(entry.remove));
        let mut values: FxHashSet<Value> = in_conflict.map(|(_, &value)| value).collect();
        let mut empty: FxHashSet<u32> = container.empty.iter().copied().filter(|&item| is_in(item)).collect();
        self.together.retain(|(others, found_nothing)| {
            let is_apart = values.is_disjoint(others);
            if !is_apart {
                values.extend(others);
                empty.extend(found_nothing);
            }
            is_apart
        });
        self.together.push((values.clone(), empty.clone()));
        (values, empty)
    }
}

/// The items of some entries, and others, ascending.
fn items(container: &Container, places: &[usize], others: &FxHashSet<u32>) -> Vec<u32> {
    let mut items = container.items(places.iter().map(|&place| place as u32));
    items.extend(others);
    items.sort_by_rank();
    items
}

/// Some entries as a container of their own, whose items are numbered by their places among `items`.
fn some(container: &Container, places: &[usize], empty: &FxHashSet<u32>, items: &[u32]) -> Container {
    let number = |item: u32| items.binary_search(&item).map_or(NONE, |number| number as u32);
    let entry = |&place: &usize| {
        let Entry { insert, remove, priority } = container.entries[place];
        Entry { insert: number(insert), remove: number(remove), priority }
    };
    Container {
        kind: container.kind,
        entries: places.iter().map(entry).collect(),
        values: places.iter().map(|&place| container.values[place]).collect(),
        repeated: container.repeated.clone(),
        empty: empty.iter().map(|&item| number(item)).collect(),
        lost: Vec::new(),
        unrecorded: Vec::new(),
    }
}

fn set(container: &mut Container, removes: &[u32]) {
    for (entry, &remove) in container.entries.iter_mut().zip(removes) {
        entry.remove = remove;
    }
}

/// Pairs of entries with the same value that may exchange their removals, and that have overlapping operations. Without overlap
/// the data type leaves no choice.
fn exchanges(container: &Container, line: &Timeline) -> Vec<(usize, usize)> {
    let may_take = |insert: u32, remove: u32| remove == NONE || !line.precedes(remove, insert);
    let at_once = |a: u32, b: u32| a != NONE && b != NONE && !line.precedes(a, b) && !line.precedes(b, a);
    let mut pairs = Vec::new();
    for (b, &two) in container.entries.iter().enumerate() {
        for (a, &one) in container.entries[..b].iter().enumerate() {
            let is_same = container.values[a] == container.values[b];
            let may = is_same && may_take(one.insert, two.remove) && may_take(two.insert, one.remove);
            let ends = [
                (one.insert, two.insert),
                (one.remove, two.remove),
                (one.insert, two.remove),
                (two.insert, one.remove),
            ];
            if may && ends.into_iter().any(|(a, b)| at_once(a, b)) {
                pairs.push((a, b));
            }
        }
    }
    pairs
}
