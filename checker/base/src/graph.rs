//! Algorithms on directed graphs whose nodes are numbers, and whose outgoing edges are the rows of a [`Csr`].
//!
//! Nothing recurses, and each result depends only on the order of the edges. The verifier has its own graph, so that it shares no
//! algorithm with the engine.

use crate::csr::Csr;
use rustc_hash::{FxHashMap, FxHashSet};
use std::cmp::Reverse;
use std::collections::hash_map::Entry;
use std::collections::{BinaryHeap, VecDeque};

/// How many nodes of a cycle are tried as the start of a shorter one.
const TRIES: usize = 24;

/// An edge in the row of its source: its target, alone or with a label.
pub trait Edge: Copy {
    /// The node that it leads to.
    fn target(self) -> u32;
}

impl Edge for u32 {
    #[inline]
    fn target(self) -> u32 {
        self
    }
}

impl Edge for (u32, u32) {
    #[inline]
    fn target(self) -> u32 {
        self.0
    }
}

/// For each node, how many edges lead to it.
pub fn in_degrees<E: Edge>(graph: &Csr<E>) -> Vec<u32> {
    let mut degrees = vec![0; graph.rows()];
    for edge in graph.items() {
        degrees[edge.target() as usize] += 1;
    }
    degrees
}

/// The nodes in an order that extends the edges (Kahn). Nodes on or after a cycle are missing. O(n + e).
pub fn toposort<E: Edge>(graph: &Csr<E>) -> Vec<u32> {
    let mut kahn = Kahn::new(graph);
    kahn.advance(graph);
    kahn.order
}

/// Like [`toposort`], but always continues with the least node that is ready. O(n log n + e).
pub fn least_toposort<E: Edge>(graph: &Csr<E>) -> Vec<u32> {
    let Kahn { mut waiting, order: sources, .. } = Kahn::new(graph);
    let mut ready: BinaryHeap<Reverse<u32>> = sources.into_iter().map(Reverse).collect();

    let mut order = Vec::with_capacity(graph.rows());
    while let Some(Reverse(node)) = ready.pop() {
        order.push(node);
        for edge in graph.of(node) {
            let waits = &mut waiting[edge.target() as usize];
            *waits -= 1;
            if *waits == 0 {
                ready.push(Reverse(edge.target()));
            }
        }
    }
    order
}

/// A topological sort that can be continued after a cycle was taken out.
struct Kahn {
    /// For each node, its predecessors that are not yet in the order.
    waiting: Vec<u32>,
    order: Vec<u32>,
    /// How many nodes of the order have released their successors.
    released: usize,
}

impl Kahn {
    fn new<E: Edge>(graph: &Csr<E>) -> Self {
        let waiting = in_degrees(graph);
        let order = (0..).zip(&waiting).filter_map(|(node, &waits)| (waits == 0).then_some(node)).collect();
        Self { waiting, order, released: 0 }
    }

    fn advance<E: Edge>(&mut self, graph: &Csr<E>) {
        while let Some(&node) = self.order.get(self.released) {
            self.released += 1;
            for edge in graph.of(node) {
                let waits = &mut self.waiting[edge.target() as usize];
                if *waits == 1 {
                    self.order.push(edge.target());
                }
                // The nodes of a cycle that was taken out wait for nothing.
                *waits = waits.saturating_sub(1);
            }
        }
    }
}

/// The nodes `0..nodes` in an order that extends the edges.
///
/// # Errors
/// A short cycle: each node has an edge to the next, and the last to the first.
///
/// # Complexity
/// O(n + e), and for a cycle a fixed number of searches through the nodes that are not ordered.
pub fn order_or_cycle(nodes: usize, edges: &[(u32, u32)]) -> Result<Vec<u32>, Vec<u32>> {
    order_or_cycles(nodes, edges, 1).map_err(|mut cycles| cycles.pop().unwrap_or_default())
}

/// Like [`order_or_cycle`], for several cycles.
///
/// # Errors
/// Up to `most` cycles that share no node. If there are fewer, every other cycle shares a node with one of them.
pub fn order_or_cycles(nodes: usize, edges: &[(u32, u32)], most: usize) -> Result<Vec<u32>, Vec<Vec<u32>>> {
    let outgoing = Csr::outgoing(nodes, edges);
    let mut kahn = Kahn::new(&outgoing);
    kahn.advance(&outgoing);
    if kahn.order.len() == nodes {
        return Ok(kahn.order);
    }

    let incoming = Csr::incoming(nodes, edges);
    let mut cycles = Vec::new();
    let mut first = 0;
    while kahn.order.len() < nodes && cycles.len() < most {
        while kahn.waiting[first as usize] == 0 {
            first += 1;
        }
        let cycle = short_cycle(first, &incoming, &outgoing, &|node| kahn.waiting[node as usize] > 0);

        for &node in &cycle {
            kahn.waiting[node as usize] = 0;
            kahn.order.push(node);
        }
        cycles.push(cycle);
        kahn.advance(&outgoing);
    }
    Err(cycles)
}

/// The cycle that a depth-first search against the edges meets first, or none. Each node has an edge from the next. O(n + e).
pub fn first_cycle_backwards(nodes: usize, edges: &[(u32, u32)]) -> Vec<u32> {
    let outgoing = Csr::outgoing(nodes, edges);
    let mut kahn = Kahn::new(&outgoing);
    kahn.advance(&outgoing);

    let is_left = |node: u32| kahn.waiting[node as usize] > 0;
    let start = (0..nodes as u32).find(|&node| is_left(node));
    start.map_or_else(Vec::new, |start| cycle_backwards(start, &Csr::incoming(nodes, edges), &is_left))
}

/// A cycle among the nodes that are left, of which `start` is one. Each of them has a predecessor that is left.
fn cycle_backwards(start: u32, incoming: &Csr, is_left: &dyn Fn(u32) -> bool) -> Vec<u32> {
    let before = |node: u32| incoming.of(node).iter().copied().find(|&before| is_left(before));

    // Backwards until a node repeats: that one is on a cycle.
    let mut seen = FxHashSet::default();
    let mut first = start;
    while seen.insert(first) {
        first = before(first).unwrap_or(first);
    }
    std::iter::successors(Some(first), |&node| before(node).filter(|&before| before != first)).collect()
}

/// Like [`cycle_backwards`], but along the edges, and shortened.
fn short_cycle(start: u32, incoming: &Csr, outgoing: &Csr, is_left: &dyn Fn(u32) -> bool) -> Vec<u32> {
    let mut found = cycle_backwards(start, incoming, is_left);
    found.reverse();

    let mut shortest = found.clone();
    for &node in found.iter().take(TRIES) {
        if let Some(mut shorter) = shortest_path(outgoing, node, node, shortest.len() - 1, is_left) {
            shorter.rotate_right(1);
            shortest = shorter;
        }
    }
    shortest
}

/// The edges of a shortest path with 1 to `longest` edges, through nodes that `allows`. From a node to itself that is a cycle.
///
/// # Complexity
/// Linear in the part of the graph that is nearer than `to`.
pub fn shortest_path<E: Edge>(
    graph: &Csr<E>,
    from: u32,
    to: u32,
    longest: usize,
    allows: &dyn Fn(u32) -> bool,
) -> Option<Vec<E>> {
    let mut reached_by: FxHashMap<u32, (u32, E)> = FxHashMap::default();
    let mut queue = VecDeque::from([(from, 0)]);

    while let Some((node, length)) = queue.pop_front().filter(|&(_, length)| length < longest) {
        for &edge in graph.of(node) {
            let next = edge.target();
            if next == to {
                let back =
                    std::iter::successors(Some((node, edge)), |(node, _)| reached_by.get(node).copied());
                let mut path: Vec<E> = back.map(|(_, edge)| edge).collect();
                path.reverse();
                return Some(path);
            }

            if next != from
                && allows(next)
                && let Entry::Vacant(entry) = reached_by.entry(next)
            {
                entry.insert((node, edge));
                queue.push_back((next, length + 1));
            }
        }
    }
    None
}

/// For each node, whether a path leads to it from one of the `starts`, which reach themselves.
pub fn reachable(graph: &Csr, starts: Vec<u32>) -> Vec<bool> {
    let mut reached = vec![false; graph.rows()];
    for &node in &starts {
        reached[node as usize] = true;
    }

    let mut todo = starts;
    while let Some(node) = todo.pop() {
        for &next in graph.of(node) {
            if !std::mem::replace(&mut reached[next as usize], true) {
                todo.push(next);
            }
        }
    }
    reached
}

/// The strongly connected components of more than one node.
#[derive(PartialEq, Eq, Debug)]
pub struct Components {
    /// For each node the number of its component, from 1; 0 if it is in none.
    pub of: Vec<u32>,
    /// How many there are.
    pub count: u32,
}

impl Components {
    /// Whether two nodes are in one component.
    #[inline]
    pub fn joins(&self, a: u32, b: u32) -> bool {
        self.of[a as usize] != 0 && self.of[a as usize] == self.of[b as usize]
    }
}

/// The strongly connected components (Tarjan, "Depth-first search and linear graph algorithms", 1972). O(n + e).
pub fn scc<E: Edge>(graph: &Csr<E>) -> Components {
    const UNVISITED: u32 = u32::MAX;

    let nodes = graph.rows();
    let mut components = Components { of: vec![0; nodes], count: 0 };
    let mut index = vec![UNVISITED; nodes];
    let mut low = vec![0; nodes];
    let mut is_on_stack = vec![false; nodes];
    let mut stack: Vec<u32> = Vec::new();
    // The path of the depth-first search: each node with its next edge.
    let mut path: Vec<(u32, usize)> = Vec::new();
    let mut visited = 0;

    for root in (0..).take(nodes) {
        if index[root as usize] == UNVISITED {
            path.push((root, 0));
        }

        while let Some(&mut (node, ref mut next_edge)) = path.last_mut() {
            let at = node as usize;
            if index[at] == UNVISITED {
                index[at] = visited;
                low[at] = visited;
                visited += 1;
                stack.push(node);
                is_on_stack[at] = true;
            }

            if let Some(edge) = graph.of(node).get(*next_edge) {
                *next_edge += 1;
                let next = edge.target() as usize;
                if index[next] == UNVISITED {
                    path.push((edge.target(), 0));
                } else if is_on_stack[next] {
                    low[at] = low[at].min(index[next]);
                }
                continue;
            }

            path.pop();
            if let Some(&(parent, _)) = path.last() {
                low[parent as usize] = low[parent as usize].min(low[at]);
            }

            if low[at] == index[at] {
                let first = stack.iter().rposition(|&member| member == node).unwrap_or(0);
                let is_alone = first + 1 == stack.len();
                components.count += u32::from(!is_alone);
                for member in stack.drain(first..) {
                    is_on_stack[member as usize] = false;
                    components.of[member as usize] = if is_alone { 0 } else { components.count };
                }
            }
        }
    }
    components
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const NODES: usize = 7;
    const FAR: usize = 99;

    /// The length of the shortest path of at least one edge between all nodes (Floyd and Warshall).
    fn distances(edges: &[(u32, u32)]) -> [[usize; NODES]; NODES] {
        let mut distance = [[FAR; NODES]; NODES];
        for &(from, to) in edges {
            distance[from as usize][to as usize] = 1;
        }
        for via in 0..NODES {
            for (from, to) in pairs() {
                distance[from][to] = distance[from][to].min(distance[from][via] + distance[via][to]);
            }
        }
        distance
    }

    fn pairs() -> impl Iterator<Item = (usize, usize)> {
        (0..NODES).flat_map(|from| (0..NODES).map(move |to| (from, to)))
    }

    fn edges() -> impl Strategy<Value = Vec<(u32, u32)>> {
        prop::collection::vec((0..NODES as u32, 0..NODES as u32), 0..12)
    }

    proptest! {
        #[test]
        fn the_first_cycle_is_that_of_a_depth_first_search(edges in edges()) {
            fn search(edges: &[(u32, u32)], path: &[u32], node: u32) -> Option<Vec<u32>> {
                if let Some(at) = path.iter().position(|&other| other == node) {
                    return Some(path[at..].to_vec());
                }
                let path = [path, &[node]].concat();
                edges.iter().filter(|edge| edge.1 == node).find_map(|edge| search(edges, &path, edge.0))
            }

            let expected = (0..NODES as u32).find_map(|node| search(&edges, &[], node));
            prop_assert_eq!(first_cycle_backwards(NODES, &edges), expected.unwrap_or_default());
        }

        #[test]
        fn paths_and_components_agree_with_distances(edges in edges()) {
            let graph = Csr::outgoing(NODES, &edges);
            let distance = distances(&edges);
            let components = scc(&graph);

            for (from, to) in pairs() {
                let (a, b) = (from as u32, to as u32);
                let path = shortest_path(&graph, a, b, FAR, &|_| true);
                prop_assert_eq!(path.as_ref().map_or(FAR, Vec::len), distance[from][to]);
                prop_assert!(shortest_path(&graph, a, b, distance[from][to] - 1, &|_| true).is_none());
                let nodes = [vec![a], path.unwrap_or_default()].concat();
                prop_assert!(nodes.windows(2).all(|step| edges.contains(&(step[0], step[1]))));

                prop_assert_eq!(reachable(&graph, vec![a])[to], from == to || distance[from][to] < FAR);
                let is_mutual = distance[from][to] < FAR && distance[to][from] < FAR;
                prop_assert!(from == to || components.joins(a, b) == is_mutual);
            }
        }

        #[test]
        fn an_order_has_the_nodes_that_no_cycle_precedes(edges in edges()) {
            let graph = Csr::outgoing(NODES, &edges);
            let distance = distances(&edges);
            let is_free = |node: usize| (0..NODES).all(|other| distance[other][other] == FAR || distance[other][node] == FAR);

            for order in [toposort(&graph), least_toposort(&graph)] {
                let place = |node: u32| order.iter().position(|&other| other == node);
                prop_assert!((0..NODES).all(|node| place(node as u32).is_some() == is_free(node)));
                prop_assert!(edges.iter().all(|&(from, to)| place(to).is_none() || place(from) < place(to)));
            }
        }

        #[test]
        fn cycles_are_cycles_and_meet_all_others(edges in edges()) {
            let cycles = order_or_cycles(NODES, &edges, NODES).err().unwrap_or_default();
            for cycle in &cycles {
                let next = cycle.iter().cycle().skip(1);
                prop_assert!(cycle.iter().zip(next).all(|(&from, &to)| edges.contains(&(from, to))));
            }

            let taken = cycles.concat();
            prop_assert_eq!(taken.iter().collect::<FxHashSet<_>>().len(), taken.len());
            let rest: Vec<_> = edges.iter().copied().filter(|edge| !taken.contains(&edge.0)).collect();
            let distance = distances(&rest);
            prop_assert!((0..NODES).all(|node| distance[node][node] == FAR));
        }
    }

    #[test]
    fn a_chord_shortens_the_cycle() {
        let mut cycle = order_or_cycle(4, &[(0, 1), (1, 2), (2, 3), (3, 0), (2, 1)]).unwrap_err();
        cycle.sort_unstable();
        assert_eq!(cycle, [1, 2]);
    }

    #[test]
    fn the_least_order_prefers_small_nodes() {
        assert_eq!(least_toposort(&Csr::outgoing(4, &[(0, 1), (3, 2)])), [0, 1, 3, 2]);
    }
}
