//! What the order of the writes to each key must contain, given happens-before.
//!
//! There is an edge write → later write in happens-before or program order, and an edge w' → w for a read of w that has w' before
//! it. In each chain only the last such write matters. These edges are forced if happens-before is forced. If they have no cycle,
//! and no operation reads a later write or reads the initial value too late, any order that extends them is an arbitration.

use super::happens_before::HappensBefore;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{Registers, Runs, UNKNOWN};
use tribunal_base::csr::Csr;
use tribunal_base::graph::order_or_cycle;

/// What the order of writes must contain, and an order that does.
pub(super) struct Arbitration {
    pub(super) edges: Vec<(u32, u32)>,
    /// The writes to each key, each after all that must come before it.
    pub(super) keys: Vec<Vec<u32>>,
}

/// Why there is no arbitration.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Conflict {
    /// It reads from a write that comes after it.
    Future { read: u32 },
    /// It reads the initial value after this write.
    Initial { read: u32, write: u32 },
    /// Forced orders of writes that form a cycle.
    Cycle(Vec<u32>),
}

/// The reads of each write.
pub(super) fn readers(registers: &Registers) -> Csr {
    let known = |&node: &u32| registers.source(node) < UNKNOWN;
    let by_source: Vec<_> =
        registers.nodes().filter(known).map(|node| (node, registers.source(node))).collect();
    Csr::incoming(registers.len(), &by_source)
}

impl Arbitration {
    /// What follows from happens-before, or why it contradicts what was read.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(super) fn new(
        registers: &Registers,
        readers: &Csr,
        before: &HappensBefore,
        meter: &Meter,
    ) -> Result<Result<Self, Conflict>, Stop> {
        let runs = Runs::new(registers);
        let mut edges = registers.version_order();
        let mut keys: Vec<_> = (0..registers.keys).map(|_| None).collect();
        for (at, &node) in before.order.iter().enumerate() {
            if at % 4096 == 0 {
                meter.check()?;
            }
            let key = registers.key(node);
            let forced = keys[key as usize].get_or_insert_with(|| Forced::new(registers, &runs, key));
            if let Some(conflict) = forced.visit(readers, before, node) {
                return Ok(Err(conflict));
            }
            edges.append(&mut forced.edges);
        }
        Ok(match order_or_cycle(registers.len(), &edges) {
            Err(cycle) => Err(Conflict::Cycle(cycle)),
            Ok(order) => {
                let mut keys = vec![Vec::new(); registers.keys];
                for node in order.into_iter().filter(|&node| registers.kind(node).writes()) {
                    keys[registers.key(node) as usize].push(node);
                }
                Ok(Self { edges, keys })
            }
        })
    }
}

/// Computes the edges that happens-before forces on the writes to one key.
struct Forced<'a> {
    registers: &'a Registers,
    runs: &'a Runs,
    of_key: std::ops::Range<usize>,
    /// Where the last look-up ended, by run of the key.
    hints: Vec<u32>,
    edges: Vec<(u32, u32)>,
}

impl<'a> Forced<'a> {
    fn new(registers: &'a Registers, runs: &'a Runs, key: u32) -> Self {
        let of_key = runs.of_key(key);
        Self { registers, runs, hints: vec![0; of_key.len()], of_key, edges: Vec::new() }
    }

    fn last_below(&mut self, run: usize, bound: u32) -> Option<u32> {
        self.runs.last_below_from(run, &mut self.hints[run - self.of_key.start], bound)
    }

    /// Adds the edges of one operation on the key, or returns why the operation is impossible.
    fn visit(&mut self, readers: &Csr, before: &HappensBefore, node: u32) -> Option<Conflict> {
        let registers = self.registers;
        let chains = &registers.chains;
        let (kind, source) = (registers.kind(node), registers.source(node));
        if kind.writes()
            && let Some(&read) = readers.of(node).iter().find(|&&read| before.holds(chains, read, node))
        {
            return Some(Conflict::Future { read });
        }
        let (home, clock) = (chains.of(node), before.before(node));
        let own = self.of_key.clone().find(|&run| self.runs.chain(run) == home);
        let previous = own.and_then(|run| self.last_below(run, node));
        for run in self.of_key.clone() {
            let chain = self.runs.chain(run);
            let bound = if chain == home { node } else { clock[chain] };
            let Some(write) = self.last_below(run, bound) else { continue };
            if kind.reads() && source >= UNKNOWN {
                return Some(Conflict::Initial { read: node, write });
            }
            if kind.reads() && write != source && !before.holds(chains, write, source) {
                self.edges.push((write, source));
            }
            // A write that is before the process's previous write to the key is already before this one.
            if kind.writes() && previous.is_none_or(|previous| !before.holds(chains, write, previous)) {
                self.edges.push((write, node));
            }
        }
        if kind.reads() && kind.writes() && source < UNKNOWN {
            self.edges.push((source, node));
        }
        None
    }
}
