//! Cuts the bytes of one input into whole lines in UTF-8.

use std::io::{self, ErrorKind, Read};
use tribunal_formats::TextStream;

/// How many bytes are asked for at a time.
const CHUNK: usize = 64 << 10;

/// The longest line.
const LONGEST: usize = 64 << 20;

/// The text that was read and not yet passed on.
pub(super) struct LineBuffer {
    held: Vec<u8>,
    /// This many bytes of `held` are known to have no line feed.
    searched: usize,
    text: TextStream,
}

impl LineBuffer {
    pub(super) fn new() -> Self {
        Self { held: Vec::new(), searched: 0, text: TextStream::new() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.held.is_empty()
    }

    /// Reads once, and returns the number of bytes.
    pub(super) fn fill(&mut self, input: &mut impl Read) -> io::Result<usize> {
        let from = self.held.len();
        // In code that is optimised for size, `resize` writes byte by byte.
        self.held.extend_from_slice(&[0; CHUNK]);
        let read = loop {
            match input.read(&mut self.held[from..]) {
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                read => break read,
            }
        };
        self.held.truncate(from + read.as_ref().copied().unwrap_or(0));

        let count = read?;
        if count > 0 && !self.text.is_plain() {
            let raw = self.held.split_off(from);
            self.text.push(&raw, &mut self.held)?;
        }
        Ok(count)
    }

    /// Takes out the lines that have their line feed, if there are any.
    pub(super) fn take_lines(&mut self) -> io::Result<Option<Vec<u8>>> {
        let Some(last) = self.held[self.searched..].iter().rposition(|&byte| byte == b'\n') else {
            if self.held.len() > LONGEST {
                return Err(io::Error::other(format!("a line of more than {} MiB", LONGEST >> 20)));
            }
            self.searched = self.held.len();
            return Ok(None);
        };

        let rest = self.held.split_off(self.searched + last + 1);
        self.searched = rest.len();
        Ok(Some(std::mem::replace(&mut self.held, rest)))
    }

    /// Takes out all that is left, because the input has ended.
    pub(super) fn take_rest(&mut self) -> io::Result<Vec<u8>> {
        self.text.finish(&mut self.held)?;
        self.searched = 0;
        Ok(std::mem::take(&mut self.held))
    }
}
