//! A simulated replica of counters or sets, which receives updates until a read has its recorded result.
//!
//! In a model with views, the update of an element that arrives last wins. Otherwise the one that ran last does.

use super::world::World;
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::NONE;
use crate::sort;
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Event, Events};
use rustc_hash::FxHashSet;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// A read gives up after so many updates that it had to take back.
const SETBACKS: usize = 1 << 8;

/// A number that looks unrelated to the given one.
pub(super) fn scramble(number: u64) -> u64 {
    let mixed = number.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ mixed >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32
}

/// A state of a replica to return to.
#[derive(Clone, Copy, Default)]
pub(super) struct Mark {
    nodes: usize,
    changes: usize,
}

pub(super) struct Replica {
    process: u32,
    /// The nodes in its past, by node and as a list.
    has: Vec<bool>,
    log: Vec<u32>,
    /// By counter or element: it has at least so many of the first updates.
    complete: Vec<usize>,
    /// By counter: the sum as in [`World::target`].
    sums: Vec<i128>,
    /// By key: the next read that will see what it has now, or [`NONE`].
    next_reads: Vec<u32>,
    /// By element: its first and its last read that finds it. Without one, the range is empty.
    sightings: Vec<RangeInclusive<u32>>,
    /// It ignores the events that ran before this place.
    floor: usize,
    /// By element: the update that has won, or [`NONE`].
    winners: Vec<u32>,
    /// Each former winner with the next one.
    changes: Vec<(u32, u32)>,
    /// Each key with each element that is there.
    present: BTreeSet<(u32, u32)>,
}

impl Replica {
    pub(super) fn new(world: &mut World<'_>, process: u32) -> Self {
        let (events, keys) = (world.events, world.events.of_key.rows());
        let mut next_reads = vec![NONE; keys];
        let mut sightings = vec![RangeInclusive::new(NONE, 0); events.of_element.rows()];
        for read in events.reads_of(process).rev().filter(|_| world.guarantees(Guarantees::MONOTONIC_READS)) {
            next_reads[events[read].key as usize] = read;
            for &element in events[read].found() {
                let sighting = &mut sightings[element as usize];
                *sighting = read..=read.max(*sighting.end());
            }
        }

        world.work += world.updates.len() + events.all.len() / 16;
        let initial = |key: u32| events.initial.of(key).iter().map(move |&element| (key, element));
        Self {
            process,
            has: vec![false; world.program.nodes()],
            log: Vec::new(),
            complete: vec![0; world.updates.len()],
            sums: vec![0; keys],
            next_reads,
            sightings,
            floor: 0,
            winners: vec![NONE; events.of_element.rows()],
            changes: Vec::new(),
            present: (0..keys as u32).flat_map(initial).collect(),
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.has.len() + 12 * (self.log.len() + self.complete.len()) + 32 * self.sums.len()
    }

    pub(super) fn mark(&self) -> Mark {
        Mark { nodes: self.log.len(), changes: self.changes.len() }
    }

    /// The pairs of updates of an element that it applied in a row.
    pub(super) fn applied(mut self) -> Vec<(u32, u32)> {
        self.changes.retain(|&(former, _)| former != NONE);
        self.changes
    }

    /// Runs a read, or returns false and stays as it is. A `seed` other than 0 makes it skip some updates.
    pub(super) fn read(&mut self, world: &mut World<'_>, read: u32, seed: u64) -> bool {
        let (events, start) = (world.events, self.mark());
        let key = events[read].key as usize;
        events[read].found().iter().for_each(|&element| world.finder[element as usize] = read);
        self.next_reads[key] = read;
        self.floor = world.floor(read);

        let chosen = if self.receive(world, read) { self.choose(world, read, seed) } else { None };
        if chosen.is_some() && world.guarantees(Guarantees::MONOTONIC_READS) {
            self.next_reads[key] = world.neighbours[read as usize];
        } else {
            self.take_back(world, read, start);
        }
        let Some(mut chosen) = chosen else { return false };
        chosen.extend(self.log[start.nodes..].iter().filter_map(|&node| world.undone_by(node)));

        // The last update of a process brings the earlier ones along.
        if world.guarantees(Guarantees::MONOTONIC_WRITES) {
            let mut writers = FxHashSet::default();
            sort::by_key(&mut chosen, |update| !update);
            chosen.retain(|&update| !events[update].is_certain || writers.insert(events[update].process));
        }
        world.received[read as usize].extend(chosen);
        true
    }

    /// Returns to the state before a read.
    pub(super) fn take_back(&mut self, world: &World<'_>, read: u32, mark: Mark) {
        self.undo(world, mark);
        let next = if world.guarantees(Guarantees::MONOTONIC_READS) { read } else { NONE };
        self.next_reads[world.events[read].key as usize] = next;
    }

    /// Receives updates until the read has its result, by a depth-first search. Returns them.
    fn choose(&mut self, world: &mut World<'_>, read: u32, seed: u64) -> Option<Vec<u32>> {
        let mut chosen: Vec<(u32, Mark)> = Vec::new();
        let (mut first, mut setbacks) = (0, 0);

        while let Some(object) = self.difference(world, read) {
            if let Some(update) = self.candidate(world, object, first, seed) {
                chosen.push((update, self.mark()));
                if self.receive(world, update) {
                    let is_counter = world.events.spec == SpecKind::Counter;
                    first = if is_counter { world.indices[update as usize] + 1 } else { 0 };
                    continue;
                }
            }

            setbacks += 1;
            let (update, mark) = chosen.pop().filter(|_| setbacks < SETBACKS)?;
            self.undo(world, mark);
            first = world.indices[update as usize] + 1;
        }
        Some(chosen.into_iter().map(|(update, _)| update).collect())
    }

    fn is_present(&self, events: &Events, element: u32) -> bool {
        match self.winners[element as usize] {
            NONE => events.is_initial(element),
            winner => events[winner].change() == Some((element, true)),
        }
    }

    /// A counter or an element that is not as a read found it.
    fn difference(&self, world: &mut World<'_>, read: u32) -> Option<usize> {
        let (events, key) = (world.events, world.events[read].key);
        world.work += 1 + events[read].found().len() / 4;

        let object = match &events[read].action {
            &Action::Contains(element, is_there) => {
                (self.is_present(events, element) != is_there).then_some(element)
            }
            Action::Elements(found) => {
                let mut present = self.present.range((key, 0)..(key, NONE)).map(|&(_, element)| element);
                let surplus = present.find(|&element| world.finder[element as usize] != read);
                surplus.or_else(|| {
                    found.iter().copied().filter(|&element| !self.is_present(events, element)).max()
                })
            }
            _ => (world.target(read) != Some(self.sums[key as usize])).then_some(key),
        };
        object.map(|object| object as usize)
    }

    /// The oldest update from the index `first` on that would change a counter or an element.
    fn candidate(&mut self, world: &mut World<'_>, object: usize, first: usize, seed: u64) -> Option<u32> {
        let (events, updates) = (world.events, &world.updates[object]);
        let complete = &mut self.complete[object];
        *complete += updates[*complete..].iter().take_while(|&&update| self.has[update as usize]).count();

        let winner = self.winners.get(object).filter(|&&winner| winner != NONE && !world.has_views());
        let first = first.max(*complete).max(winner.map_or(0, |&winner| world.indices[winner as usize]));

        let helps = |update: u32| match (events[update].change(), world.neighbours[update as usize]) {
            (Some((element, is_there)), _) => self.is_present(events, element) != is_there,
            (None, NONE) => true,
            // The previous increment would come along, and it was passed over.
            (None, previous) => {
                self.has[previous as usize] || !world.guarantees(Guarantees::MONOTONIC_WRITES)
            }
        };
        let is_skipped =
            |update: u32| seed != 0 && scramble(seed + u64::from(update)).is_multiple_of(2 + seed % 7);

        let rest = &updates[first..];
        let found = rest
            .iter()
            .position(|&update| !self.has[update as usize] && helps(update) && !is_skipped(update));
        world.work += found.unwrap_or(rest.len());
        found.map(|at| rest[at])
    }

    /// What an event adds to this replica's sum of its key.
    fn amount(&self, world: &World<'_>, event: u32) -> i128 {
        let event = &world.events[event];
        let is_own = event.process == self.process && event.is_certain;
        if is_own && world.guarantees(Guarantees::READ_YOUR_WRITES) { 0 } else { event.amount() }
    }

    /// Adds a node to the past. Returns whether the next read of its key can still have its result.
    fn add(&mut self, world: &World<'_>, node: u32) -> bool {
        let events = world.events;
        if self.has[node as usize] || world.places[node as usize % events.all.len()] < self.floor {
            return true;
        }
        self.has[node as usize] = true;
        self.log.push(node);

        let Some(event) = events.all.get(node as usize).filter(|event| event.is_update()) else {
            return true;
        };
        let key = event.key as usize;
        self.sums[key] += self.amount(world, node);

        match (self.next_reads[key], event.change()) {
            (NONE, _) => true,
            (read, None) => world.can_reach(self.sums[key], read),
            (_, Some((element, _)))
                if world.origin(element).is_none() || !world.guarantees(Guarantees::MONOTONIC_READS) =>
            {
                true
            }
            // Such an element does not come back once it is removed.
            (read, Some((element, false))) => *self.sightings[element as usize].end() < read,
            (read, Some((element, true))) => {
                let sighting = &self.sightings[element as usize];
                let is_removed = sighting.is_empty() && events.of_element.of(element).len() > 1;
                is_removed || sighting.contains(&read) || !matches!(events[read].action, Action::Elements(_))
            }
        }
    }

    /// Receives a node with its past. It stops halfway and returns false if that rules out the result of a later read.
    fn receive(&mut self, world: &mut World<'_>, node: u32) -> bool {
        let (events, start) = (world.events, self.log.len());
        let (mut next, mut fits) = (start, self.add(world, node));

        while let Some(&later) = self.log.get(next).filter(|_| fits) {
            let seen = world
                .received
                .get(later as usize)
                .filter(|_| world.model != Model::Fifo)
                .map_or(&[][..], Vec::as_slice);
            fits = world
                .program
                .before(later)
                .chain(seen.iter().copied())
                .chain(world.undone_by(later))
                .all(|earlier| self.add(world, earlier));
            world.work += 1 + seen.len() / 4;
            next += 1;
        }
        if !fits || events.spec == SpecKind::Counter {
            return fits;
        }

        let is_update = |&node: &u32| events.all.get(node as usize).is_some_and(Event::is_update);
        let place = |update: u32| world.places[update as usize] as u32;
        for update in sort::sorted(self.log[start..].iter().copied().filter(is_update), place) {
            let former = self.winners[world.object(update)];
            if former == NONE || world.has_views() || place(former) < place(update) {
                self.changes.push((former, update));
                self.set_winner(world, update, update);
            }
        }
        true
    }

    /// Sets the winner for the element of an update.
    fn set_winner(&mut self, world: &World<'_>, update: u32, winner: u32) {
        let (key, element) = (world.events[update].key, world.object(update) as u32);
        self.winners[element as usize] = winner;

        if self.is_present(world.events, element) {
            self.present.insert((key, element));
        } else {
            self.present.remove(&(key, element));
        }
    }

    fn undo(&mut self, world: &World<'_>, mark: Mark) {
        for at in (mark.changes..self.changes.len()).rev() {
            let (former, update) = self.changes[at];
            self.set_winner(world, update, former);
        }
        self.changes.truncate(mark.changes);

        for &node in &self.log[mark.nodes..] {
            self.has[node as usize] = false;
            if let Some(event) = world.events.all.get(node as usize).filter(|event| event.is_update()) {
                self.sums[event.key as usize] -= self.amount(world, node);
                let complete = &mut self.complete[world.object(node)];
                *complete = world.indices[node as usize].min(*complete);
            }
        }
        self.log.truncate(mark.nodes);
    }
}
