//! Converts UTF-16, which `PowerShell` and spreadsheets write, to UTF-8. Also converts lone carriage returns to line feeds.
//!
//! UTF-16 is recognized by a byte order mark or, without one, by a zero next to the first character. This works because every
//! history begins with ASCII, and no text has zeros. UTF-8 input only pays for a look at its first bytes.

use super::Position;
use crate::error::{ReadError, found};
use encoding_rs::{DecoderResult, Encoding, UTF_16BE, UTF_16LE};
use memchr::{memchr, memchr2};
use std::fmt;
use std::io::{self, ErrorKind, Read};

/// The byte order mark of UTF-8.
pub(super) const BOM: &[u8] = b"\xef\xbb\xbf";

/// The byte order of a text that begins with these bytes; `None` if it is not UTF-16.
#[inline]
pub(super) fn utf16_of(head: &[u8]) -> Option<&'static Encoding> {
    match head {
        // The mark of UTF-32, which nobody writes, begins with that of UTF-16.
        [0xff, 0xfe, 0, 0, ..] => None,
        [0xff, 0xfe, ..] | [b'\t'..=b'~', 0, b'\t'..=b'~', 0, ..] => Some(UTF_16LE),
        [0xfe, 0xff, ..] | [0, b'\t'..=b'~', 0, b'\t'..=b'~', ..] => Some(UTF_16BE),
        _ => None,
    }
}

/// UTF-16 that comes piece by piece. What is malformed is an error, because a replacement character could make two values equal.
struct Decoder {
    decoder: encoding_rs::Decoder,
    /// How many bytes were read, for errors.
    offset: u64,
}

impl Decoder {
    fn new(encoding: &'static Encoding) -> Self {
        Self { decoder: encoding.new_decoder_with_bom_removal(), offset: 0 }
    }

    /// Appends a piece as UTF-8. `last` means that nothing follows it.
    fn push(&mut self, bytes: &[u8], last: bool, text: &mut Vec<u8>) -> io::Result<()> {
        let room = self.decoder.max_utf8_buffer_length_without_replacement(bytes.len());
        let begin = text.len();
        text.resize(begin + room.ok_or(ErrorKind::OutOfMemory)?, 0);

        let (result, read, written) =
            self.decoder.decode_to_utf8_without_replacement(bytes, &mut text[begin..], last);
        text.truncate(begin + written);
        self.offset += read as u64;

        let DecoderResult::Malformed(length, after) = result else { return Ok(()) };
        let what = if length % 2 == 1 { "half a character at the end" } else { "half a surrogate pair" };
        let offset = self.offset.saturating_sub(u64::from(length + after));
        let message = format!("not UTF-16, though it begins so: {what}, byte {offset}; save it as UTF-8");
        Err(io::Error::new(ErrorKind::InvalidData, message))
    }
}

impl fmt::Debug for Decoder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Decoder").field("offset", &self.offset).finish_non_exhaustive()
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
    /// The decoder has seen the end, and must not be called again.
    is_done: bool,
}

impl<R: Read> Utf16<R> {
    pub(super) fn new(reader: R, encoding: &'static Encoding) -> Self {
        Self {
            reader,
            decoder: Decoder::new(encoding),
            text: Vec::new(),
            at: 0,
            raw: Vec::new(),
            is_done: false,
        }
    }
}

impl<R: Read> Read for Utf16<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.at == self.text.len() && !self.is_done {
            self.text.clear();
            self.at = 0;
            self.raw.clear();
            self.is_done = self.reader.by_ref().take(CHUNK as u64).read_to_end(&mut self.raw)? < CHUNK;
            self.decoder.push(&self.raw, self.is_done, &mut self.text)?;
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
                self.0 =
                    utf16_of(&head).map_or(Stage::Plain, |encoding| Stage::Utf16(Decoder::new(encoding)));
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
pub(crate) fn not_utf8(file: &str, at: Position, rest: &[u8]) -> ReadError {
    let (bad, behind) = (rest.first().copied().unwrap_or_default(), rest.get(1..).unwrap_or_default());
    ReadError::new(file, at.line, at.column, &format!("byte 0x{bad:02x}"), "UTF-8")
        .kind(crate::error::ErrorKind::Encoding)
        .help(format!(
            "it stands before {}; a file in another encoding, such as Windows-1252, is to be saved as UTF-8",
            found(behind)
        ))
}
