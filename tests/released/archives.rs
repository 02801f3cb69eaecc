//! Unpacks `stored/`, which has one archive for each release.

use flate2::read::GzDecoder;
use std::fs::{self, File};
use tempfile::TempDir;

/// A folder for each release, with the files that differ from the release before.
pub(crate) fn unpack(stored: &str) -> TempDir {
    let unpacked = tempfile::tempdir().unwrap();
    for entry in fs::read_dir(stored).unwrap() {
        let path = entry.unwrap().path();
        let release = path.file_prefix().expect("an archive has a name");

        let mut archive = tar::Archive::new(GzDecoder::new(File::open(&path).unwrap()));
        archive.unpack(unpacked.path().join(release)).unwrap();
    }
    unpacked
}
