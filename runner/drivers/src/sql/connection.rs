//! A connection of sqlx, which gets its SQL as text.
//!
//! Nothing is prepared: a prepared statement belongs to a session, and a pooler gives each transaction another one.

use super::{Connection, Row};
use sqlx::error::DatabaseError;
use sqlx::{AssertSqlSafe, ColumnIndex, ConnectOptions, Database, Decode, Executor, Row as _};
use tokio::runtime::Runtime;
use tribunal_runner::Error;

/// A variant of [`Error`].
pub(crate) type ErrorKind = fn(String) -> Error;

/// How to report an error of the server.
#[derive(Clone, Copy)]
pub(crate) struct Errors {
    pub(crate) classify: fn(&dyn DatabaseError) -> ErrorKind,
    pub(crate) describe: fn(&dyn DatabaseError) -> String,
}

/// The files of a client's certificate.
#[cfg(any(feature = "postgres", all(feature = "mysql", unix)))]
#[derive(Debug)]
pub(crate) struct Identity {
    pub(crate) certificate: std::path::PathBuf,
    pub(crate) key: std::path::PathBuf,
}

struct Sqlx<D: Database> {
    connection: D::Connection,
    runtime: Runtime,
    errors: Errors,
    rows_affected: fn(&D::QueryResult) -> u64,
}

/// Opens a connection of sqlx.
pub(crate) fn open<D: Database>(
    options: Result<<D::Connection as sqlx::Connection>::Options, sqlx::Error>,
    errors: Errors,
    rows_affected: fn(&D::QueryResult) -> u64,
) -> Result<Box<dyn Connection>, Error>
where
    for<'c> &'c mut D::Connection: Executor<'c, Database = D>,
    for<'r> String: Decode<'r, D>,
    usize: ColumnIndex<D::Row>,
{
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(Error::unknown)?;
    let connection = options.and_then(|options| runtime.block_on(options.connect()));
    let connection = connection.map_err(|error| meaning(&error, errors))?;
    Ok(Box::new(Sqlx::<D> { connection, runtime, errors, rows_affected }))
}

impl<D: Database> Connection for Sqlx<D>
where
    for<'c> &'c mut D::Connection: Executor<'c, Database = D>,
    for<'r> String: Decode<'r, D>,
    usize: ColumnIndex<D::Row>,
{
    fn query(&mut self, statement: &str) -> Result<Vec<Row>, Error> {
        let rows = self.runtime.block_on(self.connection.fetch_all(AssertSqlSafe(statement)));
        let texts = |row: &D::Row| (0..row.len()).map(|column| row.try_get_unchecked(column)).collect();
        rows.and_then(|rows| rows.iter().map(texts).collect()).map_err(|error| meaning(&error, self.errors))
    }

    fn execute(&mut self, statement: &str) -> Result<u64, Error> {
        let result = self.runtime.block_on(self.connection.execute(AssertSqlSafe(statement)));
        result.map(|result| (self.rows_affected)(&result)).map_err(|error| meaning(&error, self.errors))
    }

    fn is_lost(&mut self) -> bool {
        self.runtime.block_on(sqlx::Connection::ping(&mut self.connection)).is_err()
    }

    fn close(self: Box<Self>) {
        _ = self.runtime.block_on(sqlx::Connection::close(self.connection));
    }
}

fn meaning(error: &sqlx::Error, errors: Errors) -> Error {
    match error {
        sqlx::Error::Database(error) => (errors.classify)(&**error)((errors.describe)(&**error)),
        sqlx::Error::Configuration(error) => Error::Fatal(error.to_string()),
        // Only ASCII is written.
        sqlx::Error::ColumnDecode { .. } => Error::Impossible(error.to_string()),
        sqlx::Error::Io(error) => Error::unknown(error),
        other => Error::unknown(other),
    }
}
