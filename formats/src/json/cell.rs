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
