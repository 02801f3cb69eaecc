//! A register that changed to a value more often than the value was stored.
//!
//! The certificate lists pairs of operations that every view has in this order, and then stores of the value.
//! The first of a pair leaves or finds another value, and the second finds this one. So a store lies in the
//! *gap* between them, and no store lies in two gaps. There must be as many stores as gaps, not counting
//! those that the model's order puts outside all gaps.

use super::certain_read;
use crate::certificate::verify::Case;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::certificate::verify::registers::{read_of, write_of};
use crate::history::{KeyId, OpId, Outcome, Value};
use rustc_hash::FxHashSet;

/// Checks that the named stores are all that could explain the changes, and that they are too few.
pub(super) fn check(case: &Case<'_>, read: OpId, with: &[OpId]) -> Result<(), Fault> {
    let (key, value) = certain_read(case, read)?;
    if !case.model.is_one_view() || case.has_levels() {
        return refuted(format!("{} does not put all operations on a key into one order", case.model));
    }

    let is_store = |op: &OpId| write_of(case.history, *op) == Some((key, value));
    let (stores, mut chain): (Vec<OpId>, Vec<OpId>) = with.iter().copied().partition(is_store);
    chain.push(read);
    let gaps = gaps(case, (key, value), &chain)?;

    let named: FxHashSet<OpId> = stores.into_iter().collect();
    let possible: FxHashSet<OpId> =
        case.writers(key, value).filter(|&store| !is_outside(case, store, gaps)).collect();
    if let Some(store) = possible.symmetric_difference(&named).min() {
        return refuted(format!(
            "it is wrong about whether operation {store} may have stored the value in time"
        ));
    }
    if possible.len() >= gaps.len() {
        return refuted(format!("{} stores are enough for {} changes", possible.len(), gaps.len()));
    }
    Ok(())
}

/// The pairs of operations between which the register changed to the value.
fn gaps<'a>(case: &Case<'_>, cell: (KeyId, Value), chain: &'a [OpId]) -> Result<&'a [[OpId; 2]], Fault> {
    let history = case.history;
    if let Some(pair) = chain.windows(2).find(|pair| !case.one_view_order(pair[0], pair[1])) {
        return refuted(format!("{} does not put operation {} before {}", case.model, pair[0], pair[1]));
    }
    let (gaps, []) = chain.as_chunks() else { return refuted("each change needs two operations") };

    for &[other, finder] in gaps {
        let after = write_of(history, other).or(read_of(history, other));
        let is_other = after.is_some_and(|(key, value)| key == cell.0 && value != cell.1);
        if !is_other || history.outcome(other) != Outcome::Ok || certain_read(case, finder)? != cell {
            return refuted(format!("operations {other} and {finder} show no change to the value"));
        }
    }
    Ok(gaps)
}

/// Whether every view has a store after some of the gaps, and before the others.
fn is_outside(case: &Case<'_>, store: OpId, gaps: &[[OpId; 2]]) -> bool {
    let is_over = |gap: &[OpId; 2]| case.one_view_order(gap[1], store);
    let (earlier, later) = gaps.split_at(gaps.partition_point(is_over));
    earlier.last().is_none_or(is_over) && later.first().is_none_or(|gap| case.one_view_order(store, gap[0]))
}
