//! What the statements of one transaction observed and wrote, as steps of a history.
//!
//! | result | steps |
//! | --- | --- |
//! | rows | a read of the key, or a predicate read |
//! | `COUNT` | a count |
//! | `SUM`, `MIN`, `MAX` | the reads on which all states with that result agree |
//! | no row changed | no row matched |
//! | a row changed | it existed: a read if others give it only one value in the whole run, and otherwise a count of 1. Then its write |
//! | a row inserted | a read of nothing, and its write |
//! | a duplicate key | the row existed, as a transaction of its own, since the error ends this one |
//! | a rollback to a savepoint | the writes since then, as an aborted transaction of their own |
//! | a row inserted and removed again | the same for its writes, because the transaction commits nothing for that key |
//!
//! An optimistic store may show anything to a transaction that it will abort. So only the writes of an aborted one are kept.

use super::transactions::{Outcome, Sent, Transaction};
use super::versions::{Versions, Written};
use super::{Operation, name};
use crate::event::one_line;
use crate::expectation;
use crate::statement::{Aggregate, Change, Column, Conflict, Expression, Filter, Statement, Test};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_drivers::sql::Dialect;
use tribunal_runner::Error;

/// The most states of a table that are tried for an aggregate.
const STATES: usize = 4_096;

/// An error is why a result is impossible.
type Possible = Result<(), String>;

pub(super) struct Steps<'a> {
    versions: &'a Versions<'a>,
    index: usize,
    transaction: &'a Transaction<'a>,
    /// The store may count only the rows whose value differs afterwards.
    counts_differences: bool,
    steps: Vec<(Origin, Value)>,
    known: Known,
    /// The savepoints, each with the number of steps before it.
    savepoints: Vec<(&'a str, usize, Known)>,
    /// What it did outside its own transaction.
    others: Vec<Operation>,
    /// The statement that is being translated.
    sent: Sent<'a>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    Query,
    /// What a writing statement observed.
    Change,
    Write,
    /// A write to a key that had no row.
    Insertion,
}

impl Origin {
    fn writes(self) -> bool {
        matches!(self, Self::Write | Self::Insertion)
    }
}

/// What a transaction knows about rows.
#[derive(Clone, Default)]
struct Known {
    /// Its last write to each key; `None` for a delete.
    own: BTreeMap<i64, Option<Written>>,
    /// The rows that it has found.
    seen: BTreeSet<i64>,
}

impl<'a> Steps<'a> {
    /// The operations of the transaction at this index.
    pub(super) fn translate(versions: &'a Versions<'a>, index: usize, dialect: &Dialect) -> Vec<Operation> {
        let transaction = &versions.transactions[index];
        let mut this = Self {
            versions,
            index,
            transaction,
            counts_differences: dialect.name == "mysql",
            steps: Vec::new(),
            known: Known::default(),
            savepoints: Vec::new(),
            others: Vec::new(),
            sent: transaction.statements[0],
        };

        let mut impossible = None;
        for &sent in &transaction.statements {
            this.sent = sent;
            let counts = transaction.outcome == Outcome::Committed || sent.event.result.is_err();
            let reason = this.statement().err().filter(|_| counts);
            impossible = impossible.or(reason);
        }

        if transaction.outcome != Outcome::Aborted {
            versions.keys.iter().for_each(|&key| this.forget_transient(key));
        }

        let is_kept = |step: &(Origin, Value)| step.0.writes() || transaction.outcome != Outcome::Aborted;
        let steps: Vec<Value> = this.steps.into_iter().filter(is_kept).map(|step| step.1).collect();

        let Transaction { start, end, outcome, .. } = *transaction;
        this.others.push(Operation {
            process: transaction.process.clone(),
            start,
            end,
            outcome,
            steps,
            impossible,
        });
        this.others
    }

    fn statement(&mut self) -> Possible {
        let Sent { line, event } = self.sent;
        if let Err(Error::Impossible(reason) | Error::Missing(reason)) = &event.result {
            return Err(one_line(reason));
        }

        match &line.statement {
            Statement::Insert { rows, conflict } => return self.insert(rows, *conflict),
            Statement::Change(change) => return self.change(change),
            _ if event.result.is_err() => {}
            Statement::Select { columns, filter } => return self.select(columns, filter),
            Statement::Count(filter) => return self.count(filter),
            Statement::Aggregate { function, column, filter } => {
                return self.aggregate(*function, *column, filter);
            }
            Statement::Savepoint(name) => {
                self.savepoints.push((name.as_str(), self.steps.len(), self.known.clone()));
            }
            Statement::Release(name) => self.savepoints.truncate(self.savepoint(name)?),
            Statement::RollbackTo(name) => self.roll_back(self.savepoint(name)?),
            _ => {}
        }
        Ok(())
    }

    fn select(&mut self, columns: &[Column], filter: &Filter) -> Possible {
        let mut found = BTreeMap::new();
        for row in self.rows(columns.len())? {
            let row: Vec<i64> =
                row.into_iter().collect::<Option<_>>().ok_or("a row has NULL where a value was written")?;
            let of = |kind| {
                columns
                    .iter()
                    .zip(&row)
                    .filter(move |(column, _)| **column == kind)
                    .map(|(_, &number)| number)
            };
            let key = of(Column::Key).next().or(filter.point()).unwrap_or_default();
            let value = of(Column::Value).next();

            if of(Column::Key).any(|copy| copy != key) {
                return Err(format!("the row with the key {key} has a column that nobody wrote"));
            }
            if !filter.admits_key(key) || value.is_some_and(|value| !filter.admits_value(value)) {
                return Err(format!("the row with the key {key} does not match the WHERE clause"));
            }
            if found.insert(key, value).is_some() {
                return Err(format!("two rows have the key {key}"));
            }
        }

        let keys: BTreeSet<i64> = self.keys(filter).into_iter().chain(found.keys().copied()).collect();
        if columns.contains(&Column::Value) && filter.point().is_none() && self.versions.counters.is_empty() {
            let rows: Map<String, Value> =
                found.iter().map(|(&key, &value)| (name(key), value.into())).collect();
            self.observe(json!(["rp", condition(&keys, filter), rows]), &keys);
            self.known.seen.extend(found.keys());
            return Ok(());
        }

        for key in keys {
            match found.get(&key) {
                Some(&Some(value)) => self.read(key, value),
                Some(None) => self.exists(key, filter),
                None => self.miss(key, filter),
            }
        }
        Ok(())
    }

    fn count(&mut self, filter: &Filter) -> Possible {
        let count = self.number()?.filter(|&count| count >= 0).ok_or("a count is NULL or negative")?;
        let keys = self.keys(filter);
        if count.unsigned_abs() > keys.len() as u64 {
            return Err(format!("the count is {count}, but no more than {} rows can match", keys.len()));
        }

        if self.versions.counters.is_empty() {
            self.observe(json!(["count", condition(&keys, filter), count]), &keys);
        }
        Ok(())
    }

    fn aggregate(&mut self, function: Aggregate, column: Column, filter: &Filter) -> Possible {
        let result = self.number()?;
        let keys: Vec<i64> = self.keys(filter).into_iter().collect();

        // Each state has a value for each key, or `None` where no row matches.
        let mut states: Vec<Vec<Option<i64>>> = vec![Vec::new()];
        for &key in &keys {
            let Some(values) = self.values(key, filter, true) else { return Ok(()) };
            if states.len() * (values.len() + 1) > STATES || self.versions.counters.contains(&key) {
                return Ok(());
            }
            let choices = values.iter().copied().map(Some).chain([None]);
            let longer = |state: &Vec<Option<i64>>| {
                choices.clone().map(|choice| [&state[..], &[choice]].concat()).collect::<Vec<_>>()
            };
            states = states.iter().flat_map(longer).collect();
        }

        let number = |(&key, value): (&i64, &Option<i64>)| {
            value.map(|value| if column == Column::Key { key } else { value })
        };
        states.retain(|state| function.of(keys.iter().zip(state).filter_map(number)) == result);
        let first = states.first().ok_or_else(|| {
            format!(
                "no rows that were written give the aggregate {}",
                expectation::written(&self.sent.event.result)
            )
        })?;

        for (place, &key) in keys.iter().enumerate() {
            match first[place] {
                _ if states.iter().any(|state| state[place] != first[place]) => {}
                Some(value) => self.read(key, value),
                None => self.miss(key, filter),
            }
        }
        Ok(())
    }

    fn insert(&mut self, rows: &[(i64, i64)], conflict: Conflict) -> Possible {
        let changed = self.sent.changed();
        let mut possible = Ok(());
        match (changed, conflict, rows) {
            (None, Conflict::Fail, &[(key, value)]) if self.sent.event.is_duplicate() => {
                return self.duplicate(key, value);
            }
            (None, ..) | (_, Conflict::Overwrite, _) => {}
            (Some(0), Conflict::Ignore, _) => {
                rows.iter().for_each(|&(key, value)| self.ignored(key, value));
                return Ok(());
            }
            (Some(changed), ..) if changed == rows.len() => rows.iter().for_each(|row| self.is_absent(row.0)),
            (Some(changed), ..) => {
                possible = Err(format!("an INSERT of {} changed {changed} rows", rows.len()));
            }
        }

        for &(key, value) in rows {
            let is_new = conflict != Conflict::Overwrite
                || self
                    .versions
                    .before(key, self.sent.event.end)
                    .all(|version| version.transaction == Some(self.index));
            self.write(key, Some(Written::Known(value)), is_new);
        }
        possible
    }

    /// A row was not inserted. That shows its key to exist, unless another constraint may be the cause.
    fn ignored(&mut self, key: i64, value: i64) {
        let has_conditions = self.versions.script.table.as_ref().is_some_and(|table| table.has_conditions);
        let may_be_rejected = has_conditions && self.sent.line.mentions(&["ignore"]);
        if !may_be_rejected && !self.versions.may_collide(key, value) {
            self.exists(key, &Filter::default());
        }
    }

    fn change(&mut self, change: &Change) -> Possible {
        let versions = self.versions;
        let start = self.sent.event.start;
        let targets = versions.targets.get(&start).map_or(&[][..], Vec::as_slice);
        let changed = self.sent.changed();

        if changed == Some(0) {
            self.found_nothing(change);
        }

        let mut possible = match changed {
            Some(changed) if changed > targets.len() => Err(format!(
                "a statement changed {changed} rows, but no more than {} can match",
                targets.len()
            )),
            _ => Ok(()),
        };
        for &key in targets {
            let destination = change.destination.unwrap_or(key);
            let written = change.value.and_then(|_| versions.written_by(start, destination));
            if written == Some(Written::Vanished) {
                possible = Err(format!(
                    "a transaction does not see the row with the key {destination}, which it has written"
                ));
            }

            match (change.value, written) {
                (Some(Expression::Plus(amount)), _) if versions.counters.contains(&destination) => {
                    self.steps.push((Origin::Write, json!(["inc", name(key), amount])));
                    continue;
                }
                _ if changed.is_none() => {}
                (Some(Expression::Plus(amount)), Some(Written::Known(sum))) => {
                    self.read(key, sum.saturating_sub(amount));
                }
                _ => self.exists(key, &change.filter),
            }
            if change.removes {
                self.write(key, None, false);
            }
            if change.destination.is_some() && changed.is_some() {
                self.is_absent(destination);
            }
            written
                .into_iter()
                .for_each(|written| self.write(destination, Some(written), change.destination.is_some()));
        }
        possible
    }

    fn found_nothing(&mut self, change: &Change) {
        let filter = &change.filter;
        let keys = self.keys(filter);
        let missed: Vec<i64> =
            keys.iter().copied().filter(|&key| !self.may_be_unchanged(key, change)).collect();

        if missed.len() == keys.len() && filter.point().is_none() && self.versions.counters.is_empty() {
            self.observe(json!(["rp", condition(&keys, filter), {}]), &keys);
        } else {
            missed.into_iter().for_each(|key| self.miss(key, filter));
        }
    }

    /// Whether an `UPDATE` may have found the row and not counted it, because it had the new value already.
    fn may_be_unchanged(&self, key: i64, change: &Change) -> bool {
        let is_same = match change.value {
            Some(Expression::Constant(value)) => {
                self.versions.of(key).any(|version| version.value == Written::Known(value))
            }
            value => value == Some(Expression::Plus(0)),
        };
        self.counts_differences && is_same && change.destination.is_none_or(|destination| destination == key)
    }

    /// A store may call a conflict with a concurrent writer a duplicate, and an index on the values may have caused it.
    fn duplicate(&mut self, key: i64, value: i64) -> Possible {
        let (start, end) = (self.transaction.start, self.sent.event.end);
        let is_rival = |(index, other): (usize, &Transaction<'_>)| {
            index != self.index
                && other.overlaps(start, end)
                && other.statements.iter().any(|sent| sent.line.statement.may_write(key))
        };
        let writes =
            self.versions.all.iter().filter(|version| version.value == Written::Known(value)).count();
        if writes > 1 || self.versions.transactions.iter().enumerate().any(is_rival) {
            return Ok(());
        }

        match self.known.own.get(&key) {
            Some(Some(_)) => {}
            Some(None) => {
                return Err(format!(
                    "the key {key} is a duplicate, although the transaction has deleted its row"
                ));
            }
            None => {
                let steps = self.existence(key, &Filter::default()).into_iter().collect();
                self.add_other("failed insert", start, Outcome::Committed, steps);
            }
        }
        Ok(())
    }

    fn savepoint(&self, name: &str) -> Result<usize, String> {
        self.savepoints
            .iter()
            .rposition(|savepoint| savepoint.0 == name)
            .ok_or_else(|| format!("the store knows a savepoint {name}, which does not exist"))
    }

    /// A store may release the locks of what it undoes. And reads after the first undone write may depend on that.
    fn roll_back(&mut self, savepoint: usize) {
        self.savepoints.truncate(savepoint + 1);
        let (_, length, known) = self.savepoints[savepoint].clone();
        self.known = known;

        let undone = self.steps.split_off(length);
        let before_writes = undone.iter().take_while(|step| !step.0.writes());
        self.steps.extend(before_writes.filter(|step| step.0 == Origin::Query).cloned());
        self.savepoints[savepoint].1 = self.steps.len();

        let writes = undone.into_iter().filter(|step| step.0.writes()).map(|step| step.1).collect();
        self.add_other("savepoint", self.transaction.start, Outcome::Aborted, writes);
    }

    /// Takes out the writes of a row that lived only inside the transaction, and the reads that may have seen them.
    fn forget_transient(&mut self, key: i64) {
        let key = name(key);
        let is_write = |step: &(Origin, Value)| step.0.writes() && step.1[1] == key;
        let (Some(first), Some(last)) =
            (self.steps.iter().position(is_write), self.steps.iter().rposition(is_write))
        else {
            return;
        };
        if self.steps[first].0 != Origin::Insertion || self.steps[last].1[0] != "d" {
            return;
        }

        let (writes, mut others): (Vec<_>, Vec<_>) = self.steps.drain(first..=last).partition(is_write);
        others.retain(|(origin, step)| origin.writes() || step[0] == "r" && step[1] != key);
        self.steps.splice(first..first, others);

        let writes = writes.into_iter().map(|step| step.1).collect();
        self.add_other(&format!("temporary row {key}"), self.transaction.start, Outcome::Aborted, writes);
    }

    /// It overlaps the session's transaction, so it needs a process of its own.
    fn add_other(&mut self, what: &str, start: i64, outcome: Outcome, steps: Vec<Value>) {
        let end = self.sent.event.end;
        let process = format!("{}'s {what} at {end}", self.transaction.process);
        self.others.push(Operation { process, start, end, outcome, steps, impossible: None });
    }

    fn read(&mut self, key: i64, value: i64) {
        self.known.seen.insert(key);
        self.push(json!(["r", name(key), value]));
    }

    /// The row of a key matched, with a value that the result does not show.
    fn exists(&mut self, key: i64, filter: &Filter) {
        let is_known = match self.known.own.get(&key) {
            Some(Some(Written::Known(value))) => filter.admits_value(*value),
            Some(own) => own.is_some(),
            None => filter.value.is_empty() && self.known.seen.contains(&key),
        };
        if !is_known && let Some(step) = self.existence(key, filter) {
            self.known.seen.insert(key);
            self.push(step);
        }
    }

    fn existence(&self, key: i64, filter: &Filter) -> Option<Value> {
        match self.values(key, filter, false).as_deref() {
            _ if self.versions.counters.contains(&key) => None,
            Some([only]) => Some(json!(["r", name(key), only])),
            _ if !self.versions.counters.is_empty() => None,
            _ => Some(json!(["count", key_condition(key, filter), 1])),
        }
    }

    /// The row of a key did not match.
    fn miss(&mut self, key: i64, filter: &Filter) {
        let has_counters = !self.versions.counters.is_empty();
        if filter.value.is_empty() && (filter.point().is_some() || has_counters) {
            self.push(json!(["r", name(key), null]));
        } else if !has_counters {
            self.push(json!(["rp", key_condition(key, filter), {}]));
        }
    }

    /// An insert succeeded. Without a constraint that shows nothing.
    fn is_absent(&mut self, key: i64) {
        let is_unique = self.versions.script.table.as_ref().is_some_and(|table| table.is_unique);
        if is_unique && self.known.own.get(&key) != Some(&None) {
            self.push(json!(["r", name(key), null]));
        }
    }

    fn write(&mut self, key: i64, written: Option<Written>, is_new: bool) {
        let origin = if is_new { Origin::Insertion } else { Origin::Write };
        self.known.own.insert(key, written);
        match written {
            None => self.steps.push((Origin::Write, json!(["d", name(key)]))),
            Some(Written::Known(value)) => self.steps.push((origin, json!(["w", name(key), value]))),
            Some(Written::Unread | Written::Vanished) => {}
        }
    }

    /// Adds a step about these keys, unless there are none.
    fn observe(&mut self, step: Value, keys: &BTreeSet<i64>) {
        if !keys.is_empty() {
            self.push(step);
        }
    }

    fn push(&mut self, step: Value) {
        let writes = matches!(self.sent.line.statement, Statement::Insert { .. } | Statement::Change(_));
        self.steps.push((if writes { Origin::Change } else { Origin::Query }, step));
    }

    /// The keys that a filter admits, as far as a row can have them.
    fn keys(&self, filter: &Filter) -> BTreeSet<i64> {
        self.versions
            .keys
            .iter()
            .copied()
            .chain(filter.point())
            .filter(|&key| filter.admits_key(key))
            .collect()
    }

    /// The matching values of a key that the statement may have seen in some order, each once; `None` if one is not known.
    fn values(&self, key: i64, filter: &Filter, with_own: bool) -> Option<Vec<i64>> {
        let mut values = BTreeSet::new();
        for version in self.versions.of(key) {
            match version.value {
                _ if version.transaction == Some(self.index)
                    && (!with_own || version.start > self.sent.event.start) => {}
                Written::Known(value) => values.extend(filter.admits_value(value).then_some(value)),
                Written::Unread | Written::Vanished => return None,
            }
        }
        Some(values.into_iter().collect())
    }

    fn rows(&self, columns: usize) -> Result<Vec<Vec<Option<i64>>>, String> {
        let rows = self.sent.rows().unwrap_or(Ok(Vec::new()));
        let rows =
            rows.map_err(|text| format!("the store returned {:?}, which nobody wrote", one_line(text)))?;
        match rows.iter().find(|row| row.len() != columns) {
            Some(row) => Err(format!("a row has {} columns, and the query {columns}", row.len())),
            None => Ok(rows),
        }
    }

    /// The result of an aggregate.
    fn number(&self) -> Result<Option<i64>, String> {
        match &self.rows(1)?[..] {
            [row] => Ok(row[0]),
            rows => Err(format!("an aggregate has {} rows", rows.len())),
        }
    }
}

/// A filter as a condition of a history. `keys` are all that it admits.
fn condition(keys: &BTreeSet<i64>, filter: &Filter) -> Value {
    let names = ["in".to_owned()].into_iter().chain(keys.iter().map(|&key| name(key)));
    conjunction((!filter.key.is_empty()).then(|| json!(["key", names.collect::<Vec<_>>()])), filter)
}

/// The same for one key.
fn key_condition(key: i64, filter: &Filter) -> Value {
    conjunction(Some(json!(["key", ["=", name(key)]])), filter)
}

fn conjunction(on_key: Option<Value>, filter: &Filter) -> Value {
    let on_value = filter.value.iter().map(|test| match test {
        Test::Compare(sign, number) => json!([sign, number]),
        Test::In(numbers) => {
            [json!("in")].into_iter().chain(numbers.iter().map(|&number| number.into())).collect()
        }
        Test::Modulo(modulus, remainder) => json!(["mod", modulus, remainder]),
    });
    on_key
        .into_iter()
        .chain(on_value)
        .reduce(|left, right| json!(["and", left, right]))
        .unwrap_or(Value::Null)
}
