//! The order of the synchronisation operations: it extends program order and real time, holds exclude each other, and what is
//! handed over happens before what takes it.

use super::encoding::{Encoding, Problem};
use crate::history::Function;
use crate::limits::Stop;
use crate::problem::reads_from::{Kind, releases, role};
use rustc_hash::FxHashMap;

/// A rule that an assignment breaks.
#[derive(Clone, Copy)]
pub(super) enum LockFault {
    /// Two acquires whose holds overlap, but exclude each other.
    Overlap(u32, u32),
    /// A giving operation is before a taking one, but does not happen before it.
    Handover(u32, u32),
}

impl Encoding<'_> {
    /// The graph of the synchronisation operations.
    pub(super) fn sync_graph(&self) -> u32 {
        2 * self.size
    }

    pub(super) fn order_synchronisation(&mut self) -> Result<(), Stop> {
        let Problem { scope, registers, likely, .. } = self.problem;
        let (history, graph) = (scope.history, self.sync_graph());
        let is_sync = |node: u32| registers.kind(node) == Kind::Sync;
        self.order_totally(graph, is_sync);

        let previous = registers.program_order_within(1, |node| is_sync(node).then_some(0));
        let syncs: Vec<u32> =
            likely.iter().copied().filter(|&node| is_sync(node) && history.is_timed()).collect();
        for &later in &syncs {
            let start = history.start(registers.op(later));
            for &earlier in syncs.iter().rev() {
                let op = registers.op(earlier);
                if history.latest(op).unwrap_or_else(|| history.end(op)) < start {
                    self.formula.edge_if(self.happened[earlier as usize], graph + earlier, graph + later);
                }
            }
            self.formula.account(syncs.len())?;
        }
        self.program_order(graph, &previous)
    }

    pub(super) fn lock_faults(&mut self) -> Result<Vec<LockFault>, Stop> {
        let Problem { scope, registers, .. } = self.problem;
        let mut faults = Vec::new();
        if !scope.model.is_synchronised() {
            return Ok(faults);
        }

        let is_shared = |node: u32| scope.history.shared(registers.op(node));
        let mut holders: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
        let mut givers: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
        for sync in self.order_of(self.sync_graph()) {
            let (function, lock) = (scope.history.function(registers.op(sync)), registers.key(sync));
            let is_own = |other: u32| registers.chains.of(other) == registers.chains.of(sync);

            let holders = holders.entry(lock).or_default();
            if function == Function::Acquire {
                let excludes = |&&held: &&u32| is_own(held) || !is_shared(held) || !is_shared(sync);
                faults.extend(holders.iter().filter(excludes).map(|&held| LockFault::Overlap(held, sync)));
                holders.push(sync);
            } else if function == Function::Release {
                holders.retain(|&held| !is_own(held));
            }

            let Some(role) = role(scope.model, function, lock) else { continue };
            let givers = givers.entry(role.place).or_default();
            if role.takes {
                // The earlier ones mostly follow from the last.
                let missed = givers.iter().rfind(|&&give| !self.formula.reaches(give, sync));
                faults.extend(missed.map(|&give| LockFault::Handover(give, sync)));
            }
            givers.extend(role.gives.then_some(sync));
            self.formula.account(givers.len() / 4 + 4)?;
        }
        Ok(faults)
    }

    pub(super) fn forbid_lock_fault(&mut self, fault: LockFault) -> Result<(), Stop> {
        let graph = self.sync_graph();
        match fault {
            LockFault::Overlap(first, second) => {
                self.release_between(first, second);
                self.release_between(second, first);
            }
            LockFault::Handover(give, take) => {
                let is_earlier = self.formula.before(graph + give, graph + take);
                let happens_before = self.formula.before(give, take);
                self.formula.add(&[
                    !self.happened[give as usize],
                    !self.happened[take as usize],
                    !is_earlier,
                    happens_before,
                ]);
            }
        }
        self.formula.account(0)
    }

    /// If one acquire is before another, so is a release that ends its hold.
    fn release_between(&mut self, first: u32, second: u32) {
        let graph = self.sync_graph();
        let formula = &mut self.formula;
        let mut clause = vec![!formula.before(graph + first, graph + second)];

        for release in releases(self.problem.scope.history, self.problem.registers, first) {
            let (is_in_time, happened) =
                (formula.before(graph + release, graph + second), self.happened[release as usize]);
            if happened == formula.truth {
                clause.push(is_in_time);
                continue;
            }

            let ends_hold = formula.choice(false);
            formula.add(&[!ends_hold, happened]);
            formula.add(&[!ends_hold, is_in_time]);
            formula.edge_if(ends_hold, graph + first, graph + release);
            clause.push(ends_hold);
        }
        formula.add(&clause);
    }
}
