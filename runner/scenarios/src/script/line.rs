//! One statement of a script, and what its words tell even if its meaning is not known.

use crate::expectation::is_error;
use crate::statement::Statement;

/// The verbs that act on the store's data, and leave their session as it is.
const DATA_VERBS: &[&str] = &[
    "select", "values", "table", "with", "explain", "insert", "update", "delete", "replace", "merge",
    "truncate", "create", "alter",
];

#[derive(Clone, Debug)]
pub(crate) struct Line {
    /// Where it begins in the text, from 1. A rollback that the text lacks has 0.
    pub(crate) number: usize,
    pub(crate) session: usize,
    /// What is sent: its text as it is written, without the `;`.
    pub(crate) sql: String,
    /// The same in lower case, without comments and with single spaces.
    pub(crate) code: String,
    pub(crate) statement: Statement,
    /// The result that it must have.
    pub(crate) expected: Option<String>,
}

impl Line {
    /// An error about it. `file` is the name of its script.
    pub(crate) fn error(&self, file: &str, message: &str) -> String {
        format!("{file}:{}: {message}", self.number)
    }

    pub(crate) fn expects_error(&self) -> bool {
        self.expected.as_deref().is_some_and(is_error)
    }

    /// Whether its first word is one of these.
    pub(crate) fn has_verb(&self, verbs: &[&str]) -> bool {
        words(&self.code).next().is_some_and(|verb| verbs.contains(&verb))
    }

    /// Whether it has one of these words. Strings count, because they may be run.
    pub(crate) fn mentions(&self, wanted: &[&str]) -> bool {
        words(&self.code).any(|word| wanted.contains(&word))
    }

    /// Whether it chooses the tables that names stand for in its session.
    pub(crate) fn chooses_schema(&self) -> bool {
        let is_lasting_set = self.has_verb(&["set"]) && self.may_change_session();
        self.has_verb(&["use"]) || is_lasting_set && self.mentions(&["search_path", "schema"])
    }

    /// Whether it may give another meaning to the statements of its session's later transactions.
    pub(crate) fn may_change_session(&self) -> bool {
        match self.statement {
            Statement::Setting => {
                let is_brief =
                    matches!(words(&self.code).nth(1), Some("local" | "transaction" | "constraints"));
                !is_brief && !self.has_verb(&["show"])
            }
            Statement::Other => {
                !self.has_verb(DATA_VERBS) || self.mentions(&["set_config", "temp", "temporary"])
            }
            _ => false,
        }
    }
}

/// The words of a text, without leading digits such as those of `/*!50000rename`.
pub(crate) fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_')
        .map(|word| word.trim_start_matches(|c: char| c.is_ascii_digit()))
        .filter(|word| !word.is_empty())
}
