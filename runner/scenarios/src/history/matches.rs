//! The rows that each change matches in a serial run, where the state before every statement is known.

use super::transactions::Transaction;
use crate::statement::{Change, Expression, Statement};
use std::collections::BTreeMap;

type Rows = BTreeMap<i64, i64>;

/// For each [`Change`] of these committed transactions, by its start: the keys of its rows.
pub(super) fn in_serial_run(mut rows: Rows, transactions: &[Transaction<'_>]) -> BTreeMap<i64, Vec<i64>> {
    let mut matches = BTreeMap::new();
    let mut savepoints: Vec<(&String, Rows)> = Vec::new();

    for sent in transactions.iter().flat_map(|transaction| &transaction.statements) {
        match &sent.line.statement {
            Statement::Insert { rows: new, .. } if sent.changed() != Some(0) => {
                rows.extend(new.iter().copied());
            }
            Statement::Change(change) => _ = matches.insert(sent.event.start, apply(change, &mut rows)),
            Statement::Savepoint(name) => savepoints.push((name, rows.clone())),
            Statement::Release(name) => {
                savepoints.truncate(savepoints.iter().rposition(|saved| saved.0 == name).unwrap_or(0));
            }
            Statement::RollbackTo(name) => {
                if let Some(place) = savepoints.iter().rposition(|saved| saved.0 == name) {
                    savepoints.truncate(place + 1);
                    rows.clone_from(&savepoints[place].1);
                }
            }
            _ => {}
        }
    }
    matches
}

/// Makes a change, and returns the keys that it has found.
fn apply(change: &Change, rows: &mut Rows) -> Vec<i64> {
    let mut found = rows.clone();
    found.retain(|&key, value| change.filter.admits_key(key) && change.filter.admits_value(*value));

    for (&key, old) in &found {
        if change.removes {
            rows.remove(&key);
        }
        let new = match change.value {
            Some(Expression::Constant(value)) => value,
            Some(Expression::Plus(amount)) => old.saturating_add(amount),
            None => continue,
        };
        rows.insert(change.destination.unwrap_or(key), new);
    }
    found.into_keys().collect()
}
