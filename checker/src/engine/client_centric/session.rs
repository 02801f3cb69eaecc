//! The four guarantees alone, and some pairs of them, where reads-from is known.
//!
//! Problem: find one order ar of the writes such that each read's source is the last write to its key in the read's visible set.
//! That set is the least one that the guarantees allow.
//!
//! Algorithm: for these sets of guarantees everything that ar must contain is a linear number of edges; it exists iff
//! they have no cycle. The edges lead:
//!
//! - always: from each write of a process to its next write to that key, and from each version to the next.
//! - monotonic-reads: to the source of a read, from the source of the process's previous read of that key.
//! - read-your-writes: to the source of a read, from the process's last write to that key.
//! - monotonic-writes: from each write of a process to its next.
//! - writes-follow-reads: from the source of each read to every later write of the process, through a node for all
//!   sources so far. What a read sees besides its source is before its source then.
//!
//! ```text
//! P   R(x)1 ── R(x)2          monotonic-reads: W(x)1 → W(x)2
//! Q   W(x)2 ── W(x)1          program order: W(x)2 → W(x)1, a cycle
//! ```
//!
//! A cas is a read and then a write, and its source is before it. A read of the initial value must not see a write.
//!
//! Correct: each edge is forced by the definition, and a topological order satisfies every read, because what is
//! visible to it is the source itself or has a path to it.
//!
//! Complexity: linear.

use crate::engine::finding::Finding;
use crate::engine::reads_from::saturation::explain::reads_from;
use crate::evidence::Witness;
use crate::limits::{Meter, Stop};
use crate::model::Guarantees;
use crate::problem::reads_from::{NONE, Registers, UNKNOWN};
use rustc_hash::FxHashMap;
use tribunal_base::graph::order_or_cycle;
use tribunal_base::sort::Sort;

/// Whether [`session`] decides the set.
pub(crate) fn is_linear(set: Guarantees) -> bool {
    let together = [
        Guarantees::MONOTONIC_READS | Guarantees::READ_YOUR_WRITES,
        Guarantees::MONOTONIC_WRITES | Guarantees::READ_YOUR_WRITES,
        Guarantees::MONOTONIC_WRITES | Guarantees::WRITES_FOLLOW_READS,
    ];
    Guarantees::EACH.contains(&set) || together.contains(&set)
}

/// One of the sets that [`is_linear`] names. Every source must be known.
pub(crate) fn session(registers: &Registers, set: Guarantees, meter: &Meter) -> Result<Finding, Stop> {
    meter.charge(registers.len() * 40)?;
    let mut build = Build::new(registers, set);
    let broken = (0..registers.chains.len()).find_map(|chain| build.chain(chain).err());
    meter.check()?;
    let nodes = match broken {
        Some(nodes) => nodes,
        None => match order_or_cycle(2 * registers.len(), &build.edges) {
            Ok(order) => {
                meter.refund(registers.len() * 40);
                return Ok(arbitrated(registers, order));
            }
            Err(cycle) => build.met(&cycle),
        },
    };
    meter.refund(registers.len() * 40);
    Ok(Finding::suspects(registers.ops(&nodes)))
}

/// The pass whose arbitration is the writes of a topological order.
pub(super) fn arbitrated(registers: &Registers, mut order: Vec<u32>) -> Finding {
    order.retain(|&node| (node as usize) < registers.len() && registers.kind(node).writes());
    let arbitration = registers.ops(&order);
    Finding::holds(Witness::Arbitrated { reads_from: reads_from(registers), arbitration })
}

/// Each node of a cycle, with the read that forces its edge to the next node, or [`NONE`].
pub(super) fn reasons(cycle: &[u32], edges: &[(u32, u32)], because: &[u32]) -> Vec<(u32, u32)> {
    let mut next: FxHashMap<u32, u32> =
        cycle.iter().copied().zip(cycle.iter().copied().cycle().skip(1)).collect();

    let mut reasons = Vec::new();
    for (&(from, to), &read) in edges.iter().zip(because) {
        if next.get(&from) == Some(&to) {
            next.remove(&from);
            reasons.push((from, read));
        }
    }
    reasons
}

/// The edges while they are built. Node `len + i` stands for what led up to node `i`.
pub(crate) struct Build<'a> {
    registers: &'a Registers,
    set: Guarantees,
    pub(crate) edges: Vec<(u32, u32)>,
    /// For each edge the read that forces it, or [`NONE`].
    because: Vec<u32>,
    /// By key, for the chain at hand: the last read and the last write.
    last: Vec<Last>,
    /// For each write, the previous write of its process to its key, or [`NONE`].
    previous: Vec<u32>,
}

#[derive(Clone, Copy)]
struct Last {
    chain: u32,
    read: u32,
    write: u32,
}

impl<'a> Build<'a> {
    pub(crate) fn new(registers: &'a Registers, set: Guarantees) -> Self {
        let empty = Last { chain: NONE, read: NONE, write: NONE };
        let edges = registers.version_order();
        Self {
            registers,
            set,
            because: vec![NONE; edges.len()],
            edges,
            last: vec![empty; registers.keys],
            previous: registers.replaced_writes(),
        }
    }

    fn edge(&mut self, from: u32, to: u32, because: u32) {
        if from != to {
            self.edges.push((from, to));
            self.because.push(because);
        }
    }

    fn beside(&self, node: u32) -> u32 {
        #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^31 operations here")]
        let len = self.registers.len() as u32;
        len + node
    }

    /// Adds the edges of a chain's operations. If one read is enough to show a violation, returns the nodes that show it.
    pub(crate) fn chain(&mut self, chain: usize) -> Result<(), Vec<u32>> {
        let registers = self.registers;
        let parent = registers.chains.parent(chain);
        // The last node before in program order that writes, and that reads from a write.
        let (mut last_write, mut last_read) = (NONE, NONE);
        if parent != NONE {
            let home = registers.chains.range(registers.chains.of(parent)).start;
            let before = || (home..=parent).rev();
            last_write = before().find(|&node| registers.kind(node).writes()).unwrap_or(NONE);
            last_read = before().find(|&node| registers.source(node) < UNKNOWN).unwrap_or(NONE);
        }
        for node in registers.chains.range(chain) {
            let kind = registers.kind(node);
            let source = registers.source(node);
            if kind.reads() {
                self.read(chain, node)?;
                if source < UNKNOWN && self.set.contains(Guarantees::WRITES_FOLLOW_READS) {
                    let here = self.beside(node);
                    self.edge(source, here, node);
                    if last_read != NONE {
                        self.edge(self.beside(last_read), here, NONE);
                    }
                    last_read = node;
                }
            }
            if kind.writes() {
                if source < UNKNOWN {
                    self.edge(source, node, NONE);
                }
                if last_read != NONE && self.set.contains(Guarantees::WRITES_FOLLOW_READS) {
                    self.edge(self.beside(last_read), node, NONE);
                }
                if last_write != NONE && self.set.contains(Guarantees::MONOTONIC_WRITES) {
                    self.edge(last_write, node, NONE);
                }
                last_write = node;
                self.write(chain, node);
            }
        }
        Ok(())
    }

    fn last(&mut self, chain: usize, key: u32) -> Last {
        #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^32 processes")]
        let chain = chain as u32;
        let last = &mut self.last[key as usize];
        if last.chain != chain {
            *last = Last { chain, read: NONE, write: NONE };
        }
        *last
    }

    fn write(&mut self, chain: usize, node: u32) {
        let key = self.registers.key(node);
        self.last[key as usize] = Last { write: node, ..self.last(chain, key) };

        let previous = self.previous[node as usize];
        if previous != NONE {
            self.edge(previous, node, NONE);
        }
    }

    fn read(&mut self, chain: usize, node: u32) -> Result<(), Vec<u32>> {
        let registers = self.registers;
        let (key, source) = (registers.key(node), registers.source(node));
        let last = self.last(chain, key);
        self.last[key as usize].read = node;
        let saw = if last.read == NONE { NONE } else { registers.source(last.read) };
        if source >= UNKNOWN {
            if self.set.contains(Guarantees::MONOTONIC_READS) && saw < UNKNOWN {
                return Err(vec![saw, last.read, node]);
            }
            if self.set.contains(Guarantees::READ_YOUR_WRITES) && last.write != NONE {
                return Err(vec![last.write, node]);
            }
            return Ok(());
        }
        if self.set.contains(Guarantees::MONOTONIC_READS) && saw < UNKNOWN {
            self.edge(saw, source, node);
        }
        if self.set.contains(Guarantees::READ_YOUR_WRITES) && last.write != NONE {
            self.edge(last.write, source, node);
        }
        Ok(())
    }

    /// The operations from which a cycle follows.
    fn met(&self, cycle: &[u32]) -> Vec<u32> {
        let registers = self.registers;
        let mut met: Vec<u32> = Vec::new();
        for (from, because) in reasons(cycle, &self.edges, &self.because) {
            for node in [from, because] {
                if (node as usize) < registers.len() {
                    met.push(node);
                    let earlier = registers.chains.range(registers.chains.of(node)).start..node;
                    let reads = |&other: &u32| {
                        registers.kind(other).reads() && registers.key(other) == registers.key(node)
                    };
                    met.extend(earlier.rev().find(reads).filter(|_| registers.kind(node).reads()));
                }
            }
        }
        met.sort_by_rank();
        met.dedup();
        met
    }
}
