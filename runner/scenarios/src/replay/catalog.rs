//! Asks a store where it creates tables, and which table has a name.
//!
//! A store may share a dialect and lack its catalogue, and an error would end the transaction of a set-up. So each query is first
//! tried on the run's own table.

use crate::event::Reply;
use crate::name::{TableName, quoted};
use crate::player::Player;
use tribunal_drivers::sql::{Database, Row, Syntax};
use tribunal_runner::Error;

struct Queries {
    /// It returns the parts of a new table's name that the session supplies.
    location: &'static str,
    /// How many these are.
    depth: usize,
    quote: &'static str,
    /// Each returns an [`Identity`] if the table exists. The most telling comes first.
    lookups: &'static [fn(&TableName) -> Option<String>],
}

const POSTGRES: Queries = Queries {
    location: "SELECT current_database(), current_schema()",
    depth: 2,
    quote: "\"",
    lookups: &[postgres_lookup],
};

// InnoDB's table has one name in MariaDB and another in MySQL, and needs the right `PROCESS`.
const MYSQL: Queries = Queries {
    location: "SELECT DATABASE()",
    depth: 1,
    quote: "`",
    lookups: &[
        |name| mysql_lookup(name, Some("innodb_sys_tables")),
        |name| mysql_lookup(name, Some("innodb_tables")),
        |name| mysql_lookup(name, None),
    ],
};

const SQLITE: Queries =
    Queries { location: "SELECT 'main'", depth: 1, quote: "\"", lookups: &[sqlite_lookup] };

/// What tells a table from others that had or will have its name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Identity {
    /// It stays the same for as long as the table exists.
    pub(super) id: Option<String>,
    /// It may change with the table's definition.
    version: Option<String>,
    /// No other table has both.
    pub(super) is_unique: bool,
}

/// What has a name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Lookup {
    Found(Identity),
    Absent,
    /// The store cannot be asked.
    Unknown,
}

pub(super) struct Catalog {
    syntax: Syntax,
    queries: &'static Queries,
    /// Where a new session creates its tables, if the store tells.
    home: Option<Vec<String>>,
    lookup: Option<fn(&TableName) -> Option<String>>,
}

impl Catalog {
    /// Finds the queries that work, on a new session.
    pub(super) fn probe(player: &mut Player, database: &Database) -> Self {
        let syntax = database.syntax();
        let queries = match syntax {
            Syntax::Postgres => &POSTGRES,
            Syntax::MySql { .. } => &MYSQL,
            Syntax::Sqlite => &SQLITE,
        };
        let mut catalog = Self { syntax, queries, home: None, lookup: None };
        catalog.home = catalog.location(player).ok().flatten();

        let own = catalog.at_home(&TableName(vec![database.options.namespace.clone()]));
        if catalog.home.is_none() || player.execute(&format!("SELECT COUNT(*) FROM {own}")).is_err() {
            return Self { home: None, ..catalog };
        }

        catalog.lookup = queries.lookups.iter().copied().find(|lookup| {
            lookup(&own).is_some_and(|query| matches!(first_row(player, &query), Ok(Some(_))))
        });
        catalog
    }

    /// The name that a new table of the main session gets now.
    pub(super) fn qualify(&self, player: &mut Player, name: &TableName) -> Result<TableName, Error> {
        let location = if self.home.is_some() { self.location(player)? } else { None };
        Ok(located(name, location.as_deref()))
    }

    /// The same for a new session.
    pub(super) fn at_home(&self, name: &TableName) -> TableName {
        located(name, self.home.as_deref())
    }

    /// Whether a name means the same in every session.
    pub(super) fn is_full(&self, name: &TableName) -> bool {
        name.0.len() > self.queries.depth
    }

    pub(super) fn look_up(&self, player: &mut Player, name: &TableName) -> Result<Lookup, Error> {
        let Some(query) = self.lookup.and_then(|lookup| lookup(name)) else { return Ok(Lookup::Unknown) };
        let Some(row) = first_row(player, &query)? else { return Ok(Lookup::Absent) };
        let Ok([id, version]) = <[_; 2]>::try_from(row) else { return Ok(Lookup::Unknown) };

        // SQLite has only the text of a definition.
        let is_unique = version.is_some() && self.syntax != Syntax::Sqlite;
        Ok(Lookup::Found(Identity { id, version, is_unique }))
    }

    fn location(&self, player: &mut Player) -> Result<Option<Vec<String>>, Error> {
        let Queries { location, depth, quote, .. } = *self.queries;
        let row = first_row(player, location)?.filter(|row| row.len() == depth);
        Ok(row.and_then(|row| row.into_iter().map(|part| Some(quoted(&part?, quote))).collect()))
    }
}

fn located(name: &TableName, location: Option<&[String]>) -> TableName {
    let location = location.filter(|_| name.0.len() == 1).unwrap_or_default();
    TableName([location, &name.0].concat())
}

pub(super) fn first_row(player: &mut Player, query: &str) -> Result<Option<Row>, Error> {
    match player.execute(query)? {
        Reply::Rows(rows) => Ok(rows.into_iter().next()),
        Reply::Done | Reply::Changed(_) => Ok(None),
    }
}

/// The version lists the partitions and sequences that would be dropped with the table.
fn postgres_lookup(name: &TableName) -> Option<String> {
    let name = literal(&name.to_string()).filter(|_| name.0.len() > 1)?;
    Some(format!(
        "SELECT t.oid, ARRAY(\
           SELECT p.oid FROM pg_catalog.pg_depend d JOIN pg_catalog.pg_class p ON (p.tableoid, p.oid) = (d.classid, d.objid) \
           WHERE d.refobjid = t.oid AND d.deptype = 'a' AND p.relkind NOT IN ('i', 'I') ORDER BY 1) \
         FROM pg_catalog.pg_class t WHERE t.oid = pg_catalog.to_regclass({name})"
    ))
}

/// InnoDB gives a table a new id when it rebuilds it.
fn mysql_lookup(name: &TableName, innodb: Option<&str>) -> Option<String> {
    let [schema, table] = &name.unquoted()[..] else { return None };
    let path = literal(&format!("{schema}/{table}"))?;
    let version = innodb.map_or("NULL".into(), |innodb| {
        format!("(SELECT table_id FROM information_schema.{innodb} WHERE name = CAST({path} AS BINARY))")
    });

    let (schema, table) = (literal(schema)?, literal(table)?);
    Some(format!(
        "SELECT NULL, {version} FROM information_schema.tables WHERE table_schema = {schema} AND table_name = {table}"
    ))
}

fn sqlite_lookup(name: &TableName) -> Option<String> {
    let [schema, table] = &name.unquoted()[..] else { return None };
    let (schema, table) = (quoted(schema, "\""), quoted(table, "'"));
    Some(format!(
        "SELECT NULL, sql FROM {schema}.sqlite_master WHERE type = 'table' AND name = {table} COLLATE NOCASE"
    ))
}

/// A string, unless a setting of the session could change its meaning.
fn literal(text: &str) -> Option<String> {
    (!text.contains('\\')).then(|| quoted(text, "'"))
}
