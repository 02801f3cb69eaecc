//! Guesses which write made the version of each slot, and repairs the guess where a violation points.
//!
//! A write of unknown outcome follows the earlier operations of its process, and so brings them to its readers. The older those
//! are, the less harm they do. So a slot takes the free write whose process had done the least, and the longest ago. A slot that
//! finds none takes one from another slot, as in a bipartite matching.
//!
//! A successful write without a version is chosen by its [time](super::nearby) instead.

use super::nearby::Nearby;
use crate::history::{History, OpId, Outcome};
use crate::model::Model;
use crate::problem::versions;
use crate::problem::versions::slots::{Choice, Latest, Slots};
use crate::sort;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::VecDeque;

/// What the version of a read is taken to be.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    /// That of the store: a slot returns the earlier write if that has its value.
    Snapshot,
    /// That of its write: each slot has a write of its own.
    Exact,
}

impl Style {
    /// The styles to try, each with whether its guess is repaired. Reads of a snapshot have more slots than there are writes, so
    /// the other style fails at once.
    pub(super) fn plan(model: Model, slots: &Slots<'_>) -> &'static [(Self, bool)] {
        match model {
            _ if slots.index.has_unversioned_successes() => &[(Self::Exact, true), (Self::Snapshot, true)],
            // In one view, a further write of the same value explains nothing.
            Model::Sequential | Model::Cache => &[(Self::Snapshot, true)],
            _ => &[(Self::Snapshot, false), (Self::Exact, true), (Self::Snapshot, true)],
        }
    }
}

pub(super) struct Matching<'a> {
    slots: &'a Slots<'a>,
    /// `None` once some slot has no choice left.
    choices: Option<Vec<Choice>>,
    /// The slot of each write that has no version of its own.
    owners: FxHashMap<OpId, usize>,
    /// The writes that a slot can take, the most harmless first, by the first of them.
    ranked: FxHashMap<OpId, Vec<OpId>>,
    failed: FxHashSet<(usize, Choice)>,
    nearby: Nearby<'a>,
}

impl<'a> Matching<'a> {
    pub(super) fn new(slots: &'a Slots<'a>, style: Style) -> Self {
        let (owners, ranked, failed) = Default::default();
        let mut matching = Self { slots, choices: None, owners, ranked, failed, nearby: Nearby::new(slots) };
        matching.choices = matching.first_guess(style);
        matching
    }

    pub(super) fn choices(&self) -> Option<&[Choice]> {
        self.choices.as_deref()
    }

    fn first_guess(&mut self, style: Style) -> Option<Vec<Choice>> {
        let slots = self.slots;
        let (mut choices, mut latest) = (Vec::with_capacity(slots.all.len()), Latest::default());
        // For each value, how many of its ranked writes are taken.
        let mut taken: FxHashMap<OpId, usize> = FxHashMap::default();
        while choices.len() < slots.all.len() {
            let group = slots.group(choices.len());
            let earlier = vec![Choice::Earlier; group.len()];
            let continued = slots.after(&latest, group.start, &earlier);
            // Before the first write, a store has no other version to report than its own.
            let is_initial =
                slots.all[group.start].value == slots.history.initial(slots.all[group.start].key);
            if let Some(continued) = continued.filter(|_| style == Style::Snapshot || is_initial) {
                choices.extend(earlier);
                latest = continued;
                continue;
            }

            for slot in group.clone() {
                let fits = |&write: &OpId| {
                    let is_exact = versions::of_write(slots.history, write) == Some(slots.all[slot].version);
                    is_exact
                        || group.len() == 1 && slots.after(&latest, slot, &[Choice::Write(write)]).is_some()
                };
                let write =
                    slots.doubtful(slot).next().filter(fits).or_else(|| self.free_write(slot, &mut taken))?;
                self.owners.insert(write, slot);
                choices.push(Choice::Write(write));
            }
            latest = slots.after(&latest, group.start, &choices[group])?;
        }
        Some(choices)
    }

    /// The likeliest write without a version that no slot has. `taken` counts the ranked writes that are known to have one.
    fn free_write(&mut self, slot: usize, taken: &mut FxHashMap<OpId, usize>) -> Option<OpId> {
        if let Some(write) =
            self.nearby.writes(slot).into_iter().find(|write| !self.owners.contains_key(write))
        {
            return Some(write);
        }
        let next = taken.entry(*self.slots.unversioned(slot).first()?).or_default();
        loop {
            let write = *self.ranked(slot).get(*next)?;
            *next += 1;
            if !self.owners.contains_key(&write) {
                return Some(write);
            }
        }
    }

    fn ranked(&mut self, slot: usize) -> &[OpId] {
        let (history, writes) = (self.slots.history, self.slots.unversioned(slot));
        let Some(&first) = writes.first() else { return &[] };
        self.ranked.entry(first).or_insert_with(|| {
            let rank = |write| {
                let effect = history.effect(write);
                (effect.certain, effect.found.is_some(), has_past(history, write))
            };
            let ranked = sort::sorted(writes.iter().map(|&write| (rank(write), write)), |(rank, _)| rank);
            ranked.into_iter().map(|(_, write)| write).collect()
        })
    }

    /// Some operations, with the write that each of their reads was given, and a read of each such write.
    pub(super) fn with_choices(&self, mut operations: Vec<OpId>) -> Vec<OpId> {
        let Some(choices) = self.choices() else { return operations };
        let of_reads = operations.iter().filter_map(|&op| self.source_slot(self.slots.of_read(op)?));
        let of_writes = operations.iter().filter_map(|op| self.owners.get(op).copied());
        for slot in of_reads.chain(of_writes).collect::<Vec<usize>>() {
            if let Choice::Write(write) = choices[slot] {
                let is_read = operations.iter().any(|&op| self.slots.of_read(op) == Some(slot));
                operations.push(write);
                operations.extend(Some(self.slots.all[slot].read).filter(|_| !is_read));
            }
        }
        operations
    }

    /// The slot whose write this one returns, unless that is a successful write with a version.
    fn source_slot(&self, slot: usize) -> Option<usize> {
        let (all, choices) = (&self.slots.all, self.choices()?);
        let own = all[slot];
        let recorded = self.slots.index.latest(own.key, own.version).map(|write| write.version);
        let is_in_gap = |&other: &usize| all[other].key == own.key && Some(all[other].version) >= recorded;
        let has_write = |&other: &usize| choices[other] != Choice::Earlier && all[other].value == own.value;
        (0..=slot).rev().take_while(is_in_gap).find(has_write)
    }

    /// Changes one of the choices that the violation of these ascending operations rests on. Returns whether there was one.
    pub(super) fn avoid(&mut self, suspects: &[OpId]) -> bool {
        let history = self.slots.history;
        let Some(choices) = self.choices.clone() else { return false };
        let is_to_blame = |slot: usize| match choices[slot] {
            Choice::Write(write) => suspects.iter().any(|&op| is_before(history, op, write)),
            Choice::Earlier => false,
        };
        let mut slots: Vec<usize> = suspects.iter().filter_map(|&op| self.slots.of_read(op)).collect();
        slots.sort_unstable();
        slots.dedup();
        slots.sort_by_key(|&slot| (!is_to_blame(slot), choices[slot] != Choice::Earlier));

        slots.into_iter().any(|slot| {
            self.failed.insert((slot, choices[slot]));
            if let Choice::Write(write) = choices[slot] {
                // The later writes of its process bring the same operations along, and more.
                let cause = suspects.iter().copied().rfind(|&op| is_before(history, op, write));
                let has_cause = |&&other: &&OpId| cause.is_some_and(|cause| is_before(history, cause, other));
                let alike = self.slots.unversioned(slot).iter().filter(has_cause);
                self.failed.extend(alike.map(|&other| (slot, Choice::Write(other))));
            }
            let may_continue = !is_to_blame(slot);
            may_continue && self.continue_earlier(slot) || self.rematch(slot) || self.continue_earlier(slot)
        })
    }

    /// Lets a slot return the earlier write, if the versions allow that and it has not failed.
    fn continue_earlier(&mut self, slot: usize) -> bool {
        !self.failed.contains(&(slot, Choice::Earlier)) && self.change(&[(slot, Choice::Earlier)])
    }

    /// Finds another write for a slot. Each slot that loses its write to another one gets a new one too.
    fn rematch(&mut self, first: usize) -> bool {
        // For each slot that is reached: the slot that wants its write, and that write.
        let mut wanted: FxHashMap<usize, (usize, OpId)> = FxHashMap::default();
        let mut queue = VecDeque::from([first]);
        let history = self.slots.history;
        let mut timeouts = self.ranked(first).to_vec();
        timeouts.retain(|&write| history.outcome(write) != Outcome::Ok);
        while let Some(slot) = queue.pop_front() {
            let writes = self.nearby.writes(slot).into_iter().chain(timeouts.iter().copied());
            for write in writes.filter(|&write| !self.failed.contains(&(slot, Choice::Write(write)))) {
                match self.owners.get(&write).copied().filter(|&owner| owner != first) {
                    None => {
                        let path =
                            std::iter::successors(Some((slot, write)), |(slot, _)| wanted.get(slot).copied());
                        let changes: Vec<_> =
                            path.map(|(slot, write)| (slot, Choice::Write(write))).collect();
                        return self.change(&changes);
                    }
                    Some(owner) if !wanted.contains_key(&owner) && owner != slot => {
                        wanted.insert(owner, (slot, write));
                        queue.push_back(owner);
                    }
                    Some(_) => {}
                }
            }
        }
        false
    }

    /// Makes these choices, if they agree with the versions.
    fn change(&mut self, changes: &[(usize, Choice)]) -> bool {
        let Some(mut choices) = self.choices.clone() else { return false };
        for &(slot, choice) in changes {
            choices[slot] = choice;
        }
        if self.slots.source_versions(&choices).is_none() {
            return false;
        }
        let owner = |(slot, choice): (usize, &Choice)| match *choice {
            Choice::Write(write) => Some((write, slot)),
            Choice::Earlier => None,
        };
        self.owners = choices.iter().enumerate().filter_map(owner).collect();
        self.choices = Some(choices);
        true
    }
}

fn is_before(history: &History, first: OpId, second: OpId) -> bool {
    history.process(first) == history.process(second)
        && history.outcome(first) == Outcome::Ok
        && history.program_rank(first) < history.program_rank(second)
}

/// Whether a write follows any operation.
fn has_past(history: &History, write: OpId) -> bool {
    let mut earlier = history.program_order(history.process(write)).iter().take_while(|&&op| op != write);
    earlier.any(|&op| history.outcome(op) == Outcome::Ok)
}
