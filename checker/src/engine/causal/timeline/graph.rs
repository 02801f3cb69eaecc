//! The order that every view must extend, in the form in which it is quickest to pass over.
//!
//! The nodes of a chain are consecutive, so program order needs no edges, and a walk along it reads consecutive memory. Each node has
//! at most one other predecessor, its *cause*: the write that it read, or the parent of its chain.

use crate::problem::reads_from::{NONE, Registers, Timeline, UNKNOWN};
use std::ops::Range;
use std::sync::OnceLock;
use tribunal_base::threads;

/// Nodes without a cause get one of this many spare nodes. That saves a branch which cannot be predicted, and the counters of several
/// can change side by side.
pub(super) const SPARE: u32 = 8;

/// An operation by its number in [`Registers`], as opposed to its place on the timeline.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Node(pub(super) u32);

impl Node {
    #[inline]
    pub(super) fn index(self) -> usize {
        self.0 as usize
    }
}

/// What a walk along a chain needs of a node.
#[derive(Clone, Copy)]
pub(super) struct Link {
    /// The place of the node before it in its chain, or [`NONE`].
    pub(super) previous: u32,
    pub(super) cause: Node,
    /// The key that it writes. Reads have one beyond all others.
    pub(super) key: u32,
}

pub(super) struct Graph {
    /// Whether the reads of other processes order the writes, too.
    pub(super) is_causal: bool,
    /// By node.
    pub(super) links: Vec<Link>,
    totals: OnceLock<Totals>,
}

/// The successors in the whole graph.
pub(super) struct Totals {
    /// By node: how many it has. A spare node counts itself.
    pub(super) successors: Vec<u32>,
    /// The nodes that have none.
    pub(super) sinks: Vec<Node>,
    /// The nodes of each chain.
    pub(super) chains: Vec<Range<u32>>,
}

impl Graph {
    pub(super) const BYTES: usize = size_of::<Link>() + size_of::<u32>();

    pub(super) fn new(registers: &Registers, timeline: &Timeline, is_causal: bool) -> Self {
        let links =
            threads::tabulate(registers.len(), |node| link(registers, timeline, node as u32, is_causal));
        Self { is_causal, links, totals: OnceLock::new() }
    }

    pub(super) fn totals(&self) -> &Totals {
        self.totals.get_or_init(|| {
            let mut successors = vec![0; self.links.len()];
            successors.resize(self.links.len() + SPARE as usize, 1);
            let mut chains: Vec<Range<u32>> = Vec::new();

            for (node, link) in (0..).zip(&self.links) {
                successors[link.cause.index()] += 1;
                match chains.last_mut().filter(|_| link.previous != NONE) {
                    Some(chain) => {
                        successors[node as usize - 1] += 1;
                        chain.end += 1;
                    }
                    None => chains.push(node..node + 1),
                }
            }

            let last_nodes = chains.iter().map(|chain| Node(chain.end - 1));
            let sinks = last_nodes.filter(|node| successors[node.index()] == 0).collect();
            Totals { successors, sinks, chains }
        })
    }
}

fn link(registers: &Registers, timeline: &Timeline, node: u32, is_causal: bool) -> Link {
    let (chains, writes) = (&registers.chains, registers.kind(node).writes());
    let chain = chains.of(node);
    let is_first = chains.range(chain).start == node;

    let parent = if is_first { chains.parent(chain) } else { NONE };
    let source = if is_causal { registers.source(node) } else { NONE };
    assert!(
        parent == NONE || source == NONE,
        "only a write of unknown outcome leaves the chain of its process"
    );
    let cause = parent.min(source);

    Link {
        previous: if is_first { NONE } else { timeline.places[node as usize - 1] },
        cause: Node(if cause < UNKNOWN { cause } else { timeline.len() + node % SPARE }),
        key: if writes { registers.key(node) } else { registers.keys as u32 },
    }
}
