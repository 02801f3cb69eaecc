//! The claims about a violation that the recorded details of one operation show: its version, or its refusal.

use super::Claims;
use crate::subject::FEW;
use tribunal_checker::history::OpId;
use tribunal_claims::{At, Claim, Rule};

/// Claims the rule, shows its operations, and returns the one that it blames.
pub(super) fn add(rule: Rule, claims: &mut Claims<'_>) -> Option<OpId> {
    let operation = rule.operation;
    let mut shown: Vec<OpId> = rule.with.iter().copied().take(FEW).chain([operation]).collect();
    shown.sort_unstable();

    if !claims.assert(Claim::Rule(rule)) {
        return None;
    }
    claims.assert(Claim::Misfit { operation });
    claims.show(shown.into_iter().map(At::first));
    Some(operation)
}
