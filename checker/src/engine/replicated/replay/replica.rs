//! A simulated replica of counters or sets, which receives updates until a read has its recorded result.
//!
//! In a model with views, the update of an element that arrives last wins. Otherwise the one that ran last does.

use crate::engine::replicated::sums::Sums;
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::NONE;
use crate::problem::replicated::Program;
use crate::sort;
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events, guarantees};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;

/// A read gives up after so many updates that it had to take back.
const SETBACKS: usize = 1 << 8;

/// A number that looks unrelated to the given one.
pub(super) fn scramble(number: u64) -> u64 {
    let mixed = number.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ mixed >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32
}

/// What all replicas share: the events that have run.
pub(super) struct World<'a> {
    pub(super) events: &'a Events,
    pub(super) model: Model,
    program: Program,
    sums: Sums,
    /// By counter, or by element of a set: its updates that have run.
    updates: Vec<Vec<u32>>,
    /// By update: its index there, and its place among all events.
    indices: Vec<usize>,
    places: Vec<usize>,
    /// By read: the updates that its replica chose to receive, and their total number.
    received: Vec<Vec<u32>>,
    edges: usize,
    /// Among the events of a process and a key: for a read the next read, and for an update the previous certain update.
    neighbours: Vec<u32>,
    /// By element: the last read that found it.
    finder: Vec<u32>,
    pub(super) work: usize,
}

impl<'a> World<'a> {
    pub(super) fn new(events: &'a Events, model: Model, sums: Sums) -> Self {
        let count = events.all.len();
        let (mut neighbours, mut last) = (vec![NONE; count], FxHashMap::default());
        for (number, event) in events.numbers().zip(&events.all) {
            let last = last.entry((event.process, event.key, event.is_update())).or_insert(NONE);
            if event.is_update() {
                neighbours[number as usize] = *last;
            } else if *last != NONE {
                neighbours[*last as usize] = number;
            }
            if event.is_certain {
                *last = number;
            }
        }

        Self {
            events,
            model,
            program: Program::new(events, guarantees(model)),
            sums,
            updates: vec![Vec::new(); events.of_key.rows().max(events.of_element.rows())],
            indices: vec![0; count],
            places: vec![0; count],
            received: vec![Vec::new(); count],
            edges: 0,
            neighbours,
            finder: vec![NONE; events.of_element.rows()],
            work: 0,
        }
    }

    pub(super) fn has_views(&self) -> bool {
        matches!(self.model, Model::Fifo | Model::Causal)
    }

    fn guarantees(&self, guarantee: Guarantees) -> bool {
        guarantees(self.model).contains(guarantee)
    }

    pub(super) fn bytes(&self) -> usize {
        self.edges * size_of::<u32>()
    }

    /// The counter or the element of an update.
    fn object(&self, update: u32) -> usize {
        let event = &self.events[update];
        event.change().map_or(event.key, |(element, _)| element) as usize
    }

    pub(super) fn run(&mut self, event: u32, place: usize) {
        self.work += 1;
        self.edges += self.received[event as usize].len();
        if self.events[event].is_update() {
            let object = self.object(event);
            self.indices[event as usize] = self.updates[object].len();
            self.places[event as usize] = place;
            self.updates[object].push(event);
        }
    }

    /// Takes back the last event that has run.
    pub(super) fn take_back(&mut self, event: u32) {
        self.edges -= self.received[event as usize].drain(..).len();
        if self.events[event].is_update() {
            let object = self.object(event);
            self.updates[object].pop();
        }
    }

    pub(super) fn has_received(&self, event: u32) -> bool {
        !self.received[event as usize].is_empty()
    }

    pub(super) fn edges_to(&self, read: u32) -> impl Iterator<Item = (u32, u32)> {
        self.received[read as usize].iter().map(move |&update| (update, read))
    }

    /// The pairs of updates of an element that ran in a row.
    pub(super) fn arbitration(&self) -> impl Iterator<Item = (u32, u32)> {
        let of_elements = self.updates.iter().filter(|_| self.events.spec == SpecKind::Set);
        of_elements.flat_map(|updates| updates.windows(2).map(|pair| (pair[0], pair[1])))
    }

    /// The sum of a read without the increments that it sees in any case.
    fn target(&self, read: u32) -> Option<i128> {
        let Action::Sum(sum) = self.events.all.get(read as usize)?.action else { return None };
        Some(sum - self.sums.through(read))
    }

    /// The sum that a replica must not exceed before a read, which may be [`NONE`].
    fn ceiling(&self, read: u32) -> i128 {
        self.target(read).filter(|_| self.sums.only_grows(self.events[read].key)).unwrap_or(i128::MAX)
    }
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
    /// By counter: the sum as in [`World::target`], and the most that the next read allows.
    sums: Vec<i128>,
    ceilings: Vec<i128>,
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
        let mut ceilings = vec![i128::MAX; keys];
        for read in events.reads_of(process).rev().filter(|_| world.guarantees(Guarantees::MONOTONIC_READS)) {
            ceilings[events[read].key as usize] = world.ceiling(read);
        }

        world.work += world.updates.len() + events.all.len() / 16;
        let initial = |key: u32| events.initial.of(key).iter().map(move |&element| (key, element));
        Self {
            process,
            has: vec![false; world.program.nodes()],
            log: Vec::new(),
            complete: vec![0; world.updates.len()],
            sums: vec![0; keys],
            ceilings,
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
        self.ceilings[key] = world.ceiling(read);

        let chosen = if self.receive(world, read) { self.choose(world, read, seed) } else { None };
        if chosen.is_some() && world.guarantees(Guarantees::MONOTONIC_READS) {
            self.ceilings[key] = world.ceiling(world.neighbours[read as usize]);
        } else {
            self.take_back(world, read, start);
        }
        let Some(mut chosen) = chosen else { return false };

        // The last update of a process brings the earlier ones along.
        if world.guarantees(Guarantees::MONOTONIC_WRITES) {
            let mut writers = FxHashSet::default();
            chosen.reverse();
            chosen.retain(|&update| !events[update].is_certain || writers.insert(events[update].process));
        }
        world.received[read as usize].extend(chosen);
        true
    }

    /// Returns to the state before a read.
    pub(super) fn take_back(&mut self, world: &World<'_>, read: u32, mark: Mark) {
        self.undo(world, mark);
        let next = if world.guarantees(Guarantees::MONOTONIC_READS) { read } else { NONE };
        self.ceilings[world.events[read].key as usize] = world.ceiling(next);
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

    /// Adds a node to the past. Returns whether its counter stays below the ceiling.
    fn add(&mut self, world: &World<'_>, node: u32) -> bool {
        if std::mem::replace(&mut self.has[node as usize], true) {
            return true;
        }
        self.log.push(node);

        let Some(key) = world.events.all.get(node as usize).map(|event| event.key as usize) else {
            return true;
        };
        self.sums[key] += self.amount(world, node);
        self.sums[key] <= self.ceilings[key]
    }

    /// Receives a node with its past. It stops halfway and returns false if a counter gets too high.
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
                .all(|earlier| self.add(world, earlier));
            world.work += 1 + seen.len() / 4;
            next += 1;
        }
        if events.spec == SpecKind::Counter {
            return fits;
        }

        let is_update = |&node: &u32| events.all.get(node as usize).is_some_and(|event| event.is_update());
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
