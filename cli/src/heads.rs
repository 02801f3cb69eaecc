//! The first bytes of standard input and of other pipes. Nothing else shows which file is behind a pipe, and no output may replace it.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// This many bytes of each pipe are remembered.
const REMEMBERED: usize = 64 << 10;

/// What was first read from each pipe of a run. Clones share it.
#[derive(Clone, Default, Debug)]
pub(crate) struct Heads(Arc<Mutex<Vec<Vec<u8>>>>);

impl Heads {
    /// Returns the same stream, and remembers what is read from it.
    pub(crate) fn record<R: Read>(&self, reader: R) -> Recorded<R> {
        let mut heads = self.lock();
        heads.push(Vec::new());
        Recorded { reader, heads: self.clone(), index: heads.len() - 1 }
    }

    /// Whether a file begins with what was read from one of the pipes.
    pub(crate) fn include(&self, path: &Path) -> bool {
        let mut bytes = Vec::new();
        let read = |file: File| file.take(REMEMBERED as u64).read_to_end(&mut bytes);

        path.is_file()
            && File::open(path).and_then(read).is_ok()
            && self.lock().iter().any(|head| !head.is_empty() && bytes.starts_with(head))
    }

    fn lock(&self) -> MutexGuard<'_, Vec<Vec<u8>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// See [`Heads::record`].
pub(crate) struct Recorded<R> {
    reader: R,
    heads: Heads,
    index: usize,
}

impl<R: Read> Read for Recorded<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.reader.read(buffer)?;

        let head = &mut self.heads.lock()[self.index];
        let room = REMEMBERED - head.len();
        head.extend_from_slice(&buffer[..count.min(room)]);
        Ok(count)
    }
}
