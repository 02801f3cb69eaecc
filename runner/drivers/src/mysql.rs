//! MySQL and MariaDB. URLs have the parameters of sqlx, and `MYSQL_PWD` may hold the password.

use crate::address::{only_parameters, with_password_of};
use crate::sql::connection::{self, ErrorKind};
use crate::sql::{self, Access, Connection, MYSQL, Purpose, Settings};
use crate::{Driver, Isolation};
use sqlx::ConnectOptions;
use sqlx::error::DatabaseError;
use sqlx::mysql::{MySql, MySqlConnectOptions, MySqlDatabaseError, MySqlQueryResult};
use tribunal_runner::Error;
use url::Url;

const PASSWORD: &str = "MYSQL_PWD";

/// Those that sqlx reads.
const PARAMETERS: &[&str] = &[
    "ssl-mode",
    "sslmode",
    "ssl-ca",
    "sslca",
    "ssl-cert",
    "sslcert",
    "ssl-key",
    "sslkey",
    "socket",
    "charset",
    "collation",
    "timezone",
    "time-zone",
    "statement-cache-capacity",
];

pub(crate) const DRIVER: Driver = Driver {
    name: "MySQL",
    workloads: sql::WORKLOADS,
    isolations: Isolation::SQL,
    sql: Some(ACCESS),
    schemes: &["mysql", "mariadb"],
    port: Some(3306),
    secret_variables: &[PASSWORD],
    complete,
    connect: |url, options| ACCESS.connect(url, options),
};

// InnoDB's tables of transactions and locks are cached for 0.1 s, so they cannot tell whether a statement waits now.
const ACCESS: Access = Access {
    dialect: &MYSQL,
    open,
    settings: Settings::of_session,
    pooling: None,
    tuning: &[
        ("innodb_lock_wait_timeout", "SET innodb_lock_wait_timeout = 2"),
        (" lock_wait_timeout", "SET lock_wait_timeout = 2"),
    ],
    find_waiting: None,
};

fn complete(mut url: Url) -> Result<Url, String> {
    only_parameters(&url, PARAMETERS)?;

    // sqlx reads the authority's file only in these modes. MySQL's own client takes the first if none is named.
    let last = |names: [&str; 2]| url.query_pairs().filter(|(name, _)| names.contains(&&**name)).last();
    if last(["ssl-ca", "sslca"]).is_some() {
        match last(["ssl-mode", "sslmode"]).map(|(_, mode)| mode.to_ascii_lowercase()).as_deref() {
            Some("verify_ca" | "verify_identity") => {}
            Some(_) => return Err("`ssl-ca` needs `ssl-mode=verify_ca` or `ssl-mode=verify_identity`".into()),
            None => _ = url.query_pairs_mut().append_pair("ssl-mode", "verify_ca"),
        }
    }
    Ok(with_password_of(PASSWORD, url))
}

fn open(url: &Url, purpose: Purpose) -> Result<Box<dyn Connection>, Error> {
    let settings = MySqlConnectOptions::from_url(url).map(|settings| settings.pipes_as_concat(false));
    let classify = if purpose == Purpose::Script { classify_in_script } else { classify };
    connection::open::<MySql>(settings, classify, MySqlQueryResult::rows_affected)
}

/// The class of an SQLSTATE says whether the statement was rejected. The general one, `HY000`, does not.
fn classify_in_script(error: &dyn DatabaseError) -> ErrorKind {
    let number = error.try_downcast_ref().map(MySqlDatabaseError::number);
    match (error.code().unwrap_or_default().as_bytes(), number) {
        // Authorization; a missing table
        ([b'2', b'8', ..] | b"42S02", _) => classify(error),
        // Syntax errors, unknown names and missing rights
        ([b'4', b'2', ..], _) => Error::Fatal,
        // Warnings that strict mode makes errors; data, constraints, and the state of the transaction; check options and SIGNAL
        ([b'0', b'1' | b'2', ..] | [b'2', ..] | [b'4', b'4' | b'5', ..], _) => Error::Refused,
        // A column without a default, a value of the wrong type, a check option, NOWAIT, and a CHECK in MySQL
        (_, Some(1364 | 1366 | 1369 | 3572 | 3819)) => Error::Refused,
        _ => classify(error),
    }
}

fn classify(error: &dyn DatabaseError) -> ErrorKind {
    match error.try_downcast_ref().map(MySqlDatabaseError::number) {
        // ER_CHECKREAD, ER_LOCK_WAIT_TIMEOUT, ER_LOCK_DEADLOCK, ER_DUP_ENTRY
        Some(1020 | 1205 | 1213 | 1062) => Error::Refused,
        // Access is denied to the database, the user or the table; no database is named or found; the table exists.
        Some(1044 | 1045 | 1698 | 1142 | 1046 | 1049 | 1050) => Error::Fatal,
        // A syntax error; a variable that is unknown, not the session's or read-only; a wrong value for one; a packet too large.
        Some(1064 | 1193 | 1227 | 1229 | 1238 | 1231 | 1232 | 1153) => Error::Fatal,
        // ER_NO_SUCH_TABLE, ER_NO_SUCH_TABLE_IN_ENGINE
        Some(1146 | 1932) => Error::Missing,
        // ER_NOT_KEYFILE, ER_INDEX_CORRUPT, ER_TABLE_CORRUPT
        Some(1034 | 1712 | 1877) => Error::Impossible,
        _ => Error::Unknown,
    }
}
