//! The claims about a register that changed to a value more often than the value was stored.
//!
//! The count is the whole proof. A counterexample would have every timeout and every read that took one.

use super::{Claims, recorded};
use crate::subject::{FEW, Subject};
use crate::used_up;
use tribunal_checker::history::OpId;
use tribunal_claims::Rule;

/// The operations of the last two changes, beside the wrong one.
const LAST_CHANGES: usize = 3;

/// Claims the rule, shows its last changes and stores, and returns the operation that it blames.
pub(super) fn add(subject: Subject<'_>, rule: Rule, claims: &mut Claims<'_>) -> Option<OpId> {
    let stores = used_up::stores(subject.history, &rule);
    let changes = &rule.with[..rule.with.len() - stores.len()];

    let mut shown = vec![rule.operation];
    shown.extend(changes.iter().rev().take(LAST_CHANGES));
    shown.extend(stores.iter().rev().take(FEW));
    recorded::add_showing(rule, shown, claims)
}
