//! What the versions of transactions say beside the order of each key's writers.

use super::{Asked, Step, Transaction, World};
use crate::record::{Outcome, Versions};

impl Transaction {
    fn changes(&self) -> bool {
        self.steps.iter().any(|(_, step)| step.is_change())
    }
}

impl World<'_> {
    fn version(&self, at: usize) -> Option<i64> {
        let own = &self.all[at];
        own.version.filter(|_| self.history.versions != Versions::None && own.outcome == Outcome::Ok)
    }

    /// Whether the version of a transaction that only reads allows this source of a key.
    pub(super) fn may_read(&self, asked: Asked<'_>, reader: usize, key: &str, source: Option<usize>) -> bool {
        let own = &self.all[reader];
        let Some(version) = self.version(reader).filter(|_| asked.details && !own.changes()) else {
            return true;
        };
        // These levels read each step from a state of its own.
        if ["read-committed", "cursor-stability", "monotonic-atomic-view"].contains(&asked.level) {
            let is_one_value = matches!(own.steps[..], [(_, Step::Read(_) | Step::Other(_))]);
            if !is_one_value || self.is_list(key) || self.is_counter(key) {
                return true;
            }
        }

        let writers = (0..self.all.len()).filter(|&at| self.all[at].writes(key));
        let greatest = writers.filter_map(|at| self.version(at)).filter(|&made| made <= version).max();
        match source {
            None => greatest.is_none(),
            Some(writer) => self.version(writer).is_none_or(|made| Some(made) == greatest),
        }
    }

    /// Strict serializability is linearizability, under which versions grow along the order. Gaps between them are not examined.
    pub(super) fn fits_versions(&self, asked: Asked<'_>, order: &[usize]) -> bool {
        let is_plain = |op: &crate::record::Op| {
            super::steps(op).iter().all(|step| ["r", "w", "d", "other"].iter().any(|name| step[0] == *name))
        };
        let mut recorded = self.history.ops.iter().chain(&self.history.failed);
        let are_registers = recorded.clone().all(is_plain);
        if !(asked.time && asked.level == "serializable") {
            return true;
        }

        let is_joint = are_registers || recorded.any(|op| op.f == "txn" && super::steps(op).len() > 1);
        let may_follow = |first: usize, second: usize| {
            let are_related = is_joint || self.all[first].steps[0].0 == self.all[second].steps[0].0;
            let versions = self.version(first).zip(self.version(second)).filter(|_| are_related);
            versions.is_none_or(|(earlier, later)| earlier + i64::from(self.all[second].changes()) <= later)
        };
        // With other steps, only two versions that contradict each other or the times are a violation.
        let is_ordered = |first: usize, second: usize| {
            are_registers
                || asked.details
                || self.history.machines.latest(self.all[first].times.1) < self.all[second].times.0
                || !may_follow(second, first)
        };
        order.iter().enumerate().all(|(place, &first)| {
            order[place + 1..].iter().all(|&second| may_follow(first, second) || !is_ordered(first, second))
        })
    }
}
