//! Who does an operation, and what it is.

use super::row::{Field, Row};
use crate::error::FormatError;
use crate::json::Token;
use crate::meaning::Spelled;
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::{HistoryBuilder, ProcessId};

/// An operation without its times and its micro-operations.
#[derive(Clone, Copy, Debug)]
pub(super) struct Parts {
    pub(super) process: ProcessId,
    pub(super) spelled: Spelled,
    pub(super) answer: Option<bool>,
}

/// The process of a line.
#[inline]
pub(super) fn process(row: &Row<'_>, builder: &mut HistoryBuilder) -> Result<ProcessId, FormatError> {
    let expected = "the process, an integer or a string";
    Ok(match row.get(Field::Process) {
        Token::Int(number) => builder.process_int(number),
        Token::Text(name) => builder.process_text(name),
        Token::Raw(raw) if raw.starts_with(['"', '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9']) => {
            // Some programs write every number as a float.
            match raw.strip_suffix(".0").and_then(|whole| whole.parse().ok()) {
                Some(number) => builder.process_int(number),
                None => {
                    let name = row.value(Field::Process, builder)?;
                    builder.process(name)
                }
            }
        }
        Token::Absent => {
            let error = row.missing(Field::Process, expected);
            if !error.advice.remedies.is_empty() {
                return Err(error);
            }
            let error = error.help("name the field that identifies the client in a mapping");
            return Err(error.or(say("pass ") + Setting::JOIN + " if each file is one client"));
        }
        Token::Raw(raw) if raw.starts_with(['[', '{']) => {
            return Err(row.wrong(Field::Process, expected).help(
                "each operation is an object of its own, on a line of its own: of pandas, to_json(orient=\"records\", lines=True)",
            ));
        }
        _ => return Err(row.wrong(Field::Process, expected)),
    })
}
