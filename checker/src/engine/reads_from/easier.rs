//! Looks for a violation in the [easier](crate::engine::easier) parts of a history.

use super::table::{Found, Question};
use crate::engine::easier::{self, Reduction};
use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::history::OpId;
use crate::limits::Meter;
use crate::sort;

/// A violation of one key, client or stretch.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn refute(asked: Question<'_>) -> Found {
    let Question { table, scope, registers, meter } = asked;
    let expiries = registers.op.iter().filter_map(|&op| registers.holds.expiry(op));
    let mut ops = sort::sorted(registers.op.iter().copied().chain(expiries), |op| op);
    ops.dedup();
    let reductions = [Reduction::Keys, Reduction::Clients, easier::STRETCHES];

    let found = easier::refute(scope.history, &ops, &reductions, meter, |part, meter| {
        violation(asked, part, &meter.with_work(table.budgets.easier_part.work(part.len())))
    });

    // A part that a limit has ended looks like one without a violation.
    if found.is_none() {
        meter.check()?;
    }
    Ok(found)
}

/// A check passes over all operations of its history, so the part is copied.
fn violation(Question { table, scope, .. }: Question<'_>, ops: &[OpId], meter: &Meter) -> Option<Finding> {
    let history = &scope.history.subset(ops, &[]);
    let all = history.ops().collect();
    let scope = Scope { history, keep: Some(&all), witness: false, ..scope };

    let finding = super::decide(table, scope, meter).ok()?;
    let refutation = finding.evidence.as_ref().err()?.renamed(&|op| ops[op.index()]);
    Some(Finding { evidence: Err(refutation), ..finding })
}
