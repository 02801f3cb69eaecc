//! Temporary files that no signal can leave behind: a draft has no name until it is complete.

use std::fs::File;
use std::io;
use std::path::Path;
use tempfile::{Builder, NamedTempFile, TempPath};

/// Creates a file without a name, on the file system of a folder.
pub(super) fn unnamed(folder: &Path) -> io::Result<File> {
    linkable(folder).or_else(|_| named(folder).map(|(file, _removed)| file))
}

/// Creates a file with an unused name.
pub(super) fn named(folder: &Path) -> io::Result<(File, TempPath)> {
    with_unused_name(folder, |path| File::create_new(path))
}

/// Listings of input folders skip such a name.
fn with_unused_name<T>(folder: &Path, create: impl Fn(&Path) -> io::Result<T>) -> io::Result<(T, TempPath)> {
    Builder::new().prefix(".tribunal-").suffix(".tmp").make_in(folder, create).map(NamedTempFile::into_parts)
}

/// Creates a file that [`link`] can give a name.
#[cfg(target_os = "linux")]
fn linkable(folder: &Path) -> io::Result<File> {
    use rustix::fs::{Mode, OFlags, open};

    let flags = OFlags::TMPFILE | OFlags::RDWR | OFlags::CLOEXEC;
    Ok(open(folder, flags, Mode::from_raw_mode(0o666))?.into())
}

/// Gives an unnamed file a name.
///
/// # Errors
/// On most systems but Linux, and on some of its file systems. The content must then be copied.
#[cfg(target_os = "linux")]
pub(super) fn link(file: &File, folder: &Path) -> io::Result<TempPath> {
    use rustix::fs::{AtFlags, CWD, linkat};
    use std::os::fd::AsRawFd;

    let descriptor = format!("/proc/self/fd/{}", file.as_raw_fd());
    let link = |path: &Path| Ok(linkat(CWD, &descriptor, CWD, path, AtFlags::SYMLINK_FOLLOW)?);
    with_unused_name(folder, link).map(|((), name)| name)
}

#[cfg(not(target_os = "linux"))]
fn linkable(_folder: &Path) -> io::Result<File> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(not(target_os = "linux"))]
pub(super) fn link(_file: &File, _folder: &Path) -> io::Result<TempPath> {
    Err(io::ErrorKind::Unsupported.into())
}
