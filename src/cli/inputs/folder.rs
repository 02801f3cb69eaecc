//! A folder that stands for the histories in it.
//!
//! Its files are read in the order of their names, without hidden files and subfolders. Only a file that is named directly must
//! be a history. In a folder, other files are ignored and mentioned once, unless the folder has no history at all. Jepsen leaves
//! one history in up to three forms: `history.edn`, `history.txt` and `jepsen.log`. The first of them is read.

use super::look;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tribunal_formats::{ErrorKind, FormatError, is_report};

/// The forms in which Jepsen leaves a history, the best first.
const FORMS: [&str; 3] = ["history.edn", "history.txt", "jepsen.log"];

/// A message names at most this many files.
const SHOWN: usize = 5;

/// A folder, and what its files turned out to be.
#[derive(Debug)]
pub(in crate::cli) struct Folder {
    path: PathBuf,
    /// The form of Jepsen's history that is read, and the names of those that are left out.
    form: Option<(PathBuf, Vec<String>)>,
    /// Folders in it that are one history each.
    reports: Vec<PathBuf>,
    /// Other folders in it.
    inner: Vec<String>,
    seen: Mutex<Seen>,
}

/// What was found so far.
#[derive(Default, Debug)]
struct Seen {
    /// Why the folder could not be listed.
    unlisted: Option<String>,
    /// One of the files is a history, or should be.
    history: bool,
    /// Files that are not histories.
    others: Vec<(String, FormatError)>,
}

/// Files and their lengths.
type Files = Vec<(PathBuf, Option<u64>)>;

impl Folder {
    /// Lists a folder and returns the files that may be histories. Files that the command writes are left out.
    pub(super) fn open(path: &Path, written: &[PathBuf]) -> (Self, Files) {
        let mut folder = Self {
            path: path.into(),
            form: None,
            reports: Vec::new(),
            inner: Vec::new(),
            seen: Mutex::default(),
        };
        let files = folder.list(written).unwrap_or_else(|error| {
            folder.seen().unlisted = Some(error.to_string());
            Vec::new()
        });
        (folder, files)
    }

    fn list(&mut self, written: &[PathBuf]) -> io::Result<Files> {
        let mut files = Vec::new();
        let here = self.path.canonicalize().ok();
        let written = written.iter().filter(|file| here.is_some() && file.parent() == here.as_deref());
        let written: Vec<_> = written.filter_map(|file| file.file_name()).collect();
        for entry in std::fs::read_dir(&self.path)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.starts_with('.') {
                continue;
            }
            let path = entry.path();
            match look(&path) {
                (true, _) if is_report(&path) => self.reports.push(path),
                (true, _) => self.inner.push(name),
                _ if path.file_name().is_some_and(|name| written.contains(&name)) => {}
                (false, length) => files.push((path, length)),
            }
        }
        files.sort();
        self.inner.sort();
        self.reports.sort();
        self.seen().history |= !self.reports.is_empty();
        self.choose(&mut files);
        Ok(files)
    }

    /// Leaves out all forms of Jepsen's history but one: the first that holds something.
    fn choose(&mut self, files: &mut Files) {
        let place = |files: &Files, form: &str| files.iter().position(|(path, _)| path.ends_with(form));
        let there: Vec<usize> = FORMS.iter().filter_map(|form| place(files, form)).collect();
        let Some(&best) = there.iter().find(|&&at| files[at].1 != Some(0)).or(there.first()) else { return };
        let kept = files[best].0.clone();
        let mut left_out: Vec<usize> = there.into_iter().filter(|&at| at != best).collect();
        let names = left_out.iter().map(|&at| name_of(&files[at].0)).collect();
        left_out.sort_unstable();
        for at in left_out.into_iter().rev() {
            files.remove(at);
        }
        self.form = Some((kept, names));
    }

    /// The folders in it that are one history each.
    pub(super) fn reports(&self) -> &[PathBuf] {
        &self.reports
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
            self.form.as_ref().filter(|(form, others)| form == file && !others.is_empty())?;
        let (form, others) = (name_of(form), others.join(" and "));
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
            Err(error) if error.kind == ErrorKind::UnknownFormat => {
                self.seen().others.push((name_of(file), error));
                Ok(())
            }
            Err(error) => {
                self.has_history();
                Err(error)
            }
            Ok(()) => Ok(()),
        }
    }

    /// Why the folder has nothing to check, once all its files were read.
    pub(in crate::cli) fn fault(&self) -> Option<FormatError> {
        let seen = self.seen();
        let name = self.name();
        if let Some(why) = &seen.unlisted {
            return Some(FormatError::io(&name, 0, &io::Error::other(why.clone())));
        }
        if seen.history {
            return None;
        }
        let found = match &seen.others[..] {
            [] => "the folder holds no files".to_owned(),
            others => format!("the folder holds no history, but {}", list(others)),
        };
        // The error of the best candidate helps most, such as Jepsen's own store.
        let help = seen.others.iter().min_by_key(|(name, _)| (!name.ends_with(".jepsen"), name.clone()));
        let help = help.and_then(|(name, error)| error.help.as_ref().map(|help| format!("{name}: {help}")));
        let inner = self.inner.iter().find(|name| *name == "latest").or(self.inner.last());
        let inner = inner.map(|inner| {
            let path = self.path.join(inner);
            format!("folders inside it are named by themselves, such as {}", path.display())
        });
        let why = [Some(found), inner, help].into_iter().flatten().collect::<Vec<_>>().join("; ");
        Some(FormatError::io(&name, 0, &io::Error::other(why)))
    }

    /// A remark that names the ignored files, if other files are histories.
    pub(in crate::cli) fn remark(&self) -> Option<String> {
        let seen = self.seen();
        let others = Some(&seen.others).filter(|others| seen.history && !others.is_empty())?;
        let plural = if others.len() == 1 {
            "a file that is no history was"
        } else {
            "files that are no histories were"
        };
        Some(format!("{}: {plural} ignored: {}", self.name(), list(others)))
    }
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// The names of files, the first few of them.
fn list(others: &[(String, FormatError)]) -> String {
    let mut names: Vec<&str> = others.iter().map(|(name, _)| name.as_str()).collect();
    names.sort_unstable();
    let more = names.len().saturating_sub(SHOWN);
    names.truncate(SHOWN);
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    names.join(", ") + &more
}
