//! The tables that one replay has created, and the evidence that their names still stand for them.
//!
//! A table is dropped by its full name, and only if the store identifies it as the one that was created, or else if no statement
//! since then can have put another in its place. Any other is left and named.

use super::catalog::{Catalog, Lookup};
use crate::name::{Creation, TableName};
use crate::player::Player;
use crate::script::{Line, words};
use crate::statement::Statement;
use tribunal_drivers::sql::Syntax;
use tribunal_runner::Error;

pub(super) struct Tables<'a> {
    catalog: &'a Catalog,
    syntax: Syntax,
    /// In the order of their creation.
    all: Vec<Table>,
    /// The main session has a transaction open.
    is_in_transaction: bool,
}

struct Table {
    written: TableName,
    /// With all that the store tells about its location.
    name: TableName,
    /// What had that name right after its creation.
    created: Lookup,
    is_committed: bool,
    fate: Fate,
}

/// What the script may have done to a table.
#[derive(Clone, PartialEq, Eq)]
enum Fate {
    Untouched,
    Altered,
    /// By the statement on this line.
    Dropped(usize),
    /// Dropped, and created again by a session.
    Recreated,
    /// For this reason, its name may stand for data that is not the replay's.
    Doubtful(String),
}

/// What a clean-up has left in the store.
#[derive(Default)]
pub(super) struct Remains {
    /// The tables that are in doubt, each with the reason.
    pub(super) doubts: Vec<String>,
    /// The tables that could not be dropped, each with the error.
    pub(super) errors: Vec<String>,
}

impl<'a> Tables<'a> {
    pub(super) fn new(catalog: &'a Catalog, syntax: Syntax) -> Self {
        Self { catalog, syntax, all: Vec::new(), is_in_transaction: false }
    }

    /// Runs a statement of the set-up.
    pub(super) fn set_up(&mut self, player: &mut Player, line: &Line) -> Result<(), Error> {
        if let Some(Creation { name, is_plain: true }) = Creation::of(&line.sql, self.syntax) {
            return self.create(player, line, name);
        }

        let result = player.set_up(line);
        self.note(line, result.is_ok());
        result
    }

    /// The name of the first table as it is written, and with its location.
    pub(super) fn first(&self) -> Option<(&TableName, &TableName)> {
        self.all.first().map(|table| (&table.written, &table.name))
    }

    fn create(&mut self, player: &mut Player, line: &Line, written: TableName) -> Result<(), Error> {
        let name = self.catalog.qualify(player, &written)?;
        let before = self.catalog.look_up(player, &name)?;
        let result = player.set_up(line);
        if result.as_ref().is_err_and(|error| !matches!(error, Error::Unknown(_))) {
            return result;
        }

        let after = result.and_then(|()| self.catalog.look_up(player, &name));
        let (created, fate) = match (&before, &after) {
            (Lookup::Absent, Ok(after @ Lookup::Found(_))) | (Lookup::Unknown, Ok(after)) => {
                (after.clone(), Fate::Untouched)
            }
            _ => (Lookup::Unknown, Fate::Doubtful(format!("line {} may not have created it", line.number))),
        };

        self.all.retain(|table| table.name != name);
        self.all.push(Table { written, name, created, is_committed: !self.is_in_transaction, fate });
        after.map(drop)
    }

    /// Takes account of a statement that was sent.
    pub(super) fn note(&mut self, line: &Line, has_succeeded: bool) {
        let creation =
            Creation::of(&line.sql, self.syntax).filter(|creation| creation.is_plain && has_succeeded);
        for table in &mut self.all {
            table.note(line, creation.as_ref());
        }
        if line.session != 0 {
            return;
        }

        if line.may_change_session() {
            self.doubt_short_names(&format!("line {} may have changed what its name means", line.number));
        }
        match line.statement {
            _ if !has_succeeded || line.has_verb(&["rollback", "abort"]) => self.doubt_uncommitted(),
            Statement::Begin { .. } | Statement::Savepoint(_) => self.is_in_transaction = true,
            Statement::Commit => self.all.iter_mut().for_each(|table| table.is_committed = true),
            _ => {}
        }
        self.is_in_transaction &= !line.statement.ends_transaction();
    }

    /// The main session may now read a name differently, unless that is a full one.
    pub(super) fn doubt_short_names(&mut self, reason: &str) {
        for table in self.all.iter_mut().filter(|table| !self.catalog.is_full(&table.name)) {
            table.fate = Fate::Doubtful(reason.into());
        }
    }

    /// A rollback may bring back a table that had the name before.
    fn doubt_uncommitted(&mut self) {
        for table in self.all.iter_mut().filter(|table| !table.is_committed) {
            table.fate = Fate::Doubtful("its creation may have been rolled back".into());
        }
    }

    /// Drops the tables that are known to be the replay's. The main session must have no transaction open.
    pub(super) fn clear(&mut self, player: &mut Player) -> Remains {
        self.doubt_uncommitted();
        self.is_in_transaction = false;

        // One table may hold another back, as its partition or by a foreign key. So there are rounds, with the newest first.
        let mut left = std::mem::take(&mut self.all);
        left.reverse();
        loop {
            let mut remains = Remains::default();
            let mut lost: Option<Error> = None;
            let count = left.len();

            for table in std::mem::take(&mut left) {
                match lost.clone().map_or_else(|| self.remove(player, &table), Err) {
                    Ok(None) => continue,
                    Ok(Some(reason)) => remains
                        .doubts
                        .push(format!("the table {} was not dropped, because {reason}", table.name)),
                    Err(error) => {
                        remains.errors.push(format!("cannot remove {}: {error}", table.name));
                        lost = matches!(error, Error::Unknown(_)).then_some(error);
                    }
                }
                left.push(table);
            }
            if left.len() == count || lost.is_some() {
                return remains;
            }
        }
    }

    /// Drops a table, or returns why it is in doubt.
    fn remove(&self, player: &mut Player, table: &Table) -> Result<Option<String>, Error> {
        let now = self.catalog.look_up(player, &table.name)?;
        // Without a catalogue, a table that the script has dropped is taken to be gone.
        if now == Lookup::Absent || now == Lookup::Unknown && matches!(table.fate, Fate::Dropped(_)) {
            return Ok(None);
        }

        if let Some(doubt) = table.doubt(&now) {
            return Ok(Some(doubt));
        }

        let drop = format!("DROP TABLE IF EXISTS {}", table.name);
        player.execute(&drop)?;

        // In MySQL, a temporary table of the session goes first, even by a full name.
        let is_unique = matches!(&now, Lookup::Found(identity) if identity.is_unique);
        if is_unique && self.catalog.look_up(player, &table.name)? == now {
            player.execute(&drop)?;
        }
        Ok(None)
    }
}

impl Table {
    fn note(&mut self, line: &Line, creation: Option<&Creation>) {
        let parts = self.name.unquoted();
        let is_named = parts.last().is_some_and(|table| may_name(line, table));
        let may_be_moved =
            runs_other_code(line) || moves_data(line) && parts.iter().any(|part| may_name(line, part));

        self.fate = match self.fate {
            Fate::Doubtful(_) => return,
            _ if may_be_moved => {
                Fate::Doubtful(format!("line {} may have put other data under that name", line.number))
            }
            Fate::Dropped(_) if creation.is_some_and(|creation| creation.name == self.written) => {
                Fate::Recreated
            }
            _ if is_named && line.code.starts_with("drop table") => Fate::Dropped(line.number),
            Fate::Untouched
                if is_named && line.has_verb(&["alter", "create", "drop", "truncate", "optimize"]) =>
            {
                Fate::Altered
            }
            _ => return,
        };
    }

    /// Why the table that has its name `now` may not be this one.
    fn doubt(&self, now: &Lookup) -> Option<String> {
        match (&self.fate, &self.created, now) {
            (_, Lookup::Found(created), Lookup::Found(now)) if created == now && now.is_unique => None,
            (Fate::Doubtful(reason), ..) => Some(reason.clone()),
            (Fate::Dropped(line), ..) => {
                Some(format!("line {line} may have dropped the one that the replay created"))
            }
            (Fate::Recreated, ..) => None,
            (_, created, now) if created == now => None,
            (Fate::Altered, Lookup::Found(created), Lookup::Found(now)) if created.id == now.id => None,
            _ => Some("it is not the one that the replay created".into()),
        }
    }
}

/// Whether a statement may have this name, in any case and between any quotes.
fn may_name(line: &Line, name: &str) -> bool {
    words(&name.to_lowercase()).all(|word| line.mentions(&[word]))
}

/// Whether a statement may give existing data another name or another owner.
fn moves_data(line: &Line) -> bool {
    if !line.mentions(&["alter", "rename"]) {
        // The session of the clean-up could attach another database in its place.
        return line.session == 0 && line.has_verb(&["detach"]);
    }

    let following = words(&line.code).skip(1).chain([""]);
    words(&line.code).zip(following).any(|pair| match pair {
        ("rename", object) => !["column", "constraint", "index", "key"].contains(&object),
        ("attach" | "exchange" | "owned", _) | ("set", "schema") | ("convert", "table" | "partition") => true,
        _ => false,
    })
}

/// Whether a statement runs others that its text does not show.
fn runs_other_code(line: &Line) -> bool {
    line.has_verb(&["do"]) || line.may_change_session() && line.mentions(&["call", "execute"])
}
