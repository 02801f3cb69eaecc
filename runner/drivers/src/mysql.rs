//! MySQL and MariaDB. URLs work as in sqlx, and `MYSQL_PWD` may hold the password.

use crate::address::with_password_of;
use crate::sql::{self, Dialect, ErrorKind};
use crate::{Driver, Isolation};
use sqlx::error::DatabaseError;
use sqlx::mysql::MySqlDatabaseError;
use tribunal_runner::Error;

const PASSWORD: &str = "MYSQL_PWD";

pub(crate) const DRIVER: Driver = Driver {
    name: "MySQL",
    workloads: sql::WORKLOADS,
    isolations: Isolation::SQL,
    has_sql: true,
    schemes: &["mysql", "mariadb"],
    port: Some(3306),
    secret_variables: &[PASSWORD],
    complete: |url| Ok(with_password_of(PASSWORD, url)),
    // A server may have autocommit off, and then a single statement would never commit.
    connect: |url, options| sql::connect(url.as_str(), &DIALECT, &["SET autocommit = 1"], options),
};

// sqlx sets the mode PIPES_AS_CONCAT, so `||` joins strings as in the other dialects.
const DIALECT: Dialect = Dialect {
    numbers_parameters: false,
    upsert: "ON DUPLICATE KEY UPDATE",
    insert_if_absent: ["INSERT IGNORE", ""],
    for_update: "FOR UPDATE",
    set_isolation: Some("SET SESSION TRANSACTION ISOLATION LEVEL"),
    classify,
};

fn classify(error: &dyn DatabaseError) -> ErrorKind {
    match error.try_downcast_ref().map(MySqlDatabaseError::number) {
        // ER_CHECKREAD, ER_LOCK_WAIT_TIMEOUT, ER_LOCK_DEADLOCK
        Some(1020 | 1205 | 1213) => Error::Refused,
        // Access is denied to the database, the user or the table; no database is named or found; the table exists.
        Some(1044 | 1045 | 1698 | 1142 | 1046 | 1049 | 1050) => Error::Fatal,
        _ => Error::Unknown,
    }
}
