//! The folder of one test: `ROOT/WORKLOAD/TIME`, linked as `ROOT/latest` and `ROOT/WORKLOAD/latest`.

use crate::Workload;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// The bytes of a node's log, and of the journal of messages, that are kept.
pub(crate) const LOG_LIMIT: usize = 256 << 20;

/// A new folder for the files of one test.
#[derive(Debug)]
pub struct Store(PathBuf);

impl Store {
    /// Creates the folder. It never takes that of another test.
    ///
    /// # Errors
    /// If it cannot be created.
    pub fn create(root: &Path, workload: Workload) -> io::Result<Self> {
        let parent = root.join(workload.name());
        fs::create_dir_all(&parent)?;

        let mut time = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        let name = loop {
            let name = timestamp(time)?;
            match fs::create_dir(parent.join(&name)) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => time += Duration::from_millis(1),
                created => break created.map(|()| name)?,
            }
        };

        link(&parent.join("latest"), Path::new(&name));
        link(&root.join("latest"), &Path::new(workload.name()).join(&name));
        Ok(Self(parent.join(name)))
    }

    /// The folder.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// The file of the history.
    #[must_use]
    pub fn history(&self) -> PathBuf {
        self.0.join("history.jsonl")
    }

    /// The file of a node's standard error.
    #[must_use]
    pub fn log(&self, node: &str) -> PathBuf {
        self.0.join("node-logs").join(format!("{node}.log"))
    }

    /// The file of all messages.
    #[must_use]
    pub fn journal(&self) -> PathBuf {
        self.0.join("net-journal").join("messages.tsv")
    }
}

/// `20260102T030405.678Z`.
fn timestamp(since_epoch: Duration) -> io::Result<String> {
    let seconds = since_epoch.as_secs();
    let day = jiff_core::civil::UnixEpochDay::new((seconds / 86_400) as i32).map_err(io::Error::other)?;
    let date = day.to_date();

    let (hour, minute, second) = (seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60);
    let (year, month, day, millis) = (date.year(), date.month(), date.day(), since_epoch.subsec_millis());
    Ok(format!("{year:04}{month:02}{day:02}T{hour:02}{minute:02}{second:02}.{millis:03}Z"))
}

/// Whether the name of a folder begins as a [`timestamp`] does.
fn is_of_test(folder: &Path) -> bool {
    let name = folder.file_name().unwrap_or_default().to_string_lossy();
    name.replace(|c: char| c.is_ascii_digit(), "0").starts_with("00000000T000000.000")
}

/// Points the link to the last test to a new one. Anything else of that name stays, and a test does not need the link.
fn link(path: &Path, target: &Path) {
    if path.read_link().is_ok_and(|old| is_of_test(&old)) {
        _ = fs::remove_file(path);
    }
    #[cfg(unix)]
    let _ = std::os::unix::fs::symlink(target, path);
    #[cfg(windows)]
    let _ = std::os::windows::fs::symlink_dir(target, path);
}

/// Creates a file and its folder.
pub(crate) fn create(path: &Path) -> Result<File, String> {
    let folder = path.parent().map_or(Ok(()), fs::create_dir_all);
    folder
        .and_then(|()| File::create(path))
        .map_err(|error| format!("cannot write {}: {error}", path.display()))
}

/// A file that takes no more after its limit or its first error, so that a log neither fills the disk nor ends a test.
pub(crate) struct Log<W> {
    file: W,
    room: usize,
    /// Why something was left out.
    pub(crate) gap: Option<String>,
}

impl<W: Write> Log<W> {
    pub(crate) fn new(file: W, limit: usize) -> Self {
        Self { file, room: limit, gap: None }
    }

    pub(crate) fn append(&mut self, bytes: &[u8]) {
        if self.gap.is_some() {
            return;
        }
        match self.room.checked_sub(bytes.len()) {
            Some(room) => {
                self.room = room;
                self.gap = self.file.write_all(bytes).err().map(|error| error.to_string());
            }
            None => self.gap = Some(format!("it has reached {} MiB", LOG_LIMIT >> 20)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_test_has_a_folder_of_its_own() {
        assert_eq!(timestamp(Duration::from_millis(1_709_251_199_007)).unwrap(), "20240229T235959.007Z");

        let root = tempfile::tempdir().unwrap();
        let stores: Vec<Store> =
            (0..5).map(|_| Store::create(root.path(), Workload::Echo).unwrap()).collect();
        assert!(stores.iter().all(|one| stores.iter().filter(|other| other.0 == one.0).count() == 1));
        #[cfg(unix)]
        assert_eq!(root.path().join("latest").canonicalize().unwrap(), stores[4].0.canonicalize().unwrap());
    }

    #[test]
    #[cfg(unix)]
    fn a_link_to_something_else_stays() {
        let root = tempfile::tempdir().unwrap();
        let latest = root.path().join("latest");
        std::os::unix::fs::symlink("v2", &latest).unwrap();

        Store::create(root.path(), Workload::Echo).unwrap();
        assert_eq!(latest.read_link().unwrap(), Path::new("v2"));
    }

    #[test]
    fn a_log_ends_at_its_limit() {
        let mut log = Log::new(Vec::new(), 5);
        ["abc", "def", "g"].iter().for_each(|text| log.append(text.as_bytes()));
        assert_eq!((&log.file[..], log.gap.is_some()), (&b"abc"[..], true));
    }
}
