//! The claims about a violation that the recorded details of one operation show: its version, or its refusal.

use super::Claims;
use crate::subject::FEW;
use tribunal_checker::history::OpId;
use tribunal_claims::{At, Claim, Rule};

/// Claims the rule, shows its operations, and returns the one that it blames.
pub(super) fn add(rule: Rule, claims: &mut Claims<'_>) -> Option<OpId> {
    let shown = rule.with.iter().copied().take(FEW).chain([rule.operation]).collect();
    add_showing(rule, shown, claims)
}

/// The same, where the caller chooses the operations to show.
pub(super) fn add_showing(rule: Rule, mut shown: Vec<OpId>, claims: &mut Claims<'_>) -> Option<OpId> {
    let operation = rule.operation;
    shown.sort_unstable();

    if !claims.assert(Claim::Rule(rule)) {
        return None;
    }
    claims.assert(Claim::Misfit { operation });
    claims.show(shown.into_iter().map(At::first));
    Some(operation)
}
