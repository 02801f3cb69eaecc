//! Redis' append-only file, a redo-only log. A command is a transaction, and so is everything between `MULTI` and `EXEC`.
//!
//! A command is an array of strings with their lengths, so keys and values may have any bytes. A line that begins with `#` is an
//! annotation. The file ends with a crash, perhaps within a command. A last line `recovered KEY=VALUE …`, which the user adds, says
//! what the server held after its restart.

mod recovered;
mod spelling;
mod store;

use super::draft::Draft;
use super::row::{Field, Row};
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use memchr::{memchr, memchr_iter, memmem, memrchr};
use store::Store;

/// Why bytes do not begin with a command.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fault {
    /// They end too early.
    Torn,
    Malformed,
}

/// The number of a line such as `$5`.
fn length(bytes: &mut &[u8], sign: u8) -> Result<usize, Fault> {
    let number = |line: &[u8]| std::str::from_utf8(line.strip_prefix(&[sign])?).ok()?.trim_end().parse().ok();
    match memchr(b'\n', bytes).and_then(|end| bytes.split_off(..=end)) {
        Some(line) => number(line).ok_or(Fault::Malformed),
        None if bytes.is_empty() || *bytes == [sign] || number(bytes).is_some() => Err(Fault::Torn),
        None => Err(Fault::Malformed),
    }
}

/// The words of the first command, and what follows it. An annotation has no words.
fn command(mut bytes: &[u8]) -> Result<(Vec<&[u8]>, &[u8]), Fault> {
    if bytes.starts_with(b"#") {
        return Ok((Vec::new(), &bytes[memchr(b'\n', bytes).ok_or(Fault::Torn)? + 1..]));
    }
    let mut words = Vec::new();
    for _ in 0..length(&mut bytes, b'*')? {
        let length = length(&mut bytes, b'$')?.saturating_add(2);
        let word = bytes.split_off(..length).ok_or(Fault::Torn)?;
        words.push(word.strip_suffix(b"\r\n").ok_or(Fault::Malformed)?);
    }
    Ok((words, bytes))
}

fn newlines(bytes: &[u8]) -> u64 {
    memchr_iter(b'\n', bytes).count() as u64
}

pub(super) fn read(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    let header = [
        (Field::Tribunal, Token::Int(1)),
        (Field::Initial, Token::Null),
        (Field::Promises, Token::Text("redo-only")),
    ];
    draft.take(&Row::of(&header), 1, b"");

    let bytes = input.rest()?;
    let (mut store, mut rest, mut line) = (Store::default(), &bytes[..], 1);
    while let Ok((words, more)) = command(rest) {
        // The user's line may follow a torn annotation.
        if more.is_empty() && words.is_empty() {
            break;
        }
        if let Err(expected) = store.run(&words, line) {
            draft.refuse(line, &words.join(&b' '), expected);
        }
        (line, rest) = (line + newlines(&rest[..rest.len() - more.len()]), more);
    }
    store.rows(&mut |row, line| draft.take(row, line, b""));

    let last = memrchr(b'\n', rest.trim_ascii_end()).map_or(0, |at| at + 1);
    let added = memmem::find(&rest[last..], recovered::WORD).map_or(rest.len(), |at| last + at);
    let (torn, recovered) = rest.split_at(added);
    end(torn.trim_ascii(), line, draft);

    let line = line + newlines(torn);
    draft.take(&Row::of(&[(Field::F, Token::Text("crash"))]), line, b"");
    match recovered::items(recovered, &|name| store.has(name)) {
        Some(items) => {
            for (key, value) in items {
                let value = (Field::Value, spelling::token(value.as_deref()));
                draft.take(
                    &Row::of(&[(Field::F, Token::Text("recovered")), (Field::Key, Token::Text(&key)), value]),
                    line,
                    recovered,
                );
            }
        }
        None => draft.refuse(line, recovered, "a value for each key, such as A=1 \"B c\"=\"2\\n\" D=null"),
    }
    Ok(())
}

/// Takes the bytes after the last whole command.
fn end(rest: &[u8], line: u64, draft: &mut Draft<'_, '_>) {
    // A wrong length looks like a torn command too, but other commands follow it.
    let hides_commands = memmem::find_iter(rest, b"\r\n*").any(|at| command(&rest[at + 2..]).is_ok());
    match rest {
        [] => {}
        [b'#', ..] if !rest.contains(&b'\n') => {}
        _ if command(rest) == Err(Fault::Torn) && !hides_commands => {
            draft.note(format!("the command on line {line} is cut off, and was left out"));
        }
        _ => draft.refuse(line, rest, "a command of Redis, or a last line such as `recovered A=1 B=2`"),
    }
}
