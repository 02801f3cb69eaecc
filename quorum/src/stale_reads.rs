//! The ways in which a read of a replicated register can return an old value.
//!
//! A write goes to all replicas, and completes when a write quorum has it. A replica keeps the newest version that it has received.
//! A read returns the newest version of one minimal read quorum. Versions are unique, and come from a read quorum or a
//! perfect clock.
//!
//! - A read can miss a completed write if and only if some read quorum and some write quorum are disjoint.
//! - A read can miss what an earlier read returned if and only if there are two minimal read quorums. One of them has a replica
//!   that the other lacks, and a write may reach that replica first. If a read stores its result at a write quorum before it
//!   returns, this is the first case again (Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", 1995).
//!
//! If neither can happen, the order of versions agrees with real time, so the register is linearizable.

use super::check::Witness;
use super::error::{Limits, Stopped};
use super::formula::Formula;
use super::intersect::shrunk_by;
use super::set::ReplicaSet;
use super::system::QuorumSystem;

/// A loop takes this many replicas between two looks at the clock. So a small system gets its examples even after a timeout.
const BATCH: usize = 64;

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
/// # Errors
///
/// When time runs out.
///
/// # Complexity
///
/// A few evaluations of the formulas for each replica.
pub fn stale_reads(
    system: &QuorumSystem,
    disjoint: Option<&Witness>,
    limits: &Limits,
) -> Result<Vec<StaleRead>, Stopped> {
    let all = ReplicaSet::full(system.replicas().len());
    let readers = disjoint.map_or(&all, |pair| &pair.quorums[0].members);
    let last_first = Vec::from_iter(readers.iter()).into_iter().rev();
    let read = shrunk_in_time(system.reads(), readers, last_first, limits)?;

    let stored = disjoint.map(|pair| pair.quorums[1].members.clone());
    let inverted = inversion(system, stored.clone().unwrap_or_default(), read.clone(), limits)?;
    let missed = stored.map(|stored| StaleRead { stored, late: ReplicaSet::new(), earlier_read: None, read });

    Ok(missed.into_iter().chain(inverted).collect())
}

/// Puts a read of another quorum before `read`, unless that is the only minimal one.
fn inversion(
    system: &QuorumSystem,
    mut stored: ReplicaSet,
    read: ReplicaSet,
    limits: &Limits,
) -> Result<Option<StaleRead>, Stopped> {
    let Some(others) = all_but_one_of(system, &read, limits)? else { return Ok(None) };
    let earlier_read = minimal_quorum(system.reads(), &others, &stored, limits)?;

    // No minimal quorum contains another, so the earlier read has a replica of its own.
    if earlier_read.is_disjoint(&stored)
        && let Some(own) = earlier_read.iter().find(|&replica| !read.contains(replica))
    {
        stored.insert(own);
    }

    let n = system.replicas().len();
    let write = minimal_quorum(system.writes(), &ReplicaSet::full(n), &stored, limits)?;
    let late = write.intersection(&stored.complement(n));
    Ok(Some(StaleRead { stored, late, earlier_read: Some(earlier_read), read }))
}

/// A read quorum that has all replicas except one member of `read`, if there is such a quorum.
fn all_but_one_of(
    system: &QuorumSystem,
    read: &ReplicaSet,
    limits: &Limits,
) -> Result<Option<ReplicaSet>, Stopped> {
    for replica in in_time(read.iter(), limits) {
        let others = ReplicaSet::from_iter([replica?]).complement(system.replicas().len());
        if system.reads().is_quorum(&others) {
            return Ok(Some(others));
        }
    }
    Ok(None)
}

/// A minimal quorum within `set`. The `preferred` replicas are the last to be dropped.
fn minimal_quorum(
    formula: &Formula,
    set: &ReplicaSet,
    preferred: &ReplicaSet,
    limits: &Limits,
) -> Result<ReplicaSet, Stopped> {
    let others = set.iter().filter(|&replica| !preferred.contains(replica));
    shrunk_in_time(formula, set, others.chain(preferred.iter()), limits)
}

fn shrunk_in_time(
    formula: &Formula,
    set: &ReplicaSet,
    order: impl Iterator<Item = usize>,
    limits: &Limits,
) -> Result<ReplicaSet, Stopped> {
    in_time(order, limits)
        .try_fold(set.clone(), |quorum, replica| Ok(shrunk_by(formula, &quorum, [replica?])))
}

/// The replicas, with an error where time has run out.
fn in_time(
    replicas: impl Iterator<Item = usize>,
    limits: &Limits,
) -> impl Iterator<Item = Result<usize, Stopped>> {
    replicas.enumerate().map(|(done, replica)| {
        if done > 0 && done.is_multiple_of(BATCH) {
            limits.check()?;
        }
        Ok(replica)
    })
}
