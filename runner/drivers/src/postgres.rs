//! PostgreSQL, and stores that speak its protocol. URLs, `PG*` variables and `.pgpass` work as in sqlx.

use crate::address::variable;
use crate::sql::{self, Dialect, ErrorKind};
use crate::{Driver, Isolation};
use sqlx::error::DatabaseError;
use tribunal_runner::Error;
use url::Url;

pub(crate) const DRIVER: Driver = Driver {
    name: "PostgreSQL",
    workloads: sql::WORKLOADS,
    isolations: Isolation::SQL,
    has_sql: true,
    schemes: &["postgres", "postgresql"],
    port: Some(5432),
    secret_variables: &["PGPASSWORD"],
    complete,
    connect: |url, options| sql::connect(url.as_str(), &DIALECT, &[], options),
};

const DIALECT: Dialect = Dialect {
    numbers_parameters: true,
    upsert: "ON CONFLICT (k, n) DO UPDATE SET",
    insert_if_absent: ["INSERT", "ON CONFLICT (k, n) DO NOTHING"],
    for_update: "FOR UPDATE",
    set_isolation: Some("SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL"),
    classify,
};

/// A relay needs to know the port.
fn complete(mut url: Url) -> Result<Url, String> {
    if let Some(port) = variable("PGPORT").filter(|_| url.port().is_none() && url.has_host()) {
        _ = url.set_port(Some(port.parse().map_err(|_| "PGPORT is not a port")?));
    }
    Ok(url)
}

fn classify(error: &dyn DatabaseError) -> ErrorKind {
    match error.code().as_deref() {
        // serialization_failure, deadlock_detected
        Some("40001" | "40P01") => Error::Refused,
        // invalid_authorization_specification, invalid_password, invalid_catalog_name, insufficient_privilege, duplicate_table
        Some("28000" | "28P01" | "3D000" | "42501" | "42P07") => Error::Fatal,
        _ => Error::Unknown,
    }
}
