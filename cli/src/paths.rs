//! Which names lead to the same file.

use std::path::{Path, PathBuf};

/// Whether two paths are names of one file, through links of either kind. It need not exist.
pub(crate) fn is_same(one: &Path, other: &Path) -> bool {
    #[cfg(unix)]
    if let (Ok(one), Ok(other)) = (one.metadata(), other.metadata()) {
        use std::os::unix::fs::MetadataExt;
        return (one.dev(), one.ino()) == (other.dev(), other.ino());
    }
    resolve(one) == resolve(other)
}

/// A path without links, whether or not its file exists.
pub(crate) fn resolve(path: &Path) -> PathBuf {
    let absolute = std::path::absolute(path).unwrap_or_else(|_| path.into());
    let target =
        absolute.read_link().map_or_else(|_| absolute.clone(), |target| absolute.with_file_name(target));
    let in_folder = || Some(target.parent()?.canonicalize().ok()?.join(target.file_name()?));
    target.canonicalize().ok().or_else(in_folder).unwrap_or(absolute)
}

/// The error for an output that would replace an input.
pub(crate) fn is_an_input(path: &Path) -> String {
    format!("{} is an input, and the results would take its place: name another file", path.display())
}
