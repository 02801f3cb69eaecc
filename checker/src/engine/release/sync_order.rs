//! weak, release and entry where reads-from is known, at scale.
//!
//! Problem: an order of the synchronisation operations, and for each key one of the writes to it, that explain all reads.
//!
//! Algorithm: given the order of the synchronisation operations, happens-before is known, and so is what each [order of
//! writes](arbitration) must contain. The history is consistent by that order iff this has no cycle (and no operation reads a
//! later write, or reads the initial value too late). The order itself has to be found. We [build](build) one that the input
//! suggests, and [repair](repair) it where it does not explain the reads. Without times, the reads of the critical [sections]
//! suggest another. If that fails, we derive in rounds what every order must contain.
//! The [forced](forced) order makes some operations happen before others for [certain](known). That forces orders
//! of writes. These say which operations must [not](constraints) happen before which, and that forces orders of synchronisation
//! operations. A contradiction is a violation, [explained](explain) by the operations from which it follows. When a round adds
//! little, and again when it adds nothing, we build and repair an order that extends the necessary one.
//!
//! ```text
//! P   Acq(L) W(x)1 Rel(L) ─┐
//! Q                        └→ Acq(L) R(x)0 Rel(L)     if P holds first, W(x)1 happens before the read: no
//! Q   Acq(L) R(x)0 Rel(L) ─┐
//! P                        └→ Acq(L) W(x)1 Rel(L)     so this order is forced
//! ```
//!
//! Correct: a witness is valid by the definition. The necessary order holds in every order that the definition may choose, so a
//! contradiction refutes them all. Not complete: if none of the tried orders explains the reads, another might (finding it may be
//! NP-hard). The solver then takes over, if the history is small enough.
//!
//! Complexity: nearly linear for each order that is tried. O(n k) time and memory for k chains and each round.

mod arbitration;
mod attempt;
mod build;
mod confirm;
mod constraints;
mod explain;
mod forced;
mod handovers;
mod happens_before;
mod known;
pub(crate) mod labelled;
mod repair;
mod sections;
mod syncs;

pub(crate) use labelled::labelled;

use crate::engine::finding::Finding;
use crate::engine::reads_from::{Found, Question};
use crate::engine::scope::Scope;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{Kind, LockCalls, Moments, NONE, Parts, Registers};
use arbitration::{Arbitration, readers};
use constraints::Constraints;
use explain::{Contradiction, explain};
use forced::{Edge, Forced};
use syncs::Syncs;
use tribunal_base::csr::Csr;

/// When a round finds at most one new order per this many known ones, an order is built and tried.
const LITTLE: usize = 8;

/// Clocks with so many counters in all take hundreds of megabytes.
const MANY_COUNTERS: usize = 1 << 25;

/// A verdict of weak, release or entry, if one good order of the synchronisation operations gives a witness or none can.
/// Every source must be known.
pub(super) fn decide(Question { table, scope, registers, meter }: Question<'_>) -> Found {
    let moments = &Moments::new(scope.history, registers);
    let likely = &moments.order();
    let calls = &LockCalls::new(scope.history, registers);

    // An acquire that timed out is more often a hindrance than a help.
    let is_expected = |node: u32| {
        registers.kind(node) == Kind::Sync && !(calls.of(node).may_hold() && registers.is_unanswered(node))
    };
    let (order, mut tried) = (crate::sync::filter(likely, is_expected), None);
    if calls.replay(&order).is_some() {
        match attempt::attempt(scope, calls, likely, &order, meter)? {
            Ok(finding) => return Ok(Some(finding)),
            // Other calls may hand over less in another order.
            Err(conflicts) if calls.is_plain => tried = Some((order, conflicts)),
            Err(_) => {}
        }
    }

    if !calls.is_plain && scope.history.has_latest() {
        return Ok(None);
    }

    let scope = Scope { evidence: scope.evidence || !calls.is_plain, ..scope };
    let (readers, syncs) = (&readers(registers), &Syncs::new(scope, calls));
    let may_schedule = !scope.history.is_timed() && registers.len() > table.budgets.few_operations;
    let saturation = Saturation { scope, registers, readers, syncs, moments, likely, meter };
    match saturation.decide(tried, may_schedule)? {
        Some(Finding { evidence: Err(refutation), .. }) if !calls.is_plain => {
            saturation.confirm(&registers.nodes_of(refutation.named()), meter)
        }
        finding => Ok(finding),
    }
}

struct Saturation<'a> {
    scope: Scope<'a>,
    registers: &'a Registers,
    readers: &'a Csr,
    syncs: &'a Syncs<'a>,
    moments: &'a Moments,
    /// All nodes by their moments.
    likely: &'a [u32],
    meter: &'a Meter,
}

impl Saturation<'_> {
    fn decide(&self, tried: Option<repair::Tried>, may_schedule: bool) -> Result<Option<Finding>, Stop> {
        if let Some(pair) = self.syncs.again {
            return self.violated(Contradiction::Again(pair), &[]).map(Some);
        }
        if let found @ Some(_) = self.alone()? {
            return Ok(found);
        }

        let schedules_first = may_schedule && self.is_out_of_order();
        if schedules_first && let found @ Some(_) = self.order_sections()? {
            return Ok(found);
        }
        if let found @ Some(_) = self.repair(tried, &constraints::unreleased(self.registers, self.syncs))? {
            return Ok(found);
        }

        // In an input that is nearly in order, the forced orders find violations whose proofs are easier to verify.
        let are_clocks_large =
            self.registers.len().saturating_mul(self.registers.chains.len()) > MANY_COUNTERS;
        if may_schedule
            && !schedules_first
            && let Some(found) = self.order_sections()?
            && (found.evidence.is_ok() || are_clocks_large)
        {
            return Ok(Some(found));
        }

        // Each chain takes a counter in the clocks. What is forced without the short ones is also forced with them.
        let nodes = self.without_branches();
        let registers = &Parts::new(self.registers, self.registers.sources.all()).take(&nodes);
        let calls = &LockCalls::new(self.scope.history, registers);
        let (readers, syncs) = (&readers(registers), &Syncs::new(self.scope, calls));
        let original =
            |edge: &Edge| Edge { from: nodes[edge.from as usize], to: nodes[edge.to as usize], ..*edge };
        Saturation { registers, readers, syncs, ..*self }
            .derive(|edges| self.repair(None, &edges.iter().map(original).collect::<Vec<_>>()))
    }

    /// All nodes but the writes of unknown outcome in the middle of a process, and what read from them.
    fn without_branches(&self) -> Vec<u32> {
        let (registers, chains) = (self.registers, &self.registers.chains);
        let branches = registers.nodes().filter(|&node| chains.parent(chains.of(node)) != NONE);
        let is_dropped = tribunal_base::graph::reachable(self.readers, branches.collect());
        registers.nodes().filter(|&node| !is_dropped[node as usize]).collect()
    }

    /// Derives forced orders in rounds. `repair` tries to extend them to an order that explains the reads.
    fn derive(
        &self,
        repair: impl Fn(&[Edge]) -> Result<Option<Finding>, Stop>,
    ) -> Result<Option<Finding>, Stop> {
        let mut edges = constraints::unreleased(self.registers, self.syncs);
        let mut round = 1;
        let mut tried = None;
        loop {
            let new = match self.round(&edges, round)? {
                Ok(new) => new,
                Err(contradiction) => return self.violated(contradiction, &edges).map(Some),
            };
            let known = edges.len();
            edges.extend(new);
            // When a round adds little, and at the end, try to build an order.
            let little = (edges.len() - known) * LITTLE <= known;
            if little && tried.is_none() || known == edges.len() && tried != Some(known) {
                tried = Some(edges.len());
                if let Some(finding) = repair(&edges)? {
                    return Ok(Some(finding));
                }
            }
            if known == edges.len() {
                return Ok(None);
            }
            round += 1;
        }
    }

    /// The new orders that follow from these in one round.
    fn round(&self, edges: &[Edge], round: usize) -> Result<Result<Vec<Edge>, Contradiction>, Stop> {
        let Self { scope, registers, readers, syncs, meter, .. } = *self;
        let order = match Forced::new(scope, registers, syncs, edges, meter)? {
            Ok(order) => order,
            Err(cycle) => return Ok(Err(Contradiction::Order(cycle))),
        };
        let known = known::known(scope, registers, syncs, &order, meter)?;
        let outcome = match Arbitration::new(registers, readers, &known.before, meter)? {
            Ok(arbitration) => {
                let limits = Constraints::new(registers, readers, &arbitration, syncs, &known, meter)?;
                let mut new = limits.edges(registers, syncs, &known, &order, round);
                limits.refund(meter);
                new.extend(constraints::exclusion(registers, syncs, &order, round));
                Ok(new)
            }
            Err(conflict) => Err(Contradiction::Reads { conflict, round }),
        };
        known.before.refund(meter);
        order.refund(meter);
        Ok(outcome)
    }

    fn violated(&self, contradiction: Contradiction, edges: &[Edge]) -> Result<Finding, Stop> {
        let nodes = if self.scope.evidence { explain(self, contradiction, edges)? } else { Vec::new() };
        Ok(Finding::suspects(self.registers.ops(&nodes)))
    }
}
