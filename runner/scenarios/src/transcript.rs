//! What a run of a script did, as a script: the statements in the order in which they were sent, each with its result.

use crate::event::{Event, Reply};
use crate::expectation::{is_met, written};
use crate::script::{Line, Script};
use crate::statement::Statement;
use std::fmt::Write as _;
use tribunal_drivers::sql::Database;
use tribunal_drivers::without_strings;

pub(crate) fn transcript(script: &Script, events: &[Event], database: &Database) -> String {
    let settings = database.session_settings();
    let is_new = |sql: &&String| !script.lines.iter().any(|line| line.sql == **sql);
    // A string may be a password.
    let is_plain = |sql: &&String| without_strings(sql) == **sql;
    let shown = |all: &[String]| -> Vec<String> {
        all.iter()
            .filter(is_new)
            .filter(is_plain)
            .map(|sql| sql.trim().trim_end_matches(';').to_owned())
            .collect()
    };

    let mut text = String::new();
    for sql in settings.of_session.iter().chain(&settings.of_transaction).filter(|sql| !is_plain(sql)) {
        _ = writeln!(text, "-- each session also needs its --init-sql: {}", without_strings(sql));
    }
    if database.is_pooled() {
        _ = writeln!(text, "-- the statements outside transactions also need the run's --init-sql");
    }
    for sql in shown(&settings.of_session) {
        _ = writeln!(text, "{sql};");
    }
    script.setup.iter().for_each(|line| _ = writeln!(text, "{};", printable(line, database)));

    let mut has_begun = vec![false; script.sessions.len()];
    for event in events {
        let line = event.line.map(|line| &script.lines[line]);
        let mut statements = Vec::new();
        if event.session > 0 {
            _ = write!(text, "/* {} */ ", script.sessions[event.session]);
            if !std::mem::replace(&mut has_begun[event.session], true) {
                statements = shown(&settings.of_session);
            }
        }

        match line {
            Some(line) if script.is_bare_begin(line) => {
                statements.extend((database.dialect.begin)(database.options.isolation));
            }
            Some(line) => statements.push(printable(line, database)),
            None => statements.push("ROLLBACK".into()),
        }
        if line.is_some_and(|line| matches!(line.statement, Statement::Begin { .. })) {
            statements.extend(shown(&settings.of_transaction));
        }
        _ = writeln!(text, "{};{}", statements.join("; "), comment(event, line));
    }
    database.options.secrets.hide(&text)
}

/// A statement without the tabs and Windows line ends of its layout, which a report would escape.
fn printable(line: &Line, database: &Database) -> String {
    let tokens = database.syntax().tokens(&line.sql).map(|token| {
        if token.is_code() {
            token.text.into()
        } else {
            token.text.replace("\r\n", "\n").replace('\t', "    ")
        }
    });
    tokens.collect()
}

fn comment(event: &Event, line: Option<&Line>) -> String {
    let waits = if event.has_waited { "waits, then " } else { "" };
    match line.and_then(|line| line.expected.as_ref()) {
        Some(expected) if is_met(expected, &event.result) && !event.is_unknown() => {
            format!("  -- expect: {expected}")
        }
        Some(expected) => {
            format!("  -- expect: {expected}\n-- but it gave: {waits}{}", written(&event.result))
        }
        None if matches!(event.result, Ok(Reply::Done)) && !event.has_waited => String::new(),
        None => format!("  -- {waits}{}", written(&event.result)),
    }
}
