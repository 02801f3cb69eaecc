//! The ways in which a read of a replicated register can return an old value.
//!
//! A write goes to all replicas, and completes when a write quorum has it. A replica keeps the newest version that it has received.
//! A read returns the newest version of one minimal read quorum. Versions come from a read quorum, or from a perfect clock.
//!
//! - A read can miss a completed write if and only if some read quorum and some write quorum are disjoint.
//! - A read can miss what an earlier read returned if and only if there are two minimal read quorums. One of them has a replica
//!   that the other lacks, and a write may reach that replica first. If a read stores its result at a write quorum before it
//!   returns, this is the first case again (Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", 1995).
//!
//! If neither can happen, the order of versions agrees with real time, so the register is linearizable.

use super::check::Witness;
use super::formula::Formula;
use super::intersect::{shrunk, shrunk_by};
use super::set::ReplicaSet;
use super::system::QuorumSystem;

/// The replicas of one write, and of a read that misses it.
#[derive(Clone, Debug)]
pub struct StaleRead {
    /// The replicas that have the write before any read begins.
    pub stored: ReplicaSet,
    /// The rest of its write quorum, which it reaches after the reads.
    pub late: ReplicaSet,
    /// The quorum of an earlier read that returns the write.
    pub earlier_read: Option<ReplicaSet>,
    /// The quorum of the read that misses it.
    pub read: ReplicaSet,
}

impl StaleRead {
    /// Whether the write has completed before the reads begin.
    #[must_use]
    pub fn is_after_write(&self) -> bool {
        self.late.is_empty()
    }
}

/// An example of each way that the system allows. If it allows both, the second example shows both.
///
/// `disjoint` is a read quorum and a write quorum without a common replica, if there are any.
///
/// # Complexity
///
/// A few evaluations of the formulas for each replica.
#[must_use]
pub fn stale_reads(system: &QuorumSystem, disjoint: Option<&Witness>) -> Vec<StaleRead> {
    let all = ReplicaSet::full(system.replicas().len());

    let missed = disjoint.map(|pair| StaleRead {
        stored: pair.quorums[1].members.clone(),
        late: ReplicaSet::new(),
        earlier_read: None,
        read: shrunk(system.reads(), &pair.quorums[0].members),
    });
    let inverted = match &missed {
        Some(missed) => inversion(system, missed.stored.clone(), missed.read.clone()),
        None => inversion(system, ReplicaSet::new(), shrunk(system.reads(), &all)),
    };

    missed.into_iter().chain(inverted).collect()
}

/// Puts a read of another quorum before `read`, unless that is the only minimal one.
fn inversion(system: &QuorumSystem, mut stored: ReplicaSet, read: ReplicaSet) -> Option<StaleRead> {
    let n = system.replicas().len();
    let all_but = |replica: usize| ReplicaSet::from_iter([replica]).complement(n);

    let others = read.iter().map(all_but).find(|others| system.reads().is_quorum(others))?;
    let earlier_read = minimal_quorum(system.reads(), &others, &stored);

    if earlier_read.is_disjoint(&stored) {
        // No minimal quorum contains another.
        stored.insert(earlier_read.iter().find(|&replica| !read.contains(replica))?);
    }

    let write = minimal_quorum(system.writes(), &ReplicaSet::full(n), &stored);
    let late = write.intersection(&stored.complement(n));
    Some(StaleRead { stored, late, earlier_read: Some(earlier_read), read })
}

/// A minimal quorum within `set`. The `preferred` replicas are the last to be dropped.
fn minimal_quorum(formula: &Formula, set: &ReplicaSet, preferred: &ReplicaSet) -> ReplicaSet {
    let others = set.iter().filter(|&replica| !preferred.contains(replica));
    shrunk_by(formula, set, others.chain(preferred.iter()))
}
