//! SQLite, which is built into the program. A file that the run creates is in WAL mode; an existing one keeps its mode.

use crate::sql::{self, Dialect, ErrorKind};
use crate::{Driver, Isolation, Options};
use sqlx::error::DatabaseError;
use tribunal_runner::{Client, Error};
use url::{Position, Url};

pub(crate) const DRIVER: Driver = Driver {
    name: "SQLite",
    workloads: sql::WORKLOADS,
    isolations: &[Isolation::Serializable],
    has_sql: true,
    schemes: &["sqlite"],
    port: None,
    secret_variables: &[],
    complete: Ok,
    connect,
};

const DIALECT: Dialect = Dialect {
    numbers_parameters: false,
    upsert: "ON CONFLICT (k, n) DO UPDATE SET",
    insert_if_absent: ["INSERT", "ON CONFLICT (k, n) DO NOTHING"],
    for_update: "",
    set_isolation: None,
    classify,
};

fn connect(file: &Url, options: &Options) -> Result<Box<dyn Client>, Error> {
    // A writer that waits for long starves, and then times out.
    let mut statements = vec!["PRAGMA busy_timeout = 100"];
    if file.to_file_path().is_ok_and(|path| !path.exists()) {
        statements.push("PRAGMA journal_mode = WAL");
    }

    let separator = if file.query().is_some() { '&' } else { '?' };
    let url = format!("sqlite://{}{separator}mode=rwc", &file[Position::BeforePath..]);
    sql::connect(&url, &DIALECT, &statements, options)
}

fn classify(error: &dyn DatabaseError) -> ErrorKind {
    // The low byte of an extended result code is its primary code.
    match error.code().and_then(|code| code.parse::<u32>().ok()).map(|code| code & 0xff) {
        // SQLITE_BUSY
        Some(5) => Error::Refused,
        // SQLITE_PERM, SQLITE_READONLY, SQLITE_CANTOPEN, SQLITE_NOTADB
        Some(3 | 8 | 14 | 26) => Error::Fatal,
        _ => Error::Unknown,
    }
}
