//! The state of one set, list or counter after some updates, which may come in any order.

use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeMap;

#[derive(Default)]
pub(super) struct State {
    /// How many updates it has.
    pub(super) updates: usize,
    sum: i128,
    /// The elements of a list by their ranks.
    list: BTreeMap<usize, u32>,
    set: FxHashSet<u32>,
    /// By element of a set: the rank of its last update.
    ranks: FxHashMap<u32, usize>,
}

impl State {
    pub(super) fn new(events: &Events, key: u32) -> Self {
        Self { set: events.initial.of(key).iter().copied().collect(), ..Self::default() }
    }

    /// Applies an update as if after all updates of a lower rank, and before all others.
    pub(super) fn apply(&mut self, events: &Events, update: u32, rank: usize) {
        self.updates += 1;
        self.sum += events[update].amount();
        let Some((element, is_there)) = events[update].change() else { return };

        if events.spec == SpecKind::AppendList {
            self.list.insert(rank, element);
        } else if self.ranks.get(&element) < Some(&rank) {
            self.ranks.insert(element, rank);
            _ = if is_there { self.set.insert(element) } else { self.set.remove(&element) };
        }
    }

    pub(super) fn gives(&self, events: &Events, read: u32) -> bool {
        match &events[read].action {
            Action::Sum(sum) => *sum == self.sum,
            Action::Contains(element, is_there) => self.set.contains(element) == *is_there,
            Action::Elements(found) if events.spec == SpecKind::AppendList => {
                self.list.values().eq(found.iter())
            }
            Action::Elements(found) => {
                found.len() == self.set.len() && self.set == found.iter().copied().collect()
            }
            _ => false,
        }
    }
}
