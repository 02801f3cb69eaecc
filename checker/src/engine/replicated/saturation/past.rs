//! Searches the past of the reads of one process for updates that contradict their results.
//!
//! Each read continues the search of the previous one, and goes back only to the oldest update that it lacks. Without monotonic
//! reads that may find too much, so a contradiction is then confirmed by a search of its own.

use super::graph::{Graph, Link, Overlay};
use crate::engine::replicated::results::Sources;
use crate::limits::{Charged, Meter, Stop};
use crate::model::Guarantees;
use crate::problem::reads_from::{NONE, UNKNOWN};
use crate::spec::replicated::{Action, Events};
use std::collections::BinaryHeap;

/// The meter hears of work in portions of this size.
const PORTION: usize = 1 << 14;

/// A read, and updates in its past that it cannot have seen.
pub(super) struct Missed {
    pub(super) read: u32,
    pub(super) updates: Vec<u32>,
}

/// What a search has found.
#[derive(Default)]
pub(super) struct Derived {
    pub(super) links: Vec<Link>,
    /// For sets with removals: the updates that reach a read only by an edge of the overlay.
    pub(super) early: Vec<Link>,
    pub(super) missed: Option<Missed>,
}

pub(super) struct Past<'a> {
    events: &'a Events,
    sources: &'a Sources<'a>,
    graph: &'a Graph<'a>,
    set: Guarantees,
    meter: &'a Meter,
    pub(super) overlay: Overlay,
    /// By node: the last round that reached it, and the last one that found it undone.
    reached: Vec<u32>,
    undone: Vec<u32>,
    round: u32,
    stack: Vec<u32>,
    /// Nodes that the overlay leads to. They wait until the graph's own edges are followed.
    beyond: Vec<u32>,
    /// Nodes with their places that were too old for the reads so far.
    old: BinaryHeap<(u32, u32)>,
    /// By key: a round, and the updates that it has reached.
    visible: Vec<(u32, Vec<u32>)>,
    /// By element: the last read that found it.
    finder: Vec<u32>,
    work: usize,
    /// For the edges that all searches have derived, and their number.
    memory: Charged<'a>,
    links: usize,
}

impl<'a> Past<'a> {
    pub(super) fn new(
        events: &'a Events,
        sources: &'a Sources<'a>,
        graph: &'a Graph<'a>,
        set: Guarantees,
        meter: &'a Meter,
    ) -> Self {
        Self {
            events,
            sources,
            graph,
            set,
            meter,
            overlay: Overlay::new(graph),
            reached: vec![0; graph.nodes()],
            undone: vec![0; events.all.len()],
            round: 0,
            stack: Vec::new(),
            beyond: Vec::new(),
            old: BinaryHeap::new(),
            visible: vec![(0, Vec::new()); events.of_key.rows()],
            finder: vec![NONE; events.of_element.rows()],
            work: 0,
            memory: Charged::new(meter),
            links: 0,
        }
    }

    /// Searches up to the first read that missed an update.
    pub(super) fn search(&mut self, process: u32) -> Result<Derived, Stop> {
        let is_monotonic = self.set.contains(Guarantees::MONOTONIC_READS);
        let mut derived = Derived::default();
        self.forget();

        for read in self.events.reads_of(process) {
            if self.work > PORTION {
                self.meter.spend(std::mem::take(&mut self.work))?;
                self.memory.now(self.links * size_of::<Link>())?;
            }

            self.events[read].found().iter().for_each(|&element| self.finder[element as usize] = read);
            let oldest = self.floor(read);
            let floor = self.overlay.lowest(oldest);
            if floor > self.graph.place(read) {
                continue;
            }

            if !is_monotonic
                && (self.sources.has_removals || !self.contradictions(read, floor, &mut derived).is_empty())
            {
                self.forget();
            }
            self.explain(read, floor, &mut derived);
            if derived.missed.is_some() {
                break;
            }
        }
        Ok(derived)
    }

    fn forget(&mut self) {
        self.round += 1;
        self.stack.clear();
        self.old.clear();
    }

    /// The lowest place of an update that may contradict a read.
    fn floor(&mut self, read: u32) -> u32 {
        let event = &self.events[read];
        let of_key = self.graph.oldest[event.key as usize];
        let oldest = match event.action {
            Action::Sum(_) => of_key.filter(|_| self.sources.sums.only_grows(event.key)),
            Action::Elements(_) if self.sources.has_removals => of_key,
            Action::Contains(_, true) if !self.sources.has_removals => {
                self.events.update_of(event.op).map(|own| self.graph.place(own))
            }
            Action::Contains(..) => {
                self.work += self.events.relevant(read).len();
                self.events.relevant(read).iter().map(|&update| self.graph.place(update)).min()
            }
            _ => {
                let mut updates = self.graph.updates.of(event.key).iter().inspect(|_| self.work += 1);
                updates.find(|&&(_, element)| self.finder[element as usize] != read).map(|&(place, _)| place)
            }
        };
        oldest.unwrap_or(NONE)
    }

    /// Undoes each update that contradicts a read, by the only update that can.
    fn explain(&mut self, read: u32, floor: u32, derived: &mut Derived) {
        loop {
            let mut updates = self.contradictions(read, floor, derived);
            if updates.is_empty() {
                return;
            }

            let (events, sources) = (self.events, self.sources);
            let remedy = |update: u32| match events[update].change() {
                Some((element, is_there)) if events[update].op != events[read].op => {
                    sources.only(read, element, !is_there)
                }
                _ => NONE,
            };
            if updates.iter().any(|&update| remedy(update) == NONE) {
                updates.retain(|&update| remedy(update) == NONE);
                derived.missed = Some(Missed { read, updates });
                return;
            }

            // The latest remedy often has the others in its past.
            crate::sort::by_key(&mut updates, |update| !remedy(update));
            for (undone, remedy) in updates.into_iter().map(|update| (update, remedy(update))) {
                self.undone[undone as usize] = self.round;
                if remedy == UNKNOWN {
                    continue;
                }

                if self.reached[remedy as usize] != self.round {
                    derived.links.push(Link { undone, ..Link::seen(remedy, read) });
                    self.extend(remedy, read, floor, derived);
                }
                derived.links.push(Link { from: undone, to: remedy, read, undone });
                self.links += 2;
            }
        }
    }

    #[inline]
    fn reach(&mut self, node: u32) -> bool {
        let is_new = std::mem::replace(&mut self.reached[node as usize], self.round) != self.round;
        if is_new {
            self.stack.push(node);
        }
        is_new
    }

    /// Adds a node to the past of a read, and all before it down to the floor.
    fn extend(&mut self, start: u32, read: u32, floor: u32, derived: &mut Derived) {
        self.reach(start);
        while self.old.peek().is_some_and(|&(place, _)| place >= floor) {
            self.stack.extend(self.old.pop().map(|(_, node)| node));
        }

        loop {
            while let Some(node) = self.stack.pop() {
                self.visit(node, floor);
            }

            let Some(update) = self.beyond.pop() else { return };
            if self.reach(update) && self.sources.has_removals {
                derived.early.push(Link::seen(update, read));
            }
        }
    }

    #[inline]
    fn visit(&mut self, node: u32, floor: u32) {
        let graph = self.graph;
        if graph.place(node) < floor {
            return self.old.push((graph.place(node), node));
        }

        if let Some(event) = self.events.all.get(node as usize)
            && matches!(event.action, Action::Insert(_) | Action::Increment(_))
        {
            self.visible(event.key).push(node);
        }
        graph.before(node).for_each(|earlier| _ = self.reach(earlier));
        self.beyond.extend(self.overlay.before(node));
        self.work += 1;
    }

    fn visible(&mut self, key: u32) -> &mut Vec<u32> {
        let (round, updates) = &mut self.visible[key as usize];
        if std::mem::replace(round, self.round) != self.round {
            updates.clear();
        }
        updates
    }

    /// The updates in the past of a read that contradict its result, and are not known to be undone.
    fn contradictions(&mut self, read: u32, floor: u32, derived: &mut Derived) -> Vec<u32> {
        self.extend(read, read, floor, derived);
        let (events, event) = (self.events, &self.events[read]);
        if let Action::Sum(sum) = event.action {
            return Vec::from_iter(self.too_great(read, sum));
        }

        let mut visible = std::mem::take(self.visible(event.key));
        let is_reached = |&update: &u32| self.reached[update as usize] == self.round;
        let is_open = |update: &u32| is_reached(update) && self.undone[*update as usize] != self.round;
        let contradicts = |update: &u32| {
            let differs = |(element, is_there)| (self.finder[element as usize] == read) != is_there;
            is_open(update) && events[*update].change().is_some_and(differs)
        };

        let mut found = Vec::from_iter(events.update_of(event.op).filter(is_reached));
        let mut examine = |element: u32, is_there: bool| {
            if self.sources.only(read, element, is_there) != UNKNOWN {
                found.extend(events.of_element.of(element).iter().copied().filter(contradicts));
            }
        };
        if let Action::Contains(element, is_there) = event.action {
            examine(element, is_there);
        } else {
            if self.sources.has_removals {
                event.found().iter().for_each(|&element| examine(element, true));
                visible.retain(is_open);
            }
            self.work += visible.len();
            found.extend(visible.iter().copied().filter(contradicts));
        }

        *self.visible(event.key) = visible;
        found
    }

    /// An increment in the past of a read with which its sum would be greater.
    fn too_great(&mut self, read: u32, sum: i128) -> Option<u32> {
        let (events, sums) = (self.events, &self.sources.sums);
        let counts_own = self.set.contains(Guarantees::READ_YOUR_WRITES);
        let visible = self.visible(events[read].key);

        let others =
            visible.drain(..).filter(|&update| !counts_own || events[update].process != events[read].process);
        let greatest = others.max_by_key(|&update| sums.through(update))?;
        visible.push(greatest);
        (sums.through(greatest) + sums.through(read) > sum).then_some(greatest)
    }
}
