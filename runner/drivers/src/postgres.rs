//! PostgreSQL, and stores that speak its protocol. A URL means what it means in libpq, or is refused.

mod files;
mod parameters;
mod settings;
mod tls;
#[cfg(unix)]
mod tunnel;

use crate::address::variable;
use crate::sql::connection::{self, ErrorKind, Errors, Identity};
use crate::sql::{self, Access, Connection, POSTGRES, Pooling, Purpose};
use crate::{Driver, Isolation};
use parameters::Parameters;
use sqlx::ConnectOptions;
use sqlx::error::DatabaseError;
use sqlx::postgres::{PgConnectOptions, PgQueryResult, PgSslMode, Postgres};
use std::path::Path;
use tls::{Mode, Roots};
use tribunal_runner::Error;
use url::Url;

const PORT: u16 = 5432;

pub(crate) const DRIVER: Driver = Driver {
    name: "PostgreSQL",
    workloads: sql::WORKLOADS,
    isolations: Isolation::SQL,
    sql: Some(ACCESS),
    schemes: &["postgres", "postgresql"],
    port: Some(PORT),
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

/// Refuses what no connection could do. Files are looked at only later, because `--start` may create them.
fn complete(mut url: Url) -> Result<Url, String> {
    let parameters = Parameters::of(&url)?;
    Mode::of(&parameters)?;

    // A relay needs to know where the server is.
    if url.has_host() && url.port().is_none() {
        _ = url.set_port(parameters.port());
    }
    if let Some(address) = parameters.get("hostaddr") {
        let query = url.query().unwrap_or_default().split_terminator('&').map(|pair| format!("{pair}&"));
        url.set_query(Some(&format!("{}hostaddr={address}", String::from_iter(query))));
    }
    Ok(url)
}

fn open(url: &Url, purpose: Purpose) -> Result<Box<dyn Connection>, Error> {
    let parameters = &Parameters::of(url).map_err(Error::Fatal)?;
    let mode = Mode::of(parameters).map_err(Error::Fatal)?;
    let attempt = Attempt { parameters, options: options(parameters)?, purpose };

    match mode {
        Mode::Disable => attempt.without_tls(),
        Mode::Allow => match attempt.without_tls() {
            Err(Error::Fatal(why)) => {
                attempt.with_tls(mode).map_err(|error| error.map(|also| format!("{why}; with TLS: {also}")))
            }
            opened => opened,
        },
        _ => attempt.with_tls(mode),
    }
}

/// Everything but TLS. sqlx reads some variables itself, but not as libpq does, so each setting is made again.
fn options(parameters: &Parameters) -> Result<PgConnectOptions, Error> {
    // Only in a URL does sqlx take these as they are. It reads PGOPTIONS itself.
    let mut url = Url::parse("postgres://").expect("a URL");
    if let Some(options) = parameters.get("options")
        && variable("PGOPTIONS").is_none()
    {
        url.query_pairs_mut().append_pair("options", options);
    }
    let mut options = PgConnectOptions::from_url(&url).map_err(|error| Error::Fatal(error.to_string()))?;

    if let Some(name) = parameters.get("application_name").or(parameters.get("fallback_application_name")) {
        options = options.application_name(name);
    }

    // Otherwise sqlx connects to PGHOSTADDR, whatever the URL says.
    if let Some(address) = parameters.address() {
        options = options.hostaddr(address);
    }

    let port = parameters.port().unwrap_or(PORT);
    let user = &parameters.get("user").unwrap_or(options.get_username()).to_owned();
    let database = parameters.get("dbname").unwrap_or(user);
    let password = match parameters.get("password") {
        Some(password) => password.to_owned(),
        None => files::password(parameters, port, database, user).unwrap_or_default(),
    };

    let options = options.host(parameters.server()).port(port).username(user).database(database);
    // PgBouncer refuses a connection that sets `extra_float_digits`.
    Ok(options.password(&password).extra_float_digits(None))
}

/// A connection that is about to be opened.
struct Attempt<'a> {
    parameters: &'a Parameters,
    options: PgConnectOptions,
    purpose: Purpose,
}

impl Attempt<'_> {
    fn connect(&self, options: PgConnectOptions) -> Result<Box<dyn Connection>, Error> {
        let classify = if self.purpose == Purpose::Script { classify_in_script } else { classify };
        // sqlx would add the line of the server's source code, which reads like a line of the script.
        let errors = Errors { classify, describe: |error| error.message().to_owned() };
        connection::open::<Postgres>(Ok(options), errors, PgQueryResult::rows_affected)
            .map_err(|error| error.map(without_password))
    }

    fn without_tls(&self) -> Result<Box<dyn Connection>, Error> {
        self.connect(self.options.clone().ssl_mode(PgSslMode::Disable))
    }

    fn with_tls(&self, mode: Mode) -> Result<Box<dyn Connection>, Error> {
        let identity = tls::identity(self.parameters).map_err(Error::Fatal)?;
        let mut options = self.options.clone();

        options = match Roots::of(self.parameters, mode).map_err(Error::Fatal)? {
            Roots::File(roots) => return self.through_tunnel(mode, &roots, identity.as_ref()),
            // sqlx would take PGSSLROOTCERT for the name of a file.
            Roots::System => options.ssl_mode(PgSslMode::VerifyFull).ssl_root_cert_from_pem(Vec::new()),
            Roots::Anybody if mode == Mode::Prefer => options.ssl_mode(PgSslMode::Prefer),
            Roots::Anybody => options.ssl_mode(PgSslMode::Require),
        };
        if let Some(Identity { certificate, key }) = identity {
            options = options.ssl_client_cert(certificate).ssl_client_key(key);
        }
        self.connect(options)
    }

    #[cfg(unix)]
    fn through_tunnel(
        &self,
        mode: Mode,
        roots: &Path,
        identity: Option<&Identity>,
    ) -> Result<Box<dyn Connection>, Error> {
        match tunnel::open(self.parameters, self.options.get_port(), mode, roots, identity) {
            Ok(folder) => {
                self.connect(self.options.clone().socket(folder.path()).ssl_mode(PgSslMode::Disable))
            }
            Err(Error::Fatal(_)) if mode == Mode::Prefer => self.without_tls(),
            Err(error) => Err(error),
        }
    }

    #[cfg(not(unix))]
    fn through_tunnel(&self, _: Mode, _: &Path, _: Option<&Identity>) -> Result<Box<dyn Connection>, Error> {
        let remedy = "write `sslrootcert=system`, and name the file in SSL_CERT_FILE";
        Err(Error::Fatal(format!("a file of root certificates is not supported on this system; {remedy}")))
    }
}

/// sqlx quotes the character of a password that SASLprep prohibits. libpq uses such a password as it is, but sqlx cannot.
fn without_password(message: &str) -> String {
    if !message.contains("saslprep password") {
        return message.into();
    }
    "the password has characters that SASLprep prohibits, such as an emoji, which is not supported with SCRAM; choose \
     another password"
        .into()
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
