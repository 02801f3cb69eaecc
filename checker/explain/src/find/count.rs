//! The claims about a register that changed to a value more often than the value was stored.
//!
//! The count is the whole proof. A counterexample would have every timeout and every read that took one.

use super::Claims;
use crate::subject::{FEW, Subject};
use crate::used_up;
use tribunal_checker::history::OpId;
use tribunal_claims::{At, Claim, Rule};

/// The operations of the last two changes, beside the wrong one.
const LAST_CHANGES: usize = 3;

/// Claims the rule, shows its last changes and stores, and returns the operation that it blames.
pub(super) fn add(subject: Subject<'_>, rule: Rule, claims: &mut Claims<'_>) -> Option<OpId> {
    let operation = rule.operation;
    let stores = used_up::stores(subject.history, &rule);
    let changes = &rule.with[..rule.with.len() - stores.len()];

    let mut shown = vec![operation];
    shown.extend(changes.iter().rev().take(LAST_CHANGES));
    shown.extend(stores.iter().rev().take(FEW));
    shown.sort_unstable();

    if !claims.assert(Claim::Rule(rule)) {
        return None;
    }
    claims.assert(Claim::Misfit { operation });
    claims.show(shown.into_iter().map(At::first));
    Some(operation)
}
