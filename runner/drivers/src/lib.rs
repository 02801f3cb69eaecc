//! Clients of real databases for `tribunal run`. It has no stable API.
//!
//! A driver is one file that knows how to do an operation and which errors are definite, and one line in [`DRIVERS`]. It never
//! retries, and it touches only the table or the prefix that [`Options::namespace`] names.

mod address;
#[cfg(feature = "etcd")]
mod etcd;
#[cfg(any(feature = "etcd", feature = "s3"))]
mod http;
#[cfg(feature = "mysql")]
mod mysql;
#[cfg(feature = "postgres")]
mod postgres;
#[cfg(feature = "redis")]
mod redis;
#[cfg(feature = "s3")]
mod s3;
pub mod sql;
#[cfg(feature = "sqlite")]
mod sqlite;
mod template;
#[cfg(all(feature = "tunnel", unix))]
mod tunnel;

pub use address::Address;

use std::time::Duration;
use tribunal_runner::{Client, Codec, Error, Secrets, Workload};
use url::Url;

/// The drivers of this build.
pub const DRIVERS: &[Driver] = &[
    #[cfg(feature = "postgres")]
    postgres::DRIVER,
    #[cfg(feature = "mysql")]
    mysql::DRIVER,
    #[cfg(feature = "sqlite")]
    sqlite::DRIVER,
    #[cfg(feature = "redis")]
    redis::DRIVER,
    #[cfg(feature = "etcd")]
    etcd::DRIVER,
    #[cfg(feature = "s3")]
    s3::DRIVER,
];

/// One kind of store.
#[derive(Debug)]
pub struct Driver {
    /// Its name in messages.
    pub name: &'static str,
    /// The workloads that it can run. The first is its default.
    pub workloads: &'static [Workload],
    /// The isolation levels that it can be asked for.
    pub isolations: &'static [Isolation],
    /// How it is reached, if it takes SQL.
    sql: Option<sql::Access>,
    schemes: &'static [&'static str],
    /// The port of a URL without one; `None` if the store is not a server.
    port: Option<u16>,
    /// The environment variables that hold its passwords.
    secret_variables: &'static [&'static str],
    /// Refuses what the driver would ignore in a URL, and adds what the environment says about the server.
    complete: fn(Url) -> Result<Url, String>,
    connect: Connect,
}

impl Driver {
    /// Whether it takes SQL, such as [`Options::init`].
    #[must_use]
    pub fn has_sql(&self) -> bool {
        self.sql.is_some()
    }

    /// Its dialect, if it takes SQL.
    #[must_use]
    pub fn dialect(&self) -> Option<&'static sql::Dialect> {
        self.sql.as_ref().map(|access| access.dialect)
    }
}

type Connect = fn(&Url, &Options) -> Result<Box<dyn Client>, Error>;

/// What all connections of a run have in common.
#[derive(Clone, Debug)]
pub struct Options {
    /// The name of the run's table, and the prefix of its keys: lower-case letters, digits and `_`.
    pub namespace: String,
    /// The isolation level, if it is not the server's default.
    pub isolation: Option<Isolation>,
    /// SQL statements for each new connection.
    pub init: Vec<String>,
    /// Which operations there will be.
    pub workload: Workload,
    /// The SQL forms of the steps of transactions.
    pub forms: sql::Forms,
    /// How values are written.
    pub codec: Codec,
    /// How long an operation may take.
    pub timeout: Duration,
    /// What a server's messages must not show.
    pub secrets: Secrets,
    /// The run damages the store's files, so a store that reports corruption is right.
    pub damages_files: bool,
}

/// An isolation level, as the store calls it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(missing_docs, reason = "the names are those of SQL")]
pub enum Isolation {
    ReadUncommitted,
    ReadCommitted,
    RepeatableRead,
    Serializable,
    /// etcd's default.
    Linearizable,
}

impl Isolation {
    /// All levels.
    pub const ALL: &[Self] = &[
        Self::ReadUncommitted,
        Self::ReadCommitted,
        Self::RepeatableRead,
        Self::Serializable,
        Self::Linearizable,
    ];

    /// The levels of SQL.
    pub const SQL: &[Self] = Self::ALL.split_at(4).0;

    /// Its name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::ReadUncommitted => "read-uncommitted",
            Self::ReadCommitted => "read-committed",
            Self::RepeatableRead => "repeatable-read",
            Self::Serializable => "serializable",
            Self::Linearizable => "linearizable",
        }
    }

    fn sql(self) -> String {
        self.name().replace('-', " ").to_uppercase()
    }
}

/// The user's SQL as a history may show it: up to its first string or comment, which may hold a password.
#[must_use]
pub fn without_strings(sql: &str) -> String {
    match sql.find(|c: char| !c.is_ascii_alphanumeric() && !" _=.,;@()".contains(c)) {
        Some(end) => format!("{}...", &sql[..end]),
        None => sql.into(),
    }
}

#[cfg(any(all(feature = "tunnel", unix), feature = "redis", feature = "etcd", feature = "s3"))]
#[expect(deprecated, reason = "the other provider adds minutes to a build, for post-quantum algorithms")]
fn cryptography() -> rustls::crypto::CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Chooses the cryptography of TLS for clients that leave that to the program.
#[cfg(any(feature = "redis", feature = "etcd", feature = "s3"))]
fn prepare_tls() {
    _ = cryptography().install_default();
}
