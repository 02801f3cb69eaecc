//! Looks for a violation among the writes and the reads that name their sources.
//!
//! Leaving out a read, or the comparison of a cas, only removes constraints. So a violation of the rest is one of the history, and it is
//! found in polynomial time however hard the other reads are. Nothing follows if the rest is consistent.

use super::table::{Found, Question};
use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::problem::reads_from::{Kind, Parts, UNKNOWN};

/// A violation, if these operations show one.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn refute(asked: Question<'_>) -> Found {
    let Question { table, scope, registers, .. } = asked;
    let is_known = |node: u32| registers.kind(node) == Kind::Read && registers.source(node) != UNKNOWN;
    let is_certain = |&node: &u32| registers.kind(node) != Kind::Read && !registers.is_optional(node);

    let nodes: Vec<u32> = registers.nodes().filter(|node| is_known(*node) || is_certain(node)).collect();
    let source = |node: u32| is_known(node).then(|| registers.source(node));
    let part = Parts::new(registers, registers.sources.all()).assuming(&nodes, source);

    let scope = Scope { witness: false, ..scope };
    Ok(match (Question { scope, registers: &part, ..asked }).saturate(table.rows)? {
        Some(Finding { evidence: Err(refutation), .. }) if registers.cas > 0 => {
            Some(Finding::suspects(refutation.named()))
        }
        found => found.filter(|found| found.evidence.is_err()),
    })
}
