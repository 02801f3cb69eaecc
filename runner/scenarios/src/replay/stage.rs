//! Runs a user's script, each time from the same state: without its tables, and on sessions that it has not changed.

use super::catalog::{Catalog, Lookup, first_row};
use super::tables::Tables;
use crate::event::one_line;
use crate::lane::Attempt;
use crate::name::Creation;
use crate::player::{Pace, Player};
use crate::script::{Line, Script};
use crate::statement::Statement;
use std::collections::BTreeSet;
use tribunal_drivers::sql::Database;
use tribunal_runner::Error;

pub(super) struct Stage<'a> {
    database: &'a Database,
    catalog: &'a Catalog,
    /// The name of the script.
    file: &'a str,
    player: Player,
    tables: Tables<'a>,
    /// The sessions that the last run may have changed.
    changed: BTreeSet<usize>,
    /// A table was left in doubt, so another run could harm it.
    is_closed: bool,
    /// What stays in the store.
    pub(super) warnings: BTreeSet<String>,
}

impl<'a> Stage<'a> {
    pub(super) fn new(database: &'a Database, catalog: &'a Catalog, file: &'a str, player: Player) -> Self {
        Self {
            database,
            catalog,
            file,
            player,
            tables: Tables::new(catalog, database.syntax()),
            changed: BTreeSet::new(),
            is_closed: false,
            warnings: BTreeSet::new(),
        }
    }

    /// Refuses a script that would not mean on this server what its text says.
    pub(super) fn admit(&mut self, script: &Script) -> Result<(), String> {
        let syntax = self.database.syntax();
        let lines = script.setup.iter().chain(&script.lines);
        let sets_escapes = lines.clone().any(|line| {
            line.may_change_session() && line.mentions(&["sql_mode", "standard_conforming_strings"])
        });

        for line in lines {
            let tests: BTreeSet<_> =
                syntax.tokens(&line.sql).filter_map(|token| syntax.escape_test(token)).collect();
            for (query, result) in tests {
                if sets_escapes
                    || first_row(&mut self.player, query).ok().flatten() != Some(vec![Some(result.into())])
                {
                    return Err(line.error(self.file, "a backslash stands before a quote, and the session's settings may give it another meaning; write the string without that",
                    ));
                }
            }

            if self.database.is_pooled() && line.has_verb(&["set", "reset"]) && line.may_change_session() {
                return Err(line.error(
                    self.file,
                    "behind a pooler, this setting would not last; use SET LOCAL or --init-sql",
                ));
            }
        }
        Ok(())
    }

    /// Cleans up after the last run, and runs a script with its set-up. Returns `None` if that would not be safe.
    pub(super) fn run(&mut self, script: Script, pace: Pace) -> Result<Option<Attempt>, String> {
        self.clear()?;
        if self.is_closed {
            return Ok(None);
        }

        self.changed = self.sessions_to_replace(&script);
        for line in &script.setup {
            self.set_up(line).map_err(|error| line.error(self.file, &one_line(&error.to_string())))?;
        }
        self.check_one_table(&script)?;

        let mut events = self.player.play(&script, pace).map_err(|error| error.to_string())?;
        for event in &events {
            if let Some(line) = event.line {
                self.tables.note(&script.lines[line], event.result.is_ok());
            }
        }

        // Other SQL may well sleep, or end its own session.
        let breakdown =
            if script.unknown_meaning().is_none() { self.player.diagnose(&mut events) } else { None };
        Ok(Some(Attempt { script, events, table: None, breakdown }))
    }

    /// All sessions, unless each new one costs a connection for good.
    fn sessions_to_replace(&self, script: &Script) -> BTreeSet<usize> {
        let lines = script.setup.iter().chain(&script.lines).filter(|line| {
            self.database.frees_sessions()
                || line.may_change_session()
                || line.session == 0 && may_begin(line)
        });
        lines.map(|line| line.session).collect()
    }

    fn set_up(&mut self, line: &Line) -> Result<(), Error> {
        self.tables.set_up(&mut self.player, line)?;
        if let Some(Creation { name, is_plain: false }) = Creation::of(&line.sql, self.database.syntax()) {
            let number = line.number;
            self.warnings.insert(format!(
                "the table {name} was not dropped, because line {number} is no plain CREATE TABLE"
            ));
        }
        Ok(())
    }

    /// A history is about the table of the set-up. A session without the set-up's settings may find another one by that name.
    fn check_one_table(&mut self, script: &Script) -> Result<(), String> {
        let Some((written, created)) = self.tables.first().filter(|_| script.unknown_meaning().is_none())
        else {
            return Ok(());
        };
        let is_unset = |line: &&Line| {
            line.session > 0
                && !script.lines.iter().any(|other| other.session == line.session && other.chooses_schema())
        };

        let other = self.catalog.at_home(written);
        match script.lines.iter().find(is_unset).filter(|_| other != *created) {
            Some(line) if matches!(self.catalog.look_up(&mut self.player, &other), Ok(Lookup::Found(_))) => {
                let session = &script.sessions[line.session];
                let cause = format!("{session} would use {other}, but the set-up has created {created}");
                Err(line
                    .error(self.file, &format!("{cause}; give its setting to all sessions with --init-sql")))
            }
            _ => Ok(()),
        }
    }

    /// Removes the tables of the last run, and replaces the sessions that it has changed.
    pub(super) fn clear(&mut self) -> Result<(), String> {
        // The others may hold locks. The main session goes last, because it has the role and the databases of the set-up.
        let is_main_changed = self.changed.remove(&0);
        self.player.close(std::mem::take(&mut self.changed));

        // In MySQL, a `DROP TABLE` would commit what the script has not.
        if is_main_changed && !self.player.roll_back() {
            self.tables.doubt_short_names("the session that created it was lost");
        }

        let remains = self.tables.clear(&mut self.player);
        self.player.close(is_main_changed.then_some(0));

        self.is_closed |= !remains.doubts.is_empty() || !remains.errors.is_empty();
        self.warnings.extend(remains.doubts);
        if remains.errors.is_empty() { Ok(()) } else { Err(remains.errors.join("; ")) }
    }
}

/// In SQLite, a savepoint begins a transaction too.
fn may_begin(line: &Line) -> bool {
    matches!(line.statement, Statement::Begin { .. } | Statement::Savepoint(_))
}
