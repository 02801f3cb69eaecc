//! Write-ahead logs in words, `update T1 A 3000 2000`, or as textbooks print them, `<T1, A, 3000, 2000>`.

use super::draft::{Draft, Expected};
use super::row::{Field, Row, action};
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use tribunal_protocols::Action;

const RECORDS: &str = "a record such as `begin T1`, `update T1 A OLD NEW`, `commit T1`, `checkpoint`, `force`, `flush A`, `crash` or `recovered A=1 B=2`";

/// The records of a line.
fn records(line: &str) -> impl Iterator<Item = &str> {
    let line = if line.trim_start().starts_with('#') { "" } else { line.trim() };
    let all = line.split(move |c| line.starts_with('<') && matches!(c, '<' | '>'));
    all.map(|record| record.trim_matches([' ', '\t', ',', ';'])).filter(|record| !record.is_empty())
}

/// The words of a record. A text in quotes is one word.
pub(super) fn words(record: &str) -> Vec<&str> {
    let mut is_quoted = false;
    let parts = move |c: char| {
        is_quoted ^= c == '"';
        !is_quoted && (c.is_whitespace() || ",=:()[]{}".contains(c))
    };
    record.split(parts).filter(|word| !word.is_empty()).collect()
}

/// Whether the first records are those of such a log, with an update among them.
pub(super) fn begins(head: &[u8]) -> bool {
    let lines = head.split(|&byte| byte == b'\n').map_while(|line| std::str::from_utf8(line).ok());
    let (mut has_update, mut count) = (false, 0);
    for line in lines {
        let mut look = |row: &Row<'_>| has_update |= row.action() == Some(Action::Update);
        if rows(line, &mut look).is_err() || has_update {
            // A first update that is wrong gets its error from this reader.
            return has_update || count > 0 && (line.starts_with('<') || line.starts_with("update "));
        }
        count += records(line).count();
    }
    false
}

pub(super) fn read(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    while let Some(line) = input.next_line()? {
        match line.text(draft.source.name) {
            Ok(text) => take(text, line.number, draft),
            Err(error) => draft.fail(error),
        }
    }
    Ok(())
}

/// Takes the records of one line.
pub(super) fn take(text: &str, line: u64, draft: &mut Draft<'_, '_>) {
    if let Err(expected) = rows(text, &mut |row| draft.take(row, line, text.as_bytes())) {
        draft.refuse(line, text.as_bytes(), expected);
    }
}

fn rows(line: &str, take: &mut dyn FnMut(&Row<'_>)) -> Expected {
    let is_bracketed = line.trim_start().starts_with('<');
    for record in records(line) {
        let mut words = words(record);
        match words[..] {
            [first, _] if is_bracketed && action(first).is_none() => words.swap(0, 1),
            [first, _, _, _] if is_bracketed && action(first).is_none() => words.insert(0, "update"),
            // The two ends of a fuzzy checkpoint. Changes from before its start are on the disk only after its end.
            [_, second, ..] if action(second) == Some(Action::Checkpoint) => {
                return Err(
                    "one `checkpoint` where a checkpoint began that was completed, and none for another",
                );
            }
            _ => {}
        }
        let [first, rest @ ..] = &words[..] else { return Err(RECORDS) };
        let mut row = |members: &[(Field, &str)]| {
            let cells = members.iter().map(|&(field, word)| (field, Token::of_cell(word)));
            take(&Row::of(&cells.chain([(Field::F, Token::Text(first))]).collect::<Vec<_>>()));
        };
        match (action(first), rest) {
            (None, _) if *first == "initial" => {
                row(&[(Field::Tribunal, "1"), (Field::InitialOf, &items(record, rest)?)]);
            }
            (None, [names]) if *first == "promises" => {
                row(&[(Field::Tribunal, "1"), (Field::Promises, names)]);
            }
            (Some(Action::Begin | Action::Commit | Action::Abort | Action::Answer), [by]) => {
                row(&[(Field::Transaction, by)]);
            }
            (Some(Action::Update), [by, item, old @ .., new])
                if old.len() < 2 && record.contains([' ', '\t']) | is_bracketed =>
            {
                row(&[
                    (Field::Transaction, by),
                    (Field::Key, item),
                    (Field::Old, &old.concat()),
                    (Field::Value, new),
                ]);
            }
            (Some(Action::Force | Action::Crash | Action::Checkpoint), []) => row(&[]),
            (Some(Action::Checkpoint), _) => {
                row(&[(Field::Active, &format!("[{}]", as_json(rest).join(",")))]);
            }
            (Some(Action::Flush), [log]) if log.eq_ignore_ascii_case("log") => {
                take(&Row::of(&[(Field::F, Token::Text("force"))]));
            }
            (Some(Action::Flush), [_, ..]) => rest.iter().for_each(|item| row(&[(Field::Key, item)])),
            (Some(Action::OnDisk | Action::Recovered), _) => row(&[(Field::Value, &items(record, rest)?)]),
            _ => return Err(RECORDS),
        }
    }
    Ok(())
}

/// Each word as JSON.
fn as_json(words: &[&str]) -> Vec<String> {
    let json = |word: &&str| match Token::of_cell(word) {
        Token::Text(text) => serde_json::Value::from(text).to_string(),
        _ => (*word).into(),
    };
    words.iter().map(json).collect()
}

/// `A=1 B=2` as a JSON object, unless the record has one.
fn items(record: &str, words: &[&str]) -> Expected<String> {
    if let Some(object) =
        record.find('{').map(|at| &record[at..]).filter(|rest| Token::of_cell(rest).object().is_some())
    {
        return Ok(object.into());
    }
    let pair = |pair: &[String]| match pair {
        [item, value] if item.starts_with('"') => Ok(format!("{item}:{value}")),
        [item, value] => Ok(format!("\"{item}\":{value}")),
        _ => Err("a value for each item, such as A=1 B=2"),
    };
    Ok(format!("{{{}}}", as_json(words).chunks(2).map(pair).collect::<Expected<Vec<_>>>()?.join(",")))
}
