//! A folder that stands for the histories in it, and what its files turn out to be.
//!
//! A file that is named directly must be a history, and so must a file of JSON Lines. Other files and subfolders are ignored and
//! mentioned once, unless the folder has no history at all.

use super::listing::{Files, Listing};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tribunal_formats::{ErrorKind, FormatError};

/// A message names at most this many files.
const SHOWN: usize = 5;

/// A folder, and what its files turned out to be.
#[derive(Debug)]
pub(in crate::cli) struct Folder {
    path: PathBuf,
    /// Without its files.
    listing: Listing,
    seen: Mutex<Seen>,
}

/// What was found so far.
#[derive(Default, Debug)]
struct Seen {
    /// One of the files is a history, or should be.
    history: bool,
    /// Files that are not histories, each with advice if there is any.
    others: Vec<(PathBuf, Option<String>)>,
}

impl Folder {
    /// Lists a folder and returns the files that may be histories. Files that the command writes are left out.
    pub(super) fn open(path: &Path, written: &[PathBuf], is_recursive: bool) -> (Self, Files) {
        let mut listing = Listing::of(path, written, is_recursive);
        let files = std::mem::take(&mut listing.files);
        let others = listing.others.drain(..).map(|path| (path, None)).collect();
        let seen = Seen { history: !listing.reports.is_empty(), others };
        (Self { path: path.into(), listing, seen: Mutex::new(seen) }, files)
    }

    /// The folders that are one history each.
    pub(super) fn reports(&self) -> &[PathBuf] {
        &self.listing.reports
    }

    fn seen(&self) -> MutexGuard<'_, Seen> {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The name in results.
    pub(super) fn name(&self) -> String {
        self.path.to_string_lossy().into_owned()
    }

    /// A note for the verdict on this file.
    pub(in crate::cli) fn note(&self, file: &Path) -> Option<String> {
        let (form, others) =
            self.listing.forms.iter().find(|(form, others)| form == file && !others.is_empty())?;
        let (form, others) = (form.file_name()?.display(), others.join(" and "));
        Some(format!("read from {form}; {others} beside it should tell the same history"))
    }

    /// Records that one of the files is a history, although perhaps a broken one.
    pub(in crate::cli) fn has_history(&self) {
        self.seen().history = true;
    }

    /// Handles the result of reading a file, which need not be a history.
    pub(in crate::cli) fn settle(
        &self,
        file: &Path,
        read: Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        match read {
            Err(error) if error.kind == ErrorKind::UnknownFormat && !is_json_lines(file) => {
                self.seen().others.push((file.into(), error.help));
                Ok(())
            }
            Err(error) => {
                self.has_history();
                Err(error)
            }
            Ok(()) => Ok(()),
        }
    }

    /// Why the folder could not be listed or has nothing to check, once all its files were read.
    pub(in crate::cli) fn fault(&self) -> Option<FormatError> {
        let seen = self.seen();
        let error = |why: String| FormatError::io(&self.name(), 0, &io::Error::other(why));
        if self.listing.error.is_some() || seen.history {
            return self.listing.error.clone().map(error);
        }
        let found = match &seen.others[..] {
            [] => "the folder holds no files".to_owned(),
            others => {
                format!("the folder holds no history, but {}", self.list(others.iter().map(|other| &other.0)))
            }
        };

        // The error of the best candidate helps most, such as Jepsen's own store.
        let best =
            seen.others.iter().min_by_key(|(path, _)| (path.extension() != Some("jepsen".as_ref()), path));
        let help = best.and_then(|(path, help)| Some(format!("{}: {}", self.list([path]), help.as_ref()?)));
        let skipped = &self.listing.skipped;
        let inner = skipped.iter().find(|path| path.ends_with("latest")).or(skipped.last());
        let inner =
            inner.map(|path| format!("name a subfolder, such as {}, or add --recursive", path.display()));
        Some(error([Some(found), inner, help].into_iter().flatten().collect::<Vec<_>>().join("; ")))
    }

    /// Remarks that name the ignored files and subfolders, if other files are histories.
    pub(in crate::cli) fn remarks(&self) -> Vec<String> {
        let (seen, skipped) = (self.seen(), &self.listing.skipped);
        let files = match seen.others.len() {
            0 => None,
            1 => Some("a file that is no history was ignored"),
            _ => Some("files that are no histories were ignored"),
        };
        let files =
            files.map(|what| format!("{what}: {}", self.list(seen.others.iter().map(|other| &other.0))));
        let folders = (!skipped.is_empty())
            .then(|| format!("subfolders are read only with --recursive: {}", self.list(skipped)));
        let remarks = files.into_iter().chain(folders).filter(|_| seen.history);
        remarks.map(|remark| format!("{}: {remark}", self.name())).collect()
    }

    /// The first few of these paths, from this folder on.
    fn list<'a>(&self, paths: impl IntoIterator<Item = &'a PathBuf>) -> String {
        let name =
            |path: &PathBuf| path.strip_prefix(&self.path).unwrap_or(path).to_string_lossy().into_owned();
        let mut names: Vec<String> = paths.into_iter().map(name).collect();
        names.sort_unstable();
        let more = names.len().saturating_sub(SHOWN);
        names.truncate(SHOWN);
        let more = if more > 0 { format!(" and {more} more") } else { String::new() };
        names.join(", ") + &more
    }
}

/// Whether a file's name says JSON Lines, perhaps compressed.
fn is_json_lines(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let plain = [".gz", ".zst", ".xz", ".bz2"].iter().find_map(|end| name.strip_suffix(end)).unwrap_or(&name);
    plain.ends_with(".jsonl") || plain.ends_with(".ndjson")
}
