//! Which warnings fail a job.

use super::Rule;
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_report::{Problem, ProblemKind, WarningKind};

/// The options `--deny-warnings` and `--allow`.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct WarningPolicy {
    pub denies: bool,
    pub allowed: Vec<WarningKind>,
}

impl WarningPolicy {
    /// The policy for the history of this name. The first of its rules that has `deny-warnings` decides that, and each adds to `allow`.
    #[must_use]
    pub fn for_history(&self, name: &str, rules: &[Rule]) -> Self {
        let rules = rules.iter().filter(|rule| (rule.matches)(name));
        let mut own = self.clone();
        own.allowed.extend(rules.clone().flat_map(|rule| &rule.allowed));

        own.denies = rules.clone().find_map(|rule| rule.denies_warnings).unwrap_or(self.denies);
        own
    }

    /// The problem that a warning of this kind causes.
    pub fn problem(&self, kind: WarningKind) -> Option<Problem> {
        if self.allowed.contains(&kind) {
            return None;
        }
        let cause = if kind.is_doubt() {
            format!("the warning `{kind}` leaves a pass in doubt")
        } else if self.denies {
            format!("the warning `{kind}` is denied")
        } else {
            return None;
        };

        let allow = Setting::allow(kind.name(), &format!("{kind:?}"));
        let message = Message::new(cause).help(say("if you expect it, add ") + allow);
        Some(Problem::new(ProblemKind::DeniedWarning, message))
    }
}
