//! Finds which nodes come after which versions, when sessions do not order transactions.
//!
//! Problem: as [above](super). Without sessions, a past is not a vector of counters. It can be any set of transactions.
//!
//! Algorithm: process the versions in blocks. One sweep over the graph, in topological order, gives each node the versions of the
//! block that come before it: those that its predecessors wrote, and those in their pasts. Blocks are processed in parallel.
//!
//! ```text
//! W(x1) ──▶ R(x1) W(y1) ──▶ R(y1) R(x?)      behind x1 and y1: what it reads of x is x1, or later
//! ```
//!
//! Complexity: O(m · v / 512) for m edges and v versions.

use super::super::attempt::Attempt;
use crate::graph::Graph;
use crate::sources::Sources;
use bitvec::order::Lsb0;
use bitvec::view::BitView;
use std::ops::Range;
use tribunal_base::threads;

/// The number of versions in a block.
const WIDTH: usize = 512;

/// Some versions of a block, one bit each.
type Set = [usize; WIDTH / usize::BITS as usize];

/// A block of versions, and the nodes that come after them.
pub(in super::super) struct Block<'a> {
    pub versions: &'a [u32],
    /// By node.
    behind: &'a [Set],
}

impl Block<'_> {
    /// The places of the versions within `range` that come before a node.
    pub(in super::super) fn seen(&self, node: u32, range: Range<usize>) -> impl Iterator<Item = usize> {
        let set = self.behind[node as usize];
        range.filter(move |&place| set.view_bits::<Lsb0>()[place])
    }

    /// Whether a node comes after the version at this place.
    pub(in super::super) fn has_seen(&self, node: u32, place: usize) -> bool {
        self.seen(node, place..place + 1).next().is_some()
    }

    /// The keys of these versions, each with the places of its versions.
    pub(in super::super) fn keys(&self, sources: &Sources) -> impl Iterator<Item = (u32, Range<usize>)> {
        let key = |version: u32| sources.versions[version as usize].key;
        let mut from = 0;
        self.versions.chunk_by(move |&a, &b| key(a) == key(b)).map(move |versions| {
            let range = from..from + versions.len();
            from = range.end;
            (key(versions[0]), range)
        })
    }
}

/// Calls `tell` on each block of these versions, which are sorted by key. `order` is an order of all nodes of the graph.
pub(in super::super) fn sweep<T: Send>(
    attempt: &Attempt<'_>,
    (graph, order): (&Graph, &[u32]),
    versions: &[u32],
    tell: impl Fn(&Block<'_>) -> Vec<T> + Sync,
) -> Vec<T> {
    let scene = attempt.scene;
    let empty = || vec![Set::default(); graph.len()];
    let of_block = |behind: &mut Vec<Set>, versions: &[u32]| {
        behind.fill(Set::default());
        for (place, &version) in versions.iter().enumerate() {
            for edge in graph.from(scene.commit(scene.sources.writer(version))) {
                behind[edge.to as usize].view_bits_mut::<Lsb0>().set(place, true);
            }
        }
        for &node in order {
            let set = behind[node as usize];
            if set != Set::default() {
                for edge in graph.from(node) {
                    let behind = &mut behind[edge.to as usize];
                    *behind = union(*behind, set);
                }
            }
        }
        tell(&Block { versions, behind })
    };
    if versions.len() <= WIDTH {
        // Using other threads would take longer.
        return of_block(&mut empty(), versions);
    }
    let blocks = Vec::from_iter(versions.chunks(WIDTH));
    let found = threads::map_with(blocks.len(), empty, |behind, at| of_block(behind, blocks[at]));
    found.into_iter().flatten().collect()
}

#[inline]
fn union(a: Set, b: Set) -> Set {
    std::array::from_fn(|word| a[word] | b[word])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Trial;
    use crate::history::{Builder, TransactionOutcome};
    use crate::level::Level;

    #[test]
    fn pasts_are_what_leads_to_a_node() {
        let (count, mut random) = (3 * WIDTH as u64 / 2, fastrand::Rng::with_seed(1));
        let mut below = |bound: u64| random.u64(..bound);
        let mut builder = Builder::new();
        for transaction in 0..count {
            builder.begin(transaction as u32, TransactionOutcome::Committed, None);
            // Most transactions read from a source that may be far back. A few read nothing.
            if transaction > 0 && below(20) > 0 {
                let source = transaction - 1 - below(transaction.min(90));
                builder.read((source % 7) as u32, source + 1);
            }
            builder.write((transaction % 7) as u32, transaction + 1);
        }
        let history = builder.finish().unwrap();
        let trial = Trial::new(&history).unwrap();
        let scene = trial.scene(Level::from_name("parallel-snapshot-isolation").unwrap());
        let attempt = Attempt::new(scene, Vec::new());
        let mut edges = Vec::new();
        attempt.reads_from(&mut edges);
        let graph = Graph::new(scene.nodes(), &edges);
        let sources = scene.sources;
        let written: Vec<u32> = (0..sources.versions.len() as u32)
            .filter(|&version| (sources.writer(version) as usize) < history.len())
            .collect();
        assert!(written.len() > WIDTH);
        let mut seen = sweep(&attempt, (&graph, &graph.order()), &written, |block| {
            let nodes = 0..graph.len() as u32;
            let of_key = block.keys(sources).flat_map(|(key, places)| {
                assert!(
                    block.versions[places.clone()]
                        .iter()
                        .all(|&version| sources.versions[version as usize].key == key)
                );
                nodes
                    .clone()
                    .flat_map(move |node| block.seen(node, places.clone()).map(move |place| (node, place)))
            });
            of_key.map(|(node, place)| (node, sources.writer(block.versions[place]))).collect()
        });
        seen.sort_unstable();
        let mut expected = Vec::new();
        for writer in 0..graph.len() as u32 {
            let (mut reached, mut open) = (vec![false; graph.len()], vec![writer]);
            while let Some(node) = open.pop() {
                for edge in graph.from(node) {
                    if !std::mem::replace(&mut reached[edge.to as usize], true) {
                        expected.push((edge.to, writer));
                        open.push(edge.to);
                    }
                }
            }
        }
        expected.sort_unstable();
        assert!(expected.len() > 10 * WIDTH);
        assert_eq!(seen, expected);
    }
}
