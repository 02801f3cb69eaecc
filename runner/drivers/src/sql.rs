//! The workloads in SQL, for all three dialects.
//!
//! A run has one table. A row is a key, or an element of a set or an account of a bank under that key. A list is a string of
//! numbers, each after a comma. Values are always parameters.

use crate::{Isolation, Options};
use sqlx::any::{AnyArguments, AnyRow};
use sqlx::error::DatabaseError;
use sqlx::{AnyConnection, Arguments, Connection, Executor, Row};
use tokio::runtime::Runtime;
use tribunal_runner::{
    ACCOUNTS, Client, Error, Key, OPENING_BALANCE, Operation, Response, Step, Tag, Workload,
};

/// Transactions come first, because they are what these stores are for.
pub(crate) const WORKLOADS: &[Workload] = &[
    Workload::ListAppend,
    Workload::RwRegister,
    Workload::Bank,
    Workload::Register,
    Workload::Set,
    Workload::Counter,
    Workload::Queue,
    Workload::Lock,
    Workload::ConditionalWrite,
];

/// What differs between the stores.
pub(crate) struct Dialect {
    /// Parameters are `$1`, `$2`, not `?`.
    pub(crate) numbers_parameters: bool,
    /// The words between an `INSERT` and what it does to an existing row.
    pub(crate) upsert: &'static str,
    /// The words before and after an `INSERT` that leaves an existing row as it is.
    pub(crate) insert_if_absent: [&'static str; 2],
    /// The words after a `SELECT` that locks its rows.
    pub(crate) for_update: &'static str,
    /// The words before the name of an isolation level, if it can be set.
    pub(crate) set_isolation: Option<&'static str>,
    /// What an error of the server means.
    pub(crate) classify: fn(&dyn DatabaseError) -> ErrorKind,
}

/// A variant of [`Error`].
pub(crate) type ErrorKind = fn(String) -> Error;

enum Parameter {
    Integer(i64),
    Text(String),
}

struct Sql {
    connection: AnyConnection,
    runtime: Runtime,
    dialect: &'static Dialect,
    table: String,
}

/// Connects, and runs the statements of the dialect and then those of the user.
pub(crate) fn connect(
    url: &str,
    dialect: &'static Dialect,
    statements: &[&str],
    options: &Options,
) -> Result<Box<dyn Client>, Error> {
    sqlx::any::install_default_drivers();
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(Error::unknown)?;
    let connection = runtime.block_on(AnyConnection::connect(url)).map_err(|error| dialect.error(&error))?;
    let mut sql = Sql { connection, runtime, dialect, table: options.namespace.clone() };

    let level = options.isolation.map(Isolation::name).map(|name| name.replace('-', " "));
    let isolation = dialect.set_isolation.zip(level).map(|(set, level)| format!("{set} {level}"));
    for statement in statements.iter().copied().chain(isolation.as_deref()) {
        sql.command(statement)?;
    }
    for statement in &options.init {
        sql.command(statement).map_err(|error| Error::Unknown(format!("--init-sql failed: {error}")))?;
    }
    Ok(Box::new(sql))
}

impl Dialect {
    fn error(&self, error: &sqlx::Error) -> Error {
        match error {
            sqlx::Error::Database(error) => (self.classify)(&**error)(error.to_string()),
            sqlx::Error::Configuration(error) => Error::Fatal(error.to_string()),
            sqlx::Error::Io(error) => Error::unknown(error),
            other => Error::unknown(other),
        }
    }
}

impl Client for Sql {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        match *operation {
            Operation::Read(key) | Operation::ReadCounter(key) => self.step(Step::Read(key)),
            Operation::Write(key, value) => self.step(Step::Write(key, value)),
            Operation::Enqueue(key, value) => self.step(Step::Append(key, value)),
            Operation::Cas { key, old, new } => {
                self.change("UPDATE {table} SET v = ? WHERE k = ? AND n = 0 AND v = ?", &[new, id(key), old])
            }
            Operation::Transaction(ref steps) => self.transaction(|sql| {
                steps.iter().map(|&step| sql.step(step)).collect::<Result<_, _>>().map(Response::Steps)
            }),

            Operation::OpenBank(key) => self.transaction(|sql| {
                (0..ACCOUNTS)
                    .try_fold(Response::Done, |_, account| sql.insert(key, account.into(), OPENING_BALANCE))
            }),
            // One statement for each account, because a single statement sees one snapshot at every level.
            Operation::ReadBank(key) => self.transaction(|sql| {
                (0..ACCOUNTS)
                    .map(|account| sql.balance(key, account))
                    .collect::<Result<_, _>>()
                    .map(Response::Values)
            }),
            Operation::Transfer { key, from, to, amount } => {
                self.transaction(|sql| sql.transfer(key, from, to, amount))
            }

            Operation::Add(key, element) => self.insert(key, element, element),
            Operation::ReadSet(key) => {
                let rows = self.query("SELECT v FROM {table} WHERE k = ?", &[id(key)])?;
                rows.iter().map(|row| integer(row, 0)).collect::<Result<_, _>>().map(Response::Values)
            }
            Operation::Increment(key, amount) => self.transaction(|sql| {
                let statement = "INSERT INTO {table} (k, v) VALUES (?, ?) {upsert} v = {table}.v + ?";
                sql.change(statement, &[id(key), amount, amount])?;
                sql.step(Step::Read(key))
            }),
            Operation::Dequeue(key) => self.transaction(|sql| sql.dequeue(key)),

            Operation::Acquire { key, owner } => self.insert_if_absent(key, owner),
            Operation::Release { key, owner } => {
                self.change("DELETE FROM {table} WHERE k = ? AND n = 0 AND v = ?", &[id(key), owner])
            }
            Operation::ReadTagged(key) => {
                let rows = self.query("SELECT v, version FROM {table} WHERE k = ? AND n = 0", &[id(key)])?;
                let tagged = rows.first().map(|row| Ok((integer(row, 0)?, integer(row, 1)?.into())));
                tagged.transpose().map(Response::Tagged)
            }
            Operation::WriteIf { key, value, ref expected } => {
                self.write_if(key, value, expected.as_ref().and_then(Tag::as_i64))
            }
        }
    }

    fn set_up(&mut self) -> Result<(), Error> {
        // It fails if the table exists, so the table is empty and the run's own.
        self.command(&format!(
            "CREATE TABLE {} (k BIGINT NOT NULL, n BIGINT NOT NULL DEFAULT 0, v BIGINT NOT NULL DEFAULT 0, \
             version BIGINT NOT NULL DEFAULT 1, list VARCHAR(2000) NOT NULL DEFAULT '', PRIMARY KEY (k, n))",
            self.table
        ))
    }

    fn clean_up(&mut self, _: u32) -> Result<(), Error> {
        self.command(&format!("DROP TABLE IF EXISTS {}", self.table))
    }
}

impl Sql {
    fn step(&mut self, step: Step) -> Result<Response, Error> {
        match step {
            Step::Read(key) => {
                let rows = self.query("SELECT v FROM {table} WHERE k = ? AND n = 0", &[id(key)])?;
                rows.first().map(|row| integer(row, 0)).transpose().map(Response::Value)
            }
            Step::ReadList(key) => {
                let rows = self.query("SELECT list FROM {table} WHERE k = ? AND n = 0", &[id(key)])?;
                rows.first().map_or(Ok(Vec::new()), list).map(Response::Values)
            }
            Step::Write(key, value) => {
                self.change(
                    "INSERT INTO {table} (k, v) VALUES (?, ?) {upsert} v = ?",
                    &[id(key), value, value],
                )?;
                Ok(Response::Done)
            }
            Step::Append(key, value) => {
                let element = || Parameter::Text(format!(",{value}"));
                let statement =
                    "INSERT INTO {table} (k, list) VALUES (?, ?) {upsert} list = {table}.list || ?";
                self.execute(statement, [Parameter::Integer(id(key)), element(), element()])?;
                Ok(Response::Done)
            }
        }
    }

    fn insert(&mut self, key: Key, place: i64, value: i64) -> Result<Response, Error> {
        self.change("INSERT INTO {table} (k, n, v) VALUES (?, ?, ?)", &[id(key), place, value])?;
        Ok(Response::Done)
    }

    fn insert_if_absent(&mut self, key: Key, value: i64) -> Result<Response, Error> {
        let [before, after] = self.dialect.insert_if_absent;
        self.change(&format!("{before} INTO {{table}} (k, v) VALUES (?, ?) {after}"), &[id(key), value])
    }

    fn write_if(&mut self, key: Key, value: i64, version: Option<i64>) -> Result<Response, Error> {
        let statement =
            "UPDATE {table} SET v = ?, version = version + 1 WHERE k = ? AND n = 0 AND version = ?";
        let response = match version {
            Some(version) => self.change(statement, &[value, id(key), version])?,
            None => self.insert_if_absent(key, value)?,
        };
        let written = Response::Written(Some((version.unwrap_or(0) + 1).into()));
        Ok(if response == Response::Applied(true) { written } else { response })
    }

    fn balance(&mut self, key: Key, account: u8) -> Result<i64, Error> {
        let rows = self.query("SELECT v FROM {table} WHERE k = ? AND n = ?", &[id(key), account.into()])?;
        integer(rows.first().ok_or_else(|| Error::Unknown(format!("account {account} is missing")))?, 0)
    }

    /// Reads and then writes, as applications do. That loses updates below snapshot isolation.
    fn transfer(&mut self, key: Key, from: u8, to: u8, amount: i64) -> Result<Response, Error> {
        let mut balances = [(from, self.balance(key, from)? - amount), (to, self.balance(key, to)? + amount)];
        if balances[0].1 < 0 {
            return Err(Error::Refused("insufficient funds".into()));
        }

        // One order of locks avoids deadlocks.
        balances.sort_unstable();
        for (account, balance) in balances {
            self.change(
                "UPDATE {table} SET v = ? WHERE k = ? AND n = ?",
                &[balance, id(key), account.into()],
            )?;
        }
        Ok(Response::Done)
    }

    /// `v` counts the values that have been taken from the list.
    fn dequeue(&mut self, key: Key) -> Result<Response, Error> {
        let statement =
            format!("SELECT list, v FROM {{table}} WHERE k = ? AND n = 0 {}", self.dialect.for_update);
        let rows = self.query(&statement, &[id(key)])?;
        let Some(row) = rows.first() else { return Ok(Response::Value(None)) };

        let taken = integer(row, 1)?;
        let front = list(row)?.get(usize::try_from(taken).map_err(Error::unknown)?).copied();
        if front.is_some() {
            self.change("UPDATE {table} SET v = ? WHERE k = ? AND n = 0", &[taken + 1, id(key)])?;
        }
        Ok(Response::Value(front))
    }

    /// A refusal counts only after the rollback has succeeded, because some errors undo just one statement.
    fn transaction(
        &mut self,
        body: impl FnOnce(&mut Self) -> Result<Response, Error>,
    ) -> Result<Response, Error> {
        self.command("BEGIN")?;
        let result = body(self).and_then(|response| self.command("COMMIT").map(|()| response));

        if let Err(Error::Refused(reason)) = &result {
            self.command("ROLLBACK")
                .map_err(|error| Error::Unknown(format!("{reason}; the rollback failed: {error}")))?;
        }
        result
    }

    fn command(&mut self, statement: &str) -> Result<(), Error> {
        let result = self.runtime.block_on(self.connection.execute(statement));
        result.map(drop).map_err(|error| self.dialect.error(&error))
    }

    /// Runs a statement, and tells whether it found a row to change.
    fn change(&mut self, template: &str, integers: &[i64]) -> Result<Response, Error> {
        self.execute(template, integers.iter().copied().map(Parameter::Integer))
    }

    fn execute(
        &mut self,
        template: &str,
        parameters: impl IntoIterator<Item = Parameter>,
    ) -> Result<Response, Error> {
        let statement = self.statement(template);
        let result = self
            .runtime
            .block_on(self.connection.execute(sqlx::query_with(&statement, arguments(parameters)?)));
        result
            .map(|result| Response::Applied(result.rows_affected() > 0))
            .map_err(|error| self.dialect.error(&error))
    }

    fn query(&mut self, template: &str, integers: &[i64]) -> Result<Vec<AnyRow>, Error> {
        let statement = self.statement(template);
        let arguments = arguments(integers.iter().copied().map(Parameter::Integer))?;
        let result =
            self.runtime.block_on(self.connection.fetch_all(sqlx::query_with(&statement, arguments)));
        result.map_err(|error| self.dialect.error(&error))
    }

    fn statement(&self, template: &str) -> String {
        let mut statement = template.replace("{table}", &self.table).replace("{upsert}", self.dialect.upsert);
        if self.dialect.numbers_parameters {
            for number in 1..=template.matches('?').count() {
                statement = statement.replacen('?', &format!("${number}"), 1);
            }
        }
        statement
    }
}

fn arguments(parameters: impl IntoIterator<Item = Parameter>) -> Result<AnyArguments<'static>, Error> {
    let mut arguments = AnyArguments::default();
    for parameter in parameters {
        let added = match parameter {
            Parameter::Integer(integer) => arguments.add(integer),
            Parameter::Text(text) => arguments.add(text),
        };
        added.map_err(Error::unknown)?;
    }
    Ok(arguments)
}

fn id(key: Key) -> i64 {
    key.0.into()
}

fn integer(row: &AnyRow, column: usize) -> Result<i64, Error> {
    row.try_get(column).map_err(Error::unknown)
}

fn list(row: &AnyRow) -> Result<Vec<i64>, Error> {
    let text: String = row.try_get(0).map_err(Error::unknown)?;
    text.split(',').skip(1).map(|element| element.parse().map_err(Error::unknown)).collect()
}
