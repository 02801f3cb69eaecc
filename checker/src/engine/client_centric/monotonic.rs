//! Monotonic reads together with other session guarantees, where reads-from is known.
//!
//! Problem: as in [`session`](super::session), but a write brings further writes with it, and they stay visible to its reader.
//!
//! Algorithm: each operation has three vertices: its write, all that its process has read so far, and all that it has written so
//! far. The guarantees link them so that a read sees the writes from which a path leads to it. Each read continues the backward
//! search of its process. It puts before its source the writes to its key that were found since the last read of that key, and the
//! source of that read.
//!
//! Correct: the paths give the least visible sets, so each edge is forced. A topological order satisfies every read, because each
//! write to its key that it sees has a path to its source.
//!
//! Complexity: O(np) for n operations of p processes.

use super::session::{arbitrated, reasons};
use crate::engine::finding::Finding;
use crate::limits::{Charged, Meter, Stop};
use crate::model::Guarantees;
use crate::problem::reads_from::{NONE, Registers, UNKNOWN};
use rustc_hash::FxHashMap;
use std::collections::VecDeque;
use tribunal_base::csr::Csr;
use tribunal_base::graph::order_or_cycle;
use tribunal_base::sort::Sort;

/// The bytes of an edge, with its reason and its places in the indices.
const EDGE: usize = 24;

/// The first look for a cycle comes after the searches have visited each vertex so many times on average.
const VISITS: usize = 16;

/// Decides a set that has monotonic reads. Every source must be known.
pub(crate) fn decide(registers: &Registers, set: Guarantees, meter: &Meter) -> Result<Finding, Stop> {
    let mut orders = Orders::new(registers, set);
    let mut memory = Charged::new(meter);

    let mut next_look = VISITS * orders.visibility.rows();
    for chain in 0..registers.chains.len() {
        // A cycle among the edges so far spares the searches of the other chains.
        if orders.visits > next_look {
            if order_or_cycle(orders.visibility.rows(), &orders.edges).is_err() {
                break;
            }
            next_look = 2 * orders.visits;
        }
        memory.now(orders.edges.len() * EDGE)?;
        meter.check()?;
        if let Err((write, read)) = orders.add_reads(chain) {
            return Ok(orders.violation(&[orders.path(write, read)]));
        }
    }

    let mut cycle = match order_or_cycle(orders.visibility.rows(), &orders.edges) {
        Ok(order) => return Ok(arbitrated(registers, order)),
        Err(cycle) => cycle,
    };
    let mut paths = Vec::new();
    for (write, read) in reasons(&cycle, &orders.edges, &orders.because) {
        if read != NONE {
            meter.check()?;
            paths.push(orders.path(write, read));
        }
    }

    cycle.push(cycle[0]);
    paths.push(cycle);
    Ok(orders.violation(&paths))
}

/// The vertices of a node: its write, the reads of its process so far, and the writes so far.
fn vertices(registers: &Registers, node: u32) -> [u32; 3] {
    [0, 1, 2].map(|layer| layer * registers.len() as u32 + node)
}

/// The edges along which writes become visible.
fn visibility(registers: &Registers, set: Guarantees) -> Vec<(u32, u32)> {
    let mut edges = Vec::new();
    let mut edge = |is_required: bool, from: u32, to: u32| edges.extend(is_required.then_some((from, to)));

    for node in registers.nodes() {
        let (kind, source) = (registers.kind(node), registers.source(node));
        let [write, reads, writes] = vertices(registers, node);
        edge(source < UNKNOWN, source, reads);
        edge(kind.writes(), write, writes);
        edge(kind.writes() && set.contains(Guarantees::WRITES_FOLLOW_READS), reads, write);

        if registers.previous(node) != NONE {
            let [_, earlier_reads, earlier_writes] = vertices(registers, registers.previous(node));
            edge(true, earlier_reads, reads);
            edge(true, earlier_writes, writes);
            edge(kind.reads() && set.contains(Guarantees::READ_YOUR_WRITES), earlier_writes, reads);
            edge(kind.writes() && set.contains(Guarantees::MONOTONIC_WRITES), earlier_writes, write);
        }
    }
    edges
}

/// What the arbitration must contain.
pub(crate) struct Orders<'a> {
    registers: &'a Registers,
    /// The predecessors of each vertex, by the edges that make writes visible.
    pub(crate) visibility: Csr,
    pub(crate) edges: Vec<(u32, u32)>,
    /// For each edge the read that forces it, or [`NONE`].
    because: Vec<u32>,
    /// By write: a later write of its process to its key, or [`NONE`].
    replacement: Vec<u32>,
    /// By vertex: the last chain whose search has reached it.
    reached: Vec<usize>,
    /// How often any search has reached a vertex.
    visits: usize,
}

impl<'a> Orders<'a> {
    pub(crate) fn new(registers: &'a Registers, set: Guarantees) -> Self {
        let mut edges = visibility(registers, set);
        let visibility = Csr::incoming(3 * registers.len(), &edges);

        edges.extend(registers.version_order());
        let mut replacement = vec![NONE; registers.len()];
        for (node, replaced) in registers.nodes().zip(registers.replaced_writes()) {
            if replaced != NONE {
                edges.push((replaced, node));
                replacement[replaced as usize] = node;
            }
            if registers.kind(node).writes() && registers.source(node) < UNKNOWN {
                edges.push((registers.source(node), node));
            }
        }

        let (because, reached) = (vec![NONE; edges.len()], vec![usize::MAX; visibility.rows()]);
        Self { registers, visibility, edges, because, replacement, reached, visits: 0 }
    }

    /// Adds the edges that the reads of a chain force. The error is a write, and a read of the initial value that sees it.
    pub(crate) fn add_reads(&mut self, chain: usize) -> Result<(), (u32, u32)> {
        let registers = self.registers;
        // By key: the visible writes that no read has put before another one.
        let mut newest: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
        let mut stack = Vec::new();

        for read in registers.chains.range(chain).filter(|&node| registers.kind(node).reads()) {
            stack.push(vertices(registers, read)[1]);
            while let Some(vertex) = stack.pop() {
                if std::mem::replace(&mut self.reached[vertex as usize], chain) == chain {
                    continue;
                }
                self.visits += 1;
                stack.extend_from_slice(self.visibility.of(vertex));
                if registers.nodes().contains(&vertex) {
                    newest.entry(registers.key(vertex)).or_default().push(vertex);
                }
            }

            let Some(rivals) = newest.get_mut(&registers.key(read)) else { continue };
            let source = registers.source(read);
            if source >= UNKNOWN {
                return Err((rivals[0], read));
            }

            for rival in rivals.drain(..).filter(|&rival| rival != source) {
                let is_replaced = self.reached.get(self.replacement[rival as usize] as usize) == Some(&chain);
                if !is_replaced {
                    self.edges.push((rival, source));
                    self.because.push(read);
                }
            }
            rivals.push(source);
        }
        Ok(())
    }

    /// The vertices by which a write becomes visible to a read, and then that read itself.
    fn path(&self, write: u32, read: u32) -> Vec<u32> {
        let end = vertices(self.registers, read)[1];
        let mut onward = FxHashMap::from_iter([(end, None)]);
        let mut queue = VecDeque::from([end]);

        while let Some(to) = queue.pop_front().filter(|&vertex| vertex != write) {
            for &from in self.visibility.of(to) {
                onward.entry(from).or_insert_with(|| {
                    queue.push_back(from);
                    Some(to)
                });
            }
        }
        std::iter::successors(Some(write), |vertex| onward[vertex]).chain([read]).collect()
    }

    /// The violation by the operations on some paths, without those that a path only passes in program order.
    fn violation(&self, paths: &[Vec<u32>]) -> Finding {
        let len = self.registers.len() as u32;
        let runs = paths.iter().flat_map(|path| path.chunk_by(|&a, &b| a >= len && a / len == b / len));

        let mut nodes: Vec<u32> = runs.map(|run| run[0] % len).collect();
        nodes.sort_by_rank();
        nodes.dedup();
        Finding::suspects(self.registers.ops(&nodes))
    }
}
