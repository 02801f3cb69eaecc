//! PostgreSQL, and stores that speak its protocol. URLs, `PG*` variables and `.pgpass` work as in sqlx.

mod settings;

use crate::address::variable;
use crate::sql::connection::{self, ErrorKind};
use crate::sql::{self, Access, Connection, POSTGRES, Pooling, Purpose};
use crate::{Driver, Isolation};
use sqlx::ConnectOptions;
use sqlx::error::DatabaseError;
use sqlx::postgres::{PgConnectOptions, PgQueryResult, Postgres};
use tribunal_runner::Error;
use url::Url;

pub(crate) const DRIVER: Driver = Driver {
    name: "PostgreSQL",
    workloads: sql::WORKLOADS,
    isolations: Isolation::SQL,
    sql: Some(ACCESS),
    schemes: &["postgres", "postgresql"],
    port: Some(5432),
    secret_variables: &["PGPASSWORD"],
    complete,
    connect: |url, options| ACCESS.connect(url, options),
};

const ACCESS: Access = Access {
    dialect: &POSTGRES,
    open,
    settings: settings::pooled,
    pooling: Some(Pooling { session_id: "SELECT pg_backend_pid()", direct: settings::direct }),
    // Only a superuser may shorten the search for deadlocks.
    tuning: &[
        ("lock_timeout", "SET LOCAL lock_timeout = 2000"),
        ("deadlock_timeout", "SET LOCAL deadlock_timeout = 20"),
    ],
    find_waiting: Some(find_waiting),
};

/// A relay needs to know the port.
fn complete(mut url: Url) -> Result<Url, String> {
    if let Some(port) = variable("PGPORT").filter(|_| url.port().is_none() && url.has_host()) {
        _ = url.set_port(Some(port.parse().map_err(|_| "PGPORT is not a port")?));
    }
    Ok(url)
}

fn open(url: &Url, purpose: Purpose) -> Result<Box<dyn Connection>, Error> {
    // PgBouncer refuses a connection that sets this.
    let settings = PgConnectOptions::from_url(url).map(|settings| settings.extra_float_digits(None));
    let classify = if purpose == Purpose::Script { classify_in_script } else { classify };
    connection::open::<Postgres>(settings, classify, PgQueryResult::rows_affected)
}

/// A session is known by its statement, because behind a pooler its process changes.
fn find_waiting(statement: &str) -> Option<String> {
    (!statement.contains(['\'', '\\'])).then(|| {
        format!("SELECT 1 FROM pg_stat_activity WHERE query = '{statement}' AND cardinality(pg_blocking_pids(pid)) > 0")
    })
}

/// The class of an SQLSTATE says whether the statement was rejected, or the server or the connection has failed.
fn classify_in_script(error: &dyn DatabaseError) -> ErrorKind {
    match error.code().unwrap_or_default().as_bytes() {
        // Authorization; invalid_parameter_value, cant_change_runtime_param
        [b'2', b'8', ..] | b"22023" | b"55P02" => classify(error),
        // Data, constraints, and the state of the transaction; cursors, routines and savepoints
        [b'2', ..] | [b'3', b'4' | b'8' | b'9' | b'B', ..] => Error::Refused,
        // Check options, program limits, the state of an object, PL/pgSQL; query_canceled
        [b'4', b'4', ..] | [b'5', b'4' | b'5', ..] | [b'P', b'0', ..] | b"57014" => Error::Refused,
        _ => classify(error),
    }
}

fn classify(error: &dyn DatabaseError) -> ErrorKind {
    match &*error.code().unwrap_or_default() {
        // serialization_failure, deadlock_detected, lock_not_available, unique_violation
        "40001" | "40P01" | "55P03" | "23505" => Error::Refused,
        // undefined_table
        "42P01" => Error::Missing,
        // data_corrupted, index_corrupted
        "XX001" | "XX002" => Error::Impossible,
        // invalid_authorization_specification, invalid_password, invalid_catalog_name, invalid_schema_name,
        // cant_change_runtime_param, invalid_parameter_value, feature_not_supported
        "28000" | "28P01" | "3D000" | "3F000" | "55P02" | "22023" | "0A000" => Error::Fatal,
        // The class of syntax errors and missing rights.
        code if code.starts_with("42") => Error::Fatal,
        _ => Error::Unknown,
    }
}
