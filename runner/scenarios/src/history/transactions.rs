//! Groups events into transactions. A statement outside one is a transaction of its own.

use crate::event::{Event, Reply};
use crate::script::{Line, Script};
use crate::statement::Statement;
use tribunal_runner::Error;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome {
    Committed,
    Aborted,
    Unknown,
}

pub(crate) struct Transaction<'a> {
    pub(crate) session: usize,
    /// The session's name. After an unknown outcome it gets a new one.
    pub(super) process: String,
    pub(crate) start: i64,
    pub(crate) end: i64,
    pub(crate) outcome: Outcome,
    pub(crate) statements: Vec<Sent<'a>>,
}

/// A statement with its result.
#[derive(Clone, Copy)]
pub(crate) struct Sent<'a> {
    pub(crate) line: &'a Line,
    pub(crate) event: &'a Event,
}

impl Sent<'_> {
    /// The number of rows that it changed, unless it failed.
    pub(super) fn changed(&self) -> Option<usize> {
        let Ok(Reply::Changed(rows)) = self.event.result else { return None };
        Some(usize::try_from(rows).unwrap_or(usize::MAX))
    }

    /// Its rows as integers, unless it failed. The error is a column that is neither an integer nor `NULL`.
    pub(super) fn rows(&self) -> Option<Result<Vec<Vec<Option<i64>>>, &str>> {
        let Ok(Reply::Rows(rows)) = &self.event.result else { return None };
        let rows = rows
            .iter()
            .map(|row| row.iter().map(|column| column.as_deref().map(integer).transpose()).collect());
        Some(rows.collect())
    }
}

/// A sum may come as a decimal number.
fn integer(text: &str) -> Result<i64, &str> {
    let whole = text.split_once('.').filter(|(_, fraction)| fraction.bytes().all(|digit| digit == b'0'));
    whole.map_or(text, |parts| parts.0).parse().map_err(|_| text)
}

impl Transaction<'_> {
    pub(super) fn overlaps(&self, start: i64, end: i64) -> bool {
        self.start < end && (start < self.end || self.outcome == Outcome::Unknown)
    }
}

/// The transactions in the order of their starts. One that was never asked to commit has not.
pub(crate) fn group<'a>(script: &'a Script, events: &'a [Event]) -> Vec<Transaction<'a>> {
    let mut transactions: Vec<Transaction<'a>> = Vec::new();
    let mut open: Vec<Option<usize>> = vec![None; script.sessions.len()];
    let mut names = script.sessions.clone();

    for event in events {
        let Some(line) = event.line.map(|line| &script.lines[line]) else { continue };
        let Event { session, start, end, .. } = *event;
        let begins = matches!(line.statement, Statement::Begin { .. });
        let is_alone = open[session].is_none() && !begins;
        if is_alone
            && matches!(line.statement, Statement::Setting | Statement::Maintenance | Statement::Rollback)
        {
            continue;
        }

        let index = *open[session].get_or_insert_with(|| {
            let process = names[session].clone();
            transactions.push(Transaction {
                session,
                process,
                start,
                end,
                outcome: Outcome::Aborted,
                statements: Vec::new(),
            });
            transactions.len() - 1
        });
        let transaction = &mut transactions[index];
        transaction.statements.push(Sent { line, event });
        transaction.end = end;

        if is_alone || matches!(line.statement, Statement::Commit) {
            transaction.outcome = match event.result {
                Ok(_) => Outcome::Committed,
                Err(Error::Refused(_)) => Outcome::Aborted,
                Err(_) => Outcome::Unknown,
            };
        }
        if transaction.outcome == Outcome::Unknown {
            names[session].push('\'');
        }
        if is_alone || line.statement.ends_transaction() || event.result.is_err() {
            open[session] = None;
        }
    }
    transactions
}
