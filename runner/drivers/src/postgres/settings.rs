//! Makes `--init-sql` hold for every statement.
//!
//! A pooler may give each transaction another session, and gives a session to other clients afterwards. There, a `SET` is repeated
//! for each transaction as `SET LOCAL`.

use crate::sql::{Settings, Syntax, first_statement};

/// The variables that describe a transaction. Each has a second one for its default.
const MODES: [&str; 3] = ["transaction_isolation", "transaction_read_only", "transaction_deferrable"];

/// For a session that a pooler may share.
pub(super) fn pooled(init: &[String]) -> Settings {
    let mut settings = Settings::default();
    let mut earlier = String::new();
    for statement in init.iter().flat_map(|statements| split(statements)) {
        let Some(set) = Set::parse(statement) else {
            // The statements of one query are one transaction.
            settings.of_session.push(format!("{earlier}{statement}"));
            continue;
        };

        if !set.is_mode {
            earlier += &format!("{}; ", set.of_transaction);
        }
        settings.of_transaction.push(set.of_transaction);
    }
    settings
}

/// For a session that belongs to its connection.
pub(super) fn direct(init: &[String]) -> Settings {
    let mut settings = Settings::default();
    for statement in init.iter().flat_map(|statements| split(statements)) {
        let Some(set) = Set::parse(statement) else {
            settings.of_session.push(statement.into());
            continue;
        };

        settings.of_session.push(set.of_session);
        // As behind a pooler, a mode overrides the one that `BEGIN` names.
        settings.of_transaction.extend(set.is_mode.then_some(set.of_transaction));
    }
    settings
}

/// The statements of one option. The server gets what is malformed, and says why.
fn split(mut text: &str) -> Vec<&str> {
    let mut statements = Vec::new();
    while !text.is_empty() {
        let statement = first_statement(text, Syntax::Postgres).unwrap_or(text);
        text = text.get(statement.len() + 1..).unwrap_or_default();
        statements.extend(Some(statement.trim()).filter(|statement| !statement.is_empty()));
    }
    statements
}

/// A `SET` in its two forms.
struct Set {
    of_session: String,
    of_transaction: String,
    /// It sets the isolation level, or another mode of transactions.
    is_mode: bool,
}

impl Set {
    fn parse(statement: &str) -> Option<Self> {
        let code = Syntax::Postgres.without_comments(first_statement(statement, Syntax::Postgres).ok()?);
        let rest = after(&code, "SET ")?;

        let unscoped = after(rest, "SESSION ").or_else(|| after(rest, "LOCAL "));
        let rest = unscoped.filter(|rest| after(rest, "AUTHORIZATION ").is_none()).unwrap_or(rest);
        let rest = after(rest, "CHARACTERISTICS AS ").unwrap_or(rest);
        if after(rest, "TRANSACTION ").is_some() {
            return Some(Self {
                of_session: format!("SET SESSION CHARACTERISTICS AS {rest}"),
                of_transaction: format!("SET {rest}"),
                is_mode: true,
            });
        }

        // A default applies only to later transactions.
        let mode = after(rest, "default_").unwrap_or(rest);
        if after(rest, "default_transaction_").is_some()
            || MODES.iter().any(|name| after(rest, name).is_some())
        {
            return Some(Self {
                of_session: format!("SET default_{mode}"),
                of_transaction: format!("SET LOCAL {mode}"),
                is_mode: true,
            });
        }

        // CockroachDB's statement is about no session.
        after(rest, "CLUSTER ").is_none().then(|| Self {
            of_session: format!("SET {rest}"),
            of_transaction: format!("SET LOCAL {rest}"),
            is_mode: false,
        })
    }
}

/// The rest of a text that begins with these words, in any case.
fn after<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    let (first, rest) = text.split_at_checked(words.len())?;
    first.eq_ignore_ascii_case(words).then_some(rest)
}
