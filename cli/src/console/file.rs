//! Files that are written beside the one they replace, and take its place once they are whole.
//!
//! So a command may read the file that it writes, and a command that fails leaves the old file unchanged. Links stay links. The
//! new file has the permissions and the owner of the old one. Some files cannot be replaced: the folder is not writable, the file
//! is a mount point, or it has another owner or other names. Then the content is replaced at the end. A target that is not a
//! file, such as a pipe, is written to directly.

use super::draft;
use super::ownership::{HEAD, Purpose, may_replace};
use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Seek, Write};
use std::path::{Path, PathBuf};
use tempfile::TempPath;

/// A longer chain of links counts as a loop.
const LINKS: usize = 40;

/// A file being written.
#[derive(Debug)]
pub(crate) struct NewFile {
    file: File,
    /// `None` once it is in its place.
    draft: Option<Draft>,
    /// Its first bytes, unless it is a stream.
    head: Option<Vec<u8>>,
}

/// Where a file that has no name yet is to go.
#[derive(Debug)]
struct Draft {
    /// The folder that it was created in: that of the target, if possible.
    folder: PathBuf,
    target: PathBuf,
    purpose: Purpose,
}

impl NewFile {
    /// Begins a file. An existing file at `path` is not touched yet.
    ///
    /// # Errors
    /// If it could not be written in the end: the folder is missing, the old file is read-only or is not ours.
    pub(crate) fn create(path: &Path, purpose: Purpose) -> io::Result<Self> {
        // The null device of Windows has no metadata.
        if cfg!(windows) && path.as_os_str().eq_ignore_ascii_case("nul") {
            return Ok(Self { file: File::options().write(true).open(path)?, draft: None, head: None });
        }

        let target = followed(path);
        let old = match fs::metadata(&target) {
            Ok(old) if old.is_dir() => return Err(ErrorKind::IsADirectory.into()),
            // A pipe, a device, or a stream that is open already and may hold something.
            Ok(old) if !old.is_file() || is_stream(&target) => {
                let file = File::options().write(true).append(old.is_file()).open(&target)?;
                return Ok(Self { file, draft: None, head: None });
            }
            Ok(old) => Some(old),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(error),
        };
        if old.is_some() {
            may_replace(&target, purpose)?;
            File::options().write(true).open(&target)?;
        }

        let mut folder = folder_of(&target).to_owned();
        let mut file = draft::unnamed(&folder);
        // WebAssembly has no temporary folder, and panics if it is asked for one.
        if file.is_err() && old.is_some() && !cfg!(target_family = "wasm") {
            folder = std::env::temp_dir();
            file = draft::unnamed(&folder);
        }
        Ok(Self { file: file?, draft: Some(Draft { folder, target, purpose }), head: Some(Vec::new()) })
    }

    /// Whether it has yet to be put in its place.
    pub(super) fn is_draft(&self) -> bool {
        self.draft.is_some()
    }

    /// The first bytes that were written. A stream has none.
    pub(super) fn head(&self) -> &[u8] {
        self.head.as_deref().unwrap_or_default()
    }

    /// All that was written to a draft.
    #[cfg(feature = "check")]
    pub(super) fn content(&mut self) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        copy(&mut self.file, &mut bytes)?;
        Ok(bytes)
    }

    /// Moves the file into place. Later writes go there.
    ///
    /// # Errors
    /// If the place cannot be written to after all.
    pub(crate) fn put_in_place(&mut self) -> io::Result<()> {
        let Some(Draft { folder, target, purpose }) = self.draft.take() else { return Ok(()) };
        // Somebody else may have written it by now.
        may_replace(&target, purpose)?;

        // Even if it cannot move, it gets a name: while the target is overwritten, it is the only whole copy.
        let (name, is_alike) = self.name(&folder, fs::metadata(&target).ok().as_ref(), purpose)?;
        if is_alike && folder == folder_of(&target) && fs::rename(&name, &target).is_ok() {
            return Ok(());
        }

        let mut target = File::options().write(true).create(true).truncate(false).open(&target)?;
        let length = copy(&mut self.file, &mut target)?;
        target.set_len(length)?;
        self.file = target;
        Ok(())
    }

    /// Gives a draft a temporary name. Also returns whether it can take the place of the `old` file, and not only of its content.
    fn name(
        &mut self,
        folder: &Path,
        old: Option<&Metadata>,
        purpose: Purpose,
    ) -> io::Result<(TempPath, bool)> {
        let prepare = |file: &File| old.is_none_or(|old| takes_after(file, old));
        // The old file cannot be made again, so after a power loss one of the two must be there.
        let sync = |file: &File| if purpose.is_update() { file.sync_data() } else { Ok(()) };

        let is_alike = prepare(&self.file);
        sync(&self.file)?;
        if let Ok(name) = draft::link(&self.file, folder) {
            return Ok((name, is_alike));
        }

        let (mut named, name) = draft::named(folder)?;
        let is_alike = prepare(&named);
        copy(&mut self.file, &mut named)?;
        sync(&named)?;
        self.file = named;
        Ok((name, is_alike))
    }
}

/// Copies a file from its beginning, and returns its length.
fn copy(from: &mut File, to: &mut impl Write) -> io::Result<u64> {
    from.rewind()?;
    io::copy(from, to)
}

fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

impl Write for NewFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = self.file.write(bytes)?;
        if let Some(head) = &mut self.head {
            head.extend_from_slice(&bytes[..count.min(HEAD - head.len())]);
        }
        Ok(count)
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
    write_for(Purpose::Report, path, content)
}

/// Replaces a file that the caller has read.
pub(crate) fn write_safely(
    path: &Path,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    write_for(Purpose::Update, path, content)
}

fn write_for(
    purpose: Purpose,
    path: &Path,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let written = NewFile::create(path, purpose).and_then(|file| {
        let mut out = io::BufWriter::new(file);
        content(&mut out)?;
        out.flush()?;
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

/// Gives a draft the permissions and the owner of the old file. Returns false if it cannot replace the file and keep all that.
#[cfg(unix)]
fn takes_after(file: &File, old: &Metadata) -> bool {
    use std::os::unix::fs::{MetadataExt, fchown};
    let owners = |about: &Metadata| (about.uid(), about.gid());
    let own = file.metadata().is_ok_and(|new| owners(&new) == owners(old))
        || fchown(file, Some(old.uid()), Some(old.gid())).is_ok();
    // Changing the owner may take permissions away, so they come second.
    file.set_permissions(old.permissions()).is_ok() && own && old.nlink() == 1
}

#[cfg(not(unix))]
fn takes_after(file: &File, old: &Metadata) -> bool {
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
