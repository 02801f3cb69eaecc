//! One line of an input.

use super::{LIMIT, Position, encoding::not_utf8};
use crate::error::{ErrorKind, FormatError};

/// One line of the input, without its end.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Line<'a> {
    /// The bytes, without `\n` or `\r\n`. If the line is too long, only its beginning.
    pub(crate) bytes: &'a [u8],
    /// The 1-based number.
    pub(crate) number: u64,
    /// The offset of the first byte in the decompressed input.
    pub(crate) offset: u64,
    /// How it ends.
    pub(crate) end: LineEnd,
}

/// How a line ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum LineEnd {
    /// With a line feed, as it should.
    Newline,
    /// With the input: perhaps it is torn.
    Input,
    /// It is longer than [`LIMIT`]; the rest was ignored.
    TooLong,
}

impl<'a> Line<'a> {
    /// The line as text.
    ///
    /// # Errors
    /// If it is too long, or not UTF-8: then with the column of the first bad byte.
    pub(crate) fn text(&self, file: &str) -> Result<&'a str, FormatError> {
        if self.end == LineEnd::TooLong {
            let what = format!("a line of more than {} MiB", LIMIT >> 20);
            return Err(
                FormatError::new(file, self.number, 0, &what, "one operation a line").kind(ErrorKind::Limit)
            );
        }
        std::str::from_utf8(self.bytes).map_err(|error| {
            let at = error.valid_up_to();
            let place = Position { line: self.number, column: at as u64 + 1 };
            not_utf8(file, place, &self.bytes[at..])
        })
    }
}

/// Whether a line says that lines were left out: nothing but dots.
pub(crate) fn is_gap(line: &[u8]) -> bool {
    let line = line.trim_ascii();
    line == "…".as_bytes() || line.len() > 1 && line.iter().all(|&byte| byte == b'.')
}
