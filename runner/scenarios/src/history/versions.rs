//! Which rows each statement changed, and all values that a row may have had.
//!
//! A store says only how many rows it changed. They are known if that is none, or all that could match. A value that the store
//! computed is known from the transaction's next read of that row. A key that is only added to needs no such read: it is a counter.

use super::matches;
use super::transactions::{Outcome, Sent, Transaction};
use crate::script::{Script, ScriptError};
use crate::statement::{Change, Column, Conflict, Expression, Filter, Statement};
use std::collections::{BTreeMap, BTreeSet};

/// A value that a statement wrote, or tried to.
pub(super) struct Version {
    pub(super) key: i64,
    pub(super) value: Written,
    /// `None` for a row of the set-up.
    pub(super) transaction: Option<usize>,
    /// When its statement was sent. No result before that can show it.
    pub(super) start: i64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Written {
    Known(i64),
    /// The transaction did not read it back.
    Unread,
    /// The transaction read the row back, and did not find it.
    Vanished,
}

pub(super) struct Versions<'a> {
    pub(super) script: &'a Script,
    pub(super) transactions: &'a [Transaction<'a>],
    pub(super) all: Vec<Version>,
    /// The keys of all versions.
    pub(super) keys: BTreeSet<i64>,
    pub(super) counters: BTreeSet<i64>,
    /// For each [`Change`], by its start: the keys of the rows that it found. If it failed, those that it may have found.
    pub(super) targets: BTreeMap<i64, Vec<i64>>,
}

impl<'a> Versions<'a> {
    pub(super) fn find(script: &'a Script, transactions: &'a [Transaction<'a>]) -> Result<Self, ScriptError> {
        let initial =
            |(&key, &value)| Version { key, value: Written::Known(value), transaction: None, start: 0 };
        let all = script.initial.iter().map(initial).collect();
        let (keys, counters, targets) = Default::default();
        let mut versions = Self { script, transactions, all, keys, counters, targets };

        if script.is_serial {
            versions.targets = matches::in_serial_run(script.initial.clone(), transactions);
        }

        let mut changes = Vec::new();
        for (index, transaction) in transactions.iter().enumerate() {
            for (place, sent) in transaction.statements.iter().enumerate() {
                match &sent.line.statement {
                    Statement::Insert { rows, .. } => {
                        rows.iter()
                            .for_each(|&(key, value)| versions.add(key, Written::Known(value), index, sent));
                    }
                    Statement::Change(change) => {
                        changes.push((index, place, change));
                        let created =
                            change.destination.zip(change.value).filter(|_| sent.changed() != Some(0));
                        if let Some((key, value)) = created {
                            versions.add(key, written(transaction, place, key, value), index, sent);
                        }
                    }
                    _ => {}
                }
            }
        }
        versions.keys = versions.all.iter().map(|version| version.key).collect();

        // A change sees only what has ended before it does.
        changes.sort_by_key(|&(index, place, _)| transactions[index].statements[place].event.end);
        changes.iter().try_for_each(|&(index, place, change)| versions.add_change(index, place, change))?;
        changes
            .iter()
            .try_for_each(|&(index, place, change)| versions.find_counters(index, place, change))?;
        versions.check_overwrites()?;
        Ok(versions)
    }

    /// `REPLACE` and MySQL's upsert act on the row of any unique constraint.
    fn check_overwrites(&self) -> Result<(), ScriptError> {
        for sent in self.transactions.iter().flat_map(|transaction| &transaction.statements) {
            if let Statement::Insert { rows, conflict: Conflict::Overwrite } = &sent.line.statement
                && sent.changed().is_some()
                && !sent.line.code.replace(' ', "").contains("onconflict(")
                && rows.iter().any(|&(key, value)| self.may_collide(key, value))
            {
                let message =
                    "it is not known which row this statement replaced; give each row a value of its own";
                return Err(ScriptError::new(sent.line.number, message));
            }
        }
        Ok(())
    }

    /// What the statement that began at `start` wrote to a key.
    pub(super) fn written_by(&self, start: i64, key: i64) -> Option<Written> {
        self.all
            .iter()
            .find(|version| version.start == start && version.key == key)
            .map(|version| version.value)
    }

    /// All versions of a key. A transaction may be serialized after one that wrote later, so its results rule none out by their time.
    pub(super) fn of(&self, key: i64) -> impl Iterator<Item = &Version> {
        self.all.iter().filter(move |version| version.key == key)
    }

    /// Whether a row may conflict with another by its value.
    pub(super) fn may_collide(&self, key: i64, value: i64) -> bool {
        let may_be_equal =
            |version: &Version| [Written::Known(value), Written::Unread].contains(&version.value);
        self.script.table.as_ref().is_some_and(|table| table.has_unique_values)
            && self.all.iter().any(|version| version.key != key && may_be_equal(version))
    }

    /// The versions of a key that a statement which ended at `end` may have seen.
    pub(super) fn before(&self, key: i64, end: i64) -> impl Iterator<Item = &Version> {
        self.of(key).filter(move |version| version.start < end)
    }

    fn add(&mut self, key: i64, value: Written, transaction: usize, sent: &Sent<'_>) {
        self.all.push(Version { key, value, transaction: Some(transaction), start: sent.event.start });
    }

    fn add_change(&mut self, index: usize, place: usize, change: &Change) -> Result<(), ScriptError> {
        let transaction = &self.transactions[index];
        let sent = &transaction.statements[place];
        let known = self.targets.remove(&sent.event.start);
        let mut targets = known.unwrap_or_else(|| self.candidates(&change.filter, index, sent));

        let is_partial = match sent.changed() {
            Some(0) => {
                targets.clear();
                false
            }
            Some(changed) => changed < targets.len(),
            None => transaction.outcome == Outcome::Unknown && change.filter.point().is_none(),
        };
        if is_partial {
            return Err(ScriptError::new(
                sent.line.number,
                "it is not known which rows this statement changed; name one by its key",
            ));
        }

        if let (None, Some(value)) = (change.destination, change.value) {
            targets
                .iter()
                .for_each(|&key| self.add(key, written(transaction, place, key, value), index, sent));
        }
        self.targets.insert(sent.event.start, targets);
        Ok(())
    }

    /// The keys whose rows may have matched.
    fn candidates(&self, filter: &Filter, index: usize, sent: &Sent<'_>) -> Vec<i64> {
        let may_match = |version: &Version| match (version.value, version.transaction) {
            (Written::Known(value), _) => filter.admits_value(value),
            (_, Some(other)) if other != index && !filter.value.is_empty() => {
                self.transactions[other].outcome != Outcome::Aborted
            }
            _ => version.start != sent.event.start,
        };
        let keys = self.keys.iter().copied().filter(|&key| filter.admits_key(key));
        keys.filter(|&key| self.before(key, sent.event.end).any(may_match)).collect()
    }

    /// Makes a counter of each key to which a transaction committed a value that it did not read back.
    fn find_counters(&mut self, index: usize, place: usize, change: &Change) -> Result<(), ScriptError> {
        let transaction = &self.transactions[index];
        let sent = &transaction.statements[place];
        let is_unread =
            |version: &&Version| version.start == sent.event.start && version.value == Written::Unread;
        let is_addition = |statement: &Statement| {
            matches!(
                statement,
                Statement::Change(Change { destination: None, value: Some(Expression::Plus(_)), .. })
            )
        };

        for Version { key, .. } in
            self.all.iter().filter(is_unread).filter(|_| transaction.outcome != Outcome::Aborted)
        {
            let mut writers =
                self.script.lines.iter().map(|line| &line.statement).filter(|one| one.may_write(*key));
            if change.destination.is_some() || !writers.all(is_addition) {
                let message = "it is not known which value this statement wrote; read the row next, in the same transaction";
                return Err(ScriptError::new(sent.line.number, message));
            }
            self.counters.insert(*key);
        }
        Ok(())
    }
}

/// What the statement at this place of a transaction wrote to a key.
fn written(transaction: &Transaction<'_>, place: usize, key: i64, value: Expression) -> Written {
    if let Expression::Constant(value) = value {
        return Written::Known(value);
    }

    for later in &transaction.statements[place + 1..] {
        match (&later.line.statement, later.rows()) {
            (Statement::Select { columns, filter }, Some(rows))
                if filter.admits_key(key) && filter.value.is_empty() =>
            {
                let Some(value) = columns.iter().position(|&column| column == Column::Value) else {
                    continue;
                };
                let at = columns.iter().position(|&column| column == Column::Key);
                let is_its = |row: &&Vec<Option<i64>>| at.is_none_or(|at| row.get(at) == Some(&Some(key)));
                let found = rows.unwrap_or_default().iter().find(is_its).and_then(|row| *row.get(value)?);
                return found.map_or(Written::Vanished, Written::Known);
            }
            (statement, _) if statement.may_write(key) || matches!(statement, Statement::RollbackTo(_)) => {
                break;
            }
            _ => {}
        }
    }
    Written::Unread
}
