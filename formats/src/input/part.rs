//! Parts of an input that are read elsewhere, each as an input of its own.

use super::file::Whole;
use super::{Input, SPARE};
use crate::error::FormatError;
use memchr::{memchr, memrchr};
use std::io::{self, ErrorKind, Read};
use std::ops::Range;

/// This many bytes at a time are searched for the end of a line.
const CHUNK: usize = 1 << 10;

/// Whole lines of an input.
pub(crate) struct Part<'r> {
    text: Text<'r>,
    /// The offset of the first byte in the decompressed input.
    offset: u64,
}

enum Text<'r> {
    /// Lines that were read. The rest of the buffer is free.
    Read(Vec<u8>, Range<usize>),
    /// Lines of a file that the user of the part reads itself, up to an offset or to the end.
    Unread(Whole<'r>, Option<u64>),
}

impl Part<'_> {
    /// Passes the lines to `read` as a separate input, whose first line has the number `line`.
    pub(crate) fn read<T>(&mut self, file: &str, line: u64, read: impl FnOnce(&mut Input<'_>) -> T) -> T {
        let mut input = Input {
            reader: Box::new(io::empty()),
            file,
            whole: None,
            buffer: Vec::new(),
            start: 0,
            end: 0,
            spare: Vec::new(),
            offset: self.offset,
            line,
            line_start: self.offset,
            exhausted: false,
            is_binary: false,
        };
        match &mut self.text {
            Text::Read(buffer, lines) => {
                (input.start, input.end, input.exhausted) = (lines.start, lines.end, true);
                input.buffer = std::mem::take(buffer);
                let done = read(&mut input);
                *buffer = std::mem::take(&mut input.buffer);
                done
            }
            &mut Text::Unread(whole, to) => {
                input.reader = Box::new(whole.reader(self.offset, to));
                input.buffer = SPARE.take();
                read(&mut input)
            }
        }
    }
}

impl<'r> Input<'r> {
    /// How many bytes are left, if this is a file whose parts any thread can read.
    pub(crate) fn left_in_file(&self) -> Option<usize> {
        let left = self.whole?.length.saturating_sub(self.offset);
        Some(usize::try_from(left).unwrap_or(usize::MAX))
    }

    /// The next whole lines: about `size` bytes, and at least one line. `None` at the end of the input, and before a line that is
    /// longer than that. The lines are not counted here. The caller reports their [number](Self::count) after reading them.
    pub(crate) fn part(&mut self, size: usize) -> Result<Option<Part<'r>>, FormatError> {
        let offset = self.offset;
        if let Some(whole) = self.whole {
            let end = line_end(whole, offset, size as u64);
            let to = match end.map_err(|error| FormatError::io(self.file, self.line, &error))? {
                End::Line(to) => Some(to),
                End::Input if self.exhausted => return Ok(None),
                End::Input => None,
                End::Far => return Ok(None),
            };
            // The rest of the input is read from here.
            self.reader = Box::new(whole.reader(to.unwrap_or(whole.length), None));
            (self.start, self.end, self.exhausted) = (0, 0, to.is_none());
            self.offset = to.unwrap_or(whole.length);
            self.line_start = self.offset;
            return Ok(Some(Part { text: Text::Unread(whole, to), offset }));
        }
        self.peek(size)?;
        let bytes = &self.buffer[self.start..self.end];
        let length = match memrchr(b'\n', bytes) {
            _ if self.exhausted => bytes.len(),
            Some(last) => last + 1,
            None => return Ok(None),
        };
        if length == 0 {
            return Ok(None);
        }
        let lines = self.start..self.start + length;
        self.advance(length);
        self.line_start = self.offset;
        // The part takes the buffer with its lines, so only the bytes after them are copied.
        let mut next = self.spare.pop().unwrap_or_default();
        next.resize(self.buffer.len(), 0);
        next[..self.end - self.start].copy_from_slice(&self.buffer[self.start..self.end]);
        (self.start, self.end) = (0, self.end - self.start);
        let buffer = std::mem::replace(&mut self.buffer, next);
        Ok(Some(Part { text: Text::Read(buffer, lines), offset }))
    }

    /// Takes back a part that was read, to reuse its memory.
    pub(crate) fn take_back(&mut self, part: Part<'r>) {
        if let Text::Read(buffer, _) = part.text {
            self.spare.push(buffer);
        }
    }

    /// Reports the number of lines in a part, after all of them were read.
    pub(crate) fn count(&mut self, lines: u64) {
        self.line += lines;
    }
}

/// What ends a part.
enum End {
    /// The end of a line, with the offset after it.
    Line(u64),
    /// The end of the file.
    Input,
    /// No end is near.
    Far,
}

/// Where a part of about `size` bytes ends.
fn line_end(whole: Whole<'_>, from: u64, size: u64) -> io::Result<End> {
    let mut at = from + size;
    if at >= whole.length {
        return Ok(End::Input);
    }
    let (mut reader, mut bytes) = (whole.reader(at, None), [0; CHUNK]);
    while at < from + 2 * size {
        match reader.read(&mut bytes) {
            // It became shorter.
            Ok(0) => return Ok(End::Input),
            Ok(read) => match memchr(b'\n', &bytes[..read]) {
                Some(last) => return Ok(End::Line(at + last as u64 + 1)),
                None => at += read as u64,
            },
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(End::Far)
}
