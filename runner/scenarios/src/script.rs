//! A script: SQL that a store's own client could run, with the session of each statement in a comment before it.
//!
//! ```sql
//! -- model: snapshot-isolation
//! CREATE TABLE t (k INTEGER PRIMARY KEY, v INTEGER);
//! /* A */ BEGIN;
//! /* A */ SELECT k, v FROM t;  -- expect: no rows
//! ```

mod line;
mod split;

pub(crate) use line::{Line, words};

use crate::statement::{self, Change, Conflict, Statement, Table};
use split::Piece;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use tribunal_drivers::sql::Syntax;
use tribunal_runner::Error;

/// The most sessions and statements of a script.
const SESSIONS: usize = 16;
const STATEMENTS: usize = 1_000;

/// The name of session 0, which has the statements without a label. No label has a space.
pub const MAIN: &str = "the main session";

/// A script that can be run.
#[derive(Clone, Debug)]
pub struct Script {
    /// The statements before the first one with a session.
    pub(crate) setup: Vec<Line>,
    /// The others, and a rollback for each transaction that they leave open.
    pub(crate) lines: Vec<Line>,
    pub(crate) sessions: Vec<String>,
    pub(crate) table: Option<Table>,
    /// The rows after the set-up.
    pub(crate) initial: BTreeMap<i64, i64>,
    /// Its SQL asks for an isolation level.
    pub(crate) names_level: bool,
    /// It is a serial order of the committed transactions of another script.
    pub(crate) is_serial: bool,
    unknown_meaning: Option<ScriptError>,
    model: Option<(usize, String)>,
}

/// What is wrong with a script.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScriptError {
    /// Where, from 1.
    pub line: usize,
    /// What.
    pub message: String,
}

impl ScriptError {
    pub(crate) fn new(line: usize, message: impl Into<String>) -> Self {
        Self { line, message: message.into() }
    }
}

impl fmt::Display for ScriptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl Script {
    /// Reads a script.
    ///
    /// # Errors
    /// If it is malformed. Statements whose meaning is not known are no error.
    pub fn parse(text: &str, syntax: Syntax) -> Result<Self, ScriptError> {
        let (pieces, model) = split::split(text, syntax)?;
        if let Some(piece) = pieces.get(STATEMENTS) {
            return Err(ScriptError::new(
                piece.line,
                format!("a script has at most {STATEMENTS} statements"),
            ));
        }

        let mut script = Self {
            setup: Vec::new(),
            lines: Vec::new(),
            sessions: vec![MAIN.into()],
            table: None,
            initial: BTreeMap::new(),
            names_level: false,
            is_serial: false,
            unknown_meaning: None,
            model,
        };
        pieces.into_iter().try_for_each(|piece| script.add(piece, syntax))?;
        if script.lines.is_empty() {
            let line = script.setup.last().map_or(1, |line| line.number);
            return Err(ScriptError::new(
                line,
                "no statement has a session; name one, as in `/* A */ BEGIN;`",
            ));
        }

        script.close_transactions()?;
        script.unknown_meaning = script.read_setup().and_then(|()| script.check_meaning()).err();
        Ok(script)
    }

    /// Why no history can be made of its results, if so. Then only its expectations can be checked.
    #[must_use]
    pub fn unknown_meaning(&self) -> Option<&ScriptError> {
        self.unknown_meaning.as_ref()
    }

    /// The line and the text of its comment `-- model:`.
    #[must_use]
    pub fn model(&self) -> Option<(usize, &str)> {
        self.model.as_ref().map(|(line, model)| (*line, model.as_str()))
    }

    /// Whether a statement has a comment `-- expect:`.
    #[must_use]
    pub fn has_expectations(&self) -> bool {
        self.lines.iter().any(|line| line.expected.is_some())
    }

    /// Whether the run decides the isolation level of its transactions.
    #[must_use]
    pub fn takes_level(&self) -> bool {
        self.lines.iter().any(|line| self.is_bare_begin(line))
    }

    /// Whether a line stands for the run's own way to begin a transaction.
    pub(crate) fn is_bare_begin(&self, line: &Line) -> bool {
        !self.names_level && matches!(line.statement, Statement::Begin { is_bare: true })
    }

    /// The same set-up with these committed transactions, without their expectations.
    pub(crate) fn in_serial_order<'a>(&self, lines: impl Iterator<Item = &'a Line>) -> Self {
        let lines = lines.map(|line| Line { expected: None, ..line.clone() }).collect();
        Self { lines, is_serial: true, ..self.clone() }
    }

    /// The same script with another name for its table, and for the indexes that are named after that.
    pub(crate) fn on_table(mut self, name: &str) -> Self {
        if let Some(table) = &mut self.table {
            let old = std::mem::replace(&mut table.name, name.into());
            for line in self.setup.iter_mut().chain(&mut self.lines) {
                line.sql = renamed(&line.sql, &old, name);
                line.code = renamed(&line.code, &old, name);
            }
        }
        self
    }

    /// Whether an error ends the script: the store does not understand the statement, or later ones would reach other tables.
    pub(crate) fn is_mistake(&self, line: &Line, error: &Error) -> bool {
        match error {
            _ if line.expects_error() => false,
            _ if line.chooses_schema() => true,
            Error::Fatal(_) | Error::OutOfStep(_) => true,
            Error::Missing(_) => self.unknown_meaning.is_some(),
            error => ["syntax error", "parser error", "sql syntax"]
                .iter()
                .any(|words| error.to_string().to_lowercase().contains(words)),
        }
    }

    fn add(&mut self, piece: Piece<'_>, syntax: Syntax) -> Result<(), ScriptError> {
        let Piece { line: number, label, sql, expected } = piece;
        if let Some(label) = label.filter(|label| self.sessions.iter().all(|name| name != label)) {
            if self.sessions.len() > SESSIONS {
                return Err(ScriptError::new(number, format!("a script has at most {SESSIONS} sessions")));
            }
            self.sessions.push(label.into());
        }
        let session = self.sessions.iter().position(|name| Some(name.as_str()) == label).unwrap_or(0);

        let code = syntax.without_comments(sql).to_lowercase();
        let mut statement = statement::parse(&code, self.table.as_ref());
        match (&statement, &mut self.table) {
            (Statement::CreateTable(table), None) => self.table = Some(table.clone()),
            (Statement::CreateTable(_), Some(_)) => statement = Statement::Other,
            (Statement::CreateIndex { unique: Some(column) }, Some(table)) => table.make_unique(*column),
            (Statement::Begin { .. } | Statement::Setting, _) => {
                self.names_level |= ["isolation level", "tx_isolation", "transaction_isolation"]
                    .iter()
                    .any(|words| code.contains(words));
            }
            _ => {}
        }

        let is_setup = self.sessions.len() == 1;
        if is_setup && expected.is_some() {
            return Err(ScriptError::new(
                number,
                "`-- expect:` cannot stand in the set-up, before the first session",
            ));
        }
        let lines = if is_setup { &mut self.setup } else { &mut self.lines };
        lines.push(Line { number, session, sql: sql.into(), code, statement, expected });
        Ok(())
    }

    /// Checks that transactions begin and end in turn, and ends those that stay open.
    fn close_transactions(&mut self) -> Result<(), ScriptError> {
        let mut open: Vec<Option<usize>> = vec![None; self.sessions.len()];
        for Line { number, session, statement, .. } in &self.lines {
            let name = &self.sessions[*session];
            let message = match (statement, open[*session]) {
                (Statement::Begin { .. }, Some(since)) => {
                    format!("{name} has had a transaction open since line {since}")
                }
                (
                    Statement::Commit
                    | Statement::Savepoint(_)
                    | Statement::RollbackTo(_)
                    | Statement::Release(_),
                    None,
                ) => {
                    format!("{name} has no open transaction; begin one with BEGIN")
                }
                (Statement::Begin { .. } | Statement::Commit | Statement::Rollback, _) => {
                    open[*session] = (!statement.ends_transaction()).then_some(*number);
                    continue;
                }
                _ => continue,
            };
            return Err(ScriptError::new(*number, message));
        }

        for session in (0..open.len()).filter(|&session| open[session].is_some()) {
            self.lines.push(Line {
                number: 0,
                session,
                sql: "ROLLBACK".into(),
                code: "rollback".into(),
                statement: Statement::Rollback,
                expected: None,
            });
        }
        Ok(())
    }

    fn read_setup(&mut self) -> Result<(), ScriptError> {
        for line in &self.setup {
            match &line.statement {
                Statement::Insert { rows, conflict: Conflict::Fail } => {
                    if rows.iter().any(|&(key, value)| self.initial.insert(key, value).is_some()) {
                        return Err(ScriptError::new(
                            line.number,
                            "two rows have the same first column, which is their key",
                        ));
                    }
                }
                Statement::CreateTable(_)
                | Statement::CreateIndex { .. }
                | Statement::Setting
                | Statement::Maintenance => {}
                Statement::Change(Change { filter, removes: true, destination: None, .. }) => {
                    self.initial
                        .retain(|&key, &mut value| !(filter.admits_key(key) && filter.admits_value(value)));
                }
                Statement::Other => return Err(self.not_understood(line)),
                _ => {
                    return Err(ScriptError::new(
                        line.number,
                        "the set-up does more than create a table, and insert or delete rows",
                    ));
                }
            }
        }
        Ok(())
    }

    fn check_meaning(&self) -> Result<(), ScriptError> {
        let is_unique = self.table.as_ref().is_some_and(|table| table.is_unique);
        let mut created: BTreeSet<i64> = self.initial.keys().copied().collect();
        let mut is_open = vec![false; self.sessions.len()];

        for line in &self.lines {
            let statement = &line.statement;
            is_open[line.session] |= matches!(statement, Statement::Begin { .. });
            is_open[line.session] &= !statement.ends_transaction();

            let needs_constraint = statement.created_keys().into_iter().any(|key| !created.insert(key))
                || matches!(
                    statement,
                    Statement::Insert { conflict: Conflict::Ignore | Conflict::Overwrite, .. }
                );
            let message = match statement {
                Statement::Other | Statement::CreateTable(_) => return Err(self.not_understood(line)),
                Statement::Maintenance | Statement::CreateIndex { .. } if is_open[line.session] => {
                    "in a transaction, this statement may commit"
                }
                Statement::Insert { rows, conflict: Conflict::Ignore } if rows.len() > 1 => {
                    "it would not be known which of these rows were inserted"
                }
                _ if needs_constraint && !is_unique => {
                    "this statement needs a primary key or a unique index on the first column"
                }
                _ => continue,
            };
            return Err(ScriptError::new(line.number, message));
        }
        Ok(())
    }

    fn not_understood(&self, line: &Line) -> ScriptError {
        let beginning: String =
            line.sql.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(60).collect();
        let known = match &self.table {
            Some(table) => format!("known are plain statements about integers in the table {}", table.name),
            None => "a script begins with CREATE TABLE, with a key and a value".into(),
        };
        ScriptError::new(line.number, format!("the meaning of `{beginning}` is not known; {known}"))
    }
}

/// A text in which the words `old` and `old_…` begin with `new` instead.
fn renamed(text: &str, old: &str, new: &str) -> String {
    let word = |word: &str| match word.split_at_checked(old.len()) {
        Some((head, rest)) if head.eq_ignore_ascii_case(old) && !rest.starts_with(char::is_alphanumeric) => {
            format!("{new}{rest}")
        }
        _ => word.into(),
    };
    text.split_inclusive(|c: char| !c.is_alphanumeric() && c != '_').map(word).collect()
}
