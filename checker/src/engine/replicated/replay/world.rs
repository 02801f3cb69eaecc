//! What all simulated replicas share: the events that have run, and what is known about the others.

use crate::engine::replicated::sums::Sums;
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::NONE;
use crate::problem::replicated::Program;
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events, guarantees};
use rustc_hash::FxHashMap;

pub(super) struct World<'a> {
    pub(super) events: &'a Events,
    pub(super) model: Model,
    pub(super) program: Program,
    sums: Sums,
    /// By counter, or by element of a set: its updates that have run.
    pub(super) updates: Vec<Vec<u32>>,
    /// By update: its index there.
    pub(super) indices: Vec<usize>,
    /// By event: how many ran before it, or [`usize::MAX`] if it has not run.
    pub(super) places: Vec<usize>,
    /// By read: the updates that its replica chose to receive, and their total number.
    pub(super) received: Vec<Vec<u32>>,
    edges: usize,
    /// Among the events of a process and a key: for a read the next read, and for an update the previous certain update.
    pub(super) neighbours: Vec<u32>,
    /// By element: the last read that found it.
    pub(super) finder: Vec<u32>,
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
            places: vec![usize::MAX; count],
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

    pub(super) fn guarantees(&self, guarantee: Guarantees) -> bool {
        guarantees(self.model).contains(guarantee)
    }

    pub(super) fn bytes(&self) -> usize {
        self.edges * size_of::<u32>()
    }

    /// The counter or the element of an update.
    pub(super) fn object(&self, update: u32) -> usize {
        let event = &self.events[update];
        event.change().map_or(event.key, |(element, _)| element) as usize
    }

    pub(super) fn run(&mut self, event: u32, place: usize) {
        self.work += 1;
        self.places[event as usize] = place;
        self.edges += self.received[event as usize].len();
        if self.events[event].is_update() {
            let object = self.object(event);
            self.indices[event as usize] = self.updates[object].len();
            self.updates[object].push(event);
        }
    }

    /// Takes back the last event that has run.
    pub(super) fn take_back(&mut self, event: u32) {
        self.places[event as usize] = usize::MAX;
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

    /// The only addition of an element that is absent at first, if it comes before all removals.
    pub(super) fn origin(&self, element: u32) -> Option<u32> {
        let is_removal = |&update: &u32| self.events[update].change() == Some((element, false));
        let (first, others) = self.events.of_element.of(element).split_first()?;
        (!is_removal(first) && others.iter().all(is_removal) && !self.events.is_initial(element))
            .then_some(*first)
    }

    /// The addition that a view must apply before a removal, or else the element would stay for ever.
    pub(super) fn undone_by(&self, node: u32) -> Option<u32> {
        let Action::Remove(element) = self.events.all.get(node as usize)?.action else { return None };
        self.origin(element)
            .filter(|&add| self.has_views() && self.places[add as usize] < self.places[node as usize])
    }

    /// The events before this place do not matter to a read. With monotonic reads they may matter to a later one.
    pub(super) fn floor(&self, read: u32) -> usize {
        if self.guarantees(Guarantees::MONOTONIC_READS) {
            return 0;
        }
        self.events
            .relevant(read)
            .iter()
            .map(|&update| self.places[update as usize])
            .min()
            .unwrap_or(usize::MAX)
    }

    /// The sum of a read without the increments that it sees in any case.
    pub(super) fn target(&self, read: u32) -> Option<i128> {
        let Action::Sum(sum) = self.events.all.get(read as usize)?.action else { return None };
        Some(sum - self.sums.through(read))
    }

    /// Whether further increments can take a sum to that of a read.
    pub(super) fn can_reach(&self, sum: i128, read: u32) -> bool {
        !self.sums.only_grows(self.events[read].key) || Some(sum) <= self.target(read)
    }
}
