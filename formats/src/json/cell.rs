//! The fields of a record, whether it is a JSON object or a row of a table.

use super::Token;

/// A member of an operation that does not come as a line of JSON.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Cell<'a> {
    /// Its name, as written.
    pub(crate) name: &'a str,
    /// Its value; [`Token::Absent`] where there is none.
    pub(crate) value: Token<'a>,
    /// The position of the value in the text of the row.
    pub(crate) at: usize,
}

/// The value that a cell holds. Databases write `NULL` or `\N` where there is none, spreadsheets `TRUE`.
#[inline]
pub(crate) fn typed(text: &str) -> Token<'_> {
    match text.as_bytes() {
        // No other value begins with these letters.
        [b'a'..=b'e' | b'g'..=b'm' | b'o'..=b's' | b'u'..=b'z', .., b'!'..=b'~'] => Token::Text(text),
        bytes => Token::of_digits(bytes).unwrap_or_else(|| spelled(text)),
    }
}

fn spelled(text: &str) -> Token<'_> {
    match text.trim() {
        "NULL" | "\\N" => Token::Null,
        "TRUE" | "True" => Token::Bool(true),
        "FALSE" | "False" => Token::Bool(false),
        text => Token::of_cell(text),
    }
}

/// Whether digits around an `e` are an address or a hash, and no float.
///
/// As floats, `4e8000` would overflow, and `10e4` would equal `1e05`. So they are a number only in the one
/// spelling that has no spare zero, and only as people and programs write one: `25e3` or `1e21`.
pub(super) fn is_hexadecimal(text: &str) -> bool {
    /// A float keeps this many decimal digits.
    const EXACT: usize = 15;

    let Some((digits, exponent)) = text.split_once(['e', 'E']) else { return false };
    if !digits.bytes().chain(exponent.bytes()).all(|byte| byte.is_ascii_digit()) {
        return false;
    }

    let has_spare_zero = digits.ends_with('0') || exponent.len() > 1 && exponent.starts_with('0');
    let is_usual = match digits.len() {
        1 => text.parse().is_ok_and(f64::is_finite),
        length => exponent.parse().is_ok_and(|zeros: u16| length + usize::from(zeros) <= EXACT),
    };
    has_spare_zero || !is_usual
}
