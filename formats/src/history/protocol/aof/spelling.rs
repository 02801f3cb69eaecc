//! Redis' strings are bytes, and a log has text. Different strings get different spellings.

use crate::json::Token;
use std::fmt::Write;

/// UTF-8 as it is, with `\xff` for each other byte and `\\` for a backslash.
pub(super) fn string(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text += &chunk.valid().replace('\\', "\\\\");
        chunk.invalid().iter().for_each(|byte| _ = write!(text, "\\x{byte:02x}"));
    }
    text
}

/// A key with its database in front, as in `[2]name`. Database 0 is left out where that is clear.
pub(super) fn key(database: u32, key: &[u8]) -> String {
    if database == 0 && !key.starts_with(b"[") { string(key) } else { format!("[{database}]{}", string(key)) }
}

/// A value, or null for a key that is absent. A string that spells an integer is shown as one.
pub(super) fn token(value: Option<&str>) -> Token<'_> {
    let integer = |text: &str| text.parse().ok().filter(|int: &i64| int.to_string() == text);
    value.map_or(Token::Null, |text| integer(text).map_or(Token::Text(text), Token::Int))
}
