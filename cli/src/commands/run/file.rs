//! The file of a run's history.

use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// It is opened before the run, so that a bad path shows at once. But a run that ends before its first operation leaves no new
/// file, and an old one as it was.
pub(super) struct HistoryFile {
    path: PathBuf,
    file: Option<File>,
}

impl HistoryFile {
    pub(super) fn open(path: &Path) -> Result<Self, String> {
        if path == Path::new("-") {
            return Err("--history needs a file, because the history is read back".into());
        }

        let existed = path.symlink_metadata().is_ok();
        let probe = OpenOptions::new().append(true).create(true).open(path);
        probe.map_err(|error| format!("cannot write {}: {error}", path.display()))?;
        if !existed {
            _ = std::fs::remove_file(path);
        }
        Ok(Self { path: path.into(), file: None })
    }
}

impl Write for HistoryFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.file {
            Some(file) => file.write(bytes),
            None => self.file.insert(File::create(&self.path)?).write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.iter_mut().try_for_each(Write::flush)
    }
}
