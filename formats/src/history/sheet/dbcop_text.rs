//! dbcop's texts since 2026. `[x:=1 y==2 z==?]` is a transaction, and a `!` after it says that it did not commit. A line of `-`
//! ends a session, and `//` begins a comment. A read of `?` returned the initial value.

use super::Sheet;
use crate::error::FormatError;
use crate::recording::{Sink, Source};
use tribunal_history::history::Outcome;

/// Whether the first line with content is in this format.
pub(crate) fn is_dbcop(head: &[u8]) -> bool {
    if !matches!(head, [b'[' | b'-' | b'/', ..]) {
        return false;
    }
    let text = String::from_utf8_lossy(&head[..head.len().min(4096)]);
    let lines = text.lines().map(|line| line.split("//").next().unwrap_or_default().trim());
    let first = lines.into_iter().find(|line| !line.is_empty() && !is_rule(line)).unwrap_or_default();
    let inside = first.strip_prefix('[').unwrap_or_default().trim_start();
    let variable = inside.split(":=").next().and_then(|part| part.split("==").next()).unwrap_or_default();
    variable.len() < inside.len()
        && !variable.is_empty()
        && variable.chars().all(|letter| letter.is_alphanumeric() || letter == '_')
}

/// Whether a line separates sessions.
fn is_rule(line: &str) -> bool {
    !line.is_empty() && line.bytes().all(|byte| byte == b'-')
}

/// Whether it writes, the variable, and the version, which is `None` for the initial value.
fn access(text: &str) -> Option<(bool, &str, Option<i64>)> {
    let (writes, (variable, version)) = match text.split_once(":=") {
        Some(parts) => (true, parts),
        None => (false, text.split_once("==")?),
    };
    let version = if version == "?" && !writes { None } else { Some(version.parse().ok()?) };
    Some((writes, variable, version))
}

/// Reads the history in this text.
///
/// # Errors
/// If a line is not in this format.
pub(super) fn read(bytes: &[u8], source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let text = String::from_utf8_lossy(bytes);
    let mut sheet = Sheet::default();
    let mut session = 0;
    for (number, line) in (1..).zip(text.lines()) {
        let mut rest = line.split("//").next().unwrap_or_default().trim();
        if is_rule(rest) {
            session += 1;
            continue;
        }
        while !rest.is_empty() {
            let wrong = |found: &str| {
                let expected = "a transaction such as [x:=1 y==2 z==?], or - between sessions";
                FormatError::new(source.name, number, 1, found, expected)
            };
            let body = rest.strip_prefix('[').and_then(|rest| rest.split_once(']'));
            let (body, behind) = body.ok_or_else(|| wrong(rest))?;
            for part in body.split([' ', ',', '\t']).filter(|part| !part.is_empty()) {
                let (writes, variable, version) = access(part).ok_or_else(|| wrong(part))?;
                let key = sheet.named(variable);
                sheet.access(writes, key, version);
            }
            let aborted = behind.starts_with('!');
            sheet.end(session, if aborted { Outcome::Fail } else { Outcome::Ok }, number);
            rest = behind.trim_start_matches('!').trim_start();
        }
    }
    sheet.finish(source, sink)
}
