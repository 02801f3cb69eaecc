//! The acyclic graph of what makes updates visible, and further edges that only some reads have.

use crate::problem::reads_from::NONE;
use crate::problem::replicated::Program;
use crate::sort;
use crate::spec::replicated::Events;
use std::ops::RangeInclusive;
use tribunal_base::csr::Csr;

/// An edge that a read forces. It leads from an update to that read, or to a later update.
#[derive(Clone, Copy)]
pub(super) struct Link {
    pub(super) from: u32,
    pub(super) to: u32,
    /// [`NONE`] for two updates of an element in program order, which need no read.
    pub(super) read: u32,
    /// The update in the past of the read that had to be undone, or [`NONE`] if the result alone forces the edge.
    pub(super) undone: u32,
}

impl Link {
    pub(super) fn seen(update: u32, read: u32) -> Self {
        Self { from: update, to: read, read, undone: NONE }
    }

    pub(super) fn is_order(&self) -> bool {
        self.to != self.read
    }

    pub(super) fn ends(&self) -> (u32, u32) {
        (self.from, self.to)
    }
}

pub(super) struct Graph<'a> {
    program: &'a Program,
    /// By node: the updates that it saw.
    seen: Csr,
    /// By node: its place in a topological order.
    places: Vec<u32>,
    /// By key: the place and the element of each update that a read may see, ascending.
    pub(super) updates: Csr<(u32, u32)>,
    /// By key: the lowest place of any update.
    pub(super) oldest: Vec<Option<u32>>,
}

impl<'a> Graph<'a> {
    /// The graph of program order and of edges from updates to reads.
    ///
    /// # Errors
    /// A cycle. Each node has an edge from the next.
    pub(super) fn new(
        events: &Events,
        program: &'a Program,
        seen: impl Iterator<Item = (u32, u32)> + Clone,
    ) -> Result<Self, Vec<u32>> {
        let seen = Csr::new(program.nodes(), seen.map(|(update, read)| (read, update)));
        let mut walk = Walk::new(program.nodes());
        for root in 0..program.nodes() as u32 {
            walk.finish(root, |node| program.before(node).chain(seen.of(node).iter().copied()))?;
        }
        Ok(Self::in_order(events, program, seen, &walk.order))
    }

    /// The graph of the whole program order alone. Its order also follows the edges `seen` if it can.
    pub(super) fn of_program(
        events: &Events,
        program: &'a Program,
        seen: impl Iterator<Item = (u32, u32)> + Clone,
    ) -> Self {
        let graph = Self::new(events, program, seen.clone()).unwrap_or_else(|_| {
            let seen = Csr::incoming(program.nodes(), &Vec::from_iter(seen));
            Self::in_order(events, program, seen, &Vec::from_iter(events.numbers()))
        });
        Self { seen: Csr::incoming(program.nodes(), &[]), ..graph }
    }

    fn in_order(events: &Events, program: &'a Program, seen: Csr, order: &[u32]) -> Self {
        let mut places = vec![0; order.len()];
        order.iter().zip(0..).for_each(|(&node, place)| places[node as usize] = place);

        // No path leaves an update of unknown outcome that nobody saw.
        let mut is_seen = vec![false; order.len()];
        seen.items().iter().for_each(|&update| is_seen[update as usize] = true);
        let updates = order.iter().zip(0..).filter_map(|(&node, place)| {
            let event =
                events.all.get(node as usize).filter(|event| event.is_certain || is_seen[node as usize])?;
            Some((event.key, (place, event.change()?.0)))
        });

        let oldest = |key: u32| events.of_key.of(key).iter().map(|&update| places[update as usize]).min();
        let oldest = (0..events.of_key.rows() as u32).map(oldest).collect();
        Self { program, updates: Csr::new(events.of_key.rows(), updates), oldest, seen, places }
    }

    pub(super) fn nodes(&self) -> usize {
        self.places.len()
    }

    #[inline]
    pub(super) fn place(&self, node: u32) -> u32 {
        self.places[node as usize]
    }

    #[inline]
    pub(super) fn before(&self, node: u32) -> impl Iterator<Item = u32> {
        self.program.before(node).chain(self.seen.of(node).iter().copied())
    }
}

/// Edges beside those of a graph. The cost of each use depends on them, and not on the size of the graph.
pub(super) struct Overlay {
    /// By node: its last incoming edge, or [`NONE`].
    last: Vec<u32>,
    /// The ends of each edge, and the previous edge to the same node.
    edges: Vec<(u32, u32, u32)>,
    /// The stretches of places that the edges against the graph's order cover, as of the last search for a cycle.
    stretches: Vec<RangeInclusive<u32>>,
    walk: Walk,
}

impl Overlay {
    pub(super) fn new(graph: &Graph<'_>) -> Self {
        let nodes = graph.nodes();
        Self { last: vec![NONE; nodes], edges: Vec::new(), stretches: Vec::new(), walk: Walk::new(nodes) }
    }

    pub(super) fn clear(&mut self) {
        self.edges.drain(..).for_each(|(_, to, _)| self.last[to as usize] = NONE);
    }

    pub(super) fn add(&mut self, from: u32, to: u32) {
        let previous = std::mem::replace(&mut self.last[to as usize], self.edges.len() as u32);
        self.edges.push((from, to, previous));
    }

    /// The sources of the edges to a node, the newest first.
    #[inline]
    pub(super) fn before(&self, node: u32) -> impl Iterator<Item = u32> {
        let edge = |number: u32| self.edges.get(number as usize);
        std::iter::successors(edge(self.last[node as usize]), move |&&(.., previous)| edge(previous))
            .map(|edge| edge.0)
    }

    /// The lowest place that a path from this one may reach.
    pub(super) fn lowest(&self, place: u32) -> u32 {
        let next = self.stretches.partition_point(|stretch| *stretch.end() < place);
        self.stretches.get(next).map_or(place, |stretch| place.min(*stretch.start()))
    }

    /// A cycle of these edges and the graph's. It has an edge against the graph's order, and lies within one stretch.
    pub(super) fn cycle(&mut self, graph: &Graph<'_>) -> Option<Vec<u32>> {
        let backward = self.edges.iter().filter(|edge| graph.place(edge.0) > graph.place(edge.1));
        let backward = sort::sorted(backward.map(|edge| (edge.0, edge.1)), |(_, to)| graph.place(to));

        self.stretches.clear();
        for (high, low) in backward.iter().map(|&(from, to)| (graph.place(from), graph.place(to))) {
            match self.stretches.last_mut() {
                Some(last) if last.contains(&low) => *last = *last.start()..=high.max(*last.end()),
                _ => self.stretches.push(low..=high),
            }
        }

        let mut walk = std::mem::take(&mut self.walk);
        let cycle = backward.iter().find_map(|&(_, root)| {
            let floor = self.lowest(graph.place(root));
            let before = |node| {
                graph.before(node).chain(self.before(node)).filter(move |&from| graph.place(from) >= floor)
            };
            walk.finish(root, before).err()
        });

        walk.clear();
        self.walk = walk;
        cycle
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Visit {
    New,
    OnPath,
    Finished,
}

/// A depth-first search against the edges.
#[derive(Default)]
struct Walk {
    visits: Vec<Visit>,
    /// The finished nodes, each after its predecessors.
    order: Vec<u32>,
    path: Vec<u32>,
    stack: Vec<u32>,
}

impl Walk {
    fn new(nodes: usize) -> Self {
        Self { visits: vec![Visit::New; nodes], ..Self::default() }
    }

    fn clear(&mut self) {
        self.stack.clear();
        self.order
            .drain(..)
            .chain(self.path.drain(..))
            .for_each(|node| self.visits[node as usize] = Visit::New);
    }

    /// Finishes a node and all before it, or returns a cycle.
    fn finish<I: Iterator<Item = u32>>(
        &mut self,
        root: u32,
        before: impl Fn(u32) -> I,
    ) -> Result<(), Vec<u32>> {
        self.stack.push(root);
        while let Some(node) = self.stack.pop() {
            // This mark lies below the predecessors of the last node of the path.
            if node == NONE {
                let finished = self.path.pop().expect("each mark has its node");
                self.visits[finished as usize] = Visit::Finished;
                self.order.push(finished);
                continue;
            }

            match self.visits[node as usize] {
                Visit::Finished => {}
                Visit::OnPath => {
                    return Err(self.path.iter().copied().skip_while(|&other| other != node).collect());
                }
                Visit::New => {
                    self.visits[node as usize] = Visit::OnPath;
                    self.path.push(node);
                    self.stack.push(NONE);
                    let open = before(node).filter(|&from| self.visits[from as usize] != Visit::Finished);
                    open.for_each(|from| self.stack.push(from));
                }
            }
        }
        Ok(())
    }
}
