//! The logs of ShiViz and GoVector: events with a host and a vector clock.
//!
//! The first line may be a regular expression with the groups `host`, `clock` and `event`. The second may be an expression that
//! separates executions. Without them, `HOST CLOCK` is on one line and the event on the adjacent line, and GoVector's own line
//! `=== Execution #… ===` separates executions. So does any other such title after which the clocks begin again.

use super::draft::Draft;
use super::row::{Field, Row};
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use regex_lite::{Regex, RegexBuilder};
use rustc_hash::{FxHashMap, FxHashSet};
use std::borrow::Cow;
use tribunal_base::sort::Sort;

/// The expression that GoVector's logs come with. It is matched by hand, which is many times faster.
const GOVECTOR: &str = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)";

struct Found<'a> {
    line: u64,
    host: &'a str,
    clock: Cow<'a, str>,
    event: &'a str,
}

/// `HOST CLOCK`, perhaps after a time.
fn stamp(line: &str) -> Option<(&str, &str)> {
    let (before, clock) = line.trim_end().split_at(line.find('{')?);
    let host = before.strip_suffix(' ')?;
    let (time, host) = host.split_once(' ').unwrap_or(("", host));
    (!host.is_empty() && !host.contains(' ') && time.bytes().all(|byte| byte.is_ascii_digit()))
        .then_some((host, clock))
}

/// A clock's entry for its own host.
fn own(host: &str, clock: &str) -> Option<i64> {
    let mut members = Token::Raw(clock).object()?;
    let entry = std::iter::from_fn(|| members.member().ok()?).find(|member| member.0 == host)?;
    if let Token::Int(count) = entry.1 { Some(count) } else { None }
}

fn is_expression(line: &str) -> bool {
    line.contains("<host>") && line.contains("<clock>") && line.contains("(?")
}

pub(super) fn begins(head: &[u8]) -> bool {
    let lines = head.split(|&byte| byte == b'\n').take(6).filter_map(|line| std::str::from_utf8(line).ok());
    lines.filter(|line| !is_title(line) && !line.trim().is_empty()).take(2).any(|line| {
        is_expression(line) || stamp(line).is_some_and(|(host, clock)| own(host, clock).is_some())
    })
}

fn is_title(line: &str) -> bool {
    line.trim_start().starts_with("===") && line.trim_end().ends_with("===")
}

/// Cuts a log at each title after which an event has the host and the count of an earlier one. Between two clocks, a title is an event.
fn titled((log, first): (&str, u64)) -> Vec<(&str, u64)> {
    if !log.contains("===") {
        return vec![(log, first)];
    }
    let lines: Vec<&str> = log.split_inclusive('\n').collect();
    let is_stamp = |at: usize| lines.get(at).is_some_and(|line| stamp(line).is_some());
    let separates = |at: usize| is_title(lines[at]) && !(at > 0 && is_stamp(at - 1) && is_stamp(at + 1));
    let offset =
        |at: usize| lines.get(at).map_or(log.len(), |line| line.as_ptr().addr() - log.as_ptr().addr());
    let part = |start: usize, end: usize| {
        let start = start + usize::from(is_title(lines[start]));
        (&log[offset(start)..offset(end)], first + start as u64)
    };

    let (mut parts, mut start, mut seen) = (Vec::new(), 0, FxHashSet::default());
    let numbers: Vec<usize> = (0..lines.len()).collect();
    for section in numbers.chunk_by(|_, &next| !separates(next)) {
        let stamps = section.iter().filter_map(|&at| stamp(lines[at]));
        let counts: Vec<_> = stamps.filter_map(|(host, clock)| Some((host, own(host, clock)?))).collect();
        if counts.iter().any(|count| seen.contains(count)) {
            parts.push(part(start, section[0]));
            (start, seen) = (section[0], FxHashSet::default());
        }
        seen.extend(counts);
    }
    // The only title of a log may be its first event.
    let is_event =
        parts.is_empty() && is_stamp(1) && log.trim_end().lines().next_back().and_then(stamp).is_some();
    parts.push(if is_event { (log, first) } else { part(start, lines.len()) });
    parts
}

fn is_execution(line: &str) -> bool {
    line.starts_with("=== Execution #")
}

/// The executions of a log without expressions, each with the number of its first line. GoVector writes the beginning of one as an
/// event without a host and a clock.
fn executions(log: &str) -> Vec<(&str, u64)> {
    let (mut executions, mut start, mut first) = (Vec::new(), 0, 1);
    let (mut offset, mut previous) = (0, "");
    for (line, number) in log.split_inclusive('\n').zip(1..) {
        if is_execution(line) && previous.trim().bytes().all(|byte| byte.is_ascii_digit()) {
            executions.push((&log[start..offset - previous.len()], first));
            (start, first) = (offset + line.len(), number + 1);
        }
        (offset, previous) = (offset + line.len(), line);
    }
    executions.push((&log[start..], first));
    if executions.len() > 1 && executions[0].0.trim().is_empty() {
        executions.remove(0);
    }
    executions.into_iter().flat_map(titled).collect()
}

/// The host of all events of a log without expressions, if they have the same.
pub(super) fn only_host(log: &str) -> Option<&str> {
    let events = executions(log).into_iter().flat_map(|(text, line)| by_lines(text, line, false).0);
    let mut hosts = events.map(|event| event.host);
    let first = hosts.next().filter(|_| !log.trim_start().lines().next().is_some_and(is_expression))?;
    hosts.all(|host| host == first).then_some(first)
}

/// Takes logs without expressions. Their first executions are one log, their second ones the next, and so on.
pub(super) fn take_files(logs: &[&str], draft: &mut Draft<'_, '_>) {
    let files: Vec<_> = logs.iter().map(|log| executions(log)).collect();
    let count = files.first().map_or(0, Vec::len);
    if let Some(other) = files.iter().find(|file| file.len() != count) {
        let found = format!("{count} and {} executions", other.len());
        return draft.refuse(0, found.as_bytes(), "as many executions in the file of each host");
    }
    for number in 0..count {
        if count > 1 {
            draft.begin(&(number + 1).to_string());
        }
        let (mut found, mut others) = (Vec::new(), 0);
        for (text, line) in files.iter().map(|file| file[number]) {
            let (events, unused) = by_lines(text, line, false);
            found.extend(events);
            others += unused;
        }
        take((found, others), draft);
    }
}

pub(super) fn read(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    let bytes = input.rest()?;
    let text = std::str::from_utf8(&bytes).map_or_else(|_| String::from_utf8_lossy(&bytes), Cow::Borrowed);
    let text = if text.contains('\r') { text.replace("\r\n", "\n").into() } else { text };
    let mut lines = text.trim_start().splitn(3, '\n');
    let [first, second, rest] = [(); 3].map(|()| lines.next().unwrap_or_default());
    if !is_expression(first) {
        take_files(&[&text], draft);
        return Ok(());
    }
    let (expression, delimiter, mut log) = (first.trim(), second.trim(), rest);
    let mut line = 1 + newlines(&text[..text.len() - log.len()]);
    // Blanks at the end of a line do not hide the beginning of an execution.
    let tolerant = delimiter
        .strip_suffix('$')
        .filter(|start| !start.ends_with('\\'))
        .map(|start| format!("{start}[ \t]*$"));
    let compiled = |pattern: &str, is_needed: bool| is_needed.then(|| compile(pattern)).transpose();
    let (events, parts) = match (
        compiled(expression, expression != GOVECTOR),
        compiled(tolerant.as_deref().unwrap_or(delimiter), !delimiter.is_empty()),
    ) {
        (Ok(events), Ok(parts)) if stamp(delimiter).is_none() => (events, parts),
        (Err(error), _) => {
            draft.refuse(1, first.as_bytes(), &format!("a regular expression without look-around ({error})"));
            return Ok(());
        }
        _ => {
            draft.refuse(
                2,
                second.as_bytes(),
                "an empty line, or a regular expression that parts executions",
            );
            return Ok(());
        }
    };
    for number in 1.. {
        let next = parts.as_ref().and_then(|parts| parts.captures(log)).filter(|next| !next[0].is_empty());
        let end = next.as_ref().and_then(|next| next.get(0)).map_or(log.len()..log.len(), |all| all.range());
        let found = match &events {
            Some(events) => by_expression(&log[..end.start], line, events),
            None => by_lines(&log[..end.start], line, true),
        };
        if parts.is_none() && log.lines().any(is_title) && begins_again(&found.0) {
            let expected = "an expression on the second line that separates the executions, such as ^=== (?<trace>.*) ===$";
            draft.refuse(2, b"titles, and clocks that begin again", expected);
        }
        take(found, draft);
        let Some(next) = next else { break };
        draft.begin(&next.name("trace").map_or(number.to_string(), |name| name.as_str().into()));
        (line, log) = (line + newlines(&log[..end.end]), &log[end.end..]);
    }
    Ok(())
}

/// Whether some host has two first events.
fn begins_again(found: &[Found<'_>]) -> bool {
    let mut hosts = FxHashSet::default();
    found.iter().any(|event| own(event.host, &event.clock) == Some(1) && !hosts.insert(event.host))
}

fn newlines(text: &str) -> u64 {
    memchr::memchr_iter(b'\n', text.as_bytes()).count() as u64
}

/// Compiles a JavaScript expression, in which a brace that is not a repetition count is a literal.
fn compile(pattern: &str) -> Result<Regex, regex_lite::Error> {
    let (mut ours, mut is_escaped) = (String::new(), false);
    for (at, c) in pattern.char_indices() {
        if c == '{' && !is_escaped && !pattern[at + 1..].starts_with(|c: char| c.is_ascii_digit()) {
            ours.push('\\');
        }
        is_escaped = c == '\\' && !is_escaped;
        ours.push(c);
    }
    RegexBuilder::new(&ours).multi_line(true).build()
}

/// The events, and how many lines belong to none.
fn by_expression<'a>(log: &'a str, mut line: u64, events: &Regex) -> (Vec<Found<'a>>, usize) {
    let (mut found, mut at, mut used) = (Vec::new(), 0, 0);
    for groups in events.captures_iter(log) {
        let (Some(host), Some(clock)) = (groups.name("host"), groups.name("clock")) else { continue };
        (line, at) = (line + newlines(&log[at..clock.start()]), clock.start());
        used += groups[0].lines().count();
        // TLA+ prints the clock inside a text.
        let clock = clock.as_str().trim();
        let clock =
            if clock.starts_with("{\\\"") { clock.replace("\\\"", "\"").into() } else { clock.into() };
        found.push(Found {
            line,
            host: host.as_str(),
            clock,
            event: groups.name("event").map_or("", |event| event.as_str()),
        });
    }
    (found, log.lines().filter(|line| !line.trim().is_empty()).count().saturating_sub(used))
}

/// Like `by_expression`, for `HOST CLOCK` with the event on the next line, or on the line before if the log begins with an event.
fn by_lines(log: &str, first: u64, is_govector: bool) -> (Vec<Found<'_>>, usize) {
    let is_clock_first = is_govector || log.trim_start().lines().next().and_then(stamp).is_some();
    let (mut lines, mut found, mut others, mut before) = (log.lines().zip(first..), Vec::new(), 0, None);
    while let Some((text, line)) = lines.next() {
        match stamp(text).filter(|_| is_clock_first || before.is_some()) {
            Some((host, clock)) => {
                let event = if is_clock_first { lines.next().map(|next| next.0) } else { before.take() };
                found.push(Found { line, host, clock: clock.into(), event: event.unwrap_or_default() });
            }
            None => others += usize::from(before.replace(text).is_some_and(|text| !text.trim().is_empty())),
        }
    }
    (found, others + usize::from(before.is_some_and(|text| !text.trim().is_empty())))
}

/// Threads of one host write their lines in any order. So the host's own clock entry orders its events, as in ShiViz.
fn take((mut found, others): (Vec<Found<'_>>, usize), draft: &mut Draft<'_, '_>) {
    if others > 0 && !found.is_empty() {
        draft.note(format!("lines that belong to no event: {others}"));
    }
    let (count, mut last) = (|one: &Found<'_>| own(one.host, &one.clock), FxHashMap::default());
    if found
        .iter()
        .map(|one| (one.host, count(one)))
        .any(|(host, count)| last.insert(host, count).flatten() > count)
    {
        draft.note(
            "the events of a host were sorted by its own entry, because its lines are in another order"
                .into(),
        );
        found.sort_by_rank_of(count);
    }
    for Found { line, host, clock, event } in &found {
        let vector = Some(Token::of_cell(clock))
            .filter(|vector| vector.object().is_some())
            .unwrap_or(Token::Text(clock));
        let (host, event) = (Token::Text(host), Token::Text(event.trim()));
        let row = Row::of(&[
            (Field::F, Token::Text("local")),
            (Field::Process, host),
            (Field::Event, event),
            (Field::Clock, vector),
        ]);
        draft.take(&row, *line, clock.as_bytes());
    }
}
