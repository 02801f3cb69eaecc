//! Violations that the recorded details of one operation show: its version, or its refusal.

use tribunal_checker::certificate::{OneStep, Refutation};
use tribunal_claims::Rule;

/// The rule of such a refutation. It is the whole proof, because it is about all writes of a key.
pub(crate) fn rule(refutation: &Refutation) -> Option<Rule> {
    match refutation {
        Refutation::OneStep { kind: kind @ (OneStep::WrongVersion | OneStep::Refused), read, with } => {
            Some(Rule { rule: kind.name().into(), operation: *read, with: with.clone() })
        }
        _ => None,
    }
}
