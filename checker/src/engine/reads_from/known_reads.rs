//! Looks for a violation among the writes and the reads that name their sources.
//!
//! Leaving out a read, or the comparison of a cas, only removes constraints. So a violation of the rest is one of the history, and it is
//! found in polynomial time however hard the other reads are. Nothing follows if the rest is consistent.

use super::table::{Found, Question};
use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::problem::reads_from::Kind;

/// A violation, if these operations show one.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn refute(asked: Question<'_>) -> Found {
    let Question { table, scope, registers, .. } = asked;
    let part = registers.known_part(|kind| kind == Kind::Read);

    let scope = Scope { witness: false, ..scope };
    Ok(match (Question { scope, registers: &part, ..asked }).saturate(table.rows)? {
        Some(Finding { evidence: Err(refutation), .. }) if registers.cas > 0 => {
            Some(Finding::suspects(refutation.named()))
        }
        found => found.filter(|found| found.evidence.is_err()),
    })
}
