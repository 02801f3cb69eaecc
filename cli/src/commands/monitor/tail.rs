//! A file that is followed while others write it: it may be cut and written anew, or another one may take its place.
//!
//! At its end, the file is polled. It counts as a different file if its path now leads to another file, or if it no longer holds
//! the first and last bytes read. If a file was replaced, its rest is read before the new one.

use std::fs::{File, Metadata};
use std::io::{self, ErrorKind, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

/// This many of the first and of the last bytes read are remembered.
const MARK: usize = 256;

/// What has happened to a file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Anew {
    /// It was truncated and rewritten. Any content that was not read yet is lost.
    Cut,
    /// Another file has its name, as when logs are rotated. All of the old one was read.
    Replaced,
}

/// See the module.
#[derive(Debug)]
pub(super) struct Tail {
    path: PathBuf,
    file: File,
    /// How much was read.
    position: u64,
    first: Vec<u8>,
    last: Vec<u8>,
}

impl Tail {
    /// A file from its beginning.
    pub(super) fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        Ok(Self { path: path.to_owned(), file, position: 0, first: Vec::new(), last: Vec::new() })
    }

    /// Starts again if the file is not the one that was read. Returns what happened to it.
    pub(super) fn begin_anew(&mut self) -> io::Result<Option<Anew>> {
        let old = self.file.metadata()?;
        if !old.is_file() {
            return Ok(None);
        }
        if !self.holds_what_was_read()? {
            self.file.rewind()?;
            self.forget();
            return Ok(Some(Anew::Cut));
        }
        let new = match self.path.metadata() {
            // Perhaps it will come back.
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            found => found?,
        };
        if old.len() > self.position || identity(&old) == identity(&new) {
            return Ok(None);
        }
        self.file = File::open(&self.path)?;
        self.forget();
        Ok(Some(Anew::Replaced))
    }

    fn forget(&mut self) {
        (self.position, self.first, self.last) = (0, Vec::new(), Vec::new());
    }

    fn holds_what_was_read(&mut self) -> io::Result<bool> {
        let before_last = self.position - self.last.len() as u64;
        let mut holds = true;
        for (at, mark) in [(0, &self.first), (before_last, &self.last)] {
            let mut now = Vec::new();
            self.file.seek(SeekFrom::Start(at))?;
            (&self.file).take(mark.len() as u64).read_to_end(&mut now)?;
            holds &= now == *mark;
        }
        self.file.seek(SeekFrom::Start(self.position))?;
        Ok(holds)
    }
}

impl Read for Tail {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read(buffer)?;

        // The file may have been rewritten since the last read. Then these bytes come from the middle of another text, so the old text
        // ends here, and `begin_anew` finds out why.
        if count > 0 && self.file.metadata()?.is_file() {
            if !self.holds_what_was_read()? {
                return Ok(0);
            }
            self.file.seek(SeekFrom::Start(self.position + count as u64))?;
        }

        let new = &buffer[..count];
        self.position += count as u64;
        self.first.extend(new.iter().take(MARK - self.first.len()));
        self.last.extend(&new[count.saturating_sub(MARK)..]);
        self.last.drain(..self.last.len().saturating_sub(MARK));
        Ok(count)
    }
}

/// What tells a file from others that exist at the same time.
#[cfg(unix)]
fn identity(file: &Metadata) -> impl PartialEq + use<> {
    use std::os::unix::fs::MetadataExt;
    (file.dev(), file.ino())
}

/// What tells a file from others that exist at the same time.
#[cfg(not(unix))]
fn identity(file: &Metadata) -> impl PartialEq + use<> {
    file.created().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    fn rest(tail: &mut Tail) -> String {
        let mut text = String::new();
        tail.read_to_string(&mut text).unwrap();
        text
    }

    #[test]
    fn a_rewrite_is_noticed_at_any_position_and_length() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a");
        for position in 1..=4 {
            for length in 0..8 {
                fs::write(&path, "aaaa").unwrap();
                let mut tail = Tail::open(&path).unwrap();
                tail.read_exact(&mut vec![0; position]).unwrap();

                let text = "b".repeat(length);
                fs::write(&path, &text).unwrap();
                assert_eq!(rest(&mut tail), "");
                assert_eq!(tail.begin_anew().unwrap(), Some(Anew::Cut));
                assert_eq!(rest(&mut tail), text);
            }
        }
    }

    #[test]
    fn a_file_is_told_from_the_one_that_was_read() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a");
        fs::write(&path, "one two").unwrap();
        let mut tail = Tail::open(&path).unwrap();
        assert_eq!((rest(&mut tail).as_str(), tail.begin_anew().unwrap()), ("one two", None));
        // It grows.
        let mut writer = fs::OpenOptions::new().append(true).open(&path).unwrap();
        io::Write::write_all(&mut writer, b" three").unwrap();
        assert_eq!((tail.begin_anew().unwrap(), rest(&mut tail).as_str()), (None, " three"));
        // Cut and written anew, shorter and longer than before.
        for text in ["four", "five and six and seven"] {
            fs::write(&path, text).unwrap();
            assert_eq!(tail.begin_anew().unwrap(), Some(Anew::Cut));
            assert_eq!(rest(&mut tail), text);
        }
        // Away, then replaced, after it has grown once more.
        fs::rename(&path, folder.path().join("old")).unwrap();
        assert_eq!(tail.begin_anew().unwrap(), None);
        let mut writer = fs::OpenOptions::new().append(true).open(folder.path().join("old")).unwrap();
        io::Write::write_all(&mut writer, b" eight").unwrap();
        fs::write(&path, "nine").unwrap();
        assert_eq!((tail.begin_anew().unwrap(), rest(&mut tail).as_str()), (None, " eight"));
        assert_eq!(tail.begin_anew().unwrap(), Some(Anew::Replaced));
        assert_eq!(rest(&mut tail), "nine");
    }
}
