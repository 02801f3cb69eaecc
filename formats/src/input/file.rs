//! Files with random access, so that several threads can read parts of one file at once.
//!
//! This needs a regular file. Pipes, terminals and files that the kernel generates (with a length of 0) are read sequentially.

use std::fs::File;
use std::io::{self, Read};

/// The watcher of the reading.
pub(crate) type GoOn<'r> = &'r dyn Watch;

/// Watches the reading of a file, from any thread.
pub(crate) trait Watch: Sync {
    /// Asked before bytes are read; an error ends the reading.
    fn go_on(&self) -> io::Result<()>;

    /// Reports that this many bytes were read.
    fn count(&self, _bytes: usize) {}
}

impl<F: Fn() -> io::Result<()> + Sync> Watch for F {
    fn go_on(&self) -> io::Result<()> {
        self()
    }
}

/// A watch that also counts.
pub(crate) struct Counted<'r>(pub(crate) GoOn<'r>, pub(crate) &'r (dyn Fn(usize) + Sync));

impl Watch for Counted<'_> {
    fn go_on(&self) -> io::Result<()> {
        self.0.go_on()
    }

    fn count(&self, bytes: usize) {
        (self.1)(bytes);
    }
}

/// A regular file of a known length.
#[derive(Clone, Copy)]
pub(super) struct Whole<'r> {
    file: &'r File,
    go_on: GoOn<'r>,
    pub(super) length: u64,
}

impl<'r> Whole<'r> {
    /// The file, if it is a regular file and its position is at the beginning.
    pub(super) fn of(file: &'r File, go_on: GoOn<'r>) -> Option<Self> {
        let data = file.metadata().ok()?;
        let is_whole = data.is_file() && data.len() > 0 && io::Seek::stream_position(&mut &*file).ok()? == 0;
        (is_whole && CAN).then_some(Self { file, go_on, length: data.len() })
    }

    /// Whether the file ended at `end` because it was truncated. Some file systems do not know the length and report a greater
    /// one.
    #[cold]
    fn is_shorter(self, end: u64) -> io::Result<bool> {
        Ok(end < self.length && self.file.metadata()?.len() < self.length)
    }

    /// Reads from `from` up to `to`, or to the end of the file.
    pub(super) fn reader(self, from: u64, to: Option<u64>) -> Positioned<'r> {
        Positioned { whole: self, at: from, to }
    }
}

/// Reads a part of a file.
pub(super) struct Positioned<'r> {
    whole: Whole<'r>,
    at: u64,
    to: Option<u64>,
}

impl Read for Positioned<'_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.whole.go_on.go_on()?;
        let left = self.to.map_or(u64::MAX, |to| to - self.at);
        let length = out.len().min(usize::try_from(left).unwrap_or(usize::MAX));
        let read = read_at(self.whole.file, &mut out[..length], self.at)?;
        if read == 0 && length > 0 && self.whole.is_shorter(self.at)? {
            let text = "the file became shorter while it was read";
            return Err(io::Error::new(io::ErrorKind::UnexpectedEof, text));
        }
        self.at += read as u64;
        self.whole.go_on.count(read);
        Ok(read)
    }
}

/// Any file, from its current position.
pub(super) struct Sequential<'r>(pub(super) &'r File, pub(super) GoOn<'r>);

/// Any file, from its current position.
pub(crate) fn sequential<'r>(file: &'r File, go_on: GoOn<'r>) -> impl Read + 'r {
    Sequential(file, go_on)
}

impl Read for Sequential<'_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.1.go_on()?;
        (&*self.0).read(out).inspect(|&read| self.1.count(read))
    }
}

/// Whether the system can read at any offset.
const CAN: bool = cfg!(any(unix, windows));

#[cfg(unix)]
fn read_at(file: &File, out: &mut [u8], at: u64) -> io::Result<usize> {
    std::os::unix::fs::FileExt::read_at(file, out, at)
}

/// Windows moves the position of the file. It must stay at the beginning, or a second pass would skip what the first has read.
#[cfg(windows)]
fn read_at(mut file: &File, out: &mut [u8], at: u64) -> io::Result<usize> {
    let read = std::os::windows::fs::FileExt::seek_read(file, out, at);
    io::Seek::rewind(&mut file)?;
    read
}

#[cfg(not(any(unix, windows)))]
fn read_at(_: &File, _: &mut [u8], _: u64) -> io::Result<usize> {
    Err(io::ErrorKind::Unsupported.into())
}
