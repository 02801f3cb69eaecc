//! Files that are written beside the one they replace, and take its place once they are whole.
//!
//! So a command may read the file that it writes, and a command that fails leaves the old file unchanged. Links stay links. The
//! new file has the permissions and the owner of the old one. Some files cannot be replaced: the folder is not writable, the file
//! is a mount point, or it has another owner or other names. Then the content is replaced at the end. A target that is not a
//! file, such as a pipe, is written to directly.

use super::ownership::{Purpose, may_replace};
use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

/// A longer chain of links counts as a loop.
const LINKS: usize = 40;

/// A file being written.
#[derive(Debug)]
pub(crate) struct NewFile {
    file: File,
    /// `None` once it is in its place.
    draft: Option<Draft>,
}

/// A temporary file that holds the content until it is complete. It is removed if that never happens.
#[derive(Debug)]
struct Draft {
    path: PathBuf,
    target: PathBuf,
    /// It takes the place of the old file, not only of its content.
    moves: bool,
    purpose: Purpose,
}

impl Drop for Draft {
    fn drop(&mut self) {
        // If the draft was moved, nothing is left to remove.
        let _ = fs::remove_file(&self.path);
    }
}

impl NewFile {
    /// Begins a file. An existing file at `path` is not touched yet.
    ///
    /// # Errors
    /// If it could not be written in the end: the folder is missing, the old file is read-only or is not ours.
    pub(crate) fn create(path: &Path, purpose: Purpose) -> io::Result<Self> {
        let target = followed(path);
        let old = match fs::metadata(&target) {
            Ok(old) if old.is_dir() => return Err(ErrorKind::IsADirectory.into()),
            // A pipe, a device, or a stream that is open already and may hold something.
            Ok(old) if !old.is_file() || is_stream(&target) => {
                let file = File::options().write(true).append(old.is_file()).open(&target)?;
                return Ok(Self { file, draft: None });
            }
            Ok(old) => Some(old),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(error),
        };
        if old.is_some() {
            may_replace(&target, purpose)?;
            File::options().write(true).open(&target)?;
        }
        let folder =
            target.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
        let (file, path, beside) = match (draft_in(folder), &old) {
            (Ok((file, path)), _) => (file, path, true),
            (Err(error), None) => return Err(error),
            (Err(_), Some(_)) => draft_in(&std::env::temp_dir()).map(|(file, path)| (file, path, false))?,
        };
        let mut draft = Draft { path, target, moves: beside, purpose };
        if let Some(old) = old.filter(|_| beside) {
            draft.moves = takes_after(&file, &draft.path, &old);
        }
        Ok(Self { file, draft: Some(draft) })
    }

    /// Moves the file into place. Later writes go there.
    ///
    /// # Errors
    /// If the place cannot be written to after all.
    pub(crate) fn put_in_place(&mut self) -> io::Result<()> {
        let Some(draft) = self.draft.take() else { return Ok(()) };
        // Somebody else may have written it by now.
        may_replace(&draft.target, draft.purpose)?;

        if draft.moves && fs::rename(&draft.path, &draft.target).is_ok() {
            return Ok(());
        }
        let mut target = File::options().write(true).create(true).truncate(false).open(&draft.target)?;
        let length = io::copy(&mut File::open(&draft.path)?, &mut target)?;
        target.set_len(length)?;
        self.file = target;
        Ok(())
    }
}

impl Write for NewFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

/// Refuses a report before the work that it would be written after.
pub(crate) fn check_report(path: &Path) -> io::Result<()> {
    let target = followed(path);
    if path == Path::new("-") || is_stream(&target) {
        return Ok(());
    }
    may_replace(&target, Purpose::Report).map_err(|error| unwritable(path, &error))
}

/// Writes a whole file; the error names it.
pub(crate) fn write(path: &Path, content: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    write_and(path, Purpose::Companion, content, |_| Ok(()))
}

/// Replaces a file that the caller has read. The new one is synced to disk first, so after a power loss one of the two is there.
pub(crate) fn write_safely(
    path: &Path,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    // A pipe has no disk.
    write_and(
        path,
        Purpose::Update,
        content,
        |new| if new.draft.is_some() { new.file.sync_data() } else { Ok(()) },
    )
}

fn write_and(
    path: &Path,
    purpose: Purpose,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    before: impl FnOnce(&NewFile) -> io::Result<()>,
) -> io::Result<()> {
    let written = NewFile::create(path, purpose).and_then(|file| {
        let mut out = io::BufWriter::new(file);
        content(&mut out)?;
        out.flush()?;
        before(out.get_ref())?;
        out.get_mut().put_in_place()
    });
    written.map_err(|error| unwritable(path, &error))
}

/// An error that names the file that cannot be written.
pub(crate) fn unwritable(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("cannot write {}: {error}", path.display()))
}

/// Whether a path names a stream that this process has open.
fn is_stream(path: &Path) -> bool {
    ["/dev/fd", "/dev/stdout", "/dev/stderr", "/proc"].iter().any(|open| path.starts_with(open))
}

/// Where a path leads: through links, also to a file that is not there yet.
fn followed(path: &Path) -> PathBuf {
    let mut path = path.to_owned();
    for _ in 0..LINKS {
        match fs::read_link(&path) {
            Ok(link) if !is_stream(&path) => path = path.parent().unwrap_or(Path::new("")).join(link),
            _ => break,
        }
    }
    path
}

/// Creates a file with an unused name. Listings of input folders skip it.
fn draft_in(folder: &Path) -> io::Result<(File, PathBuf)> {
    static NUMBER: AtomicU32 = AtomicU32::new(0);
    loop {
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        // In WebAssembly processes have no numbers.
        let process = if cfg!(target_os = "wasi") { 0 } else { std::process::id() };
        let path = folder.join(format!(".tribunal-{process}-{number}.tmp"));
        match File::create_new(&path) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            created => return created.map(|file| (file, path)),
        }
    }
}

/// Gives a draft the permissions and the owner of the old file. Returns false if it cannot replace the file and keep all that.
#[cfg(unix)]
fn takes_after(file: &File, path: &Path, old: &Metadata) -> bool {
    use std::os::unix::fs::{MetadataExt, chown};
    let owners = |about: &Metadata| (about.uid(), about.gid());
    let own = file.metadata().is_ok_and(|new| owners(&new) == owners(old))
        || chown(path, Some(old.uid()), Some(old.gid())).is_ok();
    // Changing the owner may take permissions away, so they come second.
    own && old.nlink() == 1 && file.set_permissions(old.permissions()).is_ok()
}

#[cfg(not(unix))]
fn takes_after(file: &File, _path: &Path, old: &Metadata) -> bool {
    file.set_permissions(old.permissions()).is_ok()
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};

    fn replaced(path: &Path, content: &str) {
        write_safely(path, |out| out.write_all(content.as_bytes())).unwrap();
    }

    #[test]
    fn a_file_is_replaced_when_the_new_one_is_whole() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        fs::write(&path, "old, and longer").unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
        let mut file = NewFile::create(&path, Purpose::Update).unwrap();
        file.write_all(b"new").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "old, and longer");
        file.put_in_place().unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "new");
        file.write_all(b", and more").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "new, and more");
        assert_eq!(fs::metadata(&path).unwrap().mode() & 0o777, 0o640);
        drop(NewFile::create(&path, Purpose::Update).unwrap());
        assert_eq!(fs::read_to_string(&path).unwrap(), "new, and more", "given up");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1, "nothing is left over");
    }

    #[test]
    fn links_and_other_names_stay() {
        let folder = tempfile::tempdir().unwrap();
        let [path, link, second, missing] =
            ["file", "link", "second", "missing"].map(|name| folder.path().join(name));
        fs::write(&path, "old").unwrap();
        symlink("file", &link).unwrap();
        replaced(&link, "by its link");
        assert!(fs::symlink_metadata(&link).unwrap().is_symlink());
        assert_eq!(fs::read_to_string(&path).unwrap(), "by its link");
        fs::hard_link(&path, &second).unwrap();
        replaced(&path, "short");
        assert_eq!(fs::read_to_string(&second).unwrap(), "short");
        fs::remove_file(&link).unwrap();
        symlink("missing", &link).unwrap();
        replaced(&link, "new");
        assert_eq!(fs::read_to_string(&missing).unwrap(), "new");
        assert!(NewFile::create(folder.path(), Purpose::Update).is_err(), "a folder");
        assert!(NewFile::create(&folder.path().join("none/file"), Purpose::Update).is_err());
    }
}
