//! SQLite, which is built into the program. A file that the run creates is in WAL mode; an existing one keeps its mode.

use crate::sql::connection::{self, ErrorKind, Errors};
use crate::sql::{self, Access, BUILT_IN_SQLITE, Connection, Purpose, Settings};
use crate::{Driver, Isolation};
use sqlx::error::DatabaseError;
use sqlx::sqlite::{Sqlite, SqliteQueryResult};
use tribunal_runner::Error;
use url::{Position, Url};

pub(crate) const DRIVER: Driver = Driver {
    name: "SQLite",
    workloads: sql::WORKLOADS,
    isolations: &[Isolation::Serializable],
    sql: Some(ACCESS),
    schemes: &["sqlite"],
    port: None,
    secret_variables: &[],
    complete: Ok,
    connect: |url, options| ACCESS.connect(url, options),
};

// To wait is here to try again later, and another scenario has that order.
const ACCESS: Access = Access {
    dialect: &BUILT_IN_SQLITE,
    open,
    settings: Settings::of_session,
    pooling: None,
    tuning: &[("busy_timeout", "PRAGMA busy_timeout = 0"), ("synchronous", "PRAGMA synchronous = NORMAL")],
    find_waiting: None,
};

fn open(file: &Url, _: Purpose) -> Result<Box<dyn Connection>, Error> {
    let is_new = file.to_file_path().is_ok_and(|path| !path.exists());
    let separator = if file.query().is_some() { '&' } else { '?' };
    let url = format!("sqlite://{}{separator}mode=rwc", &file[Position::BeforePath..]);
    let errors = Errors { classify, describe: |error| error.to_string() };
    let mut connection = connection::open::<Sqlite>(url.parse(), errors, SqliteQueryResult::rows_affected)?;

    if is_new {
        connection.execute("PRAGMA journal_mode = WAL")?;
    }

    // The last connection to close locks the file for a checkpoint, and sqlx closes in the background. A first read waits for that, and
    // makes this connection count as open. If the file cannot be read, the caller's statements report it.
    _ = connection.execute("PRAGMA schema_version");

    // A writer that waits for long starves, and then times out.
    connection.execute("PRAGMA busy_timeout = 100")?;
    Ok(connection)
}

fn classify(error: &dyn DatabaseError) -> ErrorKind {
    // The low byte of an extended result code is its primary code.
    match error.code().and_then(|code| code.parse::<u32>().ok()).map(|code| code & 0xff) {
        // SQLITE_BUSY, SQLITE_LOCKED, SQLITE_TOOBIG, SQLITE_CONSTRAINT, SQLITE_MISMATCH
        Some(5 | 6 | 18..=20) => Error::Refused,
        // SQLITE_ERROR has no extended code for this.
        Some(1) if error.message().starts_with("no such table") => Error::Missing,
        // SQLITE_CORRUPT, SQLITE_NOTADB
        Some(11 | 26) => Error::Impossible,
        // SQLITE_ERROR, SQLITE_PERM, SQLITE_READONLY, SQLITE_CANTOPEN
        Some(1 | 3 | 8 | 14) => Error::Fatal,
        _ => Error::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_connection_closes_as_the_last_while_an_unused_one_is_open() {
        let folder = tempfile::tempdir().unwrap();
        let url = Url::from_file_path(folder.path().join("test.db")).unwrap();
        let mut first = open(&url, Purpose::Workload).unwrap();
        first.execute("CREATE TABLE t (k INTEGER)").unwrap();

        let unused = open(&url, Purpose::Workload).unwrap();
        first.close();

        // The last connection removes the log while it has locked the file.
        assert!(folder.path().join("test.db-wal").exists());
        unused.close();
    }
}
