//! A folder that stands for the histories in it, and what its files turn out to be.
//!
//! A file that is named directly must be a history, and so must a file of JSON Lines. Other files and
//! subfolders are ignored. Those that may hold a history get a warning, which `--strict` makes an error.

use super::FolderArgs;
use super::listing::{Files, Listing, extension, is_named_as_history, may_be_history};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tribunal_checker::advice::{Remedy, Setting, say};
use tribunal_formats::{ErrorKind, FormatError, ReadOptions, Recording, returns_value};

/// A message names at most this many files.
const SHOWN: usize = 5;

/// A folder, and what its files turned out to be.
#[derive(Debug)]
pub(crate) struct Folder {
    path: PathBuf,
    /// Without its files.
    listing: Listing,
    seen: Mutex<Seen>,
    is_strict: bool,
}

/// What was found so far.
#[derive(Default, Debug)]
struct Seen {
    /// One of the files is a history, or should be.
    history: bool,
    /// Files that are not histories, each with advice if there is any.
    others: Vec<(PathBuf, Vec<Remedy>)>,
    /// Those of the files that are histories.
    extensions: BTreeSet<String>,
}

impl Seen {
    /// Whether a file in no known format is likely to be a history all the same.
    fn suspects(&self, file: &Path) -> bool {
        is_named_as_history(file)
            || may_be_history(file) && (self.extensions.contains(&extension(file)) || tells_of_reads(file))
    }

    /// Whether a folder that was not read has a history at any depth.
    fn would_find_history(&self, folder: &Path) -> bool {
        let listing = Listing::of(folder, &[], true);
        let is_history = |(file, _): &(PathBuf, _)| self.suspects(file) || has_known_format(file);
        listing.error.is_some() || !listing.reports.is_empty() || listing.files.iter().any(is_history)
    }
}

/// Whether many of the first lines of a file name a function such as `get`. Without reads it hides no bug.
fn tells_of_reads(file: &Path) -> bool {
    const HEAD: u64 = 64 << 10;
    const ONE_LINE_IN: usize = 10;

    let mut head = Vec::new();
    if !file.is_file() || File::open(file).and_then(|file| file.take(HEAD).read_to_end(&mut head)).is_err() {
        return false;
    }
    let head = String::from_utf8_lossy(&head);
    let names_read = |line: &&str| line.split(|c: char| !c.is_alphanumeric() && c != '_').any(returns_value);
    let reads = head.lines().filter(names_read).count();
    reads > 0 && reads * ONE_LINE_IN >= head.lines().count()
}

fn has_known_format(file: &Path) -> bool {
    // Reading a pipe could wait for ever.
    if !file.is_file() {
        return false;
    }
    let read = tribunal_formats::read_path(file, &ReadOptions::new(), &mut |_| ControlFlow::Break(()));
    !read.is_err_and(|error| error.kind == ErrorKind::UnknownFormat)
}

impl Folder {
    /// Lists a folder and returns the files that may be histories. Files that the command writes are left out.
    pub(super) fn open(path: &Path, written: &[PathBuf], args: FolderArgs) -> (Self, Files) {
        let mut listing = Listing::of(path, written, args.recursive);
        let files = std::mem::take(&mut listing.files);
        let others = listing.others.drain(..).map(|path| (path, Vec::new())).collect();
        let seen = Seen { history: !listing.reports.is_empty(), others, extensions: BTreeSet::new() };
        (Self { path: path.into(), listing, seen: Mutex::new(seen), is_strict: args.is_strict }, files)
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

    /// Takes a history of one of the files.
    pub(crate) fn admit(&self, file: &Path, recording: &mut Recording) {
        self.has_history();
        self.seen().extensions.insert(extension(file));
        recording.notes.extend(self.note(file).map(Into::into));

        let is_whole_file = recording.name == file.to_string_lossy();
        let is_empty =
            recording.history.as_ref().is_ok_and(|history| history.is_empty() && !history.is_protocol());
        if is_whole_file && is_empty && self.is_strict {
            let expected = say("a history in each file").aside(Setting::STRICT);
            let error = FormatError::new(&recording.name, 0, 0, "no operations", expected);
            recording.history = Err(error.kind(ErrorKind::Content));
        }
    }

    /// A note for the verdict on this file.
    fn note(&self, file: &Path) -> Option<String> {
        let (form, others) =
            self.listing.forms.iter().find(|(form, others)| form == file && !others.is_empty())?;
        let (form, others) = (form.file_name()?.display(), others.join(" and "));
        Some(format!("read from {form}; {others} beside it should tell the same history"))
    }

    /// Records that one of the files is a history, although perhaps a broken one.
    pub(crate) fn has_history(&self) {
        self.seen().history = true;
    }

    /// Handles the result of reading a file, which need not be a history.
    pub(crate) fn settle(&self, file: &Path, read: Result<(), FormatError>) -> Result<(), FormatError> {
        match read {
            Err(error) if error.kind == ErrorKind::UnknownFormat && !self.must_be_history(file) => {
                self.seen().others.push((file.into(), error.remedies()));
                Ok(())
            }
            Err(error) => {
                self.has_history();
                Err(error)
            }
            Ok(()) => Ok(()),
        }
    }

    fn must_be_history(&self, file: &Path) -> bool {
        matches!(&*extension(file), "jsonl" | "ndjson") || self.is_strict && may_be_history(file)
    }

    /// Why the folder could not be listed, was not read whole under `--strict`, or has nothing to check, once all its files were read.
    pub(crate) fn fault(&self) -> Option<FormatError> {
        let seen = self.seen();
        let error = |why: String| FormatError::io(&self.name(), 0, &io::Error::other(why));
        if self.listing.error.is_some() || seen.history {
            let skipped = if self.is_strict { self.subfolders(&seen) } else { None };
            return self.listing.error.clone().or(skipped).map(error);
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
        let skipped = &self.listing.skipped;
        let inner = skipped.iter().find(|path| path.ends_with("latest")).or(skipped.last());
        let mut remedies = Vec::from_iter(inner.map(|path| {
            Remedy::new(format!("name a subfolder, such as {}, or add --recursive", path.display()))
        }));
        if let Some((path, own)) = best {
            let mut own = own.iter().cloned();
            remedies.extend(own.next().map(|first| first.after(format!("{}: ", self.list([path])))));
            remedies.extend(own);
        }
        Some(error(found).remedied(remedies))
    }

    /// Sentences that name the ignored files and subfolders which may hold histories, if others were read.
    pub(crate) fn skipped_histories(&self) -> Vec<String> {
        let seen = self.seen();
        if !seen.history {
            return Vec::new();
        }

        let mut sentences = Vec::new();
        let files =
            Vec::from_iter(seen.others.iter().map(|other| &other.0).filter(|file| seen.suspects(file)));
        if !files.is_empty() {
            sentences.push(format!("files in no known format were not checked: {}", self.list(files)));
        }
        if !self.is_strict {
            sentences.extend(self.subfolders(&seen));
        }
        sentences.iter().map(|sentence| format!("{}: {sentence}", self.name())).collect()
    }

    /// A sentence about the subfolders with histories that were not read.
    fn subfolders(&self, seen: &Seen) -> Option<String> {
        let skipped =
            Vec::from_iter(self.listing.skipped.iter().filter(|path| seen.would_find_history(path)));
        if skipped.is_empty() {
            return None;
        }
        Some(format!("subfolders are read only with --recursive: {}", self.list(skipped)))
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
