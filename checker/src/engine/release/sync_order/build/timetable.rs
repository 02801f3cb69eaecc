//! When each call on a lock is expected: its turn, and the span in which it can take effect.

use super::super::syncs::Syncs;
use super::queue::Turn;
use crate::history::{Function, NEVER};
use crate::problem::reads_from::{LockCalls, Moments, NONE};
use crate::sort;
use crate::spec::lock_rules::LockReply;
use tribunal_base::csr::Csr;

pub(super) struct Timetable<'a> {
    syncs: &'a Syncs<'a>,
    calls: &'a LockCalls<'a>,
    moments: &'a Moments,
    /// By rank: the next release of its process on its lock, and the next one that returned. [`NONE`] if the process gets the lock
    /// before that.
    next_releases: Vec<[u32; 2]>,
}

impl<'a> Timetable<'a> {
    pub(super) fn new(syncs: &'a Syncs<'a>, moments: &'a Moments) -> Self {
        let calls = syncs.calls;
        let mut next_releases = Vec::new();
        if !calls.is_plain {
            let mut next = vec![[NONE; 2]; calls.users];
            for &node in calls.nodes.iter().rev() {
                let call = calls.of(node);
                let next = &mut next[call.user as usize];
                next_releases.push(*next);
                match (call.function, call.reply) {
                    (Function::Release, LockReply::Unknown) => next[0] = node,
                    (Function::Release, _) => *next = [node; 2],
                    _ if call.is_grant() => *next = [NONE; 2],
                    _ => {}
                }
            }
            next_releases.reverse();
        }
        Self { syncs, calls, moments, next_releases }
    }

    /// A plain hold is best kept short. But a refusal needs a hold, and a lease needs time, so then each call waits until it is due.
    pub(super) fn turn(&self, node: u32) -> Turn {
        let op = self.calls.registers.op(node);
        if self.calls.has_features {
            let is_grant = self.calls.of(node).is_grant();
            return (self.due(node), if is_grant { self.first_end(node) } else { self.due(node) }, op);
        }
        let last = self.syncs.partner(self.calls.rank(node)).map_or(node, |partner| partner.max(node));
        (self.moments.of(node), self.moments.of(last), op)
    }

    /// The end of a call. Without times, a call lasts until the next one of its process.
    pub(super) fn due(&self, node: u32) -> i64 {
        let (history, chains) = (self.calls.history, &self.calls.registers.chains);
        if history.is_timed() {
            history.end(self.calls.registers.op(node))
        } else if self.calls.of(node).function == Function::Acquire
            || node + 1 == chains.range(chains.of(node)).end
        {
            self.moments.of(node)
        } else {
            self.moments.of(node + 1)
        }
    }

    /// The start of a call.
    pub(super) fn start(&self, node: u32) -> i64 {
        let history = self.calls.history;
        if history.is_timed() { history.start(self.calls.registers.op(node)) } else { self.moments.of(node) }
    }

    /// The first time at which the hold of a granted acquire can end by a later release, or by itself.
    pub(super) fn first_end(&self, acquire: u32) -> i64 {
        let release = self.next_release(acquire, 0).map(|release| self.start(release));
        release.into_iter().chain(self.calls.lapse(acquire)).min().unwrap_or(NEVER)
    }

    /// The next release of an acquire's process that returned.
    pub(super) fn next_return(&self, acquire: u32) -> Option<u32> {
        self.next_release(acquire, 1)
    }

    fn next_release(&self, acquire: u32, which: usize) -> Option<u32> {
        Some(self.next_releases.get(self.calls.rank(acquire))?[which]).filter(|&release| release != NONE)
    }

    /// The calls that returned, by their deadlines.
    pub(super) fn by_deadline(&self) -> Agenda {
        let returned = self.featured().filter(|&node| self.calls.of(node).reply != LockReply::Unknown);
        Agenda::new(1, &sort::sorted(returned, |node| self.calls.deadline(node)), |_| 0)
    }

    /// The calls of each user, in program order.
    pub(super) fn by_user(&self) -> Agenda {
        Agenda::new(self.calls.users, &Vec::from_iter(self.featured()), |node| self.calls.of(node).user)
    }

    /// The granted acquires of each lock, by their turns.
    pub(super) fn grants(&self) -> Agenda {
        let grants = self.featured().filter(|&node| self.calls.of(node).is_grant());
        self.by_lock(&sort::sorted(grants, |node| self.due(node)))
    }

    /// The acquires of each lock that have fences, by those.
    pub(super) fn fences(&self) -> Agenda {
        let fenced = self.featured().filter(|&node| self.calls.fence(node).is_some());
        self.by_lock(&sort::sorted(fenced, |node| self.calls.fence(node).unwrap_or(0)))
    }

    fn featured(&self) -> impl Iterator<Item = u32> {
        self.calls.nodes.iter().copied().take_while(|_| self.calls.has_features)
    }

    fn by_lock(&self, nodes: &[u32]) -> Agenda {
        Agenda::new(self.calls.history.lock_count(), nodes, |node| self.calls.of(node).lock)
    }
}

/// Sorted lists of calls, whose beginnings are dropped as the calls are placed.
pub(super) struct Agenda {
    lists: Csr,
    dropped: Vec<usize>,
}

impl Agenda {
    fn new(lists: usize, nodes: &[u32], list_of: impl Fn(u32) -> u32) -> Self {
        Self {
            lists: Csr::new(lists, nodes.iter().map(|&node| (list_of(node), node))),
            dropped: vec![0; lists],
        }
    }

    /// A list from its first call that is not placed.
    pub(super) fn rest(&mut self, list: u32, is_placed: impl Fn(u32) -> bool) -> &[u32] {
        let (nodes, dropped) = (self.lists.of(list), &mut self.dropped[list as usize]);
        *dropped += nodes[*dropped..].iter().take_while(|&&node| is_placed(node)).count();
        &nodes[*dropped..]
    }
}
