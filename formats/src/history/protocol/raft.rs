//! What etcd's Raft library logs, as text or as JSON: `8e9e05c52164694d became leader at term 2`.

use super::draft::Draft;
use super::row::{Field, Row};
use crate::clock::Typed;
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use memchr::memmem;
use rustc_hash::FxHashSet;

/// The member, its new role, and the term.
fn change(line: &str) -> Option<(&str, &str, i64)> {
    let (before, rest) = line.split_once(" became ")?;
    let (role, term) = rest.split_once(" at term ")?;
    let member =
        before.rsplit(|c: char| !c.is_ascii_hexdigit()).next().filter(|member| !member.is_empty())?;
    Some((member, role, term.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()?))
}

/// The `ts` of JSON, or the first time before the message, if possible one with a date. Docker, syslog and loggers put other words in front.
fn time(line: &str) -> Option<String> {
    if let Some((_, rest)) = line.split_once("\"ts\":") {
        return rest.split([',', '}']).next().map(|time| time.trim_matches([' ', '"']).into());
    }
    let (before, _) = line.split_once(" became ")?;
    let words: Vec<&str> = before.split([' ', '\t', '"', '[', ']']).filter(|word| !word.is_empty()).collect();
    let time_at = |at: usize| {
        // The date may touch the logger's name, or the end of a colour.
        let day = words[at].rsplit(['m', '=', '|']).next()?.trim_start_matches("raft").replace('/', "-");
        let is_time = |time: &String| matches!(Typed::parse(time), Some(Typed::Date(_) | Typed::Local(_)));
        [format!("{day} {}", words.get(at + 1).unwrap_or(&"")), day].into_iter().find(is_time)
    };
    let times = || (0..words.len()).filter_map(time_at);
    times().find(|time| time.contains('-') && time.contains(':')).or_else(|| times().next())
}

pub(super) fn begins(head: &[u8]) -> bool {
    // A history may quote such a line in an error.
    memmem::find(head, b" at term ").is_some()
        && [&b"\"f\""[..], b"invoke"].iter().all(|word| memmem::find(head, word).is_none())
        && String::from_utf8_lossy(head).lines().any(|line| line.contains("raft") && change(line).is_some())
}

pub(super) fn read(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    let mut leaders = FxHashSet::default();
    while let Some(line) = input.next_line()? {
        let text = String::from_utf8_lossy(line.bytes);
        let Some((member, role, term)) = change(&text) else { continue };
        if role == "leader" {
            leaders.insert(member.to_owned());
        } else if !leaders.remove(member) {
            continue;
        }
        let time = time(&text);
        let row = Row::of(&[
            (Field::F, Token::Text(if role == "leader" { "lead" } else { "stepdown" })),
            (Field::Process, Token::Text(member)),
            (Field::Term, Token::Int(term)),
            (Field::Time, time.as_deref().map_or(Token::Absent, Token::Text)),
        ]);
        draft.take(&row, line.number, line.bytes);
    }
    Ok(())
}
