//! Turns a contradiction into a short cycle, with a lemma for each derived edge that it rests on.

use super::graph::Link;
use super::past::Missed;
use crate::engine::replicated::results::Sources;
use crate::evidence::{Edge, Refutation, Why, rules};
use crate::model::Model;
use crate::problem::reads_from::NONE;
use crate::problem::replicated::Program;
use crate::spec::replicated::{Event, Events, guarantees};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::{BTreeSet, VecDeque};
use tribunal_base::csr::Csr;

/// A shorter cycle is looked for through this many nodes of the first one.
const TRIES: usize = 8;

pub(super) enum Flaw {
    Missed(Missed),
    /// The nodes of a cycle.
    Cycle(Vec<u32>),
}

impl From<Missed> for Flaw {
    fn from(missed: Missed) -> Self {
        Self::Missed(missed)
    }
}

pub(super) struct Conflict {
    pub(super) flaw: Flaw,
    /// Each follows from earlier ones.
    pub(super) links: Vec<Link>,
    /// The process in whose view the flaw is.
    pub(super) viewer: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Ground {
    Program,
    Needed,
    /// The link with this index.
    Link(usize),
}

#[derive(Clone, Copy)]
struct Hop {
    from: u32,
    to: u32,
    ground: Ground,
}

pub(super) fn of(
    events: &Events,
    model: Model,
    sources: &Sources<'_>,
    program: &Program,
    conflict: &Conflict,
) -> Refutation {
    let Conflict { flaw, links, viewer } = conflict;
    let incoming = Csr::new(program.nodes(), links.iter().map(|link| link.to).zip(0..));
    let prover = Prover { events, model, sources, program, links, incoming, viewer: *viewer };

    let hops = match flaw {
        Flaw::Missed(Missed { read, updates }) => prover.path(updates, *read, links.len(), viewer.is_some()),
        Flaw::Cycle(nodes) => {
            let updates =
                nodes.iter().filter(|&&node| events.all.get(node as usize).is_some_and(Event::is_update));
            let starts = updates.clone().step_by(updates.count().div_ceil(TRIES));
            let cycles =
                starts.map(|&update| prover.joined(prover.path(&[update], update, links.len(), true)));
            cycles.min_by_key(Vec::len).expect("a cycle has an update")
        }
    };

    let mut cited = BTreeSet::new();
    let mut edges: Vec<Edge> = hops.iter().filter_map(|&hop| prover.edge(hop, &mut cited)).collect();
    if let Flaw::Missed(missed) = flaw {
        let why = Why::Derived { rule: rules::MISSED, because: Vec::new() };
        edges.push(Edge { from: events[missed.read].op, to: events[hops[0].from].op, why });
    }

    let mut lemmas = Vec::new();
    while let Some(index) = cited.pop_last() {
        let Link { from, to, .. } = links[index];
        lemmas.extend(prover.edge(Hop { from, to, ground: Ground::Link(index) }, &mut cited));
    }
    lemmas.reverse();
    Refutation::Cycle { edges, lemmas }
}

struct Prover<'a> {
    events: &'a Events,
    model: Model,
    sources: &'a Sources<'a>,
    program: &'a Program,
    links: &'a [Link],
    /// By node: the indices of the links to it.
    incoming: Csr<usize>,
    viewer: Option<u32>,
}

impl Prover<'_> {
    /// A path from one of the `starts` that has the fewest hops beside program order. It uses only the first `known` links.
    fn path(&self, starts: &[u32], end: u32, known: usize, uses_orders: bool) -> Vec<Hop> {
        let starts: FxHashSet<u32> = starts.iter().copied().collect();
        let mut onward: FxHashMap<u32, Hop> = FxHashMap::default();
        let mut queue = VecDeque::new();
        let mut to = end;

        let first = loop {
            self.program
                .before(to)
                .for_each(|from| queue.push_front(Hop { from, to, ground: Ground::Program }));
            if self.shows_its_sources(to) {
                self.sources.needed(to, |from| queue.push_back(Hop { from, to, ground: Ground::Needed }));
            }
            for &index in self.incoming.of(to).iter().filter(|&&index| index < known) {
                let link = self.links[index];
                if if link.is_order() { uses_orders } else { link.undone != NONE } {
                    queue.push_back(Hop { from: link.from, to, ground: Ground::Link(index) });
                }
            }

            let mut hops = std::iter::from_fn(|| queue.pop_front());
            let hop =
                hops.find(|hop| !onward.contains_key(&hop.from)).expect("saturation has followed a path");
            if starts.contains(&hop.from) {
                break hop;
            }
            onward.insert(hop.from, hop);
            to = hop.from;
        };

        // Only events are named, and steps that one reason covers are one hop.
        let mut hops: Vec<Hop> = Vec::new();
        for mut hop in std::iter::successors(Some(first), |hop| (hop.to != end).then(|| onward[&hop.to])) {
            while let Some(both) = hops.last().and_then(|&last| self.join(last, hop)) {
                hops.pop();
                hop = both;
            }
            hops.push(hop);
        }
        hops
    }

    /// Whether a node is a read whose result counts.
    fn shows_its_sources(&self, node: u32) -> bool {
        let Some(event) = self.events.all.get(node as usize) else { return false };
        !event.is_update() && (self.model != Model::Fifo || self.viewer == Some(event.process))
    }

    /// One hop for two, if there is one.
    fn join(&self, first: Hop, second: Hop) -> Option<Hop> {
        let (events, from, to) = (self.events, first.from, second.to);
        let is_event = |node: u32| events.numbers().contains(&node);
        let shows_order = |ground: &Ground| {
            let Ground::Link(index) = *ground else { return false };
            let Link { read, undone, .. } = self.links[index];
            if read == NONE {
                return false;
            }
            let mut appends =
                events[read].found().iter().map(|&element| self.sources.only(read, element, true));
            undone == NONE && appends.any(|append| append == from) && appends.any(|append| append == to)
        };

        let ground = match [first.ground, second.ground] {
            [Ground::Program, Ground::Program] => {
                let is_one_step = is_event(to) && events.is_guaranteed(guarantees(self.model), from, to);
                (is_one_step || !is_event(first.to)).then_some(Ground::Program)
            }
            grounds => grounds.into_iter().find(shows_order),
        };
        Some(Hop { from, to, ground: ground? })
    }

    /// A cycle whose last and first hops are joined too.
    fn joined(&self, mut cycle: Vec<Hop>) -> Vec<Hop> {
        while let [first, _, .., last] = cycle[..]
            && let Some(both) = self.join(last, first)
        {
            cycle.pop();
            cycle[0] = both;
        }
        cycle
    }

    /// The edge of a hop, unless it stays within an operation. Adds the links that it is derived from to `cited`.
    fn edge(&self, hop: Hop, cited: &mut BTreeSet<usize>) -> Option<Edge> {
        let op = |event: u32| self.events[event].op;
        let why = match hop.ground {
            Ground::Program if op(hop.from) == op(hop.to) => return None,
            Ground::Program => Why::ProgramOrder,
            Ground::Needed => Why::ReadsFrom,
            Ground::Link(index) if self.links[index].read == NONE => Why::ProgramOrder,
            Ground::Link(index) if self.links[index].undone == NONE => {
                Why::Derived { rule: rules::LIST_ORDER, because: vec![op(self.links[index].read)] }
            }
            Ground::Link(index) => {
                let link = self.links[index];
                let mut because = Vec::from_iter((!link.is_order()).then(|| op(link.undone)));

                for hop in self.path(&[link.undone], link.read, index, self.viewer.is_some()) {
                    because.extend((op(hop.from) != op(hop.to)).then(|| op(hop.to)));
                    if let Ground::Link(earlier) = hop.ground {
                        cited.insert(earlier);
                    }
                }
                Why::Derived {
                    rule: if link.is_order() { rules::OVERWRITTEN } else { rules::UNDONE },
                    because,
                }
            }
        };
        Some(Edge { from: op(hop.from), to: op(hop.to), why })
    }
}
