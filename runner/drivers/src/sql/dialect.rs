//! What differs between the three dialects of SQL. A driver has one, and an adapter names one.

use super::Connection;
use super::tokens::Syntax;
use crate::Isolation;
use tribunal_runner::About;

/// A dialect of SQL.
#[derive(Debug)]
pub struct Dialect {
    /// Its name on the command line.
    pub name: &'static str,
    /// Its lexical rules with the default settings.
    pub syntax: Syntax,
    /// The isolation levels that it can ask for.
    pub isolations: &'static [Isolation],
    /// The words after a `SELECT` that takes shared locks on its rows.
    pub for_share: &'static str,
    /// The statements that begin a transaction.
    pub begin: fn(Option<Isolation>) -> Vec<String>,
    /// The words between an `INSERT` and what it does to an existing row.
    pub(super) upsert: &'static str,
    /// The words before and after an `INSERT` that leaves an existing row as it is.
    pub(super) insert_if_absent: [&'static str; 2],
    /// The words after a `SELECT` that locks its rows.
    pub(super) for_update: &'static str,
    /// The type of a string of any length.
    pub(super) long_text: &'static str,
    /// The expression that joins two strings.
    pub(super) concatenate: fn(&str, &str) -> String,
    /// The statements that put a driver's session into autocommit mode. Not every compatible store has the second.
    pub(super) autocommit: Option<[&'static str; 2]>,
    /// Asks for the store's name and version, and for the level of the current transaction, which has read a table.
    pub(super) about: fn(&mut dyn Connection, Option<Isolation>) -> About,
}

impl Dialect {
    /// All dialects.
    pub const ALL: &[&Self] = &[&POSTGRES, &MYSQL, &SQLITE];
}

/// That of PostgreSQL.
pub const POSTGRES: Dialect = Dialect {
    name: "postgres",
    syntax: Syntax::Postgres,
    isolations: Isolation::SQL,
    for_share: " FOR SHARE",
    begin: |level| {
        vec![level.map_or("BEGIN".into(), |level| format!("BEGIN ISOLATION LEVEL {}", level.sql()))]
    },
    upsert: "ON CONFLICT (k, n) DO UPDATE SET",
    insert_if_absent: ["INSERT", " ON CONFLICT (k, n) DO NOTHING"],
    for_update: " FOR UPDATE",
    long_text: "TEXT",
    concatenate: |left, right| format!("{left} || {right}"),
    autocommit: None,
    about: about_postgres,
};

/// That of MySQL and MariaDB. These statements mean the same in every `sql_mode`. `||` and `BEGIN` do not.
pub const MYSQL: Dialect = Dialect {
    name: "mysql",
    syntax: Syntax::MySql { has_escapes: true },
    isolations: Isolation::SQL,
    for_share: " LOCK IN SHARE MODE",
    begin: |level| {
        let level = level.map(|level| format!("SET TRANSACTION ISOLATION LEVEL {}", level.sql()));
        level.into_iter().chain(["START TRANSACTION".into()]).collect()
    },
    upsert: "ON DUPLICATE KEY UPDATE",
    insert_if_absent: ["INSERT IGNORE", ""],
    for_update: " FOR UPDATE",
    long_text: "LONGTEXT",
    concatenate: |left, right| format!("CONCAT({left}, {right})"),
    // With other values of these two, a single statement would never commit.
    autocommit: Some(["SET autocommit = 1", "SET completion_type = 0"]),
    about: about_mysql,
};

/// That of SQLite.
pub const SQLITE: Dialect = Dialect {
    name: "sqlite",
    syntax: Syntax::Sqlite,
    isolations: &[Isolation::Serializable],
    begin: |_| vec!["BEGIN".into()],
    for_update: "",
    about: |connection, _| About { version: connection.ask("SELECT sqlite_version()"), ..About::default() },
    ..POSTGRES
};

/// The same for the SQLite in this program. Other stores with its dialect may have other levels.
#[cfg(feature = "sqlite")]
pub(crate) const BUILT_IN_SQLITE: Dialect = Dialect {
    about: |connection, asked| About {
        isolation: Some(Isolation::Serializable.name().into()),
        ..(SQLITE.about)(connection, asked)
    },
    ..SQLITE
};

/// The version begins with the name of the product, if it has one: `PostgreSQL 15.8 on x86_64, …`.
fn about_postgres(connection: &mut dyn Connection, _: Option<Isolation>) -> About {
    let banner = connection.ask("SELECT version()").unwrap_or_default();
    let named = banner.split(" on ").next().unwrap_or_default();
    let (store, version) = named.split_once(' ').map_or((None, named), |named| (Some(named.0), named.1));
    About {
        store: store.map(String::from),
        version: (!version.is_empty()).then(|| version.into()),
        isolation: connection.ask("SHOW transaction_isolation"),
        ..About::default()
    }
}

/// The variables have the level of the session. Only InnoDB's table has that of the transaction, and it needs the right `PROCESS`.
fn about_mysql(connection: &mut dyn Connection, asked: Option<Isolation>) -> About {
    let of_transaction = "SELECT trx_isolation_level FROM information_schema.innodb_trx WHERE trx_mysql_thread_id = CONNECTION_ID()";
    let questions = match asked {
        Some(_) => &[of_transaction][..],
        None => &["SELECT @@transaction_isolation", "SELECT @@tx_isolation"],
    };

    let version = connection.ask("SELECT VERSION()");
    let is_mariadb = version.as_ref().is_some_and(|version| version.contains("MariaDB"));
    About {
        store: is_mariadb.then(|| "MariaDB".into()),
        version,
        isolation: questions.iter().find_map(|question| connection.ask(question)),
        ..About::default()
    }
}
