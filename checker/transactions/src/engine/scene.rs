//! The input of a check: a history, the sources of its reads, and a level. Also the edges that the level's strength adds.
//!
//! A node of a graph is a transaction, or one of its two halves where the level distinguishes them: its snapshot (when it
//! reads) and its commit. Then everything that a level forbids is a cycle:
//!
//! | | read from, base | versions | replaced |
//! |---|---|---|---|
//! | serializable, parallel snapshot | one node a transaction | | |
//! | snapshot isolation | commit → snapshot | commit → snapshot | snapshot → commit |
//! | generalized | commit → snapshot; commit → commit | commit → snapshot | snapshot → commit |
//! | prefix consistency | commit → snapshot | commit → commit | snapshot → commit |
//!
//! Real time is a chain of moments in the order of the ends. A commit enters the chain, and a start leaves it. So real time needs
//! O(n) edges.

use crate::graph::{Edge, Why};
use crate::history::{Action, History, NEVER, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};
use crate::sources::{NONE, Presence, Read, Sources};
use tribunal_base::sort::Sort;

#[derive(Clone, Copy)]
pub(super) struct Scene<'a> {
    pub history: &'a History,
    pub sources: &'a Sources,
    pub level: Level,
    /// The committed transactions with a known end, by end.
    pub ended: &'a [u32],
}

impl<'a> Scene<'a> {
    /// Whether a read must return the last version before it. Under cursor stability this applies only to reads that hold a key
    /// which their transaction writes later.
    #[inline]
    pub(super) fn counts(self, read: Read) -> bool {
        if self.level.isolation() != Isolation::CursorStability {
            return true;
        }
        let op = self.history.all_ops()[read.at as usize];
        op.action == Action::ReadByCursor && self.sources.version_by(op.key, read.transaction).is_some()
    }

    /// Whether each transaction has two nodes.
    #[inline]
    pub(super) fn halves(self) -> bool {
        matches!(
            self.level.isolation(),
            Isolation::Snapshot | Isolation::GeneralizedSnapshot | Isolation::PrefixConsistency
        )
    }

    /// The node at which a transaction reads.
    #[inline]
    pub(super) fn snapshot(self, transaction: u32) -> u32 {
        if self.halves() { transaction * 2 } else { transaction }
    }

    /// The node at which its writes take effect.
    #[inline]
    pub(super) fn commit(self, transaction: u32) -> u32 {
        if self.halves() { transaction * 2 + 1 } else { transaction }
    }

    /// The node at which its writes are ordered after other versions.
    #[inline]
    pub(super) fn install(self, transaction: u32) -> u32 {
        let late = self.level.isolation() == Isolation::PrefixConsistency;
        if late { self.commit(transaction) } else { self.snapshot(transaction) }
    }

    /// The transaction of a node; `None` for moments.
    #[inline]
    pub(super) fn transaction(self, node: u32) -> Option<u32> {
        let transaction = if self.halves() { node / 2 } else { node };
        ((transaction as usize) < self.history.len()).then_some(transaction)
    }

    /// The number of nodes that are transactions or their halves. Moments come after them.
    pub(super) fn nodes_of_transactions(self) -> usize {
        self.history.len() * if self.halves() { 2 } else { 1 }
    }

    fn moment(self, at: usize) -> u32 {
        (self.nodes_of_transactions() + at) as u32
    }

    pub(super) fn nodes(self) -> usize {
        self.moment(if self.level.needs_times() { self.ended.len() } else { 0 }) as usize
    }

    /// How many transactions had ended before this one began. They are a prefix of `ended`.
    pub(super) fn ended_before(self, transaction: u32) -> usize {
        let start = self.history.start(transaction);
        self.ended.partition_point(|&other| self.history.end(other) < start)
    }

    /// Adds the edges of sessions and real time that the level's strength requires.
    pub(super) fn base(self, edges: &mut Vec<Edge>) {
        let history = self.history;
        if self.halves() {
            let inner = |t| Edge::new(self.snapshot(t), self.commit(t), Why::Inner);
            edges.extend(history.transactions().map(inner));
        }
        if self.level.strength() == Strength::Free {
            return;
        }
        let into = |transaction: u32| {
            let late = self.level.isolation() == Isolation::GeneralizedSnapshot;
            if late { self.commit(transaction) } else { self.snapshot(transaction) }
        };
        let mut last = vec![NONE; history.sessions() as usize];
        for transaction in history.transactions() {
            if self.sources.presence[transaction as usize] == Presence::No {
                continue;
            }
            let last = &mut last[history.session(transaction) as usize];
            if *last != NONE {
                edges.push(Edge::new(self.commit(*last), into(transaction), Why::Session));
            }
            if history.outcome(transaction) == TransactionOutcome::Committed {
                *last = transaction;
            }
        }
        if !self.level.needs_times() {
            return;
        }
        for (at, &transaction) in self.ended.iter().enumerate() {
            edges.push(Edge::new(self.commit(transaction), self.moment(at), Why::Time));
            if at > 0 {
                edges.push(Edge::new(self.moment(at - 1), self.moment(at), Why::Inner));
            }
        }
        for transaction in history.transactions() {
            let before = self.ended_before(transaction);
            if before > 0 && self.sources.presence[transaction as usize] != Presence::No {
                edges.push(Edge::new(self.moment(before - 1), into(transaction), Why::Time));
            }
        }
    }
}

/// The committed transactions with a known end, by end.
pub(super) fn by_end(history: &History) -> Vec<u32> {
    if !history.is_timed() {
        return Vec::new();
    }
    let known = |&t: &u32| history.outcome(t) == TransactionOutcome::Committed && history.end(t) != NEVER;
    let mut ended: Vec<(i64, u32)> =
        history.transactions().filter(known).map(|t| (history.end(t), t)).collect();
    ended.sort_by_rank();
    ended.into_iter().map(|(_, transaction)| transaction).collect()
}
