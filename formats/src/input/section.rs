//! The lines up to some marker line, as an input of their own that keeps their line numbers.

use super::{CHUNK, Input};
use crate::error::FormatError;
use memchr::{memmem, memrchr};
use std::io::{self, Read};

/// How many bytes after a marker are shown to whoever decides about it.
const AHEAD: usize = 16 << 10;

impl Input<'_> {
    /// Passes the next lines to `read`, up to a line that begins with `marker` and for which `is_end` is true. `is_end` gets the
    /// bytes from that line on. The first line never ends the section.
    ///
    /// # Errors
    /// If this input fails, or `read` does.
    pub(crate) fn section(
        &mut self,
        marker: &str,
        is_end: &mut dyn FnMut(&[u8]) -> bool,
        read: impl FnOnce(&mut Input<'_>) -> Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        let (file, offset, line, line_start) = (self.file, self.offset, self.line, self.line_start);
        let needle = format!("\n{marker}");
        let finder = memmem::Finder::new(&needle);
        let mut lines = Lines { input: self, finder, is_end, first: offset, is_over: false, error: None };

        let mut section = Input::empty(Box::new(&mut lines), file);
        (section.offset, section.line, section.line_start) = (offset, line, line_start);
        let result = read(&mut section);
        drop(section);
        lines.error.map_or(result, Err)
    }
}

struct Lines<'a, 'r> {
    input: &'a mut Input<'r>,
    /// Finds a line end with the marker after it.
    finder: memmem::Finder<'a>,
    is_end: &'a mut dyn FnMut(&[u8]) -> bool,
    /// The offset of the first line.
    first: u64,
    is_over: bool,
    error: Option<FormatError>,
}

impl Lines<'_, '_> {
    fn take(&mut self, out: &mut [u8]) -> Result<usize, FormatError> {
        let may_end = self.input.offset == self.input.line_start && self.input.offset > self.first;
        let head = self.input.peek(AHEAD)?;
        self.is_over =
            self.is_over || may_end && head.starts_with(&self.finder.needle()[1..]) && (self.is_end)(head);
        if self.is_over {
            return Ok(0);
        }

        // Whole lines are taken, so that each marker comes to stand at the front.
        let bytes = self.input.bytes();
        let bytes = &bytes[..bytes.len().min(out.len()).min(CHUNK)];
        let last = self.finder.find(bytes).or_else(|| memrchr(b'\n', bytes));
        let length = last.map_or(bytes.len(), |last| last + 1);
        out[..length].copy_from_slice(&bytes[..length]);
        self.input.consume(length);
        Ok(length)
    }
}

impl Read for Lines<'_, '_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.take(out).map_err(|error| {
            self.error = Some(error);
            io::Error::other("the input failed")
        })
    }
}
