//! dbcop's files since 2026: sessions of transactions in JSON, bare or as `data` of an object.
//!
//! ```text
//! [[{"events":[{"Write":{"variable":0,"version":1}},{"Read":{"variable":0,"version":null}}],"committed":true}]]
//! ```
//! A read of the version `null` returned the initial value.

use super::Sheet;
use crate::error::{FormatError, found};
use crate::recording::{Sink, Source};
use serde::Deserialize;
use tribunal_history::history::Outcome;

#[derive(Deserialize)]
#[serde(untagged)]
enum Whole {
    Bare(Vec<Vec<Transaction>>),
    Data { data: Vec<Vec<Transaction>> },
}

#[derive(Deserialize)]
struct Transaction {
    events: Vec<Event>,
    committed: bool,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Event {
    Named(Named),
    /// `["w",0,1]`, `["r",0,null]`
    Short(Kind, i64, Option<i64>),
}

#[derive(Deserialize)]
enum Named {
    Read(Access),
    Write(Access),
}

#[derive(Deserialize, PartialEq, Eq)]
enum Kind {
    #[serde(rename = "r")]
    Read,
    #[serde(rename = "w")]
    Write,
}

#[derive(Deserialize)]
struct Access {
    variable: i64,
    version: Option<i64>,
}

/// Whether the bytes begin like such a file.
pub(crate) fn is_dbcop(head: &[u8]) -> bool {
    let has = |what: &str| memchr::memmem::find(head, what.as_bytes()).is_some();
    matches!(head, [b'{' | b'[', ..]) && has("\"events\"") && (has("\"variable\"") || has("\"committed\""))
}

/// Reads the history in these bytes.
///
/// # Errors
/// If they are malformed.
pub(super) fn read(bytes: &[u8], source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let whole: Whole = serde_json::from_slice(bytes).map_err(|error| {
        let expected = "dbcop's sessions: [[{\"events\":[{\"Write\":{\"variable\":0,\"version\":1}}],\"committed\":true}]]";
        let (line, column) = (error.line() as u64, error.column() as u64);
        FormatError::new(source.name, line, column, &found(bytes), expected).help(error.to_string())
    })?;
    let (Whole::Bare(sessions) | Whole::Data { data: sessions }) = whole;
    let mut sheet = Sheet::default();
    for (session, transactions) in (0..).zip(sessions) {
        for transaction in transactions {
            for event in transaction.events {
                let (writes, Access { variable, version }) = match event {
                    Event::Named(Named::Read(access)) => (false, access),
                    Event::Named(Named::Write(access)) => (true, access),
                    Event::Short(kind, variable, version) => {
                        (kind == Kind::Write, Access { variable, version })
                    }
                };
                sheet.access(writes, variable, version);
            }
            sheet.end(session, if transaction.committed { Outcome::Ok } else { Outcome::Fail }, 1);
        }
    }
    sheet.finish(source, sink)
}
