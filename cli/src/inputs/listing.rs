//! The files of a folder that may be histories, in the order of their paths. Hidden files and folders are left out.
//!
//! Some tools leave a folder for one history. Jepsen and Maelstrom write it in up to three forms, of which one is read. Their
//! results and their subfolders (logs of nodes, the parts of the history by key) are no further histories. GoVector writes a file
//! for each host.

use super::look;
use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};
use tribunal_formats::{govector_files, is_report};

/// The forms in which Jepsen leaves a history, the best first.
const FORMS: [&str; 3] = ["history.edn", "history.txt", "jepsen.log"];

/// Beside one of these forms, each of these files shows that Jepsen wrote the folder.
const STORE: [&str; 3] = ["results.edn", "test.jepsen", "test.fressian"];

/// What `tribunal maelstrom test` writes beside its history. The first shows that it wrote the folder.
const OWN_STORE: [&str; 5] = ["net-journal", "node-logs", "report.html", "results.json", "summary.json"];

/// The extensions of the reports and plots that Jepsen's checkers write.
const PICTURES: [&str; 5] = ["html", "svg", "png", "dot", "gnuplot"];

/// The extensions of files that hold histories.
const HISTORIES: [&str; 14] = [
    "jsonl", "ndjson", "json", "edn", "csv", "tsv", "hist", "log", "txt", "wal", "aof", "bincode", "parquet",
    "arrow",
];

/// The extension of a file in lower case, without that of its compression.
pub(super) fn extension(file: &Path) -> String {
    let name = file.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let plain = [".gz", ".zst", ".xz", ".bz2"].iter().find_map(|end| name.strip_suffix(end)).unwrap_or(&name);
    plain.rsplit_once('.').map_or("", |(_, extension)| extension).into()
}

/// Whether the name of a file suggests a history.
pub(super) fn may_be_history(file: &Path) -> bool {
    HISTORIES.contains(&&*extension(file))
}

/// The same without the extensions that notes, settings and the logs of servers have too.
pub(super) fn is_named_as_history(file: &Path) -> bool {
    may_be_history(file) && !matches!(&*extension(file), "json" | "log" | "txt")
}

/// A path names its history in results and decides its shard, so it must be the same on every system.
fn with_slashes(path: PathBuf) -> PathBuf {
    match path.to_str() {
        // After the prefix `\\?\`, a slash is no separator.
        Some(text) if cfg!(windows) && !text.starts_with(r"\\") => text.replace('\\', "/").into(),
        _ => path,
    }
}

/// Files and their lengths.
pub(super) type Files = Vec<(PathBuf, Option<u64>)>;

#[derive(Default, Debug)]
pub(super) struct Listing {
    pub(super) files: Files,
    /// Folders that are one history each.
    pub(super) reports: Vec<PathBuf>,
    /// Each form of Jepsen's history that is read, and the names of those beside it.
    pub(super) forms: Vec<(PathBuf, Vec<String>)>,
    /// Files that are known to be no histories.
    pub(super) others: Vec<PathBuf>,
    /// Subfolders that were not listed.
    pub(super) skipped: Vec<PathBuf>,
    /// Why a folder could not be listed.
    pub(super) error: Option<String>,
}

impl Listing {
    /// Lists a folder without the files that the command writes.
    pub(super) fn of(root: &Path, written: &[PathBuf], is_recursive: bool) -> Self {
        let mut listing = Self::default();
        // Links come last, so that a folder is read under its own name, and once.
        let (mut folders, mut links, mut visited) = (vec![root.to_owned()], Vec::new(), HashSet::new());
        while let Some(folder) = folders.pop().or_else(|| links.pop()) {
            if !visited.insert(folder.canonicalize().unwrap_or_else(|_| folder.clone())) {
                continue;
            }
            let inner = match listing.add(&folder, written) {
                Ok(inner) => inner,
                Err(error) if folder == root => return Self { error: Some(error.to_string()), ..listing },
                Err(error) => {
                    listing.error.get_or_insert_with(|| format!("{}: {error}", folder.display()));
                    continue;
                }
            };
            for path in inner.into_iter().rev() {
                match () {
                    () if is_report(&path) => listing.reports.push(path),
                    () if !is_recursive => listing.skipped.push(path),
                    () if path.is_symlink() => links.push(path),
                    () => folders.push(path),
                }
            }
        }
        listing.files.sort();
        listing.reports.sort();
        listing.skipped.sort();
        listing
    }

    /// Adds the files of one folder, and returns its subfolders in order.
    fn add(&mut self, folder: &Path, written: &[PathBuf]) -> io::Result<Vec<PathBuf>> {
        let here = folder.canonicalize()?;
        let (mut files, mut inner) = (Files::new(), Vec::new());
        for entry in std::fs::read_dir(folder)? {
            let entry = entry?;
            let (name, path) = (entry.file_name(), with_slashes(entry.path()));
            match look(&path) {
                _ if name.as_encoded_bytes().starts_with(b".") => {}
                (true, _) => inner.push(path),
                _ if written.contains(&here.join(&name)) => {}
                (false, length) => files.push((path, length)),
            }
        }

        let hosts = govector_files(folder);
        if !hosts.is_empty() {
            files.retain(|(path, _)| hosts.binary_search(path).is_err());
            self.reports.push(folder.into());
        }
        let is_stored = |(path, _): &(PathBuf, _)| STORE.iter().any(|name| path.ends_with(name));
        if self.choose_form(&mut files) && files.iter().any(is_stored) {
            files.retain(|file| !is_stored(file) && !PICTURES.contains(&&*extension(&file.0)));
            inner.retain(|path| is_report(path));
        }
        if inner.iter().any(|path| path.ends_with(OWN_STORE[0])) {
            let is_other = |path: &PathBuf| !OWN_STORE.iter().any(|name| path.ends_with(name));
            files.retain(|file| is_other(&file.0));
            inner.retain(is_other);
        }
        // Only its name can tell what an empty file is.
        let is_other = |(path, length): &mut (PathBuf, _)| *length == Some(0) && !may_be_history(path);
        self.others.extend(files.extract_if(.., is_other).map(|(path, _)| path));
        self.files.append(&mut files);
        inner.sort();
        Ok(inner)
    }

    /// Leaves out all forms of Jepsen's history but the first that holds something. Returns whether there is any.
    fn choose_form(&mut self, files: &mut Files) -> bool {
        let file = |form: &&str| files.iter().find(|(path, _)| path.ends_with(form)).cloned();
        let mut forms: Files = FORMS.iter().filter_map(file).collect();
        if forms.is_empty() {
            return false;
        }
        let (best, _) = forms.remove(forms.iter().position(|form| form.1 != Some(0)).unwrap_or(0));
        files.retain(|file| !forms.contains(file));
        let name =
            |(path, _): &(PathBuf, _)| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        self.forms.push((best, forms.iter().map(name).collect()));
        true
    }
}
