//! The notation of results, which reports write and `-- expect:` reads. Values are compared whole.

use crate::event::{Reply, one_line};
use crate::name;
use std::collections::VecDeque;
use tribunal_drivers::sql::Row;
use tribunal_runner::Error;

/// `(1, 10), (2, 20)`, `no rows`, `1 changed`, `ok` or `error: …`. It is one line.
pub(crate) fn written(result: &Result<Reply, Error>) -> String {
    match result {
        Ok(Reply::Done) => "ok".into(),
        Ok(Reply::Rows(rows)) if rows.is_empty() => "no rows".into(),
        Ok(Reply::Rows(rows)) => rows.iter().map(written_row).collect::<Vec<_>>().join(", "),
        Ok(Reply::Changed(rows)) => format!("{rows} changed"),
        Err(error) => format!("error: {}", one_line(&error.to_string())),
    }
}

/// Whether a result is the expected one. The order of rows does not matter, nor the words of an error.
pub(crate) fn is_met(expected: &str, result: &Result<Reply, Error>) -> bool {
    match result {
        _ if keyword(expected) == "ok" => result.is_ok(),
        Ok(Reply::Rows(rows)) if !rows.is_empty() => lists(expected, rows),
        _ => keyword(expected) == keyword(&written(result)),
    }
}

/// Whether a text is in this notation.
pub(crate) fn is_result(text: &str) -> bool {
    let keyword = keyword(text);
    ["ok", "error", "norows"].contains(&keyword.as_str())
        || keyword.strip_suffix("changed").is_some_and(|rows| rows.parse::<u64>().is_ok())
        || text.starts_with('(') && text.ends_with(')')
}

/// Whether a result is an error.
pub(crate) fn is_error(text: &str) -> bool {
    keyword(text) == "error"
}

/// A result other than rows, without its spaces and its remark.
fn keyword(text: &str) -> String {
    text.split(':').next().unwrap_or_default().to_lowercase().split_whitespace().collect()
}

fn written_row(row: &Row) -> String {
    let values = row.iter().map(|value| match value.as_deref() {
        None => "NULL".into(),
        Some(value) if is_clear(value) => value.into(),
        Some(value) => quoted(value),
    });
    format!("({})", values.collect::<Vec<_>>().join(", "))
}

/// Whether a reader sees where a value begins and ends without quotes.
fn is_clear(value: &str) -> bool {
    can_be_bare(value)
        && value.ends_with(|c: char| !c.is_whitespace())
        && !value.contains(|c: char| c.is_control() || matches!(c, ',' | '\'' | '(' | ')'))
}

/// Whether a value without quotes would not be taken for `NULL`, for a shorter value, or for two rows.
fn can_be_bare(value: &str) -> bool {
    let joined: String = value.split_whitespace().collect();
    value.trim_end() != "NULL" && !value.starts_with(char::is_whitespace) && !joined.contains("),(")
}

/// `'it''s'`, or with a control character `E'a\nb'`.
fn quoted(value: &str) -> String {
    let value = name::quoted(value, "'");
    if !value.contains(char::is_control) {
        return value;
    }

    let escaped = value.chars().map(|c| match c {
        '\\' | '\n' | '\r' | '\t' => c.escape_default().to_string(),
        c if c.is_control() => format!("\\u{:04x}", u32::from(c)),
        c => c.into(),
    });
    format!("E{}", escaped.collect::<String>())
}

/// Whether a text lists exactly these rows. It is read along them, because a bare value may have commas of its own.
fn lists(mut text: &str, rows: &[Row]) -> bool {
    let mut left: VecDeque<&Row> = rows.iter().collect();
    while let Some((place, rest)) =
        left.iter().enumerate().find_map(|(place, row)| Some((place, after_row(text, row)?)))
    {
        left.remove(place);
        text = rest;
    }
    left.is_empty() && text.is_empty()
}

/// The later rows of a text that begins with this one.
fn after_row<'a>(text: &'a str, row: &Row) -> Option<&'a str> {
    let mut rest = after_sign(text, '(')?;
    for (column, value) in row.iter().enumerate() {
        if column > 0 {
            rest = after_sign(rest, ',')?;
        }
        rest = after_value(rest, value.as_deref())?;
    }

    match after_sign(rest, ')')? {
        "" => Some(""),
        rest => after_sign(rest, ',').filter(|rest| rest.starts_with('(')),
    }
}

fn after_value<'a>(text: &'a str, value: Option<&str>) -> Option<&'a str> {
    let Some(value) = value else { return text.strip_prefix("NULL") };
    text.strip_prefix(&quoted(value)).or_else(|| text.strip_prefix(value).filter(|_| can_be_bare(value)))
}

fn after_sign(text: &str, sign: char) -> Option<&str> {
    text.trim_start().strip_prefix(sign).map(str::trim_start)
}
