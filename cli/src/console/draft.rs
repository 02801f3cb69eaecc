//! Temporary files that no signal can leave behind: a draft has no name until it is complete.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

/// The name of a temporary file, which is removed with this value. Listings of input folders skip it.
#[derive(Debug)]
pub(super) struct Name(pub(super) PathBuf);

impl Drop for Name {
    fn drop(&mut self) {
        // If the file was moved, nothing is left to remove.
        _ = fs::remove_file(&self.0);
    }
}

/// Creates a file without a name, on the file system of a folder.
pub(super) fn unnamed(folder: &Path) -> io::Result<File> {
    linkable(folder).or_else(|_| named(folder).map(|(file, _removed)| file))
}

/// Creates a file with an unused name.
pub(super) fn named(folder: &Path) -> io::Result<(File, Name)> {
    with_unused_name(folder, |path| File::create_new(path))
}

fn with_unused_name<T>(folder: &Path, create: impl Fn(&Path) -> io::Result<T>) -> io::Result<(T, Name)> {
    static NUMBER: AtomicU32 = AtomicU32::new(0);

    // In WebAssembly processes have no numbers.
    let process = if cfg!(target_os = "wasi") { 0 } else { std::process::id() };
    loop {
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let path = folder.join(format!(".tribunal-{process}-{number}.tmp"));
        match create(&path) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            created => return created.map(|created| (created, Name(path))),
        }
    }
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
pub(super) fn link(file: &File, folder: &Path) -> io::Result<Name> {
    use rustix::fs::{AtFlags, CWD, linkat};
    use std::os::fd::AsRawFd;

    let descriptor = format!("/proc/self/fd/{}", file.as_raw_fd());
    let link = |path: &Path| Ok(linkat(CWD, &descriptor, CWD, path, AtFlags::SYMLINK_FOLLOW)?);
    with_unused_name(folder, link).map(|((), name)| name)
}

#[cfg(not(target_os = "linux"))]
fn linkable(_folder: &Path) -> io::Result<File> {
    Err(ErrorKind::Unsupported.into())
}

#[cfg(not(target_os = "linux"))]
pub(super) fn link(_file: &File, _folder: &Path) -> io::Result<Name> {
    Err(ErrorKind::Unsupported.into())
}
