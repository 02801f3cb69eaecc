//! The output of `docker compose logs`: each line begins with the name of its service and a bar, perhaps in colour, and with
//! `--timestamps` with a time.

use crate::clock::Typed;

/// Whether a line is one that Compose writes by itself.
fn is_status(line: &str) -> bool {
    line.trim().is_empty() || line.starts_with("Attaching to ") || line.contains(" exited with code ")
}

/// The text after the escape sequences at its front that set colours.
fn uncoloured(mut text: &str) -> &str {
    while let Some((_, rest)) = text.strip_prefix("\u{1b}[").and_then(|code| code.split_once('m')) {
        text = rest;
    }
    text
}

/// What the service wrote.
fn message(line: &str) -> Option<&str> {
    let (service, rest) = uncoloured(line).split_once(" |")?;
    let is_name = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    if service.is_empty() || !service.trim_end().bytes().all(is_name) {
        return None;
    }
    let rest = uncoloured(uncoloured(rest).trim_start());
    let timed = rest
        .split_once(' ')
        .filter(|(time, _)| time.ends_with('Z') && matches!(Typed::parse(time), Some(Typed::Date(_))));
    Some(timed.map_or(rest, |(_, rest)| rest))
}

/// The lines without their prefixes, if the first line of a service has one. Other lines stay as they are, for their reader to refuse.
pub(super) fn strip(bytes: &[u8]) -> Option<Vec<u8>> {
    let lines = || bytes.split(|&byte| byte == b'\n').map(|line| (line, std::str::from_utf8(line).ok()));
    let (_, first) = lines().find(|(_, text)| !text.is_some_and(is_status))?;
    message(first?)?;

    let mut stripped = Vec::with_capacity(bytes.len());
    for (line, text) in lines() {
        let own = text.and_then(|text| message(text).or(is_status(text).then_some("")));
        stripped.extend_from_slice(own.map_or(line, str::as_bytes));
        stripped.push(b'\n');
    }
    stripped.pop();
    Some(stripped)
}
