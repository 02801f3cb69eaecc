//! The calls on locks that the solver's clauses range over.

use crate::history::{Function, History};
use crate::problem::reads_from::{LockCalls, Registers};
use crate::spec::lock_rules::LockReply;
use tribunal_base::csr::Csr;

pub(super) struct LockIndex<'a> {
    pub(super) calls: LockCalls<'a>,
    /// The acquires that may begin a hold, by lock and by user.
    of_lock: Csr,
    of_user: Csr,
    /// The releases that may end one, by user.
    releases: Csr,
}

impl<'a> LockIndex<'a> {
    pub(super) fn new(history: &'a History, registers: &'a Registers) -> Self {
        let calls = LockCalls::new(history, registers);
        let all = calls.nodes.iter().map(|&node| (calls.of(node), node));
        let acquires = all.clone().filter(|(call, _)| call.may_hold());
        let releases =
            all.filter(|(call, _)| call.function == Function::Release && call.reply != LockReply::Refused);

        Self {
            of_lock: Csr::new(history.lock_count(), acquires.clone().map(|(call, node)| (call.lock, node))),
            of_user: Csr::new(calls.users, acquires.map(|(call, node)| (call.user, node))),
            releases: Csr::new(calls.users, releases.map(|(call, node)| (call.user, node))),
            calls,
        }
    }

    pub(super) fn has_lapses(&self) -> bool {
        self.calls.nodes.iter().any(|&node| self.calls.lapse(node).is_some())
    }

    /// The acquires of a call's lock.
    pub(super) fn acquires(&self, node: u32) -> &[u32] {
        self.of_lock.of(self.calls.of(node).lock)
    }

    /// Those of its own process, in program order.
    pub(super) fn own_acquires(&self, node: u32) -> &[u32] {
        self.of_user.of(self.calls.of(node).user)
    }

    /// The releases that may end the hold of an acquire. After a granted acquire, the next release that returned is the last.
    pub(super) fn releases(&self, acquire: u32) -> Vec<u32> {
        let call = self.calls.of(acquire);
        let mut releases = Vec::new();
        for &release in self.releases.of(call.user) {
            let has_returned = self.calls.of(release).reply != LockReply::Unknown;
            if release > acquire || !has_returned {
                releases.push(release);
            }
            if release > acquire && has_returned && call.is_grant() {
                break;
            }
        }
        releases
    }
}
