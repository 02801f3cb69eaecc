//! Orders the critical sections by what they read, where neither times nor the order of the input tell.
//!
//! Algorithm: a lock is encoded as a register. An acquire writes it, and its release reads that write, so no other acquire fits
//! between the two. The [schedule] of sequential consistency then orders the accesses and the holds together.
//!
//! ```text
//! P   Acq(L) W(x)1 Rel(L)     becomes     W(L)p W(x)1 R(L)p
//! Q   Acq(L) R(x)1 Rel(L)                 W(L)q R(x)1 R(L)q
//! ```
//!
//! A properly labelled history has such an order if its holds are exclusive. Accesses that race need not fit into it, so a second
//! try ignores those outside all holds.
//!
//! Correct: both answers are only guesses. An order is [repaired](super::repair) and checked like any other. Operations without an
//! order are a violation only if the solver [confirms](super::confirm) it under the model itself.
//!
//! Complexity: that of the schedule, which is nearly linear or gives up.

use super::{Saturation, constraints};
use crate::engine::reads_from::Found;
use crate::engine::sequential::schedule;
use crate::engine::total_order::answer::Answer;
use crate::limits::Stop;
use crate::problem::reads_from::{INITIAL, Kind, Moments, NONE, Registers, UNKNOWN};

/// The work of the schedule for each operation: about that of the forced orders, which come next.
const STEPS: usize = 256;
const STEPS_PER_CHAIN: usize = 16;
const MOST_CHAINS: usize = 128;

impl Saturation<'_> {
    /// Whether the input is far from the likely order, as when logs follow one another. Local repairs do not help then.
    pub(super) fn is_out_of_order(&self) -> bool {
        let distance = |(place, &node): (u64, &u32)| place.abs_diff(self.registers.op(node).0.into());
        let len = self.likely.len() as u64;
        (0..).zip(self.likely).map(distance).sum::<u64>() > len * len / 8
    }

    /// A verdict, if the schedule leads to one.
    pub(super) fn order_sections(&self) -> Found {
        if let found @ Some(_) = self.schedule(&self.locks_as_registers(|_| true))? {
            return Ok(found);
        }

        let mut is_held = vec![false; self.registers.len()];
        for (acquire, end) in self.holds() {
            is_held[acquire as usize..=end as usize].fill(true);
        }

        if !is_held.contains(&true) || !is_held.contains(&false) {
            return Ok(None);
        }
        self.schedule(&self.locks_as_registers(|node| is_held[node as usize]))
    }

    fn schedule(&self, encoded: &Registers) -> Found {
        let steps = encoded.len() * (STEPS + STEPS_PER_CHAIN * encoded.chains.len().min(MOST_CHAINS));
        let meter = &self.meter.with_work(steps as u64);

        let found = schedule::decide(self.scope.history, encoded, meter).and_then(|answer| match answer {
            Answer::Order(ops) => self.repair_from(&self.registers.nodes_in_order(&ops)),
            Answer::Conflict(ops) => self.confirm_conflict(self.registers.nodes_of(ops)),
            _ => Ok(None),
        });
        if found == Err(Stop::Budget) { Ok(None) } else { found }
    }

    fn repair_from(&self, likely: &[u32]) -> Found {
        let moments = &Moments::of_order(likely);
        Saturation { moments, likely, ..*self }
            .repair(None, &constraints::unreleased(self.registers, self.syncs))
    }

    /// Checks some ascending nodes, together with the operations that synchronise them.
    fn confirm_conflict(&self, mut nodes: Vec<u32>) -> Found {
        let Self { registers, syncs, .. } = *self;
        debug_assert!(nodes.is_sorted());

        let mut around = Vec::new();
        for &access in nodes.iter().filter(|&&node| registers.kind(node) != Kind::Sync) {
            let next = syncs.rank(access);
            for rank in next.saturating_sub(1)..syncs.nodes.len().min(next + 1) {
                around.push(syncs.nodes[rank]);
                around.extend(syncs.partner(rank));
            }
        }

        for (acquire, end) in self.holds() {
            let next = nodes.get(nodes.partition_point(|&node| node < acquire));
            if next.is_some_and(|&node| node <= end) {
                around.push(acquire);
            }
        }

        nodes.append(&mut around);
        self.confirm_briefly(&nodes)
    }

    /// The first and the last node of each hold.
    fn holds(&self) -> impl Iterator<Item = (u32, u32)> {
        let (syncs, chains) = (self.syncs, &self.registers.chains);
        (0..syncs.nodes.len()).filter(|&rank| syncs.holds(rank).is_some()).map(|rank| {
            let acquire = syncs.nodes[rank];
            (acquire, syncs.partner(rank).unwrap_or_else(|| chains.range(chains.of(acquire)).end - 1))
        })
    }

    /// The same nodes without locks. What does not count becomes a read of a key that nobody writes.
    fn locks_as_registers(&self, counts: impl Fn(u32) -> bool) -> Registers {
        let Self { scope, registers, syncs, .. } = *self;
        let unwritten = registers.keys + scope.history.lock_count();
        let mut kind = vec![Kind::Read; registers.len()];
        let mut key = vec![unwritten as u32; registers.len()];
        let mut sources = vec![INITIAL; registers.len()];
        let mut set = |node: u32, to: (Kind, u32, u32)| {
            (kind[node as usize], key[node as usize], sources[node as usize]) = to;
        };

        for node in registers.nodes().filter(|&node| registers.kind(node) != Kind::Sync && counts(node)) {
            let source = registers.source(node);
            if source >= UNKNOWN || counts(source) {
                set(node, (registers.kind(node), registers.key(node), source));
            } else if registers.kind(node).writes() {
                set(node, (Kind::Write, registers.key(node), NONE));
            }
        }

        for (rank, &acquire) in syncs.nodes.iter().enumerate() {
            let Some(lock) = syncs.holds(rank) else { continue };
            let register = registers.keys as u32 + lock;
            set(acquire, (Kind::Write, register, NONE));
            if let Some(release) = syncs.partner(rank) {
                set(release, (Kind::Read, register, acquire));
            }
        }

        let cas = kind.iter().filter(|&&kind| kind == Kind::Cas).count();
        Registers { kind, key, keys: unwritten + 1, cas, ..registers.with_sources(sources) }
    }
}
