//! Cycles of the client-centric guarantees: what must be visible, and what that says of the arbitration.
//!
//! Walk along the edges and keep what is known about where the walk began, a write w:
//!
//! - at a **write** v: w is v, or before v in the arbitration (and, as long as the walk is a path, in every visible set that
//!   contains v);
//! - at a **read** r: w, or some write after it in the arbitration, is visible to r (on a path, w itself is visible).
//!
//! Reads-from leads from a write to a read that sees it. Program order leads on if a required guarantee says so: monotonic-writes
//! from write to write, read-your-writes from write to read, monotonic-reads from read to read, and writes-follow-reads from read
//! to write and from the read of a cas to its write. In the arbitration, the source of a cas is always before the cas, a write
//! is before the later writes of its process to its key, and an overwritten write is before the write that overwrites it. These
//! steps are not part of a path, because they say nothing about visible sets.
//!
//! A walk that comes back to its first write shows a cycle of the arbitration. A path from a write to a read of its key's initial
//! state contradicts that read.

use super::{Facts, unjustified};
use crate::certificate::verify::fault::{Fault, refuted};
use crate::evidence::{Edge, Why, rules};
use crate::history::OpId;
use crate::model::Guarantees;

/// Checks that the cycle is a cycle of the arbitration, or contradicts a read of the initial state.
pub(super) fn check(
    facts: &Facts<'_>,
    guarantees: Guarantees,
    edges: &[Edge],
    lemmas: &[Edge],
) -> Result<(), Fault> {
    let session = Session { facts, guarantees };
    for edge in edges.iter().chain(lemmas) {
        session.edge(edge)?;
    }
    let rotations = (0..edges.len()).map(|first| [&edges[first..], &edges[..first]].concat());
    for rotation in rotations {
        let (first, rest) = rotation.split_first().expect("a cycle has an edge");
        let initial =
            matches!(first.why, Why::Derived { rule: rules::READS_INITIAL | rules::READS_OLDER, .. });
        if initial && session.walk(first.to, rest, false).is_some_and(|at| at.read) {
            return Ok(());
        }
        let begins = facts.writes(first.from);
        if begins && session.walk(first.from, &rotation, true).is_some_and(|at| at.write) {
            return Ok(());
        }
    }
    refuted(format!("its orders do not follow from {guarantees}"))
}

/// What is known at an operation about where the walk began.
#[derive(Clone, Copy, Default)]
struct At {
    write: bool,
    read: bool,
}

struct Session<'a> {
    facts: &'a Facts<'a>,
    guarantees: Guarantees,
}

impl Session<'_> {
    /// Checks that the edge's reason holds.
    fn edge(&self, edge: &Edge) -> Result<(), Fault> {
        let facts = self.facts;
        let &Edge { from, to, ref why } = edge;
        let holds = match why {
            Why::ProgramOrder => facts.program(from, to),
            Why::ReadsFrom => facts.reads_from(from, to),
            Why::Derived { rule: rules::OVERWRITTEN, because } => {
                facts.overwriting(from, to, because).is_some() && self.sees(from, because)
            }
            Why::Derived { rule: rule @ (rules::READS_INITIAL | rules::READS_OLDER), because } => {
                facts.cannot_see(rule, from, to, because)
            }
            Why::Derived { rule: rules::LOWER_VERSION, because } => facts.lower_version(from, to, because),
            _ => false,
        };
        if holds { Ok(()) } else { unjustified(edge) }
    }

    /// Whether `way` is a path from a write to the read at its end.
    fn sees(&self, write: OpId, way: &[OpId]) -> bool {
        let mut at = At { write: true, read: false };
        let mut here = write;
        for &next in way {
            at = self.step(at, here, next, false);
            here = next;
        }
        at.read
    }

    /// Walks from a write along edges, either in the arbitration or as a path.
    fn walk(&self, write: OpId, edges: &[Edge], arbitration: bool) -> Option<At> {
        let mut at = At { write: true, read: false };
        for (place, edge) in edges.iter().enumerate() {
            debug_assert!(place > 0 || edge.from == write);
            at = match edge.why {
                Why::ProgramOrder | Why::ReadsFrom => self.step(at, edge.from, edge.to, arbitration),
                Why::Derived { rule: rules::OVERWRITTEN | rules::LOWER_VERSION, .. } if arbitration => {
                    At { write: at.write, read: false }
                }
                _ => return None,
            };
        }
        Some(at)
    }

    fn step(&self, at: At, from: OpId, to: OpId, arbitration: bool) -> At {
        let (facts, asked) = (self.facts, |guarantee| self.guarantees.contains(guarantee));
        let (program, reads, writes) = (facts.program(from, to), facts.reads(to), facts.writes(to));
        let reads_from = facts.reads_from(from, to);
        let read = reads
            && (at.write && reads_from
                || program && at.write && asked(Guarantees::READ_YOUR_WRITES)
                || program && at.read && asked(Guarantees::MONOTONIC_READS));
        let write = writes
            && (at.write && arbitration && (reads_from || program && facts.same_key(from, to))
                || program && at.write && asked(Guarantees::MONOTONIC_WRITES)
                || program && at.read && asked(Guarantees::WRITES_FOLLOW_READS)
                || read && asked(Guarantees::WRITES_FOLLOW_READS));
        At { write, read }
    }
}
