//! Converts UTF-16, which `PowerShell` and spreadsheets write, to UTF-8. Also converts lone carriage returns to line feeds.
//!
//! The byte order mark names the encoding, and text without one is UTF-8. Malformed text is an error, because a replacement
//! character could make two values equal.

use super::Position;
use crate::error::{FormatError, found};
use encoding_rs::{DecoderResult, Encoding, UTF_8};
use memchr::{memchr, memchr2};
use std::fmt;
use std::io::{self, BufRead, Cursor, ErrorKind, Read};
use std::path::Path;

/// The byte order mark of UTF-8.
pub(super) const BOM: &[u8] = b"\xef\xbb\xbf";

/// The text of a whole file, such as a mapping or a script.
///
/// # Errors
/// If it is malformed. The error names the line.
pub fn decode_text(bytes: &[u8]) -> io::Result<String> {
    let (text, encoding, is_malformed) = UTF_8.decode(bytes);
    if is_malformed {
        let line =
            1 + text.chars().take_while(|&c| c != char::REPLACEMENT_CHARACTER).filter(|&c| c == '\n').count();
        let message = format!("line {line} is not valid {}", encoding.name());
        return Err(io::Error::new(ErrorKind::InvalidData, message));
    }
    Ok(text.into_owned())
}

/// Reads a file and [decodes](decode_text) it.
///
/// # Errors
/// If it cannot be read, or is malformed.
pub fn read_text(path: impl AsRef<Path>) -> io::Result<String> {
    decode_text(&std::fs::read(path)?)
}

/// UTF-16 that comes piece by piece.
struct Decoder {
    decoder: encoding_rs::Decoder,
    /// How many bytes were read, for errors.
    offset: u64,
}

impl Decoder {
    /// For the bytes that follow a mark of this length.
    fn new(encoding: &'static Encoding, mark: usize) -> Self {
        Self { decoder: encoding.new_decoder_without_bom_handling(), offset: mark as u64 }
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
const CHUNK: u64 = 16 << 10;

/// The text of a reader in UTF-8.
pub(super) struct Decoded<R> {
    reader: R,
    stream: TextStream,
    /// UTF-8 that was not handed out.
    text: Cursor<Vec<u8>>,
}

impl<R: Read> Decoded<R> {
    pub(super) fn new(reader: R) -> Self {
        Self { reader, stream: TextStream::new(), text: Cursor::default() }
    }
}

impl<R: Read> Read for Decoded<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.text.fill_buf()?.is_empty() {
            let (mut raw, mut text) = (Vec::new(), Vec::new());
            let count = self.reader.by_ref().take(CHUNK).read_to_end(&mut raw)?;
            self.stream.push(&raw, &mut text)?;
            if count == 0 {
                self.stream.finish(&mut text)?;
            }
            self.text = Cursor::new(text);
            if count == 0 {
                break;
            }
        }
        self.text.read(out)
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
                if head.len() < BOM.len() && !head.is_ascii() || head.is_empty() {
                    return Ok(());
                }
                let head = std::mem::take(head);
                let (encoding, mark) = Encoding::for_bom(&head).unwrap_or((UTF_8, 0));
                self.0 =
                    if encoding == UTF_8 { Stage::Plain } else { Stage::Utf16(Decoder::new(encoding, mark)) };
                self.push(&head[mark..], text)?;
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
                text.extend_from_slice(decode_text(&head)?.as_bytes());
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
