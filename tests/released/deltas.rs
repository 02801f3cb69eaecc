//! Rebuilds the full folder of each release.
//!
//! `releases.txt` has the order of the releases. An archive in `stored/` has the files that differ from the
//! release before, and its `removed.txt` lists those that are gone. `tool/deltas.py` writes all of these.

use crate::archives;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use tempfile::TempDir;

/// Where each file is stored, by its path in the full folder.
type Sources = BTreeMap<PathBuf, PathBuf>;

pub(crate) struct Release {
    pub(crate) name: &'static str,
    sources: Sources,
    /// The folder that the sources are in.
    _unpacked: Rc<TempDir>,
}

impl Release {
    /// Where a file is stored, if the release has it. The files beside it may be those of an earlier release.
    pub(crate) fn file(&self, path: impl AsRef<Path>) -> Option<&Path> {
        self.sources.get(path.as_ref()).map(PathBuf::as_path)
    }

    /// A copy of the full folder. Its name begins with that of the release, for the messages of failures.
    pub(crate) fn rebuild(&self) -> TempDir {
        let folder = TempDir::with_prefix(format!("{}-", self.name)).unwrap();
        for (path, source) in &self.sources {
            let target = folder.path().join(path);
            fs::create_dir_all(target.parent().unwrap()).unwrap();
            fs::copy(source, target).unwrap();
        }
        folder
    }
}

pub(crate) fn releases() -> Vec<Release> {
    let stored = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/stored");
    let unpacked = Rc::new(archives::unpack(stored));

    let mut releases = Vec::new();
    let mut sources = Sources::new();
    for line in include_str!("releases.txt").lines().filter(|line| !line.starts_with('#')) {
        let (name, count) = line.split_once(' ').expect("a name and a count");
        apply_delta(&unpacked.path().join(name), &mut sources);

        // Tests skip what a release does not have, so they would not notice a lost file.
        assert_eq!(sources.len().to_string(), count, "the number of files of {name}");
        releases.push(Release { name, sources: sources.clone(), _unpacked: Rc::clone(&unpacked) });
    }

    assert_eq!(releases.len(), fs::read_dir(stored).unwrap().count(), "releases.txt lists every release");
    releases
}

fn apply_delta(folder: &Path, sources: &mut Sources) {
    for file in files_below(folder) {
        sources.insert(file.strip_prefix(folder).unwrap().to_owned(), file);
    }

    if let Some(listing) = sources.remove(Path::new("removed.txt")) {
        for path in fs::read_to_string(listing).unwrap().lines() {
            sources.remove(Path::new(path)).expect("the release before has each removed file");
        }
    }
}

fn files_below(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.to_owned()];
    }
    fs::read_dir(path).unwrap().flat_map(|entry| files_below(&entry.unwrap().path())).collect()
}
