//! The causal order as a graph with two edges into each access, in a topological order that keeps causes near their effects.
//!
//! An access follows the previous read of its session, and one write: a read follows its source, and a write follows the previous
//! successful write of its session. A read does not follow its session's writes, so its past is only what the session has *learned*.
//!
//! Each write opens a *layer*, as far as possible in the order of time. A read joins the earliest layer that its edges allow, so the
//! reads of a lagging replica stand beside the writes that they return. A causal cycle lies within one layer. O(n).

use super::accesses::{Accesses, Role};
use crate::limits::ask_at;
use crate::problem::reads_from::NONE;
use std::ops::Range;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// The predecessors of an access. Each may be [`NONE`].
#[derive(Clone, Copy, Debug)]
pub(super) struct Edges {
    pub(super) read: u32,
    pub(super) write: u32,
}

pub(super) struct Graph {
    /// By access.
    pub(super) edges: Vec<Edges>,
    /// By access. [`NONE`] for one that no read follows.
    pub(super) layers: Vec<u32>,
    /// The accesses of each layer. An access comes after its predecessors, except after a source on the same cycle.
    pub(super) order: Csr,
    /// Each access's position in that order.
    pub(super) positions: Vec<u32>,
    /// The positions of each strongly connected component, ascending.
    pub(super) cycles: Vec<Range<usize>>,
}

impl Graph {
    pub(super) fn of(accesses: &Accesses<'_>) -> Self {
        let edges = edges(accesses);
        let mut search = Search::new(accesses, &edges);

        // Without times, the reads tell best when a write happened.
        let writes = if accesses.history.is_timed() { &accesses.writes[..] } else { &[] };
        for &root in writes.iter().chain(&accesses.reads) {
            search.visit(root);
        }

        let Search { layers, last_layer, placed, cycles, .. } = search;
        let mut order =
            Csr::new(last_layer as usize + 1, placed.iter().map(|&access| (layers[access as usize], access)));
        sort_cycles(accesses, &cycles, &mut order);

        let mut positions = vec![NONE; accesses.len()];
        for (position, &access) in (0..).zip(order.items()) {
            positions[access as usize] = position;
        }

        let range = |(layer, length)| order.range(layer).start..order.range(layer).start + length;
        let cycles = cycles.into_iter().map(range).collect();
        Self { edges, layers, order, positions, cycles }
    }

    /// The layer of the previous read of a session.
    #[inline]
    pub(super) fn layer_before(&self, read: u32) -> Option<u32> {
        self.layers.get(self.edges[read as usize].read as usize).copied()
    }
}

fn edges(accesses: &Accesses<'_>) -> Vec<Edges> {
    let none = Edges { read: NONE, write: NONE };
    let mut edges = vec![none; accesses.len()];
    let (mut current, mut last) = (None, none);

    accesses.for_each_by_session(|session, access| {
        if current.replace(session) != Some(session) {
            last = none;
        }

        edges[access as usize] = last;
        match accesses.role(access) {
            Role::Read => {
                edges[access as usize].write = accesses.source(access).unwrap_or(NONE);
                last.read = access;
            }
            Role::Write => last.write = access,
            Role::UnknownWrite | Role::Ignored => {}
        }
    });
    edges
}

/// Puts the accesses of each cycle in program order.
fn sort_cycles(accesses: &Accesses<'_>, cycles: &[(u32, usize)], order: &mut Csr) {
    if cycles.is_empty() {
        return;
    }

    let (mut numbers, mut next) = (vec![0_u32; accesses.len()], 0);
    accesses.for_each_by_session(|_, access| {
        numbers[access as usize] = next;
        next += 1;
    });
    for &(layer, length) in cycles {
        order.of_mut(layer)[..length].sort_by_rank_of(|&access| numbers[access as usize]);
    }
}

/// Tarjan's search against the edges. It finds each component after those that precede it.
struct Search<'a> {
    accesses: &'a Accesses<'a>,
    edges: &'a [Edges],
    /// For an access on the stack: the lowest place there that it is known to follow.
    low: Vec<u32>,
    stack: Vec<u32>,
    path: Vec<u32>,
    layers: Vec<u32>,
    last_layer: u32,
    placed: Vec<u32>,
    /// The layer that each cycle opens, and its length.
    cycles: Vec<(u32, usize)>,
}

impl<'a> Search<'a> {
    const UNVISITED: u32 = NONE;
    const PLACED: u32 = NONE - 1;

    fn new(accesses: &'a Accesses<'a>, edges: &'a [Edges]) -> Self {
        Self {
            accesses,
            edges,
            low: vec![Self::UNVISITED; edges.len()],
            stack: Vec::new(),
            path: Vec::new(),
            layers: vec![NONE; edges.len()],
            last_layer: 0,
            placed: Vec::with_capacity(edges.len()),
            cycles: Vec::new(),
        }
    }

    /// Places an access and all that precede it.
    fn visit(&mut self, root: u32) {
        self.enter(root);

        while let Some(&access) = self.path.last() {
            let Edges { read, write } = self.edges[access as usize];
            if self.enter(read) || self.enter(write) {
                continue;
            }

            self.path.pop();
            let low = self.low(access).min(self.low(read)).min(self.low(write));
            self.low[access as usize] = low;
            if self.stack[low as usize] == access {
                self.place(low as usize);
            }
        }
    }

    #[inline]
    fn low(&self, access: u32) -> u32 {
        self.low.get(access as usize).copied().unwrap_or(Self::PLACED)
    }

    /// Returns whether the access is new.
    #[inline]
    fn enter(&mut self, access: u32) -> bool {
        let is_new = self.low(access) == Self::UNVISITED;
        if is_new {
            ask_at(access as usize);
            self.low[access as usize] = self.stack.len() as u32;
            self.stack.push(access);
            self.path.push(access);
        }
        is_new
    }

    /// Gives a layer to the component that begins at this place of the stack.
    fn place(&mut self, first: usize) {
        let layer = match self.stack[first..] {
            [read] if self.accesses.role(read) == Role::Read => {
                let layer = |access: u32| self.layers.get(access as usize).copied().unwrap_or(0);
                let edges = self.edges[read as usize];
                layer(edges.read).max(layer(edges.write))
            }
            _ => {
                self.last_layer += 1;
                self.last_layer
            }
        };

        if self.stack.len() > first + 1 {
            self.cycles.push((layer, self.stack.len() - first));
        }
        for access in self.stack.drain(first..) {
            self.low[access as usize] = Self::PLACED;
            self.layers[access as usize] = layer;
            self.placed.push(access);
        }
    }
}
