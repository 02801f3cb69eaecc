//! Redis' append-only file, a redo-only log. A command is a transaction, and so is everything between `MULTI` and `EXEC`.
//!
//! The file ends with a crash. A last line `recovered KEY=VALUE …`, which the user adds, says what the server held after its restart.

use super::draft::{Draft, Expected};
use super::row::{Field, Row};
use super::wal;
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use rustc_hash::FxHashMap;

const COMMANDS: &str = "a command on texts of database 0, without an expiry: SET, MSET, DEL, APPEND, INCR, INCRBY, DECR, DECRBY, MULTI or EXEC";

pub(super) fn begins(head: &[u8]) -> bool {
    head.starts_with(b"*2\r\n$6\r\nSELECT\r\n")
        || head.starts_with(b"*1\r\n$5\r\nMULTI\r\n")
        || head.starts_with(b"#TS:")
}

/// The number of a line such as `$5`.
fn length(bytes: &mut &[u8], sign: char) -> Option<usize> {
    let line = bytes.split_off(..memchr::memchr(b'\n', bytes)? + 1)?;
    std::str::from_utf8(line).ok()?.strip_prefix(sign)?.trim_end().parse().ok()
}

/// The words of the first command, and what follows it.
fn command(mut bytes: &[u8]) -> Option<(Vec<String>, &[u8])> {
    if bytes.starts_with(b"#") {
        bytes = &bytes[memchr::memchr(b'\n', bytes)? + 1..];
        return Some((Vec::new(), bytes));
    }
    let mut words = Vec::new();
    for _ in 0..length(&mut bytes, '*')? {
        let length = length(&mut bytes, '$')?.checked_add(2)?;
        let word = bytes.split_off(..length)?.strip_suffix(b"\r\n")?;
        words.push(std::str::from_utf8(word).map_or_else(|_| word.escape_ascii().to_string(), Into::into));
    }
    Some((words, bytes))
}

pub(super) fn read(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    let bytes = input.rest()?;
    let last = memchr::memrchr(b'\n', bytes.trim_ascii_end()).map_or(0, |at| at + 1);
    let added = memchr::memmem::find(&bytes[last..], b"recovered ").map_or(bytes.len(), |at| last + at);
    let (mut rest, recovered) = bytes.split_at(added);
    let (mut store, mut line) = (Store::default(), 1);
    let newlines = |bytes| memchr::memchr_iter(b'\n', bytes).count() as u64;
    draft.take(
        &Row::of(&[
            (Field::Tribunal, Token::Int(1)),
            (Field::Initial, Token::Null),
            (Field::Promises, Token::Text("redo-only")),
        ]),
        1,
        b"",
    );
    while let Some((words, more)) = command(rest) {
        if let Err(expected) = store.run(&words, &mut |row| draft.take(row, line, rest)) {
            draft.refuse(line, words.join(" ").as_bytes(), expected);
        }
        (line, rest) = (line + newlines(&rest[..rest.len() - more.len()]), more);
    }
    match rest.trim_ascii() {
        [] => {}
        [b'*', torn @ ..] if memchr::memmem::find(torn, b"\n*").is_none() => {
            draft.note(format!("the command on line {line} is cut off, and was left out"));
        }
        _ => draft.refuse(line, rest, "a command of Redis, or a last line such as `recovered A=1 B=2`"),
    }
    for text in ["crash", &String::from_utf8_lossy(recovered)] {
        wal::take(text, line + newlines(rest), draft);
    }
    Ok(())
}

#[derive(Default)]
struct Store {
    values: FxHashMap<String, String>,
    committed: i64,
    is_in_multi: bool,
}

/// Redis has only texts. A text that spells an integer is compared as an integer.
fn token(value: Option<&String>) -> Token<'_> {
    let integer = |text: &str| text.parse().ok().filter(|int: &i64| int.to_string() == text);
    value.map_or(Token::Null, |text| integer(text).map_or(Token::Text(text), Token::Int))
}

impl Store {
    fn run(&mut self, words: &[String], take: &mut dyn FnMut(&Row<'_>)) -> Expected {
        let [name, rest @ ..] = words else { return Ok(()) };
        let by = (Field::Transaction, Token::Int(self.committed + 1));
        let held = |key| self.values.get(key).map(String::as_str);
        let add = |key, amount: &str, sign: i64| {
            let sum = held(key)
                .unwrap_or("0")
                .parse::<i64>()
                .ok()?
                .checked_add(amount.parse::<i64>().ok()?.checked_mul(sign)?)?;
            Some(vec![(key, Some(sum.to_string()))])
        };
        // Only commands that changed something are logged, so their conditions held.
        let is_condition = |word: &String| ["NX", "XX", "GET", "KEEPTTL"].contains(&&*word.to_uppercase());
        let updates = match (&*name.to_uppercase(), rest) {
            ("SELECT", [database]) if database == "0" => return Ok(()),
            (name @ ("MULTI" | "EXEC"), []) => {
                self.is_in_multi = name == "MULTI";
                Some(Vec::new())
            }
            ("SET" | "SETNX", [key, value, more @ ..]) if more.iter().all(is_condition) => {
                Some(vec![(key, Some(value.clone()))])
            }
            ("MSET" | "MSETNX", _) => {
                rest.chunks(2).map(|pair| Some((&pair[0], Some(pair.get(1)?.clone())))).collect()
            }
            ("DEL" | "UNLINK", _) => Some(rest.iter().map(|key| (key, None)).collect()),
            ("APPEND", [key, more]) => {
                Some(vec![(key, Some(format!("{}{more}", held(key).unwrap_or_default())))])
            }
            ("INCR", [key]) => add(key, "1", 1),
            ("DECR", [key]) => add(key, "1", -1),
            ("INCRBY", [key, amount]) => add(key, amount, 1),
            ("DECRBY", [key, amount]) => add(key, amount, -1),
            _ => None,
        };
        for (key, new) in updates.ok_or(COMMANDS)? {
            let old = self.values.remove(key);
            let values = [(Field::Old, token(old.as_ref())), (Field::Value, token(new.as_ref()))];
            take(&Row::of(&[
                (Field::F, Token::Text("update")),
                by,
                (Field::Key, Token::Text(key)),
                values[0],
                values[1],
            ]));
            self.values.extend(new.map(|new| (key.clone(), new)));
        }
        if !self.is_in_multi {
            take(&Row::of(&[(Field::F, Token::Text("commit")), by]));
            self.committed += 1;
        }
        Ok(())
    }
}
