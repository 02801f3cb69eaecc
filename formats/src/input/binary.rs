//! The signatures of binary formats. Such an input is never decoded, trimmed or searched for line ends.

use crate::format::Format;

/// The longest string in the header of dbcop's files.
pub(crate) const DBCOP_STRING: u64 = 1 << 16;

/// The binary format of an input that begins with exactly these bytes.
pub(crate) fn format(head: &[u8]) -> Option<Format> {
    match head {
        [b'P', b'A', b'R', b'1', ..] => Some(Format::Parquet),
        [b'A', b'R', b'R', b'O', b'W', b'1', 0, 0, ..] => Some(Format::Arrow),
        _ if is_dbcop(head) => Some(Format::Dbcop),
        _ if is_cobra(head) => Some(Format::Cobra),
        _ => is_redis(head).then_some(Format::RedisAof),
    }
}

/// Any id, four small numbers, then the length of a string.
fn is_dbcop(head: &[u8]) -> bool {
    let number = |at: usize| {
        head.get(at * 8..at * 8 + 8).and_then(|bytes| bytes.try_into().ok()).map(u64::from_le_bytes)
    };
    let small = |at| number(at).is_some_and(|number| number < 1 << 40);
    (1..5).all(small) && number(5).is_some_and(|length| length < DBCOP_STRING)
}

/// The length of the entries about transactions in Cobra's log.
pub(crate) fn cobra_entry(head: &[u8]) -> Option<usize> {
    let tag = |at: usize| matches!(head.get(at), Some(b'R' | b'W' | b'C'));
    (head.first() == Some(&b'S')).then_some(())?;
    [9, 17].into_iter().find(|&length| tag(length))
}

fn is_cobra(head: &[u8]) -> bool {
    cobra_entry(head).is_some() && head[1..9].contains(&0)
}

/// A timestamp annotation, or an array of bulk strings.
fn is_redis(head: &[u8]) -> bool {
    let count = head.strip_prefix(b"*").unwrap_or_default();
    let digits = count.iter().take_while(|byte| byte.is_ascii_digit()).count();
    head.starts_with(b"#TS:") || digits > 0 && count[digits..].starts_with(b"\r\n$")
}
