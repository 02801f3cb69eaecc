//! A source of bytes in bounded memory: decompressed, cut into lines, or looked at piece by piece.
//!
//! The input is read in chunks into one buffer. The buffer grows only to hold a single line (or form), and at most to [`LIMIT`].
//! So a file of any size costs no more memory than its longest line. Mapping the file instead would save one copy, but every
//! touched page would count as used memory.

pub(crate) mod binary;
mod decompress;
mod encoding;
mod file;
mod line;
mod part;
mod rest;
mod section;
mod spool;

pub use decompress::open as decompressed;
pub(crate) use encoding::not_utf8;
pub use encoding::{TextStream, decode_text, read_text};
pub(crate) use line::{Line, LineEnd, is_gap};
pub(crate) use part::Part;
pub(crate) use spool::Spool;

use crate::error::{ErrorKind, FormatError};
use encoding::{BOM, Decoded};
pub(crate) use file::{Counted, GoOn, sequential};
use file::{Sequential, Whole};
use memchr::{memchr, memchr_iter, memrchr};
use std::cell::Cell;
use std::fs::File;
use std::io::{Cursor, ErrorKind as IoKind, Read};

/// The longest line, or form, in bytes.
pub(crate) const LIMIT: usize = 64 << 20;

/// How many bytes are asked for at a time.
const CHUNK: usize = 256 << 10;

/// The initial size of the buffer. Most inputs are short, and each page that is touched costs time.
const FIRST: usize = 64 << 10;

/// This many bytes are used to detect the encoding and the line ends.
const HEAD: usize = 4 << 10;

/// How much of the input decides its format.
pub(crate) const SAMPLE: usize = 64 << 10;

thread_local! {
    /// The buffer of an earlier input. Making a new one takes as long as reading a small file.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// A position in the input: line and column, both from 1, in bytes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Position {
    pub(crate) line: u64,
    pub(crate) column: u64,
}

/// How much of an input a reader has taken.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Taken {
    pub(crate) bytes: usize,
    pub(crate) lines: u64,
}

/// A source of bytes; see the [module](self).
pub(crate) struct Input<'r> {
    reader: Box<dyn Read + 'r>,
    /// Where the bytes come from, for errors.
    file: &'r str,
    /// The file, if its bytes are the input's.
    whole: Option<Whole<'r>>,
    /// Always full length; only `buffer[start..end]` holds bytes that were read and not consumed.
    buffer: Vec<u8>,
    start: usize,
    end: usize,
    /// Buffers of finished [`Part`]s.
    spare: Vec<Vec<u8>>,
    /// Bytes consumed so far.
    offset: u64,
    /// The 1-based line of the next byte.
    line: u64,
    /// The offset at which that line began.
    line_start: u64,
    /// No more bytes will come.
    exhausted: bool,
    /// It begins like a [binary] format, so its bytes stay as they are.
    is_binary: bool,
}

impl<'r> Input<'r> {
    /// Opens a source. gzip, zstd and UTF-16 are recognised by their first bytes and decoded.
    pub(crate) fn new(reader: impl Read + 'r, name: &'r str) -> Result<Self, FormatError> {
        Self::begin(reader, name, None)
    }

    /// Opens a file at its current position. `go_on` is asked before bytes are read.
    pub(crate) fn of_file(file: &'r File, name: &'r str, go_on: GoOn<'r>) -> Result<Self, FormatError> {
        match Whole::of(file, go_on) {
            Some(whole) => Self::begin(whole.reader(0, None), name, Some(whole)),
            None => Self::new(Sequential(file, go_on), name),
        }
    }

    /// Whether a file can be opened again and again, each time from its beginning.
    pub(crate) fn is_regular(file: &File, go_on: GoOn<'_>) -> bool {
        Whole::of(file, go_on).is_some()
    }

    /// An input that has read nothing yet, and takes the bytes of `reader` as text in UTF-8.
    fn empty(reader: Box<dyn Read + 'r>, file: &'r str) -> Self {
        Self {
            reader,
            file,
            whole: None,
            buffer: SPARE.take(),
            start: 0,
            end: 0,
            spare: Vec::new(),
            offset: 0,
            line: 1,
            line_start: 0,
            exhausted: false,
            is_binary: false,
        }
    }

    fn begin(reader: impl Read + 'r, file: &'r str, whole: Option<Whole<'r>>) -> Result<Self, FormatError> {
        let (reader, packed) =
            decompress::open_either(Box::new(reader)).map_err(|error| FormatError::io(file, 0, &error))?;
        let mut input = Self::empty(reader, file);
        input.whole = whole.filter(|_| !packed);
        input.peek(HEAD)?;
        if input.is_binary {
            return Ok(input);
        }
        let head = input.peek(HEAD)?;
        if head.starts_with(BOM) {
            input.start += BOM.len();
            input.offset = BOM.len() as u64;
            input.line_start = input.offset;
        } else if encoding_rs::Encoding::for_bom(head).is_some() {
            input.decode()?;
        }
        if encoding::ends_lines_with_cr(input.bytes()) {
            input.whole = None;
            let rest = std::mem::replace(&mut input.reader, Box::new(std::io::empty()));
            let bytes = &mut input.buffer[input.start..input.end];
            encoding::end_lines(bytes);
            input.reader = Box::new(encoding::LineFeeds(rest));
        }
        Ok(input)
    }

    /// Continues by decoding the source as UTF-16.
    #[cold]
    fn decode(&mut self) -> Result<(), FormatError> {
        let raw = Cursor::new(self.bytes().to_vec());
        let reader = raw.chain(std::mem::replace(&mut self.reader, Box::new(std::io::empty())));
        (self.start, self.end, self.exhausted, self.whole) = (0, 0, false, None);
        self.reader = Box::new(Decoded::new(reader));
        self.more().map(|_| ())
    }

    /// Whether the input is in a [binary] format.
    pub(crate) fn is_binary(&self) -> bool {
        self.is_binary
    }

    /// The bytes that are there and not consumed.
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.buffer[self.start..self.end]
    }

    /// The first `length` bytes that are not consumed, or all that are left.
    pub(crate) fn peek(&mut self, length: usize) -> Result<&[u8], FormatError> {
        while self.end - self.start < length && self.more()? {}
        let bytes = self.bytes();
        Ok(&bytes[..bytes.len().min(length)])
    }

    /// Appends more bytes to the buffer. Returns false at the end of the input.
    ///
    /// # Errors
    /// If the source fails, or [`LIMIT`] bytes are there already.
    pub(crate) fn more(&mut self) -> Result<bool, FormatError> {
        if self.exhausted {
            return Ok(false);
        }
        if self.end - self.start >= LIMIT {
            return Err(self.too_long(self.line));
        }
        let room = self.buffer.len().clamp(FIRST, CHUNK) / 2;
        if self.buffer.len() - self.end < room {
            self.buffer.copy_within(self.start..self.end, 0);
            self.end -= self.start;
            self.start = 0;
            if self.buffer.len() - self.end < room {
                let length = (2 * self.buffer.len()).max(FIRST);
                self.buffer.resize(length, 0);
            }
        }
        // The bytes that may still turn out to be a byte order mark.
        let mut open = 0;
        loop {
            match self.reader.read(&mut self.buffer[self.end..]) {
                Ok(0) => {
                    self.exhausted = true;
                    return Ok(open > 0);
                }
                Ok(read) => {
                    let from = self.end - open - self.start;
                    self.end += read;
                    self.is_binary |= self.offset == 0 && binary::format(self.bytes()).is_some();
                    if self.is_binary {
                        return Ok(true);
                    }
                    let begins = self.offset > 0 && self.offset == self.line_start;
                    open = encoding::blank_marks(&mut self.buffer[self.start..self.end], from, begins);
                    if open == 0 || self.end == self.buffer.len() {
                        return Ok(true);
                    }
                }
                Err(error) if error.kind() == IoKind::Interrupted => {}
                Err(error) => return Err(FormatError::io(self.file, self.line, &error)),
            }
        }
    }

    /// Skips the first `length` buffered bytes, in which no line ends.
    ///
    /// # Panics
    /// If fewer are there.
    #[inline]
    pub(crate) fn advance(&mut self, length: usize) {
        assert!(length <= self.end - self.start, "no more than is there");
        self.start += length;
        self.offset += length as u64;
    }

    /// Skips `length` bytes, of which the first is a line end and no other is.
    ///
    /// # Panics
    /// If fewer are there.
    #[inline]
    pub(crate) fn enter_line(&mut self, length: usize) {
        self.line += 1;
        self.line_start = self.offset + 1;
        self.advance(length);
    }

    /// Skips a line end, if one comes next.
    #[inline]
    pub(crate) fn pass_line_end(&mut self) -> bool {
        let length = match self.bytes() {
            [b'\n', ..] => 1,
            [b'\r', b'\n', ..] => 2,
            _ => return false,
        };
        self.pass_lines(length, 1);
        true
    }

    /// Skips `lines` whole lines, which take `length` bytes.
    ///
    /// # Panics
    /// If fewer are there.
    pub(crate) fn pass_lines(&mut self, length: usize, lines: u64) {
        self.advance(length);
        if lines > 0 {
            self.line += lines;
            self.line_start = self.offset;
        }
    }

    /// Skips the first `length` buffered bytes.
    ///
    /// # Panics
    /// If fewer are there.
    #[inline]
    pub(crate) fn consume(&mut self, length: usize) {
        let bytes = &self.buffer[self.start..self.end][..length];
        // There is usually little more than a line end between two events.
        let last = match length {
            0..4 => bytes.iter().rposition(|&byte| byte == b'\n'),
            _ => memrchr(b'\n', bytes),
        };
        if let Some(last) = last {
            self.line += 1 + memchr_iter(b'\n', &bytes[..last]).count() as u64;
            self.line_start = self.offset + last as u64 + 1;
        }
        self.advance(length);
    }

    /// Offset of the next byte in the decompressed input.
    pub(crate) fn offset(&self) -> u64 {
        self.offset
    }

    /// Line and column (both 1-based, in bytes) of the next byte.
    #[inline]
    pub(crate) fn place(&self) -> Position {
        Position { line: self.line, column: self.offset - self.line_start + 1 }
    }

    /// The position of the byte that is `ahead` bytes after the next one.
    ///
    /// # Panics
    /// If fewer bytes are there.
    pub(crate) fn locate(&self, ahead: usize) -> Position {
        let before = &self.bytes()[..ahead];
        let line = self.line + memchr_iter(b'\n', before).count() as u64;
        let column = match memrchr(b'\n', before) {
            Some(last) => ahead - last,
            None => {
                usize::try_from(self.offset - self.line_start).unwrap_or(usize::MAX - ahead - 1) + ahead + 1
            }
        };
        Position { line, column: column as u64 }
    }

    /// The next line; `None` at the end of the input.
    pub(crate) fn next_line(&mut self) -> Result<Option<Line<'_>>, FormatError> {
        let mut searched = 0;
        let (length, end) = loop {
            let bytes = self.bytes();
            if let Some(at) = memchr(b'\n', &bytes[searched..]) {
                break (searched + at, LineEnd::Newline);
            }
            searched = bytes.len();
            if searched >= LIMIT {
                return self.pass_over_long_line().map(Some);
            }
            if !self.more()? {
                if searched == 0 {
                    return Ok(None);
                }
                break (searched, LineEnd::Input);
            }
        };
        let (number, offset, first) = (self.line, self.offset, self.start);
        let consumed = length + usize::from(end == LineEnd::Newline);
        self.start += consumed;
        self.offset += consumed as u64;
        if end == LineEnd::Newline {
            self.line += 1;
            self.line_start = self.offset;
        }
        let bytes = &self.buffer[first..first + length];
        let bytes = bytes.strip_suffix(b"\r").unwrap_or(bytes);
        Ok(Some(Line { bytes, number, offset, end }))
    }

    /// Reads to the end of a line that does not fit, and returns its beginning.
    fn pass_over_long_line(&mut self) -> Result<Line<'_>, FormatError> {
        let (number, offset) = (self.line, self.offset);
        let beginning = self.bytes()[..CHUNK.min(self.bytes().len())].to_vec();
        loop {
            if let Some(at) = memchr(b'\n', self.bytes()) {
                self.consume(at + 1);
                break;
            }
            self.consume(self.end - self.start);
            if !self.more()? {
                break;
            }
        }
        // The buffer has room in front of what is left, or nothing is left: the beginning is kept there.
        let spare = beginning.len();
        self.buffer.truncate(self.end);
        self.buffer.extend_from_slice(&beginning);
        let bytes = &self.buffer[self.end..self.end + spare];
        Ok(Line { bytes, number, offset, end: LineEnd::TooLong })
    }

    /// The error of a line, or form, that exceeds [`LIMIT`].
    pub(crate) fn too_long(&self, line: u64) -> FormatError {
        let expected = format!("at most {} MiB", LIMIT >> 20);
        FormatError::new(self.file, line, 0, "a line (or form) that does not end", expected)
            .kind(ErrorKind::Limit)
            .help("is this a history?")
    }
}

impl Drop for Input<'_> {
    fn drop(&mut self) {
        if (1..=2 * CHUNK).contains(&self.buffer.len()) {
            SPARE.set(std::mem::take(&mut self.buffer));
        }
    }
}

#[cfg(test)]
mod tests;
