//! The claims about a register that changed to a value more often than the value was stored.
//!
//! The count is the whole proof. A counterexample would have every timeout and every read that took one.

use super::Claims;
use crate::subject::{FEW, Subject};
use tribunal_checker::certificate::{OneStep, Refutation};
use tribunal_checker::history::{History, OpId};
use tribunal_claims::{At, Claim, Rule};

/// The operations of the last two changes, beside the wrong one.
const LAST_CHANGES: usize = 3;

/// The rule, if it is about several changes. A single one is a stale read, for which there are better words.
pub(crate) fn rule(history: &History, refutation: &Refutation) -> Option<Rule> {
    let Refutation::OneStep { kind: kind @ OneStep::UsedUp, read, with } = refutation else { return None };

    // A user's type may be checked as a register, but its calls have no values to speak of.
    history.effect(*read).found?;

    let rule = Rule { rule: kind.name().into(), operation: *read, with: with.clone() };
    if stores(history, &rule).is_empty() { None } else { Some(rule) }
}

/// The stores that the rule counts. They are the last operations that it names.
pub(crate) fn stores<'a>(history: &History, rule: &'a Rule) -> &'a [OpId] {
    let value = history.effect(rule.operation).found;
    let others = rule.with.iter().take_while(|&&op| history.effect(op).left != value).count();
    &rule.with[others..]
}

/// Claims the rule, shows its last changes and stores, and returns the operation that it blames.
pub(super) fn add(subject: Subject<'_>, rule: Rule, claims: &mut Claims<'_>) -> Option<OpId> {
    let operation = rule.operation;
    let stores = stores(subject.history, &rule);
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
