//! A stream whose beginning can be read twice.

use std::cell::Cell;
use std::io::{self, Read};

/// The maximum number of bytes that are kept. It is enough for input that people type or pipe in by hand.
const MOST: usize = 4 << 20;

/// Keeps what was read, until that is too much.
pub(crate) struct Kept<'k, R> {
    reader: R,
    bytes: Vec<u8>,
    is_whole: &'k Cell<bool>,
}

impl<'k, R: Read> Kept<'k, R> {
    /// Nothing is read yet. `is_whole` says whether everything that was read is kept.
    pub(crate) fn new(reader: R, is_whole: &'k Cell<bool>) -> Self {
        Self { reader, bytes: Vec::new(), is_whole }
    }

    /// The same stream from its start, once.
    pub(crate) fn again(self) -> impl Read {
        io::Cursor::new(self.bytes).chain(self.reader)
    }
}

impl<R: Read> Read for Kept<'_, R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let read = self.reader.read(out)?;
        if self.is_whole.get() {
            match self.bytes.len() + read > MOST {
                true => {
                    self.is_whole.set(false);
                    self.bytes = Vec::new();
                }
                false => self.bytes.extend_from_slice(&out[..read]),
            }
        }
        Ok(read)
    }
}
