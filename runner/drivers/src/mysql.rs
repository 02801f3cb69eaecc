//! MySQL and MariaDB. URLs have the parameters of sqlx, and `MYSQL_PWD` may hold the password.

#[cfg(unix)]
mod tunnel;

use crate::address::{only_parameters, with_password_of};
use crate::sql::connection::{self, ErrorKind, Errors};
use crate::sql::{self, Access, Connection, MYSQL, Purpose, Settings};
use crate::{Driver, Isolation};
use sqlx::ConnectOptions;
use sqlx::error::DatabaseError;
use sqlx::mysql::{MySql, MySqlConnectOptions, MySqlDatabaseError, MySqlQueryResult};
use tribunal_runner::Error;
use url::Url;

const PASSWORD: &str = "MYSQL_PWD";

const AUTHORITY: [&str; 2] = ["ssl-ca", "sslca"];
const MODE: [&str; 2] = ["ssl-mode", "sslmode"];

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

    let has_authority = parameter(&url, AUTHORITY).is_some();
    let mode = parameter(&url, MODE).map(|mode| mode.to_ascii_lowercase());
    let implied = match (has_authority, mode.as_deref()) {
        // As in MySQL's own client.
        (true, None) => Some("verify_ca"),
        // Anybody can get a certificate from one of the machine's roots, so only its name proves something.
        (false, Some("verify_ca")) => Some("verify_identity"),
        (true, Some("verify_ca" | "verify_identity")) | (false, _) => None,
        (true, Some(_)) => {
            return Err("`ssl-ca` needs `ssl-mode=verify_ca` or `ssl-mode=verify_identity`".into());
        }
    };
    if let Some(mode) = implied {
        url.query_pairs_mut().append_pair("ssl-mode", mode);
    }
    Ok(with_password_of(PASSWORD, url))
}

/// The value that sqlx takes: the last one, in either spelling.
fn parameter(url: &Url, spellings: [&str; 2]) -> Option<String> {
    let (_, value) = url.query_pairs().filter(|(name, _)| spellings.contains(&&**name)).last()?;
    Some(value.into_owned())
}

fn open(url: &Url, purpose: Purpose) -> Result<Box<dyn Connection>, Error> {
    let options = MySqlConnectOptions::from_url(url).map(|options| options.pipes_as_concat(false));
    let classify = if purpose == Purpose::Script { classify_in_script } else { classify };
    let errors = Errors { classify, describe: |error| error.to_string() };
    let connect = |options| connection::open::<MySql>(options, errors, MySqlQueryResult::rows_affected);

    match (options, parameter(url, AUTHORITY)) {
        #[cfg(unix)]
        (Ok(options), Some(roots)) => {
            tunnel::open(options, roots.as_ref(), identity(url).as_ref(), |options| connect(Ok(options)))
        }
        #[cfg(not(unix))]
        (Ok(_), Some(_)) => {
            let remedy = "write `ssl-mode=verify_identity`, and name the file in SSL_CERT_FILE";
            Err(Error::Fatal(format!("`ssl-ca` is not supported on this system; {remedy}")))
        }
        (options, _) => connect(options),
    }
}

/// sqlx reports a certificate without a key, and a key without a certificate.
#[cfg(unix)]
fn identity(url: &Url) -> Option<connection::Identity> {
    Some(connection::Identity {
        certificate: parameter(url, ["ssl-cert", "sslcert"])?.into(),
        key: parameter(url, ["ssl-key", "sslkey"])?.into(),
    })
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
