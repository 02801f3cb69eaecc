//! Topological order of an explicit graph, or a short cycle in it.

use super::InEdges;
use rustc_hash::{FxHashMap, FxHashSet};

/// How many nodes of a cycle are tried for a shorter one.
const TRIES: usize = 24;

/// The nodes `0..nodes` in an order that extends the edges, or a cycle. In a cycle each node has an edge to the next, and the
/// last to the first. Deterministic. Linear, but a cycle costs one search through the unordered nodes for each of up to a fixed
/// number of its nodes.
pub(crate) fn topological(nodes: usize, edges: &[(u32, u32)]) -> Result<Vec<u32>, Vec<u32>> {
    acyclic(nodes, edges, 1).map_err(|mut cycles| cycles.pop().unwrap_or_default())
}

/// Like [`topological`], but returns up to `most` cycles, no two of which share a node. It finds cycles until none is left that
/// avoids the nodes of the earlier ones.
pub(crate) fn acyclic(nodes: usize, edges: &[(u32, u32)], most: usize) -> Result<Vec<u32>, Vec<Vec<u32>>> {
    let flipped: Vec<_> = edges.iter().map(|&(from, to)| (to, from)).collect();
    let outgoing = InEdges::new(nodes, &flipped);
    drop(flipped);
    let mut missing = vec![0_u32; nodes];
    for edge in edges {
        missing[edge.1 as usize] += 1;
    }
    let mut order: Vec<u32> =
        (0..).zip(&missing).filter_map(|(node, &count)| (count == 0).then_some(node)).collect();
    let (mut at, mut cycles, mut incoming, mut first) = (0, Vec::new(), None, 0);
    loop {
        while let Some(&node) = order.get(at) {
            at += 1;
            for &to in outgoing.of(node) {
                // Nodes of a cycle that was found no longer wait for any predecessor.
                if missing[to as usize] > 0 {
                    missing[to as usize] -= 1;
                    if missing[to as usize] == 0 {
                        order.push(to);
                    }
                }
            }
        }
        if order.len() == nodes || cycles.len() == most {
            return if cycles.is_empty() { Ok(order) } else { Err(cycles) };
        }
        let incoming = incoming.get_or_insert_with(|| InEdges::new(nodes, edges));
        while missing[first] == 0 {
            first += 1;
        }
        #[expect(clippy::cast_possible_truncation, reason = "nodes are numbered with 32 bits")]
        let found = cycle(first as u32, incoming, &outgoing, &missing);
        for &node in &found {
            missing[node as usize] = 0;
            order.push(node);
        }
        cycles.push(found);
    }
}

/// A short cycle among the nodes that still miss a predecessor, `at` one of them.
fn cycle(mut at: u32, incoming: &InEdges, outgoing: &InEdges, missing: &[u32]) -> Vec<u32> {
    let left = |&node: &u32| missing[node as usize] > 0;
    let back = |node: u32| incoming.of(node).iter().copied().find(left);
    // Backwards from anywhere until a node repeats: from there on it is a cycle.
    let mut seen = FxHashSet::default();
    while seen.insert(at) {
        at = back(at).unwrap_or(at);
    }
    let first = at;
    let mut found = vec![first];
    while let Some(before) = back(at).filter(|&before| before != first) {
        found.push(before);
        at = before;
    }
    found.reverse();
    let mut best = found.clone();
    for &node in found.iter().take(TRIES) {
        if let Some(shorter) = through(outgoing, missing, node, best.len()) {
            best = shorter;
        }
    }
    best
}

/// A shortest cycle through a node, if it has fewer than `bound` nodes.
fn through(outgoing: &InEdges, missing: &[u32], start: u32, bound: usize) -> Option<Vec<u32>> {
    let mut from: FxHashMap<u32, u32> = FxHashMap::default();
    let mut layer = vec![start];
    for length in 1..bound {
        let mut next = Vec::new();
        for &node in &layer {
            for &to in outgoing.of(node) {
                if to == start {
                    let mut cycle = vec![node];
                    while cycle.len() < length {
                        cycle.push(from[&cycle[cycle.len() - 1]]);
                    }
                    cycle.reverse();
                    return Some(cycle);
                }
                if missing[to as usize] > 0 {
                    from.entry(to).or_insert_with(|| {
                        next.push(to);
                        node
                    });
                }
            }
        }
        layer = next;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::{acyclic, topological};

    #[test]
    fn orders_or_shows_a_short_cycle() {
        assert_eq!(topological(3, &[(2, 1), (1, 0)]), Ok(vec![2, 1, 0]));
        let ring = [(0, 1), (1, 2), (2, 3), (3, 0), (4, 0), (3, 5)];
        assert_eq!(topological(6, &ring).unwrap_err().len(), 4);
        let chord = [&ring[..], &[(2, 1)]].concat();
        let mut cycle = topological(6, &chord).unwrap_err();
        cycle.sort_unstable();
        assert_eq!(cycle, [1, 2]);
        assert_eq!(topological(2, &[(1, 1)]), Err(vec![1]));
        // The third cycle shares a node with the first.
        let apart = [(0, 1), (1, 0), (2, 3), (3, 2), (1, 4), (4, 1), (4, 5)];
        assert_eq!(acyclic(6, &apart, 9).unwrap_err().len(), 2);
        assert_eq!(acyclic(6, &apart, 1).unwrap_err().len(), 1);
    }
}
