//! Converts UTF-16, which `PowerShell` and spreadsheets write, to UTF-8. Also converts lone carriage returns to line feeds.
//!
//! UTF-16 is recognized by a byte order mark or, without one, by a zero next to the first character. This works because every
//! history begins with ASCII, and no text has zeros. UTF-8 input only pays for a look at its first bytes.

use super::Position;
use crate::error::{FormatError, found};
use memchr::{memchr, memchr2};
use std::io::{self, ErrorKind, Read};

/// The byte order mark of UTF-8.
pub(super) const BOM: &[u8] = b"\xef\xbb\xbf";

/// The byte order mark as a character.
const MARK: char = '\u{feff}';

/// The byte order of a code unit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Units {
    big: bool,
}

impl Units {
    /// The units of a text that begins with these bytes; `None` if it is not UTF-16.
    #[inline]
    pub(super) fn of(head: &[u8]) -> Option<Self> {
        match head {
            // The mark of UTF-32, which nobody writes, begins with that of UTF-16.
            [0xff, 0xfe, 0, 0, ..] => None,
            [0xff, 0xfe, ..] | [b'\t'..=b'~', 0, b'\t'..=b'~', 0, ..] => Some(Self { big: false }),
            [0xfe, 0xff, ..] | [0, b'\t'..=b'~', 0, b'\t'..=b'~', ..] => Some(Self { big: true }),
            _ => None,
        }
    }
}

/// UTF-16 that comes piece by piece.
#[derive(Debug)]
struct Decoder {
    units: Units,
    /// Bytes that were not decoded: less than a character.
    left: Vec<u8>,
    /// How many bytes were decoded, for errors.
    offset: u64,
}

impl Decoder {
    /// `bytes` begin the text; they are not decoded yet.
    fn new(units: Units) -> Self {
        Self { units, left: Vec::new(), offset: 0 }
    }

    /// Appends a piece as UTF-8. `last` means that nothing follows it.
    fn push(&mut self, bytes: &[u8], last: bool, text: &mut Vec<u8>) -> io::Result<()> {
        self.left.extend_from_slice(bytes);
        let unit = |pair: &[u8]| {
            let pair = [pair[0], pair[1]];
            if self.units.big { u16::from_be_bytes(pair) } else { u16::from_le_bytes(pair) }
        };
        let mut length = self.left.len() & !1;
        // The first half of a surrogate pair waits for the second.
        if !last && length > 0 && (0xd800..0xdc00).contains(&unit(&self.left[length - 2..])) {
            length -= 2;
        }
        let mut offset = self.offset;
        let broken = |what: &str, offset: u64| {
            let text = format!("not UTF-16, though it begins so: {what}, byte {offset}; save it as UTF-8");
            io::Error::new(ErrorKind::InvalidData, text)
        };
        for char in char::decode_utf16(self.left[..length].chunks_exact(2).map(unit)) {
            let char = char.map_err(|_| broken("half a surrogate pair", offset))?;
            if offset > 0 || char != MARK {
                text.extend_from_slice(char.encode_utf8(&mut [0; 4]).as_bytes());
            }
            offset += 2 * char.len_utf16() as u64;
        }
        self.offset = offset;
        self.left.drain(..length);
        if last && !self.left.is_empty() {
            return Err(broken("half a character at the end", offset));
        }
        Ok(())
    }
}

/// Bytes of UTF-16 that are decoded at a time.
const CHUNK: usize = 16 << 10;

/// The text of `reader` in UTF-8.
pub(super) struct Utf16<R> {
    reader: R,
    decoder: Decoder,
    /// UTF-8 that was not handed out, from `at` on.
    text: Vec<u8>,
    at: usize,
    raw: Vec<u8>,
}

impl<R: Read> Utf16<R> {
    pub(super) fn new(reader: R, units: Units) -> Self {
        Self { reader, decoder: Decoder::new(units), text: Vec::new(), at: 0, raw: Vec::new() }
    }
}

impl<R: Read> Read for Utf16<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let mut last = false;
        while self.at == self.text.len() && !last {
            self.text.clear();
            self.at = 0;
            self.raw.clear();
            last = self.reader.by_ref().take(CHUNK as u64).read_to_end(&mut self.raw)? < CHUNK;
            self.decoder.push(&self.raw, last, &mut self.text)?;
        }
        let rest = &self.text[self.at..];
        let length = rest.len().min(out.len());
        out[..length].copy_from_slice(&rest[..length]);
        self.at += length;
        Ok(length)
    }
}

/// A text that comes piece by piece. Its first bytes decide the encoding.
///
/// # Examples
/// ```
/// use tribunal_formats::TextStream;
///
/// let (mut stream, mut text) = (TextStream::new(), Vec::new());
/// stream.push(b"\xff\xfe{\0", &mut text)?;
/// stream.push(b"}\0", &mut text)?;
/// assert_eq!(text, b"{}");
/// # Ok::<(), std::io::Error>(())
/// ```
#[derive(Debug)]
pub struct TextStream(Stage);

#[derive(Debug)]
enum Stage {
    /// Too few bytes have come to decide.
    Begin(Vec<u8>),
    /// UTF-8, or not a text.
    Plain,
    Utf16(Decoder),
}

impl Default for TextStream {
    fn default() -> Self {
        Self::new()
    }
}

impl TextStream {
    /// A stream without any bytes yet.
    #[must_use]
    pub fn new() -> Self {
        Self(Stage::Begin(Vec::new()))
    }

    /// True once pieces no longer need decoding, so that [`push`](Self::push) would append each piece unchanged.
    #[must_use]
    pub fn is_plain(&self) -> bool {
        matches!(self.0, Stage::Plain)
    }

    /// Appends a piece as UTF-8, without a byte order mark.
    ///
    /// # Errors
    /// If the text begins as UTF-16 but is not valid UTF-16.
    pub fn push(&mut self, piece: &[u8], text: &mut Vec<u8>) -> io::Result<()> {
        match &mut self.0 {
            Stage::Plain => text.extend_from_slice(piece),
            Stage::Utf16(decoder) => decoder.push(piece, false, text)?,
            Stage::Begin(head) => {
                head.extend_from_slice(piece);
                if head.len() < 2 || head.len() < 4 && head.iter().any(|byte| !matches!(byte, 1..=0x7f)) {
                    return Ok(());
                }
                let head = std::mem::take(head);
                self.0 = Units::of(&head).map_or(Stage::Plain, |units| Stage::Utf16(Decoder::new(units)));
                self.push(head.strip_prefix(BOM).unwrap_or(&head), text)?;
            }
        }
        Ok(())
    }

    /// Appends the rest at the end of the input.
    ///
    /// # Errors
    /// If the text ends within a character of UTF-16.
    pub fn finish(&mut self, text: &mut Vec<u8>) -> io::Result<()> {
        match std::mem::replace(&mut self.0, Stage::Plain) {
            Stage::Plain => Ok(()),
            Stage::Utf16(mut decoder) => decoder.push(&[], true, text),
            Stage::Begin(head) => {
                text.extend_from_slice(head.strip_prefix(BOM).unwrap_or(&head));
                Ok(())
            }
        }
    }
}

/// Replaces byte order marks at the start of lines with blanks, from `from` on. They occur when files were concatenated. `begins`
/// means that a line begins at the first byte. If the bytes end within a mark, returns how many of them belong to it.
pub(super) fn blank_marks(bytes: &mut [u8], from: usize, begins: bool) -> usize {
    let mut at = from;
    while let Some(length) = memchr(BOM[0], &bytes[at..]) {
        at += length;
        let begins_line = at.checked_sub(1).map_or(begins, |before| matches!(bytes[before], b'\n' | b'\r'));
        let rest = &bytes[at..];
        if begins_line && rest.starts_with(BOM) {
            // No text has zeros, so if there is one, these bytes are not a mark.
            if memchr(0, bytes).is_some() {
                return 0;
            }
            bytes[at..at + BOM.len()].fill(b' ');
        } else if begins_line && BOM.starts_with(rest) {
            return rest.len();
        }
        at += 1;
    }
    0
}

/// Whether a text that begins with these bytes ends its lines with carriage returns alone, as spreadsheets on a Mac may.
pub(super) fn ends_lines_with_cr(bytes: &[u8]) -> bool {
    let Some(first) = memchr2(b'\n', b'\r', bytes) else { return false };
    let alone = bytes[first] == b'\r' && first + 1 < bytes.len() && memchr(b'\n', &bytes[first..]).is_none();
    // No text holds zeros.
    alone && memchr(0, bytes).is_none()
}

/// Replaces carriage returns with line feeds.
pub(super) fn end_lines(bytes: &mut [u8]) {
    bytes.iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
}

/// A reader that replaces all carriage returns with line feeds.
pub(super) struct LineFeeds<R>(pub(super) R);

impl<R: Read> Read for LineFeeds<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let length = self.0.read(out)?;
        end_lines(&mut out[..length]);
        Ok(length)
    }
}
/// The error for bytes that are not text. `rest` is the remaining input.
pub(crate) fn not_utf8(file: &str, at: Position, rest: &[u8]) -> FormatError {
    let (bad, behind) = (rest.first().copied().unwrap_or_default(), rest.get(1..).unwrap_or_default());
    FormatError::new(file, at.line, at.column, &format!("byte 0x{bad:02x}"), "UTF-8")
        .kind(crate::error::ErrorKind::Encoding)
        .help(format!(
            "it stands before {}; a file in another encoding, such as Windows-1252, is to be saved as UTF-8",
            found(behind)
        ))
}
