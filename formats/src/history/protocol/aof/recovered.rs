//! The line that says what Redis held after its restart: `recovered user:1=a "a key"="\x00\n" [2]other=null`.
//!
//! A key or a value is a word, or stands in quotes as `redis-cli` prints it. `null` means that the key is absent. The forms of
//! other write-ahead logs work too: a JSON object, or `A: 1, B: 2`.

use super::spelling;
use crate::history::protocol::wal;
use serde_json::{Map, Value};

pub(super) const WORD: &[u8] = b"recovered ";

/// The spellings of a key and its value.
type Item = (String, Option<String>);

/// The items of the line, which may be empty. `is_known` says whether the file has a key of that spelling.
pub(super) fn items(line: &[u8], is_known: &dyn Fn(&str) -> bool) -> Option<Vec<Item>> {
    let rest = line.strip_prefix(WORD).unwrap_or(line).trim_ascii();
    if let Ok(object) = serde_json::from_slice::<Map<String, Value>>(rest) {
        let value = |value: &Value| match value {
            Value::Null => None,
            Value::String(text) => Some(spelling::string(text.as_bytes())),
            other => Some(other.to_string()),
        };
        return Some(
            object.iter().map(|(key, own)| (spelling::key(0, key.as_bytes()), value(own))).collect(),
        );
    }

    let pairs = words(rest).into_iter().map(|word| pair(word, is_known)).collect::<Option<_>>();
    pairs.or_else(|| {
        let words = wal::words(std::str::from_utf8(rest).ok()?);
        words
            .chunks(2)
            .map(|pair| Some((key(pair[0].as_bytes())?, value(pair.get(1)?.as_bytes())?)))
            .collect()
    })
}

/// The offsets of the bytes that stand outside quotes and pass a test.
fn unquoted(bytes: &[u8], test: fn(&u8) -> bool) -> Vec<usize> {
    let (mut is_quoted, mut is_escaped, mut offsets) = (false, false, Vec::new());
    for (offset, byte) in bytes.iter().enumerate() {
        is_quoted ^= *byte == b'"' && !is_escaped;
        is_escaped = is_quoted && *byte == b'\\' && !is_escaped;
        offsets.extend((!is_quoted && test(byte)).then_some(offset));
    }
    offsets
}

fn split(bytes: &[u8], test: fn(&u8) -> bool) -> Vec<&[u8]> {
    let (mut start, mut parts) = (0, Vec::new());
    for end in unquoted(bytes, test).into_iter().chain([bytes.len()]) {
        parts.extend(Some(&bytes[start..end]).filter(|part| !part.is_empty()));
        start = end + 1;
    }
    parts
}

/// The parts between blanks, and between commas where each part is a pair.
fn words(bytes: &[u8]) -> Vec<&[u8]> {
    let by_commas = |word| {
        let parts = split(word, |byte| *byte == b',');
        if parts.iter().all(|part| part.contains(&b'=')) { parts } else { vec![word] }
    };
    split(bytes, u8::is_ascii_whitespace).into_iter().flat_map(by_commas).collect()
}

/// `KEY=VALUE`. Of several `=`, the first one after a key of the file counts.
fn pair(word: &[u8], is_known: &dyn Fn(&str) -> bool) -> Option<Item> {
    let signs = unquoted(word, |byte| *byte == b'=');
    let known = signs.iter().take(16).find(|&&at| key(&word[..at]).is_some_and(|key| is_known(&key)));
    let at = *known.or(signs.first()).filter(|&&at| at > 0 && at + 1 < word.len())?;
    Some((key(&word[..at])?, value(&word[at + 1..])?))
}

fn key(word: &[u8]) -> Option<String> {
    let database = || {
        let end = word.iter().position(|&byte| byte == b']')?;
        Some((std::str::from_utf8(word[..end].strip_prefix(b"[")?).ok()?.parse().ok()?, &word[end + 1..]))
    };
    let (database, word) = database().unwrap_or((0, word));
    Some(spelling::key(database, &bytes(word)?))
}

fn value(word: &[u8]) -> Option<Option<String>> {
    if matches!(word, b"null" | b"(nil)") { Some(None) } else { Some(Some(spelling::string(&bytes(word)?))) }
}

/// The bytes of a word, or of a string in quotes.
fn bytes(word: &[u8]) -> Option<Vec<u8>> {
    let Some(quoted) = word.strip_prefix(b"\"") else { return Some(word.into()) };
    if let Ok(text) = serde_json::from_slice::<String>(word) {
        return Some(text.into());
    }
    let (mut rest, mut bytes) = (quoted.strip_suffix(b"\"")?, Vec::new());
    while let Some(&byte) = rest.split_off_first() {
        bytes.push(match byte {
            b'\\' => match *rest.split_off_first()? {
                b'x' => u8::from_str_radix(std::str::from_utf8(rest.split_off(..2)?).ok()?, 16).ok()?,
                b'n' => b'\n',
                b'r' => b'\r',
                b't' => b'\t',
                b'a' => 7,
                b'b' => 8,
                other => other,
            },
            byte => byte,
        });
    }
    Some(bytes)
}
