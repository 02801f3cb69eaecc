//! The order of the synchronisation operations: it extends program order and real time, follows the rules of locks, and what is
//! handed over happens before what takes it.
//!
//! A hold that may lapse has a second vertex in this order, at which it ends if it is still open.

use super::encoding::{Encoding, Problem};
use crate::history::{Function, NEVER};
use crate::limits::Stop;
use crate::problem::reads_from::{Kind, LockStates, role};
use crate::spec::lock_rules::{LockEffect, LockMisfit, LockMode, LockReply};
use batsat::Lit;
use rustc_hash::{FxHashMap, FxHashSet};

/// A rule that an assignment breaks.
#[derive(Clone, Copy)]
pub(super) enum LockFault {
    /// Two acquires whose holds overlap, but exclude each other.
    Overlap(u32, u32),
    /// A release is refused during the hold of this acquire.
    RefusedHolder { acquire: u32, release: u32 },
    /// A refused acquire, or a release, does not find the hold that it needs.
    NoHold(u32),
    /// The fence of the second acquire does not follow that of the first.
    Fence(u32, u32),
    /// A giving operation is before a taking one, but does not happen before it.
    Handover(u32, u32),
}

impl Encoding<'_> {
    /// The graph of the synchronisation operations.
    pub(super) fn sync_graph(&self) -> u32 {
        2 * self.size
    }

    /// The place in that graph at which the hold of an acquire lapses, if it may.
    fn lapse_of(&self, acquire: u32) -> Option<u32> {
        self.locks.calls.lapse(acquire).map(|_| self.problem.registers.len() as u32 + acquire)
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
            self.follow_in_time(&syncs, later, history.start(registers.op(later)))?;
        }
        self.program_order(graph, &previous)?;

        for acquire in likely.iter().copied().filter(|&node| is_sync(node)) {
            if let (Some(lapse), Some(from)) = (self.lapse_of(acquire), self.locks.calls.lapse(acquire)) {
                self.formula.order_totally(graph + lapse);
                self.formula.edge(graph + acquire, graph + lapse);
                self.follow_in_time(&syncs, lapse, from)?;
            }
        }
        Ok(())
    }

    fn follow_in_time(&mut self, syncs: &[u32], later: u32, start: i64) -> Result<(), Stop> {
        let graph = self.sync_graph();
        for &earlier in syncs.iter().rev().filter(|&&earlier| self.locks.calls.deadline(earlier) < start) {
            self.formula.edge_if(self.happened[earlier as usize], graph + earlier, graph + later);
        }
        self.formula.account(syncs.len())
    }

    pub(super) fn lock_faults(&mut self) -> Result<Vec<LockFault>, Stop> {
        let Problem { scope, registers, .. } = self.problem;
        if !scope.model.is_synchronised() {
            return Ok(Vec::new());
        }

        let (mut faults, effective) = self.replay_locks();
        let mut givers: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
        for sync in effective {
            let call = self.locks.calls.of(sync);
            let Some(role) = role(scope.model, call.function, registers.key(sync)) else { continue };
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

    /// The faults of the assignment's order, and the calls that take part in happens-before. To find many faults at once, an acquire
    /// drives out the holds that are in its way. After that, a hold that seems to be missing proves nothing.
    fn replay_locks(&self) -> (Vec<LockFault>, Vec<u32>) {
        let (calls, graph, nodes) =
            (&self.locks.calls, self.sync_graph(), self.problem.registers.len() as u32);
        let syncs = calls.nodes.iter().copied().filter(|&node| self.has_happened(node));
        let places = syncs.flat_map(|node| [Some(node), self.lapse_of(node)]).flatten();

        let mut states = LockStates::new(calls);
        let (mut faults, mut effective, mut disturbed) = (Vec::new(), Vec::new(), FxHashSet::default());
        for node in crate::sort::sorted(places, |place| self.formula.position(graph + place)) {
            if node >= nodes {
                states.lapse(node - nodes, NEVER);
                continue;
            }

            let call = calls.of(node);
            while call.may_hold()
                && let Some(hold) = states.obstacle(node)
            {
                faults.push(LockFault::Overlap(hold, node));
                disturbed.insert(call.lock);
                states.end_hold(hold);
            }

            let is_exact = !disturbed.contains(&call.lock);
            match states.step(node) {
                Ok(LockEffect::Changes) => effective.push(node),
                // The assignment says that it happened, so it must change something.
                Ok(LockEffect::Nothing) if call.reply == LockReply::Unknown && is_exact => {
                    faults.push(LockFault::NoHold(node));
                }
                Ok(LockEffect::Nothing) => {}
                Err(LockMisfit::Held) => {
                    faults.extend(
                        states
                            .own_hold(node)
                            .map(|acquire| LockFault::RefusedHolder { acquire, release: node }),
                    );
                }
                Err(LockMisfit::NotHeld) if is_exact => faults.push(LockFault::NoHold(node)),
                Err(LockMisfit::NotHeld) => {}
                Err(LockMisfit::Fence) => {
                    let last = states.last_fenced(call.lock).filter(|_| is_exact);
                    faults.extend(last.map(|last| LockFault::Fence(last, node)));
                    states.begin_hold(node);
                }
            }
        }
        (faults, effective)
    }

    pub(super) fn forbid_lock_fault(&mut self, fault: LockFault) -> Result<(), Stop> {
        match fault {
            LockFault::Overlap(first, second) => {
                self.end_between(first, second);
                self.end_between(second, first);
            }
            LockFault::RefusedHolder { acquire, release } => self.end_between(acquire, release),
            LockFault::NoHold(node) => self.require_hold(node)?,
            LockFault::Fence(first, second) => {
                let mut clause = vec![!self.is_earlier(first, second)];
                let calls = &self.locks.calls;
                if calls.fence(first) == calls.fence(second) && calls.of(second).mode == LockMode::Shared {
                    clause.extend(self.open_holds(self.locks.acquires(second).to_vec(), second)?);
                }
                self.formula.add(&clause);
            }
            LockFault::Handover(give, take) => {
                let mut clause = vec![!self.happened[give as usize], !self.happened[take as usize]];
                clause.extend([!self.is_earlier(give, take), self.formula.before(give, take)]);
                clause.extend(self.lapses_before(give)?);
                clause.extend(self.lapses_before(take)?);
                self.formula.add(&clause);
            }
        }
        self.formula.account(0)
    }

    fn is_earlier(&mut self, first: u32, second: u32) -> Lit {
        let graph = self.sync_graph();
        self.formula.before(graph + first, graph + second)
    }

    /// If an acquire is before another call, so is the end of its hold.
    fn end_between(&mut self, acquire: u32, later: u32) {
        let graph = self.sync_graph();
        let mut clause = vec![!self.is_earlier(acquire, later)];
        for node in [acquire, later].into_iter().filter(|&node| self.problem.is_optional(node)) {
            clause.push(!self.happened[node as usize]);
        }

        for release in self.locks.releases(acquire) {
            let (is_in_time, happened) = (self.is_earlier(release, later), self.happened[release as usize]);
            if happened == self.formula.truth && self.locks.calls.of(acquire).is_grant() {
                clause.push(is_in_time);
                continue;
            }

            let ends_hold = self.formula.choice(false);
            self.formula.add(&[!ends_hold, happened]);
            self.formula.add(&[!ends_hold, is_in_time]);
            self.formula.edge_if(ends_hold, graph + acquire, graph + release);
            clause.push(ends_hold);
        }

        if let Some(lapse) = self.lapse_of(acquire) {
            clause.push(self.is_earlier(lapse, later));
        }
        self.formula.add(&clause);
    }

    /// A refused acquire finds a hold that excludes it. A release finds that of its process, or else comes late.
    fn require_hold(&mut self, node: u32) -> Result<(), Stop> {
        let (calls, call) = (&self.locks.calls, self.locks.calls.of(node));
        let is_wanted = |&acquire: &u32| {
            let hold = calls.of(acquire);
            hold.user == call.user || call.function == Function::Acquire && hold.mode.excludes(call.mode)
        };

        let mut clause =
            self.open_holds(self.locks.acquires(node).iter().copied().filter(is_wanted).collect(), node)?;
        clause.push(!self.happened[node as usize]);
        clause.extend(self.lapses_before(node)?);
        self.formula.add(&clause);
        Ok(())
    }

    /// For each of the acquires whose hold may be open at a place, a literal that says so.
    fn open_holds(&mut self, acquires: Vec<u32>, place: u32) -> Result<Vec<Lit>, Stop> {
        self.formula.account(acquires.len())?;
        Ok(acquires.into_iter().filter_map(|acquire| self.open_hold(acquire, place)).collect())
    }

    fn open_hold(&mut self, acquire: u32, place: u32) -> Option<Lit> {
        let (graph, releases) = (self.sync_graph(), self.locks.releases(acquire));
        let is_over = |&release: &u32| {
            !self.problem.is_optional(release)
                && self.formula.reaches(graph + acquire, graph + release)
                && self.formula.reaches(graph + release, graph + place)
        };
        if acquire == place
            || self.formula.reaches(graph + place, graph + acquire)
            || releases.iter().any(is_over)
        {
            return None;
        }

        let (is_open, has_begun) = (self.formula.choice(false), self.is_earlier(acquire, place));
        self.formula.add(&[!is_open, self.happened[acquire as usize]]);
        self.formula.add(&[!is_open, has_begun]);
        for release in releases {
            let is_between = [self.is_earlier(acquire, release), self.is_earlier(release, place)];
            self.formula.add(&[!is_open, !self.happened[release as usize], !is_between[0], !is_between[1]]);
        }
        if let Some(lapse) = self.lapse_of(acquire) {
            let has_lapsed = self.is_earlier(lapse, place);
            self.formula.add(&[!is_open, !has_lapsed]);
        }
        Some(is_open)
    }

    /// For a release that returned: literals that each say that the last hold of its process has lapsed before it.
    fn lapses_before(&mut self, release: u32) -> Result<Vec<Lit>, Stop> {
        let call = self.locks.calls.of(release);
        let mut literals = Vec::new();
        if call.function != Function::Release
            || call.reply != LockReply::Returned
            || !self.locks.calls.has_features
        {
            return Ok(literals);
        }

        // A granted acquire supersedes the granted ones before it.
        let mut own = self.locks.own_acquires(release).to_vec();
        own.retain(|&acquire| acquire < release);
        let last_grant = own.iter().copied().rfind(|&acquire| self.locks.calls.of(acquire).is_grant());
        own.retain(|&acquire| Some(acquire) == last_grant || !self.locks.calls.of(acquire).is_grant());

        for &acquire in &own {
            let Some(lapse) = self.lapse_of(acquire) else { continue };
            let Some(is_late) = self.open_hold(acquire, lapse) else { continue };
            let has_lapsed = self.is_earlier(lapse, release);
            self.formula.add(&[!is_late, has_lapsed]);

            for &other in &own {
                let is_between = [self.is_earlier(acquire, other), self.is_earlier(other, release)];
                self.formula.add(&[!is_late, !self.happened[other as usize], !is_between[0], !is_between[1]]);
            }
            self.formula.account(own.len())?;
            literals.push(is_late);
        }
        Ok(literals)
    }
}
