//! Shows whether the parts of a split history were read alike.

use super::{Assumption, AssumptionKind, Assumptions};
use crate::mapping::{Effect, Mapping, Rule};
use crate::names::Member;
use crate::words::answers::is_error;
use std::collections::BTreeSet;
use tribunal_history::history::History;

/// What the reader has found out from all rows of a history together, in a form that can be compared.
#[derive(Default, Debug)]
pub struct Inferences {
    /// The entries that have changed its records.
    pub applied: BTreeSet<String>,
    /// It has an unused field or another reading. Whether that deserves a warning depends on all rows.
    pub has_doubts: bool,
}

impl Inferences {
    /// Those of the reading that made this history.
    pub fn of(history: &History) -> Self {
        let mut found = Self::default();
        let Some(assumptions) = Assumptions::of(history) else { return found };
        found.has_doubts = !assumptions.unused.is_empty() || assumptions.alternatives().next().is_some();

        for assumption in assumptions.list.iter().filter(|assumption| is_applied(assumption)) {
            // Rules are in the order in which their records came, which differs from part to part.
            let mut entries = assumption.taken.mapping.clone();
            entries.rules.retain(|rule| !restates_unknown_outcome(rule));
            found.applied.extend(entries.rules.drain(..).map(|rule| format!("{rule:?}")));
            found.applied.extend((entries != Mapping::default()).then(|| format!("{entries:?}")));
        }
        found
    }
}

/// The others only name a doubt about what each record means by itself.
fn is_applied(assumption: &Assumption) -> bool {
    use AssumptionKind::{AbsentResult, Error, Failure, Level, UnusedField, UnusedRefusal};
    !assumption.is_default
        && !matches!(assumption.kind, AbsentResult | Error | Failure | Level | UnusedField | UnusedRefusal)
}

/// Whether a rule says what an error or a status means in any case. Only a few parts may have a timeout.
fn restates_unknown_outcome(rule: &Rule) -> bool {
    let is_about_outcome = |path: &str| {
        is_error(path)
            || matches!(Mapping::default().member_of(path), Some(Member::F | Member::Type | Member::Outcome))
    };
    rule.then == Effect { outcome: Some("info"), ..Effect::default() }
        && rule.when.iter().all(|(path, _)| is_about_outcome(path))
}
