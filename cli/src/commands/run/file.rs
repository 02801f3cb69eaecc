//! The files that a run writes. None of them may take the place of data.

use crate::console::file::unwritable;
use crate::console::ownership::{Purpose, may_replace};
use crate::paths::{is_same, resolve};
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// What SQLite appends to the name of a database for its other files.
const SIDE_FILES: [&str; 4] = ["", "-wal", "-shm", "-journal"];

/// The file of a run's history. It is opened before the run, so that a bad path shows at once. But a run that ends before its
/// first operation leaves no new file, and an old one as it was.
pub(super) struct HistoryFile {
    path: PathBuf,
    file: Option<File>,
}

impl HistoryFile {
    pub(super) fn open(path: &Path) -> Result<Self, String> {
        if path == Path::new("-") {
            return Err("--history needs a file, because the history is read back".into());
        }
        may_replace(path, Purpose::Recording).map_err(|error| unwritable(path, &error).to_string())?;
        probe(path)?;
        Ok(Self { path: path.into(), file: None })
    }
}

impl Write for HistoryFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if let Some(file) = &mut self.file {
            return file.write(bytes);
        }
        // The store may have created it by now.
        may_replace(&self.path, Purpose::Recording)?;
        self.file.insert(File::create(&self.path)?).write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.iter_mut().try_for_each(Write::flush)
    }
}

/// Refuses an output that is one of the files that the run uses, or another output.
pub(super) fn spare(outputs: &[&Path], used: &[PathBuf]) -> Result<(), String> {
    let side_files = |path: &PathBuf| {
        SIDE_FILES.map(|ending| {
            let mut name = resolve(path).into_os_string();
            name.push(ending);
            PathBuf::from(name)
        })
    };
    let used: Vec<PathBuf> = used.iter().flat_map(side_files).collect();

    // A device, such as /dev/null, keeps nothing.
    let files =
        outputs.iter().enumerate().filter(|(_, path)| path.metadata().map_or(true, |found| found.is_file()));
    for (index, output) in files {
        let what = if used.iter().any(|path| is_same(path, output)) {
            "is used by the store under test"
        } else if outputs[..index].iter().any(|path| is_same(path, output)) {
            "is named for two outputs"
        } else {
            probe(output)?;
            continue;
        };
        return Err(format!("{} {what}, and would be overwritten: name another file", output.display()));
    }
    Ok(())
}

/// Finds out whether a file can be written, and leaves it as it was.
fn probe(path: &Path) -> Result<(), String> {
    let existed = path.exists();
    let opened = OpenOptions::new().append(true).create(true).open(path);
    opened.map_err(|error| format!("cannot write {}: {error}", path.display()))?;
    if !existed {
        // If it is a link, the new file is its target.
        _ = std::fs::remove_file(resolve(path));
    }
    Ok(())
}
