//! The parts of a count that refutes a register.

use tribunal_checker::certificate::Refutation;
use tribunal_checker::history::{History, OpId};
use tribunal_claims::Rule;

/// The rule, if it is about several changes. A single one is a stale read, for which there are better words.
pub(crate) fn rule(history: &History, refutation: &Refutation) -> Option<Rule> {
    let Refutation::OneStep { kind, read, with } = refutation else { return None };
    if !kind.is_count() {
        return None;
    }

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
