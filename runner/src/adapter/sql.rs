//! An adapter that takes SQL: one process for all sessions, and one statement a request.
//!
//! ```text
//! > {"id":7,"session":1,"sql":"UPDATE t SET v = 12 WHERE s = 2"}
//! < {"id":7,"outcome":"ok","changed":1}
//! ```

use super::Line;
use super::shared::Shared;
use crate::Error;
use crate::json::Fields;
use serde_json::Value;
use std::sync::Arc;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

const ROLLBACK: &str = "ROLLBACK";

/// The columns of a row as text; `None` is `NULL`.
type Row = Vec<Option<String>>;

/// One connection of the adapter to its store.
#[derive(Debug)]
pub struct SqlSession {
    shared: Arc<Shared>,
    number: usize,
    /// Extra time for the next reply.
    start_time: Duration,
    /// The last statement failed, and its rollback has been sent.
    is_rolled_back: bool,
    /// The last statement had no definite outcome, so a transaction may be open.
    is_in_doubt: bool,
    has_timed_out: bool,
}

impl SqlSession {
    pub(super) fn new(shared: Arc<Shared>, number: usize) -> Self {
        let start_time = shared.settings.start_time;
        Self { shared, number, start_time, is_rolled_back: false, is_in_doubt: false, has_timed_out: false }
    }

    /// Runs a statement, and returns its rows.
    ///
    /// # Errors
    /// If it has no result, or the reply to a `SELECT` has no rows.
    pub fn query(&mut self, sql: &str) -> Result<Vec<Row>, Error> {
        let Some(reply) = self.run(sql)? else { return Ok(Vec::new()) };
        let rows = field(&reply, "rows").and_then(Value::as_array);
        let rows = rows.and_then(|rows| rows.iter().map(row).collect::<Option<Vec<Row>>>());

        match rows {
            None if begins_with(sql, &["SELECT"]) => {
                Err(self.wrong(sql, &reply, r#""rows" with an array for each row"#))
            }
            rows => Ok(rows.unwrap_or_default()),
        }
    }

    /// Runs a statement, and returns the number of rows that it changed.
    ///
    /// # Errors
    /// If it has no result, or the reply to a change has no such number.
    pub fn execute(&mut self, sql: &str) -> Result<u64, Error> {
        let Some(reply) = self.run(sql)? else { return Ok(0) };

        match field(&reply, "changed").and_then(Value::as_u64) {
            None if begins_with(sql, &["INSERT", "UPDATE", "DELETE"]) => {
                Err(self.wrong(sql, &reply, r#""changed" with the number of rows"#))
            }
            changed => Ok(changed.unwrap_or(0)),
        }
    }

    /// Whether its process has ended.
    #[must_use]
    pub fn is_lost(&self) -> bool {
        !self.shared.is_open()
    }

    /// Whether a statement has timed out since this was last asked.
    pub fn take_timeout(&mut self) -> bool {
        std::mem::take(&mut self.has_timed_out)
    }

    /// The reply, if its outcome is `ok`. There is none for a rollback that has been done already.
    fn run(&mut self, sql: &str) -> Result<Option<Line>, Error> {
        if std::mem::take(&mut self.is_rolled_back) && sql == ROLLBACK {
            return Ok(None);
        }

        self.is_in_doubt = true;
        let reply = self.ask(sql)?;
        let reason = self.shared.settings.secrets.screen(&match field(&reply, "error") {
            Some(Value::String(text)) => text.clone(),
            Some(other) => other.to_string(),
            None => "the adapter gave no `error`".into(),
        });

        let result = match field(&reply, "outcome").and_then(Value::as_str) {
            Some("ok") => Ok(Some(reply)),
            Some("fail") => {
                if sql != ROLLBACK {
                    self.ask(ROLLBACK)?;
                    self.is_rolled_back = true;
                }
                Err(Error::Refused(reason))
            }
            Some("info") => return Err(Error::Unknown(reason)),
            Some("impossible") => return Err(Error::Impossible(reason)),
            _ => {
                return Err(self.wrong(
                    sql,
                    &reply,
                    r#""outcome" with "ok", "fail", "info" or "impossible""#,
                ));
            }
        };
        self.is_in_doubt = false;
        result
    }

    fn ask(&mut self, sql: &str) -> Result<Line, Error> {
        let timeout = self.shared.settings.timeout + std::mem::take(&mut self.start_time);
        let reply = self.shared.send(self.request(sql), self.number).recv_timeout(timeout);

        self.has_timed_out |= matches!(reply, Err(RecvTimeoutError::Timeout));
        reply.map_err(|error| self.shared.no_reply(error))
    }

    fn request(&self, sql: &str) -> Fields {
        Fields::from_iter([("session".into(), self.number.into()), ("sql".into(), sql.into())])
    }

    fn wrong(&self, sql: &str, reply: &Line, expected: &str) -> Error {
        let reply = self.shared.settings.quote(reply);
        let verb = sql.split_whitespace().next().unwrap_or_default();
        Error::Fatal(format!("the adapter answered {verb} with `{reply}`; expected {expected}"))
    }
}

impl Drop for SqlSession {
    /// No request closes a session, so this is the only way to release its locks.
    fn drop(&mut self) {
        if self.is_in_doubt {
            self.shared.send(self.request(ROLLBACK), self.number);
        }
    }
}

fn field<'a>(reply: &'a Line, name: &str) -> Option<&'a Value> {
    reply.fields.as_ref()?.get(name)
}

fn row(row: &Value) -> Option<Row> {
    let text = |column: &Value| match column {
        Value::Null => None,
        Value::String(text) => Some(text.clone()),
        other => Some(other.to_string()),
    };
    Some(row.as_array()?.iter().map(text).collect())
}

fn begins_with(sql: &str, verbs: &[&str]) -> bool {
    sql.split_whitespace()
        .next()
        .is_some_and(|first| verbs.iter().any(|verb| verb.eq_ignore_ascii_case(first)))
}
