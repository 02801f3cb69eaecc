//! Redis' append-only file, a redo-only log. A command is a transaction, and so is everything between `MULTI` and `EXEC`.
//!
//! The file ends with a crash. A last line `recovered KEY=VALUE …`, which the user adds, says what the server held after its restart.

mod store;

use super::draft::Draft;
use super::row::{Field, Row};
use super::wal;
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use store::Store;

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
        if let Err(expected) = store.run(&words, line) {
            draft.refuse(line, words.join(" ").as_bytes(), expected);
        }
        (line, rest) = (line + newlines(&rest[..rest.len() - more.len()]), more);
    }
    store.rows(&mut |row, line| draft.take(row, line, b""));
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
